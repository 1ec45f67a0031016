package explain

import (
	"fmt"
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/result/eventlog"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// wasAborted reports whether a record was part of an aborted transaction.
func (t *explainer) wasAborted(r *eventlog.Record) bool {
	return r.Batch >= 0 && t.Batches[r.Batch].Aborted
}

// explainAbandonedTransaction explains a record in a transaction that was open when its producer
// crashed.
func (t *explainer) explainAbandonedTransaction(r *eventlog.Record, died time.Duration) {
	t.explanation.Class = "left open"
	t.addSendSteps(r.Batch, died)
	t.addAppendSteps(t.appendsOf(r.Batch), r.Index)
	t.addStep(died, "its transaction is open, and there is nobody to commit it")
	config := &t.Spec.Producers[t.Producers[r.Producer].SpecIndex].Config
	t.addRule("A coordinator aborts an open transaction when transaction.timeout.ms ("+formatDuration(config.TransactionTimeout)+
		") is over, or when a new process begins with its transactional.id. Who reads with isolation.level=read_committed waits until then for all that stands behind its first record, and never gets its own.",
		"core/.../coordinator/transaction/TransactionCoordinator.scala; storage/.../log/UnifiedLog.java, lastStableOffset")
	t.addManualFix("an application that sends again what it had not committed", "it keeps its input until the commit")
}

const classTransactionTimeout = "transaction timeout"

// explainTransactionTimeout explains a record in a transaction that the coordinator aborted while its producer was running.
func (t *explainer) explainTransactionTimeout(r *eventlog.Record) {
	t.explanation.Class = classTransactionTimeout
	aborted := r.At
	if i := slices.IndexFunc(t.TransactionTimeouts, func(x eventlog.TransactionTimeout) bool {
		return x.Producer == r.Producer && x.Epoch == t.Batches[r.Batch].TransactionEpoch
	}); i >= 0 {
		aborted = t.TransactionTimeouts[i].At
	}
	producer := &t.Spec.Producers[t.Producers[r.Producer].SpecIndex]
	timeout := producer.Config.TransactionTimeout
	t.addSendSteps(r.Batch, t.End)
	t.addAppendSteps(t.appendsOf(r.Batch), r.Index)
	t.addStep(aborted, "the coordinator aborts the transaction, which has been open for longer than transaction.timeout.ms (%s)", formatDuration(timeout))
	t.addRule("The coordinator aborts a transaction that exceeds transaction.timeout.ms and fences its producer. Consumers with isolation.level=read_committed skip its records.",
		"core/.../coordinator/transaction/TransactionCoordinator.scala, abortTimedOutTransactions")
	if producer.CommitEvery >= timeout {
		t.explanation.RootCause = describeInfrequentCommits("the producer", producer)
		t.addFix(fmt.Sprintf("commit more often than every %s", formatDuration(producer.CommitEvery)), "more requests to the transaction coordinator",
			scenario.Override{Path: "producers." + producer.Name + ".transactions.every", Value: fmt.Sprintf("%d ms", max(1, timeout.Milliseconds()/2))})
	} else {
		t.addClusterSteps(t.Batches[r.Batch].Partition, aborted-timeout-t.brokerConfig().TransactionCheckInterval, aborted, -1)
	}
	if longer := min(4*max(timeout, producer.CommitEvery), t.brokerConfig().TransactionTimeoutMax); longer > max(timeout, producer.CommitEvery) {
		t.addFix(fmt.Sprintf("a longer transaction.timeout.ms than %s", formatDuration(timeout)), "read_committed consumers wait longer after a producer crashes",
			producerSetting(producer, "transaction.timeout.ms", longer))
	}
	t.addManualFix("an application that resends the records of an aborted transaction", "it keeps its input until the commit")
}

// describeInfrequentCommits explains why the transactions of a producer time out.
func describeInfrequentCommits(subject string, p *scenario.Producer) string {
	return fmt.Sprintf("%s commits every %s, but the coordinator aborts a transaction after transaction.timeout.ms (%s)",
		subject, formatDuration(p.CommitEvery), formatDuration(p.Config.TransactionTimeout))
}

// describeTransactionTimeouts names the first producer or forwarding group whose transactions time out without any fault.
// It returns "" if there is none.
func describeTransactionTimeouts(spec *scenario.Spec) string {
	aborts := func(p *scenario.Producer, topic int) bool {
		return p.AbortedShare(&spec.Clusters[spec.Topics[topic].Cluster].Config) > 0
	}
	for i := range spec.Producers {
		if p := &spec.Producers[i]; aborts(p, p.Topic) {
			return describeInfrequentCommits("producer "+p.Name, p)
		}
	}
	for i := range spec.Groups {
		if g := &spec.Groups[i]; g.Writer != nil && g.Forward != nil && aborts(g.Writer, *g.Forward) {
			return describeInfrequentCommits("group "+g.Name, g.Writer)
		}
	}
	return ""
}
