package check

import (
	"testing"

	"github.com/kafkasim/kafkasim/models/result"
)

func TestOnlyUnlikeSearchesAreRepeated(t *testing.T) {
	t.Parallel()
	// The other topics have only the short list, so the total is a lower bound.
	searched := func(isTopicInFull bool) *result.Set {
		whole := result.WorstCase{Topics: []result.WorstCase{{Topic: "orders"}}}
		whole.Total.IsLowerBound = true
		whole.Topics[0].Total.IsLowerBound = !isTopicInFull
		return &result.Set{WorstCases: []result.WorstCase{whole}}
	}

	for _, current := range []bool{false, true} {
		for _, baseline := range []bool{false, true} {
			if got := mixesSearches(searched(current), searched(baseline)); got != (current != baseline) {
				t.Errorf("full searches %t and %t: got %t", current, baseline, got)
			}
		}
	}
}
