package importer

import (
	"slices"
	"strings"
	"unicode"

	"github.com/kafkasim/kafkasim/scenarios/formats/clue"
	"github.com/kafkasim/kafkasim/sim/regex"
)

// A real autoscaler refers to a metric by the name that a monitoring system gives it. A table of
// known names determines what each metric measures.

// A monitoringMetric describes what a metric of an external monitoring system measures.
type monitoringMetric struct {
	name string // metric name as the exporter publishes it
	// what is measured: lag, lag_time, records_per_second, cpu, or "" if scaling has no effect on it
	measuredQuantity string
	timeUnit         string // unit of a lag_time metric: "s" or "ms"
	granularity      metricGranularity
}

// A metricGranularity is the entity that one value of a metric describes.
type metricGranularity uint8

const (
	perPartition   metricGranularity = iota + 1 // the metric has one value per partition
	worstPartition                              // the metric has one value, that of the partition with the highest lag
	perMember
	perGroup // the metric has one value for a whole consumer group or topic
)

// knownMonitoringMetrics holds the table of recognized metrics, grouped by exporter.
var knownMonitoringMetrics = buildKnownMonitoringMetrics()

func buildKnownMonitoringMetrics() []monitoringMetric {
	all := []monitoringMetric{
		// Metrics of kafka_exporter (README.md). Strimzi's Kafka Exporter and Amazon's managed
		// collector use the same names.
		{"kafka_consumergroup_lag", "lag", "", perPartition},
		{"kafka_consumergroup_lag_sum", "lag", "", perGroup},
		{"kafka_consumergroupzookeeper_lag_zookeeper", "lag", "", perPartition},
		// Metrics of kafka-lag-exporter (README.md, Metrics).
		{"kafka_consumergroup_group_lag", "lag", "", perPartition},
		{"kafka_consumergroup_group_max_lag", "lag", "", worstPartition},
		{"kafka_consumergroup_group_sum_lag", "lag", "", perGroup},
		{"kafka_consumergroup_group_topic_sum_lag", "lag", "", perGroup},
		{"kafka_consumergroup_group_lag_seconds", "lag_time", "s", perPartition},
		{"kafka_consumergroup_group_max_lag_seconds", "lag_time", "s", worstPartition},
		// Metrics of kminion (docs/metrics.md). They are listed with and without the kminion_
		// prefix, which is configurable.
		{"kminion_kafka_consumer_group_topic_partition_lag", "lag", "", perPartition},
		{"kminion_kafka_consumer_group_topic_lag", "lag", "", perGroup},
		{"kafka_consumer_group_topic_partition_lag", "lag", "", perPartition},
		{"kafka_consumer_group_topic_lag", "lag", "", perGroup},
		// Metrics of Burrow (core/internal/httpserver/prometheus.go) and burrow_exporter
		// (metrics.go).
		{"burrow_kafka_consumer_partition_lag", "lag", "", perPartition},
		{"burrow_kafka_consumer_lag_total", "lag", "", perGroup},
		{"kafka_burrow_partition_lag", "lag", "", perPartition},
		{"kafka_burrow_total_lag", "lag", "", perGroup},
		// Metrics of the OpenTelemetry collector's kafkametricsreceiver (documentation.md).
		{"kafka.consumer_group.lag", "lag", "", perPartition},
		{"kafka.consumer_group.lag_sum", "lag", "", perGroup},
		// Metrics of the Kommitted exporter (METRICS.md).
		{"kmtd_kafka_consumer_partition_lag_offset", "lag", "", perPartition},
		{"kmtd_kafka_consumer_partition_lag_milliseconds", "lag_time", "ms", perPartition},
		// Metrics of Datadog (kafka_consumer/metadata.csv and kafka/metadata.csv).
		{"kafka.consumer_lag", "lag", "", perPartition},
		{"kafka.estimated_consumer_lag", "lag_time", "s", perPartition},
		{"kafka.consumer.max_lag", "lag", "", worstPartition},
		{"kafka.consumer.messages_in", "records_per_second", "", perMember},
		{"kafka.consumer.records_consumed", "records_per_second", "", perMember},
		// CloudWatch metrics of Amazon MSK ("Amazon MSK Metrics for Monitoring with CloudWatch",
		// metrics-details).
		{"SumOffsetLag", "lag", "", perGroup},
		{"MaxOffsetLag", "lag", "", worstPartition},
		{"OffsetLag", "lag", "", perPartition},
		{"EstimatedMaxTimeLag", "lag_time", "s", worstPartition},
		{"EstimatedTimeLag", "lag_time", "s", perPartition},
		// PredefinedMetricType of Application Auto Scaling and EC2 Auto Scaling, and CloudWatch's
		// name for CPU usage.
		{"ECSServiceAverageCPUUtilization", "cpu", "", perMember},
		{"ASGAverageCPUUtilization", "cpu", "", perMember},
		{"EC2SpotFleetRequestAverageCPUUtilization", "cpu", "", perMember},
		{"CPUUtilization", "cpu", "", perMember},
		{"ECSServiceAverageMemoryUtilization", "", "", perMember},
		{"ALBRequestCountPerTarget", "", "", perMember},
		{"KafkaBrokerStorageUtilization", "", "", perMember},
		// Kubernetes resource metrics (ResourceMetricSource).
		{"cpu", "cpu", "", perMember},
		{"memory", "", "", perMember},
	}
	// The Java client's consumer-fetch-manager-metrics (FetchMetricsRegistry.java), with the
	// prefixes of Micrometer, Strimzi's rules for Kafka Connect, the JMX exporter's default format
	// and OpenTelemetry. A metric that exists both per client and per partition is exported per
	// partition (KafkaMetrics.java; OpenTelemetry's README, Configuring JMX Metrics).
	for _, prefix := range []string{
		"kafka_consumer_fetch_manager_",
		"kafka_consumer_consumer_fetch_manager_metrics_",
		"kafka_consumer_fetch_manager_metrics_",
		"kafka_consumer_",
	} {
		all = append(
			all,
			monitoringMetric{prefix + "records_lag", "lag", "", perPartition},
			monitoringMetric{prefix + "records_lag_max", "lag", "", perPartition},
			monitoringMetric{prefix + "records_lag_avg", "lag", "", perPartition},
			monitoringMetric{prefix + "records_consumed_rate", "records_per_second", "", perMember},
			// prometheus-adapter exposes the rate of a counter with the suffix _per_second (its
			// docs/config.md).
			monitoringMetric{prefix + "records_consumed_per_second", "records_per_second", "", perMember},
		)
	}
	return all
}

var kedaMetricPrefixRegex = regex.Lazy(`^s\d+-(apache-)?kafka-`)

// lookupMonitoringMetric finds a metric by name. It ignores case and separators, which differ
// between monitoring systems.
func lookupMonitoringMetric(name string) (monitoringMetric, bool) {
	// Extract NAME from Google Cloud's prometheus.googleapis.com|NAME|gauge.
	if parts := strings.Split(name, "|"); len(parts) == 3 {
		name = parts[1]
	}
	// KEDA names its HPA's lag metric this way (GenerateMetricNameWithIndex).
	if kedaMetricPrefixRegex().MatchString(name) {
		return monitoringMetric{name, "lag", "", perGroup}, true
	}
	normalized := normalizeMetricName(name)
	// Strip the prefix that Datadog and CloudWatch exporters add.
	if cloud, ok := strings.CutPrefix(normalized, "awskafka"); ok {
		normalized = cloud
		for _, statistic := range []string{"average", "maximum", "minimum", "sum"} {
			normalized = strings.TrimSuffix(normalized, statistic)
		}
	}
	i := slices.IndexFunc(knownMonitoringMetrics, func(s monitoringMetric) bool {
		return normalizeMetricName(s.name) == normalized
	})
	if i < 0 {
		return monitoringMetric{}, false
	}
	return knownMonitoringMetrics[i], true
}

// normalizeMetricName returns name in lower case, with only its letters and digits.
func normalizeMetricName(name string) string {
	return strings.Map(func(c rune) rune {
		if unicode.IsLetter(c) || unicode.IsDigit(c) {
			return unicode.ToLower(c)
		}
		return -1
	}, name)
}

// guessMetricFromName guesses what an unknown metric measures from the words in its name, such as
// "lag" or "cpu". A time unit such as "ms" is recognized only as a whole word.
func guessMetricFromName(name string) (monitoringMetric, bool) {
	lower := strings.ToLower(name)
	has := func(words ...string) bool { return clue.ContainsAny(lower, words...) }
	words := strings.FieldsFunc(toSnakeCase(name), func(c rune) bool {
		return !unicode.IsLetter(c) && !unicode.IsDigit(c)
	})
	hasWord := func(candidates ...string) bool {
		return slices.ContainsFunc(words, func(w string) bool { return slices.Contains(candidates, w) })
	}
	s := monitoringMetric{name: name, granularity: perMember}
	switch {
	case has("cpu"):
		s.measuredQuantity = "cpu"
	case !has("lag", "backlog") && has("record", "message", "event") && has("rate", "second", "throughput"):
		s.measuredQuantity = "records_per_second"
	case !has("lag", "backlog"):
		return monitoringMetric{}, false
	case hasWord("ms", "millis", "milliseconds"):
		s.measuredQuantity = "lag_time"
		s.timeUnit = "ms"
	case hasWord("s", "sec", "seconds", "time", "age"):
		s.measuredQuantity = "lag_time"
		s.timeUnit = "s"
	default:
		s.measuredQuantity = "lag"
	}
	return s, true
}

// LagMetric maps the name of a monitoring metric to the autoscaler metric that it measures:
// total_lag, max_lag (the partition with the highest lag) or lag_time. Per-partition values are
// summed. It returns "" if the name is not a known lag metric.
func LagMetric(name string) string {
	s, known := lookupMonitoringMetric(name)
	if !known || (s.measuredQuantity != "lag" && s.measuredQuantity != "lag_time") {
		return ""
	}
	return s.autoscalerMetricName(aggregateSum)
}
