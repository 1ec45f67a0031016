package logloss

import (
	"encoding/binary"
	"math"
	"slices"
	"time"
)

// A round adds up the weighted outcomes of a number of sequences.
type round struct {
	sequences, failures int
	weightedFailures    float64
	categories          [categoryCount]categorySum
	losses              []lossSum
	indexByKey          map[string]int // into losses
}

// A categorySum adds up wiped shares, or the seconds of lost tails.
type categorySum struct {
	total, squares float64
	ofSequence     float64
	byStep         map[step]float64
}

type lossSum struct {
	Loss         // PerYear is a sum of weights until the round ends.
	weighted     Outcome
	category     int
	exampleScore float64
}

func newRound() *round {
	r := &round{indexByKey: map[string]int{}}
	for i := range r.categories {
		r.categories[i].byStep = map[step]float64{}
	}
	return r
}

// add counts an outcome of the sampler's current sequence.
func (r *round) add(s *sampler, causes []step, o Outcome, weight float64) {
	amount := float64(weight * o.Size())
	if amount == 0 {
		return
	}

	l := r.lossOf(s, causes, o.WipedShare > 0)
	l.PerYear += weight
	l.weighted.Add(weight, o)
	outages := s.outages[:s.countOutages(causes)]
	if score := amount * (1 + shortestGap(outages).Seconds()); score > l.exampleScore {
		l.exampleScore = score
		l.Example = slices.Clone(outages)
	}

	c := &r.categories[l.category]
	c.ofSequence += amount
	for _, x := range s.steps {
		c.byStep[x] += amount
	}
}

// shortestGap returns the least time between the starts and ends of two outages, up to a minute. An example with close
// events can end differently when it is replayed.
func shortestGap(outages []Outage) time.Duration {
	gap := time.Minute
	for i, a := range outages {
		for _, b := range outages[:i] {
			d := a.At - b.At
			gap = min(gap, d.Abs(), (d - b.Downtime).Abs(), (d + a.Downtime - b.Downtime).Abs())
		}
	}
	return gap
}

func (s *sampler) countOutages(steps []step) (n int) {
	for _, x := range steps {
		n += s.failures[x.failure].hit
	}
	return n
}

func (r *round) lossOf(s *sampler, causes []step, isWipe bool) *lossSum {
	var l lossSum
	l.Faults = make([]int, len(causes))
	for i, x := range causes {
		f := &s.failures[x.failure]
		l.Faults[i] = f.fault
		l.IsHumanError = l.IsHumanError || f.process.Human
	}
	slices.Sort(l.Faults)
	switch {
	case !isWipe:
		l.category = tails
	case l.IsHumanError:
		l.category = humanWipes
	default:
		l.category = wipes
	}

	key := []byte{byte(l.category)}
	for _, fault := range l.Faults {
		key = binary.AppendVarint(key, int64(fault))
	}
	i, found := r.indexByKey[string(key)]
	if !found {
		i = len(r.losses)
		r.indexByKey[string(key)] = i
		r.losses = append(r.losses, l)
	}
	return &r.losses[i]
}

func (r *round) endSequence() {
	r.sequences++
	for i := range r.categories {
		c := &r.categories[i]
		c.total += c.ofSequence
		c.squares += float64(c.ofSequence * c.ofSequence)
		c.ofSequence = 0
	}
}

// relativeError returns the standard error of a category's total, divided by that total.
func (r *round) relativeError(category int) float64 {
	c := &r.categories[category]
	if c.total == 0 {
		return 0
	}
	return math.Sqrt(max(0, c.squares/c.total/c.total-1/float64(r.sequences)))
}

func (r *round) isPrecise() bool {
	for category := range r.categories {
		if r.relativeError(category) > targetRelativeError {
			return false
		}
	}
	return len(r.losses) > 0
}

// importanceOf returns a step's share of each category, weighted by the error of that category.
func (r *round) importanceOf(x step) (sum float64) {
	for i := range r.categories {
		if c := &r.categories[i]; c.total > 0 {
			sum += r.relativeError(i) * c.byStep[x] / c.total
		}
	}
	return sum
}

// finish returns the losses. By the renewal-reward theorem, their rate is that of the failures times the losses per
// failure.
func (r *round) finish(failuresPerYear float64) []Loss {
	all := make([]Loss, len(r.losses))
	for i := range r.losses {
		l := r.losses[i].Loss
		l.Mean.Add(1/l.PerYear, r.losses[i].weighted)
		l.PerYear *= failuresPerYear / r.weightedFailures
		l.RelativeError = r.relativeError(r.losses[i].category)
		all[i] = l
	}
	return all
}
