package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"math"
	"strconv"

	"github.com/spf13/cobra"

	"github.com/kafkasim/kafkasim/cmd/internal/memory"
	"github.com/kafkasim/kafkasim/internal/study"
	"github.com/kafkasim/kafkasim/internal/study/windows"
	"github.com/kafkasim/kafkasim/models"
	"github.com/kafkasim/kafkasim/models/budget"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/reports/objectives"
	"github.com/kafkasim/kafkasim/reports/render"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/scenarios/scenario/modelname"
	"github.com/kafkasim/kafkasim/sim/bug"
	"github.com/kafkasim/kafkasim/sim/unit"
)

type runOptions struct {
	simulationFlags
	overrides []string
	runCount  int
	runRange  runRangeFlag
	formatPaths
	openMetricsOutput metricsFlag
	report            reportFlag
	yearsToSimulate   yearsFlag
	replayFlags       replayOptions
	isExact           bool
	addsNines         bool
}

func (s *session) runCommand() *cobra.Command {
	var o runOptions
	var traffic trafficFlags
	cmd := &cobra.Command{
		Use:   "run FILE|NAME...",
		Short: "Simulate scenarios and report nines, loss, stalls and lag",
		Long: "Simulate one or more scenarios and print the results. A scenario is a file or a built-in name from " +
			"`kafkasim list`.\n\n" +
			"To get durability nines per year, add an objective to the scenario: " +
			"`durability.stored.nines{period=year} >= 4`. A year of random failures is then simulated too.\n\n" +
			"Results go to stdout. Progress and errors go to stderr. With --json -, stdout contains only the " +
			"JSON.\n\n" +
			"Hours or days of traffic are simulated as rates. Around each fault, every request is simulated " +
			"too if that is quick, or with --exact.\n\n" +
			"To split the runs of a scenario across machines, use --part and see `kafkasim help merge`.",
		Example: "  kafkasim run leader-crash-acks-1\n" +
			"  kafkasim run mine.yaml --report report.html\n" +
			"  kafkasim run mine.yaml --set producers.playback.config.acks=all",
		Args: argCountBetween(1, math.MaxInt),
		RunE: func(cmd *cobra.Command, args []string) error {
			if err := traffic.appendOverrides(&o.overrides); err != nil {
				return err
			}
			o.overrides = appendSeedOverride(cmd, o.overrides)
			if cmd.Flags().Changed("runs") {
				if o.runCount < 1 {
					return usageErrorf("--runs %d is out of range; use 1 or more", o.runCount)
				}
				o.overrides = append(o.overrides, "replications="+strconv.Itoa(o.runCount))
			}
			return s.runScenarios(cmd.Context(), args, o)
		},
	}
	addOverrideFlag(cmd, &o.overrides)
	traffic.addFlags(cmd)
	s.addAlertsFlag(cmd)
	flags := cmd.Flags()
	flags.Uint64("seed", 0, "use `N` as the random seed instead of the scenario's seed")
	flags.IntVar(&o.runCount, "runs", 0,
		"simulate `N` runs, each with different random numbers (default: the scenario's runs)")
	o.formatPaths.addFlags(cmd, "the result")
	o.runRange.addFlags(cmd)
	o.openMetricsOutput.addFlags(cmd)
	o.report.addFlags(cmd)
	o.addSimulationFlags(cmd, parallelHelp)
	o.yearsToSimulate.addFlags(cmd)
	o.replayFlags.addFlags(cmd)
	flags.BoolVar(&o.isExact, "exact", false,
		"in a long scenario, also simulate every request in the minutes around each scheduled fault, "+
			"and let those figures decide, even if that takes minutes")
	flags.BoolVar(&o.addsNines, "nines", false,
		"also simulate a year and report its durability, even if no objective has {period=year}")
	s.addFullOutputFlag(cmd)
	return cmd
}

// validate returns a usage error if the flags are invalid. It is called before any scenario is
// read.
func (o *runOptions) validate(scenarioCount int) error {
	if err := o.validateSimulationFlags(); err != nil {
		return err
	}
	for _, output := range []struct{ flag, path string }{
		{"json", o.jsonPath},
		{"markdown", o.markdownPath},
		{"metrics", o.openMetricsOutput.path},
		{"report", o.report.path},
		{"trace", o.replayFlags.tracePath},
	} {
		if output.path != "" && scenarioCount > 1 {
			return usageErrorf("--%s supports only one scenario; run them one at a time", output.flag)
		}
	}
	return cmp.Or(o.runRange.validate(o), o.openMetricsOutput.validate())
}

// needsReplay reports whether a requested output contains the replay.
func (o *runOptions) needsReplay() bool { return o.jsonPath != "" || o.report.path != "" }

// runScenarios reads all named scenarios and then runs them in order. If any is invalid, nothing is
// run or written.
func (s *session) runScenarios(ctx context.Context, names []string, o runOptions) error {
	err := errors.Join(o.validate(len(names)), o.replayFlags.validate(s.files.root, names, o.formatPaths))
	if err != nil {
		return err
	}
	specs, err := s.readScenariosToRun(names, &o)
	if err != nil {
		return err
	}
	for i := range specs {
		if err := o.yearsToSimulate.applyToSpec(&specs[i]); err != nil {
			return err
		}
	}
	if err := checkModelSupport(specs, o.modelName, o.requestedAnalyses()...); err != nil {
		return err
	}
	if o.runRange.rawValue != "" {
		return s.runReplicationRange(ctx, specs[0], names[0], &o)
	}
	for _, spec := range specs {
		if n := o.replayFlags.runNumber; n > spec.Replications {
			return usageErrorf("--run %d is out of range; the last run of %s is %d",
				n, spec.Name, spec.Replications)
		}
	}
	if err := s.createRunOutputs(&o); err != nil {
		return err
	}
	code := exitOK
	for i, spec := range specs {
		if i > 0 && o.jsonPath != "-" {
			if _, err := fmt.Fprintln(s.stdout); err != nil {
				return err
			}
		}
		scenarioCode, err := s.runScenario(ctx, spec, o)
		if err != nil {
			return err
		}
		// Keep the worst exit code; the codes increase from success to inconclusive to failed.
		code = max(code, scenarioCode)
	}
	return silentExitError(code)
}

// readScenariosToRun is like readScenarios, but a part divides all default runs even of a large scenario.
func (s *session) readScenariosToRun(names []string, o *runOptions) ([]*scenario.Spec, error) {
	if o.runRange.rawValue == "" {
		return s.readScenarios(names, o.overrides)
	}
	return s.readScenariosWith(names, o.overrides, scenarioText.parseWithAllRuns)
}

// createRunOutputs creates the output files up front, so that an unwritable path is reported before
// a long simulation.
func (s *session) createRunOutputs(o *runOptions) error {
	return s.reserveOutputs(o.formatPaths, o.report, o.replayFlags.tracePath, o.openMetricsOutput.path)
}

// runScenario simulates one scenario, reports the result and returns the exit code for its
// objectives. After an interrupt or a failed step, it reports what has finished and returns an error.
func (s *session) runScenario(ctx context.Context, spec *scenario.Spec, o runOptions) (int, error) {
	options := s.studyOptions(spec, &o)
	if err := study.CheckYear(spec, options.Analyses...); err != nil && !o.quiet {
		s.logWrapped("warning: ", err.Error()) // The other steps can take minutes.
	}

	display := s.newProgressDisplay(spec, o.quiet)
	display.followVerdicts(&options)

	r, runError := s.runStudy(ctx, spec, options, display)
	set := r.Set
	interrupted := ctx.Err() != nil && errors.Is(runError, ctx.Err())
	if set == nil && interrupted {
		return exitInterrupted, interruptedBeforeFirstRun(spec)
	}
	if set == nil {
		return exitRuntimeError, runError
	}

	if runError == nil && o.isExact {
		s.noteUnusedExactFlag(set)
	}
	if runError == nil && o.addsNines {
		s.noteUnusedNinesFlag(set)
	}
	if err := s.writeRunOutputs(set, &o, runError); err != nil {
		return exitRuntimeError, err
	}
	if interrupted {
		return exitInterrupted, interruptedAfterRuns(spec, set.Replications)
	}
	if runError != nil {
		return exitRuntimeError, runError
	}

	if o.replayFlags.isRequested() {
		r.Set = r.Set.WithoutWindows() // A replay repeats one of the runs.
		explain := func(ctx context.Context) error { return s.explainAndTrace(ctx, &r.Replayer, &o) }
		if err := s.showLaterPhases(ctx, spec, o.quiet, explain); err != nil {
			return exitRuntimeError, err
		}
	}
	return objectives.ExitCode(set.Objectives), nil
}

func (s *session) studyOptions(spec *scenario.Spec, o *runOptions) study.Options {
	options := study.Options{Model: o.model()}
	options.Skip[study.Windows] = study.IsModelFixed(o.modelName) && !o.isExact
	options.Skip[study.Replay] = !o.needsReplay()
	if o.isExact {
		options.Effort = budget.Thorough
		options.MemoryGuard = s.exactMemoryGuard(spec)
	}
	if !spec.NeedsYearlyModel() {
		options.Analyses = o.requestedAnalyses()
	}
	return options
}

func (o *runOptions) model() models.Options {
	return models.Options{Plane: o.modelName, Workers: o.parallelism}
}

func interruptedBeforeFirstRun(spec *scenario.Spec) error {
	return interruptedErrorf("%s: interrupted before the first run finished", spec.Name)
}

// writeRunOutputs writes a result in every requested format. studyError is the error that ended the study early, or nil.
func (s *session) writeRunOutputs(set *result.Set, o *runOptions, studyError error) error {
	isPartial := set.Partial || studyError != nil
	s.files.setResultPartial(isPartial)
	if !isPartial {
		defer s.useInterruptPolicy(awaitOutput)()
	}
	return errors.Join(s.writeResult(set, o.formatPaths), o.openMetricsOutput.write(s, set),
		o.report.write(s, o.quiet, resultHTMLWriteFunc(set)))
}

// resultWriters returns the writers of a result as Markdown and for the terminal.
func resultWriters(set *result.Set) formatWriters {
	return formatWriters{
		writeMarkdown: func(w io.Writer) error { return render.WriteMarkdown(w, set) },
		writeTable: func(w io.Writer, options render.TerminalOptions) error {
			options.Footer = "Details: --full."
			// Omit the --explain hint if a flow model result has no incident, autoscaler decision or root cause.
			uneventful := set.Plane == modelname.Flow && len(set.Incidents)+len(set.Decisions) == 0 && set.Cause == nil
			if set.Origin == result.Simulated && !uneventful {
				options.Footer = "Details: --full, --explain."
			}
			return render.WriteTerminal(w, set, options)
		},
	}
}

// writeResult is writeFormats for a result. Its JSON can be large, so it is streamed, and a JSON
// file is written concurrently with the other formats.
func (s *session) writeResult(set *result.Set, paths formatPaths) error {
	writers := resultWriters(set)
	if paths.jsonPath == "-" {
		return errors.Join(set.WriteJSON(s.stdout), s.writeFile(paths.markdownPath, writers.writeMarkdown))
	}
	jsonErr := make(chan error, 1)
	go func() {
		jsonErr <- bug.Catch(func() error { return s.writeFile(paths.jsonPath, set.WriteJSON) })
	}()
	err := s.writeFormats(formatPaths{markdownPath: paths.markdownPath}, writers)
	return errors.Join(<-jsonErr, err)
}

func interruptedAfterRuns(spec *scenario.Spec, finished int) error {
	if finished >= spec.Replications { // An objective can add runs.
		return interruptedErrorf("%s: interrupted after the simulation had finished; the figures are complete, "+
			"but the year, the worst case, the cause and the fixes may be missing", spec.Name)
	}
	return interruptedErrorf("%s: interrupted after %s; the result covers only the finished runs",
		spec.Name, formatRunCount(finished, spec.Replications))
}

// noteUnusedExactFlag explains why --exact has added nothing to a result, if that is so.
func (s *session) noteUnusedExactFlag(set *result.Set) {
	switch set.Plane {
	case modelname.Batch:
		s.logf("%s: --exact adds nothing, because this scenario was already simulated in full detail", set.Scenario)
	case modelname.Yearly:
		s.logf("%s: --exact does not apply to a yearly estimate; schedule the fault in a scenario of a day instead",
			set.Scenario)
	}
}

func (s *session) exactMemoryGuard(spec *scenario.Spec) windows.MemoryGuard {
	return func(bytesPerRun unit.Bytes, workers int) (int, error) {
		return s.admitRuns(memory.Demand{
			Name:        spec.Name + " --exact",
			BytesPerRun: bytesPerRun,
			Workers:     workers,
			Advice:      "reduce the producers' rate or the duration of the faults, or remove --exact",
		})
	}
}

// requestedAnalyses returns the further analyses that the flags ask for.
func (o *runOptions) requestedAnalyses() []scenario.Analysis {
	if o.addsNines {
		return []scenario.Analysis{scenario.OneYear}
	}
	return nil
}

// noteUnusedNinesFlag explains why --nines has added no year to a result, if that is so.
func (s *session) noteUnusedNinesFlag(set *result.Set) {
	switch {
	case set.Yearly != nil:
	case set.Plane == modelname.Yearly:
		s.logf("%s: --nines adds nothing, because this result is already a yearly estimate", set.Scenario)
	case set.HardwareGuess != nil:
		s.logf("%s: --nines adds nothing, because the default hardware is the bottleneck; name your hardware first",
			set.Scenario)
	}
}
