package years

import (
	"math"
	"slices"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios/scenario/metricname"
	"github.com/kafkasim/kafkasim/sim/stats"
)

// A meanWithConfidenceInterval is an expected value with its 95 % confidence interval.
type meanWithConfidenceInterval struct{ mean, low, high float64 }

// An impactMeasure computes one number, such as the count of lost records, from the metric values
// of an incident.
type impactMeasure struct {
	valueOf func(metricValues) float64
	// whether the number includes lost acknowledged records; if so, zero loss still gets an upper bound
	includesAckedLoss bool
	isOnlyAckedLoss   bool // whether the number counts only lost acknowledged records
	countsLostRecords bool // whether the number counts lost records of any kind
	metricLabels      string
}

// measureOfColumn returns an impactMeasure whose value is the metric in column i.
func (t *metricTable) measureOfColumn(i int) impactMeasure {
	base, labels := result.SplitMetricName(t.columns[i].name)
	return impactMeasure{
		valueOf: func(c metricValues) float64 { return c[i] }, includesAckedLoss: base == metricname.RecordsLostAcked,
		isOnlyAckedLoss:   base == metricname.RecordsLostAcked,
		countsLostRecords: slices.Contains(result.LostRecordMetricNames, base), metricLabels: labels,
	}
}

// expectedPerRun returns the expected value of the measure q, such as lost records, in one run. It
// is the value without faults plus, for each kind of incident, the frequency times the impact per
// incident.
func (s *Study) expectedPerRun(q impactMeasure) meanWithConfidenceInterval {
	return sumOverIncidentClasses(q.valueOf(s.metrics.faultFreeValues), s.incidentClasses,
		func(k *incidentClass) meanWithConfidenceInterval { return s.impactPerIncident(k, q) })
}

// frequencyOfImpact returns the expected number of incidents per run for which the measure q, such
// as lost records, is positive.
func (s *Study) frequencyOfImpact(q impactMeasure) meanWithConfidenceInterval {
	scope := s.layout.scopeByLabels[q.metricLabels]
	return sumOverIncidentClasses(0, s.incidentClasses, func(k *incidentClass) meanWithConfidenceInterval {
		hits := 0
		for _, x := range k.simulatedIncidents {
			if q.valueOf(x.metricImpacts) > 0 {
				hits++
			}
		}
		switch {
		case hits == 0 && ((scope.isSafeFrom(k) && q.isOnlyAckedLoss) || !q.includesAckedLoss):
			return meanWithConfidenceInterval{}
		case len(k.simulatedIncidents) == 0:
			return meanWithConfidenceInterval{0, 0, 1}
		case k.alwaysLosesAckedRecords:
			return meanWithConfidenceInterval{1, 1, 1}
		}
		share := float64(hits) / float64(len(k.simulatedIncidents))
		n := s.independentSampleCount(k)
		i := stats.ClopperPearsonInterval(int(math.Round(share*float64(n))), n, confidenceLevel)
		return meanWithConfidenceInterval{share, i.Low, i.High}
	})
}

const confidenceLevel = 0.95

// sumOverIncidentClasses returns baseline plus the sum of frequency times impact over all kinds of
// incident. The confidence interval is built from the intervals of the terms, because each may be
// one-sided (the method of variance estimates recovery; Zou and Donner, Construction of confidence
// limits about effect measures, Statistics in Medicine 27, 2008).
func sumOverIncidentClasses(
	baseline float64,
	classes []incidentClass,
	impactOf func(*incidentClass) meanWithConfidenceInterval,
) meanWithConfidenceInterval {
	total := baseline
	below := 0.0
	above := 0.0
	for i := range classes {
		k := &classes[i]
		if k.expectedCountPerRun == 0 {
			continue
		}
		e := impactOf(k)
		value := k.expectedCountPerRun * e.mean
		frequencyError := k.expectedCountPerRun * e.mean * k.frequencyRelativeError
		total += value
		below += square(value-k.expectedCountPerRun*e.low) + square(frequencyError)
		above += square(k.expectedCountPerRun*e.high-value) + square(frequencyError)
	}
	return meanWithConfidenceInterval{total, total - math.Sqrt(below), total + math.Sqrt(above)}
}

func square(x float64) float64 { return x * x }

// impactPerIncident estimates the mean value of the measure q for one incident of kind k.
func (s *Study) impactPerIncident(k *incidentClass, q impactMeasure) meanWithConfidenceInterval {
	scope := s.layout.scopeByLabels[q.metricLabels]
	switch {
	case k.cannotLoseAckedRecords && q.isOnlyAckedLoss, len(k.simulatedIncidents) == 0 && !q.countsLostRecords:
		// Return zero if the loss is ruled out, or if an unsimulated incident has no bound for this metric.
		return meanWithConfidenceInterval{}
	case len(k.simulatedIncidents) == 0:
		acked, rejected := scope.meanLossBound(k)
		if q.isOnlyAckedLoss {
			return meanWithConfidenceInterval{0, 0, acked}
		}
		return meanWithConfidenceInterval{0, 0, acked + rejected}
	}
	values := make([]float64, len(k.simulatedIncidents))
	for i, x := range k.simulatedIncidents {
		values[i] = q.valueOf(x.metricImpacts)
	}
	if slices.Min(values) == 0 && slices.Max(values) == 0 {
		if !q.includesAckedLoss || scope.isSafeFrom(k) {
			return meanWithConfidenceInterval{}
		}
		return meanWithConfidenceInterval{
			0,
			0,
			stats.ZeroEventUpperBound(s.independentSampleCount(k), confidenceLevel) *
				s.maxLostAckedRecordsPerIncident(k, q.metricLabels),
		}
	}
	stride := 1
	if len(k.faultIndexes) > 0 {
		stride = downtimeStratumCount
	}
	return estimateMean(values, s.independentSampleCount(k), stride)
}

// estimateMean returns the mean of values, with a confidence interval.
//
// The argument independent is the number of distinct simulations. Values whose indexes differ by a
// multiple of it come from the same simulation, so they are first averaged into one group.
//
// Groups that are stride apart have the same downtime and consecutive times of day. The variance is
// estimated only from such pairs of groups, because differences between downtimes are not sampling
// error (successive differences; Wolter, Introduction to Variance Estimation, 2007, 8.2).
func estimateMean(values []float64, independent, stride int) meanWithConfidenceInterval {
	mean := sumValues(values) / float64(len(values))
	groups := make([]float64, min(independent, len(values)))
	for i := range groups {
		n := 0.0
		for at := i; at < len(values); at += len(groups) {
			groups[i] += values[at]
			n++
		}
		groups[i] /= n
	}
	pairs := len(groups) - stride
	if pairs < 1 {
		return meanWithConfidenceInterval{mean, math.Inf(-1), math.Inf(1)}
	}
	squares := 0.0
	for i := range pairs {
		squares += square(groups[i+stride] - groups[i])
	}
	halfWidth := stats.StudentTCriticalValue(pairs, (1-confidenceLevel)/2) *
		math.Sqrt(squares/2/float64(pairs)/float64(len(groups)))
	e := meanWithConfidenceInterval{mean, mean - halfWidth, mean + halfWidth}
	if slices.Min(values) >= 0 {
		e.low = max(0, e.low)
	}
	return e
}

// maxLostAckedRecordsPerIncident returns an upper bound on the acknowledged records that one incident of kind k can
// lose, averaged over the simulated incidents. It counts the records at risk in partitions that
// lost all replicas. For each partition that lost its leader, it adds
// maxSecondsLostPerLeaderFailure seconds of traffic.
func (s *Study) maxLostAckedRecordsPerIncident(k *incidentClass, labels string) float64 {
	at := s.metrics.indexOf(metricname.LossBoundAcked + labels)
	scope := s.layout.scopeByLabels[labels]
	sum := 0.0
	lossSeconds := s.maxSecondsLostPerLeaderFailure()
	for i := range k.simulatedIncidents {
		x := &k.simulatedIncidents[i]
		limit := s.metrics.faultFreeValueOf(metricname.RecordsGenerated + labels)
		if at >= 0 {
			limit = x.metricImpacts[at]
		}
		atRisk := min(limit, scope.recordsAtRisk(x.exposure, lossSeconds))
		sum += max(1, atRisk+scope.recordsSparedByChance(k, x.exposure))
	}
	return sum / float64(len(k.simulatedIncidents))
}

// maxSecondsLostPerLeaderFailure returns the largest loss of acknowledged records that a leader
// failure caused in any simulated single failure. The loss is expressed in seconds of the affected
// partitions' traffic.
func (s *Study) maxSecondsLostPerLeaderFailure() float64 {
	at := s.metrics.indexOf(metricname.RecordsLostAcked)
	longest := 0.0
	for i := range s.singleFailureClassCount {
		for _, x := range s.incidentClasses[i].simulatedIncidents {
			if x.exposure.recordRateOfLostLeaders > 0 && x.exposure.recordsOnLostReplicaSets == 0 {
				longest = max(longest, x.metricImpacts[at]/x.exposure.recordRateOfLostLeaders)
			}
		}
	}
	return longest
}

// independentSampleCount returns an upper bound on how many distinct batch-model simulations were
// used for the incidents of kind k.
func (s *Study) independentSampleCount(k *incidentClass) int {
	if slices.ContainsFunc(k.simulatedIncidents, func(x incident) bool {
		return len(x.faults) > 1 || x.usesHighPrecisionSampler
	}) {
		return len(k.simulatedIncidents)
	}
	return min(len(k.simulatedIncidents), s.Sampler.SampleCount())
}

func sumValues(values []float64) float64 {
	sum := 0.0
	for _, v := range values {
		sum += v
	}
	return sum
}
