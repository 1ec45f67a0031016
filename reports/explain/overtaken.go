package explain

import (
	"time"

	"github.com/kafkasim/kafkasim/models/result/eventlog"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// outOfOrder is how a leader refuses a batch whose turn has passed, or has not come.
const outOfOrder = "OUT_OF_ORDER_SEQUENCE_NUMBER"

// classOvertaken is the class of a batch that was.
const classOvertaken = "overtaken"

// overtaken says whether a batch was refused because a leader that knew nothing of its
// producer had taken a later one first, and when it did. A Java client sends the batch
// again and again; franz-go begins anew with another epoch.
func (t *teller) overtaken(batch int32, until time.Duration) (eventlog.Gap, bool) {
	b := &t.Batches[batch]
	if t.Spec.Producers[t.Producers[b.Producer].Spec].Client != scenario.Java {
		return eventlog.Gap{}, false
	}
	for i := range t.Answers {
		a := &t.Answers[i]
		if a.Batch != batch || a.Error != outOfOrder || a.At > until {
			continue
		}
		for k := range t.Gaps {
			if g := &t.Gaps[k]; g.At <= a.At && g.Broker == a.Broker && g.Partition == b.Partition && t.Batches[g.Batch].Producer == b.Producer {
				return *g, true
			}
		}
		return eventlog.Gap{}, false
	}
	return eventlog.Gap{}, false
}

// blameBatch finds why a batch waited between two instants, as blame does.
func (t *teller) blameBatch(batch int32, from, to time.Duration) string {
	b := &t.Batches[batch]
	producer := &t.Spec.Producers[t.Producers[b.Producer].Spec]
	gap, is := t.overtaken(batch, to)
	if !is {
		return t.blame(b.Partition, producer, from, to)
	}
	t.step(gap.At, "broker %d appends a later batch of %s first: it knows none of that producer's in %s, and takes any sequence number",
		gap.Broker+1, t.ProducerName(b.Producer), t.Partitions[b.Partition].Name)
	t.rule("A leader that knows nothing of an idempotent producer takes any sequence number from it. When a later batch arrives first, every earlier one is out of order: "+
		"it is refused at each attempt, until delivery.timeout.ms ends it (KAFKA-14359).", "storage/.../log/ProducerAppendInfo.java, checkSequence")
	t.cure("max.in.flight.requests.per.connection=1: a partition's next batch waits for the answer to the one before",
		"one request at a time to each broker: less throughput, the more so the longer a round trip takes",
		producerSetting(producer, "max.in.flight.requests.per.connection", 1))
	return classOvertaken
}
