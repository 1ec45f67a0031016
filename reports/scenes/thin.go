package scenes

import (
	"slices"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/models/result/playback"
)

// maxPointsPerTrack is about half the width of the timeline in pixels.
const maxPointsPerTrack = 480

// thin lowers the resolution of a scene's longest tracks until all tracks have at most maxPoints
// together. The totals, which the timeline draws, keep their resolution, and a higher one in the close-up.
func thin(s *playback.Scene, maxPoints int, closeUp result.Period) {
	totals := []*playback.Track{&s.Totals.Buffered, &s.Totals.UnderReplicated, &s.Totals.Lag, &s.Totals.Lost}
	for i := range s.Losses {
		totals = append(totals, &s.Losses[i].Records)
	}
	for _, t := range totals {
		*t = thinTrack(*t, maxPointsPerTrack, s, closeUp)
	}

	const minLimit = 16
	tracks := tracksOfParts(s)
	limit := maxPointsPerTrack
	for ; limit > minLimit; limit -= minLimit {
		count := 0
		for _, t := range tracks {
			count += min(len(*t), limit)
		}
		if count <= maxPoints {
			break
		}
	}

	for _, t := range tracks {
		*t = thinTrack(*t, limit, s, result.Period{})
	}
}

// thinTrack reduces a track to about limit points. It divides the scene into equal periods, and keeps
// the highest and the last point of each. It also keeps the values at the events, where the player
// stops, unless there are too many.
func thinTrack(t playback.Track, limit int, s *playback.Scene, closeUp result.Period) (out playback.Track) {
	if len(t) <= limit {
		return t
	}

	events := s.Events[:min(len(s.Events), limit/2)]
	width := s.End/playback.Millis((limit-len(events))/2) + 1
	times := []playback.Millis{t[0].At}
	for _, e := range events {
		times = append(times, e.At)
	}
	periodOf := func(at playback.Millis) playback.Millis { // by its start
		const periodsPerCloseUp = 100
		if closeUp.From <= at.Duration() && at.Duration() < closeUp.To {
			return at - at%(playback.MillisOf(closeUp.To-closeUp.From)/periodsPerCloseUp+1)
		}
		return at - at%width
	}
	for first, i := 0, 0; i < len(t); i++ {
		if i+1 == len(t) || periodOf(t[i+1].At) != periodOf(t[i].At) {
			times = append(times, t[first:i+1].Peak().At, t[i].At)
			first = i + 1
		}
	}

	slices.Sort(times)
	for _, at := range times {
		out.Set(at, t.At(at))
	}
	return out
}

func tracksOfParts(s *playback.Scene) (all []*playback.Track) {
	for i := range s.Zones {
		all = append(all, &s.Zones[i].Down)
	}
	for i := range s.Nodes {
		all = append(all, &s.Nodes[i].State, &s.Nodes[i].Fenced, &s.Nodes[i].ActiveController)
	}
	for i := range s.Partitions {
		p := &s.Partitions[i]
		all = append(all, &p.Leader, &p.HighWatermark, &p.Stalled, &p.BelowMinISR, &p.Lost)
		for k := range p.Replicas {
			all = append(all, &p.Replicas[k].State, &p.Replicas[k].Behind)
		}
	}
	for i := range s.Producers {
		all = append(all, &s.Producers[i].Down, &s.Producers[i].Buffered, &s.Producers[i].BufferPercent)
	}
	for i := range s.Groups {
		g := &s.Groups[i]
		all = append(all, &g.Lag, &g.Running, &g.Rebalancing)
		for k := range g.Members {
			all = append(all, &g.Members[k].State, &g.Members[k].Partitions, &g.Members[k].Lag)
		}
	}
	return all
}
