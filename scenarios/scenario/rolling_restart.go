package scenario

import (
	"slices"

	"github.com/kafkasim/kafkasim/scenarios/diag"
)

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
