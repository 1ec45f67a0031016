package parse

import (
	"slices"
	"strings"

	"github.com/kafkasim/kafkasim/scenarios/kafkaconfig"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// forward finds the topic into which a group copies what it reads, or nil.
func (s *resolver) forward(g *scenario.Group, f *fileConsumer) *int {
	w := &f.forward.is
	if !w.topic.given() || len(g.Topics) == 0 {
		return nil
	}
	topic, good := s.topicElsewhere("forward", &w.topic, &w.cluster, g.Cluster, &f.alike)
	if !good {
		return nil
	}
	return &topic
}

// writersOf has the producers with which a group writes what it forwards, or has to try again.
func (s *resolver) writersOf(g *scenario.Group, f *fileConsumer) {
	if g.Forward != nil {
		g.Writer = s.writer(g, f, *g.Forward)
	} else if x := g.Processing.Failing; x != nil && x.Then == scenario.RetryTopic && len(g.Topics) > 0 {
		x.Writer = s.writer(g, f, g.Topics[0]) // its retry topic is as that one
	}
}

// writer is the producer with which a group writes: the one of its name says how, else it has the
// defaults of the group's framework and client.
func (s *resolver) writer(g *scenario.Group, f *fileConsumer, topic int) *scenario.Producer {
	p := &scenario.Producer{Name: g.Name, Topic: topic, Instances: g.Members, Client: g.Client, Arrivals: scenario.Poisson, Partitioner: scenario.DefaultPartitioner}
	said := s.writerNamed(g.Name, "group "+g.Name+" writes the records that it reads, so its producer has only a client, settings and transactions",
		"client", "config", "client_options", "transactions", "user", "compression_ratio")
	p.Client = said.is.client.or(g.Client)
	own := *said
	own.is.name.is = g.Name
	if g.Delivery == scenario.ExactlyOnce && !own.is.transactions.known {
		own.is.transactions.known, own.is.transactions.node = true, f.delivery.node
	}
	if f.framework.known && p.Client == scenario.Java {
		framework := frameworkNamed(f.framework.node.text)
		for _, h := range framework.byItself(kafkaconfig.ProducerScope, nil) {
			if !slices.ContainsFunc(said.is.config.is, func(x scenario.Setting) bool { return x.Name == h.kafka }) {
				own.is.config.is = append(slices.Clip(own.is.config.is), scenario.Setting{Name: h.kafka, Value: h.value, By: framework.name})
			}
		}
	}
	s.producerConfig(p, &own)
	return p
}

// writerNamed is what the file says of the producer with which somebody of this name writes; an empty one if it says nothing.
// Only some keys have a meaning there.
func (s *resolver) writerNamed(name, why string, keys ...string) *value[fileProducer] {
	said := &value[fileProducer]{node: &node{}}
	s.writers = slices.DeleteFunc(s.writers, func(v *value[fileProducer]) bool {
		its := v.is.name.is == name
		if its {
			said = v
		}
		return its
	})
	for _, e := range said.node.entries {
		if e.key != "name" && e.key != "count" && !slices.Contains(keys, e.key) {
			s.problem(e.at, "%s: %s; remove it", e.key, why)
		}
	}
	return said
}

// idleWriters refuses producers without a rate and a topic that are no group's.
func (s *resolver) idleWriters() {
	for _, v := range s.writers {
		if !v.is.name.known {
			continue
		}
		s.problem(v.node.at, "producer %s has no topic and no rate, as only those have with which a group forwards or a service publishes; add both, or forward: TOPIC to a group or publishes: TOPIC to a service of this name",
			v.is.name.is)
	}
}

// forwardLoops refuses groups that forward records round in a circle.
func (s *resolver) forwardLoops() {
	readers := make(map[int][]int) // groups that forward, by topic that they read
	for g := range s.spec.Groups {
		if s.spec.Groups[g].Forward == nil {
			continue
		}
		for _, t := range s.spec.Groups[g].Topics {
			readers[t] = append(readers[t], g)
		}
	}
	l := loops{groups: s.spec.Groups, readers: readers, state: make([]visit, len(s.spec.Groups))}
	for g := range s.spec.Groups {
		if circle := l.from(g); circle != nil {
			s.problem(s.file.consumers.is[circle[0]].is.forward.is.topic.node.at, "forward: records would go round for ever, through %s; let one of them forward elsewhere", strings.Join(l.names(circle), ", "))
			return
		}
	}
}

// A visit is how far a search for circles has come with a group.
type visit uint8

const (
	unvisited visit = iota
	underWay
	visited
)

// loops searches the groups for a circle, depth first.
type loops struct {
	groups  []scenario.Group
	readers map[int][]int
	state   []visit
	path    []int
}

// from is a circle that records get into which group g forwards, or nil.
func (l *loops) from(g int) []int {
	switch l.state[g] {
	case visited:
		return nil
	case underWay:
		return l.path[slices.Index(l.path, g):]
	case unvisited:
	}
	l.state[g] = underWay
	l.path = append(l.path, g)
	if to := l.groups[g].Forward; to != nil {
		for _, next := range l.readers[*to] {
			if circle := l.from(next); circle != nil {
				return circle
			}
		}
	}
	l.state[g] = visited
	l.path = l.path[:len(l.path)-1]
	return nil
}

func (l *loops) names(groups []int) []string {
	names := make([]string, len(groups))
	for i, g := range groups {
		names[i] = l.groups[g].Name
	}
	return names
}
