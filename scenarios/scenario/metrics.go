package scenario

import "slices"

// MetricKind says how values of a metric are gathered and judged.
type MetricKind uint8

// Metric kinds. Judged and gauges have one value a replication; a ratio is a
// ratio of totals; a distribution has many values a replication.
const (
	Count MetricKind = iota + 1
	Ratio
	Gauge
	DistributionKind
)

// String is the kind as the result's JSON has it.
func (k MetricKind) String() string {
	switch k {
	case Count:
		return "count"
	case Ratio:
		return "ratio"
	case Gauge:
		return "gauge"
	case DistributionKind:
		return "distribution"
	}
	return "unknown"
}

// Direction says which way a metric gets better.
type Direction uint8

// The directions. Ends have one: records that are lost, late or written twice, time in which nobody can write, and
// what consumers cost. Of a metric without one nobody can say that more or less of it is good in itself: what was
// offered, what the cluster moved, and what it did about a fault. An election or a rebalance more may be what keeps a
// stall short, and a shrunk ISR what keeps writes accepted.
const (
	NoDirection Direction = iota
	LessIsBetter
	MoreIsBetter
)

// String is the direction as files spell it; "" for none.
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

// A Weight is what a metric counts for when predictions are held against measurements (docs/contract.md).
type Weight uint8

// The weights.
const (
	// Judged is what a user relies on.
	Judged Weight = iota + 1
	// Informs is what follows from metrics that count, and what says how busy or how dear the machines were. Members are
	// given but for those with an autoscaler: a prediction of their time is then one number, which a measurement misses by
	// a sample of 50 ms, and so says nothing.
	Informs
	// Aside is what has no value of one repetition that could be held against another's.
	Aside
)

// A Metric is a row of the catalogue of what a result holds.
type Metric struct {
	Name    string
	Unit    string // "records", "requests", "s", "ratio", "bytes/s", "nines", "members", "member-seconds", "node-seconds" or "" for a count of events
	Kind    MetricKind
	Labels  []string // that its name may carry, as in lag.records{group=viewing-history}
	Better  Direction
	Weight  Weight
	Meaning string
	Kafka   []KafkaName // for the same thing
}

// A KafkaName is a name that Kafka has for a metric, as the JMX exporter makes it of Kafka's MBeans:
// kafka.server:type=ReplicaManager,name=UnderReplicatedPartitions is kafka_server_replicamanager_underreplicatedpartitions
// (its example configuration for Kafka, with lowercaseOutputName).
type KafkaName struct {
	Name  string // for …PerSec counts without their _total
	Of    string // our label that it must have; "" for none, "*" for any and none
	Line  bool   // of a time line; else of a figure of the whole run
	Label string // the name of its label there; "" for ours
	Help  string // "" for our meaning
}

// MetricByName finds a metric by its name without labels.
func MetricByName(name string) (Metric, bool) { return metricIn(Metrics(), name) }

// TimeLine finds what a time line shows by its name without labels: most show a metric.
func TimeLine(name string) (Metric, bool) { return metricIn(append(lineMetrics(), Metrics()...), name) }

func metricIn(all []Metric, name string) (Metric, bool) {
	if i := slices.IndexFunc(all, func(m Metric) bool { return m.Name == name }); i >= 0 {
		return all[i], true
	}
	return Metric{}, false
}

// Metrics is the catalogue: every metric of a result, in the order in which
// reports list them (docs/contract.md).
func Metrics() []Metric {
	return slices.Concat(ledgerMetrics(), durabilityMetrics(), timeMetrics(), serviceMetrics(), operationMetrics())
}

const replicas = "kafka_server_replicamanager_"

func ledgerMetrics() []Metric {
	const records = "records"
	writer, reader := []string{"cluster", "topic", "producer"}, []string{"cluster", "topic", "group"}
	const (
		in   = "kafka_server_brokertopicmetrics_messagesin"
		help = "Records that brokers have taken in and acknowledged. Kafka also counts those that it took in and never acknowledged."
	)
	acked := []KafkaName{
		{Name: in, Line: true, Help: help},
		{Name: in, Help: help},
		{Name: in, Of: "topic", Help: help},
		{Name: "kafka_producer_producer_metrics_record_send", Of: "producer", Label: "client_id", Help: "Records that a producer has sent and had acknowledged."},
	}
	return []Metric{
		{"records.generated", records, Count, writer, NoDirection, Judged, "offered by applications", nil},
		{"records.acked", records, Count, writer, MoreIsBetter, Judged, "the producer reported success", acked},
		{"records.delivered", records, Count, writer, MoreIsBetter, Judged, "distinct records processed by every group that should", nil},
		{"records.lost.acked", records, Count, writer, LessIsBetter, Judged, "acknowledged, then gone from the log for good before every group read them", nil},
		{"records.lost.buffer", records, Count, writer, LessIsBetter, Judged, "dropped because the client buffer was full", nil},
		{"records.lost.expired", records, Count, writer, LessIsBetter, Judged, "the producer gave up and the record is not in the log, or its transaction timed out", nil},
		{"records.lost.unconfirmed", records, Count, writer, LessIsBetter, Judged, "sent with acks=0 and not in the log at the end, unread", nil},
		{"records.lost.client_crash", records, Count, writer, LessIsBetter, Judged, "in the memory or the open transaction of a producer that died, or offered while it was down", nil},
		{"records.lost.retention", records, Count, writer, LessIsBetter, Judged, "deleted before a group read them", nil},
		{"records.lost.skipped", records, Count, writer, LessIsBetter, Judged, "passed over by a group that never processes them: committed too early, or skipped by auto.offset.reset", nil},
		{"records.in_flight_at_end", records, Count, writer, LessIsBetter, Judged, "in a buffer, or in the log and not yet processed, when the run ends", nil},
		{"records.truncated", records, Count, writer, LessIsBetter, Judged, "acknowledged records removed from the log, read before or not", nil},
		{"records.phantom", records, Count, writer, LessIsBetter, Judged, "reported failed, yet in the log", nil},
		{"records.duplicated.produced", records, Count, writer, LessIsBetter, Judged, "written twice", nil},
		{"records.duplicated.consumed", records, Count, reader, LessIsBetter, Judged, "processed twice", nil},
		{"records.out_of_order", records, Count, reader, LessIsBetter, Judged, "delivered after a later one of the same partition or key", nil},
		{"records.retried", records, Count, reader, LessIsBetter, Aside, "tried again, as their processing had failed (processing.failures)", nil},
		{"records.dead_lettered", records, Count, reader, LessIsBetter, Aside, "put aside as their processing failed (on_failure: dead_letter); delivered has them too", nil},
	}
}

func durabilityMetrics() []Metric {
	writer := []string{"cluster", "topic", "producer"}
	return []Metric{
		{"durability.acked", "ratio", Ratio, writer, MoreIsBetter, Informs, "1 − lost.acked / acked", nil},
		{"durability.acked.nines", "nines", Gauge, writer, MoreIsBetter, Aside, "−log10(lost.acked / acked)", nil},
		{"durability.end_to_end", "ratio", Ratio, writer, MoreIsBetter, Informs, "1 − Σ lost.* / generated", nil},
		{"durability.end_to_end.nines", "nines", Gauge, writer, MoreIsBetter, Aside, "−log10(Σ lost.* / generated)", nil},
		{"loss.probability", "ratio", Ratio, writer, LessIsBetter, Aside, "share of runs in which any acknowledged record was lost", nil},
		{"loss.bound.acked", "records", Gauge, writer, LessIsBetter, Aside, "the closed-form worst case for the run's faults: never exceeded", nil},
	}
}

func timeMetrics() []Metric {
	writer, reader, partition := []string{"cluster", "topic", "producer"}, []string{"cluster", "topic", "group"}, []string{"cluster", "topic"}
	group, cluster, broker, resource := []string{"group"}, []string{"cluster"}, []string{"cluster", "broker"}, []string{"cluster", "broker", "resource"}
	kafkas := func(name string) []KafkaName { return []KafkaName{{Name: name, Of: "*"}} }
	// A group's lag is no MBean of a broker; its name and labels are those of the widespread kafka_exporter
	// (danielqsj/kafka_exporter).
	lag := []KafkaName{{"kafka_consumergroup_lag", "group", true, "consumergroup", "High watermark minus committed offset of a group, of each partition. " +
		"Where groups read more than 64 partitions it is that of each topic, and where they read more than 64 topics that of each group."}}
	return []Metric{
		{"produce.latency", "s", DistributionKind, writer, LessIsBetter, Judged, "from generated to acknowledged, over records", nil},
		{"delivery.latency", "s", DistributionKind, reader, LessIsBetter, Judged, "from generated to processed, over records", nil},
		{"produce.stall", "s", Gauge, partition, LessIsBetter, Judged, "longest gap without an acknowledgement on a partition while an offered record waits for one", nil},
		{"produce.availability", "ratio", Ratio, partition, MoreIsBetter, Judged, "share of partition-time in which a write at the producer's acks would be accepted", nil},
		{"produce.success", "ratio", Ratio, writer, MoreIsBetter, Aside, "share of offered records whose sending did not fail: the success rate that applications see", nil},
		{"produce.rate", "records/s", Gauge, writer, MoreIsBetter, Judged, "acknowledged a second, by producers that wait for each acknowledgement (arrivals: after_ack)", nil},
		{"leaderless.time", "s", Gauge, partition, LessIsBetter, Judged, "partition-time without a leader", nil},
		{"under_replicated.time", "s", Gauge, partition, LessIsBetter, Judged, "partition-time with fewer replicas in sync than assigned", nil},
		{"under_min_isr.time", "s", Gauge, partition, LessIsBetter, Judged, "partition-time with fewer replicas in sync than min.insync.replicas", nil},
		{"elections.clean", "", Count, partition, NoDirection, Judged, "a new leader from the ISR or the ELR", nil},
		{"elections.unclean", "", Count, partition, LessIsBetter, Judged, "a new leader from outside the ISR and the ELR", kafkas("kafka_controller_controllerstats_uncleanleaderelections")},
		{"isr.shrinks", "", Count, partition, NoDirection, Judged, "a replica left the ISR", kafkas(replicas + "isrshrinks")},
		{"isr.expands", "", Count, partition, NoDirection, Judged, "a replica joined the ISR", kafkas(replicas + "isrexpands")},
		{"fencings", "", Count, cluster, NoDirection, Judged, "a broker was fenced", nil},
		{"leader.failover", "s", DistributionKind, partition, LessIsBetter, Judged, "from the fault to the registration of a new leader, for each partition that needed one", nil},
		{"lag.records", "records", DistributionKind, group, LessIsBetter, Judged, "high watermark minus processed position, over time", nil},
		{"lag.time", "s", DistributionKind, group, LessIsBetter, Judged, "age of the oldest record not yet processed, over time", nil},
		{"lag.committed", "records", DistributionKind, group, LessIsBetter, Judged, "high watermark minus committed offset, over time: what autoscalers see", lag},
		{"lag.drain", "s", Gauge, group, LessIsBetter, Judged, "from the peak of the lag back to its steady level", nil},
		{"rebalances", "", Count, group, NoDirection, Judged, "rebalances of a group", nil},
		{"rebalance.pause", "s", Gauge, group, LessIsBetter, Judged, "longest time a partition had no owner that consumes", nil},
		{"consumers.members", "members", DistributionKind, group, NoDirection, Informs, "members of a group, over time", nil},
		{"consumers.time", "member-seconds", Gauge, group, LessIsBetter, Informs, "member-time used: the cost of consumers; with a concurrency, a pod counts once", nil},
		{"throttled.time", "s", Gauge, []string{"producer", "group"}, NoDirection, Aside, "time in which some broker held a client back for its quota; without a label, of the client with most", nil},
		{"nodes.wait", "s", Gauge, group, LessIsBetter, Aside, "longest time that a member waited for a node (consumers[].nodes)", nil},
		{"nodes.time", "node-seconds", Gauge, group, LessIsBetter, Aside, "node-time paid for while there is load, spare and starting nodes included; of a group, that of its whole pool", nil},
		{"network.in", "bytes/s", DistributionKind, broker, NoDirection, Informs, "received by a broker, over time", nil},
		{"network.out", "bytes/s", DistributionKind, broker, NoDirection, Informs, "sent by a broker, over time", nil},
		{"disk.write", "bytes/s", DistributionKind, broker, NoDirection, Informs, "written by a broker, over time", nil},
		{"broker.utilization", "ratio", Gauge, resource, LessIsBetter, Informs, "of the busiest resource of a broker, while there is load", nil},
		{"broker.utilization.peak", "ratio", Gauge, resource, LessIsBetter, Informs, "of it in its busiest second", nil},
	}
}

// serviceMetrics are of services around Kafka, and of who calls them.
func serviceMetrics() []Metric {
	const requests = "requests"
	caller := []string{"caller"}
	return []Metric{
		{"requests.total", requests, Count, caller, NoDirection, Judged, "made, each with all its retries once", nil},
		{"requests.answered", requests, Count, caller, MoreIsBetter, Judged, "answered in time, at the first try or a later one", nil},
		{"requests.failed", requests, Count, caller, LessIsBetter, Judged, "given up after the last try", nil},
		{"requests.dropped", requests, Count, caller, LessIsBetter, Judged, "dropped as too many others waited for a retry", nil},
		{"requests.in_flight_at_end", requests, Count, caller, LessIsBetter, Judged, "without an end when the run ends", nil},
		{"requests.availability", "ratio", Ratio, caller, MoreIsBetter, Judged, "answered / (answered + failed + dropped)", nil},
		{"requests.latency", "s", DistributionKind, caller, LessIsBetter, Judged, "from the first try to the answer, over requests that have one", nil},
		{"view.age", "s", DistributionKind, caller, LessIsBetter, Judged, "from a request to the end of its processing, by services and by the consumers of what they publish", nil},
		{"service.busy", "ratio", Ratio, []string{"service"}, NoDirection, Informs, "share of the threads of a service that are busy or wait for another one, while there is load", nil},
	}
}

// operationMetrics are of scenarios that move data, have an operator, or disks with a size.
func operationMetrics() []Metric {
	cluster := []string{"cluster"}
	return []Metric{
		{"reassign.time", "s", Gauge, cluster, LessIsBetter, Judged, "from the start of a move of data until its last partition is through, of the longest; none if the load ends first", nil},
		{"restart.time", "s", Gauge, cluster, LessIsBetter, Judged, "from the start of an operator's rolling restart until all brokers are back and in sync; none if the load ends first", nil},
		{"disk.used", "ratio", Gauge, cluster, LessIsBetter, Informs, "of the fullest disk at its fullest, where disks have a size", nil},
		{"disk.full.after", "s", Gauge, cluster, MoreIsBetter, Informs, "from the start of the run until the first disk is full; none if none is", nil},
	}
}

// lineMetrics are what time lines show and no figure of a run does.
func lineMetrics() []Metric {
	line := func(name, kafka, meaning string) Metric {
		return Metric{Name: name, Kind: Gauge, Meaning: meaning, Kafka: []KafkaName{{Name: kafka, Of: "*", Line: true}}}
	}
	return []Metric{
		line("leaderless", "kafka_controller_kafkacontroller_offlinepartitionscount", "partitions without a leader"),
		line("under_replicated", replicas+"underreplicatedpartitions", "partitions with fewer replicas in sync than assigned, of all brokers"),
		line("under_min_isr", replicas+"underminisrpartitioncount", "partitions with fewer replicas in sync than min.insync.replicas, of all brokers"),
		line("leaders", replicas+"leadercount", "partitions that a broker leads"),
	}
}
