package diskcache

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"time"

	"github.com/rogpeppe/go-internal/lockedfile"

	"github.com/kafkasim/kafkasim/sim/regex"
)

const (
	// maxFolderBytes is 1 GiB, less a reserve for the subfolders, and for entries that are being written during a trim.
	maxFolderBytes = 896 << 20
	maxEntryBytes  = 16 << 20
	blockBytes     = 4096 // what a small file occupies on common file systems
	usageFileName  = "size.txt"
)

// entryFilePattern matches the files of Go's cache. The folder may contain others, which are never removed.
var entryFilePattern = regex.Lazy(`^[0-9a-f]{64}-[ad]$`)

// A quota limits the size of a folder, because Go's cache removes entries only by age. All processes add their entries
// to a total in a locked file before they write them. A killed process can therefore only leave the total too high.
type quota struct {
	folder string
	limit  int64 // bytes
}

// reserve makes room for an entry, and reports whether it may be written.
func (q quota) reserve(dataBytes int64) bool {
	if dataBytes > maxEntryBytes {
		return false
	}
	needed := blockBytes + inWholeBlocks(dataBytes) // Each entry also has an index file.

	err := lockedfile.Transform(filepath.Join(q.folder, usageFileName), func(text []byte) ([]byte, error) {
		used, err := strconv.ParseInt(string(text), 10, 64)
		if err != nil || used < 0 || used > q.limit-needed {
			used = q.trimTo(q.limit / 4 * 3) // Leave room, so that the folder is rarely listed.
		}
		if used > q.limit-needed {
			return nil, fmt.Errorf("no room for %d bytes in %s", needed, q.folder)
		}
		return strconv.AppendInt(nil, used+needed, 10), nil
	})
	return err == nil
}

func inWholeBlocks(bytes int64) int64 { return (bytes + blockBytes - 1) / blockBytes * blockBytes }

type entryFile struct {
	path   string
	bytes  int64
	usedAt time.Time // Go's cache renews the time of a file that it reads, at most once per hour.
}

// trimTo removes the least recently used files until the others fit into target bytes, and returns their size.
func (q quota) trimTo(target int64) (used int64) {
	files := q.listFiles()
	for _, f := range files {
		used += f.bytes
	}

	slices.SortFunc(files, func(a, b entryFile) int { return a.usedAt.Compare(b.usedAt) })
	for _, f := range files {
		if used > target && os.Remove(f.path) == nil {
			used -= f.bytes
		}
	}
	return used
}

func (q quota) listFiles() (files []entryFile) {
	for i := range 256 {
		subfolder := filepath.Join(q.folder, fmt.Sprintf("%02x", i))
		entries, _ := os.ReadDir(subfolder) // The user may have removed it.
		for _, e := range entries {
			info, err := e.Info()
			if err == nil && entryFilePattern().MatchString(e.Name()) {
				path := filepath.Join(subfolder, e.Name())
				files = append(files, entryFile{path, inWholeBlocks(info.Size()), info.ModTime()})
			}
		}
	}
	return files
}
