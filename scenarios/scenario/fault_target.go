package scenario

// TargetKind is how a target is named.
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
	TargetNode // that a member runs on
)

// A Target names what a fault hits; it is resolved when the fault begins.
type Target struct {
	Kind      TargetKind
	Cluster   int
	Node      int // broker 1.., controller 101.., member 1.. or 0 for all of Group
	Topic     int
	Partition int
	Group     int
	Producer  int // Node: which of its instances, from 1, or 0 for all
	Service   int `json:",omitempty"` // the same
	Rack      string
	// OneCluster limits TargetClients to the clients of Cluster, which the fault names. It is not
	// part of the hash, so that stored scenarios keep theirs.
	OneCluster bool `json:"-"`
}

// String is the first words of the target as a file writes it.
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

// HasClientsOf reports whether a target stands for all clients of a cluster.
func (t *Target) HasClientsOf(cluster int) bool {
	return t.Kind == TargetClients && (!t.OneCluster || t.Cluster == cluster)
}
