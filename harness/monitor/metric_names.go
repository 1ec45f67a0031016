package monitor

// An exporterMetric holds the metric name and label names that one Prometheus exporter uses for a
// quantity such as consumer lag.
type exporterMetric struct {
	name              string // Prometheus metric name, followed by label matchers if the name alone is ambiguous
	topicOrGroupLabel string // label that holds the topic or group name
	partitionLabels   string // labels that identify a partition; "" if the series are per broker or per group
}

// trafficMetrics lists the known exporters' counters that grow with each record written to a
// topic.
var trafficMetrics = []exporterMetric{
	// metric name in the JMX exporter's example_configs/kafka-2_0_0.yml and Strimzi's
	// examples/metrics/kafka-metrics.yaml
	{`kafka_server_brokertopicmetrics_messagesin_total`, "topic", ""},
	// metric name from the JMX exporter's example rules when lowercaseOutputName is off
	{`kafka_server_BrokerTopicMetrics_MessagesIn_total`, "topic", ""},
	// metric name used by Strimzi's metrics reporter
	{`kafka_server_brokertopicmetrics_messagesinpersec_total`, "topic", ""},
	// metric name from the JMX exporter without rules, as in Amazon MSK's open monitoring
	{`kafka_server_BrokerTopicMetrics_Count{name="MessagesInPerSec"}`, "topic", ""},
	// metric name from danielqsj/kafka_exporter, README.md
	{`kafka_topic_partition_current_offset`, "topic", "partition"},
	// metric name from redpanda-data/kminion, docs/metrics.md
	{`kminion_kafka_topic_partition_high_water_mark`, "topic_name", "partition_id"},
	// metric name from seglo/kafka-lag-exporter, README.md
	{`kafka_partition_latest_offset`, "topic", "partition"},
	// metric name from linkedin/Burrow, core/internal/httpserver/prometheus.go
	{`burrow_kafka_topic_partition_offset`, "topic", "partition"},
	// metric name from jirwin/burrow_exporter, burrow_exporter/metrics.go
	{`kafka_burrow_topic_partition_offset`, "topic", "partition"},
	// metric name from OpenTelemetry when its Prometheus exporter appends the unit
	{`kafka_partition_current_offset_ratio`, "topic", "partition"},
	// metric name from OpenTelemetry's kafkametricsreceiver, documentation.md
	{`kafka_partition_current_offset`, "topic", "partition"},
}

// lagMetrics lists the known exporters' metrics for consumer group lag in records.
var lagMetrics = []exporterMetric{ // See trafficMetrics for the documentation that lists each exporter's metric names.
	{`kafka_consumergroup_lag`, "consumergroup", "topic, partition"},
	{`kminion_kafka_consumer_group_topic_partition_lag`, "group_id", "topic_name, partition_id"},
	{`kafka_consumergroup_group_lag`, "group", "topic, partition"},
	{`burrow_kafka_consumer_partition_lag`, "consumer_group", "topic, partition"},
	{`kafka_burrow_partition_lag`, "group", "topic, partition"},
	// metric name used by an early version of burrow_exporter
	{`kafka_burrow_consumer_lag`, "group", "topic, partition"},
	// metric name used by Amazon MSK
	{`kafka_consumer_group_ConsumerLagMetrics_Value{name="OffsetLag"}`, "groupId", "topic, partition"},
	// metric name used by Amazon MSK when it keeps only the total lag per topic
	{`kafka_consumer_group_ConsumerLagMetrics_Value{name="SumOffsetLag"}`, "groupId", "topic"},
	{`kafka_consumer_group_lag_ratio`, "group", "topic, partition"},
	{`kafka_consumer_group_lag`, "group", "topic, partition"},
}

// memberCountMetrics lists the known exporters' metrics for the number of members in a consumer
// group.
var memberCountMetrics = []exporterMetric{ // See trafficMetrics for the documentation that lists each exporter's metric names.
	{`kafka_consumergroup_members`, "consumergroup", ""},
	{`kminion_kafka_consumer_group_members`, "group_id", ""},
	{`kafka_consumer_group_members`, "group", ""},
}
