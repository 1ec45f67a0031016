package guarantee

import (
	"testing"

	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// Parse is for the tests that ask the truth model, which stands on this package.
func Parse(tb testing.TB, source string, set ...string) *scenario.Spec {
	tb.Helper()
	return mustParse(tb, source, set...)
}
