// Package pending measures how many of a partition's records are unreplicated or unconsumed at a random instant. These
// are the records that a sudden failure of its leader loses or delays.
package pending

import (
	"cmp"
	"math"
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/batch"
)

// A Distribution is the distribution of the number of records pending in a partition at a
// random instant. These are either acknowledged records that only the leader has, which are lost if
// it fails, or written records that a group has not consumed. The number is usually zero.
type Distribution struct {
	recordCounts []int64 // possible nonzero numbers of pending records, in ascending order
	// element i is the probability that between 1 and recordCounts[i] records are pending
	cumulativeProbabilities []float64
	probabilityScale        float64 // factor applied to every element of cumulativeProbabilities
}

// DrawRecordCount maps a uniform random number between 0 and 1 to a number of records.
func (d Distribution) DrawRecordCount(uniform float64) int64 {
	for i, probability := range d.cumulativeProbabilities {
		if uniform < probability*d.probabilityScale {
			return d.recordCounts[i]
		}
	}
	return 0
}

// Mean returns the mean number of records, and the probability that there is any.
func (d Distribution) Mean() (records, probability float64) {
	for i, unscaled := range d.cumulativeProbabilities {
		cumulative := min(1, unscaled*d.probabilityScale)
		records += float64((cumulative - probability) * float64(d.recordCounts[i]))
		probability = cumulative
	}
	return records, probability
}

// IsEmpty reports whether the number of records is always zero.
func (d Distribution) IsEmpty() bool { return len(d.cumulativeProbabilities) == 0 }

// MoreOften returns a distribution in which records are pending factor times as often. The factor may be below 1.
func (d Distribution) MoreOften(factor float64) Distribution {
	d.probabilityScale *= factor
	return d
}

// scaled multiplies the mean by a factor. The counts grow only once records are pending all the time.
func (d Distribution) scaled(factor float64) Distribution {
	_, probability := d.Mean()
	d = d.MoreOften(min(factor, 1/probability))

	if excess := factor * probability; excess > 1 {
		d.recordCounts = slices.Clone(d.recordCounts)
		for i, n := range d.recordCounts {
			d.recordCounts[i] = int64(math.Round(float64(n) * excess))
		}
	}
	return d
}

// DistributionOf returns the distribution over some partitions and a period. The stage function selects which records
// count as pending, such as the unreplicated ones. Only the intervals within the period count.
func DistributionOf(
	partitions []batch.InFlightRecords,
	period batch.Interval,
	stage func(*batch.InFlightRecords) []batch.InFlightInterval,
) Distribution {
	timeByCount := map[int64]time.Duration{} // time spent with each number of records
	total := time.Duration(len(partitions)) * (period.To - period.From)
	for p := range partitions {
		addTimeByRecordCount(timeByCount, period, stage(&partitions[p]))
	}

	t := Distribution{probabilityScale: 1}
	for n := range timeByCount { // order: the values are sorted below
		t.recordCounts = append(t.recordCounts, n)
	}
	slices.Sort(t.recordCounts)

	sum := time.Duration(0)
	for _, n := range t.recordCounts {
		sum += timeByCount[n]
		t.cumulativeProbabilities = append(t.cumulativeProbabilities, float64(sum)/float64(total))
	}
	return t
}

// addTimeByRecordCount adds to timeByCount[n] the time during which exactly n records of a
// partition were pending. Each element of stages is an interval in which some records were pending.
func addTimeByRecordCount(timeByCount map[int64]time.Duration, period batch.Interval, stages []batch.InFlightInterval) {
	type change struct {
		at      time.Duration
		records int64
	}
	var changes []change
	for _, x := range stages {
		if x.Span.From >= period.From && x.Span.To <= period.To {
			changes = append(changes, change{x.Span.From, x.RecordCount}, change{x.Span.To, -x.RecordCount})
		}
	}
	slices.SortFunc(changes, func(a, b change) int { return cmp.Compare(a.at, b.at) })

	pending := int64(0)
	for i, c := range changes {
		if pending > 0 {
			timeByCount[pending] += c.at - changes[i-1].at
		}
		pending += c.records
	}
}
