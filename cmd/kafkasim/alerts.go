package main

import (
	"context"
	"errors"
	"io"
	"time"

	"github.com/spf13/cobra"

	"github.com/kafkasim/kafkasim/internal/alerts/drill"
	"github.com/kafkasim/kafkasim/internal/alerts/quality"
	"github.com/kafkasim/kafkasim/reports/alerts"
	"github.com/kafkasim/kafkasim/reports/render"
	"github.com/kafkasim/kafkasim/scenarios/quantity"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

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
		Short: "Generate Prometheus alert rules, or test your own",
		Long: "Simulate failures and healthy days on a scenario's cluster, and print a Prometheus rule file with " +
			"alerts for the cluster, each topic and each consumer group. The thresholds detect the failures in " +
			"time, but do not fire during deployments and restarts. A report on the rules' quality goes to " +
			"stderr.\n\n" +
			"With --alerts or --judge, test your own rules instead. The report shows when each rule fires for " +
			"each failure, its false alarms per month, the failures that no rule detects, and the rules that are " +
			"redundant.",
		Example: "  kafkasim alerts mine.yaml --within 5min > rules.yaml\n" +
			"  kafkasim alerts mine.yaml --alerts rules.yaml",
		Args: argCountBetween(1, 1),
		RunE: func(cmd *cobra.Command, args []string) error { return s.runAlerts(cmd.Context(), args, &o) },
	}
	addOverrideFlag(cmd, &o.overrides)
	flags := cmd.Flags()
	flags.StringArrayVar(&s.alertRuleFiles, "alerts", nil,
		"test the rules in `FILE` (a rule file or a PrometheusRule); repeatable")
	flags.BoolVar(&o.shouldEvaluateRules, "judge", false, "test the rules listed under the scenario's alerts key")
	flags.StringVar(&o.detectWithin, "within", "5min", "maximum `TIME` to detect a failure")
	flags.IntVar(&o.HealthyDayCount, "days", 0, "simulate `N` healthy days (default 30, or fewer for a large cluster)")
	flags.IntVar(&o.RunsPerFailure, "runs", 3, "simulate each failure `N` times")
	flags.StringVar(&o.jsonPath, "json", "", "write the quality report as JSON to `FILE` (- for stdout)")
	flags.BoolVar(&o.quiet, "quiet", false, "print only the result and errors")
	flags.BoolVar(&s.printAllTables, "full", false, "list every selector that matches no series")
	return cmd
}

// validate parses --within and returns a usage error if the flags are invalid for spec.
func (o *alertsOptions) validate(spec *scenario.Spec) (err error) {
	o.DetectionDeadline, err = quantity.ParseDuration(o.detectWithin)
	// Also accept Prometheus-style durations such as 5m.
	if parsed, parseErr := time.ParseDuration(o.detectWithin); parseErr == nil {
		o.DetectionDeadline = parsed
		err = nil
	}
	switch step := spec.Scrape.EffectiveInterval(); {
	case err != nil:
		return usageErrorf("--within %s %w", o.detectWithin, err)
	case o.DetectionDeadline < step || o.DetectionDeadline > 6*time.Hour:
		return usageErrorf("--within %s is out of range; use a time from %v (the scrape interval) to 6h",
			o.detectWithin, step)
	case o.HealthyDayCount < 0 || o.HealthyDayCount > 3660:
		return usageErrorf("--days %d is out of range; use 1 to 3660", o.HealthyDayCount)
	case o.RunsPerFailure < 1 || o.RunsPerFailure > 1000:
		return usageErrorf("--runs %d is out of range; use 1 to 1000", o.RunsPerFailure)
	case o.shouldEvaluateRules && len(spec.Alerts) == 0:
		return usageErrorf("--judge: %s has no alert rules; pass a rule file with --alerts FILE", spec.Name)
	case o.jsonPath == "-" && !o.shouldEvaluateRules:
		return usageErrorf("--json - is not possible because the rules go to stdout; use --json FILE")
	case len(spec.Topics) == 0 || len(spec.Producers) == 0:
		return usageErrorf("scenario %s has no traffic to alert on; add a producer that writes to a topic",
			spec.Name)
	}
	return nil
}

func (s *session) runAlerts(ctx context.Context, names []string, o *alertsOptions) error {
	specs, err := s.readScenarios(names, o.overrides)
	if err != nil {
		return err
	}
	spec := specs[0]
	o.shouldEvaluateRules = o.shouldEvaluateRules || len(s.alertRuleFiles) > 0
	o.Cache = &s.incidentCache
	if err := o.validate(spec); err != nil {
		return err
	}
	if err := s.files.reserveOutputs(o.jsonPath); err != nil {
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
		return err
	}
	switch {
	case o.jsonPath == "-":
	case o.shouldEvaluateRules:
		err = drill.WriteAlertQuality(s.stdout, q, s.terminalOptions())
	case o.quiet:
		_, err = io.WriteString(s.stdout, text)
	default:
		_, err = io.WriteString(s.stdout, text)
		err = errors.Join(err, drill.WriteAlertQuality(s.stderr, q, render.TerminalOptions{Width: s.outputWidth()}))
	}
	return errors.Join(err, s.writeJSON(o.jsonPath, q))
}

// generateOrEvaluateRules generates alert rules for spec, or evaluates the scenario's own rules if
// o.shouldEvaluateRules is set. It returns the generated rule file, if any, and a report on how
// well the rules detect failures.
func (o *alertsOptions) generateOrEvaluateRules(
	ctx context.Context,
	spec *scenario.Spec,
) (text string, q *quality.Quality, err error) {
	d, err := drill.New(ctx, spec, o.Options)
	if err != nil {
		return "", nil, err
	}
	if !o.shouldEvaluateRules {
		return d.GenerateRules(ctx)
	}
	// Ignore problems in the rules, because they were reported when the scenario was parsed.
	rules, _ := alerts.Read(spec.Alerts)
	q, err = d.EvaluateRules(ctx, rules)
	return "", q, err
}
