package verify

import (
	"math"
	"slices"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/kafkasim/kafkasim/models/evidence"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios/diag"
)

// TestSeriesScore uses 39 predicted runs, whose interval is their whole range.
func TestSeriesScore(t *testing.T) {
	t.Parallel()
	runs := func(first, step float64) (values []float64) {
		for i := range minSimulatedRuns {
			values = append(values, first+step*float64(i))
		}
		return values
	}
	peak := func(values ...float64) [][]float64 { return [][]float64{values, values, values, values} }
	none := math.NaN()
	predicted := newResultSetFromSamples(t, result.Simulated, 1, minSimulatedRuns, map[string][][]float64{
		"records.lost.acked":               {runs(0, 0)},
		"records.lost.skipped":             {runs(0, 0)},
		"records.duplicated.consumed":      {runs(0, 1)},
		"produce.stall":                    {runs(1, 0.5)},
		"rebalance.pause":                  {runs(none, 0)},
		"lag.time":                         peak(append(runs(1, 0)[1:], 20)...),
		"records.lost.acked{topic=events}": {runs(0, 0)},
		"produce.latency":                  peak(runs(1, 0)...),
	})
	measured := newResultSetFromSamples(t, result.Measured, 2, 2, map[string][][]float64{
		"records.lost.acked": {{0, 50}}, "records.lost.skipped": {{0, 0}}, "records.duplicated.consumed": {{0, 10}},
		"produce.stall": {{10, 41}}, "rebalance.pause": {{none, 4}}, "lag.time": peak(1, 10),
		"records.lost.acked{topic=events}": {{0, 50}}, "produce.latency": peak(9, 9),
	})
	measured.Warnings = append(measured.Warnings, diag.Warning{
		Kind: diag.MeasurementDisturbed, Text: "the machine froze", Number: 2,
	})
	var s Series
	inputs := []ScenarioInput{NewInput([]*result.Set{predicted}, measured)}
	s.Score(inputs)

	// Three losses and one rebalance pause are 0 on both sides. The duplicates' 0 is not, because
	// up to 38 were predicted.
	if s.Total.All != (CoverageCount{12, 9}) || s.Total.NonZero != (CoverageCount{8, 5}) ||
		s.Groups[0].NonZero != (CoverageCount{1, 0}) {
		t.Errorf("total %+v, losses %+v", s.Total, s.Groups[0])
	}
	if s.Total.Undisturbed != (CoverageCount{3, 3}) || len(s.Flawed) != 1 || s.Groups[0].WidthRatio.Known() {
		t.Errorf("undisturbed %+v, flawed %+v, width of the losses %v",
			s.Total.Undisturbed, s.Flawed, s.Groups[0].WidthRatio)
	}
	// Two values that differ by d have an estimated standard deviation of d·√π/2.
	if got, want := float64(s.Groups[1].WidthRatio),
		38/(2*normalQuantile975*10*math.Sqrt(math.Pi)/2); !(math.Abs(got-want) < 1e-9) {
		t.Errorf("the interval of the duplicates is %v times their spread, want %v", got, want)
	}
	want := []Miss{
		{Metric: "rebalance.pause", Unit: "s", Measured: 4, IsUnderestimate: true},
		{Metric: "produce.stall", Unit: "s", Measured: 41, Median: 10.5, Low: 1, High: 20, IsUnderestimate: true},
		{Metric: "records.lost.acked", Unit: "records", Measured: 50},
		{
			Metric:          "lag.time max",
			Unit:            "s",
			Measured:        10,
			Median:          1,
			Low:             1,
			High:            20,
			IsInside:        true,
			IsUnderestimate: true,
		},
	}
	for i := range want {
		want[i].Scenario = "scenario"
		want[i].Repetition = 2
	}
	if diff := cmp.Diff(want, s.Misses); diff != "" {
		t.Errorf("misses (-want +got):\n%s", diff)
	}

	wantScores := []evidence.Score{{Scenario: "scenario", ValueCount: 7, Excesses: []evidence.Excess{
		{Metric: "records.lost.acked", Unit: "records", Measured: 50},
		{Metric: "produce.stall", Unit: "s", Measured: 41, UpperEnd: 20},
		{Metric: "rebalance.pause", Unit: "s", Measured: 4},
	}}}
	if diff := cmp.Diff(wantScores, NewMarginCoverage(inputs).Scores); diff != "" {
		t.Errorf("scores (-want +got):\n%s", diff)
	}
}

func TestSeriesListsMissBelowMeasurementResolution(t *testing.T) {
	t.Parallel()
	const stall = 380 * (1 + relativeMeasurementResolution/2)
	predicted := newResultSetFromSamples(t, result.Simulated, 1, minSimulatedRuns, map[string][][]float64{
		"produce.stall": {slices.Repeat([]float64{380}, minSimulatedRuns)},
	})
	measured := newResultSetFromSamples(t, result.Measured, 2, 2, map[string][][]float64{
		"produce.stall": {{380, stall}},
	})
	var s Series
	s.Score([]ScenarioInput{NewInput([]*result.Set{predicted}, measured)})
	if s.Total.NonZero != (CoverageCount{2, 1}) || len(s.Misses) != 1 || s.Misses[0].Measured != stall {
		t.Errorf("coverage %+v with misses %+v, want 1 of 2 inside and the other listed", s.Total.NonZero, s.Misses)
	}
}
