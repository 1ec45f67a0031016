package consumers

import (
	"time"

	"github.com/kafkasim/kafkasim/models/flow/backlog"
	"github.com/kafkasim/kafkasim/models/flow/effects"
)

// keepArrivals stores the records that have reached a blocked partition when its writes stall. If the
// stall outlasts the run, those above the high watermark never count as lag. The records of a short block
// were consumed or have stalled too, because a sampled fetch stall begins at the last response, up to
// fetch.max.wait.ms before the fault.
func (g *Group) keepArrivals(t *effects.ReadOutage, wasHidden bool) {
	x := &g.Partitions[t.Partition]
	isShort := g.Now.Sub(x.BlockedSince) <= max(2*g.Spec.Config.FetchMaxWait, time.Second)
	switch n := g.arrivedWhileBlocked(t.Partition, g.Now); {
	case n <= backlog.Epsilon:
	case t.ProducerExpiryCutoff > g.Timeline.RunEnd && (wasHidden || isShort):
		x.neverVisibleRecords += n
	case isShort:
	case n >= 1: // A fraction of a record would count with its full age in lag.time.
		x.backlog = append(x.backlog, backlog.Range{Count: n, From: x.BlockedSince, To: g.Now, Partition: t.Partition})
	}
}
