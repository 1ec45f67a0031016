package timelapse

import (
	"cmp"
	"math"
	"time"

	"github.com/kafkasim/kafkasim/models/result/way"
	"github.com/kafkasim/kafkasim/models/services"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
	"github.com/kafkasim/kafkasim/sim/rng"
)

// A serviceTestbed runs the services of a scenario without Kafka. Requests and records arrive at
// the rates passed to runAtLoad.
type serviceTestbed struct {
	*Model
	engine          sim.Engine
	serviceRun      *services.Run
	now             sim.Time
	ratesValidUntil sim.Time        // end of the period for which the current rates apply
	arrivalSources  []arrivalSource // arrival generators: one per request source, followed by one per consumer group
	groups          []consumerGroup
	consumers       []consumer
	random          rng.Stream
	publishQueues   []publishQueue // per service
	speedup         float64        // seconds of the day that one simulated second represents

	// number of requests started per request source since the last resetCounters
	startedCountByRequestSource []float64
	// records that backlogged consumers polled since the last resetCounters
	polledBacklogRecords float64
	// records that requests made each service publish since the last resetCounters
	publishedRecordsByService      []float64
	totalSecondsToPublishByService []float64 // total seconds from request to published record, per service
	routeThreadSecondsAtReset      []float64 // cumulative thread time per route at the last resetCounters
	busyThreadSeconds              []float64 // cumulative thread time per service, up to the last runAtLoad call
	// per instance, consecutive checks at which calls were waiting for a thread
	consecutiveQueuedTicksByInstance []int
	negligibleQueueWait              time.Duration // longest wait at which a queue still counts as empty
	// publishOutcome returns the acknowledgement latency of a record that a service publishes, its cause,
	// and whether publishing succeeds.
	publishOutcome func(now sim.Time, service int) (time.Duration, PublishDelay, bool)
}

// An arrivalSource generates requests or records at a rate.
type arrivalSource struct {
	rate                       float64 // arrivals per second
	normalizedGapToNextArrival float64 // gap to the next arrival, in units of the mean gap at the current rate
	isEvenlySpaced             bool
}

// A consumerGroup is a group of consumers that call services.
type consumerGroup struct {
	// the group's first index and count in serviceTestbed.consumers, and its round-robin position
	firstConsumer, consumerCount, nextConsumer int
	threadCount                                int // threads per consumer
	// indexes in serviceTestbed.consumers of the additional consumers that setActivity uses
	backloggedConsumers []int
	processedRecords    float64 // total records that the group has processed
	failedRecords       float64 // those of processedRecords whose service calls failed
}

// A consumer polls the available records, and polls again when it has processed all of them, as in
// the batch model.
type consumer struct {
	group                            int
	lag                              int // number of records that the consumer has not polled yet
	backloggedThreads                int // if positive, the consumer has this many threads, and every poll is full
	polledRecords, recordsInProgress int // number of polled records that wait for a thread, and number being processed
}

// The kinds of testbed events.
const (
	evService sim.Kind = iota
	evArrival          // a request or record arrives; the event's entity is an index into arrivalSources
	// evPublishDone fires when Kafka responds to a published record; the event's entity is 1 on success,
	// and its argument identifies the call.
	evPublishDone
)

// newTestbed returns a testbed with the given number of consumers in each group.
func (m *Model) newTestbed(
	members []int,
	seed uint64,
	onRequestEnd func(now, since sim.Time, caller int, outcome services.RequestOutcome, failure way.Count),
) *serviceTestbed {
	// Waits under 1/20 of a step are negligible. A 1 % overload reaches that wait during the warm-up.
	const tickToNegligibleWaitRatio = 20
	spec := m.spec
	tb := &serviceTestbed{
		Model:                          m,
		speedup:                        1,
		negligibleQueueWait:            m.tickInterval / tickToNegligibleWaitRatio,
		random:                         rng.New(seed, "services", "lapse"),
		startedCountByRequestSource:    make([]float64, len(m.routes)),
		routeThreadSecondsAtReset:      make([]float64, len(m.routes)),
		publishedRecordsByService:      make([]float64, len(spec.Services)),
		totalSecondsToPublishByService: make([]float64, len(spec.Services)),
		busyThreadSeconds:              make([]float64, len(spec.Services)),
	}
	for _, route := range m.routes {
		tb.arrivalSources = append(tb.arrivalSources, arrivalSource{
			isEvenlySpaced: spec.Requests[route.Source].Arrivals == scenario.EvenlySpacedArrivals,
		})
	}
	for _, l := range m.publishLimits {
		tb.publishQueues = append(tb.publishQueues, publishQueue{PublishLimit: l})
	}
	calls := make([][]int, len(spec.Groups))
	skipsRetries := make([]bool, len(spec.Groups))
	for g := range spec.Groups {
		calls[g] = spec.Groups[g].Processing.Calls
		skipsRetries[g] = !spec.Groups[g].Processing.Failing.RetriesCallsForever()
		count, threads := m.reducedGroupSize(g, members[g])
		tb.arrivalSources = append(tb.arrivalSources, arrivalSource{})
		tb.groups = append(tb.groups, consumerGroup{
			firstConsumer: len(tb.consumers), consumerCount: count, threadCount: threads,
		})
		for range count {
			tb.consumers = append(tb.consumers, consumer{group: g})
		}
	}
	for i := range tb.arrivalSources {
		tb.arrivalSources[i].normalizedGapToNextArrival = tb.drawNormalizedArrivalGap(i)
	}
	tb.serviceRun = services.New(services.Options{
		Services:              m.simulatedServices,
		Reductions:            m.reductions,
		RequestSources:        m.simulatedRequests,
		ServicesCalledByGroup: calls,
		SkipsRetriesByGroup:   skipsRetries,
		Seed:                  seed,
		Environment:           tb,
		OnRequestEnd:          onRequestEnd,
		Engine:                &tb.engine,
		EventKind:             evService,
		WarmupEnd:             sim.Never,
		End:                   sim.Never,
	})
	tb.consecutiveQueuedTicksByInstance = make([]int, tb.serviceRun.InstanceCount())
	return tb
}

func (tb *serviceTestbed) drawNormalizedArrivalGap(source int) float64 {
	if tb.arrivalSources[source].isEvenlySpaced {
		return 1
	}
	return tb.random.Exp()
}

// runAtLoad runs the testbed for duration d at the given load, and returns the busy thread-seconds
// of each service in that time. Both have their real size, unlike the testbed's counters.
func (tb *serviceTestbed) runAtLoad(load []float64, d time.Duration) []float64 {
	tb.ratesValidUntil = tb.now.Add(d)
	for i := range tb.arrivalSources {
		tb.arrivalSources[i].rate = load[i] / tb.scaleFactor
		tb.scheduleNextArrival(tb.now, i)
	}
	for at, _ := tb.engine.NextEventTime(); at <= tb.ratesValidUntil; at, _ = tb.engine.NextEventTime() {
		switch e, _ := tb.engine.Next(); e.Kind {
		case evService:
			tb.serviceRun.HandleEvent(e.At, e.Entity, e.Arg)
		case evArrival:
			tb.onArrival(e.At, int(e.Entity))
		case evPublishDone:
			tb.serviceRun.CompletePublish(e.At, e.Arg, e.Entity == 1)
		}
	}
	tb.now = tb.ratesValidUntil
	for i := range tb.consecutiveQueuedTicksByInstance {
		tb.consecutiveQueuedTicksByInstance[i]++
		if tb.serviceRun.OldestQueuedRequestStart(i) > tb.now.Add(-tb.negligibleQueueWait) {
			tb.consecutiveQueuedTicksByInstance[i] = 0
		}
	}
	busy := make([]float64, len(tb.busyThreadSeconds))
	for i, s := range tb.serviceRun.ThreadUsage(tb.now) {
		busy[i] = (s.BusyThreadSeconds - tb.busyThreadSeconds[i]) * tb.scaleFactor
		tb.busyThreadSeconds[i] = s.BusyThreadSeconds
	}
	return busy
}

// scheduleNextArrival schedules the next arrival of source i, if it falls within the period of the
// current rate.
func (tb *serviceTestbed) scheduleNextArrival(now sim.Time, i int) {
	s := &tb.arrivalSources[i]
	if rest := s.rate * tb.ratesValidUntil.Sub(now).Seconds(); s.normalizedGapToNextArrival >= rest {
		s.normalizedGapToNextArrival -= rest
		return
	}
	tb.engine.Schedule(min(tb.ratesValidUntil,
		now.Add(time.Duration(s.normalizedGapToNextArrival/s.rate*float64(time.Second)))), evArrival, sim.Entity(i), 0)
	s.normalizedGapToNextArrival = tb.drawNormalizedArrivalGap(i)
}

func (tb *serviceTestbed) onArrival(now sim.Time, source int) {
	tb.scheduleNextArrival(now, source)
	if source < len(tb.startedCountByRequestSource) {
		tb.startedCountByRequestSource[source]++
		tb.serviceRun.StartRequest(now, source)
		return
	}
	if g := &tb.groups[source-len(tb.startedCountByRequestSource)]; g.consumerCount > 0 {
		g.nextConsumer = (g.nextConsumer + 1) % g.consumerCount
		tb.consumers[g.firstConsumer+g.nextConsumer].lag++
		tb.processRecords(now, g.firstConsumer+g.nextConsumer)
	}
}

// maxSimulatedPollRecords caps the size of a poll for clients without a limit. It is large enough
// that waiting for the last record of a poll has a negligible effect.
const maxSimulatedPollRecords = 2000

func recordsPerPoll(g *scenario.Group) int {
	return int(min(max(1, g.Config.MaxPollRecords), maxSimulatedPollRecords))
}

// processRecords hands polled records to a consumer's free threads, and polls again if the previous
// poll is finished.
func (tb *serviceTestbed) processRecords(now sim.Time, i int) {
	c := &tb.consumers[i]
	g := &tb.spec.Groups[c.group]
	threads := cmp.Or(c.backloggedThreads, tb.groups[c.group].threadCount)
	switch {
	case c.polledRecords+c.recordsInProgress > 0:
	case c.backloggedThreads > 0:
		c.polledRecords = recordsPerPoll(g)
		tb.polledBacklogRecords += float64(c.polledRecords)
	default:
		c.polledRecords = min(c.lag, recordsPerPoll(g))
		c.lag -= c.polledRecords
	}
	for ; c.polledRecords > 0 &&
		c.recordsInProgress < threads; c.polledRecords, c.recordsInProgress = c.polledRecords-1, c.recordsInProgress+1 {
		tb.serviceRun.CallFromConsumer(now.Add(g.Processing.Time), c.group, int32(i), 0)
	}
}

// OnResponse implements services.Environment. The testbed's consumers only count failed attempts,
// because the flow model applies their on_failure policy.
func (tb *serviceTestbed) OnResponse(now sim.Time, consumerID int32, _ int64, ok bool) {
	if !ok {
		tb.groups[tb.consumers[consumerID].group].failedRecords++
	}
	tb.consumers[consumerID].recordsInProgress--
	tb.groups[tb.consumers[consumerID].group].processedRecords++
	tb.processRecords(now, int(consumerID))
}

// Publish implements services.Environment. It returns the result of recordID.
func (tb *serviceTestbed) Publish(now sim.Time, p services.PublishedRecord) int32 {
	if p.RequestSourceIndex >= 0 { // The caller counts the records that consumers cause, because it tracks their lag.
		tb.publishedRecordsByService[p.ServiceIndex]++
		tb.totalSecondsToPublishByService[p.ServiceIndex] += now.Sub(p.RequestStart).Seconds()
	}
	after, delay, succeeded := tb.publishOutcome(now, p.ServiceIndex)
	throttled, isAccepted := tb.waitForQuota(now, p.ServiceIndex)
	q := &tb.publishQueues[p.ServiceIndex]
	added := pickRandom(q.addedLatencies, &tb.random)
	if throttled > max(after, added) && q.PublishLimit == tb.publishLimits[p.ServiceIndex] {
		delay = Quota
	} else if max(throttled, added) > after {
		delay = Slowdown
	}
	after += throttled + added
	failed := tb.publishLimits[p.ServiceIndex].FailedFraction
	if !succeeded || !isAccepted || (failed > 0 && tb.random.Float64() < failed) {
		tb.engine.Schedule(now.Add(after), evPublishDone, 0, p.CompletionTicket)
	} else {
		tb.engine.Schedule(now.Add(after), evPublishDone, 1, p.CompletionTicket)
	}
	return recordID(p.ServiceIndex, delay)
}

// giveUnlimitedBacklog gives each consumer of a group more records than it can ever process.
func (tb *serviceTestbed) giveUnlimitedBacklog(group int) {
	g := &tb.groups[group]
	for i := g.firstConsumer; i < g.firstConsumer+g.consumerCount; i++ {
		tb.consumers[i].lag = math.MaxInt / 2
		tb.processRecords(tb.now, i)
	}
}

// setFaultActive starts or ends a fault on the instances that it targets.
func (tb *serviceTestbed) setFaultActive(f *scenario.Fault, active bool) {
	target := f.Target.Node - 1
	if target >= 0 && tb.IsScaledDown() {
		target = tb.reductions[f.Target.Service].SeparateInstance(target)
	}
	for n := range tb.simulatedServices[f.Target.Service].Instances {
		switch {
		case target >= 0 && target != n:
		case active:
			tb.serviceRun.InjectFault(tb.now, f.Target.Service, n, services.InstanceFaultOf(f))
		default:
			tb.serviceRun.ClearFault(f.Target.Service, n, services.InstanceFaultOf(f))
		}
	}
}
