package main

import (
	"context"
	"errors"
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/standard"
	"github.com/kafkasim/kafkasim/reports/compare/gate"
	"github.com/kafkasim/kafkasim/scenarios/parse"
)

// standardFaults judges a scenario under the standard faults, a case for each. It fails where a
// guarantee is broken and where the baseline's setup does better; without a baseline it reports.
func (e *examiner) standardFaults(ctx context.Context, b *candidate, in *gate.Input) ([]gate.Case, error) {
	out := []gate.Case{gate.Guarantees(in)}
	cases, skipped := standard.Of(b.spec, b.text.read)
	var before []standard.Case
	if b.before != nil {
		before, _ = standard.Of(b.before, parse.ReadFiles(b.change.Entry.Files))
	}
	for _, words := range skipped {
		e.notes = append(e.notes, b.spec.Name+": skipped "+words)
	}
	for i, c := range cases {
		begun := time.Now()
		own := candidate{text: b.text, spec: c.Spec, change: b.change}
		if k := slices.IndexFunc(before, func(o standard.Case) bool { return o.Name == c.Name }); k >= 0 {
			own.before = before[k].Spec
		}
		e.left = len(cases) - i + len(cases)*e.after
		judged := gate.Input{Source: in.Source, Now: gate.Side{Spec: c.Spec}, Alpha: e.alpha / float64(len(cases)), Reporting: true, Scope: in.Scope}
		judged.Unchanged = own.before != nil && gate.IsUnchanged(own.before, c.Spec)
		err := e.runs(ctx, &own, &judged)
		var one gate.Case
		switch {
		case errors.Is(err, errTimeUp):
			one = gate.Unrun(&judged)
		case err != nil:
			return nil, err
		default:
			judged.Broken = standard.BrokenPromise(c.Spec, judged.Now.Set)
			if one, err = gate.Judge(&judged); err != nil {
				return nil, err
			}
		}
		one.Name, one.Seconds = b.spec.Name+": "+c.Words, time.Since(begun).Seconds()
		out = append(out, one)
	}
	return out, nil
}
