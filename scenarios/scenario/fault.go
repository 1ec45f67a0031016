package scenario

import (
	"slices"
	"time"
)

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

// Refuge is the topic of another cluster that takes what a producer writes to one of its
// topics while its own cluster is evacuated: its standby if that is there, else the topic of
// the same name. It is -1 where there is neither, so that the producer stays.
func (s *Spec) Refuge(p *Producer, topic, cluster int) int {
	if p.Standby != nil && s.Topics[p.Standby.Topic].Cluster == cluster {
		return p.Standby.Topic
	}
	return slices.IndexFunc(s.Topics, func(t Topic) bool { return t.Cluster == cluster && t.Name == s.Topics[topic].Name })
}
