package batch

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/kafka"
	"github.com/kafkasim/kafkasim/models/kafka/producer"
	"github.com/kafkasim/kafkasim/models/kafka/share"
	"github.com/kafkasim/kafkasim/models/result/way"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
)

// The partitions of __share_group_state have leaders and ISRs like any others, but no simulated
// records. As with __transaction_state, a write takes a drawn time, or waits while it cannot commit.

// shareStateCheckInterval is how often the simulation checks a waiting request.
const shareStateCheckInterval = 100 * time.Millisecond

// shareBrokers holds the brokers' requests to share coordinators, and reusable buffers.
type shareBrokers struct {
	waiting []*shareStateRequest // indexed by the argument of evShareStateRetry; nil once complete
	stored  []shareStateRequest  // successful writes that applyStoredAcks has yet to apply
	acks    []share.Acknowledgement
	offsets []kafka.Offset
	log     unpackingLog // of the fetch that is being served
}

// A shareStateRequest writes acknowledgements or, if it has none, reads a partition's state.
type shareStateRequest struct {
	partition   *sharePartition
	leaderEpoch kafka.LeaderEpoch
	acks        []share.Acknowledgement
	member      memberID
	requestID   int64 // the member's request that waits for the write
	attempts    int32
	sentAt      sim.Time // start of the current attempt
	coordinator *replica // receiver of the current attempt; nil between attempts
}

// ShareStatePartitionFor returns the partition of __share_group_state for a share partition. Kafka hashes
// group:topicId:partition (SharePartitionKey.asCoordinatorKey); the topic's name replaces its ID.
func ShareStatePartitionFor(g *scenario.Group, topic string, partition int) int {
	return CoordinatorPartitionFor(fmt.Sprintf("%s:%s:%d", g.Name, topic, partition), g.Config.Share.StatePartitions)
}

// addShareStateTopic adds the partitions of __share_group_state that share groups use.
func (p *topology) addShareStateTopic(c *clusterInfo) {
	var used []int
	var config *scenario.ShareConfig
	for g := range p.groups {
		if !p.spec.Groups[g].IsShareGroup() || p.spec.Groups[g].Cluster != c.index {
			continue
		}
		config = &p.spec.Groups[g].Config.Share
		for k := range p.groups[g].partitions {
			x := &p.groups[g].partitions[k]
			at := &p.partitions[x.partition]
			number := ShareStatePartitionFor(&p.spec.Groups[g], p.topics[at.topicIndex].name, at.numberInTopic)
			x.shareStatePartition = kafka.PartitionID(len(p.partitions) + addUsedPartition(&used, number))
		}
	}
	if config != nil {
		p.addStateTopic(c, "__share_group_state", used, config.StatePartitions, config.StateReplicationFactor,
			config.StateMinISR)
	}
}

// isShareLeader reports whether broker b serves a share partition.
func (s *servers) isShareLeader(x *sharePartition, b nodeID) bool {
	if !x.isLoaded {
		return false
	}
	rep := &s.cluster.replicas[x.leader]
	return rep.broker == b && rep.role == roleLeader && rep.leaderEpoch == x.leaderEpoch && s.net.processes[b].up
}

// loadSharePartition makes a new leader read a partition's state. It delivers nothing until then.
func (s *servers) loadSharePartition(now sim.Time, x *sharePartition, leader replicaID) {
	rep := &s.cluster.replicas[leader]
	x.leader = leader
	x.leaderEpoch = rep.leaderEpoch
	x.isLoaded = false
	x.lockTimerAt = sim.Never
	x.Reload()
	s.cluster.noteLostLocks(now, x, way.ShareLeaderChange)
	s.queueShareStateRequest(now, rep.broker, shareStateRequest{partition: x, leaderEpoch: x.leaderEpoch})
}

func (s *servers) queueShareStateRequest(now sim.Time, b nodeID, r shareStateRequest) {
	s.engine.Schedule(now, evShareStateRetry, b, int64(len(s.share.waiting)))
	s.share.waiting = append(s.share.waiting, &r)
}

// acknowledgeShareRecords starts one write for each partition with valid acknowledgements. The
// caller must then call applyStoredAcks.
func (s *servers) acknowledgeShareRecords(now sim.Time, i memberID, b nodeID, acks []shareAck) {
	m := &s.cluster.consumers.members[i]
	session := &m.share.sessions[b]
	if len(acks) > 0 && slices.ContainsFunc(acks, func(a shareAck) bool { return a.partition != acks[0].partition }) {
		slices.SortStableFunc(acks, func(a, b shareAck) int { return cmp.Compare(a.partition, b.partition) })
	}
	for len(acks) > 0 {
		x := &s.cluster.consumers.groups[m.groupIndex].sharePartitions[acks[0].partition]
		first := len(s.share.acks)
		for ; len(acks) > 0 && acks[0].partition == x.index; acks = acks[1:] {
			s.share.acks = append(s.share.acks, acks[0].Acknowledgement)
		}
		r := shareStateRequest{
			partition:   x,
			leaderEpoch: x.leaderEpoch,
			acks:        s.share.acks[first:],
			member:      i,
			requestID:   m.fetchStateByBroker[b].requestID,
		}
		if !s.isShareLeader(x, b) || !x.Acknowledge(share.Member(i), r.acks) {
			continue
		}
		if c, ok := s.cluster.leaderOf(x.statePartition); ok && s.canStoreShareState(c, b) {
			session.writtenAt = max(session.writtenAt,
				now.Add(s.drawRequestRoundTrip(now, b, c.broker)+s.drawReplicationDelay(c)))
			s.share.stored = append(s.share.stored, r)
			continue
		}
		r.acks = slices.Clone(r.acks)
		session.pendingWrites++
		if session.pendingWrites == 1 {
			session.writeBlocker = ""
		}
		s.queueShareStateRequest(now, b, r)
	}
}

func (s *servers) canStoreShareState(coordinator *replica, from nodeID) bool {
	return !s.isUnresponsiveTo(coordinator.broker, from) && s.canCommitWrites(coordinator) &&
		!s.hasUnresponsiveFollower(coordinator)
}

// applyStoredAcks applies the writes that did not have to wait. Their duration delays only the
// response, which saves an event for each of them.
func (s *servers) applyStoredAcks(now sim.Time) {
	for k := range s.share.stored {
		r := &s.share.stored[k]
		start := r.partition.StartOffset()
		r.partition.CompleteWrite(r.acks, true)
		s.onShareStateStored(now, r.partition, start)
	}
	s.share.stored = s.share.stored[:0]
	s.share.acks = s.share.acks[:0]
}

// onShareStateRetry continues a waiting request of broker b to a share coordinator.
func (s *servers) onShareStateRetry(now sim.Time, b nodeID, id int64) {
	r := s.share.waiting[id]
	if r.coordinator == nil {
		r.coordinator, _ = s.cluster.leaderOf(r.partition.statePartition)
		r.sentAt = now
		r.attempts++
	}
	isStored := r.coordinator != nil && s.canStoreShareState(r.coordinator, b)
	s.noteShareStateWait(r, b)
	switch {
	case !s.net.processes[b].up:
		s.share.waiting[id] = nil
	case !isStored && now.Sub(r.sentAt) < s.shareStateTimeout(r, b):
		s.engine.Schedule(now.Add(shareStateCheckInterval), evShareStateRetry, b, id)
	case !isStored && r.attempts < share.StateAttempts:
		r.coordinator = nil
		s.engine.Schedule(now.Add(producer.ExponentialBackoff(&s.net.latencyRNGs[b], scenario.Java, share.StateBackoff,
			share.StateBackoffMax, r.attempts)), evShareStateRetry, b, id)
	default:
		s.share.waiting[id] = nil
		s.completeShareStateRequest(now, b, r, isStored)
	}
}

// shareStateTimeout returns how long an attempt that cannot succeed takes to fail.
func (s *servers) shareStateTimeout(r *shareStateRequest, from nodeID) time.Duration {
	switch {
	case r.coordinator == nil:
	case s.isUnresponsiveTo(r.coordinator.broker, from):
		return share.StateRequestTimeout
	case s.canCommitWrites(r.coordinator): // The write waits for a follower.
		return s.topology.spec.Groups[r.partition.group].Config.Share.StateWriteTimeout
	}
	return 0
}

func (s *servers) completeShareStateRequest(now sim.Time, b nodeID, r *shareStateRequest, isStored bool) {
	switch x := r.partition; {
	case x.leaderEpoch != r.leaderEpoch: // The coordinator fences a former leader.
	case r.acks != nil:
		x.CompleteWrite(r.acks, isStored)
		if !isStored {
			x.lastFailedWriteAt = now
		}
		s.expireLocks(now, x)
		s.onSharePartitionChanged(now, x)
	case isStored:
		if !x.hasStarted {
			x.ArchiveBefore(s.shareStartOffset(now, x))
			s.noteShareStart(now, x)
		}
		x.isLoaded = true
		x.hasStarted = true
		s.onSharePartitionChanged(now, x)
	default:
		x.leaderEpoch-- // The next fetch starts another read.
	}
	m := &s.cluster.consumers.members[r.member]
	if src := &m.fetchStateByBroker[b]; r.requestID != 0 && src.requestID == r.requestID {
		m.share.sessions[b].pendingWrites--
		s.retryShareRequest(now, src)
	}
}

// shareStartOffset applies share.auto.offset.reset to a partition without stored state
// (SharePartition.startOffsetDuringInitialization).
func (s *servers) shareStartOffset(now sim.Time, x *sharePartition) kafka.Offset {
	config := &s.topology.spec.Groups[x.group].Config
	rep := &s.cluster.replicas[x.leader]
	if config.ResetEarliest {
		return rep.log.startOffset
	}
	p := partitionData{fromOffset: rep.leaderState.HW, logPosition: int64(now.Add(-config.ResetDuration))}
	s.findOffsetByTimestamp(rep, &p)
	return p.fromOffset
}
