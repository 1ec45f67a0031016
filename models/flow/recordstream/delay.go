package recordstream

import (
	"cmp"
	"slices"
	"sort"
	"time"

	"github.com/kafkasim/kafkasim/models/flow/backlog"
	"github.com/kafkasim/kafkasim/models/flow/breakdown"
	"github.com/kafkasim/kafkasim/models/flow/timespan"
	"github.com/kafkasim/kafkasim/models/result/wait"
	"github.com/kafkasim/kafkasim/sim"
	"github.com/kafkasim/kafkasim/sim/stats"
)

// A Delay describes how long the accepted records of a record stream waited in the producer,
// after the warm-up.
type Delay struct {
	Latency                         stats.Sketch // waiting times of the delayed records
	DelayedRecords, AcceptedRecords float64
	Samples                         []DelaySample    // sorted by time
	Cause                           *breakdown.Cause // what the producer's queue waited for
}

// A DelaySample holds the longest wait of a record that was accepted during a period.
type DelaySample struct {
	timespan.Span
	Longest        time.Duration
	HasSlowFetches bool // fetches are slow too, so some delayed record is always on its way to a consumer
	// Repeated is the number of records that an outbox relay sends again when the period begins.
	// They are not in the rate.
	Repeated float64
	Cause    *breakdown.Cause // replaces that of the Delay for these records; may be nil
}

// AddRecords adds records whose waiting times are spread evenly between two values.
func (d *Delay) AddRecords(first, last time.Duration, records float64) {
	// Round the running total, so that steps with less than one record still add up.
	backlog.AddUniformDistribution(&d.Latency, first, last,
		float64(int64(d.DelayedRecords+records+0.5)-int64(d.DelayedRecords+0.5)))
	d.DelayedRecords += records
}

// AddStep records how many records were accepted in a step, and the longest wait among them.
func (d *Delay) AddStep(step DelaySample, accepted float64) {
	d.AcceptedRecords += accepted
	if step.Longest > 0 {
		d.Samples = append(d.Samples, step)
	}
}

// OldestAcceptedIn returns when the oldest record that was accepted during a period was created, and what it waited
// for. It assumes that records are sent in order, and returns the start of the period if none was delayed.
func (d *Delay) OldestAcceptedIn(period timespan.Span) (createdAt sim.Time, cause *breakdown.Cause) {
	i := sort.Search(len(d.Samples), func(i int) bool { return d.Samples[i].To > period.From })
	if i == len(d.Samples) || d.Samples[i].From >= period.To {
		return period.From, nil
	}
	x := &d.Samples[i]
	first, last := x.From.Add(-x.Longest), x.To
	if i+1 < len(d.Samples) && d.Samples[i+1].From == x.To {
		last = max(first, x.To.Add(-d.Samples[i+1].Longest))
	}
	createdAt = first
	if period.From > x.From {
		createdAt = first.Add(timespan.Scale(last.Sub(first), float64(period.From.Sub(x.From))/float64(x.Length())))
	}
	return min(createdAt, period.From), cmp.Or(x.Cause, d.Cause)
}

// With returns a copy that has one more sample.
func (d *Delay) With(x DelaySample) *Delay {
	out := *d
	i := sort.Search(len(d.Samples), func(i int) bool { return d.Samples[i].To > x.To })
	out.Samples = slices.Insert(slices.Clone(d.Samples), i, x)
	return &out
}

// AddWaitsTo adds some of the delays to a distribution with the given total weight, and shows all delays in its
// timeline. Each is explained by the period whose longest wait is the nearest above it.
func (d *Delay) AddWaitsTo(waits *breakdown.Distribution, delays *stats.Sketch, weight float64, origin wait.Origin) {
	if waits == nil || len(d.Samples) == 0 {
		return
	}
	peaks := d.peaks()
	for _, x := range peaks {
		waits.AddToTimeline(x.Span, cmp.Or(x.Cause, d.Cause).PartsDuring(timespan.Ending(x.To, x.Longest)))
	}
	slices.SortStableFunc(peaks, func(a, b DelaySample) int { return cmp.Compare(a.Longest, b.Longest) })
	waits.AddSketch(delays, weight, func(length time.Duration) wait.Observation {
		i := sort.Search(len(peaks)-1, func(i int) bool { return peaks[i].Longest >= length })
		return cmp.Or(peaks[i].Cause, d.Cause).Explain(timespan.Ending(peaks[i].To, length), origin)
	})
}

// peaks merges consecutive samples into periods that are short compared with the run.
func (d *Delay) peaks() (peaks []DelaySample) {
	const periodsPerRun = 512
	longest := d.Samples[len(d.Samples)-1].To.Sub(0) / periodsPerRun
	for _, x := range d.Samples {
		n := len(peaks) - 1
		if n >= 0 && peaks[n].To == x.From && peaks[n].Cause == x.Cause && x.To.Sub(peaks[n].From) <= longest {
			peaks[n].To = x.To
			peaks[n].Longest = max(peaks[n].Longest, x.Longest)
		} else {
			peaks = append(peaks, x)
		}
	}
	return peaks
}
