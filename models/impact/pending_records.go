package impact

import (
	"cmp"
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/batch"
)

// A PendingRecordsDistribution is the distribution of the number of records pending in a partition at a
// random instant. These are either acknowledged records that only the leader has, which are lost if
// it fails, or written records that a group has not consumed. The number is usually zero.
type PendingRecordsDistribution struct {
	recordCounts []int64 // possible nonzero numbers of pending records, in ascending order
	// element i is the probability that between 1 and recordCounts[i] records are pending
	cumulativeProbabilities []float64
	probabilityScale        float64 // factor applied to every element of cumulativeProbabilities
}

// DrawRecordCount maps a uniform random number between 0 and 1 to a number of records.
func (d *PendingRecordsDistribution) DrawRecordCount(uniform float64) int64 {
	for i, probability := range d.cumulativeProbabilities {
		if uniform < probability*d.probabilityScale {
			return d.recordCounts[i]
		}
	}
	return 0
}

// Mean returns the mean number of records, and the probability that there is any.
func (d *PendingRecordsDistribution) Mean() (records, probability float64) {
	for i, unscaled := range d.cumulativeProbabilities {
		cumulative := min(1, unscaled*d.probabilityScale)
		records += float64((cumulative - probability) * float64(d.recordCounts[i]))
		probability = cumulative
	}
	return records, probability
}

// IsEmpty reports whether the number of records is always zero.
func (d *PendingRecordsDistribution) IsEmpty() bool { return len(d.cumulativeProbabilities) == 0 }

// pendingRecordsDistributionOf returns the distribution of a partition's pending record count over
// the time of the baseline runs. The stage function selects which records count as pending, such as
// the unreplicated ones.
func pendingRecordsDistributionOf(
	runs []baselineRun,
	stage func(*batch.InFlightRecords) []batch.InFlightInterval,
) PendingRecordsDistribution {
	timeByCount := map[int64]time.Duration{} // time spent with each number of records
	total := time.Duration(0)
	for i := range runs {
		for p := range runs[i].inFlightRecordsByPartition {
			total += baselineDuration
			addTimeByRecordCount(timeByCount, stage(&runs[i].inFlightRecordsByPartition[p]))
		}
	}
	t := PendingRecordsDistribution{probabilityScale: 1}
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
func addTimeByRecordCount(timeByCount map[int64]time.Duration, stages []batch.InFlightInterval) {
	type change struct {
		at      time.Duration
		records int64
	}
	var changes []change
	for _, x := range stages {
		if x.Span.From >= baselineWarmup && x.Span.To <= baselineWarmup+baselineDuration {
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
