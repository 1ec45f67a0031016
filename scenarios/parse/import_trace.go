package parse

import (
	"errors"
	"fmt"
	"math"
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/scenarios/quantity"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/scenarios/timeseries"
	"github.com/kafkasim/kafkasim/sim/unit"
)

// A traceFile is the traffic that was found in a file.
type traceFile struct {
	points  []scenario.RatePoint
	begins  string        // what the clock shows at the first point; "" where it has no clock
	step    time.Duration // between two rows, as a rule
	inBytes bool          // the file has bytes per second, which points have as records
	notes   []string      // how it was read, where that is not plain
	doubts  []string      // what it may mean instead
}

// parseTrace reads a trace from a CSV file or an answer of Prometheus: a time and a rate a
// row, each with its unit or in seconds and records a second. Times of a clock count from
// the first one. Where a row has no rate the line between its neighbours goes on, and before
// the first rate that one holds. record is the mean size of a record, for rates in bytes.
func parseTrace(source []byte, column string, record unit.Bytes) (*traceFile, error) {
	if len(source) > maxTraceSource {
		return nil, fmt.Errorf("%d bytes; a trace has at most %d", len(source), maxTraceSource)
	}
	t, err := timeseries.Read(source)
	if err != nil {
		return nil, err
	}
	times := t.Times()
	if times.At[0] != 0 {
		return nil, fmt.Errorf("%s: the first point is at %s; it must be at 0, so that there is a rate from the start", t.Place(0), quantity.FormatDuration(times.At[0]))
	}
	m, rates, err := t.Sum(column)
	if err != nil {
		return nil, err
	}
	f := &traceFile{notes: t.Notes}
	if times.Clock {
		f.begins = times.Moment.String()
	}
	if err := f.weigh(m, rates, record); err != nil {
		return nil, err
	}
	for i, rate := range rates {
		switch {
		case math.IsNaN(rate):
			continue
		case !(rate >= 0 && rate <= quantity.MaxRate):
			err = fmt.Errorf("a rate of %g/s; write one from 0 to 1G/s", rate)
		case len(f.points) == maxTracePoints:
			err = fmt.Errorf("more than %d points; leave some out", maxTracePoints)
		}
		if err != nil {
			return nil, fmt.Errorf("%s: %w", t.Place(i), err)
		}
		f.points = append(f.points, scenario.RatePoint{At: times.At[i], Rate: unit.Rate(rate)})
	}
	if len(f.points) == 0 {
		return nil, errors.New("no rate in it; write a line for each time, as in 60,100 for 100 records a second after a minute")
	}
	f.close(times.At)
	return f, nil
}

// weigh makes records of bytes, and takes over what is to be said of a column.
func (f *traceFile) weigh(m timeseries.Meaning, rates []float64, record unit.Bytes) error {
	switch {
	case m.Unit == timeseries.Seconds:
		return errors.New("a column of times and none of rates; say which one has the rate, as in column: messages/s")
	case m.Unit == timeseries.Bytes && record == 0:
		return errFollows
	case m.Unit == timeseries.Bytes:
		f.inBytes = true
		for i := range rates {
			rates[i] /= float64(record)
		}
	}
	if m.Of > timeseries.Out {
		f.doubts = append(f.doubts, "its only column is no traffic by its heading, and is taken as records a second")
	}
	if m.Note != "" {
		f.notes = append(f.notes, m.Note)
	}
	if m.Doubt != "" {
		f.doubts = append(f.doubts, m.Doubt)
	}
	return nil
}

// close fills the time before the first rate and names long gaps. at are the times of all rows.
func (f *traceFile) close(at []time.Duration) {
	var steps []time.Duration
	for i := 1; i < len(at); i++ {
		steps = append(steps, at[i]-at[i-1])
	}
	if slices.Sort(steps); len(steps) > 0 {
		f.step = steps[(len(steps)-1)/2]
	}
	if first := f.points[0]; first.At > 0 {
		f.notes = append(f.notes, fmt.Sprintf("no rate before %s; the first one, %.4g/s, holds until then", quantity.FormatDuration(first.At), float64(first.Rate)))
		f.points = slices.Insert(f.points, 0, scenario.RatePoint{Rate: first.Rate})
	}
	const (
		regular = 10 // rows: fewer may have been written by hand, with lines between them in mind
		long    = 5  // rows: shorter gaps hardly change a day
	)
	for i := 2; i < len(f.points) && len(at) >= regular; i++ {
		from, to := f.points[i-1].At, f.points[i].At
		if gap := to - from; gap > long*f.step && gap > at[len(at)-1]/20 {
			f.notes = append(f.notes, fmt.Sprintf("no rate from %s to %s; a straight line takes its place", quantity.FormatDuration(from), quantity.FormatDuration(to)))
		}
	}
}

// short says that the file ends long before a run does, as it does where hours are taken for
// seconds. Years repeat a day.
func (f *traceFile) short(run time.Duration) []string {
	last := f.points[len(f.points)-1]
	if run >= 30*scenario.Day {
		run = scenario.Day
	}
	if len(f.points) == 1 || last.At+2*f.step >= run || last.At > run*9/10 {
		return nil
	}
	text := fmt.Sprintf("it ends after %s, and the run takes %s; its last rate, %.4g/s, holds from then on", quantity.FormatDuration(last.At), quantity.FormatDuration(run), float64(last.Rate))
	if f.begins == "" {
		text += `. If its times are no seconds, write their unit into their heading, as in "minutes"`
	}
	return []string{text}
}
