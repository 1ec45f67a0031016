package drill

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/prometheus/common/model"

	"github.com/kafkasim/kafkasim/models/result/scrape"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// Names of the generated alert rules.
const (
	offlinePartitionsAlert = "KafkaPartitionsOffline"
	uncleanElectionAlert   = "KafkaUncleanElection"
	noControllerAlert      = "KafkaNoActiveController"
	brokerDownAlert        = "KafkaDown"
	exporterDownAlert      = "KafkaExporterDown"
	underMinISRAlert       = "KafkaUnderMinISR"
	underReplicatedAlert   = "KafkaUnderReplicated"
	topicSilentAlert       = "KafkaTopicSilent"
	lagHighAlert           = "ConsumerLagHigh"
	partitionLagAlert      = "ConsumerPartitionBehind"
)

// A ruleTemplate defines a generated alert rule, except for its threshold and "for" duration, which
// are fitted later.
type ruleTemplate struct {
	name string
	// labels that identify the cluster, topic or consumer group that the rule covers; may be empty
	scopeLabels []scenario.Label
	// PromQL expression: either a complete condition or a value to compare with the threshold
	expr          string
	conditionKind conditionKind
	minThreshold  float64 // lower bound for the fitted threshold
	// shortest allowed "for" duration, since healthy real clusters can briefly meet the condition
	minForDurationInScrapes int
	severity                string
	summary                 string // template for the summary annotation
	firstResponseAdvice     string // what the operator should do first when the alert fires
}

// A conditionKind specifies how the value of a rule's expression triggers the alert.
type conditionKind uint8

const (
	booleanCondition    conditionKind = iota // alert whenever the expression returns a result
	alertAboveThreshold                      // alert when the expression's value exceeds a threshold
	alertBelowThreshold
)

// metricSelector returns a PromQL selector for a metric with the job label, the cluster's labels and any
// additional labels.
func (d *Drill) metricSelector(name, job string, cluster int, more ...scenario.Label) string {
	all := slices.Concat([]scenario.Label{{Name: "job", Value: d.faultFreeSpec.Scrape.JobName(job)}},
		d.faultFreeSpec.Scrape.Labels, d.clusterLabels(cluster), more)
	var parts []string
	for _, l := range all {
		parts = append(parts, fmt.Sprintf("%s=%q", l.Name, l.Value))
	}
	return name + "{" + strings.Join(parts, ", ") + "}"
}

// clusterLabels returns the labels that distinguish a cluster from the others, or nil if there is
// only one.
func (d *Drill) clusterLabels(cluster int) []scenario.Label {
	if len(d.faultFreeSpec.Clusters) == 1 {
		return nil
	}
	return []scenario.Label{{Name: "cluster", Value: scrape.ClusterName(&d.faultFreeSpec.Clusters[cluster])}}
}

// ruleTemplates returns the alert rule templates for all clusters, topics and consumer groups, most
// informative first. They use the metrics of kafka_exporter and the JMX exporter.
func (d *Drill) ruleTemplates() (all []ruleTemplate) {
	for c := range d.faultFreeSpec.Clusters {
		all = append(all, d.clusterRuleTemplates(c)...)
	}
	for t := range d.faultFreeSpec.Topics {
		all = append(all, d.topicRuleTemplates(t)...)
	}
	for g := range d.faultFreeSpec.Groups {
		all = append(all, d.consumerGroupRuleTemplates(g)...)
	}
	return all
}

// rateWindow returns the range for rate queries: at least four scrapes, so that one may be missing,
// and at least a minute.
func (d *Drill) rateWindow() string {
	return model.Duration(max(time.Minute, 4*d.faultFreeSpec.Scrape.EffectiveInterval())).String()
}

func (d *Drill) clusterRuleTemplates(c int) []ruleTemplate {
	jmx := func(name string) string { return d.metricSelector(name, scenario.JobKafka, c) }
	scope := d.clusterLabels(c)
	all := []ruleTemplate{
		{
			name:        offlinePartitionsAlert,
			scopeLabels: scope,
			expr:        "max(" + jmx("kafka_controller_kafkacontroller_offlinepartitionscount") + ") > 0",
			severity:    "critical",
			summary: "{{ $value }} partitions are offline: they have no leader and cannot be written " +
				"or read.",
			firstResponseAdvice: "List them with kafka-topics.sh --describe --unavailable-partitions, " +
				"and restart their last leader. An unclean leader election would lose acknowledged records.",
		}, {
			name: uncleanElectionAlert, scopeLabels: scope, severity: "critical",
			expr: "max(increase(" +
				jmx("kafka_controller_controllerstats_uncleanleaderelections_total") + "[" + d.rateWindow() + "])) > 0",
			summary: "An out-of-sync replica was elected leader. Acknowledged records may have been lost.",
			firstResponseAdvice: "Find the affected partitions and times in the controller log, " +
				"and have their producers resend the records.",
		}, {
			name: noControllerAlert, scopeLabels: scope, minForDurationInScrapes: 1, severity: "critical",
			expr: "(sum(" + jmx("kafka_controller_kafkacontroller_activecontrollercount") +
				") or vector(0)) != 1",
			summary: "The cluster has {{ $value }} active controllers instead of 1. " +
				"Leaders cannot fail over.",
			firstResponseAdvice: "Restore the controller quorum. kafka-metadata-quorum.sh describe --status shows " +
				"which voters are missing. Do not restart any broker until then.",
		}, {
			name: brokerDownAlert, scopeLabels: scope, expr: jmx("up") + " == 0", severity: "critical",
			summary: "{{ $labels.instance }} has been down for longer than a normal restart.",
			firstResponseAdvice: "Check the broker's process and the end of its log. " +
				"Do not restart another broker until this one is back in sync.",
		},
	}
	if !slices.ContainsFunc(d.faultFreeSpec.Groups, func(g scenario.Group) bool { return g.Cluster == c }) {
		return all // Without consumer groups, no rule needs kafka_exporter, so add no alert for the exporter.
	}
	// Add an alert for kafka_exporter being down. Its "for" duration is at least two exporter
	// timeouts, because an unresponsive broker can make a healthy exporter hang for that long.
	return append(all, ruleTemplate{
		name:                    exporterDownAlert,
		scopeLabels:             scope,
		expr:                    d.metricSelector("up", scenario.JobKafkaExporter, c) + " == 0",
		severity:                "warning",
		minForDurationInScrapes: max(1, int(2*scrape.ExporterTimeout/d.faultFreeSpec.Scrape.EffectiveInterval())),
		summary:                 "Prometheus cannot scrape kafka_exporter, so the consumer lag alerts cannot fire.",
		firstResponseAdvice: "Check that the exporter is running. " +
			"It hangs while a broker in the cluster's metadata does not respond to it.",
	})
}

func (d *Drill) topicRuleTemplates(t int) (all []ruleTemplate) {
	topic := &d.faultFreeSpec.Topics[t]
	label := scenario.Label{Name: "topic", Value: topic.Name}
	scope := append(d.clusterLabels(topic.Cluster), label)
	// These rules read the brokers' own metrics. kafka_exporter counts a reassignment as under-replication,
	// and hangs when a broker stops responding.
	anyPartition := func(name string) string {
		return "sum(" + d.metricSelector("kafka_cluster_partition_"+name, scenario.JobKafka, topic.Cluster, label) +
			") > 0"
	}
	if minISR := topic.EffectiveMinISR(); minISR > 1 {
		all = append(all, ruleTemplate{
			name: underMinISRAlert, scopeLabels: scope, expr: anyPartition("underminisr"), severity: "critical",
			summary: fmt.Sprintf("{{ $value }} partitions of %s have fewer than %d in-sync replicas: "+
				"writes with acks=all are rejected, and consumers get no new records.", topic.Name, minISR),
			firstResponseAdvice: "Run kafka-topics.sh --describe --under-min-isr-partitions, " +
				"and restore the brokers that are missing from the ISR before producers time out.",
		})
	}
	if topic.ReplicationFactor > 1 {
		all = append(all, ruleTemplate{
			name: underReplicatedAlert, scopeLabels: scope, expr: anyPartition("underreplicated"), severity: "warning",
			summary: "{{ $value }} partitions of " + topic.Name +
				" have been under-replicated for longer than a normal restart.",
			firstResponseAdvice: "Run kafka-topics.sh --describe --under-replicated-partitions to find the broker " +
				"that is missing from the ISR. Check its process, disk and network.",
		})
	}
	if offeredRecordsPerSecond(d.faultFreeBaseline.spec, t) > 0 {
		all = append(all, ruleTemplate{
			name: topicSilentAlert, scopeLabels: scope, conditionKind: alertBelowThreshold, severity: "warning",
			expr: "sum(rate(" + d.metricSelector("kafka_server_brokertopicmetrics_messagesin_total",
				scenario.JobKafka, topic.Cluster, label) + "[" + d.rateWindow() + "]))",
			summary: topic.Name +
				" receives only {{ $value | humanize }} records per second, far below its normal minimum.",
			firstResponseAdvice: "If no broker alert is firing, check that the producers are running and look for " +
				"errors in their logs.",
		})
	}
	return all
}

func (d *Drill) consumerGroupRuleTemplates(g int) []ruleTemplate {
	group := &d.faultFreeSpec.Groups[g]
	label := scenario.Label{Name: "consumergroup", Value: group.Name}
	scope := append(d.clusterLabels(group.Cluster), label)
	// A group that keeps up still lags by the records produced since its last commit. Scrapes that
	// are in phase with the commits show only part of that lag.
	uncommitted := 0.0
	partitions := 0
	for _, t := range group.Topics {
		uncommitted += minThresholdFactor * offeredRecordsPerSecond(d.faultFreeBaseline.spec, t) *
			group.Config.AutoCommitInterval.Seconds()
		partitions += d.faultFreeSpec.Topics[t].Partitions
	}
	const minLagRecords = 10 // lowest lag threshold, in records; a smaller lag is insignificant at any rate
	return []ruleTemplate{
		{
			name:          lagHighAlert,
			scopeLabels:   scope,
			conditionKind: alertAboveThreshold,
			minThreshold:  max(minLagRecords, uncommitted),
			severity:      "critical",
			expr: "sum(" +
				d.metricSelector("kafka_consumergroup_lag_sum", scenario.JobKafkaExporter, group.Cluster, label) + ")",
			summary: group.Name +
				" is {{ $value | humanize }} records behind, which is more lag than a deployment causes.",
			firstResponseAdvice: "Run kafka-consumer-groups.sh --describe --group " +
				group.Name + ". If the group has no members, start its consumers. " +
				"Otherwise check their downstream services, or add consumers.",
		}, {
			name:          partitionLagAlert,
			scopeLabels:   scope,
			conditionKind: alertAboveThreshold,
			minThreshold:  max(minLagRecords, uncommitted/float64(partitions)),
			severity:      "warning",
			expr: "max(" +
				d.metricSelector("kafka_consumergroup_lag", scenario.JobKafkaExporter, group.Cluster, label) + ")",
			summary: group.Name + " is {{ $value | humanize }} records behind on one partition.",
			firstResponseAdvice: "Find the partition's consumer with kafka-consumer-groups.sh --describe --group " +
				group.Name + ". Check what it is waiting for, and restart it if it hangs.",
		},
	}
}
