package main

import (
	"errors"
	"fmt"
	"io/fs"
	"path/filepath"
	"slices"

	"github.com/spf13/cobra"

	"github.com/kafkasim/kafkasim/models"
	"github.com/kafkasim/kafkasim/reports/alerts"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

func (s *session) addAlertsFlag(cmd *cobra.Command) {
	cmd.Flags().StringArrayVar(&s.alertRuleFiles, "alerts", nil,
		"evaluate the Prometheus alert rules in `FILE` (a rule file or a PrometheusRule) in each run; repeatable")
}

// withAlertRules returns t with the --alerts rule files added, as if the scenario listed them. The
// paths are made relative to the scenario's directory, so that a baseline file that stores them is
// valid in every checkout.
func (s *session) withAlertRules(t scenarioText) scenarioText {
	var names []string
	for _, name := range s.alertRuleFiles {
		if !filepath.IsAbs(name) {
			name = pathRelativeToScenario(t.name, name)
		}
		names = append(names, name)
		t.alertOverrides = append(t.alertOverrides, scenario.Override{
			Path: scenario.AppendAlertsOverridePath, Value: name,
		})
	}
	read := s.relativeFileReader(t.name)
	if t.readFile == nil && len(names) > 0 { // Let a scenario from stdin read the --alerts files, but no other files.
		t.readFile = func(name string) ([]byte, error) {
			if !slices.Contains(names, name) {
				return nil, &fs.PathError{
					Op: "open", Path: name, Err: errors.New("a scenario read from stdin cannot refer to other files"),
				}
			}
			return read(name)
		}
	}
	return t
}

// alertRuleProblems returns the problems in a scenario's alert rule files. Each problem's line and
// column are moved into its file name, because they are positions in the rule file rather than in
// the scenario file.
func alertRuleProblems(spec *scenario.Spec) []scenario.Problem {
	_, problems := alerts.Read(spec.Alerts)
	for i := range problems {
		p := &problems[i]
		if !filepath.IsAbs(p.File) {
			p.File = filepath.Join(filepath.Dir(spec.Source), p.File)
		}
		if p.Line > 0 {
			p.File = fmt.Sprintf("%s:%d:%d", p.File, p.Line, p.Column)
			p.Line = 0
		}
	}
	return problems
}

// loadAlerts calls alerts.Load and wraps any error as a usage error.
func loadAlerts(spec *scenario.Spec, model string) (models.AlertEvaluator, error) {
	evaluate, err := alerts.Load(spec, model)
	return evaluate, usageError(err)
}
