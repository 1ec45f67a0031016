package batch

import (
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/sim"
)

// leaderChangeCPUFractionOfStartup is the CPU time to apply one partition's leadership change when a broker
// leaves the cluster, as a fraction of the startup time. A broker applies the changes one by one,
// logs a line for each, and runs code that is not yet JIT-compiled
// (ReplicaManager.applyLocalLeadersDelta, applyLocalFollowersDelta).
//
// Three Kafka 4.3.1 brokers stopped in an idle cluster took 45, 21 and 21 ms for 65 partitions,
// with a startup time of 1.7 s. Two in a nearly idle cluster took 0.45 and 0.56 s for 1,553
// partitions.
const leaderChangeCPUFractionOfStartup = 1.0 / 5000

// A leaderChangeQueue holds the leadership changes that a broker applies, one partition at a time,
// after any broker leaves the cluster. The broker first handles the partitions that it now leads,
// and stops fetching them beforehand. It then handles the partitions that it now follows, but
// starts fetching them only when the queue is empty. The lists hold indexes into the metadata log.
type leaderChangeQueue struct {
	// latest metadata batch for which unused __consumer_offsets partitions were queued
	lastMetadataBatch   int
	inProgress          bool    // the broker is working through the queue
	becomeLeaderChanges []int32 // changes that make the broker a partition's leader, as metadata log indexes
	// changes that end the broker's leadership of a partition, as metadata log indexes
	resignLeaderChanges        []int32
	followerChanges            []int32 // changes to partitions that the broker already follows, as metadata log indexes
	pendingFollowerChangeCount int     // number of followerChanges that have not been processed yet
	// Partitions of __consumer_offsets that no group uses, and those that a reduced scenario omits, are not
	// simulated. They are counted here because each leadership change still takes CPU time.
	unusedPartitionsToLead, unusedPartitionsToFollow int
	// replicas that lost leadership; their delayed consumer fetches fail once all queued changes are applied
	formerLeaderReplicas []replicaID
}

// SpendCPUOnLeaderChange occupies the metadata thread of broker b for the CPU time of one
// partition's leadership change. It returns the completion time and does not apply the change.
func (m *machines) SpendCPUOnLeaderChange(b int, at sim.Time) sim.Time {
	work := time.Duration(leaderChangeCPUFractionOfStartup * float64(m.host.Hardware(b).CleanLoad.Median))
	_, end := m.host.RunOnBackgroundThread(at, b, work)
	m.chargeCPU(b, end, work)
	return end
}

// enqueueLeaderChange adds a partition change from the metadata log to a broker's queue.
func (s *servers) enqueueLeaderChange(now sim.Time, b nodeID, change int32, batchIndex int) {
	queue := &s.net.brokers[b].leaderChanges
	if queue.lastMetadataBatch != batchIndex {
		queue.lastMetadataBatch = batchIndex
		unused := s.unusedOffsetsReplicasPerBroker(b) + s.topology.clusterOf(b).OmittedReplicasPerBroker
		leads := unused / max(1, s.topology.clusterOf(b).brokerCount()-1)
		if s.net.brokers[b].wantsShutdown {
			leads = 0
		}
		queue.unusedPartitionsToLead += leads
		queue.unusedPartitionsToFollow = queue.unusedPartitionsToFollow + unused - leads
	}
	c := &s.cluster.controllersOf(b).metadataLog[change]
	r := s.cluster.replicaOnBroker(c.Partition, int(b))
	rep := &s.cluster.replicas[r]
	switch {
	case c.State.Leader == rep.indexInAssignment:
		if rep.role != roleLeader {
			s.removeFromFetcher(now, r)
		}
		queue.becomeLeaderChanges = append(queue.becomeLeaderChanges, change)
	case rep.role == roleLeader:
		queue.resignLeaderChanges = append(queue.resignLeaderChanges, change)
	default:
		queue.followerChanges = append(queue.followerChanges, change)
		queue.pendingFollowerChangeCount++
	}
	if !queue.inProgress {
		s.scheduleNextLeaderChange(now, b)
	}
}

// scheduleNextLeaderChange schedules the next step of a broker's leader change queue. If no steps
// remain, it applies the follower changes and completes the affected fetches.
func (s *servers) scheduleNextLeaderChange(now sim.Time, b nodeID) {
	queue := &s.net.brokers[b].leaderChanges
	queue.inProgress = len(queue.becomeLeaderChanges)+len(queue.resignLeaderChanges)+
		queue.pendingFollowerChangeCount > 0
	if queue.inProgress {
		s.engine.Schedule(now, evPassRequestToIOThread, b, int64(s.net.newMessage(msgLeaderChange, b, b)))
		return
	}
	for _, change := range queue.followerChanges {
		s.applyPartitionChange(now, b, change)
	}
	s.formerLeaderReplicas = append(s.formerLeaderReplicas, queue.formerLeaderReplicas...)
	queue.followerChanges = queue.followerChanges[:0]
	queue.formerLeaderReplicas = queue.formerLeaderReplicas[:0]
	s.failConsumerFetches(now)
	s.completeReplicaFetches(now)
}

// onLeaderChangeStep completes one step of a broker's leader change queue. The partition is chosen
// at random, because Kafka iterates over hash maps.
func (s *servers) onLeaderChangeStep(now sim.Time, id msgID) {
	s.net.lean.expectRace(now)
	b := s.net.messages[id].to
	s.net.freeMessage(id)
	queue := &s.net.brokers[b].leaderChanges
	random := &s.net.machines.lifecycleRNGs[b]
	if n := len(queue.becomeLeaderChanges) + queue.unusedPartitionsToLead; n > 0 {
		if i := random.IntN(n); i < len(queue.becomeLeaderChanges) {
			s.applyQueuedLeaderChange(now, b, &queue.becomeLeaderChanges, i)
		} else {
			queue.unusedPartitionsToLead--
		}
	} else {
		switch i := random.IntN(len(queue.resignLeaderChanges) + queue.pendingFollowerChangeCount +
			queue.unusedPartitionsToFollow); {
		case i < len(queue.resignLeaderChanges):
			s.applyQueuedLeaderChange(now, b, &queue.resignLeaderChanges, i)
		case i < len(queue.resignLeaderChanges)+queue.pendingFollowerChangeCount:
			queue.pendingFollowerChangeCount--
		default:
			queue.unusedPartitionsToFollow--
		}
	}
	s.scheduleNextLeaderChange(now, b)
}

// applyQueuedLeaderChange removes the change at index i from list and applies it.
func (s *servers) applyQueuedLeaderChange(now sim.Time, b nodeID, list *[]int32, i int) {
	change := (*list)[i]
	*list = slices.Delete(*list, i, i+1)
	s.applyPartitionChange(now, b, change)
	queue := &s.net.brokers[b].leaderChanges
	queue.formerLeaderReplicas = append(queue.formerLeaderReplicas, s.formerLeaderReplicas...)
	s.formerLeaderReplicas = s.formerLeaderReplicas[:0]
	s.completeReplicaFetches(now)
}

// applyPartitionChange applies the partition change at an index of the metadata log on broker b.
func (s *servers) applyPartitionChange(now sim.Time, b nodeID, change int32) {
	c := &s.cluster.controllersOf(b).metadataLog[change]
	s.applyPartitionState(now, b, c.Partition, &c.State)
}
