// Package effort scales the work that tests do to the test mode: short, normal or long.
package effort

import (
	"os"
	"testing"
)

// ByTestMode returns short under -short, long if KAFKASIM_LONG=1 (make long), and normal otherwise.
// The normal value must be enough to catch the bugs in internal/mutation.
func ByTestMode[T any](short, normal, long T) T {
	switch {
	case testing.Short():
		return short
	case os.Getenv("KAFKASIM_LONG") == "1": //nolint:forbidigo // it is no part of the program
		return long
	default:
		return normal
	}
}

// SkipIfShort skips a test under -short (make check). Use it for tests that take half a second or
// more even at minimal effort.
func SkipIfShort(tb testing.TB) {
	tb.Helper()
	if testing.Short() {
		tb.Skip("make test runs it")
	}
}

// SkipUnlessLong skips a test except under make long. Use it for tests that take many seconds and
// whose subject cheaperTest also covers.
func SkipUnlessLong(t *testing.T, cheaperTest string) {
	t.Helper()
	if !ByTestMode(false, false, true) {
		t.Skip("make long runs it; nearest to it is " + cheaperTest)
	}
}
