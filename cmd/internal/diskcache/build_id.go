package diskcache

import (
	"crypto/sha256"
	"io"
	"math"

	"github.com/kafkasim/kafkasim/sim/regex"
)

// buildIDPattern matches the build ID of an executable, whose last part is a hash of its content. See
// cmd/go/internal/work/buildid.go in Go's source.
var buildIDPattern = regex.Lazy(`([\w-]{20}/){3}[\w-]{20}`)

// buildIDRange is the number of bytes in which Go's cmd/internal/buildid expects the ID.
const buildIDRange = 32 << 10

// buildIDOf returns the Go build ID of an executable. If the linker's flags have replaced that, it returns a hash of
// the file, which takes a fraction of a second.
func buildIDOf(executable io.ReaderAt) ([]byte, error) {
	start, err := io.ReadAll(io.NewSectionReader(executable, 0, buildIDRange))
	if err != nil {
		return nil, err
	}
	if id := buildIDPattern().Find(start); id != nil {
		return id, nil
	}

	hash := sha256.New()
	_, err = io.Copy(hash, io.NewSectionReader(executable, 0, math.MaxInt64))
	return hash.Sum(nil), err
}
