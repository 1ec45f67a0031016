package large_test

import (
	"testing"

	"github.com/kafkasim/kafkasim/internal/testsupport/large"
	"github.com/kafkasim/kafkasim/scenarios"
)

// Only a slow benchmark runs the pairs, so an invalid one would otherwise go unnoticed.
func TestFaultAndFeaturePairsAreValid(t *testing.T) {
	for name, text := range large.FaultAndFeaturePairs() {
		if _, problems := scenarios.Parse(name, []byte(text), nil); len(problems) > 0 {
			t.Error(problems)
		}
	}
}
