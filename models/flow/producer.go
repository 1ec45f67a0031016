package flow

import (
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/flow/quota"
	"github.com/kafkasim/kafkasim/models/flow/recordstream"
	"github.com/kafkasim/kafkasim/models/flow/sendqueue"
	"github.com/kafkasim/kafkasim/models/flow/timespan"
	"github.com/kafkasim/kafkasim/models/impact"
	"github.com/kafkasim/kafkasim/models/result/tally"
	"github.com/kafkasim/kafkasim/models/workload"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
	"github.com/kafkasim/kafkasim/sim/stats"
)

// A producerState simulates one producer's clients for one cluster. All of its instances behave
// identically.
type producerState struct {
	spec             *scenario.Producer
	producerIndex    int
	clusterIndex     int
	rateCurve        *workload.Curve        // the rate that the brokers accept under quotas and write limits
	quota            *quota.Allowance       // nil if the producer has no quota
	backlog          *sendqueue.Outcome     // effect of quotas and write limits; nil if they never delay a record
	forwardedSources []*recordstream.Stream // the records that a forwarding group consumes and rewrites; nil for a regular producer
	crashEffects     *crashEffects          // nil if no instance crashes
	oversizedStreams []*recordstream.Stream // the record streams in which some records are too large
	limitedClients   []*producerState       // the merged clients for other clusters that had a backlog
	writeStalls      []writeStall
	recordCounts     tally.RecordCounts
	outcomesByTopic  []sendqueue.TopicOutcome // indexed like spec.TopicIndexes; nil until a topic has an outcome
	latency          stats.Sketch
	delayedRecords   float64         // number of delayed records that the latency sketch already includes
	dropPeriods      []timespan.Span // periods in which the producer drops new records
}

// A writeStall is a period in which a share of a producer's records is not acknowledged.
type writeStall struct {
	timespan.Span
	stallsNewRecordsUntil sim.Time // time until which newly produced records join the stall
	recordFraction        float64  // fraction of the producer's records that stall
	kind                  stallKind
	topics                topicMix
	batches               stalledBatches
}

// A stallKind determines what happens to the records of a stall.
type stallKind uint8

const (
	waitsInBuffer      stallKind = iota // the records fill the client's buffer and expire after delivery.timeout.ms
	waitsForCommit                      // the application holds the records back, without a limit
	failsInTransaction                  // the records are lost when their transaction is aborted
)

// offeredRecords returns how many records the producer offers between two times.
func (ps *producerState) offeredRecords(from, to sim.Time) float64 {
	if ps.forwardedSources != nil {
		sum := 0.0
		for _, s := range ps.forwardedSources {
			sum += s.RecordsBetween(from, to)
		}
		return sum
	}
	return ps.rateCurve.Integral(to) - ps.rateCurve.Integral(from)
}

// addStall records a stall. Stalls of different partitions with identical times are merged.
func (ps *producerState) addStall(x writeStall) {
	if x.To <= x.From || x.recordFraction <= 0 {
		return
	}
	for i := range ps.writeStalls {
		if ps.writeStalls[i].hasSameTimesAs(&x) {
			ps.writeStalls[i].merge(&x)
			return
		}
	}
	ps.writeStalls = append(ps.writeStalls, x)
}

// hasSameTimesAs reports whether two stalls delay their records in the same way.
func (x writeStall) hasSameTimesAs(other *writeStall) bool {
	return x.Span == other.Span && x.stallsNewRecordsUntil == other.stallsNewRecordsUntil && x.kind == other.kind
}

// overlappingStalls groups the stalls that overlap in time and therefore fill the same buffer.
func (ps *producerState) overlappingStalls() (groups [][]writeStall) {
	left := slices.Clone(ps.writeStalls)
	for len(left) > 0 {
		at := left[0]
		group, rest := []writeStall{at}, left[:0]
		for _, x := range left[1:] {
			if x.From < at.To && at.From < x.To {
				group = append(group, x)
			} else {
				rest = append(rest, x)
			}
		}
		groups, left = append(groups, group), rest
	}
	return groups
}

// computeStalledRecordOutcomes computes the outcome of stalled records. Records are dropped while the buffer is
// full and expire after the delivery timeout. Records that still wait at the end of the run count
// as in flight. Records of the warm-up have no latency (countAckedBatch in models/batch).
func (ps *producerState) computeStalledRecordOutcomes(warmupEnd, loadEnd, last sim.Time) {
	for _, stalls := range ps.overlappingStalls() {
		drops, lost, left := dropPeriodsOf(ps.fullBuffers(stalls, loadEnd)), 0.0, 0.0
		ps.dropPeriods = append(ps.dropPeriods, drops...)
		for _, x := range stalls {
			endless := x.To > last
			if x = x.clampTo(loadEnd); endless {
				x.To = last
			}
			n, expired := x.recordFraction*ps.offeredRecords(x.From, x.stallsNewRecordsUntil), ps.expiredRecords(&x, drops)
			lost += expired
			ps.attributeToTopics(&x, sendqueue.TopicOutcome{Expired: expired})
			measuredFrom := max(x.From, min(warmupEnd, x.stallsNewRecordsUntil))
			unmeasured := float64(x.recordFraction * ps.offeredRecords(x.From, measuredFrom))
			ps.delayedRecords += n - unmeasured
			if endless {
				pending := max(0, n-ps.droppedDuring(&x)-expired)
				left += pending
				ps.attributeToTopics(&x, sendqueue.TopicOutcome{Pending: pending})
				continue
			}
			if ps.crashEffects.hasCrashAt(x.To) { // The records are never acknowledged, so they have no latency.
				continue
			}
			longest := x.To.Sub(measuredFrom)
			if x.kind == waitsInBuffer { // Older records have expired.
				longest = min(longest, ps.spec.Config.DeliveryTimeout)
			}
			ps.addStallLatency(&x, min(longest, x.To.Sub(x.stallsNewRecordsUntil)), longest, n, expired, unmeasured)
		}
		ps.recordCounts.LostExpired, ps.recordCounts.InFlightAtEnd = ps.recordCounts.LostExpired+roundToInt(lost), ps.recordCounts.InFlightAtEnd+roundToInt(left)
	}
}

// droppedDuring returns how many of a stall's records are dropped because the buffer is full.
func (ps *producerState) droppedDuring(x *writeStall) (records float64) {
	for _, full := range timespan.Intersect([]timespan.Span{{From: x.From, To: x.stallsNewRecordsUntil}}, timespan.Union(ps.dropPeriods)) {
		records += float64(x.recordFraction * ps.offeredRecords(full.From, full.To))
	}
	return records
}

// clampTo returns the part of the stall before end.
func (x writeStall) clampTo(end sim.Time) writeStall {
	x.From, x.To, x.stallsNewRecordsUntil = min(x.From, end), min(x.To, end), min(x.stallsNewRecordsUntil, end)
	return x
}

// partitionRerouteTimes holds the times at which clients learn that a partition has no leader or too few
// in-sync replicas while other partitions accept writes. A time is Never if this does not happen.
type partitionRerouteTimes struct{ leaderlessAt, underMinISRAt sim.Time }

// rerouteTimesFor returns when producers without keys can stop writing to the partitions that an
// incident affects, during one of its stalls. othersWritable is the time from the incident's start
// until the topic's other partitions accept writes.
func (sm *simulation) rerouteTimesFor(at sim.Time, class *affectedPartitionSet, o *impact.Outcome, stall impact.TimeInterval, othersWritable time.Duration) partitionRerouteTimes {
	ends, _ := sm.loadAndRunEnd()
	times := partitionRerouteTimes{sim.Never, sim.Never}
	if len(class.partitions) < sm.topicAt(class.topicIndex, at).Partitions {
		clusterIndex := sm.spec.Topics[class.topicIndex].Cluster
		session := sm.spec.Clusters[clusterIndex].Config.SessionTimeout
		if o.LeaderlessTime > 0 {
			times.leaderlessAt = at.Add(max(stall.From+session+metadataRefreshDelay, min(stall.To, ends.Sub(at))-o.LeaderlessTime+session+metadataRefreshDelay, othersWritable))
		}
		if o.UnderMinISRTime > 0 {
			times.underMinISRAt = at.Add(max(stall.From+session+metadataRefreshDelay, othersWritable))
		}
		for _, t := range []*sim.Time{&times.leaderlessAt, &times.underMinISRAt} { // The metadata does not change without an active controller.
			*t = sm.nextActiveControllerTime(clusterIndex, *t)
		}
	}
	return times
}

// rerouteTimeFor returns when a producer stops writing to the affected partition (picker.rank in
// models/kafka/producer).
func (t partitionRerouteTimes) rerouteTimeFor(p *scenario.Producer) sim.Time {
	switch {
	case p.Keys.Count > 0:
		return sim.Never
	case p.Partitioner == scenario.AvoidUnderReplicated && p.Config.Acks == scenario.AcksAll:
		return min(t.leaderlessAt, t.underMinISRAt)
	}
	return t.leaderlessAt
}
