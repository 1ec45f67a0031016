package producers

import (
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/flow/timespan"
	"github.com/kafkasim/kafkasim/models/result/tally"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
	"github.com/kafkasim/kafkasim/sim/stats"
	"github.com/kafkasim/kafkasim/sim/unit"
)

// An Outcome describes a producer that has been simulated, with its clients for all clusters. The stages that
// compute results see a producer only through its Outcome.
type Outcome struct {
	Spec     *scenario.Producer
	producer *Producer
}

// Outcome returns the outcome of the producer with the given index in Spec.Producers.
func (st *Stage) Outcome(producer int) Outcome {
	return Outcome{Spec: st.producers[producer].Spec, producer: &st.producers[producer]}
}

// GeneratedRecords returns how many records the application generates between two times, including those
// that the brokers do not accept.
func (o Outcome) GeneratedRecords(from, to sim.Time) float64 {
	return o.producer.generatedRecords(from, to)
}

// GeneratedRateAt returns the rate of the application's records, without those that crashes lose.
func (o Outcome) GeneratedRateAt(at sim.Time) unit.Rate { return o.producer.GeneratedRate().Rate(at) }

// OfferedRecords returns how many records the producer offers to the brokers between two times.
func (o Outcome) OfferedRecords(from, to sim.Time) float64 {
	return o.producer.OfferedRecords(from, to)
}

// OffersUntil returns when the producer offers its last record. With a backlog, that is after the load ends.
func (o Outcome) OffersUntil() sim.Time { return o.producer.RateCurve.End() }

// UnacknowledgedRecords returns how many of the records offered so far are pending or lost.
func (o Outcome) UnacknowledgedRecords(now sim.Time) float64 {
	return o.producer.unacknowledgedRecords(now)
}

// Delays returns the latencies of the records that stalls and backlogs delayed, and the number of those
// records, which includes the ones that expired. The caller must not change the distribution.
func (o Outcome) Delays() (latency *stats.Sketch, records float64) {
	return &o.producer.latency, o.producer.delayedRecords
}

// TakeWaits returns the parts of Delays. Only one stage may call it, because the caller may change them.
func (o Outcome) TakeWaits() LatencyWaits { return o.producer.waits }

// Counts returns the producer's throttled time, and for each topic the records that it generated and those
// that its clients did not get acknowledged.
func (o Outcome) Counts() tally.Producer {
	counts := tally.Producer{ByTopic: o.producer.clientCountsByTopic()}
	if b := o.producer.Backlog; b != nil {
		counts.ThrottledTime = b.ThrottledTime
	}
	return counts
}

// A CrashLoss is a period in which instances are down, and a fraction of the generated records is lost.
type CrashLoss struct {
	timespan.Span
	RecordFraction float64
}

// CrashLosses returns the crashes during which the application generated records.
func (o Outcome) CrashLosses() (all []CrashLoss) {
	e := o.producer.crashEffects
	if e == nil {
		return nil
	}
	for _, c := range e.crashes {
		if generated := e.generatedRate.Integral(c.To) - e.generatedRate.Integral(c.From); generated > 0 {
			surviving := e.survivingRate.Integral(c.To) - e.survivingRate.Integral(c.From)
			all = append(all, CrashLoss{c.Span, 1 - surviving/generated})
		}
	}
	return all
}

// HasCrashes reports whether any instance crashes.
func (o Outcome) HasCrashes() bool { return o.producer.crashEffects != nil }

// CrashesAt returns how many instances are down at a time, and how many records crashes have lost by then.
// It requires HasCrashes.
func (o Outcome) CrashesAt(now sim.Time) (instancesDown int, lostRecords float64) {
	e := o.producer.crashEffects
	for _, x := range e.crashes {
		if x.From <= now && now < x.To {
			instancesDown += len(x.Instances)
		}
	}
	return instancesDown, e.generatedRate.Integral(now) - e.survivingRate.Integral(now) + e.stalledRecordsLostBy(now)
}

// BufferTurningPoints returns the times, in no particular order, at which the buffers begin or stop to fill.
// A stall, an expiry or a drop counts only after it has lasted for noticeable.
func (o Outcome) BufferTurningPoints(noticeable time.Duration) (times []sim.Time) {
	p := o.producer
	for _, x := range p.WriteStalls {
		expiry := x.From.Add(p.Spec.Config.DeliveryTimeout)
		times = append(times, x.From.Add(noticeable), min(x.To, expiry.Add(noticeable)), x.To.Add(-time.Millisecond),
			x.To)
	}
	for _, x := range p.dropPeriods {
		times = append(times, x.From.Add(noticeable), x.To)
	}
	if p.crashEffects != nil {
		for _, x := range p.crashEffects.crashes {
			times = append(times, x.From, x.To)
		}
	}
	return times
}

// A BufferSample is the estimated state of the buffers of all of a producer's instances, in records.
type BufferSample struct {
	At                 sim.Time
	Buffered, Capacity float64
	// Dropped and Expired show when records were lost, namely since the previous sample. The overflow of a
	// backlog counts as both, so only Counts has the true totals.
	Dropped, Expired float64
}

// SampleBuffers estimates the buffers from the producer's stalls and backlog, at times in ascending order.
func (o Outcome) SampleBuffers(times []sim.Time) []BufferSample {
	p := o.producer
	samples := make([]BufferSample, len(times))
	capacity := p.Buffer().capacity(0)
	drops := timespan.Union(slices.Clone(p.dropPeriods))
	queued := 0.0
	before := sim.Time(0)
	for i, now := range times {
		oldest := max(0, now-sim.Time(p.Spec.Config.DeliveryTimeout)) // Older records have expired.
		growth := p.unacceptedRecords(now) - p.unacceptedRecords(before)
		overflow := max(0, queued+growth-min(capacity, p.generatedRecords(oldest, now)))
		if p.Spec.HasOutbox { // The rest waits in the store.
			overflow = 0
		}
		queued = max(0, queued+growth-overflow)
		if growth > -1 && growth < 1 { // The brokers accept exactly what is offered.
			queued = 0
			overflow = 0
		}
		stalled, expired := p.stalledRecords(before, now)
		dropped := 0.0
		for _, x := range timespan.Intersect([]timespan.Span{{From: before, To: now}}, drops) {
			dropped += p.OfferedRecords(x.From, x.To)
		}
		samples[i] = BufferSample{
			At: now, Buffered: min(capacity, stalled+queued), Capacity: capacity, Dropped: dropped + overflow,
			Expired: expired + overflow + p.rejectedRecords(now) - p.rejectedRecords(before),
		}
		before = now
	}
	return samples
}
