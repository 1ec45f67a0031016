// Package proof says whether a planned cluster holds in simulated days, and what became there of what was planned.
package proof

import (
	"fmt"
	"math"
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/plan"
	"github.com/kafkasim/kafkasim/models/result"
)

// A Proof is the days that a planned cluster has had.
type Proof struct {
	Plan   plan.Plan
	Set    *result.Set
	Failed string // why it does not hold; "": it does
	Stuck  bool   // more brokers do not help
	// Before are the smaller clusters of the same machine that did not hold.
	Before []string
}

// Name is what a planned cluster is called: 9 m7g.xlarge.
func Name(p *plan.Plan) string { return fmt.Sprintf("%d %s", p.Brokers, p.Machine.Name) }

// Find runs a plan through a day, and larger ones until one holds or there were so many tries. The day's objectives
// are judged. Nobody has to buy brokers that do not help: then the smallest cluster is left, and said what it misses.
// Where a day breaks off, the last cluster that had its own is returned with the error; it has a Set if there is one.
func Find(p plan.Plan, tries int, day func(*plan.Plan) (*result.Set, error), larger func(*plan.Plan) plan.Plan) (Proof, error) {
	var first, last Proof
	for {
		set, err := day(&p)
		if err != nil {
			return last, err
		}
		done := Proof{Plan: p, Set: set, Failed: Failure(set)}
		if last.Set != nil {
			done.Before = append(slices.Clone(last.Before), Name(&last.Plan)+": "+last.Failed)
		}
		switch o := missed(set); {
		case done.Failed == "":
			return done, nil
		case o != nil && bySettings(o) && !set.Overloaded():
			return done.stuck("settings decide that (acks, min.insync.replicas), and not how many brokers there are"), nil
		case last.Set != nil && !nearer(last.Set, set):
			return last.stuck("more brokers do not help"), nil
		case len(done.Before) == tries && tries > 0 && !set.Overloaded():
			return first.stuck(fmt.Sprintf("%d do not hold either", p.Brokers)), nil
		case len(done.Before) == tries:
			return done, nil
		}
		if last = done; first.Set == nil {
			first = done
		}
		p = larger(&p)
	}
}

// stuck is the proof of a cluster that more brokers do not mend.
func (x Proof) stuck(why string) Proof {
	x.Failed, x.Stuck = x.Failed+"; "+why, true
	return x
}

// Best is the first that holds, unless another one has become surely cheaper.
func Best(all []Proof) int {
	best := 0
	for i := range all {
		if x, b := &all[i], &all[best]; x.Failed == "" && (b.Failed != "" || x.Plan.Cost.Total()*plan.Alike < b.Plan.Cost.Total()) {
			best = i
		}
	}
	return best
}

// bySettings says whether an objective asks for what settings keep, however many brokers there are: that what was
// acknowledged is not lost.
func bySettings(o *result.ObjectiveResult) bool {
	name, _ := result.SplitName(o.Metric)
	return slices.Contains([]string{"records.lost.acked", "records.lost.unconfirmed", "records.truncated", "loss.bound.acked", "loss.probability", "durability.acked", "durability.acked.nines"}, name)
}

// nearer says whether the larger of two clusters that fail is nearer to what must hold, by a
// twentieth at least of what is missing.
func nearer(smaller, larger *result.Set) bool {
	was, is := missed(smaller), missed(larger)
	if was == nil || is == nil || was.Expression != is.Expression {
		return true
	}
	return math.Abs(is.Observed-is.Limit) < 0.95*math.Abs(was.Observed-was.Limit)
}

// Failure is what keeps a day from being one that a plan may have.
func Failure(set *result.Set) string {
	if i := slices.IndexFunc(set.Warnings, result.IsOverload); i >= 0 {
		return set.Warnings[i]
	}
	if o := missed(set); o != nil {
		return fmt.Sprintf("%s, and it was %s", o.Expression, result.Quantity(o.Observed, o.Unit))
	}
	return ""
}

// missed is the first objective that fails.
func missed(set *result.Set) *result.ObjectiveResult {
	for i := range set.Objectives {
		if set.Objectives[i].Verdict == result.Fail {
			return &set.Objectives[i]
		}
	}
	return nil
}

// PlannedOut is how much of its network a broker was planned to send with while something is away.
func (x *Proof) PlannedOut(d *plan.Demand) float64 {
	for _, u := range x.Plan.Uses {
		if u.Resource == plan.NetworkOut && u.State == d.Survives {
			return u.Share()
		}
	}
	return math.NaN()
}

// SimulatedOut is the most that a broker has sent while something was away, on average over
// the days, as a share of its network.
func (x *Proof) SimulatedOut(d *plan.Demand) float64 {
	from, to := d.Lost()
	grid, most := x.Set.Grid, math.NaN()
	for b := 1; b <= x.Plan.Brokers; b++ {
		line, found := x.Set.SeriesNamed(fmt.Sprintf("network.out{broker=%d}", b))
		if !found {
			return most
		}
		for i, v := range line.Mean {
			if at := grid.Start + grid.Step*time.Duration(i); at > from && at < to && !(v <= most) {
				most = v
			}
		}
	}
	broker := x.Plan.Broker()
	return most / float64(broker.Network)
}

// LevelAgain is how many seconds after the return of what was away no partition lacks a copy.
func (x *Proof) LevelAgain(d *plan.Demand) float64 {
	_, to := d.Lost()
	line, found := x.Set.SeriesNamed("under_replicated")
	if !found {
		return math.NaN()
	}
	grid := x.Set.Grid
	for i, v := range line.Mean {
		if at := grid.Start + grid.Step*time.Duration(i); at >= to && v == 0 {
			return (at - to).Seconds()
		}
	}
	return math.NaN()
}

// Consumers is what a month of the simulated ones costs, by the price of an hour of one and the length of the days.
func (x *Proof) Consumers(hour float64, length time.Duration) float64 {
	m, found := x.Set.Metric("consumers.time")
	if !found {
		return 0
	}
	return m.Mean / length.Seconds() * 30 * 24 * hour
}
