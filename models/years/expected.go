package years

import (
	"math"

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
		if d := result.DurabilityOf(base); d != nil {
			s.setDurabilityMetric(m, d)
			continue
		}

		switch base {
		case metricname.LossProbability:
			e := s.frequencyOfImpact(s.metrics.lossOf(result.AckedDurability, labels))
			m.Mean = -math.Expm1(-e.mean)
			m.CI95 = result.Interval{Low: -math.Expm1(-e.low), High: -math.Expm1(-e.high)}
		case metricname.RecordsDelivered:
			lost := s.expectedPerRun(s.metrics.lossOf(result.EndToEndDurability, labels))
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

// setDurabilityMetric sets m to the fraction of records that are not lost, or to the number of nines in that fraction.
func (s *Study) setDurabilityMetric(m *result.Metric, d *result.Durability) {
	name, labels := result.SplitMetricName(m.Name)
	if name == d.Nines {
		m.SetNines(s.estimateNines(d, labels))
		return
	}

	e := s.expectedPerRun(s.metrics.lossOf(d, labels))
	total := s.metrics.faultFreeValueOf(d.Total + labels)
	m.Mean = 1 - min(1, e.mean/total)
	m.CI95 = result.Interval{Low: 1 - min(1, e.high/total), High: 1 - min(1, max(0, e.low)/total)}
}

// minLostShare is about the smallest share whose complement a float64 can tell from 1. A smaller loss, or none, has only
// a lower bound on its nines.
const minLostShare = 1e-15

func (s *Study) estimateNines(d *result.Durability, labels string) result.NinesEstimate {
	e := s.expectedPerRun(s.metrics.lossOf(d, labels))
	total := s.metrics.faultFreeValueOf(d.Total + labels)
	return result.NinesEstimate{
		Mean: ninesOfDurability(e.mean / total),
		CI95: result.Interval{
			Low:  ninesOfDurability(max(e.high/total, minLostShare)),
			High: ninesOfDurability(e.low / total),
		},
	}
}

// ninesOfDurability converts a fraction of lost records to nines of durability, −log10(share). It
// returns NaN below minLostShare.
func ninesOfDurability(share float64) float64 {
	if share < minLostShare {
		return math.NaN()
	}
	return max(0, -math.Log10(share))
}
