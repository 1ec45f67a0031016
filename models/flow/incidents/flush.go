package incidents

import (
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/brokerload"
	"github.com/kafkasim/kafkasim/models/flow/effects"
	"github.com/kafkasim/kafkasim/models/flow/impact"
	"github.com/kafkasim/kafkasim/models/flow/setup"
	"github.com/kafkasim/kafkasim/models/flow/timespan"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
)

// flushesUnderLoad reports whether an outcome has flushes that all begin before the load ends. After
// that, a group without lag is finished and would miss them.
func (st *Stage) flushesUnderLoad(at sim.Time, o *impact.Outcome) bool {
	const reserve = 2 * time.Second // for the last flush to reach its consumers
	loadEnd, _ := st.LoadAndRunEnd()
	return len(o.Backlog.FlushStarts) > 0 &&
		at.Add(o.ProduceStall.To).Add(o.Backlog.FlushPeriod().To+reserve) < loadEnd
}

// drawFlushSchedule returns how the given record streams send their records to a partition after an outcome's
// longest stall.
func (st *Stage) drawFlushSchedule(at sim.Time, o *impact.Outcome, streams []int) effects.FlushSchedule {
	end := at.Add(o.ProduceStall.To)
	if !st.flushesUnderLoad(at, o) {
		return effects.FlushSchedule{StallEnd: end, Delays: []time.Duration{0}}
	}
	first := min(0, o.Backlog.FlushPeriod().From) // The outcome's stall is that of the partition that resumes last.
	f := effects.FlushSchedule{StallEnd: end.Add(first)}
	for _, s := range o.Backlog.FlushStarts {
		f.Delays = append(f.Delays, s.From-first+timespan.Scale(s.To-s.From, st.flushRandom.Float64()))
	}
	slices.Sort(f.Delays)
	stall := timespan.Span{From: at.Add(o.ProduceStall.From), To: f.StallEnd}
	f.LongestWait = stall.To.Sub(stall.From) + f.Delays[len(f.Delays)-1]
	f.SecondsPerRecord = st.flushSecondsPerRecord(o, streams)
	return f
}

// flushSecondsPerRecord returns the duration of the given streams' flush, per record of a partition's backlog.
func (st *Stage) flushSecondsPerRecord(o *impact.Outcome, streams []int) float64 {
	recordsPerInterval := 0.0
	for _, i := range streams {
		p := &st.Spec.Producers[st.Streams[i].ProducerIndex]
		recordsPerInterval += float64(float64(p.Instances) * setup.RecordsPerFullBatch(p))
	}
	return max(o.Backlog.BatchInterval.Seconds()/max(1, recordsPerInterval), o.Backlog.MinSecondsPerRecord)
}

// flushRatiosAt returns, for each topic, the fewest seconds in which its cluster can replicate a backlog of one second
// besides the new records. Consumers do not count, because a flush delays their fetches. Nor do disks, because the page
// cache absorbs the writes.
func (st *Stage) flushRatiosAt(at sim.Time) []float64 {
	const minSpareShare = 0.1 // Package overload queues the records of a saturated cluster.
	const burstSeconds = 60
	byTopic := make([]brokerload.Traffic, len(st.Spec.Topics)) // on an average broker
	byCluster := make([]brokerload.Traffic, len(st.Spec.Clusters))
	for i := range st.Streams {
		s := &st.Streams[i]
		topic := &st.Spec.Topics[s.TopicIndex]
		perByte := brokerload.Traffic{
			NetworkIn: float64(topic.ReplicationFactor), NetworkOut: float64(topic.ReplicationFactor - 1),
		}
		brokers := len(st.Spec.Clusters[topic.Cluster].Brokers)
		traffic := perByte.Scaled(s.RateAt(at) * float64(s.MeanRecordBytes) / float64(brokers))
		byTopic[s.TopicIndex].Add(traffic)
		byCluster[topic.Cluster].Add(traffic)
	}
	ratios := make([]float64, len(byTopic))
	for t := range byTopic {
		cluster := st.Spec.Topics[t].Cluster
		brokers := st.Spec.Clusters[cluster].Brokers
		h := brokers[0].Hardware
		credit := brokerload.NewBurstCredit(h)
		capacity := credit.Capacity(h, len(brokers), burstSeconds)
		spareShare := max(minSpareShare, 1-byCluster[cluster].Demand(h).Utilization(capacity))
		ratios[t] = byTopic[t].Demand(h).Utilization(capacity) / spareShare
	}
	return ratios
}

// limitFlushes divides the cluster's spare capacity among the stalled partitions of a topic, by their backlogs.
func (st *Stage) limitFlushes(t *topicSample, outcomes []impact.Outcome) {
	topicRate := float64(t.request.RatePerPartition) * float64(st.Spec.Topics[t.request.TopicIndex].Partitions)
	for i := range outcomes {
		own := outcomes[i].ProduceStall
		if topicRate == 0 || own.To <= own.From {
			continue
		}
		partitions := 0.0
		for k := range outcomes {
			other := outcomes[k].ProduceStall
			overlap := max(0, min(own.To, other.To)-max(own.From, other.From))
			partitions += float64(len(t.classes[k].partitions)) * float64(overlap) / float64(own.To-own.From)
		}
		outcomes[i].Backlog.MinSecondsPerRecord = t.flushRatio * partitions / topicRate
	}
}

// releasesGradually reports whether a topic's groups receive the backlog of an outcome's longest stall by its
// FlushSchedule. Otherwise they receive the backlog when the last instance has flushed.
func (st *Stage) releasesGradually(topic int, at sim.Time, o *impact.Outcome) bool {
	return st.flushesUnderLoad(at, o) &&
		!slices.ContainsFunc(st.StreamIndexesByTopic[topic], func(i int) bool {
			s := &st.Streams[i]
			if g := s.ForwardingGroupIndex; g != setup.NoIndex && !st.Spec.IsMirror(&st.Spec.Groups[g]) {
				return true // The incident can also stall the group's input.
			}
			return s.Config.Transactional || st.Spec.Producers[s.ProducerIndex].Arrivals == scenario.SendAfterAck
		})
}

// StallEndTolerance is how far apart the ends of one stall can be in the partitions of a sample.
const StallEndTolerance = 4 * setup.ShortestGroupStep
