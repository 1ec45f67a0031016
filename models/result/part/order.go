package part

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
)

// SortAndValidate returns the partial results sorted by run number. They must come from the same
// simulation and cover every run exactly once. Otherwise the error lists every problem and how to
// fix it.
func SortAndValidate(parts []*PartialResult) ([]*PartialResult, error) {
	if len(parts) == 0 {
		return nil, nil
	}
	var problems []error
	for _, p := range parts[1:] {
		if mismatch := p.describeMismatch(parts[0]); mismatch != "" {
			problems = append(problems,
				fmt.Errorf("%s and %s cannot be merged: %s", parts[0].FileName, p.FileName, mismatch))
		}
	}
	if len(problems) > 0 {
		return nil, errors.Join(problems...)
	}
	sorted := slices.Clone(parts)
	slices.SortStableFunc(sorted, func(a, b *PartialResult) int {
		return cmp.Or(cmp.Compare(a.RunRange.First, b.RunRange.First), cmp.Compare(a.RunRange.Last, b.RunRange.Last))
	})
	// last is the highest run number covered so far, and lastPart is the partial result that has it
	last := 0
	lastPart := sorted[0]
	for _, p := range sorted {
		if p.RunRange.First <= last {
			overlap := RunRange{p.RunRange.First, min(p.RunRange.Last, last)}
			problems = append(problems, fmt.Errorf("%s and %s both contain runs %s; remove one of them",
				lastPart.FileName, p.FileName, overlap))
		}
		problems = append(problems, p.missingPartError(RunRange{last + 1, p.RunRange.First - 1}))
		if p.completedRuns < p.RunRange.Count() {
			problems = append(problems, fmt.Errorf("%s was interrupted after %d of %d runs; run it again:\n  %s",
				p.FileName, p.completedRuns, p.RunRange.Count(), p.rerunCommand(p.RunRange, p.FileName)))
		}
		if p.RunRange.Last > last {
			last = p.RunRange.Last
			lastPart = p
		}
	}
	return sorted, errors.Join(append(problems, lastPart.missingPartError(RunRange{
		last + 1, lastPart.SharedRunInfo.Replications,
	}))...)
}

// missingPartError returns an error with the command that simulates the missing range of runs, or
// nil if the range is empty.
func (p *PartialResult) missingPartError(s RunRange) error {
	if s.Count() <= 0 {
		return nil
	}
	return fmt.Errorf("runs %s are missing; create them with:\n  %s",
		s, p.rerunCommand(s, fmt.Sprintf("part-%d-%d.json", s.First, s.Last)))
}

// rerunCommand returns the command line that simulates the given range of runs and writes them to
// file.
func (p *PartialResult) rerunCommand(s RunRange, file string) string {
	return fmt.Sprintf("%s --part %s --json %s", p.RerunCommand, s, file)
}

// describeMismatch explains why two partial results do not come from the same simulation. It
// returns "" if they do.
func (p *PartialResult) describeMismatch(other *PartialResult) string {
	a, b := &other.SharedRunInfo, &p.SharedRunInfo
	switch {
	case a.Header.Scenario != b.Header.Scenario:
		return fmt.Sprintf("they have different scenarios (%s and %s)", a.Header.Scenario, b.Header.Scenario)
	case a.Header.Seed != b.Header.Seed:
		return fmt.Sprintf("they have different seeds (%d and %d)", a.Header.Seed, b.Header.Seed)
	case a.Header.Version != b.Header.Version:
		return fmt.Sprintf("they were written by different versions of kafkasim (%s and %s)",
			a.Header.Version, b.Header.Version)
	case a.Header.Plane != b.Header.Plane:
		return fmt.Sprintf("they use different models (--plane %s and %s)", a.Header.Plane, b.Header.Plane)
	case a.IsModelFixed != b.IsModelFixed:
		return "only one of them was run with --plane flow"
	case a.Replications != b.Replications:
		return fmt.Sprintf("they have different run totals (%d and %d); pass the same --runs to every part",
			a.Replications, b.Replications)
	case a.Header.SpecSHA256 != b.Header.SpecSHA256:
		return fmt.Sprintf(
			"scenario %s was edited in between, or run with different --set flags (hashes %.12s and %.12s)",
			a.Header.Scenario, a.Header.SpecSHA256, b.Header.SpecSHA256,
		)
	}
	return ""
}
