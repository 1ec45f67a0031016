package flow

import (
	"iter"
	"math"
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/flow/timespan"
	"github.com/kafkasim/kafkasim/models/impact"
	"github.com/kafkasim/kafkasim/models/kafka/clientrules"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
)

// addReadOutages records a read outage of a partition for each group that consumes it.
func (sm *simulation) addReadOutages(p int32, at sim.Time, o *impact.Outcome, draw int, slack time.Duration) {
	sm.scraper.recordImpact(p, at, o)
	topic, number := sm.cluster.TopicOf(p)
	position := 0
	for g, index := range sm.groupsConsuming(topic, number) {
		if position == len(o.ConsumerGroupOutcomes) {
			break
		}
		sm.addReadOutagesOfGroup(groupReading{g, position, p, index, slack}, at, o, draw)
		position++
	}
}

// A groupReading identifies a partition that a group consumes.
type groupReading struct {
	group, position  int           // index into Spec.Groups, and position among the topic's groups
	partition, index int32         // global index, and index into the group's partitions
	timeoutSlack     time.Duration // of the outcome's write stall
}

// addPartitionReleases records how the backlog of each write stall of an outcome reaches one group.
func (sm *simulation) addPartitionReleases(r groupReading, at sim.Time, o *impact.Outcome) {
	topic, _ := sm.cluster.TopicOf(r.partition)
	for _, stall := range o.ProduceStalls() {
		if one := o.OutcomeOfStall(stall); sm.releasesGradually(topic, at, one) {
			schedule := sm.drawFlushSchedule(r.partition, at, one, sm.streamIndexesByTopic[topic])
			sm.partitionReleasesByGroup[r.group] = append(sm.partitionReleasesByGroup[r.group], partitionRelease{schedule, r.index})
		}
	}
}

// addReadOutagesOfGroup records the read outages of a partition for one group.
func (sm *simulation) addReadOutagesOfGroup(r groupReading, at sim.Time, o *impact.Outcome, draw int) {
	g, p := r.group, r.partition
	topic, number := sm.cluster.TopicOf(p)
	changesLeader := o.CleanElections+o.UncleanElections > 0
	isGradual := sm.releasesGradually(topic, at, o)
	sm.addPartitionReleases(r, at, o)
	for _, delays := range o.ReadOutages(r.position) {
		stall := o.ProduceStallOf(&delays)
		if isGradual && stall == o.ProduceStall {
			delays = o.WithoutLateFlushes(delays)
		}
		x, ok := sm.sampleReadOutage(at, &delays, stall.To)
		slack := r.timeoutSlack
		if stall != o.ProduceStall || x.recordsVisibleAt.Add(metadataRefreshDelay) < at.Add(stall.To) {
			slack = 0
		}
		if !ok || !sm.startAtFirstRecord(&x, topic, number, slack) {
			continue
		}
		x.partition, x.firstMemberResumeIndex, x.isForwarded = r.index, draw, sm.hasOnlyForwardedRecords(topic)
		if x.recordsVisibleAt > at.Add(stall.From) { // Otherwise the write stall belongs to a later fault.
			x.producerExpiryCutoff = max(x.producerExpiryCutoff,
				sm.recordExpiryCutoff(topic, number, timespan.Span{From: at.Add(stall.From), To: at.Add(stall.To)}))
		}
		if x.producerExpiryCutoff > x.from {
			x.appendedRecords = 0
		}
		if stall == o.ProduceStall && x.producerExpiryCutoff > x.from && x.from < at.Add(stall.From+metadataRefreshDelay) {
			x.appendedRecords = sm.drawObservedRecords(&sm.spec.Groups[g], &x, o.Backlog.EarlyRecords)
		}
		x.changesLeader, changesLeader = changesLeader, false
		if stall.To >= o.UnderMinISRTime { // Otherwise the records wait in the log until the high watermark advances.
			x.flushSecondsPerRecord = sm.flushSecondsPerRecord(o, sm.streamIndexesByTopic[topic])
		}
		x.waitsForFollower = o.FailoverTime == 0 && o.LeaderlessTime == 0 && x.from.Add(metadataRefreshDelay) < at.Add(o.ISRShrinkDelay)
		sm.readOutagesByGroup[g] = append(sm.readOutagesByGroup[g], x)
	}
}

// drawObservedRecords returns the given records, which become visible on their own at the end of an
// outage, or 0 if a group fetches and processes them between two lag measurements.
func (sm *simulation) drawObservedRecords(g *scenario.Group, x *readOutage, records float64) float64 {
	wait := max(0, medianResumeTime(x.memberResumeTimes).at.Sub(x.recordsVisibleAt))
	isHeldByBatchCall := clientrules.Of(g.Client).WaitsForFullBatch && records < float64(g.Config.MaxPollRecords) // See awaitFullBatch.
	if records == 0 || wait > time.Second || isHeldByBatchCall {
		return records
	}
	seconds := (2 * sm.networkDelayByCluster[g.Cluster]).Seconds() + float64(math.Ceil(records)*g.Processing.Time.Seconds())
	if seconds < sm.random.Float64()*shortestGroupStep.Seconds() {
		return 0
	}
	return records
}

// groupsConsuming yields each group that consumes a partition of a topic, and the index of the
// partition in that group's consumerGroup.partitions.
func (sm *simulation) groupsConsuming(topic, partition int) iter.Seq2[int, int32] {
	return func(yield func(int, int32) bool) {
		for g := range sm.spec.Groups {
			topics, index := sm.spec.Groups[g].Topics, partition
			position := slices.Index(topics, topic)
			if position < 0 {
				continue
			}
			for _, t := range topics[:position] {
				index += sm.spec.Topics[t].Partitions
			}
			if !yield(g, int32(index)) {
				return
			}
		}
	}
}

// hasOnlyForwardedRecords reports whether all records of a topic are written by forwarding groups.
func (sm *simulation) hasOnlyForwardedRecords(topic int) bool {
	return !slices.ContainsFunc(sm.streamIndexesByTopic[topic], func(i int) bool { return sm.streams[i].ForwardingGroupIndex == noIndex })
}

// recordExpiryCutoff returns the time before which all records of a partition's write stall expire in
// their producers. It returns the end of the stall if the run ends first.
// Records of a forwarding group never expire, because the group retries them. Nor do those that wait
// for a commit.
func (sm *simulation) recordExpiryCutoff(topic, partition int, stall timespan.Span) sim.Time {
	cutoff := stall.To
	if _, last := sm.loadAndRunEnd(); cutoff > last {
		return cutoff
	}
	for _, i := range sm.streamIndexesByTopic[topic] {
		s := &sm.streams[i]
		if s.ForwardingGroupIndex != noIndex || sm.isHeldDuringCommits(s) {
			return stall.To.Add(-scenario.Forever)
		}
		cutoff = min(cutoff, expiryCutoff(&sm.spec.Producers[s.ProducerIndex], stall, sm.recordGapInBatch(s, partition, stall.From)))
	}
	return cutoff
}

// sampleReadOutage returns the outage that one group experiences in a partition, or false if the
// group is not affected. The group may still have unread records when the leader becomes
// unresponsive. In that case, the outage delays those records until a fetch succeeds, and adds no
// further delay to other records.
func (sm *simulation) sampleReadOutage(at sim.Time, r *impact.GroupOutcome, written time.Duration) (x readOutage, ok bool) {
	x, ok = readOutageFromStalls(at, r.DeliveryDelays, r.VisibleLagIntervals, written)
	if r.UnconsumedRecords.IsEmpty() {
		return x, ok
	}
	n := r.UnconsumedRecords.DrawRecordCount(sm.random.Float64())
	if n == 0 {
		return x, ok
	}
	silent, ok := readOutageFromStalls(at, r.FetchStalls, nil, written)
	silent.recordsUnreadAtStart, silent.producerExpiryCutoff = float64(n), min(x.from, at.Add(written))
	return silent, ok
}

// maxGapWithinReadOutage is how far apart the stalls of two consumers can be if they belong to one
// failover. Stalls that are further apart have different causes, such as a broker's shutdown and a
// batch that lingers. They are moved together, so that the time between them does not count as an outage.
const maxGapWithinReadOutage = time.Second

// readOutageFromStalls builds a read outage from the sampled stalls of individual consumers. It
// returns false if no consumer stalls.
func readOutageFromStalls(at sim.Time, consumers, lags []impact.TimeInterval, written time.Duration) (x readOutage, ok bool) {
	x.from, x.recordsVisibleAt = sim.Never, sim.Never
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
		x.from, x.recordsVisibleAt = min(x.from, start.Add(stall.From)), min(x.recordsVisibleAt, start.Add(stall.To))
		resume := consumerResumeTime{at: start.Add(stall.To)}
		if i < len(lags) && lags[i].To > 0 {
			resume.lagVisibleAt = start.Add(lags[i].From)
		}
		x.memberResumeTimes = append(x.memberResumeTimes, resume)
	}
	if len(x.memberResumeTimes) == 0 {
		return x, false
	}
	if resume := at.Add(written); resume > x.from { // If writes resume before the consumers do, new records are visible from then on.
		x.recordsVisibleAt = min(x.recordsVisibleAt, resume)
	}
	return x, true
}
