package batch

import (
	"slices"

	"github.com/kafkasim/kafkasim/models/kafka/clientrules"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// producerSpecForGroup returns the producer that each member of g uses to forward or retry records, or
// nil if the group produces nothing.
func producerSpecForGroup(g *scenario.Group) *scenario.Producer {
	if f := g.Processing.Failing; g.Writer == nil && f != nil {
		return f.Writer
	}
	return g.Writer
}

// pairMembersWithProducers gives each member of a consumer group that forwards or retries records
// its own producer instance. Members and producer instances are listed in the same order.
func (p *topology) pairMembersWithProducers() {
	next := slices.IndexFunc(p.producers, func(x producerInfo) bool { return x.specIndex >= p.scenarioProducerCount })
	for i := range p.members {
		if m := &p.members[i]; producerSpecForGroup(&p.spec.Groups[m.groupIndex]) != nil {
			m.producer = producerID(next)
			p.producers[next].member = memberID(i)
			next++
		}
	}
}

// forwardingTopic returns the index of the topic that a group forwards its records to.
func (p *topology) forwardingTopic(group int32) int {
	producerIndex := p.members[p.groups[group].firstMember].producer
	return p.spec.Producers[p.producers[producerIndex].specIndex].Topic
}

// withConsumerGroupProducers returns a copy of spec with one extra producer for each group that forwards or
// retries records, and with the groups' retry topics. The extra producers generate no load of their
// own.
func withConsumerGroupProducers(spec *scenario.Spec) *scenario.Spec {
	extended := *spec
	extended.Producers = slices.Clip(extended.Producers)
	extended.Topics = slices.Clip(extended.Topics)
	extended.Groups = slices.Clone(extended.Groups)
	for i := range extended.Groups {
		g := &extended.Groups[i]
		if producerSpecForGroup(g) == nil {
			continue
		}
		w := *clientrules.WithUnlimitedRetries(producerSpecForGroup(g))
		w.Instances = g.MaxMembers()
		w.Rate = scenario.RateCurve{Shape: scenario.ConstantRate, Weekend: 1}
		w.RecordSize = scenario.RecordSize{Mean: 1, P99: 1, Fixed: true}
		for k := range spec.Producers {
			if p := &spec.Producers[k]; slices.Contains(g.Topics, p.Topic) && p.Keys.Count > 0 {
				w.Keys = p.Keys
			}
		}
		if g.Writer == nil {
			w.Topic = len(extended.Topics)
			extended.Topics = append(extended.Topics, retryTopic(spec, g))
			g.Topics = append(slices.Clip(g.Topics), w.Topic)
		}
		// Disable the producer's timeouts, for the same reason as its limit on retries.
		w.Config.MaxBlock = scenario.Forever
		w.Config.DeliveryTimeout = scenario.Forever
		extended.Producers = append(extended.Producers, w)
	}
	return &extended
}

// retryTopic returns the topic to which a group writes records that it will retry. Each retry delay
// has its own range of partitions, as many as the group's largest topic has, so records queue in
// the order in which they become due. Spring Kafka and similar frameworks use one topic per delay,
// which is equivalent for the brokers.
func retryTopic(spec *scenario.Spec, g *scenario.Group) scenario.Topic {
	t := spec.Topics[g.Topics[0]]
	t.Name = g.Name + "-retry"
	t.Assignment = nil
	t.Partitions = 0
	for _, read := range g.Topics {
		t.Partitions = max(t.Partitions, spec.Topics[read].Partitions)
	}
	t.Partitions *= len(g.Processing.Failing.Pauses)
	return t
}
