package explain

import (
	"fmt"
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/result/eventlog"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/format"
)

// wasAborted reports whether a record was part of an aborted transaction.
func (ex *explainer) wasAborted(r *eventlog.Record) bool {
	return r.Batch >= 0 && ex.Batches[r.Batch].Aborted
}

// explainAbandonedTransaction explains a record in a transaction that was open when its producer
// crashed.
func (ex *explainer) explainAbandonedTransaction(r *eventlog.Record, died time.Duration) {
	ex.explanation.FailureMode = "left open"
	ex.addSendSteps(r.Batch, died)
	ex.addAppendSteps(ex.leaderAppendsOfBatch(r.Batch), r.IndexInBatch)
	ex.addTimelineStep(died, "its transaction is left open")
	config := &ex.Spec.Producers[ex.Producers[r.Producer].ScenarioProducerIndex].Config
	ex.addKafkaRule("The coordinator aborts an open transaction after transaction.timeout.ms ("+format.Duration(config.TransactionTimeout)+
		"), or when a new producer starts with the same transactional.id. Until then, consumers with isolation.level=read_committed cannot read past its first record. They never receive the aborted records.",
		"core/.../coordinator/transaction/TransactionCoordinator.scala; storage/.../log/UnifiedLog.java, lastStableOffset")
	ex.addManualFix("make the application resend uncommitted records after a restart", "the application has to keep its input until the commit")
}

// transactionTimeoutOf returns the index into TransactionTimeouts of a record's transaction, or -1.
func (ex *explainer) transactionTimeoutOf(r *eventlog.Record) int {
	return slices.IndexFunc(ex.TransactionTimeouts, func(x eventlog.TransactionTimeout) bool {
		return x.Producer == r.Producer && x.ProducerEpoch == ex.Batches[r.Batch].TransactionEpoch
	})
}

// wasAbortedByApplication reports whether a record's transaction was aborted because one of its batches
// failed.
func (ex *explainer) wasAbortedByApplication(r *eventlog.Record) bool {
	return r.Batch >= 0 && ex.Batches[r.Batch].TransactionTimedOut && ex.transactionTimeoutOf(r) < 0
}

// explainFailedTransaction explains a record in a transaction that its application aborted.
func (ex *explainer) explainFailedTransaction(r *eventlog.Record) {
	batch, failedAt := &ex.Batches[r.Batch], ex.EndTime
	for i := range ex.BatchCompletions {
		e := &ex.BatchCompletions[i]
		if b := &ex.Batches[e.Batch]; e.Outcome != eventlog.Acked && b.Producer == batch.Producer && b.TransactionEpoch == batch.TransactionEpoch {
			batch, failedAt = b, e.At
			break
		}
	}
	producer := &ex.Spec.Producers[ex.Producers[r.Producer].ScenarioProducerIndex]
	from := max(r.At, failedAt-min(failedAt, producer.Config.DeliveryTimeout))
	ex.addSendSteps(r.Batch, failedAt)
	ex.addClusterSteps(batch.Partition, from-ex.timelineLookbackDuration(batch.Partition, from), failedAt, -1)
	ex.addTimelineStep(failedAt, "a batch for %s fails, so the application has to abort the transaction", ex.Partitions[batch.Partition].Name)
	ex.addKafkaRule("A transaction cannot commit after one of its batches has failed. Consumers with isolation.level=read_committed skip all of its records.",
		"clients/.../producer/internals/TransactionManager.java, maybeTransitionToErrorState")
	ex.explanation.FailureMode = ex.blameProduceStall(batch.Partition, producer, min(from, failedAt), failedAt)
	ex.addManualFix("make the application resend the records of an aborted transaction", "the application has to keep its input until the commit")
}

const failureModeTransactionTimeout = "transaction timeout"

// explainTransactionTimeout explains a record in a transaction that the coordinator aborted while its producer was running.
func (ex *explainer) explainTransactionTimeout(r *eventlog.Record) {
	ex.explanation.FailureMode = failureModeTransactionTimeout
	aborted := r.At
	if i := ex.transactionTimeoutOf(r); i >= 0 {
		aborted = ex.TransactionTimeouts[i].At
	}
	producer := &ex.Spec.Producers[ex.Producers[r.Producer].ScenarioProducerIndex]
	timeout := producer.Config.TransactionTimeout
	ex.addSendSteps(r.Batch, ex.EndTime)
	ex.addAppendSteps(ex.leaderAppendsOfBatch(r.Batch), r.IndexInBatch)
	ex.addTimelineStep(aborted, "the coordinator aborts the transaction, which has been open for longer than transaction.timeout.ms (%s)", format.Duration(timeout))
	ex.addKafkaRule("The coordinator aborts a transaction that exceeds transaction.timeout.ms and fences its producer. Consumers with isolation.level=read_committed skip its records.",
		"core/.../coordinator/transaction/TransactionCoordinator.scala, abortTimedOutTransactions")
	if producer.CommitEvery >= timeout {
		ex.explanation.RootCause = describeInfrequentCommits("the producer", producer)
		ex.addFix(fmt.Sprintf("commit more often than every %s", format.Duration(producer.CommitEvery)), "more requests to the transaction coordinator",
			scenario.Override{Path: "producers." + producer.Name + ".transactions.every", Value: fmt.Sprintf("%d ms", max(1, timeout.Milliseconds()/2))})
	} else {
		ex.addClusterSteps(ex.Batches[r.Batch].Partition, aborted-timeout-ex.brokerConfig().TransactionCheckInterval, aborted, -1)
	}
	if longer := min(4*max(timeout, producer.CommitEvery), ex.brokerConfig().TransactionTimeoutMax); longer > max(timeout, producer.CommitEvery) {
		ex.addFix(fmt.Sprintf("raise transaction.timeout.ms from %s", format.Duration(timeout)), "read_committed consumers wait longer after a producer crashes",
			producerConfigOverride(producer, "transaction.timeout.ms", longer))
	}
	ex.addManualFix("make the application resend the records of an aborted transaction", "the application has to keep its input until the commit")
}

// describeInfrequentCommits explains why the transactions of a producer time out.
func describeInfrequentCommits(clientName string, p *scenario.Producer) string {
	return fmt.Sprintf("%s commits every %s, but the coordinator aborts a transaction after transaction.timeout.ms (%s)",
		clientName, format.Duration(p.CommitEvery), format.Duration(p.Config.TransactionTimeout))
}

// describeTransactionTimeouts describes the first producer or forwarding consumer group that
// commits so rarely that its transactions time out, even without an injected fault. It returns ""
// if there is none.
func describeTransactionTimeouts(spec *scenario.Spec) string {
	aborts := func(p *scenario.Producer, topic int) bool {
		return p.AbortedRecordFraction(&spec.Clusters[spec.Topics[topic].Cluster].Config) > 0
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
