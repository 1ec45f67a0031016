package flow

import (
	"cmp"
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/kafka"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
)

const (
	// catchUpSampleInterval is the usual time between load samples while replicas catch up.
	catchUpSampleInterval = time.Minute
	// minCatchUpTime is the shortest catch-up or log recovery time that is added to a fault. A
	// sampled incident already includes about this much.
	minCatchUpTime = time.Second
	// minPauseForCatchUp is the shortest broker_pause after which catching up is simulated. The
	// effect of a shorter pause depends on its exact length, so nothing may be added to it.
	minPauseForCatchUp = 2 * time.Minute
)

// A catchUp records how long the returning replicas of one partition need to get back in sync.
type catchUp struct {
	partition int32
	duration  time.Duration // extends past the end of the run if the replicas never catch up
}

// needsCatchUp reports whether the brokers return and then have to fetch the data that they missed.
func (b *brokerFault) needsCatchUp() bool {
	return b.downtime != scenario.Forever && (b.kind != scenario.BrokerPause || b.downtime >= minPauseForCatchUp || b.replacement != nil)
}

// losesLogs reports whether the brokers return with empty disks.
func (b *brokerFault) losesLogs() bool { return b.replacement != nil || b.kind == scenario.DiskLoss }

// catchUpsFrom returns the catch-up times of partition p and all later partitions.
func (b *brokerFault) catchUpsFrom(p int32) []catchUp {
	i, _ := slices.BinarySearchFunc(b.catchUps, p, func(c catchUp, p int32) int { return cmp.Compare(c.partition, p) })
	return b.catchUps[i:]
}

// outOfSyncTimeFor returns the time from the fault until all replicas of partitions first to end-1
// are in sync again.
func (b *brokerFault) outOfSyncTimeFor(first, end int32) time.Duration {
	if b.downtime == scenario.Forever {
		return scenario.Forever
	}
	longest := time.Duration(0)
	for _, c := range b.catchUpsFrom(first) {
		if c.partition >= end {
			break
		}
		longest = max(longest, c.duration)
	}
	return b.downtime + b.recoveryTime + longest
}

// fetchResumeTime returns the time at which the brokers of a fault start fetching again.
func (c *cluster) fetchResumeTime(b *brokerFault) sim.Time {
	if b.kind == scenario.BrokerPause && b.replacement == nil {
		return b.restartAt()
	}
	return b.recoveredAt().Add(c.brokers[b.brokers[0]-1].Hardware.CleanLoad.Median)
}

// outagesAt returns the fault that keeps each broker from fetching at the given time, or nil. The
// result is indexed by broker ID.
func (h *catchUpSimulator) outagesAt(at sim.Time) []*brokerFault {
	all := make([]*brokerFault, len(h.bandwidth))
	for i := range h.brokerFaults {
		if b := &h.brokerFaults[i]; b.at <= at && at < h.cluster.fetchResumeTime(b) {
			for _, x := range b.brokers {
				all[x] = b
			}
		}
	}
	return all
}

// partitionsToCatchUp returns the partitions in which the returning brokers of a job have missed
// data.
func (h *catchUpSimulator) partitionsToCatchUp(j *catchUpJob) (moves []partitionMove) {
	b := j.brokerFault
	written := h.bytesByPartition(func(s *stream) float64 { return s.records(b.at, h.now) })
	before := h.outagesAt(h.now - 1)
	var hosted []int32
	for _, x := range b.brokers {
		hosted = append(hosted, h.bandwidth[x].partitions...)
	}
	slices.Sort(hosted)
	estimatedSeconds := 0.0 // time to fetch the backlog at the brokers' spare bandwidth
	for _, p := range slices.Compact(hosted) {
		if h.allReplicasLost(p, before) {
			h.emptiedAt[p] = h.now
		}
		missing := h.logSize(p)
		if h.emptiedAt[p] > b.at { // only the data written since the log was emptied must be fetched
			missing = min(missing, h.load.inflow[p]*h.now.Sub(h.emptiedAt[p]).Seconds())
		} else if !b.losesLogs() {
			missing = min(missing, written[p]*h.writableShare(p, b, before))
		}
		t := partitionMove{reassignment: reassignment{partition: p, to: h.replicas[p]}}
		for _, x := range t.to {
			switch earlier := h.findLagging(p, x); {
			case !slices.Contains(b.brokers, x):
				t.from = append(t.from, x)
			case earlier != nil: // the broker failed again while it was catching up
				earlier.missingBytes = max(earlier.missingBytes, missing)
			default:
				t.replicas = append(t.replicas, laggingReplica{broker: x, missingBytes: missing})
			}
		}
		hasSource := slices.ContainsFunc(t.to, func(x kafka.BrokerID) bool { return !slices.Contains(b.brokers, x) && h.isInSync(p, x) })
		if missing >= 1 && len(t.replicas) > 0 && hasSource {
			moves = append(moves, t)
			estimatedSeconds += missing / h.spareBandwidth(t.replicas[0].broker)
		}
	}
	if j.fault == nil && estimatedSeconds < minCatchUpTime.Seconds() {
		return nil
	}
	return moves
}

// allReplicasLost reports whether all replicas of a partition are down and will return with empty
// disks.
func (h *catchUpSimulator) allReplicasLost(p int32, outages []*brokerFault) bool {
	return !slices.ContainsFunc(h.replicas[p], func(x kafka.BrokerID) bool { return outages[x] == nil || !outages[x].losesLogs() })
}

// writableShare returns the fraction of a fault's duration in which a partition had enough replicas
// to accept writes.
func (h *catchUpSimulator) writableShare(p int32, b *brokerFault, outages []*brokerFault) float64 {
	up, since := 0, b.at
	for _, x := range h.replicas[p] {
		if outages[x] == nil {
			up++
		} else {
			since = max(since, outages[x].at)
		}
	}
	if h.acceptsWrites(p, up) {
		return 1
	}
	return float64(since-b.at) / float64(h.now-b.at)
}

// acceptsWrites reports whether a partition with inSync in-sync replicas accepts writes from at
// least one of its producers.
func (d *simulation) acceptsWrites(p int32, inSync int) bool {
	topic, _ := d.cluster.topicOf(p)
	return inSync >= d.spec.Topics[topic].EffectiveMinISR() ||
		inSync > 0 && slices.ContainsFunc(d.byTopic[topic], func(i int) bool { return d.streams[i].config.Acks != scenario.AcksAll })
}

// awaitsReturningLeader reports whether a leaderless partition is waiting for a replica that will
// return with its log intact.
func (h *catchUpSimulator) awaitsReturningLeader(p int32) bool {
	topic, _ := h.cluster.topicOf(p)
	return !h.spec.Topics[topic].Config.UncleanElection && slices.ContainsFunc(h.replicas[p], func(x kafka.BrokerID) bool {
		b := h.load.outages[x]
		return h.findLagging(p, x) == nil && (b == nil || b.downtime != scenario.Forever && !b.losesLogs())
	})
}

// recordCatchUp stores each partition's catch-up time in the job's broker fault. It is called when
// the job finishes or the load ends.
func (h *catchUpSimulator) recordCatchUp(j *catchUpJob) {
	b := j.brokerFault
	_, last := h.endTimes()
	b.catchUpTime, b.catchUps = 0, nil
	for i := range j.moves {
		t := &j.moves[i]
		if takes := min(t.completedAt, last.Add(minRejoinTime)).Sub(j.dueAt); takes >= minCatchUpTime {
			b.catchUps, b.catchUpTime = append(b.catchUps, catchUp{t.partition, takes}), max(b.catchUpTime, takes)
		}
	}
	if j.pendingMoves > 0 {
		b.catchUpTime = scenario.Forever
	}
}
