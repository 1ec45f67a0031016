package gate

import (
	"testing"

	"github.com/kafkasim/kafkasim/models/result"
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
