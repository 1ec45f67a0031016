package flow

import (
	"cmp"
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/batch"
	"github.com/kafkasim/kafkasim/models/flow/timespan"
	"github.com/kafkasim/kafkasim/models/kafka"
	"github.com/kafkasim/kafkasim/models/kafka/share"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
	"github.com/kafkasim/kafkasim/sim/rng"
)

// blockOnShareState stalls the partitions of a share group whose state is on a failed broker. The
// sampled incidents cover only the partitions that have a replica of their own on that broker.
func (sm *simulation) blockOnShareState(group int, g *consumerGroup) {
	if len(sm.brokerFaults) == 0 {
		return
	}
	config := &g.spec.Config.Share
	placed := sm.placeInternalTopic("__share_group_state", g.spec.Cluster, config.StatePartitions, config.StateReplicationFactor)
	random := rng.New(sm.seed, "group/"+g.spec.Name, "share state")
	for i := range sm.brokerFaults {
		b := &sm.brokerFaults[i]
		isStopped := func(r kafka.BrokerID) bool { return slices.Contains(b.brokers, r) }
		busyFraction := g.recordsBetween(max(0, b.at.Add(-time.Second)), b.at) / g.maxThroughput(&consumer{slowdownFactor: 1}) / float64(max(1, g.spec.Members))
		for p := range g.partitions {
			x := &g.partitions[p]
			replicas := placed[batch.ShareStatePartitionFor(g.spec, sm.spec.Topics[g.spec.Topics[x.topicIndex]].Name, x.partitionNumber)]
			stall, isBelowMinISR := sm.shareStateStall(g.spec, i, replicas)
			// If the fault also stops the partition's high watermark, only a poll in progress is left to
			// acknowledge until the broker is fenced. Later writes wait only below the state's min ISR.
			own := sm.cluster.ReplicasOf(g.spec.Topics[x.topicIndex], x.partitionNumber)
			isIdle := slices.ContainsFunc(own, isStopped) && !isBelowMinISR && random.Float64() >= busyFraction
			outage := readOutage{from: b.at, partition: int32(p), memberResumeTimes: []consumerResumeTime{{at: b.at.Add(stall)}}}
			if stall > 0 && !isIdle && sm.startAtFirstRecord(&outage, g.spec.Topics[x.topicIndex], x.partitionNumber, 0) {
				outage.appendedRecords = 0 // The first record is processed, and only its acknowledgement waits.
				sm.readOutagesByGroup[group] = append(sm.readOutagesByGroup[group], outage)
				// A new leader cannot load the state, so it delivers no record that could be repeated.
				keepsLeader := !isStopped(sm.leaderBeforeFault(own, i))
				if failsAt := outage.from.Add(shareStateRetryTime()); isBelowMinISR && keepsLeader && failsAt < b.at.Add(stall) {
					g.share.failingWrites[p] = append(g.share.failingWrites[p], timespan.Span{From: failsAt, To: b.at.Add(stall)})
				}
			}
		}
	}
}

// leaderBeforeFault returns the first of a partition's replicas that no earlier broker fault holds down.
func (sm *simulation) leaderBeforeFault(replicas []kafka.BrokerID, fault int) kafka.BrokerID {
	return replicas[max(0, slices.IndexFunc(replicas, func(r kafka.BrokerID) bool { return sm.remainingDowntime(r, fault) == 0 }))]
}

// remainingDowntime returns how long earlier faults still hold a broker down when the given broker fault begins.
func (sm *simulation) remainingDowntime(broker kafka.BrokerID, fault int) (downtime time.Duration) {
	for i := range sm.brokerFaults[:fault] {
		if earlier := &sm.brokerFaults[i]; slices.Contains(earlier.brokers, broker) {
			downtime = max(downtime, earlier.restartAt().Sub(sm.brokerFaults[fault].at))
		}
	}
	return downtime
}

// shareStateStall returns how long the broker fault with the given index blocks writes to a partition of
// __share_group_state with the given replicas (onShareStateRetry in models/batch).
func (sm *simulation) shareStateStall(g *scenario.Group, fault int, replicas []kafka.BrokerID) (stall time.Duration, isBelowMinISR bool) {
	b := &sm.brokerFaults[fault]
	var isr []kafka.BrokerID      // before the fault
	var downtimes []time.Duration // from the fault until each replica is back
	for _, r := range replicas {
		downtime := sm.remainingDowntime(r, fault)
		if downtime == 0 {
			isr = append(isr, r)
		}
		if slices.Contains(b.brokers, r) {
			downtime = max(downtime, b.downtime)
		}
		downtimes = append(downtimes, downtime)
	}
	slices.Sort(downtimes)
	belowMinISR := downtimes[min(len(replicas), g.Config.Share.StateMinISR)-1]
	outage := sm.spec.Clusters[g.Cluster].Config.SessionTimeout
	if b.keepsRunning() {
		outage = min(outage, b.downtime)
	}
	switch {
	case !b.affectsAnyBroker(isr):
		return 0, false
	case belowMinISR > 0:
		return share.StateStall(belowMinISR, 0), true
	case b.kind == scenario.BrokerStop:
		return 0, false
	case !slices.Contains(b.brokers, isr[0]): // The write waits for a follower.
		return share.StateStall(outage, g.Config.Share.StateWriteTimeout), false
	case b.isSilent() || b.partition != nil:
		return share.StateStall(max(outage, min(b.downtime, share.StateRequestTimeout+1)), share.StateRequestTimeout), false
	}
	return share.StateStall(outage, 0), false
}

// shareStateRetryTime returns how long a leader retries a write that is rejected at once: the sum of its backoffs.
func shareStateRetryTime() (sum time.Duration) {
	for attempt := 1; attempt < share.StateAttempts; attempt++ {
		sum += min(share.StateBackoff<<attempt, share.StateBackoffMax)
	}
	return sum
}

// countFailedAcknowledgements counts a step's duplicates in a partition whose state cannot be written. A member
// waits until its acknowledgement fails, and then acquires the oldest available records. Each record is therefore
// processed once for each delivery that the limit allows (completeShareStateRequest in models/batch).
func (s *shareGroup) countFailedAcknowledgements(p int32, next sim.Time) {
	x, failing := &s.partitions[p], time.Duration(0)
	for _, w := range s.failingWrites[p] {
		failing = max(failing, min(w.To, next).Sub(max(w.From, s.now)))
	}
	if failing == 0 || x.recordsVisibleAt > s.now {
		return
	}
	polls := s.concurrentPolls(p)
	if polls == 0 {
		return
	}
	config := &s.spec.Config.Share
	held := min(polls*s.maxPollRecords(), float64(config.MaxRecordLocks), s.blockedBacklog(p, s.now))
	cycleSeconds := shareStateRetryTime().Seconds() + held/s.evenThroughput(p)
	s.metrics.duplicatesByTopic[x.topicIndex] += float64(held * failing.Seconds() / cycleSeconds * (1 - 1/float64(config.DeliveryLimit)))
}

// isSilent reports whether the failed brokers neither respond nor close their connections.
func (b *brokerFault) isSilent() bool {
	return b.kind == scenario.BrokerPause || b.kind == scenario.MachineLoss || b.kind == scenario.RackLoss
}

func medianResumeTime(all []consumerResumeTime) consumerResumeTime {
	return slices.SortedStableFunc(slices.Values(all), func(a, b consumerResumeTime) int { return cmp.Compare(a.at, b.at) })[(len(all)-1)/2]
}
