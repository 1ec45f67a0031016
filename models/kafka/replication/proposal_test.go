package replication

import (
	"testing"

	"github.com/kafkasim/kafkasim/models/kafka"
)

// If a follower restarts, possibly with a shorter log, while the leader's proposal is in flight,
// the proposal still carries the old broker epoch, so the controller rejects it (KIP-903).
func TestProposalKeepsBrokerEpochAcrossFollowerRestart(t *testing.T) {
	const before, after kafka.BrokerEpoch = 7, 8
	l := Leader{Followers: make([]Follower, 2)}
	l.StartEpoch(0, 0, kafka.PartitionState{ISR: kafka.ReplicaSet(0).With(0)}, 100, true)
	f := &l.Followers[1]
	f.OnFetch(1, 100, 100, before)
	l.ProposeISR(l.ISR.Committed.With(1))
	f.OnFetch(2, 20, 100, after)
	if f.BrokerEpochAtISRProposal != before {
		t.Errorf("the proposal names broker epoch %d, and was made for %d", f.BrokerEpochAtISRProposal, before)
	}
	l.OnProposalRejected(ISRProposal{l.ISR.Pending, l.ISR.PartitionEpoch})
	f.OnFetch(3, 100, 100, after)
	l.ProposeISR(l.ISR.Committed.With(1))
	if f.BrokerEpochAtISRProposal != after {
		t.Errorf("the next proposal names broker epoch %d, want %d", f.BrokerEpochAtISRProposal, after)
	}
}
