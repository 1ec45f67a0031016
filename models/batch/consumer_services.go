package batch

import (
	"slices"

	"github.com/kafkasim/kafkasim/models/services"
	"github.com/kafkasim/kafkasim/models/workload"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
	"github.com/kafkasim/kafkasim/sim/rng"
)

// resetServices creates the simulated application services, which publish to Kafka or are called by
// consumers, for a new simulation run.
func (cl *clients) resetServices() {
	spec := cl.topology.spec
	if len(spec.Services) == 0 {
		return
	}
	calledServices := make([][]int, len(spec.Groups))
	stopsRetrying := make([]bool, len(spec.Groups))
	for g := range spec.Groups {
		calledServices[g] = spec.Groups[g].Processing.Calls
		stopsRetrying[g] = !spec.Groups[g].Processing.Failing.RetriesCallsForever()
	}
	for i := range spec.Services {
		p := servicePublisher{
			waitsForAck: spec.Services[i].Acknowledged, reachesKafka: len(spec.ReachablePublishingServices(i)) > 0,
		}
		if by := spec.Services[i].Publishes; by != nil {
			p.firstProducer = producerID(slices.IndexFunc(cl.topology.producers, func(x producerInfo) bool {
				return x.specIndex == *by
			}))
		}
		cl.servicePublishers = append(cl.servicePublishers, p)
	}
	for i := range spec.Requests {
		cl.callerRecordSizes = append(cl.callerRecordSizes, recordSizeSampler{
			workload.NewSizeSampler(spec.Requests[i].RecordSize),
			rng.New(cl.seed, "requests/"+spec.Requests[i].Name, "sizes"),
		})
	}
	cl.services = services.New(services.Options{
		Services:              spec.Services,
		RequestSources:        spec.Requests,
		RequestRateCurves:     cl.preparedScenario.serviceRequestRates,
		ServicesCalledByGroup: calledServices,
		SkipsRetriesByGroup:   stopsRetrying,
		Seed:                  cl.seed,
		Environment:           cl,
		Engine:                &cl.engine,
		EventKind:             evServiceEvent,
		Start:                 sim.Time(prologueDuration),
		WarmupEnd:             cl.cluster.metrics.warmupEnd,
		End:                   cl.loadEndTime,
		OnLatency:             cl.observeRequest,
	})
	cl.cluster.metrics.readWaits.services = cl.services
}

// startServiceCalls starts the application's threads on the polled records. A record's finish time
// is known only when the services that it calls have responded.
func (cl *clients) startServiceCalls(i memberID) {
	m := &cl.cluster.consumers.members[i]
	m.pollGeneration++
	m.firstPostponedRecordIndex = 0
	for ; m.firstPostponedRecordIndex < len(m.polledRecords) &&
		m.polledRecords[m.firstPostponedRecordIndex].result != attemptPostponed; m.firstPostponedRecordIndex++ {
		m.polledRecords[m.firstPostponedRecordIndex].startDelay = maxProcessingTime
		m.polledRecords[m.firstPostponedRecordIndex].finishDelay = maxProcessingTime
	}
	m.nextServiceCallIndex = 0
	m.unfinishedServiceCalls = m.firstPostponedRecordIndex
	for range min(max(1, m.config.Processing.Threads), m.firstPostponedRecordIndex) {
		cl.startNextRecordServiceCalls(m.processingStart, i)
	}
}

// startNextRecordServiceCalls starts the next polled record on a free thread. The thread processes
// the record and then calls the downstream services.
func (cl *clients) startNextRecordServiceCalls(now sim.Time, i memberID) {
	m := &cl.cluster.consumers.members[i]
	r := &m.polledRecords[m.nextServiceCallIndex]
	r.startDelay = now.Sub(m.processingStart)
	cl.services.CallFromConsumer(m.downstreamDependency.finishTime(now, r.baseProcessingTime), m.groupIndex, int32(i),
		m.pollGeneration<<32|int64(m.nextServiceCallIndex))
	m.nextServiceCallIndex++
}

// serviceCallFailedFlag is the bit that marks a failed downstream service call. It is set in the
// int64 tag that identifies the polled record for which the call was made.
const serviceCallFailedFlag = 1 << 31

// OnResponse handles the completion of a record's service calls: either the last response or the
// first error. For a paused consumer, the event is deferred until it resumes.
func (cl *clients) OnResponse(now sim.Time, member int32, tag int64, ok bool) {
	if !ok {
		tag |= serviceCallFailedFlag
	}
	m := &cl.cluster.consumers.members[member]
	if p := &cl.net.processes[m.node]; p.paused {
		p.deferredEvents = append(p.deferredEvents, sim.Event{Kind: evServiceResponse, Entity: m.node, Arg: tag})
		return
	}
	cl.onServiceResponse(now, memberID(member), tag)
}

func (cl *clients) onServiceResponse(now sim.Time, i memberID, tag int64) {
	m := &cl.cluster.consumers.members[i]
	if m.down || !m.isProcessing || m.pollGeneration != tag>>32 {
		return
	}
	r := &m.polledRecords[tag&(serviceCallFailedFlag-1)]
	if tag&serviceCallFailedFlag != 0 {
		if retryAt := cl.onServiceCallFailed(now, i, r); retryAt != sim.Never {
			m.workBeforeCurrentPoll.cpuTime += r.baseProcessingTime
			cl.services.CallFromConsumer(m.downstreamDependency.finishTime(max(retryAt,
				now.Add(scenario.DefaultServiceCallBackoff)), r.baseProcessingTime), m.groupIndex, int32(i),
				tag&^serviceCallFailedFlag)
			return
		}
	}
	r.finishDelay = now.Sub(m.processingStart)
	if m.nextServiceCallIndex < m.firstPostponedRecordIndex {
		cl.startNextRecordServiceCalls(now, i)
	}
	m.unfinishedServiceCalls--
	if m.unfinishedServiceCalls == 0 {
		cl.schedulePollDone(now, m)
	}
}
