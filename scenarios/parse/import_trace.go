package parse

import (
	"errors"
	"fmt"
	"math"
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/internal/formats/timeseries"
	"github.com/kafkasim/kafkasim/scenarios/quantity"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/format"
	"github.com/kafkasim/kafkasim/sim/unit"
)

// A rateTrace is a time series of record rates that was read from a file.
type rateTrace struct {
	points          []scenario.RatePoint
	startTime       string        // wall-clock time of the first point; "" if times are relative
	medianInterval  time.Duration // median interval between rows
	isSourceInBytes bool          // whether the file's rates were in bytes/s before conversion to records/s
	notes           []string      // messages about assumptions made while reading the file, such as filled gaps
	caveats         []string      // warnings that the file may have been misinterpreted
}

// parseTrace parses a rate trace from a CSV file or a Prometheus response. Each row has a time and
// a rate, with units or else in seconds and records per second. Wall-clock times are relative to
// the first row. Missing rates are interpolated linearly, and the first rate also applies to all
// earlier times. meanRecordSize converts rates in bytes.
func parseTrace(source []byte, column string, meanRecordSize unit.Bytes) (*rateTrace, error) {
	if len(source) > maxTraceFileBytes {
		return nil, fmt.Errorf("%d bytes; the maximum for a trace is %d", len(source), maxTraceFileBytes)
	}
	t, err := timeseries.Read(source)
	if err != nil {
		return nil, err
	}
	times := t.Times()
	if times.At[0] != 0 {
		return nil, fmt.Errorf(
			"%s: the first point is at %s; it must be at 0, so that the rate is defined from the start",
			t.LocationInFile(0), format.ExactDuration(times.At[0]),
		)
	}
	m, rates, err := t.SumMatchingColumns(column)
	if err != nil {
		return nil, err
	}
	f := &rateTrace{notes: t.Notes}
	if times.IsWallClock {
		f.startTime = times.ClockTime.String()
	}
	if err := f.applyColumnUnit(m, rates, meanRecordSize); err != nil {
		return nil, err
	}
	for i, rate := range rates {
		switch {
		case math.IsNaN(rate):
			continue
		case !(rate >= 0 && rate <= quantity.MaxRatePerSecond):
			err = fmt.Errorf("the rate %g/s is out of range; it must be from 0 to 1G/s", rate)
		case len(f.points) == maxTracePoints:
			err = fmt.Errorf("more than %d points; remove some", maxTracePoints)
		}
		if err != nil {
			return nil, fmt.Errorf("%s: %w", t.LocationInFile(i), err)
		}
		f.points = append(f.points, scenario.RatePoint{At: times.At[i], Rate: unit.Rate(rate)})
	}
	if len(f.points) == 0 {
		return nil, errors.New("it contains no rates; put a time and a rate on each line, " +
			"such as 60,100 for 100 records per second after one minute")
	}
	f.fillGaps(times.At)
	return f, nil
}

// applyColumnUnit converts rates in bytes to rates in records, and collects the column's notes and
// caveats.
func (f *rateTrace) applyColumnUnit(m timeseries.HeadingInfo, rates []float64, meanRecordSize unit.Bytes) error {
	switch {
	case m.Unit == timeseries.Seconds:
		return errors.New("the column contains times, not rates; select the rate column, such as column: messages/s")
	case m.Unit == timeseries.Bytes && meanRecordSize == 0:
		return errAlreadyReported
	case m.Unit == timeseries.Bytes:
		f.isSourceInBytes = true
		for i := range rates {
			rates[i] /= float64(meanRecordSize)
		}
	}
	if m.Quantity > timeseries.EgressTraffic {
		f.caveats = append(f.caveats,
			"the heading of its only column does not look like traffic, but the values are read as records per second")
	}
	if m.Note != "" {
		f.notes = append(f.notes, m.Note)
	}
	if m.Warning != "" {
		f.caveats = append(f.caveats, m.Warning)
	}
	return nil
}

// fillGaps extends the first rate back to time 0 and adds a note for each long gap. times holds the
// times of all rows.
func (f *rateTrace) fillGaps(times []time.Duration) {
	f.medianInterval = timeseries.MedianInterval(times)
	if first := f.points[0]; first.At > 0 {
		f.notes = append(f.notes, fmt.Sprintf("no data before %s; the first rate, %.4g/s, is used until then",
			format.ExactDuration(first.At), float64(first.Rate)))
		f.points = slices.Insert(f.points, 0, scenario.RatePoint{Rate: first.Rate})
	}
	const (
		minRows    = 10 // Fewest rows for gaps to be reported; shorter files may be handwritten.
		minGapRows = 5  // Gaps of up to this many row intervals barely matter and are not reported.
	)
	for i := 2; i < len(f.points) && len(times) >= minRows; i++ {
		from, to := f.points[i-1].At, f.points[i].At
		if gap := to - from; gap > minGapRows*f.medianInterval && gap > times[len(times)-1]/20 {
			f.notes = append(f.notes, fmt.Sprintf("no data from %s to %s; the gap is interpolated linearly",
				format.ExactDuration(from), format.ExactDuration(to)))
		}
	}
}

// caveatsIfTraceEndsEarly returns a warning if the rate trace ends long before the run does. This
// happens, for example, when times in hours are read as seconds. A run of 30 days or more repeats
// one day, so its trace only has to cover a day.
func (f *rateTrace) caveatsIfTraceEndsEarly(run time.Duration) []string {
	last := f.points[len(f.points)-1]
	if run >= 30*scenario.Day {
		run = scenario.Day
	}
	if len(f.points) == 1 || last.At+2*f.medianInterval >= run || last.At > run*9/10 {
		return nil
	}
	text := fmt.Sprintf("the data ends after %s, but the run lasts %s; the last rate, %.4g/s, is used for the rest",
		format.ExactDuration(last.At), format.ExactDuration(run), float64(last.Rate))
	if f.startTime == "" {
		text += `. If the times are not in seconds, put their unit in the column heading, such as "minutes"`
	}
	return []string{text}
}
