package scenarios

import "time"

// A Fault is something that breaks at a time, or by a random process.
type Fault struct {
	At       time.Duration
	Kind     FaultKind
	Target   Target
	Duration time.Duration // Forever: never heals; RollingRestart: how long each broker or member stays away, 0 by default
	Line     int           // in the file, for messages

	Between [2][]Target   // NetworkPartition: the two sides; NetworkDelay and NetworkLoss may name them too
	Delay   time.Duration // NetworkDelay: added to each message, one way
	Jitter  time.Duration // NetworkDelay: uniform in ±Jitter around Delay; 0 = none
	Loss    float64       // NetworkLoss: 0..1 of packets
	Factor  float64       // of what takes longer: how many times (≥ 1)
	Share   float64       `json:",omitempty"` // ServiceErrors: 0..1 of the answers
	Pause   time.Duration // RollingRestart: between one's return and the next one's stop
	Topic   int           // ConfigChange, AddPartitions: the topic, or -1
	Change  []ConfigChangeValue
	// Partitions is how many the topic has afterwards (AddPartitions).
	Partitions int `json:",omitempty"`
	To         int `json:",omitempty"` // Evacuation: the cluster that producers go to
	// Protocol is the one that members come back with (RollingRestart); 0: the one that they had.
	Protocol Protocol `json:",omitempty"`

	Process *FaultProcess // random; nil = once, at At
	// Drawn is whether it came of a random fault, for one run.
	Drawn bool `json:"-"`

	Move   *Move   `json:",omitempty"` // of the kinds that move data
	Switch *Switch `json:",omitempty"` // GroupSwitch
}

// ConfigChangeValue is one setting that a config_change gives a topic.
type ConfigChangeValue struct {
	Name  string // Kafka's name; only settings in TopicConfig
	Value string
}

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
