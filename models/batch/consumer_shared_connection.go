package batch

import (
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
	// Each partition has a goroutine, so their commits wait for the same fetch. The model sends them one after another,
	// and concurrentCommits is the number of those that have already waited.
	concurrentCommits int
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

// sendOrHoldCommit sends a commit, unless it has to wait for a fetch.
func (cl *clients) sendOrHoldCommit(now sim.Time, m *memberState, id msgID) {
	s := &m.shared
	if s.hasHeldCommit { // Commits must stay in order.
		cl.sendHeldCommit(now, m)
	}
	if s.concurrentCommits == 0 && m.isCommitConnectionBusy() {
		s.hasHeldCommit = true
		s.heldCommit = id
		return
	}
	s.concurrentCommits = max(0, s.concurrentCommits-1)
	cl.net.send(id, now)
}

// endFetch ends a consumer's fetch from broker b, and sends the commit that has waited for it.
func (cl *clients) endFetch(now sim.Time, m *memberState, b nodeID) {
	m.fetchStateByBroker[b].inFlight = false
	if m.shared.hasHeldCommit && cl.net.messages[m.shared.heldCommit].to == b {
		cl.sendHeldCommit(now, m)
	}
}

func (cl *clients) sendHeldCommit(now sim.Time, m *memberState) {
	s := &m.shared
	s.hasHeldCommit = false
	s.concurrentCommits = 0
	for k := range m.ownedPartitions {
		if o := &m.ownedPartitions[k]; o.bufferedChunkCount > 0 && o.groupPartitionIndex != m.calls.partition {
			s.concurrentCommits++
		}
	}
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
