package parse

import (
	"slices"
	"strings"

	"github.com/kafkasim/kafkasim/scenarios/kafkaconfig"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// resolveForwardTopic returns the index of the topic to which a group forwards its records, or nil.
func (s *resolver) resolveForwardTopic(g *scenario.Group, f *rawConsumerGroup) *int {
	w := &f.forward.val
	if !w.topic.isSet() || len(g.Topics) == 0 {
		return nil
	}
	topic, ok := s.lookupRemoteTopic("forward", &w.topic, &w.cluster, g.Cluster, &f.repeatInfo)
	if !ok {
		return nil
	}
	return &topic
}

// resolveGroupProducer creates the producer that a group uses to forward records or to write to its
// retry topic.
func (s *resolver) resolveGroupProducer(g *scenario.Group, f *rawConsumerGroup) {
	if g.Forward != nil {
		g.Writer = s.newGroupProducer(g, f, *g.Forward)
	} else if x := g.Processing.Failing; x != nil && x.Then == scenario.RetryTopic && len(g.Topics) > 0 {
		x.Writer = s.newGroupProducer(g, f, g.Topics[0]) // the retry topic is modelled on the group's first topic
	}
}

// newGroupProducer returns the producer that a group writes with. Its settings come from the
// producer entry with the group's name, and otherwise from the defaults of the group's framework
// and client.
func (s *resolver) newGroupProducer(g *scenario.Group, f *rawConsumerGroup, topic int) *scenario.Producer {
	p := &scenario.Producer{Name: g.Name, Topic: topic, Instances: g.Members, Client: g.Client, Arrivals: scenario.Poisson, Partitioner: scenario.DefaultPartitioner}
	entry := s.takeProducerSettings(g.Name, "group "+g.Name+" writes the records that it reads, so its producer has only a client, settings and transactions",
		"client", "config", "client_options", "transactions", "user", "compression_ratio")
	p.Client = entry.val.client.orDefault(g.Client)
	merged := *entry
	merged.val.name.val = g.Name
	if g.Delivery == scenario.ExactlyOnce && !merged.val.transactions.valid {
		merged.val.transactions.valid, merged.val.transactions.node = true, f.delivery.node
	}
	if f.framework.valid && p.Client == scenario.Java {
		framework := frameworkByName(f.framework.node.text)
		for _, h := range framework.addDefaults(kafkaconfig.ProducerScope, nil) {
			if !slices.ContainsFunc(entry.val.config.val, func(x scenario.Setting) bool { return x.Name == h.kafkaName }) {
				merged.val.config.val = append(slices.Clip(merged.val.config.val), scenario.Setting{Name: h.kafkaName, Value: h.value, DefaultOf: framework.name})
			}
		}
	}
	s.resolveProducerConfig(p, &merged)
	return p
}

// takeProducerSettings removes and returns the settings-only producer entry with the given name, or
// an empty entry if there is none. It reports keys other than name, count and the given keys.
func (s *resolver) takeProducerSettings(name, reason string, keys ...string) *yamlValue[rawProducer] {
	entry := &yamlValue[rawProducer]{node: &node{}}
	s.settingsOnlyProducers = slices.DeleteFunc(s.settingsOnlyProducers, func(v *yamlValue[rawProducer]) bool {
		matches := v.val.name.val == name
		if matches {
			entry = v
		}
		return matches
	})
	for _, e := range entry.node.entries {
		if e.key != "name" && e.key != "count" && !slices.Contains(keys, e.key) {
			s.errorf(e.pos, "%s: %s; remove it", e.key, reason)
		}
	}
	return entry
}

// reportUnusedProducerSettings reports producers without a topic and a rate that belong to no group
// or service.
func (s *resolver) reportUnusedProducerSettings() {
	for _, v := range s.settingsOnlyProducers {
		if !v.val.name.valid {
			continue
		}
		s.errorf(v.node.pos, "producer %s has no topic and no rate, as only those have with which a group forwards or a service publishes; add both, or forward: TOPIC to a group or publishes: TOPIC to a service of this name",
			v.val.name.val)
	}
}

// checkForwardingCycles reports groups that forward records in a cycle.
func (s *resolver) checkForwardingCycles() {
	forwarders := make(map[int][]int) // forwarding groups by the topic that they consume
	for g := range s.spec.Groups {
		if s.spec.Groups[g].Forward == nil {
			continue
		}
		for _, t := range s.spec.Groups[g].Topics {
			forwarders[t] = append(forwarders[t], g)
		}
	}
	l := forwardCycleFinder{groups: s.spec.Groups, forwardersByTopic: forwarders, state: make([]visitState, len(s.spec.Groups))}
	for g := range s.spec.Groups {
		if cycle := l.findCycle(g); cycle != nil {
			s.errorf(s.file.consumers.val[cycle[0]].val.forward.val.topic.node.pos, "forward: records would go round for ever, through %s; let one of them forward elsewhere", strings.Join(l.groupNames(cycle), ", "))
			return
		}
	}
}

// A visitState is the state of a group in the depth-first search for cycles.
type visitState uint8

const (
	unvisited visitState = iota
	visiting
	visited
)

// A forwardCycleFinder searches the forwarding groups for a cycle, depth first.
type forwardCycleFinder struct {
	groups            []scenario.Group
	forwardersByTopic map[int][]int
	state             []visitState
	path              []int
}

// findCycle returns the groups of a cycle that is reachable from group g, or nil.
func (l *forwardCycleFinder) findCycle(g int) []int {
	switch l.state[g] {
	case visited:
		return nil
	case visiting:
		return l.path[slices.Index(l.path, g):]
	case unvisited:
	}
	l.state[g] = visiting
	l.path = append(l.path, g)
	if to := l.groups[g].Forward; to != nil {
		for _, next := range l.forwardersByTopic[*to] {
			if cycle := l.findCycle(next); cycle != nil {
				return cycle
			}
		}
	}
	l.state[g] = visited
	l.path = l.path[:len(l.path)-1]
	return nil
}

func (l *forwardCycleFinder) groupNames(groups []int) []string {
	names := make([]string, len(groups))
	for i, g := range groups {
		names[i] = l.groups[g].Name
	}
	return names
}
