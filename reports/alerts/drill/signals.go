package drill

import (
	"fmt"
	"slices"
	"strings"
	"time"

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

// A signal is the template for a generated rule, without its threshold and "for" duration.
type signal struct {
	name          string
	scopeLabels   []scenario.Label // identify the cluster, topic or group; empty for the only cluster
	expr          string           // the whole condition for booleanCondition; otherwise the value compared with the threshold
	kind          kind
	minThreshold  float64 // lower bound for the fitted threshold
	minForScrapes int     // the condition can hold this long in real clusters, even if no simulated day shows it
	severity      string
	summary       string // template for the summary annotation
	firstAction   string // what the operator should do first
}

// A kind specifies when a signal indicates a problem.
type kind uint8

const (
	booleanCondition kind = iota // bad whenever the expression returns a result
	tooHigh                      // bad above a threshold
	tooLow
)

// selector returns a PromQL selector for a metric with the job label, the cluster's labels and any
// additional labels.
func (d *Drill) selector(name, job string, cluster int, more ...scenario.Label) string {
	all := slices.Concat([]scenario.Label{{Name: "job", Value: d.base.Scrape.JobName(job)}}, d.base.Scrape.Labels, d.clusterLabels(cluster), more)
	var parts []string
	for _, l := range all {
		parts = append(parts, fmt.Sprintf("%s=%q", l.Name, l.Value))
	}
	return name + "{" + strings.Join(parts, ", ") + "}"
}

// clusterLabels returns the labels that distinguish a cluster from the others, or nil if there is
// only one.
func (d *Drill) clusterLabels(cluster int) []scenario.Label {
	if len(d.base.Clusters) == 1 {
		return nil
	}
	return []scenario.Label{{Name: "cluster", Value: scrape.ClusterName(&d.base.Clusters[cluster])}}
}

// signals returns the signals for all clusters, topics and groups, most informative first. They use
// the metrics of kafka_exporter and the JMX exporter.
func (d *Drill) signals() (all []signal) {
	for c := range d.base.Clusters {
		all = append(all, d.clusterSignals(c)...)
	}
	for t := range d.base.Topics {
		all = append(all, d.topicSignals(t)...)
	}
	for g := range d.base.Groups {
		all = append(all, d.groupSignals(g)...)
	}
	return all
}

// rateWindow returns the range for rate queries: at least four scrapes, so that one may be missing,
// and at least a minute.
func (d *Drill) rateWindow() string {
	return promDuration(max(time.Minute, 4*d.base.Scrape.EffectiveInterval()))
}

func (d *Drill) clusterSignals(c int) []signal {
	jmx := func(name string) string { return d.selector(name, scenario.JobKafka, c) }
	scope := d.clusterLabels(c)
	all := []signal{
		{
			name: offlinePartitionsAlert, scopeLabels: scope, expr: "max(" + jmx("kafka_controller_kafkacontroller_offlinepartitionscount") + ") > 0", severity: "critical",
			summary:     "{{ $value }} partitions have no leader: nobody can write or read them.",
			firstAction: "Start the broker that led them last; kafka-topics.sh --describe --unavailable-partitions names them. An unclean election loses acknowledged records.",
		}, {
			name: uncleanElectionAlert, scopeLabels: scope, severity: "critical",
			expr:        "max(increase(" + jmx("kafka_controller_controllerstats_uncleanleaderelections_total") + "[" + d.rateWindow() + "])) > 0",
			summary:     "A replica that was not in sync became leader: acknowledged records may be gone.",
			firstAction: "Find the partitions in the controller's log, and tell their producers from when on to send again.",
		}, {
			name: noControllerAlert, scopeLabels: scope, minForScrapes: 1, severity: "critical",
			expr:        "(sum(" + jmx("kafka_controller_kafkacontroller_activecontrollercount") + ") or vector(0)) != 1",
			summary:     "The cluster has {{ $value }} active controllers: no leader is elected when a broker fails.",
			firstAction: "Bring back a majority of the controllers; kafka-metadata-quorum.sh describe --status shows who is missing. Restart no broker meanwhile.",
		}, {
			name: brokerDownAlert, scopeLabels: scope, expr: jmx("up") + " == 0", severity: "critical",
			summary:     "{{ $labels.instance }} has not answered for longer than a restart takes.",
			firstAction: "See whether its process runs and what its log ends with. Restart no other broker until it is back in sync.",
		},
	}
	if !slices.ContainsFunc(d.base.Groups, func(g scenario.Group) bool { return g.Cluster == c }) {
		return all // only the lag rules read kafka_exporter
	}
	// After a broker stops responding, the exporter hangs for one or two of its timeouts and then recovers.
	return append(all, signal{
		name: exporterDownAlert, scopeLabels: scope, expr: d.selector("up", scenario.JobExporter, c) + " == 0", severity: "warning",
		minForScrapes: max(1, int(2*scrape.ExporterTimeout/d.base.Scrape.EffectiveInterval())),
		summary:       "Prometheus cannot scrape kafka_exporter, so the consumer lag alerts cannot fire.",
		firstAction:   "Check that the exporter is running. It hangs while a broker in the cluster's metadata does not respond to it.",
	})
}

func (d *Drill) topicSignals(t int) (all []signal) {
	topic := &d.base.Topics[t]
	label := scenario.Label{Name: "topic", Value: topic.Name}
	scope := append(d.clusterLabels(topic.Cluster), label)
	// These rules read the brokers' own metrics. kafka_exporter counts a reassignment as under-replication,
	// and hangs when a broker stops responding.
	anyPartition := func(name string) string {
		return "sum(" + d.selector("kafka_cluster_partition_"+name, scenario.JobKafka, topic.Cluster, label) + ") > 0"
	}
	if minISR := topic.EffectiveMinISR(); minISR > 1 {
		all = append(all, signal{
			name: underMinISRAlert, scopeLabels: scope, expr: anyPartition("underminisr"), severity: "critical",
			summary:     fmt.Sprintf("{{ $value }} partitions of %s have fewer than %d in-sync replicas: writes with acks=all are rejected, and consumers get no new records.", topic.Name, minISR),
			firstAction: "Bring back the brokers that kafka-topics.sh --describe --under-min-isr-partitions lacks in the ISR, before producers give up.",
		})
	}
	if topic.ReplicationFactor > 1 {
		all = append(all, signal{
			name: underReplicatedAlert, scopeLabels: scope, expr: anyPartition("underreplicated"), severity: "warning",
			summary:     "{{ $value }} partitions of " + topic.Name + " have lacked a replica for longer than a restart takes.",
			firstAction: "Find the broker that they have in common with kafka-topics.sh --describe --under-replicated-partitions, and look at its process, disk and network.",
		})
	}
	if offeredRate(d.baseline.spec, t) > 0 {
		all = append(all, signal{
			name: topicSilentAlert, scopeLabels: scope, kind: tooLow, severity: "warning",
			expr:        "sum(rate(" + d.selector("kafka_server_brokertopicmetrics_messagesin_total", scenario.JobKafka, topic.Cluster, label) + "[" + d.rateWindow() + "]))",
			summary:     topic.Name + " gets {{ $value | humanize }} records a second, far less than at any time of a healthy day.",
			firstAction: "If no alert about brokers fires, look at the producers: whether they run, and which errors they log.",
		})
	}
	return all
}

func (d *Drill) groupSignals(g int) []signal {
	group := &d.base.Groups[g]
	label := scenario.Label{Name: "consumergroup", Value: group.Name}
	scope := append(d.clusterLabels(group.Cluster), label)
	// A group that keeps up still lags by the records produced since its last commit. Scrapes that
	// are in phase with the commits show only part of that lag.
	uncommitted, partitions := 0.0, 0
	for _, t := range group.Topics {
		uncommitted += minMargin * offeredRate(d.baseline.spec, t) * group.Config.AutoCommitInterval.Seconds()
		partitions += d.base.Topics[t].Partitions
	}
	const minLagRecords = 10 // a smaller lag is insignificant at any rate
	return []signal{
		{
			name: lagHighAlert, scopeLabels: scope, kind: tooHigh, minThreshold: max(minLagRecords, uncommitted), severity: "critical",
			expr:        "sum(" + d.selector("kafka_consumergroup_lag_sum", scenario.JobExporter, group.Cluster, label) + ")",
			summary:     group.Name + " is {{ $value | humanize }} records behind, more and for longer than in a deploy.",
			firstAction: "Run kafka-consumer-groups.sh --describe --group " + group.Name + ". Without members, start them; else look at what they call, or add members.",
		}, {
			name: partitionLagAlert, scopeLabels: scope, kind: tooHigh, minThreshold: max(minLagRecords, uncommitted/float64(partitions)), severity: "warning",
			expr:        "max(" + d.selector("kafka_consumergroup_lag", scenario.JobExporter, group.Cluster, label) + ")",
			summary:     group.Name + " is {{ $value | humanize }} records behind on one partition.",
			firstAction: "Find the member that has it with kafka-consumer-groups.sh --describe --group " + group.Name + ", and see what it waits for; restart it if it hangs.",
		},
	}
}
