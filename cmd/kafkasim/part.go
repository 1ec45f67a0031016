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

// A partFlag is --part of `kafkasim run`.
type partFlag struct {
	given string // "" without the flag
	span  part.Span
}

func (p *partFlag) add(cmd *cobra.Command) {
	cmd.Flags().StringVar(&p.given, "part", "", "only these runs, `FIRST..LAST` as in 201..400, and write them to --json for \"kafkasim merge\"")
}

// check reads the flag, and refuses others that need the whole result.
func (p *partFlag) check(o *runOptions) error {
	if p.given == "" {
		return nil
	}
	ends := regexp.MustCompile(`^(\d{1,9})\.\.(\d{1,9})$`).FindStringSubmatch(p.given)
	if ends != nil {
		p.span.First, _ = strconv.Atoi(ends[1]) // so many digits are a number
		p.span.Last, _ = strconv.Atoi(ends[2])
	}
	switch {
	case p.span.First < 1 || p.span.Last < p.span.First:
		return usage(fmt.Errorf("--part %s: write the first and the last run, counted from 1, as in 201..400", p.given))
	case o.json == "":
		return usage(errors.New("--part needs --json PART.json, the file for `kafkasim merge`"))
	case o.page.path != "":
		return usage(errors.New("--report shows the whole result, and a part is none; give --report to `kafkasim merge`"))
	case o.metrics.path != "":
		return usage(errors.New("--metrics is of the whole result, and a part is none; give --metrics to `kafkasim merge`"))
	case o.follow.explain != "":
		return usage(errors.New("--explain looks for what happened in the whole result, and a part is none; do a few runs with --explain and without --part"))
	case o.follow.trace != "":
		return usage(errors.New("--trace looks for what happened in the whole result, and a part is none; do a few runs with --trace and without --part"))
	}
	return nil
}

// fits says why a scenario has no such part.
func (p *partFlag) fits(spec *scenario.Spec) error {
	switch {
	case spec.Precision != nil:
		return usage(fmt.Errorf("%s asks for precision: how many runs that takes is known from the results of all, and a part has its own alone; "+
			"take precision out of the scenario, and say with --runs how many there shall be", spec.Name))
	case len(spec.Alerts) > 0:
		return usage(fmt.Errorf("--part: a part does not keep what alert rules did; leave them out, or run %s on one machine", spec.Name))
	case p.span.Last > spec.Replications:
		return usage(fmt.Errorf("--part %s: %s has %d runs; give all parts the same --runs, that of all together", p.span, spec.Name, spec.Replications))
	}
	return nil
}

// runPart runs a part of a scenario, which was read from name, and writes it.
func (s *session) runPart(ctx context.Context, spec *scenario.Spec, name string, o *runOptions) error {
	span := o.part.span
	if err := o.part.fits(spec); err != nil {
		return err
	}
	out, err := s.outputs(o)
	if err != nil {
		return err
	}
	shown := *spec
	shown.Replications = span.Count()
	p := s.watch(&shown, o.quiet)
	done, runError := s.simulatePart(ctx, spec, s.modelOptions(o, p), span)
	p.end()
	interrupted := ctx.Err() != nil && errors.Is(runError, ctx.Err())
	switch {
	case runError != nil && !interrupted:
		return runError
	case done == nil || done.Done() == 0:
		return interruptedBefore(spec)
	}
	write := func(to io.Writer) error { return done.Write(to, o.command(name)) }
	s.files.partial(interrupted)
	if o.json == "-" {
		err = write(s.stdout)
	} else {
		err = out.json.commitBy(write)
	}
	switch {
	case err != nil:
		return err
	case interrupted:
		return &codedError{exitInterrupted, fmt.Errorf("%s: interrupted; the part has %s, and has to be run again", spec.Name, replications(done.Done(), span.Count()))}
	case !o.quiet:
		s.say("part: %s, runs %s of %d", o.json, span, spec.Replications)
	}
	return nil
}

// command is what runs the same scenario in the same way.
func (o *runOptions) command(name string) string {
	words := []string{"kafkasim run", result.Quoted(name)}
	for _, change := range o.set {
		words = append(words, "--set", result.Quoted(change))
	}
	if o.plane != "auto" {
		words = append(words, "--plane", o.plane)
	}
	return strings.Join(words, " ")
}
