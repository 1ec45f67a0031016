package breakdown

import (
	"time"

	"github.com/kafkasim/kafkasim/models/flow/timespan"
	"github.com/kafkasim/kafkasim/models/result/wait"
)

// peakAgeToDelayRatio limits how long the parts of a peak are left uncollected, relative to its length. A
// wait.Clock keeps a period less precisely the older it gets.
const peakAgeToDelayRatio = 4

// timelinePoints is the number of times per run at which a sampler updates its timeline. It is twice the most intervals
// that a wait.Timeline has.
const timelinePoints = 256

// A Sampler fills a Distribution with the waits of records of type R. Collecting the parts of a wait is slow, so it
// does so only for the last record of a rising peak, and whenever the weight of a length has grown by half.
type Sampler[R any] struct {
	distribution Distribution
	collect      func(R, *wait.Observation)
	runLength    time.Duration
	scratch      wait.Observation

	rising        R             // the highest wait whose parts have not been collected
	risingSeconds float64       // 0 if there is none
	risingDuring  timespan.Span // the period for which it and the waits that it has replaced stand in the timeline
	collectAt     time.Duration // when they are collected unless a longer wait replaces it
	intervalEnd   time.Duration // when they are collected in any case
}

// NewSampler returns a sampler for a run of about the given length. Unless keepsAll is set, it explains only the peak.
// collect sets the time, the parts and the origin of a record's wait. It may be called until the next Flush.
func NewSampler[R any](keepsAll bool, runLength time.Duration, collect func(R, *wait.Observation)) *Sampler[R] {
	return &Sampler[R]{distribution: Distribution{keepsAll: keepsAll}, collect: collect, runLength: runLength}
}

// Wants reports whether Add may do anything with a wait of at most this length.
func (s *Sampler[R]) Wants(at, length time.Duration) bool {
	if s.risingSeconds > 0 && !s.distribution.keepsAll {
		return length.Seconds() > s.risingSeconds || at > min(s.collectAt, s.intervalEnd)
	}
	return s.distribution.keepsAll || s.distribution.timeline.Wants(at, length.Seconds())
}

// Add adds the wait of a record, which has the given length and stands for the waits that end during a period.
func (s *Sampler[R]) Add(record R, during timespan.Span, length time.Duration, weight float64) {
	d := &s.distribution
	at := during.To.Sub(0)
	seconds := length.Seconds()
	if d.keepsAll {
		b := d.bucketOf(seconds)
		b.weight += weight
		if 2*(b.weight-b.explained) > b.explained {
			b.explain(s.observe(record))
		}
	}
	if s.risingSeconds > 0 && (at > s.intervalEnd || (at > s.collectAt && seconds <= s.risingSeconds)) {
		s.Flush()
	}
	if seconds <= s.risingSeconds || !d.timeline.Wants(at, seconds) {
		return
	}
	if s.risingSeconds == 0 {
		s.intervalEnd = at + max(at, s.runLength)/timelinePoints
		s.risingDuring = during
	}
	s.risingDuring = timespan.Span{From: min(s.risingDuring.From, during.From), To: max(s.risingDuring.To, during.To)}
	s.rising = record
	s.risingSeconds = seconds
	s.collectAt = at + length/peakAgeToDelayRatio
}

// Flush collects the parts that are still missing.
func (s *Sampler[R]) Flush() {
	if s.risingSeconds > 0 {
		o := s.observe(s.rising)
		s.distribution.Add(o)
		s.distribution.AddToTimeline(s.risingDuring, o.Parts)
		s.risingSeconds = 0
	}
}

// Finish returns the distribution. The caller may change it, and must add no further waits to the sampler.
func (s *Sampler[R]) Finish() *Distribution {
	s.Flush()
	return &s.distribution
}

func (s *Sampler[R]) observe(record R) *wait.Observation {
	s.scratch = wait.Observation{Parts: s.scratch.Parts[:0]}
	s.collect(record, &s.scratch)
	return &s.scratch
}
