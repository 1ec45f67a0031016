// Package trials runs the simulations with which a search tests changes to a scenario, and keeps their results.
//
// Each search has its own budget. It charges the outcomes of a batch after the batch has ended, so its decisions
// do not depend on the number of cores or on the order in which simulations end.
package trials

import (
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/sim/parallel"
)

// A Trial is one simulation.
type Trial struct {
	Key      string // equal for trials with equal results; if it is empty, the result is not kept
	Simulate func() (*result.Set, error)
}

// An Outcome is the result of a Trial, or its error.
type Outcome struct {
	Set *result.Set // nil if Err is set
	Err error
	// IsRepeated is true if an earlier trial had the same result, so a budget has already been charged for it.
	IsRepeated bool
}

// A Runner runs batches of trials. The zero value is ready for use. It is not safe for concurrent use.
type Runner struct {
	ParallelFor result.ForEachFunc // nil means parallel.For

	kept map[string]*result.Set // by Trial.Key
}

// Kept returns the result of an earlier trial, or nil.
func (r *Runner) Kept(key string) *result.Set { return r.kept[key] }

// Run simulates in parallel the trials that have no kept result, and returns the outcomes of all trials in order.
// Failures are not kept.
func (r *Runner) Run(batch ...Trial) []Outcome {
	forEach := r.ParallelFor
	if forEach == nil {
		forEach = parallel.For
	}
	outcomes := make([]Outcome, len(batch))
	forEach(len(batch), func(i int) { outcomes[i] = r.outcomeOf(batch[i]) })
	if r.kept == nil {
		r.kept = map[string]*result.Set{}
	}
	for i, t := range batch {
		outcomes[i].IsRepeated = r.kept[t.Key] != nil
		if t.Key != "" && !outcomes[i].IsRepeated {
			r.kept[t.Key] = outcomes[i].Set
		}
	}
	return outcomes
}

func (r *Runner) outcomeOf(t Trial) Outcome {
	if set := r.kept[t.Key]; set != nil {
		return Outcome{Set: set}
	}
	set, err := t.Simulate()
	if err != nil {
		return Outcome{Err: err}
	}
	return Outcome{Set: set}
}
