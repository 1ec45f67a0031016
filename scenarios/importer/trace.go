package importer

import (
	"errors"
	"fmt"
	"math"
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/scenarios/formats/timeseries"
	"github.com/kafkasim/kafkasim/scenarios/quantity"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/format"
	"github.com/kafkasim/kafkasim/sim/unit"
)

// Limits of a rate trace.
const (
	MaxTracePoints    = 100_000
	MaxTraceFileBytes = 8 << 20
)

// ErrNoRecordSize is returned for a trace in bytes if the size of the records is unknown.
var ErrNoRecordSize = errors.New("the rates are in bytes, but the record size is unknown")

// A RateTrace is a time series of record rates that was read from a file.
type RateTrace struct {
	Points          []scenario.RatePoint
	StartTime       string        // wall-clock time of the first point; "" if times are relative
	medianInterval  time.Duration // median interval between rows
	IsSourceInBytes bool          // whether the file's rates were in bytes/s before conversion to records/s
	Notes           []string      // messages about assumptions made while reading the file, such as filled gaps
	Caveats         []string      // warnings that the file may have been misinterpreted
}

// ParseTrace parses a rate trace from a CSV file or a Prometheus response. Each row has a time and
// a rate, with units or else in seconds and records per second. Wall-clock times are relative to
// the first row. Missing rates are interpolated linearly, and the first rate also applies to all
// earlier times. meanRecordSize converts rates in bytes.
func ParseTrace(source []byte, column string, meanRecordSize unit.Bytes) (*RateTrace, error) {
	if len(source) > MaxTraceFileBytes {
		return nil, fmt.Errorf("%d bytes; the maximum for a trace is %d", len(source), MaxTraceFileBytes)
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
	f := &RateTrace{Notes: t.Notes}
	if times.IsWallClock {
		f.StartTime = times.ClockTime.String()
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
		case len(f.Points) == MaxTracePoints:
			err = fmt.Errorf("more than %d points; remove some", MaxTracePoints)
		}
		if err != nil {
			return nil, fmt.Errorf("%s: %w", t.LocationInFile(i), err)
		}
		f.Points = append(f.Points, scenario.RatePoint{At: times.At[i], Rate: unit.Rate(rate)})
	}
	if len(f.Points) == 0 {
		return nil, errors.New("it contains no rates; put a time and a rate on each line, " +
			"such as 60,100 for 100 records per second after one minute")
	}
	f.fillGaps(times.At)
	return f, nil
}

// applyColumnUnit converts rates in bytes to rates in records, and collects the column's notes and
// caveats.
func (f *RateTrace) applyColumnUnit(m timeseries.HeadingInfo, rates []float64, meanRecordSize unit.Bytes) error {
	switch {
	case m.Unit == timeseries.Seconds:
		return errors.New("the column contains times, not rates; select the rate column, such as column: messages/s")
	case m.Unit == timeseries.Bytes && meanRecordSize == 0:
		return ErrNoRecordSize
	case m.Unit == timeseries.Bytes:
		f.IsSourceInBytes = true
		for i := range rates {
			rates[i] /= float64(meanRecordSize)
		}
	}
	if m.Quantity > timeseries.EgressTraffic {
		f.Caveats = append(f.Caveats,
			"the heading of its only column does not look like traffic, but the values are read as records per second")
	}
	if m.Note != "" {
		f.Notes = append(f.Notes, m.Note)
	}
	if m.Warning != "" {
		f.Caveats = append(f.Caveats, m.Warning)
	}
	return nil
}

// fillGaps extends the first rate back to time 0 and adds a note for each long gap. times holds the
// times of all rows.
func (f *RateTrace) fillGaps(times []time.Duration) {
	f.medianInterval = timeseries.MedianInterval(times)
	if first := f.Points[0]; first.At > 0 {
		f.Notes = append(f.Notes, fmt.Sprintf("no data before %s; the first rate, %.4g/s, is used until then",
			format.ExactDuration(first.At), float64(first.Rate)))
		f.Points = slices.Insert(f.Points, 0, scenario.RatePoint{Rate: first.Rate})
	}
	const (
		minRows    = 10 // Fewest rows for gaps to be reported; shorter files may be handwritten.
		minGapRows = 5  // Gaps of up to this many row intervals barely matter and are not reported.
	)
	for i := 2; i < len(f.Points) && len(times) >= minRows; i++ {
		from, to := f.Points[i-1].At, f.Points[i].At
		if gap := to - from; gap > minGapRows*f.medianInterval && gap > times[len(times)-1]/20 {
			f.Notes = append(f.Notes, fmt.Sprintf("no data from %s to %s; the gap is interpolated linearly",
				format.ExactDuration(from), format.ExactDuration(to)))
		}
	}
}

// CaveatsIfTraceEndsEarly returns a warning if the rate trace ends long before the run does. This
// happens, for example, when times in hours are read as seconds. A run of 30 days or more repeats
// one day, so its trace only has to cover a day.
func (f *RateTrace) CaveatsIfTraceEndsEarly(run time.Duration) []string {
	last := f.Points[len(f.Points)-1]
	if run >= 30*scenario.Day {
		run = scenario.Day
	}
	if len(f.Points) == 1 || last.At+2*f.medianInterval >= run || last.At > run*9/10 {
		return nil
	}
	text := fmt.Sprintf("the data ends after %s, but the run lasts %s; the last rate, %.4g/s, is used for the rest",
		format.ExactDuration(last.At), format.ExactDuration(run), float64(last.Rate))
	if f.StartTime == "" {
		text += `. If the times are not in seconds, put their unit in the column heading, such as "minutes"`
	}
	return []string{text}
}
