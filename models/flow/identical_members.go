package flow

import (
	"math"
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/sim"
)

// identicalMembers is a set of lagging members in the same state, such as members that became
// overloaded at the same time. Only the representative is simulated, and its progress is copied to
// the others.
type identicalMembers struct {
	representative int32
	count          float64
	processed      float64 // records per member in the current step
}

// advanceLaggingMembers simulates all lagging members until next, and returns the number of records
// that arrived for them.
func (g *consumerGroup) advanceLaggingMembers(next sim.Time, slice time.Duration) (arrived float64) {
	if g.hasDiverged = next.Sub(g.now) <= slice; g.hasDiverged {
		for _, i := range g.laggingMembers {
			arrived += g.advanceMember(i, next, slice)
		}
		return arrived
	}
	g.identicalSets, g.setIndex, g.representatives = g.identicalSets[:0], g.setIndex[:0], g.representatives[:0]
	for _, i := range g.laggingMembers {
		at := slices.IndexFunc(g.identicalSets, func(t identicalMembers) bool { return g.areIdentical(t.representative, i) })
		if at < 0 {
			at = len(g.identicalSets)
			g.identicalSets, g.representatives = append(g.identicalSets, identicalMembers{representative: i}), append(g.representatives, i)
		}
		g.identicalSets[at].count++
		g.setIndex = append(g.setIndex, int32(at))
	}
	for k := range g.identicalSets {
		t := &g.identicalSets[k]
		m := &g.members[t.representative]
		before := m.unprocessedRecords()
		g.metrics.multiplicity = t.count
		n := g.advanceMember(t.representative, next, slice)
		arrived, t.processed = arrived+n*t.count, before+n-m.unprocessedRecords()
	}
	g.metrics.multiplicity = 1
	for k, i := range g.laggingMembers {
		if t := &g.identicalSets[g.setIndex[k]]; t.representative != i {
			g.copyProgress(i, t)
		}
	}
	return arrived
}

// distinctLaggingMembers returns a subset of the lagging members that covers every distinct
// backlog.
func (g *consumerGroup) distinctLaggingMembers() []int32 {
	if g.hasDiverged {
		return g.laggingMembers
	}
	return g.representatives
}

// areIdentical reports whether two members will behave identically, allowing for rounding errors.
func (g *consumerGroup) areIdentical(a, b int32) bool {
	x, y := &g.members[a], &g.members[b]
	same := func(v, w float64) bool { return math.Abs(v-w) <= epsilon*max(v, epsilon) }
	if !same(x.queue.total, y.queue.total) || !same(x.buffer.total, y.buffer.total) || !same(x.pollRecords, y.pollRecords) || x.pollRecords > 0 && x.pollEnd != y.pollEnd {
		return false
	}
	c, d := &g.membership.Members[a], &g.membership.Members[b]
	return slices.EqualFunc(x.weights, y.weights, same) && x.slowdown == y.slowdown && x.diskFetchSeconds == y.diskFetchSeconds &&
		c.Up == d.Up && c.Paused == d.Paused && c.Leaving == d.Leaving
}

// copyProgress copies the progress of a set's representative to member i. The member keeps its own
// commit schedule.
func (g *consumerGroup) copyProgress(i int32, t *identicalMembers) {
	m, x := &g.members[i], &g.members[t.representative]
	m.queue.copyFrom(&x.queue)
	m.buffer.copyFrom(&x.buffer)
	m.pollRanges = append(m.pollRanges[:0], x.pollRanges...)
	m.pollRecords, m.pollStart, m.pollEnd = x.pollRecords, x.pollStart, x.pollEnd
	g.membership.SetPollTime(i, g.membership.Members[t.representative].PollTime)
	m.uncommitted += t.processed
	ended := x.pollEnd // end of the last completed poll
	if x.pollRecords > 0 {
		ended = x.pollStart
	}
	if ended < m.nextCommit {
		return
	}
	due := m.nextCommit
	for m.nextCommit <= ended {
		due, m.nextCommit = m.nextCommit, m.nextCommit.Add(g.commitInterval())
	}
	// A commit covers all polls up to and including the one in progress when the commit is due.
	m.uncommitted = math.Floor(ended.Sub(due).Seconds()*g.maxThroughput(m)/g.maxPollRecords()) * g.maxPollRecords()
}
