package ceiling

import (
	"cmp"
	"fmt"
	"math"
	"slices"

	"github.com/kafkasim/kafkasim/models/compaction"
	"github.com/kafkasim/kafkasim/models/host"
	"github.com/kafkasim/kafkasim/models/kafka/tiered"
	"github.com/kafkasim/kafkasim/models/plan"
	"github.com/kafkasim/kafkasim/models/workload"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/format"
)

// PeakRate returns a producer's highest rate in records per second.
func PeakRate(spec *scenario.Spec, p *scenario.Producer) float64 {
	c := workload.NewCurve(p.Rate, spec.Duration)
	return float64(c.MaxRate(0, c.End()))
}

// A topicLoad is the peak traffic of a topic, per second.
type topicLoad struct{ records, bytes, busiestPartitionRecords float64 }

func (s *Search) loadOf(topic int) (l topicLoad) {
	var cache workload.PartitionFractionCache
	byPartition := make([]float64, s.Spec.Topics[topic].Partitions)
	for _, in := range s.Spec.TopicInflows(topic) {
		rate := float64(PeakRate(s.Spec, in.Producer) * in.RecordFraction)
		l.records, l.bytes = l.records+rate, l.bytes+float64(rate*in.MeanRecordBytes)
		for i := range byPartition {
			share := 1 / float64(len(byPartition))
			if in.Producer.Keys.Count > 0 {
				share = cache.RecordFractionsByPartition(in.Producer.Keys, len(byPartition))[i]
			}
			byPartition[i] += float64(rate * share)
		}
	}
	l.busiestPartitionRecords = slices.Max(byPartition)
	return l
}

// describeSpread returns a sentence on whether more partitions would relieve the busiest one.
func (l *topicLoad) describeSpread(partitions int) string {
	const hotFactor = 1.5 // of an even share
	if share := l.busiestPartitionRecords / l.records; share*float64(partitions) > hotFactor {
		return "The keys send " + format.SignificantPercent(share, 2) + " of the topic's records to that partition."
	}
	return "The load is even, so more partitions and consumers raise the limit."
}

// A Bound is the calculated load at which one limit is reached.
type Bound struct {
	Factor float64
	Limit
}

type boundList []Bound

// add ignores a limit that does not apply, whose load is 0, infinite or NaN.
func (b *boundList) add(load float64, name, evidence string) {
	if load > 0 && !math.IsInf(load, 1) {
		*b = append(*b, Bound{format.RoundSignificant(load, 9), Limit{name, evidence}}) // Rounding keeps equal bounds in order.
	}
}

// calculateBounds returns the hard limits, lowest first. It covers what a short simulation
// would miss: quotas, log cleaning, tiered uploads and a managed service's limits. CPU time depends on
// batching, so it is left to the simulation.
func (s *Search) calculateBounds() []Bound {
	b, brokers := boundList{}, len(s.Spec.Clusters[0].Brokers)
	for _, u := range s.Demand.ResourceUsages(s.Capacity, brokers) {
		if u.State == plan.Healthy && u.Resource.Unit() == "bytes/s" {
			b.add(u.LoadFactorAtSaturation(), u.Resource.Label(), describeBrokerLimit(u.Resource, u.Capacity))
		}
	}
	cleaner := compaction.SteadyDemand(s.Spec, 0)
	b.add(1/cleaner.Utilization(), "the log cleaner", "Its work is assumed to grow in proportion to the load.")
	uploads := tiered.SteadyUploads(s.Spec, 0)
	b.add(1/uploads.Connection, "the uploads of a single partition of topic "+uploads.BusiestTopic, "A partition uploads one segment at a time.")
	return append(b, s.ClientBounds()...).sorted()
}

func (b boundList) sorted() []Bound {
	slices.SortStableFunc(b, func(x, y Bound) int { return cmp.Compare(x.Factor, y.Factor) })
	return b
}

// describeBrokerLimit gives the capacity of a resource. Quotas and uploads count no replica traffic.
func describeBrokerLimit(r plan.Resource, bytesPerSecond float64) string {
	text := "Each broker sustains at most " + format.ByteRate(bytesPerSecond, 3)
	if r == plan.NetworkIn || r == plan.NetworkOut || r == plan.DiskThroughput {
		text += ", including replica traffic"
	}
	return text + "."
}

// ClientBounds returns the limits of quotas and consumers, lowest first. It needs only s.Spec.
func (s *Search) ClientBounds() []Bound {
	var b boundList
	const quotaEvidence = "The brokers throttle this client at a higher rate."
	for i := range s.Spec.Producers {
		p := &s.Spec.Producers[i]
		bytes := PeakRate(s.Spec, p) * float64(p.RecordSize.Mean) * p.Config.CompressionRatio
		b.add(float64(p.Config.Quota.Produce)*s.leaderCount(p.TopicIndexes())/bytes, "the quota of producer "+p.Name, quotaEvidence)
	}
	for i := range s.Spec.Groups {
		g, total := &s.Spec.Groups[i], topicLoad{}
		perConsumer := 1 / (g.Processing.TotalTimePerRecord().Seconds()/float64(max(1, g.Processing.Threads)) + host.ClientCPUCostOf(g.Client).PerConsumedRecord.Seconds())
		speed := fmt.Sprintf("A consumer of group %s processes %s records/s", g.Name, format.SignificantQuantity(perConsumer, "", 3))
		for _, t := range g.Topics {
			l := s.loadOf(t)
			if total.records, total.bytes = total.records+l.records, total.bytes+l.bytes; !g.IsShareGroup() {
				b.add(perConsumer/l.busiestPartitionRecords, s.describePartition(t), speed+", and each partition has only one consumer. "+l.describeSpread(s.Spec.Topics[t].Partitions))
				if n := s.Spec.Topics[t].Partitions; n > g.MaxMembers() && n%g.MaxMembers() > 0 {
					most := n/g.MaxMembers() + 1
					b.add(perConsumer/l.records*float64(n)/float64(most), "a single consumer of group "+g.Name, fmt.Sprintf("%s, and some have %d partitions of topic %s.", speed, most, s.Spec.Topics[t].Name))
				}
			}
		}
		b.add(perConsumer*float64(g.MaxMembers())/total.records, "the consumers of group "+g.Name, fmt.Sprintf("%s, and the group has %s.", speed, format.Count(g.MaxMembers(), "consumer")))
		b.add(float64(g.Config.Quota.Fetch)*s.leaderCount(g.Topics)/total.bytes, "the quota of group "+g.Name, quotaEvidence)
	}
	return b.sorted()
}

// leaderCount returns the most brokers that can lead partitions of the topics.
func (s *Search) leaderCount(topics []int) float64 {
	partitions := 0
	for _, t := range topics {
		partitions += s.Spec.Topics[t].Partitions
	}
	return float64(min(partitions, len(s.Spec.Clusters[0].Brokers)))
}

func (s *Search) describePartition(topic int) string {
	return "a single partition of topic " + s.Spec.Topics[topic].Name
}

// busiestPartition returns the topic of the partition with the most bytes, and its share of all bytes.
func (s *Search) busiestPartition() (topic int, share float64) {
	for t := range s.Spec.Topics {
		l := s.loadOf(t)
		if x := l.busiestPartitionRecords / l.records * l.bytes / float64(s.Demand.PeakIngress); x > share {
			topic, share = t, x
		}
	}
	return topic, share
}
