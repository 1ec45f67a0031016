package scenario

import "slices"

// MetricKind determines how the values of a metric are aggregated and evaluated.
type MetricKind uint8

// Metric kinds. Counts and gauges have one value per replication (a run with its own seed). A ratio
// divides two totals. A distribution has many values per replication.
const (
	CountMetric MetricKind = iota + 1
	RatioMetric
	GaugeMetric
	DistributionMetric
)

// String returns the kind's name in the result's JSON.
func (k MetricKind) String() string {
	switch k {
	case CountMetric:
		return "count"
	case RatioMetric:
		return "ratio"
	case GaugeMetric:
		return "gauge"
	case DistributionMetric:
		return "distribution"
	}
	return "unknown"
}

// MetricDirection indicates whether lower or higher values of a metric are better.
type MetricDirection uint8

// Metric directions. Lower or higher is better only for outcomes, such as lost, late or duplicated
// records, write unavailability and consumer cost. Offered load, traffic and the cluster's
// reactions to a fault have NoDirection. For example, an extra election or rebalance may keep a
// stall short, and an ISR shrink may keep writes available.
const (
	NoDirection MetricDirection = iota
	LessIsBetter
	MoreIsBetter
)

// String returns the direction's name in files, or "" for NoDirection.
func (d MetricDirection) String() string {
	switch d {
	case LessIsBetter:
		return "less"
	case MoreIsBetter:
		return "more"
	case NoDirection:
	}
	return ""
}

// A VerificationRole determines whether a metric affects the verdict when a simulated result is
// compared with a measurement on real Kafka (docs/contract.md).
type VerificationRole uint8

// Roles that a metric can have when a simulation is compared with real Kafka.
const (
	// RoleDecidesVerdict marks the metrics that users rely on. They decide whether a simulation
	// agrees with a measurement on real Kafka.
	RoleDecidesVerdict VerificationRole = iota + 1
	// RoleInformational marks metrics that are shown when a simulation is compared with real Kafka,
	// but that do not affect the verdict. These are utilization and cost metrics, and metrics
	// derived from the decisive ones.
	//
	// The metric consumers.time also has this role. Without an autoscaler, its prediction is one
	// exact number. The measured value differs from it by one 50 ms sampling interval, so the
	// comparison would be meaningless.
	RoleInformational
	// RoleNotCompared marks metrics that are left out of a comparison with real Kafka, because they
	// have no comparable value per run.
	RoleNotCompared
)

// A Metric is an entry in the catalog of the metrics that a result can hold.
type Metric struct {
	Name             string
	Unit             string // unit of the metric's values, such as "records", "s", "ratio" or "bytes/s"; "" for a count of events
	Kind             MetricKind
	AllowedLabels    []string // labels that may qualify the metric's name, such as group in lag.records{group=viewing-history}
	Direction        MetricDirection
	VerificationRole VerificationRole
	Description      string
	KafkaNames       []KafkaMetricName // names of the equivalent Kafka metrics
}

// A KafkaMetricName is the Prometheus name of the Kafka metric that corresponds to a kafkasim
// metric. The JMX exporter derives it from the MBean name, using its example Kafka configuration
// with lowercaseOutputName. For example,
// kafka.server:type=ReplicaManager,name=UnderReplicatedPartitions becomes
// kafka_server_replicamanager_underreplicatedpartitions.
type KafkaMetricName struct {
	Name          string // Prometheus metric name; counters omit the _total suffix
	RequiredLabel string // label that a kafkasim metric needs to get this name; "" matches only unlabelled metrics, "*" matches all
	IsTimeSeries  bool   // true for a time series, false for one value per run
	ExportedLabel string // name under which RequiredLabel is exported to Prometheus; "" keeps kafkasim's label name
	Help          string // Prometheus help text; if empty, the metric's Description is used
}

// MetricByName returns the metric with the given name, without labels, and reports whether it
// exists.
func MetricByName(name string) (Metric, bool) { return findMetric(Metrics(), name) }

// TimelineMetricByName returns the metric that a time series in a result shows, and reports whether
// it exists. The name must have no labels. It searches both Metrics and the metrics that exist only
// as time series.
func TimelineMetricByName(name string) (Metric, bool) {
	return findMetric(append(timelineOnlyMetrics(), Metrics()...), name)
}

func findMetric(all []Metric, name string) (Metric, bool) {
	if i := slices.IndexFunc(all, func(m Metric) bool { return m.Name == name }); i >= 0 {
		return all[i], true
	}
	return Metric{}, false
}

// Metrics returns the catalog of all result metrics, in the order in which reports list them
// (docs/contract.md).
func Metrics() []Metric {
	return slices.Concat(recordCountMetrics(), durabilityMetrics(), latencyAndClusterMetrics(), serviceMetrics(), clusterOperationMetrics())
}

const replicaManagerMetricPrefix = "kafka_server_replicamanager_"

func recordCountMetrics() []Metric {
	const records = "records"
	producerLabels, consumerLabels := []string{"cluster", "topic", "producer"}, []string{"cluster", "topic", "group"}
	const (
		messagesIn = "kafka_server_brokertopicmetrics_messagesin"
		help       = "Records that brokers have taken in and acknowledged. Kafka also counts those that it took in and never acknowledged."
	)
	acked := []KafkaMetricName{
		{Name: messagesIn, IsTimeSeries: true, Help: help},
		{Name: messagesIn, Help: help},
		{Name: messagesIn, RequiredLabel: "topic", Help: help},
		{Name: "kafka_producer_producer_metrics_record_send", RequiredLabel: "producer", ExportedLabel: "client_id", Help: "Records that a producer has sent and had acknowledged."},
	}
	return []Metric{
		{"records.generated", records, CountMetric, producerLabels, NoDirection, RoleDecidesVerdict, "offered by applications", nil},
		{"records.acked", records, CountMetric, producerLabels, MoreIsBetter, RoleDecidesVerdict, "the producer reported success", acked},
		{"records.delivered", records, CountMetric, producerLabels, MoreIsBetter, RoleDecidesVerdict, "distinct records processed by every group that should", nil},
		{"records.lost.acked", records, CountMetric, producerLabels, LessIsBetter, RoleDecidesVerdict, "acknowledged, then gone from the log for good before every group read them", nil},
		{"records.lost.buffer", records, CountMetric, producerLabels, LessIsBetter, RoleDecidesVerdict, "dropped because the client buffer was full", nil},
		{"records.lost.expired", records, CountMetric, producerLabels, LessIsBetter, RoleDecidesVerdict, "the producer gave up and the record is not in the log, or its transaction timed out", nil},
		{"records.lost.unconfirmed", records, CountMetric, producerLabels, LessIsBetter, RoleDecidesVerdict, "sent with acks=0 and not in the log at the end, unread", nil},
		{"records.lost.client_crash", records, CountMetric, producerLabels, LessIsBetter, RoleDecidesVerdict, "in the memory or the open transaction of a producer that died, or offered while it was down", nil},
		{"records.lost.retention", records, CountMetric, producerLabels, LessIsBetter, RoleDecidesVerdict, "deleted before a group read them", nil},
		{"records.lost.skipped", records, CountMetric, producerLabels, LessIsBetter, RoleDecidesVerdict, "passed over by a group that never processes them: committed too early, or skipped by auto.offset.reset", nil},
		{"records.in_flight_at_end", records, CountMetric, producerLabels, LessIsBetter, RoleDecidesVerdict, "in a buffer, or in the log and not yet processed, when the run ends", nil},
		{"records.truncated", records, CountMetric, producerLabels, LessIsBetter, RoleDecidesVerdict, "acknowledged records removed from the log, read before or not", nil},
		{"records.phantom", records, CountMetric, producerLabels, LessIsBetter, RoleDecidesVerdict, "reported failed, yet in the log", nil},
		{"records.duplicated.produced", records, CountMetric, producerLabels, LessIsBetter, RoleDecidesVerdict, "written twice", nil},
		{"records.duplicated.consumed", records, CountMetric, consumerLabels, LessIsBetter, RoleDecidesVerdict, "processed twice", nil},
		{"records.out_of_order", records, CountMetric, consumerLabels, LessIsBetter, RoleDecidesVerdict, "delivered after a later one of the same partition or key", nil},
		{"records.retried", records, CountMetric, consumerLabels, LessIsBetter, RoleNotCompared, "tried again, as their processing had failed (processing.failures)", nil},
		{"records.dead_lettered", records, CountMetric, consumerLabels, LessIsBetter, RoleNotCompared, "put aside as their processing failed (on_failure: dead_letter); delivered has them too", nil},
	}
}

func durabilityMetrics() []Metric {
	producerLabels := []string{"cluster", "topic", "producer"}
	return []Metric{
		{"durability.acked", "ratio", RatioMetric, producerLabels, MoreIsBetter, RoleInformational, "1 − lost.acked / acked", nil},
		{"durability.acked.nines", "nines", GaugeMetric, producerLabels, MoreIsBetter, RoleNotCompared, "−log10(lost.acked / acked)", nil},
		{"durability.end_to_end", "ratio", RatioMetric, producerLabels, MoreIsBetter, RoleInformational, "1 − Σ lost.* / generated", nil},
		{"durability.end_to_end.nines", "nines", GaugeMetric, producerLabels, MoreIsBetter, RoleNotCompared, "−log10(Σ lost.* / generated)", nil},
		{"loss.probability", "ratio", RatioMetric, producerLabels, LessIsBetter, RoleNotCompared, "share of runs in which any acknowledged record was lost", nil},
		{"loss.bound.acked", "records", GaugeMetric, producerLabels, LessIsBetter, RoleNotCompared, "the closed-form worst case for the run's faults: never exceeded", nil},
	}
}

func latencyAndClusterMetrics() []Metric {
	producerLabels, consumerLabels, partition := []string{"cluster", "topic", "producer"}, []string{"cluster", "topic", "group"}, []string{"cluster", "topic"}
	group, cluster, broker, resource := []string{"group"}, []string{"cluster"}, []string{"cluster", "broker"}, []string{"cluster", "broker", "resource"}
	kafkaNames := func(name string) []KafkaMetricName { return []KafkaMetricName{{Name: name, RequiredLabel: "*"}} }
	// Brokers have no MBean for consumer lag, so its name and labels are those of the widely used
	// danielqsj/kafka_exporter.
	lag := []KafkaMetricName{{"kafka_consumergroup_lag", "group", true, "consumergroup", "High watermark minus committed offset of a group, of each partition. " +
		"Where groups read more than 64 partitions it is that of each topic, and where they read more than 64 topics that of each group."}}
	return []Metric{
		{"produce.latency", "s", DistributionMetric, producerLabels, LessIsBetter, RoleDecidesVerdict, "from generated to acknowledged, over records", nil},
		{"delivery.latency", "s", DistributionMetric, consumerLabels, LessIsBetter, RoleDecidesVerdict, "from generated to processed, over records", nil},
		{"produce.stall", "s", GaugeMetric, partition, LessIsBetter, RoleDecidesVerdict, "longest gap without an acknowledgement on a partition while an offered record waits for one", nil},
		{"produce.availability", "ratio", RatioMetric, partition, MoreIsBetter, RoleDecidesVerdict, "share of partition-time in which a write at the producer's acks would be accepted", nil},
		{"produce.success", "ratio", RatioMetric, producerLabels, MoreIsBetter, RoleNotCompared, "share of offered records whose sending did not fail: the success rate that applications see", nil},
		{"produce.rate", "records/s", GaugeMetric, producerLabels, MoreIsBetter, RoleDecidesVerdict, "acknowledged a second, by producers that wait for each acknowledgement (arrivals: after_ack)", nil},
		{"leaderless.time", "s", GaugeMetric, partition, LessIsBetter, RoleDecidesVerdict, "partition-time without a leader", nil},
		{"under_replicated.time", "s", GaugeMetric, partition, LessIsBetter, RoleDecidesVerdict, "partition-time with fewer replicas in sync than assigned", nil},
		{"under_min_isr.time", "s", GaugeMetric, partition, LessIsBetter, RoleDecidesVerdict, "partition-time with fewer replicas in sync than min.insync.replicas", nil},
		{"elections.clean", "", CountMetric, partition, NoDirection, RoleDecidesVerdict, "a new leader from the ISR or the ELR", nil},
		{"elections.unclean", "", CountMetric, partition, LessIsBetter, RoleDecidesVerdict, "a new leader from outside the ISR and the ELR", kafkaNames("kafka_controller_controllerstats_uncleanleaderelections")},
		{"isr.shrinks", "", CountMetric, partition, NoDirection, RoleDecidesVerdict, "a replica left the ISR", kafkaNames(replicaManagerMetricPrefix + "isrshrinks")},
		{"isr.expands", "", CountMetric, partition, NoDirection, RoleDecidesVerdict, "a replica joined the ISR", kafkaNames(replicaManagerMetricPrefix + "isrexpands")},
		{"fencings", "", CountMetric, cluster, NoDirection, RoleDecidesVerdict, "a broker was fenced", nil},
		{"leader.failover", "s", DistributionMetric, partition, LessIsBetter, RoleDecidesVerdict, "from the fault to the registration of a new leader, for each partition that needed one", nil},
		{"lag.records", "records", DistributionMetric, group, LessIsBetter, RoleDecidesVerdict, "high watermark minus processed position, over time", nil},
		{"lag.time", "s", DistributionMetric, group, LessIsBetter, RoleDecidesVerdict, "age of the oldest record not yet processed, over time", nil},
		{"lag.committed", "records", DistributionMetric, group, LessIsBetter, RoleDecidesVerdict, "high watermark minus committed offset, over time: what autoscalers see", lag},
		{"lag.drain", "s", GaugeMetric, group, LessIsBetter, RoleDecidesVerdict, "from the peak of the lag back to its steady level", nil},
		{"rebalances", "", CountMetric, group, NoDirection, RoleDecidesVerdict, "rebalances of a group", nil},
		{"rebalance.pause", "s", GaugeMetric, group, LessIsBetter, RoleDecidesVerdict, "longest time a partition had no owner that consumes", nil},
		{"consumers.members", "members", DistributionMetric, group, NoDirection, RoleInformational, "members of a group, over time", nil},
		{"consumers.time", "member-seconds", GaugeMetric, group, LessIsBetter, RoleInformational, "member-time used: the cost of consumers; with a concurrency, a pod counts once", nil},
		{"throttled.time", "s", GaugeMetric, []string{"producer", "group"}, NoDirection, RoleNotCompared, "time in which some broker held a client back for its quota; without a label, of the client with most", nil},
		{"nodes.wait", "s", GaugeMetric, group, LessIsBetter, RoleNotCompared, "longest time that a member waited for a node (consumers[].nodes)", nil},
		{"nodes.time", "node-seconds", GaugeMetric, group, LessIsBetter, RoleNotCompared, "node-time paid for while there is load, spare and starting nodes included; of a group, that of its whole pool", nil},
		{"network.in", "bytes/s", DistributionMetric, broker, NoDirection, RoleInformational, "received by a broker, over time", nil},
		{"network.out", "bytes/s", DistributionMetric, broker, NoDirection, RoleInformational, "sent by a broker, over time", nil},
		{"disk.write", "bytes/s", DistributionMetric, broker, NoDirection, RoleInformational, "written by a broker, over time", nil},
		{"broker.utilization", "ratio", GaugeMetric, resource, LessIsBetter, RoleInformational, "of the busiest resource of a broker, while there is load", nil},
		{"broker.utilization.peak", "ratio", GaugeMetric, resource, LessIsBetter, RoleInformational, "of it in its busiest second", nil},
	}
}

// serviceMetrics returns the metrics of the services around Kafka and of their callers.
func serviceMetrics() []Metric {
	const requests = "requests"
	caller := []string{"caller"}
	return []Metric{
		{"requests.total", requests, CountMetric, caller, NoDirection, RoleDecidesVerdict, "made, each with all its retries once", nil},
		{"requests.answered", requests, CountMetric, caller, MoreIsBetter, RoleDecidesVerdict, "answered in time, at the first try or a later one", nil},
		{"requests.failed", requests, CountMetric, caller, LessIsBetter, RoleDecidesVerdict, "given up after the last try", nil},
		{"requests.dropped", requests, CountMetric, caller, LessIsBetter, RoleDecidesVerdict, "dropped as too many others waited for a retry", nil},
		{"requests.in_flight_at_end", requests, CountMetric, caller, LessIsBetter, RoleDecidesVerdict, "without an end when the run ends", nil},
		{"requests.availability", "ratio", RatioMetric, caller, MoreIsBetter, RoleDecidesVerdict, "answered / (answered + failed + dropped)", nil},
		{"requests.latency", "s", DistributionMetric, caller, LessIsBetter, RoleDecidesVerdict, "from the first try to the answer, over requests that have one", nil},
		{"view.age", "s", DistributionMetric, caller, LessIsBetter, RoleDecidesVerdict, "from a request to the end of its processing, by services and by the consumers of what they publish", nil},
		{"service.busy", "ratio", RatioMetric, []string{"service"}, NoDirection, RoleInformational, "share of the threads of a service that are busy or wait for another one, while there is load", nil},
	}
}

// clusterOperationMetrics returns the metrics of scenarios with reassignments, an operator or limited disk
// capacity.
func clusterOperationMetrics() []Metric {
	cluster := []string{"cluster"}
	return []Metric{
		{"reassign.time", "s", GaugeMetric, cluster, LessIsBetter, RoleDecidesVerdict, "from the start of a move of data until its last partition is through, of the longest; none if the load ends first", nil},
		{"restart.time", "s", GaugeMetric, cluster, LessIsBetter, RoleDecidesVerdict, "from the start of an operator's rolling restart until all brokers are back and in sync; none if the load ends first", nil},
		{"disk.used", "ratio", GaugeMetric, cluster, LessIsBetter, RoleInformational, "of the fullest disk at its fullest, where disks have a size", nil},
		{"disk.full.after", "s", GaugeMetric, cluster, MoreIsBetter, RoleInformational, "from the start of the run until the first disk is full; none if none is", nil},
	}
}

// timelineOnlyMetrics returns the metrics that exist only as timelines and have no value for a
// whole run.
func timelineOnlyMetrics() []Metric {
	line := func(name, kafka, meaning string) Metric {
		return Metric{Name: name, Kind: GaugeMetric, Description: meaning, KafkaNames: []KafkaMetricName{{Name: kafka, RequiredLabel: "*", IsTimeSeries: true}}}
	}
	return []Metric{
		line("leaderless", "kafka_controller_kafkacontroller_offlinepartitionscount", "partitions without a leader"),
		line("under_replicated", replicaManagerMetricPrefix+"underreplicatedpartitions", "partitions with fewer replicas in sync than assigned, of all brokers"),
		line("under_min_isr", replicaManagerMetricPrefix+"underminisrpartitioncount", "partitions with fewer replicas in sync than min.insync.replicas, of all brokers"),
		line("leaders", replicaManagerMetricPrefix+"leadercount", "partitions that a broker leads"),
	}
}
