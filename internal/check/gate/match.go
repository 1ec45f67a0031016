package gate

import (
	"cmp"
	"slices"
	"strings"

	"github.com/kafkasim/kafkasim/models/bounds/guarantee"
	"github.com/kafkasim/kafkasim/models/sizing"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// A StoredScenario is a baseline entry together with its parsed scenario.
type StoredScenario struct {
	Entry *BaselineEntry
	Spec  *scenario.Spec
}

// A CurrentScenario is a scenario that is being checked against the baseline.
type CurrentScenario struct {
	FilePath string // path of the scenario file, with forward slashes
	Spec     *scenario.Spec
}

// A scenarioLink connects a baseline scenario to a current scenario that contains some or all of
// the baseline scenario's topics.
type scenarioLink struct {
	baseline, current *scenarioNode
	topicPairs        []guarantee.Pair
	guaranteeDiff     guarantee.Diff
	renames           renameTable
}

// A scenarioNode is a stored or current scenario together with its links to matching scenarios.
type scenarioNode struct {
	filePath       string
	baselineEntry  *BaselineEntry // the scenario's entry in the baseline file; nil for a current scenario
	spec           *scenario.Spec
	guaranteeSetup *guarantee.Setup
	links          []*scenarioLink // links to matching scenarios, with the closest match first
	// whether links[0] matches the entire scenario rather than only some moved topics
	hasWholeScenarioMatch bool
	changeFromBaseline    *ScenarioChange // differences from the baseline; set only for a current scenario with a match
}

// MatchWithBaseline finds the baseline scenarios with which each current scenario is compared, and
// performs all comparisons that need no simulation. It tracks scenarios that were renamed, moved,
// split or merged. Each element of stored must either share its name with a current scenario or
// come from a file that no longer exists.
//
// It returns one ScenarioChange per current scenario, which is nil for a new scenario. It also
// returns the deleted baseline scenarios, whose topics appear in no current scenario.
func MatchWithBaseline(
	stored []StoredScenario,
	current []CurrentScenario,
) (changes []*ScenarioChange, deleted []StoredScenario) {
	before := make([]*scenarioNode, len(stored))
	after := make([]*scenarioNode, len(current))
	for i, s := range stored {
		before[i] = &scenarioNode{
			filePath:       s.Entry.ScenarioPath,
			baselineEntry:  s.Entry,
			spec:           s.Spec,
			guaranteeSetup: newSetup(s.Spec),
		}
	}
	for i, c := range current {
		after[i] = &scenarioNode{filePath: c.FilePath, spec: c.Spec, guaranteeSetup: newSetup(c.Spec)}
	}
	linkScenariosWhere(before, after, func(from, to *scenarioNode) bool {
		return from.baselineEntry.Name == to.spec.Name
	})
	linkScenariosWhere(before, after, func(from, to *scenarioNode) bool { return from.filePath == to.filePath })
	linkMostSimilarScenarios(before, after)
	linkMovedTopics(before, after, guarantee.SameName)
	linkMovedTopics(before, after, guarantee.SameWorkload)
	for _, from := range before {
		for _, l := range from.links {
			l.compare()
		}
	}
	for _, to := range after {
		to.changeFromBaseline = changeFromBaseline(to)
		changes = append(changes, to.changeFromBaseline)
	}
	for i, from := range before {
		if len(from.links) == 0 {
			deleted = append(deleted, stored[i])
			continue
		}
		findWeakenedObjectives(from)
		findUntestedFaults(from)
		addRemovalNotes(from)
	}
	return changes, deleted
}

// compare completes the link's pairs of topics, and compares their guarantees.
func (l *scenarioLink) compare() {
	l.addSplitTopics()
	l.guaranteeDiff = guarantee.Compare(l.baseline.guaranteeSetup, l.current.guaranteeSetup, l.topicPairs)
	l.renames = buildRenameTable(l)
}

// newSetup leaves out the guessed rates. They shrink with each added producer, which would look like a split topic.
func newSetup(spec *scenario.Spec) *guarantee.Setup {
	return guarantee.NewSetup(sizing.WithoutGuessedRates(spec))
}

// addScenarioLink adds pairs of topics to the link between two scenarios, creating the link if needed.
func addScenarioLink(from, to *scenarioNode, topics []guarantee.Pair) {
	if i := slices.IndexFunc(from.links, func(l *scenarioLink) bool { return l.current == to }); i >= 0 {
		from.links[i].topicPairs = append(from.links[i].topicPairs, topics...)
		return
	}
	l := &scenarioLink{baseline: from, current: to, topicPairs: topics}
	from.links, to.links = append(from.links, l), append(to.links, l)
}

func matchAllTopics(from, to *scenarioNode) []guarantee.Pair {
	return guarantee.MatchTopics(from.guaranteeSetup, to.guaranteeSetup, from.guaranteeSetup.AllTopicIndices(),
		to.guaranteeSetup.AllTopicIndices(), guarantee.AnySimilarity)
}

// linkScenariosWhere links baseline and current scenarios one to one wherever isSame returns true. It
// skips scenarios that are already matched as a whole.
func linkScenariosWhere(before, after []*scenarioNode, isSame func(from, to *scenarioNode) bool) {
	for _, from := range before {
		for _, to := range after {
			if !from.hasWholeScenarioMatch && !to.hasWholeScenarioMatch && isSame(from, to) {
				addScenarioLink(from, to, matchAllTopics(from, to))
				from.hasWholeScenarioMatch = true
				to.hasWholeScenarioMatch = true
			}
		}
	}
}

// linkMostSimilarScenarios links baseline and current scenarios whose name and file path have both changed.
// Two scenarios can be linked only if they share a topic. The pairs with the most similar text are
// linked first.
func linkMostSimilarScenarios(before, after []*scenarioNode) {
	type option struct {
		from, to   *scenarioNode
		similarity float64
	}
	var candidates []option
	for _, from := range before {
		for _, to := range after {
			if !from.hasWholeScenarioMatch && !to.hasWholeScenarioMatch {
				candidates = append(candidates, option{from, to, textSimilarity(from.spec, to.spec)})
			}
		}
	}
	slices.SortStableFunc(candidates, func(a, b option) int { return cmp.Compare(b.similarity, a.similarity) })
	for _, o := range candidates {
		linkScenariosWhere([]*scenarioNode{o.from}, []*scenarioNode{o.to}, func(from, to *scenarioNode) bool {
			return len(matchAllTopics(from, to)) > 0
		})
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
		return strings.FieldsFunc(strings.Join(texts, " "), func(r rune) bool {
			return strings.ContainsRune(" \t\r\n,:={}[]", r)
		})
	}
	first, second := words(a), words(b)
	counts := map[string]int{}
	common := 0
	for _, w := range first {
		counts[w]++
	}
	for _, w := range second {
		counts[w]--
		if counts[w] >= 0 {
			common++
		}
	}
	return 2 * float64(common) / float64(max(len(first)+len(second), 1))
}

// linkMovedTopics links stored scenarios to the other scenarios that their topics have moved to.
func linkMovedTopics(before, after []*scenarioNode, evidence guarantee.MatchStrictness) {
	for _, from := range before {
		for _, to := range after {
			if from.hasWholeScenarioMatch && from.links[0].current == to {
				continue
			}
			left := from.unpairedTopicIndexes()
			if evidence == guarantee.SameName && from.hasWholeScenarioMatch {
				left = from.movedOrRenamedTopicIndexes(len(to.links) == 0)
			}
			if len(left) == 0 {
				continue
			}
			topics := guarantee.MatchTopics(from.guaranteeSetup, to.guaranteeSetup, left, to.unpairedTopicIndexes(),
				evidence)
			if len(topics) > 0 {
				addScenarioLink(from, to, topics)
			}
		}
	}
}

// addSplitTopics handles a topic that moved to another scenario and was split into several topics
// there. It adds a pair to the link for the original topic and each new topic.
func (l *scenarioLink) addSplitTopics() {
	unpaired := l.current.unpairedTopicIndexes()
	// Nothing is left to pair: either all topics are paired, or the whole-scenario match handled the splits.
	if len(unpaired) == 0 || (l.baseline.hasWholeScenarioMatch && l == l.baseline.links[0]) {
		return
	}
	var from, to []int
	for _, t := range l.topicPairs {
		from, to = append(from, t.OldIndex), append(to, t.NewIndex)
	}
	for _, t := range guarantee.MatchTopics(l.baseline.guaranteeSetup, l.current.guaranteeSetup, from,
		append(to, unpaired...), guarantee.AnySimilarity) {
		if slices.Contains(unpaired, t.NewIndex) {
			l.topicPairs = append(l.topicPairs, t)
		}
	}
}

// unpairedTopicIndexes returns the indexes of the scenario's topics that are not yet paired with a
// topic of another scenario.
func (n *scenarioNode) unpairedTopicIndexes() []int {
	paired := make([]bool, len(n.spec.Topics))
	for _, l := range n.links {
		for _, t := range l.topicPairs {
			if n == l.baseline {
				paired[t.OldIndex] = true
			} else {
				paired[t.NewIndex] = true
			}
		}
	}
	return slices.DeleteFunc(n.guaranteeSetup.AllTopicIndices(), func(t int) bool { return paired[t] })
}

// movedOrRenamedTopicIndexes returns the topics of a baseline scenario whose names are missing from
// the best-matching current scenario.
//
// It returns all topics if forNewScenario is true and the best match has both a different name and
// a different file. In that case any new scenario may have been split from the baseline scenario.
func (n *scenarioNode) movedOrRenamedTopicIndexes(forNewScenario bool) []int {
	l := n.links[0]
	if forNewScenario && n.baselineEntry.Name != l.current.spec.Name && n.filePath != l.current.filePath {
		return n.guaranteeSetup.AllTopicIndices()
	}
	kept := make([]bool, len(n.spec.Topics))
	for _, t := range l.topicPairs {
		kept[t.OldIndex] = kept[t.OldIndex] || n.spec.Topics[t.OldIndex].Name == l.current.spec.Topics[t.NewIndex].Name
	}
	return slices.DeleteFunc(n.guaranteeSetup.AllTopicIndices(), func(t int) bool { return kept[t] })
}
