package gate

import (
	"cmp"
	"slices"
	"strings"

	"github.com/kafkasim/kafkasim/models/guarantee"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// A Stored scenario is an entry of the baseline, parsed.
type Stored struct {
	Entry *Entry
	Spec  *scenario.Spec
}

// A Current scenario is one that is being checked.
type Current struct {
	Source string // its file, with forward slashes
	Spec   *scenario.Spec
}

// A link connects a stored scenario to a current one that has some or all of its topics.
type link struct {
	from, to *node
	topics   []guarantee.Pair
	diff     guarantee.Diff
	names    renames
}

// A node is a stored or a current scenario with its links.
type node struct {
	source  string
	entry   *Entry // nil for a current scenario
	spec    *scenario.Spec
	setup   *guarantee.Setup
	links   []*link // the first one is to the closest counterpart
	primary bool    // the first link pairs the scenarios as wholes
	change  *Change // of a current scenario that has links
}

// Match finds what each current scenario is compared with, and compares everything that needs no
// simulation. It follows scenarios that were renamed, moved, split or merged. Stored must hold only
// the scenarios that have the name of a current one or whose file is gone.
//
// The result has a Change for each current scenario, or nil for a new one. Deleted are the stored
// scenarios of which no topic is left.
func Match(stored []Stored, current []Current) (changes []*Change, deleted []Stored) {
	before, after := make([]*node, len(stored)), make([]*node, len(current))
	for i, s := range stored {
		before[i] = &node{source: s.Entry.Source, entry: s.Entry, spec: s.Spec, setup: guarantee.NewSetup(s.Spec)}
	}
	for i, c := range current {
		after[i] = &node{source: c.Source, spec: c.Spec, setup: guarantee.NewSetup(c.Spec)}
	}
	linkWhere(before, after, func(from, to *node) bool { return from.entry.Name == to.spec.Name })
	linkWhere(before, after, func(from, to *node) bool { return from.source == to.source })
	linkMostSimilar(before, after)
	linkMovedTopics(before, after, guarantee.SameName)
	linkMovedTopics(before, after, guarantee.SameWorkload)
	for _, from := range before {
		for _, l := range from.links {
			l.addSplitParts()
			l.diff = guarantee.Compare(from.setup, l.to.setup, l.topics)
			l.names = renamesOf(l)
		}
	}
	for _, to := range after {
		to.change = changeOf(to)
		changes = append(changes, to.change)
	}
	for i, from := range before {
		if len(from.links) == 0 {
			deleted = append(deleted, stored[i])
			continue
		}
		compareObjectives(from)
		compareFaults(from)
		noteRemovals(from)
	}
	return changes, deleted
}

// connect adds pairs of topics to the link between two scenarios, and creates the link if needed.
func connect(from, to *node, topics []guarantee.Pair) {
	if i := slices.IndexFunc(from.links, func(l *link) bool { return l.to == to }); i >= 0 {
		from.links[i].topics = append(from.links[i].topics, topics...)
		return
	}
	l := &link{from: from, to: to, topics: topics}
	from.links, to.links = append(from.links, l), append(to.links, l)
}

func matchAllTopics(from, to *node) []guarantee.Pair {
	return guarantee.MatchTopics(from.setup, to.setup, from.setup.AllTopics(), to.setup.AllTopics(), guarantee.AnyLikeness)
}

// linkWhere links scenarios without a counterpart one to one.
func linkWhere(before, after []*node, isSame func(from, to *node) bool) {
	for _, from := range before {
		for _, to := range after {
			if !from.primary && !to.primary && isSame(from, to) {
				connect(from, to, matchAllTopics(from, to))
				from.primary, to.primary = true, true
			}
		}
	}
}

// linkMostSimilar links the scenarios whose name and file have both changed. They must share a topic,
// and the most similar texts are linked first.
func linkMostSimilar(before, after []*node) {
	type option struct {
		from, to   *node
		similarity float64
	}
	var options []option
	for _, from := range before {
		for _, to := range after {
			if !from.primary && !to.primary {
				options = append(options, option{from, to, similarity(from.spec, to.spec)})
			}
		}
	}
	slices.SortStableFunc(options, func(a, b option) int { return cmp.Compare(b.similarity, a.similarity) })
	for _, o := range options {
		linkWhere([]*node{o.from}, []*node{o.to}, func(from, to *node) bool { return len(matchAllTopics(from, to)) > 0 })
	}
}

// similarity is the share of words that two scenarios and their files have in common (Dice's coefficient).
func similarity(a, b *scenario.Spec) float64 {
	words := func(s *scenario.Spec) []string {
		texts := []string{s.Text}
		for _, f := range s.Files {
			texts = append(texts, f.Text)
		}
		return strings.FieldsFunc(strings.Join(texts, " "), func(r rune) bool { return strings.ContainsRune(" \t\r\n,:={}[]", r) })
	}
	first, second := words(a), words(b)
	counts, common := map[string]int{}, 0
	for _, w := range first {
		counts[w]++
	}
	for _, w := range second {
		if counts[w]--; counts[w] >= 0 {
			common++
		}
	}
	return 2 * float64(common) / float64(max(len(first)+len(second), 1))
}

// linkMovedTopics links stored scenarios to the other scenarios that their topics have moved to.
func linkMovedTopics(before, after []*node, evidence guarantee.Evidence) {
	for _, from := range before {
		for _, to := range after {
			if from.primary && from.links[0].to == to {
				continue
			}
			left := from.unpairedTopics()
			if evidence == guarantee.SameName && from.primary {
				left = from.topicsNotKept(len(to.links) == 0)
			}
			if len(left) == 0 {
				continue
			}
			if topics := guarantee.MatchTopics(from.setup, to.setup, left, to.unpairedTopics(), evidence); len(topics) > 0 {
				connect(from, to, topics)
			}
		}
	}
}

// addSplitParts pairs topics that have moved to another scenario with the parts that were split off
// them there.
func (l *link) addSplitParts() {
	unpaired := l.to.unpairedTopics()
	if len(unpaired) == 0 || l.from.primary && l == l.from.links[0] { // matched as wholes, parts included
		return
	}
	var from, to []int
	for _, t := range l.topics {
		from, to = append(from, t.Before), append(to, t.After)
	}
	for _, t := range guarantee.MatchTopics(l.from.setup, l.to.setup, from, append(to, unpaired...), guarantee.AnyLikeness) {
		if slices.Contains(unpaired, t.After) {
			l.topics = append(l.topics, t)
		}
	}
}

// unpairedTopics returns the topics of a scenario that none of its links covers.
func (n *node) unpairedTopics() []int {
	paired := make([]bool, len(n.spec.Topics))
	for _, l := range n.links {
		for _, t := range l.topics {
			if n == l.from {
				paired[t.Before] = true
			} else {
				paired[t.After] = true
			}
		}
	}
	return slices.DeleteFunc(n.setup.AllTopics(), func(t int) bool { return paired[t] })
}

// topicsNotKept returns the topics of a stored scenario that its closest counterpart does not have
// under the same name. If both the name and the file of the scenario are gone, any new scenario may
// be one of its parts, so all topics are returned for a new one.
func (n *node) topicsNotKept(forNew bool) []int {
	l := n.links[0]
	if forNew && n.entry.Name != l.to.spec.Name && n.source != l.to.source {
		return n.setup.AllTopics()
	}
	kept := make([]bool, len(n.spec.Topics))
	for _, t := range l.topics {
		kept[t.Before] = kept[t.Before] || n.spec.Topics[t.Before].Name == l.to.spec.Topics[t.After].Name
	}
	return slices.DeleteFunc(n.setup.AllTopics(), func(t int) bool { return kept[t] })
}
