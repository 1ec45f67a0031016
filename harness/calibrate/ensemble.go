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

// Size of the ensemble and number of its updates. The size is about twice the number of
// coordinates, so that the Jacobian can be estimated from the ensemble despite simulation noise.
const (
	ensembleSize       = 24
	ensembleIterations = 5
)

// searchEnsemble draws an ensemble of points from the prior, updates them together and returns the
// best point seen. The cost has local minima, because a lightly loaded machine with long delays
// looks like a saturated one, and simulations near saturation are noisy. A Jacobian estimated over
// the whole ensemble is robust to both problems, unlike one estimated around a single point.
func (s *profileSearch) searchEnsemble(ctx context.Context) (best []float64, err error) {
	stream := rng.New(s.seed, "calibration", "flock")
	points := make([][]float64, ensembleSize)
	for j := range points {
		points[j] = slices.Clone(s.priorMean)
		for i, c := range s.coordinates {
			points[j][i] += float64(c.priorSD * stream.Norm())
		}
	}
	minCost := math.Inf(1)
	for iteration := 0; ; iteration++ {
		predicted, err := s.predictAll(ctx, points)
		if err != nil {
			return nil, err
		}
		for j := range points {
			if cost := s.cost(points[j], predicted[j]); cost < minCost {
				best, minCost = points[j], cost
			}
		}
		if iteration == ensembleIterations {
			return best, nil
		}
		if points, err = s.updateEnsemble(points, predicted); err != nil {
			return nil, fmt.Errorf("move the search for a profile on: %w", err)
		}
	}
}

// updateEnsemble moves each point to the minimum of the linearized cost. Steps are damped by their
// length in standard deviations of the ensemble, because the Jacobian of a narrow ensemble is not
// valid far away. This is an iterative ensemble Kalman method with statistical linearization
// (Chada, Chen and Sanz-Alonso, Iterative Ensemble Kalman Methods: A Unified Perspective with Some
// New Variants, 2021).
func (s *profileSearch) updateEnsemble(points, predicted [][]float64) ([][]float64, error) {
	x, targetValues := centerColumns(points), centerColumns(predicted)
	var regression mat.Dense
	if err := regression.Solve(x, targetValues); err != nil {
		return nil, fmt.Errorf("slopes: %w", err)
	}
	jacobian := mat.DenseCopyOf(regression.T())
	var covariance, precision mat.SymDense
	stat.CovarianceMatrix(&covariance, x, nil)
	var cholesky mat.Cholesky
	if !cholesky.Factorize(&covariance) {
		return nil, errors.New("all places are in one plane")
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
			return nil, errors.New("the cost has no least place")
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
			if column[j] = rows[j][k]; column[j] > columnMax {
				columnMax = column[j]
			}
		}
		if math.IsInf(columnMax, -1) {
			continue // the whole column is missing, so its slope stays zero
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
