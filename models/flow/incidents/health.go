package incidents

import (
	"github.com/kafkasim/kafkasim/models/flow/effects"
	"github.com/kafkasim/kafkasim/models/flow/impact"
	"github.com/kafkasim/kafkasim/models/flow/rounding"
	"github.com/kafkasim/kafkasim/sim"
)

// limitUnhealthyTimesToLoad shortens the times of an outcome, because even a permanent outage counts only
// until the load ends.
func (st *Stage) limitUnhealthyTimesToLoad(at sim.Time, o *impact.Outcome) {
	loadEnd, _ := st.LoadAndRunEnd()
	remaining := loadEnd.Sub(at)
	o.UnderMinISRDelay = max(o.UnderMinISRDelay, o.ISRShrinkDelay)
	o.LeaderlessTime = min(o.LeaderlessTime, max(0, remaining-o.LeaderlessDelay))
	o.UnavailableTime = min(o.UnavailableTime, max(0, remaining-o.UnavailableDelay))
	o.UnderReplicatedTime = min(o.UnderReplicatedTime, max(0, remaining-o.ISRShrinkDelay))
	o.UnderMinISRTime = min(o.UnderMinISRTime, max(0, remaining-o.UnderMinISRDelay))
}

// countUnhealthyPartitions counts the elections, ISR changes and unhealthy times of a class. It leaves out
// under-replication, which ends at a different time in each partition.
func (st *Stage) countUnhealthyPartitions(at sim.Time, class *partitionClass, o *impact.Outcome) {
	count := len(class.partitions)
	n := float64(count)
	st.Effects.RecordUnhealthy(effects.Leaderless, at.Add(o.LeaderlessDelay), o.LeaderlessTime, class.partitions...)
	st.Effects.RecordUnhealthy(effects.UnderMinISR, at.Add(o.UnderMinISRDelay), o.UnderMinISRTime, class.partitions...)
	st.Effects.RecordUnhealthy(effects.Unavailable, at.Add(o.UnavailableDelay), o.UnavailableTime, class.partitions...)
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
}
