// Package calibrate estimates the hardware parameters of a machine. It measures a healthy Kafka
// cluster on the machine at several load levels and searches for the hardware profile with which
// the simulator reproduces the measurements. Runs in which anything failed are never used for a
// profile.
package calibrate

import (
	"bytes"
	"context"
	"crypto/sha256"
	_ "embed" // the scenario that is measured
	"encoding/hex"
	"errors"
	"fmt"
	"math"
	"slices"
	"strings"

	"gonum.org/v1/gonum/mat"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

//go:embed healthy.yaml
var healthyScenarioYAML []byte

// legacyScenarioYAML is the calibration scenario that was used until 2026-12-20. It is kept so that
// measurements from that time can still be fitted.
//
//go:embed healthy-2026-12-17.yaml
var legacyScenarioYAML []byte

// HealthyScenario returns the scenario that a calibration measures: a sequence of load levels on
// one cluster, without faults.
func HealthyScenario() *scenario.Spec { return mustParseScenario(healthyScenarioYAML) }

//go:embed healthy-java.yaml
var javaScenarioYAML []byte

// HealthyJavaScenario returns the scenario that runs Java clients on the calibration cluster to
// measure their CPU cost per request.
func HealthyJavaScenario() *scenario.Spec { return mustParseScenario(javaScenarioYAML) }

func mustParseScenario(source []byte) *scenario.Spec {
	spec, problems := scenarios.Parse("calibration", source, nil)
	if len(problems) > 0 {
		panic("calibrate: the embedded scenario: " + problems[0].Error())
	}
	return spec
}

// healthyScenarioByHash returns the version of the calibration scenario with the given SHA-256
// hash, or nil if there is none.
func healthyScenarioByHash(sha256 string) *scenario.Spec {
	for _, source := range [][]byte{healthyScenarioYAML, legacyScenarioYAML} {
		if spec := mustParseScenario(source); spec.SHA256 == sha256 {
			return spec
		}
	}
	return nil
}

// A Measurement holds the results of running one fault-free scenario on a real cluster.
type Measurement struct {
	Spec           *scenario.Spec
	Set            *result.Set // contains at least one repetition
	Readings       DirectReadings
	BackgroundLoad float64 // CPU utilization before the run (0 to 1), from AwaitIdle
}

// Options configures a calibration.
type Options struct {
	Base       scenario.Hardware // initial profile; parameters that are not estimated keep its values
	Simulate   SimulateFunc
	Seed       uint64
	Workers    int        // concurrent simulations, at least 1; does not affect the result
	Provenance Provenance // provenance known to the caller; Fit fills in the rest
	// Progress, if not nil, is called with the number of completed simulations. It is never called
	// concurrently.
	Progress func(simulations int)
}

// Fit returns the hardware profile that best matches measurements of fault-free scenarios. The same
// measurements, options and program version always give the same profile.
func Fit(ctx context.Context, measurements []Measurement, o Options) (*Profile, error) {
	if len(measurements) == 0 {
		return nil, errors.New("there is nothing to fit a profile to")
	}
	if o.Progress == nil {
		o.Progress = func(int) {}
	}
	p := &Profile{Hardware: o.Base, Provenance: o.Provenance}
	p.Provenance.BaseProfile, p.Provenance.Seed = o.Base.Name, o.Seed
	if p.Provenance.Date == "" {
		p.Provenance.Date = today()
	}
	var readings DirectReadings
	for _, m := range measurements {
		if err := checkHealthy(m.Spec, m.Set); err != nil {
			return nil, err
		}
		readings.merge(m.Readings)
		p.Provenance.Machine.BackgroundLoad = max(p.Provenance.Machine.BackgroundLoad, m.BackgroundLoad)
		p.Provenance.Runs = append(p.Provenance.Runs, describeMeasurement(m))
	}
	directParams := readings.apply(&p.Hardware)
	s := newSearch(o, p.Hardware, directParams)
	for _, m := range measurements {
		s.specs = append(s.specs, m.Spec.WithHardware(&s.base))
		s.repetitions = append(s.repetitions, m.Set.Replications)
		s.measured = append(s.measured, logTargetsOf(m.Spec, m.Set)...)
	}
	before, stdErrors, err := s.estimateWeights(ctx, measurements)
	if err != nil {
		return nil, err
	}
	return s.fitProfile(ctx, p, directParams, before, stdErrors)
}

// newSearch returns a search that starts at base. The parameters in directParams were measured
// directly and are not fitted.
func newSearch(o Options, base scenario.Hardware, directParams []Parameter) *profileSearch {
	s := &profileSearch{
		simulate: o.Simulate, workers: o.Workers, seed: o.Seed, base: base, progress: o.Progress,
		coordinates: slices.DeleteFunc(fittedCoordinates(), func(c coordinate) bool {
			return slices.ContainsFunc(directParams, func(p Parameter) bool { return p.Name == c.name })
		}),
	}
	s.priorMean = encodeHardware(&s.base, s.coordinates)
	return s
}

// fitProfile completes p by fitting all parameters that are not in directParams. before holds the
// target values predicted by the initial profile, and stdErrors the standard error of each measured
// target.
func (s *profileSearch) fitProfile(ctx context.Context, p *Profile, directParams []Parameter, before, stdErrors []float64) (*Profile, error) {
	found, jacobian, err := s.findBestPoint(ctx)
	if err != nil {
		return nil, err
	}
	covariance, err := s.parameterCovariance(found.simulated, jacobian)
	if err != nil {
		return nil, err
	}
	p.RunToRunSpread = s.estimateRunToRunSpread(found.simulated, jacobian)
	p.Hardware = decodeHardware(p.Hardware, s.coordinates, found.x)
	p.Hardware.Name += ", calibrated"
	p.addParameters(s, found.x, covariance, directParams)
	// Use a different seed than the search did, so that overfitting to its random numbers shows up
	// in the residuals.
	final, err := s.predict(ctx, found.x, finalReplications, s.seed+1)
	if err != nil {
		return nil, err
	}
	p.Provenance.Simulations = s.simulationCount
	p.addPoints(s, before, s.logTargetValues(final), stdErrors)
	p.addMeasurementWarnings()
	p.addFitWarnings()
	return p, nil
}

// describeMeasurement returns the provenance entry for a measurement.
func describeMeasurement(m Measurement) Run {
	r := Run{Scenario: m.Spec.Name, SpecSHA256: m.Spec.SHA256, Repetitions: m.Set.Replications, Warnings: m.Set.Warnings}
	var text bytes.Buffer
	if err := m.Set.WriteJSON(&text); err == nil {
		sum := sha256.Sum256(text.Bytes())
		r.SHA256 = hex.EncodeToString(sum[:])
	}
	return r
}

// estimateWeights simulates the initial profile to estimate the run-to-run scatter of each target,
// and derives the targets' weights from it. It returns the target values of the initial profile and
// the standard error of each measured target.
func (s *profileSearch) estimateWeights(ctx context.Context, measurements []Measurement) (before, stdErrors []float64, err error) {
	sets, err := s.predict(ctx, s.priorMean, scatterReplications, s.seed+2)
	if err != nil {
		return nil, nil, err
	}
	for i, m := range measurements {
		repetitions := float64(m.Set.Replications)
		for _, f := range fitTargets(m.Spec) {
			sd := f.scatter(sets[i])
			// A few repetitions estimate their own scatter poorly and may agree by chance, so the
			// measured scatter is used only if it is at least the simulated one.
			if measuredSD := f.scatter(m.Set); m.Set.Replications >= 3 && !(measuredSD < sd) {
				sd = measuredSD
			}
			if math.IsNaN(sd) {
				sd = 1 // the scatter is unknown, so give the target very little weight
			}
			stdErrors = append(stdErrors, sd/math.Sqrt(repetitions))
			s.addTargetWeight(i, f, sd)
		}
	}
	return s.logTargetValues(sets), stdErrors, s.checkEnoughData()
}

// addTargetWeight appends the standard deviation and the weight of target f of measurement i. sd is
// the target's scatter in a single replication.
func (s *profileSearch) addTargetWeight(i int, f fitTarget, sd float64) {
	times := 0.0 // measurements of this scenario; they share one model error
	for k := range s.specs {
		if s.firstSpecIndex(k) == s.firstSpecIndex(i) {
			times++
		}
	}
	s.sigma = append(s.sigma, math.Sqrt(sd*sd/float64(s.repetitions[i])+sd*sd/refineReplications+f.modelError*f.modelError))
	s.weights = append(s.weights, f.weight/times)
}

// checkEnoughData returns an error if there are fewer measured targets than parameters to fit.
func (s *profileSearch) checkEnoughData() error {
	available := 0
	for _, v := range s.measured {
		if !math.IsNaN(v) {
			available++
		}
	}
	if available < len(s.coordinates) {
		return fmt.Errorf("the measurement has %d figures to fit to where %d are needed", available, len(s.coordinates))
	}
	return nil
}

// minVarianceReduction is the fraction of a parameter's prior variance that the measurements must
// remove for the parameter to count as identified.
const minVarianceReduction = 0.75

// addParameters stores the parameters and their covariance in the profile, with the fitted
// parameters first.
func (p *Profile) addParameters(s *profileSearch, x []float64, covariance *mat.SymDense, directParams []Parameter) {
	fittedCount := len(s.coordinates)
	p.Covariance = make([][]float64, fittedCount+len(directParams))
	for i := range p.Covariance {
		p.Covariance[i] = make([]float64, fittedCount+len(directParams))
	}
	for i, c := range s.coordinates {
		variance := covariance.At(i, i)
		p.Parameters = append(p.Parameters, Parameter{
			Name: c.name, InitialValue: math.Exp(s.priorMean[i]), Value: math.Exp(x[i]), StdError: math.Sqrt(variance), Source: SourceFitted,
			Identified: 1-variance/(c.priorSD*c.priorSD) >= minVarianceReduction,
		})
		for k := range s.coordinates {
			p.Covariance[i][k] = covariance.At(i, k)
		}
	}
	for i := range directParams {
		p.Parameters = append(p.Parameters, directParams[i])
		p.Covariance[fittedCount+i][fittedCount+i] = directParams[i].StdError * directParams[i].StdError
	}
}

// addPoints stores the measured and predicted values of every target that was compared.
func (p *Profile) addPoints(s *profileSearch, before, fitted, stdErrors []float64) {
	i := 0
	for _, spec := range s.specs {
		for _, f := range fitTargets(spec) {
			if !math.IsNaN(s.measured[i]) && !math.IsNaN(fitted[i]) {
				p.Points = append(p.Points, Point{
					Scenario: spec.Name, Metric: f.metric, Statistic: f.statistic,
					Measured: math.Exp(s.measured[i]), Initial: math.Exp(before[i]), Fitted: math.Exp(fitted[i]), StdError: stdErrors[i],
				})
			}
			i++
		}
	}
}

// poorFitResidual is the relative residual above which a fit gets a warning.
const poorFitResidual = 0.25

// cpuContentionThreshold is the fraction of a machine's cores used by brokers above which latencies
// are dominated by waiting for a CPU. In the accuracy study, 91% of the predictions held when
// brokers used 45 to 64% of the cores, and 85% held when they used 72%.
const cpuContentionThreshold = 0.65

// highCorrelation is the correlation above which two parameters cannot be estimated separately.
const highCorrelation = 0.9

// addMeasurementWarnings adds warnings about problems that occurred while the cluster was measured.
func (p *Profile) addMeasurementWarnings() {
	if busy := p.Provenance.Machine.BackgroundLoad; busy > 1-minIdleFraction {
		p.Warnings = append(p.Warnings, fmt.Sprintf("something else had %.0f %% of the machine's processors when the measurement began: "+
			"the profile is that of a busy machine", 100*busy))
	}
	for _, r := range p.Provenance.Runs {
		var disturbances []string
		for _, w := range r.Warnings {
			if _, what, found := strings.Cut(w, "disturbed: "); found {
				disturbances = append(disturbances, what)
			} else {
				p.Warnings = append(p.Warnings, w)
			}
		}
		if n := len(disturbances); n > 0 {
			p.Warnings = append(p.Warnings, fmt.Sprintf("the measurement of %s was disturbed, %s%s; leave the machine to it and calibrate again",
				r.Scenario, disturbances[0], andMoreSuffix(n-1)))
		}
	}
}

// addCPUContentionWarning adds a warning if the machine is too slow for the calibration load.
func (p *Profile) addCPUContentionWarning() {
	peakCores, cores := 0.0, float64(p.Provenance.Machine.Cores)
	for i := range p.Points {
		if p.Points[i].Metric == coresInUseMetric {
			peakCores = max(peakCores, p.Points[i].Measured)
		}
	}
	if peakCores > cpuContentionThreshold*cores {
		p.Warnings = append(p.Warnings, fmt.Sprintf("brokers alone kept %.1f of %.0f processors busy: on so slow a machine latencies are mostly waits "+
			"for a processor, which are predicted less well; use a quicker one, or one with more processors", peakCores, cores))
	}
}

// addFitWarnings adds warnings about CPU contention, a poor fit, and parameters that are
// unidentified or highly correlated.
func (p *Profile) addFitWarnings() {
	p.addCPUContentionWarning()
	poorCount, worst := 0, 0
	for i := range p.Points {
		if math.Abs(p.Points[i].Residual()) > poorFitResidual {
			poorCount++
		}
		if math.Abs(p.Points[i].Residual()) > math.Abs(p.Points[worst].Residual()) {
			worst = i
		}
	}
	if poorCount > 0 {
		w := &p.Points[worst]
		p.Warnings = append(p.Warnings, fmt.Sprintf("the fit is poor: %d of %d figures are more than %.0f %% off, most of all the %s of %s, "+
			"measured %s and simulated %s", poorCount, len(p.Points), 100*poorFitResidual, w.Statistic, w.Metric, w.formatValue(w.Measured), w.formatValue(w.Fitted)))
	}
	for i := range p.Parameters {
		a := &p.Parameters[i]
		if !a.Identified {
			p.Warnings = append(p.Warnings, fmt.Sprintf("%s is not identified by the measurements: it is mostly what %s has it to be", a.Name, p.Provenance.BaseProfile))
		}
		for k := range i {
			b := &p.Parameters[k]
			if r := p.Covariance[i][k] / (a.StdError * b.StdError); math.Abs(r) > highCorrelation {
				p.Warnings = append(p.Warnings, fmt.Sprintf("%s and %s are known only together (correlation %.2f)", b.Name, a.Name, r))
			}
		}
	}
}
