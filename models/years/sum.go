package years

import (
	"math"
	"slices"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/sim/stats"
)

// An estimate is an expected value with its 95 % confidence interval.
type estimate struct{ mean, low, high float64 }

// A quantity is a measure of impact, computed from the metric values of an incident.
type quantity struct {
	value             func(metricValues) float64
	includesAckedLoss bool // includes acknowledged records, so zero observed loss still gets an upper bound
	isOnlyAckedLoss   bool // counts only lost acknowledged records
	countsLostRecords bool // counts lost records of any kind
	labels            string
}

// columnQuantity returns the quantity that reads column i.
func (t *metricTable) columnQuantity(i int) quantity {
	base, labels := result.SplitName(t.columns[i].name)
	return quantity{
		value: func(c metricValues) float64 { return c[i] }, includesAckedLoss: base == metricLostAcked, isOnlyAckedLoss: base == metricLostAcked,
		countsLostRecords: slices.Contains(result.LostNames(), base), labels: labels,
	}
}

// expectedPerRun returns the expected value of q in a run: the baseline plus, for each class, its
// frequency times its impact per incident.
func (s *Study) expectedPerRun(q quantity) estimate {
	return sumOverClasses(q.value(s.table.baseline), s.classes, func(k *incidentClass) estimate { return s.impactPerIncident(k, q) })
}

// frequencyOfImpact returns the expected number of incidents per run that have a positive impact on
// q.
func (s *Study) frequencyOfImpact(q quantity) estimate {
	return sumOverClasses(0, s.classes, func(k *incidentClass) estimate {
		hits := 0
		for _, x := range k.samples {
			if q.value(x.impact) > 0 {
				hits++
			}
		}
		switch {
		case hits == 0 && (k.cannotLoseAcked && q.isOnlyAckedLoss || !q.includesAckedLoss):
			return estimate{}
		case len(k.samples) == 0:
			return estimate{0, 0, 1}
		case k.alwaysLosesAcked:
			return estimate{1, 1, 1}
		}
		share, n := float64(hits)/float64(len(k.samples)), s.independentSamples(k)
		i := stats.ClopperPearsonInterval(int(math.Round(share*float64(n))), n, confidence)
		return estimate{share, i.Low, i.High}
	})
}

const confidence = 0.95

// sumOverClasses adds frequency times impact, over all classes, to baseline. The interval is built
// from the intervals of the terms, because each may be one-sided (the method of variance estimates
// recovery; Zou and Donner, Construction of confidence limits about effect measures, Statistics in
// Medicine 27, 2008).
func sumOverClasses(baseline float64, classes []incidentClass, impactOf func(*incidentClass) estimate) estimate {
	total, below, above := baseline, 0.0, 0.0
	for i := range classes {
		k := &classes[i]
		if k.frequency == 0 {
			continue
		}
		e := impactOf(k)
		value, frequencyError := k.frequency*e.mean, k.frequency*e.mean*k.frequencyError
		total += value
		below += square(value-k.frequency*e.low) + square(frequencyError)
		above += square(k.frequency*e.high-value) + square(frequencyError)
	}
	return estimate{total, total - math.Sqrt(below), total + math.Sqrt(above)}
}

func square(x float64) float64 { return x * x }

// impactPerIncident estimates the mean impact on q of one incident of a class.
func (s *Study) impactPerIncident(k *incidentClass, q quantity) estimate {
	switch {
	case k.cannotLoseAcked && q.isOnlyAckedLoss, len(k.samples) == 0 && !q.countsLostRecords: // a class too rare to simulate affects only loss counts
		return estimate{}
	case len(k.samples) == 0:
		return estimate{0, 0, k.maxLoss}
	}
	values := make([]float64, len(k.samples))
	for i, x := range k.samples {
		values[i] = q.value(x.impact)
	}
	if slices.Min(values) == 0 && slices.Max(values) == 0 {
		if k.cannotLoseAcked || !q.includesAckedLoss {
			return estimate{}
		}
		return estimate{0, 0, stats.ZeroEventUpperBound(s.independentSamples(k), confidence) * s.maxAckedLoss(k, q.labels)}
	}
	stride := 1
	if len(k.faultIndexes) > 0 {
		stride = downtimeStrata
	}
	return estimateMean(values, s.independentSamples(k), stride)
}

// estimateMean returns the mean of values, with a confidence interval. Values whose indexes are
// congruent modulo independent share one simulated incident, so only the means of those groups vary
// randomly. Groups that are stride apart have the same downtime and consecutive times of day.
// Differences between downtimes are not sampling error, so the variance is estimated from those
// neighbouring groups (successive differences; Wolter, Introduction to Variance Estimation, 2007,
// 8.2).
func estimateMean(values []float64, independent, stride int) estimate {
	mean := sumValues(values) / float64(len(values))
	groups := make([]float64, min(independent, len(values)))
	for i := range groups {
		n := 0.0
		for at := i; at < len(values); at += len(groups) {
			groups[i], n = groups[i]+values[at], n+1
		}
		groups[i] /= n
	}
	pairs := len(groups) - stride
	if pairs < 1 {
		return estimate{mean, math.Inf(-1), math.Inf(1)}
	}
	squares := 0.0
	for i := range pairs {
		squares += square(groups[i+stride] - groups[i])
	}
	halfWidth := stats.StudentTCriticalValue(pairs, (1-confidence)/2) * math.Sqrt(squares/2/float64(pairs)/float64(len(groups)))
	e := estimate{mean, mean - halfWidth, mean + halfWidth}
	if slices.Min(values) >= 0 {
		e.low = max(0, e.low)
	}
	return e
}

// maxAckedLoss returns the mean upper bound on the acknowledged records that an incident of a class
// can lose. It is based on the exposure of the samples, assuming that each lost leader loses
// maxLeaderLossSeconds of its traffic.
func (s *Study) maxAckedLoss(k *incidentClass, labels string) float64 {
	at, sum, lossSeconds := s.table.indexOf(metricLossBound+labels), 0.0, s.maxLeaderLossSeconds()
	for i := range k.samples {
		x := &k.samples[i]
		limit := s.table.baselineOf(metricGenerated + labels)
		if at >= 0 {
			limit = x.impact[at]
		}
		sum += max(1, min(limit, x.recordsOnLostSets+x.leaderRate*lossSeconds))
	}
	return sum / float64(len(k.samples))
}

// maxLeaderLossSeconds returns the most traffic, in seconds, that partitions lost with their leader
// in any single-failure sample.
func (s *Study) maxLeaderLossSeconds() float64 {
	at, longest := s.table.indexOf(metricLostAcked), 0.0
	for i := range s.singleClassCount {
		for _, x := range s.classes[i].samples {
			if x.leaderRate > 0 && x.recordsOnLostSets == 0 {
				longest = max(longest, x.impact[at]/x.leaderRate)
			}
		}
	}
	return longest
}

// independentSamples returns an upper bound on the number of distinct batch-model simulations
// behind the samples of a class.
func (s *Study) independentSamples(k *incidentClass) int {
	if slices.ContainsFunc(k.samples, func(x incident) bool { return len(x.faults) > 1 || x.usesFineSampler }) {
		return len(k.samples)
	}
	return min(len(k.samples), s.Sampler.SampleCount())
}

func sumValues(values []float64) float64 {
	sum := 0.0
	for _, v := range values {
		sum += v
	}
	return sum
}
