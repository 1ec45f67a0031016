package batch

// Partitions that a fault adds to a topic exist on their brokers, empty, from the start of the run.
// Until the fault they are hidden from clients and excluded from the metrics. The time to create
// them is not modeled: it is tens of milliseconds, whereas clients take minutes to refresh their
// metadata.

// gainsPartitions reports whether partitions are added to the topic during the run.
func (t *topicInfo) gainsPartitions() bool { return t.partitionCount > t.initialPartitionCount }
