package guarantee

import (
	"testing"

	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// Parse exposes mustParse to the external tests, which run the batch model. They cannot be internal
// tests, because the batch model imports this package.
func Parse(tb testing.TB, source string, set ...string) *scenario.Spec {
	tb.Helper()
	return mustParse(tb, source, set...)
}

// Kinds lists the kinds of guarantees.
var Kinds = allGuaranteeKinds
