package scrape

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"time"

	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// Epoch is when a run begins by Prometheus' clock, for rules that ask for the time: 2024-01-01, a Monday, at 00:00 UTC.
const Epoch = 1_704_067_200 * time.Second

// A Series is a line with the labels that Prometheus gives it, but for its name. Of two with one name the later counts.
type Series struct {
	Labels []scenario.Label
	Line   Line
}

// An Exposition makes series of a run, as they are asked for. It is for one goroutine.
type Exposition struct {
	*Run
	ends    []Line // by partition, with their past
	reached []Line // by partition: its leader answers
	alive   []Line // by cluster: some broker answers

	responds     []Line          // by node: it responds to clients
	exporters    []kafkaExporter // by cluster
	withInternal []Partition     // Partitions, followed by those of the internal topics
}

// A row is a series before it has its labels.
type row struct {
	node    int // that exposes it; exporter: the one of its cluster
	cluster int
	values  []string // of its family's labels; "": it lacks that one
	line    Line
	job     string // "": its family's
}

const exporter = -1

// Expose prepares a run's series.
func Expose(run *Run) *Exposition {
	e := &Exposition{Run: run}
	for i := range run.Nodes {
		e.responds = append(e.responds, e.responsive(&run.Nodes[i]))
	}
	for i := range run.Partitions {
		p := &run.Partitions[i]
		from := []Line{p.Leader}
		for _, c := range p.Copies {
			from = append(from, e.responds[c.Node])
		}
		e.ends = append(e.ends, run.grown(p.End, p.End))
		e.reached = append(e.reached, Derived(func(k int) float64 {
			leader := p.Leader.At(k)
			return Flag(leader >= 0 && e.responds[int(leader)].At(k) == 1)
		}, from...))
	}
	for c := range run.Spec.Clusters {
		e.alive = append(e.alive, e.overBrokers(c, e.responsive).is(func(up float64) bool { return up > 0 }))
		e.exporters = append(e.exporters, e.newKafkaExporter(c))
	}
	e.withInternal = slices.Concat(run.Partitions, e.internalPartitions())
	return e
}

// Series are all of a family.
func (e *Exposition) Series(f *Family) []Series {
	var all []Series
	for _, r := range f.rows(e) {
		if r.line.Absent() {
			continue
		}
		labels := e.target(cmp.Or(r.job, f.Job), &r)
		for i, v := range r.values {
			labels = append(labels, scenario.Label{Name: f.Labels[i], Value: v})
		}
		all = append(all, Series{labels, r.line})
	}
	return all
}

// ClusterName is what labels call a cluster.
func ClusterName(c *scenario.Cluster) string { return cmp.Or(c.Name, "main") }

// strimziName is the name of a cluster's Kafka resource.
func strimziName(c *scenario.Cluster) string {
	if c.Strimzi != nil && c.Strimzi.Cluster != "" {
		return c.Strimzi.Cluster
	}
	return ClusterName(c)
}

// pod is the name that Strimzi gives a node: CLUSTER-POOL-ID.
func (e *Exposition) pod(node int) string {
	n := &e.Nodes[node]
	c := &e.Spec.Clusters[n.Cluster]
	pod := c.Pod(n.ID, n.Broker)
	return fmt.Sprintf("%s-%s-%d", strimziName(c), pod.Pool, pod.NodeID)
}

// claim is the name of a broker's first PersistentVolumeClaim.
func (e *Exposition) claim(broker int) string {
	n := &e.Nodes[broker]
	if volume := e.Spec.Clusters[n.Cluster].Pod(n.ID, true).Volume; volume != "" {
		return "data-" + volume + "-" + e.pod(broker)
	}
	return "data-" + e.pod(broker)
}

// target are the labels of who exposes a row: Prometheus' own, those of its operator, and those of Strimzi's PodMonitor.
// Strimzi has its exporters listen on port 9404.
func (e *Exposition) target(job string, r *row) []scenario.Label {
	c := &e.Spec.Clusters[r.cluster]
	part, namespace := strimziName(c)+"-"+job, "kafka"
	if c.Strimzi != nil {
		namespace = cmp.Or(c.Strimzi.Namespace, namespace)
	}
	pod := part
	if r.node != exporter {
		pod = e.pod(r.node)
	}
	labels := []scenario.Label{
		{Name: "job", Value: e.Spec.Scrape.Job(job)},
		{Name: "instance", Value: pod + ":9404"},
		{Name: "pod", Value: pod},
		{Name: "kubernetes_pod_name", Value: pod},
		{Name: "namespace", Value: namespace},
		{Name: "cluster", Value: ClusterName(c)},
		{Name: "strimzi_io_cluster", Value: strimziName(c)},
		{Name: "strimzi_io_name", Value: part},
	}
	if r.node != exporter && job == scenario.JobKafka {
		n := &e.Nodes[r.node]
		labels = append(labels,
			scenario.Label{Name: "strimzi_io_kind", Value: "Kafka"},
			scenario.Label{Name: "strimzi_io_component_type", Value: "kafka"},
			scenario.Label{Name: "strimzi_io_pool_name", Value: c.Pod(n.ID, n.Broker).Pool},
			scenario.Label{Name: "strimzi_io_broker_role", Value: strconv.FormatBool(n.Broker)},
			scenario.Label{Name: "strimzi_io_controller_role", Value: strconv.FormatBool(n.Controller)},
		)
	}
	return append(labels, e.Spec.Scrape.Labels...)
}

// ofNode is a row that a broker or controller has while it answers.
func (e *Exposition) ofNode(node int, line Line, values ...string) row {
	return row{node: node, cluster: e.Nodes[node].Cluster, values: values, line: line.where(e.Nodes[node].Up)}
}

// ofCluster is a row of an exporter that asks the brokers.
func (e *Exposition) ofCluster(cluster int, line Line, values ...string) row {
	return row{node: exporter, cluster: cluster, values: values, line: line.where(e.alive[cluster])}
}

// place is a partition's topic and number, as labels have them.
func (e *Exposition) place(p *Partition) []string {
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

// brokers are the places of all of them among the nodes.
func (e *Exposition) brokers() []int {
	var all []int
	for i := range e.Nodes {
		if e.Nodes[i].Broker {
			all = append(all, i)
		}
	}
	return all
}

// overBrokers adds up something of each broker of a cluster.
func (e *Exposition) overBrokers(cluster int, of func(*Node) Line) Line {
	var lines []Line
	for _, b := range e.brokers() {
		if e.Nodes[b].Cluster == cluster {
			lines = append(lines, of(&e.Nodes[b]))
		}
	}
	return sum(lines, e.Count)
}

// summed adds up rows that agree in so many of their first values, and that stand together. A sum of nothing has no value.
func (e *Exposition) summed(rows []row, values int) []row {
	var sums []row
	for len(rows) > 0 {
		first := rows[0]
		var lines []Line
		for ; len(rows) > 0 && rows[0].cluster == first.cluster && slices.Equal(rows[0].values[:values], first.values[:values]); rows = rows[1:] {
			lines = append(lines, rows[0].line)
		}
		first.values, first.line = first.values[:values], sum(lines, e.Count).where(Derived(func(k int) float64 {
			return Flag(slices.ContainsFunc(lines, func(l Line) bool { return exists(l.At(k)) }))
		}, lines...))
		sums = append(sums, first)
	}
	return sums
}
