package batch

import (
	"cmp"
	"slices"

	"github.com/kafkasim/kafkasim/models/result/eventlog"
	"github.com/kafkasim/kafkasim/models/result/way"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// A forwardedRecordTracker links each record that a group has forwarded to its source record.
type forwardedRecordTracker struct {
	sourceByRecordID  []forwardSource          // source of each forwarded record, indexed by the forwarded record's ID
	outcomeByRecordID []eventlog.RecordOutcome // final outcome by record ID; empty if no consumer group forwards records
	lossByCopyID      map[recordID]*way.Count  // how each lost copy was lost
	deadLetters       []forwardSource          // records that a forwarding group has dead-lettered instead of forwarding them
}

// A forwardSource identifies the source record of a forwarded copy and the group that forwarded it.
// Both are -1 for a record that is not a copy.
type forwardSource struct {
	record               recordID
	forwardingGroupIndex int32
	awaitsRetry          bool // whether the forwarded record is in a retry topic and its source record is still unprocessed

	txnTimedOut bool // whether the transaction that contained the forwarded record timed out
}

// addSource records the source of the copy with the given ID. Earlier records without an entry are
// marked as not being copies.
func (t *forwardedRecordTracker) addSource(id recordID, from forwardSource) {
	for len(t.sourceByRecordID) < int(id) {
		t.sourceByRecordID = append(t.sourceByRecordID, forwardSource{record: -1, forwardingGroupIndex: -1})
	}
	t.sourceByRecordID = append(t.sourceByRecordID, from)
}

// markRetriedRecordsProcessed marks each record that a consumer group wrote to its retry topic as
// processed in the source topic. The record's final outcome then depends on its copy in the retry
// topic.
func (w *world) markRetriedRecordsProcessed() {
	for id := range w.cluster.forwardingLedger.sourceByRecordID {
		if from := &w.cluster.forwardingLedger.sourceByRecordID[id]; from.record >= 0 && w.topology.spec.Groups[from.forwardingGroupIndex].Writer == nil {
			from.awaitsRetry = w.cluster.records[from.record].processedByGroupMask>>w.topology.groups[from.forwardingGroupIndex].processedByBitIndex&1 == 0
		}
	}
	for _, from := range w.cluster.forwardingLedger.sourceByRecordID {
		if from.awaitsRetry {
			w.cluster.records[from.record].processedByGroupMask |= 1 << w.topology.groups[from.forwardingGroupIndex].processedByBitIndex
		}
	}
}

// setOutcome stores a record's outcome if any group forwards records.
func (t *forwardedRecordTracker) setOutcome(r recordID, outcome eventlog.RecordOutcome) {
	if int(r) < len(t.outcomeByRecordID) {
		t.outcomeByRecordID[r] = outcome
	}
}

// setLossOfCopy stores how a record was lost if it is a forwarded copy.
func (t *forwardedRecordTracker) setLossOfCopy(r recordID, loss way.Count) {
	if int(r) < len(t.sourceByRecordID) && t.sourceByRecordID[r].record >= 0 {
		t.lossByCopyID[r] = new(loss)
	}
}

// A forwardOutcome summarizes what happened to the forwarded copies of one record: a bit mask of
// the groups whose copy was delivered, and the outcome of a copy that was lost, if any.
type forwardOutcome struct {
	deliveredGroupMask uint32
	retryGroupMask     uint32 // bit mask of the groups that forwarded the record only to their retry topic
	lossOutcome        eventlog.RecordOutcome
	loss               *way.Count // the way of lossOutcome; nil if there is none
	lostCopyRecordID   recordID   // ID of the forwarded copy that was lost, possibly several topics downstream; 0 if none
}

// applyForwardedCopyOutcomes gives each forwarded record the outcome of its copies. A record whose copy
// has not reached the target topic counts as still in flight.
func (w *world) applyForwardedCopyOutcomes(counts []outcomeCounts) {
	if len(w.cluster.forwardingLedger.outcomeByRecordID) == 0 {
		return
	}
	forwarders := w.forwardersByTopic()
	outcomes := w.forwardOutcomes(forwarders)
	for i := range w.cluster.batches {
		b := &w.cluster.batches[i]
		if b.producer < 0 || w.topology.producers[b.producer].member >= 0 || !w.cluster.keepsRecordSizesOf(b.producer) {
			continue
		}
		c := &counts[w.topology.producers[b.producer].specIndex]
		for r := b.firstRecord; r >= 0; r = w.cluster.records[r].nextInBatch {
			if oldOutcome, newOutcome := w.cluster.forwardingLedger.outcomeByRecordID[r], outcomes[r].combinedOutcome(w.cluster.forwardingLedger.outcomeByRecordID[r], forwarders[w.topology.partitions[b.partition].topicIndex]); newOutcome != oldOutcome {
				c.recordsByOutcome[oldOutcome]--
				loss := *cmp.Or(outcomes[r].loss, &way.Count{})
				c.add(1, newOutcome, loss)
				w.logRecordOutcome(r, newOutcome, loss.Way)
				if lost := outcomes[r].lostCopyRecordID; lost > 0 {
					w.logLostCopy(r, lost)
				}
			}
		}
	}
}

// forwardersByTopic returns, for each topic, a bit mask of the consumer groups that forward its records.
func (w *world) forwardersByTopic() []uint32 {
	forwarders := make([]uint32, len(w.topology.topics))
	for g := range w.topology.spec.Groups {
		if spec := &w.topology.spec.Groups[g]; spec.Writer != nil {
			for _, t := range spec.Topics {
				forwarders[t] |= 1 << w.topology.groups[g].processedByBitIndex
			}
		}
	}
	return forwarders
}

// forwardOutcomes returns the outcome of each record's forwarded copies, indexed by record ID.
func (w *world) forwardOutcomes(forwarders []uint32) []forwardOutcome {
	all := make([]forwardOutcome, len(w.cluster.records))
	for _, from := range w.cluster.forwardingLedger.deadLetters { // A dead letter counts as delivered.
		all[from.record].deliveredGroupMask |= 1 << w.topology.groups[from.forwardingGroupIndex].processedByBitIndex
	}
	for id, from := range slices.Backward(w.cluster.forwardingLedger.sourceByRecordID) { // Iterate backward so that each forwarded copy is resolved before its source, which has a lower ID.
		if from.record < 0 {
			continue
		}
		p := &all[from.record]
		if from.awaitsRetry {
			p.retryGroupMask |= 1 << w.topology.groups[from.forwardingGroupIndex].processedByBitIndex
		}
		lost, loss := recordID(id), w.cluster.forwardingLedger.lossByCopyID[recordID(id)]
		if w.cluster.forwardingLedger.outcomeByRecordID[id] == eventlog.Delivered {
			lost, loss = all[id].lostCopyRecordID, all[id].loss
		}
		switch end := all[id].combinedOutcome(w.cluster.forwardingLedger.outcomeByRecordID[id], forwarders[w.topology.forwardingTopic(from.forwardingGroupIndex)]); end { //nolint:exhaustive // with other outcomes, the source record is consumed again
		case eventlog.Delivered:
			p.deliveredGroupMask |= 1 << w.topology.groups[from.forwardingGroupIndex].processedByBitIndex
		case eventlog.LostAcked, eventlog.LostUnconfirmed, eventlog.LostToRetention, eventlog.LostSkipped:
			p.lossOutcome, p.lostCopyRecordID, p.loss = end, lost, loss
		case eventlog.LostExpired:
			// Count the source record as lost if its copy expired further downstream or the copy's
			// transaction timed out. An exactly-once group is exempt from the second case, because
			// it reads the input of an aborted transaction again.
			if all[id].lossOutcome == end || from.txnTimedOut && w.topology.spec.Groups[from.forwardingGroupIndex].Delivery != scenario.ExactlyOnce {
				p.lossOutcome, p.lostCopyRecordID, p.loss = end, lost, loss
			}
		case eventlog.LostToClientCrash:
			if w.topology.spec.Groups[from.forwardingGroupIndex].Delivery == scenario.AtMostOnce { // Count the source record as skipped, because an at-most-once group never reads it again.
				loss = &way.Count{Way: way.CommittedBeforeProcessing, Where: w.topology.spec.Groups[from.forwardingGroupIndex].Name, Records: 1, First: loss.First}
				p.lossOutcome, p.lostCopyRecordID, p.loss = eventlog.LostSkipped, 0, loss
			}
		}
	}
	return all
}

// combinedOutcome returns a record's final outcome, given its outcome in its own topic and the bit
// mask of the groups that forward it.
func (o *forwardOutcome) combinedOutcome(sourceOutcome eventlog.RecordOutcome, forwarders uint32) eventlog.RecordOutcome {
	forwarders |= o.retryGroupMask
	switch {
	case sourceOutcome != eventlog.Delivered || o.deliveredGroupMask&forwarders == forwarders:
		return sourceOutcome
	case o.lossOutcome != eventlog.OutcomeUndetermined:
		return o.lossOutcome
	}
	return eventlog.InFlight
}
