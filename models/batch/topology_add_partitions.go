package batch

import "github.com/kafkasim/kafkasim/scenarios/scenario"

// Partitions that a fault adds to a topic exist on their brokers, empty, from the start of the run.
// Until the fault they are hidden from clients and excluded from the metrics. The time to create
// them is not modeled: it is tens of milliseconds, whereas clients take minutes to refresh their
// metadata.

// finalPartitionCount returns the number of partitions that a topic has after all add_partitions
// faults.
func finalPartitionCount(spec *scenario.Spec, topic int) int {
	n := spec.Topics[topic].Partitions
	for i := range spec.Faults {
		if f := &spec.Faults[i]; f.Kind == scenario.AddPartitions && f.Topic == topic {
			n = max(n, f.Partitions)
		}
	}
	return n
}

// gainsPartitions reports whether partitions are added to the topic during the run.
func (t *topicInfo) gainsPartitions() bool { return t.partitionCount > t.initialPartitionCount }
