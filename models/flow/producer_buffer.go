package flow

import (
	"cmp"
	"math"
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/kafka/producer"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
)

// A fullBuffer is a period from when stalled records fill a producer's buffers until one of their stalls
// ends. Records for healthy partitions cannot be sent either, because stalled records take any space that
// becomes free.
type fullBuffer struct {
	timeSpan
	// drops is the period in which the producer drops new records; it may be empty. It ends before the
	// stall does, for two reasons. A record waits up to max.block.ms for space. In addition, expired
	// records make room for new ones, which are still buffered when the stall ends.
	drops       timeSpan
	stalls      []writeStall  // the stalls that fill the buffers
	fillTime    time.Duration // how long they need to fill empty buffers
	lastArrival sim.Time      // when the last record joins one of the stalls
}

// fullBuffers returns the periods in which overlapping stalls fill a producer's buffers, in time order.
// Each stall that ends frees its space, so the remaining stalls may fill the buffers again.
func (ps *producerState) fullBuffers(stalls []writeStall, loadEnd sim.Time) (all []fullBuffer) {
	left := slices.DeleteFunc(slices.Clone(stalls), func(x writeStall) bool { return x.kind != waitsInBuffer })
	slices.SortStableFunc(left, func(a, b writeStall) int { return cmp.Compare(a.to, b.to) })
	capacity, c := ps.bufferCount(earliestStallStart(stalls))*ps.bufferCapacityRecords(), &ps.spec.Config
	offered := 0.0
	for _, x := range left {
		offered += float64(x.recordFraction * ps.offeredRecords(x.from, x.stallsNewRecordsUntil))
	}
	if offered <= capacity {
		return nil
	}
	var drops []timeSpan
	for i := range left {
		if i > 0 && left[i].to == left[i-1].to {
			continue
		}
		b, start := fullBuffer{timeSpan: timeSpan{to: left[i].to}, stalls: left[i:]}, earliestStallStart(left[i:])
		for _, x := range b.stalls {
			b.lastArrival = max(b.lastArrival, min(x.stallsNewRecordsUntil, b.to, loadEnd))
		}
		held := func(at sim.Time) float64 { return ps.bufferedRecords(b.stalls, drops, at) }
		if b.lastArrival <= start || held(b.lastArrival) <= capacity {
			continue
		}
		if b.from = start; len(drops) > 0 {
			b.from = max(start, drops[len(drops)-1].to)
		}
		b.from = firstTimeAbove(b.from, b.lastArrival, capacity, held)
		for _, admitted := range subtractSpans([]timeSpan{{max(start, b.from.Add(-c.DeliveryTimeout)), b.from}}, drops) {
			b.fillTime += admitted.to.Sub(admitted.from)
		}
		if c.MaxBlock != scenario.Forever {
			freed := max(0, min(b.to.Sub(start)-c.DeliveryTimeout, b.fillTime))
			b.drops = timeSpan{b.from, min(b.lastArrival, b.to.Add(-c.MaxBlock-freed))}
		}
		if b.drops.to > b.drops.from {
			drops = append(drops, b.drops)
		}
		if len(all) > 0 {
			b.from = max(b.from, all[len(all)-1].to)
		}
		all = append(all, b)
	}
	return all
}

// dropPeriodsOf returns the periods in which full buffers drop records.
func dropPeriodsOf(all []fullBuffer) (periods []timeSpan) {
	for i := range all {
		if drops := all[i].drops; drops.to > drops.from {
			periods = append(periods, drops)
		}
	}
	return periods
}

// bufferedRecords returns how many records of the stalls have been neither dropped nor expired at the given
// time, if the buffer had room for all of them.
func (ps *producerState) bufferedRecords(stalls []writeStall, drops []timeSpan, at sim.Time) (records float64) {
	oldest := at.Add(-ps.spec.Config.DeliveryTimeout)
	for i := range stalls {
		x := &stalls[i]
		for _, admitted := range subtractSpans([]timeSpan{{max(x.from, oldest), min(x.stallsNewRecordsUntil, at)}}, drops) {
			records += float64(x.recordFraction * ps.offeredRecords(admitted.from, admitted.to))
		}
	}
	return records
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
		for _, b := range ps.fullBuffers(stalls, loadEnd) {
			start, lastEntry := earliestStallStart(b.stalls), min(b.drops.to, latestStallEnd(b.stalls).Add(-timeout))
			if lastEntry <= b.drops.from || b.fillTime <= 0 {
				continue
			}
			fillsBy := func(at sim.Time) float64 {
				return float64(at.Sub(start)/timeout) + min(1, float64(at.Sub(start)%timeout)/float64(b.fillTime))
			}
			refilled := float64((fillsBy(lastEntry) - fillsBy(b.drops.from)) * ps.bufferCount(start) * ps.bufferCapacityRecords())
			records += refilled
			buffered := recordCountEpsilon + ps.bufferedRecords(b.stalls, nil, b.lastArrival)
			for i := range b.stalls {
				ps.attributeToTopics(&b.stalls[i], clientOutcomes{refilled: refilled * ps.bufferedRecords(b.stalls[i:i+1], nil, b.lastArrival) / buffered})
			}
		}
	}
	expired := min(roundToInt(records), ps.recordCounts.LostToFullBuffer)
	ps.recordCounts.LostToFullBuffer -= expired
	ps.recordCounts.LostExpired += expired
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
