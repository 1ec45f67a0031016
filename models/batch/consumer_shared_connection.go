package batch

import (
	"slices"

	"github.com/kafkasim/kafkasim/models/kafka/clientrules"
	"github.com/kafkasim/kafkasim/sim"
)

// A sharedConnection is the state of a consumer whose commits wait for its fetches from the coordinator
// (clientrules.CommitsBehindFetches). Each partition commits once per fetch until a partition's channel is full, which
// stops the fetches.
type sharedConnection struct {
	isEnabled     bool
	hasHeldCommit bool
	heldCommit    msgID
	// Each partition has a goroutine, so their commits wait for the same fetch. The model sends one commit per poll,
	// which has a record of several partitions if calls are short (planCalls). concurrentCommits is the number of
	// partitions whose commits have already waited.
	concurrentCommits int
	polledPartitions  []groupPartitionID // the partitions of the latest poll
}

// notePolled records that the current poll has records of partition p.
func (s *sharedConnection) notePolled(p groupPartitionID) {
	if s.isEnabled && !slices.Contains(s.polledPartitions, p) {
		s.polledPartitions = append(s.polledPartitions, p)
	}
}

// isCommitConnectionBusy reports whether a fetch occupies the connection that a consumer needs for its commits.
func (m *memberState) isCommitConnectionBusy() bool {
	return m.shared.isEnabled && m.coordinator >= 0 && m.fetchStateByBroker[m.coordinator].inFlight
}

// fetchesFromCoordinator reports whether a fetch occupies that connection or is about to.
func (m *memberState) fetchesFromCoordinator() (fetches bool) {
	if !m.shared.isEnabled {
		return false
	}
	for k := range m.ownedPartitions {
		if o := &m.ownedPartitions[k]; m.fetchSource(o) == m.coordinator {
			if m.isBufferFull(o) {
				return false
			}
			fetches = true
		}
	}
	return fetches
}

// isBufferFull reports whether a partition's buffered records prevent the next fetch. Sarama's channels are simulated
// only where the additional fetches delay commits.
func (m *memberState) isBufferFull(o *ownedPartition) bool {
	if o.bufferedChunkCount == 0 {
		return false
	}
	hasChannel := m.shared.isEnabled && m.fetchSource(o) == m.coordinator
	return !hasChannel || o.fetchOffset-o.polledOffset > clientrules.SaramaChannelRecords
}

// sendOrHoldCommit sends a commit, unless it has to wait for a fetch. It does not wait if any partition has already
// waited, because that partition keeps a real application busy.
func (cl *clients) sendOrHoldCommit(now sim.Time, m *memberState, id msgID) {
	s := &m.shared
	if s.hasHeldCommit { // Commits must stay in order.
		cl.sendHeldCommit(now, m)
	}
	calls := max(1, len(s.polledPartitions))
	if m.calls.areConcurrent {
		m.calls.impliedCallCount += int64(calls - 1)
	}
	if s.concurrentCommits == 0 && m.isCommitConnectionBusy() {
		s.hasHeldCommit = true
		s.heldCommit = id
		return
	}
	s.concurrentCommits = max(0, s.concurrentCommits-calls)
	cl.net.send(id, now)
}

// endFetch ends a consumer's fetch from broker b, and sends the commit that has waited for it.
func (cl *clients) endFetch(now sim.Time, m *memberState, b nodeID) {
	m.fetchStateByBroker[b].inFlight = false
	if m.shared.hasHeldCommit && cl.net.messages[m.shared.heldCommit].to == b {
		cl.sendHeldCommit(now, m)
	}
	if m.shared.isEnabled && b == m.coordinator {
		m.shared.concurrentCommits = m.countReadyPartitions(now)
	}
}

// concurrentCalls returns how many partitions the next poll may have. Those that have waited for a fetch go first.
func (m *memberState) concurrentCalls(now sim.Time) int {
	ready := m.countReadyPartitions(now)
	if waited := m.shared.concurrentCommits; waited > 0 {
		return min(ready, waited)
	}
	return ready
}

// countReadyPartitions returns the number of partitions that have buffered records and no call in progress.
func (m *memberState) countReadyPartitions(now sim.Time) (count int) {
	for k := range m.ownedPartitions {
		if o := &m.ownedPartitions[k]; o.bufferedChunkCount > 0 && !m.hasCallInProgress(now, o.groupPartitionIndex) {
			count++
		}
	}
	return count
}

// hasCallInProgress reports whether a partition is being processed, or waits for the commit of the current poll.
func (m *memberState) hasCallInProgress(now sim.Time, p groupPartitionID) bool {
	if m.isWaitingInPoll {
		return false
	}
	if m.processingStart == sim.Never || m.isPollFinished(now) {
		return slices.Contains(m.shared.polledPartitions, p)
	}
	return slices.ContainsFunc(m.polledRecords, func(r polledRecord) bool {
		return r.groupPartitionIndex == p && m.processingStart.Add(r.finishDelay) > now
	})
}

func (cl *clients) sendHeldCommit(now sim.Time, m *memberState) {
	s := &m.shared
	s.hasHeldCommit = false
	m.calls.commitSentAt = now // Implied commits wait for no fetch, so their sampled latency must not include one.
	cl.net.send(s.heldCommit, now)
}

// dropHeldCommit discards the commit of a consumer whose process ends.
func (cl *clients) dropHeldCommit(m *memberState) {
	if m.shared.hasHeldCommit {
		m.shared.hasHeldCommit = false
		cl.servers.freeGroupMessage(m.shared.heldCommit)
	}
}
