package load

import (
	"maps"
	"slices"
	"sync"

	"github.com/twmb/franz-go/pkg/kgo"
)

// A topicPartition identifies a partition by topic name and number.
type topicPartition struct {
	topic     string
	partition int32
}

// A partitionPosition is a consumer's progress in one assigned partition. Each offset points to the
// next record to poll, process or commit. An offset is -1 if the consumer has made no such progress
// yet.
type partitionPosition struct {
	key             topicPartition
	polledOffset    kgo.EpochOffset // offset after the last record returned to the application
	processedOffset kgo.EpochOffset // offset after the last record of the most recent fully processed poll
	committedOffset int64
	hasFetched      bool // true if the client has fetched records from the partition since it was assigned
}

// A positionTracker holds the positions of a consumer's assigned partitions. Records of a revoked
// partition that the application is still processing do not affect any tracked position.
type positionTracker struct {
	mutex               *sync.Mutex
	positionByPartition map[topicPartition]*partitionPosition
}

func newPositionTracker() positionTracker {
	return positionTracker{mutex: &sync.Mutex{}, positionByPartition: map[topicPartition]*partitionPosition{}}
}

// assign starts tracking partitions with fresh positions.
func (p *positionTracker) assign(partitions map[string][]int32) {
	p.mutex.Lock()
	defer p.mutex.Unlock()
	none := kgo.EpochOffset{Epoch: -1, Offset: -1}
	eachPartition(partitions, func(topic string, partition int32) {
		p.positionByPartition[topicPartition{topic, partition}] = &partitionPosition{
			key: topicPartition{topic, partition}, polledOffset: none, processedOffset: none, committedOffset: -1,
		}
	})
}

// markFirstFetch records a fetch and reports whether it is the first since the partition was
// assigned.
func (p *positionTracker) markFirstFetch(topic string, partition int32) bool {
	p.mutex.Lock()
	defer p.mutex.Unlock()
	pos := p.positionByPartition[topicPartition{topic, partition}]
	if pos == nil || pos.hasFetched {
		return false
	}
	pos.hasFetched = true
	return true
}

func (p *positionTracker) unassign(partitions map[string][]int32) {
	p.mutex.Lock()
	defer p.mutex.Unlock()
	eachPartition(partitions, func(topic string, partition int32) {
		delete(p.positionByPartition, topicPartition{topic, partition})
	})
}

// markPolled advances the polled offsets past the fetched records and returns the positions that
// advanced.
func (p *positionTracker) markPolled(fetches kgo.Fetches) []*partitionPosition {
	p.mutex.Lock()
	defer p.mutex.Unlock()
	var advanced []*partitionPosition
	fetches.EachPartition(func(f kgo.FetchTopicPartition) {
		pos := p.positionByPartition[topicPartition{f.Topic, f.Partition}]
		if pos == nil || len(f.Records) == 0 {
			return
		}
		last := f.Records[len(f.Records)-1]
		pos.polledOffset = kgo.EpochOffset{Epoch: last.LeaderEpoch, Offset: last.Offset + 1}
		advanced = append(advanced, pos)
	})
	return advanced
}

// markProcessed records that all polled records of the given positions have been processed.
func (p *positionTracker) markProcessed(advanced []*partitionPosition) {
	p.mutex.Lock()
	defer p.mutex.Unlock()
	for _, pos := range advanced {
		pos.processedOffset = pos.polledOffset
	}
}

// uncommittedOffsets returns the offsets that the next commit should contain: the processed offsets, or
// the polled offsets if includeUnprocessed is set.
func (p *positionTracker) uncommittedOffsets(includeUnprocessed bool) map[string]map[int32]kgo.EpochOffset {
	p.mutex.Lock()
	defer p.mutex.Unlock()
	all := map[string]map[int32]kgo.EpochOffset{}
	for tp, o := range p.positionByPartition {
		to := o.processedOffset
		if includeUnprocessed {
			to = o.polledOffset
		}
		if to.Offset < 0 || to.Offset == o.committedOffset {
			continue
		}
		if all[tp.topic] == nil {
			all[tp.topic] = map[int32]kgo.EpochOffset{}
		}
		all[tp.topic][tp.partition] = to
	}
	return all
}

// markCommitted records a successful offset commit.
func (p *positionTracker) markCommitted(topic string, partition int32, offset int64) {
	p.mutex.Lock()
	defer p.mutex.Unlock()
	if pos := p.positionByPartition[topicPartition{topic, partition}]; pos != nil {
		pos.committedOffset = offset
	}
}

// pendingCommits reports, for each given partition position, whether polled records are still
// uncommitted. The second result is true if a partition with uncommitted records is still assigned
// to the consumer.
func (p *positionTracker) pendingCommits(advanced []*partitionPosition) (pending map[topicPartition]bool, owned bool) {
	p.mutex.Lock()
	defer p.mutex.Unlock()
	pending = map[topicPartition]bool{}
	for _, pos := range advanced {
		pending[pos.key] = pos.committedOffset < pos.polledOffset.Offset
		owned = owned || (pending[pos.key] && p.positionByPartition[pos.key] == pos)
	}
	return pending, owned
}

// discardUncommittedProgress discards all progress since the last commit, because those records will be polled again.
func (p *positionTracker) discardUncommittedProgress() {
	p.mutex.Lock()
	defer p.mutex.Unlock()
	for _, pos := range p.positionByPartition {
		pos.polledOffset.Offset = -1
		pos.processedOffset.Offset = -1
	}
}

// eachPartition calls visit for each partition, sorted by topic and partition number.
func eachPartition(partitions map[string][]int32, visit func(topic string, partition int32)) {
	for _, topic := range slices.Sorted(maps.Keys(partitions)) {
		for _, partition := range slices.Sorted(slices.Values(partitions[topic])) {
			visit(topic, partition)
		}
	}
}
