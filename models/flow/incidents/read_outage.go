package incidents

import (
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/flow/batching"
	"github.com/kafkasim/kafkasim/models/flow/breakdown"
	"github.com/kafkasim/kafkasim/models/flow/effects"
	"github.com/kafkasim/kafkasim/models/flow/impact"
	"github.com/kafkasim/kafkasim/models/flow/setup"
	"github.com/kafkasim/kafkasim/models/flow/timespan"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
)

// DelayReads hides the records that a partition receives during a period from all groups until its end.
func (st *Stage) DelayReads(p int32, period timespan.Span) {
	topic, _ := st.Cluster.TopicOf(p)
	reads := st.ReadStallsForAllGroups(topic, impact.TimeInterval{To: period.To.Sub(period.From)})
	st.addReadOutages(p, period.From, &impact.Outcome{ConsumerGroupOutcomes: reads}, nil, 0)
}

// addReadOutages records a read outage of a partition for each group that consumes it. cause is that of the
// outcome's write stalls.
func (st *Stage) addReadOutages(p int32, at sim.Time, o *impact.Outcome, cause *breakdown.Cause, draw int) {
	st.Effects.RecordImpact(p, at, o)
	topic, number := st.Cluster.TopicOf(p)
	position := 0
	for g, index := range st.GroupsConsuming(topic, number) {
		if position == len(o.ConsumerGroupOutcomes) {
			break
		}
		st.addReadOutagesOfGroup(groupReading{g, position, p, index, cause}, at, o, draw)
		position++
	}
}

// A groupReading identifies a partition that a group consumes.
type groupReading struct {
	group, position  int   // index into Spec.Groups, and position among the topic's groups
	partition, index int32 // global index, and index into the group's partitions
	stallCause       *breakdown.Cause
}

// addPartitionReleases records how the backlog of each write stall of an outcome reaches one group.
func (st *Stage) addPartitionReleases(r groupReading, at sim.Time, o *impact.Outcome) {
	topic, _ := st.Cluster.TopicOf(r.partition)
	for _, stall := range o.ProduceStalls() {
		if one := o.OutcomeOfStall(stall); st.releasesGradually(topic, at, one) {
			schedule := st.drawFlushSchedule(at, one, st.StreamIndexesByTopic[topic])
			st.Effects.AddPartitionRelease(r.group, effects.PartitionRelease{
				FlushSchedule: schedule, Partition: r.index,
			})
		}
	}
}

// addReadOutagesOfGroup records the read outages of a partition for one group.
func (st *Stage) addReadOutagesOfGroup(r groupReading, at sim.Time, o *impact.Outcome, draw int) {
	g := r.group
	p := r.partition
	topic, number := st.Cluster.TopicOf(p)
	changesLeader := o.CleanElections+o.UncleanElections > 0
	isGradual := st.releasesGradually(topic, at, o)
	st.addPartitionReleases(r, at, o)
	for _, delays := range o.ReadOutages(r.position) {
		stall := o.ProduceStallOf(&delays)
		if isGradual && stall == o.ProduceStall {
			delays = o.WithoutLateFlushes(delays)
		}
		x, ok := st.sampleReadOutage(at, &delays, stall.To)
		if !ok {
			continue
		}
		x.Partition = r.index
		x.FirstMemberResumeIndex = draw
		x.IsForwarded = st.hasOnlyForwardedRecords(topic, x.From)
		writes := timespan.Span{From: at.Add(stall.From), To: at.Add(stall.To)}
		st.dropFailedRecords(&x, topic, number, writes, st.failureCutoff(topic, at, o))
		if stall == o.ProduceStall && x.ProducerExpiryCutoff > x.From &&
			x.From < at.Add(stall.From+setup.MetadataRefreshDelay) {
			x.AppendedRecords = st.earlyRecordsOf(p, at, o)
		}
		x.ChangesLeader = changesLeader
		changesLeader = false
		if stall.To >= o.UnderMinISRTime { // Otherwise the records wait in the log until the high watermark advances.
			x.FlushSecondsPerRecord = st.flushSecondsPerRecord(o, st.StreamIndexesByTopic[topic])
		}
		x.WaitsForFollower = o.FailoverTime == 0 && o.LeaderlessTime == 0 &&
			x.From.Add(setup.MetadataRefreshDelay) < at.Add(o.ISRShrinkDelay)
		x.EndsBeforeFailover = o.FailoverTime > 0 && x.HiddenUntil() <= writes.From
		st.explainHiddenRecords(&x, breakdown.Stall{Span: writes, Cause: r.stallCause})
		st.explainResumption(&x, p)
		st.Effects.AddReadOutage(g, x)
	}
}

// dropFailedRecords takes the records that their producers give up out of a read outage. They expire during the write
// stall, or fail at once until failureCutoff.
func (st *Stage) dropFailedRecords(
	x *effects.ReadOutage,
	topic, number int,
	writes timespan.Span,
	failureCutoff sim.Time,
) {
	if x.RecordsVisibleAt > writes.From { // Otherwise the write stall belongs to a later fault.
		x.ProducerExpiryCutoff = max(x.ProducerExpiryCutoff, st.recordExpiryCutoff(topic, number, writes))
	}
	if failureCutoff > x.From { // Records that fail at once are in no write stall.
		cutoff := min(failureCutoff, effects.MedianResumeTime(x.MemberResumeTimes).At)
		x.ProducerExpiryCutoff = max(x.ProducerExpiryCutoff, cutoff)
		x.RecordsVisibleAt = max(x.RecordsVisibleAt, cutoff)
	}
	if x.ProducerExpiryCutoff > x.From {
		x.AppendedRecords = 0
	}
}

// recordExpiryCutoff returns the time before which all records of a partition's write stall expire in
// their producers. It returns the end of the stall if the run ends first.
// Records of a forwarding group never expire, because the group retries them. Nor do those that wait
// for a commit.
func (st *Stage) recordExpiryCutoff(topic, partition int, stall timespan.Span) sim.Time {
	cutoff := stall.To
	if _, last := st.LoadAndRunEnd(); cutoff > last {
		return cutoff
	}
	for _, i := range st.StreamIndexesByTopic[topic] {
		s := &st.Streams[i]
		if s.ForwardingGroupIndex != setup.NoIndex || st.IsHeldDuringCommits(s) {
			return stall.To.Add(-scenario.Forever)
		}
		gap := batching.RecordGap(st.Spec, s, partition, stall.From)
		cutoff = min(cutoff, batching.ExpiryCutoff(&st.Spec.Producers[s.ProducerIndex], stall, gap))
	}
	return cutoff
}

// sampleReadOutage returns the outage that one group experiences in a partition, or false if the
// group is not affected. The group may still have unread records when the leader becomes
// unresponsive. In that case, the outage delays those records until a fetch succeeds, and adds no
// further delay to other records.
func (st *Stage) sampleReadOutage(
	at sim.Time,
	r *impact.GroupOutcome,
	written time.Duration,
) (x effects.ReadOutage, ok bool) {
	x, ok = readOutageFromStalls(at, r.DeliveryDelays, r.VisibleLagIntervals, written)
	if r.UnconsumedRecords.IsEmpty() {
		return x, ok
	}
	n := r.UnconsumedRecords.DrawRecordCount(st.random.Float64())
	if n == 0 {
		return x, ok
	}
	silent, ok := readOutageFromStalls(at, r.FetchStalls, nil, written)
	silent.RecordsUnreadAtStart = float64(n)
	silent.ProducerExpiryCutoff = min(x.From, at.Add(written))
	return silent, ok
}

// maxGapWithinReadOutage is how far apart the stalls of two consumers can be if they belong to one
// failover. Stalls that are further apart have different causes, such as a broker's shutdown and a
// batch that lingers. They are moved together, so that the time between them does not count as an outage.
const maxGapWithinReadOutage = time.Second

// readOutageFromStalls builds a read outage from the sampled stalls of individual consumers. It
// returns false if no consumer stalls.
func readOutageFromStalls(
	at sim.Time, consumers, lags []impact.TimeInterval, written time.Duration,
) (x effects.ReadOutage, ok bool) {
	x.From = sim.Never
	x.RecordsVisibleAt = sim.Never
	var longest impact.TimeInterval
	for _, stall := range consumers {
		if stall.To-stall.From > longest.To-longest.From {
			longest = stall
		}
	}
	for i, stall := range consumers {
		if stall.To <= stall.From {
			continue
		}
		start := at
		if max(stall.From-longest.To, longest.From-stall.To) > maxGapWithinReadOutage {
			start = at.Add(longest.From - stall.From)
		}
		x.From = min(x.From, start.Add(stall.From))
		x.RecordsVisibleAt = min(x.RecordsVisibleAt, start.Add(stall.To))
		resume := effects.ConsumerResumeTime{At: start.Add(stall.To)}
		if i < len(lags) && lags[i].To > 0 {
			resume.LagVisibleAt = start.Add(lags[i].From)
		}
		x.MemberResumeTimes = append(x.MemberResumeTimes, resume)
	}
	if len(x.MemberResumeTimes) == 0 {
		return x, false
	}
	// If writes resume before the consumers do, new records are visible from then on.
	if resume := at.Add(written); resume > x.From {
		x.RecordsVisibleAt = min(x.RecordsVisibleAt, resume)
	}
	return x, true
}

// hasOnlyForwardedRecords reports whether all records of a topic are written by forwarding groups at a time.
func (st *Stage) hasOnlyForwardedRecords(topic int, at sim.Time) bool {
	return !slices.ContainsFunc(st.StreamIndexesByTopic[topic], func(i int) bool {
		return st.Streams[i].ForwardingGroupIndex == setup.NoIndex && st.Streams[i].IsActiveAt(at)
	})
}
