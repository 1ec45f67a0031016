package producers

import (
	"cmp"
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/flow/breakdown"
	"github.com/kafkasim/kafkasim/models/flow/effects"
	"github.com/kafkasim/kafkasim/models/flow/faults"
	"github.com/kafkasim/kafkasim/models/flow/recordstream"
	"github.com/kafkasim/kafkasim/models/flow/rounding"
	"github.com/kafkasim/kafkasim/models/flow/setup"
	"github.com/kafkasim/kafkasim/models/flow/timespan"
	"github.com/kafkasim/kafkasim/models/result/wait"
	"github.com/kafkasim/kafkasim/models/workload"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
	"github.com/kafkasim/kafkasim/sim/stats"
)

// A Buffer stands for the buffers of all instances of one writer, in which records wait for stalled partitions.
// It computes when they are full, and changes nothing outside itself.
type Buffer struct {
	client  *setup.Client
	sources []*recordstream.Stream // the records that a forwarding group rewrites; nil for a producer
	crashes []faults.ProducerCrash
	stalls  WriteStalls
}

// NewBuffer returns the buffer of a producer that offers records at the given rate and never crashes.
func NewBuffer(spec *scenario.Producer, rate *workload.Curve, stalls WriteStalls) *Buffer {
	return &Buffer{client: &setup.Client{Spec: spec, RateCurve: rate}, stalls: stalls}
}

// NewForwardingBuffer returns the buffer of a forwarding group's producers. Its records never expire, because the
// group would read and send them again.
func NewForwardingBuffer(run *setup.Run, log *effects.Log, group int) *Buffer {
	spec := *run.Spec.Groups[group].Writer
	spec.Config.DeliveryTimeout = scenario.Forever
	buf := &Buffer{client: &setup.Client{Spec: &spec}}
	for i := range run.Streams {
		if s := &run.Streams[i]; s.ForwardingGroupIndex == group {
			buf.sources = append(buf.sources, &run.Streams[s.SourceStreamIndex])
			spec.RecordSize.Mean = max(spec.RecordSize.Mean, run.Spec.Producers[s.ProducerIndex].RecordSize.Mean)
		}
	}
	for _, x := range log.ForwardingStallsOf(group) {
		if all := buf.offeredRecords(x.From, x.StallsNewRecordsUntil); all > 0 {
			source := &run.Streams[run.Streams[x.StreamIndex].SourceStreamIndex]
			buf.stalls.Add(&x, source.RecordsBetween(x.From, x.StallsNewRecordsUntil)/all)
		}
	}
	return buf
}

// Buffer returns the producer's buffer. It has no stalls before Stage.Simulate.
func (p *Producer) Buffer() *Buffer {
	buf := &Buffer{client: &p.Client, stalls: p.WriteStalls}
	if p.crashEffects != nil {
		buf.crashes = p.crashEffects.crashes
	}
	return buf
}

// Buffers returns the buffer of each client, with the write stalls that are known so far.
func (st *Stage) Buffers() []*Buffer {
	all := make([]*Buffer, len(st.producers))
	for client, stalls := range st.stallsByClient() {
		all[client] = st.producers[client].Buffer()
		all[client].stalls = stalls
	}
	return all
}

// offeredRecords returns how many records the writer offers between two times.
func (buf *Buffer) offeredRecords(from, to sim.Time) float64 {
	if buf.sources == nil {
		return buf.client.RateCurve.Integral(to) - buf.client.RateCurve.Integral(from)
	}
	sum := 0.0
	for _, s := range buf.sources {
		sum += s.RecordsBetween(from, to)
	}
	return sum
}

// capacity returns how many records all instances can buffer at the given time. Instances that are down with
// their zone do not count, because the others take over their traffic.
func (buf *Buffer) capacity(at sim.Time) float64 {
	withZone := slices.DeleteFunc(slices.Clone(buf.crashes), func(c faults.ProducerCrash) bool { return !c.IsWithZone })
	return faults.RunningInstances(buf.client.Spec, withZone, at) * buf.client.BufferCapacityRecords()
}

// Stalls returns the writer's stalls.
func (buf *Buffer) Stalls() WriteStalls { return buf.stalls }

// overlappingStalls groups the stalls that overlap in time and therefore fill the buffer together.
func (buf *Buffer) overlappingStalls() (groups [][]WriteStall) {
	left := slices.Clone(buf.stalls)
	for len(left) > 0 {
		at := left[0]
		group := []WriteStall{at}
		rest := left[:0]
		for _, x := range left[1:] {
			if x.From < at.To && at.From < x.To {
				group = append(group, x)
			} else {
				rest = append(rest, x)
			}
		}
		groups = append(groups, group)
		left = rest
	}
	return groups
}

// FullPeriods returns all periods in which the buffer is full.
func (buf *Buffer) FullPeriods(loadEnd sim.Time) (all []FullPeriod) {
	for _, stalls := range buf.overlappingStalls() {
		all = append(all, buf.fullPeriodsOf(stalls, loadEnd)...)
	}
	return all
}

// PeriodsWithoutAcks returns the periods in which none of the writer's records are acknowledged, either
// because all partitions stall or because stalled records fill the buffer.
func (buf *Buffer) PeriodsWithoutAcks(loadEnd sim.Time) []timespan.Span {
	var spans []timespan.Span
	for _, full := range buf.FullPeriods(loadEnd) {
		if len(full.drops) > 0 || buf.client.Spec.HasOutbox {
			spans = append(spans, full.Span)
		}
	}
	boundaries := make([]sim.Time, 0, 2*len(buf.stalls))
	for _, x := range buf.stalls {
		boundaries = append(boundaries, x.From, x.To)
	}
	slices.Sort(boundaries)
	boundaries = slices.Compact(boundaries)
	for i := 1; i < len(boundaries); i++ {
		share := 0.0
		for _, x := range buf.stalls {
			if x.From <= boundaries[i-1] && boundaries[i] <= x.To {
				share += x.RecordFraction
			}
		}
		if share >= rounding.AllRecordsFractionThreshold {
			spans = append(spans, timespan.Span{From: boundaries[i-1], To: boundaries[i]})
		}
	}
	return timespan.Union(spans)
}

// A FullPeriod is a period from when stalled records fill a producer's buffers until one of their stalls
// ends. While there is no space, records for healthy partitions cannot be sent either.
type FullPeriod struct {
	timespan.Span
	// drops are the periods in which the producer drops new records, in time order; there may be none. Between
	// them, expired records make room for new ones.
	drops []timespan.Span
}

// MainEventOf returns what keeps the buffer from draining for most of a finite period.
func (buf *Buffer) MainEventOf(period timespan.Span) wait.Event {
	stalls := slices.DeleteFunc(buf.stalls.Causes(), func(x breakdown.Stall) bool { return !x.Overlaps(period) })
	return breakdown.Overlay(stalls, wait.EarlierRequests).MainEvent(period)
}

// requestsOn returns how many requests of a stall all instances have in flight. connections is one of the
// counts in stalledBatches.
func (buf *Buffer) requestsOn(x *WriteStall, connections float64) float64 {
	return x.RecordFraction * connections * float64(buf.client.Spec.Config.MaxInFlight) *
		float64(buf.client.Spec.Instances)
}

// spaceOf returns the buffer space, in records, that some records of a stall occupy. The requests in flight on a
// blocked connection were sent after linger.ms, but each of their batches reserves batch.size (BufferPool.java).
func (buf *Buffer) spaceOf(x *WriteStall, records float64) float64 {
	if x.batches.blockedConnections == 0 {
		return records
	}
	full := setup.RecordsPerFullBatch(buf.client.Spec)
	sent := min(full, 1+buf.client.Spec.Config.Linger.Seconds()/x.batches.recordGap)
	return records + float64(min(records/sent, buf.requestsOn(x, x.batches.blockedConnections))*(full-sent))
}

// spaceAfterExpiry is like spaceOf for a stall whose first records have expired. Retries carry the oldest batches,
// so those expire in flight. They keep their memory until the request ends (Sender.failBatch, KAFKA-19012).
func (buf *Buffer) spaceAfterExpiry(x *WriteStall, records float64) float64 {
	inFlight := float64(buf.requestsOn(x, x.batches.resentConnections) * setup.RecordsPerFullBatch(buf.client.Spec))
	return records + min(records, inFlight)
}

// fullPeriodsOf returns the periods in which overlapping stalls fill a producer's buffers, in time order.
// Each stall that ends frees its space, so the remaining stalls may fill the buffers again.
func (buf *Buffer) fullPeriodsOf(stalls []WriteStall, loadEnd sim.Time) (all []FullPeriod) {
	left := slices.DeleteFunc(slices.Clone(stalls), func(x WriteStall) bool { return x.kind != effects.WaitsInBuffer })
	slices.SortStableFunc(left, func(a, b WriteStall) int { return cmp.Compare(a.To, b.To) })
	capacity := buf.capacity(earliestStallStart(stalls))
	offered := 0.0
	for _, x := range left {
		offered += buf.spaceOf(&x, x.RecordFraction*buf.offeredRecords(x.From, x.StallsNewRecordsUntil))
	}
	if offered <= capacity {
		return nil
	}
	var drops []timespan.Span
	for i := range left {
		if i > 0 && left[i].To == left[i-1].To {
			continue
		}
		end := left[i].To
		lastArrival := sim.Time(0)
		for _, x := range left[i:] {
			lastArrival = max(lastArrival, min(x.StallsNewRecordsUntil, end, loadEnd))
		}
		periods := buf.periodsWithoutSpace(left[i:], drops, lastArrival, capacity)
		if len(periods) == 0 {
			continue
		}
		b := FullPeriod{timespan.Span{From: periods[0].From, To: end}, buf.dropsDuring(periods, lastArrival, end)}
		if len(all) > 0 {
			b.From = max(b.From, all[len(all)-1].To)
		}
		all = append(all, b)
		drops = append(drops, b.drops...)
	}
	return all
}

// maxBufferCycles limits how many periods without space one stall causes. In a longer stall, each period
// stands for several cycles.
const maxBufferCycles = 64

// periodsWithoutSpace returns the periods before lastArrival in which the records of some stalls fill the
// buffers. It leaves out the records that were dropped earlier. Records expire at the pace at which they
// arrived, so the buffers fill anew in each cycle of delivery.timeout.ms.
func (buf *Buffer) periodsWithoutSpace(
	stalls []WriteStall, dropped []timespan.Span, lastArrival sim.Time, capacity float64,
) []timespan.Span {
	start := earliestStallStart(stalls)
	timeout := buf.client.Spec.Config.DeliveryTimeout
	refused := slices.Clone(dropped)
	// fillsAt returns when the records that have not expired at the given time filled the buffers.
	fillsAt := func(end sim.Time) (at sim.Time, isFull bool) {
		oldest := max(start, end.Add(-timeout))
		held := func(at sim.Time) float64 {
			return buf.occupiedSpace(stalls, refused, timespan.Span{From: oldest, To: at})
		}
		at = oldest
		if len(refused) > 0 {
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
			admits := time.Duration(merged) * at.Sub(from)
			length := time.Duration(merged) * timeout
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
func (buf *Buffer) dropsDuring(periods []timespan.Span, lastArrival, end sim.Time) (drops []timespan.Span) {
	maxBlock := buf.client.Spec.Config.MaxBlock
	waited := time.Duration(0)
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
func dropPeriodsOf(all []FullPeriod) (periods []timespan.Span) {
	for i := range all {
		periods = append(periods, all[i].drops...)
	}
	return periods
}

// occupiedSpace returns the buffer space, in records, of the stalled records that arrive in a period and are not
// refused. It may exceed the capacity.
func (buf *Buffer) occupiedSpace(stalls []WriteStall, refused []timespan.Span, period timespan.Span) (space float64) {
	admitted := timespan.Subtract([]timespan.Span{period}, refused)
	for i := range stalls {
		x := &stalls[i]
		records := 0.0
		for _, a := range admitted {
			if from, to := max(a.From, x.From), min(a.To, x.StallsNewRecordsUntil); from < to {
				records += float64(x.RecordFraction * buf.offeredRecords(from, to))
			}
		}
		if x.From >= period.From {
			space += buf.spaceOf(x, records)
		} else {
			space += buf.spaceAfterExpiry(x, records)
		}
	}
	return space
}

// Delay returns how long the records of stalls wait in the buffer. It leaves out the
// records that arrive while the buffer is full. last is the latest possible end of the run.
func (buf *Buffer) Delay(loadEnd, last sim.Time) *stats.Sketch {
	delay := new(stats.Sketch)
	for _, stalls := range buf.overlappingStalls() {
		full := buf.fullPeriodsOf(stalls, loadEnd)
		for _, x := range stalls {
			until := min(x.StallsNewRecordsUntil, loadEnd)
			if len(full) > 0 {
				until = min(until, full[0].From)
			}
			end := min(x.To, last)
			if until > x.From {
				records := x.RecordFraction * buf.offeredRecords(x.From, until)
				addFineUniformDistribution(delay, end.Sub(until), end.Sub(x.From), records)
			}
		}
	}
	return delay
}
