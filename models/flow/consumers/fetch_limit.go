package consumers

import (
	"math"
	"slices"

	"github.com/kafkasim/kafkasim/models/flow/effects"
	"github.com/kafkasim/kafkasim/models/flow/impact"
	"github.com/kafkasim/kafkasim/models/flow/timespan"
	"github.com/kafkasim/kafkasim/models/result/wait"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
)

// A fetchLimit is a period in which some members of a group cannot fetch records as fast as they
// arrive. A consumer has one fetch in flight per broker, so a slow broker or a long round trip
// limits its throughput.
type fetchLimit struct {
	timespan.Span
	reads *impact.DegradedReads
	// by the group's topic index and partition, leader first; nil for a topic without records
	replicasByTopic [][][]int
	brokers         []scenario.Broker // those of the cluster if the limit was sampled with follower fetching, or nil
	cause           wait.State
}

// A fetchLimiter slows down the members of a group during its fetch limits.
type fetchLimiter struct {
	limits         []fetchLimit // current and future limits, in time order
	limitedMembers []int32      // members that are slowed down in the current step, in ascending order
}

// fetchLimitsOf returns the fetch limits of a group in time order.
func (st *Stage) fetchLimitsOf(group int) (limits []fetchLimit) {
	topics := st.Spec.Groups[group].Topics
	for i := range st.Degradation.Periods() {
		x := &st.Degradation.Periods()[i]
		if reads := x.AtPeakLoad.Groups[group]; reads != nil && reads.HasFetchLimit() {
			l := fetchLimit{x.Span, reads, make([][][]int, len(topics)), nil, st.fetchLimitCause(reads)}
			l.To = l.To.Add(reads.BackoffAfterFaults)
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
func (l *fetchLimit) sourceOf(g *group, x *groupPartition) int {
	replicas := l.replicasByTopic[x.topicIndex][x.partitionNumber]
	if l.brokers == nil {
		return replicas[0]
	}
	rack := g.reportedRackOf(int(x.ownerIndex))
	return replicas[max(0, slices.IndexFunc(replicas, func(id int) bool { return l.brokers[id-1].Rack == rack }))]
}

// limitedFetches sums up the partitions of one member that have a fetch limit.
type limitedFetches struct {
	isLimited                     bool
	arrivals, maxRecordsPerSecond float64 // arrivals has the unit of group.arrivalsByStream
}

// byMember applies the limit to the current owners of the partitions.
func (l *fetchLimit) byMember(g *group) []limitedFetches {
	all := make([]limitedFetches, len(g.members))
	for p := range g.partitions {
		x := &g.partitions[p]
		if x.ownerIndex == noOwner || x.blockedSince != sim.Never ||
			x.partitionNumber >= len(l.replicasByTopic[x.topicIndex]) {
			continue
		}
		rate, ok := l.reads.FetchLimit(int(x.ownerIndex)+1, l.sourceOf(g, x))
		if !ok {
			continue
		}
		f := &all[x.ownerIndex]
		f.isLimited = true
		f.maxRecordsPerSecond += rate
		for k := range g.streams {
			if s := &g.streams[k]; s.groupTopicIndex == x.topicIndex {
				f.arrivals += g.arrivalsByStream[k] * s.currentFractionOfPartition(x.partitionNumber)
			}
		}
	}
	return all
}

// isExceededBefore reports whether records may arrive faster than a member can fetch them
// before end. g.arrivalsByStream must hold the peak rates up to that time.
func (fl *fetchLimiter) isExceededBefore(g *group, end sim.Time) bool {
	return slices.ContainsFunc(fl.limits, func(l fetchLimit) bool {
		return l.From < end && g.now < l.To &&
			slices.ContainsFunc(l.byMember(g), func(f limitedFetches) bool {
				return f.arrivals > f.maxRecordsPerSecond
			})
	})
}

// beginStep sets the fetch time per record of each member for the next step. A member still
// receives all records of its other partitions, so its backlog grows only by what the limited ones
// cannot deliver.
func (fl *fetchLimiter) beginStep(g *group, next sim.Time) {
	for len(fl.limits) > 0 && fl.limits[0].To <= g.now {
		fl.limits = fl.limits[1:]
	}
	if len(fl.limits) == 0 || g.now < fl.limits[0].From {
		return
	}
	seconds := next.Sub(g.now).Seconds()
	for i, f := range fl.limits[0].byMember(g) {
		m := &g.members[i]
		if f.arrivals > f.maxRecordsPerSecond*seconds {
			g.markLagging(int32(i))
		}
		if f.isLimited && m.isLagging {
			fl.limitMember(g, int32(i), f.maxRecordsPerSecond+(g.recordsArrivingFor(m)-f.arrivals)/seconds,
				fl.limits[0].cause)
		}
	}
}

// limitPoll returns how many of the given records a member's next poll can contain. Under
// a fetch limit, a poll returns only what has arrived, which is taken to be one second's worth.
func (fl *fetchLimiter) limitPoll(g *group, member int32, records float64) float64 {
	if _, isLimited := slices.BinarySearch(fl.limitedMembers, member); isLimited {
		return min(records, max(1, 1/g.members[member].throttleSecondsPerRecord))
	}
	return records
}

// endStep lifts the limits of the step.
func (fl *fetchLimiter) endStep(g *group) {
	for _, i := range fl.limitedMembers {
		g.members[i].throttleSecondsPerRecord = 0
		g.members[i].fetchLimitCause = wait.State{}
	}
	fl.limitedMembers = fl.limitedMembers[:0]
}

// limitMember slows a member down to the given records per second until the step ends.
func (fl *fetchLimiter) limitMember(g *group, member int32, rate float64, cause wait.State) {
	// Fetches continue while a commit waits for busy brokers, so the two times do not add up.
	seconds := 1/max(effects.MinGroupRate, rate) - g.processingCost.commitWait.Seconds()/g.maxPollRecords()
	if m := &g.members[member]; seconds > m.throttleSecondsPerRecord {
		m.throttleSecondsPerRecord = seconds
		m.fetchLimitCause = cause
	}
	if k, isListed := slices.BinarySearch(fl.limitedMembers, member); !isListed {
		fl.limitedMembers = slices.Insert(fl.limitedMembers, k, member)
	}
}

// rateFromLeader returns the records per second that a slow broker or network delivers for a share partition.
func (fl *fetchLimiter) rateFromLeader(x *groupPartition, now sim.Time) float64 {
	for k := range fl.limits {
		if l := &fl.limits[k]; l.Contains(now) && x.partitionNumber < len(l.replicasByTopic[x.topicIndex]) {
			rate, ok := l.reads.FetchLimit(int(x.ownerIndex)+1, l.replicasByTopic[x.topicIndex][x.partitionNumber][0])
			if ok {
				return rate
			}
		}
	}
	return math.Inf(1)
}

// causeAt returns the cause of the limit that rateFromLeader has applied at the given time.
func (fl *fetchLimiter) causeAt(now sim.Time) wait.State {
	if k := slices.IndexFunc(fl.limits, func(l fetchLimit) bool { return l.Contains(now) }); k >= 0 {
		return fl.limits[k].cause
	}
	return wait.RemoteRead.On(wait.Consumer) // The step has drained the partition's last remote records.
}
