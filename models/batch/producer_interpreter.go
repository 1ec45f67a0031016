package batch

import (
	"github.com/kafkasim/kafkasim/models/kafka/clientrules"
	"github.com/kafkasim/kafkasim/models/kafka/producer"
	"github.com/kafkasim/kafkasim/sim"
)

// An interpreter is the single thread on which a Python producer prepares its requests to all brokers.
type interpreter struct {
	cost      clientrules.InterpreterCost
	busyUntil sim.Time
}

// reserve returns when the request with the given first batch can leave. Its work overlaps its round trip, and so
// delays only the following requests.
func (t *interpreter) reserve(now sim.Time, p *producer.Producer, first producer.BatchID) sim.Time {
	if t.cost == (clientrules.InterpreterCost{}) {
		return now
	}
	start := max(now, t.busyUntil)
	t.busyUntil = start
	for id := first; id != producer.NoBatch; id = p.Batch(id).NextInRequest {
		b := p.Batch(id)
		queued := max(0, p.BufferedRecordCount(b.Partition)-int64(b.RecordCount))
		t.busyUntil = t.busyUntil.Add(t.cost.OfBatch(b.RecordCount, b.Bytes, queued))
	}
	return start
}
