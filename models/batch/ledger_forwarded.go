package batch

import (
	"slices"

	"github.com/kafkasim/kafkasim/models/result/eventlog"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// originals are the records that groups have copied.
type originals struct {
	of   []original     // by copy
	ends []eventlog.End // by record, once the ledger is closed; empty: no group copies anything
}

// An original is a record and the group that has copied it; -1: there is none.
type original struct {
	record recordID
	group  int32
	open   bool // it was copied to be tried again, and the group has not processed it in its own place

	timedOut bool // the copy's transaction timed out
}

// note remembers a copy's original. Records that nobody has noted are no copies.
func (o *originals) note(id recordID, from original) {
	for len(o.of) < int(id) {
		o.of = append(o.of, original{record: -1, group: -1})
	}
	o.of = append(o.of, from)
}

// leaveToRetries counts records as done in their own place that a group has copied to try them again: they end as their
// copies do.
func (w *world) leaveToRetries() {
	for id := range w.cluster.originals.of {
		if from := &w.cluster.originals.of[id]; from.record >= 0 && w.plan.spec.Groups[from.group].Writer == nil {
			from.open = w.cluster.records[from.record].done>>w.plan.groups[from.group].bit&1 == 0
		}
	}
	for _, from := range w.cluster.originals.of {
		if from.open {
			w.cluster.records[from.record].done |= 1 << w.plan.groups[from.group].bit
		}
	}
}

// ended remembers how a record has ended, if that matters to others.
func (o *originals) ended(r recordID, end eventlog.End) {
	if len(o.ends) > 0 {
		o.ends[r] = end
	}
}

// A passage is what became of a record's copies: the groups whose copy has met no loss and waits nowhere, by bit, and
// how another one ended that was lost.
type passage struct {
	through uint32
	retried uint32 // groups that have only copied it to try it again
	end     eventlog.End
	lost    recordID // the copy, or copy of a copy, that ended in that way; 0: none did
}

// followCopies lets a record that groups copy end as its copies did. What has not arrived in their topic is still to be
// read in its own.
func (w *world) followCopies(counts []fateCount) {
	if len(w.cluster.originals.ends) == 0 {
		return
	}
	copiers := make([]uint32, len(w.plan.topics)) // bits of the groups that copy what they read of a topic
	for g := range w.plan.spec.Groups {
		if spec := &w.plan.spec.Groups[g]; spec.Writer != nil {
			for _, t := range spec.Topics {
				copiers[t] |= 1 << w.plan.groups[g].bit
			}
		}
	}
	passages := w.passages(copiers)
	for i := range w.cluster.batches {
		b := &w.cluster.batches[i]
		if b.fate == fateCommit || w.plan.producers[b.producer].member >= 0 {
			continue
		}
		c := &counts[w.plan.producers[b.producer].producer]
		for r := b.first; r >= 0; r = w.cluster.records[r].next {
			if was, is := w.cluster.originals.ends[r], passages[r].last(w.cluster.originals.ends[r], copiers[w.plan.partitions[b.partition].topic]); is != was {
				c.ends[was]--
				c.ends[is]++
				w.tellEnd(r, is)
				if w.recorder != nil {
					w.recorder.Records[r].LostCopy = int32(passages[r].lost)
				}
			}
		}
	}
}

// passages are those of all records.
func (w *world) passages(copiers []uint32) []passage {
	all := make([]passage, len(w.cluster.records))
	for id, from := range slices.Backward(w.cluster.originals.of) { // a copy of a copy comes later
		if from.record < 0 {
			continue
		}
		p := &all[from.record]
		if from.open {
			p.retried |= 1 << w.plan.groups[from.group].bit
		}
		lost := recordID(id)
		if w.cluster.originals.ends[id] == eventlog.Delivered {
			lost = all[id].lost
		}
		switch end := all[id].last(w.cluster.originals.ends[id], copiers[w.plan.copiesTo(from.group)]); end { //nolint:exhaustive // the others are read again
		case eventlog.Delivered:
			p.through |= 1 << w.plan.groups[from.group].bit
		case eventlog.LostAcked, eventlog.LostUnconfirmed, eventlog.LostRetention, eventlog.LostSkipped:
			p.end, p.lost = end, lost
		case eventlog.LostExpired:
			// Only an exactly-once group reads the input of an aborted transaction again.
			if all[id].end == end || from.timedOut && w.plan.spec.Groups[from.group].Delivery != scenario.ExactlyOnce {
				p.end, p.lost = end, lost
			}
		case eventlog.LostClientCrash:
			if w.plan.spec.Groups[from.group].Delivery == scenario.AtMostOnce { // nobody reads it again
				p.end, p.lost = eventlog.LostSkipped, 0
			}
		}
	}
	return all
}

// last is the end of a record with its copies, of which some groups make one.
func (p *passage) last(own eventlog.End, copiers uint32) eventlog.End {
	copiers |= p.retried
	switch {
	case own != eventlog.Delivered || p.through&copiers == copiers:
		return own
	case p.end != eventlog.Unsettled:
		return p.end
	}
	return eventlog.InFlight
}
