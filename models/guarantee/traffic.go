package guarantee

import (
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/workload"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
)

// A ProducerTraffic is one producer's traffic into one topic, either direct or forwarded by
// consumer groups.
type ProducerTraffic struct {
	Producer       *scenario.Producer // the producer of the records; nil if it is unknown
	TopicIndex     int
	RecordSize     float64                              // mean record size in bytes after compression
	RecordsBetween func(from, to time.Duration) float64 // expected number of records between two times
}

// TrafficIntoTopic returns the traffic of each producer whose records reach the topic. Producers
// without a configured rate are omitted.
func TrafficIntoTopic(spec *scenario.Spec, topic int) (feeds []ProducerTraffic) {
	var follow func(pt ProducerTraffic, depth int)
	follow = func(pt ProducerTraffic, depth int) {
		if pt.TopicIndex == topic {
			feeds = append(feeds, pt)
		}
		for i := range spec.Groups {
			g := &spec.Groups[i]
			if g.Forward != nil && depth < len(spec.Groups) && slices.Contains(g.Topics, pt.TopicIndex) {
				forwarded := pt
				forwarded.TopicIndex = *g.Forward
				follow(forwarded, depth+1)
			}
		}
	}
	for i := range spec.Producers {
		p := &spec.Producers[i]
		if p.Arrivals == scenario.SendAfterAck || p.Rate.Shape == 0 {
			continue
		}
		var curve *workload.Curve // The rate curve is built on first use, because most producers write to other topics.
		records := func(from, to time.Duration) float64 {
			if curve == nil {
				curve = workload.NewCurve(p.Rate, spec.Duration)
			}
			until := func(at time.Duration) float64 { return curve.Integral(sim.Time(min(at, spec.Duration))) }
			return (until(to) - until(from)) / float64(len(p.TopicIndexes()))
		}
		for _, t := range p.TopicIndexes() {
			follow(ProducerTraffic{p, t, float64(p.RecordSize.Mean) * p.Config.CompressionRatio, records}, 0)
		}
	}
	return feeds
}

// IsKeyed reports whether the records are assigned to partitions by key.
func (pt *ProducerTraffic) IsKeyed() bool { return pt.Producer != nil && pt.Producer.Keys.Count > 0 }

// RecordFractionByPartition returns the fraction of the records that each partition of the topic
// receives.
func (pt *ProducerTraffic) RecordFractionByPartition(partitions int) []float64 {
	if pt.IsKeyed() {
		return new(workload.PartitionFractionCache).RecordFractionsByPartition(pt.Producer.Keys, partitions)
	}
	return slices.Repeat([]float64{1 / float64(partitions)}, partitions)
}
