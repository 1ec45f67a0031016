package consumers

import (
	"time"

	"github.com/kafkasim/kafkasim/models/flow/eventtime"
	"github.com/kafkasim/kafkasim/models/windows"
	"github.com/kafkasim/kafkasim/sim"
)

// InputBetween returns the number of records that reach the group's topics between two times.
func (g *Group) InputBetween(from, to sim.Time) (records float64) {
	for k := range g.Streams {
		records += g.Streams[k].UnabortedRecordsBetween(from, to)
	}
	return records
}

// DropsAndReplays returns the records that the group never processes, and those that it processes
// twice, as disturbances of the kind replayKind. The numbers equal those of the group's record counts.
func (g *Group) DropsAndReplays(replayKind windows.DisturbanceKind) []windows.Disturbance {
	dropped, replayed := 0.0, 0.0
	for _, e := range g.UnprocessedCountsByStream {
		dropped += e.Skipped + e.Deleted
	}
	for _, n := range g.Metrics.duplicatesByTopic {
		replayed += n
	}
	return append(g.Metrics.droppedRecords.Disturbances(windows.Loss, dropped, g.Now, g.InputBetween),
		g.Metrics.replayedRecords.Disturbances(replayKind, replayed, g.Now, g.InputBetween)...)
}

// PendingAtEnd returns the records that are still in the group's backlog when the run ends.
func (g *Group) PendingAtEnd(duration time.Duration) []windows.Disturbance {
	pending := 0.0
	for _, e := range g.UnprocessedCountsByStream {
		pending += e.Pending
	}
	from := max(0, g.Now.Add(-g.Metrics.PreviousStepLag.OldestRecordAge))
	if pending < 1 || from >= sim.Time(duration) {
		return nil
	}
	share := pending / max(pending, g.InputBetween(from, g.Now))
	return []windows.Disturbance{
		{Kind: windows.Delay, From: from, To: g.Now, SessionShare: share, RecordShare: 1, StreamTime: eventtime.FixedStreamTime(sim.Never)},
	}
}
