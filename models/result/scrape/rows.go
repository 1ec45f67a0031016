package scrape

import (
	"math"
	"slices"
	"strconv"

	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// A metricRowsFunc builds the time series of a metric family, one row per combination of label
// values.
type metricRowsFunc = func(*Exposition) []metricRow

func hasValue(v float64) bool { return !math.IsNaN(v) }

// The following functions each return one property of a partition as a TimeSeries.

func isrSizeSeries(p *Partition) TimeSeries              { return p.ISRSize }
func assignedReplicaCountSeries(p *Partition) TimeSeries { return p.ReplicaCount }
func underReplicatedIndicator(p *Partition) TimeSeries {
	return compareSeries(p.ISRSize, p.ReplicaCount, less)
}

func underMinISRIndicator(p *Partition) TimeSeries { return compareSeries(p.ISRSize, p.MinISR, less) }

func atMinISRIndicator(p *Partition) TimeSeries { return compareSeries(p.ISRSize, p.MinISR, equal) }

func offlinePartitionIndicator(p *Partition) TimeSeries {
	return compareSeries(p.Leader, ConstantSeries(NoLeader), equal)
}

func preferredLeaderIndicator(p *Partition) TimeSeries {
	return compareSeries(p.Leader, p.PreferredLeader, equal)
}

func nonPreferredLeaderIndicator(p *Partition) TimeSeries {
	return compareSeries(preferredLeaderIndicator(p), ConstantSeries(0), equal)
}

// replicaCountInMetadata returns the number of replicas in a partition's metadata, which includes those
// that a reassignment is adding (KRaftMetadataCache). The brokers' own metrics exclude them
// (Partition.isUnderReplicated).
func replicaCountInMetadata(p *Partition) TimeSeries {
	return DerivedSeries(func(k int) float64 { return p.ReplicaCount.At(k) + p.AddingReplicas.At(k) }, p.ReplicaCount,
		p.AddingReplicas)
}

// exporterUnderReplicatedIndicator returns a series that is 1 while kafka_exporter considers a partition
// under-replicated. Unlike the brokers, the exporter counts replicas that a reassignment is adding.
func exporterUnderReplicatedIndicator(p *Partition) TimeSeries {
	return compareSeries(p.ISRSize, replicaCountInMetadata(p), less)
}

func (e *Exposition) topicSizeRows() []metricRow {
	all := e.logSizeRows()
	for i := range all {
		all[i].nodeIndex = externalExporterIndex
	}
	return e.sumByLabelPrefix(all, 1)
}

func less(a, b float64) bool  { return a < b }
func equal(a, b float64) bool { return a == b }

func compareSeries(a, b TimeSeries, holds func(a, b float64) bool) TimeSeries {
	return DerivedSeries(func(k int) float64 {
		if !hasValue(a.At(k)) {
			return math.NaN()
		}
		return BoolToFloat(holds(a.At(k), b.At(k)))
	}, a, b)
}

func (e *Exposition) upMetricRows() (all []metricRow) {
	for i := range e.Nodes {
		all = append(all, metricRow{
			nodeIndex: i, clusterIndex: e.Nodes[i].ClusterIndex, values: e.Nodes[i].UpSeries, job: scenario.JobKafka,
		})
	}
	for c := range e.Spec.Clusters {
		all = append(all, metricRow{
			nodeIndex:    externalExporterIndex,
			clusterIndex: c,
			values:       e.kafkaExporterByCluster[c].scrapeSuccessSeries,
			job:          scenario.JobKafkaExporter,
		})
		for _, job := range []string{scenario.JobBurrow, scenario.JobKMinion} {
			all = append(all, metricRow{
				nodeIndex: externalExporterIndex, clusterIndex: c, values: ConstantSeries(1), job: job,
			})
		}
	}
	return all
}

func perBrokerMetricRows(seriesOf func(*Node) TimeSeries) metricRowsFunc {
	return func(e *Exposition) (all []metricRow) {
		for _, b := range e.brokerIndices() {
			all = append(all, e.newNodeMetricRow(b, seriesOf(&e.Nodes[b])))
		}
		return all
	}
}

// meanRequestHandlerIdleFraction returns the MeanRate of RequestHandlerAvgIdlePercent: the idle
// fraction since the broker's process started. A broker that has not restarted during the run is
// assumed to have been running for HistoryBeforeRun.
func (e *Exposition) meanRequestHandlerIdleFraction(n *Node) TimeSeries {
	var means []float64
	return ComputedSeries(func(k int) float64 {
		if means == nil {
			scrapes := float64(HistoryBeforeRun / e.ScrapeInterval)
			total := scrapes * n.RequestHandlerIdleFraction.At(e.baselineScrapeIndex())
			for i := range e.ScrapeCount {
				if n.Incarnation.At(i) != n.Incarnation.At(i-1) {
					total = 0
					scrapes = 0
				}
				if n.UpSeries.At(i) == 1 {
					total += n.RequestHandlerIdleFraction.At(i)
					scrapes++
				}
				means = append(means, total/scrapes)
			}
		}
		return means[min(max(k, 0), e.ScrapeCount-1)]
	})
}

func (e *Exposition) requestHandlerIdleRows() []metricRow {
	return perBrokerMetricRows(e.meanRequestHandlerIdleFraction)(e)
}

// zeroUnlessLeader returns a time series that equals l while the given broker leads the partition,
// and is 0 while it does not.
func zeroUnlessLeader(p *Partition, broker int, l TimeSeries) TimeSeries {
	return DerivedSeries(func(k int) float64 {
		if leader := p.Leader.At(k); hasValue(leader) && leader != float64(broker) {
			return 0
		}
		return l.At(k)
	}, p.Leader, l)
}

// sumReplicasByBroker returns one time series per broker, which is the sum of seriesOf over the
// broker's replicas.
func (e *Exposition) sumReplicasByBroker(seriesOf func(*Partition, *ReplicaLog) TimeSeries) (all []metricRow) {
	seriesList := make([][]TimeSeries, len(e.Nodes))
	for i := range e.allPartitions {
		p := &e.allPartitions[i]
		for c := range p.ReplicaLogs {
			seriesList[p.ReplicaLogs[c].NodeIndex] = append(seriesList[p.ReplicaLogs[c].NodeIndex],
				seriesOf(p, &p.ReplicaLogs[c]))
		}
	}
	for _, b := range e.brokerIndices() {
		all = append(all, e.newNodeMetricRow(b, sumSeries(seriesList[b], e.ScrapeCount)))
	}
	return all
}

func perLeaderSumMetricRows(seriesOf func(*Partition) TimeSeries) metricRowsFunc {
	return func(e *Exposition) []metricRow {
		return e.sumReplicasByBroker(func(p *Partition, c *ReplicaLog) TimeSeries {
			return zeroUnlessLeader(p, c.NodeIndex, seriesOf(p))
		})
	}
}

func perBrokerReplicaSumMetricRows(seriesOf func(*ReplicaLog) TimeSeries) metricRowsFunc {
	return func(e *Exposition) []metricRow {
		return e.sumReplicasByBroker(func(_ *Partition, c *ReplicaLog) TimeSeries { return seriesOf(c) })
	}
}

// counterIncreaseWhileLeader returns the part of a partition's counter that accrued while the given broker
// was its leader.
func counterIncreaseWhileLeader(p *Partition, broker int, count TimeSeries) TimeSeries {
	leaderChanges := p.Leader.changeScrapeIndices
	if len(leaderChanges) == 1 {
		if p.Leader.At(0) == float64(broker) {
			return count
		}
		return ConstantSeries(0)
	}
	return DerivedSeries(func(k int) float64 {
		total := 0.0
		before := 0.0
		for i, from := range leaderChanges {
			until := k
			if i+1 < len(leaderChanges) {
				until = min(k, leaderChanges[i+1]-1)
			}
			if now := count.At(until); (i == 0 || from <= k) && hasValue(now) {
				total += BoolToFloat(p.Leader.values[i] == float64(broker)) * max(0, now-before)
				before = now
			}
		}
		return total
	}, p.Leader, count)
}

func perLeaderCounterMetricRows(count func(*Partition) TimeSeries) metricRowsFunc {
	return func(e *Exposition) []metricRow {
		return e.sumReplicasByBroker(func(p *Partition, c *ReplicaLog) TimeSeries {
			return counterIncreaseWhileLeader(p, c.NodeIndex, count(p))
		})
	}
}

// recordsAppendedByLeader returns counters of the records that each broker appended as a leader.
// The map is keyed by broker and topic index, and has one counter per partition.
func (e *Exposition) recordsAppendedByLeader() map[[2]int][]TimeSeries {
	seriesList := map[[2]int][]TimeSeries{} // The key is the pair of broker index and topic index.
	for i := range e.Partitions {
		p := &e.Partitions[i]
		appended := e.extendCounterBeforeRun(p.AppendedRecords, p.AppendedRecords)
		for _, c := range p.ReplicaLogs {
			if slices.Contains(p.Leader.values, float64(c.NodeIndex)) {
				at := [2]int{c.NodeIndex, p.TopicIndex}
				seriesList[at] = append(seriesList[at], counterIncreaseWhileLeader(p, c.NodeIndex, appended))
			}
		}
	}
	return seriesList
}

// brokerIngressRows counts the records, or their bytes, that each broker appended as a leader, per
// topic and in total.
func brokerIngressRows(inBytes bool) metricRowsFunc {
	return func(e *Exposition) (all []metricRow) {
		seriesList := e.recordsAppendedByLeader()
		for _, b := range e.brokerIndices() {
			var topics []TimeSeries
			for t := range e.Spec.Topics {
				led := seriesList[[2]int{b, t}]
				scale := 1.0
				if len(led) == 0 {
					continue
				}
				if inBytes {
					scale = MeanRecordBytes(e.Spec, t)
				}
				records := sumSeries(led, e.ScrapeCount)
				series := DerivedSeries(func(k int) float64 { return math.Floor(scale * records.At(k)) }, records)
				topics = append(topics, series)
				all = append(all, e.newNodeMetricRow(b, series, e.Spec.Topics[t].Name))
			}
			all = append(all, e.newNodeMetricRow(b, sumSeries(topics, e.ScrapeCount)))
		}
		return all
	}
}

// MeanRecordBytes returns the mean size of a topic's records in its log. If nothing writes to the
// topic, it returns the mean over all producers.
func MeanRecordBytes(spec *scenario.Spec, topic int) float64 {
	inflows := spec.TopicInflows(topic)
	if len(inflows) == 0 {
		for i := range spec.Producers {
			p := &spec.Producers[i]
			inflows = append(inflows, scenario.TopicInflow{
				Producer: p, RecordFraction: 1, MeanRecordBytes: float64(p.RecordSize.Mean) * p.Config.CompressionRatio,
			})
		}
	}
	var bytes, records float64
	for _, in := range inflows {
		rate := max(float64(in.Producer.Rate.Peak)*in.RecordFraction, 1)
		bytes += rate * in.MeanRecordBytes
		records += rate
	}
	return bytes / max(records, 1)
}

// replicaMetricRows returns one time series per replica, exposed by the broker that hosts the replica.
func (e *Exposition) replicaMetricRows(
	partitions []Partition,
	seriesOf func(*Partition, *ReplicaLog) TimeSeries,
) (all []metricRow) {
	for i := range partitions {
		p := &partitions[i]
		for c := range p.ReplicaLogs {
			all = append(all, e.newNodeMetricRow(p.ReplicaLogs[c].NodeIndex, seriesOf(p, &p.ReplicaLogs[c]),
				e.partitionLabelValues(p)...))
		}
	}
	return all
}

func perReplicaMetricRows(seriesOf func(*Partition) TimeSeries) metricRowsFunc {
	return func(e *Exposition) []metricRow {
		return e.replicaMetricRows(e.allPartitions, func(p *Partition, c *ReplicaLog) TimeSeries {
			return zeroUnlessLeader(p, c.NodeIndex, seriesOf(p))
		})
	}
}

func (e *Exposition) logSizeRows() []metricRow {
	return e.replicaMetricRows(e.Partitions, func(_ *Partition, c *ReplicaLog) TimeSeries { return c.SizeBytes })
}

// diskUsageRows returns the bytes stored on each broker, as reported by an external exporter that
// identifies the broker by the given label value.
func (e *Exposition) diskUsageRows(label func(broker int) string) []metricRow {
	all := e.sumReplicasByBroker(func(_ *Partition, c *ReplicaLog) TimeSeries { return c.SizeBytes })
	for i := range all {
		all[i].labelValues = []string{label(all[i].nodeIndex)}
		all[i].nodeIndex = externalExporterIndex
	}
	return all
}

func (e *Exposition) logDirSizeRows() []metricRow {
	return e.diskUsageRows(func(b int) string { return strconv.Itoa(e.Nodes[b].ID) })
}

func (e *Exposition) volumeUsageRows() []metricRow {
	return e.diskUsageRows(e.volumeClaimName)
}

// volumeCapacityRows returns a value computed from the capacity and the used bytes of each broker's
// volume. It skips brokers whose disk size the scenario does not specify.
func volumeCapacityRows(compute func(size, used float64) float64) metricRowsFunc {
	return func(e *Exposition) (all []metricRow) {
		brokers := e.brokerIndices()
		for i, r := range e.volumeUsageRows() {
			n := &e.Nodes[brokers[i]]
			used := r.values
			if size := float64(e.Spec.Clusters[n.ClusterIndex].Brokers[n.ID-1].Hardware.Disk); size > 0 {
				r.values = DerivedSeries(func(k int) float64 { return compute(size, used.At(k)) }, used)
				all = append(all, r)
			}
		}
		return all
	}
}

func (e *Exposition) containerLastSeenRows() (all []metricRow) {
	now := ComputedSeries(func(k int) float64 { return math.Floor((RunStartUnixTime + e.At(k)).Seconds()) })
	for i := range e.Nodes {
		all = append(all, e.newNodeMetricRow(i, now, "kafka", e.podName(i)))
	}
	return all
}

func (e *Exposition) activeControllerRows() (all []metricRow) {
	for i := range e.Nodes {
		if e.Nodes[i].IsController {
			all = append(all, e.newNodeMetricRow(i, e.Nodes[i].ActiveControllerSeries))
		}
	}
	return all
}

// A clusterWideSeriesFunc returns the time series of a cluster-wide count, such as the number of
// fenced brokers.
type clusterWideSeriesFunc = func(e *Exposition, cluster int) TimeSeries

func sumOverPartitions(seriesOf func(*Partition) TimeSeries) clusterWideSeriesFunc {
	return func(e *Exposition, cluster int) TimeSeries {
		var seriesList []TimeSeries
		for i := range e.allPartitions {
			if p := &e.allPartitions[i]; e.clusterOf(p) == cluster {
				seriesList = append(seriesList, seriesOf(p))
			}
		}
		return sumSeries(seriesList, e.ScrapeCount)
	}
}

func countBrokersByFenced(fencedValue float64) clusterWideSeriesFunc {
	return func(e *Exposition, cluster int) TimeSeries {
		return e.sumOverBrokers(cluster, func(n *Node) TimeSeries {
			return compareSeries(n.FencedSeries, ConstantSeries(fencedValue), equal)
		})
	}
}

func perControllerMetricRows(count clusterWideSeriesFunc) metricRowsFunc {
	return func(e *Exposition) (all []metricRow) {
		for i := range e.Nodes {
			if n := &e.Nodes[i]; n.IsController {
				all = append(all, e.newNodeMetricRow(i, count(e, n.ClusterIndex)))
			}
		}
		return all
	}
}

func perClusterMetricRows(count clusterWideSeriesFunc) metricRowsFunc {
	return func(e *Exposition) (all []metricRow) {
		for c := range e.Spec.Clusters {
			all = append(all, e.cachedMetadataRow(c, count(e, c)))
		}
		return all
	}
}

func perPartitionMetricRows(seriesOf func(*Partition) TimeSeries) metricRowsFunc {
	return func(e *Exposition) (all []metricRow) {
		for i := range e.allPartitions {
			p := &e.allPartitions[i]
			all = append(all, e.cachedMetadataRow(e.clusterOf(p), seriesOf(p), e.partitionLabelValues(p)...))
		}
		return all
	}
}

func (e *Exposition) leaderIDRows() []metricRow {
	return perPartitionMetricRows(func(p *Partition) TimeSeries {
		return DerivedSeries(func(k int) float64 {
			if leader := p.Leader.At(k); leader >= 0 {
				return float64(e.Nodes[int(leader)].ID)
			}
			return math.NaN()
		}, p.Leader)
	})(e)
}

// An exporterOutageBehavior determines what an exporter reports for a metric while the broker that
// supplies the metric does not respond.
type exporterOutageBehavior func(l, responds TimeSeries) TimeSeries

func hideValuesDuringOutage(l, responds TimeSeries) TimeSeries { return l.maskedBy(responds) }
func keepValuesDuringOutage(l, _ TimeSeries) TimeSeries        { return l }

func highWatermarkRows(policy exporterOutageBehavior) metricRowsFunc {
	return func(e *Exposition) (all []metricRow) {
		for i := range e.Partitions {
			p := &e.Partitions[i]
			all = append(all, metricRow{
				nodeIndex:    externalExporterIndex,
				clusterIndex: e.clusterOf(p),
				labelValues:  e.partitionLabelValues(p),
				values:       policy(e.highWatermarks[i], e.leaderResponsivenessByPartition[i]),
			})
		}
		return all
	}
}

// groupPartitionMetricRows returns one time series for each consumer group and each partition that the
// group consumes.
func (e *Exposition) groupPartitionMetricRows(
	seriesOf func(g *Group, partition int, committed TimeSeries) TimeSeries,
) (all []metricRow) {
	for g := range e.Groups {
		for _, r := range e.Groups[g].Offsets {
			p := &e.Partitions[r.PartitionIndex]
			all = append(all, metricRow{
				nodeIndex:    externalExporterIndex,
				clusterIndex: e.clusterOf(p),
				labelValues:  append([]string{e.Spec.Groups[g].Name}, e.partitionLabelValues(p)...),
				values:       seriesOf(&e.Groups[g], r.PartitionIndex, r.CommittedOffset),
			})
		}
	}
	return all
}

func committedOffsetRows(policy exporterOutageBehavior) metricRowsFunc {
	return func(e *Exposition) []metricRow {
		return e.groupPartitionMetricRows(func(g *Group, p int, committed TimeSeries) TimeSeries {
			return policy(e.extendCounterBeforeRun(committed, e.Partitions[p].HighWatermark), g.CoordinatorUpSeries)
		})
	}
}

func consumerLagRows(policy exporterOutageBehavior) metricRowsFunc {
	return func(e *Exposition) []metricRow {
		baseline := e.baselineScrapeIndex()
		return e.groupPartitionMetricRows(func(g *Group, p int, committed TimeSeries) TimeSeries {
			end := e.Partitions[p].HighWatermark
			lag := ComputedSeries(func(k int) float64 {
				if k <= 0 && hasValue(end.At(0)) {
					k = baseline
				}
				return max(0, end.At(k)-committed.At(k))
			})
			return policy(policy(lag, e.leaderResponsivenessByPartition[p]), g.CoordinatorUpSeries)
		})
	}
}

// sumByTopic sums per-partition time series over each topic. The partition number must be their
// last label.
func sumByTopic(source metricRowsFunc) metricRowsFunc {
	return func(e *Exposition) []metricRow {
		all := source(e)
		if len(all) == 0 {
			return nil
		}
		return e.sumByLabelPrefix(all, len(all[0].labelValues)-1)
	}
}

func sumByGroup(source metricRowsFunc) metricRowsFunc {
	return func(e *Exposition) []metricRow { return e.sumByLabelPrefix(source(e), 1) }
}

func (e *Exposition) ackedRecordMetricRows() (all []metricRow) {
	for i, acked := range e.AckedRecordsByProducer {
		p := &e.Spec.Producers[i]
		all = append(all, metricRow{
			nodeIndex:    externalExporterIndex,
			clusterIndex: e.Spec.Topics[p.Topic].Cluster,
			labelValues:  []string{p.Name},
			values:       e.extendCounterBeforeRun(acked, acked),
		})
	}
	return all
}
