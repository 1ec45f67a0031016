package realday

import (
	"math"
	"time"

	"gonum.org/v1/gonum/stat"

	"github.com/kafkasim/kafkasim/models/result"
)

// traffic is what comes in during a run, which tells how its clock lies to that of a file.
type traffic struct {
	curve
	end time.Duration // of the run
}

func trafficOf(set *result.Set, end time.Duration) traffic {
	return traffic{curveOf(set, Traffic, seriesOf(set, Traffic, "")), end}
}

// misfit is the mean square by which the form of the measured traffic differs from the run's,
// whatever the size of both: 0 where they are the same, infinite where too little can be compared.
func (t *traffic) misfit(c *clock, measured []*Measured) float64 {
	const enough = 8 // values
	sum, count := 0.0, 0
	for _, m := range measured {
		for i := range m.Columns {
			if m.Columns[i].Kind.isGroups() {
				continue
			}
			placed := c.place(&m.Times, &m.Columns[i], t.end)
			var own, theirs []float64
			for k, at := range t.at {
				if value := placed.value(at); !math.IsNaN(value) {
					own, theirs = append(own, t.values[k]), append(theirs, value)
				}
			}
			if 4*len(own) < len(t.at) || len(own) < enough {
				return math.Inf(1)
			}
			sum, count = sum+distance(own, theirs), count+1
		}
	}
	if count == 0 {
		return math.Inf(1)
	}
	return sum / float64(count)
}

// distance is the mean square of the difference, each in shares of its mean.
func distance(a, b []float64) float64 {
	meanA, meanB := stat.Mean(a, nil), stat.Mean(b, nil)
	sum := 0.0
	for i := range a {
		by := a[i]/meanA - b[i]/meanB
		sum += by * by
	}
	return sum / float64(len(a))
}

// bestFit finds the candidate with the least misfit. It is sure if all that are an hour or more
// away fit less than half as well.
func bestFit(candidates []time.Duration, misfit func(time.Duration) float64) (best time.Duration, sure bool) {
	all := make([]float64, len(candidates))
	least := math.Inf(1)
	for i, candidate := range candidates {
		if all[i] = misfit(candidate); all[i] < least {
			best, least = candidate, all[i]
		}
	}
	for i, candidate := range candidates {
		if (candidate-best).Abs() >= time.Hour && !(all[i] > 2*least) {
			return best, false
		}
	}
	return best, !math.IsInf(least, 1)
}
