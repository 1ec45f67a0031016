package guarantee

import (
	"cmp"
	"slices"
	"strings"
)

// A Pair links a topic, producer or group of one scenario to its counterpart in another, by their
// indices. An index occurs in several pairs after a split or a merge.
type Pair struct{ Before, After int }

// An item describes a topic or a client by the attributes that identify it after a rename.
type item struct {
	name     string
	cluster  string
	stem     string  // see stemOf
	load     float64 // records per second at peak; for a group, its number of consumers
	size     int64   // partitions of a topic, record size of a producer, processing time of a group
	settings string  // everything that guarantees depend on
	writers  string  // names of a topic's producers
	readers  string  // names of a topic's groups
}

// A key selects the attributes in which two items must be equal to be paired. An item whose key is
// the zero item is not paired by that key.
type key func(*item) item

// stemOf returns the first word of a name: "orders" for "orders-eu" and for "orders2".
func stemOf(name string) string {
	if end := strings.IndexAny(name, "-_.0123456789"); end > 0 {
		return name[:end]
	}
	return name
}

// A side holds the items of one scenario and the counterparts found for each.
type side struct {
	items    []item
	partners [][]int
}

func newSide(items []item) side { return side{items, make([][]int, len(items))} }

// unpaired returns the indices of the items without a counterpart.
func (s *side) unpaired() []int {
	var out []int
	for i, partners := range s.partners {
		if len(partners) == 0 {
			out = append(out, i)
		}
	}
	return out
}

// A matcher pairs the items of two scenarios.
type matcher struct {
	before, after side
	pairs         []Pair // the most certain first
}

func newMatcher(before, after []item) *matcher {
	return &matcher{before: newSide(before), after: newSide(after)}
}

func (m *matcher) add(before, after int) {
	m.before.partners[before] = append(m.before.partners[before], after)
	m.after.partners[after] = append(m.after.partners[after], before)
	m.pairs = append(m.pairs, Pair{before, after})
}

// pairBy pairs unpaired items one to one, by each key in turn. Items with equal keys are paired in
// their order.
func (m *matcher) pairBy(keys ...key) {
	for _, k := range keys {
		before, after := m.before.unpaired(), m.after.unpaired()
		if len(before) == 0 || len(after) == 0 {
			return
		}
		waiting := make(map[item][]int, len(before))
		for _, i := range before {
			if id := k(&m.before.items[i]); id != (item{}) {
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
func (m *matcher) pairParts(tests ...partTest) {
	for _, test := range tests {
		pairParts(&m.before, &m.after, test, m.add)
		pairParts(&m.after, &m.before, test, func(whole, part int) { m.add(part, whole) })
	}
}

// A whole is an item that may have been split.
type whole struct {
	*item
	successor *item   // its first counterpart; nil without one
	lost      float64 // the load that its counterparts do not account for
	// The load that has no origin yet: in total, and of the unpaired items with the same settings.
	unpaired, unpairedAlike float64
}

// A partTest reports whether an item is a part of a whole.
type partTest func(w *whole, part *item) bool

func pairParts(wholes, parts *side, isPart partTest, add func(whole, part int)) {
	open := parts.unpaired()
	if len(open) == 0 {
		return
	}
	total, bySettings := 0.0, map[string]float64{}
	for _, p := range open {
		total += parts.items[p].load
		bySettings[parts.items[p].settings] += parts.items[p].load
	}
	var changed []whole // those that have lost load or their name
	var indices []int
	for i := range wholes.items {
		it := &wholes.items[i]
		w := whole{item: it, lost: it.load, unpairedAlike: bySettings[it.settings]}
		for _, p := range slices.Backward(wholes.partners[i]) {
			w.successor = &parts.items[p]
			w.lost -= w.successor.load
		}
		total += max(-w.lost, 0)
		if w.hasLostLoad() || w.successor != nil && w.successor.name != w.name {
			changed, indices = append(changed, w), append(indices, i)
		}
	}
	for i := range changed {
		changed[i].unpaired = total
	}
	// The largest parts are placed first, because the small ones fit more wholes.
	slices.SortStableFunc(open, func(a, b int) int { return cmp.Compare(parts.items[b].load, parts.items[a].load) })
	for _, p := range open {
		for i := range changed {
			if isPart(&changed[i], &parts.items[p]) {
				changed[i].lost -= parts.items[p].load
				add(indices[i], p)
				break
			}
		}
	}
}

// slack is the error allowed when the loads of parts are added up. Users round rates when they split
// them, as in 100/s = 3 × 33/s.
func (w *whole) slack() float64 { return 0.05 * w.load }

func (w *whole) hasLostLoad() bool { return w.lost > w.slack() }

// takesLoad reports whether a part accounts for load that the whole has lost, and the unpaired items
// can account for all of it.
func takesLoad(w *whole, part *item) bool {
	return w.hasLostLoad() && part.load > 0 && part.load <= w.lost+w.slack() && w.lost <= w.unpaired+w.slack()
}

// takesLoadUnchanged is takesLoad among the items that have the whole's settings.
func takesLoadUnchanged(w *whole, part *item) bool {
	return takesLoad(w, part) && w.settings == part.settings && w.lost <= w.unpairedAlike+w.slack()
}

func takesLoadOfRelative(w *whole, part *item) bool {
	return takesLoad(w, part) && isRelated(w.item, part)
}

// takesLoadAndMore reports whether a topic of the same size has all the lost load, and possibly more.
func takesLoadAndMore(w *whole, part *item) bool {
	return w.hasLostLoad() && part.size == w.size && part.load >= w.lost
}

// succeedsRelative needs no loads that add up: the whole has shrunk, or it was replaced by several
// items that are alike, as billing by billing-eu and billing-us.
func succeedsRelative(w *whole, part *item) bool {
	first := w.successor
	isTwin := first != nil && first.stem == part.stem && first.load == part.load && first.size == part.size
	return isRelated(w.item, part) && (w.hasLostLoad() || isTwin)
}

// isRelated reports whether two items have similar names or the same clients.
func isRelated(a, b *item) bool {
	return a.stem == b.stem || a.writers != "" && a.writers == b.writers || a.readers != "" && a.readers == b.readers
}

// Evidence is how much two topics must have in common to be paired.
type Evidence uint8

// The levels of evidence, the strictest first.
const (
	SameName     Evidence = iota
	SameWorkload          // or the same producers, or the same partitions and load
	AnyLikeness           // or any one attribute; also finds splits and merges
)

// MatchTopics pairs the topics of two scenarios. Only the topics at the given indices take part.
func MatchTopics(before, after *Setup, from, to []int, evidence Evidence) []Pair {
	m := newMatcher(pick(before.topicItems, from), pick(after.topicItems, to))
	m.pairBy(
		func(t *item) item { return item{name: t.name, cluster: t.cluster} },
		func(t *item) item { return item{name: t.name, load: t.load, settings: t.settings} },
		func(t *item) item { return item{name: t.name} },
	)
	if evidence >= SameWorkload {
		m.pairBy(
			func(t *item) item {
				return item{writers: t.writers, readers: t.readers, load: t.load, size: t.size, settings: t.settings}
			},
			func(t *item) item {
				return onlyIf(t.writers != "", item{writers: t.writers, load: t.load, size: t.size})
			},
			func(t *item) item { // a renamed series keeps its numbers: events-7 becomes orders-7
				return item{name: t.name[len(t.stem):], load: t.load, size: t.size, settings: t.settings}
			},
			func(t *item) item { return item{load: t.load, size: t.size, settings: t.settings} },
			func(t *item) item { return item{writers: t.writers} },
			func(t *item) item { return item{load: t.load, size: t.size} },
		)
	}
	if evidence >= AnyLikeness {
		m.pairBy(
			func(t *item) item { return item{readers: t.readers} },
			func(t *item) item { return item{load: t.load} },
			func(t *item) item { return item{stem: t.stem} },
		)
		m.pairParts(takesLoadOfRelative, takesLoadUnchanged, takesLoad, succeedsRelative, takesLoadAndMore)
		m.pairBy(func(t *item) item { return item{size: t.size} })
	}
	for i, p := range m.pairs {
		m.pairs[i] = Pair{from[p.Before], to[p.After]}
	}
	return m.pairs
}

func onlyIf(condition bool, id item) item {
	if condition {
		return id
	}
	return item{}
}

func pick(items []item, indices []int) []item {
	out := make([]item, len(indices))
	for i, index := range indices {
		out[i] = items[index]
	}
	return out
}

// matchClients pairs the producers or the groups of two scenarios, topic by topic. The pairs hold
// indices into the two lists of uses.
func matchClients(before, after *uses, topics []Pair) []Pair {
	all := newMatcher(before.items, after.items)
	within := func(from, to []int, match func(*matcher)) {
		m := newMatcher(pick(before.items, from), pick(after.items, to))
		match(m)
		for _, p := range m.pairs {
			all.add(from[p.Before], to[p.After])
		}
	}
	byName := func(c *item) item { return item{name: c.name} }
	byWorkload := func(c *item) item { return item{load: c.load, size: c.size} }
	pools := poolsOf(topics)
	for _, pool := range pools {
		within(before.ofTopics(pool.before), after.ofTopics(pool.after), func(m *matcher) {
			m.pairBy(
				func(c *item) item { return item{name: c.name, load: c.load, size: c.size} },
				func(c *item) item { return item{load: c.load, size: c.size, settings: c.settings} },
				byName,
			)
			if len(pool.before)+len(pool.after) > 2 { // a client may use several parts of a topic
				pairNamesakes(&m.before, &m.after, m.add)
				pairNamesakes(&m.after, &m.before, func(whole, part int) { m.add(part, whole) })
			}
			m.pairParts(takesLoadUnchanged)
			m.pairBy(byWorkload, func(c *item) item { return item{stem: c.stem, settings: c.settings} }, func(c *item) item { return item{stem: c.stem} })
			m.pairParts(takesLoadOfRelative, takesLoad, succeedsRelative)
		})
	}
	// A client that is left over may have moved to another topic.
	all.pairBy(byName)
	for _, t := range topics {
		within(all.before.unpairedOf(before.ofTopic[t.Before]), all.after.unpairedOf(after.ofTopic[t.After]), func(m *matcher) {
			m.pairBy(func(c *item) item { return item{settings: c.settings} }, func(*item) item { return item{size: 1} })
		})
	}
	// It may also have moved and been renamed, unless its topic is in another scenario now.
	var from []int
	for _, t := range topics {
		from = append(from, all.before.unpairedOf(before.ofTopic[t.Before])...)
	}
	within(slices.Compact(slices.Sorted(slices.Values(from))), all.after.unpaired(), func(m *matcher) { m.pairBy(byWorkload) })
	return all.pairs
}

// A pool is a topic with its counterpart, or with its parts after a split or before a merge.
type pool struct{ before, after []int }

func poolsOf(topics []Pair) []pool {
	var pools []pool
	ofBefore, ofAfter := map[int]int{}, map[int]int{}
	for _, t := range topics {
		if i, split := ofBefore[t.Before]; split {
			pools[i].after, ofAfter[t.After] = append(pools[i].after, t.After), i
		} else if i, merged := ofAfter[t.After]; merged {
			pools[i].before, ofBefore[t.Before] = append(pools[i].before, t.Before), i
		} else {
			ofBefore[t.Before], ofAfter[t.After] = len(pools), len(pools)
			pools = append(pools, pool{[]int{t.Before}, []int{t.After}})
		}
	}
	return pools
}

// pairNamesakes pairs each unpaired part with the first whole that has its name.
func pairNamesakes(wholes, parts *side, add func(whole, part int)) {
	for _, p := range parts.unpaired() {
		if w := slices.IndexFunc(wholes.items, func(it item) bool { return it.name == parts.items[p].name }); w >= 0 {
			add(w, p)
		}
	}
}

// unpairedOf returns those of the given indices whose items have no counterpart.
func (s *side) unpairedOf(indices []int) []int {
	return slices.DeleteFunc(slices.Clone(indices), func(i int) bool { return len(s.partners[i]) > 0 })
}
