package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"math"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/kafkasim/kafkasim"
	"github.com/kafkasim/kafkasim/internal/check"
	"github.com/kafkasim/kafkasim/internal/check/checkpage"
	"github.com/kafkasim/kafkasim/internal/check/gate"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/reports/render"
	"github.com/kafkasim/kafkasim/scenarios/parse"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/format"
)

type checkOptions struct {
	simulationFlags
	overrides      []string
	baselinePath   string
	updateBaseline bool
	junitPath      string
	summaryPath    string
	faultSetName   string
	metricGlobs    []string
	// if true, only compare the configuration's guarantees with the baseline, without simulating
	guaranteesOnly     bool
	failOnVersionDrift bool
	requiresRuns       bool
	maxTime            time.Duration
	timePerAnalysis    time.Duration // 0 if --max-time is given
	timeForWindows     time.Duration // likewise
}

func (s *session) checkCommand() *cobra.Command {
	var o checkOptions
	var traffic trafficFlags
	cmd := &cobra.Command{
		Use:   "check FILE|NAME|FOLDER...",
		Short: "Fail a CI build if nines, loss, stalls or lag get worse",
		Long: "Check scenarios in a pull request. The command evaluates each scenario's objectives, such as " +
			"`durability.stored.nines{period=year} >= 4`. With " +
			"--baseline, it also detects regressions caused by a change to a scenario or to the configuration " +
			"files that it imports. Guarantees and capacity are compared without simulating. " +
			"Metrics are compared by running " +
			"the old and the new version with the same random numbers.\n\n" +
			"Exit codes: 0 no regression; 98 inconclusive; 99 a regression, or an objective that passed before " +
			"now fails; 104 invalid scenario.",
		Example: "  kafkasim check kafka/ --baseline kafka/baseline.yaml --update-baseline\n" +
			"  kafkasim check kafka/ --baseline kafka/baseline.yaml --markdown summary.md\n" +
			"  kafkasim check payments.yaml --baseline kafka/baseline.yaml --guarantees",
		Args: argCountBetween(1, math.MaxInt),
		RunE: func(cmd *cobra.Command, args []string) error {
			if err := traffic.appendOverrides(&o.overrides); err != nil {
				return err
			}
			o.overrides = appendSeedOverride(cmd, o.overrides)
			if !cmd.Flags().Changed("max-time") {
				o.timePerAnalysis = 5 * time.Minute
				o.timeForWindows = 2 * time.Minute
			}
			return s.runCheck(cmd.Context(), args, &o)
		},
	}
	addOverrideFlag(cmd, &o.overrides)
	traffic.addFlags(cmd)
	s.addAlertsFlag(cmd)
	flags := cmd.Flags()
	flags.StringVar(&o.baselinePath, "baseline", "", "compare with the baseline in `FILE`")
	flags.BoolVar(&o.updateBaseline, "update-baseline", false, "save the current results as the new baseline")
	flags.StringVar(&o.junitPath, "junit", "", "write the result as JUnit XML to `FILE`")
	flags.StringVar(&o.summaryPath, "markdown", "",
		"write the result as Markdown to `FILE`, such as \"$GITHUB_STEP_SUMMARY\"; also --summary")
	flags.StringVar(&o.faultSetName, "faults", "own",
		"the `FAULTS` to inject: own (each scenario's faults) or standard (a built-in set)")
	flags.StringArrayVar(&o.metricGlobs, "metric", nil,
		"fail only on metrics that match `GLOB`, as in 'durability.stored*'; repeatable")
	flags.BoolVar(&o.guaranteesOnly, "guarantees", false, "compare only guarantees and capacity, without simulating")
	flags.BoolVar(&o.failOnVersionDrift, "figures", false,
		"also fail if metrics changed only because of a different kafkasim version")
	flags.DurationVar(&o.maxTime, "max-time", time.Minute,
		"add runs until all verdicts are conclusive, for at most `TIME` in total; "+
			"the default grows by 2m for each long scenario, and by 5m for each year or search of the worst case")
	flags.BoolVar(&o.requiresRuns, "require-runs", false,
		"exit with 1 instead of 98 if no run at all finishes within --max-time")
	flags.Uint64("seed", 0, "use `N` as the random seed instead of each scenario's seed")
	o.addSimulationFlags(cmd, parallelHelpWithTimeLimit)
	return cmd
}

// validate returns a usage error if the flags are invalid or conflict with each other.
func (o *checkOptions) validate() error {
	switch {
	case o.faultSetName != "own" && o.faultSetName != "standard":
		return usageErrorf("--faults %s is not valid; use own or standard", o.faultSetName)
	case o.baselinePath == "-" || o.junitPath == "-" || o.summaryPath == "-":
		return usageErrorf("--baseline, --junit and --markdown cannot use stdout, which shows the text report; " +
			"give a file name")
	case o.maxTime <= 0:
		return usageErrorf("--max-time %v is out of range; use a positive duration such as 60s", o.maxTime)
	case o.guaranteesOnly && o.faultSetName == "standard":
		return usageErrorf("--guarantees does not simulate; remove --faults")
	case o.guaranteesOnly && o.baselinePath == "":
		return usageErrorf("--guarantees needs a baseline to compare with; add --baseline FILE")
	case o.updateBaseline && o.faultSetName == "standard":
		return usageErrorf("--update-baseline cannot be combined with --faults standard, " +
			"because a baseline stores each scenario's own faults; remove one of them")
	}
	if err := gate.CheckMetricPatterns(o.metricGlobs); err != nil {
		return usageError(err)
	}
	return o.validateSimulationFlags()
}

// runCheck evaluates the named scenarios, compares them with the baseline if there is one, and
// writes the report to every requested output.
func (s *session) runCheck(ctx context.Context, names []string, o *checkOptions) error {
	if err := o.validate(); err != nil {
		return err
	}
	files, skippedFiles, err := s.findScenarios(names, o.baselinePath)
	if err != nil {
		return err
	}
	baseline, err := s.readBaseline(o.baselinePath, o.updateBaseline)
	if err != nil {
		return err
	}
	texts, err := s.readScenarioTexts(files, o.overrides)
	if err != nil {
		return err
	}
	report := &gate.Report{BaselinePath: o.baselinePath, RequiresRuns: o.requiresRuns}
	if skippedFiles > 0 {
		report.Notes = append(report.Notes,
			format.Count(skippedFiles, "other YAML file")+" skipped (no top-level scenario key)")
	}
	candidates, invalid, problems := parseCheckedScenarios(texts)
	outputs := []string{o.junitPath, o.summaryPath}
	if o.updateBaseline {
		outputs = slices.Insert(outputs, 0, o.baselinePath)
	}
	if err := s.files.reserveOutputs(outputs...); err != nil {
		return err
	}
	if len(invalid) > 0 {
		report.Scenarios = invalid
		report.Notes = append(report.Notes, "Nothing was run. Fix the errors first.")
		s.logProblems(problems)
		return errors.Join(s.writeCheckReport(report, o), silentExitError(report.ExitCode()))
	}
	removed, err := s.matchBaseline(baseline, o, names, candidates)
	if err != nil {
		return err
	}
	entries, err := check.Evaluate(ctx, candidates, s.checkerOptions(o), report)
	if err != nil {
		// After an interrupt, report the finished scenarios but do not update the baseline.
		if ctx.Err() != nil && len(report.Scenarios) > 0 {
			s.files.setResultPartial(true)
			report.Notes = append(report.Notes, fmt.Sprintf("Interrupted after checking %d of %s.",
				len(report.Scenarios), format.Count(len(candidates), "scenario")))
			return errors.Join(s.writeCheckReport(report, o), err)
		}
		return err
	}
	reportOnLinkedScenarios(report, baseline, texts, candidates)
	if o.updateBaseline {
		return s.updateBaseline(removed.NamesToDrop, entries, o, report)
	}
	removed.AddToReport(report)
	if o.baselinePath != "" && report.CountScenariosInState(gate.StateRegressed) > 0 {
		report.Notes = append(report.Notes,
			"If the change is intended, run check with --update-baseline and commit "+o.baselinePath+".")
	} else if o.guaranteesOnly {
		report.Notes = append(report.Notes,
			"Only guarantees were compared, along with whether brokers and consumers can carry the peak. "+
				"Nines, stalls and lag were not simulated.")
	}
	return errors.Join(s.writeCheckReport(report, o), silentExitError(report.ExitCode()))
}

// parseCheckedScenarios parses the scenario texts and returns the valid scenarios as candidates.
// For each invalid scenario, it adds a failed report to invalid and appends the problems, formatted
// for the terminal, to messages.
func parseCheckedScenarios(
	texts []scenarioText,
) (candidates []check.Scenario, invalid []gate.ScenarioReport, messages string) {
	fileByName := map[string]string{}
	for _, t := range texts {
		spec, problems := t.parseWithAllRuns()
		if len(problems) == 0 && fileByName[spec.Name] != "" {
			problems = []scenario.Problem{
				{
					File: t.name,
					Message: fmt.Sprintf("the scenario has the same name as the one in %s; rename one, "+
						"because a baseline identifies scenarios by name", fileByName[spec.Name]),
				},
			}
		}
		if len(problems) > 0 {
			c := gate.ScenarioReport{Name: t.name, Source: t.name, IsInvalid: true}
			for _, p := range problems {
				c.Findings = append(c.Findings, gate.Finding{
					Severity: gate.SeverityFailure, Message: p.Message, Line: p.Line,
				})
			}
			invalid = append(invalid, c)
			messages += parse.RenderProblems(t.written(), problems)
			continue
		}
		fileByName[spec.Name] = t.name
		candidates = append(candidates, check.Scenario{Path: t.name, Spec: spec, ReadFile: t.readFile})
	}
	return candidates, invalid, messages
}

func (s *session) checkerOptions(o *checkOptions) *check.Options {
	build := ""
	if version := cmp.Or(s.checkedVersion, kafkasim.Version); isExactVersion(version) {
		build = sourceOfVersion(version)
	}

	return &check.Options{
		Build:              build,
		HasBaselineFile:    o.baselinePath != "",
		UpdatesBaseline:    o.updateBaseline,
		UsesStandardFaults: o.faultSetName == "standard",
		GuaranteesOnly:     o.guaranteesOnly,
		FailOnVersionDrift: o.failOnVersionDrift,
		ModelName:          o.modelName,
		MetricPatterns:     o.metricGlobs,
		MaxTime:            o.maxTime,
		TimePerAnalysis:    o.timePerAnalysis,
		TimeForWindows:     o.timeForWindows,
		Now:                time.Now,
		Announce: func(scenarioName, message string) {
			if !o.quiet {
				s.logProblems(scenarioName + ": " + message)
			}
		},
		Simulate: func(ctx context.Context, run check.Simulation) (*result.Set, error) {
			return s.simulateForCheck(ctx, run, o)
		},
		ShowProgress: func(ctx context.Context, spec *scenario.Spec, work func(context.Context) error) error {
			return s.showLaterPhases(ctx, spec, o.quiet, work)
		},
	}
}

// simulateForCheck runs a simulation with a progress display, and gives its errors their exit codes.
func (s *session) simulateForCheck(ctx context.Context, run check.Simulation, o *checkOptions) (*result.Set, error) {
	if err := checkModelSupport([]*scenario.Spec{run.Spec}, run.Options.Model.Plane); err != nil {
		return nil, err
	}

	limited, cancel := context.WithDeadline(ctx, run.Deadline)
	defer cancel()
	run.Options.Model.Workers = o.parallelism
	display := s.newProgressDisplay(run.Spec, o.quiet).named(run.DisplayName)
	display.laterStudyCount = run.LaterCount
	r, err := s.judgeDespiteFailure(limited, run.Spec, run.Options, display)

	switch {
	case ctx.Err() != nil:
		return nil, ctx.Err()
	case err != nil && !errors.Is(err, context.DeadlineExceeded):
		return nil, fmt.Errorf("%s: %w", run.DisplayName, err)
	}
	return r.Set, nil
}

// writeCheckReport writes the report to stdout and to the requested files. Under GitHub Actions it
// also prints annotations.
func (s *session) writeCheckReport(r *gate.Report, o *checkOptions) error {
	writeErr := errors.Join(
		s.writeFile(o.junitPath, func(w io.Writer) error { return checkpage.WriteJUnit(w, r) }),
		s.writeFile(o.summaryPath, func(w io.Writer) error { return checkpage.WriteCheckMarkdown(w, r) }),
	)
	if s.isInGitHubActions() {
		writeErr = errors.Join(writeErr, checkpage.WriteGitHubAnnotations(verbatimWriter{s.stdout}, r))
	}
	return errors.Join(writeErr, checkpage.WriteCheckReport(s.stdout, r, render.TerminalOptions{
		Width: s.outputWidth(), UseColour: s.shouldUseColour(),
	}))
}

// updateBaseline rewrites the baseline file with the new entries and without the removed scenarios,
// and then writes the check report. It rereads the file under a lock, because another `kafkasim
// check` process may have changed the file in the meantime.
func (s *session) updateBaseline(
	removed []string, entries []gate.BaselineEntry, o *checkOptions, report *gate.Report,
) error {
	if slices.ContainsFunc(entries, func(e gate.BaselineEntry) bool { return e.Name == "" }) {
		report.Notes = append(report.Notes,
			o.baselinePath+" was not written because the simulation has not finished.")
		return errors.Join(s.writeCheckReport(report, o), silentExitError(report.ExitCode()))
	}
	file, err := s.files.takeOutput(o.baselinePath)
	if err != nil {
		return err
	}
	var next *gate.Baseline
	if err := file.withLock(func() error {
		current, err := s.readBaseline(o.baselinePath, true)
		if err != nil {
			return err
		}
		next = check.MergeBaseline(current, removed, entries)
		return file.commitWith(next.Write)
	}); err != nil {
		return err
	}
	report.AcceptAsBaseline()
	note := fmt.Sprintf("Wrote %s with %s. Commit this file.",
		o.baselinePath, format.Count(len(next.Scenarios), "scenario"))
	if len(removed) > 0 {
		note += " Removed because they were deleted or renamed: " + strings.Join(removed, ", ")
	}
	report.Notes = append(report.Notes, note)
	return s.writeCheckReport(report, o)
}
