package explain

import (
	"fmt"
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/result/eventlog"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// aborted says whether a record was in a transaction that was aborted.
func (t *teller) aborted(r *eventlog.Record) bool { return r.Batch >= 0 && t.Batches[r.Batch].Aborted }

// leftOpen tells of a record in the transaction that was open when its producer died.
func (t *teller) leftOpen(r *eventlog.Record, died time.Duration) {
	t.told.Class = "left open"
	t.attempts(r.Batch, died)
	t.appended(t.appends(r.Batch), r.Index)
	t.step(died, "its transaction is open, and there is nobody to commit it")
	config := &t.Spec.Producers[t.Producers[r.Producer].Spec].Config
	t.rule("A coordinator aborts an open transaction when transaction.timeout.ms ("+span(config.TransactionTimeout)+
		") is over, or when a new process begins with its transactional.id. Who reads with isolation.level=read_committed waits until then for all that stands behind its first record, and never gets its own.",
		"core/.../coordinator/transaction/TransactionCoordinator.scala; storage/.../log/UnifiedLog.java, lastStableOffset")
	t.advise("an application that sends again what it had not committed", "it keeps its input until the commit")
}

const classTimedOut = "transaction timeout"

// transactionTimedOut explains a record in a transaction that the coordinator aborted while its producer was running.
func (t *teller) transactionTimedOut(r *eventlog.Record) {
	t.told.Class = classTimedOut
	aborted := r.At
	if i := slices.IndexFunc(t.Timeouts, func(x eventlog.TransactionTimeout) bool {
		return x.Producer == r.Producer && x.Epoch == t.Batches[r.Batch].Transaction
	}); i >= 0 {
		aborted = t.Timeouts[i].At
	}
	producer := &t.Spec.Producers[t.Producers[r.Producer].Spec]
	timeout := producer.Config.TransactionTimeout
	t.attempts(r.Batch, t.End)
	t.appended(t.appends(r.Batch), r.Index)
	t.step(aborted, "the coordinator aborts the transaction, which has been open for longer than transaction.timeout.ms (%s)", span(timeout))
	t.rule("The coordinator aborts a transaction that exceeds transaction.timeout.ms and fences its producer. Consumers with isolation.level=read_committed skip its records.",
		"core/.../coordinator/transaction/TransactionCoordinator.scala, abortTimedOutTransactions")
	if producer.CommitEvery >= timeout {
		t.told.Why = commitsTooRarely("the producer", producer)
		t.cure(fmt.Sprintf("commit more often than every %s", span(producer.CommitEvery)), "more requests to the transaction coordinator",
			scenario.Override{Path: "producers." + producer.Name + ".transactions.every", Value: fmt.Sprintf("%d ms", max(1, timeout.Milliseconds()/2))})
	} else {
		t.cluster(t.Batches[r.Batch].Partition, aborted-timeout-t.config().TransactionCheckInterval, aborted, -1)
	}
	if longer := min(4*max(timeout, producer.CommitEvery), t.config().TransactionTimeoutMax); longer > max(timeout, producer.CommitEvery) {
		t.cure(fmt.Sprintf("a longer transaction.timeout.ms than %s", span(timeout)), "read_committed consumers wait longer after a producer crashes",
			producerSetting(producer, "transaction.timeout.ms", longer))
	}
	t.advise("an application that resends the records of an aborted transaction", "it keeps its input until the commit")
}

// commitsTooRarely explains why the transactions of a producer time out.
func commitsTooRarely(subject string, p *scenario.Producer) string {
	return fmt.Sprintf("%s commits every %s, but the coordinator aborts a transaction after transaction.timeout.ms (%s)",
		subject, span(p.CommitEvery), span(p.Config.TransactionTimeout))
}

// whyTransactionsAbort names the first producer or forwarding group whose transactions time out without any fault.
// It returns "" if there is none.
func whyTransactionsAbort(spec *scenario.Spec) string {
	aborts := func(p *scenario.Producer, topic int) bool {
		return p.AbortedShare(&spec.Clusters[spec.Topics[topic].Cluster].Config) > 0
	}
	for i := range spec.Producers {
		if p := &spec.Producers[i]; aborts(p, p.Topic) {
			return commitsTooRarely("producer "+p.Name, p)
		}
	}
	for i := range spec.Groups {
		if g := &spec.Groups[i]; g.Writer != nil && g.Forward != nil && aborts(g.Writer, *g.Forward) {
			return commitsTooRarely("group "+g.Name, g.Writer)
		}
	}
	return ""
}
