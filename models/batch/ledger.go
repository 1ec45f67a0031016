package batch

import (
	"github.com/kafkasim/kafkasim/models/kafka"
	"github.com/kafkasim/kafkasim/models/kafka/producer"
	"github.com/kafkasim/kafkasim/models/result/eventlog"
)

// A fateCount says how many records of a producer met which end.
type fateCount struct {
	ends                               [eventlog.LostSkipped + 1]int64
	acked, truncated, phantom, written int64
}

// end gives a record its end.
func (w *world) end(c *fateCount, r recordID, end eventlog.End) {
	c.ends[end]++
	w.cluster.originals.ended(r, end)
	w.tellEnd(r, end)
}

// endAborted settles a record of an aborted transaction: either its producer died, or the transaction timed out and the
// application got an error.
func (w *world) endAborted(c *fateCount, r recordID, b *batchState) {
	if !b.timedOut {
		w.end(c, r, eventlog.LostClientCrash)
		return
	}
	w.end(c, r, eventlog.LostExpired)
	if int(r) < len(w.cluster.originals.of) {
		w.cluster.originals.of[r].timedOut = true
	}
}

// finalLog is the log that counts at the end of a run: the registered leader's.
// While there is none, or its process does not serve, nothing is decided: then it is
// the most recent, the longest of those that end in the newest leader epoch. It has
// all that is committed, whoever will lead (the order of Raft's elections, section
// 5.4.1); a longer one that ends in an older epoch is a former leader's, which went
// on after its successor was elected.
func (w *world) finalLog(p kafka.PartitionID) *replicaLog {
	base := w.plan.partitions[p].replica
	if s := &w.cluster.control.image[p]; s.Leader != kafka.NoReplica {
		if lead := &w.cluster.replicas[base+int(s.Leader)]; w.net.processes[lead.broker].up && w.net.serving(lead.broker) {
			return &lead.log
		}
	}
	best := &w.cluster.replicas[base].log
	for i := range w.cluster.assigned[p] {
		if log := &w.cluster.replicas[base+i].log; log.moreRecent(best) {
			best = log
		}
	}
	return best
}

// settle gives every record its end (design: the ledger) and returns the counts
// by producer.
func (w *world) settle() []fateCount {
	counts := make([]fateCount, len(w.plan.spec.Producers))
	if len(counts) > w.plan.own {
		w.cluster.originals.ends = make([]eventlog.End, len(w.cluster.records))
		w.leaveToRetries()
	}
	for i := range w.cluster.producer {
		p := &w.cluster.producer[i]
		for local, id := range p.global {
			if id != noBatch {
				w.clients.globalBatch(producerID(i), producer.BatchID(local)) // its final number of records
			}
		}
		counts[w.plan.producers[i].producer].ends[eventlog.InFlight] += int64(p.machine.Waiting() + len(p.stint.held))
	}
	for p := range w.plan.partitions {
		if !w.plan.topics[w.plan.partitions[p].topic].internal {
			w.settleLog(counts, kafka.PartitionID(p))
		}
	}
	for id := range w.cluster.batches {
		b := &w.cluster.batches[id]
		if b.fate != fateCommit {
			w.settleBatch(&counts[w.plan.producers[b.producer].producer], b)
		}
	}
	for i := range w.cluster.observed.producers {
		o := &w.cluster.observed.producers[i]
		counts[i].ends[eventlog.LostExpired] += o.tooLarge
		counts[i].ends[eventlog.LostClientCrash] += o.crashed
	}
	w.followCopies(counts)
	return counts
}

// settleLog finds the batches that are in a partition's final log, and the ends
// of their records.
func (w *world) settleLog(counts []fateCount, p kafka.PartitionID) {
	log := w.finalLog(p)
	mask := w.plan.topics[w.plan.partitions[p].topic].groupBits
	for _, e := range log.entries {
		b := &w.cluster.batches[e.batch]
		if b.fate == fateCommit {
			continue
		}
		c := &counts[w.plan.producers[b.producer].producer]
		if b.found < 255 {
			b.found++
		}
		if b.found > 1 {
			c.written += int64(b.count)
			continue
		}
		passed := w.groupsPast(p, e.base)
		k := kafka.Offset(0)
		for r := b.first; r >= 0; r = w.cluster.records[r].next {
			missing := mask &^ w.cluster.records[r].done
			switch {
			case b.aborted && (missing != 0 || mask == 0):
				w.endAborted(c, r, b)
			case missing == 0:
				w.end(c, r, eventlog.Delivered)
			case w.passedBy(p, e.base+k, missing, passed):
				w.end(c, r, eventlog.LostSkipped)
			default:
				w.end(c, r, eventlog.InFlight)
			}
			k++
		}
		if b.fate == fateFailed && !b.aborted {
			c.phantom += int64(b.count)
		}
	}
}

// groupsPast is a quick look at which groups are past an offset.
func (w *world) groupsPast(p kafka.PartitionID, offset kafka.Offset) uint32 {
	past := uint32(0)
	at := &w.plan.partitions[p]
	for _, r := range w.plan.topics[at.topic].readers {
		if w.nextOf(r.group, r.flat+int32(at.number)) > offset {
			past |= 1 << w.plan.groups[r.group].bit
		}
	}
	return past
}

// passedBy says whether every group that misses the record at an offset has gone
// past it for good.
func (w *world) passedBy(p kafka.PartitionID, offset kafka.Offset, missing, past uint32) bool {
	if missing&^past != 0 {
		return false
	}
	at := &w.plan.partitions[p]
	for _, r := range w.plan.topics[at.topic].readers {
		bit := uint32(1) << w.plan.groups[r.group].bit
		if missing&bit != 0 && w.nextOf(r.group, r.flat+int32(at.number)) <= offset {
			return false
		}
	}
	return true
}

// nextOf is the offset that a group would process next in a partition: its
// owner's position, or else what is committed.
func (w *world) nextOf(g int, flat int32) kafka.Offset {
	gs := &w.cluster.consumers.groups[g]
	if i := gs.owner[flat]; i >= 0 && !w.cluster.consumers.members[i].exactlyOnce() {
		m := &w.cluster.consumers.members[i]
		if at := m.slot[flat]; at >= 0 {
			if done := m.owned[at].done; done >= 0 {
				return done
			}
		}
	}
	return max(gs.committed[flat], 0)
}

// settleBatch gives the records of a batch their end that are not in the final
// log.
func (w *world) settleBatch(c *fateCount, b *batchState) {
	n := int64(b.count)
	acked := b.fate == fateAcked
	confirmed := acked && w.cluster.producer[b.producer].config.Acks != acksNone
	if acked {
		c.acked += n
	}
	if b.found > 0 {
		return
	}
	if confirmed && b.appended > 0 && !b.retired {
		c.truncated += n
		w.cluster.checkGone(b)
	}
	mask := w.plan.topics[w.plan.partitions[b.partition].topic].groupBits
	for r := b.first; r >= 0; r = w.cluster.records[r].next {
		switch {
		case mask != 0 && w.cluster.records[r].done&mask == mask, b.retired && mask == 0:
			w.end(c, r, eventlog.Delivered)
		case b.aborted:
			w.endAborted(c, r, b)
		case b.retired:
			w.end(c, r, eventlog.LostRetention)
		case b.fate == fateOpen:
			w.end(c, r, eventlog.InFlight)
		case b.fate == fateFailed:
			w.end(c, r, eventlog.LostExpired)
		case b.fate == fateCrashed:
			w.end(c, r, eventlog.LostClientCrash)
		case confirmed:
			w.end(c, r, eventlog.LostAcked)
		default:
			w.end(c, r, eventlog.LostUnconfirmed)
		}
	}
}
