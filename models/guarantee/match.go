package guarantee

import (
	"cmp"
	"slices"
	"strings"
)

// A Pair links a topic, producer or group of one scenario to its counterpart in another, by their
// indices. An index occurs in several pairs after a split or a merge.
type Pair struct{ Before, After int }

// A matchItem describes a topic or a client by the attributes that identify it after a rename.
type matchItem struct {
	name          string
	cluster       string
	stem          string  // first word of the name; see stemOf
	load          float64 // records per second at peak; for a group, its number of consumers
	size          int64   // partitions of a topic, record size of a producer, processing time of a group
	settings      string  // everything that guarantees depend on
	producerNames string  // names of a topic's producers
	groupNames    string  // names of a topic's groups
}

// A matchKey selects the attributes in which two items must be equal to be paired. An item whose
// key is the zero value is not paired by that key.
type matchKey func(*matchItem) matchItem

// stemOf returns the first word of a name: "orders" for "orders-eu" and for "orders2".
func stemOf(name string) string {
	if end := strings.IndexAny(name, "-_.0123456789"); end > 0 {
		return name[:end]
	}
	return name
}

// A matchSide holds the items of one scenario and the counterparts found for each.
type matchSide struct {
	items        []matchItem
	counterparts [][]int
}

func newMatchSide(items []matchItem) matchSide { return matchSide{items, make([][]int, len(items))} }

// unpaired returns the indices of the items without a counterpart.
func (s *matchSide) unpaired() []int {
	var out []int
	for i, partners := range s.counterparts {
		if len(partners) == 0 {
			out = append(out, i)
		}
	}
	return out
}

// A matcher pairs the items of two scenarios.
type matcher struct {
	before, after matchSide
	pairs         []Pair // matched pairs, the most certain first
}

func newMatcher(before, after []matchItem) *matcher {
	return &matcher{before: newMatchSide(before), after: newMatchSide(after)}
}

func (m *matcher) add(before, after int) {
	m.before.counterparts[before] = append(m.before.counterparts[before], after)
	m.after.counterparts[after] = append(m.after.counterparts[after], before)
	m.pairs = append(m.pairs, Pair{before, after})
}

// pairBy pairs unpaired items one to one, by each key in turn. Items with equal keys are paired in
// their order.
func (m *matcher) pairBy(keys ...matchKey) {
	for _, k := range keys {
		before, after := m.before.unpaired(), m.after.unpaired()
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
				m.add(queue[0], j)
				waiting[id] = queue[1:]
			}
		}
	}
}

// pairParts pairs unpaired items with the items that they were split from or merged into, by each
// test in turn.
func (m *matcher) pairParts(tests ...partPredicate) {
	for _, test := range tests {
		pairParts(&m.before, &m.after, test, m.add)
		pairParts(&m.after, &m.before, test, func(whole, part int) { m.add(part, whole) })
	}
}

// A splitSource is an item that may have been split into several parts.
type splitSource struct {
	*matchItem
	successor *matchItem // the item's first counterpart; nil if it has none
	lostLoad  float64    // load that the item's counterparts do not account for
	// The load whose origin is not yet known: in total, and on the unpaired items with the same
	// settings.
	unpairedLoad, unpairedLoadSameSettings float64
}

// A partPredicate reports whether part was split off from w.
type partPredicate func(w *splitSource, part *matchItem) bool

func pairParts(wholes, parts *matchSide, isPart partPredicate, add func(whole, part int)) {
	open := parts.unpaired()
	if len(open) == 0 {
		return
	}
	total, bySettings := 0.0, map[string]float64{}
	for _, p := range open {
		total += parts.items[p].load
		bySettings[parts.items[p].settings] += parts.items[p].load
	}
	var changed []splitSource // items that have lost load or were renamed
	var indices []int
	for i := range wholes.items {
		it := &wholes.items[i]
		w := splitSource{matchItem: it, lostLoad: it.load, unpairedLoadSameSettings: bySettings[it.settings]}
		for _, p := range slices.Backward(wholes.counterparts[i]) {
			w.successor = &parts.items[p]
			w.lostLoad -= w.successor.load
		}
		total += max(-w.lostLoad, 0)
		if w.hasLostLoad() || w.successor != nil && w.successor.name != w.name {
			changed, indices = append(changed, w), append(indices, i)
		}
	}
	for i := range changed {
		changed[i].unpairedLoad = total
	}
	// The largest parts are placed first, because small parts fit more sources.
	slices.SortStableFunc(open, func(a, b int) int { return cmp.Compare(parts.items[b].load, parts.items[a].load) })
	for _, p := range open {
		for i := range changed {
			if isPart(&changed[i], &parts.items[p]) {
				changed[i].lostLoad -= parts.items[p].load
				add(indices[i], p)
				break
			}
		}
	}
}

// loadTolerance returns the error allowed when the loads of parts are added up. Users round rates
// when they split them, as in 100/s = 3 × 33/s.
func (w *splitSource) loadTolerance() float64 { return 0.05 * w.load }

func (w *splitSource) hasLostLoad() bool { return w.lostLoad > w.loadTolerance() }

// takesLoad reports whether part accounts for load that w has lost, and the unpaired items together
// can account for all of that load.
func takesLoad(w *splitSource, part *matchItem) bool {
	return w.hasLostLoad() && part.load > 0 && part.load <= w.lostLoad+w.loadTolerance() && w.lostLoad <= w.unpairedLoad+w.loadTolerance()
}

// takesLoadWithSameSettings is like takesLoad, but considers only items with the same settings as
// w.
func takesLoadWithSameSettings(w *splitSource, part *matchItem) bool {
	return takesLoad(w, part) && w.settings == part.settings && w.lostLoad <= w.unpairedLoadSameSettings+w.loadTolerance()
}

func takesLoadAndIsRelated(w *splitSource, part *matchItem) bool {
	return takesLoad(w, part) && isRelated(w.matchItem, part)
}

// takesAllLostLoad reports whether part has the same size as w and carries at least the load that w
// has lost.
func takesAllLostLoad(w *splitSource, part *matchItem) bool {
	return w.hasLostLoad() && part.size == w.size && part.load >= w.lostLoad
}

// isRelatedSuccessor reports whether part is related to w, and w has either shrunk or been replaced
// by several similar items, such as billing by billing-eu and billing-us. The loads need not add
// up.
func isRelatedSuccessor(w *splitSource, part *matchItem) bool {
	first := w.successor
	isTwin := first != nil && first.stem == part.stem && first.load == part.load && first.size == part.size
	return isRelated(w.matchItem, part) && (w.hasLostLoad() || isTwin)
}

// isRelated reports whether two items have similar names or the same clients.
func isRelated(a, b *matchItem) bool {
	return a.stem == b.stem || a.producerNames != "" && a.producerNames == b.producerNames || a.groupNames != "" && a.groupNames == b.groupNames
}

// A MatchLevel specifies how much two topics must have in common to be paired.
type MatchLevel uint8

// The match levels, the strictest first.
const (
	SameName      MatchLevel = iota
	SameWorkload             // also pairs topics with the same producers, or the same partitions and load
	AnySimilarity            // also pairs by any single attribute, and finds splits and merges
)

// MatchTopics pairs the topics of two scenarios. Only the topics at the given indices take part.
func MatchTopics(before, after *Setup, from, to []int, level MatchLevel) []Pair {
	m := newMatcher(selectItems(before.topicItems, from), selectItems(after.topicItems, to))
	m.pairBy(
		func(t *matchItem) matchItem { return matchItem{name: t.name, cluster: t.cluster} },
		func(t *matchItem) matchItem { return matchItem{name: t.name, load: t.load, settings: t.settings} },
		func(t *matchItem) matchItem { return matchItem{name: t.name} },
	)
	if level >= SameWorkload {
		m.pairBy(
			func(t *matchItem) matchItem {
				return matchItem{producerNames: t.producerNames, groupNames: t.groupNames, load: t.load, size: t.size, settings: t.settings}
			},
			func(t *matchItem) matchItem {
				return keyIf(t.producerNames != "", matchItem{producerNames: t.producerNames, load: t.load, size: t.size})
			},
			func(t *matchItem) matchItem { // a renamed series keeps its numbers: events-7 becomes orders-7
				return matchItem{name: t.name[len(t.stem):], load: t.load, size: t.size, settings: t.settings}
			},
			func(t *matchItem) matchItem { return matchItem{load: t.load, size: t.size, settings: t.settings} },
			func(t *matchItem) matchItem { return matchItem{producerNames: t.producerNames} },
			func(t *matchItem) matchItem { return matchItem{load: t.load, size: t.size} },
		)
	}
	if level >= AnySimilarity {
		m.pairBy(
			func(t *matchItem) matchItem { return matchItem{groupNames: t.groupNames} },
			func(t *matchItem) matchItem { return matchItem{load: t.load} },
			func(t *matchItem) matchItem { return matchItem{stem: t.stem} },
		)
		m.pairParts(takesLoadAndIsRelated, takesLoadWithSameSettings, takesLoad, isRelatedSuccessor, takesAllLostLoad)
		m.pairBy(func(t *matchItem) matchItem { return matchItem{size: t.size} })
	}
	for i, p := range m.pairs {
		m.pairs[i] = Pair{from[p.Before], to[p.After]}
	}
	return m.pairs
}

func keyIf(condition bool, id matchItem) matchItem {
	if condition {
		return id
	}
	return matchItem{}
}

func selectItems(items []matchItem, indices []int) []matchItem {
	out := make([]matchItem, len(indices))
	for i, index := range indices {
		out[i] = items[index]
	}
	return out
}

// matchClients pairs the producers or the groups of two scenarios, topic by topic. The pairs hold
// indices into before.items and after.items.
func matchClients(before, after *topicClients, topics []Pair) []Pair {
	all := newMatcher(before.items, after.items)
	within := func(from, to []int, match func(*matcher)) {
		m := newMatcher(selectItems(before.items, from), selectItems(after.items, to))
		match(m)
		for _, p := range m.pairs {
			all.add(from[p.Before], to[p.After])
		}
	}
	byName := func(c *matchItem) matchItem { return matchItem{name: c.name} }
	byWorkload := func(c *matchItem) matchItem { return matchItem{load: c.load, size: c.size} }
	families := topicFamiliesOf(topics)
	for _, family := range families {
		within(before.itemsOfTopics(family.before), after.itemsOfTopics(family.after), func(m *matcher) {
			m.pairBy(
				func(c *matchItem) matchItem { return matchItem{name: c.name, load: c.load, size: c.size} },
				func(c *matchItem) matchItem { return matchItem{load: c.load, size: c.size, settings: c.settings} },
				byName,
			)
			if len(family.before)+len(family.after) > 2 { // a client may use several parts of a topic
				pairBySameName(&m.before, &m.after, m.add)
				pairBySameName(&m.after, &m.before, func(whole, part int) { m.add(part, whole) })
			}
			m.pairParts(takesLoadWithSameSettings)
			m.pairBy(byWorkload, func(c *matchItem) matchItem { return matchItem{stem: c.stem, settings: c.settings} }, func(c *matchItem) matchItem { return matchItem{stem: c.stem} })
			m.pairParts(takesLoadAndIsRelated, takesLoad, isRelatedSuccessor)
		})
	}
	// A client that is left over may have moved to another topic.
	all.pairBy(byName)
	for _, t := range topics {
		within(all.before.unpairedOf(before.itemsByTopic[t.Before]), all.after.unpairedOf(after.itemsByTopic[t.After]), func(m *matcher) {
			m.pairBy(func(c *matchItem) matchItem { return matchItem{settings: c.settings} }, func(*matchItem) matchItem { return matchItem{size: 1} })
		})
	}
	// An unpaired client may have been both moved and renamed, unless its topic is now in another
	// scenario.
	var from []int
	for _, t := range topics {
		from = append(from, all.before.unpairedOf(before.itemsByTopic[t.Before])...)
	}
	within(slices.Compact(slices.Sorted(slices.Values(from))), all.after.unpaired(), func(m *matcher) { m.pairBy(byWorkload) })
	return all.pairs
}

// A topicFamily is a topic together with its counterpart, or with its parts after a split or before
// a merge.
type topicFamily struct{ before, after []int }

func topicFamiliesOf(topics []Pair) []topicFamily {
	var families []topicFamily
	ofBefore, ofAfter := map[int]int{}, map[int]int{}
	for _, t := range topics {
		if i, split := ofBefore[t.Before]; split {
			families[i].after, ofAfter[t.After] = append(families[i].after, t.After), i
		} else if i, merged := ofAfter[t.After]; merged {
			families[i].before, ofBefore[t.Before] = append(families[i].before, t.Before), i
		} else {
			ofBefore[t.Before], ofAfter[t.After] = len(families), len(families)
			families = append(families, topicFamily{[]int{t.Before}, []int{t.After}})
		}
	}
	return families
}

// pairBySameName pairs each unpaired item of parts with the first item of wholes that has the same
// name.
func pairBySameName(wholes, parts *matchSide, add func(whole, part int)) {
	for _, p := range parts.unpaired() {
		if w := slices.IndexFunc(wholes.items, func(it matchItem) bool { return it.name == parts.items[p].name }); w >= 0 {
			add(w, p)
		}
	}
}

// unpairedOf returns those of the given indices whose items have no counterpart.
func (s *matchSide) unpairedOf(indices []int) []int {
	return slices.DeleteFunc(slices.Clone(indices), func(i int) bool { return len(s.counterparts[i]) > 0 })
}
