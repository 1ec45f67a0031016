package scenario

import (
	"slices"

	"github.com/kafkasim/kafkasim/scenarios/operator"
	"github.com/kafkasim/kafkasim/sim/lists"
	"github.com/kafkasim/kafkasim/sim/stats"
)

// FirstControllerID is the ID of a cluster's first dedicated controller. Brokers start at 1.
const FirstControllerID = 101

// A Cluster is one Kafka cluster.
type Cluster struct {
	Name        string
	Version     Version
	Brokers     []Broker // the cluster's brokers, ordered by broker ID, which starts at 1
	Controllers int      // number of dedicated controllers (IDs from 101); 0 means combined mode
	// number of brokers that are also controllers; 0 selects the default in VoterCount
	Combined int
	// ControllerRacks holds the rack of each dedicated controller.
	ControllerRacks []string
	// failure preset (YAML key fleet) that adds random faults to Spec.Faults; zero if there is none
	Fleet    FailurePreset `json:"-"`
	ELR      bool          // whether the feature eligible.leader.replicas.version is 1
	Config   BrokerConfig
	Settings []Setting `json:"-"` // broker settings as written, for real brokers
	// IsELRAssumed is true if ELR is on only because that is the default of a new cluster.
	IsELRAssumed bool `json:"-"`
	// Kafka settings that were converted to scenario keys or are not simulated
	OtherSettings []Setting `json:"-"`
	// number of entries at the end of Brokers that join during the run (add_brokers)
	Added int
	// Kubernetes operator that manages the cluster; nil if there is none
	Operator *operator.Config
	// Kubernetes names from the imported Strimzi manifests; nil if none were imported
	Strimzi *StrimziNames `json:"-"`
	// HasEphemeralStorage is true if the real brokers lose their logs with their pods. Simulated ones keep them.
	HasEphemeralStorage bool `json:"-"`
	// UsesZooKeeper is true if the real cluster does. It is simulated with KRaft controllers, and the
	// parser has already applied the differences to Config and to the topics.
	UsesZooKeeper bool `json:"-"`
	// HasZooKeeperSession is true if Config.SessionTimeout comes from zookeeper.session.timeout.ms or its default.
	HasZooKeeperSession bool `json:"-"`
	// BalancedLeaders is true if replicas and preferred leaders are spread evenly over the brokers
	// (leaders: balanced) instead of being placed as Kafka does when it creates a topic.
	BalancedLeaders bool
	// FirstActiveVoter is the position, from 1, of the controller that is active at the start of a
	// run. With 0, each run draws one. Only the reduced scenarios of models/flow/impact set it.
	FirstActiveVoter int
	// OmittedPartitionsPerFetcher is the number of partitions in each follower's fetch session that
	// cost CPU time but are not simulated. Only the reduced scenarios of models/flow/impact set it.
	OmittedPartitionsPerFetcher int
	// OmittedReplicasPerBroker is the number of replicas that a reduced scenario leaves out on each broker.
	// They prolong the leader changes of a controlled shutdown.
	OmittedReplicasPerBroker int
	// HasStratifiedStalls makes the write stalls of all brokers and runs one stratified sample. The
	// flow model sets it for its baselines, which are too short for random stalls.
	HasStratifiedStalls bool
	// FullLogs is true if each log starts with what its retention holds at the scenario's mean rate
	// (logs: full). See Spec.InitialLogAge.
	FullLogs       bool
	StatesDiskSize bool // false if the disks have no size, or that of their hardware profile
	// EstablishedProducers is set where a simulation empties the logs of a cluster that is not new. See
	// HasEstablishedProducers.
	EstablishedProducers bool
	// RandomMetadataAges is set where a simulation is a part of a scenario that HasRandomMetadataAges.
	RandomMetadataAges bool
	ObjectStore        ObjectStore
	// SocketBuffers are those of the brokers. They are set only if the cluster has a link.
	SocketBuffers SocketBuffers
}

// A Broker is a Kafka broker and the machine it runs on.
type Broker struct {
	ID       int // broker ID, starting at 1
	Rack     string
	Hardware *Hardware
	Omitted  OmittedHardware `json:"-"`
}

// VoterCount returns the number of controllers in the cluster's KRaft quorum. These are the
// dedicated controllers if there are any, and otherwise the brokers that are also controllers
// (combined mode). Combined mode defaults to 3 voters, or to 1 if there are fewer than three
// brokers.
func (c *Cluster) VoterCount() int {
	switch n := len(c.InitialBrokers()); {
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

// VoterBrokerIndexes returns the zero-based indexes of the brokers that are also controllers in combined
// mode, in ascending order. It picks the first broker of each rack, then the second, and so on, so
// that the quorum survives the loss of a rack. Without racks it picks the first brokers.
func (c *Cluster) VoterBrokerIndexes() []int {
	countByRack := make(map[string]int)
	indexInRack := make([]int, len(c.InitialBrokers())) // for each broker, the number of earlier brokers in its rack
	order := make([]int, len(indexInRack))
	for i := range indexInRack {
		rack := c.Brokers[i].Rack
		indexInRack[i] = countByRack[rack]
		order[i] = i
		countByRack[rack]++
	}
	slices.SortStableFunc(order, func(a, b int) int { return indexInRack[a] - indexInRack[b] })
	voters := order[:c.VoterCount()]
	slices.Sort(voters)
	return voters
}

// Racks returns the brokers' racks in order of first appearance.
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

// AllRacks returns the sorted names of the racks that contain a broker or a dedicated controller.
func (c *Cluster) AllRacks() []string {
	racks := append(c.Racks(), c.ControllerRacks...)
	slices.Sort(racks)
	return slices.DeleteFunc(slices.Compact(racks), func(rack string) bool { return rack == "" })
}

// AffectedControllerIDs returns the IDs, from 101, of the dedicated controllers in the rack that
// target t names. The result is nil unless the fault is a rack loss or a network fault, because
// broker faults do not affect dedicated controllers. Fault.Between lists the two sides of a network
// fault. A controller that is listed there explicitly is omitted, because it stays on the listed
// side regardless of its rack. activeID is the ID of the active controller, or 0 if it is unknown.
func (f *Fault) AffectedControllerIDs(c *Cluster, t *Target, activeID int) []int {
	if t.Kind != TargetRack ||
		(f.Kind != RackLoss && f.Kind != NetworkPartition && f.Kind != NetworkDelay && f.Kind != NetworkLoss) {
		return nil
	}
	var ids []int
	for i, rack := range c.ControllerRacks {
		namesController := func(o Target) bool {
			return (o.Kind == TargetController && o.Node == FirstControllerID+i) ||
				(o.Kind == TargetActiveController && activeID == FirstControllerID+i)
		}
		if rack == t.Rack && !slices.ContainsFunc(f.Between[0], namesController) &&
			!slices.ContainsFunc(f.Between[1], namesController) {
			ids = append(ids, FirstControllerID+i)
		}
	}
	return ids
}

// NamesActiveController reports whether a side of a network fault lists the active controller.
func (f *Fault) NamesActiveController() bool {
	return slices.ContainsFunc(slices.Concat(f.Between[:]...), func(t Target) bool {
		return t.Kind == TargetActiveController
	})
}

// VoterRacks returns the rack of each controller.
func (c *Cluster) VoterRacks() []string {
	if c.Controllers > 0 {
		return c.ControllerRacks
	}
	return lists.Map(c.VoterBrokerIndexes(), func(b int) string { return c.Brokers[b].Rack })
}

// VoterCountInRack returns the number of controllers in a rack.
func (c *Cluster) VoterCountInRack(rack string) int {
	return stats.CountFunc(c.VoterRacks(), func(r string) bool { return r == rack })
}

// RoundRobinRacks assigns n nodes to racks in round-robin order and returns each node's rack.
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

// InitialBrokers returns the brokers on which topics are placed at creation. It excludes the
// brokers of add_brokers faults, which come last in Brokers and are empty until they are added.
func (c *Cluster) InitialBrokers() []Broker { return c.Brokers[:len(c.Brokers)-c.Added] }

// CanCreateOffsetsTopic reports whether __consumer_offsets can be created. Without that topic, no
// consumer group can find its coordinator. Creation requires at least
// offsets.topic.replication.factor registered brokers, fenced or not (StripedReplicaPlacer.place).
// With fewer brokers, each FindCoordinator request triggers an attempt to create the topic, which
// fails with INVALID_REPLICATION_FACTOR (KafkaApis.getCoordinator).
func (c *Cluster) CanCreateOffsetsTopic() bool {
	return c.Config.OffsetsReplicationFactor <= len(c.InitialBrokers())
}

// HasAutomaticBrokerReplacement reports whether the cluster has an operator that replaces failed brokers.
func (c *Cluster) HasAutomaticBrokerReplacement() bool {
	return c.Operator != nil && c.Operator.ReplaceAfter != Forever
}

// IsOperatorRestart reports whether a fault is a rolling restart of brokers that the cluster's
// operator performs.
func (s *Spec) IsOperatorRestart(f *Fault) bool {
	return f.Kind == RollingRestart && f.Target.Kind != TargetGroupMember &&
		s.Clusters[f.Target.Cluster].Operator != nil
}

// ClusterLabel returns the name of a cluster, or "" if it is the only one.
func (s *Spec) ClusterLabel(cluster int) string {
	if len(s.Clusters) == 1 {
		return ""
	}
	return s.Clusters[cluster].Name
}

// StrimziNames are the Kubernetes names that a cluster's Strimzi manifests imply. They label the
// series that alert rules read and do not affect the simulation.
type StrimziNames struct {
	Cluster, Namespace string // Kafka resource name and namespace; empty if the manifests omit them
	// Brokers and Controllers are the pods in the order of the simulated nodes. Controllers has only
	// the pods that are not brokers.
	Brokers, Controllers []StrimziPod
	NextNodeID           int // next unused Kafka node ID
}

// A StrimziPod is a node of a node pool. Strimzi names it CLUSTER-POOL-ID.
type StrimziPod struct {
	Pool   string
	NodeID int
	Volume string // ID of the pod's first JBOD volume; empty without JBOD
}

// DefaultNodePool is the pool name in the pods of a Kafka resource that has no node pools.
const DefaultNodePool = "kafka"

// StrimziPodOfNode returns the Strimzi pod of a broker (IDs from 1) or a dedicated controller (IDs from 101). If
// the scenario has more nodes than the imported manifests, the extra nodes join the last node pool
// of their role.
func (c *Cluster) StrimziPodOfNode(id int, isBroker bool) StrimziPod {
	n := c.Strimzi
	if n == nil || len(n.Brokers) == 0 {
		return StrimziPod{Pool: DefaultNodePool, NodeID: id}
	}
	pods := n.Brokers
	index := id - 1
	next := n.NextNodeID
	if !isBroker {
		pods = n.Controllers
		index = id - FirstControllerID
		next += max(0, len(c.Brokers)-len(n.Brokers))
	}
	if index < len(pods) {
		return pods[index]
	}
	added := StrimziPod{Pool: "controller"}
	if len(pods) > 0 {
		added = pods[len(pods)-1]
	}
	added.NodeID = next + index - len(pods)
	return added
}
