package scrape

import (
	"math"
	"slices"
	"strconv"

	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// A rowsFunc builds the rows of a Family.
type rowsFunc = func(*Exposition) []row

func hasValue(v float64) bool { return !math.IsNaN(v) }

// The following functions each return one property of a partition as a Line.

func isrSize(p *Partition) Line          { return p.ISRSize }
func assignedReplicas(p *Partition) Line { return p.ReplicaCount }
func underReplicated(p *Partition) Line  { return compareLines(p.ISRSize, p.ReplicaCount, less) }
func underMinISR(p *Partition) Line      { return compareLines(p.ISRSize, p.MinISR, less) }
func atMinISR(p *Partition) Line         { return compareLines(p.ISRSize, p.MinISR, equal) }
func offline(p *Partition) Line          { return compareLines(p.Leader, Constant(NoLeader), equal) }

func ledByPreferred(p *Partition) Line { return compareLines(p.Leader, p.PreferredLeader, equal) }

func notLedByPreferred(p *Partition) Line { return compareLines(ledByPreferred(p), Constant(0), equal) }

// listedReplicas returns the number of replicas in a partition's metadata, which includes those
// that a reassignment is adding (KRaftMetadataCache). The brokers' own metrics exclude them
// (Partition.isUnderReplicated).
func listedReplicas(p *Partition) Line {
	return Derived(func(k int) float64 { return p.ReplicaCount.At(k) + p.AddingReplicas.At(k) }, p.ReplicaCount, p.AddingReplicas)
}

// fewerInSyncThanListed is kafka_exporter's definition of under-replication.
func fewerInSyncThanListed(p *Partition) Line {
	return compareLines(p.ISRSize, listedReplicas(p), less)
}

func (e *Exposition) topicSizeRows() []row {
	all := e.logSizeRows()
	for i := range all {
		all[i].node = exporterNode
	}
	return e.sumByLabelPrefix(all, 1)
}

func less(a, b float64) bool  { return a < b }
func equal(a, b float64) bool { return a == b }

func compareLines(a, b Line, holds func(a, b float64) bool) Line {
	return Derived(func(k int) float64 {
		if !hasValue(a.At(k)) {
			return math.NaN()
		}
		return BoolToFloat(holds(a.At(k), b.At(k)))
	}, a, b)
}

func (e *Exposition) upRows() (all []row) {
	for i := range e.Nodes {
		all = append(all, row{node: i, cluster: e.Nodes[i].Cluster, line: e.Nodes[i].Up, job: scenario.JobKafka})
	}
	for c := range e.Spec.Clusters {
		all = append(all, row{node: exporterNode, cluster: c, line: e.exporters[c].up, job: scenario.JobExporter})
		for _, job := range []string{scenario.JobBurrow, scenario.JobMinion} {
			all = append(all, row{node: exporterNode, cluster: c, line: Constant(1), job: job})
		}
	}
	return all
}

func perBrokerRows(lineOf func(*Node) Line) rowsFunc {
	return func(e *Exposition) (all []row) {
		for _, b := range e.brokerIndices() {
			all = append(all, e.nodeRow(b, lineOf(&e.Nodes[b])))
		}
		return all
	}
}

// meanHandlersIdle returns the MeanRate of RequestHandlerAvgIdlePercent: the idle fraction since
// the broker's process started. A broker that has not restarted during the run is assumed to have
// been running for HistoryLength.
func (e *Exposition) meanHandlersIdle(n *Node) Line {
	var means []float64
	return Continuous(func(k int) float64 {
		if means == nil {
			scrapes := float64(HistoryLength / e.Step)
			total := scrapes * n.HandlersIdle.At(e.baselineScrape())
			for i := range e.Count {
				if n.Incarnation.At(i) != n.Incarnation.At(i-1) {
					total, scrapes = 0, 0
				}
				if n.Up.At(i) == 1 {
					total, scrapes = total+n.HandlersIdle.At(i), scrapes+1
				}
				means = append(means, total/scrapes)
			}
		}
		return means[min(max(k, 0), e.Count-1)]
	})
}

func (e *Exposition) handlersIdleRows() []row { return perBrokerRows(e.meanHandlersIdle)(e) }

// onlyAtLeader returns a line that equals l while the given broker leads the partition, and is 0
// while it does not.
func onlyAtLeader(p *Partition, broker int, l Line) Line {
	return Derived(func(k int) float64 {
		if leader := p.Leader.At(k); hasValue(leader) && leader != float64(broker) {
			return 0
		}
		return l.At(k)
	}, p.Leader, l)
}

// sumReplicasByBroker returns one row per broker with the sum of lineOf over the broker's replicas.
func (e *Exposition) sumReplicasByBroker(lineOf func(*Partition, *ReplicaLog) Line) (all []row) {
	lines := make([][]Line, len(e.Nodes))
	for i := range e.allPartitions {
		p := &e.allPartitions[i]
		for c := range p.ReplicaLogs {
			lines[p.ReplicaLogs[c].Node] = append(lines[p.ReplicaLogs[c].Node], lineOf(p, &p.ReplicaLogs[c]))
		}
	}
	for _, b := range e.brokerIndices() {
		all = append(all, e.nodeRow(b, sumLines(lines[b], e.Count)))
	}
	return all
}

func leaderSumRows(lineOf func(*Partition) Line) rowsFunc {
	return func(e *Exposition) []row {
		return e.sumReplicasByBroker(func(p *Partition, c *ReplicaLog) Line { return onlyAtLeader(p, c.Node, lineOf(p)) })
	}
}

func replicaSumRows(lineOf func(*ReplicaLog) Line) rowsFunc {
	return func(e *Exposition) []row {
		return e.sumReplicasByBroker(func(_ *Partition, c *ReplicaLog) Line { return lineOf(c) })
	}
}

// increaseWhileLeader returns the part of a partition's counter that accrued while the given broker
// was its leader.
func increaseWhileLeader(p *Partition, broker int, count Line) Line {
	leaderChanges := p.Leader.changePoints
	if len(leaderChanges) == 1 {
		if p.Leader.At(0) == float64(broker) {
			return count
		}
		return Constant(0)
	}
	return Derived(func(k int) float64 {
		total, before := 0.0, 0.0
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

func leaderCounterRows(count func(*Partition) Line) rowsFunc {
	return func(e *Exposition) []row {
		return e.sumReplicasByBroker(func(p *Partition, c *ReplicaLog) Line { return increaseWhileLeader(p, c.Node, count(p)) })
	}
}

// appendedByLeader returns, for each broker and topic, one line per partition with the records that
// the broker appended as its leader.
func (e *Exposition) appendedByLeader() map[[2]int][]Line {
	lines := map[[2]int][]Line{} // keyed by broker and topic
	for i := range e.Partitions {
		p := &e.Partitions[i]
		appended := e.withHistory(p.Appended, p.Appended)
		for _, c := range p.ReplicaLogs {
			if slices.Contains(p.Leader.values, float64(c.Node)) {
				at := [2]int{c.Node, p.Topic}
				lines[at] = append(lines[at], increaseWhileLeader(p, c.Node, appended))
			}
		}
	}
	return lines
}

// brokerIngressRows counts the records, or their bytes, that each broker appended as a leader, per
// topic and in total.
func brokerIngressRows(inBytes bool) rowsFunc {
	return func(e *Exposition) (all []row) {
		lines := e.appendedByLeader()
		for _, b := range e.brokerIndices() {
			var topics []Line
			for t := range e.Spec.Topics {
				led, scale := lines[[2]int{b, t}], 1.0
				if len(led) == 0 {
					continue
				}
				if inBytes {
					scale = MeanRecordBytes(e.Spec, t)
				}
				records := sumLines(led, e.Count)
				line := Derived(func(k int) float64 { return math.Floor(scale * records.At(k)) }, records)
				topics, all = append(topics, line), append(all, e.nodeRow(b, line, e.Spec.Topics[t].Name))
			}
			all = append(all, e.nodeRow(b, sumLines(topics, e.Count)))
		}
		return all
	}
}

// MeanRecordBytes returns the mean size of a topic's records in its log. If nothing writes to the
// topic, it returns the mean over all producers.
func MeanRecordBytes(spec *scenario.Spec, topic int) float64 {
	inflows := spec.Inflows(topic)
	if len(inflows) == 0 {
		for i := range spec.Producers {
			p := &spec.Producers[i]
			inflows = append(inflows, scenario.Inflow{Producer: p, Share: 1, RecordSize: float64(p.RecordSize.Mean) * p.Config.CompressionRatio})
		}
	}
	var bytes, records float64
	for _, in := range inflows {
		rate := max(float64(in.Producer.Rate.Peak)*in.Share, 1)
		bytes, records = bytes+rate*in.RecordSize, records+rate
	}
	return bytes / max(records, 1)
}

// replicaRows returns one row per replica, exposed by the broker that hosts the replica.
func (e *Exposition) replicaRows(partitions []Partition, lineOf func(*Partition, *ReplicaLog) Line) (all []row) {
	for i := range partitions {
		p := &partitions[i]
		for c := range p.ReplicaLogs {
			all = append(all, e.nodeRow(p.ReplicaLogs[c].Node, lineOf(p, &p.ReplicaLogs[c]), e.partitionLabelValues(p)...))
		}
	}
	return all
}

func perReplicaRows(lineOf func(*Partition) Line) rowsFunc {
	return func(e *Exposition) []row {
		return e.replicaRows(e.allPartitions, func(p *Partition, c *ReplicaLog) Line { return onlyAtLeader(p, c.Node, lineOf(p)) })
	}
}

func (e *Exposition) logSizeRows() []row {
	return e.replicaRows(e.Partitions, func(_ *Partition, c *ReplicaLog) Line { return c.Bytes })
}

// diskUsageRows returns the bytes stored on each broker, as reported by an external exporter that
// identifies the broker by the given label value.
func (e *Exposition) diskUsageRows(label func(broker int) string) []row {
	all := e.sumReplicasByBroker(func(_ *Partition, c *ReplicaLog) Line { return c.Bytes })
	for i := range all {
		all[i].labelValues, all[i].node = []string{label(all[i].node)}, exporterNode
	}
	return all
}

func (e *Exposition) logDirRows() []row {
	return e.diskUsageRows(func(b int) string { return strconv.Itoa(e.Nodes[b].ID) })
}

func (e *Exposition) volumeUsageRows() []row {
	return e.diskUsageRows(e.volumeClaimName)
}

// sizedVolumeRows returns a value computed from the capacity and the used bytes of each broker's
// volume. It skips brokers whose disk size the scenario does not specify.
func sizedVolumeRows(compute func(size, used float64) float64) rowsFunc {
	return func(e *Exposition) (all []row) {
		brokers := e.brokerIndices()
		for i, r := range e.volumeUsageRows() {
			n, used := &e.Nodes[brokers[i]], r.line
			if size := float64(e.Spec.Clusters[n.Cluster].Brokers[n.ID-1].Hardware.Disk); size > 0 {
				r.line = Derived(func(k int) float64 { return compute(size, used.At(k)) }, used)
				all = append(all, r)
			}
		}
		return all
	}
}

func (e *Exposition) lastSeenRows() (all []row) {
	now := Continuous(func(k int) float64 { return math.Floor((Epoch + e.At(k)).Seconds()) })
	for i := range e.Nodes {
		all = append(all, e.nodeRow(i, now, "kafka", e.podName(i)))
	}
	return all
}

func (e *Exposition) activeControllerRows() (all []row) {
	for i := range e.Nodes {
		if e.Nodes[i].IsController {
			all = append(all, e.nodeRow(i, e.Nodes[i].ActiveController))
		}
	}
	return all
}

// A clusterCountFunc returns a cluster-wide count, such as the number of fenced brokers.
type clusterCountFunc = func(e *Exposition, cluster int) Line

func sumOverPartitions(lineOf func(*Partition) Line) clusterCountFunc {
	return func(e *Exposition, cluster int) Line {
		var lines []Line
		for i := range e.allPartitions {
			if p := &e.allPartitions[i]; e.clusterOf(p) == cluster {
				lines = append(lines, lineOf(p))
			}
		}
		return sumLines(lines, e.Count)
	}
}

func countBrokersByFenced(fencedValue float64) clusterCountFunc {
	return func(e *Exposition, cluster int) Line {
		return e.sumOverBrokers(cluster, func(n *Node) Line { return compareLines(n.Fenced, Constant(fencedValue), equal) })
	}
}

func perControllerRows(count clusterCountFunc) rowsFunc {
	return func(e *Exposition) (all []row) {
		for i := range e.Nodes {
			if n := &e.Nodes[i]; n.IsController {
				all = append(all, e.nodeRow(i, count(e, n.Cluster)))
			}
		}
		return all
	}
}

func perClusterRows(count clusterCountFunc) rowsFunc {
	return func(e *Exposition) (all []row) {
		for c := range e.Spec.Clusters {
			all = append(all, e.cachedMetadataRow(c, count(e, c)))
		}
		return all
	}
}

func perPartitionRows(lineOf func(*Partition) Line) rowsFunc {
	return func(e *Exposition) (all []row) {
		for i := range e.allPartitions {
			p := &e.allPartitions[i]
			all = append(all, e.cachedMetadataRow(e.clusterOf(p), lineOf(p), e.partitionLabelValues(p)...))
		}
		return all
	}
}

func (e *Exposition) leaderIDRows() []row {
	return perPartitionRows(func(p *Partition) Line {
		return Derived(func(k int) float64 {
			if leader := p.Leader.At(k); leader >= 0 {
				return float64(e.Nodes[int(leader)].ID)
			}
			return math.NaN()
		}, p.Leader)
	})(e)
}

// An outagePolicy determines what an exporter reports for a value while the broker that supplies
// the value does not respond.
type outagePolicy func(l, responds Line) Line

func hideDuringOutage(l, responds Line) Line { return l.maskedBy(responds) }
func keepDuringOutage(l, _ Line) Line        { return l }

func highWatermarkRows(policy outagePolicy) rowsFunc {
	return func(e *Exposition) (all []row) {
		for i := range e.Partitions {
			p := &e.Partitions[i]
			all = append(all, row{node: exporterNode, cluster: e.clusterOf(p), labelValues: e.partitionLabelValues(p), line: policy(e.highWatermarks[i], e.leaderResponds[i])})
		}
		return all
	}
}

// groupPartitionRows returns one row for each partition that each consumer group reads.
func (e *Exposition) groupPartitionRows(lineOf func(g *Group, partition int, committed Line) Line) (all []row) {
	for g := range e.Groups {
		for _, r := range e.Groups[g].Offsets {
			p := &e.Partitions[r.Partition]
			all = append(all, row{
				node: exporterNode, cluster: e.clusterOf(p), labelValues: append([]string{e.Spec.Groups[g].Name}, e.partitionLabelValues(p)...),
				line: lineOf(&e.Groups[g], r.Partition, r.Committed),
			})
		}
	}
	return all
}

func committedOffsetRows(policy outagePolicy) rowsFunc {
	return func(e *Exposition) []row {
		return e.groupPartitionRows(func(g *Group, p int, committed Line) Line {
			return policy(e.withHistory(committed, e.Partitions[p].HighWatermark), g.CoordinatorUp)
		})
	}
}

func lagRows(policy outagePolicy) rowsFunc {
	return func(e *Exposition) []row {
		baseline := e.baselineScrape()
		return e.groupPartitionRows(func(g *Group, p int, committed Line) Line {
			end := e.Partitions[p].HighWatermark
			lag := Continuous(func(k int) float64 {
				if k <= 0 && hasValue(end.At(0)) {
					k = baseline
				}
				return max(0, end.At(k)-committed.At(k))
			})
			return policy(policy(lag, e.leaderResponds[p]), g.CoordinatorUp)
		})
	}
}

// sumByTopic sums per-partition rows over each topic. The partition number must be their last
// label.
func sumByTopic(source rowsFunc) rowsFunc {
	return func(e *Exposition) []row {
		all := source(e)
		if len(all) == 0 {
			return nil
		}
		return e.sumByLabelPrefix(all, len(all[0].labelValues)-1)
	}
}

func sumByGroup(source rowsFunc) rowsFunc {
	return func(e *Exposition) []row { return e.sumByLabelPrefix(source(e), 1) }
}

func (e *Exposition) ackedRecordRows() (all []row) {
	for i, acked := range e.AckedRecords {
		p := &e.Spec.Producers[i]
		all = append(all, row{node: exporterNode, cluster: e.Spec.Topics[p.Topic].Cluster, labelValues: []string{p.Name}, line: e.withHistory(acked, acked)})
	}
	return all
}
