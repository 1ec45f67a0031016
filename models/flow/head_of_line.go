package flow

import (
	"time"

	"github.com/kafkasim/kafkasim/models/flow/timespan"
	"github.com/kafkasim/kafkasim/models/impact"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
)

// A blockedLeader is a broker whose responses wait for a failed follower.
type blockedLeader struct {
	stall      impact.TimeInterval // its longest write stall
	backlog    impact.Backlog      // how producers send the records that waited behind that stall
	partitions []int               // numbers of its stalled partitions
}

// applyHeadOfLineBlocking stalls acks=all writes to healthy partitions that share a leader with a
// stalled partition. A broker answers the requests of one connection in order, so one delayed
// response delays everything that the client has sent to that leader.
func (sm *simulation) applyHeadOfLineBlocking(at sim.Time, classes []affectedPartitionSet, outcomes []impact.Outcome) {
	topic := classes[0].topicIndex
	leaders := make([]blockedLeader, sm.cluster.BrokerCount()) // indexed by broker ID - 1
	affected := map[int32]bool{}
	for i := range classes {
		for _, p := range classes[i].partitions {
			affected[p] = true
			wait, leader := outcomes[i].ProduceStall, &leaders[sm.cluster.LeaderAt(p, at)-1]
			if outcomes[i].UnderMinISRTime > 0 { // Cap the wait at the request timeout, as the leader rejects new writes below min ISR at once.
				wait.To = min(wait.To, wait.From+sm.maxRequestTimeout(topic))
			}
			if classes[i].placement[0] != 0 || outcomes[i].UnderMinISRTime > 0 && !sm.hasRequestInPurgatory(p, timespan.Span{From: at, To: at.Add(wait.To)}) {
				continue
			}
			_, number := sm.cluster.TopicOf(p)
			if leader.partitions = append(leader.partitions, number); wait.To > leader.stall.To {
				leader.stall, leader.backlog = wait, outcomes[i].Backlog.WithoutDelays()
			}
		}
	}
	sm.stallUnaffectedPartitions(topic, at, leaders, affected)
}

// stallUnaffectedPartitions stalls the acks=all writes to each unaffected partition of a topic while
// the connections to its leader are blocked.
func (sm *simulation) stallUnaffectedPartitions(topic int, at sim.Time, leaders []blockedLeader, affected map[int32]bool) {
	for i := range sm.streams {
		s := &sm.streams[i]
		if s.TopicIndex != topic || s.Config.Acks != scenario.AcksAll {
			continue
		}
		for n := range s.PartitionCount() {
			p := int32(sm.cluster.FirstPartition(topic) + n)
			leader := &leaders[sm.cluster.LeaderAt(p, at)-1]
			if wait := leader.stall; wait.To > wait.From && !affected[p] {
				share := 0.0
				for _, number := range leader.partitions {
					share += s.RecordFractionOfPartition(number)
				}
				wait.From += sm.meanUnblockedTime(s, share, timespan.Span{From: at.Add(wait.From), To: at.Add(wait.To)})
				sm.recordStall(streamStall{
					timespan.Span{From: at.Add(wait.From), To: at.Add(wait.To)},
					at.Add(wait.To), i, s.RecordFractionOfPartition(n), waitsInBuffer, true, n,
					sm.pendingRequestsOf(p, at.Add(leader.stall.From), true, false),
				})
				sm.addReadOutages(p, at, &impact.Outcome{ProduceStall: wait, Backlog: leader.backlog, ConsumerGroupOutcomes: sm.readStallsForAllGroups(topic, wait)}, 0, 0)
			}
		}
	}
}

// maxRequestTimeout returns the longest time for which a leader keeps a produce request of a topic in
// purgatory. The client's extra wait for an unresponsive broker does not apply.
func (sm *simulation) maxRequestTimeout(topic int) time.Duration {
	longest := time.Duration(0)
	for _, i := range sm.streamIndexesByTopic[topic] {
		longest = max(longest, sm.streams[i].Config.RequestTimeout)
	}
	return longest
}
