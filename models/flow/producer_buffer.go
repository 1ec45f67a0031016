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

// stalledBatches describes how a Java producer batches the records of a stall. Both values are means over
// the records, and are 0 for other clients.
type stalledBatches struct {
	recordGap float64 // seconds between the records of a batch; see recordGapInBatch
	// blockedConnections is the number of connections of an instance that would wait for a response if all of
	// its records stalled in this way.
	blockedConnections float64
}

func (sm *simulation) stalledBatchesOf(x *streamStall) stalledBatches {
	s := &sm.streams[x.streamIndex]
	b := stalledBatches{recordGap: sm.recordGapInBatch(s, x.partitionNumber, x.from)}
	if b.recordGap > 0 && x.keepsLeader {
		brokers := len(sm.spec.Clusters[sm.spec.Topics[s.topicIndex].Cluster].Brokers)
		b.blockedConnections = min(float64(brokers), float64(s.partitionCount)/s.fractionOfProducerRate)
	}
	return b
}

// moveTowards mixes in the batches of other records, which are the given fraction of all.
func (b *stalledBatches) moveTowards(other stalledBatches, fraction float64) {
	b.recordGap += float64(fraction * (other.recordGap - b.recordGap))
	b.blockedConnections += float64(fraction * (other.blockedConnections - b.blockedConnections))
}

// spaceOf returns the buffer space, in records, that some records of a stall occupy. The requests in flight on a
// blocked connection were sent after linger.ms, but each of their batches reserves batch.size (BufferPool.java).
func (ps *producerState) spaceOf(x *writeStall, records float64) float64 {
	if x.batches.blockedConnections == 0 {
		return records
	}
	full := recordsPerFullBatch(ps.spec)
	sent := min(full, 1+ps.spec.Config.Linger.Seconds()/x.batches.recordGap)
	requests := x.recordFraction * x.batches.blockedConnections * float64(ps.spec.Config.MaxInFlight) * float64(ps.spec.Instances)
	return records + float64(min(records/sent, requests)*(full-sent))
}

// fullBuffers returns the periods in which overlapping stalls fill a producer's buffers, in time order.
// Each stall that ends frees its space, so the remaining stalls may fill the buffers again.
func (ps *producerState) fullBuffers(stalls []writeStall, loadEnd sim.Time) (all []fullBuffer) {
	left := slices.DeleteFunc(slices.Clone(stalls), func(x writeStall) bool { return x.kind != waitsInBuffer })
	slices.SortStableFunc(left, func(a, b writeStall) int { return cmp.Compare(a.to, b.to) })
	capacity, c := ps.bufferCount(earliestStallStart(stalls))*ps.bufferCapacityRecords(), &ps.spec.Config
	offered := 0.0
	for _, x := range left {
		offered += ps.spaceOf(&x, x.recordFraction*ps.offeredRecords(x.from, x.stallsNewRecordsUntil))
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
		held := func(at sim.Time) float64 { return ps.occupiedSpace(b.stalls, drops, at) }
		if b.from = start; len(drops) > 0 {
			b.from = max(start, drops[len(drops)-1].to)
		}
		// The buffer is fullest just before the first records expire, or at the end.
		peakAt := min(b.lastArrival, max(b.from, start.Add(c.DeliveryTimeout)))
		if held(peakAt) <= capacity {
			peakAt = b.lastArrival
		}
		if held(peakAt) <= capacity {
			continue
		}
		b.from = firstTimeAbove(b.from, peakAt, capacity, held)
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

// occupiedSpace returns the buffer space, in records, of the stalled records that have been neither dropped nor
// expired at the given time. It may exceed the capacity.
func (ps *producerState) occupiedSpace(stalls []writeStall, drops []timeSpan, at sim.Time) (space float64) {
	oldest := at.Add(-ps.spec.Config.DeliveryTimeout)
	for i := range stalls {
		x, records := &stalls[i], 0.0
		for _, admitted := range subtractSpans([]timeSpan{{max(x.from, oldest), min(x.stallsNewRecordsUntil, at)}}, drops) {
			records += float64(x.recordFraction * ps.offeredRecords(admitted.from, admitted.to))
		}
		if x.from >= oldest { // Otherwise the first requests have expired.
			records = ps.spaceOf(x, records)
		}
		space += records
	}
	return space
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
			buffered := recordCountEpsilon + ps.occupiedSpace(b.stalls, nil, b.lastArrival)
			for i := range b.stalls {
				ps.attributeToTopics(&b.stalls[i], clientOutcomes{refilled: refilled * ps.occupiedSpace(b.stalls[i:i+1], nil, b.lastArrival) / buffered})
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
	return max(1, math.Floor(float64(p.Config.BatchSize-producer.JavaBatchOverhead)/producer.EstimatedCompressedSize(&p.Config, float64(max(1, p.RecordSize.Mean)))))
}
