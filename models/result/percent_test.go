package result_test

import (
	"testing"

	"github.com/kafkasim/kafkasim/models/result"
)

func TestPercentHidesRoundingErrors(t *testing.T) {
	t.Parallel()
	if got := result.FormatPercent(1 - 2e-16); got != "100 %" {
		t.Errorf("a sum that misses 1 by a rounding error is %q, want 100 %%", got)
	}
}
