package agreement

import (
	"math"
	"slices"
	"testing"
	"time"

	"gonum.org/v1/gonum/floats"
	"gonum.org/v1/gonum/stat"
	"gonum.org/v1/gonum/stat/distuv"

	"github.com/kafkasim/kafkasim/internal/testsupport/effort"
	"github.com/kafkasim/kafkasim/models"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios/parse"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// In rolloutScenario, 20 % of 100 requests/s take the new path. Half of the other 80/s are shadowed,
// and half of those are compared: 20 pairs per second.
const rolloutScenario = `scenario: rollout
duration: 20 s
services:
  old: {threads: 8, time: 2 ms}
  store: {instances: 2, threads: 400, time: 0.5 ms}
  new: {threads: 400, time: 0.5 ms, calls: [store]}
requests:
  - name: devices
    to: old
    rate: 100/s
    timeout: 100 ms
    rollout: {to: new, steps: [{at: 0 s, share: 20 %}], shadow: 50 %, validator: {sample: 50 %, mismatches: 5}, rollback_after: 2 s}
`

// runRollout runs rolloutScenario with changes, given as pairs of path and value, in both models.
func runRollout(t *testing.T, runs int, check func(t *testing.T, set *result.Set), changes ...string) {
	t.Helper()
	var overrides []scenario.Override
	for pair := range slices.Chunk(changes, 2) {
		overrides = append(overrides, scenario.Override{Path: pair[0], Value: pair[1]})
	}
	batchSet, flowSet := runYAMLInBatchAndFlowModels(t, rolloutScenario, runs, overrides...)
	t.Run("batch", func(t *testing.T) { check(t, batchSet) })
	t.Run("flow", func(t *testing.T) { check(t, flowSet) })
}

// checkMean allows four standard errors, given the standard deviation of one run.
func checkMean(t *testing.T, set *result.Set, metric string, want, deviation float64) {
	t.Helper()
	tolerance := 4 * deviation / math.Sqrt(float64(set.Replications))
	got := meanOverRuns(t, set, metric)
	t.Logf("%s = %.4g, want %.4g ± %.2g", metric, got, want, tolerance)
	if !(math.Abs(got-want) <= tolerance) {
		t.Errorf("%s is outside the tolerance", metric)
	}
}

// Mismatches are a thinned Poisson process, so the time to the fifth has an Erlang distribution.
// Each fault below spoils 10 % of the new path's results, which is 2 mismatches per second.
func TestDetectionTimeIsErlang(t *testing.T) {
	t.Parallel()
	const runs = 200
	for name, c := range map[string]struct {
		fault, metric string
	}{
		"wrong results":      {"kind: service_wrong, target: new, share: 10 %", "requests.wrong"},
		"one wrong instance": {"kind: service_wrong, target: instance 2 of store, share: 20 %", "requests.wrong"},
		"errors":             {"kind: service_errors, target: new, share: 10 %", "requests.failed"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			runRollout(t, runs, func(t *testing.T, set *result.Set) {
				t.Helper()
				erlang := distuv.Gamma{Alpha: 5, Beta: 2}
				checkMean(t, set, "rollout.detection_time", erlang.Mean(), erlang.StdDev())
				distance := 0.0
				for i, seconds := range slices.Sorted(
					slices.Values(statisticPerRun(t, set, "rollout.detection_time")),
				) {
					distance = max(distance, erlang.CDF(seconds)-float64(i)/runs, float64(i+1)/runs-erlang.CDF(seconds))
				}
				if limit := 1.95 / math.Sqrt(runs); !(distance < limit) { // Kolmogorov-Smirnov test at the 0.1 % level.
					t.Errorf("the distribution differs from Erlang(5, 2/s) by %.3f, want less than %.3f",
						distance, limit)
				}
				// Users get 2 bad results per second for 2.5 s + 2 s. The variance is the Poisson
				// variance of 9 plus 2² times that of the detection time.
				checkMean(t, set, c.metric, 9, math.Sqrt(9+4*erlang.Variance()))
				checkMean(t, set, "rollout.users_affected{step=1}", 9, math.Sqrt(9+4*erlang.Variance()))
			}, "faults", "[{at: 3 s, "+c.fault+"}]")
		})
	}
}

// Over hours, the flow model extrapolates a steady state instead of simulating calls.
func TestDetectionTimeAtProductionSize(t *testing.T) {
	effort.Long(t)
	t.Parallel()
	spec, problems := parse.Scenario("rollout.yaml", []byte(`scenario: rollout
duration: 6 h
replications: 30
services: {old: {instances: 100, threads: 16, time: 2 ms}, new: {instances: 100, threads: 16, time: 1 ms}}
requests:
  - {name: devices, to: old, rate: 200000/s, rollout: {to: new, steps: [{at: 0 s, share: 20 %}], shadow: 50 %, validator: {sample: 50 %, mismatches: 25}}}
faults: [{at: 1 h, kind: service_wrong, target: new, share: 0.00001 %}]
`), parse.Options{})
	if len(problems) > 0 {
		t.Fatal(problems)
	}
	set, err := models.Simulate(t.Context(), spec, models.Options{Plane: "flow", Workers: 2})
	if err != nil {
		t.Fatal(err)
	}
	// 40,000 pairs per second, of which one in ten million differs.
	erlang := distuv.Gamma{Alpha: 25, Beta: 0.004}
	checkMean(t, set, "rollout.detection_time", erlang.Mean(), erlang.StdDev())
	// Users' requests on the new path are as frequent as the pairs.
	checkMean(t, set, "requests.wrong", 25, math.Sqrt(25+25))
}

// A slow new path is noticed only when its calls time out.
func TestSlowPathIsDetectedAfterTheTimeout(t *testing.T) {
	t.Parallel()
	runRollout(t, 50, func(t *testing.T, set *result.Set) {
		t.Helper()
		checkMean(t, set, "rollout.detection_time", 0.1+5.0/20, math.Sqrt(5)/20)
		checkMean(t, set, "requests.wrong", 0, 0)
	}, "faults", "[{at: 3 s, kind: service_slow, target: new, factor: 400}]")
}

func TestStepsShadowCostAndAffectedUsers(t *testing.T) {
	t.Parallel()
	runRollout(t, 30, func(t *testing.T, set *result.Set) {
		t.Helper()
		// Each step has 1,000 requests, and 10 % of those on the new path are wrong.
		checkMean(t, set, "requests.total", 2000, math.Sqrt(2000))
		checkMean(t, set, "requests.wrong{step=1}", 20, math.Sqrt(20))
		checkMean(t, set, "requests.wrong{step=2}", 60, math.Sqrt(60))
		checkMean(t, set, "rollout.shadow.requests", 600, math.Sqrt(600))
		series, _ := set.SeriesByName("requests.wrong")
		for at, want := range map[time.Duration]float64{0: 20, 10 * time.Second: 60} {
			got := floats.Sum(series.Mean[1+at/set.Grid.Step:][:10*time.Second/set.Grid.Step]) * set.Grid.Step.Seconds()
			// Four standard errors, and one point at 6/s.
			if !(math.Abs(got-want) <= 4*math.Sqrt(want/30)+6*set.Grid.Step.Seconds()) {
				t.Errorf("the series has %.1f wrong results in the step at %v, want %g", got, at, want)
			}
		}
		// Half of the requests that take 2 ms get a copy, which holds a thread of new for 1 ms and
		// one of store for 0.5 ms. The flow model scales its simulated arrivals to the expected 600
		// and 1,200, which adds their Poisson deviations.
		checkMean(t, set, "rollout.shadow.overhead", 0.375, 0.375*math.Sqrt(1.0/600+1.0/1200))
		// Each user on the new path gets Poisson(1) wrong results per step. 20 users take part in
		// both steps, and 40 only in the second. The deviation is at most that of a binomial count.
		checkMean(t, set, "rollout.users_affected{step=1}", 20*(1-math.Exp(-1)), math.Sqrt(20)/2)
		checkMean(t, set, "rollout.users_affected", 20*(1-math.Exp(-2))+40*(1-math.Exp(-1)), math.Sqrt(60)/2)
		if alarms := stat.Mean(statisticPerRun(t, set, "rollout.alarms"), nil); alarms != 0 {
			t.Errorf("%g alarms without a validator", alarms)
		}
	}, "faults", "[{at: 0 s, kind: service_wrong, target: new, share: 10 %}]",
		"requests.devices.rollout",
		"{to: new, users: 100, steps: [{at: 0 s, share: 20 %}, {at: 10 s, share: 60 %}], shadow: 50 %}")
}

// meanOverRuns returns the mean of a metric. Unlike Set.MeanOrZero, it fails the test if there is none.
func meanOverRuns(t *testing.T, set *result.Set, name string) float64 {
	t.Helper()
	m, found := set.Metric(name)
	if !found || math.IsNaN(m.Mean) {
		t.Fatalf("%s was not observed", name)
	}
	return m.Mean
}
