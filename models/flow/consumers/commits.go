package consumers

import (
	"cmp"
	"slices"

	"github.com/kafkasim/kafkasim/models/flow/backlog"
	"github.com/kafkasim/kafkasim/models/flow/timespan"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
)

// A commitTracker computes the uncommitted records of a group that keeps up, for all members at
// once. Each member commits at a fixed interval and has not committed the records that arrived
// since its last commit.
type commitTracker struct {
	membersByCommitPhase []int32      // member indexes, sorted by when they commit within the commit interval
	sumsByStream         []commitSums // precomputed sums for the records of each producer and topic
	needsRebuild         bool         // the partition assignment has changed since the sums were computed
	lastQueryPhase       sim.Time     // offset into the commit interval at the last query
	// position of the first member that commits later in the interval than lastQueryPhase
	nextCommitterPosition int
	stalls                []timespan.Span // periods in which no periodic commit succeeds
}

// lastSuccessBy returns the latest time, up to the given one, at which a periodic commit could succeed.
func (c *commitTracker) lastSuccessBy(at sim.Time) sim.Time {
	for _, s := range c.stalls {
		if s.From < at && at <= s.To {
			return s.From
		}
	}
	return at
}

func (c *commitTracker) isStalled(at sim.Time) bool { return c.lastSuccessBy(at) < at }

// overdueRecords returns how many records have arrived since the group's commits stalled, or 0 outside a stall.
func (c *commitTracker) overdueRecords(g *group, at sim.Time) float64 {
	if from := c.lastSuccessBy(at); from < at {
		return g.recordsBetween(from, at)
	}
	return 0
}

// commitsPeriodically reports whether members commit their processed records on a timer, without waiting.
func (g *group) commitsPeriodically() bool {
	return g.commitTiming == scenario.CommitAfterProcessing && g.spec.State == nil &&
		g.spec.Delivery != scenario.ExactlyOnce
}

// processedWithoutCommit returns the processed records that add to the baseline's committed lag. lagFreeFraction is
// the fraction of the load whose members keep up.
func (g *group) processedWithoutCommit(at sim.Time, lagFreeFraction float64) (records float64) {
	if !g.commitsPeriodically() {
		return 0
	}
	for _, i := range g.laggingMembers {
		records += g.members[i].uncommittedRecords
	}
	return records + float64(lagFreeFraction*g.commitTracker.overdueRecords(g, at))
}

// commitSums holds precomputed sums from which the uncommitted records of one record stream are
// calculated. The members are ordered by commit phase, which is the offset of their commits within
// the commit interval.
type commitSums struct {
	recordFractionSuffixSums []float64 // entry i is the fraction of the records that go to members i and later
	weightedPhaseSeconds     float64   // sum over members of record fraction × commit phase, in seconds
}

// rebuild recomputes the sums from the current assignment.
func (c *commitTracker) rebuild(g *group) {
	if c.membersByCommitPhase == nil {
		for i := range g.members {
			c.membersByCommitPhase = append(c.membersByCommitPhase, int32(i))
		}
		slices.SortFunc(c.membersByCommitPhase, func(a, b int32) int {
			return cmp.Or(int(g.members[a].commitPhase-g.members[b].commitPhase), int(a-b))
		})
		c.sumsByStream = make([]commitSums, len(g.streams))
		c.lastQueryPhase = sim.Never
	}
	for k := range c.sumsByStream {
		s := &c.sumsByStream[k]
		n := len(c.membersByCommitPhase) + 1
		s.recordFractionSuffixSums = slices.Grow(s.recordFractionSuffixSums[:0], n)[:n]
		s.weightedPhaseSeconds = 0
		s.recordFractionSuffixSums[len(c.membersByCommitPhase)] = 0
		for at := len(c.membersByCommitPhase) - 1; at >= 0; at-- {
			m := &g.members[c.membersByCommitPhase[at]]
			s.recordFractionSuffixSums[at] = s.recordFractionSuffixSums[at+1] + m.recordFractionByStream[k]
			s.weightedPhaseSeconds += m.recordFractionByStream[k] * m.commitPhase.Sub(0).Seconds()
		}
	}
	c.needsRebuild = false
}

// uncommittedRecords returns how many records of one producer and topic are uncommitted at the
// given time, assuming that all members keep up.
func (c *commitTracker) uncommittedRecords(g *group, stream int, at sim.Time) float64 {
	if from := c.lastSuccessBy(at); from < at {
		overdue := g.streams[stream].unabortedRecordsBetween(from, at)
		return c.uncommittedRecords(g, stream, from) + float64(g.readableFractionByStream[stream]*overdue)
	}
	if c.membersByCommitPhase == nil || c.needsRebuild {
		c.rebuild(g)
	}
	interval := g.spec.CommitInterval()
	since := at % sim.Time(interval)
	if since != c.lastQueryPhase { // Find the next member to commit, unless the offset into the interval is unchanged.
		c.lastQueryPhase = since
		c.nextCommitterPosition, _ = slices.BinarySearchFunc(c.membersByCommitPhase, since+1,
			func(i int32, at sim.Time) int {
				return int(g.members[i].commitPhase - at)
			})
	}
	s := &c.sumsByStream[stream]
	// Multiply the record rate by the members' mean time since their last commit. Members that have
	// yet to commit in the current interval last committed one interval earlier.
	return (s.recordFractionSuffixSums[0]*since.Sub(0).Seconds() - s.weightedPhaseSeconds +
		s.recordFractionSuffixSums[c.nextCommitterPosition]*interval.Seconds()) * g.streams[stream].unabortedRateAt(at)
}

// partitionBacklog returns the number of uncommitted records of a partition that is blocked or
// whose owner lags. If the owner keeps up, hasBacklog is false.
func (g *group) partitionBacklog(p int32, now sim.Time) (records float64, hasBacklog bool) {
	x := &g.partitions[p]
	if x.blockedSince != sim.Never {
		return g.blockedBacklog(p, now), true
	}
	m := &g.members[x.ownerIndex]
	if !m.isLagging {
		return 0, false
	}
	return (m.unprocessedRecords() + m.uncommittedRecords) * g.partitionFractionOfMember(p, m), true
}

// appendCommittedLag appends the number of visible, uncommitted records at the given time, for each
// partition or for each topic. waiting is the group's total number of unprocessed records.
func (g *group) appendCommittedLag(lags []float64, at sim.Time, waiting float64) []float64 {
	if g.metrics.tracksLagByPartition {
		return g.appendCommittedLagByPartition(lags, at)
	}
	lags = append(lags, make([]float64, len(g.spec.Topics))...)
	lag := lags[len(lags)-len(g.spec.Topics):]
	for k := range g.streams {
		lag[g.streams[k].groupTopicIndex] += g.commitTracker.uncommittedRecords(g, k, at)
	}
	if len(lag) == 1 {
		lag[0] += waiting
		return lags
	}
	for _, i := range g.laggingMembers {
		m := &g.members[i]
		for topic := range lag {
			recent := backlog.Range{From: g.now, To: at, Partition: backlog.AllPartitions}
			lag[topic] += m.unprocessedRecords() * g.topicFraction(&recent, m, topic)
		}
	}
	for _, p := range g.blockedPartitions {
		x := &g.partitions[p]
		lag[x.topicIndex] += g.blockedBacklog(p, at)
		if x.recordsVisibleAt > at {
			lag[x.topicIndex] -= g.arrivedWhileBlocked(p, at)
		}
	}
	return lags
}

func (g *group) appendCommittedLagByPartition(lags []float64, at sim.Time) []float64 {
	rates := make([]float64, len(g.streams))
	for k := range rates {
		rates[k] = g.streams[k].unabortedRateAt(at)
	}
	for p := range g.partitions {
		x := &g.partitions[p]
		behind, hasBacklog := g.partitionBacklog(int32(p), at)
		if x.recordsVisibleAt > at {
			behind -= g.arrivedWhileBlocked(int32(p), at)
		}
		for k := 0; !hasBacklog && k < len(rates); k++ {
			if s := &g.streams[k]; s.groupTopicIndex == x.topicIndex {
				behind += s.currentFractionOfPartition(x.partitionNumber) * rates[k] *
					at.Sub(g.members[x.ownerIndex].lastCommitTime(g, at)).Seconds()
			}
		}
		lags = append(lags, behind)
	}
	return lags
}

// lastCommitTime returns the time of the member's latest periodic commit, assuming that the member
// keeps up.
func (m *member) lastCommitTime(g *group, at sim.Time) sim.Time {
	at = g.commitTracker.lastSuccessBy(at)
	interval := g.spec.CommitInterval()
	elapsed := at.Sub(m.commitPhase) % interval
	if elapsed < 0 {
		elapsed += interval
	}
	return at.Add(-elapsed)
}
