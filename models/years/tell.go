package years

import (
	"math"
	"strings"

	"github.com/kafkasim/kafkasim/models/result"
)

// Tell gives the metrics of a result of drawn runs their expected values, which the sum over incidents
// knows better than a few runs do: most of them have seen nothing rare.
func (s *Study) Tell(set *result.Set) {
	for i := range set.Metrics {
		m := &set.Metrics[i]
		base, labels := result.SplitName(m.Name)
		switch base {
		case "durability.acked", "durability.acked.nines":
			s.durability(m, s.table.column(s.table.at(lostAcked+labels)), s.table.quietOf("records.acked"+labels))
		case "durability.end_to_end", "durability.end_to_end.nines":
			s.durability(m, s.table.allLost(labels), s.table.quietOf(generated+labels))
		case "loss.probability":
			e := s.often(s.table.column(s.table.at(lostAcked + labels)))
			m.Mean, m.CI95 = -math.Expm1(-e.mean), result.Interval{Low: -math.Expm1(-e.low), High: -math.Expm1(-e.high)}
		case delivered:
			lost := s.expected(s.table.allLost(labels))
			all := s.table.quietOf(generated + labels)
			m.Mean, m.CI95 = all-lost.mean, result.Interval{Low: all - lost.high, High: all - lost.low}
		default:
			s.tellColumn(m)
		}
	}
}

// tellColumn is for what incidents add to.
func (s *Study) tellColumn(m *result.Metric) {
	at := s.table.at(m.Name)
	if at < 0 || m.Name == bound {
		return
	}
	e := s.expected(s.table.column(at))
	switch s.table.columns[at].rule {
	case adds:
		m.Mean, m.CI95 = max(0, e.mean), result.Interval{Low: max(0, e.low), High: max(0, e.high)}
	case missing:
		all := s.table.whole[at]
		m.Mean, m.CI95 = 1-e.mean/all, result.Interval{Low: max(0, 1-e.high/all), High: min(1, 1-e.low/all)}
	case worst, unknown, rest:
	}
}

// allLost is all records that were not delivered.
func (t *table) allLost(labels string) quantity {
	var columns []int
	for _, name := range result.LostNames() {
		columns = append(columns, t.at(name+labels))
	}
	return quantity{acked: true, lost: true, labels: labels, of: func(c counts) float64 {
		sum := 0.0
		for _, i := range columns {
			sum += c[i]
		}
		return sum
	}}
}

// durability is the share that is kept, or its nines. Nobody can lose less than a record.
func (s *Study) durability(m *result.Metric, q quantity, all float64) {
	e := s.expected(q)
	lost := e.mean / all
	if !strings.HasSuffix(m.Name, ".nines") && !strings.Contains(m.Name, ".nines{") {
		m.Mean, m.CI95 = 1-lost, result.Interval{Low: 1 - min(1, e.high/all), High: 1 - max(0, e.low)/all}
		return
	}
	m.Bound = e.mean <= 0
	n := s.nines(q, all)
	if m.Mean, m.CI95 = n.Mean, n.CI95; m.Bound {
		m.Mean = m.CI95.Low
	}
}

// nines are −log10 of a share; NaN where there is nothing of it.
func nines(share float64) float64 {
	if share <= 0 {
		return math.NaN()
	}
	return max(0, -math.Log10(share))
}
