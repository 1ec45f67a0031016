package flow

import (
	"math"
	"slices"

	"github.com/kafkasim/kafkasim/models/flow/recordstream"
	"github.com/kafkasim/kafkasim/models/flow/timespan"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// A producerQuota applies a quota to a producerBacklog, step by step.
type producerQuota struct {
	allowance     *quotaAllowance // nil if the producer has no quota
	streams       []recordstream.Stream
	rate          float64 // records/s that the quota allows in the current step
	creditRecords float64 // number of records above the quota that brokers still accept in a burst
}

// throttleProducer limits a producer's rate to its quota, if the producer ever exceeds it. The
// result holds for all runs in which nothing else limits the producer's writes.
func (p *precomputedScenario) throttleProducer(producer int, a *quotaAllowance) {
	w := &p.producers[producer]
	if w.quota = a; w.spec.Arrivals == scenario.SendAfterAck { // It slows down instead of building a backlog.
		return
	}
	if p.hasQuotaOnReroutedWrites(producer) { // Its rate in each cluster depends on the run (applyWriteLimits).
		return
	}
	b := p.newProducerBacklog(w)
	all := p.newStream(producer, w.spec.Topic, 1, w.rateCurve)
	b.addStream(noIndex, &all)
	_, last := p.loadAndRunEnd()
	if b.advanceTo(last, nil); b.outcome.backlogTime == 0 {
		return
	}
	w.setBacklog(p, b)
	for i := range p.streams {
		if s := &p.streams[i]; s.ProducerIndex == producer {
			s.SetAcceptedRate(w.rateCurve, b.streams[0].finishDelay())
		}
	}
}

// hasQuotaOnReroutedWrites reports whether a producer client has a quota, and its producer sometimes
// writes to another cluster. Each cluster enforces the quota separately.
func (p *precomputedScenario) hasQuotaOnReroutedWrites(client int) bool {
	return p.producers[client].spec.Config.Quota.LimitsProducers() && slices.ContainsFunc(p.streams, func(s recordstream.Stream) bool { return s.ProducerClientIndex == client && s.IsRerouted })
}

// reroutedClientsWithQuotas returns the clients whose quota depends on the run's failovers, and so
// has yet to be applied.
func (sm *simulation) reroutedClientsWithQuotas() (clients []int) {
	for client := range sm.producers {
		if sm.hasQuotaOnReroutedWrites(client) {
			clients = append(clients, client)
		}
	}
	return clients
}

// maxRate returns the records per second that the quota allows throughout a period.
func (q *producerQuota) maxRate(x timespan.Span) float64 {
	if q.allowance == nil {
		return math.Inf(1)
	}
	return q.allowance.minAllowedRate(q.streams, x.From, x.To)
}

// beginStep returns how many records the quota allows in a step.
func (q *producerQuota) beginStep(step timespan.Span) float64 {
	if q.rate = q.maxRate(step); q.allowance != nil && step.From == 0 {
		q.creditRecords = q.allowance.burstWindow.Seconds() * q.rate
	}
	return q.rate*step.To.Sub(step.From).Seconds() + q.creditRecords
}

// endStep updates the burst credit after a step, and reports whether the producer has reached its
// quota.
func (q *producerQuota) endStep(step timespan.Span, accepted float64) bool {
	if q.allowance == nil {
		return false
	}
	unused := q.rate - accepted/step.To.Sub(step.From).Seconds()
	if unused > 1e-6*q.rate { // Ignore rounding errors.
		q.creditRecords = q.allowance.burstWindow.Seconds() * unused
		return false
	}
	q.creditRecords = max(0, q.creditRecords+unused*step.To.Sub(step.From).Seconds())
	return true
}
