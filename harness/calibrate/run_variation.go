package calibrate

import (
	"math"

	"gonum.org/v1/gonum/mat"
)

// priorRunToRunLogStdDev is the prior estimate of how much one run of a cluster differs from the
// next on the same machine, as the standard deviation of the logarithm of the CPU time per request.
// Runs differ because JIT compilation, thread and memory placement, and other load on the host stay
// fixed within a run. The prior weighs as much as priorWeightInRuns measured runs.
//
// The value is based on three calibrations on two cores of a shared host. Their medians differed by
// a few percent, or by 20% when the host was busy. Latencies excluding linger time differed by up
// to 17% between two runs of the same scenario.
const (
	priorRunToRunLogStdDev = 0.1
	priorWeightInRuns      = 4
)

// parameterVariesBetweenRuns reports whether the named parameter changes from one cluster run to the next.
// This is true of the parameters that depend on CPU speed.
func parameterVariesBetweenRuns(name string) bool {
	switch name {
	case "cpu_per_request", "cpu_per_mb", "wakeup", "client_delay", "client_cpu", "java_client_cpu", "replica_delay",
		"clean_load":
		return true
	}
	return false
}

// estimateRunToRunLogStdDev updates priorRunToRunLogStdDev with the variation between repeated
// measurements of a scenario. Each measurement comes from a separate run of the cluster.
func (s *hardwareProfileSearch) estimateRunToRunLogStdDev(simulated []float64, jacobian *mat.Dense) float64 {
	squares := priorWeightInRuns * priorRunToRunLogStdDev * priorRunToRunLogStdDev
	degrees := float64(priorWeightInRuns)
	offsets := s.logSlowdownByMeasurement(simulated, jacobian)
	for first := range s.specs {
		if s.firstIndexOfSameScenario(first) != first {
			continue
		}
		sum := 0.0
		runs := 0.0
		for i := range s.specs {
			if s.firstIndexOfSameScenario(i) == first {
				n := float64(s.repetitionsBySpec[i])
				sum += n * offsets[i]
				runs += n
				squares += n * offsets[i] * offsets[i]
				degrees++
			}
		}
		squares -= sum * sum / runs
		degrees--
	}
	return math.Sqrt(squares / degrees)
}

// logSlowdownByMeasurement returns, for each measurement, the logarithm of the factor by which the
// machine was slower than the fitted profile. One factor applies to all CPU-bound parameters. It is
// estimated from the residuals of the measured statistics and their sensitivity to those
// parameters.
func (s *hardwareProfileSearch) logSlowdownByMeasurement(simulated []float64, jacobian *mat.Dense) []float64 {
	all := make([]float64, len(s.specs))
	k := 0
	for i, spec := range s.specs {
		numerator := 0.0
		precision := 0.0
		for range fitTargets(spec) {
			if !math.IsNaN(s.measuredLogValues[k]) && !math.IsNaN(simulated[k]) {
				slope := s.sensitivityToCPUSpeed(jacobian, k)
				weight := s.targetWeights[k] / (s.residualStdDevs[k] * s.residualStdDevs[k])
				numerator += weight * slope * (s.measuredLogValues[k] - simulated[k])
				precision += weight * slope * slope
			}
			k++
		}
		all[i] = numerator / max(precision, math.SmallestNonzeroFloat64)
	}
	return all
}

// sensitivityToCPUSpeed returns the derivative of one simulated statistic when all CPU-bound
// hardware parameters grow by the same factor. Both are on the logarithmic scale.
func (s *hardwareProfileSearch) sensitivityToCPUSpeed(jacobian *mat.Dense, targetIndex int) (slope float64) {
	for c := range s.fittedParams {
		if parameterVariesBetweenRuns(s.fittedParams[c].name) {
			slope += jacobian.At(targetIndex, c)
		}
	}
	return slope
}

// predictionLogStdDev returns how far a future cluster run is expected to differ from the mean of
// the measured runs, as the standard deviation of the logarithms of the CPU-bound parameters.
func (p *Profile) predictionLogStdDev() float64 {
	runs := 0
	for i := range p.Provenance.Measurements {
		runs += p.Provenance.Measurements[i].Repetitions
	}
	return p.RunToRunLogStdDev * math.Sqrt(1+1/float64(max(1, runs)))
}
