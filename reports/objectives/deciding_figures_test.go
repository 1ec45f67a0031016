package objectives_test

import (
	"testing"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/reports/objectives"
	"github.com/kafkasim/kafkasim/scenarios/scenario/metricname"
)

func TestComparisonHasPeakFiguresOnlyIfTheyDouble(t *testing.T) {
	t.Parallel()
	const name = metricname.BrokerUtilizationPeak
	const flow = 0.01
	withPeak := func(peak float64) *result.Set {
		set := &result.Set{Replications: 1, Metrics: []result.Metric{{Name: name, Kind: result.Gauge}}}
		set.Metrics[0].SetValues([]float64{flow})
		set.BatchCheck = new(result.BatchCheck)
		if peak > flow+objectives.TrivialUtilization {
			figure := result.BatchFigure{Metric: name, Statistic: "max", AtPeak: peak, IsFarHigher: true}
			set.BatchCheck.Figures = []result.BatchFigure{figure}
		}
		return set
	}

	for _, c := range []struct{ peaks, want [2]float64 }{
		{[2]float64{0.029, 0.031}, [2]float64{flow, flow}},
		{[2]float64{0.8, 0.81}, [2]float64{flow, flow}},
		{[2]float64{0.3, 0.8}, [2]float64{0.3, 0.8}},
		{[2]float64{0.8, flow}, [2]float64{0.8, flow}},
	} {
		a, b := objectives.WithPeakFigures(withPeak(c.peaks[0]), withPeak(c.peaks[1]))
		got := [2]float64{a.MaxOrZero(name), b.MaxOrZero(name)}
		if got != c.want {
			t.Errorf("peaks of %v are compared as %v, want %v", c.peaks, got, c.want)
		}
	}
}
