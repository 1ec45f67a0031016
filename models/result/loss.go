package result

import (
	"math"

	"github.com/kafkasim/kafkasim/sim/stats"
)

// Losses come by incident, so the independent unit is the replication and not
// the record (docs/contract.md). Three rules follow.
//
//   - Where some replication lost a record, durability is a ratio of totals over
//     replications, and its nines are those of the ratio and of its ends.
//   - Where none of n did, P(loss) ≤ 1 − 0.05^(1/n) at 95 %, and what one loss
//     takes is at most the bound: the mean loss of a replication is at most
//     their product, and nines ≥ −log10(product / acked).
//   - The bound is loss.bound.acked where it was observed, all that was
//     acknowledged otherwise; at least one record, as fewer cannot be lost.
//     Of losses that were not acknowledged no bound is known but all records.

// A stake is a count of records of which some can be lost: the total, or that of a set of
// labels. Metrics follow from it.
type stake struct {
	labels string
	acked  bool  // of acknowledged records; else of all that were offered
	whole  int   // the column that counts them
	lost   []int // those that add up to what was lost
	bound  int   // that of the most that can be lost; −1: there is none
	first  int   // of Builder.places for the metrics that follow
}

// stakes are those of which all columns are there, which index finds by their names.
func stakes(columns []column, index map[string]int) []stake {
	var all []stake
	ends := LostNames()
	for i := range columns {
		base, labels := SplitName(columns[i].name)
		s := stake{labels: labels, acked: base == recordsAcked, whole: i, bound: -1}
		var lost []string
		switch base {
		case recordsAcked:
			lost = []string{recordsLostAcked}
			// The bound of the whole run also bounds a part.
			for _, name := range []string{lossBoundAcked, lossBoundAcked + labels} {
				if at, found := index[name]; found {
					s.bound = at
				}
			}
		case recordsGenerated:
			lost = ends
		default:
			continue
		}
		for _, name := range lost {
			if at, found := index[name+labels]; found {
				s.lost = append(s.lost, at)
			}
		}
		if len(s.lost) == len(lost) {
			all = append(all, s)
		}
	}
	return all
}

// names are those of the metrics that follow from a stake, in the order of metrics.
func (s *stake) names() []string {
	if !s.acked {
		return []string{durabilityEndToEnd + s.labels, durabilityEndToEnd + ninesSuffix + s.labels}
	}
	return []string{durabilityAcked + s.labels, durabilityAcked + ninesSuffix + s.labels, lossProbability + s.labels}
}

// metrics are what follows from a stake. Of acknowledged records none of which was lost in any
// replication, unseen is the interval that so many replications can vouch for: Student's has no
// width there.
func (s *stake) metrics(columns []column, by *summary) (follow []Metric, unseen Interval) {
	l := loss{lost: make([]float64, len(columns[s.whole].value)), whole: columns[s.whole].value}
	for _, at := range s.lost {
		for i, v := range columns[at].value {
			l.lost[i] += v
		}
	}
	if s.bound >= 0 {
		l.bound = columns[s.bound].value
	}
	names, e := s.names(), l.estimate(&by.student)
	follow = l.durability(names, e, by)
	if !s.acked {
		return follow, NoInterval()
	}
	follow = append(follow, l.probability(names[2], by))
	if !e.none {
		return follow, NoInterval()
	}
	return follow, Interval{0, l.unseen()}
}

// isDerived reports whether a metric is made here and not observed.
func isDerived(base string) bool {
	switch base {
	case durabilityAcked, durabilityAcked + ninesSuffix, durabilityEndToEnd, durabilityEndToEnd + ninesSuffix, lossProbability:
		return true
	}
	return false
}

// A loss is what was lost of how much, a replication each.
type loss struct {
	lost, whole []float64
	bound       []float64 // most that can be lost; nil when not known
}

// A lossEstimate is the pooled share that was lost.
type lossEstimate struct {
	share Interval // 0..1
	mean  float64  // NaN where there was nothing to lose
	none  bool     // no replication lost anything: share is the bound above
}

func (l *loss) estimate(student *stats.Student) lossEstimate {
	mean, share := ratioOfTotals(l.lost, l.whole, student)
	if mean == 0 {
		_, whole := l.pooled()
		return lossEstimate{mean: 0, share: Interval{0, l.unseen() / whole}, none: true}
	}
	return lossEstimate{mean: mean, share: share.within(1)}
}

// pooled is the number of replications that had something to lose, and how much
// on average.
func (l *loss) pooled() (n int, whole float64) {
	for _, w := range l.whole {
		if w > 0 {
			n++
			whole += w
		}
	}
	return n, whole / float64(n)
}

// unseen is the most that a replication loses on average, at 95 %, when none of
// them lost anything.
func (l *loss) unseen() float64 {
	n, whole := l.pooled()
	bound := whole
	if observed := Observed(l.bound); len(observed) > 0 {
		bound = min(max(mean(observed), 1), whole)
	}
	return stats.UpperBound(n, confidence) * bound
}

// durability is the share kept and its nines, by their names.
func (l *loss) durability(names []string, e lossEstimate, by *summary) []Metric {
	kept := Metric{Name: names[0], Unit: "ratio", Kind: Ratio, Mean: 1 - e.mean, CI95: Interval{1 - e.share.High, 1 - e.share.Low}}
	nines := Metric{Name: names[1], Unit: "nines", Kind: Gauge, Mean: ninesOf(e.mean), CI95: Interval{ninesOf(e.share.High), ninesOf(e.share.Low)}}
	if e.none {
		nines.Mean, nines.Bound = nines.CI95.Low, true
	}
	keptValues, ninesValues := make([]float64, len(l.lost)), make([]float64, len(l.lost))
	ranked := make([]float64, len(l.lost))
	for i := range l.lost {
		share := l.lost[i] / l.whole[i] // 0/0: nothing to lose
		keptValues[i], ninesValues[i] = 1-share, ninesOf(share)
		ranked[i] = ninesValues[i]
		if share == 0 {
			ranked[i] = math.Inf(1) // ranks above any number of nines
		}
	}
	k := by.figures(keptValues)
	kept.Samples, kept.Quantiles = k.samples, k.quantiles
	nines.Samples, nines.Quantiles = by.figures(ninesValues).samples, by.figures(ranked).quantiles
	return []Metric{kept, nines}
}

// ninesOf is −log10(lost share), NaN where nothing is lost: no number of nines
// is infinite.
func ninesOf(share float64) float64 {
	if !(share > 0) {
		return math.NaN()
	}
	return max(-math.Log10(share), 0)
}

// probability is the share of replications that lost something, of those that
// had something to lose, with the interval of Clopper and Pearson.
func (l *loss) probability(name string, by *summary) Metric {
	values := make([]float64, len(l.lost))
	for i := range values {
		switch {
		case !(l.whole[i] > 0):
			values[i] = math.NaN()
		case l.lost[i] > 0:
			values[i] = 1
		}
	}
	f := by.figures(values)
	m := Metric{Name: name, Unit: "ratio", Kind: Ratio, Mean: f.mean, CI95: NoInterval(), Quantiles: f.quantiles, Samples: f.samples}
	if observed := Observed(values); len(observed) > 0 {
		m.CI95 = by.chance(int(total(observed)), len(observed))
	}
	return m
}
