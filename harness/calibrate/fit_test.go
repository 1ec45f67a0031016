package calibrate

import (
	"bytes"
	"context"
	"fmt"
	"math"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/kafkasim/kafkasim/internal/testsupport/effort"
	"github.com/kafkasim/kafkasim/internal/testsupport/golden"
	"github.com/kafkasim/kafkasim/internal/testsupport/nonempty"
	"github.com/kafkasim/kafkasim/models"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/models/result/resulttest"
	"github.com/kafkasim/kafkasim/scenarios/diag"
	"github.com/kafkasim/kafkasim/scenarios/parse"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/rng"
)

// containerHardware returns the initial profile for the fits in these tests: the built-in container
// profile with two cores.
func containerHardware(t *testing.T) scenario.Hardware {
	t.Helper()
	source, found := scenario.HardwareSource("container")
	h, _, problems := parse.HardwareProfile("container.yaml", source)
	if !found || len(problems) > 0 {
		t.Fatal(problems)
	}
	h.Cores = 2
	return *h
}

// groundTruthHardware returns the hardware that the tests' fits should recover. It differs clearly from
// containerHardware.
func groundTruthHardware(t *testing.T) scenario.Hardware {
	t.Helper()
	h := containerHardware(t)
	h.CPUPerRequest = 250 * time.Microsecond
	h.CPUPerMB = 25 * time.Millisecond
	h.Wakeup = scenario.Latency{Median: 90 * time.Microsecond, P99: 900 * time.Microsecond}
	h.RTTSameRack = scenario.Latency{Median: 60 * time.Microsecond, P99: 150 * time.Microsecond}
	h.RTTCrossRack = h.RTTSameRack
	h.ClientDelay = scenario.Latency{Median: 90 * time.Microsecond, P99: 400 * time.Microsecond}
	h.ReplicaDelay = scenario.Latency{Median: 400 * time.Microsecond, P99: 3 * time.Millisecond}
	h.ClientCPU = 180 * time.Microsecond
	return h
}

// shortCalibrationScenario returns the calibration scenario with every load level shortened to two fifths of
// its duration.
func shortCalibrationScenario(t *testing.T) *scenario.Spec {
	t.Helper()
	shorten := func(d time.Duration) time.Duration { return d * 2 / 5 }
	spec := *HealthyScenario()
	spec.Duration, spec.Warmup = shorten(spec.Duration), shorten(spec.Warmup)
	spec.Producers = slices.Clone(spec.Producers)
	for i := range spec.Producers {
		curve := &spec.Producers[i].Rate
		curve.Points = slices.Clone(curve.Points)
		for k := range curve.Points {
			curve.Points[k].At = shorten(curve.Points[k].At)
		}
	}
	return &spec
}

// simulateMeasurement simulates spec on hardware h and returns the result as if it had been
// measured.
func simulateMeasurement(t *testing.T, simulate SimulateFunc, spec *scenario.Spec, h scenario.Hardware) Measurement {
	t.Helper()
	candidate := *spec.WithHardware(&h)
	candidate.Replications = 1
	candidate.Seed = 4711
	set, err := simulate(t.Context(), &candidate, models.Options{Plane: "batch", Workers: 1})
	if err != nil {
		t.Fatal(err)
	}
	return Measurement{Spec: spec.WithHardware(&h), Results: set}
}

// A measured result reports each broker's own CPU usage as a fraction of the scenario's cores. A
// simulated result reports the usage of all brokers on the shared machine.
func TestCoresInUseForMeasuredAndSimulatedResults(t *testing.T) {
	t.Parallel()
	h := containerHardware(t)
	spec := HealthyScenario().WithHardware(&h) // containerHardware has 2 cores, which the expected values below assume.
	header := resulttest.NewExampleHeader()
	header.Origin = result.Measured
	run := resulttest.NewRunBuilder().WithValue("broker.utilization{broker=1}",
		0.2).WithValue("broker.utilization{broker=2}", 0.25).
		WithValue("broker.utilization{broker=3}", 0.3).WithValue("broker.utilization{resource=cpu}", 0.3)
	if got := coresInUse(spec, resulttest.NewResultSet(t, header, run)); !(math.Abs(got-1.5) <= 1e-9) {
		t.Errorf("measured: %g, want 2·(0.2+0.25+0.3)", got)
	}
	header.Origin = result.Simulated
	run = resulttest.NewRunBuilder().WithValue("broker.utilization{broker=1}",
		0.5).WithValue("broker.utilization{resource=cpu}", 0.5)
	if got := coresInUse(spec, resulttest.NewResultSet(t, header, run)); !(math.Abs(got-1) <= 1e-9) {
		t.Errorf("simulated: %g, want 2·0.5", got)
	}
	if got := coresInUse(spec, resulttest.NewResultSet(t, header, resulttest.NewRunBuilder())); !math.IsNaN(got) {
		t.Errorf("nothing known: %g", got)
	}
}

// fakeSimulate replaces the simulator in tests where realism does not matter. Every latency is a
// weighted sum of the hardware parameters, with different weights for each latency metric.
func fakeSimulate(_ context.Context, spec *scenario.Spec, _ models.Options) (*result.Set, error) {
	h := spec.Clusters[0].Brokers[0].Hardware
	b := result.NewBuilder(result.Header{
		Origin: result.Simulated, Scenario: spec.Name, SpecSHA256: spec.SHA256, Seed: spec.Seed,
	})
	sampler := func(l scenario.Latency) func(z float64) float64 {
		median := float64(l.Median)
		sigma := lognormalSigma(l)
		return func(z float64) float64 { return median * math.Exp(float64(sigma*z)) }
	}
	wakeup, rtt, client, replica := sampler(h.Wakeup), sampler(h.RTTSameRack), sampler(h.ClientDelay),
		sampler(h.ReplicaDelay)
	for r := range spec.Replications {
		run := resulttest.NewRunBuilder()
		for i, name := range latencyMetricNames(spec) {
			stream := rng.New(rng.DeriveSeed(spec.Seed, uint64(r)), name, "imagined")
			values := make([]int64, 100)
			for k := range values {
				values[k] = int64(float64(1+i%3)*float64(h.CPUPerRequest) + 0.05*float64(i%4)*float64(h.CPUPerMB) +
					wakeup(stream.Norm())*float64(1+i%2) + 0.1*rtt(stream.Norm()) +
					client(stream.Norm())*float64(2*(i%5)) + replica(stream.Norm())*float64(i%7)/2 +
					float64(h.ClientCPU)*float64(i/4))
			}
			run.WithDistribution(name, values...)
		}
		run.WithValue("broker.utilization{resource=cpu}",
			(3*h.CPUIdle+1000*h.CPUPerRequest.Seconds()+10*h.CPUPerMB.Seconds())/float64(h.Cores))
		if err := b.Add(run.Build(r)); err != nil {
			return nil, err
		}
	}
	return b.Build(), nil
}

// latencyMetricNames returns the names of the latency distributions that the fit compares.
func latencyMetricNames(spec *scenario.Spec) (names []string) {
	for _, f := range fitTargets(spec) {
		if f.metric != coresInUseMetric && !slices.Contains(names, f.metric) {
			names = append(names, f.metric)
		}
	}
	return names
}

func testOptions(t *testing.T, simulate SimulateFunc, workers int) Options {
	t.Helper()
	return Options{
		InitialHardware: containerHardware(t), Simulate: simulate, Seed: 1, Workers: workers,
		Provenance: Provenance{
			Date: "2026-01-31", ProgramVersion: "0.1.0", Machine: Machine{Cores: 2, OSArch: "linux/amd64"},
		},
	}
}

func mustFit(t *testing.T, o Options, m ...Measurement) *Profile {
	t.Helper()
	p, err := Fit(t.Context(), m, o)
	if err != nil {
		t.Fatal(err)
	}
	return p
}

// checkFitMatchesGroundTruth checks that each fitted parameter is within four standard errors of its true
// value. With eleven parameters, this fails by chance about once in 1,400 runs.
func checkFitMatchesGroundTruth(t *testing.T, p *Profile, truth scenario.Hardware) {
	t.Helper()
	for _, q := range p.Parameters {
		c, _ := logScaleParameterByName(q.Name)
		want := c.getLogValue(&truth)
		if zScore := (math.Log(q.Value) - want) / q.LogStdError; !(math.Abs(zScore) <= 4) {
			t.Errorf("%s is %s where it was %s: %.1f standard errors off",
				q.Name, formatParameter(q.Name, q.Value), formatParameter(q.Name, math.Exp(want)), zScore)
		}
	}
}

// TestFitRecoversSimulatedHardware treats the output of the real simulator as a measurement, and
// checks that the fit finds the hardware that was simulated. The search starts from parameters that
// are at most half the true values.
func TestFitRecoversSimulatedHardware(t *testing.T) {
	effort.Long(t)
	t.Parallel()
	truth := groundTruthHardware(t)
	p := mustFit(t, testOptions(t, models.Simulate, 2),
		simulateMeasurement(t, models.Simulate, shortCalibrationScenario(t), truth))
	checkFitMatchesGroundTruth(t, p, truth)
	// Check only the CPU costs. The broker thread wake-up and the client delay are both part of
	// every latency, so the fit determines their sum better than either one.
	for _, name := range []string{"cpu_per_request", "cpu_per_mb"} {
		q := p.Parameters[slices.IndexFunc(p.Parameters, func(q EstimatedParameter) bool { return q.Name == name })]
		c, _ := logScaleParameterByName(name)
		// The initial and true values differ by a factor of 2. After the fit, the 95% uncertainty
		// must be at most a factor of 1.5, and the estimate must be closer to the true value than
		// to the initial one.
		if !q.DeterminedByData || !(q.UncertaintyFactor() <= 1.5) ||
			!(math.Abs(math.Log(q.Value)-c.getLogValue(&truth)) <= math.Ln2/2) {
			t.Errorf("%s: %+v", name, q)
		}
	}
	before := containerHardware(t)
	if p.Hardware.CleanLoad != before.CleanLoad || p.Hardware.DiskWrite != before.DiskWrite || p.Hardware.Cores != 2 {
		t.Errorf("a figure that nothing was fitted to was changed: %+v", p.Hardware)
	}
	if len(p.MetricComparisons) != 61 {
		t.Errorf("%d points of 10 producers and 5 topics with 4 figures each and the processors",
			len(p.MetricComparisons))
	}
	for _, q := range p.MetricComparisons {
		// Allow an error of 10% plus four standard errors. Just under three seconds at 50 records/s
		// give 140 records, of which one or two lie above the 99th percentile. The sampling error
		// of that percentile alone is 10 to 20%.
		limit := 0.1 + 4*q.LogStdError
		if q.Statistic == "p99" {
			// Allow more error for the p99. On busy shared CPUs, about one request in a hundred
			// arrives during a temporary slowdown, and the number of slowdowns varies by one
			// between runs.
			limit += 0.15
		}
		if !(math.Abs(q.RelativeError()) <= limit) {
			t.Errorf("%s of %s: measured %.3g, fitted %.3g, more than %.2f off",
				q.Statistic, q.Metric, q.Measured, q.FittedPrediction, limit)
		}
	}
}

func TestFitIsDeterministicAndSampledHardwareMatchesStdErrors(t *testing.T) {
	t.Parallel()
	truth := groundTruthHardware(t)
	m := simulateMeasurement(t, fakeSimulate, HealthyScenario(), truth)
	one := mustFit(t, testOptions(t, fakeSimulate, 1), m)
	two := mustFit(t, testOptions(t, fakeSimulate, 7), m)
	checkFitMatchesGroundTruth(t, one, truth)
	if a, b := profileFileText(t, one), profileFileText(t, two); a != b {
		t.Error("the profile depends on the number of workers")
	}
	other := testOptions(t, fakeSimulate, 1)
	other.Seed = 2
	if profileFileText(t, mustFit(t, other, m)) == profileFileText(t, one) {
		t.Error("another seed gave the same profile to the byte")
	}
	samples := one.SampleHardware(4000, 5)
	if again := one.SampleHardware(10, 5); !slices.Equal(again, samples[:10]) {
		t.Error("the same seed gave other draws")
	}
	if one.SampleHardware(1, 6)[0] == samples[0] {
		t.Error("another seed gave the same draw")
	}
	for i, q := range one.Parameters {
		c, _ := logScaleParameterByName(q.Name)
		x := make([]float64, len(samples))
		for k := range samples {
			x[k] = c.getLogValue(&samples[k])
		}
		mean, sd := meanAndStdDev(x)
		deviation := q.LogStdError
		if parameterVariesBetweenRuns(q.Name) {
			deviation = math.Hypot(deviation, one.predictionLogStdDev())
		}
		// The tolerances are five standard errors of the mean and of the standard deviation of 4000
		// samples. Clamping the samples at three standard errors reduces the standard deviation by
		// 1.4%.
		if !(math.Abs(mean-math.Log(q.Value)) <= 5*deviation/math.Sqrt(4000)) ||
			!(math.Abs(sd/deviation-0.986) <= 5/math.Sqrt(8000)) {
			t.Errorf("%s: draws have the mean %.3f and the deviation %.3f, the fit and the lives %.3f and %.3f",
				q.Name, mean, sd, math.Log(q.Value), deviation)
		}
		if got := math.Sqrt(one.Covariance[i][i]); !(math.Abs(got-q.LogStdError) <= 1e-9) {
			t.Errorf("%s: deviation %g, covariance says %g", q.Name, q.LogStdError, got)
		}
	}
	for k := range samples {
		if problems := samples[k].Validate(); len(problems) > 0 {
			t.Fatalf("draw %d is impossible: %v", k, problems)
		}
	}
}

// TestFitCombinesRepeatedMeasurements fits a profile to a slow and a fast measurement of one
// machine. The profile must lie between the two and report how much they differ. The second
// measurement must not reduce the uncertainty due to model error, and each candidate profile must
// be simulated only once.
func TestFitCombinesRepeatedMeasurements(t *testing.T) {
	t.Parallel()
	// CPU-bound times are e^0.2 times longer in the slow run and e^0.2 times shorter in the fast run.
	const logOffset = 0.2
	measureRun := func(x float64) Measurement {
		h := groundTruthHardware(t)
		for _, c := range fittedLogScaleParameters() {
			if parameterVariesBetweenRuns(c.name) {
				c.setLogValue(&h, c.getLogValue(&h)+x)
			}
		}
		return simulateMeasurement(t, fakeSimulate, HealthyScenario(), h)
	}
	var simulated atomic.Int64
	counting := func(ctx context.Context, spec *scenario.Spec, o models.Options) (*result.Set, error) {
		simulated.Add(1)
		return fakeSimulate(ctx, spec, o)
	}
	slow, fast := measureRun(logOffset), measureRun(-logOffset)
	one := mustFit(t, testOptions(t, fakeSimulate, 2), slow)
	both := mustFit(t, testOptions(t, counting, 2), slow, fast)
	// SimulationCount excludes two simulations: the variance estimate and the final prediction.
	if extra := simulated.Load() - int64(both.Provenance.SimulationCount); extra != 2 {
		t.Errorf("%d simulations for %d places", simulated.Load(), both.Provenance.SimulationCount)
	}
	off := float64(both.Hardware.CPUPerRequest)/float64(groundTruthHardware(t).CPUPerRequest) - 1
	if !(math.Abs(off) <= 0.1) {
		t.Errorf("cpu_per_request is %.0f %% off the mean of both", 100*off)
	}
	// The expected value pools the prior variance with the variance of the two runs, which add one
	// degree of freedom.
	want := math.Sqrt((priorWeightInRuns*priorRunToRunLogStdDev*priorRunToRunLogStdDev + 2*logOffset*logOffset) /
		(priorWeightInRuns + 1))
	if !(math.Abs(one.RunToRunLogStdDev-priorRunToRunLogStdDev) <= 1e-9) ||
		!(math.Abs(both.RunToRunLogStdDev/want-1) <= 0.1) {
		t.Errorf("lives differ by %.3f after one and by %.3f after two, want %.3f and %.3f",
			one.RunToRunLogStdDev, both.RunToRunLogStdDev, priorRunToRunLogStdDev, want)
	}
	for i, q := range both.Parameters {
		if !(q.LogStdError >= 0.7*one.Parameters[i].LogStdError) {
			t.Errorf("%s: two measurements say it within %.3f, one within %.3f",
				q.Name, q.LogStdError, one.Parameters[i].LogStdError)
		}
	}
}

// TestFitWarnsAboutUnidentifiedParameters checks that a parameter with almost no effect on latency
// is reported as not determined by the measurements, and keeps a wide uncertainty.
func TestFitWarnsAboutUnidentifiedParameters(t *testing.T) {
	t.Parallel()
	messages := golden.NewMessages(t)
	truth := groundTruthHardware(t)
	p := mustFit(t, testOptions(t, fakeSimulate, 2), simulateMeasurement(t, fakeSimulate, HealthyScenario(), truth))
	for _, q := range nonempty.List(t, p.Parameters) {
		unobservable := strings.HasPrefix(q.Name, "rtt")
		if q.DeterminedByData == unobservable {
			t.Errorf("%s: identified %v", q.Name, q.DeterminedByData)
		}
		if !unobservable {
			continue
		}
		i := slices.IndexFunc(p.Warnings, func(w string) bool { return strings.Contains(w, q.Name) })
		if !(q.UncertaintyFactor() >= 1.5) || i < 0 {
			t.Fatalf("%s: %+v, warnings %q", q.Name, q, p.Warnings)
		}
		messages.Check(t, q.Name, p.Warnings[i])
	}
}

func TestPoorFitProducesWarning(t *testing.T) {
	t.Parallel()
	messages := golden.NewMessages(t)
	m := simulateMeasurement(t, fakeSimulate, HealthyScenario(), groundTruthHardware(t))
	slow := func(ctx context.Context, spec *scenario.Spec, o models.Options) (*result.Set, error) {
		set, err := fakeSimulate(ctx, spec, o)
		if err != nil {
			return nil, err
		}
		for i := range set.Metrics {
			if q := &set.Metrics[i]; q.Name == "produce.latency{producer=large-all}" {
				for k := range q.Quantiles {
					// Quadruple this one latency metric, an error that no hardware profile can compensate for.
					q.Quantiles[k].Value *= 4
				}
				q.Mean *= 4
			}
		}
		return set, nil
	}
	p := mustFit(t, testOptions(t, slow, 2), m)
	if len(p.Warnings) == 0 || !strings.Contains(p.Warnings[0], "produce.latency{producer=large-all}") {
		t.Fatalf("warnings %q", p.Warnings)
	}
	messages.Check(t, "one outlier", p.Warnings[0])
	// The one outlying metric must not distort the estimated parameters.
	checkFitMatchesGroundTruth(t, p, groundTruthHardware(t))
	goodFit := mustFit(t, testOptions(t, fakeSimulate, 2), m)
	if !(p.Parameters[0].LogStdError > goodFit.Parameters[0].LogStdError) {
		t.Error("a poor fit is as certain as a good one")
	}
}

func TestFitWarnsAboutInterferenceDuringMeasurement(t *testing.T) {
	t.Parallel()
	messages := golden.NewMessages(t)
	m := simulateMeasurement(t, fakeSimulate, HealthyScenario(), groundTruthHardware(t))
	m.Results.Warnings = []diag.Warning{
		result.DisturbedMeasurementWarning(1, "the clock jumped"),
		result.DisturbedMeasurementWarning(1, "a generator was late"),
		diag.Unclassified.Warning("the JVM compiles in one tier"),
	}
	m.BackgroundCPUUtilization = 0.87
	o := testOptions(t, fakeSimulate, 1)
	p := mustFit(t, o, m)
	if len(p.Warnings) < 3 || p.Warnings[1] != m.Results.Warnings[2].Text {
		t.Fatalf("got %q, want three warnings, of which the second is passed on unchanged", p.Warnings)
	}
	messages.Check(t, "interference", strings.Join(p.Warnings[:3], "\n"))
}

func TestCPUContentionProducesWarning(t *testing.T) {
	t.Parallel()
	messages := golden.NewMessages(t)
	for _, test := range []struct {
		cores       int
		wantWarning bool
	}{{2, true}, {4, false}} {
		p := Profile{
			MetricComparisons: []MetricComparison{
				{Metric: coresInUseMetric, Measured: 0.9, FittedPrediction: 0.9},
				{Metric: coresInUseMetric, Measured: 1.4, FittedPrediction: 1.4},
			},
			Provenance: Provenance{Machine: Machine{Cores: test.cores}},
		}
		p.addFitWarnings()
		if (len(p.Warnings) == 1) != test.wantWarning {
			t.Errorf("%d cores: warnings %q", test.cores, p.Warnings)
		} else if test.wantWarning {
			messages.Check(t, fmt.Sprint(test.cores, " cores"), p.Warnings[0])
		}
	}
}

func TestFitRejectsUnhealthyOrEmptyMeasurements(t *testing.T) {
	t.Parallel()
	messages := golden.NewMessages(t)
	m := simulateMeasurement(t, fakeSimulate, HealthyScenario(), groundTruthHardware(t))
	faulty := *m.Spec
	faulty.Faults = []scenario.Fault{{Kind: scenario.BrokerCrash}}
	_, err := Fit(t.Context(), []Measurement{{Spec: &faulty, Results: m.Results}}, testOptions(t, fakeSimulate, 1))
	checkError(t, messages, "a scenario with faults", err)
	broken := resulttest.NewResultSet(t, resulttest.NewExampleHeader(),
		resulttest.NewRunBuilder().WithValue("isr.shrinks", 2))
	_, err = Fit(t.Context(), []Measurement{{Spec: m.Spec, Results: broken}}, testOptions(t, fakeSimulate, 1))
	checkError(t, messages, "a run whose ISR shrank", err)
	empty := resulttest.NewResultSet(t, resulttest.NewExampleHeader(), resulttest.NewRunBuilder())
	_, err = Fit(t.Context(), []Measurement{{Spec: m.Spec, Results: empty}}, testOptions(t, fakeSimulate, 1))
	checkError(t, messages, "a run without latencies", err)
	if _, err := Fit(t.Context(), nil, testOptions(t, fakeSimulate, 1)); err == nil {
		t.Error("a profile was fitted to nothing")
	}
}

func TestDirectlyMeasuredParametersAreNotFitted(t *testing.T) {
	t.Parallel()
	truth := groundTruthHardware(t)
	m := simulateMeasurement(t, fakeSimulate, HealthyScenario(), truth)
	m.HardwareReadings = HardwareReadings{
		// The first fetches come at 91% of full startup times of 3, 4 and 5 s.
		BrokerStartToFirstFetchTimes: []time.Duration{
			2730 * time.Millisecond, 3640 * time.Millisecond, 4550 * time.Millisecond,
		},
		MetadataApplyDelays: []time.Duration{
			10 * time.Millisecond, 20 * time.Millisecond, 40 * time.Millisecond, 20 * time.Millisecond,
		},
		// One reading is too few, so the fsync parameter must keep its initial value.
		FsyncDurations:          []time.Duration{time.Millisecond},
		IdleBrokerCoresUsed:     []float64{0.12, 0.14, 0.14, 0.16},
		JavaClientCPUPerRequest: []time.Duration{time.Millisecond, 2 * time.Millisecond, 4 * time.Millisecond},
		BackgroundCoresUsed:     []float64{0.08, 0.12},
		GCIntervals:             []time.Duration{time.Second, 2 * time.Second, 3 * time.Second},
		GCPauses:                []time.Duration{10 * time.Millisecond, 20 * time.Millisecond, 40 * time.Millisecond},
		RoundTripTimes: []time.Duration{
			60 * time.Microsecond, 60 * time.Microsecond, 50 * time.Microsecond, 72 * time.Microsecond,
		},
	}
	p := mustFit(t, testOptions(t, fakeSimulate, 2), m)
	var read, fitted []string
	for _, q := range p.Parameters {
		if q.Source == SourceMeasuredDirectly {
			read = append(read, q.Name)
		} else {
			fitted = append(fitted, q.Name)
		}
	}
	if want := []string{
		"cpu_idle", "java_client_cpu", "cpu_other", "clean_load", "clean_load_spread", "metadata_apply",
		"metadata_apply_spread", "rtt", "rtt_spread", "gc_every", "gc_every_spread", "gc_pause", "gc_pause_spread",
	}; !slices.Equal(read, want) {
		t.Errorf("read %q, want %q", read, want)
	}
	want := []string{
		"cpu_per_request", "cpu_per_mb", "wakeup", "wakeup_spread", "client_delay", "client_delay_spread", "client_cpu",
		"replica_delay", "replica_delay_spread",
	}
	if !slices.Equal(fitted, want) {
		t.Errorf("fitted %q, want %q", fitted, want)
	}
	h := p.Hardware
	// The medians are the geometric means of the readings: (3·4·5)^(1/3) s and (10·20·40·20)^(1/4)
	// ms.
	if off := h.CleanLoad.Median - 3914867641*time.Nanosecond; off.Abs() > time.Microsecond {
		t.Errorf("clean_load %v", h.CleanLoad)
	}
	// The standard deviation of the logarithms is ln 2·√(2/3), and the 99th percentile lies 2.326
	// standard deviations above the median.
	off := h.MetadataApply.Median - 20*time.Millisecond
	if off.Abs() > time.Microsecond || h.MetadataApply.P99.Round(time.Millisecond) != 75*time.Millisecond {
		t.Errorf("metadata_apply %v", h.MetadataApply)
	}
	// Expect the geometric mean of the readings, (0.12·0.14·0.14·0.16)^(1/4).
	if !(math.Abs(h.CPUIdle-0.139) <= 0.001) {
		t.Errorf("cpu_idle %v", h.CPUIdle)
	}
	if !(math.Abs(h.CPUOther-0.1) <= 1e-9) { // Expect the arithmetic mean of the two background CPU readings.
		t.Errorf("cpu_other %v", h.CPUOther)
	}
	if h.Fsync != containerHardware(t).Fsync || h.RTTSameRack != h.RTTCrossRack ||
		h.RTTSameRack.Median.Round(time.Microsecond) != 60*time.Microsecond {
		t.Errorf("fsync %v, rtt %v and %v", h.Fsync, h.RTTSameRack, h.RTTCrossRack)
	}
	// The GC interval distribution keeps the arithmetic mean of the readings, so that the GC
	// frequency is correct.
	sd := lognormalSigma(h.GCEvery)
	if !(math.Abs(h.GCEvery.Median.Seconds()*math.Exp(sd*sd/2)-2) <= 1e-6) ||
		h.GCPause.Median.Round(time.Microsecond) != 20*time.Millisecond {
		t.Errorf("gc_every %v, gc_pause %v", h.GCEvery, h.GCPause)
	}
	// The mean of the logarithms of 3, 4 and 5 has a standard error of 0.256/√3.
	for _, q := range p.Parameters {
		if q.Name == "clean_load" &&
			(!(math.Abs(q.LogStdError-0.148) <= 0.001) || q.ReadingCount != 3 || !q.DeterminedByData) {
			t.Errorf("clean_load: %+v", q)
		}
	}
}

func profileFileText(t *testing.T, p *Profile) string {
	t.Helper()
	var b bytes.Buffer
	if err := p.Write(&b); err != nil {
		t.Fatal(err)
	}
	return b.String()
}

// checkError checks that there is an error, and compares it with the golden message of a case.
func checkError(t *testing.T, messages *golden.Messages, name string, err error) {
	t.Helper()
	if err == nil {
		t.Errorf("%s: got no error", name)
		return
	}
	messages.Check(t, name, err.Error())
}
