package consumers

import (
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/flow/standby"
	"github.com/kafkasim/kafkasim/sim"
)

// observeRecovery schedules the observations of a group from which the RPO and the RTO follow.
func (st *Stage) observeRecovery(g *group) {
	loadEnd, _ := st.LoadAndRunEnd()
	for i := range st.Standby.PrimaryOutages() {
		o := &st.Standby.PrimaryOutages()[i]
		if o.From < loadEnd && slices.Contains(st.Standby.MirrorsToStandby(o), g.index) {
			k := slices.IndexFunc(g.streams, func(s consumedStream) bool { return s.Stream == &st.Streams[o.PrimaryStream] })
			g.scheduleAction(o.From, func() {
				gone := g.unprocessedCountsByStream[k]
				o.NoteUnread(g.index, g.unprocessedByStream()[k]-gone.Skipped-gone.Deleted-gone.superseded)
			})
		}
		if groups, from := st.Standby.RecoveringGroups(o); from < loadEnd && slices.Contains(groups, g.index) {
			g.scheduleAction(from, func() { g.noteWhenReadable(from, loadEnd, o) })
		}
	}
}

// noteWhenReadable notes the first time before until at which the group can read all its partitions.
// It checks at intervals of 1 % of the time since the given start.
func (g *group) noteWhenReadable(since, until sim.Time, o *standby.PrimaryOutage) {
	if len(g.blockedPartitions) == 0 {
		o.NoteReadable(g.index, g.now)
	} else if next := g.now.Add(max(g.now.Sub(since)/100, time.Second)); next < until {
		g.scheduleAction(next, func() { g.noteWhenReadable(since, until, o) })
	}
}
