package calibrate

import (
	"fmt"
	"math"

	"gonum.org/v1/gonum/mat"

	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/rng"
)

// A Profile is the result of calibrating a machine: its hardware parameters and their uncertainty.
type Profile struct {
	Hardware   scenario.Hardware
	Parameters []EstimatedParameter
	// Covariance is the covariance matrix of the logarithms of Parameters, in the same order.
	Covariance        [][]float64
	MetricComparisons []MetricComparison
	// RunToRunLogStdDev is how much one run of a cluster differs from the next, as the standard
	// deviation of the logarithm of the CPU-bound parameters (see parameterVariesBetweenRuns).
	RunToRunLogStdDev float64
	Provenance        Provenance
	Warnings          []string
}

// An EstimatedParameter is a hardware parameter that the calibration estimated. Its value is a
// duration in nanoseconds, with two exceptions. Names that end in _spread hold the standard
// deviation of the logarithms of a latency distribution, and cpu_idle and cpu_other hold numbers of
// cores.
type EstimatedParameter struct {
	Name         string  `json:"name"`
	InitialValue float64 `json:"before"` // value in the hardware profile that the fit started from; 0 if it had none
	Value        float64 `json:"after"`
	// LogStdError is the standard error of the logarithm of Value.
	LogStdError float64         `json:"deviation"`
	Source      ParameterSource `json:"source"`
	// number of direct measurements behind Value; 0 for a fitted parameter
	ReadingCount int `json:"readings,omitempty"`
	// DeterminedByData reports whether the value is determined by the measurements rather than by
	// the prior. This requires the measurements to remove at least three quarters of the prior
	// variance.
	DeterminedByData bool `json:"identified"`
}

// ParameterSource describes how a parameter's value was obtained.
type ParameterSource string

// A hardware parameter is either fitted by simulation or measured directly.
const (
	// SourceFitted means that the value was fitted so that simulated latencies match those of a healthy cluster.
	SourceFitted           ParameterSource = "fitted"
	SourceMeasuredDirectly ParameterSource = "read" // the value was measured directly on the cluster, without a model
)

// UncertaintyFactor returns the half-width of the parameter's 95% confidence interval as a factor.
// A value of 1.2 means 20% in either direction.
func (p *EstimatedParameter) UncertaintyFactor() float64 { return math.Exp(1.96 * p.LogStdError) }

// formatReadingCount returns the number of readings as text, such as "read 3 times".
func (p *EstimatedParameter) formatReadingCount() string {
	if p.ReadingCount == 1 {
		return "measured once"
	}
	return fmt.Sprintf("measured %d times", p.ReadingCount)
}

// maxSampledStdErrors limits how many standard errors a randomly drawn hardware parameter may lie
// from its estimate. Values farther out were never simulated during the fit.
const maxSampledStdErrors = 3

// SampleHardware returns n random hardware profiles that are consistent with the measurements,
// drawn from the joint normal distribution of the parameters' logarithms. Their variation covers
// the calibration error and the run-to-run variation of a real cluster.
//
// The same seed gives the same profiles. If p has no calibration data, every returned profile
// equals p.Hardware.
func (p *Profile) SampleHardware(n int, seed uint64) []scenario.Hardware {
	samples := make([]scenario.Hardware, n)
	params := make([]logScaleParameter, len(p.Parameters))
	for i := range p.Parameters {
		c, found := logScaleParameterByName(p.Parameters[i].Name)
		if !found {
			panic("calibrate: a profile with the unknown parameter " + p.Parameters[i].Name)
		}
		params[i] = c
	}
	factor := p.choleskyFactor()
	stream := rng.New(seed, "calibration", "draws")
	for i := range samples {
		z := make([]float64, len(params))
		for k := range z {
			z[k] = min(max(stream.Norm(), -maxSampledStdErrors), maxSampledStdErrors)
		}
		x := make([]float64, len(params))
		runOffset := p.predictionLogStdDev() * min(max(stream.Norm(), -maxSampledStdErrors), maxSampledStdErrors)
		for k := range x {
			x[k] = math.Log(p.Parameters[k].Value)
			if parameterVariesBetweenRuns(p.Parameters[k].Name) {
				x[k] += runOffset
			}
			for l := 0; l <= k; l++ {
				x[k] += float64(factor.At(k, l) * z[l])
			}
		}
		samples[i] = hardwareWithLogValues(p.Hardware, params, x)
	}
	return samples
}

// choleskyFactor returns the lower triangular Cholesky factor of the covariance. If rounding has
// made the matrix indefinite, it ignores the correlations and uses only the diagonal.
func (p *Profile) choleskyFactor() mat.Matrix {
	n := len(p.Parameters)
	if n == 0 {
		return mat.NewDense(1, 1, nil)
	}
	s := mat.NewSymDense(n, nil)
	for i := range n {
		for k := range i + 1 {
			s.SetSym(i, k, p.Covariance[i][k])
		}
	}
	var c mat.Cholesky
	if c.Factorize(s) {
		var l mat.TriDense
		c.LTo(&l)
		return &l
	}
	d := mat.NewDense(n, n, nil)
	for i := range n {
		d.Set(i, i, p.Parameters[i].LogStdError)
	}
	return d
}
