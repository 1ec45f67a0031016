package scenario

import (
	"slices"

	"github.com/kafkasim/kafkasim/scenarios/operator"
)

// A Cluster is one Kafka cluster.
type Cluster struct {
	Name        string
	Version     Version
	Brokers     []Broker // ids 1..n in order
	Controllers int      // dedicated controllers (ids from 101); 0 = combined mode
	Combined    int      `json:",omitempty"` // brokers that are controllers too; 0: as many as usual
	// ControllerRacks are the racks that the dedicated controllers stand in.
	ControllerRacks []string `json:",omitempty"`
	Fleet           Fleet    `json:"-"` // what fails of it at random, which Faults has; the zero one: what the file says
	ELR             bool     // feature eligible.leader.replicas.version = 1
	Config          BrokerConfig
	Settings        []Setting        `json:",omitempty"` // Config as written, for real brokers; not part of the hash
	Others          []Setting        `json:"-"`          // what stands beside them: it became keys, or changes no answer
	Added           int              `json:",omitempty"` // how many of the last Brokers come with add_brokers
	Operator        *operator.Config `json:",omitempty"` // nil: nobody watches it
	Strimzi         *StrimziNames    `json:"-"`          // nil: the cluster is not read from manifests
}

// Version is a Kafka release line.
type Version uint8

// The release lines whose behaviour differs in the model (kafka.md 0.1).
const (
	V40 Version = iota + 1
	V41
	V42
	V43
)

// A Broker is a Kafka broker and the machine it runs on.
type Broker struct {
	ID       int // 1..n
	Rack     string
	Hardware *Hardware
}

// Voters is how many controllers a cluster has: its dedicated ones, or in combined mode
// as many of its brokers as it says, or as make an odd quorum of three at most.
func (c *Cluster) Voters() int {
	switch n := len(c.Founders()); {
	case c.Controllers > 0:
		return c.Controllers
	case c.Combined > 0:
		return c.Combined
	case n >= 3:
		return 3
	default:
		return 1
	}
}

// VotingBrokers are the brokers that are controllers too in combined mode, counted from 0
// and ascending: the first one of each rack, then the second ones, as somebody chooses them
// who wants the quorum to outlive a rack. Without racks they are the first brokers.
func (c *Cluster) VotingBrokers() []int {
	taken := make(map[string]int)
	turn := make([]int, len(c.Founders())) // how many brokers of its rack come before each
	order := make([]int, len(turn))
	for i := range turn {
		rack := c.Brokers[i].Rack
		turn[i], order[i] = taken[rack], i
		taken[rack]++
	}
	slices.SortStableFunc(order, func(a, b int) int { return turn[a] - turn[b] })
	voters := order[:c.Voters()]
	slices.Sort(voters)
	return voters
}

// Racks are the racks that brokers stand in, in the order in which they first appear.
func (c *Cluster) Racks() []string {
	var racks []string
	seen := make(map[string]bool)
	for i := range c.Brokers {
		if rack := c.Brokers[i].Rack; !seen[rack] {
			seen[rack] = true
			racks = append(racks, rack)
		}
	}
	return racks
}

// AllRacks are the names of the racks that brokers or dedicated controllers stand in,
// ascending.
func (c *Cluster) AllRacks() []string {
	racks := append(c.Racks(), c.ControllerRacks...)
	slices.Sort(racks)
	return slices.DeleteFunc(slices.Compact(racks), func(rack string) bool { return rack == "" })
}

// TakenAlong are the dedicated controllers (ids from 101) that a fault hits because its target t
// is their rack: what ends or parts whole racks, and not what happens to brokers. Between two
// sides, a controller that the fault names itself stands where it is named.
func (f *Fault) TakenAlong(c *Cluster, t *Target) []int {
	if t.Kind != TargetRack || f.Kind != RackLoss && f.Kind != NetworkPartition && f.Kind != NetworkDelay && f.Kind != NetworkLoss {
		return nil
	}
	var ids []int
	for i, rack := range c.ControllerRacks {
		named := func(o Target) bool {
			return o.Kind == TargetController && o.Node == 101+i || o.Kind == TargetActiveController
		}
		if rack == t.Rack && !slices.ContainsFunc(f.Between[0], named) && !slices.ContainsFunc(f.Between[1], named) {
			ids = append(ids, 101+i)
		}
	}
	return ids
}

// VoterRacks is the rack of each controller.
func (c *Cluster) VoterRacks() []string {
	if c.Controllers > 0 {
		return c.ControllerRacks
	}
	var racks []string
	for _, b := range c.VotingBrokers() {
		racks = append(racks, c.Brokers[b].Rack)
	}
	return racks
}

// VotersIn is how many controllers stand in a rack.
func (c *Cluster) VotersIn(rack string) int {
	n := 0
	for _, r := range c.VoterRacks() {
		if r == rack {
			n++
		}
	}
	return n
}

// spreadControllers are the racks of dedicated controllers that the file does not place: the
// brokers' racks in turn.
func (c *Cluster) spreadControllers() []string { return RoundRobinRacks(c.Racks(), c.Controllers) }

// RoundRobinRacks are the racks of n nodes that stand in one after the other.
func RoundRobinRacks(racks []string, n int) []string {
	if len(racks) == 0 || n == 0 {
		return nil
	}
	spread := make([]string, n)
	for i := range spread {
		spread[i] = racks[i%len(racks)]
	}
	return spread
}

// Founders are the brokers that topics are placed on when they are created: all but those of add_brokers,
// which follow them and stand empty until then.
func (c *Cluster) Founders() []Broker { return c.Brokers[:len(c.Brokers)-c.Added] }

// GroupsStart reports whether __consumer_offsets can be made, without which no group finds its
// coordinator: offsets.topic.replication.factor brokers have ever registered, fenced or not
// (StripedReplicaPlacer.place). A broker asks for the topic at each FindCoordinator and is
// refused again and again (KafkaApis.getCoordinator, INVALID_REPLICATION_FACTOR).
func (c *Cluster) GroupsStart() bool { return c.Config.OffsetsReplicationFactor <= len(c.Founders()) }

// Replaces reports whether the cluster's operator replaces brokers.
func (c *Cluster) Replaces() bool { return c.Operator != nil && c.Operator.ReplaceAfter != Forever }

// Operated reports whether a fault is a rolling restart that its cluster's operator does.
func (s *Spec) Operated(f *Fault) bool {
	return f.Kind == RollingRestart && f.Target.Kind != TargetMember && s.Clusters[f.Target.Cluster].Operator != nil
}
