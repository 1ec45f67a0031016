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
func (cl *clients) mayWrite(now sim.Time, i producerID, r producer.Record) bool {
	s := &cl.cluster.producer[i].stint
	if s.stage != writing {
		s.held = append(s.held, r)
		return false
	}
	if !s.open {
		s.open = true
		s.number++
		cl.engine.Schedule(now.Add(cl.plan.spec.Producers[cl.plan.producers[i].producer].CommitEvery), evTransaction, cl.producerNode(i), s.number)
	}
	return true
}

// onTransactionDue is an application that commits its transaction, or asks its coordinator again. A commit waits for all
// that was sent before it, and lets nothing linger.
func (cl *clients) onTransactionDue(now sim.Time, i producerID, number int64) {
	p := &cl.cluster.producer[i]
	switch {
	case p.down || p.stint.number != number:
	case p.stint.stage == ending:
		cl.endTransaction(now, i)
	case p.stint.stage == writing && cl.servers.worker(i) >= 0:
		cl.workDue(now, cl.servers.worker(i))
	default:
		cl.commit(now, i)
	}
}

// commit begins the end of a transaction.
func (cl *clients) commit(now sim.Time, i producerID) {
	p := &cl.cluster.producer[i]
	p.stint.stage = flushing
	p.stint.number++ // it may have come before its time
	cl.act(now, i, p.machine.Flush(now, cl.effects[:0]))
	cl.flushed(now, i)
}

// flushed goes on with a commit if nothing is under way any more.
func (cl *clients) flushed(now sim.Time, i producerID) {
	p := &cl.cluster.producer[i]
	if p.stint.stage == flushing && p.machine.Oldest() == sim.Never && p.machine.Waiting() == 0 {
		p.stint.stage = ending
		cl.endTransaction(now, i)
	}
}

// endTransaction asks the coordinator to commit. Where nothing was written there is nobody to ask.
func (cl *clients) endTransaction(now sim.Time, i producerID) {
	p := &cl.cluster.producer[i]
	if cl.isFenced(i) {
		cl.recoverFromAbort(now, i)
		return
	}
	if m := cl.servers.worker(i); m >= 0 && !p.stint.offset {
		switch wait, how := cl.servers.offerOffsets(now, m); how {
		case offerRefused:
			cl.abortWork(now, i)
		case offerTaken:
			p.stint.offset = true
			fallthrough
		case offerLater:
			cl.engine.Schedule(now.Add(wait), evTransaction, cl.producerNode(i), p.stint.number)
		}
		return
	}
	at := now
	if t := &cl.cluster.transactions.of[i]; t.began != sim.Never && !t.decided {
		answered, done := cl.servers.decide(now, i)
		if !done {
			cl.engine.Schedule(now.Add(max(p.config.RetryBackoff, markersWait)), evTransaction, cl.producerNode(i), p.stint.number)
			return
		}
		at, p.stint.epoch = answered, t.epoch
	}
	p.stint.stage = ended
	cl.engine.Schedule(at, evCommitted, cl.producerNode(i), p.stint.number)
}

// isFenced reports whether the coordinator has aborted a producer's transaction and the application has not started a new one.
func (cl *clients) isFenced(i producerID) bool {
	return cl.cluster.producer[i].config.Transactional && cl.cluster.producer[i].stint.epoch != cl.cluster.transactions.of[i].epoch
}

// onFenced handles a batch that fails after the coordinator has aborted its transaction. The application ends the
// transaction without waiting for its commit interval.
func (cl *clients) onFenced(now sim.Time, i producerID, b *batchState) {
	b.aborted, b.timedOut = true, true
	if s := &cl.cluster.producer[i].stint; s.stage == writing && cl.isFenced(i) {
		cl.engine.Schedule(now, evTransaction, cl.producerNode(i), s.number)
	}
}

// recoverFromAbort lets a fenced application continue with a new transaction. An exactly-once consumer reads its input again.
// Other applications do not resend the aborted records, just as they do not resend records that expire.
func (cl *clients) recoverFromAbort(now sim.Time, i producerID) {
	if cl.servers.worker(i) >= 0 {
		cl.abortWork(now, i)
		return
	}
	s := &cl.cluster.producer[i].stint
	s.stage, s.epoch = ended, cl.cluster.transactions.of[i].epoch
	cl.engine.Schedule(now, evCommitted, cl.producerNode(i), s.number)
}

// initTransactions aborts what the previous process left open, and gives a new process an epoch that fences the requests
// still in flight (TransactionCoordinator.handleInitProducerId).
func (cl *clients) initTransactions(now sim.Time, i producerID) {
	if !cl.cluster.producer[i].config.Transactional {
		return
	}
	cl.servers.abortTransaction(now, i)
	cl.cluster.transactions.of[i].epoch++
	cl.cluster.producer[i].stint.epoch = cl.cluster.transactions.of[i].epoch
}

// onCommitted lets an application continue when its transaction has ended.
func (cl *clients) onCommitted(now sim.Time, i producerID, number int64) {
	p := &cl.cluster.producer[i]
	if p.down || p.stint.number != number {
		return
	}
	p.stint.stage, p.stint.open, p.stint.offset = writing, false, false
	held := p.stint.held
	p.stint.held = nil
	for _, r := range held {
		if cl.mayWrite(now, i, r) {
			cl.hand(now, i, r)
		}
	}
	if p.stint.held == nil {
		p.stint.held = held[:0]
	}
	if m := cl.servers.worker(i); m >= 0 {
		cl.workCommitted(now, m)
	}
}

// dropStint is the end of a process whose application had not sent everything.
func (cl *clients) dropStint(i producerID) {
	s := &cl.cluster.producer[i].stint
	for _, r := range s.held {
		cl.cluster.noteDropped(i, recordID(r.ID), producer.OutcomeCrashed)
	}
	*s = stint{number: s.number + 1, epoch: s.epoch, held: s.held[:0]}
}

// abortWork is a member that cannot commit: it aborts its transaction, and begins again behind what is committed.
func (cl *clients) abortWork(now sim.Time, i producerID) {
	p := &cl.cluster.producer[i]
	cl.servers.abortTransaction(now, i)
	p.stint = stint{number: p.stint.number + 1, epoch: cl.cluster.transactions.of[i].epoch, held: p.stint.held[:0]}
	cl.workAborted(now, cl.servers.worker(i))
}
