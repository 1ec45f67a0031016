package years

import (
	"math"
	"slices"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios/scenario/metricname"
	"github.com/kafkasim/kafkasim/sim/stats"
	"github.com/kafkasim/kafkasim/sim/stats/stratified"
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

// lossMeasures returns the lost acknowledged records and all lost records.
func (t *metricTable) lossMeasures() [2]impactMeasure {
	return [2]impactMeasure{t.measureOfColumn(t.indexOf(metricname.RecordsLostAcked)), t.totalLostRecordsMeasure("")}
}

// measureOf returns the measure from which a metric follows, and whether there is one.
func (t *metricTable) measureOf(metric string) (impactMeasure, bool) {
	switch base, labels := result.SplitMetricName(metric); base {
	case metricname.DurabilityAcked, metricname.DurabilityAckedNines, metricname.LossProbability:
		metric = metricname.RecordsLostAcked + labels
	case metricname.DurabilityEndToEnd, metricname.DurabilityEndToEndNines, metricname.RecordsDelivered:
		return t.totalLostRecordsMeasure(labels), t.indexOf(metricname.RecordsLostAcked+labels) >= 0
	}
	i := t.indexOf(metric)
	if i < 0 || t.columns[i].aggregation == aggregateNone || t.columns[i].aggregation == aggregateFaultFree {
		return impactMeasure{}, false
	}
	return t.measureOfColumn(i), true
}

// Harm implements that method of result.IncidentSample.
func (s *Study) Harm(metric string) (result.Harm, bool) {
	q, found := s.metrics.measureOf(metric)
	if !found {
		return result.Harm{}, false
	}
	return s.harmPerRun(q), true
}

// harmPerRun estimates the measure q, such as lost records, in one run. It is the value without faults plus, for each
// kind of incident, the frequency times the impact per incident.
func (s *Study) harmPerRun(q impactMeasure) result.Harm {
	harm := result.Harm{Unobserved: map[string]float64{}}
	harm.Mean = q.valueOf(s.metrics.faultFreeValues)
	for i := range s.incidentClasses {
		k := &s.incidentClasses[i]
		e, bound := s.estimateImpact(k, q)
		e.SystematicError = e.Mean * k.frequencyRelativeError / normalQuantile
		harm.Estimate = harm.Plus(k.expectedCountPerRun, e)
		if bound > 0 {
			harm.Unobserved[k.name] = math.Hypot(harm.Unobserved[k.name], k.expectedCountPerRun*bound)
		}
	}
	return harm
}

// expectedPerRun returns harmPerRun with its confidence interval.
func (s *Study) expectedPerRun(q impactMeasure) meanWithConfidenceInterval {
	harm := s.harmPerRun(q)
	return intervalOf(harm.Estimate, harm.BoundBeyond(result.Harm{}))
}

// intervalOf returns the confidence interval of an estimate whose upper end also allows for an unobserved loss.
//
// Impacts are skewed, so a sample that misses the large ones has both a low mean and a low variance. The upper end is
// therefore about as far from the mean as the lower end on a logarithmic scale.
func intervalOf(e stratified.Estimate, unobserved float64) meanWithConfidenceInterval {
	below := e.Margin(tailProbability)
	above := below
	if e.Mean > 0 {
		above /= max(0.5, 1-below/e.Mean)
	}
	return meanWithConfidenceInterval{e.Mean, e.Mean - below, e.Mean + math.Hypot(above, unobserved)}
}

// frequencyOfImpact returns the expected number of incidents per run for which the measure q, such
// as lost records, is positive.
func (s *Study) frequencyOfImpact(q impactMeasure) meanWithConfidenceInterval {
	scope := s.layout.scopeByLabels[q.metricLabels]
	return sumOverIncidentClasses(s.incidentClasses, func(k *incidentClass) meanWithConfidenceInterval {
		share := min(1, k.meanOf(func(x *incident) float64 { return x.chanceOfLoss(q.valueOf(x.metricImpacts)) }))
		switch {
		case share == 0 && ((scope.isSafeFrom(k) && q.isOnlyAckedLoss) || !q.includesAckedLoss):
			return meanWithConfidenceInterval{}
		case len(k.simulatedIncidents) == 0:
			return meanWithConfidenceInterval{0, 0, 1}
		case k.alwaysLosesAckedRecords:
			return meanWithConfidenceInterval{1, 1, 1}
		}
		n := k.trialCount()
		i := stats.ClopperPearsonInterval(int(math.Round(share*float64(n))), n, confidenceLevel)
		return meanWithConfidenceInterval{share, i.Low, i.High}
	})
}

const (
	confidenceLevel = 0.95
	tailProbability = (1 - confidenceLevel) / 2
	normalQuantile  = 1.96 // of 1 - tailProbability
)

// sumOverIncidentClasses returns the sum of frequency times impact over all kinds of
// incident. The confidence interval is built from the intervals of the terms, because each may be
// one-sided (the method of variance estimates recovery; Zou and Donner, Construction of confidence
// limits about effect measures, Statistics in Medicine 27, 2008).
func sumOverIncidentClasses(
	classes []incidentClass,
	impactOf func(*incidentClass) meanWithConfidenceInterval,
) meanWithConfidenceInterval {
	total := 0.0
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

func square(x float64) float64 { return float64(x * x) }

// impactPerIncident returns the mean value of the measure q for one incident of kind k, with its confidence interval.
func (s *Study) impactPerIncident(k *incidentClass, q impactMeasure) meanWithConfidenceInterval {
	return intervalOf(s.estimateImpact(k, q))
}

// estimateImpact estimates the mean value of the measure q for one incident of kind k. If the class can lose records
// but has lost none, it returns an upper bound instead.
func (s *Study) estimateImpact(k *incidentClass, q impactMeasure) (e stratified.Estimate, bound float64) {
	scope := s.layout.scopeByLabels[q.metricLabels]
	hasImpact := func(x incident) bool { return q.valueOf(x.metricImpacts) != 0 }
	switch {
	case k.cannotLoseAckedRecords && q.isOnlyAckedLoss, len(k.simulatedIncidents) == 0 && !q.countsLostRecords:
		// The loss is ruled out, or an unsimulated incident has no bound for this metric.
	case len(k.simulatedIncidents) == 0:
		acked, rejected := scope.meanLossBound(k)
		bound = acked
		if !q.isOnlyAckedLoss {
			bound += rejected
		}
	case slices.ContainsFunc(k.simulatedIncidents, hasImpact):
		for i, h := range k.strata {
			e = e.Plus(h.share(), k.meanOfStratum(i, q))
		}
	case q.includesAckedLoss && !scope.isSafeFrom(k):
		chance := stats.ZeroEventUpperBound(k.trialCount(), confidenceLevel)
		bound = chance * s.maxLostAckedRecordsPerIncident(k, q.metricLabels)
	}
	return e, bound
}

// meanOfStratum estimates the measure q for one incident of a stratum. It treats the incidents as independent, which
// overstates the error that comes from their durations and times of day.
func (k *incidentClass) meanOfStratum(stratum int, q impactMeasure) stratified.Estimate {
	var sample []stratified.Observation
	for i := range k.simulatedIncidents {
		if x := &k.simulatedIncidents[i]; x.stratum == stratum {
			sample = append(sample, stratified.Observation{Value: q.valueOf(x.metricImpacts), Draw: x.draw()})
		}
	}
	if len(sample) == 0 {
		return stratified.Estimate{}
	}
	return stratified.MeanOf(sample)
}

// maxLostAckedRecordsPerIncident returns an upper bound on the acknowledged records that one incident of kind k can
// lose, averaged over the simulated incidents. It counts the records at risk in partitions that
// lost all replicas. For each partition that lost its leader, it adds
// maxSecondsLostPerLeaderFailure seconds of traffic.
func (s *Study) maxLostAckedRecordsPerIncident(k *incidentClass, labels string) float64 {
	at := s.metrics.indexOf(metricname.LossBoundAcked + labels)
	scope := s.layout.scopeByLabels[labels]
	lossSeconds := s.maxSecondsLostPerLeaderFailure()
	return k.meanOf(func(x *incident) float64 {
		limit := s.metrics.faultFreeValueOf(metricname.RecordsGenerated + labels)
		if at >= 0 {
			limit = x.metricImpacts[at]
		}
		atRisk := min(limit, scope.recordsAtRisk(x.exposure, lossSeconds))
		return max(1, atRisk+scope.recordsSparedByChance(k, x.exposure))
	})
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

func sumValues(values []float64) float64 {
	sum := 0.0
	for _, v := range values {
		sum += v
	}
	return sum
}
