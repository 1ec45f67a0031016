package explain

import (
	"fmt"
	"time"

	"github.com/kafkasim/kafkasim/models/result/eventlog"
)

const classNoMetadata = "no metadata"

// explainNoMetadata explains a record that was dropped because its producer instance had not yet
// received any metadata for the topic.
func (t *explainer) explainNoMetadata(drop *eventlog.DroppedRecord) {
	producer := t.producerOf(drop.Record)
	limit := formatTimeout(producer.Config.MaxBlock)
	lastDrop := drop.At
	for i := range t.DroppedRecords {
		if d := &t.DroppedRecords[i]; d.Producer == drop.Producer && d.Reason == eventlog.NoMetadata {
			lastDrop = max(lastDrop, d.At)
		}
	}
	t.explanation.FailureMode = classNoMetadata
	t.addKafkaRule("A producer needs the topic's metadata before it can buffer a record. send() waits up to max.block.ms ("+limit+") for it, and then fails.",
		"clients/.../producer/KafkaProducer.java, waitOnMetadata")
	// Twice the observed wait leaves a margin for other runs.
	wait := max(time.Second, 2*(lastDrop-t.Records[drop.Record].At))
	t.addFix(fmt.Sprintf("a longer max.block.ms than %s, so that send() waits for the first metadata", limit),
		"the application blocks until a broker responds", producerConfigOverride(producer, "max.block.ms", wait))
}
