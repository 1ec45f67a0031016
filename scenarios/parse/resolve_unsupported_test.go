package parse

import (
	"testing"

	"github.com/kafkasim/kafkasim/internal/testsupport/golden"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// A feature that the batch model lacks does not prevent the flow model from running. A scenario
// is unrunnable only if the flow model lacks a feature too.
func TestUnsupportedFeaturesAreTrackedPerModel(t *testing.T) {
	t.Parallel()
	messages := golden.NewMessages(t)
	s := mustParse(t, multiTopicScenario)
	unsupported := s.UnsupportedBy(scenario.BatchModel)
	if len(unsupported) != 1 || unsupported[0].Line != 9 {
		t.Errorf("the batch model lacks %+v", unsupported)
	}
	checkProblems(t, messages, "batch model", unsupported)
	if unsupported := s.UnsupportedBy(scenario.FlowModel); len(unsupported) > 0 {
		t.Errorf("the flow model lacks %+v", unsupported)
	}
	if s.BlockingProblems() != nil {
		t.Errorf("no model runs it: %v", s.BlockingProblems())
	}
	neither := mustParse(t, multiTopicScenario, "duration=1 h",
		"faults=[{kind: broker_pause, each: broker, process: exponential, mtbf: 1 ms, duration: 1 ms}]")
	if lacking := neither.UnsupportedBy(scenario.BatchModel); len(lacking) != 2 {
		t.Errorf("the batch model lacks %+v, want two features", lacking)
	}
	checkSingleProblem(t, messages, "all models", neither.BlockingProblems())
}
