package plan

import (
	"fmt"
	"slices"
	"strings"

	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/format"
	"github.com/kafkasim/kafkasim/sim/unit"
)

// defaultTopicRate is the write rate assumed for a topic whose rate is unknown.
const defaultTopicRate = 1000 * unit.ByteRate(unit.KiB)

// assumeRate returns the total write rate for a scenario that has none, and a note on that assumption.
func assumeRate(spec *scenario.Spec) (total unit.ByteRate, note string) {
	topics := len(spec.Topics)
	total = defaultTopicRate * unit.ByteRate(topics)
	return total, fmt.Sprintf("the scenario has no produce rate, so %s is assumed for %s; "+
		"set the actual rate with --in, as in --in 50MB/s",
		format.ByteRate(float64(total), 3), format.Count(topics, "topic"))
}

func guessedRates(spec *scenario.Spec) []scenario.Guess {
	return slices.DeleteFunc(slices.Clone(spec.Guesses), func(g scenario.Guess) bool {
		isGuessedCurve := strings.HasSuffix(g.Path, ".rate.peak") &&
			!g.IsShareOfKnownTraffic
		return g.Key() != "rate" && !isGuessedCurve
	})
}
