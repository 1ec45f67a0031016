package scenario

import (
	"slices"

	"github.com/kafkasim/kafkasim/scenarios/scenario/metricname"
	"github.com/kafkasim/kafkasim/sim/lists"
)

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
// records, write unavailability and costs. Offered load, broker traffic and the cluster's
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
	Name string
	// unit of the metric's values, such as "records", "s", "ratio" or "bytes/s"; "" for a count of events
	Unit string
	Kind MetricKind
	// labels that may qualify the metric's name, such as group in lag.records{group=viewing-history}
	AllowedLabels    []string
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
	Name string // Prometheus metric name; counters omit the _total suffix
	// label that a kafkasim metric needs to get this name; "" matches only unlabelled metrics, "*" matches all
	RequiredLabel string
	IsTimeSeries  bool   // true for a time series, false for one value per run
	ExportedLabel string // name under which RequiredLabel is exported to Prometheus; "" keeps kafkasim's label name
	Help          string // Prometheus help text; if empty, the metric's Description is used
}

// MetricByName returns the metric with the given name, without labels, and reports whether it
// exists.
func MetricByName(name string) (Metric, bool) { return findMetric(Metrics, name) }

// TimelineMetricByName returns the metric that a time series in a result shows, and reports whether
// it exists. The name must have no labels. It searches both Metrics and the metrics that exist only
// as time series.
func TimelineMetricByName(name string) (Metric, bool) {
	return findMetric(append(timelineOnlyMetrics(), Metrics...), name)
}

func findMetric(all []Metric, name string) (Metric, bool) {
	return lists.Find(all, func(m Metric) bool { return m.Name == name })
}

// Metrics lists the catalog of all result metrics, in the order in which reports list them
// (docs/contract.md).
var Metrics = slices.Concat(recordCountMetrics(), durabilityMetrics(), latencyAndClusterMetrics(), serviceMetrics(),
	clusterOperationMetrics(), compactionMetrics(), tieredStorageMetrics(), regionMetrics(), windowMetrics(),
	rolloutMetrics())

const replicaManagerMetricPrefix = "kafka_server_replicamanager_"

func recordCountMetrics() []Metric {
	const records = "records"
	producerLabels := []string{"cluster", "topic", "producer"}
	consumerLabels := []string{"cluster", "topic", "group"}
	const (
		messagesIn = "kafka_server_brokertopicmetrics_messagesin"
		help       = "Records that brokers have received and acknowledged. " +
			"Kafka also counts records that it received but never acknowledged."
	)
	acked := []KafkaMetricName{
		{Name: messagesIn, IsTimeSeries: true, Help: help},
		{Name: messagesIn, Help: help},
		{Name: messagesIn, RequiredLabel: "topic", Help: help},
		{
			Name:          "kafka_producer_producer_metrics_record_send",
			RequiredLabel: "producer",
			ExportedLabel: "client_id",
			Help:          "Records that a producer has sent and that were acknowledged.",
		},
	}
	return []Metric{
		{
			metricname.RecordsGenerated, records, CountMetric, producerLabels, NoDirection, RoleDecidesVerdict,
			"records that applications passed to a producer", nil,
		},
		{
			metricname.RecordsAcked, records, CountMetric, producerLabels, MoreIsBetter, RoleDecidesVerdict,
			"records that the producer reported as successfully written", acked,
		},
		{
			metricname.RecordsDelivered, records, CountMetric, producerLabels, MoreIsBetter, RoleDecidesVerdict,
			"distinct records processed by every group that consumes their topic", nil,
		},
		{
			metricname.RecordsLostAcked, records, CountMetric, producerLabels, LessIsBetter, RoleDecidesVerdict,
			"acknowledged records that were permanently lost before every group had read them, " +
				"other than by retention", nil,
		},
		{
			metricname.RecordsLostBuffer, records, CountMetric, producerLabels, LessIsBetter, RoleDecidesVerdict,
			"records dropped because the producer's buffer was full", nil,
		},
		{
			metricname.RecordsLostExpired, records, CountMetric, producerLabels, LessIsBetter, RoleDecidesVerdict,
			"records that the producer gave up on and that are not in the log, or whose transaction timed out", nil,
		},
		{
			metricname.RecordsLostUnconfirmed, records, CountMetric, producerLabels, LessIsBetter, RoleDecidesVerdict,
			"records sent with acks=0 that were never read and are not in the log at the end", nil,
		},
		{
			metricname.RecordsLostClientCrash, records, CountMetric, producerLabels, LessIsBetter, RoleDecidesVerdict,
			"records in the buffer or open transaction of a crashed producer, or generated while it was down", nil,
		},
		{
			metricname.RecordsLostRetention, records, CountMetric, producerLabels, LessIsBetter, RoleDecidesVerdict,
			"records deleted by retention before a group read them", nil,
		},
		{
			metricname.RecordsLostSkipped, records, CountMetric, producerLabels, LessIsBetter,
			RoleDecidesVerdict,
			"records that a group skipped, because of an early commit or auto.offset.reset, " +
				"or that a share group archived unprocessed", nil,
		},
		{
			metricname.RecordsInFlightAtEnd, records, CountMetric, producerLabels, LessIsBetter, RoleDecidesVerdict,
			"records still buffered, or written but not yet processed, when the run ends", nil,
		},
		{
			metricname.RecordsTruncated, records, CountMetric, producerLabels, LessIsBetter, RoleDecidesVerdict,
			"acknowledged records that were truncated from the log, whether or not they had been read", nil,
		},
		{
			metricname.RecordsPhantom, records, CountMetric, producerLabels, LessIsBetter, RoleDecidesVerdict,
			"records that were reported as failed but are in the log", nil,
		},
		{
			metricname.RecordsDuplicatedProduced, records, CountMetric, producerLabels, LessIsBetter,
			RoleDecidesVerdict, "records that were written more than once", nil,
		},
		{
			metricname.RecordsDuplicatedConsumed, records, CountMetric, consumerLabels, LessIsBetter,
			RoleDecidesVerdict, "records that were processed more than once", nil,
		},
		{
			metricname.RecordsOutOfOrder, records, CountMetric, consumerLabels, LessIsBetter, RoleDecidesVerdict,
			"records delivered after a later record of the same partition or key", nil,
		},
		{
			metricname.RecordsRetried, records, CountMetric, consumerLabels, LessIsBetter, RoleNotCompared,
			"records retried because their processing failed (processing.failures)", nil,
		},
		{
			metricname.RecordsDeadLettered, records, CountMetric, consumerLabels, LessIsBetter, RoleNotCompared,
			"records sent to the dead letter topic (on_failure: dead_letter); they also count as delivered", nil,
		},
	}
}

func durabilityMetrics() []Metric {
	producerLabels := []string{"cluster", "topic", "producer"}
	return []Metric{
		{
			metricname.DurabilityStored, "ratio", RatioMetric, producerLabels, MoreIsBetter, RoleInformational,
			"fraction of acknowledged records that stay in the log until they expire: 1 − truncated / acked", nil,
		},
		{
			metricname.DurabilityStoredNines, "nines", GaugeMetric, producerLabels, MoreIsBetter, RoleNotCompared,
			"durability.stored in nines: −log10(truncated / acked)", nil,
		},
		{
			metricname.DurabilityAcked, "ratio", RatioMetric, producerLabels, MoreIsBetter, RoleInformational,
			"fraction of acknowledged records that were not lost before being read: 1 − lost.acked / acked", nil,
		},
		{
			metricname.DurabilityAckedNines, "nines", GaugeMetric, producerLabels, MoreIsBetter, RoleNotCompared,
			"durability.acked in nines: −log10(lost.acked / acked)", nil,
		},
		{
			metricname.DurabilityEndToEnd, "ratio", RatioMetric, producerLabels, MoreIsBetter, RoleInformational,
			"fraction of generated records that were not lost for any reason: 1 − Σ lost.* / generated", nil,
		},
		{
			metricname.DurabilityEndToEndNines, "nines", GaugeMetric, producerLabels, MoreIsBetter, RoleNotCompared,
			"durability.end_to_end in nines: −log10(Σ lost.* / generated)", nil,
		},
		{
			metricname.LossProbability, "ratio", RatioMetric, producerLabels, LessIsBetter, RoleNotCompared,
			"fraction of runs in which any acknowledged record was lost", nil,
		},
		{
			metricname.LossBoundAcked, "records", GaugeMetric, producerLabels, LessIsBetter, RoleNotCompared,
			"calculated upper bound on the acknowledged records that the run's faults can lose", nil,
		},
		{
			metricname.LossWorstAcked, "records", GaugeMetric,
			[]string{"topic", FaultsLabel},
			LessIsBetter, RoleNotCompared,
			"the largest records.lost.acked that a search finds for up to N faults; needs {faults=N}", nil,
		},
		{
			metricname.LossWorstTruncated, "records", GaugeMetric,
			[]string{"topic", FaultsLabel},
			LessIsBetter, RoleNotCompared,
			"the largest records.truncated that a search finds for up to N faults; needs {faults=N}", nil,
		},
		{
			metricname.LossWorstTotal, "records", GaugeMetric,
			[]string{"topic", FaultsLabel},
			LessIsBetter, RoleNotCompared,
			"the largest sum of all kinds of lost records that a search finds for up to N faults; needs {faults=N}",
			nil,
		},
	}
}

func latencyAndClusterMetrics() []Metric {
	producerLabels := []string{"cluster", "topic", "producer"}
	consumerLabels := []string{"cluster", "topic", "group"}
	partition := []string{"cluster", "topic"}
	group := []string{"group"}
	cluster := []string{"cluster"}
	broker := []string{"cluster", "broker"}
	resource := []string{"cluster", "broker", "resource"}
	kafkaNames := func(name string) []KafkaMetricName { return []KafkaMetricName{{Name: name, RequiredLabel: "*"}} }
	// Brokers have no MBean for consumer lag, so its name and labels are those of the widely used
	// danielqsj/kafka_exporter.
	lag := []KafkaMetricName{
		{
			"kafka_consumergroup_lag",
			"group",
			true,
			"consumergroup",
			"High watermark minus a group's committed offset, per partition. " +
				"It is reported per topic if the groups consume more than 64 " +
				"partitions, and per group if they consume more than 64 topics.",
		},
	}
	return []Metric{
		{
			metricname.ProduceLatency, "s", DistributionMetric, producerLabels, LessIsBetter, RoleDecidesVerdict,
			"time from a record's creation to its acknowledgement", nil,
		},
		{
			metricname.DeliveryLatency, "s", DistributionMetric, consumerLabels, LessIsBetter, RoleDecidesVerdict,
			"time from a record's creation until it is processed", nil,
		},
		{
			metricname.ProduceStall, "s", GaugeMetric, partition, LessIsBetter, RoleDecidesVerdict,
			"longest time for which a partition acknowledged nothing while a record was waiting", nil,
		},
		{
			metricname.ProduceAvailability, "ratio", RatioMetric, partition, MoreIsBetter, RoleDecidesVerdict,
			"fraction of time, over all partitions, in which a write with the producer's acks would be accepted", nil,
		},
		{
			metricname.ProduceSuccess, "ratio", RatioMetric, producerLabels, MoreIsBetter, RoleNotCompared,
			"fraction of generated records whose send did not fail: the success rate that applications see", nil,
		},
		{
			metricname.ProduceRate, "records/s", GaugeMetric, producerLabels, MoreIsBetter,
			RoleDecidesVerdict,
			"records acknowledged per second, for producers that wait for each acknowledgement (arrivals: after_ack)",
			nil,
		},
		{
			metricname.LeaderlessTime, "s", GaugeMetric, partition, LessIsBetter, RoleDecidesVerdict,
			"time without a leader, summed over partitions", nil,
		},
		{
			metricname.UnderReplicatedTime, "s", GaugeMetric, partition, LessIsBetter, RoleDecidesVerdict,
			"time with fewer in-sync replicas than assigned replicas, summed over partitions", nil,
		},
		{
			metricname.UnderMinISRTime, "s", GaugeMetric, partition, LessIsBetter, RoleDecidesVerdict,
			"time with fewer in-sync replicas than min.insync.replicas, summed over partitions", nil,
		},
		{
			metricname.ElectionsClean, "", CountMetric, partition, NoDirection, RoleDecidesVerdict,
			"elections of a leader from the ISR or the eligible leader replicas (ELR)", nil,
		},
		{
			metricname.ElectionsUnclean, "", CountMetric, partition, LessIsBetter, RoleDecidesVerdict,
			"elections of a leader from outside the ISR and the ELR",
			kafkaNames("kafka_controller_controllerstats_uncleanleaderelections"),
		},
		{
			metricname.ISRShrinks, "", CountMetric, partition, NoDirection, RoleDecidesVerdict,
			"number of times that a replica left the ISR", kafkaNames(replicaManagerMetricPrefix + "isrshrinks"),
		},
		{
			metricname.ISRExpands, "", CountMetric, partition, NoDirection, RoleDecidesVerdict,
			"number of times that a replica joined the ISR", kafkaNames(replicaManagerMetricPrefix + "isrexpands"),
		},
		{
			metricname.Fencings, "", CountMetric, cluster, NoDirection, RoleDecidesVerdict,
			"number of times that a broker was fenced", nil,
		},
		{
			metricname.LeaderFailover, "s", DistributionMetric, partition, LessIsBetter, RoleDecidesVerdict,
			"time from a fault until a new leader is registered, for each partition that needed one", nil,
		},
		{
			metricname.LagRecords, "records", DistributionMetric, group, LessIsBetter, RoleDecidesVerdict,
			"high watermark minus the consumer's processed position, sampled over time", nil,
		},
		{
			metricname.LagTime, "s", DistributionMetric, group, LessIsBetter, RoleDecidesVerdict,
			"age of the oldest unprocessed record, sampled over time", nil,
		},
		{
			metricname.LagCommitted, "records", DistributionMetric, group, LessIsBetter, RoleDecidesVerdict,
			"high watermark minus the committed offset, sampled over time; this is the lag that autoscalers see", lag,
		},
		{
			metricname.LagDrain, "s", GaugeMetric, group, LessIsBetter, RoleDecidesVerdict,
			"time from the peak of the lag until it is back to normal", nil,
		},
		{
			metricname.Rebalances, "", CountMetric, group, NoDirection, RoleDecidesVerdict,
			"number of consumer group rebalances", nil,
		},
		{
			metricname.RebalancePause, "s", GaugeMetric, group, LessIsBetter, RoleDecidesVerdict,
			"longest time for which a partition had no active consumer", nil,
		},
		{
			metricname.ConsumersMembers, "members", DistributionMetric, group, NoDirection, RoleInformational,
			"number of consumers in a group, sampled over time", nil,
		},
		{
			metricname.ConsumersTime, "member-seconds", GaugeMetric, group, LessIsBetter, RoleInformational,
			"total running time of all consumers, as a measure of cost; with concurrency, each pod counts once", nil,
		},
		{
			metricname.ThrottledTime, "s", GaugeMetric,
			[]string{"producer", "group"},
			NoDirection,
			RoleNotCompared,
			"time in which any broker throttled a client for exceeding its quota; without a label, " +
				"the maximum over all clients", nil,
		},
		{
			metricname.NodesWait, "s", GaugeMetric, group, LessIsBetter, RoleNotCompared,
			"longest time that a consumer waited for a node (consumers[].nodes)", nil,
		},
		{
			metricname.NodesTime, "node-seconds", GaugeMetric, group, LessIsBetter,
			RoleNotCompared,
			"total running time of nodes during the load, including spare and starting nodes; for a group, " +
				"of its whole pool", nil,
		},
		{
			metricname.NetworkIn, "bytes/s", DistributionMetric, broker, NoDirection, RoleInformational,
			"bytes per second that a broker receives, sampled over time", nil,
		},
		{
			metricname.NetworkOut, "bytes/s", DistributionMetric, broker, NoDirection, RoleInformational,
			"bytes per second that a broker sends, sampled over time", nil,
		},
		{
			metricname.NetworkCrossZone, "bytes/s", GaugeMetric,
			[]string{"traffic"},
			LessIsBetter, RoleInformational,
			"mean traffic between racks, if there are several: producers, replication and consumers together", nil,
		},
		{
			metricname.DiskWrite, "bytes/s", DistributionMetric, broker, NoDirection, RoleInformational,
			"bytes per second that a broker writes to disk, sampled over time", nil,
		},
		{
			metricname.BrokerUtilization, "ratio", GaugeMetric, resource, LessIsBetter, RoleInformational,
			"utilization of a broker's busiest resource during the load", nil,
		},
		{
			metricname.BrokerUtilizationPeak, "ratio", GaugeMetric, resource, LessIsBetter, RoleInformational,
			"utilization of a broker's busiest resource in its busiest second", nil,
		},
	}
}

// serviceMetrics returns the metrics of the services around Kafka and of their callers.
func serviceMetrics() []Metric {
	const requests = "requests"
	caller := []string{"caller"}
	return []Metric{
		{
			metricname.RequestsTotal, requests, CountMetric, caller, NoDirection, RoleDecidesVerdict,
			"requests made, not counting retries", nil,
		},
		{
			metricname.RequestsAnswered, requests, CountMetric, caller, MoreIsBetter, RoleDecidesVerdict,
			"requests that got a response in time, on the first attempt or a retry", nil,
		},
		{
			metricname.RequestsFailed, requests, CountMetric, caller, LessIsBetter, RoleDecidesVerdict,
			"requests that failed on their last attempt", nil,
		},
		{
			metricname.RequestsDropped, requests, CountMetric, caller, LessIsBetter, RoleDecidesVerdict,
			"requests dropped because the retry buffer was full", nil,
		},
		{
			metricname.RequestsInFlightAtEnd, requests, CountMetric, caller, LessIsBetter, RoleDecidesVerdict,
			"requests still in progress when the run ends", nil,
		},
		{
			metricname.RequestsAvailability, "ratio", RatioMetric, caller, MoreIsBetter, RoleDecidesVerdict,
			"answered / (answered + failed + dropped)", nil,
		},
		{
			metricname.RequestsLatency, "s", DistributionMetric, caller, LessIsBetter, RoleDecidesVerdict,
			"time from the first attempt to the response, for answered requests", nil,
		},
		{
			metricname.ViewAge, "s", DistributionMetric, caller, LessIsBetter, RoleDecidesVerdict,
			"time from a request until services and the consumers of their records have finished processing it", nil,
		},
		{
			metricname.ServiceBusy, "ratio", RatioMetric,
			[]string{"service"},
			NoDirection, RoleInformational,
			"fraction of a service's threads that are busy or waiting for another service during the load", nil,
		},
	}
}

// clusterOperationMetrics returns the metrics of scenarios with reassignments, an operator or limited disk
// capacity.
func clusterOperationMetrics() []Metric {
	cluster := []string{"cluster"}
	return []Metric{
		{
			metricname.ReassignTime, "s", GaugeMetric, cluster, LessIsBetter, RoleDecidesVerdict,
			"duration of the longest reassignment; no value if the load ends first", nil,
		},
		{
			metricname.RestartTime, "s", GaugeMetric, cluster, LessIsBetter,
			RoleDecidesVerdict,
			"time from the start of an operator's rolling restart until all brokers are back and in sync; " +
				"no value if the load ends first", nil,
		},
		{
			metricname.DiskUsed, "ratio", GaugeMetric, cluster, LessIsBetter, RoleInformational,
			"peak usage of the fullest disk, if disks have a size", nil,
		},
		{
			metricname.DiskFullAfter, "s", GaugeMetric, cluster, MoreIsBetter, RoleInformational,
			"time from the start of the run until the first disk is full; no value if no disk fills up", nil,
		},
	}
}

// timelineOnlyMetrics returns the metrics that exist only as timelines and have no value for a
// whole run.
func timelineOnlyMetrics() []Metric {
	line := func(name, kafka, meaning string) Metric {
		return Metric{
			Name:        name,
			Kind:        GaugeMetric,
			Description: meaning,
			KafkaNames:  []KafkaMetricName{{Name: kafka, RequiredLabel: "*", IsTimeSeries: true}},
		}
	}
	return []Metric{
		line(metricname.Leaderless, "kafka_controller_kafkacontroller_offlinepartitionscount",
			"partitions without a leader"),
		line(metricname.UnderReplicated, replicaManagerMetricPrefix+"underreplicatedpartitions",
			"under-replicated partitions on all brokers"),
		line(metricname.UnderMinISR, replicaManagerMetricPrefix+"underminisrpartitioncount",
			"partitions with fewer in-sync replicas than min.insync.replicas, on all brokers"),
		line(metricname.Leaders, replicaManagerMetricPrefix+"leadercount", "partitions that a broker leads"),
	}
}
