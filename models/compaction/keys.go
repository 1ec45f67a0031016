package compaction

import (
	"math"
	"slices"

	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// Keys computes how many distinct keys a sequence of a topic's records contains, which is how many
// of them survive compaction.
type Keys struct {
	Count       float64
	RecordBytes float64 // mean size of a record in the log
	IsUniform   bool    // all keys are equally frequent
	classes     []keyClass
}

// A keyClass is a set of keys with about the same frequency.
type keyClass struct{ count, probability float64 }

// classGrowth is the ratio between the last and the first rank of a class of Zipf-distributed keys.
// It gives 45 classes for 100 million keys, and an error of less than 1 % in Distinct.
const classGrowth = 1.5

// NewKeys returns the keys of a topic for which Spec.IsCleaned is true. It weights the producers by
// their mean rates.
func NewKeys(spec *scenario.Spec, topic int) *Keys {
	inflows := spec.PossibleInflows(topic)
	bounds := []float64{0}
	weights := make([]float64, len(inflows))
	total := 0.0
	for i, in := range inflows {
		const idleRate = 1e-9 // Producers without a known rate count equally.
		weights[i] = float64(in.RecordFraction*in.Producer.Rate.MeanRate(0, spec.Duration)) + idleRate
		total += weights[i]
		count := float64(in.Producer.Keys.Count)
		for rank := 1.0; in.Producer.Keys.Skew > 0 && rank < count; rank = math.Ceil(rank * classGrowth) {
			bounds = append(bounds, rank)
		}
		bounds = append(bounds, count)
	}
	slices.Sort(bounds)
	bounds = slices.Compact(bounds)
	k := &Keys{Count: bounds[len(bounds)-1], IsUniform: len(bounds) == 2, classes: make([]keyClass, len(bounds)-1)}
	for i, in := range inflows {
		k.RecordBytes += float64(weights[i] / total * max(1, math.Floor(in.MeanRecordBytes)))
		k.addProducer(bounds, in.Producer.Keys, weights[i]/total)
	}
	return k
}

// addProducer adds the key frequencies of a producer that writes the given share of the records.
// Class i holds the ranks above bounds[i], up to bounds[i+1].
func (k *Keys) addProducer(bounds []float64, keys scenario.KeyDistribution, share float64) {
	weights := make([]float64, slices.Index(bounds, float64(keys.Count)))
	sum := 0.0
	for i := range weights {
		first, last := bounds[i]+1, bounds[i+1]
		k.classes[i].count = last - first + 1
		// Simpson's rule gives the mean weight of the ranks.
		weights[i] = (math.Pow(first, -keys.Skew) + float64(4*math.Pow((first+last)/2, -keys.Skew)) +
			math.Pow(last, -keys.Skew)) / 6
		sum += float64(weights[i] * k.classes[i].count)
	}
	for i, w := range weights {
		k.classes[i].probability += share * w / sum
	}
}

// Distinct returns the expected number of distinct keys among n records. With Poisson arrivals, a key
// of probability p is missing from them with probability exp(−np).
func (k *Keys) Distinct(n float64) (keys float64) {
	const certain = 20 // exp(−20) is negligible.
	for _, c := range k.classes {
		if mean := n * c.probability; mean > certain {
			keys += c.count
		} else if mean > 0 {
			keys -= float64(c.count * math.Expm1(-mean))
		}
	}
	return keys
}

// recordsUntil is the inverse of Distinct. It is infinite if the topic has too few keys.
func (k *Keys) recordsUntil(keys float64) float64 {
	if keys >= k.Count {
		return math.Inf(1)
	}
	const maxLogRecords, steps = 60, 30
	return math.Exp(bisect(0, maxLogRecords, steps, func(x float64) bool { return k.Distinct(math.Exp(x)) >= keys }))
}

// bisect returns a value just above the point between low and high at which isReached becomes true.
func bisect(low, high float64, steps int, isReached func(float64) bool) float64 {
	for range steps {
		if middle := (low + high) / 2; isReached(middle) {
			high = middle
		} else {
			low = middle
		}
	}
	return high
}
