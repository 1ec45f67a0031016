package windows

import (
	"math"
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/internal/study/rerun"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/models/result/wait"
)

// addDetails adds what the tables and charts need to show a figure.
func (s *comparison) addDetails(f *result.BatchFigure, m *comparedMetric) {
	if f.Worst == nil {
		return
	}
	run := rerun.Run{Set: f.Worst.Set}
	total := m.InOrZero(run)

	f.Parts = map[string]float64{}
	parts := run.Set.LabelledMetrics(m.Metric)
	for i := range parts {
		part := rerun.Measure{Metric: parts[i].Name, Statistic: m.Statistic}
		if value := part.InOrZero(run); value > 0 && total > 0 {
			_, label := result.SplitMetricName(part.Metric)
			f.Parts[label] = value / total
		}
	}

	for i := range run.Set.Series {
		series := &run.Set.Series[i]
		name, _ := result.SplitMetricName(series.Name)
		_, isDrawn := s.set.SeriesByName(series.Name)
		if isDrawn && m.isSampledInTime() && m.Statistic == wait.Max && (name == m.Metric || series.Name == m.Metric) {
			c := resample(series, f.Worst, s.set.Grid)
			for k := range c.Values { // The figure excludes what a coarse copy adds.
				c.Values[k] = min(c.Values[k], f.Max())
			}
			f.Curves = append(f.Curves, c)
		}
	}
}

// resample returns a time series of a window on the grid of the flow model, whose values are the highest of the step
// before them.
func resample(series *result.SeriesSummary, w *result.WindowRun, grid result.Grid) result.Curve {
	indexOf := func(at time.Duration) int {
		return int((w.Start + at - grid.Start + grid.Step - 1) / grid.Step)
	}
	c := result.Curve{Name: series.Name, First: indexOf(w.Spec.Warmup)}
	c.Values = make([]float64, indexOf(w.Spec.Duration)-c.First+1)
	for i, value := range series.Max {
		if at := w.Set.Grid.At(i); at >= w.Spec.Warmup && at <= w.Spec.Duration && !math.IsNaN(value) {
			k := indexOf(at) - c.First
			if value >= slices.Max(c.Values) {
				c.PeakAt = result.Figure((w.Start + at).Seconds())
			}
			c.Values[k] = max(c.Values[k], value)
		}
	}
	return c
}
