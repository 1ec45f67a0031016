package flow

import (
	"cmp"
	"slices"

	"github.com/kafkasim/kafkasim/scenarios/autoscale"
	"github.com/kafkasim/kafkasim/sim"
)

// A commitTracker computes the uncommitted records of a group that keeps up, for all members at
// once. Each member commits at a fixed interval and has not committed the records that arrived
// since its last commit.
type commitTracker struct {
	order      []int32      // member indexes, sorted by commit phase
	sums       []commitSums // indexed by stream
	stale      bool         // the assignment has changed since the last rebuild
	lastPhase  sim.Time     // offset into the commit interval at the last query
	firstLater int          // first index in order whose phase is after lastPhase
}

// commitSums holds sums over the members' shares of one stream, in the order of their commit
// phases.
type commitSums struct {
	suffixShares   []float64 // share of each member plus all later members
	weightedPhases float64   // sum of each member's share times its commit phase in seconds
}

// rebuild recomputes the sums from the current assignment.
func (c *commitTracker) rebuild(g *consumerGroup) {
	if c.order == nil {
		for i := range g.members {
			c.order = append(c.order, int32(i))
		}
		slices.SortFunc(c.order, func(a, b int32) int {
			return cmp.Or(int(g.members[a].commitPhase-g.members[b].commitPhase), int(a-b))
		})
		c.sums, c.lastPhase = make([]commitSums, len(g.streams)), sim.Never
	}
	for k := range c.sums {
		s := &c.sums[k]
		s.suffixShares, s.weightedPhases = slices.Grow(s.suffixShares[:0], len(c.order)+1)[:len(c.order)+1], 0
		s.suffixShares[len(c.order)] = 0
		for at := len(c.order) - 1; at >= 0; at-- {
			m := &g.members[c.order[at]]
			s.suffixShares[at] = s.suffixShares[at+1] + m.weights[k]
			s.weightedPhases += m.weights[k] * m.commitPhase.Sub(0).Seconds()
		}
	}
	c.stale = false
}

// uncommitted returns how many records of a stream are uncommitted at the given time, assuming that
// all members keep up.
func (c *commitTracker) uncommitted(g *consumerGroup, stream int, at sim.Time) float64 {
	if c.order == nil || c.stale {
		c.rebuild(g)
	}
	interval := g.commitInterval()
	since := at % sim.Time(interval)
	if since != c.lastPhase { // queries at the same phase reuse the previous search
		c.lastPhase = since
		c.firstLater, _ = slices.BinarySearchFunc(c.order, since+1, func(i int32, at sim.Time) int { return int(g.members[i].commitPhase - at) })
	}
	s := &c.sums[stream]
	// A member whose phase is later in the interval last committed in the previous interval.
	return (s.suffixShares[0]*since.Sub(0).Seconds() - s.weightedPhases + s.suffixShares[c.firstLater]*interval.Seconds()) * g.streams[stream].rate(at)
}

// observeTotalOffsets gives the autoscaler the offsets of a group that keeps up, summed over all
// partitions. It is a faster form of observeOffsets.
func (g *consumerGroup) observeTotalOffsets() {
	end, behind := 0.0, 0.0
	for k := range g.streams {
		behind += g.commits.uncommitted(g, k, g.now)
		end += g.autoscaler.arrivedRecords[k]
	}
	g.autoscaler.totalOffsets[0] = autoscale.PartitionOffsets{End: int64(end), Committed: int64(max(0, end-behind)), MergedPartitions: len(g.partitions) - 1}
	g.autoscaler.view.Partitions = g.autoscaler.totalOffsets[:]
}

// partitionBacklog returns the number of uncommitted records of a partition that is blocked or
// whose owner lags. If the owner keeps up, hasBacklog is false.
func (g *consumerGroup) partitionBacklog(p int32, now sim.Time) (records float64, hasBacklog bool) {
	x := &g.partitions[p]
	if x.blockedSince != sim.Never {
		return g.blockedBacklog(p, now), true
	}
	m := &g.members[x.owner]
	if !m.isLagging {
		return 0, false
	}
	return (m.unprocessedRecords() + m.uncommitted) * g.partitionShare(p, m), true
}

// appendCommittedLag appends the number of visible, uncommitted records at the given time, for each
// partition or for each topic. backlog is the group's total number of unprocessed records.
func (g *consumerGroup) appendCommittedLag(lags []float64, at sim.Time, backlog float64) []float64 {
	if g.metrics.lagByPartition {
		return g.appendCommittedLagByPartition(lags, at)
	}
	lags = append(lags, make([]float64, len(g.spec.Topics))...)
	lag := lags[len(lags)-len(g.spec.Topics):]
	for k := range g.streams {
		lag[g.streams[k].topic] += g.commits.uncommitted(g, k, at)
	}
	if len(lag) == 1 {
		lag[0] += backlog
		return lags
	}
	for _, i := range g.laggingMembers {
		m := &g.members[i]
		for topic := range lag {
			lag[topic] += m.unprocessedRecords() * g.topicFraction(&recordRange{from: g.now, to: at, partition: allPartitions}, m, topic)
		}
	}
	for _, p := range g.blockedPartitions {
		x := &g.partitions[p]
		if lag[x.topic] += g.blockedBacklog(p, at); x.hiddenUntil > at {
			lag[x.topic] -= g.arrivedWhileBlocked(p, at)
		}
	}
	return lags
}

func (g *consumerGroup) appendCommittedLagByPartition(lags []float64, at sim.Time) []float64 {
	rates := make([]float64, len(g.streams))
	for k := range rates {
		rates[k] = g.streams[k].rate(at)
	}
	for p := range g.partitions {
		x := &g.partitions[p]
		behind, hasBacklog := g.partitionBacklog(int32(p), at)
		if x.hiddenUntil > at {
			behind -= g.arrivedWhileBlocked(int32(p), at)
		}
		for k := 0; !hasBacklog && k < len(rates); k++ {
			if s := &g.streams[k]; s.topic == x.topic {
				behind += s.partitionShare(x.number) * rates[k] * at.Sub(g.members[x.owner].lastCommit(g, at)).Seconds()
			}
		}
		lags = append(lags, behind)
	}
	return lags
}
