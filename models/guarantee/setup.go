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
	clusters   []cluster
	topics     []topic
	topicItems []item
	// producers has the scenario's producers, followed by one entry for each group, which is set if
	// the group writes its output to a topic.
	producers     []producer
	groups        []group
	writes, reads uses
}

// uses lists each combination of a client and a topic that it writes to or reads from.
type uses struct {
	items         []item
	client, topic []int   // of each item
	ofTopic       [][]int // indices into items
}

func (u *uses) add(client, topic int, it item) {
	u.ofTopic[topic] = append(u.ofTopic[topic], len(u.items))
	u.items, u.client, u.topic = append(u.items, it), append(u.client, client), append(u.topic, topic)
}

func (u *uses) ofTopics(topics []int) []int {
	var all []int
	for _, t := range topics {
		all = append(all, u.ofTopic[t]...)
	}
	return all
}

// NewSetup indexes a scenario.
func NewSetup(spec *scenario.Spec) *Setup {
	s := &Setup{Spec: spec, producers: make([]producer, len(spec.Producers)+len(spec.Groups))}
	s.writes.ofTopic, s.reads.ofTopic = make([][]int, len(spec.Topics)), make([][]int, len(spec.Topics))
	for i := range spec.Clusters {
		s.clusters = append(s.clusters, clusterOf(&spec.Clusters[i]))
	}
	for i := range spec.Producers {
		s.addProducer(i, &spec.Producers[i])
	}
	for i := range spec.Groups {
		g := &spec.Groups[i]
		s.groups = append(s.groups, groupOf(g))
		it := item{name: g.Name, stem: stemOf(g.Name), load: float64(g.Members), size: int64(g.Processing.Time), settings: fmt.Sprint(s.groups[i])}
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
	s.producers[index] = producerOf(p)
	peak := p.Rate.Peak
	for _, point := range p.Rate.Points {
		peak = max(peak, point.Rate)
	}
	it := item{
		name: p.Name, stem: stemOf(p.Name), load: roundLoad(float64(peak) / float64(len(p.Writes()))),
		size: int64(p.RecordSize.Mean), settings: fmt.Sprint(s.producers[index]),
	}
	for _, t := range p.Writes() {
		s.writes.add(index, t, it)
	}
	if p.Standby != nil {
		it.load = 0
		s.writes.add(index, p.Standby.Topic, it)
	}
}

func (s *Setup) addTopic(index int) {
	t := &s.Spec.Topics[index]
	s.topics = append(s.topics, topicOf(t, &s.clusters[t.Cluster]))
	it := item{name: t.Name, cluster: s.Spec.Clusters[t.Cluster].Name, stem: stemOf(t.Name), size: int64(t.Partitions)}
	for _, u := range s.writes.ofTopic[index] {
		it.load += s.writes.items[u].load
	}
	it.load = roundLoad(it.load)
	name, settings := func(c *item) string { return c.name }, func(c *item) string { return c.settings }
	it.writers, it.readers = s.writes.join(index, name), s.reads.join(index, name)
	own := s.topics[index]
	own.cluster = 0 // an index, which changes with the order of the clusters
	it.settings = fmt.Sprint(own, t.Config.RetentionTime, t.Config.RetentionBytes, compactionSetting(t) != "", s.writes.join(index, settings), s.reads.join(index, settings))
	s.topicItems = append(s.topicItems, it)
}

// join lists the distinct values of an attribute among the clients of a topic.
func (u *uses) join(topic int, attribute func(*item) string) string {
	values := make([]string, len(u.ofTopic[topic]))
	for i, index := range u.ofTopic[topic] {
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
func (s *Setup) writeGuarantees(p producer, topic int) []Guarantee {
	t := &s.topics[topic]
	return append(writes(p.acks, t, &s.clusters[t.cluster]), retries(&p)...)
}

func readGuarantees(g *group) []Guarantee { return []Guarantee{commits(g), positions(g)} }
