package scraping

import (
	"cmp"
	"math"
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/flow/consumers"
	"github.com/kafkasim/kafkasim/models/flow/disks"
	"github.com/kafkasim/kafkasim/models/flow/effects"
	"github.com/kafkasim/kafkasim/models/flow/faults"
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
	*Stage
	initialReplicas  []kafka.BrokerID // replicas at the start of the run
	reassignments    []topology.Reassignment
	incidentOutcomes []effects.PartitionImpact
	interimLeaders   []topology.InterimLeaderPeriod
	sessionTimeout   time.Duration // time until the controller fences an unresponsive broker
	minISR           int
}

func (s *Scraper) historyOf(d *Stage, p int32, interimLeaders []topology.InterimLeaderPeriod) partitionHistory {
	t, _ := d.Cluster.TopicOf(p)
	topic := &d.Spec.Topics[t]
	var reassignments []topology.Reassignment
	for _, x := range d.Cluster.Reassignments() {
		if x.Partition == p {
			reassignments = append(reassignments, x)
		}
	}
	return partitionHistory{
		d, d.Cluster.Replicas(p), reassignments, d.Effects.ImpactsByPartition()[p], interimLeaders,
		d.Spec.Clusters[topic.Cluster].Config.SessionTimeout, topic.EffectiveMinISR(),
	}
}

func (s *Scraper) partitionSeries(d *Stage, p int32, interimLeaders []topology.InterimLeaderPeriod) scrape.Partition {
	t, number := d.Cluster.TopicOf(p)
	topic, h := &d.Spec.Topics[t], s.historyOf(d, p, interimLeaders)
	changes := h.leaderOrISRChangeTimes()
	count := func(of func(*effects.PartitionImpact) (float64, time.Duration)) scrape.TimeSeries {
		return s.stepSeries(changes, func(at sim.Time) (total float64) {
			for i := range h.incidentOutcomes {
				if n, after := of(&h.incidentOutcomes[i]); h.incidentOutcomes[i].At.Add(after) <= at {
					total += math.Round(n)
				}
			}
			return total
		})
	}
	uncommitted, unappended := h.stallPeriods(t)
	out := scrape.Partition{
		TopicIndex: t, Number: number, Leader: s.stepSeries(changes, h.leaderAt),
		ISRSize: s.stepSeries(changes, h.isrSizeAt), AddingReplicas: s.stepSeries(changes, h.addingReplicaCount),
		HighWatermark: s.recordCountSeries(d, p, uncommitted), AppendedRecords: s.recordCountSeries(d, p, unappended),
		PreferredLeader: s.stepSeries(changes, func(at sim.Time) float64 { return float64(h.replicasAt(at)[0] - 1) }),
		ReplicaCount:    s.stepSeries(changes, func(at sim.Time) float64 { return float64(len(h.replicasAt(at))) }),
		MinISR: s.stepSeries(d.Cluster.Topics().ChangeTimes(), func(at sim.Time) float64 {
			return float64(d.TopicAt(t, at).EffectiveMinISR())
		}),
		ISRShrinks: count(func(b *effects.PartitionImpact) (float64, time.Duration) { return b.ISRShrinks, b.ISRShrinkDelay }),
		ISRExpands: count(func(b *effects.PartitionImpact) (float64, time.Duration) {
			return b.ISRExpands, b.ISRShrinkDelay + b.UnderReplicatedTime
		}),
		UncleanElections: count(func(b *effects.PartitionImpact) (float64, time.Duration) {
			return b.UncleanElections, b.LeaderlessTime
		}),
	}
	size := scrape.MeanRecordBytes(d.Spec, t)
	kept := max(1, int(disks.LocalRetentionTime(&topic.Config)/s.ScrapedMetrics.ScrapeInterval))
	priorRate := 0.0
	for _, i := range d.StreamIndexesByTopic[t] {
		priorRate += float64(d.PriorRecordRate(&d.Streams[i]) * d.Streams[i].RecordFractionOfPartition(number) * size)
	}
	for _, b := range h.allHostingBrokers() {
		out.ReplicaLogs = append(out.ReplicaLogs,
			scrape.ReplicaLog{NodeIndex: int(b) - 1, SizeBytes: scrape.ComputedSeries(func(k int) float64 {
				now, from := max(s.scrapeTime(k), 0), max(k-kept, 0)
				if !slices.Contains(h.replicasAt(now), b) {
					return math.NaN()
				}
				if l := d.Cleaners.CleanedLog(t, number); l != nil {
					return math.Floor(l.Size(now.Seconds()))
				}
				rate := size * (out.HighWatermark.At(k) - out.HighWatermark.At(from)) /
					max(now.Sub(max(s.scrapeTime(from), 0)), time.Millisecond).Seconds()
					// The log still holds records from before the run.
				if window := min(d.Spec.InitialLogAge(t), disks.LocalRetentionTime(&topic.Config)); now.Sub(0) < window {
					rate = priorRate + float64((rate-priorRate)*float64(now)/float64(window))
				}
				return math.Floor(d.Disks.LocalBytesAtRate(t, int(p), rate, now))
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
		for _, after := range []time.Duration{
			0, h.sessionTimeout, b.FailoverTime, b.LeaderlessTime, b.ISRShrinkDelay,
			b.ISRShrinkDelay + b.UnderReplicatedTime, b.ISRShrinkDelay + b.UnderMinISRTime,
		} {
			all = append(all, b.At.Add(after))
		}
	}
	for _, r := range h.interimLeaders {
		all = append(all, r.From, r.To)
	}
	for i := range h.reassignments {
		all = append(all, h.reassignments[i].StartedAt, h.reassignments[i].CompletedAt)
	}
	brokers := h.allHostingBrokers()
	for i := range h.Faults.BrokerFaults() {
		if b := &h.Faults.BrokerFaults()[i]; slices.ContainsFunc(brokers, func(x kafka.BrokerID) bool {
			return slices.Contains(b.Brokers, x)
		}) {
			all = append(all, b.At, b.RestartAt(), b.InSyncAt())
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
		switch since := at.Sub(b.At); {
		case since < 0:
		case since >= h.sessionTimeout && since < b.LeaderlessTime && b.LeaderlessTime > 2*h.sessionTimeout:
			return scrape.NoLeader
		case since < max(b.FailoverTime, b.LeaderlessTime):
			return h.leaderAt(b.At - 1)
		}
	}
	replicas := h.replicasAt(at)
	leader := replicas[0]
	for _, r := range h.interimLeaders {
		if r.From <= at && at < r.To && slices.Contains(replicas, r.Leader) {
			leader = r.Leader
		}
	}
	if other := slices.IndexFunc(replicas, func(b kafka.BrokerID) bool {
		return !faults.IsDown(h.Faults.BrokerFaults(), b, at)
	}); other >= 0 && faults.IsDown(h.Faults.BrokerFaults(), leader, at) {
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
		switch since := at.Sub(b.At) - b.ISRShrinkDelay; {
		case since < 0:
		case since < b.UnderMinISRTime:
			least, most = 0, min(most, h.minISR-1)
		case since < b.UnderReplicatedTime:
			least, most = min(least, h.minISR), min(most, len(replicas)-1)
		}
	}
	inSyncCount := len(replicas)
	for _, x := range replicas {
		if slices.ContainsFunc(h.Faults.BrokerFaults(), func(b faults.BrokerFault) bool {
			return b.At <= at && at < b.InSyncAt() && slices.Contains(b.Brokers, x)
		}) {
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
	hasAcksAll := slices.ContainsFunc(h.StreamIndexesByTopic[topic], func(i int) bool {
		return h.Streams[i].Config.Acks == scenario.AcksAll
	})
	var highWatermark, acksAll, others []timespan.Span
	for i := range h.incidentOutcomes {
		b := &h.incidentOutcomes[i]
		// period of the longest write stall of any producer
		writes := timespan.Span{From: b.At.Add(b.ProduceStall.From), To: b.At.Add(b.ProduceStall.To)}
		belowMinISR := timespan.Span{From: b.At.Add(b.ISRShrinkDelay), To: b.At.Add(b.ISRShrinkDelay).Add(b.UnderMinISRTime)}
		highWatermark, acksAll = append(highWatermark, writes, belowMinISR), append(acksAll, writes, belowMinISR)
		if hasAcksAll {
			writes.To = min(writes.To, b.At.Add(max(b.FailoverTime, b.LeaderlessTime)))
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
func (s *Scraper) recordCountSeries(d *Stage, p int32, stalls func(*recordstream.Stream) []timespan.Span) scrape.TimeSeries {
	topic, number := d.Cluster.TopicOf(p)
	streams := d.StreamIndexesByTopic[topic]
	shares, stalled := make([]float64, len(streams)), make([][]timespan.Span, len(streams))
	for i, stream := range streams {
		shares[i] = d.Streams[stream].RecordFractionOfPartition(number)
		stalled[i] = slices.SortedFunc(slices.Values(stalls(&d.Streams[stream])), func(a, b timespan.Span) int {
			return cmp.Compare(b.From, a.From)
		})
	}
	// Use a fast path for one producer without stalls, as the series is read millions of times.
	if len(streams) == 1 && len(stalled[0]) == 0 && d.Streams[streams[0]].Partitioning() == nil {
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
			if until == s.scrapeTime(k) && d.Streams[stream].Partitioning() == nil {
				total += shares[i] * s.cumulativeRecordsByStream[stream][k]
			} else {
				total += d.Streams[stream].RecordsInPartition(number, max(until, 0))
			}
		}
		return math.Floor(total)
	})
}

// A groupScraper records a group's metrics at each scrape while the group is simulated.
type groupScraper struct {
	*Scraper
	groupIndex                 int
	output                     *scrape.Group
	nextScrapeIndex            int
	committedOffsets           [][]float64 // committed offsets, by partition and scrape
	secondsSinceCommitByMember []float64   // seconds since each member's last commit, at the current scrape
	arrivedRecordsByStream     []float64   // records that arrived up to the current scrape, by record stream
	ratesByStream              []float64
}

// newGroupScraper returns a scraper for one group.
func (s *Scraper) newGroupScraper(d *Stage, group int, g *consumers.Group) *groupScraper {
	x := &groupScraper{
		Scraper: s, groupIndex: group, output: &s.ScrapedMetrics.Groups[group], nextScrapeIndex: 1,
		committedOffsets:           make([][]float64, len(g.Partitions)),
		secondsSinceCommitByMember: make([]float64, len(g.Members)), arrivedRecordsByStream: make([]float64, len(g.Streams)),
		ratesByStream: make([]float64, len(g.Streams)),
	}
	var outages []timespan.Span
	for _, outage := range d.Incidents.ClusterOutages() {
		if outage.ClusterIndex == g.Spec.Cluster {
			outages = append(outages, timespan.Span{From: outage.From, To: outage.To})
		}
	}
	x.output.CoordinatorUpSeries = s.twoValuedSeries(outages, 0,
		scrape.BoolToFloat(d.Spec.Clusters[g.Spec.Cluster].CanCreateOffsetsTopic()))
	x.output.MemberCount, x.output.LagSeconds = scrape.ConstantSeries(float64(g.Spec.Members)), scrape.ConstantSeries(0)
	for p := range g.Partitions {
		x.committedOffsets[p] = make([]float64, s.ScrapedMetrics.ScrapeCount)
		partition := d.Cluster.FirstPartition(g.Spec.Topics[g.Partitions[p].TopicIndex]) + g.Partitions[p].PartitionNumber
		x.output.Offsets = append(x.output.Offsets, scrape.GroupOffset{
			PartitionIndex: partition, CommittedOffset: denseSeries(x.committedOffsets[p]),
		})
	}
	return x
}

// ObserveUntil records all scrapes that are due by until. age is the age of the group's oldest
// waiting record.
func (x *groupScraper) ObserveUntil(g *consumers.Group, until sim.Time, age time.Duration) {
	x.SceneRecorder.sampleGroup(x.groupIndex, g, until)
	for ; x.nextScrapeIndex < x.ScrapedMetrics.ScrapeCount && x.scrapeTime(x.nextScrapeIndex) <= until; x.nextScrapeIndex++ {
		x.output.MemberCount.Add(x.nextScrapeIndex, float64(g.Membership.Size()))
		x.output.LagSeconds.Add(x.nextScrapeIndex, age.Seconds())
		x.recordCommittedOffsets(g, x.scrapeTime(x.nextScrapeIndex), until)
	}
}

// recordCommittedOffsets records the group's committed offsets at the given time. Backlogs are
// taken from the end of the step, stepEnds.
func (x *groupScraper) recordCommittedOffsets(g *consumers.Group, at, stepEnds sim.Time) {
	for i := range g.Members {
		x.secondsSinceCommitByMember[i] = at.Sub(g.Members[i].LastCommitTime(g, at)).Seconds()
	}
	for k := range g.Streams {
		x.arrivedRecordsByStream[k], x.ratesByStream[k] = g.Streams[k].UnabortedRecordsBetween(0, at),
			g.Streams[k].UnabortedRateAt(at)
	}
	for p := range g.Partitions {
		part := &g.Partitions[p]
		behind, hasBacklog := g.PartitionBacklog(int32(p), stepEnds)
		end, offset := 0.0, -behind
		for k := range g.Streams {
			s := &g.Streams[k]
			if s.GroupTopicIndex != part.TopicIndex {
				continue
			}
			share := s.CurrentFractionOfPartition(part.PartitionNumber)
			if s.Partitioning() != nil { // Correct for the partition's earlier shares.
				earlier := (1-s.AbortedFraction)*s.RecordsInPartition(part.PartitionNumber, at) - share*x.arrivedRecordsByStream[k]
				end, offset = end+earlier, offset+earlier
			}
			if end += share * x.arrivedRecordsByStream[k]; hasBacklog {
				offset += share * s.UnabortedRecordsBetween(0, stepEnds)
			} else {
				offset += share * (x.arrivedRecordsByStream[k] - x.ratesByStream[k]*x.secondsSinceCommitByMember[part.OwnerIndex])
			}
		}
		before := x.committedOffsets[p][x.nextScrapeIndex-1]
		// Keep the previous offset if it would gain less than one record or commits are stalled.
		if offset < before+1 || hasBacklog && x.isCommitStalled(part) {
			offset = before
		}
		x.committedOffsets[p][x.nextScrapeIndex] = math.Floor(min(offset, end))
	}
}

// isCommitStalled reports whether a partition has been blocked, and so without commits, since
// before the previous scrape.
func (x *groupScraper) isCommitStalled(part *consumers.GroupPartition) bool {
	return part.BlockedSince != sim.Never && part.BlockedSince < x.scrapeTime(x.nextScrapeIndex-1)
}
