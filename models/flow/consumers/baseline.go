package consumers

import (
	"github.com/kafkasim/kafkasim/models/flow/backlog"
	"github.com/kafkasim/kafkasim/models/flow/baseline"
	"github.com/kafkasim/kafkasim/models/impact"
	"github.com/kafkasim/kafkasim/sim/stats"
)

// AddInFlightLag adds the normal lag of healthy members to each recorded backlog size. Even a
// member that keeps up has some records in flight. The flow model does not track those records, so
// their number comes from the batch model.
func (gm *GroupMetrics) AddInFlightLag(baselines []baseline.Weighted) {
	time, lag, committed := backlog.Epsilon, 0.0, 0.0
	mean := func(s *stats.Sketch) float64 { return s.Sum() / max(1, float64(s.Count())) }
	for _, b := range baselines {
		time += b.DurationNanos
		lag += b.DurationNanos * b.MemberCountRatio * mean(b.Baseline.LagRecords)
		committed += b.DurationNanos * b.MemberCountRatio * mean(b.Baseline.CommittedLag)
	}
	for i := range gm.backlogSizesByLagFreeFraction {
		share := float64(i) / float64(len(gm.backlogSizesByLagFreeFraction)-1)
		baseline.MergeWithOffset(&gm.LagRecords, &gm.backlogSizesByLagFreeFraction[i], share*lag/time)
		baseline.MergeWithOffset(&gm.CommittedLag, &gm.backlogSizesByLagFreeFraction[i], share*committed/time)
	}
}

// AddDegradedLagRecords adds the lag in records for a share of the lag-free time. It is the healthy
// lag plus the records that are in flight to consumers.
func (gm *GroupMetrics) AddDegradedLagRecords(baselines []baseline.Weighted, reads *impact.DegradedReads, share float64) {
	var healthy, inFlight, none stats.Sketch
	for _, b := range baselines {
		healthy.MergeScaled(b.Baseline.LagRecords, b.MemberCountRatio, b.DurationNanos)
	}
	if reads.LagRecords != nil {
		inFlight.MergeScaled(reads.LagRecords, reads.LagRecordsScale, float64(reads.LagRecords.Count()))
	}
	none.Add(0, 1)
	baseline.MergeWithQuantileDelay(&gm.LagRecords, &healthy, &inFlight, &none, share*float64(healthy.Count()))
}
