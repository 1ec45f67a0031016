package batch

import (
	"slices"

	"github.com/kafkasim/kafkasim/models/kafka"
	"github.com/kafkasim/kafkasim/models/kafka/producer"
	"github.com/kafkasim/kafkasim/sim"
)

// A copied is a record that a member has handed to its producer, and that its group has not committed yet.
type copied struct {
	record  recordID // the copy
	flat    flatID   // where the original stands
	offset  kafka.Offset
	life    int64
	arrived bool
}

// forward hands the records of a poll to the member's producer, if its group copies what it reads, or those that it has
// to try again. A record with a key keeps its partition.
func (cl *clients) forward(now sim.Time, i memberID) {
	m := &cl.cluster.consumers.members[i]
	if m.writer < 0 || m.failed {
		return
	}
	p, copies := &cl.cluster.producer[m.writer], succeeds
	if m.config.Writer == nil {
		copies = handsOn
	}
	for k := range m.polled {
		r := &m.polled[k]
		at := m.slot[r.flat]
		if at < 0 || m.exactlyOnce() && !m.stillOwns(r) {
			continue // it is another member's
		}
		if r.trial != copies {
			continue
		}
		partition := producer.AnyPartition
		if p.keys != nil {
			partition = int32(cl.plan.partitions[m.owned[at].partition].number % p.spread)
		}
		if r.trial == handsOn {
			partition, r.trial = cl.partitionOfRetry(m, r), handedOn
		}
		m.copies = append(m.copies, copied{record: recordID(len(cl.cluster.records)), flat: r.flat, offset: r.offset, life: m.owned[at].life})
		cl.cluster.originals.note(recordID(len(cl.cluster.records)), original{record: r.record, group: int32(m.group)})
		cl.offer(now, m.writer, partition, cl.cluster.sizes[r.record])
	}
}

// full says whether a member's producer has no room, or commits, so that the member reads nothing.
func (cl *clients) full(m *memberState) bool {
	return m.writer >= 0 && (cl.cluster.producer[m.writer].machine.Waiting() > 0 || m.exactlyOnce() && cl.cluster.producer[m.writer].stint.stage != writing)
}

// copiesArrived is the answer to a batch of copies: what is in the log may be committed, and there may be room again.
func (cl *clients) copiesArrived(now sim.Time, i memberID, id batchID) {
	m := &cl.cluster.consumers.members[i]
	for r := cl.cluster.batches[id].first; r >= 0; r = cl.cluster.records[r].next {
		at, found := slices.BinarySearchFunc(m.copies, r, func(c copied, r recordID) int { return int(c.record - r) })
		if found {
			m.copies[at].arrived = true
		}
	}
	first := slices.IndexFunc(m.copies, func(c copied) bool { return !c.arrived })
	if first < 0 {
		first = len(m.copies)
	}
	m.copies = slices.Delete(m.copies, 0, first)
	if m.polling && m.head < len(m.buffered) {
		cl.pollNow(now, i)
	}
}

// copyRefused is a copy that can never be written: the member does nothing more. So does a task of MirrorMaker 2, whose
// partitions stay with it until somebody restarts it (AbstractWorkerSourceTask.sendRecords,
// WorkerSourceTask.producerSendFailed).
func (cl *clients) copyRefused(i memberID) {
	m := &cl.cluster.consumers.members[i]
	if m.failed {
		return
	}
	m.failed = true
	cl.warn(cl.plan.spec.Refused(m.config))
	cl.goBack(m)
}

// goBack lets what a failed member has read and not written count as unread.
func (cl *clients) goBack(m *memberState) {
	m.holdBack()
	for k := range m.owned {
		o := &m.owned[k]
		o.stopped = true
		if o.unwritten >= 0 {
			o.done = o.unwritten
			cl.cluster.consumers.groups[m.group].processed[o.flat] = o.done
		}
	}
}

// holdBack finds the first record of each partition whose copy has not arrived: no later position is committed.
func (m *memberState) holdBack() {
	for k := range m.owned {
		m.owned[k].unwritten = -1
	}
	for _, c := range slices.Backward(m.copies) {
		if at := m.slot[c.flat]; at >= 0 && m.owned[at].life == c.life && !c.arrived {
			m.owned[at].unwritten = c.offset
		}
	}
}
