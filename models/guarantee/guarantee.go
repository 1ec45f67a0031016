// Package guarantee says by arithmetic what a Kafka setup promises: from settings, placement and
// racks alone, whatever breaks. Nothing is simulated, and a scenario's faults are not looked at.
package guarantee

import (
	"cmp"
	"slices"
	"strings"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// A Guarantee is one thing that holds, or at level 0 does not.
type Guarantee = result.Guarantee

// The kinds of guarantees. Files have these names.
const (
	Copies       = "copies"         // that a record has at least when it is acknowledged; one broker less may be lost for good
	RacksLost    = "racks.lost"     // racks that may be lost for good without an acknowledged record
	BrokersAway  = "brokers.away"   // brokers that may be away while records are still acknowledged
	RacksAway    = "racks.away"     // racks that may be away while records are still acknowledged
	OnDisk       = "on_disk"        // whether a power cut spares what was acknowledged
	CleanLeaders = "clean_leaders"  // whether only those are elected that have all committed records
	NoDuplicates = "no_duplicates"  // whether a retry writes no record twice
	InOrder      = "in_order"       // whether a retry leaves records in their order
	NoneSkipped  = "none_skipped"   // what a group skips or repeats when a member dies
	FromPosition = "from_positions" // what a group skips where it has no position
)

// kinds are all of them, in the order of a list.
func kinds() []string {
	return []string{Copies, RacksLost, BrokersAway, RacksAway, OnDisk, CleanLeaders, NoDuplicates, InOrder, NoneSkipped, FromPosition}
}

// Of lists what a scenario's setup guarantees as it begins: by kind, the weakest of each first.
func Of(spec *scenario.Spec) []Guarantee {
	l := newList()
	clusters := make([]cluster, len(spec.Clusters))
	for i := range clusters {
		clusters[i] = clusterOf(&spec.Clusters[i])
	}
	topics, names := make([]topic, len(spec.Topics)), make([]string, len(spec.Topics))
	for i := range topics {
		t := &spec.Topics[i]
		topics[i], names[i] = topicOf(t, &clusters[t.Cluster]), t.Name
		if len(clusters) > 1 {
			names[i] = spec.Clusters[t.Cluster].Name + ":" + t.Name
		}
	}
	names = labelled(names, topics, series)
	for i := range topics {
		l.add("topic "+names[i], elections(&topics[i]))
	}
	l.producers(spec, topics, names, clusters)
	l.groups(spec)
	return l.sorted()
}

// producers adds what producers may rely on: by themselves, and for each topic that they write to.
func (l *list) producers(spec *scenario.Spec, topics []topic, topicNames []string, clusters []cluster) {
	writers, names := make([]producer, len(spec.Producers)), make([]string, len(spec.Producers))
	for i := range writers {
		writers[i], names[i] = producerOf(&spec.Producers[i]), spec.Producers[i].Name
	}
	names = labelled(names, writers, series)
	for i := range writers {
		l.add("producer "+names[i], retries(&writers[i])...)
		p := &spec.Producers[i]
		written := p.Writes()
		if p.Standby != nil {
			written = append(slices.Clone(written), p.Standby.Topic)
		}
		targets, called := make([]topic, len(written)), make([]string, len(written))
		for k, t := range written {
			targets[k], called[k] = topics[t], topicNames[t]
		}
		if len(written) > mostNamed && countDistinct(called) > mostNamed {
			called = labelled(called, targets, func(string) string { return "*" })
		}
		for k := range targets {
			if subject := names[i] + " → " + called[k]; !l.known[subject] {
				t := &targets[k]
				l.add(subject, writes(writers[i].acks, t, &clusters[t.cluster])...)
			}
		}
	}
}

// mostNamed is how many topics of a producer have names of their own: of more the commonest are
// "*" together.
const mostNamed = 20

func countDistinct(names []string) int {
	sorted := slices.Sorted(slices.Values(names))
	return len(slices.Compact(sorted))
}

// groups adds what consumer groups may skip or repeat.
func (l *list) groups(spec *scenario.Spec) {
	groups, names := make([]group, len(spec.Groups)), make([]string, len(spec.Groups))
	for i := range groups {
		groups[i], names[i] = groupOf(&spec.Groups[i]), spec.Groups[i].Name
	}
	names = labelled(names, groups, series)
	for i := range groups {
		l.add("group "+names[i], commits(&groups[i]), positions(&groups[i]))
	}
}

// A list is guarantees under construction: those that say the same are one.
type list struct {
	all   []Guarantee
	same  map[string]int  // where in all, by all that they say
	known map[string]bool // subjects that were added
}

func newList() *list { return &list{same: map[string]int{}, known: map[string]bool{}} }

// add adds what holds for a subject, once.
func (l *list) add(subject string, guarantees ...Guarantee) {
	if l.known[subject] {
		return
	}
	l.known[subject] = true
	for _, g := range guarantees {
		key := g.Kind + "\n" + g.Words + "\n" + g.Why()
		at, there := l.same[key]
		if !there {
			at = len(l.all)
			l.same[key] = at
			l.all = append(l.all, g)
		}
		l.all[at].Subjects = append(l.all[at].Subjects, subject)
	}
}

// sorted are all guarantees, by kind and level.
func (l *list) sorted() []Guarantee {
	order := kinds()
	slices.SortStableFunc(l.all, func(a, b Guarantee) int {
		return cmp.Or(cmp.Compare(slices.Index(order, a.Kind), slices.Index(order, b.Kind)), cmp.Compare(a.Level, b.Level))
	})
	return l.all
}

// labelled gives each thing the label that a list has for it. Of those whose names have one
// pattern the most that are alike have the pattern, and the others their names: one label means
// one thing.
func labelled[T comparable](names []string, things []T, pattern func(name string) string) []string {
	type kind struct {
		pattern string
		thing   T
	}
	patterns := make([]string, len(names))
	counts := make(map[kind]int)
	for i, name := range names {
		patterns[i] = pattern(name)
		counts[kind{patterns[i], things[i]}]++
	}
	commonest := make(map[string]T)
	for i, p := range patterns {
		best, there := commonest[p]
		if !there || counts[kind{p, things[i]}] > counts[kind{p, best}] {
			commonest[p] = things[i]
		}
	}
	labels := slices.Clone(names)
	for i, p := range patterns {
		if commonest[p] == things[i] && counts[kind{p, things[i]}] > 1 {
			labels[i] = p
		}
	}
	return labels
}

// series is the pattern of numbered names: events-* of events-7.
func series(name string) string {
	const digits = "0123456789"
	end := strings.LastIndexAny(name, digits) + 1
	if end == 0 {
		return name
	}
	return strings.TrimRight(name[:end], digits) + "*" + name[end:]
}
