package compaction

import (
	"math"
	"sort"
)

// An Inflow is a cumulative amount of records or bytes over time. It is linear within each step,
// constant after the last one, and negative before time 0.
type Inflow struct {
	StepSeconds float64
	Totals      []float64 // amount at the start of each step and at the end of the last; Totals[0] is 0
	PriorRate   float64   // amount per second before time 0
}

// Add adds n times o, which must have the same steps unless f is empty.
func (f *Inflow) Add(o *Inflow, n float64) {
	if f.Totals == nil {
		f.StepSeconds = o.StepSeconds
		f.Totals = make([]float64, len(o.Totals))
	}
	for i, total := range o.Totals {
		f.Totals[i] += float64(n * total)
	}
	f.PriorRate += float64(n * o.PriorRate)
}

// Total returns the amount that arrives after time 0.
func (f *Inflow) Total() float64 { return f.Totals[len(f.Totals)-1] }

// Between returns the amount that arrives between two times, or 0 if to is not after from.
func (f *Inflow) Between(from, to float64) float64 { return max(0, f.at(to)-f.at(from)) }

func (f *Inflow) at(t float64) float64 {
	x := t / f.StepSeconds
	switch {
	case t <= 0:
		return float64(t * f.PriorRate)
	case x >= float64(len(f.Totals)-1):
		return f.Total()
	}
	i := int(x)
	return f.Totals[i] + float64((x-float64(i))*(f.Totals[i+1]-f.Totals[i]))
}

// timeAfter returns when an amount has arrived since from, which may be never (infinity). A negative
// amount gives a time before from.
func (f *Inflow) timeAfter(from, amount float64) float64 {
	amount += f.at(from)
	switch {
	case amount > f.Total():
		return math.Inf(1)
	case amount > 0:
		i := sort.SearchFloat64s(f.Totals, amount)
		return f.StepSeconds * (float64(i) - (f.Totals[i]-amount)/(f.Totals[i]-f.Totals[i-1]))
	case f.PriorRate > 0:
		return amount / f.PriorRate
	}
	return 0
}
