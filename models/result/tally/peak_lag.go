package tally

import (
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/stats"
)

// raiseLatencyToPeakLag raises each group's longest delivery latency to its peak lag.
//
// The models and the harness measure a latency when a record is first processed. The record lags until its whole poll
// is processed, and lags again if it is redelivered, so the group can finish with it much later. The lag has no topic,
// so the record counts in the topic with the longest latency.
func (c *Counts) raiseLatencyToPeakLag() {
	hasUnreadRecords := c.topicsWithUnreadRecords()
	for i := range c.Groups {
		g := &c.Groups[i]
		if g.LagTime.Count() == 0 || g.LagPeak.IsUndrained() || c.isPeakLagFromWarmup(g) {
			continue
		}
		mayHaveDroppedBacklog := false
		for k := range g.ConsumptionByTopic {
			if hasUnreadRecords[c.Spec.Groups[i].Topics[k]] || g.ConsumptionByTopic[k].SupersededRecords > 0 {
				mayHaveDroppedBacklog = true
			}
		}
		slowest := g.slowestTopic()
		if mayHaveDroppedBacklog || slowest == nil || slowest.DeliveryLatency.Max() >= g.LagTime.Max() {
			continue
		}
		latency := new(stats.Sketch) // Groups may share the original.
		latency.Merge(slowest.DeliveryLatency)
		latency.RaiseMax(g.LagTime.Max())
		slowest.DeliveryLatency = latency
	}
}

// isPeakLagFromWarmup reports whether the record behind a group's peak lag has waited since a fault in the warm-up.
// The records of the warm-up have no latency.
func (c *Counts) isPeakLagFromWarmup(g *Group) bool {
	latestCreation := g.LagPeak.drainedAt - time.Duration(g.LagTime.Max())
	return latestCreation < c.Spec.Warmup &&
		slices.ContainsFunc(
			c.Spec.Faults,
			func(f scenario.Fault) bool { return f.Process == nil && f.At < c.Spec.Warmup },
		)
}

// topicsWithUnreadRecords reports, for each topic, whether a group skipped records or lost them to retention.
func (c *Counts) topicsWithUnreadRecords() []bool {
	found := make([]bool, len(c.Spec.Topics))
	for p := range c.Producers {
		for k, records := range c.Producers[p].topicRecords() {
			if records.LostSkipped+records.LostToRetention > 0 {
				found[c.Spec.Producers[p].TopicIndexes()[k]] = true
			}
		}
	}
	return found
}

// slowestTopic returns the topic with the longest delivery latency, or nil if the group has processed no record.
func (g *Group) slowestTopic() (slowest *TopicConsumption) {
	for k := range g.ConsumptionByTopic {
		t := &g.ConsumptionByTopic[k]
		if t.DeliveryLatency.Count() > 0 &&
			(slowest == nil || t.DeliveryLatency.Max() > slowest.DeliveryLatency.Max()) {
			slowest = t
		}
	}
	return slowest
}
