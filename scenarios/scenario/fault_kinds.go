package scenario

import (
	"fmt"
	"slices"
)

// FaultKind identifies a type of fault.
type FaultKind uint8

// Fault kinds, in the order of AllFaultTraits. Partial results store the numbers.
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
	ConsumerHang // the application blocks, while its client keeps sending heartbeats
	ServiceWrong // a service responds, but with a wrong result
	ObjectStoreOutage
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
	AffectsObjectStore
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

// AllFaultKinds holds all fault kinds in numeric order, starting at 1.
var AllFaultKinds = buildAllFaultKinds()

func buildAllFaultKinds() []FaultKind {
	all := make([]FaultKind, len(AllFaultTraits))
	for i := range all {
		all[i] = FaultKind(i + 1)
	}
	return all
}

// Traits returns the name, scope and other properties of the fault kind. It panics for an unknown
// kind, so that such a fault is never silently ignored.
func (k FaultKind) Traits() FaultTraits {
	if k == 0 || int(k) > len(AllFaultTraits) {
		panic(fmt.Sprintf("scenario: %d is no kind of fault", k))
	}
	return AllFaultTraits[k-1]
}

// AffectsServers reports whether faults of this kind affect brokers, controllers or the network
// between them.
func (k FaultKind) AffectsServers() bool {
	scope := k.Traits().Scope
	return scope != AffectsClients && scope != AffectsProducerRouting && scope != AffectsServices &&
		scope != AffectsObjectStore && k != AddPartitions
}

// String returns the kind's name in a scenario file.
func (k FaultKind) String() string { return k.Traits().Name }

// A FaultSyntax lists the targets and keys that a fault kind requires or allows.
type FaultSyntax struct {
	AllowedTargets []TargetKind
	// IsTargetOptional is true if the target may be omitted, in which case the fault affects every
	// broker.
	IsTargetOptional bool
	RequiredKeys     []string // YAML keys required in addition to at, kind and target
	OptionalKeys     []string
	AllowsBetweenKey bool // the fault may list two sets of nodes under between instead of a target
	// component types that may fail in a random fault of this kind, such as "broker" or "rack"
	AllowedFailureUnits []string
}

// AllFaultTraits holds the traits of every fault kind, in the order of the FaultKind constants.
var AllFaultTraits = buildAllFaultTraits()

func buildAllFaultTraits() []FaultTraits {
	brokers := []TargetKind{
		TargetBroker, TargetLeaderOf, TargetFollowerOf, TargetRandomBroker, TargetEachBroker, TargetRack, TargetCluster,
	}
	controllers := []TargetKind{TargetController, TargetActiveController}
	servers := append(slices.Clip(brokers), controllers...)
	networkTargets := append(slices.Clip(servers), TargetProducer, TargetGroupMember, TargetClients)
	machines := []string{"broker", "disk", "machine"}
	failureDomains := append(slices.Clip(machines), "rack", "cluster")
	clients := []string{"client"}
	anyBroker := FaultSyntax{AllowedTargets: brokers, AllowedFailureUnits: failureDomains}
	const pageCacheSurvives = "the page cache survives a container, " +
		"so the unflushed data that a failed machine would lose is not lost"
	member := FaultSyntax{AllowedTargets: []TargetKind{TargetGroupMember}, AllowedFailureUnits: clients}
	service := func(requiredKeys ...string) FaultSyntax {
		return FaultSyntax{AllowedTargets: []TargetKind{TargetService}, RequiredKeys: requiredKeys}
	}
	return []FaultTraits{
		{
			Name:        "broker_crash",
			Description: "the broker process is killed; unflushed data survives in the page cache",
			Scope:       AffectsBrokers,
			StopsTarget: true,
			YAMLSyntax:  anyBroker,
		},
		{
			Name:        "broker_stop",
			Description: "the broker performs a controlled shutdown, and transfers its leadership first",
			Scope:       AffectsBrokers,
			StopsTarget: true,
			YAMLSyntax:  anyBroker,
		},
		{
			Name:        "broker_pause",
			Description: "the process is paused: connections stay open, but requests get no response",
			Scope:       AffectsBrokers,
			StopsTarget: true,
			YAMLSyntax:  anyBroker,
		},
		{
			Name:                       "machine_loss",
			Description:                "the machine fails, and data that was not flushed to disk is lost",
			Scope:                      AffectsBrokers,
			StopsTarget:                true,
			DestroysData:               true,
			RealKafkaUnsupportedReason: pageCacheSurvives,
			YAMLSyntax:                 FaultSyntax{AllowedTargets: servers, AllowedFailureUnits: failureDomains},
		},
		{
			Name:         "disk_loss",
			Description:  "all log directories are lost; the broker restarts empty and re-replicates its partitions",
			Scope:        AffectsBrokers,
			StopsTarget:  true,
			DestroysData: true,
			YAMLSyntax:   anyBroker,
		},
		{
			Name:        "partition",
			Description: "a network partition blocks all traffic between two sets of nodes",
			Scope:       AffectsNetwork,
			YAMLSyntax: FaultSyntax{
				RequiredKeys: []string{"between"}, AllowsBetweenKey: true, AllowedFailureUnits: []string{"broker"},
			},
		},
		{
			Name:        "network_delay",
			Description: "each message is delayed by `delay`",
			Scope:       AffectsNetwork,
			IsOngoing:   true,
			YAMLSyntax: FaultSyntax{
				AllowedTargets:      networkTargets,
				RequiredKeys:        []string{"delay"},
				OptionalKeys:        []string{"jitter"},
				AllowsBetweenKey:    true,
				AllowedFailureUnits: machines,
			},
		},
		{
			Name:        "network_loss",
			Description: "a fraction of the packets is lost",
			Scope:       AffectsNetwork,
			IsOngoing:   true,
			YAMLSyntax: FaultSyntax{
				AllowedTargets:      networkTargets,
				RequiredKeys:        []string{"loss"},
				AllowsBetweenKey:    true,
				AllowedFailureUnits: machines,
			},
		},
		{
			Name: "slow_disk", Description: "the disk is `factor` times slower", Scope: AffectsBrokers, IsOngoing: true,
			RealKafkaUnsupportedReason: "all containers share one disk and one page cache, " +
				"so a single broker's disk cannot be slowed down",
			YAMLSyntax: FaultSyntax{
				AllowedTargets: brokers, RequiredKeys: []string{"factor"}, AllowedFailureUnits: machines,
			},
		},
		{
			Name:         "rack_loss",
			Description:  "all machines in a rack or availability zone fail at once (alias: `zone_loss`)",
			Scope:        AffectsBrokers,
			StopsTarget:  true,
			DestroysData: true,
			YAMLSyntax: FaultSyntax{
				AllowedTargets: []TargetKind{TargetRack}, AllowedFailureUnits: []string{"rack"},
			},
		},
		{
			Name:        "controller_crash",
			Description: "a controller process is killed",
			Scope:       AffectsControllers,
			StopsTarget: true,
			YAMLSyntax:  FaultSyntax{AllowedTargets: controllers, AllowedFailureUnits: []string{"controller"}},
		},
		{
			Name:        "consumer_crash",
			Description: "a consumer is killed without leaving its group",
			Scope:       AffectsClients,
			StopsTarget: true,
			YAMLSyntax:  member,
		},
		{
			Name:        "consumer_pause",
			Description: "a consumer process is paused, which also stops its heartbeats",
			Scope:       AffectsClients,
			StopsTarget: true,
			YAMLSyntax:  member,
		},
		{
			Name:        "producer_crash",
			Description: "a producer is killed, and its buffered records are lost",
			Scope:       AffectsClients,
			StopsTarget: true,
			YAMLSyntax:  FaultSyntax{AllowedTargets: []TargetKind{TargetProducer}, AllowedFailureUnits: clients},
		},
		{
			Name:        "slow_downstream",
			Description: "a consumer's processing is `factor` times slower",
			Scope:       AffectsClients,
			IsOngoing:   true,
			YAMLSyntax: FaultSyntax{
				AllowedTargets:      []TargetKind{TargetGroupMember, TargetClients},
				RequiredKeys:        []string{"factor"},
				AllowedFailureUnits: clients,
			},
		},
		{
			Name: "config_change", Description: "a topic's settings change", Scope: AffectsTopics, IsOngoing: true,
			YAMLSyntax: FaultSyntax{RequiredKeys: []string{"config"}, OptionalKeys: []string{"topic"}},
		},
		{
			Name:        "rolling_restart",
			Description: "brokers or consumers restart one at a time",
			Scope:       AffectsBrokers,
			StopsTarget: true,
			YAMLSyntax: FaultSyntax{
				AllowedTargets:   []TargetKind{TargetEachBroker, TargetRack, TargetCluster, TargetGroupMember},
				IsTargetOptional: true,
				OptionalKeys:     []string{"pause", "protocol"},
			},
		},
		{
			Name:        "consumer_stop",
			Description: "a consumer shuts down cleanly and leaves its group",
			Scope:       AffectsClients,
			StopsTarget: true,
			YAMLSyntax:  member,
		},
		{
			Name: "add_partitions", Description: "a topic gets more partitions", Scope: AffectsTopics, IsOngoing: true,
			RealKafkaUnsupportedReason: "records are tracked only for the partitions that exist at the start of a run",
			YAMLSyntax:                 FaultSyntax{RequiredKeys: []string{"topic", "partitions"}},
		},
		{
			Name:        "evacuation",
			Description: "a cluster's producers move to another cluster",
			Scope:       AffectsProducerRouting,
			IsOngoing:   true,
			YAMLSyntax:  FaultSyntax{AllowedTargets: []TargetKind{TargetCluster}, RequiredKeys: []string{"to"}},
		},
		{
			Name:        "slow_cpu",
			Description: "the broker's CPU is `factor` times slower, as on an oversubscribed host",
			Scope:       AffectsBrokers,
			IsOngoing:   true,
			YAMLSyntax: FaultSyntax{
				AllowedTargets: brokers, RequiredKeys: []string{"factor"}, AllowedFailureUnits: machines,
			},
		},
		{
			Name:        "service_slow",
			Description: "a service instance is `factor` times slower at its own work",
			Scope:       AffectsServices,
			IsOngoing:   true,
			YAMLSyntax:  service("factor"),
		},
		{
			Name:        "service_crash",
			Description: "a service instance is killed, and its calls in progress are lost",
			Scope:       AffectsServices,
			IsOngoing:   true,
			YAMLSyntax:  service(),
		},
		{
			Name:        "service_errors",
			Description: "a service instance fails a fraction of its calls",
			Scope:       AffectsServices,
			IsOngoing:   true,
			YAMLSyntax:  service("share"),
		},
		{
			Name: "node_loss",
			Description: "the node that runs a group's first consumer fails; " +
				"all consumers on it are rescheduled to nodes with free capacity",
			Scope:                      AffectsClients,
			StopsTarget:                true,
			RealKafkaUnsupportedReason: "the test consumers run as local processes, not on Kubernetes nodes",
			YAMLSyntax:                 FaultSyntax{AllowedTargets: []TargetKind{TargetConsumerNode}},
		},
		{
			Name:        "reassign",
			Description: "the replicas of `topics` move to the brokers in `to`",
			Scope:       AffectsBrokers,
			YAMLSyntax: FaultSyntax{
				RequiredKeys: []string{"to"}, OptionalKeys: []string{"topics", "throttle", "moves_per_broker"},
			},
		},
		{
			Name:        "add_brokers",
			Description: "`count` empty brokers join, and replicas are rebalanced onto them",
			Scope:       AffectsBrokers,
			YAMLSyntax: FaultSyntax{
				RequiredKeys: []string{"count"}, OptionalKeys: []string{"throttle", "moves_per_broker"},
			},
		},
		{
			Name:        "remove_broker",
			Description: "a broker's replicas move to the other brokers, and then it shuts down",
			Scope:       AffectsBrokers,
			YAMLSyntax: FaultSyntax{
				AllowedTargets: []TargetKind{TargetBroker}, OptionalKeys: []string{"throttle", "moves_per_broker"},
			},
		},
		{
			Name: "replace_broker",
			Description: "a broker stops; after `duration`, an empty machine with the same ID re-replicates its " +
				"partitions",
			Scope:        AffectsBrokers,
			StopsTarget:  true,
			DestroysData: true,
			YAMLSyntax: FaultSyntax{
				AllowedTargets: []TargetKind{TargetBroker, TargetLeaderOf, TargetFollowerOf, TargetRandomBroker},
				OptionalKeys:   []string{"throttle"},
			},
		},
		{
			Name: "group_switch",
			Description: "a group stops; after `duration`, it resumes on a mirror of its topics at the given " +
				"`offsets`, in the standby cluster if there is one",
			Scope:       AffectsClients,
			StopsTarget: true,
			RealKafkaUnsupportedReason: "the group needs a second cluster to switch to; add one, " +
				"and a group with framework: connect that mirrors its topics",
			YAMLSyntax: FaultSyntax{
				AllowedTargets: []TargetKind{TargetGroupMember}, OptionalKeys: []string{"offsets", "every", "to"},
			},
		},
		{
			Name: "consumer_hang", Scope: AffectsClients, StopsTarget: true, YAMLSyntax: member,
			Description: "the application hangs until the fault ends or its process is killed, " +
				"but heartbeats continue; a Java consumer leaves the " +
				"group after max.poll.interval.ms, and franz-go does not (alias: `consumer_stuck`)",
			RealKafkaUnsupportedReason: "the test consumers cannot be made to hang; " +
				"use slow_downstream with a large factor instead",
		},
		{
			Name:        "service_wrong",
			Description: "a service instance returns a wrong result for a fraction of its calls",
			Scope:       AffectsServices,
			IsOngoing:   true,
			RealKafkaUnsupportedReason: "the test services return no results that could be wrong; " +
				"use service_errors instead",
			YAMLSyntax: service("share"),
		},
		{
			Name:        "object_store_outage",
			Description: "uploads to the object store of tiered storage and reads from it fail",
			Scope:       AffectsObjectStore,
			IsOngoing:   true,
			YAMLSyntax: FaultSyntax{
				AllowedTargets:      []TargetKind{TargetCluster},
				IsTargetOptional:    true,
				AllowedFailureUnits: []string{"cluster"},
			},
		},
	}
}
