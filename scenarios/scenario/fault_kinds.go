package scenario

import (
	"fmt"
	"slices"
)

// FaultKind is what breaks.
type FaultKind uint8

// Fault kinds, in the order of AllFaultTraits. Stored scenarios know them by these numbers.
const (
	BrokerCrash FaultKind = iota + 1 // process dies, page cache stays
	BrokerStop                       // SIGTERM, controlled shutdown
	BrokerPause                      // frozen process
	MachineLoss                      // unsynced bytes gone, address vanishes
	DiskLoss                         // every log directory destroyed, broker stops, returns empty
	NetworkPartition
	NetworkDelay
	NetworkLoss
	SlowDisk
	RackLoss
	ControllerCrash
	ConsumerCrash
	ConsumerPause
	ProducerCrash
	SlowDownstream
	ConfigChange
	RollingRestart
	ConsumerStop // the application closes its client: commits, leaves the group
	AddPartitions
	Evacuation // producers of a cluster go to another one
	SlowCPU
	ServiceSlow
	ServiceCrash
	ServiceErrors
	NodeLoss
	Reassign
	AddBrokers
	RemoveBroker
	ReplaceBroker
	GroupSwitch
)

// A Victim is what a kind of fault hits.
type Victim uint8

// Victims.
const (
	Brokers     Victim = iota + 1
	Controllers        // but no broker
	Clients
	Links
	Topics
	Loads // of a cluster: where its clients write
	Services
)

// FaultTraits say what a kind of fault is like: all that models and reports ask of it, but for what it does.
type FaultTraits struct {
	Name string // as files write it
	Does string
	Hits Victim
	// Stops is whether those that it hits do nothing while it lasts.
	Stops bool
	// Destroys is whether copies of records may be gone for good.
	Destroys bool
	// Lasts is whether it is a state for as long as it lasts, and not something that the cluster deals with once.
	Lasts bool
	// Unmeasured is why it cannot be done to real Kafka in containers, if it cannot.
	Unmeasured string
	Rule       FaultRule
}

// Kinds are all kinds of faults, from 1 on.
func Kinds() []FaultKind {
	all := make([]FaultKind, len(AllFaultTraits()))
	for i := range all {
		all[i] = FaultKind(i + 1)
	}
	return all
}

// Traits are those of a kind. One that nobody knows must not run as if it did nothing.
func (k FaultKind) Traits() FaultTraits {
	table := AllFaultTraits()
	if k == 0 || int(k) > len(table) {
		panic(fmt.Sprintf("scenarios: %d is no kind of fault", k))
	}
	return table[k-1]
}

// HitsServers reports whether brokers, controllers or what is between them notice such a fault.
func (k FaultKind) HitsServers() bool {
	hits := k.Traits().Hits
	return hits != Clients && hits != Loads && hits != Services && k != AddPartitions
}

// String is the kind as a file writes it.
func (k FaultKind) String() string { return k.Traits().Name }

// A FaultRule says what a kind of fault needs and takes.
type FaultRule struct {
	Targets []TargetKind
	// TargetOptional is whether it may be without a target and then hits every broker.
	TargetOptional bool
	RequiredKeys   []string // keys beside at, kind, target
	OptionalKeys   []string
	AllowsBetween  bool     // may name two sides instead of a target
	RandomUnits    []string // what a random one may hit
}

// AllFaultTraits has a row for each kind, in their order.
func AllFaultTraits() []FaultTraits { //nolint:funlen // a table
	brokers := []TargetKind{TargetBroker, TargetLeaderOf, TargetFollowerOf, TargetRandomBroker, TargetEach, TargetRack, TargetCluster}
	controllers := []TargetKind{TargetController, TargetActiveController}
	servers := append(slices.Clip(brokers), controllers...)
	linked := append(slices.Clip(servers), TargetProducer, TargetMember, TargetClients)
	machines := []string{"broker", "disk", "machine"}
	several := append(slices.Clip(machines), "rack", "cluster")
	clients := []string{"client"}
	anyBroker := FaultRule{Targets: brokers, RandomUnits: several}
	const cached = "the page cache of a container outlives it, so the unsynced bytes that a lost machine takes along stay here"
	member := FaultRule{Targets: []TargetKind{TargetMember}, RandomUnits: clients}
	service := func(needs ...string) FaultRule {
		return FaultRule{Targets: []TargetKind{TargetService}, RequiredKeys: needs}
	}
	return []FaultTraits{
		{Name: "broker_crash", Does: "the process dies; what it wrote stays in the page cache", Hits: Brokers, Stops: true, Rule: anyBroker},
		{Name: "broker_stop", Does: "the process is asked to stop, and hands its leaders over first", Hits: Brokers, Stops: true, Rule: anyBroker},
		{Name: "broker_pause", Does: "the process is paused: connections stay open, nothing is answered", Hits: Brokers, Stops: true, Rule: anyBroker},
		{
			Name: "machine_loss", Does: "the machine dies, with all that was not yet on its disk", Hits: Brokers, Stops: true, Destroys: true,
			Unmeasured: cached,
			Rule:       FaultRule{Targets: servers, RandomUnits: several},
		},
		{
			Name: "disk_loss", Does: "all log directories are lost; the broker returns empty and replicates what it must",
			Hits: Brokers, Stops: true, Destroys: true, Rule: anyBroker,
		},
		{
			Name: "partition", Does: "nothing gets through between two sets of nodes", Hits: Links,
			Rule: FaultRule{RequiredKeys: []string{"between"}, AllowsBetween: true},
		},
		{
			Name: "network_delay", Does: "messages take longer", Hits: Links, Lasts: true,
			Rule: FaultRule{Targets: linked, RequiredKeys: []string{"delay"}, OptionalKeys: []string{"jitter"}, AllowsBetween: true, RandomUnits: machines},
		},
		{
			Name: "network_loss", Does: "a share of the packets is lost", Hits: Links, Lasts: true,
			Rule: FaultRule{Targets: linked, RequiredKeys: []string{"loss"}, AllowsBetween: true, RandomUnits: machines},
		},
		{
			Name: "slow_disk", Does: "the disk takes `factor` times as long", Hits: Brokers, Lasts: true,
			Unmeasured: "all containers write to one disk through one page cache, so no broker's disk alone can be slowed down",
			Rule:       FaultRule{Targets: brokers, RequiredKeys: []string{"factor"}, RandomUnits: machines},
		},
		{
			Name: "rack_loss", Does: "all machines of a rack die at once", Hits: Brokers, Stops: true, Destroys: true,
			Unmeasured: cached, Rule: FaultRule{Targets: []TargetKind{TargetRack}, RandomUnits: []string{"rack"}},
		},
		{
			Name: "controller_crash", Does: "a controller's process dies", Hits: Controllers, Stops: true,
			Rule: FaultRule{Targets: controllers, RandomUnits: []string{"controller"}},
		},
		{Name: "consumer_crash", Does: "a member of a group dies without LeaveGroup", Hits: Clients, Stops: true, Rule: member},
		{Name: "consumer_pause", Does: "a member is paused", Hits: Clients, Stops: true, Rule: member},
		{
			Name: "producer_crash", Does: "a producer dies with what is in its memory", Hits: Clients, Stops: true,
			Rule: FaultRule{Targets: []TargetKind{TargetProducer}, RandomUnits: clients},
		},
		{
			Name: "slow_downstream", Does: "processing takes `factor` times as long", Hits: Clients, Lasts: true,
			Rule: FaultRule{Targets: []TargetKind{TargetMember, TargetClients}, RequiredKeys: []string{"factor"}, RandomUnits: clients},
		},
		{
			Name: "config_change", Does: "settings of a topic change", Hits: Topics, Lasts: true,
			Rule: FaultRule{RequiredKeys: []string{"config"}, OptionalKeys: []string{"topic"}},
		},
		{
			Name: "rolling_restart", Does: "brokers or members restart one after the other", Hits: Brokers, Stops: true,
			Rule: FaultRule{Targets: []TargetKind{TargetEach, TargetRack, TargetCluster, TargetMember}, TargetOptional: true, OptionalKeys: []string{"pause", "protocol"}},
		},
		{Name: "consumer_stop", Does: "a member closes and leaves its group", Hits: Clients, Stops: true, Rule: member},
		{
			Name: "add_partitions", Does: "a topic gets more partitions", Hits: Topics, Lasts: true,
			Unmeasured: "what a run records is accounted for by the partitions that its topics begin with",
			Rule:       FaultRule{RequiredKeys: []string{"topic", "partitions"}},
		},
		{
			Name: "evacuation", Does: "a cluster's load moves to another one", Hits: Loads, Lasts: true,
			Rule: FaultRule{Targets: []TargetKind{TargetCluster}, RequiredKeys: []string{"to"}},
		},
		{
			Name: "slow_cpu", Does: "the broker's processors take `factor` times as long, as on an overbooked host", Hits: Brokers, Lasts: true,
			Unmeasured: "a container that is limited runs at full speed until its share of each 100 ms is used up",
			Rule:       FaultRule{Targets: brokers, RequiredKeys: []string{"factor"}, RandomUnits: machines},
		},
		{
			Name: "service_slow", Does: "an instance of a service takes `factor` times as long for its own work", Hits: Services, Lasts: true,
			Rule: service("factor"),
		},
		{Name: "service_crash", Does: "an instance of a service dies, with all that it works on", Hits: Services, Lasts: true, Rule: service()},
		{
			Name: "service_errors", Does: "an instance of a service answers a share of its calls with an error", Hits: Services, Lasts: true,
			Rule: service("share"),
		},
		{
			Name: "node_loss", Does: "the node of a group's first member dies with all members on it, which start again where there is room", Hits: Clients, Stops: true,
			Unmeasured: "members run as processes of this machine, and on no nodes", Rule: FaultRule{Targets: []TargetKind{TargetNode}},
		},
		{
			Name: "reassign", Does: "the replicas of `topics` move to the brokers in `to`", Hits: Brokers,
			Rule: FaultRule{RequiredKeys: []string{"to"}, OptionalKeys: []string{"topics", "throttle"}},
		},
		{
			Name: "add_brokers", Does: "`count` empty brokers take their share of the replicas", Hits: Brokers,
			Rule: FaultRule{RequiredKeys: []string{"count"}, OptionalKeys: []string{"throttle"}},
		},
		{
			Name: "remove_broker", Does: "a broker's replicas move to the others; then it stops", Hits: Brokers,
			Rule: FaultRule{Targets: []TargetKind{TargetBroker}, OptionalKeys: []string{"throttle"}},
		},
		{
			Name: "replace_broker", Does: "a broker stops, and after `duration` an empty machine with its id copies its replicas", Hits: Brokers, Stops: true, Destroys: true,
			Rule: FaultRule{Targets: []TargetKind{TargetBroker, TargetLeaderOf, TargetFollowerOf, TargetRandomBroker}, OptionalKeys: []string{"throttle"}},
		},
		{
			Name: "group_switch", Does: "a group stops, and after `duration` goes on in a mirror of its topics, at the `offsets` that it finds there", Hits: Clients, Stops: true,
			Unmeasured: "neither a second cluster nor MirrorMaker 2 is started",
			Rule:       FaultRule{Targets: []TargetKind{TargetMember}, OptionalKeys: []string{"offsets", "every"}},
		},
	}
}
