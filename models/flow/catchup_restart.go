package flow

import (
	"cmp"
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/flow/recordstream"
	"github.com/kafkasim/kafkasim/models/flow/topology"
	"github.com/kafkasim/kafkasim/models/kafka"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
)

const (
	// catchUpSampleInterval is the usual time between load samples while replicas catch up.
	catchUpSampleInterval = time.Minute
	// minCatchUpTime is the shortest catch-up or log recovery time that is added to a broker's
	// outage. Shorter times are ignored, because the batch model's simulation of the fault already
	// includes about this much.
	minCatchUpTime = time.Second
	// minPauseForCatchUp is the shortest broker_pause fault after which the broker's catch-up is
	// simulated. The impact of a shorter pause depends on its exact length, so no catch-up time may
	// be added to that length.
	minPauseForCatchUp = 2 * time.Minute
)

// A partitionCatchUp records how long the returning replicas of one partition need to get back in
// sync.
type partitionCatchUp struct {
	partition int32
	duration  time.Duration // time to catch up; extends past the end of the run if the replicas never do
}

// needsCatchUp reports whether the brokers return and then have to fetch the data that they missed.
// A network partition has its own catch-up job.
func (b *brokerFault) needsCatchUp() bool {
	return b.downtime != scenario.Forever && b.partition == nil && (b.kind != scenario.BrokerPause || b.downtime >= minPauseForCatchUp || b.replacementFault != nil)
}

// losesLogs reports whether the brokers return with empty disks.
func (b *brokerFault) losesLogs() bool {
	return b.replacementFault != nil || b.kind == scenario.DiskLoss
}

// catchUpsFromPartition returns the catch-up times of partition p and all later partitions.
func (b *brokerFault) catchUpsFromPartition(p int32) []partitionCatchUp {
	i, _ := slices.BinarySearchFunc(b.partitionCatchUps, p, func(c partitionCatchUp, p int32) int { return cmp.Compare(c.partition, p) })
	return b.partitionCatchUps[i:]
}

// outOfSyncTimeOfPartitions returns the time from the fault until all replicas of partitions first to end-1
// are in sync again.
func (b *brokerFault) outOfSyncTimeOfPartitions(first, end int32) time.Duration {
	if b.downtime == scenario.Forever {
		return scenario.Forever
	}
	longest := time.Duration(0)
	for _, c := range b.catchUpsFromPartition(first) {
		if c.partition >= end {
			break
		}
		longest = max(longest, c.duration)
	}
	return b.outOfSyncTimeWith(longest)
}

// fetchResumeTime returns the time at which the brokers of a fault start fetching again.
func fetchResumeTime(c *topology.Topology, b *brokerFault) sim.Time {
	if b.keepsRunning() && b.replacementFault == nil {
		return b.restartAt()
	}
	return b.logRecoveryEnd().Add(c.Broker(b.brokers[0]).Hardware.CleanLoad.Median + b.registrationWait)
}

// activeFaultsByBrokerAt returns the fault that keeps each broker from fetching at the given time, or nil. The
// result is indexed by broker ID.
func (cs *catchUpSimulator) activeFaultsByBrokerAt(at sim.Time) []*brokerFault {
	all := make([]*brokerFault, len(cs.bandwidthByBroker))
	for _, b := range cs.faults {
		if b.at <= at && at < fetchResumeTime(&cs.cluster, b) {
			for _, x := range b.brokers {
				all[x] = b
			}
		}
	}
	return all
}

// partitionsToCatchUp returns the partitions in which the returning brokers of a job have missed
// data.
func (cs *catchUpSimulator) partitionsToCatchUp(j *catchUpJob) (moves []partitionMove) {
	b := j.brokerFault
	written := cs.bytesByPartition(func(s *recordstream.Stream) float64 { return s.RecordsBetween(b.at, cs.now) })
	before := cs.activeFaultsByBrokerAt(cs.now - 1)
	var hosted []int32
	for _, x := range b.brokers {
		hosted = append(hosted, cs.bandwidthByBroker[x].hostedPartitions...)
	}
	slices.Sort(hosted)
	estimatedSeconds := 0.0 // time to fetch the backlog at the brokers' spare bandwidth
	for _, p := range slices.Compact(hosted) {
		if cs.allReplicasLost(p, before) {
			cs.logEmptiedAtByPartition[p] = cs.now
		}
		missing := cs.logSize(p)
		if cs.logEmptiedAtByPartition[p] > b.at { // The log was emptied during the outage, so fetch only the data written since then.
			missing = min(missing, cs.regularLoad.bytesPerSecondByPartition[p]*cs.now.Sub(cs.logEmptiedAtByPartition[p]).Seconds())
		} else if !b.losesLogs() {
			missing = min(missing, written[p]*cs.writableTimeFraction(p, b, before))
		}
		t := partitionMove{Reassignment: topology.Reassignment{Partition: p, NewReplicas: cs.replicasByPartition[p]}}
		for _, x := range t.NewReplicas {
			switch earlier := cs.findLaggingReplica(p, x); {
			case !cs.missedRecords(b, p, x):
				t.OldReplicas = append(t.OldReplicas, x)
			case earlier != nil: // The broker failed again while catching up, so update its existing lagging replica.
				earlier.missingBytes = max(earlier.missingBytes, missing)
			default:
				t.replicas = append(t.replicas, laggingReplica{broker: x, missingBytes: missing})
			}
		}
		hasSource := slices.ContainsFunc(t.NewReplicas, func(x kafka.BrokerID) bool { return !cs.missedRecords(b, p, x) && cs.isInSync(p, x) })
		if missing >= 1 && len(t.replicas) > 0 && (hasSource || cs.waitsForLastLeader(p, b)) {
			moves = append(moves, t)
			estimatedSeconds += missing / cs.spareBandwidth(t.replicas[0].broker)
		}
	}
	if j.fault == nil && estimatedSeconds < minCatchUpTime.Seconds() && !cs.spec.IsObjectStoreDown(cs.clusterIndex, cs.now.Sub(0)) {
		return nil
	}
	return moves
}

// waitsForLastLeader reports whether the returning brokers of b cannot lead an offline partition, and
// therefore stay out of its ISR until a replica that failed later is back. They are not eligible if
// the ISR still had min.insync.replicas members after they left (KIP-966). Only an operator needs
// this distinction, because the batch model decides the election itself.
func (cs *catchUpSimulator) waitsForLastLeader(p int32, b *brokerFault) bool {
	topic, _ := cs.cluster.TopicOf(p)
	if cs.operator == nil || cs.spec.Topics[topic].Config.UncleanElection {
		return false
	}
	failedLater, oneReturns := 0, false
	for _, x := range cs.replicasByPartition[p] {
		if later := cs.regularLoad.activeFaultByBroker[x]; later != nil && later.at > b.at && cs.findLaggingReplica(p, x) == nil {
			failedLater, oneReturns = failedLater+1, oneReturns || later.downtime != scenario.Forever && !later.losesLogs()
		}
	}
	return oneReturns && failedLater >= cs.spec.Topics[topic].EffectiveMinISR()
}

// allReplicasLost reports whether all replicas of a partition are down and will return with empty
// disks.
func (cs *catchUpSimulator) allReplicasLost(p int32, outages []*brokerFault) bool {
	return !slices.ContainsFunc(cs.replicasByPartition[p], func(x kafka.BrokerID) bool { return outages[x] == nil || !outages[x].losesLogs() })
}

// writableTimeFraction returns the fraction of a fault's duration in which a partition had enough replicas
// to accept writes.
func (cs *catchUpSimulator) writableTimeFraction(p int32, b *brokerFault, outages []*brokerFault) float64 {
	up, since := 0, b.at
	for _, x := range cs.replicasByPartition[p] {
		if outages[x] == nil {
			up++
		} else {
			since = max(since, outages[x].at)
		}
	}
	if b.partition != nil {
		up, since = cs.inSyncCountDuringPartition(b, p), b.at
	}
	if cs.acceptsWrites(p, up) {
		return cs.writableFractionAfterFencing(p, b)
	}
	return float64(since-b.at) / float64(cs.now-b.at)
}

// acceptsWrites reports whether a partition with inSync in-sync replicas accepts writes from at
// least one of its producers.
func (sm *simulation) acceptsWrites(p int32, inSync int) bool {
	topic, _ := sm.cluster.TopicOf(p)
	return inSync >= sm.spec.Topics[topic].EffectiveMinISR() ||
		inSync > 0 && slices.ContainsFunc(sm.streamIndexesByTopic[topic], func(i int) bool { return sm.streams[i].Config.Acks != scenario.AcksAll })
}

// awaitsReturningLeader reports whether a leaderless partition is waiting for a replica that will
// return with its log intact.
func (cs *catchUpSimulator) awaitsReturningLeader(p int32) bool {
	topic, _ := cs.cluster.TopicOf(p)
	return !cs.spec.Topics[topic].Config.UncleanElection && slices.ContainsFunc(cs.replicasByPartition[p], func(x kafka.BrokerID) bool {
		b := cs.regularLoad.activeFaultByBroker[x]
		return cs.findLaggingReplica(p, x) == nil && (b == nil || b.downtime != scenario.Forever && !b.losesLogs())
	})
}

// recordCatchUpTimes stores each partition's catch-up time in the job's broker fault. It is called when
// the job finishes or the load ends.
func (cs *catchUpSimulator) recordCatchUpTimes(j *catchUpJob) {
	b := j.brokerFault
	_, last := cs.loadAndRunEnd()
	b.catchUpTime, b.partitionCatchUps = 0, nil
	for i := range j.moves {
		t := &j.moves[i]
		if takes := min(t.CompletedAt, last.Add(minRejoinTime)).Sub(j.dueAt); takes >= minCatchUpTime {
			b.partitionCatchUps, b.catchUpTime = append(b.partitionCatchUps, partitionCatchUp{t.Partition, takes}), max(b.catchUpTime, takes)
		}
	}
	if j.pendingMoveCount > 0 {
		b.catchUpTime = scenario.Forever
	}
}
