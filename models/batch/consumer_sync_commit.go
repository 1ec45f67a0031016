package batch

import (
	"github.com/kafkasim/kafkasim/models/kafka/clientrules"
	"github.com/kafkasim/kafkasim/models/kafka/groups"
	"github.com/kafkasim/kafkasim/sim"
)

// startSyncCommit commits a processed poll. The application polls again when the commit has succeeded, or when its
// library stops retrying (ConsumerCoordinator.commitOffsetsSync).
func (cl *clients) startSyncCommit(now sim.Time, i memberID) {
	m := &cl.cluster.consumers.members[i]
	m.syncCommitDeadline = now.Add(clientrules.SyncCommitTimeout(m.config))
	cl.trySyncCommit(now, i)
}

// trySyncCommit makes one attempt to send a synchronous commit.
func (cl *clients) trySyncCommit(now sim.Time, i memberID) {
	m := &cl.cluster.consumers.members[i]
	m.syncCommitID = cl.commitPositions(now, i, true)
	if m.coordinator < 0 && now < m.syncCommitDeadline && len(m.ownedPartitions) > 0 {
		cl.backOffSyncCommit(now, m)
	}
	if m.syncCommitID == 0 {
		cl.enterPoll(now, i)
		return
	}
	cl.cluster.setActivity(now, m, committing)
}

// canRetrySyncCommit reports whether the library repeats a synchronous commit that has ended with the given error.
func (m *memberState) canRetrySyncCommit(now sim.Time, err groups.GroupError) bool {
	return now < m.syncCommitDeadline &&
		(err == groups.NotCoordinator || err == groups.CoordinatorNotAvailable || err == groups.CoordinatorLoading)
}

// backOffSyncCommit schedules the next attempt. The backoff gets its own ID, so a late response cannot end it.
func (cl *clients) backOffSyncCommit(now sim.Time, m *memberState) {
	for k := range m.ownedPartitions {
		m.ownedPartitions[k].committedOffset = -1
	}
	cl.net.lastRequestID++
	m.syncCommitID = cl.net.lastRequestID
	backoff := max(m.config.Config.RetryBackoff, concurrentTxnRetryBackoff)
	cl.engine.Schedule(now.Add(backoff), evSyncCommitRetry, m.node, m.syncCommitID)
}

// onSyncCommitRetry ends a backoff with another attempt, or with the next poll if the commit has timed out.
func (cl *clients) onSyncCommitRetry(now sim.Time, i memberID, backoffID int64) {
	switch m := &cl.cluster.consumers.members[i]; {
	case m.syncCommitID != backoffID:
	case now < m.syncCommitDeadline:
		cl.trySyncCommit(now, i)
	default:
		cl.onCommitTimeout(now, i, backoffID)
	}
}
