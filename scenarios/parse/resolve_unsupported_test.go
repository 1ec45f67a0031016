package parse

import (
	"strings"
	"testing"

	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// A feature that the batch model lacks does not prevent the flow model from running, and vice
// versa. A scenario is unrunnable only if each model lacks some feature that the scenario uses.
func TestUnsupportedFeaturesAreTrackedPerModel(t *testing.T) {
	t.Parallel()
	s := mustParse(t, multiTopicScenario)
	unsupported := s.UnsupportedBy(scenario.BatchModel)
	if len(unsupported) != 1 || unsupported[0].Line != 9 || !strings.HasPrefix(unsupported[0].Message, "not yet supported by the batch plane: a producer that writes to several topics") {
		t.Errorf("the batch plane lacks %+v", unsupported)
	}
	if unsupported := s.UnsupportedBy(scenario.FlowModel); len(unsupported) > 0 {
		t.Errorf("the plane of a day lacks %+v", unsupported)
	}
	if s.BlockingProblems() != nil {
		t.Errorf("no plane runs it: %v", s.BlockingProblems())
	}
	neither := mustParse(t, multiTopicScenario, "consumers=[{group: g, topics: [plays], members: 1, processing: {time: 1 ms}}]",
		"faults=[{at: 10 s, kind: partition, between: [[members of g], [broker 1]], duration: 5 s}]")
	if b, f, both := len(neither.UnsupportedBy(scenario.BatchModel)), len(neither.UnsupportedBy(scenario.FlowModel)), neither.BlockingProblems(); b != 2 || f != 1 || len(both) != 1 || both[0].Line > 0 {
		t.Errorf("%d and %d lacks, want 2 and 1; in the way is %+v, want the members", b, f, both)
	}
	// If each model lacks a different feature, both features are reported.
	split := scenario.Spec{Unsupported: []scenario.Problem{{Message: "a", Planes: scenario.BatchModel}, {Message: "b", Planes: scenario.FlowModel}}}
	if len(split.BlockingProblems()) != 2 {
		t.Errorf("in the way is %+v, want both", split.BlockingProblems())
	}
}
