package consumers

import (
	"math"
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/flow/backlog"
	"github.com/kafkasim/kafkasim/sim"
)

// identicalMembers is a set of lagging members in the same state, such as members that became
// overloaded at the same time. Only the representative is simulated, and its progress is copied to
// the others.
type identicalMembers struct {
	representativeIndex       int32
	memberCount               float64
	recordsProcessedPerMember float64 // records that each member processed in the current step
}

// identicalMemberSets divides the lagging members of the current step into sets of identical ones.
type identicalMemberSets struct {
	sets            []identicalMembers
	setIndexes      []int32 // for each entry of laggingMembers, its index into sets
	representatives []int32 // the one simulated member of each set
	isStale         bool    // a lagging member has changed since the sets were computed
}

// advanceLaggingMembers simulates all lagging members until next, and returns the number of records
// that arrived for them.
func (g *group) advanceLaggingMembers(next sim.Time, slice time.Duration) (arrived float64) {
	g.identical.isStale = next.Sub(g.now) <= slice || g.merger != nil || g.drawn.isActive
	if g.identical.isStale {
		for _, i := range g.laggingMembers {
			arrived += g.advanceMember(i, next, slice)
		}
		return arrived
	}
	g.identical.sets = g.identical.sets[:0]
	g.identical.setIndexes = g.identical.setIndexes[:0]
	g.identical.representatives = g.identical.representatives[:0]
	for _, i := range g.laggingMembers {
		at := slices.IndexFunc(g.identical.sets, func(t identicalMembers) bool {
			return g.areIdentical(t.representativeIndex, i)
		})
		if at < 0 {
			at = len(g.identical.sets)
			g.identical.sets = append(g.identical.sets, identicalMembers{representativeIndex: i})
			g.identical.representatives = append(g.identical.representatives, i)
		}
		g.identical.sets[at].memberCount++
		g.identical.setIndexes = append(g.identical.setIndexes, int32(at))
	}
	for k := range g.identical.sets {
		t := &g.identical.sets[k]
		m := &g.members[t.representativeIndex]
		before := m.unprocessedRecords()
		g.metrics.identicalMemberCount = t.memberCount
		n := g.advanceMember(t.representativeIndex, next, slice)
		arrived += n * t.memberCount
		t.recordsProcessedPerMember = before + n - m.unprocessedRecords()
	}
	g.metrics.identicalMemberCount = 1
	for k, i := range g.laggingMembers {
		if t := &g.identical.sets[g.identical.setIndexes[k]]; t.representativeIndex != i {
			g.copyProgress(i, t)
		}
	}
	return arrived
}

// distinctLaggingMembers returns the indexes of the lagging members. Of several members with an
// identical backlog, it may return only one.
func (g *group) distinctLaggingMembers() []int32 {
	if g.identical.isStale {
		return g.laggingMembers
	}
	return g.identical.representatives
}

// areIdentical reports whether two members will behave identically, allowing for rounding errors.
func (g *group) areIdentical(a, b int32) bool {
	x, y := &g.members[a], &g.members[b]
	same := func(v, w float64) bool { return math.Abs(v-w) <= backlog.Epsilon*max(v, backlog.Epsilon) }
	if !same(x.brokerBacklog.Count(), y.brokerBacklog.Count()) ||
		!same(x.fetchBuffer.Count(), y.fetchBuffer.Count()) || !same(x.pollRecordCount, y.pollRecordCount) ||
		(x.pollRecordCount > 0 && x.pollEnd != y.pollEnd) {
		return false
	}
	c := &g.membership.Members[a]
	d := &g.membership.Members[b]
	return slices.EqualFunc(x.recordFractionByStream, y.recordFractionByStream, same) &&
		x.slowdownFactor == y.slowdownFactor && x.diskSecondsPerRecord == y.diskSecondsPerRecord &&
		same(x.throttleSecondsPerRecord, y.throttleSecondsPerRecord) && c.Up == d.Up && c.Paused == d.Paused &&
		c.Leaving == d.Leaving &&
		x.busy == y.busy && x.revokedRecordCount == y.revokedRecordCount && !g.dependsOnOwnClient(a) &&
		!g.dependsOnOwnClient(b)
}

// dependsOnOwnClient reports whether a member's progress depends on more than its backlog and speed.
func (g *group) dependsOnOwnClient(i int32) bool {
	return g.isHung(i) || g.members[i].isNewlySlowed ||
		max(g.members[i].batchCallEndsAt, g.members[i].commitOutage.until) > g.now ||
		g.membership.AwaitsPoll(i) || !g.membership.CanCommit(i)
}

// copyProgress copies the backlog and poll state from the simulated representative of a set of
// identical members to member i. Member i keeps its own commit schedule.
func (g *group) copyProgress(i int32, t *identicalMembers) {
	m := &g.members[i]
	x := &g.members[t.representativeIndex]
	m.brokerBacklog.CopyFrom(&x.brokerBacklog)
	m.fetchBuffer.CopyFrom(&x.fetchBuffer)
	m.currentPollRecords = append(m.currentPollRecords[:0], x.currentPollRecords...)
	m.pollRecordCount = x.pollRecordCount
	m.pollStart = x.pollStart
	m.pollEnd = x.pollEnd
	m.busy = x.busy
	m.revokedRecordCount = x.revokedRecordCount
	m.hasFailedCommit = x.hasFailedCommit
	m.uncommittedRecords += t.recordsProcessedPerMember
	ended := x.pollEnd // end of the last completed poll
	if x.pollRecordCount > 0 {
		ended = x.pollStart
	}
	if ended < m.nextCommitAt || g.commitTracker.isStalled(ended) {
		return
	}
	due := m.nextCommitAt
	for m.nextCommitAt <= ended {
		due = m.nextCommitAt
		m.nextCommitAt = m.nextCommitAt.Add(g.spec.CommitInterval())
	}
	// Count the whole polls completed since the commit was due as uncommitted. The commit itself
	// includes the poll that was in progress at that time.
	m.uncommittedRecords = math.Floor(ended.Sub(due).Seconds()*g.maxThroughput(m)/g.maxPollRecords()) *
		g.maxPollRecords()
}
