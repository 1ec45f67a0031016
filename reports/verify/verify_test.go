package verify

import (
	"fmt"
	"math"
	"slices"
	"strings"
	"testing"

	"gonum.org/v1/gonum/stat/distuv"

	"github.com/kafkasim/kafkasim/internal/effort"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/sim/rng"
)

// A syntheticStudy describes a verification of generated scenarios.
type syntheticStudy struct {
	scenarios, repetitions, profileDraws int
	predicted, measured                  metricGenerator
	wrongScenarios                       int // number of scenarios whose measurements come from the measured generator
}

// inputs generates the inputs of the n-th verification, with seeds derived from n. Except in the
// wrong scenarios, measurements come from the same generator as predictions.
func (c *syntheticStudy) inputs(t *testing.T, n int) (inputs []Input) {
	t.Helper()
	for s := range c.scenarios {
		seed := rng.DeriveSeed(uint64(n), uint64(s))
		measured := c.predicted
		if s < c.wrongScenarios {
			measured = c.measured
		}
		name := fmt.Sprintf("scenario-%d", s)
		in := Input{Measured: withScenarioName(generateSet(t, result.Measured, rng.DeriveSeed(seed, 1000), c.repetitions, measured), name)}
		for d := range c.profileDraws {
			in.Predicted = append(in.Predicted, withScenarioName(generateSet(t, result.Simulated, rng.DeriveSeed(seed, uint64(d)), 400/c.profileDraws, c.predicted), name))
		}
		inputs = append(inputs, in)
	}
	return inputs
}

// verify runs the n-th verification.
func (c *syntheticStudy) verify(t *testing.T, n int) *Verification {
	t.Helper()
	j, err := newComparison(c.inputs(t, n), 1000)
	if err != nil {
		t.Fatal(err)
	}
	return j.buildVerification(1000)
}

// verifyAsGate runs the n-th verification as a gate on the pooled coverage.
func (c *syntheticStudy) verifyAsGate(t *testing.T, n int, minCoverage float64) *Verification {
	t.Helper()
	v, err := compareAsGate(c.inputs(t, n), minCoverage, 1000)
	if err != nil {
		t.Fatal(err)
	}
	return v
}

// countPasses runs the given number of verifications and returns how many pass.
func (c *syntheticStudy) countPasses(t *testing.T, trials int) int {
	t.Helper()
	passed := 0
	for n := range trials {
		if c.verify(t, n).Verdict == Pass {
			passed++
		}
	}
	return passed
}

// machineDependentGenerator scales latencies and lag by a lognormal factor that all repetitions of
// a Set share. spread is the standard deviation of the factor's logarithm.
func machineDependentGenerator(spread float64) metricGenerator {
	return func(machine, s *rng.Stream) map[string][]float64 {
		factor := math.Exp(spread * machine.Norm())
		values := failoverGenerator(9)(machine, s)
		for _, name := range []string{"produce.latency", "delivery.latency", "lag.records"} {
			for i := range values[name] {
				values[name][i] *= factor
			}
		}
		return values
	}
}

// TestCorrectModelsPass checks that at most 5 % of correct models fail. At a failure rate of
// exactly 5 %, this test would fail once in a thousand runs.
func TestCorrectModelsPass(t *testing.T) {
	effort.SkipIfShort(t)
	t.Parallel()
	trials := effort.ByTestMode(0, 25, 400)
	allowed := 0
	for (distuv.Binomial{N: float64(trials), P: 0.05}).CDF(float64(allowed)) < 0.999 {
		allowed++
	}
	for name, c := range map[string]syntheticStudy{
		"one scenario, two repetitions":      {scenarios: 1, repetitions: 2, profileDraws: 1, predicted: failoverGenerator(9)},
		"one scenario, ten repetitions":      {scenarios: 1, repetitions: 10, profileDraws: 1, predicted: failoverGenerator(9)},
		"six scenarios, two repetitions":     {scenarios: 6, repetitions: 2, profileDraws: 1, predicted: failoverGenerator(9)},
		"the machine is known to 30 %":       {scenarios: 1, repetitions: 3, profileDraws: 40, predicted: machineDependentGenerator(0.3)},
		"hardly more than the machine's law": {scenarios: 1, repetitions: 3, profileDraws: 40, predicted: machineDependentGenerator(3)},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			n := trials - c.countPasses(t, trials)
			t.Logf("%d of %d failed, %d are allowed", n, trials, allowed)
			if n > allowed {
				t.Error("more than one in 20 right models fails")
			}
		})
	}
}

// TestWrongModelsFail predicts with a session timeout of 6 s instead of 9 s, which puts the
// measured failover 3 s later, outside the predicted range. Every such verification must fail.
func TestWrongModelsFail(t *testing.T) {
	effort.SkipIfShort(t)
	t.Parallel()
	for name, c := range map[string]syntheticStudy{
		"two repetitions":                        {scenarios: 1, wrongScenarios: 1, repetitions: 2, profileDraws: 1, predicted: failoverGenerator(6), measured: failoverGenerator(9)},
		"six scenarios":                          {scenarios: 6, wrongScenarios: 6, repetitions: 2, profileDraws: 1, predicted: failoverGenerator(6), measured: failoverGenerator(9)},
		"one of six":                             {scenarios: 6, wrongScenarios: 1, repetitions: 2, profileDraws: 1, predicted: failoverGenerator(6), measured: failoverGenerator(9)},
		"one of 20, five repetitions":            {scenarios: 20, wrongScenarios: 1, repetitions: 5, profileDraws: 1, predicted: failoverGenerator(6), measured: failoverGenerator(9)},
		"the same where latencies are uncertain": {scenarios: 1, wrongScenarios: 1, repetitions: 2, profileDraws: 40, predicted: machineDependentGenerator(0.3), measured: failoverGenerator(12)},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			trials := effort.ByTestMode(0, 15, 30)
			if c.scenarios == 20 {
				trials = 5
			}
			if n := c.countPasses(t, trials); n > 0 {
				t.Errorf("%d of %d wrong models passed", n, trials)
			}
		})
	}
}

// TestIgnoringCalibrationUncertaintyFails shows why profiles are drawn: verification fails if a
// machine that is known only to 30 % is treated as exact.
func TestIgnoringCalibrationUncertaintyFails(t *testing.T) {
	t.Parallel()
	c := syntheticStudy{scenarios: 1, repetitions: 5, profileDraws: 1, predicted: machineDependentGenerator(0.3)}
	trials := effort.ByTestMode(0, 15, 30)
	if n := c.countPasses(t, trials); n > trials/2 {
		t.Errorf("%d of %d passed although the prediction is of another machine", n, trials)
	}
}

func TestExplanationNamesFailedScenario(t *testing.T) {
	t.Parallel()
	c := syntheticStudy{scenarios: 3, wrongScenarios: 1, repetitions: 2, profileDraws: 1, predicted: failoverGenerator(6), measured: failoverGenerator(9)}
	v := c.verify(t, 1)
	if v.ExitCode() != 99 {
		t.Errorf("exit code %d, want 99", v.ExitCode())
	}
	for i := range v.Scenarios {
		want := Pass
		if i == 0 {
			want = Fail
		}
		if v.Scenarios[i].Verdict != want {
			t.Errorf("%s: %s, want %s", v.Scenarios[i].Name, v.Scenarios[i].Verdict, want)
		}
	}
	if explanation := strings.Join(v.Explanation, " "); !strings.Contains(explanation, "Failed: scenario-0.") {
		t.Errorf("the words do not name it: %s", explanation)
	}
	first := v.Scenarios[0].Explanation[0] + v.Scenarios[0].Explanation[1]
	if !strings.Contains(first, "s predicted") || !strings.Contains(strings.Join(v.Scenarios[0].Explanation, " "), "Grossly off: leader.failover p50: ") {
		t.Errorf("the words do not say what is off: %q", v.Scenarios[0].Explanation)
	}
}

// TestGateUsesOnlyPooledCoverage checks that a gross miss of one metric in one of 20 scenarios
// fails a verification but not a gate, that six wrong scenarios out of six fail the gate too, and
// that the explanation still names the failed scenario.
func TestGateUsesOnlyPooledCoverage(t *testing.T) {
	effort.SkipIfShort(t)
	t.Parallel()
	offInOneRow := func(machine, s *rng.Stream) map[string][]float64 {
		values := failoverGenerator(9)(machine, s)
		for i := range values["lag.records"] {
			values["lag.records"][i] *= 100
		}
		return values
	}
	c := syntheticStudy{scenarios: 20, wrongScenarios: 1, repetitions: 5, profileDraws: 1, predicted: failoverGenerator(9), measured: offInOneRow}
	v := c.verify(t, 1)
	if v.ExitCode() != 99 {
		t.Fatalf("exit code %d, want 99", v.ExitCode())
	}
	v = c.verifyAsGate(t, 1, 0.95)
	explanation := strings.Join(v.Explanation, " ")
	if v.ExitCode() != 0 || !strings.Contains(explanation, "Judged by everything together alone") || !strings.Contains(explanation, "Failed: scenario-0.") {
		t.Errorf("exit code %d, want 0; the words are %q", v.ExitCode(), explanation)
	}
	c = syntheticStudy{scenarios: 6, wrongScenarios: 6, repetitions: 2, profileDraws: 1, predicted: failoverGenerator(6), measured: failoverGenerator(9)}
	for _, covered := range []float64{0.95, 0.8} {
		if v = c.verifyAsGate(t, 1, covered); v.ExitCode() != 99 {
			t.Errorf("a wrong model at %g: exit code %d, want 99", covered, v.ExitCode())
		}
	}
	c = syntheticStudy{scenarios: 1, repetitions: 1, profileDraws: 1, predicted: failoverGenerator(9)}
	if v = c.verifyAsGate(t, 1, 0.95); v.ExitCode() != 98 {
		t.Errorf("a single repetition: exit code %d, want 98", v.ExitCode())
	}
}

// TestGateAppliesRequestedCoverage uses machines that differ from the predicted one by 15 %, which
// gives a coverage between 80 % and 95 %.
func TestGateAppliesRequestedCoverage(t *testing.T) {
	effort.SkipIfShort(t)
	t.Parallel()
	trials := 10
	strict, loose := 0, 0
	for n := range trials {
		c := syntheticStudy{scenarios: 8, wrongScenarios: 8, repetitions: 2, profileDraws: 1, predicted: machineDependentGenerator(0), measured: machineDependentGenerator(0.15)}
		if c.verifyAsGate(t, n, 0.95).Verdict == Pass {
			strict++
		}
		if c.verifyAsGate(t, n, 0.8).Verdict == Pass {
			loose++
		}
	}
	// With these seeds, 2 of 10 pass the strict gate and all 10 pass the loose one.
	if strict > trials/2 || loose < trials-1 {
		t.Errorf("of %d verifications %d pass at 95 %% and %d at 80 %%", trials, strict, loose)
	}
}

// verifySamples verifies a single scenario with the given samples.
func verifySamples(t *testing.T, predicted, measured map[string][][]float64) *Verification {
	t.Helper()
	n, m := 0, 0
	for _, values := range predicted {
		n = len(values[0])
	}
	for _, values := range measured {
		m = len(values[0])
	}
	v, err := Compare([]Input{{
		Predicted: []*result.Set{newSetFromSamples(t, result.Simulated, 1, n, predicted)},
		Measured:  newSetFromSamples(t, result.Measured, 1, m, measured),
	}})
	if err != nil {
		t.Fatal(err)
	}
	return v
}

// constantColumn returns one column with n copies of v.
func constantColumn(v float64, n int) [][]float64 { return [][]float64{slices.Repeat([]float64{v}, n)} }

// rampColumn returns one column with the n values from, from+1, and so on.
func rampColumn(from float64, n int) [][]float64 {
	values := make([]float64, n)
	for i := range values {
		values[i] = from + float64(i)
	}
	return [][]float64{values}
}

// findRow returns the first scenario's row with the given title.
func findRow(t *testing.T, v *Verification, title string) *Row {
	t.Helper()
	for i := range v.Scenarios[0].Rows {
		if r := &v.Scenarios[0].Rows[i]; r.Title() == title {
			return r
		}
	}
	t.Fatalf("no row %s", title)
	return nil
}

// TestConstantPredictions checks that a constant prediction is not counted if the measurement
// agrees, is counted if it disagrees, and fails if several repetitions disagree.
func TestConstantPredictions(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		name     string
		measured []float64
		counted  bool
		covered  int
		verdict  Verdict
	}{
		{"as predicted", []float64{0, 0, 0}, false, 3, Pass},
		{"once another", []float64{0, 7, 0}, true, 2, Inconclusive},
		{"always another", []float64{7, 9, 5}, true, 0, Fail},
	} {
		t.Run(c.name, func(t *testing.T) {
			t.Parallel()
			v := verifySamples(t, map[string][][]float64{"records.lost.acked": constantColumn(0, 400), "produce.stall": rampColumn(1, 400)},
				map[string][][]float64{"records.lost.acked": {c.measured}, "produce.stall": {{100, 200, 300}}})
			r := findRow(t, v, "records.lost.acked")
			if r.Low != 0 || r.High != 0 {
				t.Errorf("the interval is %v to %v, want 0 alone", r.Low, r.High)
			}
			if r.Counted != c.counted || r.Covered != c.covered || r.Verdict != c.verdict {
				t.Errorf("counted %v, covered %d, %s; want %v, %d, %s", r.Counted, r.Covered, r.Verdict, c.counted, c.covered, c.verdict)
			}
		})
	}
}

func TestDuplicateRowsAreCountedOnce(t *testing.T) {
	t.Parallel()
	same := map[string][][]float64{}
	measured := map[string][][]float64{}
	for _, name := range []string{"produce.stall", "produce.stall{topic=events}", "leaderless.time"} {
		same[name], measured[name] = rampColumn(1, 100), [][]float64{{20, 30}}
	}
	same["produce.stall{topic=other}"], measured["produce.stall{topic=other}"] = rampColumn(1, 100), [][]float64{{20, 31}}
	distribution := rampColumn(1, 100)[0]
	same["leader.failover"] = [][]float64{distribution, distribution, distribution, distribution}
	measured["leader.failover"] = [][]float64{{40, 50}, {40, 50}, {40, 50}, {40, 51}}
	v := verifySamples(t, same, measured)
	var got []string
	for _, r := range v.Scenarios[0].Rows {
		if r.Counted {
			got = append(got, r.Title())
		}
	}
	want := []string{"produce.stall", "produce.stall{topic=other}", "leader.failover p50", "leader.failover mean"}
	if !slices.Equal(got, want) {
		t.Errorf("counted %v, want %v", got, want)
	}
	if r := findRow(t, v, "leaderless.time"); r.Reason != "the same number as produce.stall" {
		t.Errorf("the reason is %q", r.Reason)
	}
	if v.Pooled.Values != 8 || v.Pooled.Rows != 4 {
		t.Errorf("%d values of %d rows, want 8 of 4", v.Pooled.Values, v.Pooled.Rows)
	}
}

func TestInformationalAndUnobservedMetricsAreNotCounted(t *testing.T) {
	t.Parallel()
	never := constantColumn(math.NaN(), 100)
	v := verifySamples(t, map[string][][]float64{
		"produce.stall": rampColumn(1, 100), "lag.drain": never, "rebalance.pause": rampColumn(1, 100), "under_min_isr.time": rampColumn(0, 100),
		"loss.bound.acked": rampColumn(1, 100), "durability.acked.nines": rampColumn(1, 100), "durability.acked": rampColumn(1, 100),
		"loss.probability": constantColumn(0, 100), "leaderless.time": {append(slices.Repeat([]float64{math.NaN()}, 70), rampColumn(1, 30)[0]...)},
	}, map[string][][]float64{
		"produce.stall": {{50, math.NaN(), 60}}, "lag.drain": {{1, 2, 3}}, "rebalance.pause": constantColumn(math.NaN(), 3),
		"loss.bound.acked": {{1, 2, 3}}, "durability.acked.nines": {{1, 2, 3}}, "durability.acked": {{1, 2, 3}},
		"loss.probability": {{0, 1, 1}}, "leaderless.time": {{1, 2, 3}},
	})
	s := &v.Scenarios[0]
	want := []UnobservedMetric{{"under_min_isr.time", "measured"}, {"lag.drain", "predicted"}, {"rebalance.pause", "measured"}}
	if !slices.Equal(s.NotObserved, want) {
		t.Errorf("not observed: %v, want %v", s.NotObserved, want)
	}
	for _, r := range s.Rows {
		if r.Metric == "loss.bound.acked" || r.Metric == "durability.acked.nines" {
			t.Errorf("%s has a row", r.Metric)
		}
		if r.Counted != (r.Metric == "produce.stall") {
			t.Errorf("%s: counted %v (%s)", r.Title(), r.Counted, r.Reason)
		}
	}
	if r := findRow(t, v, "produce.stall"); r.Values != 2 || len(r.Measured) != 3 || r.Measured[1].Known() {
		t.Errorf("produce.stall has %d values: %v", r.Values, r.Measured)
	}
	if r := findRow(t, v, "leaderless.time"); r.Reason != "too few runs observed it" {
		t.Errorf("leaderless.time does not count because: %q", r.Reason)
	}
	// None of the 100 replications lost records, but two of the three repetitions did.
	if r := findRow(t, v, "loss.probability share"); r.Median != 0 || math.Abs(float64(r.MeasuredMedian)-2./3) > 1e-12 || r.Covered != 0 {
		t.Errorf("loss.probability: %v predicted, %v measured, covered %d", r.Median, r.MeasuredMedian, r.Covered)
	}
	notes := strings.Join(s.Notes, " ")
	for _, explanation := range []string{
		"lag.drain had a value in 0 of 100 runs and in 3 of 3 repetitions.",
		"rebalance.pause had a value in 100 of 100 runs and in 0 of 3 repetitions.",
	} {
		if !strings.Contains(notes, explanation) {
			t.Errorf("nobody says: %s\n%s", explanation, notes)
		}
	}
}

func TestTooFewSamplesGiveNoDataVerdict(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		name                      string
		replications, repetitions int
		explanation               string
	}{
		{"one repetition", 400, 1, "No data: 1 repetition; at least 2 are needed, because a single one cannot be told from a mishap."},
		{"38 runs", 38, 5, "No data: 38 runs; at least 39 are needed for an interval of 95 %."},
	} {
		t.Run(c.name, func(t *testing.T) {
			t.Parallel()
			v := verifySamples(t, map[string][][]float64{"produce.stall": rampColumn(1, c.replications)}, map[string][][]float64{"produce.stall": rampColumn(5, c.repetitions)})
			if v.Verdict != NoData || v.ExitCode() != 98 || v.Scenarios[0].Explanation[0] != c.explanation {
				t.Errorf("%s, exit code %d: %q", v.Verdict, v.ExitCode(), v.Scenarios[0].Explanation)
			}
		})
	}
	if v, err := Compare(nil); err != nil || v.Verdict != NoData {
		t.Errorf("nothing at all: %v, %v", v.Verdict, err)
	}
}

// TestNoDataDoesNotHideAFailure checks that a scenario with too few repetitions makes the overall
// verdict NoData only if no other scenario fails.
func TestNoDataDoesNotHideAFailure(t *testing.T) {
	t.Parallel()
	lacking := Input{
		Predicted: []*result.Set{withScenarioName(generateSet(t, result.Simulated, 1, 400, failoverGenerator(9)), "lacking")},
		Measured:  withScenarioName(generateSet(t, result.Measured, 2, 1, failoverGenerator(9)), "lacking"),
	}
	for session, want := range map[float64]Verdict{9: NoData, 6: Fail} {
		v, err := Compare([]Input{lacking, {
			Predicted: []*result.Set{generateSet(t, result.Simulated, 3, 400, failoverGenerator(session))},
			Measured:  generateSet(t, result.Measured, 4, 3, failoverGenerator(9)),
		}})
		if err != nil || v.Verdict != want {
			t.Errorf("session timeout %v: %s, want %s (%v)", session, v.Verdict, want, err)
		}
	}
}

func TestDisturbedRepetitionsAreCountedAndReported(t *testing.T) {
	t.Parallel()
	predicted := newSetFromSamples(t, result.Simulated, 1, 100, map[string][][]float64{"produce.stall": rampColumn(1, 100)})
	measured := newSetFromSamples(t, result.Measured, 1, 4, map[string][][]float64{"produce.stall": {{40, 500, 50, 60}}})
	v, err := Compare([]Input{{
		Predicted: []*result.Set{predicted}, Measured: measured, Disturbed: []Disturbance{{2, "the clock jumped"}},
	}})
	if err != nil {
		t.Fatal(err)
	}
	if v.Pooled.Values != 4 || v.Pooled.Covered != 3 {
		t.Errorf("%d of %d, want 3 of 4", v.Pooled.Covered, v.Pooled.Values)
	}
	if u := v.Pooled.Undisturbed; u == nil || *u != (CoverageCount{3, 3}) {
		t.Errorf("undisturbed %v, want 3 of 3", u)
	}
	if explanation := strings.Join(v.Explanation, " "); !strings.Contains(explanation, "Without the disturbed repetitions 3 of 3 (100 %).") {
		t.Errorf("the words do not say so: %s", explanation)
	}
}

// TestAmbiguityIsReportedOnce checks that an ambiguity shared by several result Sets of a scenario
// is listed once.
func TestAmbiguityIsReportedOnce(t *testing.T) {
	t.Parallel()
	const ambiguity = "measured.csv: its column may be no traffic"
	in := Input{
		Predicted: []*result.Set{newSetFromSamples(t, result.Simulated, 1, 100, map[string][][]float64{"produce.stall": rampColumn(1, 100)})},
		Measured:  newSetFromSamples(t, result.Measured, 1, 4, map[string][][]float64{"produce.stall": {{40, 50, 50, 60}}}),
	}
	for _, set := range []*result.Set{in.Measured, in.Predicted[0]} {
		set.About.Doubts, set.Warnings = []string{ambiguity}, []string{ambiguity, "another"}
	}
	v, err := Compare([]Input{in})
	if err != nil {
		t.Fatal(err)
	}
	s := &v.Scenarios[0]
	if !slices.Equal(s.Ambiguities, []string{ambiguity}) || !slices.Equal(s.Warnings, []string{"measured: another", "simulated: another"}) {
		t.Errorf("doubts %q, warnings %q", s.Ambiguities, s.Warnings)
	}
}

func TestSetsOfDifferentScenariosAreRejected(t *testing.T) {
	t.Parallel()
	a := newSetFromSamples(t, result.Simulated, 1, 100, map[string][][]float64{"produce.stall": rampColumn(1, 100)})
	b := newSetFromSamples(t, result.Measured, 1, 100, map[string][][]float64{"produce.stall": rampColumn(1, 100)})
	b.SpecSHA256 = "other"
	if _, err := Compare([]Input{{Predicted: []*result.Set{a}, Measured: b}}); err == nil {
		t.Error("two specs were compared")
	}
	if _, err := Compare([]Input{{Predicted: []*result.Set{a}}}); err == nil {
		t.Error("a missing measurement was compared")
	}
	b.SpecSHA256 = "abc"
	in := Input{Predicted: []*result.Set{a}, Measured: b}
	if _, err := newComparison([]Input{in, in}, 10); err == nil {
		t.Error("one scenario was compared twice")
	}
}
