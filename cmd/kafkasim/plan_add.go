package main

import (
	"fmt"

	"github.com/kafkasim/kafkasim/reports/capacity"
	"github.com/kafkasim/kafkasim/scenarios/parse"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// reportAddedWorkload reports whether the scenario's cluster can also handle the topics and clients
// in the --add file. If it cannot, the returned error carries exitObjectiveFailed.
func (s *session) reportAddedWorkload(
	base scenarioText,
	cluster *capacity.Cluster,
	out map[string]*outputFile,
	o *planOptions,
) error {
	spec, err := s.parseWithAddedWorkload(base, o.addedWorkloadPath)
	if err != nil {
		return err
	}
	after, err := o.planRequestFromSpec(spec)
	if err != nil {
		return usageError(err)
	}
	after.Demand.SetZoneCountFromCluster(&spec.Clusters[0])
	report, fit := cluster.ReportOnAddedLoad(o.addedWorkloadPath, spec, after)
	err = s.writeCapacityReport(o, out, report, fit)
	if err == nil && report.HardwareGuess != nil {
		return silentExitError(exitInconclusive)
	}
	if err == nil && !fit.Fits {
		return silentExitError(exitObjectiveFailed)
	}
	return err
}

// parseWithAddedWorkload parses the base scenario merged with the topics and clients in the named
// file. Referenced files are looked up next to the scenario first, then next to the added file.
func (s *session) parseWithAddedWorkload(base scenarioText, name string) (*scenario.Spec, error) {
	source, err := s.readInput(name, maxInputBytes)
	if err != nil {
		return nil, usageError(fmt.Errorf("--add: %w", err))
	}
	specs, err := s.parseScenarios([]scenarioText{base}, func(t scenarioText) (*scenario.Spec, []scenario.Problem) {
		return parse.Scenario(t.name, t.source, parse.Options{
			Overrides: t.overrides,
			Added:     &scenario.File{Name: name, Text: string(source)},
			ReadFile: func(file string) ([]byte, error) {
				if t.readFile != nil {
					if found, err := t.readFile(file); err == nil {
						return found, nil
					}
				}
				return s.relativeFileReader(name)(file)
			},
		})
	})
	if err != nil {
		return nil, err
	}
	return specs[0], nil
}
