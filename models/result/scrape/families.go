package scrape

import (
	"math"
	"slices"

	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// A Family is a Prometheus metric family, named as a particular exporter names it.
type Family struct {
	Name        string
	Job         string   // usual name of the job that scrapes the exporter; "" if every job has this metric
	Labels      []string // the exporter's own label names, in the order of row.labelValues
	Description string
	Groups      bool // whether the metric has a consumer group label
	rows        func(*Exposition) []row
}

// GroupLabels returns the label names that exporters use for a consumer group.
func GroupLabels() []string {
	return []string{"consumergroup", "group", "consumer_group", "group_id", "groupId"}
}

// StreamLabels returns the labels that identify the cluster, topic, group or client that an alert
// concerns, as opposed to the broker or partition where the symptom appears.
func StreamLabels(spec *scenario.Spec) []string {
	all := append(GroupLabels(), "topic", "topic_name", "client_id")
	if len(spec.Clusters) > 1 {
		all = append(all, "cluster")
	}
	return all
}

// Families returns all metric families that alerting rules can query.
func Families() []Family {
	return slices.Concat(
		[]Family{{Name: "up", Description: "1 if the scrape succeeded; 0 for a broker that is down or paused, and for kafka_exporter while it hangs", rows: (*Exposition).upRows}},
		withJob(scenario.JobKafka, brokerFamilies()), withJob(scenario.JobKafka, controllerFamilies()), withJob(scenario.JobExporter, whileExporterIsUp(exporterFamilies())),
		withJob(scenario.JobBurrow, burrowFamilies()), withJob(scenario.JobMinion, kminionFamilies()), withJob(scenario.JobKubelet, kubeletFamilies()),
		withJob(scenario.JobClients, []Family{
			{Name: kafkaMetricName("records.acked", "producer") + "_total", Labels: []string{"client_id"}, Description: "records that a producer had acknowledged", rows: (*Exposition).ackedRecordRows},
		}),
	)
}

func withJob(job string, families []Family) []Family {
	for i := range families {
		families[i].Job = job
		families[i].Groups = slices.ContainsFunc(families[i].Labels, func(l string) bool { return slices.Contains(GroupLabels(), l) })
	}
	return families
}

// kafkaMetricName returns the Kafka exporter name of a catalogue metric with the given label. `run
// --metrics` writes the metric under the same name.
func kafkaMetricName(metric, label string) string {
	m, _ := scenario.TimelineMetricByName(metric)
	return m.KafkaNames[slices.IndexFunc(m.KafkaNames, func(k scenario.KafkaName) bool { return k.RequiredLabel == label || k.RequiredLabel == "*" })].Name
}

// brokerFamilies returns the broker MBeans as the JMX exporter names them. It covers the rules in
// the exporter's Kafka example and those of Strimzi (examples/metrics/kafka-metrics.yaml), which
// differ in how they name percentages.
func brokerFamilies() []Family {
	const replicas, handlers = "kafka_server_replicamanager_", "kafka_server_kafkarequesthandlerpool_requesthandleravgidle"
	const network = "kafka_network_socketserver_networkprocessoravgidle"
	topic, partition := []string{"topic"}, []string{"topic", "partition"}
	handlersIdle, networkIdle := (*Exposition).handlersIdleRows, perBrokerRows(func(n *Node) Line { return n.NetworkIdle })
	return []Family{
		{Name: kafkaMetricName("under_replicated", ""), Description: "partitions that a broker leads with fewer replicas in sync than assigned", rows: leaderSumRows(underReplicated)},
		{Name: kafkaMetricName("under_min_isr", ""), Description: "the same with fewer than min.insync.replicas", rows: leaderSumRows(underMinISR)},
		{Name: replicas + "atminisrpartitioncount", Description: "the same with just as many", rows: leaderSumRows(atMinISR)},
		{Name: kafkaMetricName("leaders", ""), Description: "partitions that it leads", rows: leaderSumRows(func(*Partition) Line { return Constant(1) })},
		{Name: replicas + "partitioncount", Description: "replicas that it has", rows: replicaSumRows(func(c *ReplicaLog) Line { return c.Bytes.indicator(hasValue) })},
		{Name: kafkaMetricName("isr.shrinks", "") + "_total", Description: "replicas that left the ISR of a partition that it leads", rows: leaderCounterRows(func(p *Partition) Line { return p.ISRShrinks })},
		{Name: kafkaMetricName("isr.expands", "") + "_total", Description: "replicas that joined it", rows: leaderCounterRows(func(p *Partition) Line { return p.ISRExpands })},
		{Name: "kafka_cluster_partition_underreplicated", Labels: partition, Description: "1 at the leader of a partition that is under-replicated", rows: perReplicaRows(underReplicated)},
		{Name: "kafka_cluster_partition_underminisr", Labels: partition, Description: "1 at the leader of one below min.insync.replicas", rows: perReplicaRows(underMinISR)},
		{Name: "kafka_cluster_partition_atminisr", Labels: partition, Description: "1 at the leader of one at min.insync.replicas", rows: perReplicaRows(atMinISR)},
		{Name: "kafka_cluster_partition_insyncreplicascount", Labels: partition, Description: "the size of the ISR at the leader, 0 at followers", rows: perReplicaRows(isrSize)},
		{Name: "kafka_cluster_partition_replicascount", Labels: partition, Description: "replicas at the leader, 0 at followers", rows: perReplicaRows(assignedReplicas)},
		{Name: kafkaMetricName("records.acked", "topic") + "_total", Labels: topic, Description: "records that the broker appended as a leader, by topic; without the label, of all topics", rows: brokerIngressRows(false)},
		{Name: "kafka_server_brokertopicmetrics_bytesin_total", Labels: topic, Description: "their bytes", rows: brokerIngressRows(true)},
		{Name: "kafka_server_kafkaserver_brokerstate", Description: "1 starting, 3 running, 6 shutting down", rows: perBrokerRows(func(n *Node) Line { return n.State })},
		{Name: handlers + "percent", Description: "idle fraction of the I/O threads since the broker started (`MeanRate`), 0 to 1", rows: handlersIdle},
		{Name: handlers + "_percent", Description: "the same in Strimzi", rows: handlersIdle},
		{Name: network + "percent", Description: "idle fraction of the network threads since the last scrape", rows: networkIdle},
		{Name: network + "_percent", Description: "the same in Strimzi", rows: networkIdle},
		{Name: "kafka_network_requestchannel_requestqueuesize", Description: "requests that wait for an I/O thread", rows: perBrokerRows(func(n *Node) Line { return n.RequestQueueSize })},
		{Name: "kafka_log_log_size", Labels: partition, Description: "bytes of a replica", rows: (*Exposition).logSizeRows},
		{Name: "kafka_log_logmanager_offlinelogdirectorycount", Description: "always 0: a broker that loses all its log directories stops", rows: perBrokerRows(func(*Node) Line { return Constant(0) })},
	}
}

// controllerFamilies returns the controller metrics. Every running controller exposes them, because
// each one replays the metadata log (ControllerMetadataMetrics.java).
func controllerFamilies() []Family {
	const controller = "kafka_controller_kafkacontroller_"
	return []Family{
		{Name: controller + "activecontrollercount", Description: "1 at the active controller, 0 at the others", rows: (*Exposition).activeControllerRows},
		{Name: kafkaMetricName("leaderless", ""), Description: "partitions for which no leader is registered, at each controller", rows: perControllerRows(sumOverPartitions(offline))},
		{Name: controller + "preferredreplicaimbalancecount", Description: "partitions that the preferred replica does not lead", rows: perControllerRows(sumOverPartitions(notLedByPreferred))},
		{Name: controller + "activebrokercount", Description: "brokers that are not fenced", rows: perControllerRows(countBrokersByFenced(0))},
		{Name: controller + "fencedbrokercount", Description: "brokers that are", rows: perControllerRows(countBrokersByFenced(1))},
		{Name: kafkaMetricName("elections.unclean", "") + "_total", Description: "unclean elections", rows: perControllerRows(sumOverPartitions(func(p *Partition) Line { return p.UncleanElections }))},
	}
}

// exporterFamilies returns the metrics of danielqsj/kafka_exporter (kafka_exporter.go), which
// Strimzi also ships.
func exporterFamilies() []Family {
	const partitions = "kafka_topic_partition_"
	partition, groupLabels := []string{"topic", "partition"}, []string{"consumergroup", "topic", "partition"}
	return []Family{
		{Name: "kafka_brokers", Description: "brokers that are not fenced", rows: perClusterRows(countBrokersByFenced(0))},
		{Name: "kafka_topic_partitions", Labels: partition[:1], Description: "partitions of a topic", rows: sumByTopic(perPartitionRows(func(p *Partition) Line { return p.Leader.indicator(hasValue) }))},
		{Name: partitions + "current_offset", Labels: partition, Description: "the high watermark, while the leader answers", rows: highWatermarkRows(hideDuringOutage)},
		{Name: partitions + "leader", Labels: partition, Description: "the leader's id, while there is one", rows: (*Exposition).leaderIDRows},
		{Name: partitions + "leader_is_preferred", Labels: partition, Description: "1 where the preferred replica leads", rows: perPartitionRows(ledByPreferred)},
		{Name: partitions + "replicas", Labels: partition, Description: "replicas, including those that a reassignment adds", rows: perPartitionRows(listedReplicas)},
		{Name: partitions + "in_sync_replica", Labels: partition, Description: "the size of the ISR", rows: perPartitionRows(isrSize)},
		{Name: partitions + "under_replicated_partition", Labels: partition, Description: "1 if the ISR lacks one of these replicas, so also during a reassignment", rows: perPartitionRows(fewerInSyncThanListed)},
		{Name: "kafka_consumergroup_current_offset", Labels: groupLabels, Description: "the committed offset, while the coordinator answers", rows: committedOffsetRows(hideDuringOutage)},
		{Name: "kafka_consumergroup_current_offset_sum", Labels: groupLabels[:2], Description: "its sum over a topic", rows: sumByTopic(committedOffsetRows(hideDuringOutage))},
		{Name: kafkaMetricName("lag.committed", "group"), Labels: groupLabels, Description: "high watermark minus committed offset, while leader and coordinator answer", rows: lagRows(hideDuringOutage)},
		{Name: kafkaMetricName("lag.committed", "group") + "_sum", Labels: groupLabels[:2], Description: "its sum over a topic", rows: sumByTopic(lagRows(hideDuringOutage))},
		{Name: "kafka_consumergroup_members", Labels: groupLabels[:1], Description: "members of a classic group; 0 for a KIP-848 group", rows: describedMembers(0)},
	}
}

// burrowFamilies returns the metrics of Burrow itself (core/internal/httpserver/prometheus.go) and
// of jirwin/burrow_exporter.
func burrowFamilies() []Family {
	partition, burrowLabels, exporterLabels := []string{"topic", "partition"}, []string{"consumer_group", "topic", "partition"}, []string{"group", "topic", "partition"}
	return []Family{
		{Name: "burrow_kafka_topic_partition_offset", Labels: partition, Description: "the last high watermark that Burrow knows", rows: highWatermarkRows(keepDuringOutage)},
		{Name: "burrow_kafka_consumer_current_offset", Labels: burrowLabels, Description: "the committed offset", rows: committedOffsetRows(keepDuringOutage)},
		{Name: "burrow_kafka_consumer_partition_lag", Labels: burrowLabels, Description: "their difference", rows: lagRows(keepDuringOutage)},
		{Name: "burrow_kafka_consumer_lag_total", Labels: burrowLabels[:1], Description: "its sum over a group", rows: sumByGroup(lagRows(keepDuringOutage))},
		{Name: "kafka_burrow_topic_partition_offset", Labels: partition, Description: "the high watermark, by burrow_exporter", rows: highWatermarkRows(keepDuringOutage)},
		{Name: "kafka_burrow_partition_current_offset", Labels: exporterLabels, Description: "the committed offset", rows: committedOffsetRows(keepDuringOutage)},
		{Name: "kafka_burrow_partition_lag", Labels: exporterLabels, Description: "their difference", rows: lagRows(keepDuringOutage)},
		{Name: "kafka_burrow_total_lag", Labels: exporterLabels[:1], Description: "its sum over a group", rows: sumByGroup(lagRows(keepDuringOutage))},
	}
}

// kminionFamilies returns the metrics of redpanda-data/kminion (docs/metrics.md).
func kminionFamilies() []Family {
	const topic, group = "kminion_kafka_topic_", "kminion_kafka_consumer_group_"
	partition, groupLabels := []string{"topic_name", "partition_id"}, []string{"group_id", "topic_name", "partition_id"}
	return []Family{
		{Name: "kminion_exporter_up", Description: "0 while any broker does not respond or any partition has no leader", rows: (*Exposition).kminionUpRows},
		{Name: topic + "partition_high_water_mark", Labels: partition, Description: "the high watermark, while the leader answers", rows: highWatermarkRows(hideDuringOutage)},
		{Name: topic + "high_water_mark_sum", Labels: partition[:1], Description: "its sum over a topic", rows: sumByTopic(highWatermarkRows(hideDuringOutage))},
		{Name: topic + "log_dir_size_total_bytes", Labels: partition[:1], Description: "bytes of all replicas of a topic", rows: (*Exposition).topicSizeRows},
		{Name: "kminion_kafka_broker_log_dir_size_total_bytes", Labels: []string{"broker_id"}, Description: "bytes of all replicas on a broker", rows: (*Exposition).logDirRows},
		// KMinion sends DescribeGroups v6 and skips a group for which the response has an error (collect_consumer_groups.go).
		{Name: group + "members", Labels: groupLabels[:1], Description: "members of a classic group; absent for a KIP-848 group", rows: describedMembers(math.NaN())},
		{Name: group + "topic_offset_sum", Labels: groupLabels[:2], Description: "committed offsets, over a topic", rows: sumByTopic(committedOffsetRows(hideDuringOutage))},
		{Name: group + "topic_partition_lag", Labels: groupLabels, Description: "high watermark minus committed offset", rows: lagRows(hideDuringOutage)},
		{Name: group + "topic_lag", Labels: groupLabels[:2], Description: "its sum over a topic", rows: sumByTopic(lagRows(hideDuringOutage))},
	}
}

// kubeletFamilies returns the Kubernetes metrics about brokers that Strimzi's alerting rules query.
func kubeletFamilies() []Family {
	return []Family{
		{Name: "kubelet_volume_stats_used_bytes", Labels: []string{"persistentvolumeclaim"}, Description: "bytes of all replicas on a broker", rows: (*Exposition).volumeUsageRows},
		{
			Name: "kubelet_volume_stats_capacity_bytes", Labels: []string{"persistentvolumeclaim"}, Description: "the size of its disk, where its hardware has one",
			rows: sizedVolumeRows(func(size, _ float64) float64 { return size }),
		},
		{
			Name: "kubelet_volume_stats_available_bytes", Labels: []string{"persistentvolumeclaim"}, Description: "what is left of that",
			rows: sizedVolumeRows(func(size, used float64) float64 { return max(0, size-used) }),
		},
		{Name: "container_last_seen", Labels: []string{"container", "pod"}, Description: "the time of the scrape, while a broker or controller answers", rows: (*Exposition).lastSeenRows},
	}
}
