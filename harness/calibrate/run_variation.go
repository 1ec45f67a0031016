package calibrate

import (
	"math"

	"gonum.org/v1/gonum/mat"
)

// priorRunToRunSpread is the prior estimate of how much one run of a cluster differs from the next
// on the same machine, as the standard deviation of the logarithm of request costs. JIT
// compilation, thread and memory placement, and other load on the host stay fixed for a run. The
// prior weighs as much as priorRunCount measured runs. It is based on three calibrations on two
// cores of a shared host: their medians differed by a few percent, or by 20% when the host was
// busy, and latencies excluding linger time differed by up to 17% between two runs of the same
// scenario.
const (
	priorRunToRunSpread = 0.1
	priorRunCount       = 4
)

// variesBetweenRuns reports whether the named parameter changes from one cluster run to the next.
// This is true of the parameters that depend on CPU speed.
func variesBetweenRuns(name string) bool {
	switch name {
	case "cpu_per_request", "cpu_per_mb", "wakeup", "client_delay", "client_cpu", "java_client_cpu", "replica_delay", "clean_load":
		return true
	}
	return false
}

// estimateRunToRunSpread updates priorRunToRunSpread with the variation between repeated
// measurements of a scenario. Each measurement comes from a separate run of the cluster.
func (s *profileSearch) estimateRunToRunSpread(simulated []float64, jacobian *mat.Dense) float64 {
	squares, degrees := priorRunCount*priorRunToRunSpread*priorRunToRunSpread, float64(priorRunCount)
	offsets := s.cpuCostOffsets(simulated, jacobian)
	for first := range s.specs {
		if s.firstSpecIndex(first) != first {
			continue
		}
		sum, runs := 0.0, 0.0
		for i := range s.specs {
			if s.firstSpecIndex(i) == first {
				n := float64(s.repetitions[i])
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

// cpuCostOffsets returns, for each measurement, the logarithm of the common factor by which its
// CPU-bound costs exceeded the profile's. The offset is estimated from the residuals of the targets
// and their sensitivity to those costs.
func (s *profileSearch) cpuCostOffsets(simulated []float64, jacobian *mat.Dense) []float64 {
	all := make([]float64, len(s.specs))
	k := 0
	for i, spec := range s.specs {
		numerator, precision := 0.0, 0.0
		for range fitTargets(spec) {
			if !math.IsNaN(s.measured[k]) && !math.IsNaN(simulated[k]) {
				slope := s.cpuCostSlope(jacobian, k)
				weight := s.weights[k] / (s.sigma[k] * s.sigma[k])
				numerator += weight * slope * (s.measured[k] - simulated[k])
				precision += weight * slope * slope
			}
			k++
		}
		all[i] = numerator / max(precision, math.SmallestNonzeroFloat64)
	}
	return all
}

// cpuCostSlope returns the derivative of a target when all parameters that vary between runs change
// together.
func (s *profileSearch) cpuCostSlope(jacobian *mat.Dense, targetIndex int) (slope float64) {
	for c := range s.coordinates {
		if variesBetweenRuns(s.coordinates[c].name) {
			slope += jacobian.At(targetIndex, c)
		}
	}
	return slope
}

// newRunDeviation returns the standard deviation of a new cluster run's log costs from the mean of
// the measured runs.
func (p *Profile) newRunDeviation() float64 {
	runs := 0
	for i := range p.Provenance.Runs {
		runs += p.Provenance.Runs[i].Repetitions
	}
	return p.RunToRunSpread * math.Sqrt(1+1/float64(max(1, runs)))
}
