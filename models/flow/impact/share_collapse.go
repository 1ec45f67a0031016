package impact

import (
	"context"
	"math"
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/models/result/tally"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/unit"
)

// A ShareCollapse describes how soon a busy share group falls behind permanently, although its members
// could process the load. A consumer takes all waiting records, so a random backlog makes a long poll.
// That poll fills the in-flight window or outlasts its locks, which makes the next backlog larger.
type ShareCollapse struct {
	// Onsets holds, for each sampled partition, when the backlog began from which it did not recover.
	// It is Forever if the partition kept up for the whole sample, and nil if all partitions did.
	Onsets         []time.Duration
	SampleDuration time.Duration
	BacklogRecords float64 // lag of a partition at which it counts as collapsed
}

// MeanTimeToOnset returns the maximum likelihood estimate of the mean time to a partition's collapse.
func (c *ShareCollapse) MeanTimeToOnset() time.Duration {
	exposure := time.Duration(0)
	count := 0
	for _, onset := range c.Onsets {
		exposure += min(onset, c.SampleDuration)
		if onset != scenario.Forever {
			count++
		}
	}
	return exposure / time.Duration(count)
}

// collapseRateSteps is the number of sampled rates per doubling. A few percent of load decide whether a
// share group collapses.
const collapseRateSteps = 8

// ShareCollapse returns how soon a share group collapses at a rate per partition. It first tries the
// next higher rate that GroupBaseline samples anyway, because most groups never collapse.
func (s *Sampler) ShareCollapse(
	ctx context.Context,
	topic, group int,
	rate, maxRate unit.Rate,
) (*ShareCollapse, error) {
	if rate >= maxRate*0.99 {
		rate = maxRate
	}
	doublings := math.Log2(float64(max(rate, s.lowestGroupRate(topic, group))))
	b, err := s.GroupBaseline(ctx, topic, group, unit.Rate(math.Exp2(math.Ceil(2*doublings)/2)), maxRate)
	if err == nil && b.Collapse.Onsets != nil && rate < maxRate {
		b, err = s.groupBaselineAt(ctx, topic, group,
			min(maxRate, unit.Rate(math.Exp2(math.Round(collapseRateSteps*doublings)/collapseRateSteps))))
	}
	if err != nil {
		return nil, err
	}
	return &b.Collapse, nil
}

// findShareCollapse finds the partitions that have collapsed when the load of a baseline ends. step is
// the time between the points of the runs' series.
func findShareCollapse(spec *scenario.Spec, runs []baselineRun, step time.Duration) ShareCollapse {
	g := &spec.Groups[0]
	partitions := spec.Topics[0].Partitions
	c := ShareCollapse{SampleDuration: spec.Duration, BacklogRecords: collapsedBacklog(g, partitions)}
	layout := tally.NewTimeSeriesLayout(spec)
	for i := range runs {
		series := runs[i].result.Series
		rate := meanOf(series[tally.GeneratedRateSeriesIndex], int(spec.Duration/step)) / float64(partitions)
		for p := range partitions {
			line, found := layout.CommittedLagSeriesIndex(0, 0, p)
			if !found {
				continue
			}
			lag := series[line].Values
			lag = lag[:min(len(lag), int(spec.Duration/step)+1)]
			first := len(lag)
			for first > 0 && lag[first-1] > c.BacklogRecords {
				first--
			}
			onset := scenario.Forever
			if first < len(lag) {
				onset = max(0, time.Duration(first)*step-time.Duration(c.BacklogRecords/rate*float64(time.Second)))
			}
			c.Onsets = append(c.Onsets, onset)
		}
	}
	if len(c.Onsets) == 0 || slices.Min(c.Onsets) == scenario.Forever {
		c.Onsets = nil
	}
	return c
}

// collapsedBacklog returns the lag at which a partition's in-flight window is full, or each of its
// members has a poll that outlasts its locks.
func collapsedBacklog(g *scenario.Group, partitions int) float64 {
	const minRecordsPerMember = 20 // A shorter queue of long jobs is an ordinary fluctuation.
	config := &g.Config.Share
	recordsPerLock := float64(g.Config.MaxPollRecords) * config.LockDuration.Seconds() /
		max(g.FullPollTime(), 1).Seconds()
	return min(float64(config.MaxRecordLocks),
		max(minRecordsPerMember, recordsPerLock)*math.Ceil(float64(g.Members)/float64(partitions)))
}

// meanOf returns the mean of a rate series over its first steps.
func meanOf(s result.Series, steps int) (mean float64) {
	for _, v := range s.Values[1:min(len(s.Values), steps+1)] {
		mean += v / float64(steps)
	}
	return mean
}
