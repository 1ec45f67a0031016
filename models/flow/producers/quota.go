package producers

import (
	"slices"

	"github.com/kafkasim/kafkasim/models/flow/quota"
	"github.com/kafkasim/kafkasim/models/flow/recordstream"
	"github.com/kafkasim/kafkasim/models/flow/setup"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/scenarios/scenario/metricname"
)

// AddQuotas computes the allowance of every client with a quota and throttles the producers that
// exceed theirs.
func AddQuotas(p *setup.Scenario) {
	registry := NewQuotaRegistry(p)
	for i := range p.Clients {
		if a := registry.ProducerAllowance(i); a != nil {
			name := p.Clients[i].Spec.Name
			p.QuotaWarnings = append(p.QuotaWarnings,
				registry.Warnings("producer "+name, metricname.OfProducer(name), a)...)
			Throttle(p, i, a)
		}
	}
	p.GroupQuotas = make([]*quota.Allowance, len(p.Spec.Groups))
	for g := range p.Spec.Groups {
		if a := registry.GroupAllowance(g); a != nil {
			name := p.Spec.Groups[g].Name
			p.QuotaWarnings = append(p.QuotaWarnings, registry.Warnings("group "+name, metricname.OfGroup(name), a)...)
			p.GroupQuotas[g] = a
		}
	}
}

// NewQuotaRegistry returns the quotas of all clients of a scenario.
func NewQuotaRegistry(p *setup.Scenario) *quota.Registry {
	clients := make([]quota.Producer, len(p.Clients))
	for i := range p.Clients {
		clients[i] = quota.Producer{Spec: p.Clients[i].Spec, Cluster: p.Clients[i].ClusterIndex}
	}
	return quota.NewRegistry(p.Spec, p.Streams, clients)
}

// Throttle limits a producer's rate to its quota, if the producer ever exceeds it. The
// result holds for all runs in which nothing else limits the producer's writes.
func Throttle(p *setup.Scenario, producer int, a *quota.Allowance) {
	w := &p.Clients[producer]
	w.Quota = a
	if w.Spec.Arrivals == scenario.SendAfterAck { // It slows down instead of building a backlog.
		return
	}
	if hasQuotaOnReroutedWrites(p, producer) { // Its rate in each cluster depends on the run (runSendQueues).
		return
	}
	b := newEmptySendQueue(p, w, nil)
	all := p.NewStream(producer, w.Spec.Topic, 1, w.RateCurve)
	b.AddStream(setup.NoIndex, &all)
	_, last := p.LoadAndRunEnd()
	b.AdvanceTo(last, nil)
	if !b.HasQueued() {
		return
	}
	w.Backlog, w.RateCurve = b.Finish(p.ProducerTopicOf)
	for i := range p.Streams {
		if s := &p.Streams[i]; s.IsWrittenBy(producer) {
			s.SetAcceptedRate(w.RateCurve, b.Streams()[0].Delay())
		} else if s.ProducerIndex == producer { // As in updateForwardedRates, a copy has no delay.
			s.SetAcceptedRate(w.RateCurve, nil)
		}
	}
}

// hasQuotaOnReroutedWrites reports whether a producer client has a quota, and its producer sometimes
// writes to another cluster. Each cluster enforces the quota separately.
func hasQuotaOnReroutedWrites(p *setup.Scenario, client int) bool {
	return p.Clients[client].Spec.Config.Quota.LimitsProducers() &&
		slices.ContainsFunc(p.Streams, func(s recordstream.Stream) bool {
			return s.ProducerClientIndex == client && s.IsRerouted
		})
}

// reroutedClientsWithQuotas returns the clients whose quota depends on the run's failovers, and so
// has yet to be applied.
func (st *Stage) reroutedClientsWithQuotas() (clients []int) {
	for client := range st.producers {
		if hasQuotaOnReroutedWrites(st.Scenario, client) {
			clients = append(clients, client)
		}
	}
	return clients
}
