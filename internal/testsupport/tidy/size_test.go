package tidy

import (
	"bytes"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// maxLinesPerGoFile is the maximum length of a Go file. A longer file usually covers more than one subject.
const maxLinesPerGoFile = 600

func TestGoFilesStayWithinLineLimit(t *testing.T) {
	t.Parallel()
	root := filepath.Join("..", "..", "..")
	seen := 0
	err := filepath.WalkDir(root, func(path string, entry fs.DirEntry, err error) error {
		if err != nil {
			return err
		}
		if entry.IsDir() && path != root && strings.HasPrefix(entry.Name(), ".") {
			return filepath.SkipDir
		}
		if entry.IsDir() || filepath.Ext(path) != ".go" {
			return nil
		}
		source, err := os.ReadFile(path)
		if err != nil {
			return err
		}
		seen++
		if lines := bytes.Count(source, []byte("\n")); lines > maxLinesPerGoFile {
			t.Errorf("%s has %d lines, more than %d: split it by subject", path, lines, maxLinesPerGoFile)
		}
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
	if seen < 5 {
		t.Fatalf("only %d Go files found under %s", seen, root)
	}
}
