package verify

import (
	"math"
	"slices"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/sim/format"
	"github.com/kafkasim/kafkasim/sim/stats"
)

// PlotData holds a scenario's description, time series and distributions, so that the plots of a
// report can be rendered again from a verification file. Numbers are rounded to the precision of a
// plot.
type PlotData struct {
	Description        string         `json:"description"`
	DurationSeconds    result.Figure  `json:"duration"` // length of the scenario's load, in seconds
	WarmupSeconds      result.Figure  `json:"warmup"`   // length of the scenario's warm-up, in seconds
	Faults             []result.Fault `json:"faults,omitempty"`
	Overrides          []string       `json:"overrides,omitempty"`
	ScenarioText       string         `json:"text"`  // source text of the scenario file
	SeriesStartSeconds result.Figure  `json:"start"` // time of the first point of each series, in seconds
	SeriesStepSeconds  result.Figure  `json:"step"`
	// time series that exist in both the prediction and the measurement
	TimeSeries []SeriesComparison `json:"time_lines,omitempty"`
	// distribution metrics that exist in both the prediction and the measurement
	Distributions []PooledDistribution `json:"pooled,omitempty"`
}

// A SeriesComparison holds the predicted and measured versions of one time series.
type SeriesComparison struct {
	Name      string          `json:"name"`
	Predicted SeriesWithRange `json:"predicted"` // mean, minimum and maximum of the time series over all simulated runs
	Measured  SeriesWithRange `json:"measured"`
}

// A SeriesWithRange is a time series that has a minimum, mean and maximum at each point in time.
type SeriesWithRange struct {
	Low  []result.Figure `json:"low"`
	Mean []result.Figure `json:"mean"`
	High []result.Figure `json:"high"`
}

// A PooledDistribution holds the predicted and measured percentiles of a metric over all
// observations.
type PooledDistribution struct {
	Metric         string    `json:"metric"`
	Unit           string    `json:"unit"`
	QuantileLevels []float64 `json:"p"`
	// Predicted is the median of each percentile over the simulations with different hardware
	// profiles. Low and High are the minimum and maximum over those simulations.
	Low       []result.Figure `json:"low"`
	Predicted []result.Figure `json:"predicted"`
	High      []result.Figure `json:"high"`
	Measured  []result.Figure `json:"measured"`
}

// About returns the scenario's description in the form that a result.Set uses.
func (p *PlotData) About() result.About {
	return result.About{
		Description: p.Description,
		Text:        p.ScenarioText,
		Overrides:   p.Overrides,
		Duration:    p.DurationSeconds.Duration(),
		Warmup:      p.WarmupSeconds.Duration(),
		Faults:      p.Faults,
	}
}

func newPlotData(in *ScenarioInput) *PlotData {
	about := &in.Measured.About
	grid := in.Measured.Grid
	p := &PlotData{
		Description: about.Description, ScenarioText: about.Text, Overrides: about.Overrides, Faults: about.Faults,
		DurationSeconds: result.Figure(about.Duration.Seconds()), WarmupSeconds: result.Figure(about.Warmup.Seconds()),
		SeriesStartSeconds: result.Figure(grid.Start.Seconds()), SeriesStepSeconds: result.Figure(grid.Step.Seconds()),
	}
	for i := range in.Measured.Series {
		measured := &in.Measured.Series[i]
		predicted := pooledSeries(in.Predicted, measured.Name, grid)
		if hasValues(measured.Mean) && hasValues(predicted.Mean) {
			p.TimeSeries = append(p.TimeSeries, SeriesComparison{
				Name: measured.Name, Predicted: newSeriesWithRange(predicted), Measured: newSeriesWithRange(measured),
			})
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

// pooledSeries merges the time series with the given name from several result sets, at the points of
// grid. It returns the mean, weighted by each set's number of runs, and the overall minimum and
// maximum. The series may differ in length.
func pooledSeries(sets []*result.Set, name string, grid result.Grid) *result.SeriesSummary {
	n := grid.Count
	all := &result.SeriesSummary{Name: name, Mean: make([]float64, n), Min: make([]float64, n), Max: make([]float64, n)}
	weights := make([]float64, n)
	for _, set := range sets {
		if s, found := set.SeriesByName(name); found {
			addWeightedSeries(all, resample(s, set.Grid, grid), weights, float64(set.Replications))
		}
	}
	for i, w := range weights {
		all.Mean[i] /= w
		if w == 0 { // Where no result set had a value, the mean becomes NaN (0/0). Set the range to NaN too.
			all.Min[i] = math.NaN()
			all.Max[i] = math.NaN()
		}
	}
	return all
}

// resample returns the nearest point of s for each point of another grid. Measurements have the batch model's grid,
// which differs from the flow model's.
func resample(s *result.SeriesSummary, from, to result.Grid) *result.SeriesSummary {
	out := &result.SeriesSummary{Name: s.Name}
	for i := range to.Count {
		nearest := max(0, int((to.At(i)-from.Start+from.Step/2)/from.Step))
		if nearest >= len(s.Mean) {
			break
		}
		out.Mean = append(out.Mean, s.Mean[nearest])
		out.Min = append(out.Min, s.Min[nearest])
		out.Max = append(out.Max, s.Max[nearest])
	}
	return out
}

// addWeightedSeries adds the weighted series s to the running sums in all, point by point.
func addWeightedSeries(all, s *result.SeriesSummary, weights []float64, weight float64) {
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

func newSeriesWithRange(s *result.SeriesSummary) SeriesWithRange {
	return SeriesWithRange{Low: roundAllForPlot(s.Min), Mean: roundAllForPlot(s.Mean), High: roundAllForPlot(s.Max)}
}

func roundAllForPlot(values []float64) []result.Figure {
	out := make([]result.Figure, len(values))
	for i, v := range values {
		out[i] = roundForPlot(v)
	}
	return out
}

// plotSignificantDigits is the number of significant digits kept, which is more than a plot can resolve.
const plotSignificantDigits = 5

func roundForPlot(v float64) result.Figure {
	return result.Figure(format.RoundSignificantToEven(v, plotSignificantDigits))
}

// pooledQuantiles compares the percentiles of a distribution metric, computed over all
// observations. For each percentile, it returns the measured value, and the median and range over
// the predicted result sets. It skips metrics with labels, such as per-topic ones, because the
// unlabeled total represents them.
func pooledQuantiles(in *ScenarioInput, measured *result.Metric) (PooledDistribution, bool) {
	_, labels := result.SplitMetricName(measured.Name)
	if measured.Kind != result.Distribution || labels != "" || len(measured.Quantiles) == 0 {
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
		out.QuantileLevels = append(out.QuantileLevels, q.P)
		out.Low = append(out.Low, roundForPlot(values[0]))
		out.Predicted = append(out.Predicted, roundForPlot(stats.Median(values)))
		out.High = append(out.High, roundForPlot(values[len(values)-1]))
		out.Measured = append(out.Measured, roundForPlot(q.Value))
	}
	return out, len(out.QuantileLevels) > 0
}
