package batch

import (
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/sim"
)

// leaderChangeCostFraction is the CPU time to apply one partition's leadership change when a broker
// leaves the cluster, as a fraction of the startup time. A broker applies the changes one by one,
// logs a line for each, and runs code that is not yet JIT-compiled
// (ReplicaManager.applyLocalLeadersDelta, applyLocalFollowersDelta).
//
// Three Kafka 4.3.1 brokers stopped in an idle cluster took 45, 21 and 21 ms for 65 partitions,
// with a startup time of 1.7 s. Two in a nearly idle cluster took 0.45 and 0.56 s for 1,553
// partitions.
const leaderChangeCostFraction = 1.0 / 5000

// A leaderChangeQueue holds the leadership changes that a broker applies one partition at a time
// when it or another broker leaves. Partitions that it now leads come first, and it stops fetching
// them beforehand. Partitions that it now follows come next, and it starts fetching those only when
// the queue is empty. The lists hold indexes into the metadata log.
type leaderChangeQueue struct {
	lastMetadataBatch int     // latest metadata batch for which unused partitions were queued
	inProgress        bool    // the broker is working through the queue
	toLead            []int32 // partitions that the broker will lead
	toResign          []int32 // partitions that it keeps leading until their change is applied
	toFollow          []int32 // partitions that it already followed
	followsRemaining  int     // entries of toFollow that have not been processed yet
	// Offsets partitions that no group uses are not simulated, but each still takes a step.
	unusedToLead, unusedToFollow int
	resigned                     []replicaID // former leaders whose delayed fetches fail when the queue is empty
}

// RunLeaderChange runs the metadata thread's work for one partition's leadership change and returns
// its completion time.
func (m *machines) RunLeaderChange(b int, at sim.Time) sim.Time {
	work := time.Duration(leaderChangeCostFraction * float64(m.host.Hardware(b).CleanLoad.Median))
	_, end := m.host.ServeBackground(at, b, work)
	m.chargeCPU(b, end, work)
	return end
}

// enqueueLeaderChange adds a partition change from the metadata log to a broker's queue.
func (s *servers) enqueueLeaderChange(now sim.Time, b nodeID, change int32, batchIndex int) {
	queue := &s.net.brokers[b].leaderChanges
	if queue.lastMetadataBatch != batchIndex {
		queue.lastMetadataBatch = batchIndex
		unused := s.unusedOffsetsLogs()
		leads := unused / max(1, s.topology.brokerCount-1)
		if s.net.brokers[b].wantsShutdown {
			leads = 0
		}
		queue.unusedToLead, queue.unusedToFollow = queue.unusedToLead+leads, queue.unusedToFollow+unused-leads
	}
	c := &s.cluster.controlPlane.log[change]
	r := s.cluster.replicaOn(c.Partition, int(b))
	rep := &s.cluster.replicas[r]
	switch {
	case c.State.Leader == rep.index:
		if rep.role != roleLeader {
			s.removeFromFetcher(now, r)
		}
		queue.toLead = append(queue.toLead, change)
	case rep.role == roleLeader:
		queue.toResign = append(queue.toResign, change)
	default:
		queue.toFollow = append(queue.toFollow, change)
		queue.followsRemaining++
	}
	if !queue.inProgress {
		s.scheduleNextLeaderChange(now, b)
	}
}

// scheduleNextLeaderChange schedules the next step of a broker's leader change queue. If no steps
// remain, it applies the follower changes and completes the affected fetches.
func (s *servers) scheduleNextLeaderChange(now sim.Time, b nodeID) {
	queue := &s.net.brokers[b].leaderChanges
	queue.inProgress = len(queue.toLead)+len(queue.toResign)+queue.followsRemaining > 0
	if queue.inProgress {
		s.engine.Schedule(now, evIOThread, b, int64(s.net.newMessage(msgLeaderChange, b, b)))
		return
	}
	for _, change := range queue.toFollow {
		s.applyPartitionChange(now, b, change)
	}
	s.resignedLeaders = append(s.resignedLeaders, queue.resigned...)
	queue.toFollow, queue.resigned = queue.toFollow[:0], queue.resigned[:0]
	s.failConsumerFetches(now)
	s.completeReplicaFetches(now)
}

// onLeaderChangeStep completes one step of a broker's leader change queue. The partition is chosen
// at random, because Kafka iterates over hash maps.
func (s *servers) onLeaderChangeStep(now sim.Time, id msgID) {
	b := s.net.messages[id].to
	s.net.freeMessage(id)
	queue, random := &s.net.brokers[b].leaderChanges, &s.net.machines.lifecycleStreams[b]
	if n := len(queue.toLead) + queue.unusedToLead; n > 0 {
		if i := random.IntN(n); i < len(queue.toLead) {
			s.applyQueuedChange(now, b, &queue.toLead, i)
		} else {
			queue.unusedToLead--
		}
	} else {
		switch i := random.IntN(len(queue.toResign) + queue.followsRemaining + queue.unusedToFollow); {
		case i < len(queue.toResign):
			s.applyQueuedChange(now, b, &queue.toResign, i)
		case i < len(queue.toResign)+queue.followsRemaining:
			queue.followsRemaining--
		default:
			queue.unusedToFollow--
		}
	}
	s.scheduleNextLeaderChange(now, b)
}

// applyQueuedChange removes the change at index i from list and applies it.
func (s *servers) applyQueuedChange(now sim.Time, b nodeID, list *[]int32, i int) {
	change := (*list)[i]
	*list = slices.Delete(*list, i, i+1)
	s.applyPartitionChange(now, b, change)
	queue := &s.net.brokers[b].leaderChanges
	queue.resigned, s.resignedLeaders = append(queue.resigned, s.resignedLeaders...), s.resignedLeaders[:0]
	s.completeReplicaFetches(now)
}

// applyPartitionChange applies the partition change at an index of the metadata log on broker b.
func (s *servers) applyPartitionChange(now sim.Time, b nodeID, change int32) {
	c := &s.cluster.controlPlane.log[change]
	s.applyPartitionState(now, b, c.Partition, &c.State)
}
