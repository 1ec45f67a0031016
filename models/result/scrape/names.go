package scrape

import (
	"math"
	"slices"

	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// A Family is one thing under the name that an exporter has for it.
type Family struct {
	Name    string
	Job     string   // the usual name of the job that scrapes the exporter; "": each has it
	Labels  []string // what the exporter calls its own labels, in the order in which rows has their values
	Meaning string
	Groups  bool // it tells of consumer groups
	rows    func(*Exposition) []row
}

// GroupLabels are the names that exporters have for a consumer group.
func GroupLabels() []string {
	return []string{"consumergroup", "group", "consumer_group", "group_id", "groupId"}
}

// StreamLabels are those that tell whose matter an alert is, and not where in the cluster it shows.
func StreamLabels(spec *scenario.Spec) []string {
	all := append(GroupLabels(), "topic", "topic_name", "client_id")
	if len(spec.Clusters) > 1 {
		all = append(all, "cluster")
	}
	return all
}

// Families is the table of names.
func Families() []Family {
	return slices.Concat(
		[]Family{{Name: "up", Meaning: "1 if the scrape succeeded; 0 for a broker that is down or paused, and for kafka_exporter while it hangs", rows: (*Exposition).up}},
		of(scenario.JobKafka, brokerFamilies()), of(scenario.JobKafka, controllerFamilies()), of(scenario.JobExporter, whileExporterIsUp(exporterFamilies())),
		of(scenario.JobBurrow, burrowFamilies()), of(scenario.JobMinion, minionFamilies()), of(scenario.JobKubelet, kubeletFamilies()),
		of(scenario.JobClients, []Family{
			{Name: kafkas("records.acked", "producer") + "_total", Labels: []string{"client_id"}, Meaning: "records that a producer had acknowledged", rows: (*Exposition).sent},
		}),
	)
}

func of(job string, families []Family) []Family {
	for i := range families {
		families[i].Job = job
		families[i].Groups = slices.ContainsFunc(families[i].Labels, func(l string) bool { return slices.Contains(GroupLabels(), l) })
	}
	return families
}

// kafkas is Kafka's name for a metric of the catalogue with a label, under which `run --metrics` writes it too.
func kafkas(metric, label string) string {
	m, _ := scenario.TimeLine(metric)
	return m.Kafka[slices.IndexFunc(m.Kafka, func(k scenario.KafkaName) bool { return k.Of == label || k.Of == "*" })].Name
}

// brokerFamilies are MBeans as the JMX exporter names them, by the rules of its example for Kafka and by those of
// Strimzi (examples/metrics/kafka-metrics.yaml), which differ in how they write percentages.
func brokerFamilies() []Family {
	const replicas, handlers = "kafka_server_replicamanager_", "kafka_server_kafkarequesthandlerpool_requesthandleravgidle"
	const network = "kafka_network_socketserver_networkprocessoravgidle"
	topic, partition := []string{"topic"}, []string{"topic", "partition"}
	handlersIdle, networkIdle := (*Exposition).handlersIdle, ofBrokers(func(n *Node) Line { return n.NetworkIdle })
	return []Family{
		{Name: kafkas("under_replicated", ""), Meaning: "partitions that a broker leads with fewer replicas in sync than assigned", rows: ofLeaders(underReplicated)},
		{Name: kafkas("under_min_isr", ""), Meaning: "the same with fewer than min.insync.replicas", rows: ofLeaders(underMinISR)},
		{Name: replicas + "atminisrpartitioncount", Meaning: "the same with just as many", rows: ofLeaders(atMinISR)},
		{Name: kafkas("leaders", ""), Meaning: "partitions that it leads", rows: ofLeaders(func(*Partition) Line { return Flat(1) })},
		{Name: replicas + "partitioncount", Meaning: "replicas that it has", rows: ofDisks(func(c *Copy) Line { return c.Bytes.is(exists) })},
		{Name: kafkas("isr.shrinks", "") + "_total", Meaning: "replicas that left the ISR of a partition that it leads", rows: countedByLeaders(func(p *Partition) Line { return p.Shrinks })},
		{Name: kafkas("isr.expands", "") + "_total", Meaning: "replicas that joined it", rows: countedByLeaders(func(p *Partition) Line { return p.Expands })},
		{Name: "kafka_cluster_partition_underreplicated", Labels: partition, Meaning: "1 at the leader of a partition that is under-replicated", rows: ofCopies(underReplicated)},
		{Name: "kafka_cluster_partition_underminisr", Labels: partition, Meaning: "1 at the leader of one below min.insync.replicas", rows: ofCopies(underMinISR)},
		{Name: "kafka_cluster_partition_atminisr", Labels: partition, Meaning: "1 at the leader of one at min.insync.replicas", rows: ofCopies(atMinISR)},
		{Name: "kafka_cluster_partition_insyncreplicascount", Labels: partition, Meaning: "the size of the ISR at the leader, 0 at followers", rows: ofCopies(inSync)},
		{Name: "kafka_cluster_partition_replicascount", Labels: partition, Meaning: "replicas at the leader, 0 at followers", rows: ofCopies(assigned)},
		{Name: kafkas("records.acked", "topic") + "_total", Labels: topic, Meaning: "records that the broker appended as a leader, by topic; without the label, of all topics", rows: takenIn(false)},
		{Name: "kafka_server_brokertopicmetrics_bytesin_total", Labels: topic, Meaning: "their bytes", rows: takenIn(true)},
		{Name: "kafka_server_kafkaserver_brokerstate", Meaning: "1 starting, 3 running, 6 shutting down", rows: ofBrokers(func(n *Node) Line { return n.State })},
		{Name: handlers + "percent", Meaning: "idle fraction of the I/O threads since the broker started (`MeanRate`), 0 to 1", rows: handlersIdle},
		{Name: handlers + "_percent", Meaning: "the same in Strimzi", rows: handlersIdle},
		{Name: network + "percent", Meaning: "idle fraction of the network threads since the last scrape", rows: networkIdle},
		{Name: network + "_percent", Meaning: "the same in Strimzi", rows: networkIdle},
		{Name: "kafka_network_requestchannel_requestqueuesize", Meaning: "requests that wait for an I/O thread", rows: ofBrokers(func(n *Node) Line { return n.Queue })},
		{Name: "kafka_log_log_size", Labels: partition, Meaning: "bytes of a replica", rows: (*Exposition).logSizes},
		{Name: "kafka_log_logmanager_offlinelogdirectorycount", Meaning: "always 0: a broker that loses all its log directories stops", rows: ofBrokers(func(*Node) Line { return Flat(0) })},
	}
}

// controllerFamilies are on every controller that runs, as each of them reads the metadata (ControllerMetadataMetrics.java).
func controllerFamilies() []Family {
	const controller = "kafka_controller_kafkacontroller_"
	return []Family{
		{Name: controller + "activecontrollercount", Meaning: "1 at the active controller, 0 at the others", rows: (*Exposition).active},
		{Name: kafkas("leaderless", ""), Meaning: "partitions for which no leader is registered, at each controller", rows: ofControllers(inPartitions(offline))},
		{Name: controller + "preferredreplicaimbalancecount", Meaning: "partitions that the preferred replica does not lead", rows: ofControllers(inPartitions(displaced))},
		{Name: controller + "activebrokercount", Meaning: "brokers that are not fenced", rows: ofControllers(fenced(0))},
		{Name: controller + "fencedbrokercount", Meaning: "brokers that are", rows: ofControllers(fenced(1))},
		{Name: kafkas("elections.unclean", "") + "_total", Meaning: "unclean elections", rows: ofControllers(inPartitions(func(p *Partition) Line { return p.Unclean }))},
	}
}

// exporterFamilies are those of danielqsj/kafka_exporter (kafka_exporter.go), which Strimzi ships too.
func exporterFamilies() []Family {
	const partitions = "kafka_topic_partition_"
	partition, read := []string{"topic", "partition"}, []string{"consumergroup", "topic", "partition"}
	return []Family{
		{Name: "kafka_brokers", Meaning: "brokers that are not fenced", rows: ofClusters(fenced(0))},
		{Name: "kafka_topic_partitions", Labels: partition[:1], Meaning: "partitions of a topic", rows: byTopic(ofPartitions(func(p *Partition) Line { return p.Leader.is(exists) }))},
		{Name: partitions + "current_offset", Labels: partition, Meaning: "the high watermark, while the leader answers", rows: ends(asks)},
		{Name: partitions + "leader", Labels: partition, Meaning: "the leader's id, while there is one", rows: (*Exposition).leaders},
		{Name: partitions + "leader_is_preferred", Labels: partition, Meaning: "1 where the preferred replica leads", rows: ofPartitions(preferred)},
		{Name: partitions + "replicas", Labels: partition, Meaning: "replicas, including those that a reassignment adds", rows: ofPartitions(listed)},
		{Name: partitions + "in_sync_replica", Labels: partition, Meaning: "the size of the ISR", rows: ofPartitions(inSync)},
		{Name: partitions + "under_replicated_partition", Labels: partition, Meaning: "1 if the ISR lacks one of these replicas, so also during a reassignment", rows: ofPartitions(fewerInSyncThanListed)},
		{Name: "kafka_consumergroup_current_offset", Labels: read, Meaning: "the committed offset, while the coordinator answers", rows: offsets(asks)},
		{Name: "kafka_consumergroup_current_offset_sum", Labels: read[:2], Meaning: "its sum over a topic", rows: byTopic(offsets(asks))},
		{Name: kafkas("lag.committed", "group"), Labels: read, Meaning: "high watermark minus committed offset, while leader and coordinator answer", rows: lags(asks)},
		{Name: kafkas("lag.committed", "group") + "_sum", Labels: read[:2], Meaning: "its sum over a topic", rows: byTopic(lags(asks))},
		{Name: "kafka_consumergroup_members", Labels: read[:1], Meaning: "members of a classic group; 0 for a KIP-848 group", rows: describedMembers(0)},
	}
}

// burrowFamilies are those of Burrow itself (core/internal/httpserver/prometheus.go), and of jirwin/burrow_exporter.
func burrowFamilies() []Family {
	partition, own, read := []string{"topic", "partition"}, []string{"consumer_group", "topic", "partition"}, []string{"group", "topic", "partition"}
	return []Family{
		{Name: "burrow_kafka_topic_partition_offset", Labels: partition, Meaning: "the last high watermark that Burrow knows", rows: ends(remembers)},
		{Name: "burrow_kafka_consumer_current_offset", Labels: own, Meaning: "the committed offset", rows: offsets(remembers)},
		{Name: "burrow_kafka_consumer_partition_lag", Labels: own, Meaning: "their difference", rows: lags(remembers)},
		{Name: "burrow_kafka_consumer_lag_total", Labels: own[:1], Meaning: "its sum over a group", rows: byGroup(lags(remembers))},
		{Name: "kafka_burrow_topic_partition_offset", Labels: partition, Meaning: "the high watermark, by burrow_exporter", rows: ends(remembers)},
		{Name: "kafka_burrow_partition_current_offset", Labels: read, Meaning: "the committed offset", rows: offsets(remembers)},
		{Name: "kafka_burrow_partition_lag", Labels: read, Meaning: "their difference", rows: lags(remembers)},
		{Name: "kafka_burrow_total_lag", Labels: read[:1], Meaning: "its sum over a group", rows: byGroup(lags(remembers))},
	}
}

// minionFamilies are those of redpanda-data/kminion (docs/metrics.md).
func minionFamilies() []Family {
	const topic, group = "kminion_kafka_topic_", "kminion_kafka_consumer_group_"
	partition, read := []string{"topic_name", "partition_id"}, []string{"group_id", "topic_name", "partition_id"}
	return []Family{
		{Name: "kminion_exporter_up", Meaning: "0 while any broker does not respond or any partition has no leader", rows: (*Exposition).minionUp},
		{Name: topic + "partition_high_water_mark", Labels: partition, Meaning: "the high watermark, while the leader answers", rows: ends(asks)},
		{Name: topic + "high_water_mark_sum", Labels: partition[:1], Meaning: "its sum over a topic", rows: byTopic(ends(asks))},
		{Name: topic + "log_dir_size_total_bytes", Labels: partition[:1], Meaning: "bytes of all replicas of a topic", rows: (*Exposition).stored},
		{Name: "kminion_kafka_broker_log_dir_size_total_bytes", Labels: []string{"broker_id"}, Meaning: "bytes of all replicas on a broker", rows: (*Exposition).logDirs},
		// KMinion sends DescribeGroups v6 and skips a group for which the response has an error (collect_consumer_groups.go).
		{Name: group + "members", Labels: read[:1], Meaning: "members of a classic group; absent for a KIP-848 group", rows: describedMembers(math.NaN())},
		{Name: group + "topic_offset_sum", Labels: read[:2], Meaning: "committed offsets, over a topic", rows: byTopic(offsets(asks))},
		{Name: group + "topic_partition_lag", Labels: read, Meaning: "high watermark minus committed offset", rows: lags(asks)},
		{Name: group + "topic_lag", Labels: read[:2], Meaning: "its sum over a topic", rows: byTopic(lags(asks))},
	}
}

// kubeletFamilies are what Strimzi's rules ask Kubernetes of brokers.
func kubeletFamilies() []Family {
	return []Family{
		{Name: "kubelet_volume_stats_used_bytes", Labels: []string{"persistentvolumeclaim"}, Meaning: "bytes of all replicas on a broker", rows: (*Exposition).volumes},
		{
			Name: "kubelet_volume_stats_capacity_bytes", Labels: []string{"persistentvolumeclaim"}, Meaning: "the size of its disk, where its hardware has one",
			rows: ofSized(func(size, _ float64) float64 { return size }),
		},
		{
			Name: "kubelet_volume_stats_available_bytes", Labels: []string{"persistentvolumeclaim"}, Meaning: "what is left of that",
			rows: ofSized(func(size, used float64) float64 { return max(0, size-used) }),
		},
		{Name: "container_last_seen", Labels: []string{"container", "pod"}, Meaning: "the time of the scrape, while a broker or controller answers", rows: (*Exposition).lastSeen},
	}
}
