package producers

import (
	"cmp"
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/flow/effects"
	"github.com/kafkasim/kafkasim/models/flow/faults"
	"github.com/kafkasim/kafkasim/models/flow/rounding"
	"github.com/kafkasim/kafkasim/models/flow/setup"
	"github.com/kafkasim/kafkasim/models/flow/timespan"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
)

// A FullBuffer is a period from when stalled records fill a producer's buffers until one of their stalls
// ends. While there is no space, records for healthy partitions cannot be sent either.
type FullBuffer struct {
	timespan.Span
	// drops are the periods in which the producer drops new records, in time order; there may be none. Between
	// them, expired records make room for new ones.
	drops []timespan.Span
}

// StalledBatches describes how a Java producer batches the records of a stall. All values are means over
// the records, and are 0 for other clients.
type StalledBatches struct {
	recordGap float64 // seconds between the records of a batch; see RecordGapInBatch
	// blockedConnections is the number of connections of an instance that would wait for a response if all of
	// its records stalled in this way.
	blockedConnections float64
	resentConnections  float64 // those of blockedConnections whose retries get no response either
}

func (st *Stage) stalledBatchesOf(x *effects.StreamStall) StalledBatches {
	s := &st.Streams[x.StreamIndex]
	b := StalledBatches{recordGap: st.Incidents.RecordGapInBatch(s, x.PartitionNumber, x.From)}
	if b.recordGap > 0 && s.Config.Acks != scenario.AcksNone {
		b.blockedConnections = min(float64(x.Requests.Brokers), float64(s.PartitionCount())/s.FractionOfProducerRate)
	}
	if x.Requests.AreResent {
		b.resentConnections = b.blockedConnections
	}
	return b
}

// moveTowards mixes in the batches of other records, which are the given fraction of all.
func (b *StalledBatches) moveTowards(other StalledBatches, fraction float64) {
	b.recordGap += float64(fraction * (other.recordGap - b.recordGap))
	b.blockedConnections += float64(fraction * (other.blockedConnections - b.blockedConnections))
	b.resentConnections += float64(fraction * (other.resentConnections - b.resentConnections))
}

// requestsOn returns how many requests of a stall all instances have in flight. connections is one of the
// counts in StalledBatches.
func (ps *Producer) requestsOn(x *WriteStall, connections float64) float64 {
	return x.RecordFraction * connections * float64(ps.Spec.Config.MaxInFlight) * float64(ps.Spec.Instances)
}

// spaceOf returns the buffer space, in records, that some records of a stall occupy. The requests in flight on a
// blocked connection were sent after linger.ms, but each of their batches reserves batch.size (BufferPool.java).
func (ps *Producer) spaceOf(x *WriteStall, records float64) float64 {
	if x.Batches.blockedConnections == 0 {
		return records
	}
	full := setup.RecordsPerFullBatch(ps.Spec)
	sent := min(full, 1+ps.Spec.Config.Linger.Seconds()/x.Batches.recordGap)
	return records + float64(min(records/sent, ps.requestsOn(x, x.Batches.blockedConnections))*(full-sent))
}

// spaceAfterExpiry is like spaceOf for a stall whose first records have expired. Retries carry the oldest batches,
// so those expire in flight. They keep their memory until the request ends (Sender.failBatch, KAFKA-19012).
func (ps *Producer) spaceAfterExpiry(x *WriteStall, records float64) float64 {
	return records + min(records, float64(ps.requestsOn(x, x.Batches.resentConnections)*setup.RecordsPerFullBatch(ps.Spec)))
}

// FullBuffers returns the periods in which overlapping stalls fill a producer's buffers, in time order.
// Each stall that ends frees its space, so the remaining stalls may fill the buffers again.
func (ps *Producer) FullBuffers(stalls []WriteStall, loadEnd sim.Time) (all []FullBuffer) {
	left := slices.DeleteFunc(slices.Clone(stalls), func(x WriteStall) bool { return x.Kind != effects.WaitsInBuffer })
	slices.SortStableFunc(left, func(a, b WriteStall) int { return cmp.Compare(a.To, b.To) })
	capacity := ps.BufferCount(earliestStallStart(stalls)) * ps.BufferCapacityRecords()
	offered := 0.0
	for _, x := range left {
		offered += ps.spaceOf(&x, x.RecordFraction*ps.OfferedRecords(x.From, x.StallsNewRecordsUntil))
	}
	if offered <= capacity {
		return nil
	}
	var drops []timespan.Span
	for i := range left {
		if i > 0 && left[i].To == left[i-1].To {
			continue
		}
		end, lastArrival := left[i].To, sim.Time(0)
		for _, x := range left[i:] {
			lastArrival = max(lastArrival, min(x.StallsNewRecordsUntil, end, loadEnd))
		}
		periods := ps.periodsWithoutSpace(left[i:], drops, lastArrival, capacity)
		if len(periods) == 0 {
			continue
		}
		b := FullBuffer{timespan.Span{From: periods[0].From, To: end}, ps.dropsDuring(periods, lastArrival, end)}
		if len(all) > 0 {
			b.From = max(b.From, all[len(all)-1].To)
		}
		all, drops = append(all, b), append(drops, b.drops...)
	}
	return all
}

// maxBufferCycles limits how many periods without space one stall causes. In a longer stall, each period
// stands for several cycles.
const maxBufferCycles = 64

// periodsWithoutSpace returns the periods before lastArrival in which the records of some stalls fill the
// buffers. It leaves out the records that were dropped earlier. Records expire at the pace at which they
// arrived, so the buffers fill anew in each cycle of delivery.timeout.ms.
func (ps *Producer) periodsWithoutSpace(
	stalls []WriteStall, dropped []timespan.Span, lastArrival sim.Time, capacity float64,
) []timespan.Span {
	start, timeout := earliestStallStart(stalls), ps.Spec.Config.DeliveryTimeout
	refused := slices.Clone(dropped)
	// fillsAt returns when the records that have not expired at the given time filled the buffers.
	fillsAt := func(end sim.Time) (at sim.Time, isFull bool) {
		oldest := max(start, end.Add(-timeout))
		held := func(at sim.Time) float64 {
			return ps.occupiedSpace(stalls, refused, timespan.Span{From: oldest, To: at})
		}
		if at = oldest; len(refused) > 0 {
			at = max(at, refused[len(refused)-1].To)
		}
		if at >= end || held(end) <= capacity {
			return end, false
		}
		return rounding.FirstTimeAbove(at, end, capacity, held), true
	}
	cycles := 0
	if timeout > 0 {
		cycles = int(lastArrival.Sub(start) / timeout)
	}
	for k, merged := 0, 1; k < cycles; k += merged {
		if k > 0 { // The first and the last cycle are never merged.
			merged = max(1, min(1+cycles/maxBufferCycles, cycles-1-k))
		}
		from := start.Add(time.Duration(k) * timeout)
		if at, isFull := fillsAt(from.Add(timeout)); isFull {
			admits, length := time.Duration(merged)*at.Sub(from), time.Duration(merged)*timeout
			refused = append(refused, timespan.Span{From: from.Add(admits), To: from.Add(length)})
		}
	}
	if at, isFull := fillsAt(lastArrival); isFull {
		refused = append(refused, timespan.Span{From: at, To: lastArrival})
	}
	return refused[len(dropped):]
}

// dropsDuring returns when the records were offered that are dropped in some periods without space. A record
// waits up to max.block.ms for space, and holds up the records behind it. The stall ends at the given time.
func (ps *Producer) dropsDuring(periods []timespan.Span, lastArrival, end sim.Time) (drops []timespan.Span) {
	maxBlock, waited := ps.Spec.Config.MaxBlock, time.Duration(0)
	if maxBlock == scenario.Forever {
		return nil
	}
	for _, x := range periods {
		if x.To == lastArrival {
			x.To = end
		}
		if d := (timespan.Span{From: x.From.Add(-waited), To: min(lastArrival, x.To.Add(-maxBlock))}); d.To > d.From {
			drops = append(drops, d)
		}
		waited = min(maxBlock, waited+x.To.Sub(x.From))
	}
	return drops
}

// dropPeriodsOf returns the periods in which full buffers drop records.
func dropPeriodsOf(all []FullBuffer) (periods []timespan.Span) {
	for i := range all {
		periods = append(periods, all[i].drops...)
	}
	return periods
}

// occupiedSpace returns the buffer space, in records, of the stalled records that arrive in a period and are not
// refused. It may exceed the capacity.
func (ps *Producer) occupiedSpace(stalls []WriteStall, refused []timespan.Span, period timespan.Span) (space float64) {
	admitted := timespan.Subtract([]timespan.Span{period}, refused)
	for i := range stalls {
		x, records := &stalls[i], 0.0
		for _, a := range admitted {
			if from, to := max(a.From, x.From), min(a.To, x.StallsNewRecordsUntil); from < to {
				records += float64(x.RecordFraction * ps.OfferedRecords(from, to))
			}
		}
		if x.From >= period.From {
			space += ps.spaceOf(x, records)
		} else {
			space += ps.spaceAfterExpiry(x, records)
		}
	}
	return space
}

// BufferCount returns the number of instances that buffer a producer's records at the given time.
// Instances that are down with their zone do not, because the others take over their traffic.
func (ps *Producer) BufferCount(at sim.Time) float64 {
	var crashes []faults.ProducerCrash
	if ps.CrashEffects != nil {
		crashes = slices.DeleteFunc(slices.Clone(ps.CrashEffects.Crashes), func(c faults.ProducerCrash) bool {
			return !c.IsWithZone
		})
	}
	return faults.RunningInstances(ps.Spec, crashes, at)
}
