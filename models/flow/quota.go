package flow

import (
	"slices"

	"github.com/kafkasim/kafkasim/models/flow/quota"
	"github.com/kafkasim/kafkasim/models/flow/recordstream"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// addQuotas computes the allowance of every client with a quota and throttles the producers that
// exceed theirs.
func (p *precomputedScenario) addQuotas() {
	clients := make([]quota.Producer, len(p.producers))
	for i := range p.producers {
		clients[i] = quota.Producer{Spec: p.producers[i].spec, Cluster: p.producers[i].clusterIndex}
	}
	registry := quota.NewRegistry(p.spec, p.streams, clients)
	for i := range p.producers {
		if a := registry.ProducerAllowance(i); a != nil {
			p.quotaWarnings = append(p.quotaWarnings, registry.Warnings("producer "+p.producers[i].spec.Name, a)...)
			p.throttleProducer(i, a)
		}
	}
	p.groupQuotas = make([]*quota.Allowance, len(p.spec.Groups))
	for g := range p.spec.Groups {
		if a := registry.GroupAllowance(g); a != nil {
			p.quotaWarnings = append(p.quotaWarnings, registry.Warnings("group "+p.spec.Groups[g].Name, a)...)
			p.groupQuotas[g] = a
		}
	}
}

// throttleProducer limits a producer's rate to its quota, if the producer ever exceeds it. The
// result holds for all runs in which nothing else limits the producer's writes.
func (p *precomputedScenario) throttleProducer(producer int, a *quota.Allowance) {
	w := &p.producers[producer]
	if w.quota = a; w.spec.Arrivals == scenario.SendAfterAck { // It slows down instead of building a backlog.
		return
	}
	if p.hasQuotaOnReroutedWrites(producer) { // Its rate in each cluster depends on the run (applyWriteLimits).
		return
	}
	b := p.newProducerBacklog(w)
	all := p.newStream(producer, w.spec.Topic, 1, w.rateCurve)
	b.AddStream(noIndex, &all)
	_, last := p.loadAndRunEnd()
	if b.AdvanceTo(last, nil); !b.HasQueued() {
		return
	}
	w.backlog, w.rateCurve = b.Finish(p.producerTopicOf)
	for i := range p.streams {
		if s := &p.streams[i]; s.ProducerIndex == producer {
			s.SetAcceptedRate(w.rateCurve, b.Streams()[0].Delay())
		}
	}
}

// hasQuotaOnReroutedWrites reports whether a producer client has a quota, and its producer sometimes
// writes to another cluster. Each cluster enforces the quota separately.
func (p *precomputedScenario) hasQuotaOnReroutedWrites(client int) bool {
	return p.producers[client].spec.Config.Quota.LimitsProducers() &&
		slices.ContainsFunc(p.streams, func(s recordstream.Stream) bool {
			return s.ProducerClientIndex == client && s.IsRerouted
		})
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
