package monitor

// A metric is how an exporter calls something, and its labels.
type metric struct {
	name string // with a selector, where the name says too little
	of   string // the label of a topic, or of a group
	part string // the labels of a partition; "" where each series is a broker's or a whole group's
}

// written are the metrics that grow with each record of a topic.
func written() []metric {
	return []metric{
		{`kafka_server_brokertopicmetrics_messagesin_total`, "topic", ""},               // JMX exporter, example_configs/kafka-2_0_0.yml; Strimzi, examples/metrics/kafka-metrics.yaml
		{`kafka_server_BrokerTopicMetrics_MessagesIn_total`, "topic", ""},               // the same rules without lowercaseOutputName
		{`kafka_server_brokertopicmetrics_messagesinpersec_total`, "topic", ""},         // Strimzi's metrics reporter
		{`kafka_server_BrokerTopicMetrics_Count{name="MessagesInPerSec"}`, "topic", ""}, // JMX exporter without rules, as Amazon MSK's open monitoring has it
		{`kafka_topic_partition_current_offset`, "topic", "partition"},                  // danielqsj/kafka_exporter, README.md
		{`kminion_kafka_topic_partition_high_water_mark`, "topic_name", "partition_id"}, // redpanda-data/kminion, docs/metrics.md
		{`kafka_partition_latest_offset`, "topic", "partition"},                         // seglo/kafka-lag-exporter, README.md
		{`burrow_kafka_topic_partition_offset`, "topic", "partition"},                   // linkedin/Burrow, core/internal/httpserver/prometheus.go
		{`kafka_burrow_topic_partition_offset`, "topic", "partition"},                   // jirwin/burrow_exporter, burrow_exporter/metrics.go
		{`kafka_partition_current_offset_ratio`, "topic", "partition"},                  // the next one, when the Prometheus exporter appends the unit
		{`kafka_partition_current_offset`, "topic", "partition"},                        // OpenTelemetry's kafkametricsreceiver, documentation.md
	}
}

// behind are the metrics of a group's lag in records.
func behind() []metric {
	return []metric{ // from the same pages
		{`kafka_consumergroup_lag`, "consumergroup", "topic, partition"},
		{`kminion_kafka_consumer_group_topic_partition_lag`, "group_id", "topic_name, partition_id"},
		{`kafka_consumergroup_group_lag`, "group", "topic, partition"},
		{`burrow_kafka_consumer_partition_lag`, "consumer_group", "topic, partition"},
		{`kafka_burrow_partition_lag`, "group", "topic, partition"},
		{`kafka_burrow_consumer_lag`, "group", "topic, partition"},                                         // an early version of burrow_exporter
		{`kafka_consumer_group_ConsumerLagMetrics_Value{name="OffsetLag"}`, "groupId", "topic, partition"}, // Amazon MSK
		{`kafka_consumer_group_ConsumerLagMetrics_Value{name="SumOffsetLag"}`, "groupId", "topic"},         // Amazon MSK, where only the sums are kept
		{`kafka_consumer_group_lag_ratio`, "group", "topic, partition"},
		{`kafka_consumer_group_lag`, "group", "topic, partition"},
	}
}

// working are the metrics of how many members a group has.
func working() []metric {
	return []metric{ // from the same pages
		{`kafka_consumergroup_members`, "consumergroup", ""},
		{`kminion_kafka_consumer_group_members`, "group_id", ""},
		{`kafka_consumer_group_members`, "group", ""},
	}
}
