package consumers

import (
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/flow/backlog"
	"github.com/kafkasim/kafkasim/models/flow/breakdown"
	"github.com/kafkasim/kafkasim/models/flow/timespan"
	"github.com/kafkasim/kafkasim/models/result/wait"
	"github.com/kafkasim/kafkasim/scenarios/scenario/metricname"
)

// attachWaits starts to measure the waits of a group that has just formed, if the run measures any.
func (st *Stage) attachWaits(g *group) {
	if !st.MeasuresWaits {
		return
	}
	w := &groupWaits{
		members: make([]memberWaits, len(g.members)), partitions: make([]partitionWaits, len(g.partitions)),
		rebalanceCause: wait.RebalanceAfterEviction, restoreCause: st.newRestoreCause(g),
		latencyByTopic: make([]*breakdown.Sampler[waitingRecord], len(g.spec.Topics)),
	}
	// Otherwise only evictions keep a group from forming.
	if !st.Spec.Clusters[g.spec.Cluster].CanCreateOffsetsTopic() {
		w.rebalanceCause = wait.CoordinatorFailover
	} else if !g.failedToForm {
		w.rebalanceCause = wait.RebalanceAfterScaling
	}
	first := make(queueHistory, len(g.partitions))
	for p := range w.partitions {
		first[p].clock = &w.unassigned
		if g.partitions[p].ownerIndex != noOwner {
			first[p].clock = w.clockOf(g, g.partitions[p].ownerIndex)
		}
		w.partitions[p] = partitionWaits{clock: first[p].clock, history: first[p : p+1 : p+1]}
	}
	newSampler := func(keepsAll bool, topicOf func(waitingRecord) int) *breakdown.Sampler[waitingRecord] {
		return breakdown.NewSampler(keepsAll, st.Spec.Duration, func(r waitingRecord, o *wait.Observation) {
			o.At, o.Origin = r.at.Sub(0), st.OriginOf(g.index, topicOf(r))
			if r.inOutbox > 0 {
				o.Origin.Producer = st.Spec.Producers[r.relay].Name
			}
			w.addPartsOf(g, r, &o.Parts)
		})
	}
	lag := metricname.LagTime + metricname.OfGroup(g.spec.Name)
	w.lag = newSampler(slices.ContainsFunc(wait.Requests(st.Spec, metricname.LagTime), func(r wait.Request) bool {
		return r.Metric == lag
	}), g.topicOf)
	requests := wait.Requests(st.Spec, metricname.DeliveryLatency)
	explainsViewAge := len(wait.Requests(st.Spec, metricname.ViewAge)) > 0
	for k := range w.latencyByTopic {
		if explainsViewAge ||
			slices.ContainsFunc(requests, func(r wait.Request) bool { return st.IsCoveredBy(r.Metric, g.index, k) }) {
			w.latencyByTopic[k] = newSampler(true, func(waitingRecord) int { return k })
		}
	}
	g.waits = w
	w.recordAssignment(g)
}

// topicOf returns the position of a record's topic. For a record of any of a member's partitions, it is the topic
// with the most records at that time.
func (g *group) topicOf(r waitingRecord) (position int) {
	if r.partition != backlog.AllPartitions {
		return g.partitions[r.partition].topicIndex
	}
	waited := backlog.Range{From: max(0, r.at.Add(-r.age)), To: r.at, Partition: r.partition}
	most := 0.0
	for k := 0; k < len(g.spec.Topics) && len(g.spec.Topics) > 1; k++ {
		if weight := g.topicWeightInRange(&waited, &g.members[r.member], k); weight > most {
			position = k
			most = weight
		}
	}
	return position
}

// addPartsOf divides the age of a record among the events of its queues.
//
// No clock runs while a member keeps up. A record that aged during that time had been processed and is now delivered
// again, was still in its producer, or was in a poll that the model does not simulate.
func (w *groupWaits) addPartsOf(g *group, r waitingRecord, parts *wait.Parts) {
	if stored := min(r.inOutbox, r.age); stored > 0 { // The other parts must add up to the time in the log first.
		r.age -= stored
		defer parts.AddAll(r.outboxCause.PartsDuring(timespan.Ending(r.at.Add(-r.age), stored)), 1)
	}
	locked := min(r.lockedFor, r.age)
	queued := timespan.Span{From: r.at.Add(-r.age), To: r.at.Add(-locked)}
	if r.isStuck { // As in the batch model, the record waits for its member until the partition's window is full.
		var others wait.Parts
		w.partitions[r.partition].history.addBetween(&others, timespan.Span{From: queued.To, To: r.at}, w.step.From)
		parts.Add(wait.StuckMember.On(wait.Consumer), locked.Seconds()-others.Of(wait.RecordLocks))
	}
	parts.Add(wait.LockedRecords.On(wait.Consumer), locked.Seconds()-parts.Total())
	if r.partition == backlog.AllPartitions {
		w.clockOf(g, r.member).addBetween(parts, queued, w.step.From)
	} else {
		w.partitions[r.partition].history.addBetween(parts, queued, w.step.From)
	}
	switch outside := r.age.Seconds() - parts.Total(); {
	case outside < time.Microsecond.Seconds(): // This is a rounding error.
	case r.isRedelivered:
		parts.Add(w.replayCause(g), outside)
	case r.partition != backlog.AllPartitions && max(0, queued.From) < w.partitions[r.partition].flushedAt:
		parts.Add(w.partitions[r.partition].flushCause.On(wait.Producer), outside)
	default:
		parts.AddInProportion(g.appendTimePerRecord(nil, &member{slowdownFactor: 1}, w.step), outside)
	}
}

// noteOldest notes the record of groupMetrics.previousStepLag.
func (w *groupWaits) noteOldest(g *group, oldest waitingRecord) {
	if w != nil {
		w.previousOldest = g.identify(oldest)
		w.longestLag = max(w.longestLag, oldest.age)
	}
}

// recordLag adds a step in which the age of the oldest record changes evenly from before to that of oldest. The
// older of the two records stands for the step.
func (w *groupWaits) recordLag(g *group, before time.Duration, oldest waitingRecord, weight time.Duration) {
	if w == nil {
		return
	}
	r := w.previousOldest
	step := timespan.Span{From: g.now, To: g.now.Add(weight)}
	if !w.lag.Wants(step.To.Sub(0), max(before, oldest.age)) {
		w.previousOldest = oldest
		return
	}
	w.noteOldest(g, oldest)
	if oldest.age >= before {
		r = w.previousOldest
	} else {
		r.age = before
		w.lag.Add(r, step, r.age, peakWeight)
	}
	for point := range backlog.UniformPoints(before, oldest.age, float64(weight)) {
		r.age = point.Value
		w.lag.Add(r, step, r.age, float64(point.Weight))
	}
}

// minSpreadRange is the difference between latencies from which each length in between gets its share of their waits.
const minSpreadRange = time.Second

// recordDelivery adds records of a topic whose latencies are spread evenly from first to last. They are processed
// in this order during a period.
func (w *groupWaits) recordDelivery(
	topic int,
	r waitingRecord,
	processed timespan.Span,
	first, last time.Duration,
	records float64,
) {
	if w == nil || w.latencyByTopic[topic] == nil {
		return
	}
	add := func(position, weight float64) {
		r.at = processed.From.Add(timespan.Scale(processed.To.Sub(processed.From), position))
		r.age = max(0, first+timespan.Scale(last-first, position))
		w.latencyByTopic[topic].Add(r, processed, r.age, weight)
	}
	// A range of one partition is the backlog of an outage. The other ranges are too many to be spread.
	if r.partition != backlog.AllPartitions && (last-first).Abs() >= minSpreadRange && records > 0 {
		for position, share := range breakdown.Spread(first, last) {
			add(position, share*records)
		}
		return
	}
	for point := range backlog.UniformPoints(first, last, records) {
		add(point.Position, float64(point.Weight))
	}
}

// flush collects the parts of the latest peaks, before the clocks leave them behind.
func (w *groupWaits) flush() {
	w.lag.Flush()
	for _, s := range w.latencyByTopic {
		if s != nil {
			s.Flush()
		}
	}
}

// Waits holds the parts of a group's LagAndLatencyDistributions. A distribution is nil unless it is measured.
type Waits struct {
	LagTime                *breakdown.Distribution
	DeliveryLatencyByTopic []*breakdown.Distribution
}

// TakeWaits returns the parts of Distributions. Only one stage may call it, because the caller may change them.
func (o Outcome) TakeWaits() Waits {
	all := Waits{DeliveryLatencyByTopic: make([]*breakdown.Distribution, len(o.Spec.Topics))}
	if w := o.group.waits; w != nil {
		all.LagTime = w.lag.Finish()
		for k, s := range w.latencyByTopic {
			if s != nil {
				all.DeliveryLatencyByTopic[k] = s.Finish()
			}
		}
	}
	return all
}

// TimePerRecord divides the time that a healthy member needs for a record.
func (o Outcome) TimePerRecord() wait.Parts {
	return o.group.appendTimePerRecord(nil, &member{slowdownFactor: 1}, timespan.Span{})
}

// RetryTopicDelays returns the delays that Counts adds to the delivery latency of each topic.
func (o Outcome) RetryTopicDelays() (delays []breakdown.Delay) {
	g := o.group
	for _, d := range g.failing.retryTopicDelays {
		delays = append(delays, breakdown.Delay{
			Fraction: d.records / max(g.recordsBetween(0, g.now), backlog.Epsilon),
			Parts:    wait.Parts{{State: wait.FailedRecord.On(wait.Consumer), Seconds: d.delay.Seconds()}},
		})
	}
	return delays
}
