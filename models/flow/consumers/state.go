package consumers

import (
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/flow/backlog"
	"github.com/kafkasim/kafkasim/models/flow/statestore"
	"github.com/kafkasim/kafkasim/models/flow/timespan"
	"github.com/kafkasim/kafkasim/models/result/wait"
	"github.com/kafkasim/kafkasim/sim"
)

// groupTasks presents the partitions of a group as statestore.Tasks.
type groupTasks struct{ group *group }

func (t groupTasks) Now() sim.Time { return t.group.now }

func (t groupTasks) DesiredMemberCount() int { return t.group.desiredMemberCount() }

func (t groupTasks) Owner(task int) (member int, isOwned bool) {
	owner := t.group.partitions[task].ownerIndex
	return int(owner), owner != noOwner
}

func (t groupTasks) RecordsBetween(task int, period timespan.Span) (records float64) {
	x := &t.group.partitions[task]
	for k := range t.group.streams {
		if s := &t.group.streams[k]; s.groupTopicIndex == x.topicIndex {
			records += s.currentFractionOfPartition(x.partitionNumber) *
				s.unabortedRecordsBetween(period.From, period.To)
		}
	}
	return records
}

func (t groupTasks) Delay(task int, until, previous sim.Time) {
	if x := &t.group.partitions[task]; x.consumableAt <= previous || x.consumableAt < until {
		x.consumableAt = until
		t.group.waits.noteDelay(int32(task), wait.StateRestore.On(wait.Consumer))
	}
}

// attachChangelog lets a group restore its state from a topic.
func (st *Stage) attachChangelog(g *group) {
	if state := g.spec.State; state != nil && state.Changelog != nil {
		changelog := statestore.NewChangelog(st.Run, *state.Changelog, st.Disks.LogSizesIncludingPriorData,
			st.Load.MeanLoadForGroups)
		g.state.RestoreFrom(changelog)
	}
}

// delayUntilRestored delays a partition that is assigned to a member at the given time until the
// member has restored its state. triesLostBroker is set if the member spends the time before at on a lost broker.
func (g *group) delayUntilRestored(p, member int32, at sim.Time, triesLostBroker bool) {
	x := &g.partitions[p]
	cause := wait.State{}
	if triesLostBroker {
		cause = wait.RequestTimeout.On(wait.Consumer)
	}
	switch {
	case g.state == nil:
	case g.spec.UsesWarmupReplicas():
		g.state.ActivateTask(p, member, at)
		return
	case slices.Contains(g.growth.unwrittenPartitions, p) || (!g.state.HasHolder(p) && g.growth.createdCounts != nil):
		g.state.SetHolder(p, member) // An added partition has no state yet.
	default:
		var keptState bool
		if at, keptState = g.state.Restore(p, member, at); keptState { // That state includes the redelivered records.
			x.backlog = slices.DeleteFunc(x.backlog, func(l backlog.Range) bool { return l.Redelivered })
		} else {
			cause = wait.StateRestore.On(wait.Consumer)
		}
	}
	g.delayPartition(p, at, cause)
}

// triggerProbingRebalance starts a probing rebalance of a Kafka Streams group if one is due.
func (g *group) triggerProbingRebalance() {
	if g.state.TakeProbingRebalance(g.now) {
		g.keepsUpUntil = 0
		g.membership.ResumeClock(time.Duration(g.random.Float64() * float64(g.spec.Config.HeartbeatInterval)))
		g.membership.EnforceRebalance()
	}
}
