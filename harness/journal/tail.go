package journal

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"os"
)

// A TailReader reads a journal while it is being written.
type TailReader struct {
	path           string
	file           *os.File
	undecodedBytes []byte // bytes that have been read from the file but not yet decoded
	headerSkipped  bool
}

// NewTailReader returns a reader that follows the journal at path as it grows. The file need not
// exist yet.
func NewTailReader(path string) *TailReader { return &TailReader{path: path} }

// ReadNewEntries returns the entries written since the previous call. It is not an error if there are none.
func (t *TailReader) ReadNewEntries() ([]Entry, error) {
	if t.file == nil {
		file, err := os.Open(t.path)
		if errors.Is(err, os.ErrNotExist) {
			return nil, nil
		}
		if err != nil {
			return nil, fmt.Errorf("journal: %w", err)
		}
		t.file = file
	}
	more, err := io.ReadAll(t.file)
	if err != nil {
		return nil, fmt.Errorf("journal: %w", err)
	}
	t.undecodedBytes = append(t.undecodedBytes, more...)
	if !t.headerSkipped {
		if len(t.undecodedBytes) <= len(fileMagic) {
			return nil, nil
		}
		_, after, whole := bytes.Cut(t.undecodedBytes[len(fileMagic):], []byte{'\n'})
		if !whole {
			return nil, nil
		}
		t.undecodedBytes = after
		t.headerSkipped = true
	}
	entries := make([]Entry, 0, len(t.undecodedBytes)/entrySize)
	for len(t.undecodedBytes) >= entrySize {
		entries = append(entries, decodeEntry((*[entrySize]byte)(t.undecodedBytes)))
		t.undecodedBytes = t.undecodedBytes[entrySize:]
	}
	return entries, nil
}

// Close closes the journal file if it was opened.
func (t *TailReader) Close() error {
	if t.file == nil {
		return nil
	}
	return t.file.Close()
}
