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

	for _, c := range []struct {
		name        string
		peaks, want [2]float64 // of results A and B
	}{
		{"nearly idle", [2]float64{0.029, 0.031}, [2]float64{flow, flow}},
		{"similar peaks", [2]float64{0.8, 0.81}, [2]float64{flow, flow}},
		{"peak more than doubles", [2]float64{0.3, 0.8}, [2]float64{0.3, 0.8}},
		{"only A has a peak", [2]float64{0.8, flow}, [2]float64{0.8, flow}},
	} {
		a, b := objectives.WithPeakFigures(withPeak(c.peaks[0]), withPeak(c.peaks[1]))
		got := [2]float64{a.MaxOrZero(name), b.MaxOrZero(name)}
		if got != c.want {
			t.Errorf("%s: peaks of %v are compared as %v, want %v", c.name, c.peaks, got, c.want)
		}
	}
}

func TestGroupDoesNotInheritAnotherGroupsPeakOutsideTheWindows(t *testing.T) {
	t.Parallel()
	gauge := func(name string, value float64) result.Metric {
		m := result.Metric{Name: name, Kind: result.Gauge, Samples: []result.PerRunValues{{Name: "value"}}}
		m.SetValues([]float64{value})
		return m
	}
	set := &result.Set{Replications: 1, Metrics: []result.Metric{
		gauge("lag.time", 370), gauge("lag.time{group=a}", 370), gauge("lag.time{group=b}", 10),
	}}
	set.BatchCheck = &result.BatchCheck{Figures: []result.BatchFigure{{
		Metric: metricname.LagTime, Statistic: "max", InWindows: []float64{80}, Outside: []float64{370},
		IsFarHigher: true, Parts: map[string]float64{"{group=a}": 1, "{group=b}": 0.5},
	}}}

	shown := objectives.WithDecidingFigures(set)
	if a, b := shown.MaxOrZero("lag.time{group=a}"), shown.MaxOrZero("lag.time{group=b}"); a != 370 || b != 40 {
		t.Errorf("the groups lag by %v and %v, want 370 and half of the window's 80", a, b)
	}
}
