package consumers

import (
	"github.com/kafkasim/kafkasim/models/compaction"
	"github.com/kafkasim/kafkasim/models/flow/breakdown"
	"github.com/kafkasim/kafkasim/models/flow/degradation"
	"github.com/kafkasim/kafkasim/models/flow/effects"
	"github.com/kafkasim/kafkasim/models/flow/faults"
	"github.com/kafkasim/kafkasim/models/flow/impact"
	"github.com/kafkasim/kafkasim/models/kafka"
	"github.com/kafkasim/kafkasim/models/result/wait"
	"github.com/kafkasim/kafkasim/sim"
	"github.com/kafkasim/kafkasim/sim/stats"
)

// This file finds the wait events of the stalls and limits that earlier stages pass on without one.

// explainReadOutages sets the causes of a group's read outages that have none.
func (st *Stage) explainReadOutages(g *group) {
	for i := 0; g.waits != nil && i < len(g.timeline.readOutages); i++ {
		x := &g.timeline.readOutages[i]
		p := &g.partitions[x.Partition]
		if x.StallCause.IsEmpty() && x.RecordsVisibleAt > 0 {
			x.StallCause = breakdown.CauseOf(st.commitStallCause(g.spec.Topics[p.topicIndex], p.partitionNumber, x))
		}
		switch {
		case x.ResumeCause.Event != "":
		case x.BlocksAllOwnerPartitions:
			x.ResumeCause = wait.TransactionCommit.On(wait.Forwarder)
		case x.ChangesLeader:
			x.ResumeCause = wait.StaleMetadata.On(wait.Consumer)
		default:
			x.ResumeCause = wait.RequestTimeout.On(wait.Consumer)
		}
	}
}

// commitStallCause returns why a partition commits no records during an outage that no write stall explains, as with
// acks=1. It goes by the replicas that are running in the middle of the outage.
func (st *Stage) commitStallCause(topic, partition int, x *effects.ReadOutage) wait.Event {
	_, last := st.LoadAndRunEnd()
	at := x.From + (min(x.HiddenUntil(), last)-x.From)/2
	replicas := st.Cluster.ReplicasOf(topic, partition)
	running := stats.CountFunc(replicas, func(b kafka.BrokerID) bool {
		return !faults.IsDown(st.Faults.BrokerFaults(), b, at)
	})
	switch {
	case running == 0:
		return wait.NoReplica
	case running < st.TopicAt(topic, at).EffectiveMinISR():
		return wait.TooFewReplicas
	case x.WaitsForFollower && st.Faults.NextActiveControllerTime(st.Spec.Topics[topic].Cluster, at) > at:
		return wait.FrozenISR
	case x.WaitsForFollower, x.EndsBeforeFailover:
		return wait.SilentFollower
	case x.ChangesLeader || running < len(replicas):
		return wait.LeaderFailover
	case st.degradedPeriodAt(st.Spec.Topics[topic].Cluster, at) != nil:
		return wait.FollowerFetch
	}
	return wait.RequestTimeout
}

// degradedPeriodAt returns the degraded period of a cluster that contains the given time, or nil.
func (st *Stage) degradedPeriodAt(cluster int, at sim.Time) *degradation.Period {
	periods := st.Degradation.Periods()
	for i := range periods {
		if x := &periods[i]; x.Request.ClusterIndex == cluster && x.Contains(at) {
			return x
		}
	}
	return nil
}

// fetchLimitCause returns the state in which a group's oldest records spent most time in the sample of a fetch limit.
func (st *Stage) fetchLimitCause(reads *impact.DegradedReads) wait.State {
	if !st.MeasuresWaits {
		return wait.State{}
	}
	if mean := breakdown.MeanOf(reads.LagWaits.Observations()).Parts; len(mean) > 0 {
		return mean.ByReason()[0].Events[0].State
	}
	return wait.RequestTimeout.On(wait.Consumer) // No fetch was answered.
}

// newRestoreCause returns a function that divides a restore that begins now between the state and the records that
// compaction has yet to remove. It returns nil unless the group restores from a compacted changelog.
func (st *Stage) newRestoreCause(g *group) func() wait.Parts {
	if g.spec.State == nil || g.spec.State.Changelog == nil || !st.IsCleaned(*g.spec.State.Changelog) {
		return nil
	}
	var bytes wait.Parts
	topic := *g.spec.State.Changelog
	updatedAt := sim.Never
	return func() wait.Parts {
		if updatedAt == g.now {
			return bytes
		}
		bytes = nil
		updatedAt = g.now
		var previous *compaction.Log
		var size, obsolete float64
		for n := range st.Spec.Topics[topic].Partitions {
			l := st.Cleaners.CleanedLog(topic, n)
			now := g.now.Seconds()
			if l != previous { // Similar partitions share a log.
				size = l.Size(now)
				previous = l
				obsolete = min(size, l.Bytes.Between(l.Checkpoint(now), now)) *
					(1 - l.Survival(l.Checkpoint(now), now, now))
			}
			bytes.Add(wait.StateRestore.On(wait.Consumer), size-obsolete)
			bytes.Add(wait.UncleanedRestore.On(wait.Consumer), obsolete)
		}
		return bytes
	}
}
