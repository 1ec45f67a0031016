package explain

import (
	"fmt"
	"time"

	"github.com/kafkasim/kafkasim/models/result/eventlog"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/format"
)

// findOversizedBatch checks whether a batch failed at the given time because of a MESSAGE_TOO_LARGE
// error, and returns the batch that was too large, or nil. With franz-go this can be an earlier
// batch, because the error fails all batches buffered for the partition.
func (ex *explainer) findOversizedBatch(batch int32, at time.Duration) *eventlog.Batch {
	b := &ex.Batches[batch]
	for i := range ex.ProduceResponses {
		a := &ex.ProduceResponses[i]
		if other := &ex.Batches[a.Batch]; a.At == at && a.Error == "MESSAGE_TOO_LARGE" && other.Producer == b.Producer && other.Partition == b.Partition {
			return other
		}
	}
	return nil
}

// explainOversizedBatch adds the timeline event, the Kafka rule and the fix for a batch that
// exceeded max.message.bytes.
func (ex *explainer) explainOversizedBatch(at time.Duration, rejected *eventlog.Batch, producer *scenario.Producer) {
	ex.explanation.FailureMode = "too large"
	topic := &ex.Spec.Topics[producer.Topic]
	size := fmt.Sprintf("%s bytes, but topic %s accepts at most %s", format.Int(int64(rejected.Bytes)), topic.Name, format.Int(int64(topic.Config.MaxMessageBytes)))
	largest := producer.Config.BatchSize
	switch producer.Client {
	case scenario.Librdkafka:
		largest = producer.Config.MaxRequestSize
		ex.addTimelineStep(at, "the send fails: its batch has %s", size)
		ex.addKafkaRule("A broker rejects a batch that exceeds max.message.bytes after compression. librdkafka does not split it, so all its records fail.",
			"src/rdkafka_request.c of librdkafka, rd_kafka_handle_Produce_error")
	case scenario.FranzGo:
		ex.addTimelineStep(at, "the send fails: a batch for the partition has %s", size)
		ex.addKafkaRule("A broker rejects a batch that exceeds max.message.bytes after compression. franz-go does not split it, and fails all records buffered for the partition.",
			"storage/.../log/UnifiedLog.java, analyzeAndValidateRecords; pkg/kgo/sink.go of franz-go, finishBatch")
	case scenario.Java:
		largest = max(largest, producer.Config.MaxRequestSize)
		ex.addTimelineStep(at, "the send fails: its batch has %s", size)
		ex.addKafkaRule("A broker rejects a batch that exceeds max.message.bytes after compression. The Java client splits a batch of several records, but a single record fails.",
			"storage/.../log/UnifiedLog.java, analyzeAndValidateRecords; clients/.../producer/internals/Sender.java, completeBatch")
	}
	ex.addFix(fmt.Sprintf("raise max.message.bytes of topic %s to match the producer: %s bytes", topic.Name, format.Int(int64(largest))),
		"larger batches use more memory in brokers and consumers, and delay other requests",
		scenario.Override{Path: "topics." + topic.Name + ".config.max.message.bytes", Value: formatSettingValue(int64(largest))})
}
