package main

import (
	"cmp"
	"io"
	"os"
	"strconv"
	"sync"

	"golang.org/x/term"
)

// defaultOutputWidth is the width of tables when stdout is not a terminal. It is fixed so that a
// command writes the same text everywhere.
const defaultOutputWidth = 100

// terminalWidth returns the number of columns of w, and reports whether w is a terminal.
func terminalWidth(w io.Writer) (columns int, ok bool) {
	f, isFile := w.(*os.File)
	if !isFile || !term.IsTerminal(int(f.Fd())) {
		return 0, false
	}
	columns, _, err := term.GetSize(int(f.Fd()))
	if err != nil || columns <= 0 {
		columns = defaultOutputWidth
	}
	return columns, true
}

// outputWidth returns the number of columns available for output: $COLUMNS if set, else the
// terminal's width, else defaultOutputWidth.
func (s *session) outputWidth() int { return s.widthOf(s.stdout.dest) }

// widthOf is like outputWidth for any stream.
func (s *session) widthOf(dest io.Writer) int {
	return cmp.Or(s.knownWidthOf(dest), defaultOutputWidth)
}

// knownWidthOf returns $COLUMNS if set, else the width of a terminal, else 0.
func (s *session) knownWidthOf(dest io.Writer) int {
	if columns, err := strconv.Atoi(s.getenv("COLUMNS")); err == nil && columns > 0 {
		return columns
	}
	columns, _ := terminalWidth(dest)
	return columns
}

// shouldUseColour reports whether stdout is a terminal that accepts colored output (see
// https://no-color.org).
func (s *session) shouldUseColour() bool {
	_, ok := terminalWidth(s.stdout.dest)
	return ok && s.getenv("NO_COLOR") == "" && s.getenv("TERM") != "dumb"
}

// eraseLine returns the cursor to the first column and erases the line (EL in ECMA-48).
const eraseLine = "\r\x1b[K"

// A statusLine is the last line of a terminal, which is redrawn in place and erased before any other output. It is safe
// for concurrent use. A nil statusLine can be cleared and closed.
type statusLine struct {
	terminal io.Writer
	mutex    sync.Mutex
	shown    string
	isClosed bool
}

// show replaces the text, which must fit into one line. An empty text erases the line.
func (l *statusLine) show(text string) {
	l.mutex.Lock()
	defer l.mutex.Unlock()
	if text != l.shown && (text == "" || !l.isClosed) {
		l.shown = text
		_, _ = io.WriteString(l.terminal, eraseLine+text) // Progress is not worth an error.
	}
}

func (l *statusLine) clear() {
	if l != nil {
		l.show("")
	}
}

// close erases the line permanently.
func (l *statusLine) close() {
	if l == nil {
		return
	}
	l.mutex.Lock()
	l.isClosed = true
	l.mutex.Unlock()
	l.clear()
}
