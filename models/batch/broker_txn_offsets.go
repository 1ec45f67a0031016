package batch

import (
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/kafka/groups"
	"github.com/kafkasim/kafkasim/sim"
)

// An offer is what a group's coordinator makes of offsets that are to be committed with a transaction.
type offer uint8

const (
	offerTaken   offer = iota
	offerLater         // it is not there, or the group rebalances: the member asks again
	offerRefused       // the member is no longer one of the group, or its work is not whole
)

// offerOffsets sends what a member has read since its last commit to its group's coordinator, to be committed with the
// transaction of what it has written (KafkaProducer.sendOffsetsToTransaction, TxnOffsetCommit). A member that has lost a
// partition since, or that the group has replaced, is refused (KIP-447).
func (s *servers) offerOffsets(now sim.Time, i memberID) (wait time.Duration, how offer) {
	m := &s.cluster.consumers.members[i]
	g := &s.cluster.consumers.groups[m.group]
	later := max(m.config.Config.RetryBackoff, markersWait)
	request, err := m.machine.CommitRequest()
	switch {
	case m.spoiled || m.failed || m.machine.HasStaleAssignment(): // kgo's GroupTransactSession aborts when partitions are revoked
		return 0, offerRefused
	case err == groups.RebalanceInProgress, err == groups.NoGroupError && (g.coordinator < 0 || s.saysNothing(g.coordinator, m.node) || !s.net.processes[g.coordinator].up):
		return later, offerLater
	case err != groups.NoGroupError:
		return 0, offerRefused
	}
	// The offsets' partition joins the transaction like any other (CoordinatorRuntime.maybeStartTransactionVerification).
	t := &s.cluster.transactions.of[m.writer]
	if t.decided { // CONCURRENT_TRANSACTIONS
		return markersWait, offerLater
	}
	if t.began == sim.Never {
		if _, standing := s.coordinator(now, m.writer, g.coordinator); standing != coordinates {
			return later, offerLater
		}
		t.begin(now)
	}
	s.group(now, m.group, func(machine *groups.Group, out []groups.GroupEffect) []groups.GroupEffect {
		err, out = machine.OnCommit(now, request, out)
		return out
	})
	lead := &s.cluster.replicas[s.cluster.replicaOn(g.partition, int(g.coordinator))]
	switch {
	case err == groups.RebalanceInProgress, err == groups.CoordinatorLoading, err == groups.NotCoordinator, err == groups.CoordinatorNotAvailable,
		err == groups.NoGroupError && !s.takes(lead):
		return later, offerLater
	case err != groups.NoGroupError:
		return 0, offerRefused
	}
	t.offsets, t.written = append(t.offsets[:0], m.offered...), offsetsMark{}
	return s.exchange(now, m.node, g.coordinator) + s.replication(lead), offerTaken
}

// markOffsets ends a transaction at the partition of __consumer_offsets that has its offsets, and returns when to look
// again. They count when they are committed there; whoever asks for them waits until then (unstable).
func (s *servers) markOffsets(now sim.Time, i producerID) (again time.Duration) {
	t := &s.cluster.transactions.of[i]
	if !t.commits {
		t.offsets = t.offsets[:0]
		return 0
	}
	group := s.cluster.consumers.members[s.plan.producers[i].member].group
	g := &s.cluster.consumers.groups[group]
	lead, led := s.cluster.highWatermark(g.partition)
	switch {
	case !led || !s.takes(lead):
		return markerRetry
	case t.written.end == 0 || t.written.epoch != lead.epoch:
		content := commitContent{group: int32(group), offsets: slices.Clone(t.offsets), version: -1}
		s.appendOffsets(now, s.cluster.replicaOn(g.partition, int(lead.broker)), content, commitBatchBytes+offsetRecordBytes*int32(len(t.offsets)))
		s.wakeFetchers(now)
		t.written = offsetsMark{lead.epoch, lead.log.end}
		return s.replication(lead)
	case lead.leader.HW < t.written.end:
		return markersWait
	}
	if g.coordinator == lead.broker {
		for _, f := range t.offsets {
			g.committed[f.flat] = f.offset
		}
	}
	t.offsets = t.offsets[:0]
	return 0
}

// unstable says whether a transaction is open that has offsets of partitions that somebody asks for: who reads what is
// committed has to wait for its end (UNSTABLE_OFFSET_COMMIT).
func (s *servers) unstable(m *message) bool {
	asks := &s.cluster.consumers.members[s.memberOf(m.from)]
	if len(s.cluster.transactions.of) == 0 || !asks.config.Config.ReadCommitted {
		return false
	}
	gp := &s.plan.groups[asks.group]
	for i := gp.first; i < gp.first+gp.count; i++ {
		if writer := s.cluster.consumers.members[i].writer; writer >= 0 {
			for _, f := range s.cluster.transactions.of[writer].offsets {
				if slices.ContainsFunc(m.parts, func(p part) bool { return p.flat == f.flat }) {
					return true
				}
			}
		}
	}
	return false
}
