package flow

import (
	"slices"

	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// A scenarioQuery tests a scenario for features.
type scenarioQuery struct{ *scenario.Spec }

func (s scenarioQuery) hasFault(matches func(*scenario.Fault) bool) bool {
	return slices.ContainsFunc(s.Faults, func(f scenario.Fault) bool { return matches(&f) })
}

func (s scenarioQuery) hasFaultOfKind(kinds ...scenario.FaultKind) bool {
	return s.hasFault(func(f *scenario.Fault) bool { return slices.Contains(kinds, f.Kind) })
}

func (s scenarioQuery) hasProducer(matches func(*scenario.Producer) bool) bool {
	return slices.ContainsFunc(s.Producers, func(p scenario.Producer) bool { return matches(&p) })
}

func (s scenarioQuery) hasGroup(matches func(*scenario.Group) bool) bool {
	return slices.ContainsFunc(s.Groups, func(g scenario.Group) bool { return matches(&g) })
}
