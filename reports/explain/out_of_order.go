package explain

import (
	"time"

	"github.com/kafkasim/kafkasim/models/result/eventlog"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// outOfOrderSequenceError is the error with which a leader rejects a batch that has an unexpected
// sequence number.
const outOfOrderSequenceError = "OUT_OF_ORDER_SEQUENCE_NUMBER"

// classOutOfOrder is the class of a batch that was rejected because the leader had accepted a later
// batch first.
const classOutOfOrder = "overtaken"

// findSequenceGap reports whether a batch was rejected because a leader with no state for its
// producer had accepted a later batch first, and returns that event. Only the Java client is
// affected, because it keeps retrying the batch; franz-go starts over with a new epoch.
func (t *explainer) findSequenceGap(batch int32, until time.Duration) (eventlog.SequenceGap, bool) {
	b := &t.Batches[batch]
	if t.Spec.Producers[t.Producers[b.Producer].SpecIndex].Client != scenario.Java {
		return eventlog.SequenceGap{}, false
	}
	for i := range t.ProduceResponses {
		a := &t.ProduceResponses[i]
		if a.Batch != batch || a.Error != outOfOrderSequenceError || a.At > until {
			continue
		}
		for k := range t.SequenceGaps {
			if g := &t.SequenceGaps[k]; g.At <= a.At && g.Broker == a.Broker && g.Partition == b.Partition && t.Batches[g.Batch].Producer == b.Producer {
				return *g, true
			}
		}
		return eventlog.SequenceGap{}, false
	}
	return eventlog.SequenceGap{}, false
}

// blameBatchDelay determines why a batch was delayed between from and to, and returns the class. It
// checks for a sequence gap and otherwise calls blameProduceStall.
func (t *explainer) blameBatchDelay(batch int32, from, to time.Duration) string {
	b := &t.Batches[batch]
	producer := &t.Spec.Producers[t.Producers[b.Producer].SpecIndex]
	gap, found := t.findSequenceGap(batch, to)
	if !found {
		return t.blameProduceStall(b.Partition, producer, from, to)
	}
	t.addStep(gap.At, "broker %d appends a later batch of %s first: it knows none of that producer's in %s, and takes any sequence number",
		gap.Broker+1, t.ProducerName(b.Producer), t.Partitions[b.Partition].Name)
	t.addRule("A leader that knows nothing of an idempotent producer takes any sequence number from it. When a later batch arrives first, every earlier one is out of order: "+
		"it is refused at each attempt, until delivery.timeout.ms ends it (KAFKA-14359).", "storage/.../log/ProducerAppendInfo.java, checkSequence")
	t.addFix("max.in.flight.requests.per.connection=1: a partition's next batch waits for the answer to the one before",
		"one request at a time to each broker: less throughput, the more so the longer a round trip takes",
		producerSetting(producer, "max.in.flight.requests.per.connection", 1))
	return classOutOfOrder
}
