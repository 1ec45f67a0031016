package flow

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/flow/backlog"
	"github.com/kafkasim/kafkasim/models/flow/timespan"
	"github.com/kafkasim/kafkasim/models/impact"
	"github.com/kafkasim/kafkasim/models/kafka"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
	"github.com/kafkasim/kafkasim/sim/rng"
)

// The records that wait in a write stall do not reach the log at once. Each producer instance
// reconnects at its own time and then sends one batch after another, while consumers already process
// the first records. Both times are sampled (impact.Backlog).

// A flushSchedule describes how producers send the records that waited for one partition.
type flushSchedule struct {
	stallEnd         sim.Time
	delays           []time.Duration // from stallEnd until each equal part of the instances begins, in ascending order
	longestWait      time.Duration   // upper limit of the age of a part's records when it begins; 0 if unknown
	secondsPerRecord float64         // duration of a part's flush, per record of the whole backlog
}

// A partitionRelease is the end of a write stall that blocks a partition for all consumers.
type partitionRelease struct {
	flushSchedule
	partition int32 // index into the group's partitions
}

// A recordRelease is the end of a stall in which a partition kept receiving the records of other
// producers.
type recordRelease struct {
	streamStall
	stallIndex int // index into simulation.writeStalls while the incident is applied
	schedule   flushSchedule
}

// A flush holds the records that some producer instances have not yet sent to a partition of a group.
type flush struct {
	records  backlog.Range
	span     timespan.Span // when the records reach the log
	hasBegun bool
	delays   []time.Duration // those of the flushSchedule that begin together; nil once the flush has begun
	// withheldShare is the share of the partition's new records that join the flush until it begins.
	withheldShare float64
	withheldSince sim.Time
}

// flushesUnderLoad reports whether an outcome has flushes that all begin before the load ends. After
// that, a group without lag is finished and would miss them.
func (sm *simulation) flushesUnderLoad(at sim.Time, o *impact.Outcome) bool {
	loadEnd, _ := sm.loadAndRunEnd()
	return len(o.Backlog.FlushStarts) > 0 && at.Add(o.ProduceStall.To).Add(o.Backlog.FlushPeriod().To+2*synRetransmitInterval) < loadEnd
}

// drawFlushSchedule returns how the given record streams send their records to a partition after an outcome's
// longest stall.
func (sm *simulation) drawFlushSchedule(partition int32, at sim.Time, o *impact.Outcome, streams []int) flushSchedule {
	end := at.Add(o.ProduceStall.To)
	if !sm.flushesUnderLoad(at, o) {
		return flushSchedule{stallEnd: end, delays: []time.Duration{0}}
	}
	first := min(0, o.Backlog.FlushPeriod().From) // The outcome's stall is that of the partition that resumes last.
	f := flushSchedule{stallEnd: end.Add(first)}
	for _, s := range o.Backlog.FlushStarts {
		f.delays = append(f.delays, s.From-first+timespan.Scale(s.To-s.From, sm.flushRandom.Float64()))
	}
	slices.Sort(f.delays)
	leader, stall := sm.cluster.LeaderAt(partition, at), timespan.Span{From: at.Add(o.ProduceStall.From), To: f.stallEnd}
	f.shiftForLeader(leader)
	f.longestWait = stall.To.Sub(stall.From) + f.delays[len(f.delays)-1]
	if i := slices.IndexFunc(sm.networkPartitions, func(p *networkPartition) bool {
		return p.anyClientSides() != 0 && stall.From < p.To && p.To <= end
	}); i >= 0 {
		sm.delayReconnects(&f, leader, stall, sm.networkPartitions[i].To, streams)
	}
	f.secondsPerRecord = sm.flushSecondsPerRecord(o, streams)
	return f
}

// flushSecondsPerRecord returns the duration of the given streams' flush, per record of a partition's backlog.
func (sm *simulation) flushSecondsPerRecord(o *impact.Outcome, streams []int) float64 {
	recordsPerInterval := 0.0
	for _, i := range streams {
		p := &sm.spec.Producers[sm.streams[i].ProducerIndex]
		recordsPerInterval += float64(float64(p.Instances) * recordsPerFullBatch(p))
	}
	return o.Backlog.BatchInterval.Seconds() / max(1, recordsPerInterval)
}

// releasesGradually reports whether a topic's groups receive the backlog of an outcome's longest stall by its
// flushSchedule. Otherwise they receive the backlog when the last instance has flushed.
func (sm *simulation) releasesGradually(topic int, at sim.Time, o *impact.Outcome) bool {
	return sm.flushesUnderLoad(at, o) &&
		!slices.ContainsFunc(sm.streamIndexesByTopic[topic], func(i int) bool {
			s := &sm.streams[i]
			return s.ForwardingGroupIndex != noIndex || s.Config.Transactional || sm.spec.Producers[s.ProducerIndex].Arrivals == scenario.SendAfterAck
		})
}

// stallEndTolerance is how far apart the ends of one stall can be in the partitions of a sample.
const stallEndTolerance = 4 * shortestGroupStep

// synRetransmitInterval is the shortest time between two attempts to open a connection (tcpSYNTimeout in
// models/batch). Each connection has its own phase.
const synRetransmitInterval = time.Second

// shiftForLeader adapts a schedule to a partition with the given leader. The sampled delays are those of the
// connections to one broker. Other connections recover independently, so their delays lie in between.
func (f *flushSchedule) shiftForLeader(leader kafka.BrokerID) {
	sampled, fraction := slices.Clone(f.delays), phaseOfLeader(leader)
	for i := 1; i < len(sampled)-1; i++ {
		f.delays[i] += timespan.Scale(min(sampled[i+1]-sampled[i], sampled[i]-sampled[i-1]), fraction-0.5)
	}
}

// phaseOfLeader returns a fraction below 1. The fractions of any number of brokers are spread evenly.
func phaseOfLeader(leader kafka.BrokerID) float64 {
	_, fraction := math.Modf(float64(leader) * math.Phi)
	return fraction
}

// delayReconnects adapts the schedule of a stall that ends when a retransmission gets through a network partition
// that has healed. The timers of a connection start with its first request in the stall. The sample's producers
// send that request at once, but a slow producer sends it after an exponential wait. The intervals between
// retransmissions double (RFC 6298), so a connection that starts late enough gets through one attempt earlier.
func (sm *simulation) delayReconnects(f *flushSchedule, leader kafka.BrokerID, stall timespan.Span, healsAt sim.Time, streams []int) {
	if len(streams) == 0 {
		return
	}
	s := &sm.streams[streams[0]]
	if healsAt.Sub(stall.From) > s.Config.RequestTimeout+synRetransmitInterval { // The producer is opening a new connection.
		for i := range f.delays {
			f.delays[i] += timespan.Scale(synRetransmitInterval, phaseOfLeader(leader))
		}
		return
	}
	loadEnd, _ := sm.loadAndRunEnd()
	limit := min(healsAt.Sub(stall.From)-stall.To.Sub(stall.From)/2, loadEnd.Sub(stall.From)-f.longestWait-synRetransmitInterval)
	gap := sm.meanRequestGap(leader, stall.From, streams)
	random := rng.New(sm.seed, fmt.Sprintf("producer/%d/broker/%d", s.ProducerIndex, leader), "first requests")
	for i := 0; i < len(f.delays) && limit > 0; i++ {
		f.delays[i] += random.ExpDuration(gap) % limit
	}
	slices.Sort(f.delays)
}

// meanRequestGap returns how long a producer instance of the given streams needs on average until it sends a record
// to a leader.
func (sm *simulation) meanRequestGap(leader kafka.BrokerID, at sim.Time, streams []int) time.Duration {
	requestRate, instances := 0.0, 0.0
	for _, i := range streams {
		s := &sm.streams[i]
		p, share := &sm.spec.Producers[s.ProducerIndex], 0.0
		for n := range sm.spec.Topics[s.TopicIndex].Partitions {
			if sm.cluster.LeaderAt(int32(sm.cluster.FirstPartition(s.TopicIndex)+n), at) == leader {
				share += s.RecordFractionOfPartition(n)
			}
		}
		requestRate, instances = requestRate+float64(share*s.RateAt(at)), instances+float64(max(1, p.Instances))
	}
	return timespan.Scale(time.Second, min(instances/max(requestRate, backlog.Epsilon), time.Hour.Seconds()))
}

// scheduleReleases schedules the arrival of the records that waited in the write stalls of a group's topics.
func (sm *simulation) scheduleReleases(group int, g *consumerGroup) {
	releases := sm.partitionReleasesByGroup[group]
	for len(releases) > 0 { // Use one event for the partitions whose stalls end together.
		n := 1
		for n < len(releases) && releases[n].stallEnd == releases[0].stallEnd {
			n++
		}
		together := releases[:n]
		g.scheduleAction(together[0].stallEnd.Add(-stallEndTolerance), func() {
			for i := range together {
				sm.releasePartition(g, &together[i])
			}
			g.scheduleFlushes()
		})
		releases = releases[n:]
	}
	for _, r := range sm.recordReleases {
		s := &sm.streams[r.streamIndex]
		p := g.partitionIndexOf(s.TopicIndex, r.partitionNumber)
		from := r.To.Add(-min(s.Config.DeliveryTimeout, r.To.Sub(r.From)))
		if count := r.recordFraction * s.RecordsBetween(from, r.To); p >= 0 && count >= 1 {
			g.scheduleAction(r.To, func() {
				g.addFlushes(backlog.Range{Count: count, From: from, To: r.To, Partition: p}, &r.schedule, s.Config.DeliveryTimeout, false)
				g.scheduleFlushes()
			})
		}
	}
}

// partitionIndexOf returns the index of a topic's partition in g.partitions, or -1.
func (g *consumerGroup) partitionIndexOf(topic, number int) int32 {
	position := slices.Index(g.spec.Topics, topic)
	return int32(slices.IndexFunc(g.partitions, func(x groupPartition) bool { return x.partitionNumber == number && x.topicIndex == position }))
}

// releasePartition turns the records that wait for a blocked partition into flushes, just before its
// write stall ends.
func (sm *simulation) releasePartition(g *consumerGroup, r *partitionRelease) {
	x := &g.partitions[r.partition]
	if x.blockedSince == sim.Never {
		return
	}
	count := g.arrivedWhileBlocked(r.partition, g.now)
	if count <= backlog.Epsilon { // The producers have avoided the partition, so its first records are new.
		x.blockedSince = max(x.blockedSince, g.now)
	}
	if x.recordsVisibleAt <= g.now || x.recordsVisibleAt > r.stallEnd.Add(r.delays[0]+stallEndTolerance) {
		return // The records are already in the log, or are hidden for another reason.
	}
	if count < 1 || r.delays[len(r.delays)-1].Seconds()+float64(count*r.secondsPerRecord) < shortestGroupStep.Seconds() {
		return
	}
	timeout := time.Duration(0)
	for _, i := range sm.streamIndexesByTopic[g.spec.Topics[x.topicIndex]] {
		timeout = max(timeout, sm.streams[i].Config.DeliveryTimeout)
	}
	g.addFlushes(backlog.Range{Count: count, From: x.blockedSince, To: g.now, Partition: r.partition}, &r.flushSchedule, timeout, true)
	x.blockedSince = g.now
}

// addFlushes divides a backlog among the parts of a schedule. If withholds is set, the late parts also
// hold back their new records.
func (g *consumerGroup) addFlushes(backlog backlog.Range, f *flushSchedule, deliveryTimeout time.Duration, withholds bool) {
	duration := timespan.Scale(time.Second, backlog.Count*f.secondsPerRecord)
	maxAge := min(deliveryTimeout, cmp.Or(f.longestWait, deliveryTimeout))
	for rest := f.delays; len(rest) > 0; {
		n := 1 // Merge the parts that begin in the same step.
		for n < len(rest) && rest[n]-rest[0] < shortestGroupStep {
			n++
		}
		start, share := f.stallEnd.Add(rest[0]), float64(n)/float64(len(f.delays))
		x := flush{records: backlog, span: timespan.Span{From: start, To: start.Add(duration)}, delays: rest[:n]}
		x.records.Count *= share
		x.records.From = min(backlog.To, max(backlog.From, start.Add(-maxAge)))
		if withholds && len(rest) < len(f.delays) {
			x.withheldShare, x.withheldSince = share, g.now
			g.withhold(backlog.Partition, share)
		}
		g.connectivity.arrivals.flushes, rest = append(g.connectivity.arrivals.flushes, x), rest[n:]
	}
}

// awaitsFlushes reports whether producers still hold records of a write stall for the group's partitions.
func (g *consumerGroup) awaitsFlushes() bool { return len(g.connectivity.arrivals.flushes) > 0 }

// scheduleFlushes schedules the next delivery of flushed records, unless one is scheduled by then.
func (g *consumerGroup) scheduleFlushes() {
	next := sim.Never
	for i := range g.connectivity.arrivals.flushes {
		next = min(next, max(g.connectivity.arrivals.flushes[i].span.From, g.now))
	}
	if next == sim.Never {
		return
	}
	// Deliver at the end of a step, so that all partitions share their events.
	next += sim.Time(shortestGroupStep) - next%sim.Time(shortestGroupStep)
	if a := &g.connectivity.arrivals; a.nextDeliveryAt <= g.now || next < a.nextDeliveryAt {
		a.nextDeliveryAt = next
		g.scheduleAction(next, g.deliverFlushes)
	}
}

// latestFlushStart returns when the last of the flushes before a given time began, or 0 if none has.
func latestFlushStart(flushes []flush, before sim.Time) (latest sim.Time) {
	for i := range flushes {
		if start := flushes[i].span.From; start < before {
			latest = max(latest, start)
		}
	}
	return latest
}

// deliverFlushes passes the records that have reached the log by now to their consumers.
func (g *consumerGroup) deliverFlushes() {
	a, hasDelivered, flushTime := &g.connectivity.arrivals, false, time.Duration(0)
	var starts []sim.Time      // when each instance begins to send to each partition
	var spread []backlog.Range // records that arrive one batch at a time, or well before the step's last flush
	latest := latestFlushStart(a.flushes, g.now)
	for i := range a.flushes {
		f := &a.flushes[i]
		if f.span.From >= g.now {
			continue
		}
		g.addWithheldRecords(f)
		remainingTime := f.span.To.Sub(f.span.From)
		for _, d := range f.delays {
			starts = append(starts, f.span.From.Add(d-f.delays[0]))
		}
		f.delays = nil
		sent, isSpread := f.records, remainingTime > shortestGroupStep || f.hasBegun
		if f.records.Count = 0; f.span.To > g.now {
			f.records.Count = sent.Count
			sent, f.records = f.records.Split(sent.Count * float64(g.now-f.span.From) / float64(f.span.To-f.span.From))
			f.span.From, f.hasBegun = g.now, true
		}
		if !isSpread && g.canProcessWithin(&sent, latest.Sub(f.span.From)) {
			spread = append(spread, sent)
			continue
		}
		// A consumer that keeps up with a flush lags by the records that arrive during one fetch.
		waiting := max(1, sent.Count*float64(2*g.oneWayNetworkDelay)/float64(shortestGroupStep))
		if isSpread && sent.Count > waiting && !g.usesBatchCalls() {
			first, rest := sent.Split(waiting)
			sent, spread = first, append(spread, rest)
		}
		if g.deliver(sent) {
			hasDelivered, flushTime = true, max(flushTime, remainingTime)
		}
	}
	a.flushes = slices.DeleteFunc(a.flushes, func(f flush) bool { return f.records.Count <= 0 })
	if hasDelivered {
		g.hasJustUnblockedPartition = true
		g.metrics.recordLagAfterUnblock(g, flushTime)
		g.metrics.recordAgeOfFurtherFlushes(g, starts)
	}
	for _, records := range spread { // They count as lag only if consumers have not processed them by the end of the step.
		g.deliver(records)
	}
	g.scheduleFlushes()
}

// canProcessWithin reports whether the owner of a readable partition can fetch and process its records in the
// given time. A batch call waits for further records instead.
func (g *consumerGroup) canProcessWithin(records *backlog.Range, d time.Duration) bool {
	x := &g.partitions[records.Partition]
	return x.blockedSince == sim.Never && !g.usesBatchCalls() &&
		records.Count < (d-2*g.oneWayNetworkDelay).Seconds()*g.maxThroughput(&g.members[x.ownerIndex])
}

// addWithheldRecords adds to a flush that begins now the records that its instances have held back since the
// end of the stall. A blocked partition counts them itself.
func (g *consumerGroup) addWithheldRecords(f *flush) {
	if f.withheldShare == 0 {
		return
	}
	if x := &g.partitions[f.records.Partition]; x.blockedSince == sim.Never {
		from := min(max(f.withheldSince, x.consumableAt), g.now)
		for k := range g.streams {
			if s := &g.streams[k]; s.groupTopicIndex == x.topicIndex && s.Partitioning() == nil {
				f.records.Count += float64(f.withheldShare * s.Stream.RecordFractionOfPartition(x.partitionNumber) * s.recordsBetween(from, g.now))
			}
		}
		f.records.To = g.now
	}
	g.withhold(f.records.Partition, -f.withheldShare)
	f.withheldShare = 0
}

// deliver adds records to the backlog of their partition, and reports whether a member can fetch them now.
func (g *consumerGroup) deliver(records backlog.Range) bool {
	x := &g.partitions[records.Partition]
	if g.share != nil {
		g.blockPartition(&readOutage{partition: records.Partition})
	}
	if x.blockedSince != sim.Never {
		x.backlog = append(x.backlog, records)
		return g.share != nil && g.share.isServed(records.Partition)
	}
	g.markLagging(x.ownerIndex)
	m := &g.members[x.ownerIndex]
	m.brokerBacklog.Add(records)
	g.awaitFullBatch(m)
	m.isDrainingWriteStall, g.identicalMemberSetsStale = true, true
	return true
}
