package producer

import (
	"cmp"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/kafkasim/kafkasim/models/kafka/clientrules"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// The batch that returned last may since have been sent again, or been reused by another partition.
func TestRequeuedBatchesKeepTheirOrder(t *testing.T) {
	t.Parallel()
	const partitions = 2
	random := rand.New(rand.NewPCG(1, 2))
	a := newAccumulator(clientrules.Producer{}, &scenario.ProducerConfig{}, partitions, 1)
	a.reset()

	var inFlight []BatchID
	for step := range 5000 {
		partition := random.Int32N(partitions)
		q := &a.partitions[partition]
		switch action := random.IntN(8); {
		case action < 2:
			a.newBatch(0, partition)
		case action < 5 && q.queue.head != NoBatch:
			id := q.queue.head
			a.dequeue(q, id)
			a.batches[id].state = batchSent
			inFlight = append(inFlight, id)
		case action >= 5 && len(inFlight) > 0:
			i := random.IntN(len(inFlight))
			id := inFlight[i]
			inFlight = slices.Delete(inFlight, i, i+1)
			if action == 5 {
				a.unlink(&a.incompleteBatches, incompleteBatchList, id)
				a.batchesToRecycle = append(a.batchesToRecycle, id)
				a.recycleBatches()
			} else {
				a.enqueueInOrder(&a.partitions[a.batches[id].Partition], id)
			}
		}

		for p := range a.partitions {
			var queued []BatchID
			for id := a.partitions[p].queue.head; id != NoBatch; id = a.batches[id].linksByList[partitionQueueList].next {
				queued = append(queued, id)
			}
			byAge := func(x, y BatchID) int { return cmp.Compare(a.batches[x].serial, a.batches[y].serial) }
			if !slices.IsSortedFunc(queued, byAge) || len(queued) != int(a.partitions[p].queuedBatchCount) {
				t.Fatalf("after step %d, partition %d has the queue %v", step, p, queued)
			}
		}
	}
}
