package main

import (
	"github.com/kafkasim/kafkasim/internal/plan"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios/parse"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// reportAddedWorkload reports whether the scenario's cluster can also handle the topics and clients
// in the --add file. If it cannot, the returned error carries exitObjectiveFailed.
func (s *session) reportAddedWorkload(
	cluster *plan.ExistingCluster, base scenarioText, o *planOptions,
) error {
	name := o.addedWorkloadPath
	source, err := s.readInput(name, maxInputBytes)
	if err != nil {
		return usageErrorf("--add: %w", err)
	}
	combined, err := cluster.WithAddedLoad(source, func(added []byte) plan.ParseFunc {
		return s.parserWithAddedWorkload(base, &scenario.File{Name: name, Text: string(added)})
	})
	if err != nil {
		return s.reportPlanError(err)
	}
	report, fit := cluster.ReportOnAddedLoad(name, combined.Spec, combined.PlanningRequest)
	err = s.writeCapacityReport(o, report, fit)
	if err == nil && report.Answer.Verdict == result.Inconclusive {
		return silentExitError(exitInconclusive)
	}
	if err == nil && !fit.Fits {
		return silentExitError(exitObjectiveFailed)
	}
	return err
}

// parserWithAddedWorkload returns a parser for versions of the base scenario, merged with the topics and clients in the
// added file. Referenced files are looked up next to the scenario first, then next to the added file.
func (s *session) parserWithAddedWorkload(base scenarioText, added *scenario.File) plan.ParseFunc {
	readFile := func(file string) ([]byte, error) {
		if base.readFile != nil {
			if found, err := base.readFile(file); err == nil {
				return found, nil
			}
		}
		return s.relativeFileReader(added.Name)(file)
	}
	return func(text []byte, overrides []scenario.Override) (*scenario.Spec, []scenario.Problem) {
		return parse.Scenario(base.name, text, parse.Options{Overrides: overrides, Added: added, ReadFile: readFile})
	}
}
