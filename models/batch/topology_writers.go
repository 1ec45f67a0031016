package batch

import (
	"slices"

	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// writerOf is the producer with which each member of a group writes what it has read; nil: it writes nothing.
func writerOf(g *scenario.Group) *scenario.Producer {
	if f := g.Processing.Failing; g.Writer == nil && f != nil {
		return f.Writer
	}
	return g.Writer
}

// pairWriters gives each member of a group that copies its producer: both stand in the same order.
func (p *plan) pairWriters() {
	next := slices.IndexFunc(p.producers, func(x producerPlan) bool { return x.producer >= p.own })
	for i := range p.members {
		if m := &p.members[i]; writerOf(&p.spec.Groups[m.group]) != nil {
			m.writer, p.producers[next].member = producerID(next), memberID(i)
			next++
		}
	}
}

// copiesTo is the topic into which a group copies what it reads.
func (p *plan) copiesTo(group int32) int {
	writer := p.members[p.groups[group].first].writer
	return p.spec.Producers[p.producers[writer].producer].Topic
}

// charge counts records for a producer; copies for all whose records the group reads.
func (p *plan) charge(to []int64, producer int, records int64) {
	if producer < p.own {
		to[producer] += records
		return
	}
	for i := range p.spec.Groups {
		if g := &p.spec.Groups[i]; writerOf(g) != nil && g.Name == p.spec.Producers[producer].Name {
			for k := range p.spec.Producers {
				if k != producer && slices.Contains(g.Topics, p.spec.Producers[k].Topic) {
					p.charge(to, k, records)
				}
			}
		}
	}
}

// withWriters is a scenario with the producers of its groups that write behind its own, and with their retry topics. They
// offer nothing by themselves.
func withWriters(spec *scenario.Spec) *scenario.Spec {
	all := *spec
	all.Producers, all.Topics, all.Groups = slices.Clip(all.Producers), slices.Clip(all.Topics), slices.Clone(all.Groups)
	for i := range all.Groups {
		g := &all.Groups[i]
		if writerOf(g) == nil {
			continue
		}
		w := *writerOf(g)
		w.Instances = g.MostMembers()
		w.Rate = scenario.Curve{Shape: scenario.ConstantRate, Weekend: 1}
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
		// What a producer gives up its member reads and sends again: as if it had gone on.
		w.Config.MaxBlock, w.Config.DeliveryTimeout = scenario.Forever, scenario.Forever
		all.Producers = append(all.Producers, w)
	}
	return &all
}

// retryTopic is where a group writes records that it is to try again. Each pause has its own partitions, as many as the
// largest topic of the group: so records wait in the order in which they are due. Spring Kafka and others have a topic for
// each pause, which is the same to brokers.
func retryTopic(spec *scenario.Spec, g *scenario.Group) scenario.Topic {
	t := spec.Topics[g.Topics[0]]
	t.Name, t.Assignment, t.Partitions = g.Name+"-retry", nil, 0
	for _, read := range g.Topics {
		t.Partitions = max(t.Partitions, spec.Topics[read].Partitions)
	}
	t.Partitions *= len(g.Processing.Failing.Pauses)
	return t
}
