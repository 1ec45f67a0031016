package guarantee

import (
	"math"
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/kafka/clientrules"
	"github.com/kafkasim/kafkasim/models/kafka/controller"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// PreservesAcked reports whether every acknowledged record of topic t is certain to survive the
// fault. With acks=0, no record is acknowledged. With acks=1, only the leader may have the record.
// With acks=all, every in-sync replica has the record and an unaffected one becomes leader. The
// record can then be lost only if an out-of-sync replica can be elected, or if all replicas that
// had it lose data.
//
// Source: kafka.md A.6, A.8 (TLA+: LeaderCompleteness; Vanlightly/kafka-tlaplus); KIP-966, "last
// replica standing".
func (rf *ReplicaFault) PreservesAcked(acks scenario.Acks, t *scenario.Topic, c *scenario.Cluster) bool {
	hasSurvivor := rf.StoppedReplicaCount < t.ReplicationFactor
	switch acks {
	case scenario.AcksNone:
		return true
	case scenario.AcksAll:
		kept := !rf.DestroysData || rf.StoppedReplicaCount < minElectableReplicas(c.ELR, t.EffectiveMinISR())
		return hasSurvivor && kept && !(rf.IsCompound && t.Config.UncleanElection)
	case scenario.AcksLeader:
	}
	// Treat a short pause as safe, because a leader that resumes within its session timeout is not
	// fenced and keeps leading.
	unnoticed := rf.Kind == scenario.BrokerPause && KeepsSession(&c.Config, rf.RestartAt-rf.StartAt)
	return hasSurvivor && !rf.IsCompound && (!rf.MayAffectLeader || unnoticed)
}

// minElectableReplicas returns the fewest replicas that a clean election may be left to choose from. The ISR can
// shrink to the leader. Together with the eligible leader replicas, it keeps min.insync.replicas members until one
// of them shuts down uncleanly.
//
// Source: KIP-966; kafka.md A.8 (PartitionChangeBuilder.maybePopulateTargetElr).
func minElectableReplicas(hasELR bool, minISR int) int {
	if hasELR {
		return minISR
	}
	return 1
}

// KeepsSession reports whether a broker that sends no heartbeats for the given time is certain not
// to be fenced.
func KeepsSession(c *scenario.BrokerConfig, silence time.Duration) bool {
	return silence < c.SessionTimeout-c.HeartbeatInterval-maxProtocolStepTime
}

// PreservesAcked reports whether no fault of the scenario, in any run, can lose an acknowledged
// record that producer p wrote to the topic.
func PreservesAcked(spec *scenario.Spec, p *scenario.Producer, topic int) bool {
	faults := replicaFaultsOf(spec, topic)
	return len(faults) == 0 ||
		(!MayReuseSequences(p) && !slices.ContainsFunc(faults, func(rf ReplicaFault) bool {
			return !rf.preservesAckedInScenario(spec, topic, p.Config.Acks)
		}))
}

// preservesAckedInScenario is like PreservesAcked, but allows for faults that change the topic's settings
// during the run.
func (rf *ReplicaFault) preservesAckedInScenario(spec *scenario.Spec, topic int, acks scenario.Acks) bool {
	t := LeastSafeTopic(spec, topic)
	return rf.PreservesAcked(acks, &t, &spec.Clusters[t.Cluster])
}

// LeastSafeTopic returns a topic with the least safe settings that its config_change faults may
// give it.
func LeastSafeTopic(spec *scenario.Spec, topic int) scenario.Topic {
	t := spec.Topics[topic]
	for i := range spec.Faults {
		for _, c := range spec.Faults[i].Change {
			if spec.Faults[i].Topic == topic { // Assume the least safe value for a topic config that a fault changes.
				t.Config.UncleanElection = t.Config.UncleanElection || c.Name == "unclean.leader.election.enable"
				t.Config.MinInsyncReplicas = 1
			}
		}
	}
	return t
}

// MayReuseSequences reports whether a producer may reuse the sequence numbers of a batch that it
// abandoned but that reached the log. The broker then acknowledges the next batch as a duplicate of
// the abandoned one (franz-go, pkg/kgo/sink.go, needSeqReset).
func MayReuseSequences(p *scenario.Producer) bool {
	c := &p.Config
	return clientrules.ProducerOf(p.Client).ReusesSequences && c.Idempotence &&
		(c.DeliveryTimeout != scenario.Forever || c.Retries < math.MaxInt32)
}

// A TimeWindow is a time interval, measured from the start of the run.
type TimeWindow struct{ From, To time.Duration }

// PropagationTime is the time that a leader change takes: 1 s for the controllers to commit it, and
// 1 s to reach every broker.
const PropagationTime = 2 * maxProtocolStepTime

// MaxFollowerLag returns how far a newly elected leader can be behind the old one, as the time from
// when it was last caught up until the election. It assumes that the new leader stayed in an ISR of
// at least min.insync.replicas. A leader removes followers that lag by more than
// replica.lag.time.max.ms, and checks for them at half that interval. The old leader failed at most
// one session timeout, one controller check and one heartbeat interval before the election.
//
// Source: kafka.md A.3, A.5, A.8 (ReplicaManager.startup, "isr-expiration";
// Partition.getOutOfSyncReplicas).
func MaxFollowerLag(c *scenario.BrokerConfig) time.Duration {
	return c.ReplicaLagTimeMax*3/2 + controller.LatestFencing(c.SessionTimeout) + c.HeartbeatInterval
}

// A RecordReplicaHistory describes what happened to the replicas of one record during a run.
type RecordReplicaHistory struct {
	UncleanElection bool // a leader elected from outside the ISR may lack the record
	ReplicaLost     bool // a replica lost the record along with its machine or disk
	// min ISR replicas all lost the record, or a replica that lost it was elected uncleanly
	AllCommittedReplicasLost bool
	LeaderReplaced           bool // the leader may have been replaced by one that lacks the record
	AllElectionsClean        bool // all elections in the record's partition were clean
}

// CanLoseAcked reports whether this history can explain the loss of a record that was acknowledged
// with the given acks.
func (h RecordReplicaHistory) CanLoseAcked(acks scenario.Acks) bool {
	all := acks == scenario.AcksAll
	return h.UncleanElection || (h.ReplicaLost && (!all || h.AllCommittedReplicasLost)) ||
		(h.LeaderReplaced && !(all && h.AllElectionsClean))
}
