// Package forwarding computes the output of groups that pass their records on, either to another topic, as
// MirrorMaker does, or to a service that publishes records.
//
//   - backlog.go owns a group's Backlog, and derives the rate of its output. It reads only its arguments.
//   - backpressure.go finds when a group cannot write its output. It reads the run and the forwarding stalls
//     of the effects, and returns read outages.
//   - published.go computes the rates at which groups call publishing services. AddPublishedRecords changes
//     the rates of a Scenario while it is built. Nothing else in the package changes a scenario or a run.
package forwarding

import (
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/flow/setup"
	"github.com/kafkasim/kafkasim/models/flow/timespan"
	"github.com/kafkasim/kafkasim/models/workload"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
	"github.com/kafkasim/kafkasim/sim/unit"
)

// A Backlog tracks the records that a group has yet to pass on. It covers the periods in which the group lags.
type Backlog struct {
	Samples       []Sample
	TracksCalls   bool // the group passes on its records by calling a service that publishes them
	isLagging     bool
	blocked       int      // partitions that the group could not read in the last step
	detailedUntil sim.Time // every step before this time gets a sample
}

// A Sample is the size of a Backlog at one time.
type Sample struct {
	At sim.Time
	// records not forwarded, by producer and topic; if the group has no lag, they never will be
	UnforwardedByStream []float64
	IsLagging           bool
}

// SampleInterval is the minimum time between samples of a Backlog. Members process hundreds of records at a
// time, so their rate is smooth only over several polls.
const SampleInterval = 5 * time.Second

// callSampleInterval replaces SampleInterval for a group whose calls publish records. A service that recovers
// releases their backlog within seconds.
const callSampleInterval = 500 * time.Millisecond

// NoteBlocked notes how many partitions the group cannot read at the end of a step. If they are fewer than before, the
// group begins to catch up. That can take much less than SampleInterval, so every step of that interval gets a sample.
func (b *Backlog) NoteBlocked(now sim.Time, partitions int) {
	if partitions < b.blocked {
		b.detailedUntil = now.Add(SampleInterval)
	}
	b.blocked = partitions
}

// RecordStep samples the backlog at the end of a step, if a sample is due. Only then does it call unforwarded.
func (b *Backlog) RecordStep(step timespan.Span, isLagging bool, unforwarded func() []float64) {
	n := len(b.Samples)
	interval := SampleInterval
	if b.TracksCalls {
		interval = callSampleInterval
	}
	if (!isLagging && !b.isLagging) ||
		(isLagging && b.isLagging && step.To >= b.detailedUntil && step.To.Sub(b.Samples[n-1].At) < interval) {
		return
	}
	current := unforwarded()
	if !b.isLagging { // The lag begins with the step.
		last := make([]float64, len(current))
		if n > 0 {
			last = b.Samples[n-1].UnforwardedByStream
		}
		b.Samples = append(b.Samples, Sample{At: step.From, UnforwardedByStream: last, IsLagging: true})
	}
	b.Samples = append(b.Samples, Sample{At: step.To, UnforwardedByStream: current, IsLagging: isLagging})
	b.isLagging = isLagging
}

// OutputRate returns the rate at which the group forwards record stream k: its input minus
// the growth of its backlog. The rate is constant between two samples. The input ends at inputEnd.
func (b *Backlog) OutputRate(k int, input func(from, to sim.Time) float64, inputEnd sim.Time) *workload.Curve {
	c := scenario.RateCurve{Shape: scenario.StepRate, Weekend: 1}
	at := sim.Time(0)
	forwarded := 0.0
	backlog := 0.0
	advanceTo := func(next sim.Time) {
		if next <= at {
			return
		}
		out := max(forwarded, input(0, next)-backlog)
		c.Points = append(c.Points, scenario.RatePoint{
			At: time.Duration(at), Rate: unit.Rate((out - forwarded) / next.Sub(at).Seconds()),
		})
		at = next
		forwarded = out
	}
	advanceWithoutLag := func(end sim.Time) {
		for at < end {
			advanceTo(min(at.Add(setup.BaselineSampleInterval), end))
		}
	}
	behind := false
	for i := range b.Samples {
		if !behind {
			advanceWithoutLag(b.Samples[i].At)
		}
		backlog = b.Samples[i].UnforwardedByStream[k]
		behind = b.Samples[i].IsLagging
		advanceTo(b.Samples[i].At)
	}
	if !behind {
		advanceWithoutLag(inputEnd)
	}
	return workload.NewCurve(c, time.Duration(at))
}

// IsLaggingAt reports whether the group had a backlog at the given time.
func (b *Backlog) IsLaggingAt(at sim.Time) bool {
	next := b.nextSample(at)
	return next > 0 && b.Samples[next-1].IsLagging
}

// nextSample returns the index of the first sample after the given time.
func (b *Backlog) nextSample(at sim.Time) int {
	next, _ := slices.BinarySearchFunc(b.Samples, at+1, func(x Sample, at sim.Time) int { return int(x.At - at) })
	return next
}

// recordsAt returns the size of the backlog at the given time, interpolated between its samples.
func (b *Backlog) recordsAt(at sim.Time) float64 {
	next := b.nextSample(at)
	if next == 0 {
		return 0
	}
	before := &b.Samples[next-1]
	after := &b.Samples[next-1]
	weight := 0.0
	if next < len(b.Samples) {
		after = &b.Samples[next]
		weight = float64(at-before.At) / float64(after.At-before.At)
	}
	records := 0.0
	for k, n := range before.UnforwardedByStream {
		records += n + float64(weight*(after.UnforwardedByStream[k]-n))
	}
	return records
}
