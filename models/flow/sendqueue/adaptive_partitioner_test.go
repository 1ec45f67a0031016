package sendqueue

import (
	"math"
	"slices"
	"testing"

	"github.com/kafkasim/kafkasim/sim/rng"
)

// Each slow partition receives batches at a rate that is proportional to its weight, the longest
// queue + 1 − its own queue. All drain equally fast, so draining does not change the weights.
func TestMeanSlowPartitionWeight(t *testing.T) {
	t.Parallel()
	const batches = 100_000
	random := rng.New(1, "test", "weights")
	for _, n := range []int{1, 2, 5, 20, 100} {
		queues := make([]int, n)
		elapsed := 0.0
		for queued := range batches {
			longest := slices.Max(queues)
			total := n*(longest+1) - queued
			elapsed += 1 / float64(total)
			for p, drawn := 0, random.IntN(total); drawn >= 0; p++ {
				drawn -= longest + 1 - queues[p]
				if drawn < 0 {
					queues[p]++
				}
			}
		}
		if got, want := meanSlowPartitionWeight(
			float64(n),
		), batches/elapsed/float64(
			n,
		); !(math.Abs(got/want-1) <= 0.05) {
			t.Errorf("%d partitions: the mean weight is %.2f, but %.2f in the simulation", n, got, want)
		}
	}
}
