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

// alertsOptions are the flags of `kafkasim alerts`.
type alertsOptions struct {
	drill.Options
	set          []string
	within, json string
	judge, quiet bool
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
		Args: arguments(1, 1),
		RunE: func(cmd *cobra.Command, args []string) error { return s.alerts(cmd.Context(), args, &o) },
	}
	setFlag(cmd, &o.set)
	flags := cmd.Flags()
	flags.StringArrayVar(&s.rules, "alerts", nil, "judge the rules of a rule `FILE` or a PrometheusRule; repeatable")
	flags.BoolVar(&o.judge, "judge", false, "judge the rules that the scenario names under alerts:")
	flags.StringVar(&o.within, "within", "5min", "the `TIME` within which a failure is to be detected")
	flags.IntVar(&o.Days, "days", 0, "how many healthy days are simulated, a `NUMBER`, instead of 30, or fewer of a large cluster")
	flags.IntVar(&o.Runs, "replications", 3, "how often each failure is run, a `NUMBER`")
	flags.StringVar(&o.json, "json", "", "write how good the rules are as JSON to `FILE`, or to stdout if that is -")
	flags.BoolVar(&o.quiet, "quiet", false, "print the result and errors, and nothing else")
	flags.BoolVar(&s.full, "full", false, "name every selector that matches no series")
	return cmd
}

// check refuses flags that make no sense for a scenario.
func (o *alertsOptions) check(spec *scenario.Spec) (err error) {
	o.Within, err = quantity.ParseDuration(o.within)
	if usual, wrong := time.ParseDuration(o.within); wrong == nil { // 5m, as Prometheus has it
		o.Within, err = usual, nil
	}
	switch step := spec.Scrape.Every(); {
	case err != nil:
		return usage(fmt.Errorf("--within %s %w", o.within, err))
	case o.Within < step || o.Within > 6*time.Hour:
		return usage(fmt.Errorf("--within %s: write a time from %v, which is between two scrapes, to 6h", o.within, step))
	case o.Days < 0 || o.Days > 3660:
		return usage(fmt.Errorf("--days %d: write a number from 1 to 3660", o.Days))
	case o.Runs < 1 || o.Runs > 1000:
		return usage(fmt.Errorf("--runs %d: write a number from 1 to 1000", o.Runs))
	case o.judge && len(spec.Alerts) == 0:
		return usage(fmt.Errorf("--judge: %s names no rules; name their file with --alerts", spec.Name))
	case o.json == "-" && !o.judge:
		return usage(errors.New("--json -: stdout has the rules; name a file"))
	case len(spec.Topics) == 0 || len(spec.Producers) == 0:
		return usage(fmt.Errorf("scenario %s has no producer that writes to a topic, so there is nothing to watch", spec.Name))
	}
	return nil
}

func (s *session) alerts(ctx context.Context, names []string, o *alertsOptions) error {
	specs, err := s.readScenarios(names, o.set)
	if err != nil {
		return err
	}
	spec := specs[0]
	o.judge, o.Stock = o.judge || len(s.rules) > 0, &s.stock
	if err := o.check(spec); err != nil {
		return err
	}
	file, err := s.files.create(o.json)
	if err != nil {
		return err
	}
	if !o.quiet {
		said := time.Now()
		o.Progress = func(what string, done, total int) {
			if time.Since(said) > 5*time.Second {
				s.say("%s: %s, %d of %d", spec.Name, what, done, total)
				said = time.Now()
			}
		}
	}
	text, q, err := o.drill(ctx, spec)
	if err != nil {
		return broken(ctx, err)
	}
	asJSON := func(w io.Writer) error {
		encoder := json.NewEncoder(w)
		encoder.SetEscapeHTML(false)
		encoder.SetIndent("", "  ")
		return encoder.Encode(q)
	}
	switch {
	case o.json == "-":
		return asJSON(s.stdout)
	case o.judge:
		err = render.Quality(s.stdout, q, s.terminalOptions())
	case o.quiet:
		_, err = io.WriteString(s.stdout, text)
	default:
		_, err = io.WriteString(s.stdout, text)
		err = errors.Join(err, render.Quality(s.stderr, q, render.TerminalOptions{Width: s.width()}))
	}
	return errors.Join(err, file.commitBy(asJSON))
}

// drill writes rules for a scenario or judges its own, and says how good they are.
func (o *alertsOptions) drill(ctx context.Context, spec *scenario.Spec) (text string, q *quality.Quality, err error) {
	d, err := drill.New(ctx, spec, o.Options)
	if err != nil {
		return "", nil, err
	}
	if !o.judge {
		return d.Write(ctx)
	}
	rules, _ := alerts.Read(spec.Alerts) // whose problems were the scenario's
	q, err = d.Judge(ctx, rules)
	return "", q, err
}
