// Package part keeps what one machine has run of a scenario's replications, so that several
// machines' parts make the result that one machine would have had: each replication as a
// result.Builder takes it, to the last bit.
package part

import (
	"fmt"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// Format is the number of the file's format (CONTRIBUTING.md).
const Format = 1

// A Run is what all parts of a run have in common.
type Run struct {
	Header       result.Header
	Warnings     []string        // of the scenario alone
	Files        []scenario.File // that the scenario reads
	Replications int             // of all parts together
}

// A Span is replications from First to Last, both included; the first of all is 1.
type Span struct{ First, Last int }

// Count is how many replications a span has.
func (s Span) Count() int { return s.Last - s.First + 1 }

// String is the span as --part takes it.
func (s Span) String() string { return fmt.Sprintf("%d..%d", s.First, s.Last) }

// Merge makes the result of a run from all its parts, which are in order (see Order). The work
// is spread by each, on which the result does not depend.
func Merge(parts []*Part, each result.Each) (*result.Set, error) {
	builder := result.NewBuilder(parts[0].Run.Header)
	builder.WarnOf(parts[0].Run.Warnings)
	var incidents []result.Incident
	for _, p := range parts {
		more, err := p.replay(builder.Add)
		if err != nil {
			return nil, fmt.Errorf("%s: %w", p.Name, err)
		}
		incidents = append(incidents, more...)
	}
	set := builder.SetBy(each)
	set.Incidents = result.IncidentWords(incidents)
	return set, nil
}
