package ledger

import (
	"errors"
	"slices"

	"github.com/kafkasim/kafkasim/harness/journal"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// A copied is a record that a member of a group made of one that it had read.
type copied struct {
	record

	of    *record
	group int
}

// A passage is what became of the copies of a record.
type passage uint8

const (
	waits   passage = iota // for a group that copies it, or for readers of the copy
	skipped                // readers have gone past a copy
	gone                   // a copy that was acknowledged is in no log
)

// readCopies reads what members have written, as their journals tell.
func (a *accounting) readCopies() error {
	a.byID = map[journal.ID]int{}
	for i := range a.o.Journals {
		file := &a.o.Journals[i]
		if file.Header.Role != journal.RoleConsumer || a.spec.Groups[file.Header.Index].Writer == nil {
			continue
		}
		if err := a.readCopier(file); err != nil {
			return err
		}
	}
	return nil
}

// readCopier reads the journal of a member.
func (a *accounting) readCopier(file *journal.File) error {
	type place struct {
		Partition

		offset int64
	}
	processed := map[place]journal.ID{} // read by key only
	for k := range file.Entries {
		e := &file.Entries[k]
		at := a.nanos(e.At)
		switch e.Kind { //nolint:exhaustive // the others tell of no copy
		case journal.Processed:
			processed[place{partitionOf(e), e.Offset}] = e.ID
		case journal.Sent:
			of := a.record(processed[place{partitionOf(e), e.Offset}])
			if of == nil {
				return errors.New("a member has copied a record that it has not processed")
			}
			a.byID[e.ID] = len(a.copies)
			a.copies = append(a.copies, &copied{group: file.Header.Index, of: of, record: record{
				intended: a.nanos(e.Intended), waiting: at, settled: a.end, offset: nowhere, partition: nowhere,
				producer: e.ID.Producer, topic: uint16(*a.spec.Groups[file.Header.Index].Forward), sent: true, handed: at <= a.end,
			}})
		case journal.Acked, journal.Failed:
			if c, known := a.byID[e.ID]; known && at <= a.end {
				r := &a.copies[c].record
				r.partition, r.settled, r.fate = e.Partition, at, failed
				if e.Kind == journal.Acked {
					r.fate, r.offset = acked, e.Offset
				}
			}
		}
	}
	return nil
}

// settleCopies finds what has become of every copy that readers see.
func (a *accounting) settleCopies() {
	a.eachPartition(func(at Partition, b *partitionBook) {
		for i, r := range b.log.records {
			if r == nil || int(r.producer) < len(a.producers) {
				continue
			}
			r.copies = 1
			if missing := a.topics[at.Topic].mask &^ r.done; missing != 0 {
				r.passage = skipped
				if !a.passed(at, b.log.start+int64(i), missing) {
					r.passage = waits
				}
				continue
			}
			r.through = 1
		}
	})
	for _, c := range a.copies {
		once := a.spec.Groups[c.group].Delivery == scenario.ExactlyOnce
		switch {
		case c.through != 0:
			c.of.through |= 1 << c.group
		case c.passage == skipped:
			c.of.passage = skipped
		case c.copies == 0 && c.fate == acked && !once: // else its transaction was aborted
			c.of.passage = gone
		}
	}
}

// copiers are the groups, by bit, that copy the records of a topic, and whether nobody makes up for what one of them
// has not written.
func (a *accounting) copiers(topic uint16) (groups uint32, final bool) {
	for g := range a.spec.Groups {
		if s := &a.spec.Groups[g]; s.Writer != nil && slices.Contains(s.Topics, int(topic)) {
			groups |= 1 << g
			final = final || s.Delivery == scenario.AtMostOnce
		}
	}
	return groups, final
}

// inDoubt says whether what a group has processed counts only when its transaction is committed.
func (a *accounting) inDoubt(b *groupBook) bool {
	return a.spec.Groups[b.index].Delivery == scenario.ExactlyOnce
}

// decide counts what was processed of a partition below an offset that is committed now.
func (a *accounting) decide(b *groupBook, s *share, committed int64, now instant) {
	rest := s.doubt[:0]
	for _, e := range s.doubt {
		if e.Offset < committed {
			a.process(b, e, now)
		} else {
			rest = append(rest, e)
		}
	}
	s.doubt = rest
}
