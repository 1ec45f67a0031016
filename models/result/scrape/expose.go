package scrape

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"time"

	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// RunStartUnixTime is the Unix time at which a run starts, for rules that use the current time: Monday,
// 2024-01-01, 00:00 UTC.
const RunStartUnixTime = 1_704_067_200 * time.Second

// A LabelledSeries is a time series with its Prometheus labels, excluding the metric name. If two
// labels have the same name, the later one applies.
type LabelledSeries struct {
	Labels []scenario.Label
	Values TimeSeries
}

// An Exposition builds the Prometheus series of a Run on demand. It is not safe for concurrent use.
type Exposition struct {
	*Run
	// high watermark of each partition over time, extrapolated into the time before the run
	highWatermarks []TimeSeries
	// one time series per partition, which is 1 while the partition's leader responds
	leaderResponsivenessByPartition []TimeSeries
	// one time series per cluster, which is 1 while any broker of the cluster responds
	responsivenessSeriesByCluster []TimeSeries

	// one time series per node, which is 1 while the node responds to clients
	responsivenessSeriesByNode []TimeSeries
	kafkaExporterByCluster     []kafkaExporter // simulated kafka_exporter of each cluster
	allPartitions              []Partition     // Run.Partitions, followed by the partitions of the internal topics
}

// A metricRow is one time series of a metric family, before the labels of its scrape target are
// attached.
type metricRow struct {
	nodeIndex    int // index of the node that exposes the series, or externalExporterIndex for a separate exporter
	clusterIndex int
	labelValues  []string // one value for each of MetricFamily.LabelNames; "" means that the label is absent
	values       TimeSeries
	job          string // Prometheus job that scrapes this series; "" means the job of its metric family
}

const externalExporterIndex = -1

// NewExposition returns an Exposition for the given run.
func NewExposition(run *Run) *Exposition {
	e := &Exposition{Run: run}
	for i := range run.Nodes {
		e.responsivenessSeriesByNode = append(e.responsivenessSeriesByNode, e.responsivenessSeries(&run.Nodes[i]))
	}
	for i := range run.Partitions {
		p := &run.Partitions[i]
		inputs := []TimeSeries{p.Leader}
		for _, c := range p.ReplicaLogs {
			inputs = append(inputs, e.responsivenessSeriesByNode[c.NodeIndex])
		}
		e.highWatermarks = append(e.highWatermarks, run.extendCounterBeforeRun(p.HighWatermark, p.HighWatermark))
		e.leaderResponsivenessByPartition = append(e.leaderResponsivenessByPartition,
			DerivedSeries(func(k int) float64 {
				leader := p.Leader.At(k)
				return BoolToFloat(leader >= 0 && e.responsivenessSeriesByNode[int(leader)].At(k) == 1)
			}, inputs...))
	}
	for c := range run.Spec.Clusters {
		e.responsivenessSeriesByCluster = append(e.responsivenessSeriesByCluster,
			e.sumOverBrokers(c, e.responsivenessSeries).indicator(func(up float64) bool { return up > 0 }))
		e.kafkaExporterByCluster = append(e.kafkaExporterByCluster, e.newKafkaExporter(c))
	}
	e.allPartitions = slices.Concat(run.Partitions, e.internalPartitions())
	return e
}

// SeriesOfFamily returns all series of a metric family.
func (e *Exposition) SeriesOfFamily(f *MetricFamily) []LabelledSeries {
	var all []LabelledSeries
	for _, r := range f.buildRows(e) {
		if r.values.IsAbsent() {
			continue
		}
		labels := e.targetLabels(cmp.Or(r.job, f.Job), &r)
		for i, v := range r.labelValues {
			labels = append(labels, scenario.Label{Name: f.LabelNames[i], Value: v})
		}
		all = append(all, LabelledSeries{labels, r.values})
	}
	return all
}

// ClusterName returns the name of a cluster as it appears in labels.
func ClusterName(c *scenario.Cluster) string { return cmp.Or(c.Name, "main") }

// strimziClusterName returns the name of the cluster's Strimzi Kafka resource.
func strimziClusterName(c *scenario.Cluster) string {
	if c.Strimzi != nil && c.Strimzi.Cluster != "" {
		return c.Strimzi.Cluster
	}
	return ClusterName(c)
}

// podName returns the name that Strimzi gives a node's pod: CLUSTER-POOL-ID.
func (e *Exposition) podName(node int) string {
	n := &e.Nodes[node]
	c := &e.Spec.Clusters[n.ClusterIndex]
	pod := c.StrimziPodOfNode(n.ID, n.IsBroker)
	return fmt.Sprintf("%s-%s-%d", strimziClusterName(c), pod.Pool, pod.NodeID)
}

// volumeClaimName returns the name of a broker's first PersistentVolumeClaim.
func (e *Exposition) volumeClaimName(broker int) string {
	n := &e.Nodes[broker]
	if volume := e.Spec.Clusters[n.ClusterIndex].StrimziPodOfNode(n.ID, true).Volume; volume != "" {
		return "data-" + volume + "-" + e.podName(broker)
	}
	return "data-" + e.podName(broker)
}

// targetLabels returns the labels of the scrape target that exposes the series r. They come from
// Prometheus itself, the Prometheus Operator and Strimzi's PodMonitor. Strimzi's exporters listen
// on port 9404.
func (e *Exposition) targetLabels(job string, r *metricRow) []scenario.Label {
	c := &e.Spec.Clusters[r.clusterIndex]
	component := strimziClusterName(c) + "-" + job
	namespace := "kafka"
	if c.Strimzi != nil {
		namespace = cmp.Or(c.Strimzi.Namespace, namespace)
	}
	pod := component
	if r.nodeIndex != externalExporterIndex {
		pod = e.podName(r.nodeIndex)
	}
	labels := []scenario.Label{
		{Name: "job", Value: e.Spec.Scrape.JobName(job)},
		{Name: "instance", Value: pod + ":9404"},
		{Name: "pod", Value: pod},
		{Name: "kubernetes_pod_name", Value: pod},
		{Name: "namespace", Value: namespace},
		{Name: "cluster", Value: ClusterName(c)},
		{Name: "strimzi_io_cluster", Value: strimziClusterName(c)},
		{Name: "strimzi_io_name", Value: component},
	}
	if r.nodeIndex != externalExporterIndex && job == scenario.JobKafka {
		n := &e.Nodes[r.nodeIndex]
		labels = append(labels,
			scenario.Label{Name: "strimzi_io_kind", Value: "Kafka"},
			scenario.Label{Name: "strimzi_io_component_type", Value: "kafka"},
			scenario.Label{Name: "strimzi_io_pool_name", Value: c.StrimziPodOfNode(n.ID, n.IsBroker).Pool},
			scenario.Label{Name: "strimzi_io_broker_role", Value: strconv.FormatBool(n.IsBroker)},
			scenario.Label{Name: "strimzi_io_controller_role", Value: strconv.FormatBool(n.IsController)},
		)
	}
	return append(labels, e.Spec.Scrape.Labels...)
}

// newNodeMetricRow returns a series that a broker or controller exposes. It has values only while
// the node is up.
func (e *Exposition) newNodeMetricRow(node int, series TimeSeries, values ...string) metricRow {
	return metricRow{
		nodeIndex:    node,
		clusterIndex: e.Nodes[node].ClusterIndex,
		labelValues:  values,
		values:       series.maskedBy(e.Nodes[node].UpSeries),
	}
}

// newClusterMetricRow returns a series of an exporter that queries the brokers. It has values only
// while some broker of the cluster responds.
func (e *Exposition) newClusterMetricRow(cluster int, series TimeSeries, values ...string) metricRow {
	return metricRow{
		nodeIndex:    externalExporterIndex,
		clusterIndex: cluster,
		labelValues:  values,
		values:       series.maskedBy(e.responsivenessSeriesByCluster[cluster]),
	}
}

func (e *Exposition) partitionLabelValues(p *Partition) []string {
	if p.internalTopic != nil {
		return []string{p.internalTopic.name, strconv.Itoa(p.Number)}
	}
	return []string{e.Spec.Topics[p.TopicIndex].Name, strconv.Itoa(p.Number)}
}

func (e *Exposition) clusterOf(p *Partition) int {
	if p.internalTopic != nil {
		return p.internalTopic.clusterIndex
	}
	return e.Spec.Topics[p.TopicIndex].Cluster
}

func (e *Exposition) brokerIndices() []int {
	var all []int
	for i := range e.Nodes {
		if e.Nodes[i].IsBroker {
			all = append(all, i)
		}
	}
	return all
}

// sumOverBrokers calls seriesOf for each broker of a cluster and returns the sum of the time
// series.
func (e *Exposition) sumOverBrokers(cluster int, seriesOf func(*Node) TimeSeries) TimeSeries {
	var seriesList []TimeSeries
	for _, b := range e.brokerIndices() {
		if e.Nodes[b].ClusterIndex == cluster {
			seriesList = append(seriesList, seriesOf(&e.Nodes[b]))
		}
	}
	return sumSeries(seriesList, e.ScrapeCount)
}

// sumByLabelPrefix adds up adjacent series that have the same cluster and the same first prefixLen
// label values, like PromQL's "sum by". A sum has no value at a scrape if none of its inputs has
// one.
func (e *Exposition) sumByLabelPrefix(rows []metricRow, prefixLen int) []metricRow {
	var sums []metricRow
	for len(rows) > 0 {
		first := rows[0]
		var seriesList []TimeSeries
		for ; len(rows) > 0 && rows[0].clusterIndex == first.clusterIndex &&
			slices.Equal(rows[0].labelValues[:prefixLen], first.labelValues[:prefixLen]); rows = rows[1:] {
			seriesList = append(seriesList, rows[0].values)
		}
		first.labelValues, first.values = first.labelValues[:prefixLen],
			sumSeries(seriesList, e.ScrapeCount).maskedBy(DerivedSeries(func(k int) float64 {
				return BoolToFloat(slices.ContainsFunc(seriesList, func(l TimeSeries) bool {
					return hasValue(l.At(k))
				}))
			}, seriesList...))
		sums = append(sums, first)
	}
	return sums
}
