package scenario

import "slices"

// MetricKind determines how the values of a metric are aggregated and evaluated.
type MetricKind uint8

// Metric kinds. Counts and gauges have one value per replication, a ratio is a ratio of totals, and
// a distribution has many values per replication.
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

// Direction indicates whether lower or higher values of a metric are better.
type Direction uint8

// Metric directions. Outcomes have a direction: lost, late or duplicated records, write
// unavailability and consumer cost. Offered load, traffic and the cluster's reactions to a fault
// have none, because neither more nor less is good in itself. For example, an extra election or
// rebalance may keep a stall short, and an ISR shrink may keep writes available.
const (
	NoDirection Direction = iota
	LessIsBetter
	MoreIsBetter
)

// String returns the direction's name in files, or "" for NoDirection.
func (d Direction) String() string {
	switch d {
	case LessIsBetter:
		return "less"
	case MoreIsBetter:
		return "more"
	case NoDirection:
	}
	return ""
}

// A VerifyRole determines how a metric counts when predictions are compared with measurements
// (docs/contract.md).
type VerifyRole uint8

// Roles of metrics in verification.
const (
	// RoleDecisive marks metrics that users rely on. They decide the verdict.
	RoleDecisive VerifyRole = iota + 1
	// RoleInformational marks metrics that are shown but do not decide the verdict: those derived
	// from decisive metrics, and those about utilization or cost. Consumer time is among them
	// because the member count is fixed unless there is an autoscaler. Its prediction is then a
	// single number, which a measurement misses by one 50 ms sample, so the comparison is
	// meaningless.
	RoleInformational
	// RoleExcluded marks metrics that have no value per replication that could be compared.
	RoleExcluded
)

// A Metric is an entry in the catalog of the metrics that a result can hold.
type Metric struct {
	Name        string
	Unit        string // "records", "requests", "s", "ratio", "bytes/s", "nines", "members", "member-seconds", "node-seconds" or "" for a count of events
	Kind        MetricKind
	Labels      []string // labels that the name may carry, as in lag.records{group=viewing-history}
	Direction   Direction
	Role        VerifyRole
	Description string
	KafkaNames  []KafkaName // names of the equivalent Kafka metrics
}

// A KafkaName is Kafka's name for a metric, as the JMX exporter derives it from an MBean with its
// example Kafka configuration and lowercaseOutputName. For example,
// kafka.server:type=ReplicaManager,name=UnderReplicatedPartitions becomes
// kafka_server_replicamanager_underreplicatedpartitions.
type KafkaName struct {
	Name          string // for …PerSec counters, without the _total suffix
	RequiredLabel string // kafkasim label that the metric must have; "" for none, "*" for any or none
	IsTimeline    bool   // true for a timeline, false for a value of the whole run
	ExportedLabel string // Kafka's name for RequiredLabel; "" keeps kafkasim's name
	Help          string // help text; "" means the metric's Description
}

// MetricByName returns the metric with the given name, without labels, and reports whether it
// exists.
func MetricByName(name string) (Metric, bool) { return findMetric(Metrics(), name) }

// TimelineMetricByName returns the metric that a timeline shows, by its name without labels. Most
// timelines show one of Metrics.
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
	return slices.Concat(recordCountMetrics(), durabilityMetrics(), timeMetrics(), serviceMetrics(), operationMetrics())
}

const replicaManagerPrefix = "kafka_server_replicamanager_"

func recordCountMetrics() []Metric {
	const records = "records"
	producerLabels, consumerLabels := []string{"cluster", "topic", "producer"}, []string{"cluster", "topic", "group"}
	const (
		messagesIn = "kafka_server_brokertopicmetrics_messagesin"
		help       = "Records that brokers have taken in and acknowledged. Kafka also counts those that it took in and never acknowledged."
	)
	acked := []KafkaName{
		{Name: messagesIn, IsTimeline: true, Help: help},
		{Name: messagesIn, Help: help},
		{Name: messagesIn, RequiredLabel: "topic", Help: help},
		{Name: "kafka_producer_producer_metrics_record_send", RequiredLabel: "producer", ExportedLabel: "client_id", Help: "Records that a producer has sent and had acknowledged."},
	}
	return []Metric{
		{"records.generated", records, CountMetric, producerLabels, NoDirection, RoleDecisive, "offered by applications", nil},
		{"records.acked", records, CountMetric, producerLabels, MoreIsBetter, RoleDecisive, "the producer reported success", acked},
		{"records.delivered", records, CountMetric, producerLabels, MoreIsBetter, RoleDecisive, "distinct records processed by every group that should", nil},
		{"records.lost.acked", records, CountMetric, producerLabels, LessIsBetter, RoleDecisive, "acknowledged, then gone from the log for good before every group read them", nil},
		{"records.lost.buffer", records, CountMetric, producerLabels, LessIsBetter, RoleDecisive, "dropped because the client buffer was full", nil},
		{"records.lost.expired", records, CountMetric, producerLabels, LessIsBetter, RoleDecisive, "the producer gave up and the record is not in the log, or its transaction timed out", nil},
		{"records.lost.unconfirmed", records, CountMetric, producerLabels, LessIsBetter, RoleDecisive, "sent with acks=0 and not in the log at the end, unread", nil},
		{"records.lost.client_crash", records, CountMetric, producerLabels, LessIsBetter, RoleDecisive, "in the memory or the open transaction of a producer that died, or offered while it was down", nil},
		{"records.lost.retention", records, CountMetric, producerLabels, LessIsBetter, RoleDecisive, "deleted before a group read them", nil},
		{"records.lost.skipped", records, CountMetric, producerLabels, LessIsBetter, RoleDecisive, "passed over by a group that never processes them: committed too early, or skipped by auto.offset.reset", nil},
		{"records.in_flight_at_end", records, CountMetric, producerLabels, LessIsBetter, RoleDecisive, "in a buffer, or in the log and not yet processed, when the run ends", nil},
		{"records.truncated", records, CountMetric, producerLabels, LessIsBetter, RoleDecisive, "acknowledged records removed from the log, read before or not", nil},
		{"records.phantom", records, CountMetric, producerLabels, LessIsBetter, RoleDecisive, "reported failed, yet in the log", nil},
		{"records.duplicated.produced", records, CountMetric, producerLabels, LessIsBetter, RoleDecisive, "written twice", nil},
		{"records.duplicated.consumed", records, CountMetric, consumerLabels, LessIsBetter, RoleDecisive, "processed twice", nil},
		{"records.out_of_order", records, CountMetric, consumerLabels, LessIsBetter, RoleDecisive, "delivered after a later one of the same partition or key", nil},
		{"records.retried", records, CountMetric, consumerLabels, LessIsBetter, RoleExcluded, "tried again, as their processing had failed (processing.failures)", nil},
		{"records.dead_lettered", records, CountMetric, consumerLabels, LessIsBetter, RoleExcluded, "put aside as their processing failed (on_failure: dead_letter); delivered has them too", nil},
	}
}

func durabilityMetrics() []Metric {
	producerLabels := []string{"cluster", "topic", "producer"}
	return []Metric{
		{"durability.acked", "ratio", RatioMetric, producerLabels, MoreIsBetter, RoleInformational, "1 − lost.acked / acked", nil},
		{"durability.acked.nines", "nines", GaugeMetric, producerLabels, MoreIsBetter, RoleExcluded, "−log10(lost.acked / acked)", nil},
		{"durability.end_to_end", "ratio", RatioMetric, producerLabels, MoreIsBetter, RoleInformational, "1 − Σ lost.* / generated", nil},
		{"durability.end_to_end.nines", "nines", GaugeMetric, producerLabels, MoreIsBetter, RoleExcluded, "−log10(Σ lost.* / generated)", nil},
		{"loss.probability", "ratio", RatioMetric, producerLabels, LessIsBetter, RoleExcluded, "share of runs in which any acknowledged record was lost", nil},
		{"loss.bound.acked", "records", GaugeMetric, producerLabels, LessIsBetter, RoleExcluded, "the closed-form worst case for the run's faults: never exceeded", nil},
	}
}

func timeMetrics() []Metric {
	producerLabels, consumerLabels, partition := []string{"cluster", "topic", "producer"}, []string{"cluster", "topic", "group"}, []string{"cluster", "topic"}
	group, cluster, broker, resource := []string{"group"}, []string{"cluster"}, []string{"cluster", "broker"}, []string{"cluster", "broker", "resource"}
	kafkaNames := func(name string) []KafkaName { return []KafkaName{{Name: name, RequiredLabel: "*"}} }
	// Brokers have no MBean for consumer lag, so its name and labels are those of the widely used
	// danielqsj/kafka_exporter.
	lag := []KafkaName{{"kafka_consumergroup_lag", "group", true, "consumergroup", "High watermark minus committed offset of a group, of each partition. " +
		"Where groups read more than 64 partitions it is that of each topic, and where they read more than 64 topics that of each group."}}
	return []Metric{
		{"produce.latency", "s", DistributionMetric, producerLabels, LessIsBetter, RoleDecisive, "from generated to acknowledged, over records", nil},
		{"delivery.latency", "s", DistributionMetric, consumerLabels, LessIsBetter, RoleDecisive, "from generated to processed, over records", nil},
		{"produce.stall", "s", GaugeMetric, partition, LessIsBetter, RoleDecisive, "longest gap without an acknowledgement on a partition while an offered record waits for one", nil},
		{"produce.availability", "ratio", RatioMetric, partition, MoreIsBetter, RoleDecisive, "share of partition-time in which a write at the producer's acks would be accepted", nil},
		{"produce.success", "ratio", RatioMetric, producerLabels, MoreIsBetter, RoleExcluded, "share of offered records whose sending did not fail: the success rate that applications see", nil},
		{"produce.rate", "records/s", GaugeMetric, producerLabels, MoreIsBetter, RoleDecisive, "acknowledged a second, by producers that wait for each acknowledgement (arrivals: after_ack)", nil},
		{"leaderless.time", "s", GaugeMetric, partition, LessIsBetter, RoleDecisive, "partition-time without a leader", nil},
		{"under_replicated.time", "s", GaugeMetric, partition, LessIsBetter, RoleDecisive, "partition-time with fewer replicas in sync than assigned", nil},
		{"under_min_isr.time", "s", GaugeMetric, partition, LessIsBetter, RoleDecisive, "partition-time with fewer replicas in sync than min.insync.replicas", nil},
		{"elections.clean", "", CountMetric, partition, NoDirection, RoleDecisive, "a new leader from the ISR or the ELR", nil},
		{"elections.unclean", "", CountMetric, partition, LessIsBetter, RoleDecisive, "a new leader from outside the ISR and the ELR", kafkaNames("kafka_controller_controllerstats_uncleanleaderelections")},
		{"isr.shrinks", "", CountMetric, partition, NoDirection, RoleDecisive, "a replica left the ISR", kafkaNames(replicaManagerPrefix + "isrshrinks")},
		{"isr.expands", "", CountMetric, partition, NoDirection, RoleDecisive, "a replica joined the ISR", kafkaNames(replicaManagerPrefix + "isrexpands")},
		{"fencings", "", CountMetric, cluster, NoDirection, RoleDecisive, "a broker was fenced", nil},
		{"leader.failover", "s", DistributionMetric, partition, LessIsBetter, RoleDecisive, "from the fault to the registration of a new leader, for each partition that needed one", nil},
		{"lag.records", "records", DistributionMetric, group, LessIsBetter, RoleDecisive, "high watermark minus processed position, over time", nil},
		{"lag.time", "s", DistributionMetric, group, LessIsBetter, RoleDecisive, "age of the oldest record not yet processed, over time", nil},
		{"lag.committed", "records", DistributionMetric, group, LessIsBetter, RoleDecisive, "high watermark minus committed offset, over time: what autoscalers see", lag},
		{"lag.drain", "s", GaugeMetric, group, LessIsBetter, RoleDecisive, "from the peak of the lag back to its steady level", nil},
		{"rebalances", "", CountMetric, group, NoDirection, RoleDecisive, "rebalances of a group", nil},
		{"rebalance.pause", "s", GaugeMetric, group, LessIsBetter, RoleDecisive, "longest time a partition had no owner that consumes", nil},
		{"consumers.members", "members", DistributionMetric, group, NoDirection, RoleInformational, "members of a group, over time", nil},
		{"consumers.time", "member-seconds", GaugeMetric, group, LessIsBetter, RoleInformational, "member-time used: the cost of consumers; with a concurrency, a pod counts once", nil},
		{"throttled.time", "s", GaugeMetric, []string{"producer", "group"}, NoDirection, RoleExcluded, "time in which some broker held a client back for its quota; without a label, of the client with most", nil},
		{"nodes.wait", "s", GaugeMetric, group, LessIsBetter, RoleExcluded, "longest time that a member waited for a node (consumers[].nodes)", nil},
		{"nodes.time", "node-seconds", GaugeMetric, group, LessIsBetter, RoleExcluded, "node-time paid for while there is load, spare and starting nodes included; of a group, that of its whole pool", nil},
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
		{"requests.total", requests, CountMetric, caller, NoDirection, RoleDecisive, "made, each with all its retries once", nil},
		{"requests.answered", requests, CountMetric, caller, MoreIsBetter, RoleDecisive, "answered in time, at the first try or a later one", nil},
		{"requests.failed", requests, CountMetric, caller, LessIsBetter, RoleDecisive, "given up after the last try", nil},
		{"requests.dropped", requests, CountMetric, caller, LessIsBetter, RoleDecisive, "dropped as too many others waited for a retry", nil},
		{"requests.in_flight_at_end", requests, CountMetric, caller, LessIsBetter, RoleDecisive, "without an end when the run ends", nil},
		{"requests.availability", "ratio", RatioMetric, caller, MoreIsBetter, RoleDecisive, "answered / (answered + failed + dropped)", nil},
		{"requests.latency", "s", DistributionMetric, caller, LessIsBetter, RoleDecisive, "from the first try to the answer, over requests that have one", nil},
		{"view.age", "s", DistributionMetric, caller, LessIsBetter, RoleDecisive, "from a request to the end of its processing, by services and by the consumers of what they publish", nil},
		{"service.busy", "ratio", RatioMetric, []string{"service"}, NoDirection, RoleInformational, "share of the threads of a service that are busy or wait for another one, while there is load", nil},
	}
}

// operationMetrics returns the metrics of scenarios with reassignments, an operator or limited disk
// capacity.
func operationMetrics() []Metric {
	cluster := []string{"cluster"}
	return []Metric{
		{"reassign.time", "s", GaugeMetric, cluster, LessIsBetter, RoleDecisive, "from the start of a move of data until its last partition is through, of the longest; none if the load ends first", nil},
		{"restart.time", "s", GaugeMetric, cluster, LessIsBetter, RoleDecisive, "from the start of an operator's rolling restart until all brokers are back and in sync; none if the load ends first", nil},
		{"disk.used", "ratio", GaugeMetric, cluster, LessIsBetter, RoleInformational, "of the fullest disk at its fullest, where disks have a size", nil},
		{"disk.full.after", "s", GaugeMetric, cluster, MoreIsBetter, RoleInformational, "from the start of the run until the first disk is full; none if none is", nil},
	}
}

// timelineOnlyMetrics returns the metrics that exist only as timelines and have no value for a
// whole run.
func timelineOnlyMetrics() []Metric {
	line := func(name, kafka, meaning string) Metric {
		return Metric{Name: name, Kind: GaugeMetric, Description: meaning, KafkaNames: []KafkaName{{Name: kafka, RequiredLabel: "*", IsTimeline: true}}}
	}
	return []Metric{
		line("leaderless", "kafka_controller_kafkacontroller_offlinepartitionscount", "partitions without a leader"),
		line("under_replicated", replicaManagerPrefix+"underreplicatedpartitions", "partitions with fewer replicas in sync than assigned, of all brokers"),
		line("under_min_isr", replicaManagerPrefix+"underminisrpartitioncount", "partitions with fewer replicas in sync than min.insync.replicas, of all brokers"),
		line("leaders", replicaManagerPrefix+"leadercount", "partitions that a broker leads"),
	}
}
