package verify

import (
	"math"
	"slices"
	"strconv"
	"time"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/sim/stats"
)

// PlotData holds everything besides the rows that a report shows for a scenario, so that the report
// can be rendered again from a verification file. Numbers are rounded to the precision of a plot.
type PlotData struct {
	Description   string               `json:"description"`
	Duration      result.Figure        `json:"duration"` // in seconds
	Warmup        result.Figure        `json:"warmup"`   // in seconds
	Faults        []Fault              `json:"faults,omitempty"`
	Overrides     []string             `json:"overrides,omitempty"`
	Text          string               `json:"text"`  // source text of the scenario file
	Start         result.Figure        `json:"start"` // time of the first point of each series, in seconds
	Step          result.Figure        `json:"step"`
	TimeSeries    []SeriesComparison   `json:"time_lines,omitempty"` // series that were both predicted and measured
	Distributions []PooledDistribution `json:"pooled,omitempty"`     // distributions that were both predicted and measured
}

// A Fault is a fault that the scenario schedules at a fixed time.
type Fault struct {
	At          result.Figure `json:"at"`    // start time in seconds
	Until       result.Figure `json:"until"` // end time in seconds; null if the fault never ends
	Description string        `json:"words"`
}

// A SeriesComparison holds the predicted and measured versions of one time series.
type SeriesComparison struct {
	Name      string `json:"name"`
	Predicted Band   `json:"predicted"` // mean and range over all replications
	Measured  Band   `json:"measured"`
}

// A Band is a time series of means with the range around each.
type Band struct {
	Low  []result.Figure `json:"low"`
	Mean []result.Figure `json:"mean"`
	High []result.Figure `json:"high"`
}

// A PooledDistribution holds the predicted and measured percentiles of a metric over all
// observations.
type PooledDistribution struct {
	Metric string    `json:"metric"`
	Unit   string    `json:"unit"`
	P      []float64 `json:"p"`
	// Predicted is the median over the hardware profile draws, and Low and High are the range over
	// those draws.
	Low       []result.Figure `json:"low"`
	Predicted []result.Figure `json:"predicted"`
	High      []result.Figure `json:"high"`
	Measured  []result.Figure `json:"measured"`
}

// About returns the scenario's description in the form that a result.Set uses.
func (p *PlotData) About() result.About {
	a := result.About{
		Description: p.Description, Text: p.Text, Overrides: p.Overrides, Duration: secondsToDuration(p.Duration), Warmup: secondsToDuration(p.Warmup),
	}
	for _, f := range p.Faults {
		out := result.Fault{At: secondsToDuration(f.At), Until: result.NoEndTime, Words: f.Description}
		if f.Until.Known() {
			out.Until = secondsToDuration(f.Until)
		}
		a.Faults = append(a.Faults, out)
	}
	return a
}

func secondsToDuration(n result.Figure) time.Duration {
	return time.Duration(math.Round(float64(n) * float64(time.Second)))
}

// newPlotData extracts the data that a report plots from an input.
func newPlotData(in *Input) *PlotData {
	about, grid := &in.Measured.About, in.Measured.Grid
	p := &PlotData{
		Description: about.Description, Text: about.Text, Overrides: about.Overrides,
		Duration: result.Figure(about.Duration.Seconds()), Warmup: result.Figure(about.Warmup.Seconds()),
		Start: result.Figure(grid.Start.Seconds()), Step: result.Figure(grid.Step.Seconds()),
	}
	for i := range about.Faults {
		f := &about.Faults[i]
		out := Fault{At: result.Figure(f.At.Seconds()), Until: result.UnknownFigure(), Description: f.Words}
		if f.Until != result.NoEndTime {
			out.Until = result.Figure(f.Until.Seconds())
		}
		p.Faults = append(p.Faults, out)
	}
	for i := range in.Measured.Series {
		measured := &in.Measured.Series[i]
		predicted, found := pooledSeries(in.Predicted, measured.Name, grid)
		if found && hasValues(measured.Mean) && hasValues(predicted.Mean) {
			p.TimeSeries = append(p.TimeSeries, SeriesComparison{Name: measured.Name, Predicted: newBand(predicted), Measured: newBand(measured)})
		}
	}
	for i := range in.Measured.Metrics {
		if pooled, found := pooledQuantiles(in, &in.Measured.Metrics[i]); found {
			p.Distributions = append(p.Distributions, pooled)
		}
	}
	return p
}

// hasValues reports whether at least one value is not NaN.
func hasValues(values []float64) bool {
	return slices.ContainsFunc(values, func(v float64) bool { return !math.IsNaN(v) })
}

// pooledSeries merges the named series of several Sets whose grids have the same start and step. It
// returns the mean weighted by replications, and the overall range. The series may differ in
// length.
func pooledSeries(sets []*result.Set, name string, grid result.Grid) (*result.SeriesSummary, bool) {
	n := grid.Count
	all := &result.SeriesSummary{Name: name, Mean: make([]float64, n), Min: make([]float64, n), Max: make([]float64, n)}
	weights := make([]float64, n)
	for _, set := range sets {
		for k := range set.Series {
			if set.Series[k].Name != name {
				continue
			}
			if set.Grid.Start != grid.Start || set.Grid.Step != grid.Step {
				return nil, false
			}
			addSeries(all, &set.Series[k], weights, float64(set.Replications))
		}
	}
	for i, w := range weights {
		if all.Mean[i] /= w; w == 0 { // the mean becomes NaN where no Set had a value
			all.Min[i], all.Max[i] = math.NaN(), math.NaN()
		}
	}
	return all, true
}

// addSeries adds the weighted series s to the running sums in all, point by point.
func addSeries(all, s *result.SeriesSummary, weights []float64, weight float64) {
	for i, v := range s.Mean[:min(len(s.Mean), len(weights))] {
		if math.IsNaN(v) {
			continue
		}
		if weights[i] == 0 {
			all.Min[i], all.Max[i] = s.Min[i], s.Max[i]
		}
		all.Min[i], all.Max[i] = min(all.Min[i], s.Min[i]), max(all.Max[i], s.Max[i])
		all.Mean[i] += float64(v * weight)
		weights[i] += weight
	}
}

func newBand(s *result.SeriesSummary) Band {
	return Band{Low: roundAllForPlot(s.Min), Mean: roundAllForPlot(s.Mean), High: roundAllForPlot(s.Max)}
}

// roundAllForPlot rounds each value to plotDigits significant digits.
func roundAllForPlot(values []float64) []result.Figure {
	out := make([]result.Figure, len(values))
	for i, v := range values {
		out[i] = result.Figure(roundForPlot(v))
	}
	return out
}

// plotDigits is the number of significant digits kept, which is more than a plot can resolve.
const plotDigits = 5

func roundForPlot(v float64) float64 {
	if r, err := strconv.ParseFloat(strconv.FormatFloat(v, 'e', plotDigits-1, 64), 64); err == nil {
		return r
	}
	return v
}

// pooledQuantiles returns a distribution's percentiles over all observations: their median and
// range over the predicted Sets, and the measured values. It skips labeled metrics, which their
// totals represent.
func pooledQuantiles(in *Input, measured *result.Metric) (PooledDistribution, bool) {
	if _, labels := result.SplitName(measured.Name); measured.Kind != result.Distribution || labels != "" || len(measured.Quantiles) == 0 {
		return PooledDistribution{}, false
	}
	out := PooledDistribution{Metric: measured.Name, Unit: measured.Unit}
	for _, q := range measured.Quantiles {
		var values []float64
		for _, set := range in.Predicted {
			m, found := set.Metric(measured.Name)
			if !found {
				continue
			}
			for _, predicted := range m.Quantiles {
				if predicted.P == q.P {
					values = append(values, predicted.Value)
				}
			}
		}
		if len(values) == 0 {
			continue
		}
		slices.Sort(values)
		out.P = append(out.P, q.P)
		out.Low = append(out.Low, result.Figure(roundForPlot(values[0])))
		out.Predicted = append(out.Predicted, result.Figure(roundForPlot(stats.Median(values))))
		out.High = append(out.High, result.Figure(roundForPlot(values[len(values)-1])))
		out.Measured = append(out.Measured, result.Figure(roundForPlot(q.Value)))
	}
	return out, len(out.P) > 0
}
