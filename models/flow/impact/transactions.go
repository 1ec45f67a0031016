package impact

import (
	"slices"

	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// HoldsRecordsDuringCommits reports whether records queue up in a producer's application while it
// commits a transaction. Incidents are sampled without the transactions of such a producer, so that an
// Outcome describes only its own partitions. The caller combines the outcomes.
func HoldsRecordsDuringCommits(p *scenario.Producer) bool {
	return p.Config.Transactional && p.Arrivals != scenario.SendAfterAck
}

// removeTransactions makes the reduced producers of an incident idempotent instead of transactional if
// they hold records during commits.
func (c *topicClients) removeTransactions(reduced []scenario.Producer) {
	for i := range reduced {
		if !c.isForwardedTo && HoldsRecordsDuringCommits(&c.distinctProducerConfigs[i]) {
			reduced[i].Config.Transactional = false
			reduced[i].CommitEvery = 0
		}
	}
}

// asTransactionStateIncident returns the incident in the terms of s.transactionState.
func (s *Sampler) asTransactionStateIncident(incident Incident) Incident {
	cluster := s.spec.Topics[incident.TopicIndex].Cluster
	incident.TopicIndex = slices.IndexFunc(s.transactionState.spec.Topics, func(t scenario.Topic) bool {
		return t.Cluster == cluster
	})
	incident.IsTransactionState = false
	return incident
}

// newTransactionStateSampler returns a sampler whose topics stand for __transaction_state, or nil if no
// producer needs them. A coordinator responds once it has written to that topic with acks=all, so it
// stalls for as long as an ordinary producer of the topic would.
func (s *Sampler) newTransactionStateSampler(options Options) *Sampler {
	spec := *s.spec
	spec.Topics = nil
	spec.Producers = nil
	spec.Groups = nil
	spec.Faults = nil
	// A service refers to its producer by its index.
	spec.Services = nil
	spec.Requests = nil
	for _, p := range s.spec.Producers {
		if !HoldsRecordsDuringCommits(&p) {
			continue
		}
		topic := s.spec.Topics[p.Topic]
		cluster := &spec.Clusters[topic.Cluster]
		topic.ReplicationFactor = min(cluster.Config.TransactionsReplicated, len(cluster.InitialBrokers()))
		topic.Config.MinInsyncReplicas = cluster.Config.TransactionsMinISR
		topic.Name = "__transaction_state"
		topic.Config.UncleanElection = false
		p.Topic = len(spec.Topics)
		p.Topics = nil
		p.Standby = nil
		p.Instances = 1
		p.Arrivals = scenario.PoissonArrivals
		p.Config.Transactional = false
		p.CommitEvery = 0
		spec.Topics = append(spec.Topics, topic)
		spec.Producers = append(spec.Producers, p)
	}
	if len(spec.Topics) == 0 {
		return nil
	}
	// Progress must not be called concurrently.
	options.Cache = s.Cache
	options.Progress = nil
	sampler := NewSampler(&spec, options)
	sampler.unroundedWaitTimes = s.unroundedWaitTimes
	return sampler
}
