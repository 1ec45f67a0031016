package explain

import (
	"fmt"
	"time"

	"github.com/kafkasim/kafkasim/models/result/eventlog"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// findOversizedBatch returns the batch whose rejection with MESSAGE_TOO_LARGE made a batch fail at
// the given time: the batch itself or, with franz-go, an earlier one for the same partition. It
// returns nil if there is none.
func (t *explainer) findOversizedBatch(batch int32, at time.Duration) *eventlog.Batch {
	b := &t.Batches[batch]
	for i := range t.ProduceResponses {
		a := &t.ProduceResponses[i]
		if other := &t.Batches[a.Batch]; a.At == at && a.Error == "MESSAGE_TOO_LARGE" && other.Producer == b.Producer && other.Partition == b.Partition {
			return other
		}
	}
	return nil
}

// explainOversizedBatch adds the step, the rule and the fix for a batch that exceeded
// max.message.bytes.
func (t *explainer) explainOversizedBatch(at time.Duration, rejected *eventlog.Batch, producer *scenario.Producer) {
	t.explanation.Class = "too large"
	topic := &t.Spec.Topics[producer.Topic]
	size := fmt.Sprintf("%s bytes, and topic %s takes %s", formatCount(int64(rejected.Bytes)), topic.Name, formatCount(int64(topic.Config.MaxMessageBytes)))
	largest := producer.Config.BatchSize
	if producer.Client == scenario.FranzGo {
		t.addStep(at, "given up: a batch for the partition has %s", size)
		t.addRule("A broker refuses a batch that is larger than max.message.bytes after compression. franz-go does not split it: it fails all that it has buffered for the partition.",
			"storage/.../log/UnifiedLog.java, analyzeAndValidateRecords; pkg/kgo/sink.go of franz-go, finishBatch")
	} else {
		largest = max(largest, producer.Config.MaxRequestSize)
		t.addStep(at, "given up: its batch has %s", size)
		t.addRule("A broker refuses a batch that is larger than max.message.bytes after compression. The client splits one of several records; one of a single record fails.",
			"storage/.../log/UnifiedLog.java, analyzeAndValidateRecords; clients/.../producer/internals/Sender.java, completeBatch")
	}
	t.addFix(fmt.Sprintf("max.message.bytes of topic %s as large as what the client sends: %s", topic.Name, formatCount(int64(largest))),
		"brokers, followers and readers hold batches of that size in memory, and others wait behind them",
		scenario.Override{Path: "topics." + topic.Name + ".config.max.message.bytes", Value: formatSettingValue(int64(largest))})
}
