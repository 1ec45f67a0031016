package main

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"time"

	"github.com/spf13/cobra"

	"github.com/kafkasim/kafkasim/reports/alerts"
	"github.com/kafkasim/kafkasim/reports/alerts/drill"
	"github.com/kafkasim/kafkasim/reports/alerts/quality"
	"github.com/kafkasim/kafkasim/reports/render"
	"github.com/kafkasim/kafkasim/scenarios/quantity"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// alertsOptions holds the flags of `kafkasim alerts`.
type alertsOptions struct {
	drill.Options
	overrides                  []string
	detectWithin, jsonPath     string
	shouldEvaluateRules, quiet bool
}

func (s *session) alertsCommand() *cobra.Command {
	var o alertsOptions
	cmd := &cobra.Command{
		Use:   "alerts FILE|NAME",
		Short: "Write Prometheus' alert rules for a cluster, or judge yours",
		Long: "Put a scenario's cluster through failures and healthy days, and print a rule file for Prometheus:\n" +
			"rules for the cluster, each topic and each group, with thresholds that detect the failures in time\n" +
			"and stay quiet through deploys and restarts. How good they are goes to stderr.\n\n" +
			"With --alerts or --judge, print how good your rules are instead: when each fires for each failure,\n" +
			"its false alarms a month, which failure nobody notices, and which rules say the same.",
		Example: "  kafkasim alerts mine.yaml --within 5min > rules.yaml\n" +
			"  kafkasim alerts mine.yaml --alerts rules.yaml",
		Args: argCountBetween(1, 1),
		RunE: func(cmd *cobra.Command, args []string) error { return s.runAlerts(cmd.Context(), args, &o) },
	}
	addOverrideFlag(cmd, &o.overrides)
	flags := cmd.Flags()
	flags.StringArrayVar(&s.alertRuleFiles, "alerts", nil, "judge the rules of a rule `FILE` or a PrometheusRule; repeatable")
	flags.BoolVar(&o.shouldEvaluateRules, "judge", false, "judge the rules that the scenario names under alerts:")
	flags.StringVar(&o.detectWithin, "within", "5min", "the `TIME` within which a failure is to be detected")
	flags.IntVar(&o.HealthyDayCount, "days", 0, "how many healthy days are simulated, a `NUMBER`, instead of 30, or fewer of a large cluster")
	flags.IntVar(&o.RunsPerFailure, "replications", 3, "how often each failure is run, a `NUMBER`")
	flags.StringVar(&o.jsonPath, "json", "", "write how good the rules are as JSON to `FILE`, or to stdout if that is -")
	flags.BoolVar(&o.quiet, "quiet", false, "print the result and errors, and nothing else")
	flags.BoolVar(&s.printAllTables, "full", false, "name every selector that matches no series")
	return cmd
}

// validate parses --within and returns a usage error if the flags are invalid for spec.
func (o *alertsOptions) validate(spec *scenario.Spec) (err error) {
	o.DetectionDeadline, err = quantity.ParseDuration(o.detectWithin)
	if parsed, parseErr := time.ParseDuration(o.detectWithin); parseErr == nil { // Also accept Prometheus-style durations such as 5m.
		o.DetectionDeadline, err = parsed, nil
	}
	switch step := spec.Scrape.EffectiveInterval(); {
	case err != nil:
		return usageError(fmt.Errorf("--within %s %w", o.detectWithin, err))
	case o.DetectionDeadline < step || o.DetectionDeadline > 6*time.Hour:
		return usageError(fmt.Errorf("--within %s: write a time from %v, which is between two scrapes, to 6h", o.detectWithin, step))
	case o.HealthyDayCount < 0 || o.HealthyDayCount > 3660:
		return usageError(fmt.Errorf("--days %d: write a number from 1 to 3660", o.HealthyDayCount))
	case o.RunsPerFailure < 1 || o.RunsPerFailure > 1000:
		return usageError(fmt.Errorf("--runs %d: write a number from 1 to 1000", o.RunsPerFailure))
	case o.shouldEvaluateRules && len(spec.Alerts) == 0:
		return usageError(fmt.Errorf("--judge: %s names no rules; name their file with --alerts", spec.Name))
	case o.jsonPath == "-" && !o.shouldEvaluateRules:
		return usageError(errors.New("--json -: stdout has the rules; name a file"))
	case len(spec.Topics) == 0 || len(spec.Producers) == 0:
		return usageError(fmt.Errorf("scenario %s has no producer that writes to a topic, so there is nothing to watch", spec.Name))
	}
	return nil
}

func (s *session) runAlerts(ctx context.Context, names []string, o *alertsOptions) error {
	specs, err := s.readScenarios(names, o.overrides)
	if err != nil {
		return err
	}
	spec := specs[0]
	o.shouldEvaluateRules, o.Cache = o.shouldEvaluateRules || len(s.alertRuleFiles) > 0, &s.incidentCache
	if err := o.validate(spec); err != nil {
		return err
	}
	file, err := s.files.createOutput(o.jsonPath)
	if err != nil {
		return err
	}
	if !o.quiet {
		lastProgress := time.Now()
		o.ReportProgress = func(stage string, done, total int) {
			if time.Since(lastProgress) > 5*time.Second {
				s.logf("%s: %s, %d of %d", spec.Name, stage, done, total)
				lastProgress = time.Now()
			}
		}
	}
	text, q, err := o.generateOrEvaluateRules(ctx, spec)
	if err != nil {
		return wrapIfInterrupted(ctx, err)
	}
	writeJSON := func(w io.Writer) error {
		encoder := json.NewEncoder(w)
		encoder.SetEscapeHTML(false)
		encoder.SetIndent("", "  ")
		return encoder.Encode(q)
	}
	switch {
	case o.jsonPath == "-":
		return writeJSON(s.stdout)
	case o.shouldEvaluateRules:
		err = render.WriteAlertQuality(s.stdout, q, s.terminalOptions())
	case o.quiet:
		_, err = io.WriteString(s.stdout, text)
	default:
		_, err = io.WriteString(s.stdout, text)
		err = errors.Join(err, render.WriteAlertQuality(s.stderr, q, render.TerminalOptions{Width: s.outputWidth()}))
	}
	return errors.Join(err, file.commitWith(writeJSON))
}

// generateOrEvaluateRules generates alert rules for spec, or evaluates the scenario's own rules if
// o.shouldEvaluateRules is set. It returns the generated rule file, if any, and a report on how
// well the rules detect failures.
func (o *alertsOptions) generateOrEvaluateRules(ctx context.Context, spec *scenario.Spec) (text string, q *quality.Quality, err error) {
	d, err := drill.New(ctx, spec, o.Options)
	if err != nil {
		return "", nil, err
	}
	if !o.shouldEvaluateRules {
		return d.GenerateRules(ctx)
	}
	rules, _ := alerts.Read(spec.Alerts) // Ignore problems in the rules, because they were reported when the scenario was parsed.
	q, err = d.EvaluateRules(ctx, rules)
	return "", q, err
}
