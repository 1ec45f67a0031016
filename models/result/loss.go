package result

import (
	"math"

	"github.com/kafkasim/kafkasim/sim/stats"
)

// Records are lost in bursts, one per incident, so the independent statistical unit is the
// replication rather than the record (docs/contract.md). Three rules follow:
//   - If any replication lost a record, durability is a ratio of totals over replications. Its
//     nines are computed from that ratio and from the ends of its confidence interval.
//   - If none of n replications lost a record, P(loss) ≤ 1 − 0.05^(1/n) at 95 % confidence, and a
//     single loss is at most the loss bound. The mean loss per replication is at most the product
//     of the two, so nines ≥ −log10(product / acked).
//   - The loss bound is loss.bound.acked if that was observed, and otherwise the number of
//     acknowledged records. It is at least 1, because less than one record cannot be lost. For
//     unacknowledged losses, the only known bound is the number of all records.

// A lossScope identifies a population of records from which durability metrics are derived: either
// the records of the whole run or those with one set of labels.
type lossScope struct {
	labels       string
	ackedOnly    bool  // true for acknowledged records; false for all generated records
	totalColumn  int   // index of the column that counts the records in scope
	lostColumns  []int // indices of the columns whose sum is the number of lost records
	boundColumn  int   // index of the column with the maximum possible loss; −1 if there is none
	firstDerived int   // index into Builder.sortedIndex of the first derived metric
}

// findLossScopes returns the loss scopes for which all required columns exist. index maps metric
// names to positions in columns.
func findLossScopes(columns []metricColumn, index map[string]int) []lossScope {
	var scopes []lossScope
	lostNames := LostNames()
	for i := range columns {
		base, labels := SplitName(columns[i].name)
		s := lossScope{labels: labels, ackedOnly: base == recordsAcked, totalColumn: i, boundColumn: -1}
		var lost []string
		switch base {
		case recordsAcked:
			lost = []string{recordsLostAcked}
			// The loss bound of the whole run also applies to a labelled subset that has no bound
			// of its own.
			for _, name := range []string{lossBoundAcked, lossBoundAcked + labels} {
				if col, found := index[name]; found {
					s.boundColumn = col
				}
			}
		case recordsGenerated:
			lost = lostNames
		default:
			continue
		}
		for _, name := range lost {
			if col, found := index[name+labels]; found {
				s.lostColumns = append(s.lostColumns, col)
			}
		}
		if len(s.lostColumns) == len(lost) {
			scopes = append(scopes, s)
		}
	}
	return scopes
}

// derivedNames returns the names of the metrics derived from the scope, in the order in which
// derivedMetrics returns them.
func (s *lossScope) derivedNames() []string {
	if !s.ackedOnly {
		return []string{durabilityEndToEnd + s.labels, durabilityEndToEnd + ninesSuffix + s.labels}
	}
	return []string{durabilityAcked + s.labels, durabilityAcked + ninesSuffix + s.labels, lossProbability + s.labels}
}

// derivedMetrics computes the durability metrics of the scope. If the scope covers acknowledged
// records and no replication lost any, zeroLossCI is the confidence interval of the mean loss that
// this number of replications supports. Student's t interval would have zero width in that case.
func (s *lossScope) derivedMetrics(columns []metricColumn, sz *summarizer) (derived []Metric, zeroLossCI Interval) {
	l := lossSamples{lost: make([]float64, len(columns[s.totalColumn].values)), total: columns[s.totalColumn].values}
	for _, col := range s.lostColumns {
		for i, v := range columns[col].values {
			l.lost[i] += v
		}
	}
	if s.boundColumn >= 0 {
		l.bound = columns[s.boundColumn].values
	}
	names, e := s.derivedNames(), l.estimate(&sz.student)
	derived = l.durabilityMetrics(names, e, sz)
	if !s.ackedOnly {
		return derived, UnknownInterval()
	}
	derived = append(derived, l.probabilityMetric(names[2], sz))
	if !e.noLoss {
		return derived, UnknownInterval()
	}
	return derived, Interval{0, l.meanLossUpperBound()}
}

// isDerived reports whether a metric is computed by this package from other metrics rather than
// observed.
func isDerived(base string) bool {
	switch base {
	case durabilityAcked, durabilityAcked + ninesSuffix, durabilityEndToEnd, durabilityEndToEnd + ninesSuffix, lossProbability:
		return true
	}
	return false
}

// lossSamples holds, for each replication, the number of lost records and the total number of
// records.
type lossSamples struct {
	lost, total []float64
	bound       []float64 // maximum possible loss in each replication; nil if unknown
}

// A lossEstimate is the share of records that were lost, pooled over all replications.
type lossEstimate struct {
	shareCI   Interval // confidence interval of the lost share, within [0, 1]
	meanShare float64  // NaN if there were no records
	noLoss    bool     // no replication lost a record, so shareCI comes from the loss bound
}

func (l *lossSamples) estimate(student *stats.IntervalCalculator) lossEstimate {
	mean, share := ratioOfTotals(l.lost, l.total, student)
	if mean == 0 {
		_, atRisk := l.meanAtRisk()
		return lossEstimate{meanShare: 0, shareCI: Interval{0, l.meanLossUpperBound() / atRisk}, noLoss: true}
	}
	return lossEstimate{meanShare: mean, shareCI: share.clamp(1)}
}

// meanAtRisk returns the number of replications that had any records to lose, and their mean number
// of records.
func (l *lossSamples) meanAtRisk() (n int, atRisk float64) {
	for _, w := range l.total {
		if w > 0 {
			n++
			atRisk += w
		}
	}
	return n, atRisk / float64(n)
}

// meanLossUpperBound returns the 95 % upper confidence bound on the mean loss per replication,
// given that no replication lost a record.
func (l *lossSamples) meanLossUpperBound() float64 {
	n, atRisk := l.meanAtRisk()
	bound := atRisk
	if observed := DropNaN(l.bound); len(observed) > 0 {
		bound = min(max(meanOf(observed), 1), atRisk)
	}
	return stats.ZeroEventUpperBound(n, confidenceLevel) * bound
}

// durabilityMetrics returns the share of records that were not lost, named names[0], and its number
// of nines, named names[1].
func (l *lossSamples) durabilityMetrics(names []string, e lossEstimate, sz *summarizer) []Metric {
	kept := Metric{Name: names[0], Unit: "ratio", Kind: Ratio, Mean: 1 - e.meanShare, CI95: Interval{1 - e.shareCI.High, 1 - e.shareCI.Low}}
	nines := Metric{Name: names[1], Unit: "nines", Kind: Gauge, Mean: ninesOf(e.meanShare), CI95: Interval{ninesOf(e.shareCI.High), ninesOf(e.shareCI.Low)}}
	if e.noLoss {
		nines.Mean, nines.Bound = nines.CI95.Low, true
	}
	keptValues, ninesValues := make([]float64, len(l.lost)), make([]float64, len(l.lost))
	ranked := make([]float64, len(l.lost))
	for i := range l.lost {
		share := l.lost[i] / l.total[i] // NaN (0/0) if there were no records
		keptValues[i], ninesValues[i] = 1-share, ninesOf(share)
		ranked[i] = ninesValues[i]
		if share == 0 {
			ranked[i] = math.Inf(1) // a run without loss ranks above any finite number of nines
		}
	}
	k := sz.summarize(keptValues)
	kept.Samples, kept.Quantiles = k.samples, k.quantiles
	nines.Samples, nines.Quantiles = sz.summarize(ninesValues).samples, sz.summarize(ranked).quantiles
	return []Metric{kept, nines}
}

// ninesOf returns −log10 of the lost share. If nothing was lost it returns NaN, because nines are
// never reported as infinite.
func ninesOf(share float64) float64 {
	if !(share > 0) {
		return math.NaN()
	}
	return max(-math.Log10(share), 0)
}

// probabilityMetric returns the share of replications that lost any record, among those that had
// records to lose, with a Clopper-Pearson interval.
func (l *lossSamples) probabilityMetric(name string, sz *summarizer) Metric {
	values := make([]float64, len(l.lost))
	for i := range values {
		switch {
		case !(l.total[i] > 0):
			values[i] = math.NaN()
		case l.lost[i] > 0:
			values[i] = 1
		}
	}
	f := sz.summarize(values)
	m := Metric{Name: name, Unit: "ratio", Kind: Ratio, Mean: f.mean, CI95: UnknownInterval(), Quantiles: f.quantiles, Samples: f.samples}
	if observed := DropNaN(values); len(observed) > 0 {
		m.CI95 = sz.binomialInterval(int(sumOf(observed)), len(observed))
	}
	return m
}
