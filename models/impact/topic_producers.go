package impact

import (
	"slices"

	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// producersByTopic returns, for each topic, the ascending indexes of the producers whose records
// reach it. These are its direct producers or, if it has none, the producers that fail over to it
// or whose records are forwarded to it.
func producersByTopic(spec *scenario.Spec) [][]int {
	g := topicFlowGraph{
		producers: make([][]int, len(spec.Topics)), sources: make([][]int, len(spec.Topics)), resolved: make([]bool, len(spec.Topics)),
	}
	for i := range spec.Producers {
		p := &spec.Producers[i]
		for _, t := range p.TopicIndexes() {
			g.producers[t], g.resolved[t] = append(g.producers[t], i), true
			if p.Standby != nil {
				g.addEdge(t, p.Standby.Topic)
			}
		}
	}
	for i := range spec.Groups {
		if to := spec.Groups[i].Forward; to != nil {
			for _, t := range spec.Groups[i].Topics {
				g.addEdge(t, *to)
			}
		}
	}
	for i := range spec.Faults {
		g.addEvacuation(spec, &spec.Faults[i])
	}
	for t := range g.producers {
		g.resolveProducers(t)
	}
	return g.producers
}

type topicFlowGraph struct {
	producers [][]int // producer indexes per topic
	sources   [][]int // per topic, the topics whose records may reach it
	resolved  []bool
}

func (g *topicFlowGraph) addEdge(from, to int) {
	if !slices.Contains(g.sources[to], from) {
		g.sources[to] = append(g.sources[to], from)
	}
}

// addEvacuation adds an edge from each topic of an evacuated cluster to the topic that replaces it.
func (g *topicFlowGraph) addEvacuation(spec *scenario.Spec, f *scenario.Fault) {
	if f.Kind != scenario.Evacuation {
		return
	}
	for i := range spec.Producers {
		for _, t := range spec.Producers[i].TopicIndexes() {
			if to := spec.EvacuationTopic(&spec.Producers[i], t, f.To); spec.Topics[t].Cluster == f.Target.Cluster && to >= 0 {
				g.addEdge(t, to)
			}
		}
	}
}

// resolveProducers returns the producers of a topic, following its source topics if it has no
// direct producer.
func (g *topicFlowGraph) resolveProducers(topic int) []int {
	if !g.resolved[topic] {
		g.resolved[topic] = true
		for _, t := range g.sources[topic] {
			g.producers[topic] = append(g.producers[topic], g.resolveProducers(t)...)
		}
		slices.Sort(g.producers[topic])
		g.producers[topic] = slices.Compact(g.producers[topic])
	}
	return g.producers[topic]
}
