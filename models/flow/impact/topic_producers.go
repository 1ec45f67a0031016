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
		producerIndexesByTopic: make([][]int, len(spec.Topics)),
		sourceTopicsByTopic:    make([][]int, len(spec.Topics)),
		isTopicResolved:        make([]bool, len(spec.Topics)),
	}
	for i := range spec.Producers {
		p := &spec.Producers[i]
		for _, t := range p.TopicIndexes() {
			g.producerIndexesByTopic[t] = append(g.producerIndexesByTopic[t], i)
			g.isTopicResolved[t] = true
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
	for t := range g.producerIndexesByTopic {
		g.resolveProducers(t)
	}
	return g.producerIndexesByTopic
}

type topicFlowGraph struct {
	producerIndexesByTopic [][]int
	sourceTopicsByTopic    [][]int // for each topic, the topics whose records may be forwarded or redirected to it
	isTopicResolved        []bool
}

func (g *topicFlowGraph) addEdge(from, to int) {
	if !slices.Contains(g.sourceTopicsByTopic[to], from) {
		g.sourceTopicsByTopic[to] = append(g.sourceTopicsByTopic[to], from)
	}
}

// addEvacuation adds an edge from each topic of an evacuated cluster to the topic that replaces it.
func (g *topicFlowGraph) addEvacuation(spec *scenario.Spec, f *scenario.Fault) {
	if f.Kind != scenario.ClusterEvacuation {
		return
	}
	for i := range spec.Producers {
		for _, t := range spec.Producers[i].TopicIndexes() {
			to := spec.EvacuationTopic(&spec.Producers[i], t, f.To)
			if spec.Topics[t].Cluster == f.Target.Cluster && to >= 0 {
				g.addEdge(t, to)
			}
		}
	}
}

// resolveProducers returns the producers of a topic, following its source topics if it has no
// direct producer.
func (g *topicFlowGraph) resolveProducers(topic int) []int {
	if !g.isTopicResolved[topic] {
		g.isTopicResolved[topic] = true
		for _, t := range g.sourceTopicsByTopic[topic] {
			g.producerIndexesByTopic[topic] = append(g.producerIndexesByTopic[topic], g.resolveProducers(t)...)
		}
		slices.Sort(g.producerIndexesByTopic[topic])
		g.producerIndexesByTopic[topic] = slices.Compact(g.producerIndexesByTopic[topic])
	}
	return g.producerIndexesByTopic[topic]
}
