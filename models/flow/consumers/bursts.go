package consumers

import (
	"cmp"
	"math"
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/flow/bursts"
	"github.com/kafkasim/kafkasim/models/flow/producers"
	"github.com/kafkasim/kafkasim/models/flow/recordstream"
	"github.com/kafkasim/kafkasim/models/flow/retry"
	"github.com/kafkasim/kafkasim/models/flow/setup"
	"github.com/kafkasim/kafkasim/models/flow/timespan"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
)

// groupBursts connects a group to package bursts.
type groupBursts struct {
	writesWholePolls bool // the group forwards its records, and no link or limit spreads out its writes
	polls            bursts.Log
	output           []bursts.Write
	peak             bursts.Peak
}

// minBurstRecords is the smallest poll that counts as a burst. Smaller ones also occur in the baseline of its readers.
const minBurstRecords = 10

func (st *Stage) newBursts(g *group) groupBursts {
	return groupBursts{writesWholePolls: g.spec.Forward != nil && g.quota.forwardingLimits == nil &&
		st.Spec.RoundTripTime(g.spec.Location, st.Spec.Topics[*g.spec.Forward].Cluster) == 0}
}

// notePoll notes the poll that a lagging member has begun.
func (b *groupBursts) notePoll(g *group, m *member) {
	if b.writesWholePolls && m.pollRecordCount >= minBurstRecords {
		polls := int(math.Ceil(m.pollRecordCount / g.maxPollRecords()))
		b.polls.Add(timespan.Span{From: m.pollStart, To: m.pollEnd}, m.pollRecordCount*g.metrics.identicalMemberCount,
			polls)
	}
}

// replayBursts determines the lag that bursts cause in a group that has finished, and the bursts of its output. Those
// are its own polls while it lags. At other times, it passes on the bursts of its input.
func (st *Stage) replayBursts(g *group) {
	b := &g.bursts
	polls := g.bursts.polls.Polls
	if writes := st.burstsOfInput(g); len(writes) > 0 && !g.spec.IsShareGroup() {
		read := b.read(g, writes)
		polls = append(polls, slices.DeleteFunc(read, func(p bursts.Poll) bool {
			return g.forwardBacklog.IsLaggingAt(p.To)
		})...)
	}
	if !b.writesWholePolls {
		return
	}
	commitEvery := time.Duration(0)
	if g.spec.Writer.Config.Transactional {
		commitEvery = g.spec.Writer.CommitEvery
	}
	b.polls, b.output = bursts.Log{}, st.send(bursts.WritesOf(polls, commitEvery), g.spec.Writer, g.meanRecordBytes)
	for i := range b.output {
		b.output[i].Records *= retry.ForwardedFraction(g.spec)
	}
}

// read notes the peak of the lag that some writes cause, and returns the polls in which the group processes them.
func (b *groupBursts) read(g *group, writes []bursts.Write) []bursts.Poll {
	members := float64(max(1, g.spec.ActiveMembers(g.spec.MaxMembers(), len(g.partitions))))
	reader := bursts.Reader{
		RecordsPerPoll: members * g.maxPollRecords(), RecordsPerSecond: members * g.usualThroughput(),
		FetchTime: g.fetchRoundTrip(), ReadsCommitted: g.spec.Config.ReadCommitted,
	}
	fetched := writes
	// A fetch returns its records when all of them have crossed the link.
	if g.linkRoundTrip > 0 && g.quota.linkLimits != nil {
		link := reader
		link.RecordsPerPoll = max(1,
			float64(len(g.partitions))*float64(g.spec.Config.PartitionFetchMax)/g.meanRecordBytes)
		link.RecordsPerSecond = g.quota.linkLimits[0].MaxRecordsPerSecond
		reader.FetchTime = 0
		fetched = bursts.WritesOf(link.Read(writes), 0)
	}
	polls := reader.Read(fetched)
	phase := sim.Time(g.metrics.random.UniformDuration(0, setup.ShortestGroupStep))
	b.peak = bursts.PeakOf(writes, polls, func(at sim.Time) sim.Time {
		return at.Add(setup.ShortestGroupStep) - (at+phase)%sim.Time(setup.ShortestGroupStep)
	})
	return polls
}

// burstsOfInput returns the bursts that reach a group's topics while its lag is measured.
func (st *Stage) burstsOfInput(g *group) (writes []bursts.Write) {
	var forwarders []int
	for k := range g.streams {
		s := g.streams[k].Stream
		if i := s.ForwardingGroupIndex; i != setup.NoIndex && st.groups[i] != nil && !slices.Contains(forwarders, i) {
			forwarders = append(forwarders, i)
			writes = append(writes, st.groups[i].bursts.output...)
		} else if st.IsRelayed(s) && s.Delay() != nil {
			writes = append(writes, st.burstsOfRelay(s)...)
		}
	}
	return slices.DeleteFunc(writes, func(w bursts.Write) bool {
		return w.At < g.metrics.warmupEnd || w.At >= min(g.timeline.runEnd, g.clusterLostAt) ||
			!g.residence.running.Contains(w.At)
	})
}

// burstsOfRelay returns the parts of a relay's catch-ups that are too short for the steps of a
// group, and the records that it repeats.
func (st *Stage) burstsOfRelay(s *recordstream.Stream) []bursts.Write {
	var writes []bursts.Write
	end := sim.Time(0)
	for _, x := range s.Delay().Samples {
		if x.Repeated > 0 {
			writes = append(writes, bursts.Write{At: x.From, Records: x.Repeated})
		} else if x.From >= end && x.Length() <= setup.ShortestGroupStep {
			writes = append(writes, bursts.Write{At: x.From, Records: s.RecordsBetween(x.From, x.To)})
			end = x.To
		}
	}
	slices.SortStableFunc(writes, func(a, b bursts.Write) int { return cmp.Compare(a.At, b.At) })
	return st.send(writes, &st.Spec.Producers[s.ProducerIndex], float64(s.MeanRecordBytes))
}

// send passes bursts through a producer, one batch at a time.
func (st *Stage) send(writes []bursts.Write, p *scenario.Producer, recordBytes float64) []bursts.Write {
	if len(writes) == 0 {
		return nil
	}
	return bursts.Send(writes, max(1, float64(p.Config.BatchSize)/recordBytes),
		producers.MaxRecordRate(st.Spec, p, recordBytes))
}

// BurstPeak returns the highest lag that the bursts of forwarding groups and outbox relays cause.
func (o Outcome) BurstPeak() bursts.Peak { return o.group.bursts.peak }
