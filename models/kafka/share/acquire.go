package share

import (
	"math"
	"slices"

	"github.com/kafkasim/kafkasim/models/kafka"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
)

// A Log provides the boundaries of a partition's record batches.
type Log interface {
	// BatchEnd returns the offset after the batch that contains the given offset.
	BatchEnd(offset kafka.Offset) kafka.Offset
}

// A Fetch is a member's request for the records of one partition.
type Fetch struct {
	At          sim.Time
	Member      Member
	MaxRecords  int
	ReadableEnd kafka.Offset // the high watermark, or the last stable offset with read_committed
}

// NextOffset returns the offset of the next record to deliver. ok is false if the window is full
// and has no available record (nextFetchOffset, canAcquireRecords).
func (p *Partition) NextOffset() (offset kafka.Offset, ok bool) {
	if p.availableCount > 0 {
		return p.start +
			kafka.Offset(slices.IndexFunc(p.window, func(r record) bool { return r.state == available })), true
	}
	return p.endOffset(), len(p.window) < p.config.MaxRecordLocks
}

// Acquire locks records for a member, oldest first, and returns their offsets in buffer's memory
// (acquire). Both MaxRecords and the window are rounded up to whole batches, but with
// share.acquire.mode=record_limit the surplus stays available.
func (p *Partition) Acquire(f Fetch, log Log, buffer []kafka.Offset) []kafka.Offset {
	out := buffer[:0]
	room := p.config.MaxRecordLocks - len(p.window)
	if room > 0 { // A full window still delivers its available records (lastOffsetAndMaxRecordsToAcquire).
		f.MaxRecords = min(f.MaxRecords, room)
	}
	readable := min(len(p.window), int(f.ReadableEnd-p.start))
	for to := 0; to < readable && p.availableCount > 0 && len(out) < f.MaxRecords; {
		from := to
		for to++; to < readable && !p.window[to].startsBatch; {
			to++
		}
		isThrottled := slices.ContainsFunc(p.window[from:to], func(r record) bool {
			return r.state == available && int(r.deliveries) >= throttleThreshold(p.config)
		})
		if !isThrottled || len(out) == 0 {
			out = p.acquireFromBatch(f, from, to, out)
		}
		if isThrottled { // Records that failed repeatedly are not delivered together with other batches.
			return out
		}
	}
	if room <= 0 || len(out) >= f.MaxRecords || p.endOffset() >= f.ReadableEnd {
		return out
	}
	from := len(p.window)
	end := f.ReadableEnd
	if wanted := p.endOffset() + kafka.Offset(f.MaxRecords-len(out)); wanted < end {
		end = min(end, log.BatchEnd(wanted-1))
	}
	p.appendBatch(int(end - p.endOffset()))
	return p.acquireFromBatch(f, from, len(p.window), out)
}

func (p *Partition) appendBatch(count int) {
	from := len(p.window)
	if from+count > cap(p.window) {
		p.memory = append(slices.Grow(p.memory[:0], 2*(from+count)), p.window...)
		p.window = p.memory
	}
	p.window = p.window[:from+count]
	clear(p.window[from:])
	p.window[from].startsBatch = true
	p.availableCount += count
}

// throttleThreshold returns the number of deliveries after which a batch is delivered in parts
// (throttleRecordsDeliveryLimit).
func throttleThreshold(c *scenario.ShareConfig) int { return max(2, (c.DeliveryLimit+1)/2) }

// acquireFromBatch acquires the available records of window[from:to]. Each delivery beyond the
// throttle threshold halves their number, and a record's last delivery includes no other record, so
// that a poison record is archived alone (acquireSubsetBatchRecords).
func (p *Partition) acquireFromBatch(f Fetch, from, to int, out []kafka.Offset) []kafka.Offset {
	before := len(out)
	limit := to - from
	threshold := throttleThreshold(p.config)
	if p.config.RecordLimit {
		limit = f.MaxRecords - before
	}
	expiresAt := f.At.Add(p.config.LockDuration)
	for i := from; i < to && len(out)-before < limit; i++ {
		r := &p.window[i]
		if r.state != available {
			continue
		}
		if n := int(r.deliveries); n >= threshold {
			limit = min(limit, max(1, (to-from)>>(n-threshold+1)))
			if n == p.config.DeliveryLimit-1 {
				limit = 1
			}
			if len(out)-before >= limit {
				break
			}
		}
		r.state = acquired
		r.holder = f.Member
		r.lockExpiresAt = expiresAt
		r.deliveries++
		p.availableCount--
		out = append(out, p.start+kafka.Offset(i))
	}
	return out
}

// ExpectedDeliveries returns how often a record is delivered on average if a consumer acquires
// several fetches of fetchRecords at once and processes them in turn. A fetch that ends after the
// lock duration is delivered again, in the parts that Acquire uses.
func ExpectedDeliveries(c *scenario.ShareConfig, fetchRecords, secondsPerRecord, fetches float64) (deliveries float64) {
	undelivered := 1.0
	for n := 0; n < c.DeliveryLimit && undelivered > 0; n++ {
		if n >= throttleThreshold(c) {
			fetchRecords = max(1, fetchRecords/2)
		}
		deliveries += undelivered
		undelivered *= 1 - min(1, math.Floor(c.LockDuration.Seconds()/(fetchRecords*secondsPerRecord))/fetches)
	}
	return deliveries
}
