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

// alertsFlag is --alerts of a subcommand.
func (s *session) alertsFlag(cmd *cobra.Command) {
	cmd.Flags().StringArrayVar(&s.rules, "alerts", nil, "evaluate Prometheus' rules in each run: a rule `FILE` or a PrometheusRule; repeatable")
}

// withRules adds the files of --alerts to a scenario, by their way from its folder, as if it named them: a baseline
// then means the same in every checkout.
func (s *session) withRules(t text) text {
	var names []string
	for _, name := range s.rules {
		folder, _ := filepath.Abs(filepath.Dir(t.name))
		file, _ := filepath.Abs(name)
		if way, err := filepath.Rel(folder, file); err == nil && !filepath.IsAbs(name) {
			name = filepath.ToSlash(way)
		}
		names, t.rules = append(names, name), append(t.rules, scenario.Override{Path: scenario.AddAlerts, Value: name})
	}
	if read := s.filesBeside(t.name); t.read == nil && len(names) > 0 { // a scenario on stdin has no files of its own
		t.read = func(name string) ([]byte, error) {
			if !slices.Contains(names, name) {
				return nil, &fs.PathError{Op: "open", Path: name, Err: errors.New("a scenario on stdin reads no files")}
			}
			return read(name)
		}
	}
	return t
}

// ruleProblems are those of a scenario's rule files. They have their line in their name, as it is none of the scenario's.
func ruleProblems(spec *scenario.Spec) []scenario.Problem {
	_, problems := alerts.Read(spec.Alerts)
	for i := range problems {
		p := &problems[i]
		if !filepath.IsAbs(p.File) {
			p.File = filepath.Join(filepath.Dir(spec.Source), p.File)
		}
		if p.Line > 0 {
			p.File, p.Line = fmt.Sprintf("%s:%d:%d", p.File, p.Line, p.Column), 0
		}
	}
	return problems
}

// loadAlerts is alerts.Load with the exit code for wrong usage.
func loadAlerts(spec *scenario.Spec, plane string) (models.AlertEvaluator, error) {
	evaluate, err := alerts.Load(spec, plane)
	return evaluate, usage(err)
}
