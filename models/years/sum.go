package years

import (
	"math"
	"slices"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/sim/stats"
)

// An estimate is an expected value with its 95 % interval.
type estimate struct{ mean, low, high float64 }

// A quantity is something that incidents cost, of their counts.
type quantity struct {
	of     func(counts) float64
	acked  bool // acknowledged records are in it: where none were lost it takes a proof that none can be
	only   bool // there is nothing else in it
	lost   bool // it counts lost records
	labels string
}

// column is the quantity of one.
func (t *table) column(i int) quantity {
	base, labels := result.SplitName(t.columns[i].name)
	return quantity{
		of: func(c counts) float64 { return c[i] }, acked: base == lostAcked, only: base == lostAcked,
		lost: slices.Contains(result.LostNames(), base), labels: labels,
	}
}

// expected is what a run has of a quantity: that of quiet times, and over all kinds of incidents how
// often they come times what one costs.
func (s *Study) expected(q quantity) estimate {
	return sum(q.of(s.table.quiet), s.kinds, func(k *kind) estimate { return s.costs(k, q) })
}

// often is how often a run has an incident that costs something of a quantity.
func (s *Study) often(q quantity) estimate {
	return sum(0, s.kinds, func(k *kind) estimate {
		hits := 0
		for _, x := range k.examples {
			if q.of(x.cost) > 0 {
				hits++
			}
		}
		switch {
		case hits == 0 && (k.sure && q.only || !q.acked):
			return estimate{}
		case len(k.examples) == 0:
			return estimate{0, 0, 1}
		case k.certain:
			return estimate{1, 1, 1}
		}
		share, n := float64(hits)/float64(len(k.examples)), s.different(k)
		i := stats.ClopperPearsonInterval(int(math.Round(share*float64(n))), n, confidence)
		return estimate{share, i.Low, i.High}
	})
}

const confidence = 0.95

// sum adds products of how often something comes and what it costs. Its interval is made from those
// of the terms, as each may be one-sided (the method of variance estimates recovery; Zou and Donner,
// Construction of confidence limits about effect measures, Statistics in Medicine 27, 2008).
func sum(quiet float64, kinds []kind, of func(*kind) estimate) estimate {
	total, below, above := quiet, 0.0, 0.0
	for i := range kinds {
		k := &kinds[i]
		if k.often == 0 {
			continue
		}
		e := of(k)
		value, rough := k.often*e.mean, k.often*e.mean*k.rough
		total += value
		below += square(value-k.often*e.low) + square(rough)
		above += square(k.often*e.high-value) + square(rough)
	}
	return estimate{total, total - math.Sqrt(below), total + math.Sqrt(above)}
}

func square(x float64) float64 { return x * x }

// costs is what an incident of a kind costs of a column.
func (s *Study) costs(k *kind, q quantity) estimate {
	switch {
	case k.sure && q.only, len(k.examples) == 0 && !q.lost: // what is too rare to be simulated changes no other count
		return estimate{}
	case len(k.examples) == 0:
		return estimate{0, 0, k.ceiling}
	}
	values := make([]float64, len(k.examples))
	for i, x := range k.examples {
		values[i] = q.of(x.cost)
	}
	if slices.Min(values) == 0 && slices.Max(values) == 0 {
		if k.sure || !q.acked {
			return estimate{}
		}
		return estimate{0, 0, stats.UpperBound(s.different(k), confidence) * s.most(k, q.labels)}
	}
	turn := 1
	if len(k.of) > 0 {
		turn = parts
	}
	return meanOf(values, s.different(k), turn)
}

// meanOf is the mean of some costs, of which so many are independent: every so many-th shares a simulated
// incident, so that their means are what varies by chance. Every turn-th of these stands for like times away,
// at hours that follow each other: what differs between times away is no error, and the spread is that of
// neighbours (successive differences; Wolter, Introduction to Variance Estimation, 2007, 8.2).
func meanOf(values []float64, independent, turn int) estimate {
	mean := total(values) / float64(len(values))
	groups := make([]float64, min(independent, len(values)))
	for i := range groups {
		n := 0.0
		for at := i; at < len(values); at += len(groups) {
			groups[i], n = groups[i]+values[at], n+1
		}
		groups[i] /= n
	}
	pairs := len(groups) - turn
	if pairs < 1 {
		return estimate{mean, math.Inf(-1), math.Inf(1)}
	}
	squares := 0.0
	for i := range pairs {
		squares += square(groups[i+turn] - groups[i])
	}
	half := stats.StudentT(pairs, (1-confidence)/2) * math.Sqrt(squares/2/float64(pairs)/float64(len(groups)))
	e := estimate{mean, mean - half, mean + half}
	if slices.Min(values) >= 0 {
		e.low = max(0, e.low)
	}
	return e
}

// most is how many acknowledged records an incident of a kind can cost at most, on average: what its partitions
// had at stake, for as long as any simulated incident has cost the partitions that it took a leader from.
func (s *Study) most(k *kind, labels string) float64 {
	at, sum, alone := s.table.at(bound+labels), 0.0, s.alone()
	for i := range k.examples {
		x := &k.examples[i]
		most := s.table.quietOf(generated + labels)
		if at >= 0 {
			most = x.cost[at]
		}
		sum += max(1, min(most, x.gone+x.led*alone))
	}
	return sum / float64(len(k.examples))
}

// alone is the longest time of load, in seconds, that a partition has lost with its leader in any single incident.
func (s *Study) alone() float64 {
	at, longest := s.table.at(lostAcked), 0.0
	for i := range s.singles {
		for _, x := range s.kinds[i].examples {
			if x.led > 0 && x.gone == 0 {
				longest = max(longest, x.cost[at]/x.led)
			}
		}
	}
	return longest
}

// different is how many different simulated incidents the runs of a kind rest on, at most.
func (s *Study) different(k *kind) int {
	if slices.ContainsFunc(k.examples, func(x incident) bool { return len(x.faults) > 1 || x.fine }) {
		return len(k.examples)
	}
	return min(len(k.examples), s.Market.Incidents())
}

func total(values []float64) float64 {
	sum := 0.0
	for _, v := range values {
		sum += v
	}
	return sum
}
