package realday

import (
	"math"
	"time"

	"gonum.org/v1/gonum/stat"

	"github.com/kafkasim/kafkasim/models/result"
)

// simulatedTraffic is the incoming record rate of a run. Its shape is used to align the run's clock
// with a file's timestamps.
type simulatedTraffic struct {
	sampledSeries
	runDuration time.Duration
}

func simulatedTrafficOf(set *result.Set, end time.Duration) simulatedTraffic {
	return simulatedTraffic{combineSeries(set, RecordRate, findSeries(set, RecordRate, "")), end}
}

// trafficShapeError returns the mean squared difference between the shapes of the measured and simulated
// traffic, ignoring their scale. It is 0 for identical shapes and infinite if they overlap too
// little.
func (t *simulatedTraffic) trafficShapeError(c *runClock, measured []Measurements) float64 {
	const minSamples = 8
	sum := 0.0
	count := 0
	for _, m := range measured {
		for i := range m.Columns {
			if m.Columns[i].Quantity.isPerConsumerGroup() {
				continue
			}
			aligned := c.alignColumnWithRun(&m.Times, &m.Columns[i], t.runDuration)
			var simulated, observed []float64
			for k, at := range t.times {
				if value := aligned.valueAt(at); !math.IsNaN(value) {
					simulated = append(simulated, t.values[k])
					observed = append(observed, value)
				}
			}
			if 4*len(simulated) < len(t.times) || len(simulated) < minSamples {
				return math.Inf(1)
			}
			sum += normalizedMSE(simulated, observed)
			count++
		}
	}
	if count == 0 {
		return math.Inf(1)
	}
	return sum / float64(count)
}

// normalizedMSE returns the mean squared difference between a and b after dividing each by its own
// mean.
func normalizedMSE(a, b []float64) float64 {
	meanA := stat.Mean(a, nil)
	meanB := stat.Mean(b, nil)
	sum := 0.0
	for i := range a {
		diff := a[i]/meanA - b[i]/meanB
		sum += diff * diff
	}
	return sum / float64(len(a))
}

// bestFittingOffset returns the candidate time offset with the smallest error. It also reports
// whether the fit is unambiguous. That is the case if all candidates an hour or more away have over
// twice the smallest error.
func bestFittingOffset(
	candidates []time.Duration,
	errorAt func(time.Duration) float64,
) (best time.Duration, isConfident bool) {
	all := make([]float64, len(candidates))
	minError := math.Inf(1)
	for i, candidate := range candidates {
		all[i] = errorAt(candidate)
		if all[i] < minError {
			best = candidate
			minError = all[i]
		}
	}
	for i, candidate := range candidates {
		if (candidate-best).Abs() >= time.Hour && !(all[i] > 2*minError) {
			return best, false
		}
	}
	return best, !math.IsInf(minError, 1)
}
