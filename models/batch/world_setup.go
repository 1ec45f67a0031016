package batch

import (
	"time"

	"github.com/kafkasim/kafkasim/models/host"
	"github.com/kafkasim/kafkasim/models/kafka/controller"
	"github.com/kafkasim/kafkasim/models/workload"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
	"github.com/kafkasim/kafkasim/sim/rng"
	"github.com/kafkasim/kafkasim/sim/stats"
)

// shared is what the replications of a scenario have in common and only read.
type shared struct {
	plan     *plan
	events   *[kinds]eventRule
	rtts     []rttTables       // by directed pair of classes of nodes
	wakes    []*latencyTable   // by broker
	clients  []*latencyTable   // clients' own delays, by broker that they talk to
	fetchers []*latencyTable   // replica fetchers' own delays, by broker
	curves   []*workload.Curve // of producers
	requests []*workload.Curve
	keys     map[scenario.Keys]*workload.Keys // nil: none
	grid     seriesGrid
}

// newShared prepares a scenario.
func newShared(spec *scenario.Spec) (*shared, error) {
	p, err := newPlan(spec)
	if err != nil {
		return nil, err
	}
	if err := checkMachines(spec, p.cluster.Brokers); err != nil {
		return nil, err
	}
	s := &shared{
		plan: p, events: eventRules(),
		rtts: newRTTs(p),
		grid: newSeriesGrid(spec),
		keys: map[scenario.Keys]*workload.Keys{{}: nil},
	}
	s.wakes = latencyTables(p, func(h *scenario.Hardware) scenario.Latency { return h.Wakeup })
	s.clients = latencyTables(p, func(h *scenario.Hardware) scenario.Latency { return h.ClientDelay })
	s.fetchers = latencyTables(p, func(h *scenario.Hardware) scenario.Latency { return h.ReplicaDelay })
	for i := range p.spec.Producers {
		pr := &p.spec.Producers[i]
		s.curves = append(s.curves, workload.NewCurve(pr.Rate, spec.Duration))
		if _, made := s.keys[pr.Keys]; !made {
			s.keys[pr.Keys] = workload.NewKeys(pr.Keys)
		}
	}
	for i := range spec.Requests {
		s.requests = append(s.requests, workload.NewCurve(spec.Requests[i].Rate, spec.Duration))
	}
	return s, nil
}

// latencyTables are a delay of every broker's machine, by broker; equal machines
// share one.
func latencyTables(p *plan, of func(*scenario.Hardware) scenario.Latency) []*latencyTable {
	tables := make([]*latencyTable, p.brokers)
	for b := range tables {
		law := of(p.cluster.Brokers[b].Hardware)
		if b > 0 && law == of(p.cluster.Brokers[b-1].Hardware) {
			tables[b] = tables[b-1]
			continue
		}
		tables[b] = newLatencyTable(law, 1)
	}
	return tables
}

// rttTables are the one-way delays between two machines, in one rack or in two.
type rttTables struct{ same, cross *latencyTable }

// newRTTs makes the delays between all classes of nodes: the slower of both
// machines' profiles. Controllers stand on machines like the first broker's;
// clients' machines are unknown, so the broker's profile is used.
func newRTTs(p *plan) []rttTables {
	machine := func(class int) *scenario.Hardware {
		if class < p.brokers {
			return p.cluster.Brokers[class].Hardware
		}
		return nil
	}
	type laws struct{ same, cross scenario.Latency }
	known := map[laws]rttTables{}
	classes := p.servers + 1
	out := make([]rttTables, 0, classes*classes)
	for a := range classes {
		for b := range classes {
			x, y := machine(a), machine(b)
			switch {
			case x == nil && y == nil:
				x = p.cluster.Brokers[0].Hardware
				y = x
			case x == nil:
				x = y
			case y == nil:
				y = x
			}
			l := laws{host.RTT(x, y, true), host.RTT(x, y, false)}
			t, made := known[l]
			if !made {
				t = rttTables{newLatencyTable(l.same, 0.5), newLatencyTable(l.cross, 0.5)}
				known[l] = t
			}
			out = append(out, t)
		}
	}
	return out
}

// reset makes w the start of replication number, reusing its memory.
func (w *world) reset(s *shared, number int) {
	seed := rng.Derive(s.plan.spec.Seed, uint64(number))
	p := s.plan.of(seed)
	spec := p.spec
	old := *w
	*w = world{}
	w.connectParts()
	w.plan, w.shared, w.number, w.seed, w.engine = p, s, number, seed, old.engine
	w.engine.Reset()
	w.cluster.records, w.cluster.sizes, w.cluster.batches, w.net.messages = old.cluster.records[:0], old.cluster.sizes[:0], old.cluster.batches[:0], old.net.messages[:0]
	w.cluster.published = old.cluster.published[:0]
	w.net.freeMessage = noMessage
	w.loadEnd = sim.Time(prologue).Add(spec.Duration)
	w.cluster.voterCut = make([]bool, len(p.voters))
	w.servers.quorumStream = rng.New(w.seed, "controllers", "quorum")
	w.injector.faultStream = rng.New(w.seed, "faults", "random targets")
	for i := range p.topics {
		w.existing = append(w.existing, p.topics[i].created)
	}
	w.cluster.assigned = p.place(w.seed)
	w.net.machines = newMachines(p.cluster.Brokers, &p.cluster.Config, p.nodes, w.seed)
	w.cluster.quotas = newQuotas(p)
	w.net.resetNetwork()
	w.servers.resetControl()
	w.servers.resetBrokers(old.cluster.replicas)
	w.resetObserved()
	w.clients.resetProducers()
	w.servers.resetTransactions()
	w.clients.resetConsumers()
	w.clients.resetServices()
	w.cluster.resetWatches()
	w.cluster.lossy = make([]bool, p.brokers)
	w.cluster.everUnclean = make([]bool, len(p.partitions))
	w.begin()
}

// FetcherNumber is which of a broker pair's fetchers reads a partition
// (AbstractFetcherManager.getFetcherId: abs(31·hash(topic) + partition) mod n).
func FetcherNumber(topic string, partition, n int) int32 {
	h := 31*javaHash(topic) + int32(partition)
	return (h & 0x7fffffff) % int32(n)
}

// javaHash is String.hashCode.
func javaHash(s string) int32 {
	var h int32
	for _, r := range s {
		h = 31*h + r
	}
	return h
}

// resetObserved clears what is observed.
func (w *world) resetObserved() {
	p := w.plan
	groups := len(p.groups)
	w.cluster.observed = observed{
		warmupEnds: sim.Time(prologue).Add(p.spec.Warmup),
		producers:  make([]producerCounts, len(p.spec.Producers)),
		latency:    make([]stats.Sketch, len(p.spec.Producers)),
		failover:   make([]stats.Sketch, len(p.topics)),
		delivery:   make([]stats.Sketch, p.readings), reads: make([]readCounts, p.readings),
		lagRecords: make([]stats.Sketch, groups),
		lagTime:    make([]stats.Sketch, groups), committed: make([]stats.Sketch, groups),
		members: make([]stats.Sketch, groups), memberTime: make([]time.Duration, groups), lagPeak: make([]lagPeak, groups),
		in: make([]stats.Sketch, p.brokers), out: make([]stats.Sketch, p.brokers), written: make([]stats.Sketch, p.brokers),
		partitions: make([]partitionWatch, len(p.partitions)), topics: make([]topicCounts, len(p.topics)),
		groups: make([]groupCounts, groups), age: make([]stats.Sketch, len(p.spec.Requests)),
	}
	w.cluster.observed.series = newSeries(&w.shared.grid, w)
	w.injector.faults = faultState{
		active:  make([]activeFault, len(p.spec.Faults)),
		rolling: make([]rollingState, len(p.spec.Faults)),
		tasks:   make([]time.Duration, len(p.spec.Groups)),
	}
	for i := range w.injector.faults.rolling {
		w.injector.faults.rolling[i].current = -1
	}
}

// begin schedules the start of everything: rasters with random phases, brokers
// that take over their roles, clients, load and faults.
func (w *world) begin() {
	p := w.plan
	config := &p.cluster.Config
	copyPeers := w.cluster.control.peers
	for b := range p.brokers {
		copy(w.cluster.peers[b*p.brokers:(b+1)*p.brokers], copyPeers)
		id := int32(b)
		s := rng.New(w.seed, nameOf("broker", b+1), "phases")
		inc := int64(w.net.processes[b].inc)
		w.servers.scheduleBeat(sim.Time(0).Add(s.UniformDuration(0, config.HeartbeatInterval)), nodeID(id))
		w.engine.Schedule(sim.Time(0).Add(s.UniformDuration(0, config.ReplicaLagTimeMax/2)), evISRCheck, sim.Entity(id), inc)
		w.engine.Schedule(sim.Time(0).Add(s.UniformDuration(0, checkpointsEvery(config))), evCheckpoint, sim.Entity(id), inc)
		w.servers.scheduleRetention(sim.Time(0).Add(s.UniformDuration(0, config.RetentionCheckInterval)), nodeID(id))
		w.servers.beginFlushChecks(nodeID(id), s.Float64())
	}
	for pass := range 2 { // leaders first: a follower's first fetch finds them
		for b := range p.brokers {
			for _, r := range w.cluster.hosts[b] {
				rep := &w.cluster.replicas[r]
				state := w.cluster.control.image[rep.partition]
				if leads := state.Leader == rep.index; leads == (pass == 0) {
					w.servers.applyPartition(0, nodeID(b), rep.partition, &state)
				}
			}
			for part := range w.cluster.control.image {
				w.cluster.state[b*len(p.partitions)+part] = w.cluster.control.image[part]
			}
		}
	}
	w.servers.warnOfFlushTime()
	s := &w.servers.quorumStream
	stale := controller.StaleCheckPeriod(config.SessionTimeout)
	w.engine.Schedule(sim.Time(0).Add(s.UniformDuration(0, stale)), evStaleCheck, w.cluster.control.active, 0)
	if config.AutoLeaderRebalance {
		w.engine.Schedule(sim.Time(0).Add(s.UniformDuration(0, config.LeaderImbalanceInterval)), evPreferred, w.cluster.control.active, 0)
	}
	w.engine.Schedule(sim.Time(0).Add(s.UniformDuration(0, config.UncleanElectionInterval)), evUnclean, w.cluster.control.active, 0)
	w.startClients()
	w.injector.scheduleFaults()
	w.injector.hireOperator()
	w.engine.Schedule(sim.Time(tickStep), evTick, 0, 0)
	w.engine.Schedule(w.loadEnd, evStop, 0, 0)
	w.engine.Schedule(w.loadEnd.Add(p.spec.Drain), evEnd, 0, 0)
}

// longestGroupPhase bounds the start of a group, so that it is stable when the
// prologue ends; it is the clients' default heartbeat interval.
const longestGroupPhase = 3 * time.Second

// startClients starts the members of a group together and the producers a second
// before their load. When a scenario begins its groups have long been there, so
// that a fault meets their heartbeats, which are in phase since the last
// rebalance (kafka.md J.8), at any point of the interval.
func (w *world) startClients() {
	for g := range w.plan.groups {
		gp := &w.plan.groups[g]
		spec := &w.plan.spec.Groups[g]
		phase := rng.New(w.seed, "group/"+spec.Name, "phase")
		begin, spread := phase.UniformDuration(0, min(spec.Config.HeartbeatInterval, longestGroupPhase)), 100*time.Millisecond
		if spec.Protocol == scenario.ConsumerProtocol { // they are in their places already, each with a phase of its own
			begin, spread = 0, min(spec.Config.HeartbeatInterval, prologue/2)
		}
		for i := gp.first; i < gp.first+spec.Members; i++ {
			node := w.cluster.consumers.members[i].node
			at := begin + w.net.netStreams[node].UniformDuration(0, spread)
			w.engine.Schedule(sim.Time(0).Add(at), evMemberStart, node, 0)
		}
		w.cluster.consumers.scaling[g].plan(w)
	}
	for i := range w.cluster.producer {
		node := w.producerNode(producerID(i))
		at := prologue - time.Second + w.net.netStreams[node].UniformDuration(0, 100*time.Millisecond)
		w.engine.Schedule(sim.Time(0).Add(at), evProducerStart, sim.Entity(i), 0)
		w.clients.nextRecord(producerID(i))
	}
}
