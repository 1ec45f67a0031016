package consumers

import (
	"time"

	"github.com/kafkasim/kafkasim/models/flow/backlog"
	"github.com/kafkasim/kafkasim/models/flow/timespan"
	"github.com/kafkasim/kafkasim/models/result/way"
	"github.com/kafkasim/kafkasim/sim"
)

// A laggingReplay relates the records that a lagging member processed after its last commit to their
// event times. A backlog holds these records with the times at which they were processed.
type laggingReplay struct{ processed, written timespan.Span }

// noteLaggingReplay finds the event times of the records that a lagging member processed in a period
// and did not commit. They directly precede the partition's oldest unprocessed record.
func (g *group) noteLaggingReplay(x *groupPartition, processed timespan.Span, records float64) {
	if g.metrics.replayedRecords == nil || processed.To <= processed.From {
		return
	}
	to := processed.To
	for _, l := range x.backlog {
		if l.Count > backlog.Epsilon && (l.From != processed.From || l.To != processed.To) {
			to = min(to, l.From)
		}
	}
	if rate := g.partitionRateAt(x, max(0, to-1)); rate > 0 {
		x.laggingReplay = laggingReplay{
			processed,
			timespan.Span{From: to.Add(-timespan.Scale(time.Second, min(records/rate, to.Sub(0).Seconds()))), To: to},
		}
	}
}

// noteReplay notes the event times of records that the group processes again. streamTime is that of
// their output partition if the group merges partitions, and otherwise 0.
func (g *group) noteReplay(l *backlog.Range, records float64, streamTime sim.Time) {
	from, to := l.From, l.To
	if l.Partition != backlog.AllPartitions {
		if r := g.partitions[l.Partition].laggingReplay; r.processed.From <= from && to <= r.processed.To &&
			r.processed.From < r.processed.To {
			convert := func(at sim.Time) sim.Time {
				return r.written.From.Add(timespan.Scale(r.written.To.Sub(r.written.From),
					float64(at-r.processed.From)/float64(r.processed.To-r.processed.From)))
			}
			from, to = convert(from), convert(to)
		}
	}
	g.metrics.replayedRecords.AddBehind(from, to, records, streamTime)
}

// dropRecords is attributeRecordsToStreams for records that the group skips or that retention
// deletes. It also notes when they were written.
func (g *group) dropRecords(l *backlog.Range, m *member, topic int, how way.Way) {
	if g.metrics.droppedRecords != nil && !l.Redelivered {
		g.metrics.droppedRecords.Add(l.From, l.To, l.Count)
	}
	g.attributeRecordsToStreams(l, m, topic, func(e *UnprocessedRecords, records float64) {
		g.countDropped(e, g.countOf(how, records, g.now))
	})
}
