package batch

import (
	"slices"
	"testing"

	"github.com/kafkasim/kafkasim/sim/rng"
)

func TestWaiterQueueBehavesLikeAList(t *testing.T) {
	t.Parallel()
	random := rng.New(1, "test", "waiters")
	var queue waiterQueue
	var list []cpuWaiter
	for step := range 40_000 {
		isGrowing := step/500%2 == 0
		if step >= 20_000 { // The queue then spans several blocks.
			isGrowing = step < 30_000
		}
		if len(list) == 0 || random.Bernoulli(0.7) == isGrowing {
			w := cpuWaiter{message: msgID(step), lane: waiterLane{from: nodeID(random.IntN(4))}}
			queue.push(w)
			list = append(list, w)
			continue
		}

		older := random.IntN(len(list))
		lane := list[older].lane
		if queue.count != len(list) || queue.laneAt(older) != lane || queue.newestLane() != list[len(list)-1].lane {
			t.Fatalf("step %d: the queue of %d differs from the list of %d", step, queue.count, len(list))
		}
		i := slices.IndexFunc(list, func(w cpuWaiter) bool { return w.lane == lane })
		if got := queue.pop(lane); got.message != list[i].message {
			t.Fatalf("step %d: got message %d, want %d", step, got.message, list[i].message)
		}
		list = slices.Delete(list, i, i+1)
	}
}
