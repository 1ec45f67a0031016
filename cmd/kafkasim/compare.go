package main

import (
	"cmp"
	"context"
	"errors"
	"path/filepath"
	"slices"
	"strconv"

	"github.com/spf13/cobra"

	"github.com/kafkasim/kafkasim"
	"github.com/kafkasim/kafkasim/internal/compare"
	"github.com/kafkasim/kafkasim/internal/compare/comparepage"
	"github.com/kafkasim/kafkasim/internal/compare/options"
	"github.com/kafkasim/kafkasim/internal/compare/vary"
	"github.com/kafkasim/kafkasim/internal/study"
	"github.com/kafkasim/kafkasim/models"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/reports/render"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/lists"
)

type compareOptions struct {
	simulationFlags
	formatPaths
	overrides, overridesA, overridesB []string
	// random seed for both inputs (--seed); nil to use the seed of the first input
	seed *uint64
	// runs per input (--runs); 0 to use those of compare.Pairing
	runCount          int
	isModelAutomatic  bool // whether modelName was chosen for all sides, without --plane
	yearsToSimulate   yearsFlag
	varyFlagValues    []string
	optionFlagValues  []string
	groupToTune       string
	metricGlobs       []string
	significanceLevel float64
	// percentage by which a metric may worsen before --fail-on-regression fails; "" if not set
	regressionThreshold  string
	shouldCompareTenants bool
	measurementFiles     []string // --with
	startTime            string   // time of day at which the simulated run begins (--starts), such as "14:30"
	report               reportFlag
}

// compareHelp is the description that `kafkasim help compare` prints.
const compareHelp = "Compare options in one table of cost, objectives, capacity, losses, latency and lag. The output " +
	"recommends the cheapest option that meets every objective and weakens no guarantee of today's file.\n\n" +
	"Name two or more scenarios (files or built-in names) or results saved by `kafkasim run --json`. The first, A, " +
	"is today's. Or name one scenario, and describe the options with --option or --vary. All options are run with " +
	"the same random numbers.\n\n" +
	"With --tune, search for the cheapest autoscaler settings with which a consumer group meets the objectives, " +
	"also with 10 % more traffic. The output has the --set flags and the fields of the ScaledObject or HPA.\n\n" +
	"With --with, compare A with a day of production metrics: lag, consumer count and traffic at the " +
	"same time of day.\n\n" +
	"With --tenants, compare how each tenant of scenario A performs on a shared cluster, on a shared " +
	"cluster with quotas, and on a dedicated cluster.\n\n" +
	"To fail a CI build on a regression, use `kafkasim check`.\n\n" +
	"Exit codes: 0 success; 104 invalid scenario. With --fail-on-regression: 98 inconclusive; 99 B is worse."

func (s *session) compareCommand() *cobra.Command {
	var o compareOptions
	var seed uint64
	var traffic trafficFlags
	cmd := &cobra.Command{
		Use:   "compare A [B...]",
		Short: "Compare options and recommend the cheapest safe one",
		Long:  compareHelp,
		Example: "  kafkasim compare mine.yaml --option 'six: {cluster.brokers: 6}'\n" +
			"  kafkasim compare mine.yaml --vary consumers.readers.members=4,8,16\n" +
			"  kafkasim compare mine.yaml --tune readers\n" +
			"  kafkasim compare mine.yaml --set-b producers.playback.config.acks=all\n" +
			"  kafkasim compare leader-crash-acks-1 leader-crash-acks-all\n" +
			"  kafkasim compare day.json --with measured.csv --report day.html",
		Args: argCountBetween(1, vary.MaxVariants),
		RunE: func(cmd *cobra.Command, args []string) error {
			if err := traffic.appendOverrides(&o.overrides); err != nil {
				return err
			}
			if cmd.Flags().Changed("seed") {
				o.seed = &seed
			}
			if cmd.Flags().Changed("runs") && o.runCount < 1 {
				return usageErrorf("--runs %d is out of range; use 1 or more", o.runCount)
			}
			return s.runComparison(cmd, args, &o)
		},
	}
	addOverrideFlag(cmd, &o.overrides)
	traffic.addFlags(cmd)
	s.addAlertsFlag(cmd)
	flags := cmd.Flags()
	flags.StringArrayVar(&o.measurementFiles, "with", nil,
		"compare A with production metrics in `FILE`: a CSV file with time, incoming records/s, lag and "+
			"consumer count, or a Prometheus export; use a prefix such as lag=FILE if the file does not name its "+
			"metric; replaces B; repeatable")
	flags.StringVar(&o.startTime, "starts",
		"", "with --with, start the simulated run at `HH:MM` if its traffic has no start time; "+
			"may include a date or a UTC offset, as in 14:30+02:00")
	flags.StringVar(&o.report.path, "report", "", "write the comparison as an HTML page with charts to `FILE`")
	flags.StringArrayVar(&o.varyFlagValues, "vary", nil,
		"run A with each value in `PATH=V1,V2`; repeat to try all combinations; replaces B")
	flags.StringArrayVar(&o.optionFlagValues, "option", nil,
		"add an option with the overrides in `'NAME: {PATH: VALUE}'`; repeatable; replaces B")
	flags.StringVar(&o.groupToTune, "tune", "",
		"find the cheapest size and autoscaler for the consumer group `GROUP` of A; replaces B")
	flags.BoolVar(&o.shouldCompareTenants, "tenants", false,
		"compare A's tenants on a shared cluster, with and without quotas, and on dedicated clusters; replaces B")
	flags.StringArrayVar(&o.overridesA, "set-a", nil, "override a key in A only, as `PATH=VALUE`; repeatable")
	flags.StringArrayVar(&o.overridesB, "set-b", nil, "override a key in B only, as `PATH=VALUE`; repeatable")
	flags.Uint64Var(&seed, "seed", 0, "use `N` as the random seed for all options instead of A's seed")
	flags.IntVar(&o.runCount, "runs", 0,
		"simulate `N` runs per option (default: the files' highest run count, and for A and B at least 12)")
	flags.StringArrayVar(&o.metricGlobs, "metric", nil,
		"compare only the metrics (with labels) or row titles that match `GLOB`, where * matches any text; repeatable")
	flags.Float64Var(&o.significanceLevel, "alpha", 0.05,
		"significance `LEVEL`: the accepted probability of reporting a difference that does not exist")
	flags.StringVar(&o.regressionThreshold, "fail-on-regression", "",
		"exit with 99 if a metric is worse in B, optionally by more than `PERCENT`, "+
			"and with 98 if there is too little data to decide")
	flags.Lookup("fail-on-regression").NoOptDefVal = "0"
	o.formatPaths.addFlags(cmd, "the comparison")
	o.addSimulationFlags(cmd, parallelHelp)
	o.yearsToSimulate.addFlags(cmd)
	s.addFullOutputFlag(cmd)
	return cmd
}

// runComparison runs the kind of comparison that the arguments and flags select.
func (s *session) runComparison(cmd *cobra.Command, args []string, o *compareOptions) error {
	isUsed := func(flag string) bool {
		return cmd.Flags().Changed(flag) && (flag != "tenants" || o.shouldCompareTenants)
	}
	form, _ := lists.Find(comparisonForms, isUsed)
	err := cmp.Or(checkComparisonForm(form, args, isUsed), o.validateSimulationFlags(), o.yearsToSimulate.validate())
	if err != nil {
		return err
	}

	switch ctx := cmd.Context(); {
	case form == "tune":
		return s.tuneGroup(ctx, args[0], o)
	case form == "tenants":
		return s.compareTenants(ctx, args[0], o)
	case form == "option" || form == "vary":
		return s.compareScenarioVariants(ctx, args[0], "--"+form, o)
	case form == "with":
		return s.compareWithMeasuredDay(ctx, args[0], o)
	case len(args) > 2:
		return s.compareFiles(ctx, args, o)
	case len(args) == 2:
		return s.compareResults(ctx, args, o)
	case len(o.overridesA)+len(o.overridesB) > 0: // The scenario is compared with a modified copy of itself.
		return s.compareResults(ctx, []string{args[0], args[0]}, o)
	}
	return usageErrorf("missing argument; usage: kafkasim compare A B, " +
		"or kafkasim compare A with --option, --vary, --tune or --with")
}

// comparisonForms lists the flags that replace B.
var comparisonForms = []string{"tune", "tenants", "option", "vary", "with"}

// checkComparisonForm returns a usage error for an argument or flag that one of comparisonForms does not support. form
// is "" for a comparison of files.
func checkComparisonForm(form string, args []string, isUsed func(flag string) bool) error {
	subject := "--" + form
	switch {
	case isUsed("starts") && !isUsed("with"):
		return usageErrorf("--starts requires --with FILE")
	case form != "" && len(args) > 1:
		return usageErrorf("unexpected argument %s; %s takes only one scenario", args[1], subject)
	case form == "" && len(args) <= 2:
		return nil
	case form == "":
		subject = "a comparison of more than two files"
	}

	pairFlags := []string{"metric", "fail-on-regression", "set-a", "set-b"}
	ownLimits := map[string][]string{"tenants": {"years"}, "with": {"json"}}
	for _, flag := range slices.Concat(comparisonForms, pairFlags, ownLimits[form]) {
		if flag != form && isUsed(flag) {
			return usageErrorf("%s cannot be combined with --%s", subject, flag)
		}
	}
	return nil
}

// validatePairFlags returns the --fail-on-regression threshold in percent.
func (o *compareOptions) validatePairFlags() (percent float64, err error) {
	switch {
	case !(o.significanceLevel > 0 && o.significanceLevel < 1):
		return 0, usageErrorf("--alpha %v is out of range; use a value between 0 and 1, such as 0.05",
			o.significanceLevel)
	case o.regressionThreshold == "":
		return 0, nil
	}
	percent, err = strconv.ParseFloat(o.regressionThreshold, 64)
	if err != nil || !(percent >= 0) {
		return 0, usageErrorf("--fail-on-regression=%s is not valid; use a percentage of 0 or more, such as 5",
			o.regressionThreshold)
	}
	return percent, nil
}

// compareResults reads the two inputs of `kafkasim compare` and simulates each input that is a
// scenario. It then compares the results and writes the comparison to every requested output.
func (s *session) compareResults(ctx context.Context, names []string, o *compareOptions) error {
	percent, err := o.validatePairFlags()
	if err != nil {
		return err
	}
	// Print the full tables if --metric is given, so that the selected rows are always shown.
	s.printAllTables = s.printAllTables || len(o.metricGlobs) > 0
	sides, err := s.readAndStudySides(ctx, names, o)
	if err != nil {
		return err
	}

	aligned, err := result.AlignRetentions(ctx, sides[0].Set, sides[1].Set)
	if err != nil {
		return err
	}
	sides[0].Set, sides[1].Set = aligned[0], aligned[1]

	c, err := compare.Compare(sides[0].Input, sides[1].Input, compare.Options{
		KafkasimVersion:   kafkasim.Version,
		SignificanceLevel: o.significanceLevel,
		MetricPatterns:    o.metricGlobs,
		FailOnRegression:  o.regressionThreshold != "",
		TolerancePercent:  percent,
	})
	if err != nil { // Only the flags can be wrong.
		return usageError(err)
	}

	pair := make([]options.Option, len(sides))
	for i, name := range comparepage.PairNames(c) {
		pair[i] = sides[i].option(name)
		pair[i].Heading = "AB"[i : i+1]
		pair[i].Overrides = sides[i].Overrides[min(len(o.overrides), len(sides[i].Overrides)):]
	}
	t := options.NewTable(options.Input{Options: pair})
	data := struct {
		*compare.Comparison

		Warnings    []string         `json:"warnings"`
		Doubts      []string         `json:"doubts,omitempty"`
		Columns     []options.Column `json:"columns"`
		Options     []options.Row    `json:"options"`
		Recommended *int             `json:"recommended"`
	}{c, append(slices.Clip(t.Warnings), c.Warnings...), t.ScenarioWarnings, t.Columns, t.Rows, t.Recommended}
	if err := o.writeOutputs(s, comparepage.PairReport(t, c), data); err != nil {
		return err
	}
	return silentExitError(c.ExitCode())
}

// compareFiles compares three or more scenarios or results, of which the first is today's.
func (s *session) compareFiles(ctx context.Context, names []string, o *compareOptions) error {
	sides, err := s.readAndStudySides(ctx, names, o)
	if err != nil {
		return err
	}

	if short := lists.Map(names, filepath.Base); len(lists.Distinct(short)) == len(names) {
		names = short
	}
	var all []options.Option
	for i, name := range names {
		all = append(all, sides[i].option(name))
	}

	t := options.NewTable(options.Input{Options: all})
	return o.writeOutputs(s, comparepage.Report(t), t)
}

func (o *compareOptions) createOutputs(s *session) error {
	return s.reserveOutputs(o.formatPaths, o.report)
}

func (o *compareOptions) writeOutputs(s *session, page *render.Document, data any) error {
	writers := formatWriters{
		writeJSON: compare.JSONWriter(data), writeMarkdown: page.WriteMarkdown, writeTable: page.WriteTerminal,
	}
	return errors.Join(o.report.write(s, o.quiet, page.WriteHTML), s.writeFormats(o.formatPaths, writers))
}

// checkModelSupport returns an error if the given model cannot simulate one of the specs, or if an analysis that
// a flag requests cannot run.
func checkModelSupport(specs []*scenario.Spec, model string, requested ...scenario.Analysis) error {
	for _, spec := range specs {
		_, err := models.ChooseModel(spec, model)
		if err == nil && len(requested) > 0 {
			err = study.CheckYear(spec, requested...)
		}
		if err != nil {
			return &exitError{exitInvalidInput, err}
		}
	}
	return nil
}
