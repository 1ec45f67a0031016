// Package gate judges a change: a scenario and its settings as they are now against what a
// baseline holds of them.
//
// A change fails if it weakens a guarantee or cuts retention, if it removes or loosens an objective,
// if it hides a fault from the objectives, if an objective fails that held before, or if a figure is
// worse beyond the noise in runs that share their random numbers. On request, figures that differ only
// by the version of kafkasim fail too.
//
// Match pairs the scenarios with the baseline and does the comparisons that need no simulation.
// Judge adds the results of the runs.
package gate

import (
	"cmp"
	"slices"
)

// State is what came of a scenario.
type State uint8

// The states, from good to bad.
const (
	Holds     State = iota // nothing is worse
	New                    // the baseline does not have it; nothing fails
	Unsettled              // too little is known to say so
	Worse                  // something fails that did not
	Broken                 // the file is no valid scenario
)

// String is the state in one word.
func (s State) String() string {
	switch s {
	case Holds:
		return "ok"
	case New:
		return "new"
	case Unsettled:
		return "unsettled"
	case Worse:
		return "worse"
	case Broken:
		return "broken"
	}
	return "?"
}

// Weight is what a finding does to its scenario's state.
type Weight uint8

// The weights, the lightest first.
const (
	Told     Weight = iota // good to know
	Noted                  // a rename, an addition or a removal, which is always shown
	Doubtful               // the files may mean something else than what was judged
	Known                  // the baseline has it too
	Unclear                // cannot be said yet
	Fails
)

// A Finding is one sentence about a scenario.
type Finding struct {
	Weight Weight
	Words  string
	Detail string // what it rests on; may be ""
	File   string // that says it; "": the scenario's
	Line   int    // 0 where no line says it
}

// A Case is a scenario that was checked.
type Case struct {
	Name     string
	Source   string // the file, or the name of an embedded one
	Runs     int
	Holding  int // objectives that pass
	Of       int // objectives
	New      bool
	Same     bool // as the baseline's, whatever has changed that changes no answer
	Broken   bool
	Findings []Finding // worst first
	Seconds  float64   // that it took
}

// State is what the findings come to.
func (c *Case) State() State {
	worst := Told
	for i := range c.Findings {
		worst = max(worst, c.Findings[i].Weight)
	}
	switch {
	case c.Broken:
		return Broken
	case worst == Fails:
		return Worse
	case worst == Unclear:
		return Unsettled
	case c.New:
		return New
	}
	return Holds
}

// Accept makes what the findings say the state from which a later change is judged.
func (c *Case) Accept() {
	for i := range c.Findings {
		c.Findings[i].Weight = min(c.Findings[i].Weight, Known)
	}
}

// sort puts the worst finding first.
func (c *Case) sort() {
	slices.SortStableFunc(c.Findings, func(a, b Finding) int { return cmp.Compare(b.Weight, a.Weight) })
}

// A Report is everything that was checked by one command.
type Report struct {
	Baseline string // its file; "" without
	Cases    []Case
	Notes    []string // about the command as a whole
}

// Count is how many cases are in a state.
func (r *Report) Count(state State) int {
	n := 0
	for i := range r.Cases {
		if r.Cases[i].State() == state {
			n++
		}
	}
	return n
}

// WorstFirst are the cases, those that need a reader first, and else in their order.
func (r *Report) WorstFirst() []Case {
	cases := slices.Clone(r.Cases)
	slices.SortStableFunc(cases, func(a, b Case) int { return cmp.Compare(b.State(), a.State()) })
	return cases
}

// Exit codes of a check (docs/contract.md).
const (
	exitDone      = 0
	exitUnsettled = 98
	exitWorse     = 99
	exitBroken    = 104
)

// ExitCode is the exit code that the report calls for.
func (r *Report) ExitCode() int {
	worst := Holds
	for i := range r.Cases {
		worst = max(worst, r.Cases[i].State())
	}
	switch worst {
	case Broken:
		return exitBroken
	case Worse:
		return exitWorse
	case Unsettled:
		return exitUnsettled
	case Holds, New:
	}
	return exitDone
}
