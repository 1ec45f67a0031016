package setup

import (
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
)

// TopicAt returns a topic with the settings and the partition count that it has at the given time.
func (run *Run) TopicAt(topic int, at sim.Time) *scenario.Topic {
	return &run.SpecAt(at).Topics[topic]
}

// SpecAt returns the scenario with the topics as they are at the given time. Any negative time
// gives the topics as the scenario defines them.
func (run *Run) SpecAt(at sim.Time) *scenario.Spec {
	if h := run.Cluster.Topics(); h != nil {
		return h.SpecAt(at)
	}
	return run.Spec
}
