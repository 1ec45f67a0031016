package calibrate

import (
	"context"
	"errors"
	"fmt"
	"math"
	"slices"

	"gonum.org/v1/gonum/mat"
	"gonum.org/v1/gonum/optimize"

	"github.com/kafkasim/kafkasim/models"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/bug"
)

// A SimulateFunc runs the replications of a scenario. It has the signature of models.Simulate.
type SimulateFunc func(ctx context.Context, spec *scenario.Spec, o models.Options) (*result.Set, error)

// Number of replications per simulation in each phase of a fit: the ensemble search, the local
// refinement, the estimate of the scatter between replications, and the final prediction.
const (
	ensembleReplications = 1
	refineReplications   = 2
	scatterReplications  = 6
	finalReplications    = 8
)

// A profileSearch finds the hardware profile whose simulations best match the measurements, by
// varying the coordinates of base.
//
// It uses damped least squares on logarithms. An ensemble of points first locates the region of the
// minimum (searchEnsemble). The best point is then refined with a trust-region step (refine):
// simulate around the point, treat the targets as linear in the coordinates within the region, move
// to the minimum there, and shrink the region if the cost does not improve. All simulations use the
// same random numbers, so that differences between them come only from the profiles.
type profileSearch struct {
	simulate        SimulateFunc
	workers         int
	seed            uint64
	specs           []*scenario.Spec // the measured scenarios, with base as their hardware
	base            scenario.Hardware
	coordinates     []coordinate
	priorMean       []float64 // the coordinates of base
	repetitions     []int     // number of measured repetitions of each spec
	measured        []float64 // logarithms of the measured targets; NaN if missing
	sigma           []float64 // standard deviation of each target's residual
	weights         []float64 // weight of each target in the cost
	replications    int       // replications per simulation in the current phase
	progress        func(simulations int)
	simulationCount int
}

// huberThreshold is the number of standard deviations beyond which a residual counts linearly
// instead of quadratically. This keeps one target that no profile can match from dominating the
// others (Huber, Robust Estimation of a Location Parameter, 1964).
const huberThreshold = 2.0

// cost returns the objective of the fit, in squared standard deviations: the distance of the
// simulated log targets from the measured ones, plus the distance of x from the prior mean.
func (s *profileSearch) cost(x, simulated []float64) float64 {
	total := 0.0
	for i := range simulated {
		total += s.weights[i] * huberLoss(s.standardizedResidual(i, simulated[i]))
	}
	for i, c := range s.coordinates {
		d := (x[i] - s.priorMean[i]) / c.priorSD
		total += d * d
	}
	return total
}

// standardizedResidual returns the simulated minus the measured value of target i, in standard
// deviations.
func (s *profileSearch) standardizedResidual(i int, simulated float64) float64 {
	switch {
	case math.IsNaN(s.measured[i]):
		return 0
	case math.IsNaN(simulated):
		return 2 * huberThreshold // the profile is so slow that no request completed
	}
	return (simulated - s.measured[i]) / s.sigma[i]
}

func huberLoss(d float64) float64 {
	if d = math.Abs(d); d > huberThreshold {
		return float64(2*huberThreshold*d) - huberThreshold*huberThreshold
	}
	return d * d
}

// predict simulates each scenario on the hardware profile at x.
func (s *profileSearch) predict(ctx context.Context, x []float64, replications int, seed uint64) ([]*result.Set, error) {
	h := decodeHardware(s.base, s.coordinates, x)
	sets := make([]*result.Set, len(s.specs))
	for i, spec := range s.specs {
		if k := s.firstSpecIndex(i); k < i {
			sets[i] = sets[k]
			continue
		}
		candidate := *spec.WithHardware(&h)
		candidate.Replications, candidate.Seed = replications, seed
		set, err := s.simulate(ctx, &candidate, models.Options{Plane: "batch", Workers: s.workers})
		if err != nil {
			return nil, fmt.Errorf("simulate %s: %w", spec.Name, err)
		}
		sets[i] = set
	}
	return sets, nil
}

// firstSpecIndex returns the index of the first spec that is the same scenario as spec i.
func (s *profileSearch) firstSpecIndex(i int) int {
	return slices.IndexFunc(s.specs, func(o *scenario.Spec) bool { return o.SHA256 == s.specs[i].SHA256 })
}

// logTargetValues returns the logarithms of all targets of all scenarios.
func (s *profileSearch) logTargetValues(sets []*result.Set) []float64 {
	var x []float64
	for i, set := range sets {
		x = append(x, logTargetsOf(s.specs[i], set)...)
	}
	return x
}

// predictAll simulates several points concurrently and returns the log target values of each.
func (s *profileSearch) predictAll(ctx context.Context, points [][]float64) ([][]float64, error) {
	found := make([][]float64, len(points))
	errs := make([]error, len(points))
	next := make(chan int, len(points))
	var workers bug.WaitGroup
	for range max(1, min(s.workers, len(points))) {
		workers.Go(func() {
			for i := range next {
				var sets []*result.Set
				if sets, errs[i] = s.predict(ctx, points[i], s.replications, s.seed); errs[i] == nil {
					found[i] = s.logTargetValues(sets)
				}
			}
		})
	}
	for i := range points {
		next <- i
	}
	close(next)
	workers.Wait()
	s.simulationCount += len(points)
	s.progress(s.simulationCount)
	return found, errors.Join(errs...)
}

// Step sizes of the local refinement, on the logarithmic scale: the central-difference step for the
// Jacobian, and the initial and the smallest radius of the trust region.
const (
	finiteDifferenceStep = 0.15
	initialTrustRadius   = 0.3
	minTrustRadius       = 0.05
)

// A searchPoint is a point in the parameter space, with its simulated log targets and its cost.
type searchPoint struct {
	x         []float64
	simulated []float64
	cost      float64
}

// findBestPoint runs the whole search and returns the best point and the Jacobian near it.
func (s *profileSearch) findBestPoint(ctx context.Context) (searchPoint, *mat.Dense, error) {
	s.replications = ensembleReplications
	found, err := s.searchEnsemble(ctx)
	if err != nil {
		return searchPoint{}, nil, err
	}
	return s.refine(ctx, found)
}

// refine simulates x with more replications, estimates the Jacobian there and moves to a better
// point if it finds one.
func (s *profileSearch) refine(ctx context.Context, x []float64) (searchPoint, *mat.Dense, error) {
	s.replications = refineReplications
	predicted, err := s.predictAll(ctx, [][]float64{x})
	if err != nil {
		return searchPoint{}, nil, err
	}
	current := searchPoint{x, predicted[0], s.cost(x, predicted[0])}
	jacobian, err := s.estimateJacobian(ctx, x)
	if err != nil {
		return searchPoint{}, nil, err
	}
	current, err = s.improve(ctx, current, jacobian)
	return current, jacobian, err
}

// improve returns a point with a lower cost than current, shrinking the trust region until a step
// succeeds. It returns current if no step does.
func (s *profileSearch) improve(ctx context.Context, current searchPoint, jacobian *mat.Dense) (searchPoint, error) {
	for radius := initialTrustRadius; radius >= minTrustRadius; radius /= 3 {
		step, err := s.solveStep(current.x, current.simulated, jacobian, radius)
		if err != nil {
			return searchPoint{}, err
		}
		points := [][]float64{addScaled(current.x, step, 1), addScaled(current.x, step, 0.5)}
		predicted, err := s.predictAll(ctx, points)
		if err != nil {
			return searchPoint{}, err
		}
		best := current
		for i := range points {
			if cost := s.cost(points[i], predicted[i]); cost < best.cost {
				best = searchPoint{points[i], predicted[i], cost}
			}
		}
		if best.cost < current.cost {
			return best, nil
		}
	}
	return current, nil
}

func addScaled(x, step []float64, scale float64) []float64 {
	sum := make([]float64, len(x))
	for i := range x {
		sum[i] = x[i] + float64(scale*step[i])
	}
	return sum
}

// estimateJacobian returns the derivative of each target with respect to each coordinate at x,
// using central differences.
func (s *profileSearch) estimateJacobian(ctx context.Context, x []float64) (*mat.Dense, error) {
	var points [][]float64
	for i := range x {
		up, down := slices.Clone(x), slices.Clone(x)
		up[i] += finiteDifferenceStep
		down[i] -= finiteDifferenceStep
		points = append(points, up, down)
	}
	predicted, err := s.predictAll(ctx, points)
	if err != nil {
		return nil, err
	}
	j := mat.NewDense(len(s.measured), len(x), nil)
	for i := range x {
		for k := range s.measured {
			if slope := (predicted[2*i][k] - predicted[2*i+1][k]) / (2 * finiteDifferenceStep); !math.IsNaN(slope) && !math.IsNaN(s.measured[k]) {
				j.Set(k, i, slope)
			}
		}
	}
	return j, nil
}

// solveStep returns the step that minimizes the cost within the trust region, assuming that the
// targets are linear in the coordinates.
func (s *profileSearch) solveStep(x, simulated []float64, jacobian *mat.Dense, radius float64) ([]float64, error) {
	extrapolated := make([]float64, len(simulated))
	linear := optimize.Problem{
		Func: func(step []float64) float64 {
			extrapolate(extrapolated, simulated, jacobian, step)
			cost := s.cost(addScaled(x, step, 1), extrapolated)
			for _, d := range step {
				outside := max(0, math.Abs(d)-radius)
				cost += float64(trustRegionPenalty * outside * outside)
			}
			return cost
		},
		Grad: func(grad, step []float64) {
			extrapolate(extrapolated, simulated, jacobian, step)
			_, descent := s.normalEquations(addScaled(x, step, 1), extrapolated, jacobian)
			for i, d := range step {
				outside := math.Copysign(max(0, math.Abs(d)-radius), d)
				grad[i] = 2 * (float64(trustRegionPenalty*outside) - descent.AtVec(i))
			}
		},
	}
	start := make([]float64, len(x))
	// Minimize also returns an error when its line search cannot improve further, but the result is
	// then still the best point.
	found, err := optimize.Minimize(linear, start, nil, &optimize.BFGS{})
	if found == nil || !(found.F <= linear.Func(start)) {
		return nil, errors.Join(errors.New("no step: the simulations gave no slopes"), err)
	}
	for i := range found.X {
		found.X[i] = min(max(found.X[i], -radius), radius)
	}
	return found.X, nil
}

// trustRegionPenalty is the coefficient of the quadratic penalty for steps outside the trust
// region.
const trustRegionPenalty = 1e4

// extrapolate stores in extrapolated the linear prediction of the log targets after step: simulated +
// jacobian*step.
func extrapolate(extrapolated, simulated []float64, jacobian *mat.Dense, step []float64) {
	for k := range extrapolated {
		extrapolated[k] = simulated[k]
		for i := range step {
			extrapolated[k] += float64(jacobian.At(k, i) * step[i])
		}
	}
}

// normalEquations returns half the Gauss-Newton Hessian and half the negative gradient of the cost
// at x, given the Jacobian of the targets.
func (s *profileSearch) normalEquations(x, simulated []float64, jacobian *mat.Dense) (hessian *mat.SymDense, descent *mat.VecDense) {
	n := len(x)
	hessian, descent = mat.NewSymDense(n, nil), mat.NewVecDense(n, nil)
	for k := range simulated {
		if math.IsNaN(s.measured[k]) {
			continue
		}
		weight := s.robustWeight(k, simulated[k])
		residual := s.sigma[k] * s.standardizedResidual(k, simulated[k])
		for a := range n {
			descent.SetVec(a, descent.AtVec(a)-float64(weight*residual*jacobian.At(k, a)))
			for b := range a + 1 {
				hessian.SetSym(a, b, hessian.At(a, b)+float64(weight*jacobian.At(k, a)*jacobian.At(k, b)))
			}
		}
	}
	for i, c := range s.coordinates {
		priorPrecision := 1 / (c.priorSD * c.priorSD)
		hessian.SetSym(i, i, hessian.At(i, i)+priorPrecision)
		descent.SetVec(i, descent.AtVec(i)+float64(priorPrecision*(s.priorMean[i]-x[i])))
	}
	return hessian, descent
}

// robustWeight returns the weight of the squared log residual of target k. The weight is reduced
// for residuals beyond huberThreshold standard deviations.
func (s *profileSearch) robustWeight(k int, simulated float64) float64 {
	weight := s.weights[k] / (s.sigma[k] * s.sigma[k])
	if d := math.Abs(s.standardizedResidual(k, simulated)); d > huberThreshold {
		weight *= huberThreshold / d
	}
	return weight
}

// parameterCovariance returns the covariance of the fitted parameters. It is the inverse of the
// cost's Hessian, which combines the measurements (through the Jacobian) and the prior. If the fit
// is worse than sampling error and model error explain, the measurements are given proportionally
// less weight.
func (s *profileSearch) parameterCovariance(simulated []float64, jacobian *mat.Dense) (*mat.SymDense, error) {
	n := len(s.coordinates)
	used, misfit := 0.0, 0.0
	for i := range simulated {
		if !math.IsNaN(s.measured[i]) {
			used += s.weights[i]
			misfit += s.weights[i] * huberLoss(s.standardizedResidual(i, simulated[i]))
		}
	}
	excess := max(1, misfit/max(1, used-float64(n)))
	hessian, _ := s.normalEquations(s.priorMean, simulated, jacobian)
	for a := range n {
		for b := range a + 1 {
			priorPrecision := 0.0
			if a == b {
				priorPrecision = 1 / (s.coordinates[a].priorSD * s.coordinates[a].priorSD)
			}
			hessian.SetSym(a, b, (hessian.At(a, b)-priorPrecision)/excess+priorPrecision)
		}
	}
	var cholesky mat.Cholesky
	if !cholesky.Factorize(hessian) {
		return nil, errors.New("the parameters' covariance cannot be found: the simulations gave no slopes")
	}
	var inverse mat.SymDense
	if err := cholesky.InverseTo(&inverse); err != nil {
		return nil, fmt.Errorf("the parameters' covariance: %w", err)
	}
	return &inverse, nil
}
