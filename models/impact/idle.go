package impact

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/batch"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/unit"
)

// IdleProbability returns the probability that, at a random instant, a member of a caught-up group
// is waiting for records and its pending fetches will return empty. The rates have the same meaning
// as in GroupBaseline. A member that receives more records than can be simulated is never idle.
func (s *Sampler) IdleProbability(ctx context.Context, topic, group int, rate, maxRate unit.Rate) (float64, error) {
	l := s.representGroup(groupLoad{topic, group, rate, maxRate})
	step := roundGroupRate(l.rate, l.maxRate, s.lowestGroupRate(l.topic, l.group))
	return s.idleProbabilitiesByRequest.get(ctx, fmt.Sprint(l.topic, l.group, float64(step)),
		func(ctx context.Context) (float64, error) {
			spec, scale := s.groupBaselineSpec(l.topic, l.group, step, 0)
			if scale > 1 {
				return 0, nil
			}
			return s.idleProbabilities.get(ctx, cacheKey(spec), func(ctx context.Context) (float64, error) {
				runs, err := runReplications(ctx, &s.pool, "consumers without faults", spec, runRecordingInFlight)
				if err != nil {
					return 0, err
				}
				return idleFraction(runs, spec), nil
			})
		})
}

// idleFraction returns the fraction of time that consumers spend idle in the given runs of a
// scaled-down scenario. Each consumer owns an equally large range of consecutive partitions.
func idleFraction(runs []baselineRun, spec *scenario.Spec) float64 {
	perMember := spec.Topics[0].Partitions / spec.Groups[0].Members
	fetchMaxWait := spec.Groups[0].Config.FetchMaxWait
	idle := time.Duration(0)
	total := time.Duration(0)
	for i := range runs {
		// An exactly-once group also has an output topic.
		consumed := runs[i].inFlightRecordsByPartition[:spec.Topics[0].Partitions]
		for memberPartitions := range slices.Chunk(consumed, perMember) {
			idle += idleTime(memberPartitions, spec.Duration, fetchMaxWait)
			total += spec.Duration - baselineWarmup
		}
	}
	return idle.Seconds() / total.Seconds()
}

// idleTime returns the total time in which the consumer of the given partitions has no records to
// process and its pending fetch will time out empty. On average, a pending fetch has already waited
// for half of fetchMaxWait.
func idleTime(partitions []batch.InFlightRecords, end, fetchMaxWait time.Duration) time.Duration {
	busyIntervals := []batch.InFlightInterval{{Span: batch.Interval{From: end, To: end}}}
	for i := range partitions {
		busyIntervals = append(busyIntervals, partitions[i].UnprocessedIntervalsByGroup[0]...)
	}
	slices.SortFunc(busyIntervals, func(a, b batch.InFlightInterval) int {
		return cmp.Compare(a.Span.From, b.Span.From)
	})
	idle := time.Duration(0)
	since := baselineWarmup
	for _, x := range busyIntervals {
		if gap := min(x.Span.From, end) - since; gap > fetchMaxWait {
			idle += gap - fetchMaxWait/2
		} else if gap > 0 {
			idle += time.Duration(float64(gap) * float64(gap) / float64(2*fetchMaxWait))
		}
		since = max(since, x.Span.To)
	}
	return idle
}
