package parse

import (
	"strings"
	"testing"

	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// A feature that the batch model lacks does not prevent the flow model from running. A scenario
// is unrunnable only if the flow model lacks a feature too.
func TestUnsupportedFeaturesAreTrackedPerModel(t *testing.T) {
	t.Parallel()
	s := mustParse(t, multiTopicScenario)
	unsupported := s.UnsupportedBy(scenario.BatchModel)
	if len(unsupported) != 1 || unsupported[0].Line != 9 || !strings.HasPrefix(unsupported[0].Message, "the batch model cannot simulate a producer that writes to several topics") {
		t.Errorf("the batch model lacks %+v", unsupported)
	}
	if unsupported := s.UnsupportedBy(scenario.FlowModel); len(unsupported) > 0 {
		t.Errorf("the flow model lacks %+v", unsupported)
	}
	if s.BlockingProblems() != nil {
		t.Errorf("no model runs it: %v", s.BlockingProblems())
	}
	neither := mustParse(t, multiTopicScenario, "duration=1 h", "faults=[{kind: broker_pause, each: broker, process: exponential, mtbf: 1 ms, duration: 1 ms}]")
	if b, blocking := neither.UnsupportedBy(scenario.BatchModel), neither.BlockingProblems(); len(b) != 2 || len(blocking) != 1 || !strings.Contains(blocking[0].Message, "a random fault") {
		t.Errorf("the batch model lacks %+v, and all models lack %+v; want two problems, of which the random fault blocks the run", b, blocking)
	}
}
