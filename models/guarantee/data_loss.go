package guarantee

import (
	"math"
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/kafka/controller"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// PreservesAcked reports whether the fault cannot lose any acknowledged record of topic t. With
// acks=0 no record is acknowledged. With acks=all every in-sync replica has the record and an
// unaffected one becomes leader, unless a replica that fell behind earlier can be elected or all
// replicas that had the record lose data. With acks=1 only the leader may have the record.
//
// Source: kafka.md A.6, A.8 (TLA+: LeaderCompleteness; Vanlightly/kafka-tlaplus); KIP-966, "last
// replica standing".
func (h *ReplicaFault) PreservesAcked(acks scenario.Acks, t *scenario.Topic, c *scenario.Cluster) bool {
	hasSurvivor := h.StoppedReplicas < t.ReplicationFactor
	switch acks {
	case scenario.AcksNone:
		return true
	case scenario.AcksAll:
		kept := !h.DestroysData || c.ELR && h.StoppedReplicas < t.EffectiveMinISR()
		return hasSurvivor && kept && !(h.IsCompound && t.Config.UncleanElection)
	case scenario.AcksLeader:
	}
	// A leader that is paused for less than its session timeout is not fenced and keeps leading.
	unnoticed := h.Kind == scenario.BrokerPause && h.RestartAt < h.At+c.Config.SessionTimeout-c.Config.HeartbeatInterval-maxStepTime
	return hasSurvivor && !h.IsCompound && (!h.MayHitLeader || unnoticed)
}

// PreservesAcked reports whether no fault of the scenario, in any run, can lose an acknowledged
// record that producer p wrote to the topic.
func PreservesAcked(spec *scenario.Spec, p *scenario.Producer, topic int) bool {
	faults := replicaFaultsOf(spec, topic)
	return len(faults) == 0 || !mayReuseSequences(p) && !slices.ContainsFunc(faults, func(h ReplicaFault) bool { return !h.preservesAckedIn(spec, topic, p.Config.Acks) })
}

// preservesAckedIn is like PreservesAcked, but allows for faults that change the topic's settings
// during the run.
func (h *ReplicaFault) preservesAckedIn(spec *scenario.Spec, topic int, acks scenario.Acks) bool {
	t := spec.Topics[topic]
	for i := range spec.Faults {
		for _, c := range spec.Faults[i].Change {
			if spec.Faults[i].Topic == topic { // assume the worst case, whatever the new value is
				t.Config.UncleanElection = t.Config.UncleanElection || c.Name == "unclean.leader.election.enable"
				t.Config.MinInsyncReplicas = 1
			}
		}
	}
	return h.PreservesAcked(acks, &t, &spec.Clusters[t.Cluster])
}

// mayReuseSequences reports whether a producer may reuse the sequence numbers of a batch that it
// abandoned but that reached the log. The broker then acknowledges the next batch as a duplicate of
// the abandoned one (franz-go, pkg/kgo/sink.go, needSeqReset).
func mayReuseSequences(p *scenario.Producer) bool {
	c := &p.Config
	return p.Client == scenario.FranzGo && c.Idempotence && (c.DeliveryTimeout != scenario.Forever || c.Retries < math.MaxInt32)
}

// A Window is a time interval, measured from the start of the run.
type Window struct{ From, To time.Duration }

// RiskWindows returns the intervals whose acknowledged records the fault may lose, if it does not
// preserve them. For a single fault they cover the records that the next leader may lack and those
// that a paused leader accepts until it learns of the election, and as much again when leadership
// returns to the restarted broker (kafka.md A.10, KAFKA-20554). For overlapping faults the interval
// lasts until all replicas are back in sync. If every replica may have lost its disk, it also
// covers all earlier records.
func (h *ReplicaFault) RiskWindows(replicas int, c *scenario.BrokerConfig) []Window {
	const propagationTime = 2 * time.Second // one step for the controllers, and one to reach every broker
	maxLag, paused := MaxFollowerLag(c), time.Duration(0)
	if h.Kind == scenario.BrokerPause {
		paused = h.RestartAt - h.At
	}
	switch {
	case h.StoppedReplicas >= replicas && (h.Kind == scenario.DiskLoss || h.DestroysData && h.IsCompound):
		return []Window{{-scenario.Forever, saturatingAdd(h.InSyncAt, maxLag)}}
	case h.IsCompound || h.StoppedReplicas >= replicas:
		return []Window{{h.At - maxLag - maxDirtyPageAge, saturatingAdd(h.InSyncAt, maxLag)}}
	case h.RestartAt == scenario.Forever || !c.AutoLeaderRebalance:
		return []Window{{h.At - maxLag, saturatingAdd(h.At+paused, propagationTime)}}
	}
	return []Window{{h.At - maxLag, h.At + paused + propagationTime}, {h.RestartAt + propagationTime, h.RestartAt + propagationTime + maxLag}}
}

func saturatingAdd(at, by time.Duration) time.Duration {
	if at > scenario.Forever-by {
		return scenario.Forever
	}
	return at + by
}

// maxDirtyPageAge is the longest that a page stays dirty before Linux writes it back. Every 5 s the
// kernel looks for pages that have been dirty for 30 s (vm.dirty_writeback_centisecs,
// vm.dirty_expire_centisecs).
const maxDirtyPageAge = 35 * time.Second

// MaxFollowerLag returns the longest time between an election and the last moment at which the new
// leader was caught up, provided that it stayed in an ISR of at least min.insync.replicas. A leader
// removes followers that lag by more than replica.lag.time.max.ms, and checks for them at half that
// interval. The old leader failed at most one session timeout, one controller check and one
// heartbeat interval before the election.
//
// Source: kafka.md A.3, A.5, A.8 (ReplicaManager.startup, "isr-expiration";
// Partition.getOutOfSyncReplicas).
func MaxFollowerLag(c *scenario.BrokerConfig) time.Duration {
	return c.ReplicaLagTimeMax*3/2 + c.SessionTimeout + controller.StaleCheckPeriod(c.SessionTimeout) + c.HeartbeatInterval
}

// A RecordHistory describes what happened to the replicas of one record during a run.
type RecordHistory struct {
	UncleanElection          bool // a leader elected from outside the ISR may lack the record
	ReplicaLost              bool // a replica lost the record along with its machine or disk
	AllCommittedReplicasLost bool // all replicas that a commit needs were lost, or a lost one was elected uncleanly
	LeaderReplaced           bool // the leader may have been replaced by one that lacks the record
	AllElectionsClean        bool // all elections in the record's partition were clean
}

// CanLoseAcked reports whether this history can explain the loss of a record that was acknowledged
// with the given acks.
func (f RecordHistory) CanLoseAcked(acks scenario.Acks) bool {
	all := acks == scenario.AcksAll
	return f.UncleanElection || f.ReplicaLost && (!all || f.AllCommittedReplicasLost) || f.LeaderReplaced && !(all && f.AllElectionsClean)
}
