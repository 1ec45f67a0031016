package batch

import (
	"github.com/kafkasim/kafkasim/models/kafka/producer"
	"github.com/kafkasim/kafkasim/scenarios/kafkaconfig"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/unit"
)

// tooLarge says whether a topic refuses a batch for its size, header and all, after
// compression. Followers copy whatever their leader has (UnifiedLog.
// analyzeAndValidateRecords; appendAsFollower ignores the limit). A batch that has been
// split may still come, sent before: the broker that refused it first would do so again.
func (s *servers) tooLarge(b *batchState) bool {
	topic := s.plan.partitions[b.partition].topic
	return b.count == 0 || unit.Bytes(b.bytes) > s.topicConfig[topic].MaxMessageBytes
}

// maySplit says whether a broker may refuse a batch of several records for its size: one
// that a Java client fills up to batch.size, or for the sake of a first record up to
// max.request.size, before it compresses.
func (p *plan) maySplit() bool {
	for i := range p.spec.Producers {
		pr := &p.spec.Producers[i]
		c := &pr.Config
		if pr.Client == scenario.Java && max(c.BatchSize, c.MaxRequestSize) > p.smallestLimit(pr.Topic) {
			return true
		}
	}
	return false
}

// smallestLimit is the lowest max.message.bytes that a topic has in a run.
func (p *plan) smallestLimit(topic int) unit.Bytes {
	config := p.spec.Topics[topic].Config
	least := config.MaxMessageBytes
	for i := range p.spec.Faults {
		if f := &p.spec.Faults[i]; f.Kind == scenario.ConfigChange && f.Topic == topic {
			for _, c := range f.Change {
				if kafkaconfig.ApplyTopicSetting(&config, c.Name, c.Value) == nil {
					least = min(least, config.MaxMessageBytes)
				}
			}
		}
	}
	return least
}

// keepSize remembers the size of a record that a client may have to split off.
func (s *servers) keepSize(id recordID, size unit.Bytes) {
	if !s.plan.splits {
		return
	}
	for len(s.cluster.sizes) < int(id) {
		s.cluster.sizes = append(s.cluster.sizes, 0) // of one that no process took
	}
	s.cluster.sizes = append(s.cluster.sizes, size)
}

// recordsOf lists a batch's records for a client that has to split it.
func (s *servers) recordsOf(b *batchState) []producer.Record {
	out := make([]producer.Record, 0, b.count)
	for id := b.first; id >= 0; id = s.cluster.records[id].next {
		out = append(out, producer.Record{ID: int32(id), Size: s.cluster.sizes[id]})
	}
	return out
}
