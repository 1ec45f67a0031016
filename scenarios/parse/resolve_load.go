package parse

import (
	"github.com/kafkasim/kafkasim/scenarios/quantity"
	"github.com/kafkasim/kafkasim/sim/unit"
)

// peekMeanRecordSize returns the mean record_size in a producer's node, or 0 if it is missing or
// invalid.
func peekMeanRecordSize(producer *node) unit.Bytes {
	size := producer.Use("record_size")
	if size.IsMap() {
		size = size.Use("mean")
	}
	bytes, err := quantity.DecodeBytes(size.TrimmedText())
	if err != nil {
		return 0
	}
	return unit.Bytes(bytes)
}
