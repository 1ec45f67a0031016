// Package stratified estimates a sum of weighted means from a stratified sample, and the difference between two such
// sums whose samples share random numbers.
//
// Each observation belongs to a numbered draw. Observations of one draw may be correlated, in different strata and in
// different estimates, whereas draws are independent. The variance is therefore the sum of the squared errors of the
// draws (the cluster-robust estimator; Cameron and Miller, Journal of Human Resources 50, 2015).
package stratified

import (
	"math"
	"slices"

	"gonum.org/v1/gonum/stat/distuv"

	"github.com/kafkasim/kafkasim/sim/stats"
)

// An Observation is a sampled value, and the number of the draw that produced it.
type Observation struct {
	Value float64
	Draw  int
}

// An Estimate is a sum of weighted means. The zero value is an exact 0.
type Estimate struct {
	Mean float64
	// SystematicError is a standard error that more observations do not reduce, and that all estimates share.
	SystematicError float64

	errorByDraw []float64
	strata      []stratum
}

// A stratum is one term of an Estimate. Strata that share any draws must share their first one.
type stratum struct {
	draws    []int
	variance float64
}

// MeanOf returns the mean of one stratum. It needs at least two observations, all of different draws.
func MeanOf(sample []Observation) Estimate {
	var e Estimate
	n := float64(len(sample))
	drawCount := 0
	for _, o := range sample {
		e.Mean += o.Value
		drawCount = max(drawCount, o.Draw+1)
	}
	e.Mean /= n
	e.errorByDraw = make([]float64, drawCount)
	draws := make([]int, len(sample))
	for i, o := range sample {
		draws[i] = o.Draw
		e.errorByDraw[o.Draw] = (o.Value - e.Mean) / math.Sqrt(n*(n-1))
	}
	e.strata = []stratum{{draws, e.Variance()}}
	return e
}

// Plus returns e + factor × other.
func (e Estimate) Plus(factor float64, other Estimate) Estimate {
	missing := max(0, len(other.errorByDraw)-len(e.errorByDraw))
	e.errorByDraw = slices.Concat(e.errorByDraw, make([]float64, missing))
	for draw, x := range other.errorByDraw {
		e.errorByDraw[draw] += float64(factor * x)
	}
	e.Mean += float64(factor * other.Mean)
	e.SystematicError += float64(factor * other.SystematicError)
	e.strata = slices.Clone(e.strata)
	for _, h := range other.strata {
		e.strata = append(e.strata, stratum{h.draws, factor * factor * h.variance})
	}
	return e
}

// Variance returns the sampling variance of the mean.
func (e Estimate) Variance() float64 {
	sum := 0.0
	for _, x := range e.errorByDraw {
		sum += float64(x * x)
	}
	return sum
}

// SamplingMargin is like Margin, without the systematic error.
func (e Estimate) SamplingMargin(tail float64) float64 {
	variance := e.Variance()
	if variance == 0 {
		return 0
	}
	return stats.StudentTCriticalValue(e.degreesOfFreedom(), tail) * math.Sqrt(variance)
}

// degreesOfFreedom applies Satterthwaite's formula (Biometrics Bulletin 2, 1946) to the groups of strata that share
// draws, because only those groups are independent. A group has the weighted harmonic mean of its strata's degrees.
func (e Estimate) degreesOfFreedom() int {
	type group struct{ variance, weight, weightPerDegree float64 }
	groups := make([]group, len(e.errorByDraw)) // by first draw
	groupOfDraw := make([]int, len(e.errorByDraw))
	for _, h := range e.strata {
		first := h.draws[0]
		groups[first].weight += h.variance
		groups[first].weightPerDegree += h.variance / float64(len(h.draws)-1)
		for _, draw := range h.draws {
			groupOfDraw[draw] = first
		}
	}
	for draw, x := range e.errorByDraw {
		groups[groupOfDraw[draw]].variance += float64(x * x)
	}
	total := e.Variance()
	inverse := 0.0
	for _, g := range groups {
		if g.weight > 0 {
			share := g.variance / total
			inverse += share * share * g.weightPerDegree / g.weight
		}
	}
	return max(1, int(math.Round(1/inverse)))
}

// Margin returns the distance from the mean to a one-sided confidence limit that is wrong with probability tail.
func (e Estimate) Margin(tail float64) float64 {
	return math.Hypot(e.SamplingMargin(tail), distuv.UnitNormal.Quantile(tail)*e.SystematicError)
}
