package part

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
)

// Order returns parts in the order of their replications, or everything that keeps them from
// being one whole run, each with what to do.
func Order(parts []*Part) ([]*Part, error) {
	if len(parts) == 0 {
		return nil, nil
	}
	var problems []error
	for _, p := range parts[1:] {
		if words := p.differs(parts[0]); words != "" {
			problems = append(problems, fmt.Errorf("%s and %s are of different runs: %s", parts[0].Name, p.Name, words))
		}
	}
	if len(problems) > 0 {
		return nil, errors.Join(problems...)
	}
	sorted := slices.Clone(parts)
	slices.SortStableFunc(sorted, func(a, b *Part) int {
		return cmp.Or(cmp.Compare(a.Span.First, b.Span.First), cmp.Compare(a.Span.Last, b.Span.Last))
	})
	last, before := 0, sorted[0] // replication up to which there are parts, and the part that has it
	for _, p := range sorted {
		if p.Span.First <= last {
			both := Span{p.Span.First, min(p.Span.Last, last)}
			problems = append(problems, fmt.Errorf("%s and %s both have the runs %s; leave one of them out", before.Name, p.Name, both))
		}
		problems = append(problems, p.missing(Span{last + 1, p.Span.First - 1}))
		if p.done < p.Span.Count() {
			problems = append(problems, fmt.Errorf("%s was interrupted after %d of %d runs; run it again:\n  %s",
				p.Name, p.done, p.Span.Count(), p.again(p.Span, p.Name)))
		}
		if p.Span.Last > last {
			last, before = p.Span.Last, p
		}
	}
	return sorted, errors.Join(append(problems, before.missing(Span{last + 1, before.Run.Replications}))...)
}

// missing says how to make a part that nobody has given; nil where the span is empty.
func (p *Part) missing(s Span) error {
	if s.Count() <= 0 {
		return nil
	}
	return fmt.Errorf("no part has the runs %s; make it:\n  %s", s, p.again(s, fmt.Sprintf("part-%d-%d.json", s.First, s.Last)))
}

// again is the command that makes a part of the same run.
func (p *Part) again(s Span, file string) string {
	return fmt.Sprintf("%s --part %s --json %s", p.Command, s, file)
}

// differs says in what two parts are not of one run; "" if they are.
func (p *Part) differs(other *Part) string {
	a, b := &other.Run, &p.Run
	switch {
	case a.Header.Scenario != b.Header.Scenario:
		return fmt.Sprintf("of the scenarios %s and %s", a.Header.Scenario, b.Header.Scenario)
	case a.Header.Seed != b.Header.Seed:
		return fmt.Sprintf("with the seeds %d and %d", a.Header.Seed, b.Header.Seed)
	case a.Header.Version != b.Header.Version:
		return fmt.Sprintf("by kafkasim %s and %s", a.Header.Version, b.Header.Version)
	case a.Header.Plane != b.Header.Plane:
		return fmt.Sprintf("with --plane %s and %s", a.Header.Plane, b.Header.Plane)
	case a.Replications != b.Replications:
		return fmt.Sprintf("of %d and %d runs in all; give each the same --runs", a.Replications, b.Replications)
	case a.Header.SpecSHA256 != b.Header.SpecSHA256:
		return fmt.Sprintf("the scenario %s was changed in between, or run with another --set (%.12s and %.12s)", a.Header.Scenario, a.Header.SpecSHA256, b.Header.SpecSHA256)
	}
	return ""
}
