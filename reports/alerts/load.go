package alerts

import (
	"cmp"
	"fmt"

	"github.com/kafkasim/kafkasim/models"
	"github.com/kafkasim/kafkasim/models/result/scrape"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// CheckSupported returns an error if a scenario has alert rules and its model cannot evaluate them.
func CheckSupported(spec *scenario.Spec, asked string) error {
	if plane, err := models.ChooseModel(spec, asked); len(spec.Alerts) == 0 || err != nil || plane != "years" {
		return nil //nolint:nilerr // the simulation reports that no model runs the scenario
	}
	return fmt.Errorf("scenario %s: the yearly model cannot evaluate alert rules; leave them out, "+
		"or see how often they fire without a cause with `kafkasim alerts --judge`", spec.Name)
}

// Load reads a scenario's rules and returns their evaluator, or the reason why they cannot be
// evaluated in its runs. It is a [models.AlertLoader].
func Load(spec *scenario.Spec, plane string) (models.AlertEvaluator, error) {
	if err := cmp.Or(CheckSupported(spec, plane), scrape.CheckMemoryLimit(spec)); err != nil {
		return nil, err
	}
	rules, problems := Read(spec.Alerts)
	switch {
	case len(problems) > 0:
		return nil, problems[0]
	case rules.AlertingRuleCount() == 0:
		return nil, fmt.Errorf("scenario %s: its rules only record; name the file with those that alert too", spec.Name)
	}
	return rules.Evaluate, nil
}
