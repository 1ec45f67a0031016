// Package effort scales the work that tests do to the test mode: short, normal or long.
package effort

import (
	"os"
	"testing"
)

// ByTestMode returns short under go test -short, long if KAFKASIM_LONG=1 (make long), and normal
// otherwise. The normal value must be large enough for the test to catch the bugs that
// internal/testsupport/mutation injects.
func ByTestMode[T any](short, normal, long T) T {
	switch {
	case testing.Short():
		return short
	case os.Getenv("KAFKASIM_LONG") == "1": //nolint:forbidigo // only tests use this package
		return long
	default:
		return normal
	}
}

// IsLong reports whether the tests run in make long.
func IsLong() bool { return ByTestMode(false, false, true) }

// IsExhaustive reports whether the tests run in make exhaustive, which is make long with every search at its full size.
func IsExhaustive() bool {
	return IsLong() && os.Getenv("KAFKASIM_EXHAUSTIVE") == "1" //nolint:forbidigo // only tests use this package
}

// SearchSize is ByTestMode for a search that takes minutes or hours at its full size. make long runs the first tenth
// of it, and make exhaustive all.
func SearchSize(short, normal, full int) int {
	if IsExhaustive() {
		return full
	}
	return ByTestMode(short, normal, max(normal, full/10))
}

// SkipIfShort skips a test under -short (make check). Use it for tests that take half a second or
// more even at minimal effort.
func SkipIfShort(tb testing.TB) {
	tb.Helper()
	if testing.Short() {
		tb.Skip("make test runs it")
	}
}

// SkipUnlessLong skips a test unless KAFKASIM_LONG=1 (make long). Use it for tests that take many
// seconds. cheaperTest names a faster test that covers the same behaviour.
func SkipUnlessLong(t *testing.T, cheaperTest string) {
	t.Helper()
	if !IsLong() {
		t.Skip("make long runs it; nearest to it is " + cheaperTest)
	}
}
