package main

import (
	"context"
	"errors"
	"io"
	"strconv"
	"strings"

	"github.com/spf13/cobra"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/models/result/part"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/scenarios/scenario/modelname"
	"github.com/kafkasim/kafkasim/sim/regex"
)

// A runRangeFlag holds the --part flag of `kafkasim run`, which selects a range of replications.
type runRangeFlag struct {
	rawValue string // value of --part as typed, such as "201..400"; "" if the flag is not set
	runRange part.RunRange
}

func (f *runRangeFlag) addFlags(cmd *cobra.Command) {
	cmd.Flags().StringVar(&f.rawValue, "part", "",
		"simulate only runs `FIRST..LAST`, as in 201..400, and write them to --json for \"kafkasim merge\"")
}

var runRangePattern = regex.Lazy(`^(\d{1,9})\.\.(\d{1,9})$`)

// validate parses --part and rejects flags that need the complete result.
func (f *runRangeFlag) validate(o *runOptions) error {
	if f.rawValue == "" {
		return nil
	}
	match := runRangePattern().FindStringSubmatch(f.rawValue)
	if match != nil {
		// Atoi cannot fail here, because the pattern allows at most nine digits.
		f.runRange.First, _ = strconv.Atoi(match[1])
		f.runRange.Last, _ = strconv.Atoi(match[2])
	}
	const useFewerRuns = "remove --part and use fewer --runs"
	needsCompleteResult := func(flag, advice string) error {
		return usageErrorf("%s needs the complete result and cannot be combined with --part; %s", flag, advice)
	}
	switch {
	case f.runRange.First < 1 || f.runRange.Last < f.runRange.First:
		return usageErrorf("--part %s is not valid; give the first and last run, counted from 1, as in 201..400",
			f.rawValue)
	case o.jsonPath == "":
		return usageErrorf("--part needs an output file for `kafkasim merge`; add --json PART.json")
	case o.report.path != "":
		return needsCompleteResult("--report", "pass --report to `kafkasim merge`")
	case o.markdownPath != "":
		return needsCompleteResult("--markdown", "pass --markdown to `kafkasim merge`")
	case o.openMetricsOutput.path != "":
		return needsCompleteResult("--metrics", "pass --metrics to `kafkasim merge`")
	case o.replayFlags.metricsToExplain != "":
		return needsCompleteResult("--explain", useFewerRuns)
	case o.isExact:
		return needsCompleteResult("--exact", useFewerRuns)
	case o.addsNines:
		return usageErrorf("--nines cannot be combined with --part; remove it, " +
			"and run the scenario once more with --years 1")
	case o.replayFlags.tracePath != "":
		return needsCompleteResult("--trace", useFewerRuns)
	}
	return nil
}

// validateForSpec returns a usage error if the runs of spec cannot be split across machines, or if
// spec has too few runs for the range selected by --part.
func (f *runRangeFlag) validateForSpec(spec *scenario.Spec) error {
	switch {
	case spec.Precision != nil:
		return usageErrorf("--part cannot split %s, because its precision key chooses the number of runs "+
			"from the complete "+
			"result; remove precision and set --runs instead", spec.Name)
	case len(spec.Alerts) > 0:
		return usageErrorf("--part does not support alert rules; remove them, or run %s on one machine",
			spec.Name)
	case f.runRange.Last > spec.Replications:
		return usageErrorf("--part %s is out of range, because %s has %d runs; "+
			"pass the total number of runs to every part with --runs", f.runRange, spec.Name, spec.Replications)
	}
	return nil
}

// runReplicationRange simulates the replications selected by --part and writes them to a partial
// result file for `kafkasim merge`. The name is the command-line argument from which spec was read.
func (s *session) runReplicationRange(ctx context.Context, spec *scenario.Spec, name string, o *runOptions) error {
	runRange := o.runRange.runRange
	if err := o.runRange.validateForSpec(spec); err != nil {
		return err
	}
	if err := s.createRunOutputs(o); err != nil {
		return err
	}
	displayed := *spec
	displayed.Replications = runRange.Count()
	p := s.newProgressDisplay(&displayed, o.quiet)
	observed, stop := p.start(ctx)
	recorder, runError := s.simulateRunRange(observed, spec, s.modelOptions(o.model(), p), runRange)
	stop()
	p.endRuns()
	interrupted := ctx.Err() != nil && errors.Is(runError, ctx.Err())
	switch {
	case runError != nil && !interrupted:
		return runError
	case recorder == nil || recorder.RunCount() == 0:
		return interruptedBeforeFirstRun(spec)
	}
	write := func(w io.Writer) error { return recorder.Write(w, o.rerunCommand(name)) }
	s.files.setResultPartial(interrupted)
	switch err := s.writeFile(o.jsonPath, write); {
	case err != nil:
		return err
	case interrupted:
		return interruptedErrorf("%s: interrupted after %s; run this part again",
			spec.Name, formatRunCount(recorder.RunCount(), runRange.Count()))
	case !o.quiet:
		s.logf("part: %s, runs %s of %d", o.jsonPath, runRange, spec.Replications)
	}
	return nil
}

// rerunCommand returns a command line that runs the named scenario with the same overrides and
// model.
func (o *runOptions) rerunCommand(name string) string {
	words := []string{"kafkasim run", result.ShellQuote(name)}
	for _, change := range o.overrides {
		words = append(words, "--set", result.ShellQuote(change))
	}
	if o.modelName != modelname.Auto {
		words = append(words, "--plane", o.modelName)
	}
	return strings.Join(words, " ")
}
