package years

import (
	"math"
	"strings"

	"github.com/kafkasim/kafkasim/models/result"
)

// SetExpectedValues replaces the means of the metrics in set with their expected values. The sum
// over incident classes is more accurate than a few drawn runs, most of which contain no rare
// incident.
func (s *Study) SetExpectedValues(set *result.Set) {
	for i := range set.Metrics {
		m := &set.Metrics[i]
		base, labels := result.SplitName(m.Name)
		switch base {
		case "durability.acked", "durability.acked.nines":
			s.setDurability(m, s.table.columnQuantity(s.table.indexOf(metricLostAcked+labels)), s.table.baselineOf("records.acked"+labels))
		case "durability.end_to_end", "durability.end_to_end.nines":
			s.setDurability(m, s.table.totalLostQuantity(labels), s.table.baselineOf(metricGenerated+labels))
		case "loss.probability":
			e := s.frequencyOfImpact(s.table.columnQuantity(s.table.indexOf(metricLostAcked + labels)))
			m.Mean, m.CI95 = -math.Expm1(-e.mean), result.Interval{Low: -math.Expm1(-e.low), High: -math.Expm1(-e.high)}
		case metricDelivered:
			lost := s.expectedPerRun(s.table.totalLostQuantity(labels))
			total := s.table.baselineOf(metricGenerated + labels)
			m.Mean, m.CI95 = total-lost.mean, result.Interval{Low: total - lost.high, High: total - lost.low}
		default:
			s.setExpectedColumn(m)
		}
	}
}

// setExpectedColumn sets the expected value of a metric that is summed over incidents.
func (s *Study) setExpectedColumn(m *result.Metric) {
	at := s.table.indexOf(m.Name)
	if at < 0 || m.Name == metricLossBound {
		return
	}
	e := s.expectedPerRun(s.table.columnQuantity(at))
	switch s.table.columns[at].aggregation {
	case aggregateSum:
		m.Mean, m.CI95 = max(0, e.mean), result.Interval{Low: max(0, e.low), High: max(0, e.high)}
	case aggregateShortfall:
		total := s.table.denominators[at]
		m.Mean, m.CI95 = 1-e.mean/total, result.Interval{Low: max(0, 1-e.high/total), High: min(1, 1-e.low/total)}
	case aggregateMax, aggregateNone, aggregateDerived:
	}
}

// totalLostQuantity returns the quantity that counts all lost records with the given labels.
func (t *metricTable) totalLostQuantity(labels string) quantity {
	var columns []int
	for _, name := range result.LostNames() {
		columns = append(columns, t.indexOf(name+labels))
	}
	return quantity{includesAckedLoss: true, countsLostRecords: true, labels: labels, value: func(c metricValues) float64 {
		sum := 0.0
		for _, i := range columns {
			sum += c[i]
		}
		return sum
	}}
}

// setDurability sets m to the fraction of records that are not lost, or to its number of nines. The
// upper bound on the loss that is used for the nines is at least one record.
func (s *Study) setDurability(m *result.Metric, q quantity, total float64) {
	e := s.expectedPerRun(q)
	lost := e.mean / total
	if !strings.HasSuffix(m.Name, ".nines") && !strings.Contains(m.Name, ".nines{") {
		m.Mean, m.CI95 = 1-lost, result.Interval{Low: 1 - min(1, e.high/total), High: 1 - max(0, e.low)/total}
		return
	}
	m.Bound = e.mean <= 0
	n := s.estimateNines(q, total)
	if m.Mean, m.CI95 = n.Mean, n.CI95; m.Bound {
		m.Mean = m.CI95.Low
	}
}

// nines returns −log10(share), or NaN if share is not positive.
func nines(share float64) float64 {
	if share <= 0 {
		return math.NaN()
	}
	return max(0, -math.Log10(share))
}
