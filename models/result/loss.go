package result

import (
	"math"
	"slices"

	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/scenarios/scenario/metricname"
	"github.com/kafkasim/kafkasim/sim/stats"
)

// Records are lost in bursts, one per incident, so the independent statistical unit is the run
// rather than the record (docs/contract.md). Three rules follow:
//   - If any run lost a record, durability is a ratio of totals over all runs. Its number of nines
//     is computed from that ratio and from the ends of its confidence interval.
//   - If none of n runs lost a record, P(loss) ≤ 1 − 0.05^(1/n) at 95 % confidence. The mean loss
//     per run is at most that probability times the worst-case loss, so nines ≥ −log10(P(loss) ·
//     worst-case loss / acked records).
//   - The worst-case loss is the metric loss.bound.acked if it was observed, and otherwise the
//     number of acknowledged records. It is at least 1, because less than one record cannot be
//     lost. For unacknowledged losses, the only known limit is the number of all records.

// A durabilityScope selects the records for which durability metrics are computed: either all
// records of a run, or those with given labels, such as one topic.
type durabilityScope struct {
	metricLabels string
	durability   *Durability
	// index of the metric that counts the records at risk: records.acked or records.generated
	totalMetricIndex        int
	lostMetricIndices       []int // indices of the metrics whose sum is the number of lost records
	lossBoundMetricIndex    int   // index of the metric with the maximum possible loss; −1 if there is none
	boundOmitsWipes         bool  // After a scheduled disk loss, that metric can omit the records that were read.
	firstDerivedMetricIndex int   // index into Builder.sortedMetricPositions of the scope's first durability metric
}

// findDurabilityScopes returns the sets of records for which durability can be computed: the whole
// run, and labelled subsets such as one topic. A set qualifies only if the run reports both its
// total and its lost record counts. index maps metric names to positions in columns.
func findDurabilityScopes(columns []metricAccumulator, index map[string]int, about *About) []durabilityScope {
	losesDisk := slices.ContainsFunc(about.Faults, func(f Fault) bool { return f.Kind == scenario.DiskLoss })
	var scopes []durabilityScope
	for i := range columns {
		base, labels := SplitMetricName(columns[i].name)
		for _, d := range Durabilities {
			if d.Total != base {
				continue
			}
			s := newDurabilityScope(d, labels, index)
			s.boundOmitsWipes = d == StoredDurability && losesDisk
			if len(s.lostMetricIndices) == len(d.Losses) {
				scopes = append(scopes, s)
			}
		}
	}
	return scopes
}

func newDurabilityScope(d *Durability, labels string, index map[string]int) durabilityScope {
	s := durabilityScope{
		metricLabels: labels, durability: d, totalMetricIndex: index[d.Total+labels], lossBoundMetricIndex: -1,
	}
	for _, name := range d.Losses {
		if col, found := index[name+labels]; found {
			s.lostMetricIndices = append(s.lostMetricIndices, col)
		}
	}

	// Without a worst-case loss for these labels, that of the whole run applies.
	for _, name := range []string{metricname.LossBoundAcked, metricname.LossBoundAcked + labels} {
		if col, found := index[name]; found && d != EndToEndDurability {
			s.lossBoundMetricIndex = col
		}
	}
	return s
}

// derivedMetricNames returns the names of the scope's durability metrics, in the order in which
// derivedMetrics returns them.
func (s *durabilityScope) derivedMetricNames() []string {
	names := []string{s.durability.Ratio + s.metricLabels, s.durability.Nines + s.metricLabels}
	if s.durability == AckedDurability {
		names = append(names, metricname.LossProbability+s.metricLabels)
	}
	return names
}

// derivedMetrics computes the durability metrics of the records that s selects.
//
// zeroLossCI is known only if s selects acknowledged records and no run lost any. It is a
// confidence interval for the mean loss that is based on the number of runs. It replaces Student's
// t interval, which would have zero width.
func (s *durabilityScope) derivedMetrics(
	columns []metricAccumulator,
	sz *metricSummarizer,
) (derived []Metric, zeroLossCI Interval) {
	l := lossesByRun{
		lostRecords:  make([]float64, len(columns[s.totalMetricIndex].valueByRun)),
		totalRecords: columns[s.totalMetricIndex].valueByRun,
	}
	for _, col := range s.lostMetricIndices {
		for i, v := range columns[col].valueByRun {
			l.lostRecords[i] += v
		}
	}
	if i := s.lossBoundMetricIndex; i >= 0 && (!s.boundOmitsWipes || stats.Sum(columns[i].valueByRun) == 0) {
		l.maxPossibleLostRecords = columns[i].valueByRun
	}
	names := s.derivedMetricNames()
	e := l.estimateLostFraction(&sz.studentTIntervals)
	derived = l.durabilityMetrics(names, e, sz)
	if s.durability != AckedDurability {
		return derived, UnknownInterval()
	}
	derived = append(derived, l.lossProbabilityMetric(names[2], sz))
	if !e.noRunLostRecords {
		return derived, UnknownInterval()
	}
	return derived, Interval{0, l.meanLossUpperBound()}
}

// isDerivedMetric reports whether a metric is computed by this package from other metrics rather than
// observed.
func isDerivedMetric(base string) bool {
	return base == metricname.LossProbability || DurabilityOf(base) != nil
}

// lossesByRun holds the number of lost records and the total number of records in each run.
type lossesByRun struct {
	lostRecords, totalRecords []float64
	maxPossibleLostRecords    []float64 // maximum number of records that each run could have lost; nil if unknown
}

// A lossEstimate is the fraction of records that were lost in all runs together.
type lossEstimate struct {
	lostFractionCI   Interval // confidence interval of the lost fraction, within [0, 1]
	meanLostFraction float64  // lost records divided by all records; NaN if there were no records
	// true if no run lost a record; the confidence interval is then based on the worst-case loss
	noRunLostRecords bool
}

func (l *lossesByRun) estimateLostFraction(student *stats.IntervalCalculator) lossEstimate {
	mean, share := ratioOfTotals(l.lostRecords, l.totalRecords, student)
	if mean == 0 {
		_, atRisk := l.meanRecordsAtRisk()
		return lossEstimate{
			meanLostFraction: 0, lostFractionCI: Interval{0, l.meanLossUpperBound() / atRisk}, noRunLostRecords: true,
		}
	}
	return lossEstimate{meanLostFraction: min(1, mean), lostFractionCI: share.clamp(1)}
}

// meanRecordsAtRisk returns the number of runs that had any records to lose, and the mean number of
// records in those runs.
func (l *lossesByRun) meanRecordsAtRisk() (n int, atRisk float64) {
	for _, w := range l.totalRecords {
		if w > 0 {
			n++
			atRisk += w
		}
	}
	return n, atRisk / float64(n)
}

// meanLossUpperBound returns the 95 % upper confidence bound on the mean loss per replication,
// given that no replication lost a record.
func (l *lossesByRun) meanLossUpperBound() float64 {
	n, atRisk := l.meanRecordsAtRisk()
	bound := atRisk
	if observed := DropNaN(l.maxPossibleLostRecords); len(observed) > 0 {
		bound = min(max(stats.Mean(observed), 1), atRisk)
	}
	return stats.ZeroEventUpperBound(n, confidenceLevel) * bound
}

// durabilityMetrics returns two metrics: the fraction of records that were not lost, named
// names[0], and that fraction as a number of nines, named names[1].
func (l *lossesByRun) durabilityMetrics(names []string, e lossEstimate, sz *metricSummarizer) []Metric {
	kept := Metric{
		Name: names[0],
		Unit: "ratio",
		Kind: Ratio,
		Mean: 1 - e.meanLostFraction,
		CI95: Interval{1 - e.lostFractionCI.High, 1 - e.lostFractionCI.Low},
	}
	nines := Metric{
		Name: names[1],
		Unit: "nines",
		Kind: Gauge,
		Mean: ninesOf(e.meanLostFraction),
		CI95: Interval{ninesOf(e.lostFractionCI.High), ninesOf(e.lostFractionCI.Low)},
	}
	if e.noRunLostRecords {
		nines.Mean = nines.CI95.Low
		nines.Bound = true
	}
	keptValues := make([]float64, len(l.lostRecords))
	ninesValues := make([]float64, len(l.lostRecords))
	ranked := make([]float64, len(l.lostRecords))
	for i := range l.lostRecords {
		lostFraction := min(1, l.lostRecords[i]/l.totalRecords[i]) // It is NaN (0/0) if the run had no records.
		keptValues[i] = 1 - lostFraction
		ninesValues[i] = ninesOf(lostFraction)
		ranked[i] = ninesValues[i]
		if lostFraction == 0 {
			ranked[i] = math.Inf(1) // For the quantiles, rank a run without loss above any finite number of nines.
		}
	}
	k := sz.summarize(keptValues)
	kept.Samples = k.perRunValues
	kept.Quantiles = k.quantiles
	nines.Samples = sz.summarize(ninesValues).perRunValues
	nines.Quantiles = sz.summarize(ranked).quantiles
	return []Metric{kept, nines}
}

// ninesOf converts a fraction of lost records to nines of durability: −log10(lostFraction). If
// nothing was lost it returns NaN, because nines are never reported as infinite.
func ninesOf(lostFraction float64) float64 {
	if !(lostFraction > 0) {
		return math.NaN()
	}
	return max(-math.Log10(lostFraction), 0)
}

// lossProbabilityMetric returns the fraction of runs that lost any record, with a Clopper-Pearson
// interval. Runs without any records are left out.
func (l *lossesByRun) lossProbabilityMetric(name string, sz *metricSummarizer) Metric {
	values := make([]float64, len(l.lostRecords))
	for i := range values {
		switch {
		case !(l.totalRecords[i] > 0):
			values[i] = math.NaN()
		case l.lostRecords[i] > 0:
			values[i] = 1
		}
	}
	f := sz.summarize(values)
	m := Metric{
		Name:      name,
		Unit:      "ratio",
		Kind:      Ratio,
		Mean:      f.mean,
		CI95:      UnknownInterval(),
		Quantiles: f.quantiles,
		Samples:   f.perRunValues,
	}
	if observed := DropNaN(values); len(observed) > 0 {
		m.CI95 = sz.binomialInterval(int(stats.Sum(observed)), len(observed))
	}
	return m
}

// SingleValue returns the figure for output without an interval. That is the mean, except for a durability whose loss
// may be over ten times its estimate, as when the largest cause never occurred in the sample.
func (m *Metric) SingleValue() (value float64, isLowerBound bool) {
	if m.Unit == "nines" && m.CI95 != (Interval{}) && m.Mean-m.CI95.Low > 1 {
		return m.CI95.Low, true
	}
	return m.Mean, m.Bound
}
