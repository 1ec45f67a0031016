package verify

import (
	"encoding/json"
	"slices"
	"strings"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios/diag"
)

// This file upgrades verifications of format 1, which have no "format" key. They may have sentences without their
// facts, so those are derived from the words. The wordings are those of released versions: never edit them to follow a
// reworded message.

// upgrade converts a file to the current format. text is the JSON from which it was decoded.
func (f *verificationFile) upgrade(text []byte) error {
	if f.Format > 1 {
		return nil
	}
	var keys struct {
		Scenarios []struct {
			Facts *ScenarioFacts `json:"facts"`
		} `json:"scenarios"`
	}
	if err := json.Unmarshal(text, &keys); err != nil {
		return err
	}
	for i, stored := range keys.Scenarios {
		s := &f.Scenarios[i]
		if stored.Facts == nil {
			s.Facts = s.parseFacts()
		}
		if s.PlotData != nil {
			about := result.About{Faults: s.PlotData.Faults} // They share their elements.
			about.UpgradeFaults()
		}
	}
	return nil
}

func (s *ScenarioResult) parseFacts() (facts ScenarioFacts) {
	for i, text := range s.Explanation {
		if strings.HasPrefix(text, "Far off: ") {
			facts.FailedPredictions = append(facts.FailedPredictions, i)
		}
	}
	for i, text := range s.Warnings {
		if parseWarningKind(text) == diag.MeasurementDisturbed {
			facts.Disturbances = append(facts.Disturbances, i)
		}
	}
	facts.HasModelCaveat = slices.ContainsFunc(s.InputAmbiguities, func(text string) bool {
		return parseWarningKind(text) == diag.UnsimulatedOverload
	})
	return facts
}

// parseWarningKind returns the kind of a warning that may follow the origin of its result, as in "measured: repetition
// 2 was disturbed: …".
func parseWarningKind(text string) diag.Kind {
	text = strings.TrimPrefix(strings.TrimPrefix(text, "measured: "), "simulated: ")
	return result.UpgradeWarnings([]string{text})[0].Kind
}
