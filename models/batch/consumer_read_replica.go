package batch

import (
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/kafka"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
	"github.com/kafkasim/kafkasim/sim/rng"
)

// A readReplicaLease records that a leader has redirected a consumer to a follower (KIP-392).
type readReplicaLease struct {
	follower    kafka.BrokerID    // NoBroker if the consumer fetches from the leader
	leaderEpoch kafka.LeaderEpoch // a new epoch ends the lease
	expiresAt   sim.Time
	// backsOffUntil is the time before which another redirect makes librdkafka wait for
	// fetch.error.backoff.ms (rd_kafka_fetch_preferred_replica_handle).
	backsOffUntil sim.Time
}

// librdkafkaMinLeaseInterval is the shortest time between two redirects without a backoff.
const librdkafkaMinLeaseInterval = time.Minute

// fetchSource returns the broker from which a consumer fetches a partition, or -1 if it knows no leader.
// The consumer leaves a follower that its metadata no longer lists (AbstractFetch.selectReadReplica).
// Only the leader resolves a position such as earliest.
func (m *memberState) fetchSource(o *ownedPartition) nodeID {
	l := &o.readReplica
	if l.follower > 0 && l.leaderEpoch == m.leaderEpochs[o.groupPartitionIndex] && o.fetchOffset >= 0 &&
		!m.java.conns[l.follower-1].isMissingFromMetadata {
		return nodeID(l.follower) - 1
	}
	return m.leaderByPartition[o.groupPartitionIndex]
}

// updateReadReplica applies one partition of a fetch response to the consumer's choice of replica, and
// reports whether the partition needs no further handling. After any error from a follower, the
// consumer returns to the leader and keeps its position (FetchCollector.handleInitializeErrors).
func (cl *clients) updateReadReplica(now sim.Time, i memberID, o *ownedPartition, p *partitionData) (isHandled bool) {
	if p.errorCode == fetchRedirected {
		cl.followRedirect(now, i, o, p)
		return true
	}
	if !p.isFollowerRead || p.errorCode != fetchOK || now >= o.readReplica.expiresAt {
		o.readReplica.follower = kafka.NoBroker
	}
	return p.isFollowerRead && (p.errorCode == fetchOutOfRange || p.errorCode == fetchDiverging)
}

// followRedirect starts a lease on the follower that a leader has named.
func (cl *clients) followRedirect(now sim.Time, i memberID, o *ownedPartition, p *partitionData) {
	m := &cl.cluster.consumers.members[i]
	l := &o.readReplica
	lease := m.config.ReadReplicaLease()
	age := time.Duration(0)
	// The consumer has been running for an unknown time before the scenario.
	if now <= sim.Time(prologueDuration) && lease > 0 && lease != scenario.Forever {
		random := rng.New(cl.seed, entityName("member/"+m.config.Name, m.indexInGroup), "read replica lease")
		age = random.UniformDuration(0, lease)
	}
	l.follower = p.leader
	l.leaderEpoch = p.leaderEpoch
	l.expiresAt = now.Add(lease - age)
	switch {
	case m.java.conns[p.leader-1].isMissingFromMetadata:
		cl.refreshMetadata(now, i, refreshMetadataNow)
		cl.delayFetch(now, m, o, m.config.Config.RetryBackoff)
	case !m.rules.SpacesReplicaChanges:
	case now < l.backsOffUntil:
		cl.delayFetch(now, m, o, m.config.Config.Librdkafka.FetchErrorBackoff)
	case now > sim.Time(prologueDuration):
		l.backsOffUntil = now.Add(librdkafkaMinLeaseInterval)
	}
}

// leaveFailedFollower sends a consumer back to the leaders after its fetch from broker b has failed
// (AbstractFetch.handleFetchFailure, rd_kafka_broker_fail). franz-go keeps retrying the follower until
// the lease expires (source.fetch and source.createReq in v1.22.2).
func (cl *clients) leaveFailedFollower(now sim.Time, m *memberState, b nodeID) {
	hasLeft := false
	for k := range m.ownedPartitions {
		l := &m.ownedPartitions[k].readReplica
		if l.follower == kafka.BrokerID(b+1) && (!m.rules.KeepsFailedFollower || now >= l.expiresAt) {
			l.follower = kafka.NoBroker
			hasLeft = true
		}
	}
	if hasLeft {
		cl.engine.Schedule(now, evConsumerFetchRetry, m.node, int64(b))
	}
}

// updateMemberRack moves a starting consumer with a client.rack to the rack of its pod, which differs
// from the usual one if the pod was created during a zone outage.
func (cl *clients) updateMemberRack(m *memberState) {
	zone := cl.cluster.consumers.scalerByGroup[m.groupIndex].deployment.ZoneOf(m.config.PodOfConsumer(m.indexInGroup))
	if zone == "" || m.config.Config.Rack == "" {
		return
	}
	region := cl.topology.nodes[m.node].region
	if i := slices.IndexFunc(region.Brokers, func(b scenario.Broker) bool { return b.Rack == zone }); i >= 0 {
		cl.net.rackIndexByNode[m.node] = cl.net.rackIndexByNode[region.brokerNode(i+1)]
	}
}

// readReplicaOf returns the ID of the follower from which a group fetches a partition, or 0.
func (c *cluster) readReplicaOf(group int, groupPartition groupPartitionID) int {
	owner := c.consumers.groups[group].ownerByPartition[groupPartition]
	if owner < 0 {
		return 0
	}
	m := &c.consumers.members[owner]
	at := m.ownedIndexByPartition[groupPartition]
	if at >= 0 && m.fetchSource(&m.ownedPartitions[at]) != m.leaderByPartition[groupPartition] {
		return int(m.ownedPartitions[at].readReplica.follower)
	}
	return 0
}

// noteEndlessFollowerRead sets a delivery delay without an end if, at the end of the run, a group still
// waits for a follower that is out of the ISR.
func (w *world) noteEndlessFollowerRead(read *GroupImpact, p kafka.PartitionID, groupPartition groupPartitionID) {
	c := &w.cluster
	now := w.engine.Now()
	follower := slices.Index(c.replicaAssignments[p], kafka.BrokerID(c.readReplicaOf(read.GroupIndex, groupPartition)))
	leader, hasLeader := c.leaderOf(p)
	if follower < 0 || !hasLeader || leader.leaderState.ISR.Committed.Has(kafka.ReplicaIndex(follower)) {
		return
	}
	position := c.processedOffset(&c.consumers.groups[read.GroupIndex], groupPartition)
	if position < leader.highWatermark {
		read.LongestDeliveryDelay = Interval{
			From: timeSinceScenarioStart(now) - c.recordAge(now, leader, position), To: scenario.Forever,
		}
	}
}
