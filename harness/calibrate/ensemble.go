package calibrate

import (
	"context"
	"errors"
	"fmt"
	"math"
	"slices"

	"gonum.org/v1/gonum/mat"
	"gonum.org/v1/gonum/stat"

	"github.com/kafkasim/kafkasim/sim/rng"
)

// The ensemble search updates ensembleSize candidate hardware profiles ensembleIterations times.
// The size is about twice the number of fitted parameters, so that the Jacobian can be estimated
// from the candidates despite simulation noise.
const (
	ensembleSize       = 24
	ensembleIterations = 5
)

// searchEnsemble draws an ensemble of candidate parameter vectors from the prior, updates them
// together and returns the best one seen. The fit's loss function has local minima, because a
// lightly loaded machine with long delays looks like a saturated one. Simulations near saturation
// are also noisy. A Jacobian estimated over the whole ensemble is robust to both problems, unlike
// one estimated around a single point.
func (s *hardwareProfileSearch) searchEnsemble(ctx context.Context) (best []float64, err error) {
	s.runsPerSimulation = ensembleSearchRunCount
	stream := rng.New(s.seed, "calibration", "flock")
	points := make([][]float64, ensembleSize)
	for j := range points {
		points[j] = slices.Clone(s.priorLogMeans)
		for i, c := range s.fittedParams {
			points[j][i] += float64(c.priorStdDev * stream.Norm())
		}
	}
	minCost := math.Inf(1)
	for iteration := 0; ; iteration++ {
		predicted, err := s.simulateCandidates(ctx, points)
		if err != nil {
			return nil, err
		}
		for j := range points {
			if cost := s.fitLoss(points[j], predicted[j]); cost < minCost {
				best = points[j]
				minCost = cost
			}
		}
		if iteration == ensembleIterations {
			return best, nil
		}
		if points, err = s.updateEnsemble(points, predicted); err != nil {
			return nil, fmt.Errorf("cannot update the parameter estimates: %w", err)
		}
	}
}

// updateEnsemble moves each candidate parameter vector to the minimum of the linearized loss
// function. Steps are damped by their length in standard deviations of the ensemble, because the
// Jacobian of a narrow ensemble is not valid far away. This is an iterative ensemble Kalman method
// with statistical linearization (Chada, Chen and Sanz-Alonso, Iterative Ensemble Kalman Methods: A
// Unified Perspective with Some New Variants, 2021).
func (s *hardwareProfileSearch) updateEnsemble(points, predicted [][]float64) ([][]float64, error) {
	x := centerColumns(points)
	targetValues := centerColumns(predicted)
	var regression mat.Dense
	if err := regression.Solve(x, targetValues); err != nil {
		return nil, fmt.Errorf("cannot estimate gradients: %w", err)
	}
	jacobian := mat.DenseCopyOf(regression.T())
	var covariance, precision mat.SymDense
	stat.CovarianceMatrix(&covariance, x, nil)
	var cholesky mat.Cholesky
	if !cholesky.Factorize(&covariance) {
		return nil, errors.New("the covariance matrix is singular")
	}
	if err := cholesky.InverseTo(&precision); err != nil {
		return nil, err
	}
	next := make([][]float64, len(points))
	for j := range points {
		hessian, descent := s.normalEquations(points[j], predicted[j], jacobian)
		hessian.AddSym(hessian, &precision)
		var step mat.VecDense
		if !cholesky.Factorize(hessian) {
			return nil, errors.New("the cost function has no minimum")
		}
		if err := cholesky.SolveVecTo(&step, descent); err != nil {
			return nil, err
		}
		next[j] = addScaled(points[j], step.RawVector().Data, 1)
	}
	return next, nil
}

// centerColumns returns rows as a matrix with the mean of each column subtracted. A missing value,
// from a simulation in which no request completed, is replaced by its column's maximum.
func centerColumns(rows [][]float64) *mat.Dense {
	m := mat.NewDense(len(rows), len(rows[0]), nil)
	column := make([]float64, len(rows))
	for k := range rows[0] {
		columnMax := math.Inf(-1)
		for j := range rows {
			column[j] = rows[j][k]
			if column[j] > columnMax {
				columnMax = column[j]
			}
		}
		if math.IsInf(columnMax, -1) {
			continue // Leave a column without any values at zero, so that its estimated slope is zero.
		}
		for j := range column {
			if math.IsNaN(column[j]) {
				column[j] = columnMax
			}
		}
		mean := stat.Mean(column, nil)
		for j := range column {
			m.Set(j, k, column[j]-mean)
		}
	}
	return m
}
