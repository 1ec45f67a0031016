// Package share implements the state that a partition leader keeps for a share group (KIP-932):
// acquisition locks, delivery counts and the in-flight window. Names in parentheses are methods of
// SharePartition.java in Kafka 4.3, and docs/kafka.md lists the rules. Package groups implements
// membership and assignment.
package share

import (
	"github.com/kafkasim/kafkasim/models/kafka"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
)

// A Member identifies a consumer of the group.
type Member int32

type recordState uint8

const (
	available     recordState = iota
	acquired                  // a member holds the record's lock
	acknowledging             // the member's acknowledgement is being written to __share_group_state
	finished                  // the record is acknowledged or archived, and is never delivered again
)

type record struct {
	lockExpiresAt sim.Time
	holder        Member
	state         recordState
	deliveries    uint8
	startsBatch   bool // first record of an InFlightBatch, the records that were first acquired together
	isSettled     bool // the record is finished, or an application has processed it
}

// A Partition is the state of one partition for one share group. The caller must call ExpireLocks
// no later than the lock duration after each Acquire, and CompleteWrite after each successful
// Acknowledge unless it calls Reload first.
type Partition struct {
	config *scenario.ShareConfig
	start  kafka.Offset // share-partition start offset: all earlier records are finished
	window []record     // the in-flight records, from start to the newest that was ever acquired
	memory []record     // the array that holds window, which is reused whenever window becomes empty

	availableCount, finishedCount, settledCount int // counts within window
	firstUnsettled                              kafka.Offset
	lostLockCount                               int
}

// NewPartition returns the state of a group that starts at offset 0.
func NewPartition(config *scenario.ShareConfig) Partition { return Partition{config: config} }

// StartOffset returns the offset of the oldest unfinished record.
func (p *Partition) StartOffset() kafka.Offset { return p.start }

// FinishedCount returns the number of acknowledged or archived records. The lag that Kafka reports
// is the log's end offset minus this count (GroupCoordinatorService.describeShareGroupOffsets).
func (p *Partition) FinishedCount() int64 { return int64(p.start) + int64(p.finishedCount) }

// LostLockCount returns how many locks have ended without an acknowledgement.
func (p *Partition) LostLockCount() int { return p.lostLockCount }

func (p *Partition) endOffset() kafka.Offset { return p.start + kafka.Offset(len(p.window)) }

// recordAt returns nil for an offset outside the window.
func (p *Partition) recordAt(offset kafka.Offset) *record {
	if offset < p.start || offset >= p.endOffset() {
		return nil
	}
	return &p.window[offset-p.start]
}

// HolderOf returns the member that holds the lock of a record, and whether there is one.
func (p *Partition) HolderOf(offset kafka.Offset) (Member, bool) {
	if r := p.recordAt(offset); r != nil && r.state == acquired {
		return r.holder, true
	}
	return 0, false
}

// An Acknowledgement is a member's decision on one record. Accepting and rejecting differ only for
// the application: both finish the record.
type Acknowledgement struct {
	Offset    kafka.Offset
	IsRelease bool
}

// Acknowledge begins to apply a member's acknowledgements. If the member no longer holds one of the
// records, it applies none and returns false (acknowledge, INVALID_RECORD_STATE). Offsets before
// the start offset are ignored.
func (p *Partition) Acknowledge(m Member, acks []Acknowledgement) bool {
	for _, a := range acks {
		if r := p.recordAt(a.Offset); a.Offset >= p.start && (r == nil || r.state != acquired || r.holder != m) {
			return false
		}
	}
	for _, a := range acks {
		if r := p.recordAt(a.Offset); r != nil {
			r.state = acknowledging
		}
	}
	return true
}

// CompleteWrite applies acknowledgements that the share coordinator has stored. If it failed to
// store them, the records stay acquired until their locks expire (rollbackOrProcessStateUpdates).
func (p *Partition) CompleteWrite(acks []Acknowledgement, isStored bool) {
	for _, a := range acks {
		switch r := p.recordAt(a.Offset); {
		case r == nil || r.state != acknowledging:
		case !isStored:
			r.state = acquired
		case a.IsRelease:
			p.release(r)
		default:
			p.finish(r)
		}
	}
	p.advanceStart()
}

// ExpireLocks releases the records whose locks have expired, and returns when the next lock
// expires, or sim.Never (releaseAcquisitionLockOnTimeout).
func (p *Partition) ExpireLocks(now sim.Time) sim.Time {
	next := sim.Never
	for i := range p.window {
		switch r := &p.window[i]; {
		case r.state != acquired:
		case r.lockExpiresAt <= now:
			p.loseLock(r)
		default:
			next = min(next, r.lockExpiresAt)
		}
	}
	p.advanceStart()
	return next
}

// ReleaseMember releases the records of a member whose session or connection has closed. Their
// delivery still counts (releaseAcquiredRecords).
func (p *Partition) ReleaseMember(m Member) {
	for i := range p.window {
		if r := &p.window[i]; r.state == acquired && r.holder == m {
			p.loseLock(r)
		}
	}
	p.advanceStart()
}

// Reload gives the partition the state that a new leader reads from __share_group_state
// (maybeInitialize). Acquisitions are not stored, so their locks and their deliveries are forgotten.
func (p *Partition) Reload() {
	for i := range p.window {
		if r := &p.window[i]; r.state == acquired || r.state == acknowledging {
			r.deliveries--
			p.loseLock(r)
		}
	}
}

// Archive finishes a record that must not be delivered, such as one of an aborted transaction.
func (p *Partition) Archive(offset kafka.Offset) {
	if r := p.recordAt(offset); r != nil {
		p.finish(r)
		p.advanceStart()
	}
}

// ArchiveBefore finishes the records that retention has deleted (updateCacheAndOffsets).
func (p *Partition) ArchiveBefore(logStart kafka.Offset) {
	for p.start < logStart && len(p.window) > 0 {
		p.Archive(p.start)
	}
	p.start = max(p.start, logStart)
}

func (p *Partition) loseLock(r *record) {
	p.lostLockCount++
	p.release(r)
}

// release makes a record available, or archives it after its last delivery (InFlightState.tryUpdateState).
func (p *Partition) release(r *record) {
	if int(r.deliveries) >= p.config.DeliveryLimit {
		p.finish(r)
		return
	}
	r.state = available
	p.availableCount++
}

func (p *Partition) finish(r *record) {
	if r.state == available {
		p.availableCount--
	}
	if r.state != finished {
		p.finishedCount++
	}
	r.state = finished
	p.settle(r)
}

func (p *Partition) settle(r *record) {
	if !r.isSettled {
		r.isSettled = true
		p.settledCount++
	}
}

// advanceStart moves the start offset past the finished records (maybeUpdateCachedStateAndOffsets).
func (p *Partition) advanceStart() {
	n := 0
	for n < len(p.window) && p.window[n].state == finished {
		n++
	}
	p.start += kafka.Offset(n)
	p.finishedCount -= n
	p.settledCount -= n
	p.window = p.window[n:]
	if len(p.window) == 0 {
		p.window = p.memory[:0]
	}
}

// MarkProcessed notes that an application has processed a record. A broker does not have this
// information, so it affects only Progress.
func (p *Partition) MarkProcessed(offset kafka.Offset) {
	if r := p.recordAt(offset); r != nil {
		p.settle(r)
	}
}

// Progress returns the offset of the oldest record that is neither processed nor finished, and the
// number of later records that are.
func (p *Partition) Progress() (oldest kafka.Offset, laterCount int64) {
	p.firstUnsettled = max(p.firstUnsettled, p.start)
	for p.firstUnsettled < p.endOffset() && p.window[p.firstUnsettled-p.start].isSettled {
		p.firstUnsettled++
	}
	return p.firstUnsettled, int64(p.settledCount) - int64(p.firstUnsettled-p.start)
}
