package impact

import (
	"testing"

	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

func TestDifferentFaultsHaveDifferentKeys(t *testing.T) {
	t.Parallel()
	seen := map[string][]scenario.Fault{}
	for _, faults := range [][]scenario.Fault{
		nil,
		{{}},
		{{}, {}},
		{{At: 1}},
		{{Duration: 1}},
		{{Kind: 1}},
		{{Topic: 1}},
		{{Delay: 1}},
		{{Target: scenario.Target{Kind: 1}}},
		{{Target: scenario.Target{Node: 1}}},
		{{Target: scenario.Target{Rack: "a"}}},
		{{Delay: 1}, {}},
		{{}, {Delay: 1}},
		{{Between: [2][]scenario.Target{{{Node: 1}}}}},
	} {
		key := (&sampleKey{faults: faults}).encode()
		if other, isSeen := seen[key]; isSeen {
			t.Errorf("%#v has the same key as %#v", faults, other)
		}
		seen[key] = faults
	}
}
