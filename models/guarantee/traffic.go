package guarantee

import (
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/workload"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
	"github.com/kafkasim/kafkasim/sim/unit"
)

// A Feed is one producer's traffic into one topic, directly or through groups that forward it.
type Feed struct {
	Producer   *scenario.Producer // nil if the producer is unknown
	Topic      int
	RecordSize float64                              // mean record size in bytes after compression
	Records    func(from, to time.Duration) float64 // expected number of records between two times
}

// Feeds returns the feeds of a topic for which the scenario specifies a rate.
func Feeds(spec *scenario.Spec, topic int) (feeds []Feed) {
	var follow func(f Feed, depth int)
	follow = func(f Feed, depth int) {
		if f.Topic == topic {
			feeds = append(feeds, f)
		}
		for i := range spec.Groups {
			if g := &spec.Groups[i]; g.Forward != nil && depth < len(spec.Groups) && slices.Contains(g.Topics, f.Topic) {
				forwarded := f
				forwarded.Topic = *g.Forward
				follow(forwarded, depth+1)
			}
		}
	}
	for i := range spec.Producers {
		p := &spec.Producers[i]
		if p.Arrivals == scenario.AfterAck || p.Rate.Shape == 0 {
			continue
		}
		var curve *workload.Curve // built on first use, because most producers feed other topics
		records := func(from, to time.Duration) float64 {
			if curve == nil {
				curve = workload.NewCurve(p.Rate, spec.Duration)
			}
			until := func(at time.Duration) float64 { return curve.Integral(sim.Time(min(at, spec.Duration))) }
			return (until(to) - until(from)) / float64(len(p.TopicIndexes()))
		}
		for _, t := range p.TopicIndexes() {
			follow(Feed{p, t, float64(p.RecordSize.Mean) * p.Config.CompressionRatio, records}, 0)
		}
	}
	return feeds
}

// IsKeyed reports whether keys decide the partitions of the feed's records.
func (f *Feed) IsKeyed() bool { return f.Producer != nil && f.Producer.Keys.Count > 0 }

// PartitionShares returns the share of the feed's records that each of its topic's partitions gets.
func (f *Feed) PartitionShares(partitions int) []float64 {
	if f.IsKeyed() {
		return new(workload.PartitionShareCache).SharesFor(f.Producer.Keys, partitions)
	}
	return slices.Repeat([]float64{1 / float64(partitions)}, partitions)
}

// OversizeShare returns the share of a producer's records that are larger than a limit.
func OversizeShare(p *scenario.Producer, limit unit.Bytes) float64 {
	sizes := workload.NewSizeSampler(p.RecordSize)
	return sizes.FractionAbove(limit)
}
