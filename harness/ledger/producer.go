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
	sendPending     sendStatus = iota // still queued in the application or in the Kafka client
	sendAcked                         // reported as sent; with acks=0, written to the network
	sendFailed                        // the client reported an error
	sendDropped                       // dropped because the client's buffer was full
	sendLostInCrash                   // the producer crashed before the send completed, or was not running
)

// unknownOffsetOrPartition marks an offset or a partition number that is not known.
const unknownOffsetOrPartition = -1

// A trackedRecord tracks one generated record from its creation to its final outcome.
type trackedRecord struct {
	scheduledAt          scenarioTime
	enqueuedAt           scenarioTime // when the record entered the client's buffer
	completedAt          scenarioTime // when the send was acknowledged, failed or lost in a crash
	deliveredAt          scenarioTime // when the last consumer group processed the record; valid once every group has
	offset               int64        // offset from the acknowledgement or from a consumer, or unknownOffsetOrPartition
	producerIndex        uint16
	topicIndex           uint16
	partition            int32 // partition number, or unknownOffsetOrPartition
	status               sendStatus
	sent                 bool   // the producer passed the record to the Kafka client
	sentBeforeEnd        bool   // the record was passed to the client before the run ended
	timesInLog           uint8  // occurrences in the final log, capped at 255
	processedByGroupMask uint32 // bit mask of the groups that processed the record
	forwardedByGroupMask uint32 // consumer groups whose forwarded version was consumed downstream; 1 on a consumed forwarded record
	forwardOutcome       forwardOutcome
}

// A producerLedger holds the records and the statistics of one producer.
type producerLedger struct {
	recordsByInstance [][]trackedRecord // indexed by instance and sequence number
	counts            tally.RecordCounts
	latency           stats.Sketch
	generatorDelay    stats.Sketch // delay added by the load generator itself
}

// A sendProgress tracks the range of sequence numbers that one simulated producer instance sent
// during one lifetime of its producer process.
type sendProgress struct {
	hasSent                     bool
	firstSequence, nextSequence uint64 // the range [firstSequence, nextSequence) was sent
	hasEndedEntry               bool
	firstUnsentSequence         uint64 // first unsent sequence number, from the journal's ShutdownCompleted entry
}

// recordByID returns the record with the given ID, or nil if the run has no such record.
func (a *runAnalyzer) recordByID(id journal.RecordID) *trackedRecord {
	if int(id.ProducerIndex) >= len(a.producers) {
		if c, known := a.forwardedIndexByID[id]; known {
			return &a.forwardedRecords[c].trackedRecord
		}
		return nil
	}
	p := &a.producers[id.ProducerIndex]
	if int(id.InstanceIndex) >= len(p.recordsByInstance) || id.Sequence >= uint64(len(p.recordsByInstance[id.InstanceIndex])) {
		return nil
	}
	return &p.recordsByInstance[id.InstanceIndex][id.Sequence]
}

// readProducers reads the send status of every record from the producers' journals.
func (a *runAnalyzer) readProducers() error {
	if len(a.observations.RecordScheduledTimes) != len(a.spec.Producers) {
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
	for _, times := range a.observations.RecordScheduledTimes[p] {
		list := make([]trackedRecord, len(times))
		for k, at := range times {
			list[k] = trackedRecord{
				scheduledAt: at, completedAt: a.runEnd, offset: unknownOffsetOrPartition, partition: unknownOffsetOrPartition,
				producerIndex: uint16(p), topicIndex: uint16(a.spec.Producers[p].Topic),
			}
		}
		pl.recordsByInstance = append(pl.recordsByInstance, list)
	}
	files := a.producerJournals(p)
	if len(files) == 0 {
		return errors.New("it has left no journal")
	}
	for k, file := range files {
		progress := make([]sendProgress, len(pl.recordsByInstance))
		leaving, err := a.readSentRecords(p, file, progress)
		if err != nil {
			return err
		}
		if k == 0 && slices.ContainsFunc(progress, func(l sendProgress) bool { return l.firstSequence > 0 }) {
			a.addDisturbance("producer %s was not there when the load began", a.spec.Producers[p].Name)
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
			return false, fmt.Errorf("its journal tells of producer %d, instance %d", e.RecordID.ProducerIndex, e.RecordID.InstanceIndex)
		}
		l := &progress[e.RecordID.InstanceIndex]
		if e.Kind == journal.ShutdownCompleted {
			l.hasEndedEntry, l.firstUnsentSequence, leaving = true, e.RecordID.Sequence, true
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
		return fmt.Errorf("it sent record %d, which the scenario has not", e.RecordID.Sequence)
	case a.unixToScenarioTime(e.ScheduledAt) != r.scheduledAt:
		return fmt.Errorf("record %d was due at %s by its journal and at %s by the scenario", e.RecordID.Sequence, a.unixToScenarioTime(e.ScheduledAt), r.scheduledAt)
	case r.sent:
		return fmt.Errorf("it sent record %d twice", e.RecordID.Sequence)
	case l.hasSent && e.RecordID.Sequence != l.nextSequence:
		return fmt.Errorf("it sent record %d after record %d", e.RecordID.Sequence, l.nextSequence-1)
	}
	if !l.hasSent {
		l.hasSent, l.firstSequence = true, e.RecordID.Sequence
	}
	l.nextSequence = e.RecordID.Sequence + 1
	r.enqueuedAt = a.unixToScenarioTime(e.At)
	r.sent, r.sentBeforeEnd = true, r.enqueuedAt <= a.runEnd
	if r.sentBeforeEnd {
		a.producers[e.RecordID.ProducerIndex].generatorDelay.Add(max(0, e.LoadGeneratorDelayNanos), 1)
	}
	return nil
}

// readSendOutcomes applies the send results that the client reported in a producer's journal.
func (a *runAnalyzer) readSendOutcomes(p int, file *journal.File) error {
	for k := range file.Entries {
		e := &file.Entries[k]
		if e.Kind != journal.RecordAcked && e.Kind != journal.RecordFailed && e.Kind != journal.RecordBuffered {
			continue
		}
		r := a.recordByID(e.RecordID)
		if r == nil || int(e.RecordID.ProducerIndex) != p || !r.sent {
			return fmt.Errorf("record %d of instance %d was %s and never sent", e.RecordID.Sequence, e.RecordID.InstanceIndex, e.Kind)
		}
		at := a.unixToScenarioTime(e.At)
		if e.Kind == journal.RecordBuffered {
			r.enqueuedAt = at
			continue
		}
		if e.Partition >= 0 {
			r.partition = e.Partition
		}
		if at > a.runEnd {
			continue // the record was still in flight when the run ended
		}
		if r.status != sendPending {
			return fmt.Errorf("record %d of instance %d ended twice", e.RecordID.Sequence, e.RecordID.InstanceIndex)
		}
		switch {
		case e.Kind == journal.RecordAcked:
			r.status, r.completedAt, r.offset = sendAcked, at, e.Offset
		case e.ErrorCode == journal.CodeCanceled || e.ErrorCode == journal.CodeClientClosed:
			// The record stays pending: the send was canceled by the shutdown and did not fail.
		case e.ErrorCode == journal.CodeBufferFull:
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
	crashTime := a.runEnd
	if !leaving {
		crashTime = a.producerCrashTime(p, file)
	}
	for i, list := range a.producers[p].recordsByInstance {
		l := &progress[i]
		for k := l.firstSequence; k < l.nextSequence && !leaving; k++ {
			if r := &list[k]; r.status == sendPending {
				r.status, r.completedAt = sendLostInCrash, crashTime
			}
		}
		if !isLast {
			continue
		}
		firstUnsent := uint64(len(list))
		switch {
		case l.hasEndedEntry:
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
	at, expected := a.findKillTime(scenario.ProducerCrash, last, func(t *scenario.Target) bool { return t.Producer == p })
	if !expected {
		a.addDisturbance("producer %s died unasked at %s", a.spec.Producers[p].Name, last)
		return last
	}
	return at
}

// lastEntryTime returns the time of a journal's last entry, or 0 if the journal is empty.
func (a *runAnalyzer) lastEntryTime(file *journal.File) scenarioTime {
	if n := len(file.Entries); n > 0 {
		return a.unixToScenarioTime(file.Entries[n-1].At)
	}
	return 0
}

// computeProducerStats computes the producer statistics that do not depend on the logs: the numbers of
// generated and acknowledged records, and the produce latency of records generated after the
// warm-up.
func (a *runAnalyzer) computeProducerStats(p int) {
	pl := &a.producers[p]
	for _, list := range pl.recordsByInstance {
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

// forEachRecord calls visit for every record of every producer.
func (a *runAnalyzer) forEachRecord(visit func(p int, r *trackedRecord)) {
	for p := range a.producers {
		for _, list := range a.producers[p].recordsByInstance {
			for k := range list {
				visit(p, &list[k])
			}
		}
	}
}

// recordTimes returns the times at which records were generated, acknowledged and delivered. Each
// list is sorted in ascending order.
func (a *runAnalyzer) recordTimes() (generatedTimes, ackTimes, deliveryTimes []scenarioTime) {
	a.forEachRecord(func(_ int, r *trackedRecord) {
		generatedTimes = append(generatedTimes, r.scheduledAt)
		if r.status == sendAcked {
			ackTimes = append(ackTimes, r.completedAt)
		}
		if mask := a.topics[r.topicIndex].consumerGroupMask; mask != 0 && r.processedByGroupMask&mask == mask {
			deliveryTimes = append(deliveryTimes, r.deliveredAt)
		}
	})
	slices.Sort(generatedTimes)
	slices.Sort(ackTimes)
	slices.Sort(deliveryTimes)
	return generatedTimes, ackTimes, deliveryTimes
}
