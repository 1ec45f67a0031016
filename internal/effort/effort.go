// Package effort tells tests how far to search.
package effort

import (
	"os"
	"testing"
)

// Choose is short with -short, long where KAFKASIM_LONG=1 asks for it (make long), and
// else usual: what finds the bugs of internal/mutation.
func Choose[T any](short, usual, long T) T {
	switch {
	case testing.Short():
		return short
	case os.Getenv("KAFKASIM_LONG") == "1": //nolint:forbidigo // it is no part of the program
		return long
	default:
		return usual
	}
}

// Slow leaves a test out of make check: one that takes half a second or more, however little it searches.
func Slow(tb testing.TB) {
	tb.Helper()
	if testing.Short() {
		tb.Skip("make test runs it")
	}
}

// Long leaves a test to make long: one that takes many seconds, and whose question a cheaper one asks too.
func Long(t *testing.T, cheaper string) {
	t.Helper()
	if !Choose(false, false, true) {
		t.Skip("make long runs it; nearest to it is " + cheaper)
	}
}
