package verify

import (
	"slices"
	"strings"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios/diag"
)

// parseStoredFacts derives the facts of a scenario that was stored without them from its sentences. The
// wordings are those of released versions, so never edit them to follow a reworded message.
func (s *ScenarioResult) parseStoredFacts() (facts ScenarioFacts) {
	for i, text := range s.Explanation {
		if strings.HasPrefix(text, "Far off: ") {
			facts.FailedPredictions = append(facts.FailedPredictions, i)
		}
	}
	for i, text := range s.Warnings {
		if result.StoredWarningKind(text) == diag.MeasurementDisturbed {
			facts.Disturbances = append(facts.Disturbances, i)
		}
	}
	facts.HasModelCaveat = slices.ContainsFunc(s.InputAmbiguities, func(text string) bool {
		return result.StoredWarningKind(text) == diag.UnsimulatedOverload
	})
	return facts
}
