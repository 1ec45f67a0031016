package main

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"runtime"
	"strconv"

	"github.com/spf13/cobra"

	"github.com/kafkasim/kafkasim/models"
	"github.com/kafkasim/kafkasim/reports/compare"
	"github.com/kafkasim/kafkasim/reports/render"
	"github.com/kafkasim/kafkasim/reports/replay"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// compareOptions are the flags of `kafkasim compare`.
type compareOptions struct {
	set, setA, setB []string
	seed            *uint64 // nil for that of A
	replications    int     // 0 for the greater number of the two, at least leastReplications
	plane           string
	years           yearsFlag
	json            string // file, "-" for stdout, or ""
	markdown        string // likewise
	vary            []string
	metrics         []string
	alpha           float64
	gate            string // percent, "" without
	quiet, tenants  bool
	parallel        int
	day             dayOptions
}

func (s *session) compareCommand() *cobra.Command {
	var o compareOptions
	var seed uint64
	cmd := &cobra.Command{
		Use:   "compare A B",
		Short: "Compare two results, a real day, or several values",
		Long: "Compare B with A. Each is a result that `kafkasim run --json` wrote, or a scenario, file or\n" +
			"name, which is run first. Both are run with one seed and equally many runs, so that\n" +
			"run r of both meets the same random numbers and is compared with its counterpart.\n\n" +
			"With --with, A is compared with a day that was measured: lag, members and traffic over the same\n" +
			"time of day.\n\n" +
			"With --vary, A is a scenario that is run with one value after another for any of its keys: a\n" +
			"row for each, and the first that meets all objectives.\n\n" +
			"With --tenants, A is a scenario of several tenants: what each gets on the cluster that they\n" +
			"share, with its quotas, and on a cluster of its own.\n\n" +
			"Exit codes: 0 done; with --fail-on-regression 99 if something got worse, and 98 if there is\n" +
			"too little data to say; 104 a scenario is invalid.",
		Example: "  kafkasim compare leader-crash-acks-1 leader-crash-acks-all\n" +
			"  kafkasim compare mine.yaml --set-b producers.playback.config.acks=all\n" +
			"  kafkasim compare baseline.json mine.yaml --fail-on-regression=5 \\\n" +
			"      --metric 'records.lost.*' --metric produce.stall\n" +
			"  kafkasim compare day.json --with measured.csv --report day.html\n" +
			"  kafkasim compare mine.yaml --vary consumers.readers.members=4,8,16",
		Args: arguments(1, 2),
		RunE: func(cmd *cobra.Command, args []string) error {
			if cmd.Flags().Changed("seed") {
				o.seed = &seed
			}
			if cmd.Flags().Changed("replications") && o.replications < 1 {
				return usage(fmt.Errorf("--runs %d: at least 1 is needed", o.replications))
			}
			if o.tenants {
				return s.compareTenants(cmd.Context(), args, &o)
			}
			if len(o.vary) > 0 {
				return s.compareVaried(cmd.Context(), args, &o)
			}
			if len(args) == 1 && len(o.day.with) == 0 && len(o.setA)+len(o.setB) > 0 { // against itself, changed
				args = append(args, args[0])
			}
			if err := o.day.check(args, &o); err != nil {
				return err
			}
			return promptly(cmd.Context(), func() error {
				if len(o.day.with) > 0 {
					return s.compareDay(cmd.Context(), args[0], &o)
				}
				return s.compareResults(cmd.Context(), args, &o)
			})
		},
	}
	setFlag(cmd, &o.set)
	s.alertsFlag(cmd)
	o.day.add(cmd)
	varyFlag(cmd, &o.vary)
	flags := cmd.Flags()
	flags.BoolVar(&o.tenants, "tenants", false, "instead of B, A without its quotas, and each of its tenants on a cluster of its own")
	flags.StringArrayVar(&o.setA, "set-a", nil, "as --set, of A alone, `PATH=VALUE`; repeatable")
	flags.StringArrayVar(&o.setB, "set-b", nil, "as --set, of B alone, `PATH=VALUE`; repeatable")
	flags.Uint64Var(&seed, "seed", 0, "the seed of both, a `NUMBER`, instead of A's")
	flags.IntVar(&o.replications, "replications", 0, "how many runs of both, a `NUMBER`, instead of the greater one of theirs and at least 12")
	flags.StringArrayVar(&o.metrics, "metric", nil, "compare only metrics whose name with labels, or rows whose title, fits `GLOB`, in which * stands for anything; repeatable")
	flags.Float64Var(&o.alpha, "alpha", 0.05, "the level of the tests, a `NUMBER`: how often a difference may be seen where there is none")
	flags.StringVar(&o.gate, "fail-on-regression", "", "end with 99 if a metric that has a better side is worse in B, by more than `PERCENT` where that is given")
	flags.Lookup("fail-on-regression").NoOptDefVal = "0"
	flags.StringVar(&o.json, "json", "", "write the comparison as JSON to `FILE`, or to stdout if that is -")
	flags.StringVar(&o.markdown, "markdown", "", "write the comparison as Markdown to `FILE`, or to stdout if that is -")
	howFlags(cmd, &o.plane, &o.quiet)
	o.years.add(cmd)
	flags.IntVar(&o.parallel, "parallel", runtime.GOMAXPROCS(0), "at most a `NUMBER` of runs at a time, fewer where memory is short; the result does not depend on it")
	s.fullFlag(cmd)
	return cmd
}

// check refuses flags that make no sense, and returns the percent of the gate.
func (o *compareOptions) check(names []string) (percent float64, err error) {
	if err := (&runOptions{plane: o.plane, parallel: o.parallel}).check(1); err != nil {
		return 0, err
	}
	switch {
	case names[0] == "-" && names[1] == "-":
		return 0, usage(errors.New("only one of A and B can be read from stdin"))
	case o.json == "-" && o.markdown == "-":
		return 0, usage(errors.New("--json - and --markdown - cannot both have stdout"))
	case !(o.alpha > 0 && o.alpha < 1):
		return 0, usage(fmt.Errorf("--alpha %v: a level lies between 0 and 1", o.alpha))
	case o.gate == "":
		return 0, nil
	}
	percent, err = strconv.ParseFloat(o.gate, 64)
	if err != nil || !(percent >= 0) {
		return 0, usage(fmt.Errorf("--fail-on-regression=%s: write a number of percent, 0 or more", o.gate))
	}
	return percent, nil
}

// compareResults reads both sides, runs those that are scenarios, compares, and
// writes the comparison everywhere it was asked for.
func (s *session) compareResults(ctx context.Context, names []string, o *compareOptions) error {
	percent, err := o.check(names)
	if err != nil {
		return err
	}
	s.full = s.full || len(o.metrics) > 0 // who names rows wants to see them
	sides, err := s.readSides(names, o)
	if err != nil {
		return err
	}
	out, err := s.claimForms(o)
	if err = errors.Join(err, o.day.page.claim(s)); err != nil {
		return err
	}
	for i := range sides {
		if err := s.runSide(ctx, &sides[i], o); err != nil {
			return err
		}
	}
	c, err := compare.Compare(sides[0].Input, sides[1].Input, compare.Options{
		Version: version, Alpha: o.alpha, Metrics: o.metrics, Gate: o.gate != "", Percent: percent,
	})
	if errors.Is(err, compare.ErrNoMetric) {
		return usage(err)
	}
	if err != nil {
		return err
	}
	if err := errors.Join(
		o.day.page.write(s, o.quiet, func(w io.Writer) error { return render.ComparisonHTML(w, c, sides[0].Set, sides[1].Set) }),
		s.writeForms(o, out, forms{
			json:     c.WriteJSON,
			markdown: func(w io.Writer) error { return render.ComparisonMarkdown(w, c) },
			table:    func(w io.Writer, t render.TerminalOptions) error { return render.Comparison(w, c, t) },
		}),
	); err != nil {
		return err
	}
	return ended(c.ExitCode())
}

// runSide runs a side that is a scenario.
func (s *session) runSide(ctx context.Context, side *side, o *compareOptions) error {
	if side.spec == nil {
		return nil
	}
	shown := *side.spec
	shown.Name = cmp.Or(side.progress, shown.Name)
	p := s.watch(&shown, o.quiet)
	replayer := replay.Replayer{Spec: side.spec, Plane: o.plane, Cache: &s.stock}
	options := s.modelOptions(&runOptions{plane: o.plane, parallel: o.parallel}, p)
	options.Studied = replayer.KeepStudy
	set, err := s.simulate.WithAlerts(loadAlerts)(ctx, side.spec, options) // a comparison has no verdicts
	p.end()
	if err != nil {
		return broken(ctx, fmt.Errorf("%s: %w", side.spec.Name, err))
	}
	side.Set = set
	if o.day.page.path == "" || len(o.day.with) > 0 || o.tenants {
		return nil
	}
	replayer.Set = set
	return broken(ctx, replayer.FindCause(ctx)) // which the page of two results tells
}

// claimForms begins the files of --json and --markdown, by their paths.
func (s *session) claimForms(o *compareOptions) (out map[string]*file, err error) {
	out = map[string]*file{}
	for _, path := range []string{o.json, o.markdown} {
		if out[path], err = s.files.create(path); err != nil {
			return out, err
		}
	}
	return out, nil
}

// forms are ways to write a comparison.
type forms struct {
	json, markdown func(io.Writer) error
	table          func(io.Writer, render.TerminalOptions) error
}

// writeForms writes the table to stdout, or what was asked for there, and the
// files. What cannot be written in one place is still written in the others.
func (s *session) writeForms(o *compareOptions, out map[string]*file, f forms) error {
	var unwritten error
	table := true
	for _, form := range []struct {
		to    string
		write func(io.Writer) error
	}{{o.json, f.json}, {o.markdown, f.markdown}} {
		if form.to == "" {
			continue
		}
		var text bytes.Buffer
		if err := form.write(&text); err != nil {
			return err
		}
		if f := out[form.to]; f != nil {
			unwritten = errors.Join(unwritten, f.commit(text.Bytes()))
			continue
		}
		table = false
		_, err := s.stdout.Write(text.Bytes())
		unwritten = errors.Join(unwritten, err)
	}
	if !table {
		return unwritten
	}
	var text bytes.Buffer
	if err := f.table(&text, s.terminalOptions()); err != nil {
		return err
	}
	_, err := s.stdout.Write(text.Bytes())
	return errors.Join(unwritten, err)
}

// planes returns an error if a side cannot be run on the plane.
func planes(specs []*scenario.Spec, plane string) error {
	for _, spec := range specs {
		if _, err := models.ChoosePlane(spec, plane); err != nil {
			return &codedError{exitInvalid, err}
		}
	}
	return nil
}
