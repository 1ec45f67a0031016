package gate

import (
	"strings"
	"testing"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

func TestFewerReplicasNeverImproveTheWorstCase(t *testing.T) {
	t.Parallel()
	before := []result.WorstCase{{FewestReplicas: 3, Acked: result.WorstLoss{Found: 40_000}}}
	for replicas, isBetter := range map[int]bool{2: false, 3: true} {
		after := []result.WorstCase{{FewestReplicas: replicas, Acked: result.WorstLoss{Found: 20_000}}}
		if f, hasChanged := new(Input).compareWorstLoss(before, after, result.AckedLoss); hasChanged != isBetter {
			t.Errorf("half the loss with %d replicas gives %q", replicas, f.Message)
		}
	}
}

func TestLossOfAllDisksHidesNoRegression(t *testing.T) {
	t.Parallel()
	withOther := func(found float64) []result.WorstCase {
		return []result.WorstCase{{Acked: result.WorstLoss{Found: 1e9, Other: &result.WorstLoss{Found: found}}}}
	}
	in := Input{Current: ScenarioResult{Spec: new(scenario.Spec)}}

	if f, _ := in.compareSequences(
		withOther(10),
		withOther(1000),
		result.AckedLoss,
	); !strings.HasPrefix(
		f.Message,
		"worse",
	) {
		t.Errorf("got %+v", f)
	}
}
