// Package part stores partial results, so that the runs of a scenario can be spread over several
// machines. Each run is stored exactly as a result.Builder receives it. Merging the parts therefore
// gives the same result, bit for bit, as doing all runs on one machine.
package part

import (
	"fmt"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios/diag"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// FormatVersion is the version of the part file format (CONTRIBUTING.md).
const FormatVersion = 2

// A Run holds the data that is common to all partial results of a simulation that is spread over
// several machines.
type Run struct {
	Header       result.Header
	Warnings     []string        // warnings about the scenario itself
	WarningKinds []diag.Kind     // the kind of each warning
	Files        []scenario.File // configuration files that the scenario imports
	Replications int             // total number of runs on all machines
	IsModelFixed bool            // whether the user asked for the flow model alone
}

// NewRun returns the data that all parts of a scenario's simulation share.
func NewRun(header result.Header, spec *scenario.Spec) Run {
	r := Run{Header: header, Files: spec.Files, Replications: spec.Replications}
	for _, w := range result.ScenarioWarnings(spec) {
		r.Warnings = append(r.Warnings, w.Text)
		r.WarningKinds = append(r.WarningKinds, w.Kind)
	}
	return r
}

// warnings returns the warnings about the scenario, which have no fields besides their kind.
func (r *Run) warnings() (warnings []diag.Warning) {
	for i, kind := range r.WarningKinds {
		warnings = append(warnings, kind.Warning(r.Warnings[i]))
	}
	return warnings
}

// A RunRange is an inclusive range of run numbers, which start at 1.
type RunRange struct{ First, Last int }

// Count returns the number of runs in the range.
func (s RunRange) Count() int { return s.Last - s.First + 1 }

// String formats the range in the syntax of the --part flag.
func (s RunRange) String() string { return fmt.Sprintf("%d..%d", s.First, s.Last) }

// Merge combines the partial results of all machines into one result. The parts must have been
// sorted by SortAndValidate. forEach distributes the work and does not affect the result.
func Merge(parts []*PartialResult, forEach result.ForEachFunc) (*result.Set, error) {
	shared := &parts[0].SharedRunInfo
	builder := result.NewBuilder(shared.Header)
	builder.AddWarnings(shared.warnings())
	var incidents []result.Incident
	for _, p := range parts {
		partIncidents, err := p.decodeRuns(builder.Add)
		if err != nil {
			return nil, fmt.Errorf("%s: %w", p.FileName, err)
		}
		incidents = append(incidents, partIncidents...)
	}
	set := builder.BuildWith(forEach)
	set.Incidents = result.DescribeIncidents(incidents)
	return set, nil
}
