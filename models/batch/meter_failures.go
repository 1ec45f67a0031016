package batch

import (
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/result/way"
)

// FailedSends counts the records of one partition that a producer gave up, because it had no retries left or found
// no leader. It leaves out those that are in the log nevertheless.
type FailedSends struct {
	ProducerIndex   int           // index into Spec.Producers
	FirstSentAt     time.Duration // when the oldest of them was generated
	Records         int64
	NoLeaderRecords int64 // those of Records with way.NoLeader
}

// countFailedSends adds a batch that is not in the log to the failed sends of its partition, if it belongs to them.
func (w *world) countFailedSends(impact *PartitionImpact, b *batchState) {
	if b.outcome != batchFailed || b.firstRecord < 0 ||
		(b.lossWay != way.RetriesExhausted && b.lossWay != way.NoLeader) {
		return
	}
	producer := w.topology.producers[b.producer].specIndex
	sentAt := timeSinceScenarioStart(w.cluster.records[b.firstRecord].first)
	i := slices.IndexFunc(impact.FailedSends, func(f FailedSends) bool { return f.ProducerIndex == producer })
	if i < 0 {
		i = len(impact.FailedSends)
		impact.FailedSends = append(impact.FailedSends, FailedSends{ProducerIndex: producer, FirstSentAt: sentAt})
	}
	f := &impact.FailedSends[i]
	f.FirstSentAt = min(f.FirstSentAt, sentAt)
	f.Records += int64(b.recordCount)
	if b.lossWay == way.NoLeader {
		f.NoLeaderRecords += int64(b.recordCount)
	}
}
