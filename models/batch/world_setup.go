package batch

import (
	"time"

	"github.com/kafkasim/kafkasim/models/host"
	"github.com/kafkasim/kafkasim/models/workload"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
	"github.com/kafkasim/kafkasim/sim/rng"
	"github.com/kafkasim/kafkasim/sim/stats"
)

// A preparedScenario holds the read-only data that all simulation runs of a scenario share.
type preparedScenario struct {
	topology *topology
	// one-way network delays by sender and receiver; all clients count as one machine
	networkDelayTables          []oneWayDelayTables
	threadWakeupDelayByBroker   []latencyQuantileTable // thread wake-up latency, by broker
	clientDelayByBroker         []latencyQuantileTable // client-side delay, by the broker that the client talks to
	replicaFetcherDelayByBroker []latencyQuantileTable // replica fetcher delay, by broker
	producerRates               []*workload.Curve      // rate curve of each producer
	recordsPerRange             []float64              // by producer of the scenario
	serviceRequestRates         []*workload.Curve
	// record key sampler for each key distribution; nil for records without keys
	keySamplers    map[scenario.KeyDistribution]*workload.KeySampler
	keyShares      *workload.PartitionFractionCache
	timeSeriesGrid timeSeriesGrid
	mergePolicy    mergePolicy
	routes         *routeTable

	expectedRecordCount, expectedBatchCount float64 // in one run; see withRoom
}

// prepareScenario validates spec for the batch model and builds the data that all of its simulation
// runs share.
func prepareScenario(spec *scenario.Spec) (*preparedScenario, error) {
	p, err := newTopology(spec)
	if err != nil {
		return nil, err
	}
	for _, c := range p.clusters {
		if err := validateCPUCapacity(spec, c.Brokers); err != nil {
			return nil, err
		}
	}
	s := &preparedScenario{
		topology:           p,
		networkDelayTables: newOneWayDelayTables(p),
		timeSeriesGrid:     newSeriesGrid(spec),
		recordsPerRange:    recordsPerRange(spec),
		mergePolicy:        defaultMergePolicy(),
		routes:             newRouteTable(p),
		keyShares:          new(workload.PartitionFractionCache),
		keySamplers:        map[scenario.KeyDistribution]*workload.KeySampler{{}: nil},
	}
	s.expectedRecordCount, s.expectedBatchCount = estimateListLengths(spec, s.recordsPerRange)
	limit := float64(s.mergePolicy.minSlots) // Beyond that, merging frees most of them.
	s.expectedRecordCount = min(s.expectedRecordCount, limit)
	s.expectedBatchCount = min(s.expectedBatchCount, limit/2)
	s.threadWakeupDelayByBroker = latencyTables(p, func(h *scenario.Hardware) scenario.Latency { return h.Wakeup })
	s.clientDelayByBroker = latencyTables(p, func(h *scenario.Hardware) scenario.Latency { return h.ClientDelay })
	s.replicaFetcherDelayByBroker = latencyTables(p, func(h *scenario.Hardware) scenario.Latency {
		return h.ReplicaDelay
	})
	for i := range p.spec.Producers {
		pr := &p.spec.Producers[i]
		s.producerRates = append(s.producerRates, workload.NewCurve(pr.Rate, spec.Duration))
		if _, exists := s.keySamplers[pr.Keys]; !exists {
			s.keySamplers[pr.Keys] = workload.NewKeySampler(pr.Keys)
		}
	}
	for i := range spec.Requests {
		s.serviceRequestRates = append(s.serviceRequestRates, workload.NewCurve(spec.Requests[i].Rate, spec.Duration))
	}
	return s, nil
}

// latencyTables returns one latency table per broker for the hardware latency that latencyOf
// selects. Consecutive brokers with equal latencies share a table.
func latencyTables(p *topology, latencyOf func(*scenario.Hardware) scenario.Latency) []latencyQuantileTable {
	tables := make([]latencyQuantileTable, p.brokerCount)
	for b := range tables {
		latency := latencyOf(p.brokers[b].Hardware)
		if b > 0 && latency == latencyOf(p.brokers[b-1].Hardware) {
			tables[b] = tables[b-1]
			continue
		}
		tables[b] = newLatencyTable(latency, 1)
	}
	return tables
}

// oneWayDelayTables holds the one-way delays between two machines, within a rack and across racks.
type oneWayDelayTables struct{ sameRack, crossRack latencyQuantileTable }

// newOneWayDelayTables builds the network delays between all pairs of machines, with all clients
// treated as one machine. Each pair uses the slower of the two hardware profiles. Controller and
// client machines have no profile, so they use the peer broker's, or that of their cluster's first broker if neither
// side is a broker.
func newOneWayDelayTables(p *topology) []oneWayDelayTables {
	machine := func(class int) *scenario.Hardware {
		if class < p.brokerCount {
			return p.brokers[class].Hardware
		}
		return nil
	}
	type latencyPair struct{ same, cross scenario.Latency }
	known := map[latencyPair]oneWayDelayTables{}
	classes := p.brokerAndControllerCount + 1
	out := make([]oneWayDelayTables, 0, classes*classes)
	for a := range classes {
		for b := range classes {
			x, y := machine(a), machine(b)
			switch {
			case x == nil && y == nil:
				x = p.clusterOf(nodeID(min(a, b, classes-2))).Brokers[0].Hardware
				y = x
			case x == nil:
				x = y
			case y == nil:
				y = x
			}
			l := latencyPair{host.RTT(x, y, true), host.RTT(x, y, false)}
			t, exists := known[l]
			if !exists {
				t = oneWayDelayTables{newLatencyTable(l.same, 0.5), newLatencyTable(l.cross, 0.5)}
				known[l] = t
			}
			out = append(out, t)
		}
	}
	return out
}

// reset prepares w for the simulation run with the given index, reusing its memory.
func (w *world) reset(s *preparedScenario, runIndex int) {
	seed := rng.DeriveSeed(s.topology.spec.Seed, uint64(runIndex))
	p := s.topology.withRandomFaults(seed)
	spec := p.spec
	old := *w
	*w = world{}
	w.linkComponents()
	w.topology = p
	w.preparedScenario = s
	w.runIndex = runIndex
	w.seed = seed
	w.engine = old.engine
	w.engine.Reset()
	w.cluster.records = old.cluster.records[:0]
	w.cluster.recordSizes = old.cluster.recordSizes[:0]
	w.cluster.batches = old.cluster.batches[:0]
	w.net.messages = old.net.messages[:0]
	w.cluster.servicePublishedRecords = old.cluster.servicePublishedRecords[:0]
	w.net.firstFreeMessage = noMessage
	w.loadEndTime = sim.Time(prologueDuration).Add(spec.Duration)
	w.injector.faultRNG = rng.New(w.seed, "faults", "random targets")
	for i := range p.topics {
		w.createdPartitionCountByTopic = append(w.createdPartitionCountByTopic, p.topics[i].initialPartitionCount)
	}
	w.cluster.replicaAssignments = p.placeReplicas(w.seed)
	w.net.machines = newMachines(p, w.seed)
	for b, stalls := 0, w.net.machines.writeStalls; b < len(stalls); b++ {
		if p.clusterOf(nodeID(b)).HasStratifiedStalls {
			stalls[b].Stratify(runIndex*len(stalls)+b, spec.Replications*len(stalls), spec.Duration-spec.Warmup)
		}
	}
	w.cluster.quotas = newClientQuotas(p)
	w.cluster.lineage = newLineage(s.routes)
	w.cluster.resetWriteWaits()
	w.net.resetNetwork()
	w.servers.resetControlPlane()
	w.servers.resetBrokers(old.cluster.replicas)
	w.resetMetricsAndFaultState()
	w.clients.resetProducers()
	w.servers.resetTransactions()
	w.clients.resetConsumers()
	w.cluster.resetFailovers()
	w.clients.resetServices()
	w.cluster.resetPartitionMetrics()
	w.cluster.lostDataByBroker = make([]bool, p.brokerCount)
	w.cluster.hadUncleanElection = make([]bool, len(p.partitions))
	w.scheduleInitialEvents()
	w.servers.startTieredStorage()
	w.servers.resetCleaners()
	w.servers.resetPriorLogs(s.keyShares)
}

// ReplicaFetcherIndex returns which of the n replica fetchers between two brokers fetches a partition
// (AbstractFetcherManager.getFetcherId: abs(31·hash(topic) + partition) mod n).
func ReplicaFetcherIndex(topic string, partition, n int) int32 {
	h := 31*javaHash(topic) + int32(partition)
	return (h & 0x7fffffff) % int32(n)
}

// javaHash computes Java's String.hashCode.
func javaHash(s string) int32 {
	var h int32
	for _, r := range s {
		h = 31*h + r
	}
	return h
}

// resetMetricsAndFaultState clears the metrics and the fault state for a new simulation run.
func (w *world) resetMetricsAndFaultState() {
	p := w.topology
	groups := len(p.groups)
	w.cluster.metrics = runMetrics{
		warmupEnd:                 sim.Time(prologueDuration).Add(p.spec.Warmup),
		producers:                 make([]producerRecordCounts, len(p.spec.Producers)),
		produceLatency:            make([]stats.Sketch, len(p.spec.Producers)),
		failoverTimeByTopic:       make([]stats.Sketch, len(p.topics)),
		deliveryLatency:           make([]stats.Sketch, p.subscriptionCount),
		consumptionBySubscription: make([]consumptionCounts, p.subscriptionCount),
		lagRecords:                make([]stats.Sketch, groups),
		lagTime:                   make([]stats.Sketch, groups),
		committedLag:              make([]stats.Sketch, groups),
		groupSize:                 make([]stats.Sketch, groups),
		memberUptimeByGroup:       make([]time.Duration, groups),
		lagPeakByGroup:            make([]lagPeakTracker, groups),
		bytesIn:                   make([]stats.Sketch, p.brokerCount),
		bytesOut:                  make([]stats.Sketch, p.brokerCount),
		bytesWritten:              make([]stats.Sketch, p.brokerCount),
		partitions:                make([]partitionMetrics, len(p.partitions)),
		topics:                    make([]topicElectionAndISRCounts, len(p.topics)),
		groups:                    make([]groupRebalanceMetrics, groups),
		viewAgeByCaller:           make([]stats.Sketch, len(p.spec.Requests)),
		readWaits:                 newReadWaitMeters(p),
	}
	w.cluster.metrics.timeSeries = newTimeSeries(&w.preparedScenario.timeSeriesGrid, w)
	w.injector.faults = faultState{
		progressByFault:           make([]faultProgress, len(p.spec.Faults)),
		rollingRestarts:           make([]rollingRestartState, len(p.spec.Faults)),
		connectTaskRestartByGroup: make([]time.Duration, len(p.spec.Groups)),
	}
	for i := range w.injector.faults.rollingRestarts {
		w.injector.faults.rollingRestarts[i].currentNode = -1
	}
}

// scheduleInitialEvents starts a simulation run: it schedules periodic timers with random phases,
// gives replicas their initial roles, and schedules the clients, the load and the faults.
func (w *world) scheduleInitialEvents() {
	p := w.topology
	copyPeers := w.cluster.controlPlane.brokerRegistrations
	for b := range p.brokerCount {
		copy(w.cluster.registrationsSeenByBrokers[b*p.brokerCount:(b+1)*p.brokerCount], copyPeers)
		id := int32(b)
		config := &p.clusterOf(nodeID(b)).Config
		s := rng.New(w.seed, entityName("broker", b+1), "phases")
		inc := int64(w.net.processes[b].incarnation)
		w.servers.scheduleHeartbeat(sim.Time(0).Add(s.UniformDuration(0, config.HeartbeatInterval)), nodeID(id))
		w.engine.Schedule(sim.Time(0).Add(s.UniformDuration(0, config.ReplicaLagTimeMax/2)), evISRCheck, sim.Entity(id),
			inc)
		w.engine.Schedule(sim.Time(0).Add(s.UniformDuration(0, highWatermarkCheckpointInterval(config))),
			evHighWatermarkCheckpoint, sim.Entity(id), inc)
		w.servers.scheduleRetentionCheck(sim.Time(0).Add(s.UniformDuration(0, config.RetentionCheckInterval)),
			nodeID(id))
		w.servers.startFlushChecks(nodeID(id), s.Float64())
	}
	// Set up leaders in the first pass and followers in the second, so that every first fetch finds its leader.
	for pass := range 2 {
		for b := range p.brokerCount {
			for _, r := range w.cluster.replicasByBroker[b] {
				rep := &w.cluster.replicas[r]
				state := w.cluster.controlPlane.committedPartitionStates[rep.partition]
				if leads := state.Leader == rep.indexInAssignment; leads == (pass == 0) {
					w.servers.applyPartitionState(0, nodeID(b), rep.partition, &state)
				}
			}
			for part := range w.cluster.controlPlane.committedPartitionStates {
				w.cluster.partitionStates[b*len(p.partitions)+
					part] = w.cluster.controlPlane.committedPartitionStates[part]
			}
		}
	}
	w.servers.warnIfFlushMsIsIneffective()
	for i := range w.cluster.controlPlane.controllers {
		w.servers.startControllerTasks(&w.cluster.controlPlane.controllers[i])
	}
	w.startClients()
	w.injector.scheduleFaults()
	w.injector.startOperators()
	w.engine.Schedule(sim.Time(metricSampleInterval), evSampleMetrics, 0, 0)
	w.engine.Schedule(w.loadEndTime, evProducerLoadEnd, 0, 0)
	w.engine.Schedule(w.loadEndTime.Add(p.spec.Drain), evRunEnd, 0, 0)
}

// maxGroupStartDelay limits the random delay before a consumer group starts, so that the group is
// stable by the time the load begins. It equals the clients' default heartbeat interval.
const maxGroupStartDelay = 3 * time.Second

// MeanConsumerAgeAtStart estimates how long a consumer has been running at the scenario's time 0.
// startClients starts it within one heartbeat interval, in the first half of the prologue.
func MeanConsumerAgeAtStart(heartbeatInterval time.Duration) time.Duration {
	return prologueDuration - min(heartbeatInterval, prologueDuration/2)/2
}

// startClients starts the members of each consumer group together, and the producers one second
// before their load. In a real group, all heartbeats have been in phase since the last rebalance
// (docs/kafka.md J.8). Each group gets a random start time, so that an injected fault can occur at
// any point of its heartbeat interval.
func (w *world) startClients() {
	for g := range w.topology.groups {
		gp := &w.topology.groups[g]
		spec := &w.topology.spec.Groups[g]
		phase := rng.New(w.seed, "group/"+spec.Name, "phase")
		begin := phase.UniformDuration(0, min(spec.Config.HeartbeatInterval, maxGroupStartDelay))
		spread := 100 * time.Millisecond
		// Spread the start times, because a KIP-848 group is already formed and its heartbeats are not in phase.
		if spec.Protocol.IsBrokerAssigned() {
			begin = 0
			spread = min(spec.Config.HeartbeatInterval, prologueDuration/2)
		}
		for i := gp.firstMember; i < gp.firstMember+spec.Members; i++ {
			node := w.cluster.consumers.members[i].node
			at := begin + w.net.latencyRNGs[node].UniformDuration(0, spread)
			w.engine.Schedule(sim.Time(0).Add(at), evMemberStart, node, 0)
		}
		w.cluster.consumers.scalerByGroup[g].scheduleNextEvaluation(w)
	}
	for i := range w.cluster.producers {
		node := w.producerNode(producerID(i))
		at := prologueDuration - time.Second + w.net.latencyRNGs[node].UniformDuration(0, 100*time.Millisecond)
		w.engine.Schedule(sim.Time(0).Add(at), evProducerStart, sim.Entity(i), 0)
		w.clients.startLoad(producerID(i))
	}
}
