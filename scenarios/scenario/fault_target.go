package scenario

// TargetKind identifies how a fault's target is selected.
type TargetKind uint8

// Target kinds.
const (
	NoTarget TargetKind = iota
	TargetBroker
	TargetController
	TargetLeaderOf
	TargetFollowerOf
	TargetActiveController
	TargetMember
	TargetProducer
	TargetRack
	TargetCluster
	TargetRandomBroker
	TargetEach // every broker
	TargetClients
	TargetService
	TargetNode // the node on which a group member runs
)

// A Target selects what a fault affects. It is resolved when the fault begins.
type Target struct {
	Kind      TargetKind
	Cluster   int
	Node      int // broker ID from 1, controller ID from 101, or member number from 1 (0 for all of Group)
	Topic     int
	Partition int
	Group     int
	Producer  int // index into Spec.Producers; Node is the instance from 1, or 0 for all
	Service   int `json:",omitempty"` // index into Spec.Services; Node is the instance from 1, or 0 for all
	Rack      string
	// OneCluster limits TargetClients to the clients of Cluster, which the fault names. It is not
	// part of the hash, so that stored scenarios keep theirs.
	OneCluster bool `json:"-"`
}

// String returns the syntax of the target kind in a scenario file.
func (k TargetKind) String() string {
	switch k {
	case NoTarget:
		return "no target"
	case TargetBroker:
		return "broker N"
	case TargetController:
		return "controller N"
	case TargetLeaderOf:
		return "leader of TOPIC-P"
	case TargetFollowerOf:
		return "follower of TOPIC-P"
	case TargetActiveController:
		return "active controller"
	case TargetMember:
		return "member N of GROUP"
	case TargetProducer:
		return "producer NAME"
	case TargetRack:
		return "rack NAME"
	case TargetCluster:
		return "cluster NAME"
	case TargetRandomBroker:
		return "random"
	case TargetEach:
		return "each"
	case TargetClients:
		return "clients"
	case TargetService:
		return "instance N of SERVICE"
	case TargetNode:
		return "node of GROUP"
	}
	return "unknown target"
}

// NamesClients reports whether a target names particular clients, as opposed to servers or all
// clients.
func (t *Target) NamesClients() bool {
	return t.Kind == TargetMember || t.Kind == TargetProducer || t.Kind == TargetService || t.Kind == TargetNode
}

// IncludesAllClientsOf reports whether the target includes all clients of a cluster.
func (t *Target) IncludesAllClientsOf(cluster int) bool {
	return t.Kind == TargetClients && (!t.OneCluster || t.Cluster == cluster)
}
