package parse

import (
	"cmp"
	"slices"

	"github.com/kafkasim/kafkasim/scenarios/quantity"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// addBrokers gives clusters the brokers that faults add, in the order of time, so that any fault may name them. It
// returns the numbers of those of each fault.
func (s *resolver) addBrokers() map[*fileFault][]int {
	var adding []*fileFault
	for i := range s.file.faults.is {
		if f := &s.file.faults.is[i].is; f.kind.is == scenario.AddBrokers && f.count.known {
			adding = append(adding, f)
		}
	}
	slices.SortStableFunc(adding, func(a, b *fileFault) int { return cmp.Compare(a.at.is, b.at.is) })
	added := make(map[*fileFault][]int)
	for _, f := range adding {
		c := &s.spec.Clusters[max(0, slices.Index(s.clusterNames(), f.cluster.is))]
		if len(c.Brokers)+f.count.is > maxBrokers {
			s.problem(f.count.node.at, "count: the cluster would have more than %s brokers", quantity.FormatInt(maxBrokers))
			continue
		}
		for racks := c.Racks(); len(racks) > 0 && len(added[f]) < f.count.is; {
			id := len(c.Brokers) + 1
			c.Brokers = append(c.Brokers, scenario.Broker{ID: id, Rack: racks[(id-1)%len(racks)], Hardware: c.Brokers[id-2].Hardware})
			c.Added++
			added[f] = append(added[f], id)
		}
	}
	return added
}

// move resolves what a fault that moves data says by itself.
func (s *resolver) move(out *scenario.Fault, v *value[fileFault], rule scenario.FaultRule, cluster int) {
	f := &v.is
	out.Move, out.Duration = &scenario.Move{Throttle: f.throttle.or(scenario.Unthrottled), Fill: s.added[f]}, scenario.Forever
	if duration := v.node.get("duration"); out.Kind == scenario.ReplaceBroker {
		out.Move.Away = f.duration.is
	} else if duration != nil {
		s.problem(duration.at, "duration: %s lasts until its replicas are copied, which reassign.time tells; remove it", faultKindWithArticle(out.Kind))
	}
	if len(rule.Targets) > 0 {
		out.Target = s.faultTarget(v, rule, cluster)
		return
	}
	if f.target.given() {
		s.problem(f.target.node.at, "target: %s has none; remove it", faultKindWithArticle(out.Kind))
	}
	for _, name := range f.topics.is {
		if !name.known {
			continue
		}
		topic, err := s.topic(name.is, cluster)
		if err != nil {
			s.problem(name.node.at, "topics: %s %v", quantity.QuoteName(name.is), err)
			continue
		}
		out.Move.Topics, cluster = append(out.Move.Topics, topic), s.spec.Topics[topic].Cluster
	}
	slices.Sort(out.Move.Topics)
	out.Move.Topics = slices.Compact(out.Move.Topics)
	switch {
	case f.topics.known && len(f.topics.is) == 0:
		s.problem(f.topics.node.at, "topics has no entry; name those that move, or remove the key to move all")
	case cluster < 0 && len(s.spec.Clusters) > 1 && !f.topics.given():
		s.problem(v.node.at, "cluster is missing in %s; with several clusters add cluster: NAME", faultKindWithArticle(out.Kind))
	}
	out.Target.Cluster = max(0, cluster)
	if f.to.known && out.Kind == scenario.Reassign {
		s.problem(f.to.node.at, "to: %s is no list of brokers; write them as in to: [4, 5, 6]", quantity.Quote(f.to.is))
	}
}

// orderMoves goes through the moves of each cluster in the order of time, and finds which brokers there are for each.
func (s *resolver) orderMoves(files []*fileFault) {
	for cluster := range s.spec.Clusters {
		var there []int
		for _, b := range s.spec.Clusters[cluster].Founders() {
			there = append(there, b.ID)
		}
		for _, i := range s.spec.MovesInOrder(cluster) {
			if len(there) > 0 { // else what the file says of them could not be read
				there = s.orderMove(&s.spec.Faults[i], files[i], there)
			}
		}
	}
}

// orderMove gives a move its brokers, and returns those that there are after it.
func (s *resolver) orderMove(f *scenario.Fault, from *fileFault, there []int) []int {
	at := from.kind.node.at
	if f.Target.Kind == scenario.TargetBroker && f.Target.Node > 0 && !slices.Contains(there, f.Target.Node) {
		s.problem(from.target.node.at, "target: broker %d is not in the cluster at %s; name another one", f.Target.Node, quantity.FormatDuration(f.At))
		return there
	}
	switch f.Kind { //nolint:exhaustive // a broker that is replaced keeps its replicas
	case scenario.AddBrokers:
		there = slices.Concat(there, f.Move.Fill)
		f.Move.Onto = there
	case scenario.RemoveBroker:
		there = slices.DeleteFunc(slices.Clone(there), func(b int) bool { return b == f.Target.Node })
		f.Move.Onto = there
	case scenario.Reassign:
		if !from.onto.known {
			return there
		}
		at = from.onto.node.at
		f.Move.Onto = s.onto(f, from, there)
		f.Move.Fill = f.Move.Onto
	default:
		return there
	}
	if name, copies := s.mostCopies(f); copies > len(f.Move.Onto) && (f.Kind == scenario.RemoveBroker || len(f.Move.Onto) == len(from.onto.is) && f.Kind == scenario.Reassign) {
		s.problem(at, "%s has %s of each partition, and %s leaves them %s; each needs one of its own",
			name, quantity.FormatCount(copies, "replica"), faultKindWithArticle(f.Kind), quantity.FormatCount(len(f.Move.Onto), "broker"))
	}
	return there
}

// onto checks the brokers that a reassign names.
func (s *resolver) onto(f *scenario.Fault, from *fileFault, there []int) (brokers []int) {
	for _, id := range from.onto.is {
		switch {
		case !id.known:
		case !slices.Contains(there, id.is):
			s.problem(id.node.at, "to: the cluster has no broker %d at %s; give it more brokers, or add them with add_brokers", id.is, quantity.FormatDuration(f.At))
		case slices.Contains(brokers, id.is):
			s.problem(id.node.at, "to: broker %d is given twice; name each once", id.is)
		default:
			brokers = append(brokers, id.is)
		}
	}
	slices.Sort(brokers)
	return brokers
}

// mostCopies is the topic of a move with the highest replication factor.
func (s *resolver) mostCopies(f *scenario.Fault) (name string, copies int) {
	c := &s.spec.Clusters[f.Target.Cluster]
	for i := range s.spec.Topics {
		t := &s.spec.Topics[i]
		if t.Cluster == f.Target.Cluster && t.ReplicationFactor > copies && (f.Move.Topics == nil || slices.Contains(f.Move.Topics, i)) {
			name, copies = t.Name, t.ReplicationFactor
		}
	}
	if f.Kind != scenario.RemoveBroker {
		return name, copies
	}
	if n := c.Config.OffsetsReplicationFactor; n > copies && c.GroupsStart() && slices.ContainsFunc(s.spec.Groups, func(g scenario.Group) bool { return g.Cluster == f.Target.Cluster }) {
		name, copies = "__consumer_offsets", n
	}
	return name, copies
}
