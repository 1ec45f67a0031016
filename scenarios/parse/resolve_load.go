package parse

import (
	"github.com/kafkasim/kafkasim/scenarios/quantity"
	"github.com/kafkasim/kafkasim/sim/unit"
)

// peekMeanRecordSize returns the mean record_size in a producer's node, or 0 if it is missing or
// invalid.
func peekMeanRecordSize(producer *node) unit.Bytes {
	size := producer.Use("record_size")
	if size != nil && size.Kind == mapNode {
		size = size.Use("mean")
	}
	if size == nil {
		return 0
	}
	bytes, err := quantity.DecodeBytes(size.Text)
	if err != nil {
		return 0
	}
	return unit.Bytes(bytes)
}
