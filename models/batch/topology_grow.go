package batch

import "github.com/kafkasim/kafkasim/scenarios/scenario"

// Partitions that a fault adds to a topic stand on their brokers from the beginning, empty.
// Until the fault no client hears of them and nothing of them
// is counted. What is left out is the time of their creation, tens of milliseconds beside
// the minutes after which clients look.

// grown is how many partitions a topic has in the end.
func grown(spec *scenario.Spec, topic int) int {
	n := spec.Topics[topic].Partitions
	for i := range spec.Faults {
		if f := &spec.Faults[i]; f.Kind == scenario.AddPartitions && f.Topic == topic {
			n = max(n, f.Partitions)
		}
	}
	return n
}

// grows says whether a topic gets partitions during the run.
func (t *topicPlan) grows() bool { return t.count > t.created }
