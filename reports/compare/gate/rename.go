package gate

import (
	"slices"

	"github.com/kafkasim/kafkasim/models/guarantee"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// renames maps the names in a stored scenario to those in a current one. Its keys are the labels of
// metrics: topic, producer, group, cluster, service and caller.
type renames map[string]nameMap

type rename struct{ was, is string }

// A nameMap holds the matched names of one kind, including those that did not change.
type nameMap struct {
	pairs               []rename // the most certain first
	successors, origins map[string][]string
}

func newNameMap(before, after []string, pairs []guarantee.Pair) nameMap {
	m := nameMap{successors: map[string][]string{}, origins: map[string][]string{}}
	seen := map[rename]bool{}
	for _, p := range pairs {
		if r := (rename{before[p.Before], after[p.After]}); !seen[r] {
			seen[r] = true
			m.pairs = append(m.pairs, r)
			m.successors[r.was], m.origins[r.is] = append(m.successors[r.was], r.is), append(m.origins[r.is], r.was)
		}
	}
	return m
}

func renamesOf(l *link) renames {
	before, after := l.from.spec, l.to.spec
	var clusters []guarantee.Pair
	for _, t := range l.topics {
		clusters = append(clusters, guarantee.Pair{Before: before.Topics[t.Before].Cluster, After: after.Topics[t.After].Cluster})
	}
	out := renames{}
	add := func(kind string, pairs []guarantee.Pair) {
		out[kind] = newNameMap(namesOf(before, kind), namesOf(after, kind), pairs)
	}
	add("topic", l.topics)
	add("producer", l.diff.Producers)
	add("group", l.diff.Groups)
	add("cluster", clusters)
	for _, kind := range []string{"service", "caller"} {
		add(kind, pairByNameThenOrder(namesOf(before, kind), namesOf(after, kind)))
	}
	return out
}

// pairByNameThenOrder pairs equal names, and the remaining ones in their order.
func pairByNameThenOrder(before, after []string) []guarantee.Pair {
	var pairs []guarantee.Pair
	added := without(after, before)
	for i, name := range before {
		if !slices.Contains(after, name) && len(added) > 0 {
			name, added = added[0], added[1:]
		}
		if j := slices.Index(after, name); j >= 0 {
			pairs = append(pairs, guarantee.Pair{Before: i, After: j})
		}
	}
	return pairs
}

// nameFields returns pointers to the names of one kind in a scenario.
func nameFields(s *scenario.Spec, kind string) []*string {
	switch kind {
	case "topic":
		return fields(s.Topics, func(t *scenario.Topic) *string { return &t.Name })
	case "producer":
		return fields(s.Producers, func(p *scenario.Producer) *string { return &p.Name })
	case "group":
		return fields(s.Groups, func(g *scenario.Group) *string { return &g.Name })
	case "cluster":
		return fields(s.Clusters, func(c *scenario.Cluster) *string { return &c.Name })
	case "service":
		return fields(s.Services, func(v *scenario.Service) *string { return &v.Name })
	case "caller":
		return fields(s.Requests, func(r *scenario.Requests) *string { return &r.Name })
	}
	return nil
}

func fields[T any](all []T, field func(*T) *string) []*string {
	out := make([]*string, len(all))
	for i := range all {
		out[i] = field(&all[i])
	}
	return out
}

func namesOf(s *scenario.Spec, kind string) []string {
	var names []string
	for _, name := range nameFields(s, kind) {
		names = append(names, *name)
	}
	return names
}

// current returns the name that a stored one has in an aligned scenario. Distinct names stay distinct.
func (m nameMap) current(was string) string {
	for _, is := range m.successors[was] {
		if m.origins[is][0] == was {
			return is
		}
	}
	if len(m.origins[was]) > 0 { // another one has taken its name
		return was + "~"
	}
	return was
}

// Align returns a copy of a stored scenario under the names that the current scenario uses, and
// reports whether any name changed. Random streams, replica placement and group coordinators all
// derive from names, so without this a mere rename would change the figures.
//
// An objective that the current scenario has in an equivalent form takes that form's text, so that
// a known failure is recognized.
func (c *Change) Align(before, now *scenario.Spec) (aligned *scenario.Spec, renamed bool) {
	s := *before
	s.Topics, s.Producers, s.Groups = slices.Clone(s.Topics), slices.Clone(s.Producers), slices.Clone(s.Groups)
	s.Clusters, s.Services, s.Requests = slices.Clone(s.Clusters), slices.Clone(s.Services), slices.Clone(s.Requests)
	for _, kind := range append(entityKinds(), "cluster", "service", "caller") {
		for _, name := range nameFields(&s, kind) {
			is := c.names[kind].current(*name)
			renamed, *name = renamed || is != *name, is
		}
	}
	for i := range s.Groups {
		if g := &s.Groups[i]; g.Writer != nil {
			writer := *g.Writer
			writer.Name, g.Writer = g.Name, &writer
		}
	}
	s.Objectives = slices.Clone(s.Objectives)
	for i := range s.Objectives {
		o := &s.Objectives[i]
		was := conditionOf(o).renamed(c.names)
		if o.Alert == nil {
			o.Metric = was.metricWithLabels()
		}
		for k := range now.Objectives {
			if is := conditionOf(&now.Objectives[k]); is.implies(was) && was.implies(is) {
				o.Expression = now.Objectives[k].Expression
			}
		}
	}
	if renamed {
		s.SHA256 += "/" + now.SHA256 // caches are keyed by the hash
	}
	return &s, renamed
}
