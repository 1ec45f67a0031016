package flow

import (
	"cmp"
	"math"
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/flow/timespan"
	"github.com/kafkasim/kafkasim/models/kafka"
	"github.com/kafkasim/kafkasim/models/kafka/producer"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
)

// A fullBuffer is a period from when stalled records fill a producer's buffers until one of their stalls
// ends. While there is no space, records for healthy partitions cannot be sent either.
type fullBuffer struct {
	timespan.Span
	// drops are the periods in which the producer drops new records, in time order; there may be none. Between
	// them, expired records make room for new ones.
	drops []timespan.Span
}

// pendingRequests describes the produce requests that get no response during a stall.
type pendingRequests struct {
	// brokers is the number of brokers that share the load when the stall begins. It is 0 if requests fail at once.
	brokers int
	// areResent is true if the leader also leaves the retries unanswered, because it waits for a follower.
	areResent bool
}

// pendingRequestsOf returns the unanswered requests for a partition whose stall begins at the given time.
func (sm *simulation) pendingRequestsOf(p int32, at sim.Time, keepsLeader, isBelowMinISR bool) pendingRequests {
	if b := sm.leaderFaultAt(p, at); !keepsLeader && (b == nil || !b.isSilent()) {
		return pendingRequests{}
	}
	topic, _ := sm.cluster.TopicOf(p)
	running := slices.DeleteFunc(sm.cluster.BrokersOf(sm.spec.Topics[topic].Cluster), func(b kafka.BrokerID) bool {
		return isDown(sm.brokerFaults, b, at.Add(-metadataRefreshDelay))
	})
	return pendingRequests{len(running), keepsLeader && !isBelowMinISR}
}

// stalledBatches describes how a Java producer batches the records of a stall. All values are means over
// the records, and are 0 for other clients.
type stalledBatches struct {
	recordGap float64 // seconds between the records of a batch; see recordGapInBatch
	// blockedConnections is the number of connections of an instance that would wait for a response if all of
	// its records stalled in this way.
	blockedConnections float64
	resentConnections  float64 // those of blockedConnections whose retries get no response either
}

func (sm *simulation) stalledBatchesOf(x *streamStall) stalledBatches {
	s := &sm.streams[x.streamIndex]
	b := stalledBatches{recordGap: sm.recordGapInBatch(s, x.partitionNumber, x.From)}
	if b.recordGap > 0 && s.Config.Acks != scenario.AcksNone {
		b.blockedConnections = min(float64(x.requests.brokers), float64(s.PartitionCount())/s.FractionOfProducerRate)
	}
	if x.requests.areResent {
		b.resentConnections = b.blockedConnections
	}
	return b
}

// moveTowards mixes in the batches of other records, which are the given fraction of all.
func (b *stalledBatches) moveTowards(other stalledBatches, fraction float64) {
	b.recordGap += float64(fraction * (other.recordGap - b.recordGap))
	b.blockedConnections += float64(fraction * (other.blockedConnections - b.blockedConnections))
	b.resentConnections += float64(fraction * (other.resentConnections - b.resentConnections))
}

// requestsOn returns how many requests of a stall all instances have in flight. connections is one of the
// counts in stalledBatches.
func (ps *producerState) requestsOn(x *writeStall, connections float64) float64 {
	return x.recordFraction * connections * float64(ps.spec.Config.MaxInFlight) * float64(ps.spec.Instances)
}

// spaceOf returns the buffer space, in records, that some records of a stall occupy. The requests in flight on a
// blocked connection were sent after linger.ms, but each of their batches reserves batch.size (BufferPool.java).
func (ps *producerState) spaceOf(x *writeStall, records float64) float64 {
	if x.batches.blockedConnections == 0 {
		return records
	}
	full := recordsPerFullBatch(ps.spec)
	sent := min(full, 1+ps.spec.Config.Linger.Seconds()/x.batches.recordGap)
	return records + float64(min(records/sent, ps.requestsOn(x, x.batches.blockedConnections))*(full-sent))
}

// spaceAfterExpiry is like spaceOf for a stall whose first records have expired. Retries carry the oldest batches,
// so those expire in flight. They keep their memory until the request ends (Sender.failBatch, KAFKA-19012).
func (ps *producerState) spaceAfterExpiry(x *writeStall, records float64) float64 {
	return records + min(records, float64(ps.requestsOn(x, x.batches.resentConnections)*recordsPerFullBatch(ps.spec)))
}

// fullBuffers returns the periods in which overlapping stalls fill a producer's buffers, in time order.
// Each stall that ends frees its space, so the remaining stalls may fill the buffers again.
func (ps *producerState) fullBuffers(stalls []writeStall, loadEnd sim.Time) (all []fullBuffer) {
	left := slices.DeleteFunc(slices.Clone(stalls), func(x writeStall) bool { return x.kind != waitsInBuffer })
	slices.SortStableFunc(left, func(a, b writeStall) int { return cmp.Compare(a.To, b.To) })
	capacity := ps.bufferCount(earliestStallStart(stalls)) * ps.bufferCapacityRecords()
	offered := 0.0
	for _, x := range left {
		offered += ps.spaceOf(&x, x.recordFraction*ps.offeredRecords(x.From, x.stallsNewRecordsUntil))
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
			lastArrival = max(lastArrival, min(x.stallsNewRecordsUntil, end, loadEnd))
		}
		periods := ps.periodsWithoutSpace(left[i:], drops, lastArrival, capacity)
		if len(periods) == 0 {
			continue
		}
		b := fullBuffer{timespan.Span{From: periods[0].From, To: end}, ps.dropsDuring(periods, lastArrival, end)}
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
func (ps *producerState) periodsWithoutSpace(stalls []writeStall, dropped []timespan.Span, lastArrival sim.Time, capacity float64) []timespan.Span {
	start, timeout := earliestStallStart(stalls), ps.spec.Config.DeliveryTimeout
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
		return firstTimeAbove(at, end, capacity, held), true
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
func (ps *producerState) dropsDuring(periods []timespan.Span, lastArrival, end sim.Time) (drops []timespan.Span) {
	maxBlock, waited := ps.spec.Config.MaxBlock, time.Duration(0)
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
func dropPeriodsOf(all []fullBuffer) (periods []timespan.Span) {
	for i := range all {
		periods = append(periods, all[i].drops...)
	}
	return periods
}

// occupiedSpace returns the buffer space, in records, of the stalled records that arrive in a period and are not
// refused. It may exceed the capacity.
func (ps *producerState) occupiedSpace(stalls []writeStall, refused []timespan.Span, period timespan.Span) (space float64) {
	admitted := timespan.Subtract([]timespan.Span{period}, refused)
	for i := range stalls {
		x, records := &stalls[i], 0.0
		for _, a := range admitted {
			if from, to := max(a.From, x.From), min(a.To, x.stallsNewRecordsUntil); from < to {
				records += float64(x.recordFraction * ps.offeredRecords(from, to))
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
	return producer.RecordsPerFullBatch(p.Client, &p.Config, max(1, p.RecordSize.Mean))
}
