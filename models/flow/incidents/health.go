package incidents

import (
	"time"

	"github.com/kafkasim/kafkasim/models/flow/effects"
	"github.com/kafkasim/kafkasim/models/flow/rounding"
	"github.com/kafkasim/kafkasim/models/flow/timespan"
	"github.com/kafkasim/kafkasim/models/impact"
	"github.com/kafkasim/kafkasim/models/result/tally"
	"github.com/kafkasim/kafkasim/sim"
)

// limitUnhealthyTimesToLoad shortens the times of an outcome, because even a permanent outage counts only
// until the load ends.
func (st *Stage) limitUnhealthyTimesToLoad(at sim.Time, o *impact.Outcome) {
	loadEnd, _ := st.LoadAndRunEnd()
	afterFault := max(0, loadEnd.Sub(at))
	afterShrink := max(0, loadEnd.Sub(at)-o.ISRShrinkDelay)
	o.LeaderlessTime = min(o.LeaderlessTime, afterFault)
	o.UnavailableTime = min(o.UnavailableTime, afterFault)
	o.UnderReplicatedTime = min(o.UnderReplicatedTime, afterShrink)
	o.UnderMinISRTime = min(o.UnderMinISRTime, afterShrink)
}

// countUnhealthyPartitions counts the elections, ISR changes and unhealthy times of a class. It leaves out
// under-replication, which ends at a different time in each partition.
func (st *Stage) countUnhealthyPartitions(at sim.Time, class *partitionClass, o *impact.Outcome) {
	count := len(class.partitions)
	shrinkAt := at.Add(o.ISRShrinkDelay)
	n := float64(count)
	uncounted := func(counted *countedUntilByPartition, from sim.Time, length time.Duration) time.Duration {
		return timespan.Scale(length, n) - counted.addAndReturnOverlap(class.partitions, from, length)
	}
	st.Effects.AddUnhealthyTimes(class.topicIndex, effects.UnhealthyTimes{
		Leaderless:  uncounted(&st.countedUntil.leaderless, at, o.LeaderlessTime),
		UnderMinISR: uncounted(&st.countedUntil.underMinISR, shrinkAt, o.UnderMinISRTime),
		Unavailable: uncounted(&st.countedUntil.unavailable, at, o.UnavailableTime),
	})
	if o.FailoverTime > 0 {
		st.Effects.CountFailovers(class.topicIndex, o.FailoverTime, count)
	}
	unclean := rounding.ToInt(o.UncleanElections * n)
	if unclean > 0 {
		st.Effects.RecordUncleanElections(&effects.PartitionImpact{At: at, Outcome: *o}, int(unclean))
	}
	st.Effects.CountReplicaChanges(class.topicIndex, effects.ReplicaChanges{
		CleanElections: rounding.ToInt(o.CleanElections * n), UncleanElections: unclean,
		ISRShrinks: rounding.ToInt(o.ISRShrinks * n), ISRExpands: rounding.ToInt(o.ISRExpands * n),
	})
	st.Effects.RecordUnhealthyPartitions(tally.LeaderlessSeriesIndex, at, o.LeaderlessTime, count)
	st.Effects.RecordUnhealthyPartitions(st.SeriesLayout.UnderMinISRSeriesIndex(), shrinkAt, o.UnderMinISRTime, count)
}

// countedUntilByPartition holds, for each partition, the time up to which a state such as "leaderless" has
// been counted. Separately sampled incidents can affect a partition at the same time, and that time
// must count only once.
type countedUntilByPartition []sim.Time

// addAndReturnOverlap records that the partitions are in a state, such as leaderless, for the given
// period. It returns the part of that period that was already counted, summed over the partitions.
// Calls must come in the order in which incidents begin.
func (c *countedUntilByPartition) addAndReturnOverlap(
	partitions []int32,
	from sim.Time,
	length time.Duration,
) (sum time.Duration) {
	if length == 0 {
		return 0
	}
	for _, p := range partitions {
		for len(*c) <= int(p) {
			*c = append(*c, 0)
		}
		until := &(*c)[p]
		sum += min(length, max(0, until.Sub(from)))
		*until = max(*until, from.Add(length))
	}
	return sum
}
