package main

import (
	"fmt"

	"github.com/kafkasim/kafkasim/reports/capacity"
	"github.com/kafkasim/kafkasim/scenarios/parse"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// fits says whether the cluster of a scenario carries the topics and clients of another file too.
func (s *session) fits(scenario text, cluster *capacity.Cluster, json *file, o *planOptions) error {
	spec, err := s.withAdded(scenario, o.add)
	if err != nil {
		return err
	}
	after, err := o.questionOf(spec)
	if err != nil {
		return usage(err)
	}
	after.Demand.Within(&spec.Clusters[0])
	report, fits := cluster.ReportAdded(o.add, spec, after)
	err = s.writeClusterReport(report, json, o)
	if err == nil && !fits {
		return ended(exitFailed)
	}
	return err
}

// withAdded is a scenario with what another file adds. Files that either names are looked for beside both.
func (s *session) withAdded(scenarioText text, name string) (*scenario.Spec, error) {
	source, err := s.input(name, maxSource)
	if err != nil {
		return nil, usage(fmt.Errorf("--add: %w", err))
	}
	specs, err := s.parseAll([]text{scenarioText}, func(t text) (*scenario.Spec, []scenario.Problem) {
		return parse.Scenario(t.name, t.source, parse.Options{Overrides: t.changes, Added: &scenario.File{Name: name, Text: string(source)}, ReadFile: func(file string) ([]byte, error) {
			if t.read != nil {
				if found, err := t.read(file); err == nil {
					return found, nil
				}
			}
			return s.filesBeside(name)(file)
		}})
	})
	if err != nil {
		return nil, err
	}
	return specs[0], nil
}
