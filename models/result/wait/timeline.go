package wait

import (
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/sim/format"
)

// A Timeline shows the longest wait of each interval of a run, divided among its reasons. Interval i
// starts at i·Step seconds.
type Timeline struct {
	Step   float64        `json:"step"`
	Series []ReasonSeries `json:"series"` // in the order of Reasons; all have the same length
}

// A ReasonSeries holds the seconds that are charged to one reason in each interval.
type ReasonSeries struct {
	Reason  Reason    `json:"reason"`
	Seconds []float64 `json:"seconds"`
}

const (
	maxIntervals      = 128
	firstInterval     = 50 * time.Millisecond
	significantDigits = 3 // enough for a chart, and short in JSON
)

// intervalPeaks keeps the longest wait of each interval. The intervals double in length whenever the
// run outgrows maxIntervals.
type intervalPeaks struct {
	step  time.Duration
	peaks []intervalPeak
	// The interval that was looked up last has this index and lasts from start to end. This avoids divisions.
	latest     int
	start, end time.Duration
}

type intervalPeak struct {
	seconds float64
	parts   Parts
}

// at returns the peak of the interval that contains t.
func (p *intervalPeaks) at(t time.Duration) *intervalPeak {
	if t < p.start || t >= p.end {
		p.moveTo(t)
	}
	return &p.peaks[p.latest]
}

func (p *intervalPeaks) moveTo(t time.Duration) {
	p.step = max(p.step, firstInterval)
	t = max(t, 0)
	for t/p.step >= maxIntervals {
		p.double()
	}
	if missing := int(t/p.step) + 1 - len(p.peaks); missing > 0 {
		p.peaks = append(p.peaks, make([]intervalPeak, missing)...)
	}
	p.latest = int(t / p.step)
	p.start = t.Truncate(p.step)
	p.end = p.start + p.step
}

// MinChartedStall is the length from which a stall is explained even if its topic has had a longer one.
const MinChartedStall = 100 * time.Millisecond

// ExtendTo makes the timeline last at least until the given time, and gives its intervals the length for that.
func (r *Recorder) ExtendTo(end time.Duration) { r.intervals.at(end) }

// Chart shows a wait in the timeline, in each interval that overlaps the period from start to end. partsAt returns the
// wait as it is at a time in that period. Chart copies what it keeps.
func (r *Recorder) Chart(start, end time.Duration, partsAt func(time.Duration) Parts) {
	r.ExtendTo(end)
	for at := end; at >= max(0, start); at = at.Truncate(r.intervals.step) - 1 {
		r.intervals.at(at).raise(partsAt(at))
	}
}

func (p *intervalPeak) raise(parts Parts) {
	if seconds := parts.Total(); seconds > p.seconds {
		p.seconds = seconds
		p.parts = append(p.parts[:0], parts...)
	}
}

func (p *intervalPeaks) double() {
	for i, peak := range p.peaks {
		if i%2 == 0 || peak.seconds > p.peaks[i/2].seconds {
			p.peaks[i/2] = peak
		}
	}
	p.step = 2 * p.step
	p.peaks = p.peaks[:(len(p.peaks)+1)/2]
}

// Timeline returns the longest wait of each interval, or nil if nothing has been recorded.
func (r *Recorder) Timeline() *Timeline {
	p := &r.intervals
	if len(p.peaks) == 0 {
		return nil
	}
	t := &Timeline{Step: p.step.Seconds(), Series: []ReasonSeries{}}
	for i, peak := range p.peaks {
		for _, part := range peak.parts {
			reason := part.Event.Reason()
			s := slices.IndexFunc(t.Series, func(s ReasonSeries) bool { return s.Reason == reason })
			if s < 0 {
				s = len(t.Series)
				t.Series = append(t.Series, ReasonSeries{reason, make([]float64, len(p.peaks))})
			}
			t.Series[s].Seconds[i] += part.Seconds
		}
	}
	slices.SortFunc(t.Series, func(a, b ReasonSeries) int {
		return slices.Index(Reasons, a.Reason) - slices.Index(Reasons, b.Reason)
	})
	return t
}

// Rounded returns a copy of the timeline with as many digits as a chart needs.
func (t *Timeline) Rounded() *Timeline {
	if t == nil {
		return nil
	}
	rounded := &Timeline{Step: t.Step, Series: slices.Clone(t.Series)}
	for i, s := range t.Series {
		rounded.Series[i].Seconds = make([]float64, len(s.Seconds))
		for j, seconds := range s.Seconds {
			rounded.Series[i].Seconds[j] = format.RoundSignificant(seconds, significantDigits)
		}
	}
	return rounded
}
