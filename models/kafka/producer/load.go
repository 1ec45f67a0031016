package producer

import (
	"math"

	"github.com/kafkasim/kafkasim/models/workload"
	"github.com/kafkasim/kafkasim/sim"
	"github.com/kafkasim/kafkasim/sim/unit"
)

// Most records of a busy application only make an open batch larger. A run is a sequence of such records. The
// producer works out how long the next run can be (load_runs.go), and acts when the record after it arrives. That
// record takes the same path as one of SendRecord. If the batch is sent earlier, the producer first draws how much
// of the run has arrived. The cost therefore follows the number of batches.
//
// Records that wait for the buffer are not stored. They stay in their streams until they are admitted or dropped.
// Unlike in SendRecord, a record that is smaller than a dropped one does not get the last bytes of a full buffer.

// A Load is the records of an application that sends without waiting for acknowledgements.
type Load struct {
	Records workload.StreamOptions
	// HasKeys gives each partition a stream of its own, which requires Poisson arrivals.
	HasKeys bool
	// LargeRecordSize is a size that few records exceed. It is the margin at the end of a compressed batch.
	LargeRecordSize unit.Bytes
}

// load is the state of a Load.
type load struct {
	Load
	streams []stream
	// dueAt holds, for each stream, the arrival time at which it next needs attention. next is the
	// index of the earliest.
	dueAt []sim.Time
	next  int
	// blockedAt is the arrival time of the first record that found no room, or Never. Later records of all streams
	// wait behind that record.
	blockedAt   sim.Time
	dropOutcome DeliveryOutcome // of the records that blocked streams drop
}

// A stream holds the records of one partition, or all records if they have no key.
type stream struct {
	records   workload.RecordStream
	index     int
	fraction  float64 // of the application's records
	isBlocked bool    // its records find no room, or the process is down

	taken  streamPosition // the records that were appended or dropped
	quota  int64          // number of the last record that is sure to fit into the buffer; see divideBuffer
	runEnd int64          // number of the last record of the current run
	nextAt sim.Time       // arrival time of the first record that is not taken, or 0 until nextArrival has drawn it
	// the records that fitted into the latest batch for which they were drawn; see lastRecordWithin
	horizon streamPosition
	// hasDeadline reports whether the run ends at dueAt because of a timer, and not because of a record.
	hasDeadline bool

	batch      BatchID     // the batch of the latest record, or NoBatch after endRun
	unreported RecordRange // the records of that batch for which RangeCreated is still to come
}

// A streamPosition is the number and the total size of the first records of a stream.
type streamPosition struct {
	count int64
	size  unit.Bytes
}

// SetLoad makes the producer draw its own records. It must precede Start, and be followed by SetLoadShare. After each
// input the caller must then arrange a call of OnArrival at NextArrivalAt, and must never call SendRecord.
func (p *Producer) SetLoad(source Load) {
	count := 1
	if source.HasKeys {
		count = len(p.acc.partitions)
	}
	p.load = &load{Load: source, streams: make([]stream, count), dueAt: make([]sim.Time, count), blockedAt: sim.Never}
	for i := range count {
		p.load.streams[i] = stream{records: workload.NewRecordStream(source.Records), index: i, batch: NoBatch}
		p.load.dueAt[i] = sim.Never
	}
}

// SetLoadShare sets the fraction of the load's curve that the application sends from now on. fractions divides the
// records among the first partitions. For records without a key, it has the single entry 1.
func (p *Producer) SetLoadShare(now sim.Time, share float64, fractions []float64) {
	for i, fraction := range fractions {
		s := &p.load.streams[i]
		s.fraction = fraction
		s.nextAt = 0
		s.records.SetShare(now, share*fraction)
		p.appendArrived(s, p.admittedUntil(now))
		p.planRun(now, s)
	}
}

// NextArrivalAt returns when OnArrival is due, or Never.
func (p *Producer) NextArrivalAt() sim.Time {
	at := p.load.dueAt[p.load.next]
	if p.load.isBlocked() {
		return at.Add(p.config.MaxBlock)
	}
	return at
}

// OnArrival handles the record that ends a run.
func (p *Producer) OnArrival(now sim.Time, out []Effect) []Effect {
	if p.crashed {
		return out
	}
	p.acc.recycleBatches()
	return p.runDueActions(now, out)
}

func (l *load) isBlocked() bool { return l != nil && l.blockedAt != sim.Never }

func (l *load) setDue(s *stream, at sim.Time) {
	earliest := l.dueAt[l.next]
	l.dueAt[s.index] = at
	switch {
	case at <= earliest:
		l.next = s.index
	case s.index == l.next:
		for i, due := range l.dueAt {
			if due < at {
				l.next = i
				at = due
			}
		}
	}
}

// admittedUntil returns the arrival time up to which records have stopped waiting for the buffer.
func (p *Producer) admittedUntil(now sim.Time) sim.Time {
	if !p.load.isBlocked() || p.crashed {
		return now
	}
	return max(p.load.blockedAt, p.expiredUntil(now))
}

// expiredUntil returns the arrival time up to which the records of a blocked stream have been dropped.
func (p *Producer) expiredUntil(now sim.Time) sim.Time {
	if p.crashed {
		return now
	}
	return max(0, now-sim.Time(p.config.MaxBlock))
}

// admitArrivals submits the records that end runs, in the order of their arrival, until one has to wait.
func (p *Producer) admitArrivals(now sim.Time, out []Effect) []Effect {
	l := p.load
	if l == nil {
		return out
	}
	if p.acc.mayAdmitRecords {
		out = p.unblockStreams(now, out)
	}
	for p.NextArrivalAt() <= now {
		s := &l.streams[l.next]
		at := l.dueAt[l.next]
		if s.hasDeadline {
			p.appendArrived(s, at)
		} else {
			p.appendRun(s, s.runEnd, at)
			out = p.submitNext(now, s, at, out)
		}
		p.planRun(now, s)
	}
	if !l.isBlocked() {
		p.acc.isBufferExhausted = false
	} else if p.config.MaxBlock > 0 && p.metadata.hasReceivedMetadata {
		p.acc.markBufferExhausted(now)
	}
	return out
}

// submitNext submits the next record of a stream, which arrived at the given time.
func (p *Producer) submitNext(now sim.Time, s *stream, at sim.Time, out []Effect) []Effect {
	next := streamPosition{s.taken.count + 1, s.records.TotalSize(s.taken.count + 1)}
	r := Record{ID: NoRecord, Partition: AnyPartition, Size: next.size - s.taken.size}
	arrival := RecordRange{1, at, at}
	if p.load.HasKeys {
		r.Partition = int32(s.index)
	}
	if reason := p.rejectionReason(r); reason != 0 {
		s.advanceTo(next.count)
		return reportRange(NoBatch, reason, arrival, out)
	}
	exceedsQuota := next.count > s.quota
	if exceedsQuota {
		p.interruptRuns(at)
	}
	batch := NoBatch
	if p.canAppend() {
		batch, _ = p.steps.appendRecord(p, now, r)
	}
	if batch == NoBatch {
		p.blockStream(now, s, at)
		return out
	}
	if batch != s.batch {
		out = s.report(out)
		s.batch = batch
	}
	if p.acc.batches[batch].RecordCount == 1 {
		out = append(out, Effect{Kind: BatchOpened, Batch: batch})
	}
	s.unreported.add(arrival)
	s.advanceTo(next.count)
	if exceedsQuota {
		p.divideBuffer(now, s, at)
	}
	return out
}

// advanceTo marks the first count records as taken, and ends the run.
func (s *stream) advanceTo(count int64) {
	s.taken = streamPosition{count, s.records.TotalSize(count)}
	s.runEnd = count
	s.nextAt = 0
	s.records.ForgetBefore(count)
}

// nextArrival returns when the first record that is not taken arrives, or Never.
func (s *stream) nextArrival() sim.Time {
	if s.nextAt == 0 {
		s.nextAt = s.records.ArrivalTime(s.taken.count + 1)
	}
	return s.nextAt
}

// report emits the records that the stream has added to its batch.
func (s *stream) report(out []Effect) []Effect {
	out = reportRange(s.batch, 0, s.unreported, out)
	s.unreported = RecordRange{}
	return out
}

// reportRange emits a range in parts whose counts fit into an int32. More records than that can wait for a full buffer.
func reportRange(batch BatchID, outcome DeliveryOutcome, r RecordRange, out []Effect) []Effect {
	if r.Count == 0 {
		return out
	}
	if r.Count > math.MaxInt32 {
		half := r.Count / 2
		middle := r.FirstAt + (r.LastAt-r.FirstAt)/2
		out = reportRange(batch, outcome, RecordRange{half, r.FirstAt, middle}, out)
		return reportRange(batch, outcome, RecordRange{r.Count - half, middle, r.LastAt}, out)
	}
	return append(out, Effect{Kind: RangeCreated, Batch: batch, Outcome: outcome, Records: r})
}

// blockStream notes that a stream's record, which arrived at the given time, found no room. Its later records would
// find none either. Unless memory is reserved per batch, neither would those of other streams.
func (p *Producer) blockStream(now sim.Time, s *stream, at sim.Time) {
	l := p.load
	l.blockedAt = min(l.blockedAt, at)
	l.dropOutcome = p.maxBlockTimeoutOutcome()
	s.isBlocked = true
	switch {
	case !p.rules.AllocatesBatches:
		l.blockAllStreams()
	case at <= p.expiredUntil(now) && int64(p.acc.memoryUsed+p.config.BatchSize) > p.config.BufferMemory:
		// Records are being dropped, so every stream that needs a new batch would soon take an event to become blocked.
		for i := range l.streams {
			if other := &l.streams[i]; !other.isBlocked && !p.acc.nonEmptyPartitions.has(int32(i)) {
				other.isBlocked = true
				l.dueAt[i] = sim.Never
			}
		}
	}
}

func (l *load) blockAllStreams() {
	for i := range l.streams {
		l.streams[i].isBlocked = true
		l.dueAt[i] = sim.Never
	}
}

// unblockStreams lets the blocked streams try again, except for their records that were dropped in the meantime.
func (p *Producer) unblockStreams(now sim.Time, out []Effect) []Effect {
	if !p.load.isBlocked() {
		return out
	}
	out = p.ReportDroppedRecords(now, out)
	p.load.blockedAt = sim.Never
	for i := range p.load.streams {
		if s := &p.load.streams[i]; s.isBlocked {
			s.isBlocked = false
			p.awaitNextRecord(s)
		}
	}
	return out
}

// ReportDroppedRecords emits the records of the load that have waited for max.block.ms, or have arrived while the
// process is down. Without this call, they are reported when the buffer has room again or the process restarts.
func (p *Producer) ReportDroppedRecords(now sim.Time, out []Effect) []Effect {
	if !p.load.isBlocked() || p.expiredUntil(now) < p.load.blockedAt {
		return out
	}
	return p.discardBlockedRecords(p.expiredUntil(now), out)
}

// discardBlockedRecords takes the records that have arrived until the given time out of the blocked streams.
func (p *Producer) discardBlockedRecords(until sim.Time, out []Effect) []Effect {
	var discarded RecordRange
	for i := range p.load.streams {
		s := &p.load.streams[i]
		if !s.isBlocked || s.nextArrival() > until {
			continue
		}
		if last := s.records.CountBy(until); last > s.taken.count {
			discarded.add(RecordRange{last - s.taken.count, s.nextArrival(), min(until, s.records.ArrivalTime(last))})
			s.advanceTo(last)
			out = s.report(out) // The records of a range have no gap between them.
		}
	}
	return reportRange(NoBatch, p.load.dropOutcome, discarded, out)
}

// EndLoad reports all records of the load that have arrived by now. No input may follow.
func (p *Producer) EndLoad(now sim.Time, out []Effect) []Effect { return p.abandonLoad(now, 0, out) }

// abandonLoad reports all records that have arrived, those that are waiting with the given outcome,
// and blocks all streams.
func (p *Producer) abandonLoad(now sim.Time, outcome DeliveryOutcome, out []Effect) []Effect {
	l := p.load
	if l == nil {
		return out
	}
	out = p.ReportDroppedRecords(now, out)
	wasBlocked := l.isBlocked()
	for i := range l.streams {
		out = p.endRun(now, l.streams[i].batch, out)
	}
	l.blockedAt = min(l.blockedAt, now)
	l.dropOutcome = outcome
	l.blockAllStreams()
	if wasBlocked {
		out = p.discardBlockedRecords(now, out)
	}
	return out
}

// UnreportedRecordCount returns how many records of the load have arrived by now without being part of a RangeCreated
// effect yet. It may draw random numbers.
func (p *Producer) UnreportedRecordCount(now sim.Time) (count int64) {
	for i := range p.load.streams {
		s := &p.load.streams[i]
		count += s.unreported.Count + max(0, s.records.CountBy(now)-s.taken.count)
	}
	return count
}

// EstimateBufferUsage is like BufferUsage and WaitingRecordCount, but includes the records of a load that are expected
// to be in runs or waiting. It draws no random numbers.
func (p *Producer) EstimateBufferUsage(now sim.Time) (records, waiting int, memory unit.Bytes) {
	records, memory = p.BufferUsage()
	if p.load == nil {
		return records, p.WaitingRecordCount(), memory
	}
	inRuns := 0.0
	blocked := 0.0
	admittedUntil := p.admittedUntil(now)
	for i := range p.load.streams {
		s := &p.load.streams[i]
		admitted := s.records.ExpectedCountBy(admittedUntil)
		blocked += s.records.ExpectedCountBy(now) - admitted
		inRuns += max(0, min(float64(s.runEnd-s.taken.count), admitted-s.records.ExpectedCountBy(s.unreported.LastAt)))
	}
	if !p.rules.AllocatesBatches {
		memory += unit.Bytes(inRuns * p.load.Records.Sizes.Mean())
	}
	return records + int(inRuns), int(blocked), memory
}

// HasWaitingRecords reports whether records are waiting for buffer memory or metadata.
func (p *Producer) HasWaitingRecords(now sim.Time) bool {
	if l := p.load; l.isBlocked() {
		return p.expiredUntil(now) < min(now, l.Records.Start+l.Records.Curve.End())
	}
	return p.waitingRecords.length > 0
}
