package controller

import (
	"fmt"

	"github.com/kafkasim/kafkasim/models/kafka"
)

// AlterPartitionRequest is a leader's AlterPartition request to change the ISR of one partition.
type AlterPartitionRequest struct {
	Broker         kafka.BrokerID
	BrokerEpoch    kafka.BrokerEpoch
	Partition      kafka.PartitionID
	LeaderEpoch    kafka.LeaderEpoch
	PartitionEpoch kafka.PartitionEpoch
	NewISR         kafka.ReplicaSet
	// ISRBrokerEpochs holds the broker epochs of the members of NewISR as known to the leader, by
	// replica index. NoBrokerEpoch or a nil slice skips the check.
	ISRBrokerEpochs []kafka.BrokerEpoch
	Recovering      bool // the leader is still recovering from an unclean election
}

// AlterPartitionError is the Kafka error code of an AlterPartition response.
type AlterPartitionError uint8

// Outcomes of AlterPartition. After a stale-epoch error the leader waits for newer metadata, after
// AlterIneligibleReplica it reverts to the committed ISR, and after other errors it retries
// (core/.../cluster/Partition.scala, handleAlterPartitionError).
const (
	AlterOK AlterPartitionError = iota + 1
	// AlterStaleBrokerEpoch stands for STALE_BROKER_EPOCH: the sender's broker epoch is out of date, which
	// fails the whole request.
	AlterStaleBrokerEpoch
	AlterUnknownTopicOrPartition // UNKNOWN_TOPIC_OR_PARTITION
	// AlterNotController stands for NOT_CONTROLLER: the request has newer epochs than this controller.
	AlterNotController
	AlterFencedLeaderEpoch // FENCED_LEADER_EPOCH: the request's leader epoch is out of date
	// AlterInvalidRequest stands for INVALID_REQUEST: the sender is not the leader, or the requested ISR is invalid.
	AlterInvalidRequest
	// AlterInvalidUpdateVersion stands for INVALID_UPDATE_VERSION: the request's partition epoch is out of date.
	AlterInvalidUpdateVersion
	// AlterIneligibleReplica stands for INELIGIBLE_REPLICA: an ISR member is fenced, shutting down or has
	// a stale epoch.
	AlterIneligibleReplica
	// AlterNewLeaderElected stands for NEW_LEADER_ELECTED: the change was applied and the leader changed.
	AlterNewLeaderElected
)

// String returns Kafka's name for the error.
func (e AlterPartitionError) String() string {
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

// AlterPartitionResult is the response to an AlterPartitionRequest.
type AlterPartitionResult struct {
	Error AlterPartitionError
	State kafka.PartitionState // partition state after the request; valid only with AlterOK
}

// AlterPartition validates a leader's request and sets the requested ISR
// (ReplicationControlManager.alterPartition). A request that changes nothing succeeds without
// writing a record. If the ISR drops below min ISR, the ELR rules apply to the removed replicas.
func (c *Controller) AlterPartition(
	request AlterPartitionRequest,
	out []kafka.MetadataChange,
) (AlterPartitionResult, []kafka.MetadataChange) {
	if err := c.validateAlterPartition(&request); err != AlterOK {
		return AlterPartitionResult{Error: err}, out
	}
	p := request.Partition
	mode := electOnline
	if c.settingsByPartition[p].uncleanElection {
		mode = electUnclean
	}
	change := c.newPartitionChange(p, mode, noOverrides())
	change.targetISR = request.NewISR
	change.recovering = request.Recovering
	epoch := c.partitions[p].LeaderEpoch
	out = c.updatePartition(p, &change, out)
	// Return an error, because a leader ignores a success response with a newer leader epoch, even if re-elected.
	if c.partitions[p].LeaderEpoch != epoch {
		return AlterPartitionResult{Error: AlterNewLeaderElected}, out
	}
	return AlterPartitionResult{Error: AlterOK, State: c.partitions[p]}, out
}

// validateAlterPartition performs Kafka's checkBrokerEpoch and validateAlterPartitionData checks, in the
// same order as Kafka.
func (c *Controller) validateAlterPartition(request *AlterPartitionRequest) AlterPartitionError {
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
	case isr&^kafka.AllReplicas(len(replicas)) != 0 || isr&state.AbsentReplicas != 0 || !isr.Has(state.Leader):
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
func (c *Controller) isEligibleISR(request *AlterPartitionRequest) bool {
	for i, b := range c.assignments[request.Partition] {
		if !request.NewISR.Has(kafka.ReplicaIndex(i)) {
			continue
		}
		broker := c.broker(b)
		if !broker.isActive() {
			return false
		}
		if i < len(request.ISRBrokerEpochs) {
			if epoch := request.ISRBrokerEpochs[i]; epoch != kafka.NoBrokerEpoch && epoch != broker.Epoch {
				return false
			}
		}
	}
	return true
}

// ElectPreferredLeaders moves leadership back to the preferred replica wherever that replica is eligible,
// for at most 1000 partitions per call and without an imbalance threshold
// (maybeBalancePartitionLeaders). This is the auto.leader.rebalance.enable task, which runs every
// leader.imbalance.check.interval.seconds. It returns true if it should run again after
// PeriodicTaskRepeatDelay.
func (c *Controller) ElectPreferredLeaders(out []kafka.MetadataChange) (bool, []kafka.MetadataChange) {
	before := len(out)
	for p, ok := c.imbalancedPartitions.firstAtOrAfter(0); ok; p, ok = c.imbalancedPartitions.firstAtOrAfter(p + 1) {
		if len(out)-before >= maxElectionsPerTask {
			break
		}
		change := c.newPartitionChange(p, electPreferred, noOverrides())
		out = c.updatePartition(p, &change, out)
	}
	return len(out)-before >= maxElectionsPerTask, out
}

// ElectUncleanLeaders elects leaders for leaderless partitions whose topic allows unclean elections, at
// most 1000 per call (maybeElectUncleanLeaders). The task runs every
// unclean.leader.election.interval.ms and picks up topics that enabled the setting later. It
// returns true if it should run again after PeriodicTaskRepeatDelay.
func (c *Controller) ElectUncleanLeaders(out []kafka.MetadataChange) (bool, []kafka.MetadataChange) {
	before := len(out)
	for p, ok := c.leaderlessPartitions.firstAtOrAfter(0); ok; p, ok = c.leaderlessPartitions.firstAtOrAfter(p + 1) {
		if len(out)-before >= maxElectionsPerTask {
			break
		}
		if c.settingsByPartition[p].uncleanElection {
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

// TopicConfig holds the topic settings that affect the controller.
type TopicConfig struct {
	MinInsyncReplicas int  // min.insync.replicas, at least 1
	UncleanElection   bool // unclean.leader.election.enable
}

// SetTopicConfig changes the settings of the topic with the given partitions. With ELR, changing
// min.insync.replicas clears the ELR and last known leader of all its partitions
// (ConfigurationControlManager.createClearElrRecordsAsNeeded). Enabling unclean elections does not
// itself trigger one; that takes the next change to the partition, or ElectUncleanLeaders.
func (c *Controller) SetTopicConfig(
	topic PartitionRange,
	config TopicConfig,
	out []kafka.MetadataChange,
) []kafka.MetadataChange {
	if topic.First < 0 || topic.First >= topic.End || int(topic.End) > len(c.partitions) ||
		config.MinInsyncReplicas < 1 {
		panic(fmt.Sprintf("controller: partitions %d to %d with min.insync.replicas %d",
			topic.First, topic.End, config.MinInsyncReplicas))
	}
	before := c.settingsByPartition[topic.First]
	after := partitionSettings{config.MinInsyncReplicas, config.UncleanElection}
	if after.uncleanElection != before.uncleanElection {
		c.lastMetadataOffset++ // Advance the metadata offset for the ConfigRecord that Kafka writes.
	}
	minISRChanged := after.minInsyncReplicas != before.minInsyncReplicas
	if minISRChanged && c.config.ELREnabled {
		c.lastMetadataOffset++ // Advance the metadata offset for the one ClearElrRecord that Kafka writes per topic.
	}
	for p := topic.First; p < topic.End; p++ {
		c.settingsByPartition[p] = after
		state := &c.partitions[p]
		if minISRChanged && c.config.ELREnabled && (state.ELR != 0 || state.LastKnownLeader != kafka.NoReplica) {
			state.ELR = 0
			state.LastKnownLeader = kafka.NoReplica
			state.PartitionEpoch++
			out = append(out, kafka.MetadataChange{Kind: kafka.PartitionChanged, Partition: p, State: *state})
		}
	}
	if minISRChanged {
		// Emit this record last, because a broker applies partition changes before config changes
		// (BrokerMetadataPublisher.onMetadataUpdate).
		out = c.appendMetadataRecord(kafka.MetadataChange{
			Kind: kafka.MinISRChanged, Partition: topic.First, MinISR: after.minInsyncReplicas,
		}, out)
	}
	return out
}
