package explain

import (
	"fmt"
	"time"

	"github.com/kafkasim/kafkasim/models/result/eventlog"
)

const failureModeNoMetadata = "no metadata"

// explainNoMetadata explains a record that was dropped because its producer instance had not yet
// received any metadata for the topic.
func (ex *explainer) explainNoMetadata(drop *eventlog.DroppedRecord) {
	producer := ex.producerOf(drop.Record)
	limit := formatTimeout(producer.Config.MaxBlock)
	lastDrop := drop.At
	for i := range ex.DroppedRecords {
		if d := &ex.DroppedRecords[i]; d.Producer == drop.Producer && d.Reason == eventlog.NoMetadata {
			lastDrop = max(lastDrop, d.At)
		}
	}
	ex.explanation.FailureMode = failureModeNoMetadata
	ex.addKafkaRule("A producer needs the topic's metadata before it can buffer a record. send() waits up to max.block.ms ("+limit+") for it, and then fails.",
		"clients/.../producer/KafkaProducer.java, waitOnMetadata")
	// Suggest a max.block.ms of twice the observed wait, because other runs may wait longer.
	wait := max(time.Second, 2*(lastDrop-ex.Records[drop.Record].At))
	ex.addFix(fmt.Sprintf("raise max.block.ms from %s, so that send() waits for the first metadata", limit),
		"the application blocks until a broker responds", producerConfigOverride(producer, "max.block.ms", roundUpTimeout(wait)))
}
