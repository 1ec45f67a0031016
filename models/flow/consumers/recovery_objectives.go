package consumers

import (
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/flow/recordstream"
	"github.com/kafkasim/kafkasim/sim"
	"github.com/kafkasim/kafkasim/sim/stats"
)

// observeRecovery schedules the observations of a group from which the RPO and the RTO follow.
func (st *Stage) observeRecovery(g *group) {
	loadEnd, _ := st.LoadAndRunEnd()
	for i := range st.Standby.PrimaryOutages() {
		o := &st.Standby.PrimaryOutages()[i]
		if o.From < loadEnd && st.Standby.LeadsToStandby(o, g.index) {
			g.observeUnread(o.From)
		}
		if groups, from := st.Standby.RecoveringGroups(o); from < loadEnd && slices.Contains(groups, g.index) {
			from = max(from, g.residence.running.From)
			g.scheduleAction(from, func() {
				g.noteWhenReadable(from, loadEnd, func() { o.NoteReadable(g.index, g.now) })
			})
		}
	}
	for i := 0; g.spec.Forward != nil && i < len(st.StandbyGroups); i++ {
		x := &st.StandbyGroups[i]
		if at, _ := st.Faults.ClusterOutageStart(x.Group, sim.Time(x.ResumeAt)); at < loadEnd {
			g.observeUnread(at)
		}
	}
}

// observeUnread schedules a sample for UnreadAt.
func (g *group) observeUnread(at sim.Time) {
	g.scheduleAction(at, func() {
		g.metrics.unreadAtFailovers = append(g.metrics.unreadAtFailovers, unreadSample{at, g.unreadByStream()})
	})
}

// An unreadSample holds the result of unreadByStream at one time.
type unreadSample struct {
	at       sim.Time
	byStream []float64
}

// unreadByStream returns how many records of each record stream the group has yet to process.
func (g *group) unreadByStream() []float64 {
	records := g.unprocessedByStream()
	for k, gone := range g.unprocessedCountsByStream {
		records[k] = records[k] - gone.Skipped - gone.Deleted - gone.superseded - gone.elsewhere
	}
	return records
}

// UnreadAt returns how many records of one of its streams a forwarding group had yet to process at a time that
// determines the RPO of a failover.
func (o Outcome) UnreadAt(at sim.Time, s *recordstream.Stream) float64 {
	for _, x := range o.group.metrics.unreadAtFailovers {
		if x.at == at {
			backlog := stats.Sum(x.byStream)
			k := slices.IndexFunc(o.group.streams, func(in consumedStream) bool { return in.Stream == s })
			// Callers add the records in flight.
			return float64(x.byStream[k] * o.group.shareNotBehindLink(at, backlog))
		}
	}
	return 0
}

// noteWhenReadable calls note at the first time before until at which the group can read all its partitions.
// It checks at intervals of 1 % of the time since the given start.
func (g *group) noteWhenReadable(since, until sim.Time, note func()) {
	if len(g.blockedPartitions) == 0 {
		note()
	} else if next := g.now.Add(max(g.now.Sub(since)/100, time.Second)); next < until {
		g.scheduleAction(next, func() { g.noteWhenReadable(since, until, note) })
	}
}
