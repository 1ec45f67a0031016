package batch

import (
	"github.com/kafkasim/kafkasim/models/kafka/producer"
	"github.com/kafkasim/kafkasim/sim"
)

// A stint is how far an application is with the transaction in which it writes.
type stint struct {
	stage  stintStage
	number int64             // of the transaction; events of earlier ones are stale
	epoch  int32             // the producer epoch in which it sends
	open   bool              // it has sent something since the last commit
	offset bool              // the group's coordinator has the offsets that are committed with it
	held   []producer.Record // what it is to send when the commit is done
}

// A stintStage is what it does.
type stintStage uint8

const (
	writing  stintStage = iota
	flushing            // it commits, and what it has sent is not all answered
	ending              // it waits for the coordinator
	ended               // the coordinator has decided, and its response is on the way
)

// mayWrite says whether an application may send a record now, which begins a transaction if none is open. While it commits it
// keeps the record (KafkaProducer.commitTransaction blocks, and there is one transaction at a time).
func (w *producers) mayWrite(now sim.Time, i producerID, r producer.Record) bool {
	s := &w.producer[i].stint
	if s.stage != writing {
		s.held = append(s.held, r)
		return false
	}
	if !s.open {
		s.open = true
		s.number++
		w.engine.Schedule(now.Add(w.plan.spec.Producers[w.plan.producers[i].producer].CommitEvery), evTransaction, w.producerNode(i), s.number)
	}
	return true
}

// onTransactionDue is an application that commits its transaction, or asks its coordinator again. A commit waits for all
// that was sent before it, and lets nothing linger.
func (w *producers) onTransactionDue(now sim.Time, i producerID, number int64) {
	p := &w.producer[i]
	switch {
	case p.down || p.stint.number != number:
	case p.stint.stage == ending:
		w.endTransaction(now, i)
	case p.stint.stage == writing && w.worker(i) >= 0:
		w.up.workDue(now, w.worker(i))
	default:
		w.commit(now, i)
	}
}

// commit begins the end of a transaction.
func (w *producers) commit(now sim.Time, i producerID) {
	p := &w.producer[i]
	p.stint.stage = flushing
	p.stint.number++ // it may have come before its time
	w.act(now, i, p.machine.Flush(now, w.effects[:0]))
	w.flushed(now, i)
}

// flushed goes on with a commit if nothing is under way any more.
func (w *producers) flushed(now sim.Time, i producerID) {
	p := &w.producer[i]
	if p.stint.stage == flushing && p.machine.Oldest() == sim.Never && p.machine.Waiting() == 0 {
		p.stint.stage = ending
		w.endTransaction(now, i)
	}
}

// endTransaction asks the coordinator to commit. Where nothing was written there is nobody to ask.
func (w *producers) endTransaction(now sim.Time, i producerID) {
	p := &w.producer[i]
	if w.isFenced(i) {
		w.recoverFromAbort(now, i)
		return
	}
	if m := w.worker(i); m >= 0 && !p.stint.offset {
		switch wait, how := w.offerOffsets(now, m); how {
		case offerRefused:
			w.abortWork(now, i)
		case offerTaken:
			p.stint.offset = true
			fallthrough
		case offerLater:
			w.engine.Schedule(now.Add(wait), evTransaction, w.producerNode(i), p.stint.number)
		}
		return
	}
	at := now
	if t := &w.transactions.of[i]; t.began != sim.Never && !t.decided {
		answered, done := w.decide(now, i)
		if !done {
			w.engine.Schedule(now.Add(max(p.config.RetryBackoff, markersWait)), evTransaction, w.producerNode(i), p.stint.number)
			return
		}
		at, p.stint.epoch = answered, t.epoch
	}
	p.stint.stage = ended
	w.engine.Schedule(at, evCommitted, w.producerNode(i), p.stint.number)
}

// isFenced reports whether the coordinator has aborted a producer's transaction and the application has not started a new one.
func (w *producers) isFenced(i producerID) bool {
	return w.producer[i].config.Transactional && w.producer[i].stint.epoch != w.transactions.of[i].epoch
}

// onFenced handles a batch that fails after the coordinator has aborted its transaction. The application ends the
// transaction without waiting for its commit interval.
func (w *producers) onFenced(now sim.Time, i producerID, b *batchState) {
	b.aborted, b.timedOut = true, true
	if s := &w.producer[i].stint; s.stage == writing && w.isFenced(i) {
		w.engine.Schedule(now, evTransaction, w.producerNode(i), s.number)
	}
}

// recoverFromAbort lets a fenced application continue with a new transaction. An exactly-once consumer reads its input again.
// Other applications do not resend the aborted records, just as they do not resend records that expire.
func (w *producers) recoverFromAbort(now sim.Time, i producerID) {
	if w.worker(i) >= 0 {
		w.abortWork(now, i)
		return
	}
	s := &w.producer[i].stint
	s.stage, s.epoch = ended, w.transactions.of[i].epoch
	w.engine.Schedule(now, evCommitted, w.producerNode(i), s.number)
}

// initTransactions aborts what the previous process left open, and gives a new process an epoch that fences the requests
// still in flight (TransactionCoordinator.handleInitProducerId).
func (w *producers) initTransactions(now sim.Time, i producerID) {
	if !w.producer[i].config.Transactional {
		return
	}
	w.abortTransaction(now, i)
	w.transactions.of[i].epoch++
	w.producer[i].stint.epoch = w.transactions.of[i].epoch
}

// onCommitted lets an application continue when its transaction has ended.
func (w *producers) onCommitted(now sim.Time, i producerID, number int64) {
	p := &w.producer[i]
	if p.down || p.stint.number != number {
		return
	}
	p.stint.stage, p.stint.open, p.stint.offset = writing, false, false
	held := p.stint.held
	p.stint.held = nil
	for _, r := range held {
		if w.mayWrite(now, i, r) {
			w.hand(now, i, r)
		}
	}
	if p.stint.held == nil {
		p.stint.held = held[:0]
	}
	if m := w.worker(i); m >= 0 {
		w.up.workCommitted(now, m)
	}
}

// dropStint is the end of a process whose application had not sent everything.
func (w *producers) dropStint(i producerID) {
	s := &w.producer[i].stint
	for _, r := range s.held {
		w.noteDropped(i, recordID(r.ID), producer.OutcomeCrashed)
	}
	*s = stint{number: s.number + 1, epoch: s.epoch, held: s.held[:0]}
}

// abortWork is a member that cannot commit: it aborts its transaction, and begins again behind what is committed.
func (w *producers) abortWork(now sim.Time, i producerID) {
	p := &w.producer[i]
	w.abortTransaction(now, i)
	p.stint = stint{number: p.stint.number + 1, epoch: w.transactions.of[i].epoch, held: p.stint.held[:0]}
	w.up.workAborted(now, w.worker(i))
}
