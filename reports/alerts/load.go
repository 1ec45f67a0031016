package alerts

import (
	"cmp"
	"fmt"

	"github.com/kafkasim/kafkasim/models"
	"github.com/kafkasim/kafkasim/models/result/scrape"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/scenarios/scenario/modelname"
)

// CheckSupported returns an error if a scenario has alert rules but would run in the yearly model,
// which cannot evaluate them.
func CheckSupported(spec *scenario.Spec, requestedModel string) error {
	modelName, err := models.ChooseModel(spec, requestedModel)
	if len(spec.Alerts) == 0 || err != nil || modelName != modelname.Yearly {
		return nil //nolint:nilerr // the simulation itself reports that no model supports the scenario
	}
	return fmt.Errorf("scenario %s: the yearly model cannot evaluate alert rules; remove them, "+
		"or measure their false alarms with `kafkasim alerts --judge`", spec.Name)
}

// Load parses a scenario's Prometheus rules and returns a function that evaluates them on a run. It
// returns an error if the rules are invalid or cannot be evaluated for this scenario. Load is a
// [models.AlertLoader].
func Load(spec *scenario.Spec, modelName string) (models.AlertEvaluator, error) {
	if err := cmp.Or(CheckSupported(spec, modelName), scrape.CheckMemoryLimit(spec)); err != nil {
		return nil, err
	}
	rules, problems := Read(spec.Alerts)
	switch {
	case len(problems) > 0:
		return nil, problems[0]
	case rules.AlertingRuleCount() == 0:
		return nil, fmt.Errorf("scenario %s has only recording rules; add the file with the alerting rules", spec.Name)
	}
	return rules.Evaluate, nil
}
