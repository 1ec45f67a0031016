package agreement

import (
	"fmt"
	"math"
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"testing"

	"gonum.org/v1/gonum/stat"
	"gonum.org/v1/gonum/stat/distuv"

	"github.com/kafkasim/kafkasim/internal/testsupport/effort"
	"github.com/kafkasim/kafkasim/models"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios/parse"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/rng"
	"github.com/kafkasim/kafkasim/sim/stats"
)

// accuracyRunCount returns the runs of each model in TestFlowModelAccuracy. The table of differences needs more.
func accuracyRunCount() int {
	if *differenceTableFlag != "" {
		return 60
	}
	return 20
}

// A metricTolerance names a metric on which the flow model must agree with the batch model, within
// a relative tolerance. Duplicates and peak backlogs depend on the exact times of polls and
// commits, which the flow model does not simulate.
type metricTolerance struct {
	name      string
	tolerance float64
}

func namesOf(metrics []metricTolerance) (names []string) {
	for _, m := range metrics {
		names = append(names, m.name)
	}
	return names
}

func comparedMetrics() []metricTolerance {
	return []metricTolerance{
		{"records.lost.acked", 0.1},
		{"records.lost.buffer", 0.1},
		{"produce.stall", 0.1},
		{"leader.failover", 0.1},
		{"leaderless.time", 0.1},
		{"under_replicated.time", 0.1},
		{"lag.time", 0.1},
		{"consumers.time", 0.1},
		{"lag.records", 0.2},
		{"lag.drain", 0.2},
		{"records.duplicated.consumed", 0.2},
	}
}

// TestFlowModelAccuracy runs clusters of 3 to 24 brokers in the batch and flow models. It fails if
// the 99.9 % interval of the difference of means, or of 90th percentiles, lies entirely outside a
// metric's tolerance.
func TestFlowModelAccuracy(t *testing.T) {
	var found []modelDifference
	for _, file := range accuracyScenarioFiles(t) {
		name := strings.TrimSuffix(filepath.Base(file), ".yaml")
		t.Run(name, func(t *testing.T) {
			if *differenceTableFlag == "" {
				effort.LongIf(t, name != "leader-dies")
			}
			batchResult, flowResult := runBatchAndFlow(t, file, accuracyRunCount(), namesOf(comparedMetrics())...)
			if name == "leader-dies" {
				checkDetectsWrongSessionTimeout(t, file, batchResult)
			}
			caughtUp := consumersKeepUp(batchResult) && consumersKeepUp(flowResult)
			if caughtUp {
				compareSteadyStateLag(t, batchResult, flowResult)
			}
			for _, m := range comparedMetrics() {
				if (caughtUp && strings.HasPrefix(m.name, "lag.")) ||
					(m.name == "lag.drain" && lagDrainsWithinTwoPolls(batchResult)) {
					continue
				}
				v := compareMeans(batchResult[m.name], flowResult[m.name], m.tolerance)
				tails := compare90thPercentiles(batchResult[m.name], flowResult[m.name])
				t.Logf("%-28s %s; 9 of 10 runs: %s", m.name, v.summary, tails.summary)
				found = append(found, modelDifference{m.name, name, v.relativeError, v.uncertainty})
				if v.exceedsTolerance {
					t.Errorf("%s: %s; %.0f %% is allowed", m.name, v.summary, 100*m.tolerance)
				}
				if tails.exceedsTolerance {
					t.Errorf("%s, 90th percentile: %s; %.0f %% is allowed",
						m.name, tails.summary, 100*p90RelativeTolerance)
				}
			}
		})
	}
	writeModelDifferenceTable(t, found)
}

// consumersKeepUp reports whether the peak consumer lag averages less than a second. Such a small
// lag depends on the timing of one or two polls, so it is not compared with a relative tolerance.
func consumersKeepUp(figures figuresPerRun) bool { return stat.Mean(figures["lag.time"], nil) < 1 }

// lagDrainsWithinTwoPolls reports whether consumers catch up within two polls on average. The flow
// model cannot resolve such short times, so they are not compared.
func lagDrainsWithinTwoPolls(figures figuresPerRun) bool {
	return stat.Mean(figures["lag.drain"], nil) < 2*maxPollSeconds
}

// maxPollSeconds is the longest time that a consumer spends processing the records of one poll. Its
// position advances only when it has finished them.
const maxPollSeconds = 0.25

// compareSteadyStateLag compares the lag of consumers that keep up, using an absolute tolerance in
// seconds instead of a relative one.
func compareSteadyStateLag(t *testing.T, batchResult, flowResult figuresPerRun) {
	t.Helper()
	a := batchResult["lag.time"]
	b := flowResult["lag.time"]
	v := compareMeans(a, b, maxPollSeconds/stat.Mean(a, nil))
	t.Logf("%-28s %s", "lag.time", v.summary)
	if v.exceedsTolerance {
		t.Errorf("lag.time: %s; %g s are allowed", v.summary, maxPollSeconds)
	}
}

// checkDetectsWrongSessionTimeout runs the flow model with a broker session timeout that is 25 %
// too long, and checks that the comparison detects the difference.
func checkDetectsWrongSessionTimeout(t *testing.T, file string, batchResult figuresPerRun) {
	t.Helper()
	// Use 11.25 s, which is 25 % more than the default of 9 s.
	wrong := []scenario.Override{{Path: "cluster.config.broker.session.timeout.ms", Value: "11250"}}
	flow := runFileWithModel(t, "flow", file, accuracyRunCount(), 2002, wrong)
	v := compareMeans(batchResult["leader.failover"], valuesPerRun(flow, "leader.failover"), 0.1)
	if !v.exceedsTolerance {
		t.Errorf("leader.failover with a wrong price: %s; that was to be found", v.summary)
	}
}

func accuracyScenarioFiles(t *testing.T) []string {
	t.Helper()
	files, err := filepath.Glob("testdata/day/*.yaml")
	if err != nil || len(files) != 19 {
		t.Fatalf("%d scenarios, %v", len(files), err)
	}
	return files
}

// runBatchAndFlow returns the figures of a scenario file in both models, with different seeds.
func runBatchAndFlow(t *testing.T, file string, runs int, metrics ...string) (batch, flow figuresPerRun) {
	t.Helper()
	batch = batchFigures(t, parseFile(t, file, runs, 1001, nil), metrics)
	return batch, figuresOf(runFileWithModel(t, "flow", file, runs, 2002, nil), metrics)
}

func parseFile(t *testing.T, file string, runs int, seed uint64, overrides []scenario.Override) *scenario.Spec {
	t.Helper()
	source, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	overrides = append(overrides, scenario.Override{Path: "replications", Value: fmt.Sprint(runs)}, scenario.Override{
		Path: "seed", Value: fmt.Sprint(seed),
	})
	spec, problems := parse.Scenario(file, source, parse.Options{Overrides: overrides})
	if len(problems) > 0 {
		t.Fatal(problems)
	}
	return spec
}

func runFileWithModel(
	t *testing.T, model, file string, runs int, seed uint64, overrides []scenario.Override,
) *result.Set {
	t.Helper()
	set, err := models.Simulate(t.Context(), parseFile(t, file, runs, seed, overrides), models.Options{
		Plane: model, Workers: runtime.GOMAXPROCS(0), SamplesPerIncident: max(1, runs/2),
	})
	if err != nil {
		t.Fatal(err)
	}
	return set
}

// valuesPerRun returns the value of a metric in each run. For a distribution it returns the
// maximum, except for leader.failover, where it returns the mean.
func valuesPerRun(set *result.Set, name string) []float64 {
	m, found := set.Metric(name)
	if !found {
		return nil
	}
	column := "value"
	if m.Kind == result.Distribution {
		column = "max"
		if name == "leader.failover" {
			column = "mean"
		}
	}
	return result.DropNaN(m.PerRunValues(column))
}

// A statisticalComparison is the result of testing whether two samples differ by more than a
// tolerance.
type statisticalComparison struct {
	exceedsTolerance bool
	summary          string
	// difference and its confidence half-width, as fractions of the batch model's value
	relativeError, uncertainty float64
}

// compareMeans tests whether the means of the two models differ by more than the tolerance, using
// Welch's 99.9 % confidence interval. With about a hundred comparisons, at most one test run in ten
// fails by chance, and only if the true difference is at the tolerance.
func compareMeans(batchResult, flowResult []float64, relativeTolerance float64) statisticalComparison {
	if len(batchResult) < 2 || len(flowResult) < 2 {
		return statisticalComparison{
			exceedsTolerance: len(batchResult) > 10 != (len(flowResult) > 10),
			relativeError:    math.NaN(),
			uncertainty:      math.Inf(1),
			summary:          fmt.Sprintf("%d and %d runs have a value", len(batchResult), len(flowResult)),
		}
	}
	a, va := stat.MeanVariance(batchResult, nil)
	b, vb := stat.MeanVariance(flowResult, nil)
	// Count only half of the flow model's runs, because every two share one simulated incident.
	ea := va / float64(len(batchResult))
	eb := vb / float64(len(flowResult)/2)
	halfWidth := 0.0
	if ea+eb > 0 {
		nu := (ea + eb) * (ea + eb) / (ea*ea/float64(len(batchResult)-1) + eb*eb/float64(max(1, len(flowResult)/2-1)))
		halfWidth = distuv.StudentsT{Sigma: 1, Nu: nu}.Quantile(0.9995) * math.Sqrt(ea+eb)
	}
	return compareWithTolerance(a, b, halfWidth, relativeTolerance)
}

// compare90thPercentiles is like compareMeans but compares 90th percentiles, which describe a bad run. The
// interval contains 99.9 % of the bootstrapped differences (the percentile interval of Efron and
// Tibshirani, An Introduction to the Bootstrap, 1993, 13.3). A normal interval would not fit,
// because the worst tenth of the runs often forms a separate mode.
func compare90thPercentiles(batchResult, flowResult []float64) statisticalComparison {
	if len(batchResult) < minRunsForP90 || len(flowResult) < minRunsForP90 {
		return statisticalComparison{
			summary:       fmt.Sprintf("%d and %d runs have a value", len(batchResult), len(flowResult)),
			relativeError: math.NaN(),
			uncertainty:   math.Inf(1),
		}
	}
	const tail, resamples = 0.9, 4000
	draws := rng.New(1, "tails", "bootstrap")
	resample := func(values []float64, sample []float64) float64 {
		for k := range sample {
			sample[k] = values[draws.IntN(len(values))]
		}
		return stats.Quantile(sample, tail)
	}
	a := stats.Quantile(batchResult, tail)
	b := stats.Quantile(flowResult, tail)
	// Resample only half of the flow model's runs, because every two share one simulated incident.
	batchSample := make([]float64, len(batchResult))
	flowSample := make([]float64, len(flowResult)/2)
	differences := make([]float64, resamples)
	for i := range differences {
		differences[i] = resample(flowResult, flowSample) - resample(batchResult, batchSample)
	}
	low := stats.Quantile(differences, 0.0005)
	high := stats.Quantile(differences, 0.9995)
	allowed := p90RelativeTolerance * math.Abs(a)
	return statisticalComparison{
		exceedsTolerance: low > allowed || high < -allowed,
		summary:          fmt.Sprintf("truth %.4g, day %.4g (by %.3g to %.3g)", a, b, low, high),
		relativeError:    (b - a) / a, uncertainty: (high - low) / 2 / math.Abs(a),
	}
}

// p90RelativeTolerance is the relative tolerance for the 90th percentile of any metric. It is wide
// because the flow model derives that percentile from only three of its 30 simulated incidents.
const p90RelativeTolerance = 0.2

// minRunsForP90 is the fewest runs from which a 90th percentile is estimated.
const minRunsForP90 = 20

// compareWithTolerance compares the flow model's value b with the batch model's value a, given the
// half-width of the confidence interval of their difference.
func compareWithTolerance(a, b, halfWidth, relativeTolerance float64) statisticalComparison {
	difference := b - a
	allowed := relativeTolerance * math.Abs(a)
	return statisticalComparison{
		exceedsTolerance: difference-halfWidth > allowed || difference+halfWidth < -allowed,
		summary: fmt.Sprintf("truth %.4g, day %.4g (%+.0f %% ± %.0f %%)",
			a, b, 100*difference/a, 100*halfWidth/math.Abs(a)),
		relativeError: difference / a, uncertainty: halfWidth / math.Abs(a),
	}
}
