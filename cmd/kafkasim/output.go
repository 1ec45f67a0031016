package main

import (
	"bytes"
	"encoding/json"
	"errors"
	"io"
	"os"
	"strings"
	"sync"
	"syscall"

	"github.com/kafkasim/kafkasim/sim/regex"
)

// A stickyErrorWriter remembers the first error of the underlying writer and writes nothing
// afterwards. The program checks this error before it exits, so a failed write is never missed.
type stickyErrorWriter struct {
	dest          io.Writer
	status        *statusLine // is erased before each write; may be nil
	mutex         sync.Mutex
	err           error
	isWorkflowLog bool // GitHub Actions reads commands from the output
	isDestClosed  bool // true once the pipe or terminal that receives the output has been closed
}

// GitHub's runner ignores the indent of a command, and finds its older syntax anywhere in a line.
var workflowCommandRegex = regex.Lazy(`((?:^|[\r\n])[\s\v\x{85}\pZ]*:)(:)|(##)(\[)`)

// Write writes p. In a workflow's log, it breaks up any text from a user's files that would be a command.
func (w *stickyErrorWriter) Write(p []byte) (int, error) {
	text := p
	if w.isWorkflowLog && json.Valid(p) { // The escape keeps the data unchanged.
		text = bytes.ReplaceAll(p, []byte("##["), []byte(`#\u0023[`))
	} else if w.isWorkflowLog {
		text = workflowCommandRegex().ReplaceAll(p, []byte("$1$3 $2$4"))
	}
	n, err := verbatimWriter{w}.Write(text)
	return min(n, len(p)), err
}

// A verbatimWriter writes kafkasim's own workflow commands.
type verbatimWriter struct{ *stickyErrorWriter }

// Write writes p, or returns the first error that occurred earlier. If the pipe has been closed (as
// by head) or the terminal is gone, further output is discarded without an error.
func (w verbatimWriter) Write(p []byte) (int, error) {
	w.status.clear()
	w.mutex.Lock()
	defer w.mutex.Unlock()
	switch {
	case w.isDestClosed:
		return len(p), nil
	case w.err != nil:
		return 0, w.err
	}
	n, err := w.dest.Write(p)
	if errors.Is(err, syscall.EPIPE) || (errors.Is(err, syscall.EIO) && isDevice(w.dest)) {
		w.isDestClosed = true
		return len(p), nil
	}
	w.err = err
	return n, err
}

// isDevice reports whether w is a character device such as a terminal. It also works after the
// terminal has been closed.
func isDevice(w io.Writer) bool {
	f, isFile := w.(*os.File)
	if !isFile {
		return false
	}
	info, err := f.Stat()
	return err == nil && info.Mode()&os.ModeCharDevice != 0
}

// firstError returns the first error from Write, or nil.
func (w *stickyErrorWriter) firstError() error {
	w.mutex.Lock()
	defer w.mutex.Unlock()
	return w.err
}

// writeFile writes an output: atomically to a file, to stdout if path is "-", or not at all if it is "".
func (s *session) writeFile(path string, content func(io.Writer) error) error {
	switch path {
	case "":
		return nil
	case "-":
		return content(s.stdout)
	}
	f, err := s.files.takeOutput(path)
	if err != nil {
		return err
	}
	return f.commitWith(content)
}

func (s *session) writeBytes(path string, content []byte) error {
	return s.writeFile(path, writerOf(content))
}

// sanitizeFileName turns a scenario or metric name into a portable file name. Every character other
// than an ASCII letter, digit, dot, dash or underscore becomes a dash.
func sanitizeFileName(name string) string {
	safe := strings.Map(func(r rune) rune {
		switch {
		case r >= 'a' && r <= 'z', r >= 'A' && r <= 'Z', r >= '0' && r <= '9', r == '.', r == '-', r == '_':
			return r
		}
		return '-'
	}, name)
	return strings.Trim(safe, "-.")
}
