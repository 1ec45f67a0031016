package main

import (
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"time"

	"github.com/kafkasim/kafkasim"
	"github.com/kafkasim/kafkasim/models"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/reports/compare/gate"
	"github.com/kafkasim/kafkasim/reports/objectives"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// falseAlarms is how often the figures of a whole set of scenarios may seem worse by chance.
const falseAlarms = 0.05

// leastPaired is how many runs of two setups are held against each other: fewer could not show a
// difference at the level of one of ten scenarios and twenty figures.
const leastPaired = 16

// errTimeUp is the end of --max-time before a scenario's first run was done.
var errTimeUp = errors.New("time was up before the first run was done")

// An examiner judges the scenarios of one check.
type examiner struct {
	*session
	o     *checkOptions
	ends  time.Time
	alpha float64
	left  int // judgements that are missing, this one included
	after int // scenarios behind this one
	notes []string
}

// examine judges a scenario, and returns what a baseline would keep of it: nothing where its runs
// were not all done.
func (e *examiner) examine(ctx context.Context, b *candidate) ([]gate.Case, gate.Entry, error) {
	begun := time.Now()
	in := gate.Input{Source: b.text.name, Now: gate.Side{Spec: b.spec}, Alpha: e.alpha, Figures: e.o.figures}
	if b.before != nil {
		in.Lost, in.Won, in.Notes, in.Scope = b.change.Lost, b.change.Won, b.change.Notes, b.change.Scope
		in.Unchanged, in.Recorded = gate.IsUnchanged(b.before, b.spec), b.change.Entry.Figures
		if e.o.faults != "standard" { // the standard faults replace the scenario's own
			in.Lost = slices.Concat(in.Lost, b.change.Untested)
		}
	}
	if e.o.guarantees {
		return []gate.Case{gate.Guarantees(&in)}, gate.Entry{}, nil
	}
	if e.o.faults == "standard" {
		cases, err := e.standardFaults(ctx, b, &in)
		return cases, gate.Entry{}, err
	}
	if err := e.runs(ctx, b, &in); errors.Is(err, errTimeUp) {
		return []gate.Case{gate.Unrun(&in)}, gate.Entry{}, nil
	} else if err != nil {
		return nil, gate.Entry{}, err
	}
	c, err := gate.Judge(&in)
	c.Seconds = time.Since(begun).Seconds()
	if in.Now.Set.Partial { // figures of fewer runs would be other ones each time
		return []gate.Case{c}, gate.Entry{}, err
	}
	return []gate.Case{c}, gate.EntryOf(filepath.ToSlash(b.text.name), b.spec, gate.GuaranteeLines(b.spec), in.First), err
}

// runs runs a scenario, and the baseline's as often where that is another one.
func (e *examiner) runs(ctx context.Context, b *candidate, in *gate.Input) error {
	pair := b.before != nil && !in.Unchanged
	set, first, err := e.settle(ctx, b.spec, pair)
	if err != nil {
		return err
	}
	in.Now.Set, in.First = set, gate.Figures(first)
	if b.before == nil {
		return nil
	}
	aligned, renamed := b.change.Align(b.before, b.spec)
	before := set
	if pair {
		if before, err = e.runBefore(ctx, b, aligned, renamed, set.Replications); err != nil {
			return err
		}
	}
	in.Before = &gate.Side{Spec: aligned, Set: judged(before, aligned)}
	return nil
}

// runBefore runs the baseline's scenario under the current names and with the current seed, so that
// both versions share their random numbers.
func (e *examiner) runBefore(ctx context.Context, b *candidate, aligned *scenario.Spec, renamed bool, runs int) (*result.Set, error) {
	run := func(spec scenario.Spec) (*result.Set, error) {
		spec.Seed, spec.Replications = b.spec.Seed, runs
		return e.once(ctx, &spec, b.spec.Name+" as it was", nil)
	}
	if !renamed || len(aligned.Alerts) == 0 {
		return run(*aligned)
	}
	// The baseline's alert rules select series by the old names, so they need a run of their own.
	original, err := run(*b.before)
	if err != nil {
		return nil, err
	}
	withoutRules := *aligned
	withoutRules.Alerts = nil
	set, err := run(withoutRules)
	if err == nil {
		set.Alerts = original.Alerts
	}
	return set, err
}

// judged is a result with the verdicts of a scenario's objectives. The result itself keeps its own.
func judged(set *result.Set, spec *scenario.Spec) *result.Set {
	own := *set
	objectives.Judge(&own, spec)
	return &own
}

// settle runs a scenario as often as its verdicts need, in doublings, while there is time. first
// is the result of as many runs as the scenario asks for.
func (e *examiner) settle(ctx context.Context, spec *scenario.Spec, pair bool) (set, first *result.Set, err error) {
	begun := time.Now()
	until := begun.Add(time.Until(e.ends) / time.Duration(e.left)) // each scenario has its share of what is left
	more := func(done *result.Set) int {
		objectives.Judge(done, spec)
		set = done
		if first == nil {
			first = done
		}
		n := done.Replications
		if enough := !pair || n >= leastPaired; enough && settled(done.Objectives, n) {
			return n
		}
		// Twice the runs take as long again; those of the baseline's scenario as long as all.
		cost := time.Since(begun)
		if pair {
			cost *= 3
		}
		if n >= leastPaired && time.Now().Add(cost).After(until) {
			return n
		}
		return 2 * n
	}
	last, err := e.once(ctx, spec, spec.Name, more)
	if err != nil {
		return nil, nil, err
	}
	if set == nil { // time was up before the scenario's own number of runs was done
		set, first = last, last
	}
	return set, first, nil
}

// settled reports whether no verdict would come of more runs.
func settled(objectives []result.ObjectiveResult, n int) bool {
	for i := range objectives {
		if o := &objectives[i]; o.Verdict == result.Inconclusive && o.Needs > n {
			return false
		}
	}
	return true
}

// once runs a scenario until it is done or time is up. More says how many runs there shall be.
func (e *examiner) once(ctx context.Context, spec *scenario.Spec, called string, more func(*result.Set) int) (*result.Set, error) {
	if err := planes([]*scenario.Spec{spec}, e.o.plane); err != nil {
		return nil, err
	}
	limited, cancel := context.WithDeadline(ctx, e.ends)
	defer cancel()
	shown := *spec
	shown.Name = called
	options := kafkasim.Options{Plane: e.o.plane, Workers: e.o.parallel}
	set, err := e.evaluate(limited, spec, options, e.watch(&shown, e.o.quiet), func(o *models.Options) { o.More = more })
	switch {
	case ctx.Err() != nil:
		return nil, &codedError{exitInterrupted, errors.New("interrupted")}
	case err != nil && !errors.Is(err, context.DeadlineExceeded):
		return nil, fmt.Errorf("%s: %w", called, err)
	case set == nil || set.Replications == 0:
		return nil, errTimeUp
	}
	return set, nil
}
