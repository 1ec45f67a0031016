package ledger

import (
	"errors"
	"fmt"
	"slices"

	"github.com/kafkasim/kafkasim/models/result/tally"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// A finalLog is a partition's log as it was read back, and what is known of
// records that it lost.
type finalLog struct {
	start   int64
	records []*record // by offset from start on; nil where there is none of ours
	// gone are records that were acknowledged at an offset which is another's now, or
	// nobody's.
	gone    map[int64][]*record
	markers []int64 // ascending: offsets that nobody is handed
}

// between counts the offsets from … to−1 but for markers.
func (l *finalLog) between(from, to int64) int64 {
	first, _ := slices.BinarySearch(l.markers, from)
	last, _ := slices.BinarySearch(l.markers, to)
	return to - from - int64(last-first)
}

// past is the first offset from one on that is no marker.
func (l *finalLog) past(offset int64) int64 {
	at, found := slices.BinarySearch(l.markers, offset)
	for ; found && at < len(l.markers) && l.markers[at] == offset; at++ {
		offset++
	}
	return offset
}

// A wait is a change of how many records of a partition wait for an answer.
type wait struct {
	at      instant
	settles bool // one ends, else one begins
	acked   bool
}

// readLogs finds every record in the final logs.
func (a *accounting) readLogs() error {
	var wrong error
	a.eachPartition(func(at Partition, _ *partitionBook) {
		if wrong == nil {
			wrong = a.readLog(at)
		}
	})
	a.each(a.place)
	for _, c := range a.copies {
		a.place(0, &c.record)
	}
	a.eachPartition(func(_ Partition, b *partitionBook) {
		b.stall = longestGap(b.waiting, a.warm, a.end)
		b.waiting = nil
	})
	return wrong
}

// place notes for a record's partition that it waited there for an answer, and that
// it was where the final log has something else.
func (a *accounting) place(_ int, r *record) {
	if r.partition == nowhere || !a.known(Partition{r.topic, r.partition}) {
		return
	}
	b := a.partition(Partition{r.topic, r.partition})
	if r.fate == acked && r.offset >= 0 && b.log.find(r.offset) != r {
		if b.log.gone == nil {
			b.log.gone = map[int64][]*record{}
		}
		b.log.gone[r.offset] = append(b.log.gone[r.offset], r)
	}
	if !r.handed || r.fate == dropped || r.waiting >= a.end {
		return // the client never had it
	}
	b.waiting = append(b.waiting, wait{at: r.waiting})
	if r.fate != open {
		b.waiting = append(b.waiting, wait{at: r.settled, settles: true, acked: r.fate == acked})
	}
}

func (a *accounting) readLog(at Partition) error {
	log := &a.partition(at).log
	log.start, log.markers = a.o.LogStart[at], a.o.Markers[at]
	for _, l := range a.o.Logs[at] {
		r := a.record(l.ID)
		if r == nil || r.topic != at.Topic || !r.sent {
			return fmt.Errorf("%s has at offset %d a record that nobody has sent there: %+v", a.partitionName(at), l.Offset, l.ID)
		}
		if l.Offset < log.start {
			return fmt.Errorf("%s begins at offset %d, and has a record at %d", a.partitionName(at), log.start, l.Offset)
		}
		for log.start+int64(len(log.records)) <= l.Offset {
			log.records = append(log.records, nil)
		}
		if log.records[l.Offset-log.start] != nil {
			return fmt.Errorf("%s has two records at offset %d", a.partitionName(at), l.Offset)
		}
		log.records[l.Offset-log.start] = r
		if r.partition == nowhere {
			r.partition = at.Partition
		}
	}
	return nil
}

// find is the record at an offset, or nil.
func (l *finalLog) find(offset int64) *record {
	if i := offset - l.start; i >= 0 && i < int64(len(l.records)) {
		return l.records[i]
	}
	return nil
}

// oldest is the first record from an offset on and below a high watermark as it
// was at an instant, or nil: one that came into being later is not it.
func (l *finalLog) oldest(offset, hw int64, now instant) *record {
	for ; offset < hw; offset++ {
		if r := l.find(offset); r != nil && r.intended <= now {
			return r
		}
		for _, r := range slices.Backward(l.gone[offset]) {
			if r.intended <= now {
				return r
			}
		}
	}
	return nil
}

// longestGap is the longest time without an acknowledgement on a partition while a
// record waits for one, as far as it lies behind the warm-up. What waits at the end
// of the run waits until then.
func longestGap(waits []wait, warm, end instant) (longest instant) {
	slices.SortStableFunc(waits, func(x, y wait) int {
		if x.at == y.at && x.settles != y.settles {
			if y.settles {
				return -1
			}
			return 1
		}
		return compare(x.at, y.at)
	})
	from, waiting := instant(0), 0
	closeGap := func(at instant) {
		longest = max(longest, at-max(from, warm))
		from = at
	}
	for _, w := range waits {
		if w.settles {
			waiting--
			if w.acked || waiting == 0 {
				closeGap(w.at)
			}
			continue
		}
		if waiting == 0 {
			from = w.at
		}
		waiting++
	}
	if waiting > 0 {
		closeGap(end)
	}
	return longest
}

// settle gives every record its end, the final logs first (design: the ledger).
func (a *accounting) settle() error {
	a.settleCopies()
	a.eachPartition(func(at Partition, _ *partitionBook) { a.settleLog(at) })
	a.each(a.settleRecord)
	for p := range a.producers {
		s := &a.producers[p].sum
		ends := s.Delivered + s.LostAcked + s.LostBuffer + s.LostExpired + s.LostUnconfirmed + s.LostClientCrash +
			s.LostRetention + s.LostSkipped + s.InFlight
		if ends != s.Generated {
			return errors.New("producer " + a.spec.Producers[p].Name + ": not every record has exactly one end")
		}
	}
	return nil
}

// settleLog ends the records of a final log.
func (a *accounting) settleLog(at Partition) {
	log, mask := &a.partition(at).log, a.topics[at.Topic].mask
	copiers, final := a.copiers(at.Topic)
	for i, r := range log.records {
		if r == nil || int(r.producer) >= len(a.producers) {
			continue
		}
		s := a.sumOf(r)
		if r.copies < 255 {
			r.copies++
		}
		if r.copies > 1 {
			s.DuplicatedWrite++
			continue
		}
		missing := mask &^ r.done
		switch {
		case missing == 0 && r.through&copiers == copiers:
			s.Delivered++
		case missing == 0 && r.passage == gone:
			s.LostAcked++
		case missing == 0 && (r.passage == skipped || final):
			s.LostSkipped++
		case missing == 0:
			s.InFlight++
		case a.passed(at, log.start+int64(i), missing):
			s.LostSkipped++
		default:
			s.InFlight++
		}
		if r.fate == failed {
			s.Phantom++
		}
	}
}

// passed reports whether every group that misses the record at an offset has gone
// past it for good.
func (a *accounting) passed(at Partition, offset int64, missing uint32) bool {
	for g := range a.groups {
		if missing&(1<<g) != 0 && a.groups[g].next(at) <= offset {
			return false
		}
	}
	return true
}

// settleRecord ends a record that is in no final log.
func (a *accounting) settleRecord(p int, r *record) {
	if r.copies > 0 {
		return
	}
	s := &a.producers[p].sum
	mask := a.topics[r.topic].mask
	confirmed := r.fate == acked && a.spec.Producers[p].Config.Acks != scenario.AcksNone
	retired := r.offset >= 0 && r.partition != nowhere && r.offset < a.partition(Partition{r.topic, r.partition}).log.start
	aborted := !retired && a.aborted(p, r)
	if confirmed && r.offset >= 0 && !retired && !aborted {
		s.Truncated++
	}
	switch {
	case mask != 0 && r.done&mask == mask, retired && mask == 0:
		s.Delivered++
	case retired:
		s.LostRetention++
	case r.fate == open:
		s.InFlight++
	case r.fate == dropped:
		s.LostBuffer++
	case r.fate == failed:
		s.LostExpired++
	case r.fate == crashed, aborted:
		s.LostClientCrash++
	case confirmed:
		s.LostAcked++
	default:
		s.LostUnconfirmed++
	}
}

// aborted says whether a record that is in no final log is of a transaction that was: the log still has its offset,
// and shows nothing there. Had the log been cut, something else would have taken the offset.
func (a *accounting) aborted(p int, r *record) bool {
	at := Partition{r.topic, r.partition}
	if !a.spec.Producers[p].Config.Transactional || r.fate != acked || !a.known(at) {
		return false
	}
	log := &a.partition(at).log
	return r.offset >= 0 && r.offset < a.o.LogEnd[at] && log.find(r.offset) == nil && log.past(r.offset) == r.offset
}

// sumOf is the ledger of a record's producer.
func (a *accounting) sumOf(r *record) *tally.Records { return &a.producers[r.producer].sum }
