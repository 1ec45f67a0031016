package batch

import (
	"slices"

	"github.com/kafkasim/kafkasim/models/result/eventlog"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// A forwardLedger links each record that a group has forwarded to its source record.
type forwardLedger struct {
	sources  []forwardSource          // source of each record, indexed by the copy's record ID
	outcomes []eventlog.RecordOutcome // outcome of each record after settling; empty if no group forwards
}

// A forwardSource identifies the source record of a forwarded copy and the group that forwarded it.
// Both are -1 for a record that is not a copy.
type forwardSource struct {
	record      recordID
	group       int32
	awaitsRetry bool // the copy is in a retry topic, and the group has not processed the source record

	timedOut bool // the copy's transaction timed out
}

// addSource records the source of the copy with the given ID. Earlier records without an entry are
// marked as not being copies.
func (o *forwardLedger) addSource(id recordID, from forwardSource) {
	for len(o.sources) < int(id) {
		o.sources = append(o.sources, forwardSource{record: -1, group: -1})
	}
	o.sources = append(o.sources, from)
}

// deferToRetryCopies marks records that a group wrote to its retry topic as processed in their
// source topic, so that their copies determine their outcome.
func (w *world) deferToRetryCopies() {
	for id := range w.cluster.originals.sources {
		if from := &w.cluster.originals.sources[id]; from.record >= 0 && w.topology.spec.Groups[from.group].Writer == nil {
			from.awaitsRetry = w.cluster.records[from.record].processedBy>>w.topology.groups[from.group].bit&1 == 0
		}
	}
	for _, from := range w.cluster.originals.sources {
		if from.awaitsRetry {
			w.cluster.records[from.record].processedBy |= 1 << w.topology.groups[from.group].bit
		}
	}
}

// setOutcome stores a record's outcome if any group forwards records.
func (o *forwardLedger) setOutcome(r recordID, end eventlog.RecordOutcome) {
	if len(o.outcomes) > 0 {
		o.outcomes[r] = end
	}
}

// A forwardOutcome summarizes what happened to the forwarded copies of one record: a bit mask of
// the groups whose copy was delivered, and the outcome of a copy that was lost, if any.
type forwardOutcome struct {
	deliveredGroups uint32
	retryGroups     uint32 // bit mask of the groups that forwarded the record only to their retry topic
	lossOutcome     eventlog.RecordOutcome
	lostCopy        recordID // the copy, possibly several hops later, that was lost; 0 if none
}

// settleForwardedRecords gives each forwarded record the outcome of its copies. A record whose copy
// has not reached the target topic counts as still in flight.
func (w *world) settleForwardedRecords(counts []outcomeCounts) {
	if len(w.cluster.originals.outcomes) == 0 {
		return
	}
	forwarders := make([]uint32, len(w.topology.topics)) // by topic, the bit mask of the groups that forward it
	for g := range w.topology.spec.Groups {
		if spec := &w.topology.spec.Groups[g]; spec.Writer != nil {
			for _, t := range spec.Topics {
				forwarders[t] |= 1 << w.topology.groups[g].bit
			}
		}
	}
	outcomes := w.forwardOutcomes(forwarders)
	for i := range w.cluster.batches {
		b := &w.cluster.batches[i]
		if b.outcome == batchGroupRecord || w.topology.producers[b.producer].member >= 0 {
			continue
		}
		c := &counts[w.topology.producers[b.producer].specIndex]
		for r := b.firstRecord; r >= 0; r = w.cluster.records[r].next {
			if oldOutcome, newOutcome := w.cluster.originals.outcomes[r], outcomes[r].combinedOutcome(w.cluster.originals.outcomes[r], forwarders[w.topology.partitions[b.partition].topic]); newOutcome != oldOutcome {
				c.byOutcome[oldOutcome]--
				c.byOutcome[newOutcome]++
				w.recordOutcome(r, newOutcome)
				if w.recorder != nil {
					w.recorder.Records[r].LostForwardedRecord = int32(outcomes[r].lostCopy)
				}
			}
		}
	}
}

// forwardOutcomes returns the outcome of each record's forwarded copies, indexed by record ID.
func (w *world) forwardOutcomes(forwarders []uint32) []forwardOutcome {
	all := make([]forwardOutcome, len(w.cluster.records))
	for id, from := range slices.Backward(w.cluster.originals.sources) { // backward, because a copy always has a higher ID than its source
		if from.record < 0 {
			continue
		}
		p := &all[from.record]
		if from.awaitsRetry {
			p.retryGroups |= 1 << w.topology.groups[from.group].bit
		}
		lost := recordID(id)
		if w.cluster.originals.outcomes[id] == eventlog.Delivered {
			lost = all[id].lostCopy
		}
		switch end := all[id].combinedOutcome(w.cluster.originals.outcomes[id], forwarders[w.topology.forwardingTopic(from.group)]); end { //nolint:exhaustive // the others are read again
		case eventlog.Delivered:
			p.deliveredGroups |= 1 << w.topology.groups[from.group].bit
		case eventlog.LostAcked, eventlog.LostUnconfirmed, eventlog.LostRetention, eventlog.LostSkipped:
			p.lossOutcome, p.lostCopy = end, lost
		case eventlog.LostExpired:
			// Only an exactly-once group reads the input of an aborted transaction again.
			if all[id].lossOutcome == end || from.timedOut && w.topology.spec.Groups[from.group].Delivery != scenario.ExactlyOnce {
				p.lossOutcome, p.lostCopy = end, lost
			}
		case eventlog.LostClientCrash:
			if w.topology.spec.Groups[from.group].Delivery == scenario.AtMostOnce { // the source record is never read again
				p.lossOutcome, p.lostCopy = eventlog.LostSkipped, 0
			}
		}
	}
	return all
}

// combinedOutcome returns a record's final outcome, given its outcome in its own topic and the bit
// mask of the groups that forward it.
func (p *forwardOutcome) combinedOutcome(sourceOutcome eventlog.RecordOutcome, forwarders uint32) eventlog.RecordOutcome {
	forwarders |= p.retryGroups
	switch {
	case sourceOutcome != eventlog.Delivered || p.deliveredGroups&forwarders == forwarders:
		return sourceOutcome
	case p.lossOutcome != eventlog.Unsettled:
		return p.lossOutcome
	}
	return eventlog.InFlight
}
