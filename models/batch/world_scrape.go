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

// RunWithScrapes performs the simulation run with the given index, as Run does, and also returns
// the metrics that Prometheus would have scraped from it.
func (r *Runner) RunWithScrapes(ctx context.Context, runIndex int) (result.Replication, *scrape.Run, error) {
	s := &scraper{}
	r.scraper = s
	defer func() { r.scraper = nil }()
	out, err := r.run(ctx, runIndex, recorderHooks{})
	return out, &s.scrapedMetrics, err
}

// A scraper records the state of the simulated cluster at each Prometheus scrape. A nil scraper
// does nothing. It never draws random numbers, schedules events or changes the simulation state.
type scraper struct {
	scrapedMetrics        scrape.Run
	nextScrapeIndex       int
	partitionChangeMeter  partitionMeter     // counts elections and ISR changes per partition
	ackedRecords          []int64            // number of acknowledged records so far, by producer
	previousThreadUsage   []host.ThreadUsage // each broker's thread usage at the previous scrape
	appendedRecords       []int64            // number of records that leaders have appended so far, by partition
	clientIsolationFaults []clientIsolationFault
}

// A clientIsolationFault is a network fault that separates nodes from all clients, and therefore
// from the metrics exporters.
type clientIsolationFault struct {
	faultIndex int32
	nodes      []nodeID
}

// begin sets up the scraped time series before the simulation run starts.
func (s *scraper) begin(w *world) {
	if s == nil {
		return
	}
	originalSpec := *w.topology.originalSpec
	originalSpec.Faults = w.topology.standbyGroups.RemoveFrom(w.topology.spec).Faults
	s.scrapedMetrics = scrape.Run{
		Spec:                   &originalSpec,
		Clock:                  scrape.NewClock(&originalSpec, w.seed),
		AckedRecordsByProducer: make([]scrape.TimeSeries, len(originalSpec.Producers)),
		Groups:                 make([]scrape.Group, len(originalSpec.Groups)),
	}
	s.partitionChangeMeter.changeStatsByPartition = make([]partitionChangeStats, len(w.topology.partitions))
	s.appendedRecords = make([]int64, len(w.topology.partitions))
	scrape.AddInternalTopics(&s.scrapedMetrics, w.seed, controller.PlaceReplicas)
	s.ackedRecords = make([]int64, len(w.topology.spec.Producers))
	s.previousThreadUsage = make([]host.ThreadUsage, w.topology.brokerCount)
	for n := range w.net.serverCount {
		node := scrape.Node{
			ClusterIndex: w.topology.clusterOf(n).index,
			ID:           w.topology.serverID(n),
			IsBroker:     n < w.net.brokerCount,
			IsController: w.servers.isVoter(n),
		}
		s.scrapedMetrics.Nodes = append(s.scrapedMetrics.Nodes, node)
	}
	for _, p := range w.topology.partitions {
		// Scrape only the scenario's own topics, which come before internal and retry topics.
		if p.topicIndex < len(originalSpec.Topics) {
			s.scrapedMetrics.Partitions = append(s.scrapedMetrics.Partitions, scrape.Partition{
				TopicIndex: p.topicIndex, Number: p.numberInTopic,
			})
		}
	}
	for g := range s.scrapedMetrics.Groups {
		for _, read := range w.topology.groups[g].partitions[:w.topology.groups[g].nonRetryPartitionCount] {
			s.scrapedMetrics.Groups[g].Offsets = append(s.scrapedMetrics.Groups[g].Offsets, scrape.GroupOffset{
				PartitionIndex: int(read.partition),
			})
		}
	}
}

// onPartitionChange counts the elections and ISR changes in a committed partition record.
func (s *scraper) onPartitionChange(now sim.Time, change *kafka.MetadataChange, before *kafka.PartitionState) {
	if s != nil {
		s.partitionChangeMeter.onPartitionChange(now, change, before)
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
func (s *scraper) onNetworkPartition(fault int32, sides [2]networkFaultSide) {
	for i := range sides {
		if s != nil && sides[1-i].allClients {
			s.clientIsolationFaults = append(s.clientIsolationFaults, clientIsolationFault{fault, sides[i].nodes})
		}
	}
}

// trackBrokerStalls records when brokers stop responding to clients. It runs at every tick, because a
// stall may begin and end between two scrapes.
func (s *scraper) trackBrokerStalls(w *world, at time.Duration) {
	s.clientIsolationFaults = slices.DeleteFunc(s.clientIsolationFaults, func(c clientIsolationFault) bool {
		return len(w.injector.faults.progressByFault[c.faultIndex].linkIndexes) == 0
	})
	for b := range nodeID(w.topology.brokerCount) {
		process := &w.net.processes[b]
		node := &s.scrapedMetrics.Nodes[b]
		fenced := w.cluster.controlPlane.brokerRegistrations[b].fenced
		stalled := process.paused ||
			!process.hostUp || slices.ContainsFunc(s.clientIsolationFaults, func(c clientIsolationFault) bool {
			return slices.Contains(c.nodes, b)
		})
		if n := len(node.UnresponsivePeriods); n == 0 || node.UnresponsivePeriods[n-1].To != scenario.Forever {
			// Start an unresponsive period only for an unfenced broker, because clients avoid fenced ones.
			if stalled && !fenced {
				node.UnresponsivePeriods = append(node.UnresponsivePeriods, scrape.UnresponsivePeriod{
					From: at, To: scenario.Forever, FencedAt: scenario.Forever,
				})
			}
			continue
		}
		switch open := &node.UnresponsivePeriods[len(node.UnresponsivePeriods)-1]; {
		case !stalled, !fenced && open.FencedAt != scenario.Forever:
			// End the period if the broker recovered or was unfenced. If it is still stalled, a new period starts.
			open.To = at
		case fenced:
			open.FencedAt = min(open.FencedAt, at)
		}
	}
}

// onSamplingTick tracks broker stalls and takes a scrape if one is due.
func (s *scraper) onSamplingTick(w *world, now sim.Time) {
	if s == nil {
		return
	}
	if at := timeSinceScenarioStart(now); at >= 0 {
		s.trackBrokerStalls(w, at)
	}
	if s.nextScrapeIndex >= s.scrapedMetrics.ScrapeCount {
		return
	}
	due := s.scrapedMetrics.At(s.nextScrapeIndex)
	if s.nextScrapeIndex == 0 {
		due = -metricSampleInterval
	}
	if timeSinceScenarioStart(now) < due {
		return
	}
	for n := range s.scrapedMetrics.Nodes {
		s.scrapeNode(w, now, nodeID(n))
	}
	for p := range s.scrapedMetrics.Partitions {
		s.scrapePartition(w, kafka.PartitionID(p))
	}
	for g := range s.scrapedMetrics.Groups {
		s.scrapeGroup(w, now, g)
	}
	for i := range s.scrapedMetrics.AckedRecordsByProducer {
		s.scrapedMetrics.AckedRecordsByProducer[i].Add(s.nextScrapeIndex, float64(s.ackedRecords[i]))
	}
	s.nextScrapeIndex++
}

func (s *scraper) scrapeNode(w *world, now sim.Time, n nodeID) {
	k := s.nextScrapeIndex
	node := &s.scrapedMetrics.Nodes[n]
	node.UpSeries.Add(k, scrape.BoolToFloat(w.cluster.isUpAndNotPaused(n)))
	node.ActiveControllerSeries.Add(k, scrape.BoolToFloat(w.cluster.controllersOf(n).activeController == n))
	if !node.IsBroker {
		return
	}
	node.FencedSeries.Add(k, scrape.BoolToFloat(w.cluster.controlPlane.brokerRegistrations[n].fenced))
	node.Incarnation.Add(k, float64(w.net.incarnationOf(n)))
	node.BrokerState.Add(
		k,
		[...]float64{
			brokerStarting: scrape.BrokerStarting,
			brokerRunning:  scrape.BrokerRunning,
			brokerStopping: scrape.BrokerStopping,
		}[w.net.brokers[n].state],
	)
	threads := w.net.machines.host.ThreadUsage(now, int(n))
	before := s.previousThreadUsage[n]
	config := &w.topology.clusterOf(n).Config
	node.RequestHandlerIdleFraction.Add(k, threads.IO.IdleFraction(before.IO, now.Sub(before.At), config.IOThreads))
	node.NetworkThreadIdleFraction.Add(k,
		threads.Network.IdleFraction(before.Network, now.Sub(before.At), config.NetworkThreads))
	// Estimate the queue length as the waiting work divided by the cost of an empty request.
	requestCost := max(w.net.machines.host.RequestCPUTime(int(n), 0), time.Microsecond)
	node.RequestQueueSize.Add(k, min(scrape.MaxQueuedRequests, float64(threads.IO.QueuedTime/requestCost)))
	s.previousThreadUsage[n] = threads
}

func (s *scraper) scrapePartition(w *world, id kafka.PartitionID) {
	k := s.nextScrapeIndex
	p := &s.scrapedMetrics.Partitions[id]
	image := &w.cluster.controlPlane.committedPartitionStates[id]
	counts := &s.partitionChangeMeter.changeStatsByPartition[id]
	add := func(l *scrape.TimeSeries, v float64) {
		if w.isPartitionNotYetCreated(id) {
			v = math.NaN()
		}
		l.Add(k, v)
	}
	leader := float64(scrape.NoLeader)
	end := p.HighWatermark.At(k)
	if rep, hasLeader := w.cluster.leaderOf(id); hasLeader {
		leader = float64(rep.broker)
		// Update the end offset only if the leader responds; otherwise keep the last scraped value.
		if w.cluster.isUpAndNotPaused(rep.broker) {
			end = float64(rep.highWatermark)
		}
	}
	if math.IsNaN(end) {
		end = 0
	}
	add(&p.Leader, leader)
	add(&p.HighWatermark, end)
	add(&p.AppendedRecords, float64(s.appendedRecords[id]))
	// Exclude absent and still-being-added replicas, as Kafka does when it counts under-replication.
	first := kafka.ReplicaIndex(0)
	replicas := len(w.cluster.replicaAssignments[id]) - image.AbsentReplicas.Len() - image.AddingReplicas.Len()
	for image.AbsentReplicas.Has(first) {
		first++
	}
	add(&p.PreferredLeader, float64(w.cluster.replicaAssignments[id][first]-1))
	add(&p.ReplicaCount, float64(replicas))
	add(&p.AddingReplicas, float64(image.AddingReplicas.Len()))
	add(&p.ISRSize, float64(image.ISR.Len()))
	add(&p.MinISR, float64(scenario.EffectiveMinISR(w.cluster.controlPlane.minISRByTopic[p.TopicIndex], replicas)))
	add(&p.ISRShrinks, float64(counts.isrShrinks))
	add(&p.ISRExpands, float64(counts.isrExpands))
	add(&p.UncleanElections, float64(counts.uncleanElections))
	for i, broker := range w.cluster.replicaAssignments[id] {
		if k == 0 {
			p.ReplicaLogs = append(p.ReplicaLogs, scrape.ReplicaLog{NodeIndex: int(broker) - 1})
		}
		bytes := float64(w.cluster.replicas[w.topology.partitions[id].firstReplica+i].log.localBytes())
		if image.AbsentReplicas.Has(kafka.ReplicaIndex(i)) {
			bytes = math.NaN()
		}
		add(&p.ReplicaLogs[i].SizeBytes, bytes)
	}
}

func (s *scraper) scrapeGroup(w *world, now sim.Time, g int) {
	k := s.nextScrapeIndex
	group := &s.scrapedMetrics.Groups[g]
	state := &w.cluster.consumers.groups[g]
	_, lagTime := w.cluster.currentLag(now, g)
	group.LagSeconds.Add(k, lagTime.Seconds())
	group.CoordinatorUpSeries.Add(k,
		scrape.BoolToFloat(state.coordinator >= 0 && w.cluster.isUpAndNotPaused(state.coordinator)))
	group.MemberCount.Add(k, float64(state.stateMachine.MemberCount()))
	for groupPartition := range group.Offsets {
		committed := float64(max(state.lastCommittedOffset(groupPartitionID(groupPartition)), 0))
		if w.isPartitionNotYetCreated(kafka.PartitionID(group.Offsets[groupPartition].PartitionIndex)) {
			committed = math.NaN()
		}
		group.Offsets[groupPartition].CommittedOffset.Add(k, committed)
	}
}
