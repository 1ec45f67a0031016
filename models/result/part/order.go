package part

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
)

// SortAndValidate returns the parts sorted by replication. If they do not form one complete run,
// the error lists every problem and how to fix it.
func SortAndValidate(parts []*Part) ([]*Part, error) {
	if len(parts) == 0 {
		return nil, nil
	}
	var problems []error
	for _, p := range parts[1:] {
		if mismatch := p.describeMismatch(parts[0]); mismatch != "" {
			problems = append(problems, fmt.Errorf("%s and %s are of different runs: %s", parts[0].Name, p.Name, mismatch))
		}
	}
	if len(problems) > 0 {
		return nil, errors.Join(problems...)
	}
	sorted := slices.Clone(parts)
	slices.SortStableFunc(sorted, func(a, b *Part) int {
		return cmp.Or(cmp.Compare(a.Span.First, b.Span.First), cmp.Compare(a.Span.Last, b.Span.Last))
	})
	last, lastPart := 0, sorted[0] // the highest replication covered so far, and the part that contains it
	for _, p := range sorted {
		if p.Span.First <= last {
			overlap := Span{p.Span.First, min(p.Span.Last, last)}
			problems = append(problems, fmt.Errorf("%s and %s both have the runs %s; leave one of them out", lastPart.Name, p.Name, overlap))
		}
		problems = append(problems, p.missingPartError(Span{last + 1, p.Span.First - 1}))
		if p.completedRuns < p.Span.Count() {
			problems = append(problems, fmt.Errorf("%s was interrupted after %d of %d runs; run it again:\n  %s",
				p.Name, p.completedRuns, p.Span.Count(), p.rerunCommand(p.Span, p.Name)))
		}
		if p.Span.Last > last {
			last, lastPart = p.Span.Last, p
		}
	}
	return sorted, errors.Join(append(problems, lastPart.missingPartError(Span{last + 1, lastPart.Run.Replications}))...)
}

// missingPartError returns an error with the command that produces the missing span, or nil if the
// span is empty.
func (p *Part) missingPartError(s Span) error {
	if s.Count() <= 0 {
		return nil
	}
	return fmt.Errorf("no part has the runs %s; make it:\n  %s", s, p.rerunCommand(s, fmt.Sprintf("part-%d-%d.json", s.First, s.Last)))
}

// rerunCommand returns the command line that produces the given span of the same run.
func (p *Part) rerunCommand(s Span, file string) string {
	return fmt.Sprintf("%s --part %s --json %s", p.Command, s, file)
}

// describeMismatch explains why two parts do not belong to the same run. It returns "" if they do.
func (p *Part) describeMismatch(other *Part) string {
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
