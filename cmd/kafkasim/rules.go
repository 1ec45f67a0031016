package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"path/filepath"
	"slices"

	"github.com/spf13/cobra"

	"github.com/kafkasim/kafkasim/models"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/models/result/scrape"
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

// checkAlertsSupported returns an error if a scenario has alert rules and its model cannot evaluate them.
func checkAlertsSupported(spec *scenario.Spec, asked string) error {
	if plane, err := models.ChoosePlane(spec, asked); len(spec.Alerts) == 0 || err != nil || plane != "years" {
		return nil //nolint:nilerr // the simulation reports that no model runs the scenario
	}
	return fmt.Errorf("scenario %s: the yearly model cannot evaluate alert rules; leave them out, "+
		"or see how often they fire without a cause with `kafkasim alerts --judge`", spec.Name)
}

// loadRules returns a scenario's rules, or the reason why they cannot be evaluated in its runs.
func loadRules(spec *scenario.Spec, plane string) (*alerts.Rules, error) {
	if err := cmp.Or(checkAlertsSupported(spec, plane), scrape.Affordable(spec)); err != nil {
		return nil, err
	}
	rules, problems := alerts.Read(spec.Alerts)
	switch {
	case len(problems) > 0:
		return nil, problems[0]
	case rules.Alerting() == 0:
		return nil, fmt.Errorf("scenario %s: its rules only record; name the file with those that alert too", spec.Name)
	}
	return rules, nil
}

// withAlerts evaluates a scenario's rules in each of its runs.
func withAlerts(simulate models.Simulator) models.Simulator {
	return func(ctx context.Context, spec *scenario.Spec, options models.Options) (*result.Set, error) {
		if len(spec.Alerts) == 0 {
			return simulate(ctx, spec, options)
		}
		rules, err := loadRules(spec, options.Plane)
		if err != nil {
			return nil, usage(err)
		}
		options.Alerts = rules.Evaluate
		return simulate(ctx, spec, options)
	}
}
