package realday

import (
	"math"
	"time"

	"github.com/kafkasim/kafkasim/sim/format"
)

// Title returns the chart title for the series.
func (s *SeriesComparison) Title() string {
	title := s.Quantity.names().chartTitle
	if s.ConsumerGroup != "" {
		title += ": " + s.ConsumerGroup
	}
	return title
}

// RowLabel returns the label of one summary statistic of the series, such as "highest lag".
func (s *SeriesComparison) RowLabel(r *SummaryRow) string {
	label := map[Statistic]string{
		StatisticTotal:   "total of " + s.Quantity.String(),
		StatisticPeak:    "highest " + s.Quantity.names().valueNameInSentence,
		StatisticAverage: "average " + s.Quantity.names().valueNameInSentence,
	}[r.Statistic]
	if s.ConsumerGroup != "" {
		label += " of " + s.ConsumerGroup
	}
	return label
}

// FormatRowValue formats a value of a row with its unit. It rounds to four significant digits, because no
// two real days agree more closely than that.
func (s *SeriesComparison) FormatRowValue(r *SummaryRow, value float64) string {
	unit := s.Quantity.Unit()
	if s.Quantity == ByteRate && r.Statistic == StatisticTotal {
		unit = "bytes"
	}
	text := format.Quantity(format.RoundSignificant(value, 4), unit)
	if s.Quantity == RecordRate && r.Statistic == StatisticPeak {
		text += "/s"
	}
	return text
}

// FormatTime formats an offset into the run: as a time of day if the measurements have times of
// day, and as a duration otherwise.
func (d *Comparison) FormatTime(at time.Duration) string {
	if d.HasTimeOfDay {
		return format.TimeOfDay(d.StartTimeOfDay + at)
	}
	return format.Duration(at)
}

// DescribeDifference describes the simulated value relative to the measured one, such as "17 %
// less".
func (r *SummaryRow) DescribeDifference() string {
	change := r.SimulatedValue/r.MeasuredValue - 1
	switch {
	case r.SimulatedValue == r.MeasuredValue || math.Abs(change) < 0.0005:
		return "the same"
	case r.MeasuredValue == 0:
		return "above the measured 0"
	case change >= 1:
		return format.Number(1+change) + " times as much"
	case change > 0:
		return format.CoarsePercent(change) + " more"
	}
	return format.CoarsePercent(-change) + " less"
}

// DescribePeakShift describes how much earlier or later the simulated peak occurs than the measured
// peak. It returns "" if the row's statistic is not the peak, or if either peak is zero.
func (r *SummaryRow) DescribePeakShift() string {
	if r.Statistic != StatisticPeak || r.SimulatedValue == 0 || r.MeasuredValue == 0 {
		return ""
	}
	shift := (r.SimulatedPeakTime - r.MeasuredPeakTime).Round(time.Second)
	switch {
	case shift == 0:
		return "at the same time"
	case shift < 0:
		return format.Seconds(-shift.Seconds()) + " earlier"
	}
	return format.Duration(shift) + " later"
}

// matchTolerance is the largest relative difference at which the summary calls two values a match.
const matchTolerance = 0.1

// WorstSeries returns the index of the series that differs most from its measurements, and that
// difference relative to the measured value. The index is -1 if no series could be compared.
func (d *Comparison) WorstSeries() (index int, difference float64) {
	index = -1
	for i := range d.Series {
		if rows := d.Series[i].SummaryRows; len(rows) > 0 {
			gap := math.Abs(rows[0].SimulatedValue - rows[0].MeasuredValue)
			if gap > 0 {
				gap /= rows[0].MeasuredValue
			}
			if index < 0 || gap > difference {
				index = i
				difference = gap
			}
		}
	}
	return index, difference
}

// Summary states whether the simulated day matches the measured one, and then describes each series
// in one sentence. It returns "" if no series could be compared.
func (d *Comparison) Summary() string {
	worst, difference := d.WorstSeries()
	if worst < 0 {
		return ""
	}
	text := "The simulation matches the measurements within " + format.CoarsePercent(matchTolerance) + "."
	if difference > matchTolerance {
		series := &d.Series[worst]
		text = "The simulation differs from the measurements, most of all in the " +
			series.RowLabel(&series.SummaryRows[0]) + "."
	}
	for i := range d.Series {
		if series := &d.Series[i]; len(series.SummaryRows) > 0 {
			r := &series.SummaryRows[0]
			text += " The simulated " + series.RowLabel(r) + " is " + r.DescribeDifference()
			if shift := r.DescribePeakShift(); shift != "" {
				text += " and occurs " + shift
			}
			text += "."
		}
	}
	return text
}
