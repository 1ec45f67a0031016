package timelapse

import (
	"math"
	"time"

	"github.com/kafkasim/kafkasim/models/services"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
	"github.com/kafkasim/kafkasim/sim/rng"
)

// A testbed runs the services of a scenario without Kafka. Requests and records arrive at rates
// that its user sets.
type testbed struct {
	spec            *scenario.Spec
	engine          sim.Engine
	run             *services.Run
	now             sim.Time
	ratesValidUntil sim.Time        // end of the period for which the current rates apply
	sources         []arrivalSource // the scenario's request sources, then one record source per group
	groups          []consumerGroup
	consumers       []consumer
	random          rng.Stream

	requestsMade      []float64     // requests per caller since the last resetCounters
	published         []float64     // records per service since the last resetCounters
	timeToPublishSum  []float64     // total seconds from request to published record, per service
	busyThreadSeconds []float64     // cumulative per service, up to the last sample
	samplesWithQueue  []int         // consecutive samples with queued calls, per instance
	negligibleWait    time.Duration // shorter queue waits do not count for samplesWithQueue
	// publishOutcome returns the acknowledgement latency of a record that a service publishes, and
	// whether publishing succeeds.
	publishOutcome func(now sim.Time, service int) (time.Duration, bool)
}

// An arrivalSource generates requests or records at a rate.
type arrivalSource struct {
	rate             float64 // arrivals per second
	untilNextArrival float64 // integral of the rate that remains until the next arrival
	isEvenlySpaced   bool
}

// A consumerGroup is a group of consumers that call services.
type consumerGroup struct {
	firstConsumer, consumerCount, nextConsumer int     // range in testbed.consumers, and round-robin position
	processedRecords                           float64 // total records that the group has processed
}

// A consumer polls the available records, and polls again when it has processed all of them, as in
// the batch model.
type consumer struct {
	group              int
	lag                int // records waiting at the brokers
	polled, inProgress int // polled records that wait for a thread, and those that have one
}

// The kinds of testbed events.
const (
	evService     sim.Kind = iota
	evArrival              // the entity is an index into testbed.sources
	evPublishDone          // the entity is 1 on success; the argument is the ticket
)

// newTestbed returns a testbed with the given number of consumers in each group.
func (p *Plan) newTestbed(members []int, seed uint64, onRequestEnd func(now, since sim.Time, caller int, outcome services.RequestOutcome)) *testbed {
	const negligibleWaitsPerSample = 20 // a 1 % overload builds up such a wait within the warm-up
	spec := p.spec
	r := &testbed{
		spec: spec, negligibleWait: p.sampleInterval / negligibleWaitsPerSample, random: rng.New(seed, "services", "lapse"), requestsMade: make([]float64, len(spec.Requests)),
		published: make([]float64, len(spec.Services)), timeToPublishSum: make([]float64, len(spec.Services)), busyThreadSeconds: make([]float64, len(spec.Services)),
	}
	for i := range spec.Requests {
		r.sources = append(r.sources, arrivalSource{isEvenlySpaced: spec.Requests[i].Arrivals == scenario.EvenlySpaced})
	}
	calls := make([][]int, len(spec.Groups))
	for g := range spec.Groups {
		calls[g] = spec.Groups[g].Processing.Calls
		r.sources, r.groups = append(r.sources, arrivalSource{}), append(r.groups, consumerGroup{firstConsumer: len(r.consumers), consumerCount: members[g]})
		for range members[g] {
			r.consumers = append(r.consumers, consumer{group: g})
		}
	}
	for i := range r.sources {
		r.sources[i].untilNextArrival = r.drawGap(i)
	}
	r.run = services.New(services.Options{
		Services: spec.Services, Requests: spec.Requests, ConsumerCalls: calls, Seed: seed, Environment: r, OnRequestEnd: onRequestEnd,
		Engine: &r.engine, EventKind: evService, WarmupEnd: sim.Never, End: sim.Never,
	})
	r.samplesWithQueue = make([]int, r.run.InstanceCount())
	return r
}

func (r *testbed) drawGap(source int) float64 {
	if r.sources[source].isEvenlySpaced {
		return 1
	}
	return r.random.Exp()
}

// runSample runs the testbed for duration d at the given load, and returns the busy thread-seconds
// of each service in that time.
func (r *testbed) runSample(load []float64, d time.Duration) []float64 {
	r.ratesValidUntil = r.now.Add(d)
	for i := range r.sources {
		r.sources[i].rate = load[i]
		r.scheduleNextArrival(r.now, i)
	}
	for at, _ := r.engine.PeekTime(); at <= r.ratesValidUntil; at, _ = r.engine.PeekTime() {
		switch e, _ := r.engine.Next(); e.Kind {
		case evService:
			r.run.HandleEvent(e.At, e.Entity, e.Arg)
		case evArrival:
			r.onArrival(e.At, int(e.Entity))
		case evPublishDone:
			r.run.CompletePublish(e.At, e.Arg, e.Entity == 1)
		}
	}
	r.now = r.ratesValidUntil
	for i := range r.samplesWithQueue {
		if r.samplesWithQueue[i]++; r.run.OldestQueuedSince(i) > r.now.Add(-r.negligibleWait) {
			r.samplesWithQueue[i] = 0
		}
	}
	busy := make([]float64, len(r.busyThreadSeconds))
	for i, s := range r.run.ThreadUsage(r.now) {
		busy[i], r.busyThreadSeconds[i] = s.BusySeconds-r.busyThreadSeconds[i], s.BusySeconds
	}
	return busy
}

// scheduleNextArrival schedules the next arrival of source i, if it falls within the period of the
// current rate.
func (r *testbed) scheduleNextArrival(now sim.Time, i int) {
	s := &r.sources[i]
	if rest := s.rate * r.ratesValidUntil.Sub(now).Seconds(); s.untilNextArrival >= rest {
		s.untilNextArrival -= rest
		return
	}
	r.engine.Schedule(min(r.ratesValidUntil, now.Add(time.Duration(s.untilNextArrival/s.rate*float64(time.Second)))), evArrival, sim.Entity(i), 0)
	s.untilNextArrival = r.drawGap(i)
}

func (r *testbed) onArrival(now sim.Time, source int) {
	r.scheduleNextArrival(now, source)
	if source < len(r.requestsMade) {
		r.requestsMade[source]++
		r.run.StartRequest(now, source)
		return
	}
	if g := &r.groups[source-len(r.requestsMade)]; g.consumerCount > 0 {
		g.nextConsumer = (g.nextConsumer + 1) % g.consumerCount
		r.consumers[g.firstConsumer+g.nextConsumer].lag++
		r.processRecords(now, g.firstConsumer+g.nextConsumer)
	}
}

// maxSimulatedPollRecords caps the size of a poll for clients without a limit. It is large enough
// that waiting for the last record of a poll has a negligible effect.
const maxSimulatedPollRecords = 2000

func pollSize(g *scenario.Group) int {
	return int(min(max(1, g.Config.MaxPollRecords), maxSimulatedPollRecords))
}

// processRecords hands polled records to a consumer's free threads, and polls again if the previous
// poll is finished.
func (r *testbed) processRecords(now sim.Time, i int) {
	m := &r.consumers[i]
	g := &r.spec.Groups[m.group]
	if m.polled+m.inProgress == 0 {
		m.polled = min(m.lag, pollSize(g))
		m.lag -= m.polled
	}
	for ; m.polled > 0 && m.inProgress < max(1, g.Processing.Threads); m.polled, m.inProgress = m.polled-1, m.inProgress+1 {
		r.run.CallFromConsumer(now.Add(g.Processing.Time), m.group, int32(i), 0)
	}
}

// OnResponse implements services.Environment. The testbed's consumers have no failure handling and
// retry until they succeed.
func (r *testbed) OnResponse(now sim.Time, consumerID int32, _ int64, _ bool) {
	r.consumers[consumerID].inProgress--
	r.groups[r.consumers[consumerID].group].processedRecords++
	r.processRecords(now, int(consumerID))
}

// Publish implements services.Environment.
func (r *testbed) Publish(now sim.Time, p services.Publication) {
	r.published[p.Service]++
	r.timeToPublishSum[p.Service] += now.Sub(p.RequestStart).Seconds()
	after, succeeded := r.publishOutcome(now, p.Service)
	if !succeeded {
		r.engine.Schedule(now.Add(after), evPublishDone, 0, p.Ticket)
		return
	}
	r.engine.Schedule(now.Add(after), evPublishDone, 1, p.Ticket)
}

// giveUnlimitedBacklog gives each consumer of a group more records than it can ever process.
func (r *testbed) giveUnlimitedBacklog(group int) {
	g := &r.groups[group]
	for i := g.firstConsumer; i < g.firstConsumer+g.consumerCount; i++ {
		r.consumers[i].lag = math.MaxInt / 2
		r.processRecords(r.now, i)
	}
}

// setFault starts or ends a fault on the instances that it targets.
func (r *testbed) setFault(f *scenario.Fault, active bool) {
	for n := range r.spec.Services[f.Target.Service].Instances {
		switch {
		case f.Target.Node != 0 && f.Target.Node != n+1:
		case active:
			r.run.InjectFault(r.now, f.Target.Service, n, services.InstanceFaultOf(f))
		default:
			r.run.ClearFault(f.Target.Service, n, services.InstanceFaultOf(f))
		}
	}
}
