// Package calibrate estimates the hardware parameters of a machine. It measures a healthy Kafka
// cluster on the machine at several load levels, and searches for the hardware profile with which
// the simulator reproduces the measurements. Runs with failures, such as leader elections or lost
// records, are never used.
package calibrate

import (
	"bytes"
	"cmp"
	"context"
	"crypto/sha256"
	_ "embed" // the scenario that is measured
	"encoding/hex"
	"errors"
	"fmt"
	"math"
	"slices"
	"time"

	"gonum.org/v1/gonum/mat"

	"github.com/kafkasim/kafkasim/harness/saved"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios/diag"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/stats"
)

// currentRevision is that of healthy.yaml. If you change what it measures, keep the former file in upgrade.go.
const currentRevision = 2

//go:embed healthy.yaml
var healthyScenarioYAML []byte

// HealthyScenario returns the scenario that a calibration measures: a sequence of load levels on
// one cluster, without faults.
func HealthyScenario() *scenario.Spec { return mustParseScenario(healthyScenarioYAML) }

//go:embed healthy-java.yaml
var javaScenarioYAML []byte

// HealthyJavaScenario returns the scenario that runs Java clients on the calibration cluster to
// measure their CPU cost per request.
func HealthyJavaScenario() *scenario.Spec { return mustParseScenario(javaScenarioYAML) }

// mustParseScenario parses a calibration scenario with fixed defaults, so that its measurements stay comparable.
func mustParseScenario(source []byte) *scenario.Spec {
	spec, err := saved.ParseWithDefaultsOf(saved.FirstRecordingFormat, saved.Source{Name: "calibration", Text: source})
	if err != nil {
		panic("calibrate: the embedded scenario: " + err.Error())
	}
	return spec
}

// A Measurement holds the results of running one fault-free scenario on a real cluster.
type Measurement struct {
	Spec                     *scenario.Spec
	Results                  *result.Set // measured results, with at least one repetition
	HardwareReadings         HardwareReadings
	BackgroundCPUUtilization float64 // CPU utilization before the run (0 to 1), from AwaitIdle
}

// Options configures a calibration.
type Options struct {
	// hardware profile that the fit starts from; supplies all parameters that are not estimated
	InitialHardware scenario.Hardware
	Simulate        SimulateFunc
	Seed            uint64
	Workers         int        // number of concurrent simulations, at least 1; does not affect the result
	Provenance      Provenance // machine and version details; Fit adds the details of the fit
	// ReportProgress, if not nil, is called with the number of completed simulations. It is never
	// called concurrently.
	ReportProgress func(simulations int)
}

// Fit returns the hardware profile that best matches measurements of fault-free scenarios. The same
// measurements, options and program version always give the same profile.
func Fit(ctx context.Context, measurements []Measurement, o Options) (*Profile, error) {
	if len(measurements) == 0 {
		return nil, errors.New("there are no measurements to fit a profile to")
	}
	p := &Profile{Hardware: o.InitialHardware, Provenance: o.Provenance}
	p.Provenance.InitialProfileName = o.InitialHardware.Name
	p.Provenance.Seed = o.Seed
	p.Provenance.Date = cmp.Or(p.Provenance.Date, time.Now().UTC().Format(time.DateOnly))
	var readings HardwareReadings
	for _, m := range measurements {
		if err := checkHealthy(m.Spec, m.Results); err != nil {
			return nil, err
		}
		readings.Merge(m.HardwareReadings)
		p.Provenance.Machine.BackgroundCPUUtilization = max(p.Provenance.Machine.BackgroundCPUUtilization,
			m.BackgroundCPUUtilization)
		p.Provenance.Measurements = append(p.Provenance.Measurements, newMeasurementInfo(m))
	}
	directParams := readings.applyToHardware(&p.Hardware)
	s := newProfileSearch(o, p.Hardware, directParams)
	s.measurements = measurements
	for _, m := range measurements {
		s.specs = append(s.specs, m.Spec.WithHardware(&s.initialHardware))
		s.repetitionsBySpec = append(s.repetitionsBySpec, m.Results.Replications)
		s.measuredLogValues = append(s.measuredLogValues, logFitTargetValues(m.Spec, m.Results)...)
	}
	before, stdErrors, err := s.estimateTargetWeights(ctx, measurements)
	if err != nil {
		return nil, err
	}
	return s.fitHardwareProfile(ctx, p, directParams, before, stdErrors)
}

// newProfileSearch returns a search for the best hardware profile, starting from base. The
// parameters in directParams were measured directly and are not fitted.
func newProfileSearch(o Options, base scenario.Hardware, directParams []EstimatedParameter) *hardwareProfileSearch {
	s := &hardwareProfileSearch{
		simulate: o.Simulate, workers: o.Workers, seed: o.Seed, initialHardware: base, reportProgress: o.ReportProgress,
		fittedParams: slices.DeleteFunc(fittedLogScaleParameters(), func(c logScaleParameter) bool {
			return slices.ContainsFunc(directParams, func(p EstimatedParameter) bool { return p.Name == c.name })
		}),
	}
	s.priorLogMeans = hardwareToLogValues(&s.initialHardware, s.fittedParams)
	return s
}

// fitHardwareProfile completes p by fitting all hardware parameters that are not in directParams.
// For each compared statistic, before holds the logarithm of the initial profile's prediction, and
// stdErrors holds the standard error of the measurement.
func (s *hardwareProfileSearch) fitHardwareProfile(
	ctx context.Context,
	p *Profile,
	directParams []EstimatedParameter,
	before, stdErrors []float64,
) (*Profile, error) {
	rough, err := s.searchEnsemble(ctx)
	if err != nil {
		return nil, err
	}
	found, jacobian, err := s.refineCandidate(ctx, rough)
	if err != nil {
		return nil, err
	}
	covariance, err := s.parameterCovariance(found.simulatedLogValues, jacobian)
	if err != nil {
		return nil, err
	}
	p.RunToRunLogStdDev = s.estimateRunToRunLogStdDev(found.simulatedLogValues, jacobian)
	p.Hardware = hardwareWithLogValues(p.Hardware, s.fittedParams, found.logParams)
	p.Hardware.Name += ", calibrated"
	p.addParameters(s, found.logParams, covariance, directParams)
	// Run the final prediction with a different seed than the search used. If the search overfitted
	// to its own random numbers, the residuals then show it.
	final, err := s.simulateScenarios(ctx, found.logParams, finalPredictionRunCount, s.seed+1)
	if err != nil {
		return nil, err
	}
	p.Provenance.SimulationCount = s.simulationCount
	p.addMetricComparisons(s, before, s.concatLogFitTargetValues(final), stdErrors)
	p.addMeasurementWarnings(s.measurements)
	p.addFitWarnings()
	return p, nil
}

func newMeasurementInfo(m Measurement) MeasurementInfo {
	r := MeasurementInfo{
		Scenario: m.Spec.Name, SpecSHA256: m.Spec.SHA256, Repetitions: m.Results.Replications,
		Revision: revisionOf(m.Spec), Warnings: diag.Texts(m.Results.Warnings),
	}
	var text bytes.Buffer
	if err := m.Results.WriteJSON(&text); err == nil {
		sum := sha256.Sum256(text.Bytes())
		r.ResultSHA256 = hex.EncodeToString(sum[:])
	}
	return r
}

// estimateTargetWeights weights each fit target (a compared statistic, such as a p99 latency) by
// how much it varies between runs. It simulates the initial profile to estimate that variation. It
// returns the logarithms of the initial profile's predictions and the standard error of each
// measurement.
func (s *hardwareProfileSearch) estimateTargetWeights(
	ctx context.Context,
	measurements []Measurement,
) (before, stdErrors []float64, err error) {
	sets, err := s.simulateScenarios(ctx, s.priorLogMeans, varianceEstimateRunCount, s.seed+2)
	if err != nil {
		return nil, nil, err
	}
	for i, m := range measurements {
		repetitions := float64(m.Results.Replications)
		for _, f := range fitTargets(m.Spec) {
			sd := f.runToRunLogStdDev(sets[i])
			// Use the standard deviation of the measured repetitions only if it is at least as
			// large as the simulated one. A few repetitions may agree by chance and so understate
			// the variation.
			if measuredSD := f.runToRunLogStdDev(m.Results); m.Results.Replications >= 3 && !(measuredSD < sd) {
				sd = measuredSD
			}
			if math.IsNaN(sd) {
				sd = 1 // Assume a large variation when it is unknown, so that this statistic gets very little weight.
			}
			stdErrors = append(stdErrors, sd/math.Sqrt(repetitions))
			s.addTargetWeight(i, f, sd)
		}
	}
	return s.concatLogFitTargetValues(sets), stdErrors, s.checkEnoughMeasuredValues()
}

// addTargetWeight appends the residual standard deviation and the weight of statistic f in
// measurement i. sd is the standard deviation of the statistic's logarithm between single runs.
func (s *hardwareProfileSearch) addTargetWeight(i int, f fitTarget, sd float64) {
	// Count the measurements of this scenario; they share one model error and so split one weight.
	measurementCount := stats.CountFunc(s.specs, func(o *scenario.Spec) bool { return o.SHA256 == s.specs[i].SHA256 })
	s.residualStdDevs = append(
		s.residualStdDevs,
		math.Sqrt(sd*sd/float64(s.repetitionsBySpec[i])+sd*sd/refinementRunCount+
			f.modelErrorLogStdDev*f.modelErrorLogStdDev),
	)
	s.targetWeights = append(s.targetWeights, f.weight/float64(measurementCount))
}

// checkEnoughMeasuredValues returns an error if there are fewer measured statistics than hardware
// parameters to fit.
func (s *hardwareProfileSearch) checkEnoughMeasuredValues() error {
	available := len(result.DropNaN(s.measuredLogValues))
	if available < len(s.fittedParams) {
		return fmt.Errorf("the measurement has only %d data points, but the fit needs %d",
			available, len(s.fittedParams))
	}
	return nil
}

// minPriorVarianceReduction is the fraction of a parameter's prior variance that the measurements
// must remove. With a smaller reduction, the parameter is reported as not determined by the
// measurements.
const minPriorVarianceReduction = 0.75

// addParameters stores the parameters and their covariance in the profile, with the fitted
// parameters first.
func (p *Profile) addParameters(
	s *hardwareProfileSearch,
	x []float64,
	covariance *mat.SymDense,
	directParams []EstimatedParameter,
) {
	fittedCount := len(s.fittedParams)
	p.Covariance = make([][]float64, fittedCount+len(directParams))
	for i := range p.Covariance {
		p.Covariance[i] = make([]float64, fittedCount+len(directParams))
	}
	for i, c := range s.fittedParams {
		variance := covariance.At(i, i)
		p.Parameters = append(p.Parameters, EstimatedParameter{
			Name:             c.name,
			InitialValue:     math.Exp(s.priorLogMeans[i]),
			Value:            math.Exp(x[i]),
			LogStdError:      math.Sqrt(variance),
			Source:           SourceFitted,
			DeterminedByData: 1-variance/(c.priorStdDev*c.priorStdDev) >= minPriorVarianceReduction,
		})
		for k := range s.fittedParams {
			p.Covariance[i][k] = covariance.At(i, k)
		}
	}
	for i := range directParams {
		p.Parameters = append(p.Parameters, directParams[i])
		p.Covariance[fittedCount+i][fittedCount+i] = directParams[i].LogStdError * directParams[i].LogStdError
	}
}

// addMetricComparisons stores the measured and predicted value of every statistic that the fit
// compared.
func (p *Profile) addMetricComparisons(s *hardwareProfileSearch, before, fitted, stdErrors []float64) {
	i := 0
	for _, spec := range s.specs {
		for _, f := range fitTargets(spec) {
			if !math.IsNaN(s.measuredLogValues[i]) && !math.IsNaN(fitted[i]) {
				p.MetricComparisons = append(p.MetricComparisons, MetricComparison{
					Scenario:          spec.Name,
					Metric:            f.metric,
					Statistic:         f.statistic,
					Measured:          math.Exp(s.measuredLogValues[i]),
					InitialPrediction: math.Exp(before[i]),
					FittedPrediction:  math.Exp(fitted[i]),
					LogStdError:       stdErrors[i],
				})
			}
			i++
		}
	}
}

// poorFitRelativeError is the relative error between prediction and measurement above which the
// calibration warns of a poor fit.
const poorFitRelativeError = 0.25

// cpuContentionThreshold is the brokers' CPU utilization, as a fraction of the machine's cores,
// above which latencies are dominated by waiting for a CPU. In the accuracy study, 91% of the
// predictions held when brokers used 45 to 64% of the cores, and 85% held when they used 72%.
const cpuContentionThreshold = 0.65

// highCorrelationThreshold is the correlation above which two parameters cannot be estimated separately.
const highCorrelationThreshold = 0.9

// addMeasurementWarnings adds warnings about problems that occurred while the cluster was measured.
func (p *Profile) addMeasurementWarnings(measurements []Measurement) {
	if busy := p.Provenance.Machine.BackgroundCPUUtilization; busy > 1-minIdleFraction {
		p.warnf("other processes used %.0f %% of the CPU when the measurement began, "+
			"so the profile describes a busy machine", 100*busy)
	}
	for _, m := range measurements {
		var disturbances []string
		for _, w := range m.Results.Warnings {
			if w.Kind == diag.MeasurementDisturbed {
				disturbances = append(disturbances, w.Detail+w.RunCountSuffix)
			} else {
				p.Warnings = append(p.Warnings, w.Text)
			}
		}
		if n := len(disturbances); n > 0 {
			p.warnf("the measurement of %s was disturbed, %s%s; stop other work on this machine and calibrate again",
				m.Spec.Name, disturbances[0], andMoreSuffix(n-1))
		}
	}
}

func (p *Profile) warnf(format string, args ...any) {
	p.Warnings = append(p.Warnings, fmt.Sprintf(format, args...))
}

// addCPUContentionWarning adds a warning if the machine is too slow for the calibration load.
func (p *Profile) addCPUContentionWarning() {
	peakCores := 0.0
	cores := float64(p.Provenance.Machine.Cores)
	for i := range p.MetricComparisons {
		if p.MetricComparisons[i].Metric == coresInUseMetric {
			peakCores = max(peakCores, p.MetricComparisons[i].Measured)
		}
	}
	if peakCores > cpuContentionThreshold*cores {
		p.warnf("the brokers alone used %.1f of %.0f cores, so latencies are mostly CPU waits, "+
			"which are predicted "+
			"less accurately; use a faster machine or one with more cores", peakCores, cores)
	}
}

// addFitWarnings adds warnings about CPU contention and a poor fit. It also warns about parameters
// that the measurements do not determine or that are highly correlated.
func (p *Profile) addFitWarnings() {
	p.addCPUContentionWarning()
	poorCount := 0
	worst := 0
	for i := range p.MetricComparisons {
		if math.Abs(p.MetricComparisons[i].RelativeError()) > poorFitRelativeError {
			poorCount++
		}
		if math.Abs(p.MetricComparisons[i].RelativeError()) > math.Abs(p.MetricComparisons[worst].RelativeError()) {
			worst = i
		}
	}
	if poorCount > 0 {
		w := &p.MetricComparisons[worst]
		p.warnf("the fit is poor: %d of %d values are more than %.0f %% off; the worst is the %s of %s, "+
			"measured %s "+
			"and simulated %s", poorCount, len(p.MetricComparisons), 100*poorFitRelativeError, w.Statistic,
			w.Metric,
			w.formatValue(w.Measured), w.formatValue(w.FittedPrediction))
	}
	for i := range p.Parameters {
		a := &p.Parameters[i]
		if !a.DeterminedByData {
			p.warnf("the measurements do not determine %s, so its value comes mostly from the profile %s",
				a.Name, p.Provenance.InitialProfileName)
		}
		for k := range i {
			b := &p.Parameters[k]
			if r := p.Covariance[i][k] / (a.LogStdError * b.LogStdError); math.Abs(r) > highCorrelationThreshold {
				p.warnf("%s and %s cannot be estimated separately (correlation %.2f)", b.Name, a.Name, r)
			}
		}
	}
}
