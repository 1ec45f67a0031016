package transactions

import (
	"cmp"
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/flow/producers"
	"github.com/kafkasim/kafkasim/models/flow/rounding"
	"github.com/kafkasim/kafkasim/models/flow/setup"
	"github.com/kafkasim/kafkasim/models/flow/timespan"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
)

// flushRate returns the records per second with which an instance of a transactional producer empties its
// buffer. A request carries one batch per partition, and a broker handles one request per connection at a
// time (Selector.mute). With acks=all, a request takes a round trip to the leader and one to its followers.
func (st *Stage) flushRate(w *producers.Producer) float64 {
	const oneWayTripsPerRequest = 4
	requestTime := max(time.Microsecond, oneWayTripsPerRequest*st.NetworkDelayByCluster[w.ClusterIndex])
	return float64(st.Spec.Topics[w.Spec.Topic].Partitions) * setup.RecordsPerFullBatch(w.Spec) / requestTime.Seconds()
}

// overflowPeriods returns the periods whose records a transactional producer drops. An instance sends
// the records that it held during a commit all at once, so the newest of them may not fit into its buffer.
//
// A drop period applies to all instances. Each instance therefore gets a period that is shortened to its
// share of the records, and moved back in time until it overlaps no other.
func overflowPeriods(
	w *producers.Producer,
	instances []instanceHistory,
	flushRate float64,
	runEnd sim.Time,
) []timespan.Span {
	var periods []timespan.Span
	for _, x := range slices.Concat(instances...) {
		wasHeld := x.records.To <= x.sentAt
		if !wasHeld || x.sentAt > runEnd || w.Spec.Config.MaxBlock == scenario.Forever {
			continue
		}
		admitted := float64(w.Spec.Instances) * admittedAfterCommit(w, &x, flushRate)
		heldUntil := func(at sim.Time) float64 { return w.OfferedRecords(x.records.From, at) }
		if heldUntil(x.records.To) > admitted {
			periods = append(periods, timespan.Span{
				From: rounding.FirstTimeAbove(x.records.From, x.records.To, admitted, heldUntil), To: x.records.To,
			})
		}
	}
	slices.SortStableFunc(periods, func(a, b timespan.Span) int { return cmp.Compare(b.To, a.To) })
	end := sim.Never
	for i, x := range periods {
		end = min(end, x.To)
		periods[i] = timespan.Span{From: end.Add(-x.To.Sub(x.From) / time.Duration(len(instances))), To: end}
		end = periods[i].From
	}
	return timespan.Union(periods)
}

// admittedAfterCommit returns how many held records enter the buffer of one instance within max.block.ms
// (Producer.SendRecord in models/kafka/producer). Records for a stalled partition do not leave the buffer.
func admittedAfterCommit(w *producers.Producer, x *delayedTransaction, flushRate float64) float64 {
	capacity := w.BufferCapacityRecords()
	limit := w.Spec.Config.MaxBlock
	admitted := capacity + float64(flushRate*limit.Seconds())
	if x.stalledFraction > 0 && x.flushedAt.Sub(x.sentAt) > limit {
		return min(admitted, capacity/x.stalledFraction)
	}
	return admitted
}
