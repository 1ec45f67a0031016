package scrape

import (
	"math"
	"slices"
	"strconv"

	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// rows makes those of a family.
type rows = func(*Exposition) []row

func exists(v float64) bool { return !math.IsNaN(v) }

// What is asked of a partition.

func inSync(p *Partition) Line          { return p.InSync }
func assigned(p *Partition) Line        { return p.Replicas }
func underReplicated(p *Partition) Line { return compared(p.InSync, p.Replicas, less) }
func underMinISR(p *Partition) Line     { return compared(p.InSync, p.MinISR, less) }
func atMinISR(p *Partition) Line        { return compared(p.InSync, p.MinISR, equal) }
func offline(p *Partition) Line         { return compared(p.Leader, Flat(NoLeader), equal) }
func preferred(p *Partition) Line       { return compared(p.Leader, p.Preferred, equal) }
func displaced(p *Partition) Line       { return compared(preferred(p), Flat(0), equal) }

// listed is the number of replicas in a partition's metadata, which includes those that a
// reassignment adds (KRaftMetadataCache). Brokers exclude them (Partition.isUnderReplicated).
func listed(p *Partition) Line {
	return Derived(func(k int) float64 { return p.Replicas.At(k) + p.Adding.At(k) }, p.Replicas, p.Adding)
}

// fewerInSyncThanListed is kafka_exporter's definition of under-replication.
func fewerInSyncThanListed(p *Partition) Line { return compared(p.InSync, listed(p), less) }

func (e *Exposition) stored() []row {
	all := e.logSizes()
	for i := range all {
		all[i].node = exporter
	}
	return e.summed(all, 1)
}

func less(a, b float64) bool  { return a < b }
func equal(a, b float64) bool { return a == b }

func compared(a, b Line, holds func(a, b float64) bool) Line {
	return Derived(func(k int) float64 {
		if !exists(a.At(k)) {
			return math.NaN()
		}
		return Flag(holds(a.At(k), b.At(k)))
	}, a, b)
}

func (e *Exposition) up() (all []row) {
	for i := range e.Nodes {
		all = append(all, row{node: i, cluster: e.Nodes[i].Cluster, line: e.Nodes[i].Up, job: scenario.JobKafka})
	}
	for c := range e.Spec.Clusters {
		all = append(all, row{node: exporter, cluster: c, line: e.exporters[c].up, job: scenario.JobExporter})
		for _, job := range []string{scenario.JobBurrow, scenario.JobMinion} {
			all = append(all, row{node: exporter, cluster: c, line: Flat(1), job: job})
		}
	}
	return all
}

func ofBrokers(of func(*Node) Line) rows {
	return func(e *Exposition) (all []row) {
		for _, b := range e.brokers() {
			all = append(all, e.ofNode(b, of(&e.Nodes[b])))
		}
		return all
	}
}

// meanHandlersIdle is the MeanRate of RequestHandlerAvgIdlePercent: the idle fraction since the
// broker's process started. A broker that has not restarted in the run has been running for Past.
func (e *Exposition) meanHandlersIdle(n *Node) Line {
	var means []float64
	return Flowing(func(k int) float64 {
		if means == nil {
			scrapes := float64(Past / e.Step)
			total := scrapes * n.HandlersIdle.At(e.calm())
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

func (e *Exposition) handlersIdle() []row { return ofBrokers(e.meanHandlersIdle)(e) }

// atLeader is something of a partition while a broker leads it, and 0 while another one does.
func atLeader(p *Partition, broker int, l Line) Line {
	return Derived(func(k int) float64 {
		if leader := p.Leader.At(k); exists(leader) && leader != float64(broker) {
			return 0
		}
		return l.At(k)
	}, p.Leader, l)
}

// byBroker adds up something of each replica, broker by broker.
func (e *Exposition) byBroker(of func(*Partition, *Copy) Line) (all []row) {
	lines := make([][]Line, len(e.Nodes))
	for i := range e.withInternal {
		p := &e.withInternal[i]
		for c := range p.Copies {
			lines[p.Copies[c].Node] = append(lines[p.Copies[c].Node], of(p, &p.Copies[c]))
		}
	}
	for _, b := range e.brokers() {
		all = append(all, e.ofNode(b, sum(lines[b], e.Count)))
	}
	return all
}

func ofLeaders(of func(*Partition) Line) rows {
	return func(e *Exposition) []row {
		return e.byBroker(func(p *Partition, c *Copy) Line { return atLeader(p, c.Node, of(p)) })
	}
}

func ofDisks(of func(*Copy) Line) rows {
	return func(e *Exposition) []row { return e.byBroker(func(_ *Partition, c *Copy) Line { return of(c) }) }
}

// whileLed is the part of a partition's count that was added while a broker led it.
func whileLed(p *Partition, broker int, count Line) Line {
	terms := p.Leader.from
	if len(terms) == 1 {
		if p.Leader.At(0) == float64(broker) {
			return count
		}
		return Flat(0)
	}
	return Derived(func(k int) float64 {
		total, before := 0.0, 0.0
		for i, from := range terms {
			until := k
			if i+1 < len(terms) {
				until = min(k, terms[i+1]-1)
			}
			if now := count.At(until); (i == 0 || from <= k) && exists(now) {
				total += Flag(p.Leader.values[i] == float64(broker)) * max(0, now-before)
				before = now
			}
		}
		return total
	}, p.Leader, count)
}

func countedByLeaders(count func(*Partition) Line) rows {
	return func(e *Exposition) []row {
		return e.byBroker(func(p *Partition, c *Copy) Line { return whileLed(p, c.Node, count(p)) })
	}
}

// appendedWhileLed returns, for each partition, the records that each broker appended as its leader.
func (e *Exposition) appendedWhileLed() map[[2]int][]Line {
	lines := map[[2]int][]Line{} // by broker and topic
	for i := range e.Partitions {
		p := &e.Partitions[i]
		appended := e.grown(p.Appended, p.Appended)
		for _, c := range p.Copies {
			if slices.Contains(p.Leader.values, float64(c.Node)) {
				at := [2]int{c.Node, p.Topic}
				lines[at] = append(lines[at], whileLed(p, c.Node, appended))
			}
		}
	}
	return lines
}

// takenIn counts what has come to each broker as a leader: records, or their bytes.
func takenIn(bytes bool) rows {
	return func(e *Exposition) (all []row) {
		lines := e.appendedWhileLed()
		for _, b := range e.brokers() {
			var topics []Line
			for t := range e.Spec.Topics {
				led, each := lines[[2]int{b, t}], 1.0
				if len(led) == 0 {
					continue
				}
				if bytes {
					each = RecordBytes(e.Spec, t)
				}
				records := sum(led, e.Count)
				line := Derived(func(k int) float64 { return math.Floor(each * records.At(k)) }, records)
				topics, all = append(topics, line), append(all, e.ofNode(b, line, e.Spec.Topics[t].Name))
			}
			all = append(all, e.ofNode(b, sum(topics, e.Count)))
		}
		return all
	}
}

// RecordBytes is the mean size of a topic's records in its log, or of all producers' records if the topic gets none.
func RecordBytes(spec *scenario.Spec, topic int) float64 {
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

// eachCopy has a row for each replica, at its broker.
func (e *Exposition) eachCopy(partitions []Partition, of func(*Partition, *Copy) Line) (all []row) {
	for i := range partitions {
		p := &partitions[i]
		for c := range p.Copies {
			all = append(all, e.ofNode(p.Copies[c].Node, of(p, &p.Copies[c]), e.place(p)...))
		}
	}
	return all
}

func ofCopies(of func(*Partition) Line) rows {
	return func(e *Exposition) []row {
		return e.eachCopy(e.withInternal, func(p *Partition, c *Copy) Line { return atLeader(p, c.Node, of(p)) })
	}
}

func (e *Exposition) logSizes() []row {
	return e.eachCopy(e.Partitions, func(_ *Partition, c *Copy) Line { return c.Bytes })
}

// disksAs are the bytes on each broker as somebody tells them who calls the broker by a label.
func (e *Exposition) disksAs(label func(broker int) string) []row {
	all := e.byBroker(func(_ *Partition, c *Copy) Line { return c.Bytes })
	for i := range all {
		all[i].values, all[i].node = []string{label(all[i].node)}, exporter
	}
	return all
}

func (e *Exposition) logDirs() []row {
	return e.disksAs(func(b int) string { return strconv.Itoa(e.Nodes[b].ID) })
}

func (e *Exposition) volumes() []row {
	return e.disksAs(e.claim)
}

// ofSized has what follows from the size of a volume and the bytes on it, for those whose size the scenario says.
func ofSized(of func(size, used float64) float64) rows {
	return func(e *Exposition) (all []row) {
		brokers := e.brokers()
		for i, r := range e.volumes() {
			n, used := &e.Nodes[brokers[i]], r.line
			if size := float64(e.Spec.Clusters[n.Cluster].Brokers[n.ID-1].Hardware.Disk); size > 0 {
				r.line = Derived(func(k int) float64 { return of(size, used.At(k)) }, used)
				all = append(all, r)
			}
		}
		return all
	}
}

func (e *Exposition) lastSeen() (all []row) {
	now := Flowing(func(k int) float64 { return math.Floor((Epoch + e.At(k)).Seconds()) })
	for i := range e.Nodes {
		all = append(all, e.ofNode(i, now, "kafka", e.pod(i)))
	}
	return all
}

func (e *Exposition) active() (all []row) {
	for i := range e.Nodes {
		if e.Nodes[i].Controller {
			all = append(all, e.ofNode(i, e.Nodes[i].Active))
		}
	}
	return all
}

// A census is a number of a cluster.
type census = func(e *Exposition, cluster int) Line

func inPartitions(of func(*Partition) Line) census {
	return func(e *Exposition, cluster int) Line {
		var lines []Line
		for i := range e.withInternal {
			if p := &e.withInternal[i]; e.clusterOf(p) == cluster {
				lines = append(lines, of(p))
			}
		}
		return sum(lines, e.Count)
	}
}

func fenced(is float64) census {
	return func(e *Exposition, cluster int) Line {
		return e.overBrokers(cluster, func(n *Node) Line { return compared(n.Fenced, Flat(is), equal) })
	}
}

func ofControllers(count census) rows {
	return func(e *Exposition) (all []row) {
		for i := range e.Nodes {
			if n := &e.Nodes[i]; n.Controller {
				all = append(all, e.ofNode(i, count(e, n.Cluster)))
			}
		}
		return all
	}
}

func ofClusters(count census) rows {
	return func(e *Exposition) (all []row) {
		for c := range e.Spec.Clusters {
			all = append(all, e.ofMetadata(c, count(e, c)))
		}
		return all
	}
}

func ofPartitions(of func(*Partition) Line) rows {
	return func(e *Exposition) (all []row) {
		for i := range e.withInternal {
			p := &e.withInternal[i]
			all = append(all, e.ofMetadata(e.clusterOf(p), of(p), e.place(p)...))
		}
		return all
	}
}

func (e *Exposition) leaders() []row {
	return ofPartitions(func(p *Partition) Line {
		return Derived(func(k int) float64 {
			if leader := p.Leader.At(k); leader >= 0 {
				return float64(e.Nodes[int(leader)].ID)
			}
			return math.NaN()
		}, p.Leader)
	})(e)
}

// A habit says what an exporter shows of something while the broker that knows it does not answer.
type habit func(l, answers Line) Line

func asks(l, answers Line) Line { return l.where(answers) }
func remembers(l, _ Line) Line  { return l }

func ends(shown habit) rows {
	return func(e *Exposition) (all []row) {
		for i := range e.Partitions {
			p := &e.Partitions[i]
			all = append(all, row{node: exporter, cluster: e.clusterOf(p), values: e.place(p), line: shown(e.ends[i], e.reached[i])})
		}
		return all
	}
}

// eachRead has a row for each partition that a group reads.
func (e *Exposition) eachRead(of func(g *Group, partition int, committed Line) Line) (all []row) {
	for g := range e.Groups {
		for _, r := range e.Groups[g].Reads {
			p := &e.Partitions[r.Partition]
			all = append(all, row{
				node: exporter, cluster: e.clusterOf(p), values: append([]string{e.Spec.Groups[g].Name}, e.place(p)...),
				line: of(&e.Groups[g], r.Partition, r.Committed),
			})
		}
	}
	return all
}

func offsets(shown habit) rows {
	return func(e *Exposition) []row {
		return e.eachRead(func(g *Group, p int, committed Line) Line {
			return shown(e.grown(committed, e.Partitions[p].End), g.Served)
		})
	}
}

func lags(shown habit) rows {
	return func(e *Exposition) []row {
		calm := e.calm()
		return e.eachRead(func(g *Group, p int, committed Line) Line {
			end := e.Partitions[p].End
			lag := Flowing(func(k int) float64 {
				if k <= 0 && exists(end.At(0)) {
					k = calm
				}
				return max(0, end.At(k)-committed.At(k))
			})
			return shown(shown(lag, e.reached[p]), g.Served)
		})
	}
}

// byTopic adds up rows of partitions, whose last label is their number.
func byTopic(of rows) rows {
	return func(e *Exposition) []row {
		all := of(e)
		if len(all) == 0 {
			return nil
		}
		return e.summed(all, len(all[0].values)-1)
	}
}

func byGroup(of rows) rows { return func(e *Exposition) []row { return e.summed(of(e), 1) } }

func (e *Exposition) sent() (all []row) {
	for i, sent := range e.Sent {
		p := &e.Spec.Producers[i]
		all = append(all, row{node: exporter, cluster: e.Spec.Topics[p.Topic].Cluster, values: []string{p.Name}, line: e.grown(sent, sent)})
	}
	return all
}
