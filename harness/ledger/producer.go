package ledger

import (
	"errors"
	"fmt"
	"slices"

	"github.com/kafkasim/kafkasim/harness/journal"
	"github.com/kafkasim/kafkasim/models/result/tally"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/stats"
)

// A sendStatus is the outcome of a record from its producer's point of view.
type sendStatus uint8

const (
	sendPending sendStatus = iota // still queued in the application or in the Kafka client
	sendAcked                     // reported as sent; with acks=0, written to the network
	sendFailed                    // the client reported an error
	sendDropped                   // dropped because the client's buffer was full
	sendCrashed                   // the producer crashed first or was not running
)

// unknownIndex marks an offset or a partition number that is not known.
const unknownIndex = -1

// A record tracks one generated record from its creation to its final outcome.
type record struct {
	scheduledAt    runTime
	enqueuedAt     runTime // when the record entered the client's buffer
	completedAt    runTime // when the send was acknowledged, failed or lost in a crash
	deliveredAt    runTime // when the last group processed the record; valid once all have
	offset         int64   // offset from the acknowledgement or from a consumer, or unknownIndex
	producer       uint16
	topic          uint16
	partition      int32 // partition number, or unknownIndex
	status         sendStatus
	sent           bool   // the producer passed the record to the Kafka client
	sentBeforeEnd  bool   // the record was passed to the client before the run ended
	timesInLog     uint8  // occurrences in the final log, capped at 255
	processedMask  uint32 // bit mask of the groups that processed the record
	forwardedMask  uint32 // groups whose forwarded record was fully consumed; on a forwarded record, nonzero once it was
	forwardOutcome forwardOutcome
}

// A producerLedger holds the records and the statistics of one producer.
type producerLedger struct {
	instances      [][]record // indexed by instance and sequence number
	counts         tally.RecordCounts
	latency        stats.Sketch
	generatorDelay stats.Sketch // delay added by the load generator itself
}

// A sendProgress tracks which records one incarnation of a producer process sent for one producer
// instance.
type sendProgress struct {
	hasSent                     bool
	firstSequence, nextSequence uint64 // the range [firstSequence, nextSequence) was sent
	ended                       bool
	firstUnsent                 uint64 // first unsent sequence number, from the journal's Ended entry
}

// recordByID returns the record with the given ID, or nil if the run has no such record.
func (a *runAnalyzer) recordByID(id journal.RecordID) *record {
	if int(id.Producer) >= len(a.producers) {
		if c, known := a.forwardedByID[id]; known {
			return &a.forwarded[c].record
		}
		return nil
	}
	p := &a.producers[id.Producer]
	if int(id.Instance) >= len(p.instances) || id.Sequence >= uint64(len(p.instances[id.Instance])) {
		return nil
	}
	return &p.instances[id.Instance][id.Sequence]
}

// readProducers reads the send status of every record from the producers' journals.
func (a *runAnalyzer) readProducers() error {
	if len(a.observed.ScheduledTimes) != len(a.spec.Producers) {
		return fmt.Errorf("what the scenario offers to its %d producers is missing", len(a.spec.Producers))
	}
	a.producers = make([]producerLedger, len(a.spec.Producers))
	for p := range a.spec.Producers {
		if err := a.readProducer(p); err != nil {
			return fmt.Errorf("producer %s: %w", a.spec.Producers[p].Name, err)
		}
	}
	return nil
}

func (a *runAnalyzer) readProducer(p int) error {
	pl := &a.producers[p]
	for _, times := range a.observed.ScheduledTimes[p] {
		list := make([]record, len(times))
		for k, at := range times {
			list[k] = record{
				scheduledAt: at, completedAt: a.end, offset: unknownIndex, partition: unknownIndex,
				producer: uint16(p), topic: uint16(a.spec.Producers[p].Topic),
			}
		}
		pl.instances = append(pl.instances, list)
	}
	files := a.producerJournals(p)
	if len(files) == 0 {
		return errors.New("it has left no journal")
	}
	for k, file := range files {
		progress := make([]sendProgress, len(pl.instances))
		leaving, err := a.readSends(p, file, progress)
		if err != nil {
			return err
		}
		if k == 0 && slices.ContainsFunc(progress, func(l sendProgress) bool { return l.firstSequence > 0 }) {
			a.addDisturbance("producer %s was not there when the load began", a.spec.Producers[p].Name)
		}
		if err := a.readOutcomes(p, file); err != nil {
			return err
		}
		a.finishIncarnation(p, file, progress, leaving, k == len(files)-1)
	}
	a.countProducer(p)
	return nil
}

// readSends marks the records that one producer incarnation passed to its client and reads the
// incarnation's shutdown entries. leaving reports whether the process began a clean shutdown.
func (a *runAnalyzer) readSends(p int, file *journal.File, progress []sendProgress) (leaving bool, err error) {
	for k := range file.Entries {
		e := &file.Entries[k]
		if e.Kind == journal.Leaving {
			leaving = true
		}
		if e.Kind != journal.Sent && e.Kind != journal.Ended {
			continue
		}
		if int(e.ID.Producer) != p || int(e.ID.Instance) >= len(progress) {
			return false, fmt.Errorf("its journal tells of producer %d, instance %d", e.ID.Producer, e.ID.Instance)
		}
		l := &progress[e.ID.Instance]
		if e.Kind == journal.Ended {
			l.ended, l.firstUnsent, leaving = true, e.ID.Sequence, true
			continue
		}
		if err := a.markSent(e, l); err != nil {
			return false, fmt.Errorf("instance %d: %w", e.ID.Instance, err)
		}
	}
	return leaving, nil
}

// markSent validates a Sent journal entry and marks its record as passed to the client.
func (a *runAnalyzer) markSent(e *journal.Entry, l *sendProgress) error {
	r := a.recordByID(e.ID)
	switch {
	case r == nil:
		return fmt.Errorf("it sent record %d, which the scenario has not", e.ID.Sequence)
	case a.unixToRunTime(e.ScheduledAt) != r.scheduledAt:
		return fmt.Errorf("record %d was due at %s by its journal and at %s by the scenario", e.ID.Sequence, a.unixToRunTime(e.ScheduledAt), r.scheduledAt)
	case r.sent:
		return fmt.Errorf("it sent record %d twice", e.ID.Sequence)
	case l.hasSent && e.ID.Sequence != l.nextSequence:
		return fmt.Errorf("it sent record %d after record %d", e.ID.Sequence, l.nextSequence-1)
	}
	if !l.hasSent {
		l.hasSent, l.firstSequence = true, e.ID.Sequence
	}
	l.nextSequence = e.ID.Sequence + 1
	r.enqueuedAt = a.unixToRunTime(e.At)
	r.sent, r.sentBeforeEnd = true, r.enqueuedAt <= a.end
	if r.sentBeforeEnd {
		a.producers[e.ID.Producer].generatorDelay.Add(max(0, e.GeneratorDelay), 1)
	}
	return nil
}

// readOutcomes applies the send results that the client reported in a producer's journal.
func (a *runAnalyzer) readOutcomes(p int, file *journal.File) error {
	for k := range file.Entries {
		e := &file.Entries[k]
		if e.Kind != journal.Acked && e.Kind != journal.Failed && e.Kind != journal.Buffered {
			continue
		}
		r := a.recordByID(e.ID)
		if r == nil || int(e.ID.Producer) != p || !r.sent {
			return fmt.Errorf("record %d of instance %d was %s and never sent", e.ID.Sequence, e.ID.Instance, e.Kind)
		}
		at := a.unixToRunTime(e.At)
		if e.Kind == journal.Buffered {
			r.enqueuedAt = at
			continue
		}
		if e.Partition >= 0 {
			r.partition = e.Partition
		}
		if at > a.end {
			continue // the record was still in flight when the run ended
		}
		if r.status != sendPending {
			return fmt.Errorf("record %d of instance %d ended twice", e.ID.Sequence, e.ID.Instance)
		}
		switch {
		case e.Kind == journal.Acked:
			r.status, r.completedAt, r.offset = sendAcked, at, e.Offset
		case e.Code == journal.CodeCanceled || e.Code == journal.CodeClosed:
			// The record stays pending: the send was canceled by the shutdown and did not fail.
		case e.Code == journal.CodeBufferFull:
			r.status, r.completedAt = sendDropped, at
		default:
			r.status, r.completedAt = sendFailed, at
		}
	}
	return nil
}

// finishIncarnation marks the pending records of a killed producer incarnation as lost in the
// crash. After the last incarnation it also classifies the records that were never sent: they are
// lost if they were generated while no process was running, and otherwise still queued in the
// application.
func (a *runAnalyzer) finishIncarnation(p int, file *journal.File, progress []sendProgress, leaving, isLast bool) {
	crashTime := a.end
	if !leaving {
		crashTime = a.producerCrashTime(p, file)
	}
	for i, list := range a.producers[p].instances {
		l := &progress[i]
		for k := l.firstSequence; k < l.nextSequence && !leaving; k++ {
			if r := &list[k]; r.status == sendPending {
				r.status, r.completedAt = sendCrashed, crashTime
			}
		}
		if !isLast {
			continue
		}
		firstUnsent := uint64(len(list))
		switch {
		case l.ended:
			firstUnsent = min(l.firstUnsent, firstUnsent)
		case leaving:
			firstUnsent = l.nextSequence
		}
		for k := range list[:firstUnsent] {
			if r := &list[k]; !r.sent {
				r.status = sendCrashed
			}
		}
	}
}

// producerCrashTime returns when a producer process that did not shut down cleanly died.
func (a *runAnalyzer) producerCrashTime(p int, file *journal.File) runTime {
	if file.Header.Role == journal.RoleService {
		at, _ := a.instanceCrashTime(file)
		return at
	}
	last := a.lastEntryTime(file)
	at, expected := a.findKillTime(scenario.ProducerCrash, last, func(t *scenario.Target) bool { return t.Producer == p })
	if !expected {
		a.addDisturbance("producer %s died unasked at %s", a.spec.Producers[p].Name, last)
		return last
	}
	return at
}

// lastEntryTime returns the time of a journal's last entry, or 0 if the journal is empty.
func (a *runAnalyzer) lastEntryTime(file *journal.File) runTime {
	if n := len(file.Entries); n > 0 {
		return a.unixToRunTime(file.Entries[n-1].At)
	}
	return 0
}

// countProducer computes the producer statistics that do not depend on the logs: the numbers of
// generated and acknowledged records, and the produce latency of records generated after the
// warm-up.
func (a *runAnalyzer) countProducer(p int) {
	pl := &a.producers[p]
	for _, list := range pl.instances {
		pl.counts.Generated += int64(len(list))
		for k := range list {
			r := &list[k]
			if r.status != sendAcked {
				continue
			}
			pl.counts.Acked++
			if r.scheduledAt >= a.warmupEnd {
				pl.latency.Add(max(0, int64(r.completedAt-r.scheduledAt)), 1)
			}
		}
	}
}

// eachRecord calls visit for every record of every producer.
func (a *runAnalyzer) eachRecord(visit func(p int, r *record)) {
	for p := range a.producers {
		for _, list := range a.producers[p].instances {
			for k := range list {
				visit(p, &list[k])
			}
		}
	}
}

// recordTimes returns the times at which records were generated, acknowledged and delivered. Each
// list is sorted in ascending order.
func (a *runAnalyzer) recordTimes() (generatedTimes, ackTimes, deliveryTimes []runTime) {
	a.eachRecord(func(_ int, r *record) {
		generatedTimes = append(generatedTimes, r.scheduledAt)
		if r.status == sendAcked {
			ackTimes = append(ackTimes, r.completedAt)
		}
		if mask := a.topics[r.topic].groupMask; mask != 0 && r.processedMask&mask == mask {
			deliveryTimes = append(deliveryTimes, r.deliveredAt)
		}
	})
	slices.Sort(generatedTimes)
	slices.Sort(ackTimes)
	slices.Sort(deliveryTimes)
	return generatedTimes, ackTimes, deliveryTimes
}
