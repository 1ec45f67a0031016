package scenario

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/kafkasim/kafkasim/scenarios/moves"
	"github.com/kafkasim/kafkasim/scenarios/quantity"
	"github.com/kafkasim/kafkasim/sim/unit"
)

// Unthrottled is the throttle of a move that has none.
const Unthrottled = unit.ByteRate(Unbounded)

// A Move is what a fault that copies replicas to other brokers, or to an empty one, has beside its target.
type Move struct {
	// Throttle is leader.replication.throttled.rate and follower.replication.throttled.rate of each broker that takes part.
	Throttle unit.ByteRate
	Topics   []int         // that move, ascending; nil: all, and with RemoveBroker Kafka's own too
	Onto     []int         // brokers that have them afterwards, ascending; nil of ReplaceBroker
	Fill     []int         // those of them that take replicas from the others
	Away     time.Duration // ReplaceBroker: until the new machine starts
}

// Moves reports whether a kind of fault has a Move.
func (k FaultKind) Moves() bool { return slices.Contains(k.Traits().Rule.OptionalKeys, "throttle") }

// MovesData reports whether a fault or an operator may copy replicas.
func (s *Spec) MovesData() bool {
	return slices.ContainsFunc(s.Faults, func(f Fault) bool { return f.Move != nil }) ||
		slices.ContainsFunc(s.Clusters, func(c Cluster) bool { return c.Replaces() })
}

// MovesInOrder are the faults of a cluster that have a Move, in the order of time.
func (s *Spec) MovesInOrder(cluster int) (faults []int) {
	for i := range s.Faults {
		if f := &s.Faults[i]; f.Move != nil && f.Target.Cluster == cluster {
			faults = append(faults, i)
		}
	}
	slices.SortStableFunc(faults, func(a, b int) int { return cmp.Compare(s.Faults[a].At, s.Faults[b].At) })
	return faults
}

// A Reassignment is where a fault moves partitions from and to. To is nil for those that stay.
type Reassignment[B moves.ID] struct {
	Fault    int
	From, To [][]B
}

// Reassignments are those of a cluster in the order of time, each from where the one before leads. placed has the replicas
// of partitions at the start, and topics the topic of each: beyond those of the scenario they are Kafka's own.
func Reassignments[B moves.ID](s *Spec, cluster int, placed [][]B, topics []int) (all []Reassignment[B]) {
	for _, i := range s.MovesInOrder(cluster) {
		if f := &s.Faults[i]; f.Kind != ReplaceBroker {
			to := Reassigned(s, f, placed, topics)
			all = append(all, Reassignment[B]{i, placed, to})
			placed = slices.Clone(placed)
			for p := range to {
				if to[p] != nil {
					placed[p] = to[p]
				}
			}
		}
	}
	return all
}

// Reassigned is To of one such fault.
func Reassigned[B moves.ID](s *Spec, f *Fault, placed [][]B, topics []int) [][]B {
	order := moves.Order{Onto: f.Move.Onto, Fill: f.Move.Fill}
	for _, b := range s.Clusters[f.Target.Cluster].Brokers {
		order.Racks = append(order.Racks, b.Rack)
	}
	named := make([][]B, len(placed))
	for p, t := range topics {
		_, listed := slices.BinarySearch(f.Move.Topics, t)
		if t >= len(s.Topics) && f.Kind == RemoveBroker || t < len(s.Topics) && s.Topics[t].Cluster == f.Target.Cluster && (listed || f.Move.Topics == nil) {
			named[p] = placed[p]
		}
	}
	return moves.Plan(named, topics, order)
}

// moveWords say what a reassign or an add_brokers moves where.
func (s *Spec) moveWords(f *Fault) string {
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
		return quantity.FormatCount(n, "topic") + " to " + brokers
	}
}
