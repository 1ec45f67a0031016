// Package controller implements the decisions of a cluster's controllers: partition leadership, ISR
// membership, broker fencing, and which controller is active.
package controller

import (
	"fmt"
	"time"

	"github.com/kafkasim/kafkasim/models/kafka"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
)

// Periods of the active controller's periodic tasks. Each task first runs one period after the
// controller becomes active (PeriodicTaskControlManager).
const (
	// PeriodicTaskRepeatDelay is the short delay before a periodic controller task runs again when it may
	// have work left, because it just fenced a broker or reached the election limit
	// (PeriodicTask.DEFAULT_IMMEDIATE_PERIOD_NS).
	PeriodicTaskRepeatDelay = 10 * time.Millisecond
	// maxElectionsPerTask limits the elections in one run of an election task
	// (ReplicationControlManager.MAX_ELECTIONS_PER_IMBALANCE).
	maxElectionsPerTask = 1000
)

// StaleBrokerCheckPeriod returns the interval at which the active controller checks for expired
// broker sessions: an eighth of broker.session.timeout.ms, but at least 1 ms
// (QuorumController.maybeFenceStaleBrokerPeriodNs). After a check that fenced a broker, the next
// check follows PeriodicTaskRepeatDelay later. Kafka 3.x does not wait for a periodic check.
func StaleBrokerCheckPeriod(session time.Duration) time.Duration {
	return max(time.Millisecond, session/8)
}

// LatestFencing returns the longest time from a broker's last heartbeat until the active controller fences it.
func LatestFencing(session time.Duration) time.Duration {
	return session + StaleBrokerCheckPeriod(session)
}

// Config holds the startup settings of a controller.
type Config struct {
	SessionTimeout time.Duration // broker.session.timeout.ms; must be positive
	// whether eligible leader replicas are enabled (eligible.leader.replicas.version = 1)
	ELREnabled bool
	Version    scenario.Version // Kafka version whose controller behaviour is modelled
}

// PartitionInfo describes a partition at creation.
type PartitionInfo struct {
	// brokers assigned to the partition, preferred leader first; holds 1 to MaxReplicas entries
	Replicas           []kafka.BrokerID
	AbsentReplicaCount int  // number of trailing Replicas that do not exist until Reassign adds them
	MinInsyncReplicas  int  // min.insync.replicas of its topic, at least 1
	UncleanElection    bool // unclean.leader.election.enable of its topic
}

// BrokerState holds a broker's registration and its heartbeat state on the active controller.
type BrokerState struct {
	Epoch                kafka.BrokerEpoch
	Fenced               bool
	InControlledShutdown bool     // true from the start of a controlled shutdown until the broker registers again
	HasSession           bool     // the broker has a heartbeat session in this epoch, possibly expired
	LastContact          sim.Time // time of the last heartbeat; valid only if HasSession
	// metadata offset reported in the last heartbeat; -1 if none has arrived since the registration changed
	MetadataOffset int64
}

// brokerRecord extends BrokerState with fields that are private to the controller.
type brokerRecord struct {
	BrokerState
	incarnation    int32 // id of the broker process; 0 for the initial process
	registerOffset int64 // metadata offset of the broker's registration record
	// metadata offset that active brokers must reach before this broker may exit; -1 unless in controlled shutdown
	controlledShutdownOffset int64
	leaderCount              int32 // number of partitions that the broker leads
	// the disk was replaced, and the replicas are not yet assigned to the new log directory
	hasEmptyDirectory bool
}

// isActive reports whether the broker may be a leader or an ISR member
// (ClusterControlManager.isActive).
func (b *brokerRecord) isActive() bool { return !b.Fenced && !b.InControlledShutdown }

// hostedReplica identifies one replica hosted by a broker.
type hostedReplica struct {
	partition kafka.PartitionID
	index     kafka.ReplicaIndex
}

// partitionSettings are the settings of a partition's topic.
type partitionSettings struct {
	minInsyncReplicas int
	uncleanElection   bool
}

// A Controller models Kafka's active controller, following ReplicationControlManager,
// ClusterControlManager and BrokerHeartbeatManager. It holds the state of the metadata log and the
// in-memory heartbeat state. There is only one log, so a failover is a call to Activate rather than
// a new Controller. The caller must not call a Controller while no controller is active.
//
// Methods that handle an input append the metadata records they write to a slice owned by the
// caller, and return that slice. The records of one call form an atomic batch.
type Controller struct {
	config               Config
	lastMetadataOffset   int64 // offset of the last metadata record
	brokers              []brokerRecord
	partitions           []kafka.PartitionState
	settingsByPartition  []partitionSettings
	leaderlessPartitions partitionSet
	imbalancedPartitions partitionSet // partitions not led by their preferred replica

	assignments    [][]kafka.BrokerID // brokers assigned to each partition; immutable
	hostedReplicas [][]hostedReplica  // replicas hosted by each broker; immutable
	// replica order of each reassigned partition; nil until the first reassignment
	replicaOrders [][]kafka.ReplicaIndex
}

// New returns the controller of a healthy cluster at time 0: brokers
// 1..n are registered and unfenced, each partition has all its replicas in sync
// and is led by the first, at leader epoch 0. It keeps the slices of replicas.
// It panics if an assignment names a broker twice or one that does not exist.
func New(config Config, brokers int, partitions []PartitionInfo) *Controller {
	if config.SessionTimeout <= 0 {
		panic(fmt.Sprintf("controller: session timeout %s", config.SessionTimeout))
	}
	c := &Controller{
		config:               config,
		lastMetadataOffset:   int64(2*brokers + len(partitions)),
		brokers:              make([]brokerRecord, brokers),
		partitions:           make([]kafka.PartitionState, len(partitions)),
		settingsByPartition:  make([]partitionSettings, len(partitions)),
		leaderlessPartitions: newPartitionSet(len(partitions)),
		imbalancedPartitions: newPartitionSet(len(partitions)),
		assignments:          make([][]kafka.BrokerID, len(partitions)),
		hostedReplicas:       make([][]hostedReplica, brokers),
	}
	for i := range c.brokers {
		c.brokers[i] = brokerRecord{
			Epoch: kafka.BrokerEpoch(i + 1), HasSession: true, MetadataOffset: c.lastMetadataOffset,
			registerOffset:           int64(i + 1),
			controlledShutdownOffset: -1,
		}
	}
	for i := range partitions {
		c.createPartition(kafka.PartitionID(i), &partitions[i])
	}
	return c
}

// createPartition adds partition p with all replicas in sync and the first one as leader.
func (c *Controller) createPartition(p kafka.PartitionID, info *PartitionInfo) {
	n := len(info.Replicas)
	if n == 0 || n > kafka.MaxReplicas || info.MinInsyncReplicas < 1 {
		panic(fmt.Sprintf("controller: partition %d with %d replicas and min.insync.replicas %d",
			p, n, info.MinInsyncReplicas))
	}
	for i, b := range info.Replicas {
		if b < 1 || int(b) > len(c.brokers) {
			panic(fmt.Sprintf("controller: partition %d on broker %d of %d", p, b, len(c.brokers)))
		}
		for _, other := range info.Replicas[:i] {
			if other == b {
				panic(fmt.Sprintf("controller: partition %d twice on broker %d", p, b))
			}
		}
		c.hostedReplicas[b-1] = append(c.hostedReplicas[b-1], hostedReplica{p, kafka.ReplicaIndex(i)})
	}
	c.assignments[p] = info.Replicas
	c.settingsByPartition[p] = partitionSettings{info.MinInsyncReplicas, info.UncleanElection}
	c.partitions[p] = kafka.PartitionState{
		LastKnownLeader: kafka.NoReplica, ISR: kafka.AllReplicas(n - info.AbsentReplicaCount),
	}
	c.partitions[p].AbsentReplicas = kafka.AllReplicas(n) &^ c.partitions[p].ISR
	c.broker(info.Replicas[0]).leaderCount++
}

// Partition returns the state of p.
func (c *Controller) Partition(p kafka.PartitionID) kafka.PartitionState { return c.partitions[p] }

// Broker returns the state of b.
func (c *Controller) Broker(b kafka.BrokerID) BrokerState { return c.broker(b).BrokerState }

// MetadataOffset is the offset of the last record in the metadata log. A broker
// that has applied every change so far reports it in its heartbeats.
func (c *Controller) MetadataOffset() int64 { return c.lastMetadataOffset }

// EffectiveMinISR returns min.insync.replicas of p's topic, capped at its replication factor
// (getTopicEffectiveMinIsr; KAFKA-15583).
func (c *Controller) EffectiveMinISR(p kafka.PartitionID) int {
	return scenario.EffectiveMinISR(c.settingsByPartition[p].minInsyncReplicas,
		len(c.assignments[p])-c.partitions[p].AbsentReplicas.Len())
}

// broker returns the record of b.
func (c *Controller) broker(b kafka.BrokerID) *brokerRecord {
	if b < 1 || int(b) > len(c.brokers) {
		panic(fmt.Sprintf("controller: broker %d of %d", b, len(c.brokers)))
	}
	return &c.brokers[b-1]
}

// appendMetadataRecord writes one record to the metadata log.
func (c *Controller) appendMetadataRecord(
	change kafka.MetadataChange,
	out []kafka.MetadataChange,
) []kafka.MetadataChange {
	c.lastMetadataOffset++
	return append(out, change)
}

// appendBrokerRecord writes a metadata record about broker b and resets the metadata offset that b
// last reported. Kafka's heartbeat manager also resets the offset when it replays such a record,
// because it has already set the fencing state (BrokerHeartbeatManager.register). The broker's next
// heartbeat restores the offset. Until then, a controlled shutdown of another broker has to wait.
func (c *Controller) appendBrokerRecord(
	kind kafka.MetadataChangeKind,
	b kafka.BrokerID,
	out []kafka.MetadataChange,
) []kafka.MetadataChange {
	broker := c.broker(b)
	broker.MetadataOffset = -1
	return c.appendMetadataRecord(kafka.MetadataChange{Kind: kind, Broker: b, Epoch: broker.Epoch}, out)
}

// updatePartition applies change to p and writes a record if the state changed.
func (c *Controller) updatePartition(
	p kafka.PartitionID,
	change *partitionChange,
	out []kafka.MetadataChange,
) []kafka.MetadataChange {
	old := c.partitions[p]
	next, kind := c.applyChange(p, change)
	if next == old {
		return out
	}
	c.storePartition(p, next)
	return c.appendMetadataRecord(kafka.MetadataChange{
		Kind: kafka.PartitionChanged, Election: kind, Partition: p, State: next,
	}, out)
}

// storePartition stores the new state of p. It also updates the brokers' leader counts and the sets
// of leaderless and imbalanced partitions.
func (c *Controller) storePartition(p kafka.PartitionID, next kafka.PartitionState) {
	old := c.partitions[p]
	c.partitions[p] = next
	if old.Leader == next.Leader {
		return
	}
	if old.Leader != kafka.NoReplica {
		c.broker(c.assignments[p][old.Leader]).leaderCount--
	}
	if next.Leader != kafka.NoReplica {
		c.broker(c.assignments[p][next.Leader]).leaderCount++
	}
	c.leaderlessPartitions.setMembership(p, next.Leader == kafka.NoReplica)
	c.imbalancedPartitions.setMembership(p, next.Leader != c.PreferredReplica(p))
}

// brokerStateOverrides names the brokers whose state is about to change. A partition update treats
// them as if the change had already happened. Unused fields are NoBroker.
type brokerStateOverrides struct {
	brokerToRemove        kafka.BrokerID // broker that leaves the ISR and loses leadership
	brokerToAdd           kafka.BrokerID // broker that is treated as unfenced
	uncleanShutdownBroker kafka.BrokerID // broker that leaves the ISR and ELR and loses leadership
}

// noOverrides returns a brokerStateOverrides in which every field is NoBroker.
func noOverrides() brokerStateOverrides {
	return brokerStateOverrides{kafka.NoBroker, kafka.NoBroker, kafka.NoBroker}
}

// newPartitionChange returns a proposed change to partition p. The change keeps the current ISR,
// except for the brokers that overrides removes.
func (c *Controller) newPartitionChange(
	p kafka.PartitionID,
	mode electionMode,
	overrides brokerStateOverrides,
) partitionChange {
	state := &c.partitions[p]
	change := partitionChange{
		targetISR:                state.ISR,
		recovering:               state.Recovering,
		minISR:                   c.EffectiveMinISR(p),
		mode:                     mode,
		replicaOrder:             c.replicaOrder(p),
		elrEnabled:               c.config.ELREnabled,
		allowDeadLastKnownLeader: c.config.Version == scenario.V40,
	}
	for i, b := range c.assignments[p] {
		replica := kafka.ReplicaIndex(i)
		broker := c.broker(b)
		switch {
		case b == overrides.brokerToRemove:
			change.targetISR = change.targetISR.Without(replica)
		case b == overrides.uncleanShutdownBroker:
			change.targetISR = change.targetISR.Without(replica)
			change.uncleanShutdownReplicas = change.uncleanShutdownReplicas.With(replica)
		case broker.hasEmptyDirectory || state.AbsentReplicas.Has(replica):
		case b == overrides.brokerToAdd || broker.isActive():
			change.acceptableLeaders = change.acceptableLeaders.With(replica)
		}
	}
	return change
}

// updateLeaderAndISR recomputes the leader and ISR of p when a broker is removed or becomes
// available (generateLeaderAndIsrUpdates). It honours the topic's unclean election setting
// immediately.
func (c *Controller) updateLeaderAndISR(
	p kafka.PartitionID,
	overrides brokerStateOverrides,
	out []kafka.MetadataChange,
) []kafka.MetadataChange {
	mode := electOnline
	if c.settingsByPartition[p].uncleanElection {
		mode = electUnclean
	}
	change := c.newPartitionChange(p, mode, overrides)
	return c.updatePartition(p, &change, out)
}

// removeFromISRs updates every partition that has b in its ISR.
func (c *Controller) removeFromISRs(
	b kafka.BrokerID,
	overrides brokerStateOverrides,
	out []kafka.MetadataChange,
) []kafka.MetadataChange {
	for _, replica := range c.hostedReplicas[b-1] {
		if c.partitions[replica.partition].ISR.Has(replica.index) {
			out = c.updateLeaderAndISR(replica.partition, overrides, out)
		}
	}
	return out
}

// removeFromELRs updates every partition that has b in its ELR.
func (c *Controller) removeFromELRs(
	b kafka.BrokerID,
	overrides brokerStateOverrides,
	out []kafka.MetadataChange,
) []kafka.MetadataChange {
	for _, replica := range c.hostedReplicas[b-1] {
		if c.partitions[replica.partition].ELR.Has(replica.index) {
			out = c.updateLeaderAndISR(replica.partition, overrides, out)
		}
	}
	return out
}
