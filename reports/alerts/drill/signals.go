package drill

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/kafkasim/kafkasim/models/result/scrape"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// The names of written rules.
const (
	offlinePartitions = "KafkaPartitionsOffline"
	uncleanElection   = "KafkaUncleanElection"
	noController      = "KafkaNoActiveController"
	brokerDown        = "KafkaDown"
	exporterDown      = "KafkaExporterDown"
	underMinISR       = "KafkaUnderMinISR"
	underReplicated   = "KafkaUnderReplicated"
	topicSilent       = "KafkaTopicSilent"
	lagHigh           = "ConsumerLagHigh"
	partitionBehind   = "ConsumerPartitionBehind"
)

// A signal is a rule before it has its threshold and its for:.
type signal struct {
	name     string
	subject  []scenario.Label // whose it is; none: the only cluster's
	expr     string           // of a state: the whole condition; else what is held against a threshold
	kind     kind
	least    float64 // threshold
	leastFor int     // scrapes: the condition holds this long now and then, although no simulated day shows it
	severity string
	happened string // a template
	first    string // what to do
}

// A kind says when a signal is bad.
type kind uint8

const (
	state   kind = iota // whenever its expression returns something
	tooHigh             // above a threshold
	tooLow
)

// selector is a family with the labels of its job and cluster, and with more.
func (d *Drill) selector(name, job string, cluster int, more ...scenario.Label) string {
	all := slices.Concat([]scenario.Label{{Name: "job", Value: d.base.Scrape.Job(job)}}, d.base.Scrape.Labels, d.inCluster(cluster), more)
	var parts []string
	for _, l := range all {
		parts = append(parts, fmt.Sprintf("%s=%q", l.Name, l.Value))
	}
	return name + "{" + strings.Join(parts, ", ") + "}"
}

// inCluster are the labels that tell a cluster from the others.
func (d *Drill) inCluster(cluster int) []scenario.Label {
	if len(d.base.Clusters) == 1 {
		return nil
	}
	return []scenario.Label{{Name: "cluster", Value: scrape.ClusterName(&d.base.Clusters[cluster])}}
}

// signals are those of all clusters, topics and groups, the most telling first. They read kafka_exporter and the JMX exporter.
func (d *Drill) signals() (all []signal) {
	for c := range d.base.Clusters {
		all = append(all, d.ofCluster(c)...)
	}
	for t := range d.base.Topics {
		all = append(all, d.ofTopic(t)...)
	}
	for g := range d.base.Groups {
		all = append(all, d.ofGroup(g)...)
	}
	return all
}

// window is the range of a rate: four scrapes, so that one may be missing.
func (d *Drill) window() string { return promDuration(max(time.Minute, 4*d.base.Scrape.Every())) }

func (d *Drill) ofCluster(c int) []signal {
	jmx := func(name string) string { return d.selector(name, scenario.JobKafka, c) }
	subject := d.inCluster(c)
	all := []signal{
		{
			name: offlinePartitions, subject: subject, expr: "max(" + jmx("kafka_controller_kafkacontroller_offlinepartitionscount") + ") > 0", severity: "critical",
			happened: "{{ $value }} partitions have no leader: nobody can write or read them.",
			first:    "Start the broker that led them last; kafka-topics.sh --describe --unavailable-partitions names them. An unclean election loses acknowledged records.",
		}, {
			name: uncleanElection, subject: subject, severity: "critical",
			expr:     "max(increase(" + jmx("kafka_controller_controllerstats_uncleanleaderelections_total") + "[" + d.window() + "])) > 0",
			happened: "A replica that was not in sync became leader: acknowledged records may be gone.",
			first:    "Find the partitions in the controller's log, and tell their producers from when on to send again.",
		}, {
			name: noController, subject: subject, leastFor: 1, severity: "critical",
			expr:     "(sum(" + jmx("kafka_controller_kafkacontroller_activecontrollercount") + ") or vector(0)) != 1",
			happened: "The cluster has {{ $value }} active controllers: no leader is elected when a broker fails.",
			first:    "Bring back a majority of the controllers; kafka-metadata-quorum.sh describe --status shows who is missing. Restart no broker meanwhile.",
		}, {
			name: brokerDown, subject: subject, expr: jmx("up") + " == 0", severity: "critical",
			happened: "{{ $labels.instance }} has not answered for longer than a restart takes.",
			first:    "See whether its process runs and what its log ends with. Restart no other broker until it is back in sync.",
		},
	}
	if !slices.ContainsFunc(d.base.Groups, func(g scenario.Group) bool { return g.Cluster == c }) {
		return all // only the lag rules read kafka_exporter
	}
	// After a broker stops responding, the exporter hangs for one or two of its timeouts and then recovers.
	return append(all, signal{
		name: exporterDown, subject: subject, expr: d.selector("up", scenario.JobExporter, c) + " == 0", severity: "warning",
		leastFor: max(1, int(2*scrape.ExporterTimeout/d.base.Scrape.Every())),
		happened: "Prometheus cannot scrape kafka_exporter, so the consumer lag alerts cannot fire.",
		first:    "Check that the exporter is running. It hangs while a broker in the cluster's metadata does not respond to it.",
	})
}

func (d *Drill) ofTopic(t int) (all []signal) {
	topic := &d.base.Topics[t]
	label := scenario.Label{Name: "topic", Value: topic.Name}
	subject := append(d.inCluster(topic.Cluster), label)
	// These rules read the brokers' own metrics. kafka_exporter counts a reassignment as under-replication,
	// and hangs when a broker stops responding.
	anyPartition := func(name string) string {
		return "sum(" + d.selector("kafka_cluster_partition_"+name, scenario.JobKafka, topic.Cluster, label) + ") > 0"
	}
	if least := topic.EffectiveMinISR(); least > 1 {
		all = append(all, signal{
			name: underMinISR, subject: subject, expr: anyPartition("underminisr"), severity: "critical",
			happened: fmt.Sprintf("{{ $value }} partitions of %s have fewer than %d in-sync replicas: writes with acks=all are rejected, and consumers get no new records.", topic.Name, least),
			first:    "Bring back the brokers that kafka-topics.sh --describe --under-min-isr-partitions lacks in the ISR, before producers give up.",
		})
	}
	if topic.ReplicationFactor > 1 {
		all = append(all, signal{
			name: underReplicated, subject: subject, expr: anyPartition("underreplicated"), severity: "warning",
			happened: "{{ $value }} partitions of " + topic.Name + " have lacked a replica for longer than a restart takes.",
			first:    "Find the broker that they have in common with kafka-topics.sh --describe --under-replicated-partitions, and look at its process, disk and network.",
		})
	}
	if offered(d.calm.spec, t) > 0 {
		all = append(all, signal{
			name: topicSilent, subject: subject, kind: tooLow, severity: "warning",
			expr:     "sum(rate(" + d.selector("kafka_server_brokertopicmetrics_messagesin_total", scenario.JobKafka, topic.Cluster, label) + "[" + d.window() + "]))",
			happened: topic.Name + " gets {{ $value | humanize }} records a second, far less than at any time of a healthy day.",
			first:    "If no alert about brokers fires, look at the producers: whether they run, and which errors they log.",
		})
	}
	return all
}

func (d *Drill) ofGroup(g int) []signal {
	group := &d.base.Groups[g]
	label := scenario.Label{Name: "consumergroup", Value: group.Name}
	subject := append(d.inCluster(group.Cluster), label)
	// Who keeps up is behind by what has come since its last commit. Scrapes that are in step with commits show a part of that alone.
	uncommitted, partitions := 0.0, 0
	for _, t := range group.Topics {
		uncommitted += leastMargin * offered(d.calm.spec, t) * group.Config.AutoCommitInterval.Seconds()
		partitions += d.base.Topics[t].Partitions
	}
	const handful = 10 // records, which say nothing however slowly they come
	return []signal{
		{
			name: lagHigh, subject: subject, kind: tooHigh, least: max(handful, uncommitted), severity: "critical",
			expr:     "sum(" + d.selector("kafka_consumergroup_lag_sum", scenario.JobExporter, group.Cluster, label) + ")",
			happened: group.Name + " is {{ $value | humanize }} records behind, more and for longer than in a deploy.",
			first:    "Run kafka-consumer-groups.sh --describe --group " + group.Name + ". Without members, start them; else look at what they call, or add members.",
		}, {
			name: partitionBehind, subject: subject, kind: tooHigh, least: max(handful, uncommitted/float64(partitions)), severity: "warning",
			expr:     "max(" + d.selector("kafka_consumergroup_lag", scenario.JobExporter, group.Cluster, label) + ")",
			happened: group.Name + " is {{ $value | humanize }} records behind on one partition.",
			first:    "Find the member that has it with kafka-consumer-groups.sh --describe --group " + group.Name + ", and see what it waits for; restart it if it hangs.",
		},
	}
}
