package journal

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"os"
)

// A Tail reads a journal while it is being written.
type Tail struct {
	path          string
	file          *os.File
	pending       []byte // bytes read but not yet decoded
	headerSkipped bool
}

// Follow returns a Tail for the journal at path, which need not exist yet.
func Follow(path string) *Tail { return &Tail{path: path} }

// Next returns the entries written since the previous call. It is not an error if there are none.
func (t *Tail) Next() ([]Entry, error) {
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
	t.pending = append(t.pending, more...)
	if !t.headerSkipped {
		if len(t.pending) <= len(magic) {
			return nil, nil
		}
		_, after, whole := bytes.Cut(t.pending[len(magic):], []byte{'\n'})
		if !whole {
			return nil, nil
		}
		t.pending, t.headerSkipped = after, true
	}
	entries := make([]Entry, 0, len(t.pending)/entrySize)
	for len(t.pending) >= entrySize {
		entries = append(entries, decodeEntry((*[entrySize]byte)(t.pending)))
		t.pending = t.pending[entrySize:]
	}
	return entries, nil
}

// Close closes the journal file if it was opened.
func (t *Tail) Close() error {
	if t.file == nil {
		return nil
	}
	return t.file.Close()
}
