package years

import (
	"cmp"
	"context"
	"slices"

	"github.com/kafkasim/kafkasim/sim/stats"
	"github.com/kafkasim/kafkasim/sim/unit"
)

// maxProducersSampledForLatency is how many of the busiest producers are sampled for produce latency. A large
// cluster has hundreds, and each may need its own simulation.
const maxProducersSampledForLatency = 4

// sampleProduceLatency measures the fault-free produce latency at the mean load, using the batch
// model. The yearly model computes no latencies itself; the delay that incidents add is reported as
// stalls.
func (s *Study) sampleProduceLatency(ctx context.Context) error {
	type topicProducer struct {
		topic, position int // position is the index among the topic's producers
		rate            float64
	}
	var producers []topicProducer
	loads := make([]float64, len(s.layout.spec.Topics))
	positions := make([]int, len(s.layout.spec.Topics))
	for i := range s.layout.spec.Producers {
		p := &s.layout.spec.Producers[i]
		rate := s.layout.meanRate(p)
		for _, topic := range p.TopicIndexes() {
			share := rate / float64(len(p.TopicIndexes()))
			producers = append(producers, topicProducer{topic, positions[topic], share})
			loads[topic] += share
			positions[topic]++
		}
	}
	slices.SortStableFunc(producers, func(a, b topicProducer) int { return cmp.Compare(b.rate, a.rate) })
	for _, w := range producers[:min(len(producers), maxProducersSampledForLatency)] {
		if w.rate == 0 {
			continue
		}
		baseline, err := s.Sampler.Baseline(ctx, w.topic,
			unit.Rate(loads[w.topic]/float64(s.layout.spec.Topics[w.topic].Partitions)))
		if err != nil {
			return err
		}
		if s.produceLatency == nil {
			s.produceLatency = &stats.Sketch{}
		}
		s.produceLatency.MergeScaled(baseline.ProduceLatencyByProducer[w.position], 1, 1000*w.rate)
	}
	return nil
}
