// Package realday compares a simulated day with measurements from a real cluster. It aligns both in
// time and compares them series by series.
package realday

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/sim/format"
	"github.com/kafkasim/kafkasim/sim/lists"
)

const day = 24 * time.Hour

// A Comparison holds simulated and measured time series, aligned on the timeline of the simulated
// run.
type Comparison struct {
	Scenario                 string
	MeasurementFileNames     []string
	Origin                   result.Origin
	Replications             int
	HasTimeOfDay             bool          // whether the measurements have wall-clock times rather than elapsed times
	IsUTC                    bool          // whether the times of day are in UTC
	StartTimeOfDay           time.Duration // time of day at which the simulated run begins
	OverlapStart, OverlapEnd time.Duration // period with both simulated and measured data, as offsets into the run
	Faults                   []result.Fault
	Series                   []SeriesComparison
	Warnings                 []string // warnings about ambiguous or omitted measurements, shown before the results
	Notes                    []string // explanations of how the measurement files were interpreted

	HasModelCaveat bool `json:"-"` // whether one of Warnings is a limit of the model
}

// A SeriesComparison holds the simulated and measured values of one quantity at the run's sample times.
// Missing values are NaN.
type SeriesComparison struct {
	Quantity      Quantity
	ConsumerGroup string // name of the consumer group; "" for all groups combined
	SampleTimes   []time.Duration
	// mean over replications at each sample time; nil if the simulation lacks this series
	SimulatedValues            []float64
	SimulatedMin, SimulatedMax []float64 // minimum and maximum over replications at each sample time; nil if unknown
	MeasuredValues             []float64
	SummaryRows                []SummaryRow
}

// A SummaryRow holds the simulated and measured values of one summary statistic.
type SummaryRow struct {
	Statistic                     Statistic
	SimulatedValue, MeasuredValue float64
	// times of the simulated and measured peaks, as offsets into the run
	SimulatedPeakTime, MeasuredPeakTime time.Duration
}

// Statistic identifies how a time series is summarized: by its total, peak or average.
type Statistic uint8

// The statistics by which a simulated time series is compared with a measured one.
const (
	StatisticTotal   Statistic = iota + 1 // integral of a rate over the compared period
	StatisticPeak                         // highest value of the time series
	StatisticAverage                      // time-weighted mean of the time series
)

// Compare compares a simulated result with measurements from a real cluster. startTime is the
// wall-clock time at which the run begins, as given by the user. If it is empty, the start time
// comes from the run's traffic trace, or is midnight if the trace has no times of day.
func Compare(set *result.Set, measured []Measurements, startTime string) (*Comparison, error) {
	d := &Comparison{
		Scenario: set.Scenario, Origin: set.Origin, Replications: set.Replications, OverlapEnd: set.About.Duration,
		Faults: set.About.Faults, Warnings: slices.Clone(set.About.Doubts), HasModelCaveat: set.HasModelCaveat(),
	}
	if d.OverlapEnd == 0 {
		d.OverlapEnd = set.Grid.At(set.Grid.Count)
	}
	c := newRunClock(set.About.Begins, startTime)
	t := simulatedTrafficOf(set, d.OverlapEnd)
	d.addWarning(c.inferUTCOffset(&t, measured))
	d.StartTimeOfDay = c.startTimeOfDay()
	d.IsUTC = c.isUTC
	columns, err := d.alignMeasurementsWithRun(&c, set.Grid.Step, measured)
	if err != nil {
		return nil, err
	}
	d.addWarning(c.suggestStartTime(&t, measured))
	d.warnOfMeasurementGaps(columns)
	slices.SortStableFunc(columns, func(a, b MeasuredColumn) int { return int(a.Quantity) - int(b.Quantity) })
	for i := range columns {
		d.Series = append(d.Series, d.compareColumnWithSimulation(set, &columns[i]))
	}
	return d, nil
}

// addWarning adds a warning unless it is empty or already present.
func (d *Comparison) addWarning(message string) {
	if message != "" {
		d.Warnings = lists.AppendNew(d.Warnings, message)
	}
}

// alignMeasurementsWithRun shifts all measured columns onto the run's timeline, and narrows OverlapStart and
// OverlapEnd to the period that all columns cover.
func (d *Comparison) alignMeasurementsWithRun(
	c *runClock,
	step time.Duration,
	measured []Measurements,
) ([]MeasuredColumn, error) {
	var columns []MeasuredColumn
	end := d.OverlapEnd
	for i := range measured {
		m := &measured[i]
		d.MeasurementFileNames = append(d.MeasurementFileNames, m.fileName())
		d.HasTimeOfDay = d.HasTimeOfDay || m.Times.IsWallClock
		d.Notes = append(d.Notes, m.Notes...)
		for _, message := range m.Warnings {
			d.addWarning(message)
		}
		d.addWarning(c.dayMismatchWarning(m, end))
		for k := range m.Columns {
			column := c.alignColumnWithRun(&m.Times, &m.Columns[k], end)
			if len(m.Columns[k].times) < 2 {
				return nil, fmt.Errorf("%s has %s of %s; at least 2 are needed",
					m.FilePath, format.Count(len(m.Columns[k].times), "value"), column.Quantity)
			}
			if len(column.times) < 2 {
				return nil, d.noOverlapError(m, end)
			}
			// Average fine-grained rates over the simulation's step, or their peaks would be higher
			// than the simulated ones.
			if !column.Quantity.isPerConsumerGroup() && 2*column.sampleInterval <= step {
				column = column.downsample(step)
				d.Notes = append(d.Notes,
					fmt.Sprintf("Rates are averaged over %s to match the simulation", format.Duration(step)))
			}
			d.OverlapStart = max(d.OverlapStart, column.times[0])
			d.OverlapEnd = min(d.OverlapEnd, column.times[len(column.times)-1])
			columns = append(columns, column)
		}
	}
	switch {
	case len(columns) == 0:
		return nil, errors.New("the files contain no metric that can be compared with a run")
	case d.OverlapEnd-d.OverlapStart < 2*step:
		return nil, d.noOverlapError(&measured[0], end)
	}
	return columns, nil
}

// noOverlapError returns the error for a file whose measurements do not overlap the run in time.
func (d *Comparison) noOverlapError(m *Measurements, end time.Duration) error {
	if !m.Times.IsWallClock {
		return fmt.Errorf("%s has fewer than two values within the %s of the run", m.FilePath, format.Duration(end))
	}
	example := ""
	if m.Times.HasZone {
		example = fmt.Sprintf(", as in --starts %s+02:00 for a time zone 2 h ahead of UTC",
			format.TimeOfDay(d.StartTimeOfDay))
	}
	return fmt.Errorf("%s begins at %s, but the run lasts from %s to %s; set the run's start time with --starts%s",
		m.FilePath, m.Times.ClockTime.FormatTimeOfDay(), format.TimeOfDay(d.StartTimeOfDay),
		format.TimeOfDay(d.StartTimeOfDay+end), example)
}

// warnOfMeasurementGaps warns about periods of the run for which the files have no measurements, such as
// monitoring outages.
func (d *Comparison) warnOfMeasurementGaps(columns []MeasuredColumn) {
	var descriptions []string
	quantities := map[string][]string{} // by description
	for i := range columns {
		spans := columns[i].gapFreePeriods(d.OverlapStart, d.OverlapEnd)
		if len(spans) < 2 {
			continue
		}
		description := d.describeMeasurementGaps(spans)
		if quantities[description] == nil {
			descriptions = append(descriptions, description)
		}
		quantities[description] = append(quantities[description], columns[i].Quantity.String())
	}
	for _, description := range descriptions {
		what := "No " + strings.Join(quantities[description], " and no ")
		if len(quantities[description]) == len(columns) {
			what = "Nothing"
		}
		d.addWarning(fmt.Sprintf("%s was measured %s. That time is excluded from the comparison.", what, description))
	}
}

// describeMeasurementGaps describes the gaps between consecutive periods with measurements. For several gaps,
// it gives their count, their total length and the longest gap.
func (d *Comparison) describeMeasurementGaps(spans []timeSpan) string {
	var total time.Duration
	var longest timeSpan
	for i := 1; i < len(spans); i++ {
		gap := timeSpan{spans[i-1].to, spans[i].from}
		total += gap.to - gap.from
		if gap.to-gap.from > longest.to-longest.from {
			longest = gap
		}
	}
	message := "from " + d.FormatTime(longest.from) + " to " + d.FormatTime(longest.to)
	if n := len(spans) - 1; n > 1 {
		return fmt.Sprintf("in %d gaps totalling %s, the longest %s", n, format.Duration(total), message)
	}
	return message
}
