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

// A position is a consumer's progress in one assigned partition. Each offset is that of the next
// record, or -1 if there is none yet.
type position struct {
	key        topicPartition
	polled     kgo.EpochOffset // end of the records returned to the application
	processed  kgo.EpochOffset // advances when a whole poll has been processed
	committed  int64
	hasFetched bool // the client has received records since the assignment
}

// A positionTracker holds the positions of a consumer's assigned partitions. Records of a revoked
// partition that the application is still processing do not affect any tracked position.
type positionTracker struct {
	mutex *sync.Mutex
	owned map[topicPartition]*position
}

func newPositionTracker() positionTracker {
	return positionTracker{mutex: &sync.Mutex{}, owned: map[topicPartition]*position{}}
}

// assign starts tracking partitions with fresh positions.
func (p *positionTracker) assign(partitions map[string][]int32) {
	p.mutex.Lock()
	defer p.mutex.Unlock()
	none := kgo.EpochOffset{Epoch: -1, Offset: -1}
	eachPartition(partitions, func(topic string, partition int32) {
		p.owned[topicPartition{topic, partition}] = &position{key: topicPartition{topic, partition}, polled: none, processed: none, committed: -1}
	})
}

// markFirstFetch records a fetch and reports whether it is the first since the partition was
// assigned.
func (p *positionTracker) markFirstFetch(topic string, partition int32) bool {
	p.mutex.Lock()
	defer p.mutex.Unlock()
	pos := p.owned[topicPartition{topic, partition}]
	if pos == nil || pos.hasFetched {
		return false
	}
	pos.hasFetched = true
	return true
}

// unassign stops tracking partitions.
func (p *positionTracker) unassign(partitions map[string][]int32) {
	p.mutex.Lock()
	defer p.mutex.Unlock()
	eachPartition(partitions, func(topic string, partition int32) { delete(p.owned, topicPartition{topic, partition}) })
}

// markPolled advances the polled offsets past the fetched records and returns the positions that
// advanced.
func (p *positionTracker) markPolled(fetches kgo.Fetches) []*position {
	p.mutex.Lock()
	defer p.mutex.Unlock()
	var advanced []*position
	fetches.EachPartition(func(f kgo.FetchTopicPartition) {
		pos := p.owned[topicPartition{f.Topic, f.Partition}]
		if pos == nil || len(f.Records) == 0 {
			return
		}
		last := f.Records[len(f.Records)-1]
		pos.polled = kgo.EpochOffset{Epoch: last.LeaderEpoch, Offset: last.Offset + 1}
		advanced = append(advanced, pos)
	})
	return advanced
}

// markProcessed records that all polled records of the given positions have been processed.
func (p *positionTracker) markProcessed(advanced []*position) {
	p.mutex.Lock()
	defer p.mutex.Unlock()
	for _, pos := range advanced {
		pos.processed = pos.polled
	}
}

// uncommitted returns the offsets that the next commit should contain: the processed offsets, or
// the polled offsets if includeUnprocessed is set.
func (p *positionTracker) uncommitted(includeUnprocessed bool) map[string]map[int32]kgo.EpochOffset {
	p.mutex.Lock()
	defer p.mutex.Unlock()
	all := map[string]map[int32]kgo.EpochOffset{}
	for tp, o := range p.owned {
		to := o.processed
		if includeUnprocessed {
			to = o.polled
		}
		if to.Offset < 0 || to.Offset == o.committed {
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
	if pos := p.owned[topicPartition{topic, partition}]; pos != nil {
		pos.committed = offset
	}
}

// pendingCommits reports for each given position whether it has polled records that are not
// committed yet. owned is true if any such partition is still assigned to the consumer.
func (p *positionTracker) pendingCommits(advanced []*position) (pending map[topicPartition]bool, owned bool) {
	p.mutex.Lock()
	defer p.mutex.Unlock()
	pending = map[topicPartition]bool{}
	for _, pos := range advanced {
		pending[pos.key] = pos.committed < pos.polled.Offset
		owned = owned || pending[pos.key] && p.owned[pos.key] == pos
	}
	return pending, owned
}

// rewind discards all progress since the last commit, because those records will be polled again.
func (p *positionTracker) rewind() {
	p.mutex.Lock()
	defer p.mutex.Unlock()
	for _, pos := range p.owned {
		pos.polled.Offset, pos.processed.Offset = -1, -1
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
