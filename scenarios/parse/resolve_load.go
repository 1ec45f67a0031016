package parse

import (
	"github.com/kafkasim/kafkasim/scenarios/quantity"
	"github.com/kafkasim/kafkasim/sim/unit"
)

// meanRecord is the average size of a producer's records; 0 where it has none that can be
// read.
func meanRecord(producer *node) unit.Bytes {
	size := producer.get("record_size")
	if size != nil && size.kind == mapNode {
		size = size.get("mean")
	}
	if size == nil {
		return 0
	}
	bytes, err := quantity.DecodeBytes(size.text)
	if err != nil {
		return 0
	}
	return unit.Bytes(bytes)
}
