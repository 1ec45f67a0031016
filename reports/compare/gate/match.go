package gate

import (
	"cmp"
	"slices"
	"strings"

	"github.com/kafkasim/kafkasim/models/guarantee"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// A StoredScenario is a baseline entry together with its parsed scenario.
type StoredScenario struct {
	Entry *Entry
	Spec  *scenario.Spec
}

// A CurrentScenario is a scenario that is being checked against the baseline.
type CurrentScenario struct {
	Source string // file path, with forward slashes
	Spec   *scenario.Spec
}

// A scenarioLink connects a stored scenario to a current one that has some or all of its topics.
type scenarioLink struct {
	from, to *scenarioNode
	topics   []guarantee.Pair
	diff     guarantee.Diff
	renames  renameTable
}

// A scenarioNode is a stored or current scenario together with its links to matching scenarios.
type scenarioNode struct {
	source         string
	entry          *Entry // nil for a current scenario
	spec           *scenario.Spec
	setup          *guarantee.Setup
	links          []*scenarioLink // the first link leads to the closest match
	hasPrimaryLink bool            // the first link matches whole scenarios, not just topics
	change         *Change         // set only for a current scenario that has links
}

// Match finds the stored scenarios with which each current scenario is compared, and performs all
// comparisons that need no simulation. It tracks scenarios that were renamed, moved, split or
// merged. The stored slice must contain only scenarios that have the name of a current one or whose
// file no longer exists.
//
// It returns one Change per current scenario, which is nil for a new scenario, and the stored
// scenarios that have no topic left.
func Match(stored []StoredScenario, current []CurrentScenario) (changes []*Change, deleted []StoredScenario) {
	before, after := make([]*scenarioNode, len(stored)), make([]*scenarioNode, len(current))
	for i, s := range stored {
		before[i] = &scenarioNode{source: s.Entry.Source, entry: s.Entry, spec: s.Spec, setup: guarantee.NewSetup(s.Spec)}
	}
	for i, c := range current {
		after[i] = &scenarioNode{source: c.Source, spec: c.Spec, setup: guarantee.NewSetup(c.Spec)}
	}
	linkPairsWhere(before, after, func(from, to *scenarioNode) bool { return from.entry.Name == to.spec.Name })
	linkPairsWhere(before, after, func(from, to *scenarioNode) bool { return from.source == to.source })
	linkMostSimilar(before, after)
	linkMovedTopics(before, after, guarantee.SameName)
	linkMovedTopics(before, after, guarantee.SameWorkload)
	for _, from := range before {
		for _, l := range from.links {
			l.addSplitParts()
			l.diff = guarantee.Compare(from.setup, l.to.setup, l.topics)
			l.renames = renamesOf(l)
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

// addLink adds pairs of topics to the link between two scenarios, creating the link if needed.
func addLink(from, to *scenarioNode, topics []guarantee.Pair) {
	if i := slices.IndexFunc(from.links, func(l *scenarioLink) bool { return l.to == to }); i >= 0 {
		from.links[i].topics = append(from.links[i].topics, topics...)
		return
	}
	l := &scenarioLink{from: from, to: to, topics: topics}
	from.links, to.links = append(from.links, l), append(to.links, l)
}

func matchAllTopics(from, to *scenarioNode) []guarantee.Pair {
	return guarantee.MatchTopics(from.setup, to.setup, from.setup.AllTopics(), to.setup.AllTopics(), guarantee.AnySimilarity)
}

// linkPairsWhere links stored and current scenarios one to one where isSame is true and neither has
// a primary link yet.
func linkPairsWhere(before, after []*scenarioNode, isSame func(from, to *scenarioNode) bool) {
	for _, from := range before {
		for _, to := range after {
			if !from.hasPrimaryLink && !to.hasPrimaryLink && isSame(from, to) {
				addLink(from, to, matchAllTopics(from, to))
				from.hasPrimaryLink, to.hasPrimaryLink = true, true
			}
		}
	}
}

// linkMostSimilar links the scenarios whose name and file have both changed. They must share a topic,
// and the most similar texts are linked first.
func linkMostSimilar(before, after []*scenarioNode) {
	type option struct {
		from, to   *scenarioNode
		similarity float64
	}
	var options []option
	for _, from := range before {
		for _, to := range after {
			if !from.hasPrimaryLink && !to.hasPrimaryLink {
				options = append(options, option{from, to, textSimilarity(from.spec, to.spec)})
			}
		}
	}
	slices.SortStableFunc(options, func(a, b option) int { return cmp.Compare(b.similarity, a.similarity) })
	for _, o := range options {
		linkPairsWhere([]*scenarioNode{o.from}, []*scenarioNode{o.to}, func(from, to *scenarioNode) bool { return len(matchAllTopics(from, to)) > 0 })
	}
}

// textSimilarity returns the fraction of words that two scenarios and their files have in common
// (Dice's coefficient).
func textSimilarity(a, b *scenario.Spec) float64 {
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
func linkMovedTopics(before, after []*scenarioNode, evidence guarantee.MatchLevel) {
	for _, from := range before {
		for _, to := range after {
			if from.hasPrimaryLink && from.links[0].to == to {
				continue
			}
			left := from.unpairedTopics()
			if evidence == guarantee.SameName && from.hasPrimaryLink {
				left = from.topicsNotKept(len(to.links) == 0)
			}
			if len(left) == 0 {
				continue
			}
			if topics := guarantee.MatchTopics(from.setup, to.setup, left, to.unpairedTopics(), evidence); len(topics) > 0 {
				addLink(from, to, topics)
			}
		}
	}
}

// addSplitParts handles topics that moved to another scenario and were split there. It pairs each
// with the new topics that were split from it.
func (l *scenarioLink) addSplitParts() {
	unpaired := l.to.unpairedTopics()
	if len(unpaired) == 0 || l.from.hasPrimaryLink && l == l.from.links[0] { // a primary link already includes the split topics
		return
	}
	var from, to []int
	for _, t := range l.topics {
		from, to = append(from, t.Before), append(to, t.After)
	}
	for _, t := range guarantee.MatchTopics(l.from.setup, l.to.setup, from, append(to, unpaired...), guarantee.AnySimilarity) {
		if slices.Contains(unpaired, t.After) {
			l.topics = append(l.topics, t)
		}
	}
}

// unpairedTopics returns the topics of a scenario that none of its links covers.
func (n *scenarioNode) unpairedTopics() []int {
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

// topicsNotKept returns the topics of a stored scenario that its closest match does not have under
// the same name. If both the scenario's name and its file are gone, any new scenario may have been
// split from it, so all topics are returned when forNew is true.
func (n *scenarioNode) topicsNotKept(forNew bool) []int {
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
