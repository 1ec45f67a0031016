package batch

import (
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/kafka"
	"github.com/kafkasim/kafkasim/models/result/wait"
	"github.com/kafkasim/kafkasim/sim"
)

// This file measures what followers wait for before they leave an ISR, and until they rejoin it. It reads the delays
// that each fetcher keeps for the accounting of writes.

// slowFetchTimes holds the recent time that a fetcher has spent in each stage from stageLinkDelay to stageSlowFetch.
// Its history of delays does not distinguish them, because they are all replication to a write.
type slowFetchTimes [stageSlowFetch - stageLinkDelay + 1]time.Duration

func (t *slowFetchTimes) add(stage waitStage, length time.Duration) {
	const memory = 10 * time.Second
	t[stage-stageLinkDelay] += max(0, length)
	if t[stage-stageLinkDelay] > memory {
		for i := range t {
			t[i] /= 2
		}
	}
}

// longestStage returns the stage that has taken the most time.
func (t *slowFetchTimes) longestStage() waitStage {
	return stageLinkDelay + waitStage(slices.Index(t[:], slices.Max(t[:])))
}

// isOutOfSync reports whether a replica makes its partition under-replicated.
func isOutOfSync(s *kafka.PartitionState, r kafka.ReplicaIndex) bool {
	return !(s.ISR | s.AbsentReplicas | s.AddingReplicas).Has(r)
}

// explainsFollowersOf reports whether the run accounts for the followers of a partition.
func (c *cluster) explainsFollowersOf(now sim.Time, p kafka.PartitionID) bool {
	return !c.explainsOnlyStalls() && now >= sim.Time(prologueDuration) &&
		!c.topology.topics[c.topology.partitions[p].topicIndex].internal
}

// sampleFollowers charges the latest second of each under-replicated partition to its out-of-sync replicas.
func (c *cluster) sampleFollowers(now sim.Time) {
	second := int(now / sim.Time(time.Second))
	for p := range kafka.PartitionID(len(c.metrics.partitions)) {
		if !c.metrics.partitions[p].UnderReplicated || !c.explainsFollowersOf(now, p) {
			continue
		}
		s := &c.controlPlane.committedPartitionStates[p]
		during := period{now.Add(-time.Second), now}
		mix := &c.writes.mixes.OfTopic(c.topology.partitions[p].topicIndex).OutOfSync
		if seconds := secondsPerFollowerSample(mix); (second+int(p))%seconds == 0 {
			c.observeFollowers(mix, float64(seconds), p, ^s.ISR, during)
		}
		if t := &c.writes.partitions[p]; s.ISR.Len() == 1 && !c.metrics.partitions[p].Leaderless {
			if t.leaderAlone == nil {
				t.leaderAlone = new(wait.Mix)
			}
			c.observeFollowers(t.leaderAlone, 1, p, ^s.ISR, during)
		}
	}
}

// secondsPerFollowerSample returns how often each partition of a topic is sampled. The partitions take turns once a
// sample that represents many seconds is about 1 % of the topic's total.
func secondsPerFollowerSample(outOfSync *wait.Mix) int {
	const (
		denseSamples  = 3000
		sparseSeconds = 31 // a prime, so that the turns do not follow the placement of replicas
	)
	if outOfSync.Weight() < denseSamples {
		return 1
	}
	return sparseSeconds
}

// observeShrink records what the replicas that have just left a partition's ISR had been waiting for.
func (c *cluster) observeShrink(now sim.Time, p kafka.PartitionID, before *kafka.PartitionState) {
	if c.explainsFollowersOf(now, p) {
		during := period{max(0, now.Add(-c.topology.clusterOfPartition(p).Config.ReplicaLagTimeMax)), now}
		c.observeFollowers(&c.writes.mixes.OfTopic(c.topology.partitions[p].topicIndex).BeforeShrink, 1, p,
			before.ISR, during)
	}
}

// observeLeaderLoss records for how long and why a leader that loses its role had been the only in-sync replica.
func (c *cluster) observeLeaderLoss(now sim.Time, p kafka.PartitionID) {
	t := &c.writes.partitions[p]
	if t.leaderAlone == nil {
		return
	}
	w := t.leaderAlone.Divide(t.leaderAlone.Weight())
	o := wait.Observation{At: timeSinceScenarioStart(now), Weight: w.Seconds, Parts: w.Parts, Origin: w.Origin}
	c.writes.mixes.OfTopic(c.topology.partitions[p].topicIndex).BeforeLeaderLoss.Add(&o, nil)
	t.leaderAlone = nil
}

// observeFollowers divides a weight among the waits of those of the given replicas that are out of sync.
func (c *cluster) observeFollowers(
	mix *wait.Mix, weight float64, p kafka.PartitionID, replicas kafka.ReplicaSet, during period,
) {
	var buffer [8]*replica
	followers := buffer[:0]
	for i := range c.replicaAssignments[p] {
		if r := kafka.ReplicaIndex(i); replicas.Has(r) && isOutOfSync(&c.controlPlane.committedPartitionStates[p], r) {
			followers = append(followers, &c.replicas[c.topology.partitions[p].firstReplica+i])
		}
	}
	for _, follower := range followers {
		spans := c.followerSpans(follower, during)
		o := c.emptyObservation(during.to)
		o.Weight = weight / float64(len(followers))
		spans.addTo(&o.Parts, wait.Follower)
		mix.Add(o, func() {
			c.setBrokerOrigin(o, spans)
			o.Origin.Follower = c.topology.serverID(follower.broker)
			if leader, found := c.leaderOf(p); found {
				faultsOf(o).Replicas = c.net.faultOnLink(leader.broker, follower.broker, during)
			}
		})
	}
}

// followerSpans explains a period of a follower that ends now. The result is valid until another wait is explained.
func (c *cluster) followerSpans(follower *replica, during period) spanList {
	out := c.emptySpans()
	if stage := c.followerBlocker(follower); stage != stageNone {
		out.add(during.from, during.to, stage, follower.broker)
		return *out
	}
	thread := &c.net.fetchers[follower.fetcher]
	undelayed := stageFollowerFetch
	if follower.throttleFlags&throttledFollower != 0 { // Only a throttle leaves the fetcher of a lagging replica idle.
		undelayed = stageReplicaThrottle
	}
	c.net.tracePendingLoss(during.to, thread)
	thread.delays.spans.copyBetween(out, during.from, during.to, allStages, func(from, to sim.Time) {
		out.add(from, to, undelayed, follower.broker)
	})
	slow := thread.slowFetches.longestStage()
	for i := range *out {
		switch s := &(*out)[i]; s.stage { //nolint:exhaustive // the others are the same as for a write
		case stageSlowFetch, stageCatchUp:
			s.stage = slow
		case stageSilentFollower:
			s.stage = stageFollowerCutOff
		}
	}
	return *out
}

// followerBlocker returns what keeps a replica out of the ISR however fast it fetches, or stageNone.
func (c *cluster) followerBlocker(follower *replica) waitStage {
	b := follower.broker
	p := follower.partition
	leader, hasLeader := c.leaderOf(p)
	switch {
	case !c.isUpAndNotPaused(b) || c.net.brokers[b].wantsShutdown:
		return stageFollowerDown
	case !c.net.isServing(b):
		return c.unlessISRIsFrozen(p, stageFollowerDown)
	case hasLeader && !c.net.canReach(b, leader.broker), follower.role == roleLeader:
		return stageFollowerCutOff
	case !hasLeader || !c.isRunning(leader.broker):
		return c.leaderlessStage(p)
	case c.controlPlane.brokerRegistrations[b].fenced:
		return c.unlessISRIsFrozen(p, stageFollowerCutOff)
	case follower.fetcher < 0:
		return stageFollowerFetch
	}
	return c.unlessISRIsFrozen(p, stageNone)
}
