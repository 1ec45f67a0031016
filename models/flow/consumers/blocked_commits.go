package consumers

import (
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/flow/faults"
	"github.com/kafkasim/kafkasim/models/flow/incidents"
	"github.com/kafkasim/kafkasim/models/flow/timespan"
	"github.com/kafkasim/kafkasim/models/kafka/clientrules"
	"github.com/kafkasim/kafkasim/models/result/wait"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
)

// scheduleBlockedCommits stalls a group that commits after each poll while a broker fault delays its commits.
// A consumer does not poll during a synchronous commit, so its healthy partitions lag too.
func (st *Stage) scheduleBlockedCommits(g *group) {
	if !g.awaitsCommits() || g.spec.Delivery == scenario.ExactlyOnce || g.spec.IsShareGroup() ||
		len(st.Faults.BrokerFaults()) == 0 {
		return
	}
	periods := st.Incidents.CoordinatorPeriods(g.spec)
	replicas := st.Incidents.OffsetsReplicasOf(g.spec)
	config := &st.Spec.Clusters[st.Spec.CoordinatorCluster(g.spec)].Config
	for i := range st.Faults.BrokerFaults() {
		b := &st.Faults.BrokerFaults()[i]
		coordinator := periods[slices.IndexFunc(periods, func(p incidents.CoordinatorPeriod) bool {
			return b.At <= p.To
		})].Broker
		delay := time.Duration(0)
		cause := wait.SyncCommit
		switch {
		case b.Partition != nil || b.Kind == scenario.BrokerStop:
		case slices.Contains(b.Brokers, coordinator):
			delay = g.commitWaitForFailedCoordinator(b, config.SessionTimeout)
			cause = wait.RequestTimeout
		case b.AffectsAnyBroker(replicas):
			// The commit times out before the controller removes the follower from the ISR.
			delay = g.commitWaitForFailedFollower(b, config)
		}
		if delay > 0 {
			g.scheduleAction(b.At, func() { g.blockNextCommits(b.At.Add(delay), cause) })
		}
	}
}

// commitWaitForFailedFollower returns how long a failed follower of the offsets topic holds up a member. A member that
// commits single records or batches gets hardly any further between its timeouts.
func (g *group) commitWaitForFailedFollower(b *faults.BrokerFault, config *scenario.BrokerConfig) time.Duration {
	stall := min(config.SessionTimeout, b.OutOfSyncTime())
	switch {
	case !g.rules.ReturnsSingleRecords || stall <= config.OffsetsCommitTimeout:
		return min(config.OffsetsCommitTimeout, stall)
	case g.rules.FetchRetry == clientrules.RetryAllFetches && b.IsSilent():
		// The error stops all fetches, and one is unanswered.
		return max(stall, min(b.Downtime, g.spec.Config.RequestTimeout))
	}
	return stall
}

// commitWaitForFailedCoordinator returns how long after a fault of the coordinator a commit fails or completes.
// It fails at once if the connection closes, and otherwise when the connection's first request times out
// (onCoordinatorLost in models/batch). A machine that returns resets the connection at the next heartbeat,
// but the consumer protocol sends none while one is unanswered.
func (g *group) commitWaitForFailedCoordinator(b *faults.BrokerFault, failover time.Duration) time.Duration {
	timeout := g.membership.HeartbeatTimeout()
	switch c := &g.spec.Config; {
	case g.rules.RejoinsAsNewMember && (!b.IsSilent() || b.Downtime > timeout):
		// The new coordinator waits for the old member ids.
		return min(failover, b.OutOfSyncTime()) + min(c.SessionTimeout, c.RebalanceTimeout+c.Library.JoinBackoff)
	case !b.IsSilent():
		return 0
	case !b.KeepsRunning() && g.spec.Protocol == scenario.ConsumerProtocol:
		return timeout
	}
	return min(timeout, b.Downtime)
}

// blockNextCommits keeps each member from polling between its next commit and the given time. That commit
// follows the member's next record.
func (g *group) blockNextCommits(until sim.Time, cause wait.Event) {
	g.waits.noteBlockedCommits(until, cause)
	g.commitsBlockedUntil = until
	for i := range g.members {
		m := &g.members[i]
		records := g.arrivalsBetween(m, g.now, until)
		delay := until.Sub(g.now)
		first := g.now.Add(timespan.Scale(delay, 1/max(1, records)) + g.spec.Processing.Time)
		if m.pollRecordCount > 0 {
			first = max(g.now, m.pollEnd)
		}
		if first < until {
			g.scheduleFault(&scenario.Fault{Kind: scenario.ConsumerHang, Duration: until.Sub(first)}, int32(i), first)
		}
	}
}
