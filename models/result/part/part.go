// Package part stores the share of a scenario's replications that one machine has run. Each
// replication is stored exactly as a result.Builder receives it, so merging the parts from several
// machines gives the same result, bit for bit, as running everything on one.
package part

import (
	"fmt"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// FormatVersion is the version of the part file format (CONTRIBUTING.md).
const FormatVersion = 1

// A Run holds the data that all parts of a distributed run have in common.
type Run struct {
	Header       result.Header
	Warnings     []string        // warnings about the scenario itself
	Files        []scenario.File // files that the scenario imports
	Replications int             // total number of replications in all parts
}

// A Span is an inclusive range of replications, numbered from 1.
type Span struct{ First, Last int }

// Count returns the number of replications in the span.
func (s Span) Count() int { return s.Last - s.First + 1 }

// String formats the span in the syntax of the --part flag.
func (s Span) String() string { return fmt.Sprintf("%d..%d", s.First, s.Last) }

// Merge combines all parts of a run into its result. The parts must have been sorted by
// SortAndValidate. forEach distributes the work and does not affect the result.
func Merge(parts []*Part, forEach result.ForEachFunc) (*result.Set, error) {
	builder := result.NewBuilder(parts[0].Run.Header)
	builder.AddWarnings(parts[0].Run.Warnings)
	var incidents []result.Incident
	for _, p := range parts {
		partIncidents, err := p.replay(builder.Add)
		if err != nil {
			return nil, fmt.Errorf("%s: %w", p.Name, err)
		}
		incidents = append(incidents, partIncidents...)
	}
	set := builder.SetWith(forEach)
	set.Incidents = result.DescribeIncidents(incidents)
	return set, nil
}
