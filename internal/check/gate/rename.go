package gate

import (
	"slices"

	"github.com/kafkasim/kafkasim/models/bounds/guarantee"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// renameTable maps the names in a baseline scenario to the names in a current scenario. Its key is
// the kind of entity: topic, producer, group, cluster, service or caller.
type renameTable map[string]entityRenames

type namePair struct{ oldName, newName string }

// An entityRenames holds the matched old and new names of one kind of entity, such as topics. It
// includes names that did not change.
type entityRenames struct {
	pairs                                []namePair // matched old and new names, with the most certain match first
	newNamesByOldName, oldNamesByNewName map[string][]string
}

func newEntityRenames(before, after []string, pairs []guarantee.Pair) entityRenames {
	m := entityRenames{newNamesByOldName: map[string][]string{}, oldNamesByNewName: map[string][]string{}}
	seen := map[namePair]bool{}
	for _, p := range pairs {
		if r := (namePair{before[p.OldIndex], after[p.NewIndex]}); !seen[r] {
			seen[r] = true
			m.pairs = append(m.pairs, r)
			m.newNamesByOldName[r.oldName], m.oldNamesByNewName[r.newName] = append(m.newNamesByOldName[r.oldName],
				r.newName), append(m.oldNamesByNewName[r.newName], r.oldName)
		}
	}
	return m
}

func buildRenameTable(l *scenarioLink) renameTable {
	before, after := l.baseline.spec, l.current.spec
	var clusters []guarantee.Pair
	for _, t := range l.topicPairs {
		clusters = append(clusters, guarantee.Pair{
			OldIndex: before.Topics[t.OldIndex].Cluster, NewIndex: after.Topics[t.NewIndex].Cluster,
		})
	}
	out := renameTable{}
	add := func(kind string, pairs []guarantee.Pair) {
		out[kind] = newEntityRenames(entityNamesOf(before, kind), entityNamesOf(after, kind), pairs)
	}
	add("topic", l.topicPairs)
	add("producer", l.guaranteeDiff.Producers)
	add("group", l.guaranteeDiff.Groups)
	add("cluster", clusters)
	for _, kind := range []string{"service", "caller"} {
		add(kind, pairByNameThenOrder(entityNamesOf(before, kind), entityNamesOf(after, kind)))
	}
	return out
}

// pairByNameThenOrder pairs identical names first, and then pairs the remaining names by position.
func pairByNameThenOrder(before, after []string) []guarantee.Pair {
	var pairs []guarantee.Pair
	added := namesExcept(after, before)
	for i, name := range before {
		if !slices.Contains(after, name) && len(added) > 0 {
			name = added[0]
			added = added[1:]
		}
		if j := slices.Index(after, name); j >= 0 {
			pairs = append(pairs, guarantee.Pair{OldIndex: i, NewIndex: j})
		}
	}
	return pairs
}

// entityNamePointers returns pointers to the names of all entities of one kind in a scenario.
func entityNamePointers(s *scenario.Spec, kind string) []*string {
	switch kind {
	case "topic":
		return fieldPointers(s.Topics, func(t *scenario.Topic) *string { return &t.Name })
	case "producer":
		return fieldPointers(s.Producers, func(p *scenario.Producer) *string { return &p.Name })
	case "group":
		return fieldPointers(s.Groups, func(g *scenario.Group) *string { return &g.Name })
	case "cluster":
		return fieldPointers(s.Clusters, func(c *scenario.Cluster) *string { return &c.Name })
	case "service":
		return fieldPointers(s.Services, func(v *scenario.Service) *string { return &v.Name })
	case "caller":
		return fieldPointers(s.Requests, func(r *scenario.RequestSource) *string { return &r.Name })
	}
	return nil
}

func fieldPointers[T any](all []T, field func(*T) *string) []*string {
	out := make([]*string, len(all))
	for i := range all {
		out[i] = field(&all[i])
	}
	return out
}

func entityNamesOf(s *scenario.Spec, kind string) []string {
	var names []string
	for _, name := range entityNamePointers(s, kind) {
		names = append(names, *name)
	}
	return names
}

// currentName translates a name in the baseline scenario to the corresponding name in the current
// scenario. Two different baseline names never translate to the same name.
func (m entityRenames) currentName(oldName string) string {
	for _, newName := range m.newNamesByOldName[oldName] {
		if m.oldNamesByNewName[newName][0] == oldName {
			return newName
		}
	}
	// Another entity now has the old name, so add a suffix to keep the two distinct.
	if len(m.oldNamesByNewName[oldName]) > 0 {
		return oldName + "~"
	}
	return oldName
}

// ApplyRenames returns a copy of the baseline scenario that uses the current scenario's names, and
// reports whether any name changed. Random number streams, replica placement and group coordinators
// all derive from names, so a mere rename would otherwise change the results.
//
// A baseline objective that is equivalent to a current objective also takes the current wording, so
// that a preexisting failure is recognized.
func (c *ScenarioChange) ApplyRenames(before, now *scenario.Spec) (aligned *scenario.Spec, renamed bool) {
	s := *before
	s.Topics = slices.Clone(s.Topics)
	s.Producers = slices.Clone(s.Producers)
	s.Groups = slices.Clone(s.Groups)
	s.Clusters = slices.Clone(s.Clusters)
	s.Services = slices.Clone(s.Services)
	s.Requests = slices.Clone(s.Requests)
	for _, kind := range append(slices.Clip(entityKinds), "cluster", "service", "caller") {
		for _, name := range entityNamePointers(&s, kind) {
			current := c.renames[kind].currentName(*name)
			renamed, *name = renamed || current != *name, current
		}
	}
	for i := range s.Groups {
		if g := &s.Groups[i]; g.Writer != nil {
			producer := *g.Writer
			producer.Name, g.Writer = g.Name, &producer
		}
	}
	s.Objectives = slices.Clone(s.Objectives)
	for i := range s.Objectives {
		o := &s.Objectives[i]
		was := normalizeObjective(o).withRenames(c.renames)
		if o.Alert == nil {
			o.Metric = was.metricWithLabels()
		}
		for k := range now.Objectives {
			if current := normalizeObjective(&now.Objectives[k]); current.implies(was) && was.implies(current) {
				o.Expression = now.Objectives[k].Expression
			}
		}
	}
	if renamed {
		// Change the hash, so that caches do not confuse the renamed scenario with the original.
		s.SHA256 += "/" + now.SHA256
	}
	return &s, renamed
}
