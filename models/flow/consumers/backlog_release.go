package consumers

import (
	"cmp"
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/flow/backlog"
	"github.com/kafkasim/kafkasim/models/flow/effects"
	"github.com/kafkasim/kafkasim/models/flow/incidents"
	"github.com/kafkasim/kafkasim/models/flow/setup"
	"github.com/kafkasim/kafkasim/models/flow/timespan"
	"github.com/kafkasim/kafkasim/models/result/wait"
	"github.com/kafkasim/kafkasim/sim"
)

// A flush holds the records that some producer instances have not yet sent to a partition of a group.
type flush struct {
	records  backlog.Range
	span     timespan.Span // when the records reach the log
	hasBegun bool
}

// scheduleReleases schedules the arrival of the records that waited in the write stalls of a group's topics.
func (st *Stage) scheduleReleases(g *group) {
	releases := st.Effects.PartitionReleasesOf(g.index)
	for len(releases) > 0 { // Use one event for the partitions whose stalls end together.
		n := 1
		for n < len(releases) && releases[n].StallEnd == releases[0].StallEnd {
			n++
		}
		together := releases[:n]
		g.scheduleAction(together[0].StallEnd.Add(-incidents.StallEndTolerance), func() {
			for i := range together {
				g.uneven.releasePartition(g, &together[i])
			}
			g.uneven.scheduleFlushes(g)
		})
		releases = releases[n:]
	}
	for _, r := range st.Effects.RecordReleases() {
		s := &st.Streams[r.StreamIndex]
		p := g.partitionIndexOf(s.TopicIndex, r.PartitionNumber)
		from := r.To.Add(-min(s.Config.DeliveryTimeout, r.To.Sub(r.From)))
		if count := r.RecordFraction * s.RecordsBetween(from, r.To); p >= 0 && count >= 1 {
			g.scheduleAction(r.To, func() {
				records := backlog.Range{Count: count, From: from, To: r.To, Partition: p}
				g.uneven.addFlushes(g, records, &r.Schedule, s.Config.DeliveryTimeout, wait.RequestTimeout)
				g.uneven.scheduleFlushes(g)
			})
		}
	}
}

// partitionIndexOf returns the index of a topic's partition in g.Partitions, or -1.
func (g *group) partitionIndexOf(topic, number int) int32 {
	position := slices.Index(g.spec.Topics, topic)
	return int32(slices.IndexFunc(g.partitions, func(x groupPartition) bool {
		return x.partitionNumber == number && x.topicIndex == position
	}))
}

// releasePartition turns the records that wait for a blocked partition into flushes, just before its
// write stall ends.
func (a *unevenArrivals) releasePartition(g *group, r *effects.PartitionRelease) {
	x := &g.partitions[r.Partition]
	if x.blockedSince == sim.Never {
		return
	}
	count := g.arrivedWhileBlocked(r.Partition, g.now)
	if count <= backlog.Epsilon { // The producers have avoided the partition, so its first records are new.
		x.blockedSince = max(x.blockedSince, g.now)
	}
	if x.recordsVisibleAt <= g.now || x.recordsVisibleAt > r.StallEnd.Add(r.Delays[0]+incidents.StallEndTolerance) {
		return // The records are already in the log, or are hidden for another reason.
	}
	if count < 1 ||
		r.Delays[len(r.Delays)-1].Seconds()+float64(count*r.SecondsPerRecord) < setup.ShortestGroupStep.Seconds() {
		return
	}
	timeout := time.Duration(0)
	for k := range g.streams {
		if s := &g.streams[k]; s.groupTopicIndex == x.topicIndex {
			timeout = max(timeout, s.Config.DeliveryTimeout)
		}
	}
	records := backlog.Range{
		Count: count, From: max(x.blockedSince, min(x.earliestAppendTime, g.now)), To: g.now, Partition: r.Partition,
	}
	g.uneven.addFlushes(g, records, &r.FlushSchedule, timeout, wait.StaleMetadata)
	x.blockedSince = g.now
}

// addFlushes divides a backlog among the parts of a schedule. cause is what the late parts wait for.
func (a *unevenArrivals) addFlushes(
	g *group, held backlog.Range, f *effects.FlushSchedule, deliveryTimeout time.Duration, cause wait.Event,
) {
	duration := timespan.Scale(time.Second, held.Count*f.SecondsPerRecord)
	g.waits.noteFlush(held.Partition, f.StallEnd.Add(f.Delays[len(f.Delays)-1]+duration), cause)
	maxAge := min(deliveryTimeout, cmp.Or(f.LongestWait, deliveryTimeout))
	for rest := f.Delays; len(rest) > 0; {
		n := 1 // Merge the parts that begin in the same step.
		for n < len(rest) && rest[n]-rest[0] < setup.ShortestGroupStep {
			n++
		}
		start := f.StallEnd.Add(rest[0])
		x := flush{records: held, span: timespan.Span{From: start, To: start.Add(duration)}}
		x.records.Count *= float64(n) / float64(len(f.Delays))
		x.records.From = min(held.To, max(held.From, start.Add(-maxAge)))
		a.flushes = append(a.flushes, x)
		rest = rest[n:]
	}
}

// awaitsFlushes reports whether producers still hold records of a write stall for the group's partitions.
func (a *unevenArrivals) awaitsFlushes() bool { return len(a.flushes) > 0 }

// scheduleFlushes schedules the next delivery of flushed records, unless one is scheduled by then.
func (a *unevenArrivals) scheduleFlushes(g *group) {
	next := sim.Never
	for i := range a.flushes {
		next = min(next, max(a.flushes[i].span.From, g.now))
	}
	if next == sim.Never {
		return
	}
	// Deliver at the end of a step, so that all partitions share their events.
	next += sim.Time(setup.ShortestGroupStep) - next%sim.Time(setup.ShortestGroupStep)
	if a.nextDeliveryAt <= g.now || next < a.nextDeliveryAt {
		a.nextDeliveryAt = next
		g.scheduleAction(next, func() { a.deliverFlushes(g) })
	}
}

// deliverFlushes passes the records that have reached the log by now to their consumers.
func (a *unevenArrivals) deliverFlushes(g *group) {
	hasDelivered := false
	flushTime := time.Duration(0)
	var spread []backlog.Range // records that arrive one batch at a time
	for i := range a.flushes {
		f := &a.flushes[i]
		if f.span.From >= g.now {
			continue
		}
		remainingTime := f.span.To.Sub(f.span.From)
		sent := f.records
		isSpread := remainingTime > setup.ShortestGroupStep || f.hasBegun
		f.records.Count = 0
		if f.span.To > g.now {
			f.records.Count = sent.Count
			sent, f.records = f.records.Split(sent.Count * float64(g.now-f.span.From) / float64(f.span.To-f.span.From))
			f.span.From = g.now
			f.hasBegun = true
		}
		// A consumer that keeps up with a flush lags by the records that arrive during one fetch.
		waiting := max(1, sent.Count*float64(2*g.oneWayNetworkDelay)/float64(setup.ShortestGroupStep))
		if isSpread && sent.Count > waiting && !g.usesBatchCalls() {
			first, rest := sent.Split(waiting)
			sent = first
			spread = append(spread, rest)
		}
		if g.deliver(sent) {
			hasDelivered = true
			flushTime = max(flushTime, remainingTime)
		}
	}
	a.flushes = slices.DeleteFunc(a.flushes, func(f flush) bool { return f.records.Count <= 0 })
	if hasDelivered {
		g.hasJustUnblockedPartition = true
		g.metrics.recordLagAfterUnblock(g, flushTime)
	}
	// They count as lag only if consumers have not processed them by the end of the step.
	for _, records := range spread {
		g.deliver(records)
	}
	a.scheduleFlushes(g)
}

// deliver adds records to the backlog of their partition, and reports whether a member can fetch them now.
func (g *group) deliver(records backlog.Range) bool {
	x := &g.partitions[records.Partition]
	if g.spec.IsShareGroup() {
		g.blockPartition(&effects.ReadOutage{Partition: records.Partition})
	}
	if x.blockedSince != sim.Never {
		x.backlog = append(x.backlog, records)
		return g.isServed(records.Partition)
	}
	g.markLagging(x.ownerIndex)
	m := &g.members[x.ownerIndex]
	m.brokerBacklog.Add(records)
	g.awaitFullBatch(m)
	m.isDrainingWriteStall = true
	g.identical.isStale = true
	return true
}
