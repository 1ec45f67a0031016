package batch

import (
	"slices"

	"github.com/kafkasim/kafkasim/models/services"
	"github.com/kafkasim/kafkasim/models/workload"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
	"github.com/kafkasim/kafkasim/sim/rng"
)

// resetServices makes the services around Kafka.
func (cl *clients) resetServices() {
	spec := cl.plan.spec
	if len(spec.Services) == 0 {
		return
	}
	readers, givesUp := make([][]int, len(spec.Groups)), make([]bool, len(spec.Groups))
	for g := range spec.Groups {
		readers[g], givesUp[g] = spec.Groups[g].Processing.Calls, !spec.Groups[g].Processing.Failing.Insists()
	}
	for i := range spec.Services {
		p := publisher{acknowledged: spec.Services[i].Acknowledged}
		if by := spec.Services[i].Publishes; by != nil {
			p.first = producerID(slices.IndexFunc(cl.plan.producers, func(x producerPlan) bool { return x.producer == *by }))
		}
		cl.publishers = append(cl.publishers, p)
	}
	for i := range spec.Requests {
		cl.loads = append(cl.loads, recordSizes{workload.NewSizes(spec.Requests[i].RecordSize), rng.New(cl.seed, "requests/"+spec.Requests[i].Name, "sizes")})
	}
	cl.services = services.New(services.Options{
		Services: spec.Services, Requests: spec.Requests, Curves: cl.shared.requests, Readers: readers, GivesUp: givesUp, Seed: cl.seed, Outside: cl,
		Engine: &cl.engine, Kind: evService, Start: sim.Time(prologue), Warm: cl.cluster.observed.warmupEnds, End: cl.loadEnd,
	})
}

// beginCalls has the threads of an application begin with what it has polled. When a record is done is known when the
// services that it needs have answered.
func (cl *clients) beginCalls(i memberID) {
	m := &cl.cluster.consumers.members[i]
	m.polls++
	m.toCall = 0
	for ; m.toCall < len(m.polled) && m.polled[m.toCall].trial != postponed; m.toCall++ {
		m.polled[m.toCall].begun, m.polled[m.toCall].done = endless, endless
	}
	m.next, m.left = 0, m.toCall
	for range min(max(1, m.config.Processing.Threads), m.toCall) {
		cl.callNextService(m.workFrom, i)
	}
}

// callNextService gives a thread the next record: its own work, and then the services.
func (cl *clients) callNextService(now sim.Time, i memberID) {
	m := &cl.cluster.consumers.members[i]
	r := &m.polled[m.next]
	r.begun = now.Sub(m.workFrom)
	cl.services.Ask(now.Add(m.downstream.takes(r.work)), m.group, int32(i), m.polls<<32|int64(m.next))
	m.next++
}

// failedCall is set in the tag of a record for which a service has not answered.
const failedCall = 1 << 31

// Answered is the last answer that a record of a member needs, or the first that is an error. A member that is paused hears it later.
func (cl *clients) Answered(now sim.Time, who int32, tag int64, good bool) {
	if !good {
		tag |= failedCall
	}
	m := &cl.cluster.consumers.members[who]
	if p := &cl.net.processes[m.node]; p.paused {
		p.deferred = append(p.deferred, sim.Event{Kind: evAnswered, Entity: m.node, Arg: tag})
		return
	}
	cl.onAnswered(now, memberID(who), tag)
}

func (cl *clients) onAnswered(now sim.Time, i memberID, tag int64) {
	m := &cl.cluster.consumers.members[i]
	if m.down || !m.processing || m.polls != tag>>32 {
		return
	}
	r := &m.polled[tag&(failedCall-1)]
	if tag&failedCall != 0 {
		if again := cl.callFailed(now, i, r); again != sim.Never {
			cl.services.Ask(max(again, now.Add(scenario.CallAgain)).Add(m.downstream.takes(r.work)), m.group, int32(i), tag&^failedCall)
			return
		}
	}
	r.done = now.Sub(m.workFrom)
	if m.next < m.toCall {
		cl.callNextService(now, i)
	}
	if m.left--; m.left == 0 {
		cl.planPollDone(now, m)
	}
}
