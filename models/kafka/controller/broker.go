package controller

import (
	"time"

	"github.com/kafkasim/kafkasim/models/kafka"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
)

// Activate makes a controller active at time now (ClusterControlManager.activate). Every unfenced
// broker gets a full session starting now. The previous controller's heartbeat state is lost: a
// fenced broker has no session and may register immediately (in 4.0 it gets a session too),
// reported offsets are unknown, and a controlled shutdown in progress starts over. Activate writes
// no records.
func (c *Controller) Activate(now sim.Time) {
	for i := range c.brokers {
		broker := &c.brokers[i]
		broker.MetadataOffset = -1
		broker.controlledShutdownOffset = -1
		broker.HasSession = !broker.Fenced || c.config.Version == scenario.V40
		broker.LastContact = now
	}
}

// RegisterRequest asks for the registration of a new incarnation of a broker.
type RegisterRequest struct {
	Broker kafka.BrokerID
	// Incarnation distinguishes this process from the broker's earlier processes
	// (BrokerLifecycleManager.incarnationId).
	Incarnation int32
	// CleanShutdown is true if the broker found the .kafka_cleanshutdown file, and PreviousEpoch is
	// the epoch stored in that file. The shutdown counts as clean only if PreviousEpoch also
	// matches the epoch known to the controller.
	CleanShutdown bool
	PreviousEpoch kafka.BrokerEpoch
	// HasEmptyLogDirectory is true if the disk was replaced, so the log directory is new and has a new
	// id. The broker cannot lead any of its earlier partitions until AssignDirectory reports the
	// new location of its replicas.
	HasEmptyLogDirectory bool
}

// RegisterResult is the response to a RegisterRequest.
type RegisterResult struct {
	Epoch    kafka.BrokerEpoch // broker epoch of the new incarnation; 0 if rejected
	Rejected bool              // true for DUPLICATE_BROKER_REGISTRATION; the broker retries after HeartbeatRetryDelay
}

// Register registers a new incarnation of a broker in the fenced state
// (ClusterControlManager.registerBroker). The request is rejected while the session of the old
// epoch is valid, even after a clean shutdown and whether or not the broker is fenced
// (KAFKA-17793). In Kafka 3.x, fencing ends the session. The old incarnation is removed from all
// ISRs, which moves its leaderships unless it was already fenced. With ELR, a broker without proof
// of a clean shutdown is also removed from the ELRs
// (ReplicationControlManager.handleBrokerShutdown).
//
// A process that registers again because it never received the first response keeps its
// registration and epoch.
func (c *Controller) Register(
	now sim.Time,
	request RegisterRequest,
	out []kafka.MetadataChange,
) (RegisterResult, []kafka.MetadataChange) {
	b := request.Broker
	broker := c.broker(request.Broker)
	if request.Incarnation == broker.incarnation {
		return RegisterResult{Epoch: broker.Epoch}, out
	}
	hasSession := broker.HasSession && !(broker.Fenced && c.config.Version.IsKafka3())
	if hasSession && !c.isSessionExpired(broker.LastContact, now) {
		return RegisterResult{Rejected: true}, out
	}
	// The broker epoch is the next metadata offset (QuorumController.registerBroker).
	epoch := kafka.BrokerEpoch(c.lastMetadataOffset + 1)
	overrides := noOverrides()
	if clean := request.CleanShutdown && request.PreviousEpoch == broker.Epoch; c.config.ELREnabled && !clean {
		overrides.uncleanShutdownBroker = b
		out = c.removeFromISRs(b, overrides, out)
		out = c.removeFromELRs(b, overrides, out)
	} else {
		overrides.brokerToRemove = b
		out = c.removeFromISRs(b, overrides, out)
	}
	broker.BrokerState = BrokerState{Epoch: epoch, Fenced: true}
	broker.incarnation = request.Incarnation
	broker.controlledShutdownOffset = -1
	broker.hasEmptyDirectory = broker.hasEmptyDirectory || request.HasEmptyLogDirectory
	out = c.appendBrokerRecord(kafka.BrokerRegistered, b, out)
	broker.registerOffset = c.lastMetadataOffset
	return RegisterResult{Epoch: epoch}, out
}

// AssignDirectory assigns the replicas of a broker that registered with an empty log directory to
// that directory (ReplicationControlManager.handleAssignReplicasToDirs). A broker sends this
// request after it first applies the metadata log, which happens before it asks to be unfenced
// (core/.../server/BrokerServer.scala). A replica that becomes eligible is not elected until the
// next change to its partition. AssignDirectory returns false if epoch is not the broker's current
// epoch.
func (c *Controller) AssignDirectory(
	b kafka.BrokerID,
	epoch kafka.BrokerEpoch,
	out []kafka.MetadataChange,
) (bool, []kafka.MetadataChange) {
	broker := c.broker(b)
	if broker.Epoch != epoch {
		return false, out
	}
	if !broker.hasEmptyDirectory {
		return true, out
	}
	for _, replica := range c.hostedReplicas[b-1] {
		p := replica.partition
		if c.partitions[p].AbsentReplicas.Has(replica.index) {
			continue
		}
		change := c.newPartitionChange(p, electOnline, noOverrides())
		next, kind := c.applyChange(p, &change)
		if next == c.partitions[p] {
			next.PartitionEpoch++ // Assigning a directory bumps the partition epoch even if nothing else changes.
		}
		c.storePartition(p, next)
		out = c.appendMetadataRecord(kafka.MetadataChange{
			Kind: kafka.PartitionChanged, Election: kind, Partition: p, State: next,
		}, out)
	}
	broker.hasEmptyDirectory = false
	return true, out
}

// HeartbeatRequest is what a broker sends every 2 s
// (broker.heartbeat.interval.ms).
type HeartbeatRequest struct {
	Broker         kafka.BrokerID
	Epoch          kafka.BrokerEpoch
	MetadataOffset int64 // offset of the last metadata record that the broker has applied
	WantFence      bool  // the broker asks to be fenced because it is not ready to serve
	WantShutdown   bool
}

// HeartbeatResult is the response to a HeartbeatRequest.
type HeartbeatResult struct {
	Fenced               bool
	CaughtUp             bool // the broker has applied its own registration record
	InControlledShutdown bool
	ShouldShutdown       bool // the broker may exit
	// true for STALE_BROKER_EPOCH: an old broker process sent the heartbeat; all other fields are unset
	StaleEpoch bool
}

// controlState is Kafka's BrokerControlState.
type controlState uint8

const (
	stateFenced controlState = iota + 1
	stateUnfenced
	stateControlledShutdown
	stateShutdownNow
)

// Heartbeat handles a broker heartbeat. It renews the session, and may unfence the broker, fence
// it, begin its controlled shutdown or allow it to exit
// (ReplicationControlManager.processBrokerHeartbeat).
func (c *Controller) Heartbeat(
	now sim.Time,
	request HeartbeatRequest,
	out []kafka.MetadataChange,
) (HeartbeatResult, []kafka.MetadataChange) {
	b := request.Broker
	broker := c.broker(request.Broker)
	if request.Epoch != broker.Epoch {
		return HeartbeatResult{StaleEpoch: true}, out
	}
	broker.LastContact = now
	broker.HasSession = true
	caughtUp := request.MetadataOffset >= broker.registerOffset
	current := broker.controlState()
	next := c.nextControlState(current, broker, request)
	broker.MetadataOffset = request.MetadataOffset
	if next != current {
		switch next {
		case stateFenced, stateShutdownNow:
			out = c.fence(b, out)
		case stateUnfenced:
			out = c.unfence(b, out)
		case stateControlledShutdown:
			out = c.beginControlledShutdown(b, out)
		}
	}
	return HeartbeatResult{
		Fenced:               next == stateFenced || next == stateShutdownNow,
		CaughtUp:             caughtUp,
		InControlledShutdown: next == stateControlledShutdown,
		ShouldShutdown:       next == stateShutdownNow,
	}, out
}

// controlState returns the broker's current lifecycle state.
func (b *brokerRecord) controlState() controlState {
	switch {
	case b.controlledShutdownOffset >= 0:
		return stateControlledShutdown
	case b.Fenced:
		return stateFenced
	default:
		return stateUnfenced
	}
}

// nextControlState returns the broker's state after a heartbeat
// (BrokerHeartbeatManager.calculateNextBrokerState).
func (c *Controller) nextControlState(
	current controlState,
	broker *brokerRecord,
	request HeartbeatRequest,
) controlState {
	hasLeaders := broker.leaderCount > 0
	switch current {
	case stateFenced:
		switch {
		case request.WantShutdown:
			return stateShutdownNow
		case !request.WantFence && request.MetadataOffset >= broker.registerOffset:
			return stateUnfenced
		}
		return stateFenced
	case stateUnfenced:
		switch {
		case request.WantShutdown && (request.WantFence || !hasLeaders):
			return stateShutdownNow
		case request.WantFence:
			return stateFenced
		case request.WantShutdown:
			return stateControlledShutdown
		}
		return stateUnfenced
	case stateControlledShutdown:
		if hasLeaders || !c.isAppliedByAllBrokers(broker.controlledShutdownOffset) {
			return stateControlledShutdown
		}
		return stateShutdownNow
	case stateShutdownNow: // This state is transient, so it is never a broker's current state.
	}
	return stateShutdownNow
}

// isAppliedByAllBrokers reports whether every active broker has reported applying the metadata log
// up to offset. It returns true if no broker is active (BrokerHeartbeatManager.lowestActiveOffset).
func (c *Controller) isAppliedByAllBrokers(offset int64) bool {
	for i := range c.brokers {
		broker := &c.brokers[i]
		// Test controlledShutdownOffset rather than InControlledShutdown, because Kafka's heartbeat
		// manager keeps its own set of active brokers. After a controller failover, that set
		// includes brokers whose registration is still in controlled shutdown.
		if !broker.Fenced && broker.controlledShutdownOffset < 0 && broker.MetadataOffset < offset {
			return false
		}
	}
	return true
}

// fence removes b from all ISRs, moves its leaderships and then fences it (handleBrokerFenced). It
// writes no record for a broker that is already fenced, since that record would change nothing.
func (c *Controller) fence(b kafka.BrokerID, out []kafka.MetadataChange) []kafka.MetadataChange {
	broker := c.broker(b)
	broker.controlledShutdownOffset = -1
	if broker.Fenced {
		return out
	}
	overrides := noOverrides()
	overrides.brokerToRemove = b
	out = c.removeFromISRs(b, overrides, out)
	broker.Fenced = true
	return c.appendBrokerRecord(kafka.BrokerFenced, b, out)
}

// unfence makes b eligible and attempts an election for every leaderless partition. Partitions that
// have a leader are not touched (handleBrokerUnfenced).
func (c *Controller) unfence(b kafka.BrokerID, out []kafka.MetadataChange) []kafka.MetadataChange {
	broker := c.broker(b)
	out = c.appendBrokerRecord(kafka.BrokerUnfenced, b, out)
	broker.Fenced = false
	overrides := noOverrides()
	overrides.brokerToAdd = b
	for p, ok := c.leaderlessPartitions.firstAtOrAfter(0); ok; p, ok = c.leaderlessPartitions.firstAtOrAfter(p + 1) {
		out = c.updateLeaderAndISR(p, overrides, out)
	}
	return out
}

// beginControlledShutdown removes b from all ISRs and moves its leaderships
// (handleBrokerInControlledShutdown). The broker may not exit until the other brokers have applied
// the last record of this batch.
func (c *Controller) beginControlledShutdown(b kafka.BrokerID, out []kafka.MetadataChange) []kafka.MetadataChange {
	broker := c.broker(b)
	if !broker.InControlledShutdown {
		out = c.appendBrokerRecord(kafka.BrokerInControlledShutdown, b, out)
		broker.InControlledShutdown = true
	}
	overrides := noOverrides()
	overrides.brokerToRemove = b
	out = c.removeFromISRs(b, overrides, out)
	broker.controlledShutdownOffset = c.lastMetadataOffset
	return out
}

// FenceOneStaleBroker fences the lowest-numbered broker whose session has expired and returns its id, or
// NoBroker if there is none (maybeFenceOneStaleBroker). Call it at the times that
// NextStaleBrokerCheck returns. Kafka iterates over a hash map and spends a
// separate pass on each expired session of a fenced broker or an obsolete epoch; this method drops
// such sessions as it scans.
func (c *Controller) FenceOneStaleBroker(
	now sim.Time,
	out []kafka.MetadataChange,
) (kafka.BrokerID, []kafka.MetadataChange) {
	for i := range c.brokers {
		broker := &c.brokers[i]
		if !broker.HasSession || !c.isSessionExpired(broker.LastContact, now) {
			continue
		}
		broker.HasSession = false
		if !broker.Fenced {
			return kafka.BrokerID(i + 1), c.fence(kafka.BrokerID(i+1), out)
		}
	}
	return kafka.NoBroker, out
}

// NextStaleBrokerCheck returns when the controller next calls FenceOneStaleBroker, given whether it has
// just fenced a broker. Kafka 4 checks periodically. Kafka 3.x checks at the moment when the oldest
// session of an unfenced broker expires (BrokerHeartbeatManager.nextCheckTimeNs).
func (c *Controller) NextStaleBrokerCheck(now sim.Time, hasJustFenced bool) sim.Time {
	switch {
	case c.config.Version.IsKafka3():
		oldestContact := now
		for i := range c.brokers {
			if broker := &c.brokers[i]; broker.HasSession && !broker.Fenced {
				oldestContact = min(oldestContact, broker.LastContact)
			}
		}
		return max(now, oldestContact.Add(c.config.SessionTimeout+time.Nanosecond))
	case hasJustFenced:
		return now.Add(PeriodicTaskRepeatDelay)
	}
	return now.Add(StaleBrokerCheckPeriod(c.config.SessionTimeout))
}

// isSessionExpired reports whether a session last renewed at contact has expired by now
// (BrokerHeartbeatTracker.isExpired).
func (c *Controller) isSessionExpired(contact, now sim.Time) bool {
	return contact.Add(c.config.SessionTimeout) < now
}
