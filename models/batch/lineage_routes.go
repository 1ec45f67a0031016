package batch

import (
	"iter"
	"slices"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/models/result/way"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// A route leads from a producer to one of the destinations that its records must reach to count as delivered: a final
// group, or a topic that no group reads.
type route struct {
	scenario.Path
	pathIndex int // into Spec.Paths, or -1 for a direct route, which has no counts of its own
}

// A routeTable holds the routes of a scenario. It is empty if there are neither paths nor copies.
type routeTable struct {
	paths      []scenario.Path
	ends       []scenario.PipelineEnd
	byProducer [][]route // the routes of Spec.Paths come first
}

func newRouteTable(p *topology) *routeTable {
	spec := p.originalSpec
	t := &routeTable{paths: spec.Paths(), ends: spec.PipelineEnds()}
	if len(t.paths) == 0 && len(p.spec.Producers) == p.scenarioProducerCount &&
		!slices.ContainsFunc(spec.Producers, func(x scenario.Producer) bool { return x.HasOutbox }) {
		return t
	}
	t.byProducer = make([][]route, len(spec.Producers))
	for i, path := range t.paths {
		t.byProducer[path.Producer] = append(t.byProducer[path.Producer], route{path, i})
	}
	for i := range spec.Producers {
		for _, topic := range spec.TopicsWrittenBy(&spec.Producers[i]) {
			t.addDirectRoutes(p, i, topic)
		}
	}
	return t
}

// addDirectRoutes adds a route to each reader of a producer's topic that is on no path, or else to the unread topic.
func (t *routeTable) addDirectRoutes(p *topology, producer, topic int) {
	routes := &t.byProducer[producer]
	add := func(group int, more ...scenario.Step) {
		steps := append([]scenario.Step{
			{Kind: scenario.ProducerStep, Index: producer}, {Kind: scenario.TopicStep, Index: topic},
		}, more...)
		*routes = append(*routes, route{scenario.Path{Producer: producer, Group: group, Steps: steps}, -1})
	}
	if len(p.topics[topic].subscribers) == 0 {
		add(noGroup)
	}
	for _, s := range p.topics[topic].subscribers {
		group := p.groups[s.groupIndex].scenarioIndex
		if !slices.ContainsFunc(*routes, func(r route) bool { return r.hasGroup(group) && r.hasTopic(topic) }) {
			add(group, scenario.Step{Kind: scenario.GroupStep, Index: group})
		}
	}
}

// hasPath reports whether a producer is the start of one of Spec.Paths.
func (t *routeTable) hasPath(producer int) bool {
	return producer < len(t.byProducer) && len(t.byProducer[producer]) > 0 && t.byProducer[producer][0].pathIndex >= 0
}

func (r *route) hasGroup(scenarioGroup int) bool {
	return r.StepIndex(scenario.GroupStep, scenarioGroup) >= 0
}

func (r *route) hasTopic(topic int) bool { return r.StepIndex(scenario.TopicStep, topic) >= 0 }

// stepOf returns the step that is responsible for what a group on the route, or noGroup, has done in a certain way.
func (r *route) stepOf(scenarioGroup int, how way.Way) int {
	if scenarioGroup == noGroup {
		return 0
	}
	if step := r.StepIndex(scenario.FailoverStep, scenarioGroup); step >= 0 && how.IsSwitch() {
		return step
	}
	return r.StepIndex(scenario.GroupStep, scenarioGroup)
}

// pathsOf iterates over the routes of a producer that are in Spec.Paths, and their counts.
func (c *cluster) pathsOf(producer int) iter.Seq2[*route, *result.PathCounts] {
	return func(yield func(*route, *result.PathCounts) bool) {
		table := c.preparedScenario.routes
		if !table.hasPath(producer) {
			return
		}
		for i := range table.byProducer[producer] {
			if r := &table.byProducer[producer][i]; r.pathIndex < 0 || !yield(r, &c.lineage.paths[r.pathIndex]) {
				return
			}
		}
	}
}

func (p *topology) isRetryTopic(topic int) bool { return topic >= len(p.originalSpec.Topics) }

// readersOf returns the bit mask of those subscribers of a topic whose scenarioIndex is selected.
func (p *topology) readersOf(topic int, isSelected func(scenarioGroup int) bool) (mask uint32) {
	for _, s := range p.topics[topic].subscribers {
		if g := &p.groups[s.groupIndex]; isSelected(g.scenarioIndex) {
			mask |= 1 << g.processedByBitIndex
		}
	}
	return mask
}
