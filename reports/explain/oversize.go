package explain

import (
	"fmt"
	"time"

	"github.com/kafkasim/kafkasim/models/result/eventlog"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// refusedForSize is the batch that a broker found too large when a batch was given up:
// that batch itself, or with franz-go one before it in the partition; else nil.
func (t *teller) refusedForSize(batch int32, at time.Duration) *eventlog.Batch {
	b := &t.Batches[batch]
	for i := range t.Answers {
		a := &t.Answers[i]
		if other := &t.Batches[a.Batch]; a.At == at && a.Error == "MESSAGE_TOO_LARGE" && other.Producer == b.Producer && other.Partition == b.Partition {
			return other
		}
	}
	return nil
}

// tooLargeForTopic tells the rule of a batch that was refused for its size.
func (t *teller) tooLargeForTopic(at time.Duration, refused *eventlog.Batch, producer *scenario.Producer) {
	t.told.Class = "too large"
	topic := &t.Spec.Topics[producer.Topic]
	size := fmt.Sprintf("%s bytes, and topic %s takes %s", count(int64(refused.Bytes)), topic.Name, count(int64(topic.Config.MaxMessageBytes)))
	largest := producer.Config.BatchSize
	if producer.Client == scenario.FranzGo {
		t.step(at, "given up: a batch for the partition has %s", size)
		t.rule("A broker refuses a batch that is larger than max.message.bytes after compression. franz-go does not split it: it fails all that it has buffered for the partition.",
			"storage/.../log/UnifiedLog.java, analyzeAndValidateRecords; pkg/kgo/sink.go of franz-go, finishBatch")
	} else {
		largest = max(largest, producer.Config.MaxRequestSize)
		t.step(at, "given up: its batch has %s", size)
		t.rule("A broker refuses a batch that is larger than max.message.bytes after compression. The client splits one of several records; one of a single record fails.",
			"storage/.../log/UnifiedLog.java, analyzeAndValidateRecords; clients/.../producer/internals/Sender.java, completeBatch")
	}
	t.cure(fmt.Sprintf("max.message.bytes of topic %s as large as what the client sends: %s", topic.Name, count(int64(largest))),
		"brokers, followers and readers hold batches of that size in memory, and others wait behind them",
		scenario.Override{Path: "topics." + topic.Name + ".config.max.message.bytes", Value: settingValue(int64(largest))})
}
