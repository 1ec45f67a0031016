package monitor

// A metric is the name and the labels under which one exporter publishes a quantity.
type metric struct {
	name            string // includes label matchers if the name alone is ambiguous
	entityLabel     string // label that holds the topic or group name
	partitionLabels string // labels that identify a partition; "" if the series are per broker or per group
}

// trafficMetrics returns the known exporters' counters that grow with each record written to a
// topic.
func trafficMetrics() []metric {
	return []metric{
		{`kafka_server_brokertopicmetrics_messagesin_total`, "topic", ""},               // JMX exporter, example_configs/kafka-2_0_0.yml; Strimzi, examples/metrics/kafka-metrics.yaml
		{`kafka_server_BrokerTopicMetrics_MessagesIn_total`, "topic", ""},               // JMX exporter example rules without lowercaseOutputName
		{`kafka_server_brokertopicmetrics_messagesinpersec_total`, "topic", ""},         // Strimzi's metrics reporter
		{`kafka_server_BrokerTopicMetrics_Count{name="MessagesInPerSec"}`, "topic", ""}, // JMX exporter without rules, as in Amazon MSK's open monitoring
		{`kafka_topic_partition_current_offset`, "topic", "partition"},                  // danielqsj/kafka_exporter, README.md
		{`kminion_kafka_topic_partition_high_water_mark`, "topic_name", "partition_id"}, // redpanda-data/kminion, docs/metrics.md
		{`kafka_partition_latest_offset`, "topic", "partition"},                         // seglo/kafka-lag-exporter, README.md
		{`burrow_kafka_topic_partition_offset`, "topic", "partition"},                   // linkedin/Burrow, core/internal/httpserver/prometheus.go
		{`kafka_burrow_topic_partition_offset`, "topic", "partition"},                   // jirwin/burrow_exporter, burrow_exporter/metrics.go
		{`kafka_partition_current_offset_ratio`, "topic", "partition"},                  // OpenTelemetry, when its Prometheus exporter appends the unit
		{`kafka_partition_current_offset`, "topic", "partition"},                        // OpenTelemetry's kafkametricsreceiver, documentation.md
	}
}

// lagMetrics returns the known exporters' metrics for consumer group lag in records.
func lagMetrics() []metric {
	return []metric{ // sources as in trafficMetrics
		{`kafka_consumergroup_lag`, "consumergroup", "topic, partition"},
		{`kminion_kafka_consumer_group_topic_partition_lag`, "group_id", "topic_name, partition_id"},
		{`kafka_consumergroup_group_lag`, "group", "topic, partition"},
		{`burrow_kafka_consumer_partition_lag`, "consumer_group", "topic, partition"},
		{`kafka_burrow_partition_lag`, "group", "topic, partition"},
		{`kafka_burrow_consumer_lag`, "group", "topic, partition"},                                         // an early version of burrow_exporter
		{`kafka_consumer_group_ConsumerLagMetrics_Value{name="OffsetLag"}`, "groupId", "topic, partition"}, // Amazon MSK
		{`kafka_consumer_group_ConsumerLagMetrics_Value{name="SumOffsetLag"}`, "groupId", "topic"},         // Amazon MSK, when only per-topic sums are kept
		{`kafka_consumer_group_lag_ratio`, "group", "topic, partition"},
		{`kafka_consumer_group_lag`, "group", "topic, partition"},
	}
}

// memberCountMetrics returns the known exporters' metrics for the number of members in a consumer
// group.
func memberCountMetrics() []metric {
	return []metric{ // sources as in trafficMetrics
		{`kafka_consumergroup_members`, "consumergroup", ""},
		{`kminion_kafka_consumer_group_members`, "group_id", ""},
		{`kafka_consumer_group_members`, "group", ""},
	}
}
