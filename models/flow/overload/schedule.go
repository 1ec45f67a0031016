package overload

import (
	"slices"
	"sort"
	"time"

	"github.com/kafkasim/kafkasim/models/flow/sendqueue"
	"github.com/kafkasim/kafkasim/models/flow/setup"
	"github.com/kafkasim/kafkasim/models/flow/timespan"
	"github.com/kafkasim/kafkasim/sim"
)

// A schedule divides a run into periods, in each of which one division of the brokers' capacity applies.
//
// A fine schedule has periods of equal length. A coarse one, for a scenario with very many lanes, has periods that grow
// while the load is steady or within the capacity. They end before a peak that they would otherwise smooth out.
type schedule struct {
	rateChanges     []sim.Time      // sorted times at which an offered rate changes abruptly
	catchUps        []timespan.Span // the current and future periods with reservations
	isCoarse        bool
	peakIn          func(timespan.Span) peak
	longest, length time.Duration // length is that of the last coarse period before it was cut; 0 starts over
	cutsLeft        int           // how many more periods may end early for a peak
	hasMissedPeak   bool          // a peak that matters was smoothed out, because no cut was left
}

const (
	// maxOverloadWork limits the number of periods times the number of resource uses in a run, so that
	// clusters with thousands of lanes get longer periods.
	maxOverloadWork = 20_000_000
	// periodSubdivisions is the largest number of parts into which changes of the rates divide a fine period, and into
	// which a send queue divides a coarse one.
	periodSubdivisions = 16
)

// The limits of a coarse schedule. A period costs about 3 µs for each lane.
const (
	maxLanePeriods    = 400_000 // periods of full length times lanes, and likewise cuts times lanes
	minCoarsePeriods  = 24      // hourly in a day, which follows a daily curve
	minCuts           = 64      // the start and the end of an hourly job in a day, and a reserve
	firstCoarsePeriod = 10 * time.Second
	periodGrowth      = 4
	// flatPeakRatio is the ratio of peak to mean load up to which a period counts as steady.
	flatPeakRatio = 1.05
	// maxSmoothedPeakRatio is the same for an overload that is found anyway, once no cut is left.
	maxSmoothedPeakRatio = 1.5
)

// A peak describes the load of a period on the resources that cannot sustain its highest rates.
type peak struct {
	ratio    float64 // largest ratio of the highest to the mean load; 0 if there is no such resource
	isHidden bool    // one of the resources can sustain the mean load, although the ratio exceeds flatPeakRatio
}

// newSchedule returns the schedule of a run. Its first interval has yet to begin.
func (o *simulator) newSchedule() schedule {
	s := schedule{
		isCoarse: o.stage.HasCoarseOverloadSteps(), peakIn: o.peakIn,
		cutsLeft: max(minCuts, maxLanePeriods/(1+o.stage.LaneCount())),
	}
	for _, b := range o.backlogs {
		s.rateChanges = append(s.rateChanges, b.RateChanges()...)
	}
	for _, r := range o.resources.reservations {
		s.catchUps = append(s.catchUps, r.Span)
	}
	s.catchUps = timespan.Union(s.catchUps)
	slices.Sort(s.rateChanges)
	s.rateChanges = slices.Compact(s.rateChanges)
	return s
}

// beginInterval adapts the periods to the lanes of an interval with constant leaders, in a run of the given duration.
func (s *schedule) beginInterval(lanes []*leaderLane, duration time.Duration) {
	uses := 1
	for _, l := range lanes {
		uses += len(l.uses)
	}
	periods := max(setup.LoadSamplesPerRun, maxOverloadWork/uses)
	if s.isCoarse {
		periods = max(minCoarsePeriods, maxLanePeriods/(1+len(lanes)))
	}
	s.longest = max(time.Second, duration/time.Duration(min(sendqueue.MinSteps, periods)))
	s.length = 0
}

// endOfPeriodFrom returns the end of the next period, which starts at the given time and ends by limit.
func (s *schedule) endOfPeriodFrom(at, limit sim.Time) sim.Time {
	limit = min(limit, s.nextCatchUpChange(at))
	if !s.isCoarse {
		end := min(limit, at.Add(s.longest))
		if changes := s.changesBetween(at.Add(s.longest/periodSubdivisions), end); len(changes) > 0 {
			return changes[0]
		}
		return end
	}
	s.length = min(s.longest, max(firstCoarsePeriod, periodGrowth*s.length))
	end := min(limit, at.Add(s.length))
	switch p := s.peakIn(timespan.Span{From: at, To: end}); {
	case p.ratio <= flatPeakRatio:
	case s.cutsLeft > 0:
		return s.cutBeforePeak(at, end)
	case p.isHidden || p.ratio > maxSmoothedPeakRatio:
		s.hasMissedPeak = true
	}
	return end
}

// nextCatchUpChange returns when catch-up traffic next starts or stops taking capacity from clients.
func (s *schedule) nextCatchUpChange(after sim.Time) sim.Time {
	for ; len(s.catchUps) > 0; s.catchUps = s.catchUps[1:] {
		if x := s.catchUps[0]; x.From > after {
			return x.From
		} else if x.To > after {
			return x.To
		}
	}
	return sim.Never
}

// changesBetween returns the rate changes from one time up to, but not including, another.
func (s *schedule) changesBetween(from, to sim.Time) []sim.Time {
	first, _ := slices.BinarySearch(s.rateChanges, from)
	count, _ := slices.BinarySearch(s.rateChanges[first:], to)
	return s.rateChanges[first : first+count]
}

// cutBeforePeak shortens a period that has a peak, and returns its new end. This is the last rate
// change before the peak, after which the periods start over. If the load changes gradually, the
// period is halved until it is steady.
func (s *schedule) cutBeforePeak(at, end sim.Time) sim.Time {
	hasPeakBy := func(to sim.Time) bool { return s.peakIn(timespan.Span{From: at, To: to}).ratio > flatPeakRatio }
	changes := s.changesBetween(at+1, end)
	cut := end
	if n := sort.Search(len(changes), func(i int) bool { return hasPeakBy(changes[i]) }); n > 0 {
		s.length = 0
		s.cutsLeft--
		return changes[n-1]
	} else if len(changes) > 0 {
		cut = changes[0]
	}
	for cut.Sub(at) >= 2*firstCoarsePeriod && hasPeakBy(cut) {
		cut = at + (cut-at)/2
	}
	if cut < end {
		s.length = cut.Sub(at)
		s.cutsLeft--
	}
	return cut
}

// peakIn compares the highest offered load of a period with its mean. It adds up the peaks of all streams, so it can
// overestimate a peak but not miss one.
func (o *simulator) peakIn(x timespan.Span) (p peak) {
	seconds := x.Length().Seconds()
	highest := make([]float64, len(o.writers))
	mean := make([]float64, len(o.writers))
	isSteady := true
	for i := range o.writers {
		s := &o.stage.Streams[i]
		highest[i] = s.PeakRate(x.From, x.To)
		mean[i] = s.RecordsBetween(x.From, x.To) / seconds
		isSteady = isSteady && highest[i] <= flatPeakRatio*mean[i]
	}
	if isSteady {
		return p
	}
	for i := range o.resources.all {
		o.resources.all[i].highestLoad = 0
		o.resources.all[i].meanLoad = 0
	}
	for i := range o.writers {
		for _, l := range o.writers[i].lanes {
			for _, u := range l.uses {
				u.resource.highestLoad += float64(highest[i] * l.width * u.perRecord)
				u.resource.meanLoad += float64(mean[i] * l.width * u.perRecord)
			}
		}
	}
	for i := range o.resources.all {
		r := &o.resources.all[i]
		if capacity := r.bucket.MaxAmountIn(seconds)/seconds - r.reserved; r.highestLoad > capacity {
			ratio := r.highestLoad / r.meanLoad
			p = peak{max(p.ratio, ratio), p.isHidden || (ratio > flatPeakRatio && r.meanLoad <= capacity)}
		}
	}
	return p
}

// useCoarseSteps sets the steps of the send queues for a coarse period. The fewer lanes have a backlog, the shorter
// their steps can be for the same work.
func (o *simulator) useCoarseSteps(period time.Duration) {
	backlogged := 1
	for i := range o.writers {
		if w := &o.writers[i]; w.isLimited || w.heldRecords > 0 {
			backlogged += len(w.lanes)
		}
	}
	steps := time.Duration(min(periodSubdivisions, max(1, len(o.lanes)/backlogged)))
	for _, b := range o.backlogs {
		b.UseCoarseSteps((period+steps-1)/steps, period)
	}
}
