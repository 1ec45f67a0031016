package flow

import (
	"cmp"
	"math"
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/impact"
	"github.com/kafkasim/kafkasim/models/kafka/producer"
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
	rateCurve        *workload.Curve  // the rate that the brokers accept under quotas and write limits
	quota            *quotaAllowance  // nil if the producer has no quota
	backlog          *backlogOutcome  // effect of quotas and write limits; nil if they never delay a record
	forwardedSources []*recordStream  // the records that a forwarding group consumes and rewrites; nil for a regular producer
	crashEffects     *crashEffects    // nil if no instance crashes
	oversizedStreams []*recordStream  // the record streams in which some records are too large
	limitedClients   []*producerState // the merged clients for other clusters that had a backlog
	writeStalls      []writeStall
	recordCounts     tally.RecordCounts
	outcomesByTopic  []clientOutcomes // indexed like spec.TopicIndexes; nil until a topic has an outcome
	latency          stats.Sketch
	delayedRecords   float64    // number of delayed records that the latency sketch already includes
	dropPeriods      []timeSpan // periods in which the producer drops new records
}

// A writeStall is a period in which a share of a producer's records is not acknowledged.
type writeStall struct {
	timeSpan
	stallsNewRecordsUntil sim.Time // time until which newly produced records join the stall
	recordFraction        float64  // fraction of the producer's records that stall
	kind                  stallKind
	topics                topicMix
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
			sum += s.recordsBetween(from, to)
		}
		return sum
	}
	return ps.rateCurve.Integral(to) - ps.rateCurve.Integral(from)
}

// addStall records a stall. Stalls of different partitions with identical times are merged.
func (ps *producerState) addStall(x writeStall) {
	if x.to <= x.from || x.recordFraction <= 0 {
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
	return x.timeSpan == other.timeSpan && x.stallsNewRecordsUntil == other.stallsNewRecordsUntil && x.kind == other.kind
}

// overlappingStalls groups the stalls that overlap in time and therefore fill the same buffer.
func (ps *producerState) overlappingStalls() (groups [][]writeStall) {
	left := slices.Clone(ps.writeStalls)
	for len(left) > 0 {
		at := left[0]
		group, rest := []writeStall{at}, left[:0]
		for _, x := range left[1:] {
			if x.from < at.to && at.from < x.to {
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
		full, lost, left := ps.dropPeriod(stalls, loadEnd), 0.0, 0.0
		if full.to > full.from {
			ps.dropPeriods = append(ps.dropPeriods, full)
		}
		for _, x := range stalls {
			endless := x.to > last
			if x = x.clampTo(loadEnd); endless {
				x.to = last
			}
			n, expired := x.recordFraction*ps.offeredRecords(x.from, x.stallsNewRecordsUntil), ps.expiredRecords(&x, full)
			lost += expired
			ps.attributeToTopics(&x, clientOutcomes{expired: expired})
			measuredFrom := max(x.from, min(warmupEnd, x.stallsNewRecordsUntil))
			unmeasured := float64(x.recordFraction * ps.offeredRecords(x.from, measuredFrom))
			ps.delayedRecords += n - unmeasured
			if endless {
				pending := max(0, n-ps.droppedDuring(&x)-expired)
				left += pending
				ps.attributeToTopics(&x, clientOutcomes{pending: pending})
				continue
			}
			if ps.crashEffects.hasCrashAt(x.to) { // The records are never acknowledged, so they have no latency.
				continue
			}
			longest := x.to.Sub(measuredFrom)
			if x.kind == waitsInBuffer { // Older records have expired.
				longest = min(longest, ps.spec.Config.DeliveryTimeout)
			}
			ps.addStallLatency(&x, min(longest, x.to.Sub(x.stallsNewRecordsUntil)), longest, n, expired, unmeasured)
		}
		ps.recordCounts.LostExpired, ps.recordCounts.InFlightAtEnd = ps.recordCounts.LostExpired+roundToInt(lost), ps.recordCounts.InFlightAtEnd+roundToInt(left)
	}
}

// droppedDuring returns how many of a stall's records are dropped because the buffer is full.
func (ps *producerState) droppedDuring(x *writeStall) (records float64) {
	for _, full := range intersectSpans([]timeSpan{{x.from, x.stallsNewRecordsUntil}}, unionSpans(ps.dropPeriods)) {
		records += float64(x.recordFraction * ps.offeredRecords(full.from, full.to))
	}
	return records
}

// clampTo returns the part of the stall before end.
func (x writeStall) clampTo(end sim.Time) writeStall {
	x.from, x.to, x.stallsNewRecordsUntil = min(x.from, end), min(x.to, end), min(x.stallsNewRecordsUntil, end)
	return x
}

// expiredRecords returns how many records expire during a stall. Records offered while the buffer
// is full are left to countExpiredRefills.
func (ps *producerState) expiredRecords(x *writeStall, full timeSpan) float64 {
	if x.kind == failsInTransaction {
		return float64(x.recordFraction*ps.offeredRecords(x.from, x.stallsNewRecordsUntil)) - ps.droppedDuring(x)
	}
	limit := ps.spec.Config.DeliveryTimeout
	if x.kind == waitsForCommit || limit == scenario.Forever || x.to.Sub(x.from) <= limit {
		return 0
	}
	until := min(x.stallsNewRecordsUntil, x.to.Add(-limit))
	if full.to <= full.from {
		return x.recordFraction * ps.offeredRecords(x.from, until)
	}
	records := ps.offeredRecords(x.from, min(until, max(full.from, x.from)))
	if again := max(full.to, x.from); until.Sub(again) > ps.spec.Config.MaxBlock { // Also count the records that enter the buffer after it has space again.
		records += ps.offeredRecords(again, until)
	}
	return x.recordFraction * records
}

// countExpiredRefills counts the records that enter a full buffer and expire there as expired rather
// than dropped. Each record that expires makes room for a new one, so the buffer fills again at the
// same pace once per delivery.timeout.ms.
func (ps *producerState) countExpiredRefills(loadEnd sim.Time) {
	timeout := ps.spec.Config.DeliveryTimeout
	if timeout == scenario.Forever || timeout <= 0 || ps.recordCounts.LostToFullBuffer == 0 {
		return
	}
	records := 0.0
	for _, stalls := range ps.overlappingStalls() {
		full, start := ps.dropPeriod(stalls, loadEnd), earliestStallStart(stalls)
		fillTime, lastEntry := min(full.from.Sub(start), timeout), min(full.to, ps.bufferDrainTime(stalls, loadEnd).Add(-timeout), loadEnd)
		if full.to <= full.from || fillTime <= 0 || lastEntry.Sub(start) <= timeout {
			continue
		}
		elapsed := lastEntry.Sub(start) - timeout
		refills := float64(elapsed/timeout) + min(1, float64(elapsed%timeout)/float64(fillTime))
		refilled, buffered := float64(refills*ps.bufferCount(start)*ps.bufferCapacityRecords()), recordCountEpsilon
		records += refilled
		for _, x := range stalls {
			buffered += ps.bufferedRecords(x.clampTo(loadEnd))
		}
		for _, x := range stalls {
			ps.attributeToTopics(&x, clientOutcomes{refilled: refilled * ps.bufferedRecords(x.clampTo(loadEnd)) / buffered})
		}
	}
	expired := min(roundToInt(records), ps.recordCounts.LostToFullBuffer)
	ps.recordCounts.LostToFullBuffer -= expired
	ps.recordCounts.LostExpired += expired
}

// dropPeriod returns the period in which a producer drops records because stalled records fill its
// buffers. Records for healthy partitions are dropped too, because stalled records take any space
// that becomes free.
//
// The period ends before the stall does, for two reasons. A record waits up to max.block.ms for
// space, so a client without that limit drops nothing. In addition, expired records make room for
// new ones, which are still buffered when the stall ends.
func (ps *producerState) dropPeriod(stalls []writeStall, loadEnd sim.Time) timeSpan {
	full := ps.bufferFullPeriod(stalls, loadEnd)
	if ps.spec.Config.MaxBlock == scenario.Forever {
		return timeSpan{}
	}
	ends := ps.bufferDrainTime(stalls, loadEnd)
	duration := ends.Sub(earliestStallStart(stalls))
	freed := min(duration-ps.spec.Config.DeliveryTimeout, full.from.Sub(earliestStallStart(stalls)))
	return timeSpan{full.from, min(full.to, ends.Add(-ps.spec.Config.MaxBlock-max(0, freed)))}
}

// bufferFullPeriod returns the period from when stalled records fill the buffers until no more
// records join the stalls.
func (ps *producerState) bufferFullPeriod(stalls []writeStall, loadEnd sim.Time) timeSpan {
	buffered, capacity := 0.0, ps.bufferCount(earliestStallStart(stalls))*ps.bufferCapacityRecords()
	for _, x := range stalls {
		buffered += ps.bufferedRecords(x.clampTo(loadEnd))
	}
	if buffered <= capacity {
		return timeSpan{}
	}
	from, until := earliestStallStart(stalls), stalls[0].stallsNewRecordsUntil
	for _, x := range stalls {
		until = max(until, x.stallsNewRecordsUntil)
	}
	until = min(until, ps.bufferDrainTime(stalls, loadEnd))
	offered := 0.0
	for _, x := range stalls {
		x = x.clampTo(min(until, loadEnd))
		offered += x.recordFraction * ps.offeredRecords(x.from, x.stallsNewRecordsUntil)
	}
	if offered <= capacity {
		return timeSpan{}
	}
	return timeSpan{from.Add(time.Duration(float64(until.Sub(from)) * capacity / offered)), until}
}

// bufferedRecords returns how many records of a stall are in the client's buffer when it ends.
func (ps *producerState) bufferedRecords(x writeStall) float64 {
	if x.kind != waitsInBuffer {
		return 0
	}
	return x.recordFraction*ps.offeredRecords(x.from, x.stallsNewRecordsUntil) - ps.expiredRecords(&x, timeSpan{})
}

// bufferDrainTime returns when a full producer buffer has space again, which is when the remaining
// write stalls hold too few records to fill it. Stalled records expire after delivery.timeout.ms,
// so even a long stall uses limited space. A stall that ends within that timeout of the last stall
// is treated as ending together with it.
func (ps *producerState) bufferDrainTime(stalls []writeStall, loadEnd sim.Time) sim.Time {
	last, capacity := latestStallEnd(stalls), ps.bufferCount(earliestStallStart(stalls))*ps.bufferCapacityRecords()
	for _, x := range slices.SortedStableFunc(slices.Values(stalls), func(a, b writeStall) int { return cmp.Compare(b.to, a.to) }) {
		if capacity -= ps.bufferedRecords(x.clampTo(loadEnd)); capacity >= 0 {
			continue
		}
		if last.Sub(x.to) > ps.spec.Config.DeliveryTimeout {
			return x.to
		}
		break
	}
	return last
}

// bufferCapacityRecords returns how many records fit into one client's buffer. The Java client allocates
// memory in whole batches (BufferPool.java, batch.size) and fills them with compressed records. kgo
// counts uncompressed records.
func (ps *producerState) bufferCapacityRecords() float64 {
	c, size := &ps.spec.Config, float64(max(1, ps.spec.RecordSize.Mean))
	if ps.spec.Client == scenario.Java && float64(c.BatchSize) > size {
		return math.Floor(float64(c.BufferMemory)/float64(c.BatchSize)) * recordsPerFullBatch(ps.spec)
	}
	return min(float64(c.BufferMemory)/size, float64(c.BufferRecords))
}

// recordsPerFullBatch returns how many records of the mean size fit into one batch of a producer.
func recordsPerFullBatch(p *scenario.Producer) float64 {
	return max(1, math.Floor(float64(p.Config.BatchSize)/producer.EstimatedCompressedSize(&p.Config, float64(max(1, p.RecordSize.Mean)))))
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
