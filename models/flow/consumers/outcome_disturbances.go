package consumers

import (
	"time"

	"github.com/kafkasim/kafkasim/models/aggregation"
	"github.com/kafkasim/kafkasim/models/flow/eventtime"
	"github.com/kafkasim/kafkasim/models/flow/recordstream"
	"github.com/kafkasim/kafkasim/sim"
)

// DropsAndReplays returns the records that the group never processes, and those that it processes
// twice, as disturbances of the kind replayKind. The numbers equal those of Streams and Rereads.
func (o Outcome) DropsAndReplays(replayKind aggregation.DisturbanceKind) []aggregation.Disturbance {
	g := o.group
	dropped := 0.0
	replayed := 0.0
	for _, e := range g.unprocessedCountsByStream {
		dropped += e.Skipped + e.Deleted
	}
	for topic := range o.Spec.Topics {
		replayed += o.Rereads(topic).Total()
	}
	return append(g.metrics.droppedRecords.Disturbances(aggregation.Loss, dropped, g.now, o.InputBetween),
		g.metrics.replayedRecords.Disturbances(replayKind, replayed, g.now, o.InputBetween)...)
}

// PendingAtEnd returns the records that are still in the group's backlog when the run ends.
func (o Outcome) PendingAtEnd(duration time.Duration) []aggregation.Disturbance {
	g := o.group
	pending := 0.0
	for _, e := range g.unprocessedCountsByStream {
		pending += e.Pending
	}
	from := max(0, g.now.Add(-g.metrics.previousStepLag.OldestRecordAge))
	if pending < 1 || from >= sim.Time(duration) {
		return nil
	}
	share := pending / max(pending, o.InputBetween(from, g.now))
	return []aggregation.Disturbance{{
		Kind: aggregation.Delay, From: from, To: g.now, SessionShare: share, RecordShare: 1,
		StreamTime: eventtime.FixedStreamTime(sim.Never),
	}}
}

// OvertakenRecords returns the records of a stream that the group forwards behind newer ones, because it
// merges partitions.
func (o Outcome) OvertakenRecords(input *recordstream.Stream, loadEnd sim.Time) []aggregation.Disturbance {
	return o.group.merger.delays(o.group, input, loadEnd)
}
