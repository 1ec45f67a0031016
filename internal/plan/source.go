package plan

import (
	"slices"
	"strings"

	"github.com/kafkasim/kafkasim/scenarios/formats/suggested"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// A Source is the text of a scenario, with its overrides.
type Source struct {
	Name      string
	Text      []byte
	Overrides []scenario.Override
	Parse     ParseFunc
}

// A ParseFunc parses a version of a scenario, and reads the files that it references.
type ParseFunc func(text []byte, overrides []scenario.Override) (*scenario.Spec, []scenario.Problem)

// An InvalidScenarioError holds the problems of a scenario. Its message is that of the first.
type InvalidScenarioError struct {
	Text     []byte
	Problems []scenario.Problem
}

func (e *InvalidScenarioError) Error() string { return e.Problems[0].Message }

// ParseWith parses the scenario with further overrides. An error is an *InvalidScenarioError.
func (s Source) ParseWith(overrides ...scenario.Override) (*scenario.Spec, error) {
	spec, problems := s.Parse(s.Text, slices.Concat(s.Overrides, overrides))
	if len(problems) > 0 {
		return nil, &InvalidScenarioError{s.Text, problems}
	}
	return spec, nil
}

// WithoutSuggestions removes the lines that `kafkasim init` has suggested, unless an override refers to an entry of
// their lists. It reports whether it has removed any.
func (s Source) WithoutSuggestions() (Source, bool) {
	text, count := suggested.Remove(s.Text)
	if count == 0 || slices.ContainsFunc(s.Overrides, func(o scenario.Override) bool {
		return strings.HasPrefix(o.Path, "objectives.") || strings.HasPrefix(o.Path, "faults.")
	}) {
		return s, false
	}
	s.Text = text
	return s, true
}
