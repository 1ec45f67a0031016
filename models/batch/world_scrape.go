package batch

import (
	"context"
	"math"
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/host"
	"github.com/kafkasim/kafkasim/models/kafka"
	"github.com/kafkasim/kafkasim/models/kafka/controller"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/models/result/scrape"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
)

// RunWithScrapes runs the given replication as Run does, and also returns the metrics that
// Prometheus would have scraped from it.
func (r *Runner) RunWithScrapes(ctx context.Context, number int) (result.Replication, *scrape.Run, error) {
	s := &scraper{}
	r.scraper = s
	defer func() { r.scraper = nil }()
	out, err := r.Run(ctx, number)
	return out, &s.run, err
}

// A scraper records the state of the world at each Prometheus scrape. A nil scraper does nothing.
// It never draws random numbers, schedules events or changes the world.
type scraper struct {
	run              scrape.Run
	nextScrape       int
	changes          partitionMeter     // counts elections and ISR changes per partition
	ackedRecords     []int64            // acknowledged records, indexed by producer
	threads          []host.ThreadUsage // each broker's thread usage at the previous scrape
	appendedRecords  []int64            // records that leaders have appended, by partition
	clientPartitions []clientPartition
}

// A clientPartition is a network fault that separates nodes from all clients, and therefore from
// the metrics exporters.
type clientPartition struct {
	fault int32
	nodes []nodeID
}

// begin sets up the time series for a world that has not started yet.
func (s *scraper) begin(w *world) {
	if s == nil {
		return
	}
	given := *w.topology.originalSpec
	given.Faults = w.topology.spec.Faults
	s.run = scrape.Run{Spec: &given, Clock: scrape.NewClock(&given, w.seed), AckedRecords: make([]scrape.Line, len(given.Producers)), Groups: make([]scrape.Group, len(given.Groups))}
	s.changes.partitions = make([]partitionCounts, len(w.topology.partitions))
	s.appendedRecords = make([]int64, len(w.topology.partitions))
	scrape.AddInternalTopics(&s.run, w.seed, controller.PlaceReplicas)
	s.ackedRecords, s.threads = make([]int64, len(w.topology.spec.Producers)), make([]host.ThreadUsage, w.topology.brokerCount)
	for n := range w.topology.serverCount {
		node := scrape.Node{ID: n + 1, IsBroker: n < w.topology.brokerCount, IsController: slices.Contains(w.topology.voters, n)}
		if !node.IsBroker {
			node.ID = 101 + n - w.topology.brokerCount
		}
		s.run.Nodes = append(s.run.Nodes, node)
	}
	for _, p := range w.topology.partitions {
		if p.topic < len(given.Topics) { // internal and retry topics come last
			s.run.Partitions = append(s.run.Partitions, scrape.Partition{Topic: p.topic, Number: p.number})
		}
	}
	for g := range s.run.Groups {
		for _, read := range w.topology.groups[g].partitions[:w.topology.groups[g].sourcePartitions] {
			s.run.Groups[g].Offsets = append(s.run.Groups[g].Offsets, scrape.GroupOffset{Partition: int(read.partition)})
		}
	}
}

// onPartitionChange counts the elections and ISR changes in a committed partition record.
func (s *scraper) onPartitionChange(now sim.Time, change *kafka.Change, before *kafka.PartitionState) {
	if s != nil {
		s.changes.onPartitionChange(now, change, before)
	}
}

// onAcked counts records that were acknowledged to a producer.
func (s *scraper) onAcked(producer int, records int32) {
	if s != nil {
		s.ackedRecords[producer] += int64(records)
	}
}

// onAppended counts records that a partition's leader has appended.
func (s *scraper) onAppended(p kafka.PartitionID, records int32) {
	if s != nil {
		s.appendedRecords[p] += int64(records)
	}
}

// onNetworkPartition records a network fault that blocks all traffic between its two sides.
func (s *scraper) onNetworkPartition(fault int32, sides [2]linkSide) {
	for i := range sides {
		if s != nil && sides[1-i].allClients {
			s.clientPartitions = append(s.clientPartitions, clientPartition{fault, sides[i].nodes})
		}
	}
}

// trackStalls records when brokers stop responding to clients. It runs at every tick, because a
// stall may begin and end between two scrapes.
func (s *scraper) trackStalls(w *world, at time.Duration) {
	s.clientPartitions = slices.DeleteFunc(s.clientPartitions, func(c clientPartition) bool { return len(w.injector.faults.active[c.fault].links) == 0 })
	for b := range nodeID(w.topology.brokerCount) {
		process, node, fenced := &w.net.processes[b], &s.run.Nodes[b], w.cluster.controlPlane.brokers[b].fenced
		stalled := process.paused || !process.hostUp || slices.ContainsFunc(s.clientPartitions, func(c clientPartition) bool { return slices.Contains(c.nodes, b) })
		if n := len(node.Stalls); n == 0 || node.Stalls[n-1].To != scenario.Forever {
			if stalled && !fenced { // clients do not connect to a broker that is already fenced
				node.Stalls = append(node.Stalls, scrape.Stall{From: at, To: scenario.Forever, FencedAt: scenario.Forever})
			}
			continue
		}
		switch open := &node.Stalls[len(node.Stalls)-1]; {
		case !stalled, !fenced && open.FencedAt != scenario.Forever: // a broker that is unfenced again starts a new stall
			open.To = at
		case fenced:
			open.FencedAt = min(open.FencedAt, at)
		}
	}
}

// tick tracks broker stalls and takes a scrape if one is due.
func (s *scraper) tick(w *world, now sim.Time) {
	if s == nil {
		return
	}
	if at := sinceStart(now); at >= 0 {
		s.trackStalls(w, at)
	}
	if s.nextScrape >= s.run.Count {
		return
	}
	due := s.run.At(s.nextScrape)
	if s.nextScrape == 0 {
		due = -sampleInterval
	}
	if sinceStart(now) < due {
		return
	}
	for n := range s.run.Nodes {
		s.scrapeNode(w, now, nodeID(n))
	}
	for p := range s.run.Partitions {
		s.scrapePartition(w, kafka.PartitionID(p))
	}
	for g := range s.run.Groups {
		s.scrapeGroup(w, now, g)
	}
	for i := range s.run.AckedRecords {
		s.run.AckedRecords[i].Add(s.nextScrape, float64(s.ackedRecords[i]))
	}
	s.nextScrape++
}

func (s *scraper) scrapeNode(w *world, now sim.Time, n nodeID) {
	k, node := s.nextScrape, &s.run.Nodes[n]
	node.Up.Add(k, scrape.BoolToFloat(w.cluster.isResponsive(n)))
	node.ActiveController.Add(k, scrape.BoolToFloat(w.cluster.controlPlane.active == n))
	if !node.IsBroker {
		return
	}
	node.Fenced.Add(k, scrape.BoolToFloat(w.cluster.controlPlane.brokers[n].fenced))
	node.Incarnation.Add(k, float64(w.net.incarnationOf(n)))
	node.State.Add(k, [...]float64{brokerStarting: scrape.BrokerStarting, brokerRunning: scrape.BrokerRunning, brokerStopping: scrape.BrokerStopping}[w.net.brokers[n].state])
	threads, before, config := w.net.machines.host.ThreadUsage(now, int(n)), s.threads[n], &w.topology.cluster.Config
	node.HandlersIdle.Add(k, threads.IO.IdleFraction(before.IO, now.Sub(before.At), config.IOThreads))
	node.NetworkIdle.Add(k, threads.Network.IdleFraction(before.Network, now.Sub(before.At), config.NetworkThreads))
	// Estimate the queue length as the waiting work divided by the cost of an empty request.
	requestCost := max(w.net.machines.host.RequestCost(int(n), 0), time.Microsecond)
	node.RequestQueueSize.Add(k, min(scrape.MaxQueuedRequests, float64(threads.IO.QueuedTime/requestCost)))
	s.threads[n] = threads
}

func (s *scraper) scrapePartition(w *world, id kafka.PartitionID) {
	k, p, image, counts := s.nextScrape, &s.run.Partitions[id], &w.cluster.controlPlane.image[id], &s.changes.partitions[id]
	add := func(l *scrape.Line, v float64) {
		if w.isNotYetAdded(id) {
			v = math.NaN()
		}
		l.Add(k, v)
	}
	leader, end := float64(scrape.NoLeader), p.HighWatermark.At(k)
	if rep, hasLeader := w.cluster.leaderOf(id); hasLeader {
		if leader = float64(rep.broker); w.cluster.isResponsive(rep.broker) { // an unresponsive leader keeps its last scraped end offset
			end = float64(rep.hw)
		}
	}
	if math.IsNaN(end) {
		end = 0
	}
	add(&p.Leader, leader)
	add(&p.HighWatermark, end)
	add(&p.Appended, float64(s.appendedRecords[id]))
	first, replicas := kafka.ReplicaIndex(0), len(w.cluster.assignments[id])-image.Absent.Len()-image.Adding.Len() // the replica count that Kafka uses for under-replication
	for image.Absent.Has(first) {
		first++
	}
	add(&p.PreferredLeader, float64(w.cluster.assignments[id][first]-1))
	add(&p.ReplicaCount, float64(replicas))
	add(&p.AddingReplicas, float64(image.Adding.Len()))
	add(&p.ISRSize, float64(image.ISR.Len()))
	add(&p.MinISR, float64(scenario.EffectiveMinISR(w.cluster.controlPlane.minISR[p.Topic], replicas)))
	add(&p.ISRShrinks, float64(counts.isrShrinks))
	add(&p.ISRExpands, float64(counts.isrExpands))
	add(&p.UncleanElections, float64(counts.uncleanElections))
	for i, broker := range w.cluster.assignments[id] {
		if k == 0 {
			p.ReplicaLogs = append(p.ReplicaLogs, scrape.ReplicaLog{Node: int(broker) - 1})
		}
		bytes := float64(w.cluster.replicas[w.topology.partitions[id].firstReplica+i].log.bytes)
		if image.Absent.Has(kafka.ReplicaIndex(i)) {
			bytes = math.NaN()
		}
		add(&p.ReplicaLogs[i].Bytes, bytes)
	}
}

func (s *scraper) scrapeGroup(w *world, now sim.Time, g int) {
	k, group, state := s.nextScrape, &s.run.Groups[g], &w.cluster.consumers.groups[g]
	_, lagTime := w.cluster.currentLag(now, g)
	group.LagSeconds.Add(k, lagTime.Seconds())
	group.CoordinatorUp.Add(k, scrape.BoolToFloat(state.coordinator >= 0 && w.cluster.isResponsive(state.coordinator)))
	group.Members.Add(k, float64(state.stateMachine.MemberCount()))
	for flat := range group.Offsets {
		committed := float64(max(state.committedOffsets[flat], 0))
		if w.isNotYetAdded(kafka.PartitionID(group.Offsets[flat].Partition)) {
			committed = math.NaN()
		}
		group.Offsets[flat].Committed.Add(k, committed)
	}
}
