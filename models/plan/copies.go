package plan

import (
	"fmt"
	"math"
	"strings"
	"time"

	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

const (
	usualCopies = 3
	mostCopies  = 9
	year        = 365 * day
)

// ChooseCopies takes as many copies of each record as it needs for what must hold, and says why. It has to be
// known how much is written and kept.
func (d *Demand) ChooseCopies(objectives []scenario.Objective) (why string) {
	asked := ninesAsked(objectives)
	d.Copies = 1
	switch {
	case d.Survives != Whole:
		d.Copies = usualCopies
		why = fmt.Sprintf("replication factor 3, so that each acknowledged record is still on two brokers with %s, and writes go on", d.Survives)
	case asked == 0:
		d.Copies = usualCopies
		return "replication factor 3, as usual: nothing says how much must hold"
	}
	least := d.Copies
	for d.Copies < mostCopies && d.nines() < asked {
		d.Copies++
	}
	if asked > 0 && (d.Copies > least || why == "") {
		why = fmt.Sprintf("replication factor %g, which keeps %.1f nines where brokers lose their disks one by one", d.Copies, d.nines())
		if fewer := *d; d.Copies > 1 {
			fewer.Copies--
			why += fmt.Sprintf("; %g would keep %.1f", fewer.Copies, fewer.nines())
		}
	}
	return why
}

// nines are those of what is written in a year, if each set of n copies is lost with all that it keeps as often
// as its disks are gone at once: n·λ·(λ·τ)ⁿ⁻¹ times a year, for λ losses of a broker's data a year that each
// take τ to copy back.
//
// Source: the birth-death chain of n copies with parallel repairs, for λ·τ far below 1 (models/markov solves
// it exactly).
func (d *Demand) nines() float64 {
	lost, refill := scenario.DataLossesPerYear(scenario.AWSNVMe), max(d.Refill, time.Hour).Hours()/year.Hours()
	kept := float64(d.Kept+d.Stored) / (float64(d.In) * d.Mean * year.Seconds())
	return max(0, -math.Log10(d.Copies*lost*math.Pow(lost*refill, d.Copies-1)*min(1, kept)))
}

// ninesAsked is the highest durability that objectives ask for; 0: they ask for none.
func ninesAsked(objectives []scenario.Objective) float64 {
	most := 0.0
	for i := range objectives {
		o := &objectives[i]
		if !AboutYears(o.Metric) || o.Op != scenario.OpGreater && o.Op != scenario.OpGreaterEqual {
			continue
		}
		asked := o.Value
		if !strings.Contains(o.Metric, ".nines") {
			asked = -math.Log10(max(1e-15, 1-o.Value))
		}
		most = max(most, asked)
	}
	return most
}

// AboutYears says whether a metric tells how rare losses are, which no day can.
func AboutYears(metric string) bool { return strings.HasPrefix(metric, "durability.") }
