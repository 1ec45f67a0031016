package scrape

import (
	"math"
	"slices"

	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/scenarios/scenario/metricname"
)

// A MetricFamily is a Prometheus metric family, named as a particular exporter names it.
type MetricFamily struct {
	Name                  string
	Job                   string   // usual name of the Prometheus job that scrapes this metric; "" if every job has it
	LabelNames            []string // names of the labels that the exporter sets, in the order of metricRow.labelValues
	Description           string
	HasConsumerGroupLabel bool // whether the metric has a consumer group label
	buildRows             func(*Exposition) []metricRow
}

// ConsumerGroupLabelNames lists the label names that exporters use for a consumer group.
var ConsumerGroupLabelNames = []string{"consumergroup", "group", "consumer_group", "group_id", "groupId"}

// ResourceLabelNames returns the names of the labels that identify the cluster, topic, consumer
// group or client that an alert concerns. Broker and partition labels are excluded, because they
// only show where the symptom appears.
func ResourceLabelNames(spec *scenario.Spec) []string {
	all := append(slices.Clip(ConsumerGroupLabelNames), "topic", "topic_name", "client_id")
	if len(spec.Clusters) > 1 {
		all = append(all, "cluster")
	}
	return all
}

// MetricFamilies lists all metric families that alerting rules can query.
var MetricFamilies = slices.Concat(
	[]MetricFamily{
		{
			Name: "up",
			Description: "1 if the scrape succeeded; 0 for a broker that is down or paused, " +
				"and for kafka_exporter while it hangs",
			buildRows: (*Exposition).upMetricRows,
		},
	},
	withJob(scenario.JobKafka, brokerFamilies()), withJob(scenario.JobKafka, controllerFamilies()),
	withJob(scenario.JobKafkaExporter, maskFailedExporterScrapes(exporterFamilies())),
	withJob(scenario.JobBurrow, burrowFamilies()), withJob(scenario.JobKMinion, kminionFamilies()),
	withJob(scenario.JobKubelet, kubeletFamilies()),
	withJob(scenario.JobClients, []MetricFamily{
		{
			Name:        kafkaMetricName(metricname.RecordsAcked, "producer") + "_total",
			LabelNames:  []string{"client_id"},
			Description: "records acknowledged to a producer",
			buildRows:   (*Exposition).ackedRecordMetricRows,
		},
	}),
)

func withJob(job string, families []MetricFamily) []MetricFamily {
	for i := range families {
		families[i].Job = job
		families[i].HasConsumerGroupLabel = slices.ContainsFunc(families[i].LabelNames, func(l string) bool {
			return slices.Contains(ConsumerGroupLabelNames, l)
		})
	}
	return families
}

// kafkaMetricName returns the name that Kafka exporters use for one of kafkasim's metrics when it
// has the given label. `run --metrics` writes the metric under the same name.
func kafkaMetricName(metric, label string) string {
	m, _ := scenario.TimelineMetricByName(metric)
	return m.KafkaNames[slices.IndexFunc(m.KafkaNames, func(k scenario.KafkaMetricName) bool {
		return k.RequiredLabel == label || k.RequiredLabel == "*"
	})].Name
}

// brokerFamilies returns the broker MBeans as the JMX exporter names them. It covers the rules in
// the exporter's Kafka example and those of Strimzi (examples/metrics/kafka-metrics.yaml), which
// differ in how they name percentages.
func brokerFamilies() []MetricFamily {
	const replicas, handlers = "kafka_server_replicamanager_", "kafka_server_kafkarequesthandlerpool_requesthandleravgidle"
	const network = "kafka_network_socketserver_networkprocessoravgidle"
	topic := []string{"topic"}
	partition := []string{"topic", "partition"}
	handlersIdle := (*Exposition).requestHandlerIdleRows
	networkIdle := perBrokerMetricRows(func(n *Node) TimeSeries { return n.NetworkThreadIdleFraction })
	return []MetricFamily{
		{
			Name:        kafkaMetricName(metricname.UnderReplicated, ""),
			Description: "partitions led by the broker whose ISR is smaller than the replica set",
			buildRows:   perLeaderSumMetricRows(underReplicatedIndicator),
		},
		{
			Name:        kafkaMetricName(metricname.UnderMinISR, ""),
			Description: "partitions led by the broker whose ISR is below min.insync.replicas",
			buildRows:   perLeaderSumMetricRows(underMinISRIndicator),
		},
		{
			Name:        replicas + "atminisrpartitioncount",
			Description: "partitions led by the broker whose ISR is exactly at min.insync.replicas",
			buildRows:   perLeaderSumMetricRows(atMinISRIndicator),
		},
		{
			Name: kafkaMetricName(metricname.Leaders, ""), Description: "partitions led by the broker",
			buildRows: perLeaderSumMetricRows(func(*Partition) TimeSeries { return ConstantSeries(1) }),
		},
		{
			Name:        replicas + "partitioncount",
			Description: "replicas hosted by the broker",
			buildRows: perBrokerReplicaSumMetricRows(func(c *ReplicaLog) TimeSeries {
				return c.SizeBytes.indicator(hasValue)
			}),
		},
		{
			Name:        kafkaMetricName(metricname.ISRShrinks, "") + "_total",
			Description: "ISR shrinks of partitions led by the broker",
			buildRows:   perLeaderCounterMetricRows(func(p *Partition) TimeSeries { return p.ISRShrinks }),
		},
		{
			Name:        kafkaMetricName(metricname.ISRExpands, "") + "_total",
			Description: "ISR expansions of partitions led by the broker",
			buildRows:   perLeaderCounterMetricRows(func(p *Partition) TimeSeries { return p.ISRExpands }),
		},
		{
			Name:        "kafka_cluster_partition_underreplicated",
			LabelNames:  partition,
			Description: "1 at the leader of a partition that is under-replicated",
			buildRows:   perReplicaMetricRows(underReplicatedIndicator),
		},
		{
			Name:        "kafka_cluster_partition_underminisr",
			LabelNames:  partition,
			Description: "1 at the leader of a partition that is below min.insync.replicas",
			buildRows:   perReplicaMetricRows(underMinISRIndicator),
		},
		{
			Name:        "kafka_cluster_partition_atminisr",
			LabelNames:  partition,
			Description: "1 at the leader of a partition that is exactly at min.insync.replicas",
			buildRows:   perReplicaMetricRows(atMinISRIndicator),
		},
		{
			Name:        "kafka_cluster_partition_insyncreplicascount",
			LabelNames:  partition,
			Description: "the size of the ISR at the leader, 0 at followers",
			buildRows:   perReplicaMetricRows(isrSizeSeries),
		},
		{
			Name:        "kafka_cluster_partition_replicascount",
			LabelNames:  partition,
			Description: "replicas at the leader, 0 at followers",
			buildRows:   perReplicaMetricRows(assignedReplicaCountSeries),
		},
		{
			Name: kafkaMetricName(metricname.RecordsAcked, "topic") + "_total", LabelNames: topic,
			Description: "records that the broker appended as a leader, by topic; without the label, of all topics",
			buildRows:   brokerIngressRows(false),
		},
		{
			Name:        "kafka_server_brokertopicmetrics_bytesin_total",
			LabelNames:  topic,
			Description: "bytes that the broker appended as a leader, by topic; without the label, of all topics",
			buildRows:   brokerIngressRows(true),
		},
		{
			Name:        "kafka_server_kafkaserver_brokerstate",
			Description: "1 starting, 3 running, 6 shutting down",
			buildRows:   perBrokerMetricRows(func(n *Node) TimeSeries { return n.BrokerState }),
		},
		{
			Name:        handlers + "percent",
			Description: "idle fraction of the I/O threads since the broker started (`MeanRate`), 0 to 1",
			buildRows:   handlersIdle,
		},
		{
			Name:        handlers + "_percent",
			Description: "Strimzi's name for the idle fraction of the I/O threads",
			buildRows:   handlersIdle,
		},
		{
			Name:        network + "percent",
			Description: "idle fraction of the network threads since the last scrape",
			buildRows:   networkIdle,
		},
		{
			Name:        network + "_percent",
			Description: "Strimzi's name for the idle fraction of the network threads",
			buildRows:   networkIdle,
		},
		{
			Name:        "kafka_network_requestchannel_requestqueuesize",
			Description: "requests that wait for an I/O thread",
			buildRows:   perBrokerMetricRows(func(n *Node) TimeSeries { return n.RequestQueueSize }),
		},
		{
			Name:        "kafka_log_log_size",
			LabelNames:  partition,
			Description: "size of a replica in bytes",
			buildRows:   (*Exposition).logSizeRows,
		},
		{
			Name:        "kafka_log_logmanager_offlinelogdirectorycount",
			Description: "always 0: a broker that loses all its log directories stops",
			buildRows:   perBrokerMetricRows(func(*Node) TimeSeries { return ConstantSeries(0) }),
		},
	}
}

// controllerFamilies returns the controller metrics. Every running controller exposes them, because
// each one replays the metadata log (ControllerMetadataMetrics.java).
func controllerFamilies() []MetricFamily {
	const controller = "kafka_controller_kafkacontroller_"
	return []MetricFamily{
		{
			Name:        controller + "activecontrollercount",
			Description: "1 at the active controller, 0 at the others",
			buildRows:   (*Exposition).activeControllerRows,
		},
		{
			Name:        kafkaMetricName(metricname.Leaderless, ""),
			Description: "partitions for which no leader is registered, at each controller",
			buildRows:   perControllerMetricRows(sumOverPartitions(offlinePartitionIndicator)),
		},
		{
			Name:        controller + "preferredreplicaimbalancecount",
			Description: "partitions that the preferred replica does not lead",
			buildRows:   perControllerMetricRows(sumOverPartitions(nonPreferredLeaderIndicator)),
		},
		{
			Name:        controller + "activebrokercount",
			Description: "brokers that are not fenced",
			buildRows:   perControllerMetricRows(countBrokersByFenced(0)),
		},
		{
			Name:        controller + "fencedbrokercount",
			Description: "fenced brokers",
			buildRows:   perControllerMetricRows(countBrokersByFenced(1)),
		},
		{
			Name: kafkaMetricName(metricname.ElectionsUnclean, "") + "_total", Description: "unclean elections",
			buildRows: perControllerMetricRows(sumOverPartitions(func(p *Partition) TimeSeries {
				return p.UncleanElections
			})),
		},
	}
}

// exporterFamilies returns the metrics of danielqsj/kafka_exporter (kafka_exporter.go), which
// Strimzi also ships.
func exporterFamilies() []MetricFamily {
	const partitions = "kafka_topic_partition_"
	partition := []string{"topic", "partition"}
	groupLabels := []string{"consumergroup", "topic", "partition"}
	return []MetricFamily{
		{
			Name:        "kafka_brokers",
			Description: "brokers that are not fenced",
			buildRows:   perClusterMetricRows(countBrokersByFenced(0)),
		},
		{
			Name:        "kafka_topic_partitions",
			LabelNames:  partition[:1],
			Description: "partitions of a topic",
			buildRows: sumByTopic(perPartitionMetricRows(func(p *Partition) TimeSeries {
				return p.Leader.indicator(hasValue)
			})),
		},
		{
			Name:        partitions + "current_offset",
			LabelNames:  partition,
			Description: "the high watermark; absent while the leader is unavailable",
			buildRows:   highWatermarkRows(hideValuesDuringOutage),
		},
		{
			Name:        partitions + "leader",
			LabelNames:  partition,
			Description: "the leader's ID; absent while there is no leader",
			buildRows:   (*Exposition).leaderIDRows,
		},
		{
			Name:        partitions + "leader_is_preferred",
			LabelNames:  partition,
			Description: "1 where the preferred replica leads",
			buildRows:   perPartitionMetricRows(preferredLeaderIndicator),
		},
		{
			Name:        partitions + "replicas",
			LabelNames:  partition,
			Description: "replicas, including those that a reassignment adds",
			buildRows:   perPartitionMetricRows(replicaCountInMetadata),
		},
		{
			Name:        partitions + "in_sync_replica",
			LabelNames:  partition,
			Description: "the size of the ISR",
			buildRows:   perPartitionMetricRows(isrSizeSeries),
		},
		{
			Name:        partitions + "under_replicated_partition",
			LabelNames:  partition,
			Description: "1 if a replica is not in the ISR, which includes new replicas during a reassignment",
			buildRows:   perPartitionMetricRows(exporterUnderReplicatedIndicator),
		},
		{
			Name:        "kafka_consumergroup_current_offset",
			LabelNames:  groupLabels,
			Description: "the committed offset; absent while the coordinator is unavailable",
			buildRows:   committedOffsetRows(hideValuesDuringOutage),
		},
		{
			Name:        "kafka_consumergroup_current_offset_sum",
			LabelNames:  groupLabels[:2],
			Description: "committed offsets, summed per topic",
			buildRows:   sumByTopic(committedOffsetRows(hideValuesDuringOutage)),
		},
		{
			Name: kafkaMetricName(metricname.LagCommitted, "group"), LabelNames: groupLabels,
			Description: "high watermark minus committed offset; absent while the leader or coordinator is unavailable",
			buildRows:   consumerLagRows(hideValuesDuringOutage),
		},
		{
			Name: kafkaMetricName(metricname.LagCommitted, "group") + "_sum", LabelNames: groupLabels[:2],
			Description: "lag, summed per topic", buildRows: sumByTopic(consumerLagRows(hideValuesDuringOutage)),
		},
		{
			Name:        "kafka_consumergroup_members",
			LabelNames:  groupLabels[:1],
			Description: "members of a classic group; 0 for a KIP-848 group",
			buildRows:   memberCountRows(0),
		},
	}
}

// burrowFamilies returns the metrics of Burrow itself (core/internal/httpserver/prometheus.go) and
// of jirwin/burrow_exporter.
func burrowFamilies() []MetricFamily {
	partition := []string{"topic", "partition"}
	burrowLabels := []string{"consumer_group", "topic", "partition"}
	exporterLabels := []string{"group", "topic", "partition"}
	return []MetricFamily{
		{
			Name:        "burrow_kafka_topic_partition_offset",
			LabelNames:  partition,
			Description: "the last high watermark that Burrow observed",
			buildRows:   highWatermarkRows(keepValuesDuringOutage),
		},
		{
			Name:        "burrow_kafka_consumer_current_offset",
			LabelNames:  burrowLabels,
			Description: "the committed offset",
			buildRows:   committedOffsetRows(keepValuesDuringOutage),
		},
		{
			Name:        "burrow_kafka_consumer_partition_lag",
			LabelNames:  burrowLabels,
			Description: "high watermark minus committed offset",
			buildRows:   consumerLagRows(keepValuesDuringOutage),
		},
		{
			Name:        "burrow_kafka_consumer_lag_total",
			LabelNames:  burrowLabels[:1],
			Description: "lag, summed per group",
			buildRows:   sumByGroup(consumerLagRows(keepValuesDuringOutage)),
		},
		{
			Name:        "kafka_burrow_topic_partition_offset",
			LabelNames:  partition,
			Description: "the high watermark, as reported by burrow_exporter",
			buildRows:   highWatermarkRows(keepValuesDuringOutage),
		},
		{
			Name:        "kafka_burrow_partition_current_offset",
			LabelNames:  exporterLabels,
			Description: "the committed offset",
			buildRows:   committedOffsetRows(keepValuesDuringOutage),
		},
		{
			Name:        "kafka_burrow_partition_lag",
			LabelNames:  exporterLabels,
			Description: "high watermark minus committed offset",
			buildRows:   consumerLagRows(keepValuesDuringOutage),
		},
		{
			Name:        "kafka_burrow_total_lag",
			LabelNames:  exporterLabels[:1],
			Description: "lag, summed per group",
			buildRows:   sumByGroup(consumerLagRows(keepValuesDuringOutage)),
		},
	}
}

// kminionFamilies returns the metrics of redpanda-data/kminion (docs/metrics.md).
func kminionFamilies() []MetricFamily {
	const topic, group = "kminion_kafka_topic_", "kminion_kafka_consumer_group_"
	partition := []string{"topic_name", "partition_id"}
	groupLabels := []string{"group_id", "topic_name", "partition_id"}
	return []MetricFamily{
		{
			Name:        "kminion_exporter_up",
			Description: "0 while any broker does not respond or any partition has no leader",
			buildRows:   (*Exposition).kminionUpRows,
		},
		{
			Name:        topic + "partition_high_water_mark",
			LabelNames:  partition,
			Description: "the high watermark; absent while the leader is unavailable",
			buildRows:   highWatermarkRows(hideValuesDuringOutage),
		},
		{
			Name:        topic + "high_water_mark_sum",
			LabelNames:  partition[:1],
			Description: "high watermarks, summed per topic",
			buildRows:   sumByTopic(highWatermarkRows(hideValuesDuringOutage)),
		},
		{
			Name:        topic + "log_dir_size_total_bytes",
			LabelNames:  partition[:1],
			Description: "bytes of all replicas of a topic",
			buildRows:   (*Exposition).topicSizeRows,
		},
		{
			Name:        "kminion_kafka_broker_log_dir_size_total_bytes",
			LabelNames:  []string{"broker_id"},
			Description: "bytes of all replicas on a broker",
			buildRows:   (*Exposition).logDirSizeRows,
		},
		// KMinion has no member count for a KIP-848 group. It sends DescribeGroups v6 and skips any
		// group for which the response has an error (collect_consumer_groups.go).
		{
			Name:        group + "members",
			LabelNames:  groupLabels[:1],
			Description: "members of a classic group; absent for a KIP-848 group",
			buildRows:   memberCountRows(math.NaN()),
		},
		{
			Name:        group + "topic_offset_sum",
			LabelNames:  groupLabels[:2],
			Description: "committed offsets, summed per topic",
			buildRows:   sumByTopic(committedOffsetRows(hideValuesDuringOutage)),
		},
		{
			Name:        group + "topic_partition_lag",
			LabelNames:  groupLabels,
			Description: "high watermark minus committed offset",
			buildRows:   consumerLagRows(hideValuesDuringOutage),
		},
		{
			Name:        group + "topic_lag",
			LabelNames:  groupLabels[:2],
			Description: "lag, summed per topic",
			buildRows:   sumByTopic(consumerLagRows(hideValuesDuringOutage)),
		},
	}
}

// kubeletFamilies returns the Kubernetes metrics about brokers that Strimzi's alerting rules query.
func kubeletFamilies() []MetricFamily {
	return []MetricFamily{
		{
			Name:        "kubelet_volume_stats_used_bytes",
			LabelNames:  []string{"persistentvolumeclaim"},
			Description: "bytes of all replicas on a broker",
			buildRows:   (*Exposition).volumeUsageRows,
		},
		{
			Name:        "kubelet_volume_stats_capacity_bytes",
			LabelNames:  []string{"persistentvolumeclaim"},
			Description: "the broker's disk size, if its hardware defines one",
			buildRows:   volumeCapacityRows(func(size, _ float64) float64 { return size }),
		},
		{
			Name:        "kubelet_volume_stats_available_bytes",
			LabelNames:  []string{"persistentvolumeclaim"},
			Description: "free space on the broker's disk",
			buildRows:   volumeCapacityRows(func(size, used float64) float64 { return max(0, size-used) }),
		},
		{
			Name:        "container_last_seen",
			LabelNames:  []string{"container", "pod"},
			Description: "the time of the scrape; absent while the broker or controller is unavailable",
			buildRows:   (*Exposition).containerLastSeenRows,
		},
	}
}
