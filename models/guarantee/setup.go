package guarantee

import (
	"fmt"
	"math"
	"slices"
	"strings"

	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// A Setup indexes a scenario by topic, for comparison with another scenario.
type Setup struct {
	Spec       *scenario.Spec
	clusters   []clusterTraits
	topics     []topicTraits
	topicItems []matchItem
	// producers holds the scenario's producers, followed by one entry for each consumer group. A
	// group's entry is set only if the group writes its output to a topic.
	producers     []producerTraits
	groups        []groupTraits
	writes, reads topicClients
}

// topicClients lists each combination of a client and a topic that it writes to or reads from.
type topicClients struct {
	items                   []matchItem
	clientIndex, topicIndex []int   // client and topic of each element of items
	itemsByTopic            [][]int // indices into items, for each topic
}

func (u *topicClients) add(client, topic int, it matchItem) {
	u.itemsByTopic[topic] = append(u.itemsByTopic[topic], len(u.items))
	u.items, u.clientIndex, u.topicIndex = append(u.items, it), append(u.clientIndex, client), append(u.topicIndex, topic)
}

func (u *topicClients) itemsOfTopics(topics []int) []int {
	var all []int
	for _, t := range topics {
		all = append(all, u.itemsByTopic[t]...)
	}
	return all
}

// NewSetup indexes a scenario.
func NewSetup(spec *scenario.Spec) *Setup {
	s := &Setup{Spec: spec, producers: make([]producerTraits, len(spec.Producers)+len(spec.Groups))}
	s.writes.itemsByTopic, s.reads.itemsByTopic = make([][]int, len(spec.Topics)), make([][]int, len(spec.Topics))
	for i := range spec.Clusters {
		s.clusters = append(s.clusters, clusterTraitsOf(&spec.Clusters[i]))
	}
	for i := range spec.Producers {
		s.addProducer(i, &spec.Producers[i])
	}
	for i := range spec.Groups {
		g := &spec.Groups[i]
		s.groups = append(s.groups, groupTraitsOf(g))
		it := matchItem{name: g.Name, stem: stemOf(g.Name), load: float64(g.Members), size: int64(g.Processing.Time), settings: fmt.Sprint(s.groups[i])}
		for _, t := range g.Topics {
			s.reads.add(i, t, it)
		}
		if g.Writer != nil {
			s.addProducer(len(spec.Producers)+i, g.Writer)
		}
	}
	for i := range spec.Topics {
		s.addTopic(i)
	}
	return s
}

func (s *Setup) addProducer(index int, p *scenario.Producer) {
	s.producers[index] = producerTraitsOf(p)
	peak := p.Rate.Peak
	for _, point := range p.Rate.Points {
		peak = max(peak, point.Rate)
	}
	it := matchItem{
		name: p.Name, stem: stemOf(p.Name), load: roundLoad(float64(peak) / float64(len(p.TopicIndexes()))),
		size: int64(p.RecordSize.Mean), settings: fmt.Sprint(s.producers[index]),
	}
	for _, t := range p.TopicIndexes() {
		s.writes.add(index, t, it)
	}
	if p.Standby != nil {
		it.load = 0
		s.writes.add(index, p.Standby.Topic, it)
	}
}

func (s *Setup) addTopic(index int) {
	t := &s.Spec.Topics[index]
	s.topics = append(s.topics, topicTraitsOf(t, &s.clusters[t.Cluster]))
	it := matchItem{name: t.Name, cluster: s.Spec.Clusters[t.Cluster].Name, stem: stemOf(t.Name), size: int64(t.Partitions)}
	for _, u := range s.writes.itemsByTopic[index] {
		it.load += s.writes.items[u].load
	}
	it.load = roundLoad(it.load)
	name, settings := func(c *matchItem) string { return c.name }, func(c *matchItem) string { return c.settings }
	it.producerNames, it.groupNames = s.writes.joinAttribute(index, name), s.reads.joinAttribute(index, name)
	traits := s.topics[index]
	traits.clusterIndex = 0 // ignore the index, which depends on the order of the clusters
	it.settings = fmt.Sprint(traits, t.Config.RetentionTime, t.Config.RetentionBytes, compactionSetting(t) != "", s.writes.joinAttribute(index, settings), s.reads.joinAttribute(index, settings))
	s.topicItems = append(s.topicItems, it)
}

// joinAttribute returns the distinct values of an attribute among the clients of a topic, sorted
// and separated by commas.
func (u *topicClients) joinAttribute(topic int, attribute func(*matchItem) string) string {
	values := make([]string, len(u.itemsByTopic[topic]))
	for i, index := range u.itemsByTopic[topic] {
		values[i] = attribute(&u.items[index])
	}
	slices.Sort(values)
	return strings.Join(slices.Compact(values), ",")
}

// roundLoad removes the floating-point error of sums, so that equal loads are equal keys.
func roundLoad(load float64) float64 { return math.Round(load*1e6) / 1e6 }

// AllTopics returns the indices of all topics.
func (s *Setup) AllTopics() []int {
	all := make([]int, len(s.topics))
	for i := range all {
		all[i] = i
	}
	return all
}

// TopicName returns a topic's name, with its cluster if the scenario has several.
func (s *Setup) TopicName(index int) string {
	t := &s.Spec.Topics[index]
	if len(s.clusters) > 1 {
		return s.Spec.Clusters[t.Cluster].Name + ":" + t.Name
	}
	return t.Name
}

// writeGuarantees returns the guarantees of a producer for its writes to a topic.
func (s *Setup) writeGuarantees(p producerTraits, topic int) []Guarantee {
	t := &s.topics[topic]
	return append(writeGuaranteesFor(p.acks, t, &s.clusters[t.clusterIndex]), retryGuarantees(&p)...)
}

func readGuarantees(g *groupTraits) []Guarantee {
	return []Guarantee{commitGuarantee(g), offsetResetGuarantee(g)}
}
