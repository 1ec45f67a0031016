package scenarios

import (
	"github.com/kafkasim/kafkasim/scenarios/parse"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// Spec is a complete and valid scenario.
type Spec = scenario.Spec

// Problem is a mistake in a scenario file, with its position.
type Problem = scenario.Problem

// Override replaces one value of a scenario file, as --set PATH=VALUE does.
type Override = scenario.Override

// Parse parses and validates a scenario file. It returns either a complete and valid Spec, or nil
// and every problem of the file, in file order. Messages refer to the file by name. Overrides
// replace values before anything is validated.
//
// Parse reads no other file. Use parse.Scenario for a scenario that imports files.
func Parse(name string, source []byte, overrides []Override) (*Spec, []Problem) {
	return parse.Scenario(name, source, parse.Options{Overrides: overrides})
}
