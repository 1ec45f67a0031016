package batch

import (
	"slices"

	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// groupProducerSpec returns the producer that each member of g uses to forward or retry records, or
// nil if the group produces nothing.
func groupProducerSpec(g *scenario.Group) *scenario.Producer {
	if f := g.Processing.Failing; g.Writer == nil && f != nil {
		return f.Writer
	}
	return g.Writer
}

// pairMembersWithProducers links each member of a producing group to its own producer instance.
// Members and instances are listed in the same order.
func (p *topology) pairMembersWithProducers() {
	next := slices.IndexFunc(p.producers, func(x producerInfo) bool { return x.specIndex >= p.scenarioProducers })
	for i := range p.members {
		if m := &p.members[i]; groupProducerSpec(&p.spec.Groups[m.group]) != nil {
			m.producer, p.producers[next].member = producerID(next), memberID(i)
			next++
		}
	}
}

// forwardingTopic returns the index of the topic that a group forwards its records to.
func (p *topology) forwardingTopic(group int32) int {
	writer := p.members[p.groups[group].firstMember].producer
	return p.spec.Producers[p.producers[writer].specIndex].Topic
}

// attributeRecords adds records to a producer's entry in counts. Forwarded records are attributed
// instead to every producer whose topic the forwarding group consumes.
func (p *topology) attributeRecords(counts []int64, producer int, records int64) {
	if producer < p.scenarioProducers {
		counts[producer] += records
		return
	}
	for i := range p.spec.Groups {
		if g := &p.spec.Groups[i]; groupProducerSpec(g) != nil && g.Name == p.spec.Producers[producer].Name {
			for k := range p.spec.Producers {
				if k != producer && slices.Contains(g.Topics, p.spec.Producers[k].Topic) {
					p.attributeRecords(counts, k, records)
				}
			}
		}
	}
}

// withGroupProducers returns a copy of spec with one extra producer for each group that forwards or
// retries records, and with the groups' retry topics. The extra producers generate no load of their
// own.
func withGroupProducers(spec *scenario.Spec) *scenario.Spec {
	all := *spec
	all.Producers, all.Topics, all.Groups = slices.Clip(all.Producers), slices.Clip(all.Topics), slices.Clone(all.Groups)
	for i := range all.Groups {
		g := &all.Groups[i]
		if groupProducerSpec(g) == nil {
			continue
		}
		w := *groupProducerSpec(g)
		w.Instances = g.MaxMembers()
		w.Rate = scenario.RateCurve{Shape: scenario.ConstantRate, Weekend: 1}
		w.RecordSize = scenario.RecordSize{Mean: 1, P99: 1, Fixed: true}
		for k := range spec.Producers {
			if p := &spec.Producers[k]; slices.Contains(g.Topics, p.Topic) && p.Keys.Count > 0 {
				w.Keys = p.Keys
			}
		}
		if g.Writer == nil {
			w.Topic = len(all.Topics)
			all.Topics = append(all.Topics, retryTopic(spec, g))
			g.Topics = append(slices.Clip(g.Topics), w.Topic)
		}
		// A consumer would reread and resend any record that its producer gave up on, which is
		// equivalent to a producer that never gives up.
		w.Config.MaxBlock, w.Config.DeliveryTimeout = scenario.Forever, scenario.Forever
		all.Producers = append(all.Producers, w)
	}
	return &all
}

// retryTopic returns the topic to which a group writes records that it will retry. Each retry delay
// has its own range of partitions, as many as the group's largest topic has, so records queue in
// the order in which they become due. Spring Kafka and similar frameworks use one topic per delay,
// which is equivalent for the brokers.
func retryTopic(spec *scenario.Spec, g *scenario.Group) scenario.Topic {
	t := spec.Topics[g.Topics[0]]
	t.Name, t.Assignment, t.Partitions = g.Name+"-retry", nil, 0
	for _, read := range g.Topics {
		t.Partitions = max(t.Partitions, spec.Topics[read].Partitions)
	}
	t.Partitions *= len(g.Processing.Failing.Pauses)
	return t
}
