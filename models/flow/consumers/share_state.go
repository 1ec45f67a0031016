package consumers

import (
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/batch"
	"github.com/kafkasim/kafkasim/models/flow/effects"
	"github.com/kafkasim/kafkasim/models/flow/timespan"
	"github.com/kafkasim/kafkasim/models/kafka"
	"github.com/kafkasim/kafkasim/models/kafka/share"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
	"github.com/kafkasim/kafkasim/sim/rng"
)

// blockOnShareState stalls the partitions of a share group whose state is on a failed broker. The
// sampled incidents cover only the partitions that have a replica of their own on that broker.
func (st *Stage) blockOnShareState(group int, g *Group) {
	if len(st.Faults.BrokerFaults()) == 0 {
		return
	}
	config := &g.Spec.Config.Share
	placed := st.Incidents.PlaceInternalTopic("__share_group_state", g.Spec.Cluster, config.StatePartitions,
		config.StateReplicationFactor)
	random := rng.New(st.Seed, "group/"+g.Spec.Name, "share state")
	for i := range st.Faults.BrokerFaults() {
		b := &st.Faults.BrokerFaults()[i]
		isStopped := func(r kafka.BrokerID) bool { return slices.Contains(b.Brokers, r) }
		busyFraction := g.recordsBetween(max(0, b.At.Add(-time.Second)), b.At) / g.maxThroughput(&Member{
			slowdownFactor: 1,
		}) / float64(max(1, g.Spec.Members))
		for p := range g.Partitions {
			x := &g.Partitions[p]
			replicas := placed[batch.ShareStatePartitionFor(g.Spec, st.Spec.Topics[g.Spec.Topics[x.TopicIndex]].Name,
				x.PartitionNumber)]
			stall, isBelowMinISR := st.shareStateStall(g.Spec, i, replicas)
			// If the fault also stops the partition's high watermark, only a poll in progress is left to
			// acknowledge until the broker is fenced. Later writes wait only below the state's min ISR.
			own := st.Cluster.ReplicasOf(g.Spec.Topics[x.TopicIndex], x.PartitionNumber)
			isIdle := slices.ContainsFunc(own, isStopped) && !isBelowMinISR && random.Float64() >= busyFraction
			outage := effects.ReadOutage{
				From: b.At, Partition: int32(p), MemberResumeTimes: []effects.ConsumerResumeTime{{At: b.At.Add(stall)}},
			}
			if stall > 0 && !isIdle && st.Incidents.StartAtFirstRecord(&outage, g.Spec.Topics[x.TopicIndex], x.PartitionNumber, 0) {
				outage.AppendedRecords = 0 // The first record is processed, and only its acknowledgement waits.
				st.Effects.AddReadOutage(group, outage)
				// A new leader cannot load the state, so it delivers no record that could be repeated.
				keepsLeader := !isStopped(st.leaderBeforeFault(own, i))
				if failsAt := outage.From.Add(shareStateRetryTime()); isBelowMinISR && keepsLeader && failsAt < b.At.Add(stall) {
					g.Share.failingWrites[p] = append(g.Share.failingWrites[p], timespan.Span{From: failsAt, To: b.At.Add(stall)})
				}
			}
		}
	}
}

// leaderBeforeFault returns the first of a partition's replicas that no earlier broker fault holds down.
func (st *Stage) leaderBeforeFault(replicas []kafka.BrokerID, fault int) kafka.BrokerID {
	return replicas[max(0, slices.IndexFunc(replicas, func(r kafka.BrokerID) bool { return st.remainingDowntime(r, fault) == 0 }))]
}

// remainingDowntime returns how long earlier faults still hold a broker down when the given broker fault begins.
func (st *Stage) remainingDowntime(broker kafka.BrokerID, fault int) (downtime time.Duration) {
	for i := range st.Faults.BrokerFaults()[:fault] {
		if earlier := &st.Faults.BrokerFaults()[i]; slices.Contains(earlier.Brokers, broker) {
			downtime = max(downtime, earlier.RestartAt().Sub(st.Faults.BrokerFaults()[fault].At))
		}
	}
	return downtime
}

// shareStateStall returns how long the broker fault with the given index blocks writes to a partition of
// __share_group_state with the given replicas (onShareStateRetry in models/batch).
func (st *Stage) shareStateStall(
	g *scenario.Group, fault int, replicas []kafka.BrokerID,
) (stall time.Duration, isBelowMinISR bool) {
	b := &st.Faults.BrokerFaults()[fault]
	var isr []kafka.BrokerID      // before the fault
	var downtimes []time.Duration // from the fault until each replica is back
	for _, r := range replicas {
		downtime := st.remainingDowntime(r, fault)
		if downtime == 0 {
			isr = append(isr, r)
		}
		if slices.Contains(b.Brokers, r) {
			downtime = max(downtime, b.Downtime)
		}
		downtimes = append(downtimes, downtime)
	}
	slices.Sort(downtimes)
	belowMinISR := downtimes[min(len(replicas), g.Config.Share.StateMinISR)-1]
	outage := st.Spec.Clusters[g.Cluster].Config.SessionTimeout
	if b.KeepsRunning() {
		outage = min(outage, b.Downtime)
	}
	switch {
	case !b.AffectsAnyBroker(isr):
		return 0, false
	case belowMinISR > 0:
		return share.StateStall(belowMinISR, 0), true
	case b.Kind == scenario.BrokerStop:
		return 0, false
	case !slices.Contains(b.Brokers, isr[0]): // The write waits for a follower.
		return share.StateStall(outage, g.Config.Share.StateWriteTimeout), false
	case b.IsSilent() || b.Partition != nil:
		return share.StateStall(max(outage, min(b.Downtime, share.StateRequestTimeout+1)), share.StateRequestTimeout), false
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
func (s *ShareGroup) countFailedAcknowledgements(p int32, next sim.Time) {
	x, failing := &s.Partitions[p], time.Duration(0)
	for _, w := range s.failingWrites[p] {
		failing = max(failing, min(w.To, next).Sub(max(w.From, s.Now)))
	}
	if failing == 0 || x.recordsVisibleAt > s.Now {
		return
	}
	polls := s.concurrentPolls(p)
	if polls == 0 {
		return
	}
	config := &s.Spec.Config.Share
	held := min(polls*s.maxPollRecords(), float64(config.MaxRecordLocks), s.blockedBacklog(p, s.Now))
	cycleSeconds := shareStateRetryTime().Seconds() + held/s.evenThroughput(p)
	s.Metrics.duplicatesByTopic[x.TopicIndex] += float64(
		held * failing.Seconds() / cycleSeconds * (1 - 1/float64(config.DeliveryLimit)))
}
