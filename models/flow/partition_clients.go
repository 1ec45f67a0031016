package flow

import (
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/flow/recordstream"
	"github.com/kafkasim/kafkasim/models/flow/timespan"
	"github.com/kafkasim/kafkasim/models/impact"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
)

// A topicSample is the sampled impact of an incident on one topic.
type topicSample struct {
	request         impact.Incident
	replicaCounts   []int
	classes         []affectedPartitionSet
	outcomes        []impact.Outcome // one for each class
	draw            int
	firstWriteStall int // index into simulation.writeStalls of the first stall that the sample caused
	releases        []recordRelease
}

// sidesOfStream returns the sides that the writer of a record stream is on, and the fraction of its
// instances that are. A forwarding group is on the sides that contain all of its members.
func (p *networkPartition) sidesOfStream(s *recordstream.Stream) (sides sideSet, share float64) {
	if s.ForwardingGroupIndex == noIndex {
		return p.producerSides[s.ProducerIndex], p.producerShare[s.ProducerIndex]
	}
	members := p.memberSides[s.ForwardingGroupIndex]
	sides = unionOfSides(members)
	for _, m := range members {
		sides &= m
	}
	return sides, 1
}

// placeClientsOfTopic puts the producers of the reduced scenario on the sides that all producers of a
// topic share. applyClientPartitions covers the clients that are on further sides.
func (sm *simulation) placeClientsOfTopic(x *incident, topic int) {
	c := x.context
	if c == nil {
		return
	}
	clear(c.memberSides)
	clear(c.producerSides)
	for i, p := range c.partitions {
		sm.recordLeadersBefore(p)
		for k, s := range sm.streamIndexesByTopic[topic] {
			sides, share := p.sidesOfStream(&sm.streams[s])
			if k > 0 {
				sides &= c.producerSides[i]
			}
			if c.producerSides[i] = sides; share < 1 {
				c.producerSides[i] = 0
			}
		}
	}
}

// applyClientPartitions samples an incident again for each producer and consumer that network
// partitions separate from more brokers than the topic's other clients.
func (sm *simulation) applyClientPartitions(x *incident, t *topicSample) error {
	sharedStallCount := len(sm.writeStalls) - t.firstWriteStall
	if x.context == nil {
		sm.avoidStalledPartitions(t.firstWriteStall, sharedStallCount)
		return nil
	}
	for _, p := range x.context.partitions {
		p.recordDeposedLeaders(t)
	}
	shared := slices.Clone(x.context.producerSides)
	for _, i := range sm.streamIndexesByTopic[t.request.TopicIndex] {
		if err := sm.cutOffStream(x, t, i, shared); err != nil {
			return err
		}
	}
	copy(x.context.producerSides, shared)
	sm.avoidStalledPartitions(t.firstWriteStall, sharedStallCount)
	for _, r := range t.releases {
		r.streamStall = sm.writeStalls[r.stallIndex]
		sm.recordReleases = append(sm.recordReleases, r)
	}
	for g, n := 0, 0; g < len(sm.spec.Groups); g++ {
		if !slices.Contains(sm.spec.Groups[g].Topics, t.request.TopicIndex) {
			continue
		}
		if err := sm.cutOffMembers(x, t, g, n); err != nil {
			return err
		}
		n++
	}
	return nil
}

// resample returns the outcomes of an incident with the clients on the sides that its context holds
// now, or nil if no fault affects them.
func (sm *simulation) resample(x *incident, t *topicSample) ([]impact.Outcome, error) {
	request := t.request
	first := int32(sm.cluster.FirstPartition(request.TopicIndex))
	if request.Faults, _ = x.batchModelFaults(t.replicaCounts, first, first+int32(sm.spec.Topics[request.TopicIndex].Partitions)); len(request.Faults) == 0 {
		return nil, nil
	}
	if sm.firstIncident == nil {
		sm.firstIncident = &SampledIncident{request, t.draw}
	}
	return sm.sampler.Outcomes(sm.ctx, request, t.draw)
}

// cutOffStream replaces the write stalls and losses of a record stream if its writer is on other
// sides than the shared ones. The topic's longest stall does not change, because its partitions keep
// acknowledging the records of other producers.
func (sm *simulation) cutOffStream(x *incident, t *topicSample, stream int, shared []sideSet) error {
	s, c, cutShare := &sm.streams[stream], x.context, 0.0
	for i, p := range c.partitions {
		sides, share := p.sidesOfStream(s)
		if c.producerSides[i] = sides; sides != shared[i] {
			cutShare = max(cutShare, share)
		}
	}
	if cutShare == 0 {
		return nil
	}
	outcomes, err := sm.resample(x, t)
	if err != nil {
		return err
	}
	for i := t.firstWriteStall; i < len(sm.writeStalls) && outcomes != nil; i++ {
		if stall := &sm.writeStalls[i]; stall.streamIndex == stream {
			stall.recordFraction *= 1 - cutShare
		}
	}
	sm.applyCutOffOutcomes(x, t, stream, cutShare, outcomes)
	return nil
}

// applyCutOffOutcomes records the write stalls and losses of the share of a record stream that is cut
// off.
func (sm *simulation) applyCutOffOutcomes(x *incident, t *topicSample, stream int, cutShare float64, outcomes []impact.Outcome) {
	s, c := &sm.streams[stream], x.context
	at, losses := x.brokerFaults[0].at, sm.lossesOf(s)
	for i := range outcomes {
		o, fraction := &outcomes[i], 0.0
		limitStallsToRun(o, c.runEnd.Sub(at))
		for _, p := range t.classes[i].partitions {
			_, number := sm.cluster.TopicOf(p)
			share := cutShare * s.RecordFractionOfPartition(number)
			fraction += share
			for _, stall := range o.ProduceStalls() {
				gap := timespan.Span{From: at.Add(stall.From), To: at.Add(stall.To)}
				if gap.To <= gap.From {
					continue
				}
				if s.ForwardingGroupIndex == noIndex && gap.To < c.runEnd && (t.outcomes == nil || t.outcomes[i].ProduceStall.To < stall.To/2) {
					schedule := sm.drawFlushSchedule(p, at, o.OutcomeOfStall(stall), []int{stream})
					t.releases = append(t.releases, recordRelease{stallIndex: len(sm.writeStalls), schedule: schedule})
				}
				sm.recordStall(streamStall{Span: gap, stallsNewRecordsUntil: gap.To, streamIndex: stream, recordFraction: share, partitionNumber: number})
			}
		}
		if rate := float64(t.request.RatePerPartition); rate > 0 && t.outcomes != nil && s.Config.Acks == scenario.AcksLeader {
			partitions := fraction * s.RateAt(at) / rate // the stream's records, in units of one partition's traffic
			losses.lostAcked += float64(partitions * max(0, o.LostAckedRecords-t.outcomes[i].LostAckedRecords))
			losses.truncated += float64(partitions * max(0, o.TruncatedRecords-t.outcomes[i].TruncatedRecords))
		}
	}
}

// A memberCut describes the members of a group that network partitions separate from the same
// brokers, for one topic.
type memberCut struct {
	isAffected  []bool            // indexed by member
	fetchStalls [][]timespan.Span // for each of the group's partitions, the sampled stalls of several consumers; nil if it stays reachable
	draw        int
	unconsumed  impact.PendingRecordsDistribution // records that a partition holds for a member when it is cut off
}

// stallOf returns the period in which a member cannot fetch a partition. It is empty if the member
// is not affected.
func (c *memberCut) stallOf(member, p int32) timespan.Span {
	if stalls := c.fetchStalls[p]; c.isAffected[member] && len(stalls) > 0 {
		return stalls[(int(member)+c.draw)%len(stalls)]
	}
	return timespan.Span{}
}

// sidesOfMember returns the sides that a member of a group is on.
func (p *networkPartition) sidesOfMember(group, member int) sideSet {
	if p.memberSides[group] == nil {
		return p.clientSides
	}
	return p.clientSides | p.memberSides[group][member]
}

// cutOffMembers records when the members of a group cannot fetch the partitions of a topic. The group
// is the one with the given position among the topic's groups.
func (sm *simulation) cutOffMembers(x *incident, t *topicSample, group, position int) error {
	c, spec := x.context, &sm.spec.Groups[group]
	sides := make([][]sideSet, spec.MaxMembers())
	for m := range sides {
		for _, p := range c.partitions {
			sides[m] = append(sides[m], p.sidesOfMember(group, m))
		}
	}
	for m := range sides {
		isAlike := func(other []sideSet) bool { return slices.Equal(other, sides[m]) }
		if unionOfSides(sides[m]) == 0 || slices.IndexFunc(sides, isAlike) < m {
			continue
		}
		copy(c.memberSides, sides[m])
		outcomes, err := sm.resample(x, t)
		if err != nil {
			return err
		}
		cut := memberCut{draw: t.draw, fetchStalls: sm.fetchStallsByPartition(x.brokerFaults[0].at, spec, t, outcomes, position)}
		if cut.unconsumed, err = sm.sampler.UnconsumedRecords(sm.ctx, &t.request, position); err != nil {
			return err
		}
		for _, other := range sides {
			cut.isAffected = append(cut.isAffected, isAlike(other))
		}
		if sm.memberCutsByGroup == nil {
			sm.memberCutsByGroup = make([][]memberCut, len(sm.spec.Groups))
		}
		sm.memberCutsByGroup[group] = append(sm.memberCutsByGroup[group], cut)
	}
	return nil
}

// fetchStallsByPartition returns the sampled fetch stalls for each partition of a group. A gap no
// longer than twice the wait of an empty fetch is no stall.
func (sm *simulation) fetchStallsByPartition(at sim.Time, g *scenario.Group, t *topicSample, outcomes []impact.Outcome, position int) [][]timespan.Span {
	first, count := 0, 0
	for _, topic := range g.Topics {
		if topic == t.request.TopicIndex {
			first = count
		}
		count += sm.spec.Topics[topic].Partitions
	}
	byPartition := make([][]timespan.Span, count)
	for i := range outcomes {
		var stalls []timespan.Span
		for _, s := range outcomes[i].ConsumerGroupOutcomes[position].FetchStalls {
			if s.To-s.From > max(2*g.Config.FetchMaxWait, time.Second) {
				stalls = append(stalls, timespan.Span{From: at.Add(s.From), To: at.Add(s.To)})
			}
		}
		for _, p := range t.classes[i].partitions {
			_, number := sm.cluster.TopicOf(p)
			byPartition[first+number] = stalls
		}
	}
	return byPartition
}

// groupConnectivity holds the effects of network partitions on the members of a group.
type groupConnectivity struct {
	cuts               []memberCut
	withoutCoordinator [][]timespan.Span // for each member, the periods in which it cannot reach the coordinator; nil if all can
	arrivals           unevenArrivals
	brokerCount        int
}

// scheduleConnectivityChanges schedules an event wherever a member of a group loses or regains a
// partition leader or its coordinator.
func (sm *simulation) scheduleConnectivityChanges(group int, g *consumerGroup) {
	if sm.memberCutsByGroup != nil {
		g.connectivity.cuts = sm.memberCutsByGroup[group]
	}
	var times []sim.Time
	sm.scheduleReleases(group, g)
	g.scheduleGains()
	for i := range g.connectivity.cuts {
		for _, s := range slices.Concat(g.connectivity.cuts[i].fetchStalls...) {
			times = append(times, s.From, s.To)
		}
	}
	for _, p := range sm.networkPartitions {
		if p.clusterIndex != g.spec.Cluster || g.failedToForm {
			continue
		}
		if slices.Contains(p.deposed.isDeposed, true) {
			sm.scheduleMetadataRefresh(p, group, g, p.fencedAt)
		}
		if p.anyClientSides() != 0 {
			times = append(times, sm.cutOffFromCoordinator(p, group, g)...)
		}
	}
	slices.Sort(times)
	for _, at := range slices.Compact(times) {
		g.scheduleEvent(memberEvent{at: at, kind: connectivityChanges})
	}
}

// cutOffFromCoordinator records the periods in which a network partition separates the members of a
// group from their coordinator, and returns the times at which they start and end.
func (sm *simulation) cutOffFromCoordinator(p *networkPartition, group int, g *consumerGroup) (times []sim.Time) {
	c := &g.connectivity
	c.brokerCount = len(sm.spec.Clusters[g.spec.Cluster].Brokers)
	for _, coordinator := range sm.coordinatorPeriods(g.spec) {
		for m := range g.members {
			if !coordinator.Overlaps(p.Span) || !p.sidesOfMember(group, m).isCutOffFrom(p.brokerSides[coordinator.broker]) {
				continue
			}
			if c.withoutCoordinator == nil {
				c.withoutCoordinator = make([][]timespan.Span, len(g.members))
			}
			period := timespan.Span{From: max(p.From, coordinator.From), To: min(c.reconnectTime(int32(m), p.To), coordinator.To)}
			c.withoutCoordinator[m], times = timespan.Union(append(c.withoutCoordinator[m], period)), append(times, period.From, period.To)
		}
	}
	return times
}

// reconnectTime returns when a member reaches a broker again after a network partition heals. The
// connection to the coordinator is assumed to recover together with the first one to a leader.
func (c *groupConnectivity) reconnectTime(member int32, healsAt sim.Time) sim.Time {
	at := sim.Never
	for i := range c.cuts {
		for p := range c.cuts[i].fetchStalls {
			if s := c.cuts[i].stallOf(member, int32(p)); s.From < healsAt && healsAt <= s.To {
				at = min(at, s.To)
			}
		}
	}
	if at == sim.Never {
		return healsAt
	}
	return at
}

// canFetch reports whether a member can reach the leader of a partition at the given time.
func (c *groupConnectivity) canFetch(member, p int32, at sim.Time) bool {
	for i := range c.cuts {
		if c.cuts[i].stallOf(member, p).Contains(at) {
			return false
		}
	}
	return true
}

// coordinatorOutageAt returns the period without a coordinator that a member is in at the given
// time, or false if there is none.
func (c *groupConnectivity) coordinatorOutageAt(member int32, at sim.Time) (timespan.Span, bool) {
	if c.withoutCoordinator != nil {
		for _, s := range c.withoutCoordinator[member] {
			if s.Contains(at) {
				return s, true
			}
		}
	}
	return timespan.Span{}, false
}

// updateConnectivity blocks the partitions whose owners cannot reach their
// leaders, and suspends or resumes the heartbeats of members.
func (g *consumerGroup) updateConnectivity() {
	for i := range g.partitions {
		if x := &g.partitions[i]; x.ownerIndex != noOwner && !g.connectivity.canFetch(x.ownerIndex, int32(i), g.now) {
			g.blockPartition(&readOutage{partition: int32(i), recordsUnreadAtStart: g.drawUnconsumedRecords(int32(i))})
		}
	}
	for i := range int32(len(g.members)) {
		g.updateCoordinatorConnection(i)
	}
	g.applyOwnershipChanges()
	if at := g.membership.NextDeadline(); g.now < at && at != sim.Never { // Wake the group when a session expires, because it may have no lag.
		g.scheduleEvent(memberEvent{at: at, kind: connectivityChanges})
	}
}

// drawUnconsumedRecords returns how many written records of a partition its owner has not received, if it
// is cut off from the leader now. They wait for the owner even if later records expire in their producers.
func (g *consumerGroup) drawUnconsumedRecords(p int32) float64 {
	for i := range g.connectivity.cuts {
		c := &g.connectivity.cuts[i]
		if s := c.stallOf(g.partitions[p].ownerIndex, p); s.From == g.now && s.To > s.From && g.partitions[p].blockedSince >= g.now.Add(-time.Second) {
			return float64(c.unconsumed.DrawRecordCount(g.random.Float64()))
		}
	}
	return 0
}

// deferStartUntilReconnect postpones the start of a member that could not reach its coordinator, and
// reports whether it did.
func (g *consumerGroup) deferStartUntilReconnect(f *memberEvent) bool {
	s, isCutOff := g.connectivity.coordinatorOutageAt(f.member, g.now)
	if !isCutOff || f.kind != memberStarts {
		return false
	}
	later := *f
	later.at = s.To
	g.scheduleEvent(later)
	return true
}
