package years

import (
	"math"
	"strings"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios/scenario/metricname"
)

// SetExpectedValues replaces the mean of each metric in set with its expected value, the sum of
// frequency times impact over all kinds of incident. This is more accurate than the mean of a few
// runs, most of which contain no rare incident.
func (s *Study) SetExpectedValues(set *result.Set) {
	for i := range set.Metrics {
		m := &set.Metrics[i]
		base, labels := result.SplitMetricName(m.Name)
		switch base {
		case metricname.DurabilityAcked, metricname.DurabilityAckedNines:
			s.setDurabilityMetric(m, s.metrics.measureOfColumn(s.metrics.indexOf(metricname.RecordsLostAcked+labels)),
				s.metrics.faultFreeValueOf(metricname.RecordsAcked+labels))
		case metricname.DurabilityEndToEnd, metricname.DurabilityEndToEndNines:
			s.setDurabilityMetric(m, s.metrics.totalLostRecordsMeasure(labels),
				s.metrics.faultFreeValueOf(metricname.RecordsGenerated+labels))
		case metricname.LossProbability:
			e := s.frequencyOfImpact(s.metrics.measureOfColumn(s.metrics.indexOf(metricname.RecordsLostAcked + labels)))
			m.Mean = -math.Expm1(-e.mean)
			m.CI95 = result.Interval{Low: -math.Expm1(-e.low), High: -math.Expm1(-e.high)}
		case metricname.RecordsDelivered:
			lost := s.expectedPerRun(s.metrics.totalLostRecordsMeasure(labels))
			total := s.metrics.faultFreeValueOf(metricname.RecordsGenerated + labels)
			m.Mean = max(0, total-lost.mean)
			m.CI95 = result.Interval{Low: max(0, total-lost.high), High: max(0, total-lost.low)}
		default:
			s.setExpectedMetricValue(m)
		}
	}
}

// setExpectedMetricValue sets the expected value of a metric that is summed over incidents.
func (s *Study) setExpectedMetricValue(m *result.Metric) {
	at := s.metrics.indexOf(m.Name)
	if at < 0 {
		return
	}
	e := s.expectedPerRun(s.metrics.measureOfColumn(at))
	switch s.metrics.columns[at].aggregation {
	case aggregateSum:
		m.Mean = max(0, e.mean)
		m.CI95 = result.Interval{Low: max(0, e.low), High: max(0, e.high)}
	case aggregateRatioDeficit:
		total := s.metrics.ratioDenominators[at]
		m.Mean = 1 - e.mean/total
		m.CI95 = result.Interval{Low: max(0, 1-e.high/total), High: min(1, 1-e.low/total)}
	case aggregateMax, aggregateNone, aggregateFaultFree, aggregateDerived:
	}
}

// totalLostRecordsMeasure returns an impactMeasure that adds up all lost-record metrics with the
// given labels.
func (t *metricTable) totalLostRecordsMeasure(labels string) impactMeasure {
	var columns []int
	for _, name := range result.LostRecordMetricNames {
		columns = append(columns, t.indexOf(name+labels))
	}
	return impactMeasure{
		includesAckedLoss: true, countsLostRecords: true, metricLabels: labels, valueOf: func(c metricValues) float64 {
			sum := 0.0
			for _, i := range columns {
				sum += c[i]
			}
			return sum
		},
	}
}

// setDurabilityMetric sets m to the fraction of records that are not lost, or to the number of
// nines in that fraction. The lower confidence limit of the nines assumes that at least one record
// is lost.
func (s *Study) setDurabilityMetric(m *result.Metric, q impactMeasure, total float64) {
	e := s.expectedPerRun(q)
	lost := e.mean / total
	if !strings.HasSuffix(m.Name, ".nines") && !strings.Contains(m.Name, ".nines{") {
		m.Mean = 1 - lost
		m.CI95 = result.Interval{Low: 1 - min(1, e.high/total), High: 1 - max(0, e.low)/total}
		return
	}
	m.Bound = e.mean <= 0
	n := s.estimateNines(q, total)
	m.Mean = n.Mean
	m.CI95 = n.CI95
	if m.Bound {
		m.Mean = m.CI95.Low
	}
}

// ninesOfDurability converts a fraction of lost records to nines of durability, −log10(share). It
// returns NaN if share is not positive.
func ninesOfDurability(share float64) float64 {
	if share <= 0 {
		return math.NaN()
	}
	return max(0, -math.Log10(share))
}
