package ledger

import (
	"errors"
	"fmt"
	"slices"

	"github.com/kafkasim/kafkasim/harness/journal"
	"github.com/kafkasim/kafkasim/models/result/tally"
	"github.com/kafkasim/kafkasim/models/zones"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/stats"
)

// A sendStatus is the outcome of a record from its producer's point of view.
type sendStatus uint8

const (
	sendPending sendStatus = iota // the record is still queued in the application or in the Kafka client
	// sendAcked means that the client reported success; with acks=0, the record was only written to the network.
	sendAcked
	sendFailed      // the client reported an error
	sendDropped     // the record was dropped because the client's buffer was full
	sendLostInCrash // the producer crashed before the send completed, or was not running
)

// unknownOffsetOrPartition marks an offset or a partition number that is not known.
const unknownOffsetOrPartition = -1

// A trackedRecord tracks one generated record from its creation to its final outcome.
type trackedRecord struct {
	scheduledAt scenarioTime
	enqueuedAt  scenarioTime // when the record entered the client's buffer
	completedAt scenarioTime // when the send was acknowledged, failed or lost in a crash
	// when the last consumer group processed the record; valid only after all groups have processed it
	deliveredAt          scenarioTime
	offset               int64 // offset from the acknowledgement or from a consumer, or unknownOffsetOrPartition
	producerIndex        uint16
	topicIndex           uint16
	partition            int32 // partition number, or unknownOffsetOrPartition
	status               sendStatus
	sent                 bool   // true if the producer passed the record to the Kafka client
	sentBeforeEnd        bool   // true if the record was passed to the Kafka client before the run ended
	isCompacted          bool   // true if compaction removed the record from the log
	isTruncated          bool   // true if the record counts in records.truncated
	timesInLog           uint8  // number of times that the record occurs in the final log, capped at 255
	processedByGroupMask uint32 // bit mask of the groups that processed the record
}

type producerLedger struct {
	recordsByInstance [][]trackedRecord // all generated records, indexed by producer instance and sequence number
	recordCounts      tally.RecordCounts
	produceLatency    stats.Sketch
	generatorDelay    stats.Sketch // distribution of the send delay caused by the load generator itself, in nanoseconds
}

// A sendProgress tracks the range of sequence numbers that one simulated producer instance sent
// during one lifetime of its producer process.
type sendProgress struct {
	hasSent                     bool
	firstSequence, nextSequence uint64 // the sequence numbers in [firstSequence, nextSequence) were sent
	hasShutdownCompletedEntry   bool
	firstUnsentSequence         uint64 // first unsent sequence number, from the journal's ShutdownCompleted entry
}

// recordByID returns the record with the given ID, or nil if the run has no such record.
func (a *runAnalyzer) recordByID(id journal.RecordID) *trackedRecord {
	if int(id.ProducerIndex) >= len(a.producerLedgers) {
		if c, known := a.forwardedIndexByID[id]; known {
			return &a.forwardedRecords[c].trackedRecord
		}
		return nil
	}
	p := &a.producerLedgers[id.ProducerIndex]
	if int(id.InstanceIndex) >= len(p.recordsByInstance) ||
		id.SequenceNumber >= uint64(len(p.recordsByInstance[id.InstanceIndex])) {
		return nil
	}
	return &p.recordsByInstance[id.InstanceIndex][id.SequenceNumber]
}

// readProducers reads the send status of every record from the producers' journals.
func (a *runAnalyzer) readProducers() error {
	if len(a.runObservations.RecordScheduledTimes) != len(a.spec.Producers) {
		return fmt.Errorf("the send schedule of the scenario's %d producers is missing", len(a.spec.Producers))
	}
	a.producerLedgers = make([]producerLedger, len(a.spec.Producers))
	for p := range a.spec.Producers {
		if err := a.readProducer(p); err != nil {
			return fmt.Errorf("producer %s: %w", a.spec.Producers[p].Name, err)
		}
	}
	return nil
}

func (a *runAnalyzer) readProducer(p int) error {
	pl := &a.producerLedgers[p]
	for _, times := range a.runObservations.RecordScheduledTimes[p] {
		list := make([]trackedRecord, len(times))
		for k, at := range times {
			list[k] = trackedRecord{
				scheduledAt:   at,
				completedAt:   a.runEnd,
				offset:        unknownOffsetOrPartition,
				partition:     unknownOffsetOrPartition,
				producerIndex: uint16(p),
				topicIndex:    uint16(a.spec.Producers[p].Topic),
			}
		}
		pl.recordsByInstance = append(pl.recordsByInstance, list)
	}
	files := a.producerJournals(p)
	if len(files) == 0 {
		return errors.New("it wrote no journal")
	}
	for k, file := range files {
		progress := make([]sendProgress, len(pl.recordsByInstance))
		leaving, err := a.readSentRecords(p, file, progress)
		if err != nil {
			return err
		}
		if k == 0 && slices.ContainsFunc(progress, func(l sendProgress) bool { return l.firstSequence > 0 }) {
			a.addDisturbance("producer %s was not running when the load began", a.spec.Producers[p].Name)
		}
		if err := a.readSendOutcomes(p, file); err != nil {
			return err
		}
		a.finishIncarnation(p, file, progress, leaving, k == len(files)-1)
	}
	a.computeProducerStats(p)
	return nil
}

// readSentRecords reads the journal of one producer process and marks the records that it passed to
// the Kafka client. It also reads the shutdown entries; leaving reports whether the process began a
// clean shutdown.
func (a *runAnalyzer) readSentRecords(p int, file *journal.File, progress []sendProgress) (leaving bool, err error) {
	for k := range file.Entries {
		e := &file.Entries[k]
		if e.Kind == journal.ShutdownRequested {
			leaving = true
		}
		if e.Kind != journal.RecordSent && e.Kind != journal.ShutdownCompleted {
			continue
		}
		if int(e.RecordID.ProducerIndex) != p || int(e.RecordID.InstanceIndex) >= len(progress) {
			return false, fmt.Errorf("its journal has an entry for producer %d, instance %d",
				e.RecordID.ProducerIndex, e.RecordID.InstanceIndex)
		}
		l := &progress[e.RecordID.InstanceIndex]
		if e.Kind == journal.ShutdownCompleted {
			l.hasShutdownCompletedEntry = true
			l.firstUnsentSequence = e.RecordID.SequenceNumber
			leaving = true
			continue
		}
		if err := a.markSent(e, l); err != nil {
			return false, fmt.Errorf("instance %d: %w", e.RecordID.InstanceIndex, err)
		}
	}
	return leaving, nil
}

// markSent validates a RecordSent journal entry and marks its record as passed to the client.
func (a *runAnalyzer) markSent(e *journal.Entry, l *sendProgress) error {
	r := a.recordByID(e.RecordID)
	switch {
	case r == nil:
		return fmt.Errorf("it sent record %d, which is not in the send schedule", e.RecordID.SequenceNumber)
	case a.unixToScenarioTime(e.ScheduledAtUnixNanos) != r.scheduledAt:
		return fmt.Errorf("record %d was due at %s by its journal and at %s by the scenario",
			e.RecordID.SequenceNumber, a.unixToScenarioTime(e.ScheduledAtUnixNanos), r.scheduledAt)
	case r.sent:
		return fmt.Errorf("it sent record %d twice", e.RecordID.SequenceNumber)
	case l.hasSent && e.RecordID.SequenceNumber != l.nextSequence:
		return fmt.Errorf("it sent record %d after record %d", e.RecordID.SequenceNumber, l.nextSequence-1)
	}
	if !l.hasSent {
		l.hasSent = true
		l.firstSequence = e.RecordID.SequenceNumber
	}
	l.nextSequence = e.RecordID.SequenceNumber + 1
	r.enqueuedAt = a.unixToScenarioTime(e.AtUnixNanos)
	r.sent = true
	r.sentBeforeEnd = r.enqueuedAt <= a.runEnd
	if r.sentBeforeEnd {
		a.producerLedgers[e.RecordID.ProducerIndex].generatorDelay.Add(max(0, e.LoadGeneratorDelayNanos), 1)
	}
	return nil
}

// readSendOutcomes applies the send results that the client reported in a producer's journal.
func (a *runAnalyzer) readSendOutcomes(p int, file *journal.File) error {
	for k := range file.Entries {
		e := &file.Entries[k]
		if e.Kind != journal.RecordAcked && e.Kind != journal.RecordFailed && e.Kind != journal.RecordBuffered &&
			e.Kind != journal.RecordPartitioned {
			continue
		}
		r := a.recordByID(e.RecordID)
		if r == nil || int(e.RecordID.ProducerIndex) != p || !r.sent {
			return fmt.Errorf("record %d of instance %d was %s and never sent",
				e.RecordID.SequenceNumber, e.RecordID.InstanceIndex, e.Kind)
		}
		at := a.unixToScenarioTime(e.AtUnixNanos)
		if e.Kind == journal.RecordBuffered {
			r.enqueuedAt = at
			continue
		}
		if e.Partition >= 0 {
			r.partition = e.Partition
		}
		if at > a.runEnd || e.Kind == journal.RecordPartitioned {
			continue // A record without a result at the end of the run counts as in flight.
		}
		if r.status != sendPending {
			return fmt.Errorf("record %d of instance %d completed twice",
				e.RecordID.SequenceNumber, e.RecordID.InstanceIndex)
		}
		switch {
		case e.Kind == journal.RecordAcked:
			r.status = sendAcked
			r.completedAt = at
			r.offset = e.Offset
		case e.ErrorCode == journal.CodeCanceled || e.ErrorCode == journal.CodeClientClosed:
			// The record stays pending: the send was canceled by the shutdown and did not fail.
		case e.ErrorCode == journal.CodeBufferFull:
			r.status = sendDropped
			r.completedAt = at
		default:
			r.status = sendFailed
			r.completedAt = at
		}
	}
	return nil
}

// finishIncarnation handles the end of one producer process. If the process was killed, its pending
// records are marked as lost in the crash.
//
// After the last process, it also classifies the records that were never sent. Those generated
// while no process was running are lost. The rest count as still queued in the application.
func (a *runAnalyzer) finishIncarnation(p int, file *journal.File, progress []sendProgress, leaving, isLast bool) {
	crashTime := a.runEnd
	if !leaving {
		crashTime = a.producerCrashTime(p, file)
	}
	for i, list := range a.producerLedgers[p].recordsByInstance {
		l := &progress[i]
		for k := l.firstSequence; k < l.nextSequence && !leaving; k++ {
			if r := &list[k]; r.status == sendPending {
				r.status = sendLostInCrash
				r.completedAt = crashTime
			}
		}
		if !isLast {
			continue
		}
		firstUnsent := uint64(len(list))
		switch {
		case l.hasShutdownCompletedEntry:
			firstUnsent = min(l.firstUnsentSequence, firstUnsent)
		case leaving:
			firstUnsent = l.nextSequence
		}
		for k := range list[:firstUnsent] {
			if r := &list[k]; !r.sent {
				r.status = sendLostInCrash
			}
		}
	}
}

// producerCrashTime returns the time of death of a producer process that did not shut down cleanly.
func (a *runAnalyzer) producerCrashTime(p int, file *journal.File) scenarioTime {
	if file.Header.Role == journal.RoleService {
		at, _ := a.serviceInstanceCrashTime(file)
		return at
	}
	last := a.lastEntryTime(file)
	at, expected := a.findKillTime(last, func(f *scenario.Fault) bool {
		return (f.Kind == scenario.ProducerCrash && f.Target.Producer == p) ||
			zones.StopsProducer(a.spec, f, &a.spec.Producers[p])
	})
	if !expected {
		a.addDisturbance("producer %s exited unexpectedly at %s", a.spec.Producers[p].Name, last)
		return last
	}
	return at
}

// lastEntryTime returns the time of a journal's last entry, or 0 if the journal is empty.
func (a *runAnalyzer) lastEntryTime(file *journal.File) scenarioTime {
	if n := len(file.Entries); n > 0 {
		return a.unixToScenarioTime(file.Entries[n-1].AtUnixNanos)
	}
	return 0
}

// computeProducerStats computes the producer statistics that do not depend on the logs: the numbers of
// generated and acknowledged records, and the produce latency of records generated after the
// warm-up.
func (a *runAnalyzer) computeProducerStats(p int) {
	pl := &a.producerLedgers[p]
	for _, list := range pl.recordsByInstance {
		pl.recordCounts.Generated += int64(len(list))
		for k := range list {
			r := &list[k]
			if r.status != sendAcked {
				continue
			}
			pl.recordCounts.Acked++
			if r.scheduledAt >= a.warmupEnd {
				pl.produceLatency.Add(max(0, int64(r.completedAt-r.scheduledAt)), 1)
			}
		}
	}
}

// forEachRecord calls visit for every record of every producer.
func (a *runAnalyzer) forEachRecord(visit func(p int, r *trackedRecord)) {
	for p := range a.producerLedgers {
		for _, list := range a.producerLedgers[p].recordsByInstance {
			for k := range list {
				visit(p, &list[k])
			}
		}
	}
}

// sortedRecordEventTimes returns the times at which records were generated, acknowledged and delivered. Each
// list is sorted in ascending order.
func (a *runAnalyzer) sortedRecordEventTimes() (generatedTimes, ackTimes, deliveryTimes []scenarioTime) {
	a.forEachRecord(func(_ int, r *trackedRecord) {
		generatedTimes = append(generatedTimes, r.scheduledAt)
		if r.status == sendAcked {
			ackTimes = append(ackTimes, r.completedAt)
		}
		if mask := a.finalGroupMask(r); mask != 0 && r.processedByGroupMask&mask == mask {
			deliveryTimes = append(deliveryTimes, r.deliveredAt)
		}
	})
	slices.Sort(generatedTimes)
	slices.Sort(ackTimes)
	slices.Sort(deliveryTimes)
	return generatedTimes, ackTimes, deliveryTimes
}
