package realday

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/scenarios/formats/timeseries"
	"github.com/kafkasim/kafkasim/sim/format"
	"github.com/kafkasim/kafkasim/sim/lists"
	"github.com/kafkasim/kafkasim/sim/unit"
)

// A runClock maps timestamps to the local time of the simulated run. Prometheus timestamps, which
// are in UTC, are converted to that local time.
type runClock struct {
	startTime timeseries.ClockTime
	// whether the traffic trace or the user gave the start time; if not, midnight is assumed
	hasExplicitStartTime bool
	utcOffset            time.Duration // how far local time is ahead of UTC
	hasUserUTCOffset     bool          // whether the user specified the UTC offset
	isOffsetAmbiguous    bool          // whether the UTC offset is needed but could not be inferred
	isUTC                bool          // whether all timestamps and the run's local time are in UTC
}

// newRunClock returns the clock of a run, given the start times from its traffic trace and from the
// user. Either may be empty, and the user's takes precedence.
func newRunClock(trace, user string) runClock {
	traceStart, err := timeseries.ParseClockTime(trace)
	userStart, userErr := timeseries.ParseClockTime(user)
	if userErr != nil {
		return runClock{startTime: traceStart, hasExplicitStartTime: err == nil}
	}
	if userStart.Date == 0 {
		userStart.Date = traceStart.Date
	}
	return runClock{
		startTime:            userStart,
		hasExplicitStartTime: true,
		utcOffset:            userStart.UTCOffset,
		hasUserUTCOffset:     userStart.HasZone,
	}
}

// localTime returns m in the run's local time, measured from 1970 if m has a date and from midnight
// otherwise.
func (c *runClock) localTime(m timeseries.ClockTime) time.Duration {
	at := m.Date + m.TimeOfDay
	if m.HasZone {
		at += c.utcOffset - m.UTCOffset
	}
	return at
}

func (c *runClock) startTimeOfDay() time.Duration { return timeOfDay(c.localTime(c.startTime)) }

// timeOfDay returns the time since the most recent midnight.
func timeOfDay(at time.Duration) time.Duration { return unit.Modulo(at, day) }

// offsetFromRunStart returns the offset of a measurement file's first timestamp from the start of
// the simulated run.
//
// Dates are used if the file and the run overlap by at least a quarter of the shorter one.
// Otherwise only the times of day are matched. If wraps is true, the caller may use the file's next
// day to fill in the start of the run.
func (c *runClock) offsetFromRunStart(t *timeseries.Times, end time.Duration) (offset time.Duration, wraps bool) {
	if !t.IsWallClock {
		return 0, false
	}
	span := t.At[len(t.At)-1]
	offset = c.localTime(t.ClockTime) - c.localTime(c.startTime)
	if t.Date != 0 && c.startTime.Date != 0 && min(end, offset+span)-max(0, offset) >= min(end, span)/4 {
		return offset, false
	}
	offset = timeOfDay(offset)
	if offset > time.Hour && offset-day+span >= end { // Use the file's second day, because it covers the whole run.
		return offset - day, false
	}
	return offset, true
}

// alignColumnWithRun shifts a column onto the timeline of a run that lasts until end, and drops the values
// outside the run.
func (c *runClock) alignColumnWithRun(t *timeseries.Times, column *MeasuredColumn, end time.Duration) MeasuredColumn {
	offset, wraps := c.offsetFromRunStart(t, end)
	after := column.shiftAndClip(end, offset)
	if !wraps {
		return after
	}
	before := column.shiftAndClip(min(end, offset-1), offset-day)
	return before.concat(after)
}

// utcOffsets returns the UTC offsets that time zones use: all whole hours, plus the offsets with
// extra minutes.
//
// Source: the time zone database (iana.org/time-zones).
func utcOffsets() []time.Duration {
	var all []time.Duration
	for hours := -12; hours <= 14; hours++ {
		all = append(all, time.Duration(hours)*time.Hour)
	}
	for _, minutes := range []int{-570, -210, -150, 210, 270, 330, 345, 390, 525, 570, 630, 765} {
		all = append(all, time.Duration(minutes)*time.Minute)
	}
	return all
}

// inferUTCOffset determines the offset of local time from UTC when only some timestamps have a time
// zone. It picks the offset at which the measured traffic best fits the simulated traffic. If no
// offset fits clearly, it uses a non-UTC offset given in one of the timestamps. It returns a
// warning if the offset was guessed or remains unknown.
func (c *runClock) inferUTCOffset(run *simulatedTraffic, all []Measurements) (warning string) {
	var zoned, unzoned []string
	var declaredOffset time.Duration
	add := func(m *timeseries.ClockTime, name string) {
		if m.HasZone {
			zoned = append(zoned, name)
			declaredOffset = cmp.Or(declaredOffset, m.UTCOffset)
		} else {
			unzoned = append(unzoned, name)
		}
	}
	if c.hasExplicitStartTime {
		add(&c.startTime, "the run")
	}
	// files in which a time zone is present but missing from the run's start time, or vice versa
	var otherZone []Measurements
	for i := range all {
		if m := &all[i]; m.Times.IsWallClock {
			add(&m.Times.ClockTime, m.fileName())
			if c.hasExplicitStartTime && m.Times.HasZone != c.startTime.HasZone {
				otherZone = append(otherZone, *m)
			}
		}
	}
	if !c.hasUserUTCOffset {
		c.utcOffset = declaredOffset
	}
	c.isUTC = len(unzoned) == 0 && c.utcOffset == 0
	if c.hasUserUTCOffset || len(zoned) == 0 || len(unzoned) == 0 {
		return ""
	}
	best, isConfident := bestFittingOffset(utcOffsets(), func(utcOffset time.Duration) float64 {
		return run.trafficShapeError(&runClock{
			startTime: c.startTime, hasExplicitStartTime: true, utcOffset: utcOffset,
		}, otherZone)
	})
	switch {
	case isConfident && best != declaredOffset:
		c.utcOffset = best
		return fmt.Sprintf("The times of %s are assumed to be at %s, which fits the traffic best. If that is wrong, "+
			"set the run's start time, as in --starts %s+01:00.",
			joinNames(unzoned), format.UTCOffset(best), format.TimeOfDay(c.startTimeOfDay()))
	case !isConfident && declaredOffset == 0:
		c.isOffsetAmbiguous = true
		return fmt.Sprintf("The times of %s are in UTC, but those of %s have no time zone. "+
			"Set the run's start time and UTC offset, as in --starts %s+02:00.",
			joinNames(zoned), joinNames(unzoned), format.TimeOfDay(c.startTimeOfDay()))
	}
	return ""
}

// suggestStartTime returns a warning if the simulated and measured traffic would fit much better
// with the run starting at another time of day. Otherwise it returns "".
func (c *runClock) suggestStartTime(run *simulatedTraffic, all []Measurements) (warning string) {
	if c.isOffsetAmbiguous { // Suggest nothing, because inferUTCOffset has already warned about misaligned clocks.
		return ""
	}
	// Try only shifts of 30 minutes or more, the usual minimum between time zones.
	const quarter, minShift = 15 * time.Minute, 30 * time.Minute
	clocked := lists.Filter(all, func(m Measurements) bool { return m.Times.IsWallClock })
	later := func(offset time.Duration) *runClock {
		shifted := *c
		shifted.startTime.Date = 0
		shifted.startTime.TimeOfDay = c.startTime.TimeOfDay + offset
		return &shifted
	}
	best := time.Duration(0)
	lowest := math.Inf(1)
	for offset := minShift; offset <= day-minShift; offset += quarter {
		if fitError := run.trafficShapeError(later(offset), clocked); fitError < lowest {
			best = offset
			lowest = fitError
		}
	}
	currentError := run.trafficShapeError(c, clocked)
	if currentError < 0.02*0.02 || !(lowest < currentError/4) {
		return ""
	}
	begins := format.TimeOfDay(later(best).startTimeOfDay())
	return fmt.Sprintf("The simulated traffic fits the measurements much better if the run starts at %s instead of "+
		"%s. If that is right, add --starts %s.", begins, format.TimeOfDay(c.startTimeOfDay()), begins)
}

// dayMismatchWarning returns a warning if the measurements are from a different date than the run's
// traffic, or if only the first of several measured days is compared. Otherwise it returns "".
func (c *runClock) dayMismatchWarning(m *Measurements, end time.Duration) (warning string) {
	t := &m.Times
	offset, _ := c.offsetFromRunStart(t, end)
	compared := c.localTime(t.ClockTime) - min(offset, 0)
	switch left := t.At[len(t.At)-1] + offset - end; {
	case t.Date != 0 && c.startTime.Date != 0 && format.Date(compared) != format.Date(c.localTime(c.startTime)):
		return fmt.Sprintf("%s is from %s, but the run's traffic is from %s. They are compared by time of day.",
			m.fileName(), format.Date(compared), format.Date(c.localTime(c.startTime)))
	case !t.IsWallClock && left >= day:
		return fmt.Sprintf("%s is longer than the run, so only its first %s are compared.",
			m.fileName(), format.Duration(end))
	case t.Date != 0 && c.startTime.Date == 0 && left >= day:
		return fmt.Sprintf("%s covers several days, and only the first (%s) is compared. To choose another, "+
			"set the start time, as in --starts '%s %s'.",
			m.fileName(), format.Date(compared), format.Date(compared+day), format.TimeOfDay(c.startTimeOfDay()))
	}
	return ""
}

// joinNames joins names into a phrase such as "a, b and c", abbreviating a long list.
func joinNames(names []string) string {
	const maxNames = 8
	return format.List(format.Abbreviate(slices.Compact(names), maxNames+1, maxNames))
}
