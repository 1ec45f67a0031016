package scrape

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"time"

	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// Epoch is the Unix time at which a run starts, for rules that use the current time: Monday,
// 2024-01-01, 00:00 UTC.
const Epoch = 1_704_067_200 * time.Second

// A Series is a Line with its Prometheus labels, excluding the metric name. If two labels have the
// same name, the later one applies.
type Series struct {
	Labels []scenario.Label
	Line   Line
}

// An Exposition builds the Prometheus series of a Run on demand. It is not safe for concurrent use.
type Exposition struct {
	*Run
	highWatermarks  []Line // per partition, including the history before the run
	leaderResponds  []Line // per partition: 1 while its leader responds
	clusterResponds []Line // per cluster: 1 while any of its brokers responds

	nodeResponds  []Line          // per node: 1 while it responds to clients
	exporters     []kafkaExporter // one per cluster
	allPartitions []Partition     // Run.Partitions, followed by the partitions of the internal topics
}

// A row is one series of a Family before the labels of its scrape target are attached.
type row struct {
	node        int // index of the node that exposes the series, or exporterNode for the cluster's exporter
	cluster     int
	labelValues []string // values for Family.Labels; "" means that the label is absent
	line        Line
	job         string // overrides Family.Job if not empty
}

const exporterNode = -1

// NewExposition returns an Exposition for the given run.
func NewExposition(run *Run) *Exposition {
	e := &Exposition{Run: run}
	for i := range run.Nodes {
		e.nodeResponds = append(e.nodeResponds, e.responsiveLine(&run.Nodes[i]))
	}
	for i := range run.Partitions {
		p := &run.Partitions[i]
		inputs := []Line{p.Leader}
		for _, c := range p.ReplicaLogs {
			inputs = append(inputs, e.nodeResponds[c.Node])
		}
		e.highWatermarks = append(e.highWatermarks, run.withHistory(p.HighWatermark, p.HighWatermark))
		e.leaderResponds = append(e.leaderResponds, Derived(func(k int) float64 {
			leader := p.Leader.At(k)
			return BoolToFloat(leader >= 0 && e.nodeResponds[int(leader)].At(k) == 1)
		}, inputs...))
	}
	for c := range run.Spec.Clusters {
		e.clusterResponds = append(e.clusterResponds, e.sumOverBrokers(c, e.responsiveLine).indicator(func(up float64) bool { return up > 0 }))
		e.exporters = append(e.exporters, e.newKafkaExporter(c))
	}
	e.allPartitions = slices.Concat(run.Partitions, e.internalPartitions())
	return e
}

// Series returns all series of a metric family.
func (e *Exposition) Series(f *Family) []Series {
	var all []Series
	for _, r := range f.rows(e) {
		if r.line.IsAbsent() {
			continue
		}
		labels := e.targetLabels(cmp.Or(r.job, f.Job), &r)
		for i, v := range r.labelValues {
			labels = append(labels, scenario.Label{Name: f.Labels[i], Value: v})
		}
		all = append(all, Series{labels, r.line})
	}
	return all
}

// ClusterName returns the name of a cluster as it appears in labels.
func ClusterName(c *scenario.Cluster) string { return cmp.Or(c.Name, "main") }

// strimziName returns the name of the cluster's Strimzi Kafka resource.
func strimziName(c *scenario.Cluster) string {
	if c.Strimzi != nil && c.Strimzi.Cluster != "" {
		return c.Strimzi.Cluster
	}
	return ClusterName(c)
}

// podName returns the name that Strimzi gives a node's pod: CLUSTER-POOL-ID.
func (e *Exposition) podName(node int) string {
	n := &e.Nodes[node]
	c := &e.Spec.Clusters[n.Cluster]
	pod := c.Pod(n.ID, n.IsBroker)
	return fmt.Sprintf("%s-%s-%d", strimziName(c), pod.Pool, pod.NodeID)
}

// volumeClaimName returns the name of a broker's first PersistentVolumeClaim.
func (e *Exposition) volumeClaimName(broker int) string {
	n := &e.Nodes[broker]
	if volume := e.Spec.Clusters[n.Cluster].Pod(n.ID, true).Volume; volume != "" {
		return "data-" + volume + "-" + e.podName(broker)
	}
	return "data-" + e.podName(broker)
}

// targetLabels returns the labels of the scrape target that exposes a row. They come from
// Prometheus itself, the Prometheus Operator and Strimzi's PodMonitor. Strimzi's exporters listen
// on port 9404.
func (e *Exposition) targetLabels(job string, r *row) []scenario.Label {
	c := &e.Spec.Clusters[r.cluster]
	component, namespace := strimziName(c)+"-"+job, "kafka"
	if c.Strimzi != nil {
		namespace = cmp.Or(c.Strimzi.Namespace, namespace)
	}
	pod := component
	if r.node != exporterNode {
		pod = e.podName(r.node)
	}
	labels := []scenario.Label{
		{Name: "job", Value: e.Spec.Scrape.JobName(job)},
		{Name: "instance", Value: pod + ":9404"},
		{Name: "pod", Value: pod},
		{Name: "kubernetes_pod_name", Value: pod},
		{Name: "namespace", Value: namespace},
		{Name: "cluster", Value: ClusterName(c)},
		{Name: "strimzi_io_cluster", Value: strimziName(c)},
		{Name: "strimzi_io_name", Value: component},
	}
	if r.node != exporterNode && job == scenario.JobKafka {
		n := &e.Nodes[r.node]
		labels = append(labels,
			scenario.Label{Name: "strimzi_io_kind", Value: "Kafka"},
			scenario.Label{Name: "strimzi_io_component_type", Value: "kafka"},
			scenario.Label{Name: "strimzi_io_pool_name", Value: c.Pod(n.ID, n.IsBroker).Pool},
			scenario.Label{Name: "strimzi_io_broker_role", Value: strconv.FormatBool(n.IsBroker)},
			scenario.Label{Name: "strimzi_io_controller_role", Value: strconv.FormatBool(n.IsController)},
		)
	}
	return append(labels, e.Spec.Scrape.Labels...)
}

// nodeRow returns a row that a broker or controller exposes. It has values only while the node is
// up.
func (e *Exposition) nodeRow(node int, line Line, values ...string) row {
	return row{node: node, cluster: e.Nodes[node].Cluster, labelValues: values, line: line.maskedBy(e.Nodes[node].Up)}
}

// clusterRow returns a row of an exporter that queries the brokers. It has values only while some
// broker of the cluster responds.
func (e *Exposition) clusterRow(cluster int, line Line, values ...string) row {
	return row{node: exporterNode, cluster: cluster, labelValues: values, line: line.maskedBy(e.clusterResponds[cluster])}
}

// partitionLabelValues returns a partition's topic name and number as label values.
func (e *Exposition) partitionLabelValues(p *Partition) []string {
	if p.internal != nil {
		return []string{p.internal.name, strconv.Itoa(p.Number)}
	}
	return []string{e.Spec.Topics[p.Topic].Name, strconv.Itoa(p.Number)}
}

func (e *Exposition) clusterOf(p *Partition) int {
	if p.internal != nil {
		return p.internal.cluster
	}
	return e.Spec.Topics[p.Topic].Cluster
}

// brokerIndices returns the indices in Run.Nodes of all brokers.
func (e *Exposition) brokerIndices() []int {
	var all []int
	for i := range e.Nodes {
		if e.Nodes[i].IsBroker {
			all = append(all, i)
		}
	}
	return all
}

// sumOverBrokers returns the sum of lineOf over all brokers of a cluster.
func (e *Exposition) sumOverBrokers(cluster int, lineOf func(*Node) Line) Line {
	var lines []Line
	for _, b := range e.brokerIndices() {
		if e.Nodes[b].Cluster == cluster {
			lines = append(lines, lineOf(&e.Nodes[b]))
		}
	}
	return sumLines(lines, e.Count)
}

// sumByLabelPrefix sums each sequence of adjacent rows that have the same cluster and the same
// first prefixLen label values. A sum has no value at scrapes where none of its rows has one.
func (e *Exposition) sumByLabelPrefix(rows []row, prefixLen int) []row {
	var sums []row
	for len(rows) > 0 {
		first := rows[0]
		var lines []Line
		for ; len(rows) > 0 && rows[0].cluster == first.cluster && slices.Equal(rows[0].labelValues[:prefixLen], first.labelValues[:prefixLen]); rows = rows[1:] {
			lines = append(lines, rows[0].line)
		}
		first.labelValues, first.line = first.labelValues[:prefixLen], sumLines(lines, e.Count).maskedBy(Derived(func(k int) float64 {
			return BoolToFloat(slices.ContainsFunc(lines, func(l Line) bool { return hasValue(l.At(k)) }))
		}, lines...))
		sums = append(sums, first)
	}
	return sums
}
