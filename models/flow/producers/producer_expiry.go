package producers

import (
	"github.com/kafkasim/kafkasim/models/flow/effects"
	"github.com/kafkasim/kafkasim/models/flow/incidents"
	"github.com/kafkasim/kafkasim/models/flow/timespan"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// expiredRecords returns how many records expire during a stall. Records offered in the given drop
// periods, which are sorted, never enter the buffer.
func (ps *Producer) expiredRecords(x *WriteStall, drops []timespan.Span) float64 {
	if x.Kind == effects.FailsInTransaction {
		return float64(x.RecordFraction*ps.OfferedRecords(x.From, x.StallsNewRecordsUntil)) - ps.droppedDuring(x)
	}
	limit := ps.Spec.Config.DeliveryTimeout
	if x.Kind == effects.WaitsForCommit || limit == scenario.Forever || x.To.Sub(x.From) <= limit {
		return 0
	}
	records, cutoff := 0.0, incidents.ExpiryCutoff(ps.Spec, x.Span, x.Batches.recordGap)
	for _, admitted := range timespan.Subtract([]timespan.Span{{From: x.From, To: min(x.StallsNewRecordsUntil, cutoff)}}, drops) {
		if len(drops) > 0 && admitted.From > drops[0].From { // These records wait for space before their timeout starts.
			admitted.To = min(admitted.To, cutoff.Add(-ps.Spec.Config.MaxBlock))
		}
		if admitted.To > admitted.From {
			records += ps.OfferedRecords(admitted.From, admitted.To)
		}
	}
	return x.RecordFraction * records
}
