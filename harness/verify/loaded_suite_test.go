package verify

import (
	"cmp"
	"slices"
	"testing"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios"
	"github.com/kafkasim/kafkasim/scenarios/parse"
	"github.com/kafkasim/kafkasim/scenarios/scenario/metricname"
)

func TestDefaultAnswerDecidesTheLoadedSuite(t *testing.T) {
	t.Parallel()
	e, _ := scenarios.ByName("zombie-leader-acks-1") // Its bound is below 30,000 records.
	spec, _ := parse.Scenario(e.Name, e.Source, parse.Options{})
	const (
		rate  = 1000
		lost  = metricname.RecordsLostAcked
		stall = metricname.ProduceStall
	)

	for _, c := range []struct {
		name, metric      string
		measured, answer  float64
		otherRuns         []float64
		scenarios, tooLow int
		want              Verdict
	}{
		{name: "within the factor", metric: stall, measured: 30, answer: 20, want: Pass},
		{name: "too low", metric: stall, measured: 31, answer: 20, tooLow: MinLoadedScenarios, want: Fail},
		{name: "too high", metric: stall, measured: 20, answer: 31, want: Fail},
		{name: "within 5 s", metric: stall, measured: 6, answer: 1, want: Pass},
		{name: "within a second of traffic", metric: lost, measured: rate, want: Pass},
		{name: "an unpredicted loss", metric: lost, measured: rate + 1, tooLow: MinLoadedScenarios, want: Fail},
		{name: "a loss that did not occur", metric: lost, answer: rate + 1, want: Fail},
		{name: "above the bound", metric: lost, measured: 30_000, answer: 30_000, want: Fail},
		{name: "one far higher run", metric: stall, measured: 20, answer: 20, otherRuns: []float64{90, 19}, want: Pass},
		{name: "no run is the mean", metric: stall, measured: 50, answer: 100, otherRuns: []float64{1}, want: Fail},
		{name: "too few scenarios", metric: stall, measured: 20, answer: 20, scenarios: 9, want: NoData},
	} {
		setWith := func(origin result.Origin, runs ...float64) *result.Set {
			values := map[string][][]float64{
				lost: {{0}}, metricname.RecordsGenerated: {{rate * spec.Duration.Seconds()}},
			}
			values[c.metric] = [][]float64{runs}
			return newResultSetFromSamples(t, origin, 1, len(runs), values)
		}

		// The batch model is exactly right, which must not help the default answer.
		in := NewInput([]*result.Set{setWith(result.Simulated, c.measured)}, setWith(result.Measured, c.measured))
		count := cmp.Or(c.scenarios, MinLoadedScenarios)
		runs := NewLoadedRuns(spec, &in, setWith(result.Simulated, append(c.otherRuns, c.answer)...))
		series := Series{ScenarioCount: count, Loaded: slices.Repeat(runs, count)}

		var v Verification
		v.SetSeries(&series)
		s := series.LoadedSummary
		if v.Verdict != c.want || s.Answer.Values != count || s.Answer.TooLow != c.tooLow ||
			s.Batch.Close != s.Batch.Values {
			t.Errorf("%s: the verdict is %s, want %s: %+v", c.name, v.Verdict, c.want, s)
		}
	}
}

func TestLoadedSuiteFailsIfTheHighestPeakIsOftenExceeded(t *testing.T) {
	t.Parallel()
	// Both series have enough close values, but only 5 of 100 peaks may be exceeded.
	for exceeded, want := range map[int]Verdict{5: Pass, 6: Fail} {
		values := slices.Repeat([]LoadedValue{{Unit: "s", Measured: 20, Answer: 20, Highest: new(25.0)}}, 100)
		for i := range exceeded {
			values[i].Measured = 60
		}

		var v Verification
		v.SetSeries(&Series{ScenarioCount: MinLoadedScenarios, Loaded: []LoadedRun{{Values: values, HasBound: true}}})
		if v.Verdict != want {
			t.Errorf("with %d exceeded peaks, the verdict is %s, want %s", exceeded, v.Verdict, want)
		}
	}
}
