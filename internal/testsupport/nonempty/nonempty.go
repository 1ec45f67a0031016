// Package nonempty keeps a test whose checks are all in a loop from passing on empty output.
package nonempty

import "testing"

// List returns its items, and ends the test if there are none.
func List[T any](tb testing.TB, items []T) []T {
	tb.Helper()
	if len(items) == 0 {
		tb.Fatalf("the %T is empty, so nothing would be checked", items)
	}
	return items
}
