package large_test

import (
	"testing"

	"github.com/kafkasim/kafkasim/internal/testsupport/large"
	"github.com/kafkasim/kafkasim/scenarios/parse"
)

// Only a slow benchmark runs the pairs, so an invalid one would otherwise go unnoticed.
func TestFaultAndFeaturePairsAreValid(t *testing.T) {
	for name, text := range large.FaultAndFeaturePairs() {
		if _, problems := parse.Scenario(name, []byte(text), parse.Options{}); len(problems) > 0 {
			t.Error(problems)
		}
	}
}
