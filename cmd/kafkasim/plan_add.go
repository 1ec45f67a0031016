package main

import (
	"fmt"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios/parse"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// reportAddedWorkload reports whether the scenario's cluster can also handle the topics and clients
// in the --add file. If it cannot, the returned error carries exitObjectiveFailed.
func (s *session) reportAddedWorkload(cluster *existingCluster, out map[string]*outputFile, o *planOptions) error {
	name := o.addedWorkloadPath
	source, err := s.readInput(name, maxInputBytes)
	if err != nil {
		return usageError(fmt.Errorf("--add: %w", err))
	}
	parseBoth := func(base scenarioText, added []byte) (*scenario.Spec, []scenario.Problem) {
		return s.parseWithAddedWorkload(base, &scenario.File{Name: name, Text: string(added)})
	}
	specs, err := s.parseScenarios([]scenarioText{cluster.workload.scenarioText},
		func(t scenarioText) (*scenario.Spec, []scenario.Problem) { return parseBoth(t, source) })
	if err != nil {
		return err
	}
	combined, err := cluster.clusterOf(specs[0])
	if err != nil {
		return err
	}
	cluster.checkGuessesWithAddedLoad(source, combined.HasRoomForLoad(), parseBoth)
	report, fit := cluster.ReportOnAddedLoad(name, combined.Spec, combined.PlanningRequest)
	err = s.writeCapacityReport(o, out, report, fit)
	if err == nil && report.Answer.Verdict == result.Inconclusive {
		return silentExitError(exitInconclusive)
	}
	if err == nil && !fit.Fits {
		return silentExitError(exitObjectiveFailed)
	}
	return err
}

// parseWithAddedWorkload parses the base scenario merged with the topics and clients in the added
// file. Referenced files are looked up next to the scenario first, then next to the added file.
func (s *session) parseWithAddedWorkload(base scenarioText, added *scenario.File) (*scenario.Spec, []scenario.Problem) {
	return parse.Scenario(base.name, base.source, parse.Options{
		Overrides: base.overrides,
		Added:     added,
		ReadFile: func(file string) ([]byte, error) {
			if base.readFile != nil {
				if found, err := base.readFile(file); err == nil {
					return found, nil
				}
			}
			return s.relativeFileReader(added.Name)(file)
		},
	})
}
