package compare

import (
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// DefaultRuns is the default minimum number of replications for comparing scenarios. If all 12
// pairs of runs differ in the same direction, the p-value is 2⁻¹¹. That is significant at the 5%
// level even after correcting for a hundred compared metrics.
const DefaultRuns = 12

// Pairing returns the seed and the number of runs with which scenarios can be compared run by run with each other, and
// with a saved result, which may be nil. There must be a scenario. The values are those of the result, because they
// cannot be changed, unless it was measured on real Kafka. Otherwise they are the first scenario's seed and the largest
// number of runs, at least DefaultRuns.
func Pairing(specs []*scenario.Spec, saved *result.Set) (seed uint64, runs int) {
	if saved != nil && saved.Origin == result.Simulated {
		return saved.Seed, saved.Replications
	}

	runs = DefaultRuns
	for _, spec := range specs {
		runs = max(runs, spec.Replications)
	}
	return specs[0].Seed, runs
}

// A TableHeader identifies the simulations behind a table of several variants of a scenario.
type TableHeader struct {
	Version       string                `json:"version"` // kafkasim version that produced the table
	Scenario      string                `json:"scenario"`
	HardwareGuess *result.HardwareGuess `json:"hardware_guess,omitempty"` // of the first result that has one
	Model         string                `json:"plane"`
	Replications  int                   `json:"replications"`
	Seed          uint64                `json:"seed"`
}

// NewTableHeader returns the header for the result of the first variant, without HardwareGuess.
func NewTableHeader(s *result.Set) TableHeader {
	return TableHeader{
		Version: s.Version, Scenario: s.Scenario, Model: s.Plane, Replications: s.Replications, Seed: s.Seed,
	}
}
