package consumers

import (
	"math"
	"time"

	"github.com/kafkasim/kafkasim/models/flow/backlog"
	"github.com/kafkasim/kafkasim/models/flow/setup"
	"github.com/kafkasim/kafkasim/models/flow/timespan"
)

// releaseAppendedRecords makes the records above a partition's high watermark visible when its outage ends, and returns
// those that join the backlog.
//
// The leader appended them when the outage began, so they are far older than the records that producers send next. A
// group can process them between two lag measurements, and they then count only in its delivery latency. Each partition
// has its own draw, because high watermarks advance at different times.
func (g *group) releaseAppendedRecords(p int32, recordsPerSecond float64) backlog.Range {
	x := &g.partitions[p]
	records := x.aboveHighWatermark
	x.aboveHighWatermark = backlog.Range{}
	if records.Count == 0 {
		return records
	}

	owner := x.ownerIndex
	m := &g.members[owner]
	queued := m.unprocessedRecords() + math.Ceil(records.Count)
	lateness := max(0, g.now.Sub(x.recordsVisibleAt)-maxDelayOfWaitingFetch)
	secondsAsLag := (lateness + g.fetchRoundTrip()).Seconds() + queued/recordsPerSecond
	isHeldByBatchCall := g.usesBatchCalls() && queued < g.maxPollRecords() // See awaitFullBatch.
	isHeld := isHeldByBatchCall || g.membership.Members[owner].Paused || g.isHung(owner)

	age := g.now.Sub(records.From)
	if isHeld || secondsAsLag >= g.metrics.random.Float64()*setup.ShortestGroupStep.Seconds() {
		g.metrics.recordPeakAge(g, waitingRecord{at: g.now, age: age, member: owner, partition: p}, age)
		g.metrics.recordPeakBacklog(records.Count)
		return records
	}

	if records.From >= g.metrics.warmupEnd {
		processed := timespan.Span{From: g.now, To: g.now.Add(timespan.Scale(time.Second, secondsAsLag))}
		g.metrics.addDeliveryLatency(g, &records, owner, processed, age, records.Count)
	}
	return backlog.Range{}
}
