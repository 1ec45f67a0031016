package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"regexp"
	"strconv"
	"strings"

	"github.com/spf13/cobra"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/models/result/part"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// A partFlag holds the --part flag of `kafkasim run`, which selects a range of replications.
type partFlag struct {
	value string // "" if the flag is not set
	span  part.Span
}

func (p *partFlag) addFlags(cmd *cobra.Command) {
	cmd.Flags().StringVar(&p.value, "part", "", "only these runs, `FIRST..LAST` as in 201..400, and write them to --json for \"kafkasim merge\"")
}

// validate parses --part and rejects flags that need the complete result.
func (p *partFlag) validate(o *runOptions) error {
	if p.value == "" {
		return nil
	}
	match := regexp.MustCompile(`^(\d{1,9})\.\.(\d{1,9})$`).FindStringSubmatch(p.value)
	if match != nil {
		p.span.First, _ = strconv.Atoi(match[1]) // cannot fail: at most nine digits
		p.span.Last, _ = strconv.Atoi(match[2])
	}
	switch {
	case p.span.First < 1 || p.span.Last < p.span.First:
		return usageError(fmt.Errorf("--part %s: write the first and the last run, counted from 1, as in 201..400", p.value))
	case o.jsonPath == "":
		return usageError(errors.New("--part needs --json PART.json, the file for `kafkasim merge`"))
	case o.report.path != "":
		return usageError(errors.New("--report shows the whole result, and a part is none; give --report to `kafkasim merge`"))
	case o.metrics.path != "":
		return usageError(errors.New("--metrics is of the whole result, and a part is none; give --metrics to `kafkasim merge`"))
	case o.replay.explain != "":
		return usageError(errors.New("--explain looks for what happened in the whole result, and a part is none; do a few runs with --explain and without --part"))
	case o.replay.tracePath != "":
		return usageError(errors.New("--trace looks for what happened in the whole result, and a part is none; do a few runs with --trace and without --part"))
	}
	return nil
}

// validateForSpec returns a usage error if spec cannot be split into parts or has too few runs for
// the selected range.
func (p *partFlag) validateForSpec(spec *scenario.Spec) error {
	switch {
	case spec.Precision != nil:
		return usageError(fmt.Errorf("%s asks for precision: how many runs that takes is known from the results of all, and a part has its own alone; "+
			"take precision out of the scenario, and say with --runs how many there shall be", spec.Name))
	case len(spec.Alerts) > 0:
		return usageError(fmt.Errorf("--part: a part does not keep what alert rules did; leave them out, or run %s on one machine", spec.Name))
	case p.span.Last > spec.Replications:
		return usageError(fmt.Errorf("--part %s: %s has %d runs; give all parts the same --runs, that of all together", p.span, spec.Name, spec.Replications))
	}
	return nil
}

// runPart simulates the replications selected by --part and writes the part file. The name is the
// argument from which spec was read.
func (s *session) runPart(ctx context.Context, spec *scenario.Spec, name string, o *runOptions) error {
	span := o.part.span
	if err := o.part.validateForSpec(spec); err != nil {
		return err
	}
	out, err := s.createRunOutputs(o)
	if err != nil {
		return err
	}
	displayed := *spec
	displayed.Replications = span.Count()
	p := s.newProgress(&displayed, o.quiet)
	recorder, runError := s.simulatePart(ctx, spec, s.modelOptions(o, p), span)
	p.finish()
	interrupted := ctx.Err() != nil && errors.Is(runError, ctx.Err())
	switch {
	case runError != nil && !interrupted:
		return runError
	case recorder == nil || recorder.Count() == 0:
		return interruptedBeforeFirstRun(spec)
	}
	write := func(w io.Writer) error { return recorder.Write(w, o.rerunCommand(name)) }
	s.files.setPartial(interrupted)
	if o.jsonPath == "-" {
		err = write(s.stdout)
	} else {
		err = out.json.commitWith(write)
	}
	switch {
	case err != nil:
		return err
	case interrupted:
		return &exitError{exitInterrupted, fmt.Errorf("%s: interrupted; the part has %s, and has to be run again", spec.Name, formatRunCount(recorder.Count(), span.Count()))}
	case !o.quiet:
		s.logf("part: %s, runs %s of %d", o.jsonPath, span, spec.Replications)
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
	if o.model != "auto" {
		words = append(words, "--plane", o.model)
	}
	return strings.Join(words, " ")
}
