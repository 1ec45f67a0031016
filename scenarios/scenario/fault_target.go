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
	TargetGroupMember
	TargetProducer
	TargetRack
	TargetCluster
	TargetRandomBroker
	TargetEachBroker // targets every broker
	TargetClients
	TargetService
	TargetConsumerNode // the Kubernetes node on which a consumer group member runs
)

// A Target selects what a fault affects. It is resolved when the fault begins.
type Target struct {
	Kind      TargetKind
	Cluster   int
	Node      int // targeted broker ID (from 1), controller ID (from 101) or group member number (from 1; 0 for all)
	Topic     int
	Partition int
	Group     int
	Producer  int // index into Spec.Producers of the targeted producer; Node selects its instance (0 for all)
	// index into Spec.Services of the targeted service; Node selects its instance (0 for all)
	Service int
	Rack    string
	// OneCluster is true if a TargetClients target covers only the clients of Cluster instead of
	// all clients.
	OneCluster bool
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
	case TargetGroupMember:
		return "member N of GROUP"
	case TargetProducer:
		return "producer NAME"
	case TargetRack:
		return "rack NAME"
	case TargetCluster:
		return "cluster NAME"
	case TargetRandomBroker:
		return "random"
	case TargetEachBroker:
		return "each"
	case TargetClients:
		return "clients"
	case TargetService:
		return "instance N of SERVICE"
	case TargetConsumerNode:
		return "node of GROUP"
	}
	return "unknown target"
}

// IsSpecificClient reports whether the target is a particular producer, consumer, service or
// consumer node. It returns false for brokers, controllers and the target that covers all clients.
func (t *Target) IsSpecificClient() bool {
	return t.Kind == TargetGroupMember || t.Kind == TargetProducer || t.Kind == TargetService ||
		t.Kind == TargetConsumerNode
}

// IncludesAllClientsOf reports whether the target includes all clients of a cluster.
func (t *Target) IncludesAllClientsOf(cluster int) bool {
	return t.Kind == TargetClients && (!t.OneCluster || t.Cluster == cluster)
}

// DependsOnState reports whether the broker or controller that the target selects depends on chance or on
// earlier faults.
func (t *Target) DependsOnState() bool {
	return t.Kind == TargetLeaderOf || t.Kind == TargetFollowerOf || t.Kind == TargetRandomBroker ||
		t.Kind == TargetActiveController
}

// Targets returns pointers to the targets on both sides of a fault.
func (f *Fault) Targets() []*Target {
	return append(f.TargetsOnSide(0), f.TargetsOnSide(1)...)
}

// TargetsOnSide returns pointers to the targets on side 0 or 1 of a fault. A fault without the key between
// has its only target on side 0.
func (f *Fault) TargetsOnSide(side int) (targets []*Target) {
	if side == 0 && len(f.Between[0]) == 0 {
		return []*Target{&f.Target}
	}
	for i := range f.Between[side] {
		targets = append(targets, &f.Between[side][i])
	}
	return targets
}

// IsProducerInstance reports whether the target is one instance of a producer, and not all of them.
func (t *Target) IsProducerInstance() bool { return t.Kind == TargetProducer && t.Node > 0 }
