package scenario

import (
	"fmt"
	"slices"
)

// FaultKind identifies a type of fault.
type FaultKind uint8

// Fault kinds, in the order of AllFaultTraits. The numbers are part of the hash of stored scenarios
// and must not change.
const (
	BrokerCrash FaultKind = iota + 1 // the broker process dies, but the machine's page cache survives
	BrokerStop                       // the broker receives SIGTERM and performs a controlled shutdown
	BrokerPause                      // the broker process is paused, as by SIGSTOP
	MachineLoss                      // the machine dies: it loses unsynced data and becomes unreachable
	DiskLoss                         // all log directories are lost; the broker stops and returns empty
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
	ConsumerStop // the consumer closes cleanly: it commits and leaves the group
	AddPartitions
	ClusterEvacuation // a cluster's producers move to another cluster
	SlowCPU
	ServiceSlow
	ServiceCrash
	ServiceErrors
	NodeLoss
	Reassign
	AddBrokers
	RemoveBroker
	ReplaceBroker
	GroupSwitchToMirror
)

// A FaultScope is the part of the system that a kind of fault affects.
type FaultScope uint8

// Fault scopes.
const (
	AffectsBrokers     FaultScope = iota + 1
	AffectsControllers            // the fault affects controllers but no brokers
	AffectsClients
	AffectsNetwork
	AffectsTopics
	AffectsProducerRouting // the fault changes the cluster to which clients write
	AffectsServices
)

// FaultTraits holds the properties of a fault kind that the models and reports need, apart from its
// behaviour.
type FaultTraits struct {
	Name        string // the fault kind's name in scenario files
	Description string
	Scope       FaultScope
	// StopsTarget is true if the fault's targets do no work while the fault lasts.
	StopsTarget bool
	// DestroysData is true if the fault can permanently destroy replicas of records.
	DestroysData bool
	// IsOngoing is true if the fault is a condition that persists for its whole duration, rather
	// than an event that the cluster handles once.
	IsOngoing bool
	// RealKafkaUnsupportedReason explains why the fault cannot be injected into real Kafka in containers.
	// It is empty if it can.
	RealKafkaUnsupportedReason string
	YAMLSyntax                 FaultSyntax
}

// AllFaultKinds returns all fault kinds in numeric order, starting at 1.
func AllFaultKinds() []FaultKind {
	all := make([]FaultKind, len(AllFaultTraits()))
	for i := range all {
		all[i] = FaultKind(i + 1)
	}
	return all
}

// Traits returns the name, scope and other properties of the fault kind. It panics for an unknown
// kind, so that such a fault is never silently ignored.
func (k FaultKind) Traits() FaultTraits {
	table := AllFaultTraits()
	if k == 0 || int(k) > len(table) {
		panic(fmt.Sprintf("scenario: %d is no kind of fault", k))
	}
	return table[k-1]
}

// AffectsServers reports whether faults of this kind affect brokers, controllers or the network
// between them.
func (k FaultKind) AffectsServers() bool {
	scope := k.Traits().Scope
	return scope != AffectsClients && scope != AffectsProducerRouting && scope != AffectsServices && k != AddPartitions
}

// String returns the kind's name in a scenario file.
func (k FaultKind) String() string { return k.Traits().Name }

// A FaultSyntax lists the targets and keys that a fault kind requires or allows.
type FaultSyntax struct {
	AllowedTargets []TargetKind
	// IsTargetOptional is true if the target may be omitted, in which case the fault affects every
	// broker.
	IsTargetOptional    bool
	RequiredKeys        []string // YAML keys required in addition to at, kind and target
	OptionalKeys        []string
	AllowsBetweenKey    bool     // the fault may list two sets of nodes under between instead of a target
	AllowedFailureUnits []string // component types that may fail in a random fault of this kind, such as "broker" or "rack"
}

// AllFaultTraits returns the traits of every fault kind, in the order of the FaultKind constants.
func AllFaultTraits() []FaultTraits { //nolint:funlen // the function is a single table
	brokers := []TargetKind{TargetBroker, TargetLeaderOf, TargetFollowerOf, TargetRandomBroker, TargetEachBroker, TargetRack, TargetCluster}
	controllers := []TargetKind{TargetController, TargetActiveController}
	servers := append(slices.Clip(brokers), controllers...)
	networkTargets := append(slices.Clip(servers), TargetProducer, TargetGroupMember, TargetClients)
	machines := []string{"broker", "disk", "machine"}
	failureDomains := append(slices.Clip(machines), "rack", "cluster")
	clients := []string{"client"}
	anyBroker := FaultSyntax{AllowedTargets: brokers, AllowedFailureUnits: failureDomains}
	const pageCacheSurvives = "the page cache of a container outlives it, so the unsynced bytes that a lost machine takes along stay here"
	member := FaultSyntax{AllowedTargets: []TargetKind{TargetGroupMember}, AllowedFailureUnits: clients}
	service := func(requiredKeys ...string) FaultSyntax {
		return FaultSyntax{AllowedTargets: []TargetKind{TargetService}, RequiredKeys: requiredKeys}
	}
	return []FaultTraits{
		{Name: "broker_crash", Description: "the process dies; what it wrote stays in the page cache", Scope: AffectsBrokers, StopsTarget: true, YAMLSyntax: anyBroker},
		{Name: "broker_stop", Description: "the process is asked to stop, and hands its leaders over first", Scope: AffectsBrokers, StopsTarget: true, YAMLSyntax: anyBroker},
		{Name: "broker_pause", Description: "the process is paused: connections stay open, nothing is answered", Scope: AffectsBrokers, StopsTarget: true, YAMLSyntax: anyBroker},
		{
			Name: "machine_loss", Description: "the machine dies, with all that was not yet on its disk", Scope: AffectsBrokers, StopsTarget: true, DestroysData: true,
			RealKafkaUnsupportedReason: pageCacheSurvives,
			YAMLSyntax:                 FaultSyntax{AllowedTargets: servers, AllowedFailureUnits: failureDomains},
		},
		{
			Name: "disk_loss", Description: "all log directories are lost; the broker returns empty and replicates what it must",
			Scope: AffectsBrokers, StopsTarget: true, DestroysData: true, YAMLSyntax: anyBroker,
		},
		{
			Name: "partition", Description: "nothing gets through between two sets of nodes", Scope: AffectsNetwork,
			YAMLSyntax: FaultSyntax{RequiredKeys: []string{"between"}, AllowsBetweenKey: true},
		},
		{
			Name: "network_delay", Description: "messages take longer", Scope: AffectsNetwork, IsOngoing: true,
			YAMLSyntax: FaultSyntax{AllowedTargets: networkTargets, RequiredKeys: []string{"delay"}, OptionalKeys: []string{"jitter"}, AllowsBetweenKey: true, AllowedFailureUnits: machines},
		},
		{
			Name: "network_loss", Description: "a share of the packets is lost", Scope: AffectsNetwork, IsOngoing: true,
			YAMLSyntax: FaultSyntax{AllowedTargets: networkTargets, RequiredKeys: []string{"loss"}, AllowsBetweenKey: true, AllowedFailureUnits: machines},
		},
		{
			Name: "slow_disk", Description: "the disk takes `factor` times as long", Scope: AffectsBrokers, IsOngoing: true,
			RealKafkaUnsupportedReason: "all containers write to one disk through one page cache, so no broker's disk alone can be slowed down",
			YAMLSyntax:                 FaultSyntax{AllowedTargets: brokers, RequiredKeys: []string{"factor"}, AllowedFailureUnits: machines},
		},
		{
			Name: "rack_loss", Description: "all machines of a rack die at once", Scope: AffectsBrokers, StopsTarget: true, DestroysData: true,
			RealKafkaUnsupportedReason: pageCacheSurvives, YAMLSyntax: FaultSyntax{AllowedTargets: []TargetKind{TargetRack}, AllowedFailureUnits: []string{"rack"}},
		},
		{
			Name: "controller_crash", Description: "a controller's process dies", Scope: AffectsControllers, StopsTarget: true,
			YAMLSyntax: FaultSyntax{AllowedTargets: controllers, AllowedFailureUnits: []string{"controller"}},
		},
		{Name: "consumer_crash", Description: "a member of a group dies without LeaveGroup", Scope: AffectsClients, StopsTarget: true, YAMLSyntax: member},
		{Name: "consumer_pause", Description: "a member is paused", Scope: AffectsClients, StopsTarget: true, YAMLSyntax: member},
		{
			Name: "producer_crash", Description: "a producer dies with what is in its memory", Scope: AffectsClients, StopsTarget: true,
			YAMLSyntax: FaultSyntax{AllowedTargets: []TargetKind{TargetProducer}, AllowedFailureUnits: clients},
		},
		{
			Name: "slow_downstream", Description: "processing takes `factor` times as long", Scope: AffectsClients, IsOngoing: true,
			YAMLSyntax: FaultSyntax{AllowedTargets: []TargetKind{TargetGroupMember, TargetClients}, RequiredKeys: []string{"factor"}, AllowedFailureUnits: clients},
		},
		{
			Name: "config_change", Description: "settings of a topic change", Scope: AffectsTopics, IsOngoing: true,
			YAMLSyntax: FaultSyntax{RequiredKeys: []string{"config"}, OptionalKeys: []string{"topic"}},
		},
		{
			Name: "rolling_restart", Description: "brokers or members restart one after the other", Scope: AffectsBrokers, StopsTarget: true,
			YAMLSyntax: FaultSyntax{AllowedTargets: []TargetKind{TargetEachBroker, TargetRack, TargetCluster, TargetGroupMember}, IsTargetOptional: true, OptionalKeys: []string{"pause", "protocol"}},
		},
		{Name: "consumer_stop", Description: "a member closes and leaves its group", Scope: AffectsClients, StopsTarget: true, YAMLSyntax: member},
		{
			Name: "add_partitions", Description: "a topic gets more partitions", Scope: AffectsTopics, IsOngoing: true,
			RealKafkaUnsupportedReason: "what a run records is accounted for by the partitions that its topics begin with",
			YAMLSyntax:                 FaultSyntax{RequiredKeys: []string{"topic", "partitions"}},
		},
		{
			Name: "evacuation", Description: "a cluster's load moves to another one", Scope: AffectsProducerRouting, IsOngoing: true,
			YAMLSyntax: FaultSyntax{AllowedTargets: []TargetKind{TargetCluster}, RequiredKeys: []string{"to"}},
		},
		{
			Name: "slow_cpu", Description: "the broker's processors take `factor` times as long, as on an overbooked host", Scope: AffectsBrokers, IsOngoing: true,
			RealKafkaUnsupportedReason: "a container that is limited runs at full speed until its share of each 100 ms is used up",
			YAMLSyntax:                 FaultSyntax{AllowedTargets: brokers, RequiredKeys: []string{"factor"}, AllowedFailureUnits: machines},
		},
		{
			Name: "service_slow", Description: "an instance of a service takes `factor` times as long for its own work", Scope: AffectsServices, IsOngoing: true,
			YAMLSyntax: service("factor"),
		},
		{Name: "service_crash", Description: "an instance of a service dies, with all that it works on", Scope: AffectsServices, IsOngoing: true, YAMLSyntax: service()},
		{
			Name: "service_errors", Description: "an instance of a service answers a share of its calls with an error", Scope: AffectsServices, IsOngoing: true,
			YAMLSyntax: service("share"),
		},
		{
			Name: "node_loss", Description: "the node of a group's first member dies with all members on it, which start again where there is room", Scope: AffectsClients, StopsTarget: true,
			RealKafkaUnsupportedReason: "members run as processes of this machine, and on no nodes", YAMLSyntax: FaultSyntax{AllowedTargets: []TargetKind{TargetConsumerNode}},
		},
		{
			Name: "reassign", Description: "the replicas of `topics` move to the brokers in `to`", Scope: AffectsBrokers,
			YAMLSyntax: FaultSyntax{RequiredKeys: []string{"to"}, OptionalKeys: []string{"topics", "throttle", "moves_per_broker"}},
		},
		{
			Name: "add_brokers", Description: "`count` empty brokers take their share of the replicas", Scope: AffectsBrokers,
			YAMLSyntax: FaultSyntax{RequiredKeys: []string{"count"}, OptionalKeys: []string{"throttle", "moves_per_broker"}},
		},
		{
			Name: "remove_broker", Description: "a broker's replicas move to the others; then it stops", Scope: AffectsBrokers,
			YAMLSyntax: FaultSyntax{AllowedTargets: []TargetKind{TargetBroker}, OptionalKeys: []string{"throttle", "moves_per_broker"}},
		},
		{
			Name: "replace_broker", Description: "a broker stops, and after `duration` an empty machine with its id copies its replicas", Scope: AffectsBrokers, StopsTarget: true, DestroysData: true,
			YAMLSyntax: FaultSyntax{AllowedTargets: []TargetKind{TargetBroker, TargetLeaderOf, TargetFollowerOf, TargetRandomBroker}, OptionalKeys: []string{"throttle"}},
		},
		{
			Name: "group_switch", Description: "a group stops, and after `duration` goes on in a mirror of its topics, at the `offsets` that it finds there", Scope: AffectsClients, StopsTarget: true,
			RealKafkaUnsupportedReason: "neither a second cluster nor MirrorMaker 2 is started",
			YAMLSyntax:                 FaultSyntax{AllowedTargets: []TargetKind{TargetGroupMember}, OptionalKeys: []string{"offsets", "every"}},
		},
	}
}
