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

// advanceLaggingMembers simulates all lagging members until next, and returns the number of records
// that arrived for them.
func (g *Group) advanceLaggingMembers(next sim.Time, slice time.Duration) (arrived float64) {
	if g.identicalMemberSetsStale = next.Sub(g.Now) <= slice || g.Merger != nil || g.drawn.isActive; g.identicalMemberSetsStale {
		for _, i := range g.LaggingMembers {
			arrived += g.advanceMember(i, next, slice)
		}
		return arrived
	}
	g.identicalMemberSets = g.identicalMemberSets[:0]
	g.identicalSetIndexes = g.identicalSetIndexes[:0]
	g.representativeMembers = g.representativeMembers[:0]
	for _, i := range g.LaggingMembers {
		at := slices.IndexFunc(g.identicalMemberSets, func(t identicalMembers) bool {
			return g.areIdentical(t.representativeIndex, i)
		})
		if at < 0 {
			at = len(g.identicalMemberSets)
			g.identicalMemberSets = append(g.identicalMemberSets, identicalMembers{representativeIndex: i})
			g.representativeMembers = append(g.representativeMembers, i)
		}
		g.identicalMemberSets[at].memberCount++
		g.identicalSetIndexes = append(g.identicalSetIndexes, int32(at))
	}
	for k := range g.identicalMemberSets {
		t := &g.identicalMemberSets[k]
		m := &g.Members[t.representativeIndex]
		before := m.unprocessedRecords()
		g.Metrics.identicalMemberCount = t.memberCount
		n := g.advanceMember(t.representativeIndex, next, slice)
		arrived, t.recordsProcessedPerMember = arrived+n*t.memberCount, before+n-m.unprocessedRecords()
	}
	g.Metrics.identicalMemberCount = 1
	for k, i := range g.LaggingMembers {
		if t := &g.identicalMemberSets[g.identicalSetIndexes[k]]; t.representativeIndex != i {
			g.copyProgress(i, t)
		}
	}
	return arrived
}

// distinctLaggingMembers returns the indexes of the lagging members. Of several members with an
// identical backlog, it may return only one.
func (g *Group) distinctLaggingMembers() []int32 {
	if g.identicalMemberSetsStale {
		return g.LaggingMembers
	}
	return g.representativeMembers
}

// areIdentical reports whether two members will behave identically, allowing for rounding errors.
func (g *Group) areIdentical(a, b int32) bool {
	x, y := &g.Members[a], &g.Members[b]
	same := func(v, w float64) bool { return math.Abs(v-w) <= backlog.Epsilon*max(v, backlog.Epsilon) }
	if !same(x.brokerBacklog.Count(), y.brokerBacklog.Count()) ||
		!same(x.fetchBuffer.Count(), y.fetchBuffer.Count()) || !same(x.pollRecordCount, y.pollRecordCount) ||
		x.pollRecordCount > 0 && x.pollEnd != y.pollEnd {
		return false
	}
	c, d := &g.Membership.Members[a], &g.Membership.Members[b]
	return slices.EqualFunc(x.recordFractionByStream, y.recordFractionByStream, same) &&
		x.slowdownFactor == y.slowdownFactor && x.diskSecondsPerRecord == y.diskSecondsPerRecord &&
		same(x.throttleSecondsPerRecord, y.throttleSecondsPerRecord) && c.Up == d.Up && c.Paused == d.Paused &&
		c.Leaving == d.Leaving &&
		x.busy == y.busy && x.revokedRecordCount == y.revokedRecordCount && !g.dependsOnOwnClient(a) && !g.dependsOnOwnClient(b)
}

// dependsOnOwnClient reports whether a member's progress depends on more than its backlog and speed.
func (g *Group) dependsOnOwnClient(i int32) bool {
	return g.isHung(i) || g.Members[i].isNewlySlowed || max(g.Members[i].batchCallEndsAt, g.Members[i].commitReturnsAt) > g.Now ||
		g.Membership.AwaitsPoll(i) || !g.Membership.CanCommit(i)
}

// copyProgress copies the backlog and poll state from the simulated representative of a set of
// identical members to member i. Member i keeps its own commit schedule.
func (g *Group) copyProgress(i int32, t *identicalMembers) {
	m, x := &g.Members[i], &g.Members[t.representativeIndex]
	m.brokerBacklog.CopyFrom(&x.brokerBacklog)
	m.fetchBuffer.CopyFrom(&x.fetchBuffer)
	m.currentPollRecords = append(m.currentPollRecords[:0], x.currentPollRecords...)
	m.pollRecordCount, m.pollStart, m.pollEnd = x.pollRecordCount, x.pollStart, x.pollEnd
	m.busy, m.revokedRecordCount, m.hasFailedCommit = x.busy, x.revokedRecordCount, x.hasFailedCommit
	m.uncommittedPolls.CopyFrom(&x.uncommittedPolls)
	m.uncommittedRecords += t.recordsProcessedPerMember
	ended := x.pollEnd // end of the last completed poll
	if x.pollRecordCount > 0 {
		ended = x.pollStart
	}
	if ended < m.nextCommitAt {
		return
	}
	due := m.nextCommitAt
	for m.nextCommitAt <= ended {
		due, m.nextCommitAt = m.nextCommitAt, m.nextCommitAt.Add(g.commitInterval())
	}
	// Count the whole polls completed since the commit was due as uncommitted. The commit itself
	// includes the poll that was in progress at that time.
	m.uncommittedRecords = math.Floor(ended.Sub(due).Seconds()*g.maxThroughput(m)/g.maxPollRecords()) * g.maxPollRecords()
}
