package calibrate

import (
	"fmt"
	"math"

	"gonum.org/v1/gonum/mat"

	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/rng"
)

// A Profile is a machine as a calibration found it.
type Profile struct {
	Hardware   scenario.Hardware
	Parameters []Parameter
	// Covariance is that of the parameters, in their order, each on the scale of its
	// logarithm.
	Covariance [][]float64
	Points     []Point
	// LifeSpread is by how much one life of a cluster differs from the next: the
	// standard deviation of the logarithms of what ofLife names.
	LifeSpread float64
	Provenance Provenance
	Warnings   []string
}

// A Parameter is a figure of a profile that the calibration found: a time in ns,
// under a name that ends in _spread the standard deviation of the logarithms of a
// law's values, or cpu_idle and cpu_other, numbers of processors.
type Parameter struct {
	Name   string  `json:"name"`
	Before float64 `json:"before"` // 0: the profile that it began with had no such thing
	After  float64 `json:"after"`
	// Deviation is the standard error of the logarithm of After.
	Deviation float64 `json:"deviation"`
	Source    Source  `json:"source"`
	Readings  int     `json:"readings,omitempty"` // of one that was read
	// Identified says that the measurements rule it, and not what was thought
	// before: they took away at least three quarters of its variance.
	Identified bool `json:"identified"`
}

// Source is where a figure comes from.
type Source string

// The sources of a figure.
const (
	Fitted  Source = "fitted" // to healthy latencies, by simulating them
	ReadOff Source = "read"   // off the cluster, without a model
)

// Factor is by what a figure may be off to both sides at 95 %: 1.2 is 20 %.
func (p *Parameter) Factor() float64 { return math.Exp(1.96 * p.Deviation) }

// timesRead says in words how often a figure was read.
func (p *Parameter) timesRead() string {
	if p.Readings == 1 {
		return "read once"
	}
	return fmt.Sprintf("read %d times", p.Readings)
}

// farthest is how many standard errors a draw leaves the profile at most: what is
// beyond was never simulated.
const farthest = 3

// Draws are n machines that the measurements could as well have come from: the
// profile's parameters from their joint normal law, on the scale of logarithms.
// They carry the error of the calibration into whatever is predicted with them, and
// that another cluster has another life: those that were measured, and the one that is
// predicted.
// The same seed gives the same draws. A profile without a calibration is drawn as
// it is.
func (p *Profile) Draws(n int, seed uint64) []scenario.Hardware {
	draws := make([]scenario.Hardware, n)
	coordinates := make([]coordinate, len(p.Parameters))
	for i := range p.Parameters {
		c, found := coordinateNamed(p.Parameters[i].Name)
		if !found {
			panic("calibrate: a profile with the unknown parameter " + p.Parameters[i].Name)
		}
		coordinates[i] = c
	}
	root := p.root()
	stream := rng.New(seed, "calibration", "draws")
	for i := range draws {
		z := make([]float64, len(coordinates))
		for k := range z {
			z[k] = min(max(stream.Norm(), -farthest), farthest)
		}
		x := make([]float64, len(coordinates))
		life := p.lifeDeviation() * min(max(stream.Norm(), -farthest), farthest)
		for k := range x {
			x[k] = math.Log(p.Parameters[k].After)
			if ofLife(p.Parameters[k].Name) {
				x[k] += life
			}
			for l := 0; l <= k; l++ {
				x[k] += float64(root.At(k, l) * z[l])
			}
		}
		draws[i] = at(p.Hardware, coordinates, x)
	}
	return draws
}

// root is the lower triangular root of the covariance: that of Cholesky, or where
// rounding has spoilt the matrix that of its diagonal alone.
func (p *Profile) root() mat.Matrix {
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
		d.Set(i, i, p.Parameters[i].Deviation)
	}
	return d
}
