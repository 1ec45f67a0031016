// Package scenes prepares a recorded run for the player in the HTML report. It adds totals, explains
// the key events, and reduces a large system to its most affected part.
package scenes

import (
	"slices"
	"sort"
	"strings"

	"github.com/kafkasim/kafkasim/models"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/models/result/playback"
)

// A scene's tracks have at most this many points together. A point takes up to about 20 bytes, so
// a run with four incidents stays below 1 MB.
const (
	maxPointsPerRun      = 20_000
	maxPointsPerIncident = 5_000
)

const sampleNote = "This incident was simulated on a small copy of the cluster. Broker numbers, " +
	"times and record counts " +
	"are those of the copy. It shows the steps of the failover, not its full impact: a long outage is shortened, and " +
	"losses and failed clients may be missing."

// Build returns the scene of a recording, which it modifies.
func Build(run *models.Recording, about *result.About, title, note string) playback.Scene {
	s, clock := run.Scene, about.Clock()
	if run.IsSample {
		clock = result.Clock{}
		note = note + " " + sampleNote
	}
	if clock.HasTimeOfDay {
		s.TimeOfDay = new(playback.MillisOf(clock.StartTimeOfDay))
	}

	addZones(s)
	if run.IsSample { // The copy numbers its brokers differently, which would change the order of the zones.
		slices.SortStableFunc(s.Zones, func(a, b playback.Zone) int { return strings.Compare(a.Name, b.Name) })
	}
	addTotals(s)
	for i := range s.Groups {
		endRebalancesWithAssignments(&s.Groups[i])
	}

	n := narrator{Recording: run, clock: clock, rackNoun: about.RackNoun(), to: s.End}
	s.Events = n.narrate()

	s.Title, s.Note = title, strings.Join(strings.Fields(note+" "+focus(s)), " ")
	thin(s, maxPointsPerRun, about.CloseUp(&s.Totals))
	return *s
}

// endRebalancesWithAssignments extends each rebalance until the consumers have received their partitions. The
// coordinator finishes just before that, so the player, which stops at the event, would show all consumers as idle.
func endRebalancesWithAssignments(g *playback.Group) {
	const maxResponseTime = 500 // in milliseconds, with a wide margin for distant consumers
	t := g.Rebalancing
	for _, m := range g.Members {
		for before, p := range changesOf(m.Partitions) {
			last := sort.Search(len(t), func(i int) bool { return t[i].At > p.At }) - 1
			if p.Value > before && last >= 0 && t[last].Value == 0 && p.At-t[last].At < maxResponseTime {
				t[last].At = p.At
			}
		}
	}
}

// sum adds up one track of each item.
func sum[T any](items []T, trackOf func(*T) playback.Track) playback.Track {
	var changes playback.Increments
	for i := range items {
		changes.AddTrack(trackOf(&items[i]))
	}
	return changes.Accumulate()
}

// whileIn returns a track that is 1 while t has one of the given values.
func whileIn(t playback.Track, values ...int64) (flag playback.Track) {
	flag.SetFlag(0, slices.Contains(values, 0))
	for _, p := range t {
		flag.SetFlag(p.At, slices.Contains(values, p.Value))
	}
	return flag
}

func addZones(s *playback.Scene) {
	var brokersByZone [][]playback.Node
	for _, n := range s.Nodes {
		if n.IsControllerOnly {
			continue
		}

		i := slices.IndexFunc(s.Zones, func(z playback.Zone) bool { return z.Cluster == n.Cluster && z.Name == n.Zone })
		if i < 0 {
			i = len(s.Zones)
			s.Zones = append(s.Zones, playback.Zone{Cluster: n.Cluster, Name: n.Zone})
			brokersByZone = append(brokersByZone, nil)
		}
		brokersByZone[i] = append(brokersByZone[i], n)
	}

	for i, brokers := range brokersByZone {
		s.Zones[i].Brokers = len(brokers)
		s.Zones[i].Down = sum(brokers, func(n *playback.Node) playback.Track {
			return whileIn(n.State, playback.Down, playback.Paused, playback.Starting)
		})
	}
}

func addTotals(s *playback.Scene) {
	for i := range s.Groups {
		s.Groups[i].Running = sum(s.Groups[i].Members, func(m *playback.Member) playback.Track {
			return whileIn(m.State, playback.Running, playback.Slow, playback.CutOff, playback.Stopping)
		})
	}
	s.Totals = playback.Totals{
		Buffered:        sum(s.Producers, func(p *playback.Producer) playback.Track { return p.Buffered }),
		UnderReplicated: sum(s.Partitions, func(p *playback.Partition) playback.Track { return p.UnderReplicated }),
		Lag:             sum(s.Groups, func(g *playback.Group) playback.Track { return g.Lag }),
		Lost:            sum(s.Losses, func(l *playback.Loss) playback.Track { return l.Records }),
	}
}
