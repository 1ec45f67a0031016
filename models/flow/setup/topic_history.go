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

// CreatedPartitionCount returns how many partitions a topic has at the time to which the cluster is
// set.
func (run *Run) CreatedPartitionCount(topic int) int {
	if h := run.Cluster.Topics(); h != nil {
		return h.CurrentSpec().Topics[topic].Partitions
	}
	return run.Spec.Topics[topic].Partitions
}

// LimitByEarlierRetention limits the size of a partition's log, in bytes, to its size at each
// earlier config change plus the bytes written since. Raising a retention limit does not bring
// deleted segments back. rate is in bytes per second.
func (run *Run) LimitByEarlierRetention(bytes float64, topic int, rate float64, at sim.Time, excess float64) float64 {
	if run.Cluster.Topics() == nil {
		return bytes
	}
	periods := run.Cluster.Topics().Periods()
	for i := 1; i < len(periods) && periods[i].From <= at; i++ {
		if x := &periods[i]; x.Fault.Kind == scenario.ConfigChange && x.Fault.Topic == topic {
			bytes = min(bytes,
				periods[i-1].Spec.RetainedBytes(topic, rate, x.From.Sub(0), excess)+float64(rate*at.Sub(x.From).Seconds()))
		}
	}
	return bytes
}

// These constants are arguments for Spec.RetainedBytes. They specify how far a log exceeds its
// retention limit, on average and at most.
const (
	MeanRetentionExcess = 0.5
	MaxRetentionExcess  = 1
)
