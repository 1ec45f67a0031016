package incidents

import (
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/flow/effects"
	"github.com/kafkasim/kafkasim/models/flow/faults"
	"github.com/kafkasim/kafkasim/models/flow/impact"
	"github.com/kafkasim/kafkasim/models/flow/setup"
	"github.com/kafkasim/kafkasim/models/flow/timespan"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
)

// placeClientsOfTopic puts the producers of the reduced scenario on the sides that all producers of a
// topic share. applyClientPartitions covers the clients that are on further sides.
func (st *Stage) placeClientsOfTopic(x *incident, topic int) {
	c := x.context
	if c == nil {
		return
	}
	clear(c.memberSides)
	clear(c.producerSides)
	for i, p := range c.partitions {
		p.RecordLeadersBefore(&st.Cluster)
		for k, s := range st.StreamIndexesByTopic[topic] {
			sides, share := p.SidesOfStream(&st.Streams[s])
			if k > 0 {
				sides &= c.producerSides[i]
			}
			c.producerSides[i] = sides
			if share < 1 {
				c.producerSides[i] = 0
			}
		}
	}
}

// applyClientPartitions samples an incident again for each producer and consumer that network
// partitions separate from more brokers than the topic's other clients.
func (st *Stage) applyClientPartitions(x *incident, t *topicSample) error {
	sharedStallCount := len(st.Effects.WriteStalls()) - t.firstWriteStall
	if x.context == nil {
		st.avoidStalledPartitions(t.firstWriteStall, sharedStallCount)
		return nil
	}
	for _, p := range x.context.partitions {
		recordElections(p, t)
	}
	shared := slices.Clone(x.context.producerSides)
	for _, i := range st.StreamIndexesByTopic[t.request.TopicIndex] {
		if err := st.cutOffStream(x, t, i, shared); err != nil {
			return err
		}
	}
	copy(x.context.producerSides, shared)
	st.avoidStalledPartitions(t.firstWriteStall, sharedStallCount)
	for _, r := range t.releases {
		stall := st.Effects.WriteStalls()[r.stallIndex]
		st.Effects.AddRecordRelease(effects.RecordRelease{StreamStall: stall, Schedule: r.schedule})
	}
	for g, n := 0, 0; g < len(st.Spec.Groups); g++ {
		if !slices.Contains(st.Spec.Groups[g].Topics, t.request.TopicIndex) {
			continue
		}
		if err := st.cutOffMembers(x, t, g, n); err != nil {
			return err
		}
		n++
	}
	return nil
}

// recordElections passes the partitions of a sampled topic that got a new leader to a network partition.
func recordElections(p *faults.NetworkPartition, t *topicSample) {
	for i := range t.outcomes {
		if o := &t.outcomes[i]; o.CleanElections+o.UncleanElections > 0 {
			p.RecordElections(t.classes[i].partitions)
		}
	}
}

// resample returns the outcomes of an incident with the clients on the sides that its context holds
// now, or nil if no fault affects them.
func (st *Stage) resample(x *incident, t *topicSample) ([]impact.Outcome, error) {
	request := t.request
	first, end := st.partitionRangeOf(request.TopicIndex)
	request.Faults, _ = x.batchModelFaults(t.replicaCounts, first, end)
	if len(request.Faults) == 0 {
		return nil, nil
	}
	if st.firstIncident == nil {
		st.firstIncident = &SampledIncident{request, t.draw}
	}
	return st.Sampler.Outcomes(st.Ctx, request, t.draw)
}

// cutOffStream replaces the write stalls and losses of a record stream if its writer is on other
// sides than the shared ones. The topic's longest stall does not change, because its partitions keep
// acknowledging the records of other producers.
func (st *Stage) cutOffStream(x *incident, t *topicSample, stream int, shared []faults.SideSet) error {
	s := &st.Streams[stream]
	c := x.context
	cutShare := 0.0
	for i, p := range c.partitions {
		sides, share := p.SidesOfStream(s)
		c.producerSides[i] = sides
		if sides != shared[i] {
			cutShare = max(cutShare, share)
		}
	}
	if cutShare == 0 {
		return nil
	}
	outcomes, err := st.resample(x, t)
	if err != nil || outcomes == nil {
		return err
	}
	st.Effects.ScaleWriteStalls(t.firstWriteStall, stream, 1-cutShare)
	st.limitFlushes(t, outcomes)
	st.applyCutOffOutcomes(x, t, stream, cutShare, outcomes)
	return nil
}

// applyCutOffOutcomes records the write stalls and losses of the share of a record stream that is cut
// off.
func (st *Stage) applyCutOffOutcomes(
	x *incident,
	t *topicSample,
	stream int,
	cutShare float64,
	outcomes []impact.Outcome,
) {
	s := &st.Streams[stream]
	c := x.context
	at := x.brokerFaults[0].At
	for i := range outcomes {
		o := &outcomes[i]
		fraction := 0.0
		limitStallsToRun(o, c.runEnd.Sub(at))
		cause := st.stallCauseOf(at, o, st.Cluster.Replicas(t.classes[i].partitions[0]))
		for _, p := range t.classes[i].partitions {
			_, number := st.Cluster.TopicOf(p)
			share := cutShare * s.RecordFractionOfPartition(number)
			fraction += share
			for _, stall := range o.ProduceStalls() {
				gap := timespan.Span{From: at.Add(stall.From), To: at.Add(stall.To)}
				if gap.To <= gap.From {
					continue
				}
				if s.ForwardingGroupIndex == setup.NoIndex && gap.To < c.runEnd &&
					(t.outcomes == nil || t.outcomes[i].ProduceStall.To < stall.To/2) {
					schedule := st.drawFlushSchedule(at, o.OutcomeOfStall(stall), []int{stream})
					t.releases = append(t.releases, pendingRelease{len(st.Effects.WriteStalls()), schedule})
				}
				st.Effects.AddWriteStall(effects.StreamStall{
					Span:                  gap,
					StallsNewRecordsUntil: gap.To,
					StreamIndex:           stream,
					RecordFraction:        share,
					PartitionNumber:       number,
					Cause:                 cause,
				})
			}
		}
		rate := float64(t.request.RatePerPartition)
		if rate > 0 && t.outcomes != nil && s.Config.Acks == scenario.AcksLeader {
			partitions := fraction * s.RateAt(at) / rate // the stream's records, in units of one partition's traffic
			st.Effects.AddLosses(s, effects.RecordLosses{
				LostAcked: float64(partitions * max(0, o.LostAckedRecords-t.outcomes[i].LostAckedRecords)),
				Truncated: float64(partitions * max(0, o.TruncatedRecords-t.outcomes[i].TruncatedRecords)),
			}, waysInRun(o, at))
		}
	}
}

// cutOffMembers records when the members of a group cannot fetch the partitions of a topic. The group
// is the one with the given position among the topic's groups.
func (st *Stage) cutOffMembers(x *incident, t *topicSample, group, position int) error {
	c := x.context
	spec := &st.Spec.Groups[group]
	sides := make([][]faults.SideSet, spec.MaxMembers())
	for m := range sides {
		for _, p := range c.partitions {
			sides[m] = append(sides[m], p.SidesOfMember(group, m))
		}
	}
	for m := range sides {
		isAlike := func(other []faults.SideSet) bool { return slices.Equal(other, sides[m]) }
		if faults.UnionOfSides(sides[m]) == 0 || slices.IndexFunc(sides, isAlike) < m {
			continue
		}
		copy(c.memberSides, sides[m])
		outcomes, err := st.resample(x, t)
		if err != nil {
			return err
		}
		cut := effects.MemberCut{
			Draw: t.draw, FetchStalls: st.fetchStallsByPartition(x.brokerFaults[0].At, spec, t, outcomes, position),
		}
		if cut.Unconsumed, err = st.Sampler.UnconsumedRecords(st.Ctx, &t.request, position); err != nil {
			return err
		}
		for _, other := range sides {
			cut.IsAffected = append(cut.IsAffected, isAlike(other))
		}
		st.Effects.AddMemberCut(group, cut)
	}
	return nil
}

// fetchStallsByPartition returns the sampled fetch stalls for each partition of a group. A gap no
// longer than twice the wait of an empty fetch is no stall.
func (st *Stage) fetchStallsByPartition(
	at sim.Time, g *scenario.Group, t *topicSample, outcomes []impact.Outcome, position int,
) [][]timespan.Span {
	first := 0
	count := 0
	for _, topic := range g.Topics {
		if topic == t.request.TopicIndex {
			first = count
		}
		count += st.Spec.Topics[topic].Partitions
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
			_, number := st.Cluster.TopicOf(p)
			byPartition[first+number] = stalls
		}
	}
	return byPartition
}
