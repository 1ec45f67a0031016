package producer

import (
	"math"

	"github.com/kafkasim/kafkasim/models/kafka"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
	"github.com/kafkasim/kafkasim/sim/unit"
)

// A runLimit bounds the records that a batch can take without any other effect: the batch does not fill, and the
// sticky partition does not change. It may be too low, which only costs time.
type runLimit struct {
	count int64
	size  unit.Bytes
	until sim.Time // records that arrive at or after this time are excluded
}

// unlimited stands for a number of records or bytes that no run reaches. Sums of it cannot overflow.
const unlimited = 1 << 52

// runLimitJava mirrors appendRecordToBufferJava and updateStickyPartition.
func (p *Producer) runLimitJava(b *Batch) runLimit {
	free := b.reservedMemory - p.acc.estimateBatchSize(b.uncompressedBytes) - 1
	untilSwitch := unit.Bytes(unlimited)
	if !p.load.HasKeys {
		untilSwitch = 2*p.config.BatchSize - p.stickyPartition.producedBytes - 1
	}
	if p.config.CompressionRatio == 1 {
		return runLimit{unlimited, min(free, untilSwitch), sim.Never}
	}
	// A record must fit with its full size, but then counts with its compressed size, which is rounded.
	ratio := EstimatedCompressedSize(p.config, 1)
	fitting := max(float64(free-1)/max(1, ratio), float64(free-1-p.load.LargeRecordSize)/ratio)
	return runLimit{unlimited, unit.Bytes(min(fitting, float64(untilSwitch-1)/ratio)), sim.Never}
}

// runLimitKgo mirrors appendRecordToBufferKgo and stickyPartitionKgo.
func (p *Producer) runLimitKgo(b *Batch) runLimit {
	size := p.config.BatchSize - kgoBatchOverhead - b.uncompressedBytes
	if !p.load.HasKeys {
		size = min(size, KgoBytesPerStickyPartition-p.stickyPartition.producedBytes-1)
	}
	return runLimit{unlimited, size, sim.Never}
}

// runLimitLibrdkafka mirrors appendRecordLibrdkafka and stickyPartitionLibrdkafka.
func (p *Producer) runLimitLibrdkafka(b *Batch) runLimit {
	until := b.CreatedAt.Add(maxBatchSpanLibrdkafka(p.config))
	if !p.load.HasKeys {
		until = min(until, p.stickyPartition.expiresAt)
	}
	return runLimit{
		int64(p.config.Librdkafka.BatchRecords) - int64(b.RecordCount) - 1,
		p.config.BatchSize - kgoBatchOverhead - b.uncompressedBytes,
		until,
	}
}

// runLimitOf returns the limit of a stream's next run.
func (p *Producer) runLimitOf(now sim.Time, s *stream) runLimit {
	if s.batch == NoBatch || p.acc.batches[s.batch].flags&batchClosed != 0 {
		return runLimit{}
	}
	b := &p.acc.batches[s.batch]
	limit := p.steps.runLimit(p, b)
	limit.count = min(limit.count, s.quota-s.taken.count)
	if p.load.HasKeys {
		return limit
	}
	if p.stickyPartition.partition != b.Partition ||
		p.newPartitionPicker(now).shouldLeaveStickyPartitionEarly(b.Partition) {
		return runLimit{}
	}
	if leader := p.LeaderOf(b.Partition); p.partitioner != scenario.DefaultPartitioner && leader != kafka.NoBroker {
		if left := unresponsiveThreshold - p.connections.oldestRequestAge(now, leader); left >= 0 {
			limit.until = min(limit.until, now.Add(left))
		}
	}
	return limit
}

// planRun starts the next run of a stream that has none.
func (p *Producer) planRun(now sim.Time, s *stream) {
	limit := p.runLimitOf(now, s)
	if s.isBlocked || limit.count <= 0 || limit.size <= 0 || limit.until <= now {
		p.awaitNextRecord(s)
		return
	}
	s.runEnd = min(s.taken.count+limit.count, s.lastRecordWithin(limit.size))
	at := s.records.ArrivalTime(s.runEnd + 1)
	s.hasDeadline = limit.until < at
	p.load.setDue(s, min(at, limit.until))
}

// lastRecordWithin returns the number of a record up to which a run has at most the given size. Most batches are
// sent long before they are full, so the record that was drawn for an earlier batch serves until it is half as far.
func (s *stream) lastRecordWithin(size unit.Bytes) int64 {
	if ahead := s.horizon.size - s.taken.size; ahead > size || ahead <= size/2 {
		count := s.records.CountWithin(s.taken.size + size)
		s.horizon = streamPosition{count, s.records.TotalSize(count)}
	}
	return s.horizon.count
}

// awaitNextRecord makes a stream that has no run submit its next record when that arrives.
func (p *Producer) awaitNextRecord(s *stream) {
	at := sim.Never
	if !s.isBlocked {
		at = s.nextArrival()
	}
	s.hasDeadline = false
	p.load.setDue(s, at)
}

// appendArrived appends the part of a stream's run that has arrived by the given time, and ends the run.
func (p *Producer) appendArrived(s *stream, until sim.Time) {
	if s.runEnd > s.taken.count {
		p.appendRun(s, min(s.runEnd, s.records.CountBy(until)), until)
	}
}

// appendRun appends a stream's records up to number last, which have arrived by the given time, and ends the run.
func (p *Producer) appendRun(s *stream, last int64, until sim.Time) {
	before := s.taken
	if last <= before.count {
		s.runEnd = before.count
		return
	}
	lastAt := min(until, s.records.ArrivalTime(last))
	firstAt := lastAt
	if s.unreported.Count == 0 {
		firstAt = min(lastAt, s.nextArrival())
	}
	s.unreported.add(RecordRange{last - before.count, firstAt, lastAt})
	s.advanceTo(last)
	b := &p.acc.batches[s.batch]
	size := s.taken.size - before.size
	estimate := p.acc.estimateBatchSize(b.uncompressedBytes)
	p.acc.growBatch(b, last-before.count, size)
	if p.rules.AllocatesBatches {
		p.stickyPartition.producedBytes += p.acc.estimateBatchSize(b.uncompressedBytes) - estimate
		return
	}
	p.stickyPartition.producedBytes += size
	p.acc.memoryUsed += size
	b.reservedMemory += size
}

// endRun brings a batch up to date and reports its records. It must be called before a queued batch is sent or fails.
func (p *Producer) endRun(now sim.Time, id BatchID, out []Effect) []Effect {
	if p.load == nil || id == NoBatch {
		return out
	}
	s := &p.load.streams[0]
	if p.load.HasKeys {
		s = &p.load.streams[p.acc.batches[id].Partition]
	}
	if s.batch == id {
		p.appendArrived(s, p.admittedUntil(now))
		out = s.report(out)
		s.batch = NoBatch
		p.awaitNextRecord(s)
	}
	return out
}

// reviewStickyRun plans the run of records without a key again if the latest input may have changed the
// partitioner's choice.
func (p *Producer) reviewStickyRun(now sim.Time) {
	if p.load == nil || p.load.HasKeys || p.load.streams[0].batch == NoBatch {
		return
	}
	s := &p.load.streams[0]
	if p.partitioner != scenario.DefaultPartitioner ||
		!p.newPartitionPicker(now).isWritable(p.acc.batches[s.batch].Partition) {
		p.appendArrived(s, p.admittedUntil(now))
		p.planRun(now, s)
	}
}

// interruptRuns ends all runs at the given arrival time, so that the buffer's counts are exact.
func (p *Producer) interruptRuns(until sim.Time) {
	for i := range p.load.streams {
		if s := &p.load.streams[i]; s.runEnd > s.taken.count {
			p.appendArrived(s, until)
			p.awaitNextRecord(s)
		}
	}
}

// minQuota is the mean number of records per stream below which quotas take more draws than they save.
const minQuota = 2

// divideBuffer gives each stream a part of the free buffer as its quota, so that the streams can
// fill their runs without regard to each other. It follows interruptRuns and the record of stream
// latest that arrived at the given time.
//
// The quotas are the records that arrive until a common time, so they all run out together. That time is chosen so that
// the records are expected to leave two standard deviations of the buffer free.
func (p *Producer) divideBuffer(now sim.Time, latest *stream, at sim.Time) {
	l := p.load
	if p.rules.AllocatesBatches { // A run uses the memory of its batch.
		latest.quota = unlimited
		return
	}
	free := streamPosition{
		p.config.BufferRecords - p.acc.recordCount, unit.Bytes(p.config.BufferMemory) - p.acc.memoryUsed,
	}
	room := min(float64(free.count), float64(free.size)/l.Records.Sizes.Mean())
	room -= float64(2 * math.Sqrt(room*(1+l.Records.Sizes.RelativeVariance())))
	for ; room >= float64(minQuota*len(l.streams)); room /= 2 {
		until := latest.records.TimeOfExpectedCount(latest.records.ExpectedCountBy(at) + float64(room*latest.fraction))
		if total := l.setQuotas(until); total.count <= free.count && total.size <= free.size {
			for i := range l.streams {
				p.planRun(now, &l.streams[i])
			}
			return
		}
	}
	for i := range l.streams {
		l.streams[i].quota = l.streams[i].taken.count
	}
}

// setQuotas lets each stream take the records that arrive until the given time, and returns their total.
func (l *load) setQuotas(until sim.Time) (total streamPosition) {
	for i := range l.streams {
		s := &l.streams[i]
		s.quota = max(s.taken.count, s.records.CountBy(until))
		total.count += s.quota - s.taken.count
		total.size += s.records.TotalSize(s.quota) - s.taken.size
	}
	return total
}
