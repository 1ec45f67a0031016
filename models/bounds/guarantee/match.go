package guarantee

import (
	"cmp"
	"slices"
	"strings"

	"github.com/kafkasim/kafkasim/sim/lists"
)

// A Pair links a topic, producer or group of one scenario to its counterpart in another, by their
// indices. An index occurs in several pairs after a split or a merge.
type Pair struct{ OldIndex, NewIndex int }

// A matchItem describes a topic or a client by the attributes that identify it after a rename.
type matchItem struct {
	name                  string
	clusterName           string
	namePrefix            string  // first word of the name, such as "orders" for "orders-eu"
	peakRateOrMemberCount float64 // peak load in records per second; for a consumer group, the number of consumers
	sizeOrProcessingTime  int64   // a topic's partition count, a producer's record size, or a group's processing time
	settingsKey           string  // all settings that affect guarantees, as one comparable string
	producerNames         string  // names of a topic's producers
	groupNames            string  // names of a topic's groups
}

// A matchKeyFunc selects the attributes in which two items must be equal to be paired. An item whose
// key is the zero value is not paired by that key.
type matchKeyFunc func(*matchItem) matchItem

// namePrefixOf returns the first word of a name: "orders" for "orders-eu" and for "orders2".
func namePrefixOf(name string) string {
	if end := strings.IndexAny(name, "-_.0123456789"); end > 0 {
		return name[:end]
	}
	return name
}

// A scenarioMatchState holds the topics or clients of one scenario, and the counterparts found for
// each in the other scenario.
type scenarioMatchState struct {
	items              []matchItem
	counterpartsByItem [][]int
}

func newMatchSide(items []matchItem) scenarioMatchState {
	return scenarioMatchState{items, make([][]int, len(items))}
}

func (s *scenarioMatchState) unpairedIndices() []int {
	var out []int
	for i, partners := range s.counterpartsByItem {
		if len(partners) == 0 {
			out = append(out, i)
		}
	}
	return out
}

// A matcher pairs the items of two scenarios.
type matcher struct {
	before, after scenarioMatchState
	pairs         []Pair // matched pairs, the most certain first
}

func newMatcher(before, after []matchItem) *matcher {
	return &matcher{before: newMatchSide(before), after: newMatchSide(after)}
}

func (m *matcher) addPair(before, after int) {
	m.before.counterpartsByItem[before] = append(m.before.counterpartsByItem[before], after)
	m.after.counterpartsByItem[after] = append(m.after.counterpartsByItem[after], before)
	m.pairs = append(m.pairs, Pair{before, after})
}

// pairByKeys pairs unpaired items one to one, by each key in turn. Items with equal keys are paired in
// their order.
func (m *matcher) pairByKeys(keys ...matchKeyFunc) {
	for _, k := range keys {
		before := m.before.unpairedIndices()
		after := m.after.unpairedIndices()
		if len(before) == 0 || len(after) == 0 {
			return
		}
		waiting := make(map[matchItem][]int, len(before))
		for _, i := range before {
			if id := k(&m.before.items[i]); id != (matchItem{}) {
				waiting[id] = append(waiting[id], i)
			}
		}
		for _, j := range after {
			id := k(&m.after.items[j])
			if queue := waiting[id]; len(queue) > 0 {
				m.addPair(queue[0], j)
				waiting[id] = queue[1:]
			}
		}
	}
}

// pairSplitsAndMerges pairs each unpaired topic or client with the item that it was split from or
// merged into. It tries the predicates in order.
func (m *matcher) pairSplitsAndMerges(tests ...splitPredicate) {
	for _, test := range tests {
		pairSplitItemsWithSources(&m.before, &m.after, test, m.addPair)
		pairSplitItemsWithSources(&m.after, &m.before, test, func(whole, part int) { m.addPair(part, whole) })
	}
}

// A splitSource is a topic or client that may have been split into several smaller ones in the
// other scenario.
type splitSource struct {
	*matchItem
	firstCounterpart *matchItem // first item that this one was paired with in the other scenario; nil if unpaired
	unaccountedLoad  float64    // this item's load minus the load of the items paired with it
	// unpairedLoad is the total load in the other scenario that has not been matched to a topic or
	// client yet. unpairedLoadSameSettings is the load of the unpaired items whose settings equal
	// this item's.
	unpairedLoad, unpairedLoadSameSettings float64
}

// A splitPredicate reports whether part, a topic or client, was split off from the candidate source
// w.
type splitPredicate func(w *splitSource, part *matchItem) bool

func pairSplitItemsWithSources(wholes, parts *scenarioMatchState, isPart splitPredicate, add func(whole, part int)) {
	open := parts.unpairedIndices()
	if len(open) == 0 {
		return
	}
	total := 0.0
	bySettings := map[string]float64{}
	for _, p := range open {
		total += parts.items[p].peakRateOrMemberCount
		bySettings[parts.items[p].settingsKey] += parts.items[p].peakRateOrMemberCount
	}
	var changed []splitSource // candidates for a split: topics or clients that lost load or were renamed
	var indices []int
	for i := range wholes.items {
		it := &wholes.items[i]
		w := splitSource{
			matchItem:                it,
			unaccountedLoad:          it.peakRateOrMemberCount,
			unpairedLoadSameSettings: bySettings[it.settingsKey],
		}
		for _, p := range slices.Backward(wholes.counterpartsByItem[i]) {
			w.firstCounterpart = &parts.items[p]
			w.unaccountedLoad -= w.firstCounterpart.peakRateOrMemberCount
		}
		total += max(-w.unaccountedLoad, 0)
		if w.hasUnaccountedLoad() || (w.firstCounterpart != nil && w.firstCounterpart.name != w.name) {
			changed = append(changed, w)
			indices = append(indices, i)
		}
	}
	for i := range changed {
		changed[i].unpairedLoad = total
	}
	// Match the unpaired topics or clients in order of decreasing load. A small one fits many
	// possible split sources, so it is matched last.
	slices.SortStableFunc(open, func(a, b int) int {
		return cmp.Compare(parts.items[b].peakRateOrMemberCount, parts.items[a].peakRateOrMemberCount)
	})
	for _, p := range open {
		for i := range changed {
			if isPart(&changed[i], &parts.items[p]) {
				changed[i].unaccountedLoad -= parts.items[p].peakRateOrMemberCount
				add(indices[i], p)
				break
			}
		}
	}
}

// loadTolerance returns the error allowed when the rates of a split topic or client are summed and
// compared with the original. Users round rates when they split them, as in 100/s = 3 × 33/s.
func (w *splitSource) loadTolerance() float64 { return 0.05 * w.peakRateOrMemberCount }

func (w *splitSource) hasUnaccountedLoad() bool { return w.unaccountedLoad > w.loadTolerance() }

// explainsLoadDrop reports whether part may have been split off from w. The load of w must have
// dropped by at least the load of part, and all unpaired items together must be large enough to
// explain the whole drop.
func explainsLoadDrop(w *splitSource, part *matchItem) bool {
	return w.hasUnaccountedLoad() && part.peakRateOrMemberCount > 0 &&
		part.peakRateOrMemberCount <= w.unaccountedLoad+w.loadTolerance() &&
		w.unaccountedLoad <= w.unpairedLoad+w.loadTolerance()
}

// explainsLoadDropWithSameSettings is like explainsLoadDrop, but considers only items with the same settings as
// w.
func explainsLoadDropWithSameSettings(w *splitSource, part *matchItem) bool {
	return explainsLoadDrop(w, part) && w.settingsKey == part.settingsKey &&
		w.unaccountedLoad <= w.unpairedLoadSameSettings+w.loadTolerance()
}

func explainsLoadDropAndIsRelated(w *splitSource, part *matchItem) bool {
	return explainsLoadDrop(w, part) && haveSamePrefixOrClients(w.matchItem, part)
}

// explainsEntireLoadDrop reports whether part alone can account for all the load that w lost. The
// two must also have the same partition count, record size or processing time.
func explainsEntireLoadDrop(w *splitSource, part *matchItem) bool {
	return w.hasUnaccountedLoad() && part.sizeOrProcessingTime == w.sizeOrProcessingTime &&
		part.peakRateOrMemberCount >= w.unaccountedLoad
}

// isRelatedSuccessor reports whether part has the same name prefix or clients as w and may have
// replaced it. The load of w must have dropped, or w must have been replaced by several similar
// items, such as billing by billing-eu and billing-us. The loads need not add up.
func isRelatedSuccessor(w *splitSource, part *matchItem) bool {
	first := w.firstCounterpart
	isTwin := first != nil && first.namePrefix == part.namePrefix &&
		first.peakRateOrMemberCount == part.peakRateOrMemberCount &&
		first.sizeOrProcessingTime == part.sizeOrProcessingTime
	return haveSamePrefixOrClients(w.matchItem, part) && (w.hasUnaccountedLoad() || isTwin)
}

// haveSamePrefixOrClients reports whether two items have similar names or the same clients.
func haveSamePrefixOrClients(a, b *matchItem) bool {
	return a.namePrefix == b.namePrefix || (a.producerNames != "" && a.producerNames == b.producerNames) ||
		(a.groupNames != "" && a.groupNames == b.groupNames)
}

// A MatchStrictness specifies how much two topics must have in common to be paired.
type MatchStrictness uint8

// The values of MatchStrictness, from the strictest to the loosest.
const (
	SameName MatchStrictness = iota
	// SameWorkload pairs topics by name, by the same producers, or by the same partition count and load.
	SameWorkload
	AnySimilarity // pairs topics by any one shared attribute, and detects splits and merges
)

// MatchTopics pairs the topics of two scenarios. Only the topics at the given indices take part.
func MatchTopics(before, after *Setup, from, to []int, level MatchStrictness) []Pair {
	m := newMatcher(selectItems(before.topicMatchItems, from), selectItems(after.topicMatchItems, to))
	m.pairByKeys(
		by(itemName, itemCluster),
		by(itemName, itemLoad, itemSettings),
		by(itemName),
	)
	if level >= SameWorkload {
		m.pairByKeys(
			by(itemProducers, itemGroups, itemLoad, itemSize, itemSettings),
			by(itemLoad, itemSize, itemRequiredProducers),
			// Match by name suffix, because numbered topics keep their numbers when renamed:
			// events-7 becomes orders-7.
			by(itemNameSuffix, itemLoad, itemSize, itemSettings),
			by(itemLoad, itemSize, itemSettings),
			by(itemProducers),
			by(itemLoad, itemSize),
		)
	}
	if level >= AnySimilarity {
		m.pairByKeys(
			by(itemGroups),
			by(itemLoad),
			by(itemNamePrefix),
		)
		m.pairSplitsAndMerges(explainsLoadDropAndIsRelated, explainsLoadDropWithSameSettings, explainsLoadDrop,
			isRelatedSuccessor, explainsEntireLoadDrop)
		m.pairByKeys(by(itemSize))
	}
	for i, p := range m.pairs {
		m.pairs[i] = Pair{from[p.OldIndex], to[p.NewIndex]}
	}
	return m.pairs
}

// A matchAttribute copies one attribute of an item into a key.
type matchAttribute func(key, item *matchItem)

func itemName(key, item *matchItem)       { key.name = item.name }
func itemCluster(key, item *matchItem)    { key.clusterName = item.clusterName }
func itemNamePrefix(key, item *matchItem) { key.namePrefix = item.namePrefix }
func itemNameSuffix(key, item *matchItem) { key.name = item.name[len(item.namePrefix):] }
func itemLoad(key, item *matchItem)       { key.peakRateOrMemberCount = item.peakRateOrMemberCount }
func itemSize(key, item *matchItem)       { key.sizeOrProcessingTime = item.sizeOrProcessingTime }
func itemSettings(key, item *matchItem)   { key.settingsKey = item.settingsKey }
func itemProducers(key, item *matchItem)  { key.producerNames = item.producerNames }
func itemGroups(key, item *matchItem)     { key.groupNames = item.groupNames }

// anyItem gives all items the same key.
func anyItem(key, _ *matchItem) { key.sizeOrProcessingTime = 1 }

// itemRequiredProducers is like itemProducers, but clears the key of a topic without producers. It must come last.
func itemRequiredProducers(key, item *matchItem) {
	key.producerNames = item.producerNames
	if item.producerNames == "" {
		*key = matchItem{}
	}
}

// by returns the key under which items are paired if the given attributes are equal.
func by(attributes ...matchAttribute) matchKeyFunc {
	return func(item *matchItem) (key matchItem) {
		for _, copyAttribute := range attributes {
			copyAttribute(&key, item)
		}
		return key
	}
}

func selectItems(items []matchItem, indices []int) []matchItem {
	return lists.Map(indices, func(index int) matchItem { return items[index] })
}

// matchClients pairs the producers or the groups of two scenarios, topic by topic. The pairs hold
// indices into before.items and after.items.
func matchClients(before, after *topicClients, topics []Pair) []Pair {
	all := newMatcher(before.items, after.items)
	within := func(from, to []int, match func(*matcher)) {
		m := newMatcher(selectItems(before.items, from), selectItems(after.items, to))
		match(m)
		for _, p := range m.pairs {
			all.addPair(from[p.OldIndex], to[p.NewIndex])
		}
	}
	families := matchedTopicSetsOf(topics)
	for _, family := range families {
		within(before.itemIndicesOfTopics(family.oldTopicIndices), after.itemIndicesOfTopics(family.newTopicIndices),
			func(m *matcher) {
				m.pairByKeys(
					by(itemName, itemLoad, itemSize),
					by(itemLoad, itemSize, itemSettings),
					by(itemName),
				)
				// After a topic split or merge, pair clients by name, because one client may use several of the topics.
				if len(family.oldTopicIndices)+len(family.newTopicIndices) > 2 {
					pairBySameName(&m.before, &m.after, m.addPair)
					pairBySameName(&m.after, &m.before, func(whole, part int) { m.addPair(part, whole) })
				}
				m.pairSplitsAndMerges(explainsLoadDropWithSameSettings)
				m.pairByKeys(by(itemLoad, itemSize),
					by(itemNamePrefix, itemSettings), by(itemNamePrefix))
				m.pairSplitsAndMerges(explainsLoadDropAndIsRelated, explainsLoadDrop, isRelatedSuccessor)
			})
	}
	// A client that is still unpaired may have moved to another topic, so match it by name across
	// all topics.
	all.pairByKeys(by(itemName))
	for _, t := range topics {
		within(all.before.filterUnpaired(before.itemIndicesByTopic[t.OldIndex]),
			all.after.filterUnpaired(after.itemIndicesByTopic[t.NewIndex]), func(m *matcher) {
				m.pairByKeys(by(itemSettings), by(anyItem))
			})
	}
	// A client that is still unpaired may have been both renamed and moved to another topic.
	// Consider only old clients of paired topics, because an unpaired topic may now be in another
	// scenario.
	var from []int
	for _, t := range topics {
		from = append(from, all.before.filterUnpaired(before.itemIndicesByTopic[t.OldIndex])...)
	}
	within(slices.Compact(slices.Sorted(slices.Values(from))), all.after.unpairedIndices(), func(m *matcher) {
		m.pairByKeys(by(itemLoad, itemSize))
	})
	return all.pairs
}

// A matchedTopicSet holds the old and new topics that correspond to each other: one of each, or
// several on one side after a split or a merge.
type matchedTopicSet struct{ oldTopicIndices, newTopicIndices []int }

func matchedTopicSetsOf(topics []Pair) []matchedTopicSet {
	var families []matchedTopicSet
	ofBefore := map[int]int{}
	ofAfter := map[int]int{}
	for _, t := range topics {
		if i, split := ofBefore[t.OldIndex]; split {
			families[i].newTopicIndices = append(families[i].newTopicIndices, t.NewIndex)
			ofAfter[t.NewIndex] = i
		} else if i, merged := ofAfter[t.NewIndex]; merged {
			families[i].oldTopicIndices = append(families[i].oldTopicIndices, t.OldIndex)
			ofBefore[t.OldIndex] = i
		} else {
			ofBefore[t.OldIndex] = len(families)
			ofAfter[t.NewIndex] = len(families)
			families = append(families, matchedTopicSet{[]int{t.OldIndex}, []int{t.NewIndex}})
		}
	}
	return families
}

// pairBySameName pairs each unpaired item of parts with the first item of wholes that has the same
// name.
func pairBySameName(wholes, parts *scenarioMatchState, add func(whole, part int)) {
	for _, p := range parts.unpairedIndices() {
		w := slices.IndexFunc(wholes.items, func(it matchItem) bool { return it.name == parts.items[p].name })
		if w >= 0 {
			add(w, p)
		}
	}
}

// filterUnpaired returns those of the given indices whose items have no counterpart.
func (s *scenarioMatchState) filterUnpaired(indices []int) []int {
	return slices.DeleteFunc(slices.Clone(indices), func(i int) bool { return len(s.counterpartsByItem[i]) > 0 })
}
