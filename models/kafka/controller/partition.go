package controller

import (
	"fmt"

	"github.com/kafkasim/kafkasim/models/kafka"
)

// AlterRequest is a leader's AlterPartition request to change the ISR of one partition.
type AlterRequest struct {
	Broker         kafka.BrokerID
	BrokerEpoch    kafka.BrokerEpoch
	Partition      kafka.PartitionID
	LeaderEpoch    kafka.LeaderEpoch
	PartitionEpoch kafka.PartitionEpoch
	NewISR         kafka.ReplicaSet
	// MemberEpochs holds the broker epochs of the members of NewISR as known to the leader, by
	// replica index. NoBrokerEpoch or a nil slice skips the check.
	MemberEpochs []kafka.BrokerEpoch
	Recovering   bool // the leader is still recovering from an unclean election
}

// AlterError is the Kafka error code of an AlterPartition response.
type AlterError uint8

// Outcomes of AlterPartition. After a stale-epoch error the leader waits for newer metadata, after
// AlterIneligibleReplica it reverts to the committed ISR, and after other errors it retries
// (core/.../cluster/Partition.scala, handleAlterPartitionError).
const (
	AlterOK                      AlterError = iota + 1
	AlterStaleBrokerEpoch                   // STALE_BROKER_EPOCH, for the whole request
	AlterUnknownTopicOrPartition            // UNKNOWN_TOPIC_OR_PARTITION
	AlterNotController                      // NOT_CONTROLLER: the request has newer epochs than this controller
	AlterFencedLeaderEpoch                  // FENCED_LEADER_EPOCH: an older leader epoch
	AlterInvalidRequest                     // INVALID_REQUEST: not the leader, or an impossible ISR
	AlterInvalidUpdateVersion               // INVALID_UPDATE_VERSION: an older partition epoch
	AlterIneligibleReplica                  // INELIGIBLE_REPLICA: a member is fenced, shutting down or another incarnation
	AlterNewLeaderElected                   // NEW_LEADER_ELECTED: the change was applied and the leader changed
)

// String returns Kafka's name for the error.
func (e AlterError) String() string {
	switch e {
	case AlterOK:
		return "NONE"
	case AlterStaleBrokerEpoch:
		return "STALE_BROKER_EPOCH"
	case AlterUnknownTopicOrPartition:
		return "UNKNOWN_TOPIC_OR_PARTITION"
	case AlterNotController:
		return "NOT_CONTROLLER"
	case AlterFencedLeaderEpoch:
		return "FENCED_LEADER_EPOCH"
	case AlterInvalidRequest:
		return "INVALID_REQUEST"
	case AlterInvalidUpdateVersion:
		return "INVALID_UPDATE_VERSION"
	case AlterIneligibleReplica:
		return "INELIGIBLE_REPLICA"
	case AlterNewLeaderElected:
		return "NEW_LEADER_ELECTED"
	default:
		return fmt.Sprintf("AlterError(%d)", uint8(e))
	}
}

// AlterResult is the response to an AlterRequest.
type AlterResult struct {
	Error AlterError
	State kafka.PartitionState // partition state after the request; valid only with AlterOK
}

// AlterPartition validates a leader's request and sets the requested ISR
// (ReplicationControlManager.alterPartition). A request that changes nothing succeeds without
// writing a record. If the ISR drops below min ISR, the ELR rules apply to the removed replicas.
func (c *Controller) AlterPartition(request AlterRequest, out []kafka.Change) (AlterResult, []kafka.Change) {
	if err := c.validateAlter(&request); err != AlterOK {
		return AlterResult{Error: err}, out
	}
	p := request.Partition
	mode := electOnline
	if c.settings[p].uncleanElection {
		mode = electUnclean
	}
	change := c.newPartitionChange(p, mode, noOverrides())
	change.targetISR = request.NewISR
	change.recovering = request.Recovering
	epoch := c.partitions[p].LeaderEpoch
	out = c.updatePartition(p, &change, out)
	if c.partitions[p].LeaderEpoch != epoch { // a leader that keeps leadership also ignores a response with a newer leader epoch
		return AlterResult{Error: AlterNewLeaderElected}, out
	}
	return AlterResult{Error: AlterOK, State: c.partitions[p]}, out
}

// validateAlter performs Kafka's checkBrokerEpoch and validateAlterPartitionData checks, in the
// same order as Kafka.
func (c *Controller) validateAlter(request *AlterRequest) AlterError {
	if request.Broker < 1 || int(request.Broker) > len(c.brokers) ||
		c.broker(request.Broker).Epoch != request.BrokerEpoch {
		return AlterStaleBrokerEpoch
	}
	if request.Partition < 0 || int(request.Partition) >= len(c.partitions) {
		return AlterUnknownTopicOrPartition
	}
	state := &c.partitions[request.Partition]
	replicas := c.assignments[request.Partition]
	isr := request.NewISR
	switch {
	case request.LeaderEpoch > state.LeaderEpoch || request.PartitionEpoch > state.PartitionEpoch:
		return AlterNotController
	case request.LeaderEpoch < state.LeaderEpoch:
		return AlterFencedLeaderEpoch
	case state.Leader == kafka.NoReplica || replicas[state.Leader] != request.Broker:
		return AlterInvalidRequest
	case request.PartitionEpoch < state.PartitionEpoch:
		return AlterInvalidUpdateVersion
	case isr&^kafka.AllReplicas(len(replicas)) != 0 || isr&state.Absent != 0 || !isr.Has(state.Leader):
		return AlterInvalidRequest
	case request.Recovering && (isr.Len() > 1 || !state.Recovering):
		return AlterInvalidRequest
	case !c.isEligibleISR(request):
		return AlterIneligibleReplica
	default:
		return AlterOK
	}
}

// isEligibleISR reports whether every member of the requested ISR is unfenced, is not shutting
// down, and has the broker epoch that the leader expects (ineligibleReplicasForIsr).
func (c *Controller) isEligibleISR(request *AlterRequest) bool {
	for i, b := range c.assignments[request.Partition] {
		if !request.NewISR.Has(kafka.ReplicaIndex(i)) {
			continue
		}
		broker := c.broker(b)
		if !broker.isActive() {
			return false
		}
		if i < len(request.MemberEpochs) {
			if epoch := request.MemberEpochs[i]; epoch != kafka.NoBrokerEpoch && epoch != broker.Epoch {
				return false
			}
		}
	}
	return true
}

// ElectPreferred moves leadership back to the preferred replica wherever that replica is eligible,
// for at most 1000 partitions per call and without an imbalance threshold
// (maybeBalancePartitionLeaders). This is the auto.leader.rebalance.enable task, which runs every
// leader.imbalance.check.interval.seconds. It returns true if it should run again after
// TaskRepeatDelay.
func (c *Controller) ElectPreferred(out []kafka.Change) (bool, []kafka.Change) {
	before := len(out)
	for p, ok := c.imbalanced.next(0); ok; p, ok = c.imbalanced.next(p + 1) {
		if len(out)-before >= maxElectionsPerTask {
			break
		}
		change := c.newPartitionChange(p, electPreferred, noOverrides())
		out = c.updatePartition(p, &change, out)
	}
	return len(out)-before >= maxElectionsPerTask, out
}

// ElectUnclean elects leaders for leaderless partitions whose topic allows unclean elections, at
// most 1000 per call (maybeElectUncleanLeaders). The task runs every
// unclean.leader.election.interval.ms and picks up topics that enabled the setting later. It
// returns true if it should run again after TaskRepeatDelay.
func (c *Controller) ElectUnclean(out []kafka.Change) (bool, []kafka.Change) {
	before := len(out)
	for p, ok := c.leaderless.next(0); ok; p, ok = c.leaderless.next(p + 1) {
		if len(out)-before >= maxElectionsPerTask {
			break
		}
		if c.settings[p].uncleanElection {
			change := c.newPartitionChange(p, electUnclean, noOverrides())
			out = c.updatePartition(p, &change, out)
		}
	}
	return len(out)-before >= maxElectionsPerTask, out
}

// A PartitionRange is the half-open range [First, End) of a topic's partitions.
type PartitionRange struct {
	First, End kafka.PartitionID
}

// TopicConfig are the settings of a topic that the controller acts on.
type TopicConfig struct {
	MinInsyncReplicas int  // min.insync.replicas, at least 1
	UncleanElection   bool // unclean.leader.election.enable
}

// SetTopicConfig changes the settings of the topic with the given partitions. With ELR, changing
// min.insync.replicas clears the ELR and last known leader of all its partitions
// (ConfigurationControlManager.createClearElrRecordsAsNeeded). Enabling unclean elections does not
// itself trigger one; that takes the next change to the partition, or ElectUnclean.
func (c *Controller) SetTopicConfig(topic PartitionRange, config TopicConfig, out []kafka.Change) []kafka.Change {
	if topic.First < 0 || topic.First >= topic.End || int(topic.End) > len(c.partitions) || config.MinInsyncReplicas < 1 {
		panic(fmt.Sprintf("controller: partitions %d to %d with min.insync.replicas %d", topic.First, topic.End, config.MinInsyncReplicas))
	}
	before := c.settings[topic.First]
	after := partitionSettings{config.MinInsyncReplicas, config.UncleanElection}
	if after.uncleanElection != before.uncleanElection {
		c.offset++ // account for the ConfigRecord
	}
	cleared := after.minInsyncReplicas != before.minInsyncReplicas
	if cleared && c.config.ELR {
		c.offset++ // account for the topic's single ClearElrRecord
	}
	for p := topic.First; p < topic.End; p++ {
		c.settings[p] = after
		state := &c.partitions[p]
		if cleared && c.config.ELR && (state.ELR != 0 || state.LastKnownLeader != kafka.NoReplica) {
			state.ELR, state.LastKnownLeader = 0, kafka.NoReplica
			state.PartitionEpoch++
			out = append(out, kafka.Change{Kind: kafka.PartitionChanged, Partition: p, State: *state})
		}
	}
	if cleared {
		// Emit this record last, because a broker applies partition changes before config changes
		// (BrokerMetadataPublisher.onMetadataUpdate).
		out = c.appendRecord(kafka.Change{Kind: kafka.MinISRChanged, Partition: topic.First, MinISR: after.minInsyncReplicas}, out)
	}
	return out
}
