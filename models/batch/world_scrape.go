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

// Scraped runs replication number as Run does, and tells what Prometheus would have scraped of it.
func (r *Runner) Scraped(ctx context.Context, number int) (result.Replication, *scrape.Run, error) {
	s := &scraper{}
	r.scraper = s
	defer func() { r.scraper = nil }()
	out, err := r.Run(ctx, number)
	return out, &s.run, err
}

// A scraper takes down how the world stands at each scrape. A nil one does nothing, and none draws, schedules or
// changes anything.
type scraper struct {
	run     scrape.Run
	next    int
	changes partitionMeter // which counts those of each partition
	sent    []int64        // by producer
	threads []host.Threads // by broker, at the last scrape
	appends []int64        // records that leaders have appended, by partition
	cuts    []clientCut
}

// A clientCut is a network fault that separates nodes from all clients, and so from the exporters.
type clientCut struct {
	fault int32
	nodes []nodeID
}

// begin lays out the lines of a world that has not begun.
func (s *scraper) begin(w *world) {
	if s == nil {
		return
	}
	given := *w.plan.given
	given.Faults = w.plan.spec.Faults
	s.run = scrape.Run{Spec: &given, Clock: scrape.NewClock(&given, w.seed), Sent: make([]scrape.Line, len(given.Producers)), Groups: make([]scrape.Group, len(given.Groups))}
	s.changes.partitions = make([]partitionCounts, len(w.plan.partitions))
	s.appends = make([]int64, len(w.plan.partitions))
	scrape.AddInternalTopics(&s.run, w.seed, controller.PlaceReplicas)
	s.sent, s.threads = make([]int64, len(w.plan.spec.Producers)), make([]host.Threads, w.plan.brokers)
	for n := range w.plan.servers {
		node := scrape.Node{ID: n + 1, Broker: n < w.plan.brokers, Controller: slices.Contains(w.plan.voters, n)}
		if !node.Broker {
			node.ID = 101 + n - w.plan.brokers
		}
		s.run.Nodes = append(s.run.Nodes, node)
	}
	for _, p := range w.plan.partitions {
		if p.topic < len(given.Topics) { // the others come last
			s.run.Partitions = append(s.run.Partitions, scrape.Partition{Topic: p.topic, Number: p.number})
		}
	}
	for g := range s.run.Groups {
		for _, read := range w.plan.groups[g].partitions[:w.plan.groups[g].given] {
			s.run.Groups[g].Reads = append(s.run.Groups[g].Reads, scrape.Read{Partition: int(read.partition)})
		}
	}
}

// changed takes a partition's committed registration.
func (s *scraper) changed(now sim.Time, change *kafka.Change, before *kafka.PartitionState) {
	if s != nil {
		s.changes.changed(now, change, before)
	}
}

// acked takes records that a producer has had acknowledged.
func (s *scraper) acked(producer int, records int32) {
	if s != nil {
		s.sent[producer] += int64(records)
	}
}

// appended counts records that a partition's leader has appended.
func (s *scraper) appended(p kafka.PartitionID, records int32) {
	if s != nil {
		s.appends[p] += int64(records)
	}
}

// cut records a network fault that blocks all traffic between its sides.
func (s *scraper) cut(fault int32, sides [2]linkSide) {
	for i := range sides {
		if s != nil && sides[1-i].allClients {
			s.cuts = append(s.cuts, clientCut{fault, sides[i].nodes})
		}
	}
}

// trackStalls records when brokers stop responding to clients. It runs at every tick, because a
// stall may begin and end between two scrapes.
func (s *scraper) trackStalls(w *world, at time.Duration) {
	s.cuts = slices.DeleteFunc(s.cuts, func(c clientCut) bool { return len(w.injector.faults.active[c.fault].links) == 0 })
	for b := range nodeID(w.plan.brokers) {
		process, node, fenced := &w.net.processes[b], &s.run.Nodes[b], w.cluster.control.peers[b].fenced
		stalled := process.paused || !process.hostUp || slices.ContainsFunc(s.cuts, func(c clientCut) bool { return slices.Contains(c.nodes, b) })
		if n := len(node.Stalls); n == 0 || node.Stalls[n-1].To != scenario.Forever {
			if stalled && !fenced { // clients do not connect to a broker that is already fenced
				node.Stalls = append(node.Stalls, scrape.Stall{From: at, To: scenario.Forever, Fenced: scenario.Forever})
			}
			continue
		}
		switch open := &node.Stalls[len(node.Stalls)-1]; {
		case !stalled, !fenced && open.Fenced != scenario.Forever: // a broker that is unfenced again starts a new stall
			open.To = at
		case fenced:
			open.Fenced = min(open.Fenced, at)
		}
	}
}

// tick scrapes when that is due.
func (s *scraper) tick(w *world, now sim.Time) {
	if s == nil {
		return
	}
	if at := sinceStart(now); at >= 0 {
		s.trackStalls(w, at)
	}
	if s.next >= s.run.Count {
		return
	}
	due := s.run.At(s.next)
	if s.next == 0 {
		due = -tickStep
	}
	if sinceStart(now) < due {
		return
	}
	for n := range s.run.Nodes {
		s.node(w, now, nodeID(n))
	}
	for p := range s.run.Partitions {
		s.partition(w, kafka.PartitionID(p))
	}
	for g := range s.run.Groups {
		s.group(w, now, g)
	}
	for i := range s.run.Sent {
		s.run.Sent[i].Add(s.next, float64(s.sent[i]))
	}
	s.next++
}

func (s *scraper) node(w *world, now sim.Time, n nodeID) {
	k, node := s.next, &s.run.Nodes[n]
	node.Up.Add(k, scrape.Flag(w.cluster.answers(n)))
	node.Active.Add(k, scrape.Flag(w.cluster.control.active == n))
	if !node.Broker {
		return
	}
	node.Fenced.Add(k, scrape.Flag(w.cluster.control.peers[n].fenced))
	node.Incarnation.Add(k, float64(w.net.incarnation(n)))
	node.State.Add(k, [...]float64{lifeStarting: scrape.Starting, lifeRunning: scrape.Running, lifeStopping: scrape.Stopping}[w.net.brokers[n].life])
	threads, before, config := w.net.machines.host.Threads(now, int(n)), s.threads[n], &w.plan.cluster.Config
	node.HandlersIdle.Add(k, threads.IO.Idle(before.IO, now.Sub(before.At), config.IOThreads))
	node.NetworkIdle.Add(k, threads.Network.Idle(before.Network, now.Sub(before.At), config.NetworkThreads))
	// Work that no thread has begun, in requests without a payload.
	each := max(w.net.machines.host.RequestCost(int(n), 0), time.Microsecond)
	node.Queue.Add(k, min(scrape.FullQueue, float64(threads.IO.Waiting/each)))
	s.threads[n] = threads
}

func (s *scraper) partition(w *world, id kafka.PartitionID) {
	k, p, image, counts := s.next, &s.run.Partitions[id], &w.cluster.control.image[id], &s.changes.partitions[id]
	add := func(l *scrape.Line, v float64) {
		if w.hidden(id) {
			v = math.NaN()
		}
		l.Add(k, v)
	}
	leader, end := float64(scrape.NoLeader), p.End.At(k)
	if rep, led := w.cluster.highWatermark(id); led {
		if leader = float64(rep.broker); w.cluster.answers(rep.broker) { // else the last one that somebody has seen stands
			end = float64(rep.hw)
		}
	}
	if math.IsNaN(end) {
		end = 0
	}
	add(&p.Leader, leader)
	add(&p.End, end)
	add(&p.Appended, float64(s.appends[id]))
	first, replicas := kafka.ReplicaIndex(0), len(w.cluster.assigned[id])-image.Absent.Len()-image.Adding.Len() // as Kafka counts for under-replication
	for image.Absent.Has(first) {
		first++
	}
	add(&p.Preferred, float64(w.cluster.assigned[id][first]-1))
	add(&p.Replicas, float64(replicas))
	add(&p.Adding, float64(image.Adding.Len()))
	add(&p.InSync, float64(image.ISR.Len()))
	add(&p.MinISR, float64(scenario.EffectiveMinISR(w.cluster.control.minISR[p.Topic], replicas)))
	add(&p.Shrinks, float64(counts.shrinks))
	add(&p.Expands, float64(counts.expands))
	add(&p.Unclean, float64(counts.unclean))
	for i, broker := range w.cluster.assigned[id] {
		if k == 0 {
			p.Copies = append(p.Copies, scrape.Copy{Node: int(broker) - 1})
		}
		bytes := float64(w.cluster.replicas[w.plan.partitions[id].replica+i].log.bytes)
		if image.Absent.Has(kafka.ReplicaIndex(i)) {
			bytes = math.NaN()
		}
		add(&p.Copies[i].Bytes, bytes)
	}
}

func (s *scraper) group(w *world, now sim.Time, g int) {
	k, group, state := s.next, &s.run.Groups[g], &w.cluster.consumers.groups[g]
	_, behind := w.cluster.lagNow(now, g)
	group.Behind.Add(k, behind.Seconds())
	group.Served.Add(k, scrape.Flag(state.coordinator >= 0 && w.cluster.answers(state.coordinator)))
	group.Members.Add(k, float64(state.machine.Members()))
	for flat := range group.Reads {
		committed := float64(max(state.committed[flat], 0))
		if w.hidden(kafka.PartitionID(group.Reads[flat].Partition)) {
			committed = math.NaN()
		}
		group.Reads[flat].Committed.Add(k, committed)
	}
}
