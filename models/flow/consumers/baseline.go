package consumers

import (
	"math"
	"time"

	"github.com/kafkasim/kafkasim/models/flow/backlog"
	"github.com/kafkasim/kafkasim/models/flow/setup"
	"github.com/kafkasim/kafkasim/models/impact"
	"github.com/kafkasim/kafkasim/sim/stats"
)

// A LoadHistogram records how much time and how many records passed at each record rate, while
// there was no fault or backlog. The rates of adjacent buckets differ by a factor of √2. The batch
// model provides the fault-free latency and lag for each bucket.
type LoadHistogram struct{ Buckets []LoadBucket }

type LoadBucket struct {
	Duration    time.Duration
	RecordCount float64
}

// Add records a period at the given rate, and returns the index of its bucket.
func (h *LoadHistogram) Add(rate float64, d time.Duration, records float64) (at int) {
	if rate > 0 {
		at = max(0, int(math.Round(setup.BucketsPerDoubling*(math.Log2(rate)+setup.LowestBucketExponent))))
	}
	for len(h.Buckets) <= at {
		h.Buckets = append(h.Buckets, LoadBucket{})
	}
	h.Buckets[at].Duration += d
	h.Buckets[at].RecordCount += records
	return at
}

// BucketRate returns the records per second at the center of bucket i.
func (h *LoadHistogram) BucketRate(i int) float64 {
	return math.Exp2(float64(i)/setup.BucketsPerDoubling - setup.LowestBucketExponent)
}

// AddInFlightLag adds the normal lag of healthy members to each recorded backlog size. Even a
// member that keeps up has some records in flight. The flow model does not track those records, so
// their number comes from the batch model.
func (gm *GroupMetrics) AddInFlightLag(baselines []WeightedBaseline) {
	time, lag, committed := backlog.Epsilon, 0.0, 0.0
	mean := func(s *stats.Sketch) float64 { return s.Sum() / max(1, float64(s.Count())) }
	for _, b := range baselines {
		time += b.DurationNanos
		lag += b.DurationNanos * b.MemberCountRatio * mean(b.Baseline.LagRecords)
		committed += b.DurationNanos * b.MemberCountRatio * mean(b.Baseline.CommittedLag)
	}
	for i := range gm.backlogSizesByLagFreeFraction {
		share := float64(i) / float64(len(gm.backlogSizesByLagFreeFraction)-1)
		MergeWithOffset(&gm.LagRecords, &gm.backlogSizesByLagFreeFraction[i], share*lag/time)
		MergeWithOffset(&gm.CommittedLag, &gm.backlogSizesByLagFreeFraction[i], share*committed/time)
	}
}

// MergeWithOffset adds every value of sketch s to the destination sketch, increased by a constant
// offset.
func MergeWithOffset(to, s *stats.Sketch, by float64) {
	for b := range s.Buckets() {
		at := b.Low + (b.High-b.Low)/2
		if b.High == s.Max() {
			at = b.High
		}
		to.Add(at+int64(by+0.5), b.Weight)
	}
}

// A WeightedBaseline holds a consumer group's fault-free latency and lag at one record rate. Its
// weights are the time that the group spent at that rate and the number of records that it
// received.
type WeightedBaseline struct {
	Baseline                   *impact.GroupBaseline
	MemberCountRatio           float64 // the group's member count divided by that of the group in the batch model
	DurationNanos, RecordCount float64
}

// MergeWithQuantileDelay adds the distribution base to the destination sketch, with the given total
// weight. Each quantile of base is first raised by the delay at that quantile, which is the value
// in slow minus the value in fast.
func MergeWithQuantileDelay(to, base, slow, fast *stats.Sketch, weight float64) {
	if base.Count() == 0 {
		return
	}
	if slow.Count() == 0 || fast.Count() == 0 {
		to.MergeScaled(base, 1, weight)
		return
	}
	const points = 200
	at := make([]float64, points)
	for i := range at {
		at[i] = float64(i) / (points - 1)
	}
	usual, more, less := base.Quantiles(at), slow.Quantiles(at), fast.Quantiles(at)
	var delayed stats.Sketch
	for i := range at {
		delayed.Add(int64(usual[i]+max(0, more[i]-less[i])), 1)
	}
	to.MergeScaled(&delayed, 1, weight)
}

// AddDegradedLagRecords adds the lag in records for a share of the lag-free time. It is the healthy
// lag plus the records that are in flight to consumers.
func (gm *GroupMetrics) AddDegradedLagRecords(baselines []WeightedBaseline, reads *impact.DegradedReads, share float64) {
	var healthy, inFlight, none stats.Sketch
	for _, b := range baselines {
		healthy.MergeScaled(b.Baseline.LagRecords, b.MemberCountRatio, b.DurationNanos)
	}
	if reads.LagRecords != nil {
		inFlight.MergeScaled(reads.LagRecords, reads.LagRecordsScale, float64(reads.LagRecords.Count()))
	}
	none.Add(0, 1)
	MergeWithQuantileDelay(&gm.LagRecords, &healthy, &inFlight, &none, share*float64(healthy.Count()))
}
