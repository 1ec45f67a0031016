package main

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"math"
	"runtime"
	"strconv"

	"github.com/spf13/cobra"

	"github.com/kafkasim/kafkasim"
	"github.com/kafkasim/kafkasim/models"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/reports/objectives"
	"github.com/kafkasim/kafkasim/reports/render"
	"github.com/kafkasim/kafkasim/reports/replay"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/bug"
)

// runOptions are the flags of `kafkasim run`.
type runOptions struct {
	set          []string
	seed         uint64
	replications int
	plane        string
	part         partFlag
	json         string // file, "-" for stdout, or ""
	metrics      metricsFlag
	page         pageFlag
	quiet        bool
	years        yearsFlag
	parallel     int
	follow       followOptions
}

func (s *session) runCommand() *cobra.Command {
	var o runOptions
	cmd := &cobra.Command{
		Use:   "run FILE|NAME...",
		Short: "Run scenarios, and say what is lost and how long it stalls",
		Long: "Run scenarios, files or names of embedded ones (see `kafkasim list`), and print the result.\n\n" +
			"The result goes to stdout, progress and words go to stderr. With --json - stdout is the JSON alone.\n" +
			"With --part several machines share the runs of one scenario; see `kafkasim help merge`.",
		Example: "  kafkasim run leader-crash-acks-1\n" +
			"  kafkasim run mine.yaml --set producers.playback.config.acks=all",
		Args: arguments(1, math.MaxInt),
		RunE: func(cmd *cobra.Command, args []string) error {
			if cmd.Flags().Changed("seed") {
				o.set = append(o.set, "seed="+strconv.FormatUint(o.seed, 10))
			}
			if cmd.Flags().Changed("replications") {
				if o.replications < 1 {
					return usage(fmt.Errorf("--runs %d: at least 1 is needed", o.replications))
				}
				o.set = append(o.set, "replications="+strconv.Itoa(o.replications))
			}
			return s.runScenarios(cmd.Context(), args, o)
		},
	}
	setFlag(cmd, &o.set)
	s.alertsFlag(cmd)
	flags := cmd.Flags()
	flags.Uint64Var(&o.seed, "seed", 0, "the seed, a `NUMBER`, instead of the scenario's")
	flags.IntVar(&o.replications, "replications", 0, "how often the scenario is run, each time with other random numbers, a `NUMBER`, instead of the scenario's")
	flags.StringVar(&o.json, "json", "", "write the result as JSON to `FILE`, or to stdout if that is -")
	o.part.add(cmd)
	o.metrics.add(cmd)
	o.page.add(cmd)
	howFlags(cmd, &o.plane, &o.quiet)
	o.years.add(cmd)
	flags.IntVar(&o.parallel, "parallel", runtime.GOMAXPROCS(0), "at most a `NUMBER` of runs at a time, fewer where memory is short; the result does not depend on it")
	o.follow.flags(cmd)
	s.fullFlag(cmd)
	return cmd
}

// check refuses flags that make no sense, before anything is read.
func (o *runOptions) check(scenarioCount int) error {
	switch o.plane {
	case "auto", "batch", "flow", "years":
	default:
		return usage(fmt.Errorf("--plane %s: there are auto, batch, flow and years", o.plane))
	}
	if o.parallel < 1 {
		return usage(fmt.Errorf("--parallel %d: at least 1 is needed", o.parallel))
	}
	if o.json != "" && scenarioCount > 1 {
		return usage(errors.New("--json holds the result of one scenario; run them one at a time"))
	}
	if err := o.part.check(o); err != nil {
		return err
	}
	return errors.Join(o.metrics.check(scenarioCount), o.page.check(scenarioCount))
}

// runScenarios reads all of them, then runs one after the other. Nothing runs
// and nothing is written while one of them is invalid.
func (s *session) runScenarios(ctx context.Context, names []string, o runOptions) error {
	if err := errors.Join(o.check(len(names)), o.follow.check(names, o.json)); err != nil {
		return err
	}
	var specs []*scenario.Spec
	if err := promptly(ctx, func() (err error) {
		specs, err = s.readScenarios(names, o.set)
		return err
	}); err != nil {
		return err
	}
	if err := o.years.over(specs); err != nil {
		return err
	}
	if err := planes(specs, o.plane); err != nil {
		return err
	}
	if o.part.given != "" {
		return s.runPart(ctx, specs[0], names[0], &o)
	}
	for _, spec := range specs {
		if n := o.follow.replication; n > spec.Replications {
			return usage(fmt.Errorf("--run %d: %s has %d", n, spec.Name, spec.Replications))
		}
	}
	out, err := s.outputs(&o)
	if err != nil {
		return err
	}
	code := exitDone
	for i, spec := range specs {
		if i > 0 && o.json != "-" {
			if _, err := fmt.Fprintln(s.stdout); err != nil {
				return err
			}
		}
		judged, err := s.runScenario(ctx, spec, o, out)
		if err != nil {
			return err
		}
		code = max(code, judged) // done < inconclusive < failed
	}
	return ended(code)
}

// outputs are the files of a run; nil: none was asked for.
type outputs struct{ json, trace *file }

// outputs begins the files that a run is to write: now, because nobody wants to hear
// after a long run that it cannot be.
func (s *session) outputs(o *runOptions) (out outputs, err error) {
	if out.json, err = s.files.create(o.json); err != nil {
		return out, err
	}
	if out.trace, err = s.files.create(o.follow.trace); err != nil {
		return out, err
	}
	return out, errors.Join(o.metrics.claim(s), o.page.claim(s))
}

// runScenario runs and reports one, and returns what its objectives make of the
// exit code. An interrupt is an error, after what has been done is reported.
func (s *session) runScenario(ctx context.Context, spec *scenario.Spec, o runOptions, out outputs) (int, error) {
	var replayer replay.Replayer
	options := kafkasim.Options{Plane: o.plane, Workers: o.parallel, Replayer: &replayer}
	set, runError := s.simulateWith(ctx, spec, options, s.watch(spec, o.quiet), nil)
	interrupted := ctx.Err() != nil && errors.Is(runError, ctx.Err())
	if runError != nil && !interrupted {
		return exitBroken, runError
	}
	if set == nil || set.Replications == 0 {
		return exitInterrupted, interruptedBefore(spec)
	}
	if err := promptly(ctx, func() error { return s.deliver(set, &o, out) }); err != nil {
		return exitBroken, err
	}
	if interrupted {
		return exitInterrupted, &codedError{exitInterrupted, fmt.Errorf("%s: interrupted; the result is of %s", spec.Name, replications(set.Replications, spec.Replications))}
	}
	if o.follow.wanted() {
		if err := promptly(ctx, func() error { return s.follow(ctx, &replayer, &o, out.trace) }); err != nil {
			return exitBroken, err
		}
	}
	return objectives.ExitCode(set.Objectives), nil
}

func interruptedBefore(spec *scenario.Spec) error {
	return &codedError{exitInterrupted, fmt.Errorf("%s: interrupted before the first run was done", spec.Name)}
}

func (s *session) modelOptions(o *runOptions, p progress) models.Options {
	return models.Options{Plane: o.plane, Workers: o.parallel, Version: version, Progress: p.update, Prices: p.prices, Stock: &s.stock}
}

// deliver writes a result in every form that was asked for.
func (s *session) deliver(set *result.Set, o *runOptions, out outputs) error {
	s.files.partial(set.Partial)
	return errors.Join(s.report(set, o.json, out.json), o.metrics.write(set), o.page.write(s, o.quiet, htmlOf(set)))
}

// watch is progress as stderr can show it.
func (s *session) watch(spec *scenario.Spec, quiet bool) progress {
	if quiet {
		return silence()
	}
	if _, is := terminal(s.stderr.to); is {
		return bar(s.stderr.to, spec.Name, spec.Replications)
	}
	return s.lines(spec.Name, spec.Replications)
}

// draw writes the result as a person reads it.
func (s *session) draw(to io.Writer, set *result.Set) error {
	options := s.terminalOptions()
	quiet := set.Plane == "flow" && len(set.Incidents)+len(set.Decisions) == 0 && set.Cause == nil // no broker fault, scaling decision or diagnosis
	if set.Origin == result.Simulated && !quiet {
		options.More += " Root cause, step by step: kafkasim run --explain."
	}
	return render.Terminal(to, set, options)
}

// report writes the result where it was asked for: the table to stdout, or the
// JSON there instead, or the JSON to its file beside the table. Where one of them
// cannot be written the other still is.
func (s *session) report(set *result.Set, jsonTo string, file *file) error {
	if jsonTo == "-" {
		return set.WriteJSON(s.stdout)
	}
	unwritten := make(chan error, 1)
	go func() { // a large file needs the disk for longer than the table needs a processor
		unwritten <- bug.Catch(func() error { return file.commitBy(set.WriteJSON) })
	}()
	var table bytes.Buffer
	if err := s.draw(&table, set); err != nil {
		return errors.Join(<-unwritten, fmt.Errorf("draw the table: %w", err))
	}
	_, err := s.stdout.Write(table.Bytes())
	return errors.Join(<-unwritten, err)
}
