package parse

import (
	"strings"
	"testing"

	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// TestEachPlaneRefusesItsOwn: what one plane lacks keeps the other from nothing, and a
// scenario cannot be run only where every plane lacks something.
func TestEachPlaneRefusesItsOwn(t *testing.T) {
	t.Parallel()
	s := mustParse(t, twoTopics)
	lacking := s.UnsupportedBy(scenario.BatchPlane)
	if len(lacking) != 1 || lacking[0].Line != 9 || !strings.HasPrefix(lacking[0].Message, "not yet supported by the batch plane: a producer that writes to several topics") {
		t.Errorf("the batch plane lacks %+v", lacking)
	}
	if lacking := s.UnsupportedBy(scenario.FlowPlane); len(lacking) > 0 {
		t.Errorf("the plane of a day lacks %+v", lacking)
	}
	if s.Unrunnable() != nil {
		t.Errorf("no plane runs it: %v", s.Unrunnable())
	}
	neither := mustParse(t, twoTopics, "consumers=[{group: g, topics: [plays], members: 1, processing: {time: 1 ms}}]",
		"faults=[{at: 10 s, kind: partition, between: [[members of g], [broker 1]], duration: 5 s}]")
	if b, f, both := len(neither.UnsupportedBy(scenario.BatchPlane)), len(neither.UnsupportedBy(scenario.FlowPlane)), neither.Unrunnable(); b != 2 || f != 1 || len(both) != 1 || both[0].Line > 0 {
		t.Errorf("%d and %d lacks, want 2 and 1; in the way is %+v, want the members", b, f, both)
	}
	// Where each plane lacks something else, either would do.
	split := scenario.Spec{Unsupported: []scenario.Problem{{Message: "a", Planes: scenario.BatchPlane}, {Message: "b", Planes: scenario.FlowPlane}}}
	if len(split.Unrunnable()) != 2 {
		t.Errorf("in the way is %+v, want both", split.Unrunnable())
	}
}
