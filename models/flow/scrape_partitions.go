package flow

import (
	"cmp"
	"math"
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/flow/recordstream"
	"github.com/kafkasim/kafkasim/models/flow/timespan"
	"github.com/kafkasim/kafkasim/models/flow/topology"
	"github.com/kafkasim/kafkasim/models/kafka"
	"github.com/kafkasim/kafkasim/models/result/scrape"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
)

// A partitionHistory holds all events that affect one partition during a run.
type partitionHistory struct {
	*simulation
	initialReplicas  []kafka.BrokerID // replicas at the start of the run
	reassignments    []topology.Reassignment
	incidentOutcomes []partitionImpact
	interimLeaders   []topology.InterimLeaderPeriod
	sessionTimeout   time.Duration // time until the controller fences an unresponsive broker
	minISR           int
}

func (s *scraper) historyOf(d *simulation, p int32, interimLeaders []topology.InterimLeaderPeriod) partitionHistory {
	t, _ := d.cluster.TopicOf(p)
	topic := &d.spec.Topics[t]
	var reassignments []topology.Reassignment
	for _, x := range d.cluster.Reassignments() {
		if x.Partition == p {
			reassignments = append(reassignments, x)
		}
	}
	return partitionHistory{
		d, d.cluster.Replicas(p), reassignments, s.impactsByPartition[p], interimLeaders,
		d.spec.Clusters[topic.Cluster].Config.SessionTimeout, topic.EffectiveMinISR(),
	}
}

func (s *scraper) partitionSeries(d *simulation, p int32, interimLeaders []topology.InterimLeaderPeriod) scrape.Partition {
	t, number := d.cluster.TopicOf(p)
	topic, h := &d.spec.Topics[t], s.historyOf(d, p, interimLeaders)
	changes := h.leaderOrISRChangeTimes()
	count := func(of func(*partitionImpact) (float64, time.Duration)) scrape.TimeSeries {
		return s.stepSeries(changes, func(at sim.Time) (total float64) {
			for i := range h.incidentOutcomes {
				if n, after := of(&h.incidentOutcomes[i]); h.incidentOutcomes[i].at.Add(after) <= at {
					total += math.Round(n)
				}
			}
			return total
		})
	}
	uncommitted, unappended := h.stallPeriods(t)
	out := scrape.Partition{
		TopicIndex: t, Number: number, Leader: s.stepSeries(changes, h.leaderAt), ISRSize: s.stepSeries(changes, h.isrSizeAt), AddingReplicas: s.stepSeries(changes, h.addingReplicaCount),
		HighWatermark: s.recordCountSeries(d, p, uncommitted), AppendedRecords: s.recordCountSeries(d, p, unappended),
		PreferredLeader: s.stepSeries(changes, func(at sim.Time) float64 { return float64(h.replicasAt(at)[0] - 1) }),
		ReplicaCount:    s.stepSeries(changes, func(at sim.Time) float64 { return float64(len(h.replicasAt(at))) }),
		MinISR:          s.stepSeries(d.cluster.Topics().ChangeTimes(), func(at sim.Time) float64 { return float64(d.topicAt(t, at).EffectiveMinISR()) }),
		ISRShrinks:      count(func(b *partitionImpact) (float64, time.Duration) { return b.ISRShrinks, b.ISRShrinkDelay }),
		ISRExpands: count(func(b *partitionImpact) (float64, time.Duration) {
			return b.ISRExpands, b.ISRShrinkDelay + b.UnderReplicatedTime
		}),
		UncleanElections: count(func(b *partitionImpact) (float64, time.Duration) { return b.UncleanElections, b.LeaderlessTime }),
	}
	size, kept := scrape.MeanRecordBytes(d.spec, t), max(1, int(localRetentionTime(&topic.Config)/s.scrapedMetrics.ScrapeInterval))
	priorRate := 0.0
	for _, i := range d.streamIndexesByTopic[t] {
		priorRate += float64(d.priorRecordRate(&d.streams[i]) * d.streams[i].RecordFractionOfPartition(number) * size)
	}
	for _, b := range h.allHostingBrokers() {
		out.ReplicaLogs = append(out.ReplicaLogs, scrape.ReplicaLog{NodeIndex: int(b) - 1, SizeBytes: scrape.ComputedSeries(func(k int) float64 {
			now, from := max(s.scrapeTime(k), 0), max(k-kept, 0)
			if !slices.Contains(h.replicasAt(now), b) {
				return math.NaN()
			}
			if l := d.cleanedLog(t, number); l != nil {
				return math.Floor(l.Size(now.Seconds()))
			}
			rate := size * (out.HighWatermark.At(k) - out.HighWatermark.At(from)) / max(now.Sub(max(s.scrapeTime(from), 0)), time.Millisecond).Seconds()
			if window := min(d.spec.InitialLogAge(t), localRetentionTime(&topic.Config)); now.Sub(0) < window { // The log still holds records from before the run.
				rate = priorRate + float64((rate-priorRate)*float64(now)/float64(window))
			}
			return math.Floor(d.localBytesAtRate(t, int(p), rate, now))
		})})
	}
	return out
}

// replicasAt returns the partition's replicas at the given time.
func (h *partitionHistory) replicasAt(at sim.Time) []kafka.BrokerID {
	replicas := h.initialReplicas
	for i := range h.reassignments {
		if h.reassignments[i].CompletedAt <= at {
			replicas = h.reassignments[i].NewReplicas
		}
	}
	return replicas
}

// addingReplicaCount returns the number of replicas that a running reassignment is adding to the
// partition.
func (h *partitionHistory) addingReplicaCount(at sim.Time) float64 {
	for i := range h.reassignments {
		if x := &h.reassignments[i]; x.StartedAt <= at && at < x.CompletedAt {
			return float64(len(x.AddedBrokers()))
		}
	}
	return 0
}

// allHostingBrokers returns every broker that hosts a replica of the partition at some time during
// the run.
func (h *partitionHistory) allHostingBrokers() []kafka.BrokerID {
	all := slices.Clone(h.initialReplicas)
	for i := range h.reassignments {
		all = append(all, h.reassignments[i].NewReplicas...)
	}
	slices.Sort(all)
	return slices.Compact(all)
}

// leaderOrISRChangeTimes returns the times at which the partition's leader or ISR may change.
func (h *partitionHistory) leaderOrISRChangeTimes() (all []sim.Time) {
	for i := range h.incidentOutcomes {
		b := &h.incidentOutcomes[i]
		for _, after := range []time.Duration{0, h.sessionTimeout, b.FailoverTime, b.LeaderlessTime, b.ISRShrinkDelay, b.ISRShrinkDelay + b.UnderReplicatedTime, b.ISRShrinkDelay + b.UnderMinISRTime} {
			all = append(all, b.at.Add(after))
		}
	}
	for _, r := range h.interimLeaders {
		all = append(all, r.From, r.To)
	}
	for i := range h.reassignments {
		all = append(all, h.reassignments[i].StartedAt, h.reassignments[i].CompletedAt)
	}
	brokers := h.allHostingBrokers()
	for i := range h.brokerFaults {
		if b := &h.brokerFaults[i]; slices.ContainsFunc(brokers, func(x kafka.BrokerID) bool { return slices.Contains(b.brokers, x) }) {
			all = append(all, b.at, b.restartAt(), b.inSyncAt())
		}
	}
	return all
}

// leaderAt returns the node index of the leader in the cluster metadata at the given time. A failed
// leader stays registered until a new one is elected, or until the controller fences it and finds
// no replacement.
func (h *partitionHistory) leaderAt(at sim.Time) float64 {
	for i := range h.incidentOutcomes {
		b := &h.incidentOutcomes[i]
		switch since := at.Sub(b.at); {
		case since < 0:
		case since >= h.sessionTimeout && since < b.LeaderlessTime && b.LeaderlessTime > 2*h.sessionTimeout:
			return scrape.NoLeader
		case since < max(b.FailoverTime, b.LeaderlessTime):
			return h.leaderAt(b.at - 1)
		}
	}
	replicas := h.replicasAt(at)
	leader := replicas[0]
	for _, r := range h.interimLeaders {
		if r.From <= at && at < r.To && slices.Contains(replicas, r.Leader) {
			leader = r.Leader
		}
	}
	if other := slices.IndexFunc(replicas, func(b kafka.BrokerID) bool { return !isDown(h.brokerFaults, b, at) }); other >= 0 && isDown(h.brokerFaults, leader, at) {
		leader = replicas[other]
	}
	return float64(leader - 1)
}

// isrSizeAt returns the size of the ISR at the given time. It counts the in-sync brokers, and
// clamps the count so that it agrees with the under-replicated and under-min-ISR periods from the
// batch model.
func (h *partitionHistory) isrSizeAt(at sim.Time) float64 {
	replicas := h.replicasAt(at)
	least, most := len(replicas), len(replicas)
	for i := range h.incidentOutcomes {
		b := &h.incidentOutcomes[i]
		switch since := at.Sub(b.at) - b.ISRShrinkDelay; {
		case since < 0:
		case since < b.UnderMinISRTime:
			least, most = 0, min(most, h.minISR-1)
		case since < b.UnderReplicatedTime:
			least, most = min(least, h.minISR), min(most, len(replicas)-1)
		}
	}
	inSyncCount := len(replicas)
	for _, x := range replicas {
		if slices.ContainsFunc(h.brokerFaults, func(b brokerFault) bool { return b.at <= at && at < b.inSyncAt() && slices.Contains(b.brokers, x) }) {
			inSyncCount--
		}
	}
	return float64(min(max(inSyncCount, least), most))
}

// stallPeriods returns two functions that list a partition's stalls for a given producer.
// uncommitted lists the periods in which the high watermark does not advance, and unappended those
// in which the leader does not append the producer's records. They differ below
// min.insync.replicas, where the leader still appends records that are not sent with acks=all.
func (h *partitionHistory) stallPeriods(topic int) (uncommitted, unappended func(*recordstream.Stream) []timespan.Span) {
	hasAcksAll := slices.ContainsFunc(h.streamIndexesByTopic[topic], func(i int) bool { return h.streams[i].Config.Acks == scenario.AcksAll })
	var highWatermark, acksAll, others []timespan.Span
	for i := range h.incidentOutcomes {
		b := &h.incidentOutcomes[i]
		writes := timespan.Span{From: b.at.Add(b.ProduceStall.From), To: b.at.Add(b.ProduceStall.To)} // period of the longest write stall of any producer
		belowMinISR := timespan.Span{From: b.at.Add(b.ISRShrinkDelay), To: b.at.Add(b.ISRShrinkDelay).Add(b.UnderMinISRTime)}
		highWatermark, acksAll = append(highWatermark, writes, belowMinISR), append(acksAll, writes, belowMinISR)
		if hasAcksAll {
			writes.To = min(writes.To, b.at.Add(max(b.FailoverTime, b.LeaderlessTime)))
		}
		others = append(others, writes)
	}
	return func(*recordstream.Stream) []timespan.Span { return highWatermark }, func(s *recordstream.Stream) []timespan.Span {
		if s.Config.Acks == scenario.AcksAll {
			return acksAll
		}
		return others
	}
}

// recordCountSeries returns the time series of the cumulative number of records that producers have
// sent to a partition. A producer's count stays constant during a write stall and catches up when
// the stall ends.
func (s *scraper) recordCountSeries(d *simulation, p int32, stalls func(*recordstream.Stream) []timespan.Span) scrape.TimeSeries {
	topic, number := d.cluster.TopicOf(p)
	streams := d.streamIndexesByTopic[topic]
	shares, stalled := make([]float64, len(streams)), make([][]timespan.Span, len(streams))
	for i, stream := range streams {
		shares[i] = d.streams[stream].RecordFractionOfPartition(number)
		stalled[i] = slices.SortedFunc(slices.Values(stalls(&d.streams[stream])), func(a, b timespan.Span) int { return cmp.Compare(b.From, a.From) })
	}
	// Use a fast path for one producer without stalls, as the series is read millions of times.
	if len(streams) == 1 && len(stalled[0]) == 0 && d.streams[streams[0]].Partitioning() == nil {
		share, arrived := shares[0], s.cumulativeRecordsByStream[streams[0]]
		return scrape.ComputedSeries(func(k int) float64 { return math.Floor(share * arrived[max(k, 0)]) })
	}
	return scrape.ComputedSeries(func(k int) float64 {
		k = max(k, 0)
		total := 0.0
		for i, stream := range streams {
			until := s.scrapeTime(k)
			for _, x := range stalled[i] { // Move until back to the start of any stall that contains it, latest stall first.
				if x.From < until && until < x.To {
					until = x.From
				}
			}
			if until == s.scrapeTime(k) && d.streams[stream].Partitioning() == nil {
				total += shares[i] * s.cumulativeRecordsByStream[stream][k]
			} else {
				total += d.streams[stream].RecordsInPartition(number, max(until, 0))
			}
		}
		return math.Floor(total)
	})
}

// A groupScraper records a group's metrics at each scrape while the group is simulated.
type groupScraper struct {
	*scraper
	groupIndex                 int
	output                     *scrape.Group
	nextScrapeIndex            int
	committedOffsets           [][]float64 // committed offsets, by partition and scrape
	secondsSinceCommitByMember []float64   // seconds since each member's last commit, at the current scrape
	arrivedRecordsByStream     []float64   // records that arrived up to the current scrape, by record stream
	ratesByStream              []float64
}

// newGroupScraper returns a scraper for one group, or nil if s is nil.
func (s *scraper) newGroupScraper(d *simulation, group int, g *consumerGroup) *groupScraper {
	if s == nil {
		return nil
	}
	x := &groupScraper{
		scraper: s, groupIndex: group, output: &s.scrapedMetrics.Groups[group], nextScrapeIndex: 1, committedOffsets: make([][]float64, len(g.partitions)),
		secondsSinceCommitByMember: make([]float64, len(g.members)), arrivedRecordsByStream: make([]float64, len(g.streams)), ratesByStream: make([]float64, len(g.streams)),
	}
	var outages []timespan.Span
	for _, outage := range d.clusterOutages {
		if outage.clusterIndex == g.spec.Cluster {
			outages = append(outages, timespan.Span{From: outage.From, To: outage.To})
		}
	}
	x.output.CoordinatorUpSeries = s.twoValuedSeries(outages, 0, scrape.BoolToFloat(d.spec.Clusters[g.spec.Cluster].CanCreateOffsetsTopic()))
	x.output.MemberCount, x.output.LagSeconds = scrape.ConstantSeries(float64(g.spec.Members)), scrape.ConstantSeries(0)
	for p := range g.partitions {
		x.committedOffsets[p] = make([]float64, s.scrapedMetrics.ScrapeCount)
		partition := d.cluster.FirstPartition(g.spec.Topics[g.partitions[p].topicIndex]) + g.partitions[p].partitionNumber
		x.output.Offsets = append(x.output.Offsets, scrape.GroupOffset{PartitionIndex: partition, CommittedOffset: denseSeries(x.committedOffsets[p])})
	}
	return x
}

// scrapeUntil records all scrapes that are due by until. age is the age of the group's oldest
// waiting record.
func (x *groupScraper) scrapeUntil(g *consumerGroup, until sim.Time, age time.Duration) {
	if x == nil {
		return
	}
	x.sceneRecorder.sampleGroup(x.groupIndex, g, until)
	for ; x.nextScrapeIndex < x.scrapedMetrics.ScrapeCount && x.scrapeTime(x.nextScrapeIndex) <= until; x.nextScrapeIndex++ {
		x.output.MemberCount.Add(x.nextScrapeIndex, float64(g.membership.Size()))
		x.output.LagSeconds.Add(x.nextScrapeIndex, age.Seconds())
		x.recordCommittedOffsets(g, x.scrapeTime(x.nextScrapeIndex), until)
	}
}

// recordCommittedOffsets records the group's committed offsets at the given time. Backlogs are
// taken from the end of the step, stepEnds.
func (x *groupScraper) recordCommittedOffsets(g *consumerGroup, at, stepEnds sim.Time) {
	for i := range g.members {
		x.secondsSinceCommitByMember[i] = at.Sub(g.members[i].lastCommitTime(g, at)).Seconds()
	}
	for k := range g.streams {
		x.arrivedRecordsByStream[k], x.ratesByStream[k] = g.streams[k].recordsBetween(0, at), g.streams[k].rateAt(at)
	}
	for p := range g.partitions {
		part := &g.partitions[p]
		behind, hasBacklog := g.partitionBacklog(int32(p), stepEnds)
		end, offset := 0.0, -behind
		for k := range g.streams {
			s := &g.streams[k]
			if s.groupTopicIndex != part.topicIndex {
				continue
			}
			share := s.recordFractionOfPartition(part.partitionNumber)
			if s.Partitioning() != nil { // Correct for the partition's earlier shares.
				earlier := (1-s.abortedFraction)*s.RecordsInPartition(part.partitionNumber, at) - share*x.arrivedRecordsByStream[k]
				end, offset = end+earlier, offset+earlier
			}
			if end += share * x.arrivedRecordsByStream[k]; hasBacklog {
				offset += share * s.recordsBetween(0, stepEnds)
			} else {
				offset += share * (x.arrivedRecordsByStream[k] - x.ratesByStream[k]*x.secondsSinceCommitByMember[part.ownerIndex])
			}
		}
		before := x.committedOffsets[p][x.nextScrapeIndex-1]
		if offset < before+1 || hasBacklog && x.isCommitStalled(part) { // Keep the previous offset if it would gain less than one record or commits are stalled.
			offset = before
		}
		x.committedOffsets[p][x.nextScrapeIndex] = math.Floor(min(offset, end))
	}
}

// isCommitStalled reports whether a partition has been blocked, and so without commits, since
// before the previous scrape.
func (x *groupScraper) isCommitStalled(part *groupPartition) bool {
	return part.blockedSince != sim.Never && part.blockedSince < x.scrapeTime(x.nextScrapeIndex-1)
}
