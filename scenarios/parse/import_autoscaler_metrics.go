package parse

import (
	"regexp"
	"slices"
	"strings"
	"unicode"
)

// An autoscaler of a cluster follows a metric by the name that somebody's monitoring gives it. What
// such a metric measures is never told from words in its name: a table says it.

// A signal is what a metric measures.
type signal struct {
	name string // as its exporter writes it
	is   string // lag in records, lag_time, records_per_second, cpu; "": nothing that members change
	unit string // of a lag_time
	of   scope
}

// A scope is what one value of a metric is of.
type scope uint8

const (
	ofPartition scope = iota + 1 // there is a value for each
	ofWorst                      // the partition that is furthest behind
	ofMember
	ofGroup // all partitions that it reads, or those of a topic
)

// signals are the metrics that are known, by their source.
func signals() []signal {
	all := []signal{
		// kafka_exporter, README.md; Strimzi's Kafka Exporter and Amazon's managed collector are the same.
		{"kafka_consumergroup_lag", "lag", "", ofPartition},
		{"kafka_consumergroup_lag_sum", "lag", "", ofGroup},
		{"kafka_consumergroupzookeeper_lag_zookeeper", "lag", "", ofPartition},
		// kafka-lag-exporter, README.md, Metrics.
		{"kafka_consumergroup_group_lag", "lag", "", ofPartition},
		{"kafka_consumergroup_group_max_lag", "lag", "", ofWorst},
		{"kafka_consumergroup_group_sum_lag", "lag", "", ofGroup},
		{"kafka_consumergroup_group_topic_sum_lag", "lag", "", ofGroup},
		{"kafka_consumergroup_group_lag_seconds", "lag_time", "s", ofPartition},
		{"kafka_consumergroup_group_max_lag_seconds", "lag_time", "s", ofWorst},
		// kminion, docs/metrics.md; its namespace may be another.
		{"kminion_kafka_consumer_group_topic_partition_lag", "lag", "", ofPartition},
		{"kminion_kafka_consumer_group_topic_lag", "lag", "", ofGroup},
		{"kafka_consumer_group_topic_partition_lag", "lag", "", ofPartition},
		{"kafka_consumer_group_topic_lag", "lag", "", ofGroup},
		// Burrow, core/internal/httpserver/prometheus.go, and burrow_exporter, metrics.go.
		{"burrow_kafka_consumer_partition_lag", "lag", "", ofPartition},
		{"burrow_kafka_consumer_lag_total", "lag", "", ofGroup},
		{"kafka_burrow_partition_lag", "lag", "", ofPartition},
		{"kafka_burrow_total_lag", "lag", "", ofGroup},
		// OpenTelemetry's collector, kafkametricsreceiver, documentation.md.
		{"kafka.consumer_group.lag", "lag", "", ofPartition},
		{"kafka.consumer_group.lag_sum", "lag", "", ofGroup},
		// Kommitted, METRICS.md.
		{"kmtd_kafka_consumer_partition_lag_offset", "lag", "", ofPartition},
		{"kmtd_kafka_consumer_partition_lag_milliseconds", "lag_time", "ms", ofPartition},
		// Datadog, kafka_consumer/metadata.csv and kafka/metadata.csv.
		{"kafka.consumer_lag", "lag", "", ofPartition},
		{"kafka.estimated_consumer_lag", "lag_time", "s", ofPartition},
		{"kafka.consumer.max_lag", "lag", "", ofWorst},
		{"kafka.consumer.messages_in", "records_per_second", "", ofMember},
		{"kafka.consumer.records_consumed", "records_per_second", "", ofMember},
		// CloudWatch, Amazon MSK Metrics for Monitoring with CloudWatch (metrics-details).
		{"SumOffsetLag", "lag", "", ofGroup},
		{"MaxOffsetLag", "lag", "", ofWorst},
		{"OffsetLag", "lag", "", ofPartition},
		{"EstimatedMaxTimeLag", "lag_time", "s", ofWorst},
		{"EstimatedTimeLag", "lag_time", "s", ofPartition},
		// Application Auto Scaling and EC2 Auto Scaling, PredefinedMetricType; CloudWatch's own name.
		{"ECSServiceAverageCPUUtilization", "cpu", "", ofMember},
		{"ASGAverageCPUUtilization", "cpu", "", ofMember},
		{"EC2SpotFleetRequestAverageCPUUtilization", "cpu", "", ofMember},
		{"CPUUtilization", "cpu", "", ofMember},
		{"ECSServiceAverageMemoryUtilization", "", "", ofMember},
		{"ALBRequestCountPerTarget", "", "", ofMember},
		{"KafkaBrokerStorageUtilization", "", "", ofMember},
		// Kubernetes, ResourceMetricSource.
		{"cpu", "cpu", "", ofMember},
		{"memory", "", "", ofMember},
	}
	// The Java client's consumer-fetch-manager-metrics (FetchMetricsRegistry.java) as Micrometer,
	// Strimzi's rules for Kafka Connect, the JMX exporter's default format and OpenTelemetry write them. Those
	// that exist for a client and for each partition are the partitions' (KafkaMetrics.java; OpenTelemetry's
	// README, Configuring JMX Metrics).
	for _, prefix := range []string{"kafka_consumer_fetch_manager_", "kafka_consumer_consumer_fetch_manager_metrics_", "kafka_consumer_fetch_manager_metrics_", "kafka_consumer_"} {
		all = append(
			all,
			signal{prefix + "records_lag", "lag", "", ofPartition}, signal{prefix + "records_lag_max", "lag", "", ofPartition},
			signal{prefix + "records_lag_avg", "lag", "", ofPartition},
			signal{prefix + "records_consumed_rate", "records_per_second", "", ofMember},
			// Counters are renamed for their rate, as prometheus-adapter's docs/config.md does.
			signal{prefix + "records_consumed_per_second", "records_per_second", "", ofMember},
		)
	}
	return all
}

// signalCalled finds a metric by its name, in whose writing capitals, dots and underscores differ
// from one monitoring to another.
func signalCalled(name string) (signal, bool) {
	if parts := strings.Split(name, "|"); len(parts) == 3 { // prometheus.googleapis.com|NAME|gauge
		name = parts[1]
	}
	if regexp.MustCompile(`^s\d+-(apache-)?kafka-`).MatchString(name) { // of the HPA that KEDA makes (GenerateMetricNameWithIndex)
		return signal{name, "lag", "", ofGroup}, true
	}
	plain := squashed(name)
	if cloud, is := strings.CutPrefix(plain, "awskafka"); is { // Datadog's and the exporters' for CloudWatch
		plain = cloud
		for _, statistic := range []string{"average", "maximum", "minimum", "sum"} {
			plain = strings.TrimSuffix(plain, statistic)
		}
	}
	all := signals()
	i := slices.IndexFunc(all, func(s signal) bool { return squashed(s.name) == plain })
	if i < 0 {
		return signal{}, false
	}
	return all[i], true
}

// squashed is a name without its case and what stands between words.
func squashed(name string) string {
	return strings.Map(func(c rune) rune {
		if unicode.IsLetter(c) || unicode.IsDigit(c) {
			return unicode.ToLower(c)
		}
		return -1
	}, name)
}

// byItsWords is what a metric was taken for by words in its name, before there was a table: a file
// that ran then runs on. A time is told by whole words alone.
func byItsWords(name string) (signal, bool) {
	lower := strings.ToLower(name)
	has := func(words ...string) bool {
		return slices.ContainsFunc(words, func(w string) bool { return strings.Contains(lower, w) })
	}
	words := strings.FieldsFunc(snake(name), func(c rune) bool { return !unicode.IsLetter(c) && !unicode.IsDigit(c) })
	hasWord := func(these ...string) bool {
		return slices.ContainsFunc(words, func(w string) bool { return slices.Contains(these, w) })
	}
	s := signal{name: name, of: ofMember}
	switch {
	case has("cpu"):
		s.is = "cpu"
	case !has("lag", "backlog") && has("record", "message", "event") && has("rate", "second", "throughput"):
		s.is, s.of = "records_per_second", ofMember
	case !has("lag", "backlog"):
		return signal{}, false
	case hasWord("ms", "millis", "milliseconds"):
		s.is, s.unit = "lag_time", "ms"
	case hasWord("s", "sec", "seconds", "time", "age"):
		s.is, s.unit = "lag_time", "s"
	default:
		s.is = "lag"
	}
	return s, true
}

// LagMetric is what a metric of somebody's monitoring says of a group's lag, in the words of an
// autoscaler: total_lag, max_lag (of the partition that is furthest behind) or lag_time; "" if it
// is not known as one. What has a value for each partition is added up.
func LagMetric(name string) string {
	s, known := signalCalled(name)
	if !known || s.is != "lag" && s.is != "lag_time" {
		return ""
	}
	return s.measured(added)
}
