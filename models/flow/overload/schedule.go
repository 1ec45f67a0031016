package overload

import (
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/flow/sendqueue"
	"github.com/kafkasim/kafkasim/models/flow/setup"
	"github.com/kafkasim/kafkasim/sim"
)

// A schedule divides an interval with constant leaders into periods, in each of which one division of the brokers'
// capacity applies.
type schedule struct {
	rateChanges []sim.Time // sorted times at which an offered rate changes abruptly
	// The periods grow from first to longest, and start over at a change of the rates.
	first, longest, length time.Duration
	subdivisions           time.Duration // largest number of parts into which changes of the rates divide a period
}

const (
	// maxOverloadWork limits the number of periods times the number of resource uses in a run, so that
	// clusters with thousands of lanes get longer periods.
	maxOverloadWork    = 20_000_000
	periodSubdivisions = 16
)

// In a large scenario, the send queues take one step per period, which costs about 1.5 µs for each lane. The periods are
// short only after a change, while the queues fill or drain.
const (
	maxLanePeriods    = 400_000 // periods times lanes, apart from the short periods
	minCoarsePeriods  = 24
	firstCoarsePeriod = 10 * time.Second
	periodGrowth      = 4
	// maxResolvedRateChanges is the most changes of the rates that get short periods. More of them describe a curve.
	maxResolvedRateChanges = 12
)

// newSchedule returns the schedule for the current lanes.
func (o *simulator) newSchedule(rateChanges []sim.Time) schedule {
	lengthOf := func(periods int) time.Duration { return max(time.Second, o.stage.Spec.Duration/time.Duration(periods)) }
	if !o.stage.Spec.IsLarge() {
		uses := 1
		for _, l := range o.lanes {
			uses += len(l.uses)
		}
		length := lengthOf(min(sendqueue.MinSteps, max(setup.LoadSamplesPerRun, maxOverloadWork/uses)))
		return schedule{rateChanges: rateChanges, first: length, longest: length, subdivisions: periodSubdivisions}
	}
	longest := lengthOf(min(sendqueue.MinSteps, max(minCoarsePeriods, maxLanePeriods/(1+len(o.lanes)))))
	s := schedule{rateChanges: rateChanges, first: min(firstCoarsePeriod, longest), longest: longest, subdivisions: 2}
	if len(rateChanges) <= maxResolvedRateChanges {
		s.subdivisions = longest
	}
	return s
}

// endOfPeriodFrom returns the end of the next period, which starts at the given time.
func (s *schedule) endOfPeriodFrom(at sim.Time) sim.Time {
	s.length = min(s.longest, max(s.first, periodGrowth*s.length))
	end := at.Add(s.length)
	if i, _ := slices.BinarySearch(s.rateChanges, at.Add(max(1, s.length/s.subdivisions))); i < len(s.rateChanges) && s.rateChanges[i] <= end {
		if end = s.rateChanges[i]; len(s.rateChanges) <= maxResolvedRateChanges {
			s.length = 0
		}
	}
	return end
}
