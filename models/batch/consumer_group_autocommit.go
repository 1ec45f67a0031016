package batch

import (
	"github.com/kafkasim/kafkasim/models/kafka/clientrules"
	"github.com/kafkasim/kafkasim/models/kafka/groups"
	"github.com/kafkasim/kafkasim/models/kafka/producer"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
)

// An autoCommitState tracks a consumer's automatic offset commit in progress. franz-go sends one
// commit at a time. If its timer fires again, the new commit is queued with the positions of that
// moment (groupConsumer.commit, "waiting for prior commit to finish before issuing another").
//
// Java commits do not wait for each other. A Java consumer therefore uses only backoffGeneration
// and requestID, which identifies its latest commit.
type autoCommitState struct {
	request                groups.GroupRequest
	positions              []partitionData // positions being committed; empty if no commit is in progress
	firstAttemptAt         sim.Time        // when the commit was first sent
	attempts               int
	requestID              int64 // ID of the unanswered request, or 0 during a backoff
	backoffGeneration      int64 // identifies the current backoff timer
	hasStaleCoordinator    bool  // whether the next attempt goes to an outdated coordinator, found before the backoff
	needsCoordinatorLookup bool  // whether the next attempt must look up the coordinator, because the last one failed

	queuedRequest   groups.GroupRequest
	queuedPositions []partitionData // positions of the queued commit; empty if there is none
}

// kgoRequestRetries limits the retries of a franz-go request (pkg/kgo/config.go requestRetries).
const kgoRequestRetries = 20

// onKgoCommitTimer starts a franz-go automatic commit, or queues it if one is in progress.
func (cl *clients) onKgoCommitTimer(now sim.Time, i memberID) {
	m := &cl.cluster.consumers.members[i]
	c := &m.autoCommit
	request, err := m.stateMachine.CommitRequest()
	if err != groups.NoGroupError {
		return
	}
	if len(c.positions) > 0 {
		c.queuedPositions = m.appendUncommittedPositions(c.queuedPositions[:0])
		c.queuedRequest = request
		return
	}
	c.positions = m.appendUncommittedPositions(c.positions[:0])
	c.request = request
	cl.beginAutoCommit(now, i)
}

// appendUncommittedPositions appends to parts the consumer's positions that changed since its last commit.
func (m *memberState) appendUncommittedPositions(parts []partitionData) []partitionData {
	if m.forwardingProducer >= 0 && m.config.Delivery != scenario.AtMostOnce {
		m.updateUnackedOffsets()
	}
	for k := range m.ownedPartitions {
		o := &m.ownedPartitions[k]
		at := o.processedOffset
		if m.commitTiming == scenario.CommitBeforeProcessing {
			at = m.receivedOffset(o)
		}
		if o.firstUnackedOffset >= 0 {
			at = min(at, o.firstUnackedOffset)
		}
		if m.config.StoresOffsetsBeforeProcessing() {
			at = m.receivedOffset(o)
		}
		if at >= 0 && at != o.committedOffset {
			parts = append(parts, partitionData{groupPartition: o.groupPartitionIndex, fromOffset: at})
		}
	}
	return parts
}

func (cl *clients) beginAutoCommit(now sim.Time, i memberID) {
	c := &cl.cluster.consumers.members[i].autoCommit
	if len(c.positions) == 0 {
		return
	}
	c.firstAttemptAt = now
	c.attempts = 0
	c.hasStaleCoordinator = false
	c.needsCoordinatorLookup = false
	cl.tryAutoCommit(now, i)
}

// tryAutoCommit makes one attempt to send a franz-go automatic offset commit. If no coordinator is
// known, the first attempt fails, and later attempts look up the coordinator (see
// lookUpCoordinator).
//
// This matches a log of franz-go 1.22 in which the coordinator died and its successor was elected
// after 5 s. Commits arrived 7.5 s and 12.5 s after their commit timer had fired.
func (cl *clients) tryAutoCommit(now sim.Time, i memberID) {
	m := &cl.cluster.consumers.members[i]
	c := &m.autoCommit
	c.attempts++
	if c.needsCoordinatorLookup && !c.hasStaleCoordinator && m.coordinator >= 0 {
		found, stale, gaveUp := cl.lookUpCoordinator(now, i)
		if gaveUp {
			cl.endAutoCommit(now, i)
			return
		}
		c.hasStaleCoordinator = stale
		if stale || found < 0 {
			cl.onAutoCommitFailed(now, i)
			return
		}
		c.needsCoordinatorLookup = false
		m.coordinator = found
		m.coordinatorIncarnation = cl.net.incarnationOf(found)
	}
	switch {
	case c.hasStaleCoordinator:
		c.hasStaleCoordinator = false
		cl.onAutoCommitFailed(now, i)
	case m.coordinator >= 0:
		c.requestID = cl.sendCommit(now, i, &c.request, c.positions)
		cl.engine.Schedule(now.Add(m.stateMachine.RequestTimeout(groups.OffsetCommit)), evCommitTimeout, m.node,
			c.requestID)
	case c.attempts > 1:
		_, stale, gaveUp := cl.lookUpCoordinator(now, i)
		if gaveUp {
			cl.endAutoCommit(now, i)
			return
		}
		c.hasStaleCoordinator = stale
		cl.onAutoCommitFailed(now, i)
	default:
		cl.onAutoCommitFailed(now, i)
	}
}

// onAutoCommitFailed schedules the next attempt of an automatic commit after a backoff, or gives up
// if the retries are exhausted.
func (cl *clients) onAutoCommitFailed(now sim.Time, i memberID) {
	m := &cl.cluster.consumers.members[i]
	c := &m.autoCommit
	config := &m.config.Config
	c.requestID = 0
	wait := producer.ExponentialBackoff(&m.backoffRandom, m.config.Client, config.RetryBackoff, config.RetryBackoffMax,
		int32(c.attempts-1))
	if c.attempts > kgoRequestRetries || now.Add(wait).Sub(c.firstAttemptAt) > clientrules.KgoRetryTimeout {
		cl.endAutoCommit(now, i)
		return
	}
	c.backoffGeneration++
	cl.engine.Schedule(now.Add(wait), evCommitRetry, m.node, c.backoffGeneration)
}

// onCommitRetry retries an automatic commit when its backoff ends.
func (cl *clients) onCommitRetry(now sim.Time, i memberID, timer int64) {
	m := &cl.cluster.consumers.members[i]
	switch c := &m.autoCommit; {
	case m.down || c.backoffGeneration != timer || c.requestID != 0:
	case len(c.positions) > 0:
		cl.tryAutoCommit(now, i)
	case m.rules.AutoCommit == clientrules.CommitStoredOffsets:
		cl.commitStoredOffsets(now, i)
	case m.isWaitingInPoll:
		cl.maybeAutoCommit(now, i)
	}
}

// onAutoCommitResponse handles the response to an automatic commit, or the failure of its request.
func (cl *clients) onAutoCommitResponse(now sim.Time, i memberID, err groups.GroupError) {
	m := &cl.cluster.consumers.members[i]
	c := &m.autoCommit
	switch err { //nolint:exhaustive // other errors end the commit without a retry
	case groups.NotCoordinator, groups.CoordinatorNotAvailable, groups.CoordinatorLoading:
		if m.rules.AutoCommit != clientrules.CommitPreviousPoll {
			cl.retryJavaAutoCommit(now, i)
			return
		}
		// Look up the coordinator again on retry (franz-go client.go maybeDeleteStaleCoordinator).
		c.needsCoordinatorLookup = true
		cl.onAutoCommitFailed(now, i)
		return
	case groups.NoGroupError:
		for k := range c.positions {
			if at := m.ownedIndexByPartition[c.positions[k].groupPartition]; at >= 0 {
				m.ownedPartitions[at].committedOffset = c.positions[k].fromOffset
			}
		}
	}
	m.librdkafka.unansweredPositions = m.librdkafka.unansweredPositions[:0]
	cl.endAutoCommit(now, i)
}

// retryJavaAutoCommit makes a Java consumer's next automatic commit due after retry.backoff.ms
// instead of the commit interval (ConsumerCoordinator.autoCommitOffsetsAsync,
// CommitRequestManager.maybeResetTimerWithBackoff).
func (cl *clients) retryJavaAutoCommit(now sim.Time, i memberID) {
	m := &cl.cluster.consumers.members[i]
	m.dropAutoCommit()
	for k := range m.ownedPartitions {
		m.ownedPartitions[k].committedOffset = -1
	}
	m.nextAutoCommitAt = now.Add(m.config.Config.RetryBackoff)
	cl.engine.Schedule(m.nextAutoCommitAt, evCommitRetry, m.node, m.autoCommit.backoffGeneration)
}

// resumeAutoCommits resumes a Java consumer's automatic commits once it has a coordinator again. A
// commit in flight has failed with the connection to the old coordinator and is retried
// (AbstractCoordinator.markCoordinatorUnknown). A commit that became due in the meantime is sent
// now.
func (cl *clients) resumeAutoCommits(now sim.Time, i memberID) {
	switch m := &cl.cluster.consumers.members[i]; {
	case m.rules.AutoCommit == clientrules.CommitPreviousPoll:
	case m.rules.AutoCommit == clientrules.CommitStoredOffsets:
		cl.resumeBackgroundCommits(now, i)
	case m.autoCommit.requestID != 0:
		cl.retryJavaAutoCommit(now, i)
	case m.isWaitingInPoll:
		cl.maybeAutoCommit(now, i)
	}
}

// endAutoCommit finishes the current automatic commit and starts the queued one, if any.
func (cl *clients) endAutoCommit(now sim.Time, i memberID) {
	c := &cl.cluster.consumers.members[i].autoCommit
	c.requestID = 0
	c.backoffGeneration++
	c.request = c.queuedRequest
	c.queuedRequest = groups.GroupRequest{}
	c.positions, c.queuedPositions = c.queuedPositions, c.positions[:0]
	cl.beginAutoCommit(now, i)
}

// dropAutoCommit discards both the current and the queued automatic commit. It is used when a later
// commit supersedes them.
func (m *memberState) dropAutoCommit() {
	c := &m.autoCommit
	c.requestID = 0
	c.backoffGeneration++
	c.positions = c.positions[:0]
	c.queuedPositions = c.queuedPositions[:0]
}
