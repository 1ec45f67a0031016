package wait

import (
	"maps"
	"slices"
	"time"
)

// These are the factors by which a sampled wait must exceed the peak of the run, or that of its interval in the
// timeline, to replace it. In a growing backlog, nearly every record waits a little longer than the one before.
const (
	peakMargin     = 1.002
	timelineMargin = 1.05
)

// A bucketCount counts the waits of one bucket, and those since the latest sampled one.
type bucketCount struct{ all, skipped int64 }

// countIndex returns the index in Recorder.counts for the key of a bucket.
func countIndex(key uint64) int {
	first := BucketOf(time.Microsecond.Seconds())
	return int(max(key, first) - first)
}

// Sample is Wants for a model that has too many waits to collect the parts of each. It must be called for
// every wait. If ok is true, the caller passes the wait to Observe with the returned weight. Sample selects
// each new peak, the first wait of each bucket, and about √n of n similar waits.
func (r *Recorder) Sample(at, length time.Duration) (weight float64, ok bool) {
	return r.SampleMany(at, length, 1)
}

// SampleMany is Sample for a wait that represents count similar ones.
func (r *Recorder) SampleMany(at, length time.Duration, count int64) (weight float64, ok bool) {
	seconds := float64(length) * (1 / float64(time.Second))
	if r.KeepsDistribution {
		i := countIndex(BucketOf(seconds))
		if i >= len(r.counts) {
			r.counts = append(r.counts, make([]bucketCount, i+1-len(r.counts))...)
		}
		c := &r.counts[i]
		c.all += count
		c.skipped += count
		if c.all == count || c.skipped*c.skipped >= 4*c.all {
			weight = float64(c.skipped)
			c.skipped = 0
			return weight, true
		}
	}
	return 0, seconds > peakMargin*r.peakSeconds || seconds > timelineMargin*r.intervals.at(at).seconds
}

// KeepsOrigin reports whether Observe would keep the origin of o, which must already name its producer, topic and
// group. A model calls it to avoid finding the broker and the users of the other waits.
func (r *Recorder) KeepsOrigin(o *Observation) bool {
	seconds := o.Parts.Total()
	if seconds > r.peakSeconds {
		return true
	}
	if !r.KeepsDistribution || !(o.Weight > 0) {
		return false
	}
	b := r.buckets[BucketOf(seconds)]
	return b == nil || (!b.hasOriginOf(o) && b.votes < o.Weight)
}

// Observations returns the distribution as one observation for each bucket, in ascending order. Each has the
// mean parts of the bucket and its total weight, which includes the waits that Sample has skipped.
func (r *Recorder) Observations() (all []Observation) {
	for _, key := range slices.Sorted(maps.Keys(r.buckets)) {
		o := r.buckets[key].mean()
		if i := countIndex(key); i < len(r.counts) {
			o.Weight += float64(r.counts[i].skipped)
		}
		all = append(all, o)
	}
	return all
}
