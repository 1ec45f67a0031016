// Package breakdown divides the lags and latencies of the flow model among wait events.
//
// The flow model builds the distribution of a metric in steps: it simulates backlogs, adds samples of the batch
// model, and shifts the result by further delays. A [Distribution] accompanies the metric's sketch through the same
// steps, and keeps the mean parts of the waits of each length. A [Sampler] fills one during a simulation, and
// collects the parts of only a few of its waits. A [Cause] accompanies each write stall and write limit, from the
// stage that creates it to the clients that wait for it.
//
// The flow model does not simulate single records, so some of its parts are scaled or inferred:
//   - A wait in a sample gets the parts of the sample's nearest wait, scaled to its length. If it is longer than
//     all of them, the excess is divided like the group's time per record (latency.Group.healthyWait).
//   - The time that a slowdown adds is divided among the events that take longer in the slow sample.
//   - Age for which no clock ran is charged to a redelivery or a producer's flush if there was one. Otherwise it is
//     divided like the group's time per record (consumers.groupWaits.addPartsOf).
//   - The cause of a read outage or of a blocked commit is chosen from the faults and stalls at that time
//     (consumers/wait_causes.go), as is the broker behind a stall (incidents/stall_cause.go).
//
// The package reads and changes only its arguments, and draws no random numbers.
package breakdown

import (
	"cmp"
	"iter"
	"math"
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/flow/timespan"
	"github.com/kafkasim/kafkasim/models/result/wait"
	"github.com/kafkasim/kafkasim/sim/stats"
)

// A Distribution holds the parts of the waits in one distribution metric. The methods of a nil Distribution do
// nothing, so a run that measures no waits can call them.
//
// Unlike a wait.Recorder, which only accumulates, it can be scaled and delayed, and its buckets can
// hold weight that has no parts yet. Both have the same buckets, and Explain converts it to a
// Recorder.
type Distribution struct {
	keepsAll    bool // otherwise only the peak and the timeline are kept
	peak        wait.Observation
	peakSeconds float64
	timeline    wait.Recorder
	buckets     []bucket
	indexOf     map[uint64]int // by wait.BucketOf
}

// A bucket holds waits of nearly the same length.
type bucket struct {
	weight    float64    // of all its waits
	explained float64    // weight of the waits whose parts are in sum
	sum       wait.Parts // weighted
	at        time.Duration
	origin    wait.Origin
}

// Spread divides waits whose lengths are spread evenly from first to last into one piece for each bucket. It yields the
// middle of each piece, as a fraction of the way from first to last, and its share of the waits. With the few points
// that a sketch gets, a percentile would be explained by only one of the stalls that have waits of its length.
func Spread(first, last time.Duration) iter.Seq2[float64, float64] {
	const shortestFraction = 1.0 / 64 // of the longest wait; the shorter waits form one piece
	return func(yield func(position, share float64) bool) {
		shortest := min(first, last).Seconds()
		longest := max(first, last).Seconds()
		if shortest == longest {
			yield(0, 1)
		}
		for to := longest; to > shortest; {
			from := max(shortest, wait.BucketStart(wait.BucketOf(math.Nextafter(to, 0))))
			if to < shortestFraction*longest || to <= 0 {
				from = shortest
			}
			if !yield(((from+to)/2-first.Seconds())/(last-first).Seconds(), (to-from)/(longest-shortest)) {
				return
			}
			to = from
		}
	}
}

// NewDistribution returns an empty distribution that can explain any statistic.
func NewDistribution() *Distribution { return &Distribution{keepsAll: true} }

func (d *Distribution) bucketOf(seconds float64) *bucket {
	i, found := d.indexOf[wait.BucketOf(seconds)]
	if !found {
		if d.indexOf == nil {
			d.indexOf = map[uint64]int{}
		}
		i = len(d.buckets)
		d.buckets = append(d.buckets, bucket{})
		d.indexOf[wait.BucketOf(seconds)] = i
	}
	return &d.buckets[i]
}

// explain adds the parts of o, which represents the part of the bucket's weight that has no parts yet.
func (b *bucket) explain(o *wait.Observation) {
	weight := b.weight - b.explained
	if weight >= b.explained {
		b.at = o.At
		b.origin = o.Origin
	}
	b.sum.AddAll(o.Parts, weight)
	b.explained = b.weight
}

// mean returns one observation that represents the bucket.
func (b *bucket) mean() wait.Observation {
	o := wait.Observation{At: b.at, Weight: b.weight, Origin: b.origin}
	if b.explained > 0 {
		o.Parts.AddAll(b.sum, 1/b.explained)
	}
	return o
}

// Add adds a wait. One without a weight can only become the peak. The caller may reuse o.
func (d *Distribution) Add(o *wait.Observation) {
	if d == nil {
		return
	}
	seconds := o.Parts.Total()
	if seconds > d.peakSeconds {
		d.peak = wait.Observation{At: o.At, Parts: append(d.peak.Parts[:0], o.Parts...), Origin: o.Origin}
		d.peakSeconds = seconds
	}
	if d.keepsAll && o.Weight > 0 {
		b := d.bucketOf(seconds)
		if b.explained > 0 { // The waits without parts are taken to be like the others.
			b.sum.AddAll(b.sum, b.weight/b.explained-1)
		}
		b.explained = b.weight
		b.weight += o.Weight
		b.explain(o)
	}
}

// AddSample adds the waits of a sample of the batch model, whose weights add up to 1, with the given total weight.
// They recur throughout a period. They keep their path, and get the rest of their origin from client.
func (d *Distribution) AddSample(waits []wait.Observation, weight float64, period timespan.Span, client wait.Origin) {
	if !(weight > 0) {
		return
	}
	var longest wait.Parts
	for i := range waits {
		o := wait.Observation{
			At: period.Middle().Sub(0), Weight: waits[i].Weight * weight, Parts: waits[i].Parts, Origin: client,
		}
		o.Origin.Path = waits[i].Origin.Path
		d.Add(&o)
		if o.Parts.Total() > longest.Total() {
			longest = o.Parts
		}
	}
	d.AddToTimeline(period, longest)
}

// AddSketch adds the durations in a sketch with the given total weight. explain returns the time, the parts and the
// origin of one of them. AddSketch returns the parts of the longest.
func (d *Distribution) AddSketch(
	s *stats.Sketch,
	total float64,
	explain func(time.Duration) wait.Observation,
) wait.Parts {
	if d == nil || s.Count() == 0 || !(total > 0) {
		return nil
	}
	var o wait.Observation
	scale := total / float64(s.Count())
	sum := 0.0
	weight := 0.0
	add := func(seconds, weight float64) {
		o = explain(timespan.Scale(time.Second, seconds))
		o.Weight = weight
		d.Add(&o)
	}
	if d.keepsAll {
		for b := range s.Buckets() { // Combine the buckets of the sketch, which are much narrower.
			seconds := time.Duration(b.Low + (b.High-b.Low)/2).Seconds()
			if weight > 0 && wait.BucketOf(seconds) != wait.BucketOf(sum/weight) {
				add(sum/weight, weight*scale)
				sum = 0
				weight = 0
			}
			sum += float64(seconds * float64(b.Weight))
			weight += float64(b.Weight)
		}
		add(sum/weight, weight*scale)
	}
	add(time.Duration(s.Max()).Seconds(), 0)
	return o.Parts
}

// AddDelayed adds the waits of another distribution with the given total weight. Each is lengthened by the parts of
// delay, and gets its service.
func (d *Distribution) AddDelayed(other *Distribution, weight float64, delay *wait.Observation) {
	if other == nil || !(weight > 0) {
		return
	}
	total := 0.0
	for i := range other.buckets {
		total += other.buckets[i].weight
	}
	add := func(o wait.Observation) {
		o.Weight = o.Weight * weight / total
		o.Parts = slices.Clone(o.Parts)
		o.Origin.Service = delay.Origin.Service
		o.Parts.AddAll(delay.Parts, 1)
		d.Add(&o)
	}
	add(other.peak)
	for i := range other.buckets {
		add(other.buckets[i].mean())
	}
}

// KeepsAll reports whether the distribution keeps more than its peak and its timeline.
func (d *Distribution) KeepsAll() bool { return d != nil && d.keepsAll }

// AddToTimeline shows a wait that recurs throughout a period in the timeline. It does not change the distribution.
func (d *Distribution) AddToTimeline(period timespan.Span, parts wait.Parts) {
	if d == nil {
		return
	}
	d.timeline.Chart(period.From.Sub(0), period.To.Sub(0), func(time.Duration) wait.Parts { return parts })
}

// Scale multiplies the weights of all waits by a factor.
func (d *Distribution) Scale(factor float64) {
	d.rebuild(func(o wait.Observation) {
		o.Weight *= factor
		d.Add(&o)
	})
}

// rebuild empties the buckets, and calls add with the mean of each former one.
func (d *Distribution) rebuild(add func(wait.Observation)) {
	if d == nil {
		return
	}
	old := d.buckets
	d.buckets = nil
	d.indexOf = nil
	for i := range old {
		add(old[i].mean())
	}
}

// A Delay lengthens a fraction of all waits, whatever their length.
type Delay struct {
	Fraction float64
	Parts    wait.Parts
	Users    []wait.User // if set, they replace those of the waits that are shorter than the delay
}

// AddDelays applies delays whose fractions do not overlap. The timeline does not show them, so it is discarded if
// they affect most waits and raise the peak noticeably.
func (d *Distribution) AddDelays(delays []Delay) {
	if d == nil || len(delays) == 0 {
		return
	}
	undelayed := 1.0
	peak := d.peak
	peakSeconds := d.peakSeconds
	peak.Parts = slices.Clone(peak.Parts)
	var delayed wait.Observation
	add := func(o *wait.Observation, x Delay) {
		if x.Fraction > 0 {
			parts := append(delayed.Parts[:0], o.Parts...)
			delayed = wait.Observation{At: o.At, Weight: o.Weight * x.Fraction, Parts: parts, Origin: o.Origin}
			delayed.Parts.AddAll(x.Parts, 1)
			if x.Users != nil && x.Parts.Total() > o.Parts.Total() {
				delayed.Origin.Users = x.Users
			}
			d.Add(&delayed)
		}
	}
	for _, x := range delays {
		undelayed -= x.Fraction
		add(&peak, x)
	}
	d.rebuild(func(o wait.Observation) {
		add(&o, Delay{Fraction: undelayed})
		for _, x := range delays {
			add(&o, x)
		}
	})
	if 2*undelayed < 1 && d.peakSeconds > peakSeconds*(1+wait.BucketWidth) {
		d.timeline = wait.Recorder{}
	}
}

// Explain returns the wait behind a figure, which is a statistic of the union of one or more distributions, in
// seconds. It has the timeline of the one with the highest peak. Explain returns false if nothing waited.
func Explain(metric string, statistic wait.Statistic, figure float64, sources ...*Distribution) (wait.Wait, bool) {
	const (
		sketchPrecision                = 1.01
		bucketRatio                    = 1 + wait.BucketWidth
		nearFigure      wait.Statistic = 0.5 // Any inner quantile selects the waits that are nearest to the figure.
	)
	highest := slices.MaxFunc(sources, func(a, b *Distribution) int {
		return cmp.Compare(a.peakSeconds, b.peakSeconds)
	})
	all := wait.Recorder{KeepsDistribution: true}
	selected := statistic
	// A sketch has whole weights, so it can lose its longest waits when it is scaled.
	if statistic == wait.Max && highest.keepsAll && highest.peakSeconds > figure*sketchPrecision {
		selected = nearFigure
	}
	all.Observe(&highest.peak)
	heaviest := bucket{} // A mean belongs to the records that add most to it, not to the most frequent ones.
	for k := 0; selected != wait.Max && k < len(sources); k++ {
		for i := range sources[k].buckets {
			b := &sources[k].buckets[i]
			if statistic == wait.Max && b.sum.Total() < b.explained*figure/bucketRatio {
				continue // Shorter waits do not explain a peak.
			}
			all.Observe(new(b.mean()))
			if b.sum.Total() > heaviest.sum.Total() {
				heaviest = *b
			}
		}
	}
	w, found := all.Explain(metric, selected, figure)
	if statistic == wait.Mean {
		w.At = heaviest.at.Seconds()
		w.Origin = heaviest.origin
	}
	w.Statistic = statistic
	w.Timeline = highest.timeline.Timeline()
	return w, found
}
