package explain

import (
	"fmt"
	"time"

	"github.com/kafkasim/kafkasim/models/result/eventlog"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/format"
)

// explainDuplicateWrite explains the first record that appears more than once in the final log. It
// returns false if there is none.
func (ex *explainer) explainDuplicateWrite() bool {
	id, n := int32(-1), int64(0)
	for i := range ex.Records {
		r := &ex.Records[i]
		if r.Batch < 0 || ex.Batches[r.Batch].OccurrencesInFinalLog < 2 {
			continue
		}
		if id < 0 {
			id = int32(i)
		}
		n += int64(ex.Batches[r.Batch].OccurrencesInFinalLog - 1)
	}
	if id < 0 {
		return false
	}
	r := &ex.Records[id]
	p := ex.Batches[r.Batch].Partition
	end, ended := ex.findBatchCompletion(r.Batch)
	until := ex.EndTime
	if ended {
		until = end.At
	}
	ex.explanation.Title = fmt.Sprintf("%s appears in the log %s times: %s written more than once in this %s.",
		format.Capitalize(ex.recordName(id)), format.Int(ex.Batches[r.Batch].OccurrencesInFinalLog), formatRecordCountPhrase(n), ex.runNoun())
	ex.addTimelineStep(r.At, "the application produces %s", ex.recordName(id))
	ex.addSendSteps(r.Batch, until)
	appends := ex.leaderAppendsOfBatch(r.Batch)
	ex.addAppendSteps(appends, r.IndexInBatch)
	ex.addAckStep(r.Batch, ex.producerOf(id).Config.Acks)
	ex.addClusterSteps(p, r.At-ex.timelineLookbackDuration(p, r.At), max(until, appends[len(appends)-1].At), -1)
	producer := ex.producerOf(id)
	ex.explanation.FailureMode = "sent again"
	ex.addKafkaRule("A producer retries a batch after a timeout, a lost connection or a retriable error. A "+
		"timeout or a lost connection does not show whether the first attempt was written.", "clients/.../producer/internals/Sender.java, canRetry; server/.../purgatory/DelayedProduce.java")
	if producer.Config.Idempotence {
		ex.addKafkaRule("Idempotence covers only the last five batches of a producer ID, and does not survive a producer restart.", "storage/.../log/ProducerStateEntry.java, NUM_BATCHES_TO_RETAIN; KIP-98")
	}
	ex.suggestIdempotence(id)
	return true
}

// suggestIdempotence adds the fixes that prevent a batch from being written twice.
func (ex *explainer) suggestIdempotence(id int32) {
	producer := ex.producerOf(id)
	if producer.Config.Idempotence {
		ex.addManualFix("deduplicate records by ID in the consumers", "consumers have to store the IDs that they have seen")
		return
	}
	enable := producerConfigOverride(producer, "enable.idempotence", true)
	tradeOff := "at most five in-flight requests per connection, and a late batch delays those behind it"
	if producer.Config.Acks == scenario.AcksAll {
		ex.addFix("set enable.idempotence=true: the leader recognizes a retried batch by its sequence number and discards it",
			tradeOff, enable)
		return
	}
	ex.addFix("set enable.idempotence=true and acks=all: the leader recognizes a retried batch by its sequence number and discards it",
		tradeOff+"; each acknowledgement also waits for the whole ISR", append(ex.acksAllOverrides(producer), enable)...)
	if wait := ex.timeUntilBrokerResumed(ex.Records[id].Batch); wait > 0 {
		ex.addFix(fmt.Sprintf("raise the request timeout from %s, so that slow requests are not retried", format.Duration(producer.Config.RequestTimeout+producer.Config.RequestOverhead)),
			"the producer takes longer to detect an unresponsive broker", requestTimeoutOverride(producer, roundUpTimeout(2*wait)))
	}
}

// timeUntilBrokerResumed returns the time from a batch's first send until the paused broker
// resumed, which is how long the client would have had to wait for a response. It returns 0 if the
// broker did not resume after the send.
func (ex *explainer) timeUntilBrokerResumed(batch int32) time.Duration {
	for i := range ex.BatchSends {
		s := &ex.BatchSends[i]
		if s.Batch != batch {
			continue
		}
		for k := range ex.ProcessEvents {
			if l := &ex.ProcessEvents[k]; l.Node == s.Broker && l.Kind == eventlog.Resumed && l.At > s.At {
				return l.At - s.At
			}
		}
		return 0
	}
	return 0
}
