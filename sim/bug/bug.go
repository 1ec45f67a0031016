// Package bug marks failures that are defects of kafkasim rather than problems with its input,
// and carries panics from worker goroutines to their caller. An unrecovered panic would end the
// process with exit code 2, which scripts read as wrong usage.
package bug

import (
	"fmt"
	"path"
	"runtime"
	"runtime/debug"
	"strings"
	"sync"
)

// An Error is a panic or a broken invariant.
type Error struct {
	Summary string // a one-line description
	Details string // a stack trace, or the events before the failure; may be empty
}

// Error returns the summary followed by the details.
func (e *Error) Error() string { return strings.TrimSpace(e.Summary + "\n" + e.Details) }

// Errorf returns an Error without details.
func Errorf(format string, args ...any) error {
	return &Error{Summary: fmt.Sprintf(format, args...)}
}

// FromPanic converts a value returned by recover into an Error. It must be called by the deferred
// function that recovered, while the stack of the panic is still available.
func FromPanic(value any) *Error {
	if forwarded, ok := value.(*Error); ok {
		return forwarded
	}
	summary := strings.Join(strings.Fields(fmt.Sprint(value)), " ")
	return &Error{Summary: summary + panicLocation(), Details: string(debug.Stack())}
}

// panicLocation returns " (package/file.go:line)" for the code that panicked.
func panicLocation() string {
	var callers [32]uintptr
	frames := runtime.CallersFrames(callers[:runtime.Callers(1, callers[:])])
	for panicking, more := false, true; more; {
		var frame runtime.Frame
		frame, more = frames.Next()
		if frame.Function == "runtime.gopanic" {
			panicking = true
		} else if panicking && !strings.HasPrefix(frame.Function, "runtime.") {
			return fmt.Sprintf(" (%s/%s:%d)", path.Base(path.Dir(frame.File)), path.Base(frame.File), frame.Line)
		}
	}
	return ""
}

// Catch calls work and returns its error, or an *Error if it panics.
func Catch(work func() error) (err error) {
	defer func() {
		if value := recover(); value != nil {
			err = FromPanic(value)
		}
	}()
	return work()
}

// A WaitGroup is like a sync.WaitGroup, but its Wait method re-raises the first panic of its
// goroutines.
type WaitGroup struct {
	waitGroup      sync.WaitGroup
	firstPanicOnce sync.Once
	firstPanic     error
}

// Go calls work in a new goroutine.
func (g *WaitGroup) Go(work func()) {
	g.waitGroup.Go(func() {
		if err := Catch(func() error { work(); return nil }); err != nil {
			g.firstPanicOnce.Do(func() { g.firstPanic = err })
		}
	})
}

// Wait returns when all goroutines have ended. It panics with an *Error if one of them panicked.
func (g *WaitGroup) Wait() {
	g.waitGroup.Wait()
	if g.firstPanic != nil {
		panic(g.firstPanic)
	}
}
