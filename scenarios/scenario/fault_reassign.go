package scenario

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/kafkasim/kafkasim/scenarios/moves"
	"github.com/kafkasim/kafkasim/sim/format"
	"github.com/kafkasim/kafkasim/sim/unit"
)

// Unthrottled is the throttle rate of a reassignment without a throttle.
const Unthrottled = unit.ByteRate(Unbounded)

// A ReplicaMove holds the parameters of a fault that copies replicas to other brokers or to an
// empty replacement broker.
type ReplicaMove struct {
	// Throttle is leader.replication.throttled.rate and follower.replication.throttled.rate on each
	// participating broker.
	Throttle unit.ByteRate
	// indexes of the topics to move, ascending; nil means all (for RemoveBroker, internal topics too)
	Topics []int
	Onto   []int         // IDs of the brokers that host the topics after the move, ascending; nil for ReplaceBroker
	Fill   []int         // IDs of the brokers, a subset of Onto, that take over replicas from other brokers
	Away   time.Duration // for ReplaceBroker faults, the downtime until the new machine starts
	// MovesPerBroker is the most partitions that move to or from one broker at once (moves.Limiter).
	// It is nil if all partitions move at once.
	MovesPerBroker *int
}

// MovesReplicas reports whether faults of this kind copy replicas between brokers, as a
// reassignment does. Such faults have their parameters in Fault.Move.
func (k FaultKind) MovesReplicas() bool {
	return slices.Contains(k.Traits().YAMLSyntax.OptionalKeys, "throttle")
}

// HasReplicaMoves reports whether a fault or an operator in the scenario may copy replicas between
// brokers.
func (s *Spec) HasReplicaMoves() bool {
	return slices.ContainsFunc(s.Faults, func(f Fault) bool { return f.Move != nil }) ||
		slices.ContainsFunc(s.Clusters, func(c Cluster) bool { return c.HasAutomaticBrokerReplacement() })
}

// ReplicaMoveFaultIndexes returns the indexes of a cluster's faults that move replicas, sorted by start
// time.
func (s *Spec) ReplicaMoveFaultIndexes(cluster int) (faults []int) {
	for i := range s.Faults {
		if f := &s.Faults[i]; f.Move != nil && f.Target.Cluster == cluster {
			faults = append(faults, i)
		}
	}
	slices.SortStableFunc(faults, func(a, b int) int { return cmp.Compare(s.Faults[a].At, s.Faults[b].At) })
	return faults
}

// A Reassignment holds the replicas of each partition before and after a fault that moves replicas.
// ReplicasAfter is nil for partitions that do not move.
type Reassignment[B moves.BrokerID] struct {
	FaultIndex                    int
	ReplicasBefore, ReplicasAfter [][]B
}

// Reassignments returns a cluster's reassignments in time order. Each starts from the result of the
// previous one. assignment holds the initial replicas of each partition and topics holds each
// partition's topic index. Indexes beyond the scenario's topics denote Kafka's internal topics.
func Reassignments[B moves.BrokerID](s *Spec, cluster int, assignment [][]B, topics []int) (all []Reassignment[B]) {
	for _, i := range s.ReplicaMoveFaultIndexes(cluster) {
		if f := &s.Faults[i]; f.Kind != ReplaceBroker {
			to := PlanReassignment(s, f, assignment, topics)
			all = append(all, Reassignment[B]{i, assignment, to})
			assignment = slices.Clone(assignment)
			for p := range to {
				if to[p] != nil {
					assignment[p] = to[p]
				}
			}
		}
	}
	return all
}

// PlanReassignment returns the replicas of each partition after a fault that moves replicas, with
// nil for partitions that do not move.
func PlanReassignment[B moves.BrokerID](s *Spec, f *Fault, assignment [][]B, topics []int) [][]B {
	request := moves.ReassignmentRequest{TargetBrokers: f.Move.Onto, BrokersToFill: f.Move.Fill}
	for _, b := range s.Clusters[f.Target.Cluster].Brokers {
		request.RackByBroker = append(request.RackByBroker, b.Rack)
	}
	selected := make([][]B, len(assignment))
	for p, t := range topics {
		_, listed := slices.BinarySearch(f.Move.Topics, t)
		if (t >= len(s.Topics) && f.Kind == RemoveBroker) ||
			(t < len(s.Topics) && s.Topics[t].Cluster == f.Target.Cluster && (listed || f.Move.Topics == nil)) {
			selected[p] = assignment[p]
		}
	}
	return moves.PlanReassignment(selected, topics, request)
}

// describeReassignment describes the topics and destination brokers of a reassign or add_brokers
// fault.
func (s *Spec) describeReassignment(f *Fault) string {
	brokers := "broker"
	if len(f.Move.Fill) > 1 {
		brokers = "brokers"
	}
	brokers += " " + strings.ReplaceAll(strings.Trim(fmt.Sprint(f.Move.Fill), "[]"), " ", ", ")
	switch n := len(f.Move.Topics); {
	case f.Kind == AddBrokers:
		return brokers
	case n == 0:
		return "all topics to " + brokers
	case n == 1:
		return s.Topics[f.Move.Topics[0]].Name + " to " + brokers
	default:
		return format.Count(n, "topic") + " to " + brokers
	}
}
