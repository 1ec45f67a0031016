package consumers

import (
	"slices"

	"github.com/kafkasim/kafkasim/models/flow/effects"
	"github.com/kafkasim/kafkasim/models/flow/timespan"
	"github.com/kafkasim/kafkasim/models/impact"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
)

// A fetchLimit is a period in which some members of a group cannot fetch records as fast as they
// arrive. A consumer has one fetch in flight per broker, so a slow broker or a long round trip
// limits its throughput.
type fetchLimit struct {
	timespan.Span
	reads           *impact.DegradedReads
	replicasByTopic [][][]int         // by the group's topic index and partition, leader first; nil for a topic without records
	brokers         []scenario.Broker // those of the cluster if the limit was sampled with follower fetching, or nil
}

// fetchLimitsOf returns the fetch limits of a group in time order.
func (st *Stage) fetchLimitsOf(group int) (limits []fetchLimit) {
	topics := st.Spec.Groups[group].Topics
	for i := range st.Degradation.Periods() {
		x := &st.Degradation.Periods()[i]
		if reads := x.AtPeakLoad.Groups[group]; reads != nil && reads.HasFetchLimit() {
			l := fetchLimit{x.Span, reads, make([][][]int, len(topics)), nil}
			if st.Spec.FetchesFromFollowers(&st.Spec.Groups[group]) && !x.Request.AfterISRShrink {
				l.brokers = st.Spec.Clusters[x.Request.ClusterIndex].Brokers
			}
			for _, t := range x.Request.Topics {
				if at := slices.Index(topics, t.TopicIndex); at >= 0 {
					l.replicasByTopic[at] = t.Replicas
				}
			}
			limits = append(limits, l)
		}
	}
	return limits
}

// sourceOf returns the ID of the broker from which a partition's owner fetches.
func (l *fetchLimit) sourceOf(g *Group, x *GroupPartition) int {
	replicas := l.replicasByTopic[x.TopicIndex][x.PartitionNumber]
	if l.brokers == nil {
		return replicas[0]
	}
	rack := g.reportedRackOf(int(x.OwnerIndex))
	return replicas[max(0, slices.IndexFunc(replicas, func(id int) bool { return l.brokers[id-1].Rack == rack }))]
}

// limitedFetches sums up the partitions of one member that have a fetch limit.
type limitedFetches struct {
	isLimited                     bool
	arrivals, maxRecordsPerSecond float64 // arrivals has the unit of Group.arrivalsByStream
}

// limitedFetchesByMember applies a limit to the current owners of the partitions.
func (g *Group) limitedFetchesByMember(l *fetchLimit) []limitedFetches {
	all := make([]limitedFetches, len(g.Members))
	for p := range g.Partitions {
		x := &g.Partitions[p]
		if x.OwnerIndex == noOwner || x.BlockedSince != sim.Never || x.PartitionNumber >= len(l.replicasByTopic[x.TopicIndex]) {
			continue
		}
		rate, ok := l.reads.FetchLimit(int(x.OwnerIndex)+1, l.sourceOf(g, x))
		if !ok {
			continue
		}
		f := &all[x.OwnerIndex]
		f.isLimited, f.maxRecordsPerSecond = true, f.maxRecordsPerSecond+rate
		for k := range g.Streams {
			if s := &g.Streams[k]; s.GroupTopicIndex == x.TopicIndex {
				f.arrivals += g.arrivalsByStream[k] * s.CurrentFractionOfPartition(x.PartitionNumber)
			}
		}
	}
	return all
}

// exceedsFetchLimitBefore reports whether records may arrive faster than a member can fetch them
// before end. g.arrivalsByStream must hold the peak rates up to that time.
func (g *Group) exceedsFetchLimitBefore(end sim.Time) bool {
	return slices.ContainsFunc(g.fetchLimits, func(l fetchLimit) bool {
		return l.From < end && g.Now < l.To &&
			slices.ContainsFunc(g.limitedFetchesByMember(&l), func(f limitedFetches) bool {
				return f.arrivals > f.maxRecordsPerSecond
			})
	})
}

// applyFetchLimits sets the fetch time per record of each member for the next step. A member still
// receives all records of its other partitions, so its backlog grows only by what the limited ones
// cannot deliver.
func (g *Group) applyFetchLimits(next sim.Time) {
	for len(g.fetchLimits) > 0 && g.fetchLimits[0].To <= g.Now {
		g.fetchLimits = g.fetchLimits[1:]
	}
	if len(g.fetchLimits) == 0 || g.Now < g.fetchLimits[0].From {
		return
	}
	seconds := next.Sub(g.Now).Seconds()
	for i, f := range g.limitedFetchesByMember(&g.fetchLimits[0]) {
		m := &g.Members[i]
		if f.arrivals > f.maxRecordsPerSecond*seconds {
			g.markLagging(int32(i))
		}
		if f.isLimited && m.isLagging {
			m.throttleSecondsPerRecord = max(m.throttleSecondsPerRecord,
				1/max(effects.MinGroupRate, f.maxRecordsPerSecond+(g.recordsArrivingFor(m)-f.arrivals)/seconds))
			g.fetchLimitedMembers = append(g.fetchLimitedMembers, int32(i))
		}
	}
}

// limitPollToFetchRate returns how many of the given records a member's next poll can contain. Under
// a fetch limit, a poll returns only what has arrived, which is taken to be one second's worth.
func (g *Group) limitPollToFetchRate(member int32, records float64) float64 {
	if _, isLimited := slices.BinarySearch(g.fetchLimitedMembers, member); isLimited {
		return min(records, max(1, 1/g.Members[member].throttleSecondsPerRecord))
	}
	return records
}

// clearFetchLimits undoes applyFetchLimits at the end of a step.
func (g *Group) clearFetchLimits() {
	for _, i := range g.fetchLimitedMembers {
		g.Members[i].throttleSecondsPerRecord = 0
	}
	g.fetchLimitedMembers = g.fetchLimitedMembers[:0]
}
