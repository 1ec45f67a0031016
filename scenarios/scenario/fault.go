package scenario

import (
	"fmt"
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/scenarios/diag"
	"github.com/kafkasim/kafkasim/sim/format"
)

// A Fault is a failure or operational event that occurs at a fixed time or by a random process.
type Fault struct {
	At       time.Duration
	Kind     FaultKind
	Target   Target
	Duration time.Duration // how long the fault lasts, or Forever; for RollingRestart, each node's downtime (default 0)
	Line     int           `json:"-"` // line number of the fault in the scenario file, for messages

	Between [2][]Target   // the two sets of nodes that a network fault separates; required only for NetworkPartition
	Delay   time.Duration // for NetworkDelay faults, the one-way delay added to each message
	Jitter  time.Duration // for NetworkDelay faults, the maximum uniform deviation from Delay in either direction
	Loss    float64       // for NetworkLoss faults, the fraction of packets lost, 0..1
	Factor  float64       // slowdown factor of slow_disk, slow_cpu and similar faults; at least 1
	// for ServiceErrors and ServiceWrong faults, the fraction of service calls that are affected, 0..1
	Share float64
	Pause time.Duration // for RollingRestart faults, the wait between one node's return and the next node's stop
	// index into Spec.Topics of the topic that ConfigChange or AddPartitions changes; otherwise -1
	Topic  int
	Change []ConfigChangeValue
	// Partitions is the topic's partition count after an AddPartitions fault.
	Partitions int
	To         int // for ClusterEvacuation faults, the index of the cluster that producers move to
	// Protocol is the rebalance protocol with which members return from a RollingRestart. Zero
	// leaves it unchanged.
	Protocol Protocol

	Process *FaultProcess // distribution of a random fault's occurrences; nil if it occurs once, at At
	// IsSampled is true if the fault was sampled from a random fault process for a single run.
	IsSampled bool `json:"-"`
	// Elapsed is how long the fault has already lasted at At. Only the excerpts of a longer run set it.
	Elapsed time.Duration

	Move   *ReplicaMove  // reassignment parameters; nil unless the fault moves replicas
	Switch *MirrorSwitch // mirror failover parameters; nil unless Kind is GroupSwitchToMirror
}

// ConfigChangeValue is one topic setting that a config_change fault applies.
type ConfigChangeValue struct {
	Name  string // Kafka topic setting name, such as min.insync.replicas
	Value string
}

// EvacuationTopic returns the index of the topic that a producer writes to instead of topic after
// an evacuation fault moves it to the given cluster. This is the producer's standby topic if the
// standby is in that cluster, and otherwise that cluster's topic of the same name. If neither
// exists, the result is -1 and the producer does not move.
func (s *Spec) EvacuationTopic(p *Producer, topic, cluster int) int {
	if p.Standby != nil && s.Topics[p.Standby.Topic].Cluster == cluster {
		return p.Standby.Topic
	}
	return slices.IndexFunc(s.Topics, func(t Topic) bool {
		return t.Cluster == cluster && t.Name == s.Topics[topic].Name
	})
}

// Reference identifies a fault in a message, as in "the reassign on line 12". A fault from --set has no line.
func (f *Fault) Reference() string {
	if f.Line == 0 {
		return "the " + f.Kind.String()
	}
	return fmt.Sprintf("the %s on line %d", f.Kind, f.Line)
}

// FaultLabel identifies fault i in a message, as in "fault 2 (line 12)". A fault from --set has no line.
func (s *Spec) FaultLabel(i int) string { return s.Faults[i].label(i) }

func (f *Fault) label(i int) string {
	if f.Line == 0 {
		return fmt.Sprintf("fault %d", i+1)
	}
	return fmt.Sprintf("fault %d (line %d)", i+1, f.Line)
}

// SkipWarning returns the warning that f, which has index i, was skipped. Random faults share one warning, because
// they are numerous and do not appear in the scenario file.
func (f *Fault) SkipWarning(i int, reason string) diag.Warning {
	if f.IsSampled {
		return diag.RandomFaultSkipped.Warning(SkippedRandomFaultsWarning)
	}
	return diag.FaultSkipped.Warningf("%s at %s was skipped: %s", f.label(i), format.ExactDuration(f.At), reason)
}

// EarlyStopProblem follows the name of a rolling restart in a warning of kind diag.RestartDoesNotWait.
const EarlyStopProblem = " stops a broker before the previous one is back in sync; " +
	"to wait for it, add operator: {restart: in_sync} to the cluster"

// EarlyStopWarnings returns the warning for a run in which the rolling restart f, without an operator, has stopped a
// broker too early. It returns nil if the parser has already warned about f.
func (s *Spec) EarlyStopWarnings(f *Fault) []diag.Warning {
	if s.RestartsReplicasWithoutWaiting(f) {
		return nil
	}
	return []diag.Warning{diag.RestartDoesNotWait.Warning(f.Reference() + EarlyStopProblem)}
}

// RestartsReplicasWithoutWaiting reports whether f is a rolling restart that stops a replica of some partition as soon
// as another one is running again, which leaves no time to catch up.
func (s *Spec) RestartsReplicasWithoutWaiting(f *Fault) bool {
	if f.Kind != RollingRestart || f.Target.Kind == TargetGroupMember || f.Pause > 0 || s.IsOperatorRestart(f) {
		return false
	}
	if f.Target.Kind == TargetRack { // Whether its brokers share a partition depends on the placement.
		return false
	}
	return slices.ContainsFunc(s.Topics, func(t Topic) bool {
		return t.Cluster == f.Target.Cluster && t.ReplicationFactor > 1
	})
}
