package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"math"
	"runtime"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/reports/compare/gate"
	"github.com/kafkasim/kafkasim/reports/render"
	"github.com/kafkasim/kafkasim/scenarios/parse"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// checkOptions are the flags of `kafkasim check`.
type checkOptions struct {
	set        []string
	baseline   string
	update     bool
	junit      string
	summary    string
	faults     string
	guarantees bool // nothing is simulated
	figures    bool
	maxTime    time.Duration
	plane      string
	quiet      bool
	parallel   int
}

func (s *session) checkCommand() *cobra.Command {
	var o checkOptions
	var seed uint64
	cmd := &cobra.Command{
		Use:   "check FILE|NAME|FOLDER...",
		Short: "Fail a change that makes a cluster lose, stall or lag more",
		Long: "Judge scenarios for a pull request: their objectives, and with --baseline what a change of the\n" +
			"scenario or of the settings that it reads costs: guarantees, which need no run, and figures, in\n" +
			"runs of the old and the new setup that share their random numbers.\n\n" +
			"Exit codes: 0 nothing is worse; 98 it cannot be said yet; 99 something is worse, or an\n" +
			"objective fails that held; 104 a scenario is invalid.",
		Example: "  kafkasim check kafka/ --baseline kafka/baseline.yaml --update-baseline\n" +
			"  kafkasim check kafka/ --baseline kafka/baseline.yaml --summary summary.md\n" +
			"  kafkasim check payments.yaml --baseline kafka/baseline.yaml --guarantees",
		Args: arguments(1, math.MaxInt),
		RunE: func(cmd *cobra.Command, args []string) error {
			if cmd.Flags().Changed("seed") {
				o.set = append(o.set, "seed="+strconv.FormatUint(seed, 10))
			}
			return s.check(cmd.Context(), args, &o)
		},
	}
	setFlag(cmd, &o.set)
	s.alertsFlag(cmd)
	flags := cmd.Flags()
	flags.StringVar(&o.baseline, "baseline", "", "compare with what held when `FILE` was written")
	flags.BoolVar(&o.update, "update-baseline", false, "write the baseline instead: what holds now is what a later change is compared with")
	flags.StringVar(&o.junit, "junit", "", "write the result as JUnit XML to `FILE`")
	flags.StringVar(&o.summary, "summary", "", "write the result as Markdown to `FILE`, such as \"$GITHUB_STEP_SUMMARY\"")
	flags.StringVar(&o.faults, "faults", "own", "what breaks: `own|standard`; standard takes a fixed set of faults instead of each scenario's own")
	flags.BoolVar(&o.guarantees, "guarantees", false, "compare guarantees alone, which takes no run")
	flags.BoolVar(&o.figures, "figures", false, "fail also where only another version of kafkasim changed the figures")
	flags.DurationVar(&o.maxTime, "max-time", time.Minute, "add runs until every verdict is settled, for at most this `TIME` in all")
	flags.Uint64Var(&seed, "seed", 0, "the seed, a `NUMBER`, instead of the scenarios'")
	howFlags(cmd, &o.plane, &o.quiet)
	flags.IntVar(&o.parallel, "parallel", runtime.GOMAXPROCS(0), "at most a `NUMBER` of runs at a time, fewer where memory is short")
	return cmd
}

// refuse refuses flags that make no sense.
func (o *checkOptions) refuse() error {
	switch {
	case o.faults != "own" && o.faults != "standard":
		return usage(fmt.Errorf("--faults %s: there are own and standard", o.faults))
	case o.baseline == "-" || o.junit == "-" || o.summary == "-":
		return usage(errors.New("--baseline, --junit and --summary are files; name them, since stdout has the result as text"))
	case o.maxTime <= 0:
		return usage(fmt.Errorf("--max-time %v: write a time, as in 60s", o.maxTime))
	case o.guarantees && (o.update || o.faults == "standard"):
		return usage(errors.New("--guarantees runs nothing; leave out --update-baseline and --faults"))
	case o.guarantees && o.baseline == "":
		return usage(errors.New("--guarantees needs a --baseline to compare with"))
	case o.update && o.faults == "standard":
		return usage(errors.New("--update-baseline keeps the scenarios; --faults standard takes its faults from no baseline, so leave one of them out"))
	}
	return (&runOptions{plane: o.plane, parallel: o.parallel}).check(1)
}

// A candidate is a scenario to be checked.
type candidate struct {
	text   text
	spec   *scenario.Spec
	before *scenario.Spec // the baseline's; nil without
	change *gate.Change   // nil for a scenario that the baseline does not have
}

// check judges scenarios and writes the result everywhere it was asked for.
func (s *session) check(ctx context.Context, names []string, o *checkOptions) error {
	if err := o.refuse(); err != nil {
		return err
	}
	files, others, err := s.scenariosIn(names, o.baseline)
	if err != nil {
		return err
	}
	baseline, err := s.readBaseline(o.baseline, o.update)
	if err != nil {
		return err
	}
	texts, err := s.texts(files, o.set)
	if err != nil {
		return err
	}
	report := &gate.Report{Baseline: o.baseline}
	if others > 0 {
		report.Notes = append(report.Notes, result.Counted(others, "other YAML file")+" without scenario: at the top, left out")
	}
	candidates, broken, problems := readCandidates(texts)
	out, err := s.claimReport(o)
	if err != nil {
		return err
	}
	if len(broken) > 0 {
		report.Cases = broken
		report.Notes = append(report.Notes, "nothing was run: fix the errors first")
		s.say("%s", strings.TrimRight(problems, "\n"))
		return errors.Join(s.writeReport(report, out), ended(report.ExitCode()))
	}
	gone, err := s.matchBaseline(baseline, o, names, candidates)
	if err != nil {
		return err
	}
	entries, err := s.judgeAll(ctx, candidates, o, report)
	if err != nil {
		if ctx.Err() != nil && len(report.Cases) > 0 { // what is done is reported, and no baseline is written
			s.files.partial(true)
			report.Notes = append(report.Notes, fmt.Sprintf("interrupted: %d of %s were judged", len(report.Cases), result.Counted(len(candidates), "scenario")))
			return errors.Join(s.writeReport(report, out), err)
		}
		return err
	}
	if o.update {
		return s.updateBaseline(gone.obsolete, entries, o, report, out)
	}
	gone.addTo(report)
	if o.baseline != "" && report.Count(gate.Worse) > 0 {
		report.Notes = append(report.Notes, "If the change is intended, run check with --update-baseline and commit "+o.baseline+".")
	}
	return errors.Join(s.writeReport(report, out), ended(report.ExitCode()))
}

// readCandidates parses the scenarios. What is broken is a
// case already; said shows its problems to a person.
func readCandidates(texts []text) (candidates []candidate, broken []gate.Case, said string) {
	first := map[string]string{}
	for _, t := range texts {
		spec, problems := t.parse()
		if len(problems) == 0 && first[spec.Name] != "" {
			problems = []scenario.Problem{{File: t.name, Message: fmt.Sprintf("the scenario has the name of %s; a baseline tells them apart by it", first[spec.Name])}}
		}
		if len(problems) > 0 {
			c := gate.Case{Name: t.name, Source: t.name, Broken: true}
			for _, p := range problems {
				c.Findings = append(c.Findings, gate.Finding{Weight: gate.Fails, Words: p.Message, Line: p.Line})
			}
			broken = append(broken, c)
			said += parse.RenderProblems(t.source, problems)
			continue
		}
		first[spec.Name] = t.name
		candidates = append(candidates, candidate{text: t, spec: spec})
	}
	return candidates, broken, said
}

// judgeAll judges the scenarios one after the other, and returns what a baseline would keep.
func (s *session) judgeAll(ctx context.Context, candidates []candidate, o *checkOptions, report *gate.Report) ([]gate.Entry, error) {
	changed := 0
	for i := range candidates {
		if b := &candidates[i]; b.before != nil && !gate.IsUnchanged(b.before, b.spec) {
			changed++
		}
	}
	e := examiner{session: s, o: o, ends: time.Now().Add(o.maxTime), alpha: falseAlarms / float64(max(changed, 1))}
	var entries []gate.Entry
	for i := range candidates {
		e.left, e.after = len(candidates)-i, len(candidates)-i-1
		cases, entry, err := e.examine(ctx, &candidates[i])
		if err != nil {
			return nil, err
		}
		b := &candidates[i]
		for i := range cases { // without a baseline nothing is new
			cases[i].New = (cases[i].New || b.before == nil) && o.baseline != ""
			cases[i].Locate(b.before, b.spec)
		}
		report.Cases = append(report.Cases, cases...)
		entries = append(entries, entry)
	}
	report.Notes = append(report.Notes, e.notes...)
	return entries, nil
}

// reportFiles are the files of a check, begun before anything runs; nil: not asked for.
type reportFiles struct{ baseline, junit, summary *file }

func (s *session) claimReport(o *checkOptions) (out reportFiles, err error) {
	if o.update {
		if out.baseline, err = s.files.create(o.baseline); err != nil {
			return out, err
		}
	}
	if out.junit, err = s.files.create(o.junit); err != nil {
		return out, err
	}
	out.summary, err = s.files.create(o.summary)
	return out, err
}

// writeReport writes what came of a check to the terminal and to the files; under GitHub Actions
// also as annotations.
func (s *session) writeReport(r *gate.Report, out reportFiles) error {
	var failed error
	for _, form := range []struct {
		to    *file
		write func(io.Writer, *gate.Report) error
	}{{out.junit, render.JUnit}, {out.summary, render.GateMarkdown}} {
		failed = errors.Join(failed, form.to.commitBy(func(w io.Writer) error { return form.write(w, r) }))
	}
	if s.getenv("GITHUB_ACTIONS") == "true" {
		failed = errors.Join(failed, render.Annotations(s.stdout, r))
	}
	return errors.Join(failed, render.Gate(s.stdout, r, render.TerminalOptions{Width: s.width(), Colour: s.coloured()}))
}

// updateBaseline writes the baseline without the scenarios that are gone, and says what it holds. Another
// check may have written it while this one ran.
func (s *session) updateBaseline(gone []string, entries []gate.Entry, o *checkOptions, report *gate.Report, out reportFiles) error {
	if slices.ContainsFunc(entries, func(e gate.Entry) bool { return e.Name == "" }) {
		report.Notes = append(report.Notes, o.baseline+" was not written: time was up before all runs were done; give them longer with --max-time")
		return errors.Join(s.writeReport(report, out), ended(report.ExitCode()))
	}
	var next *gate.Baseline
	if err := out.baseline.alone(func() error {
		now, err := s.readBaseline(o.baseline, true)
		if err != nil {
			return err
		}
		next = updated(now, gone, entries)
		return out.baseline.commitBy(next.Write)
	}); err != nil {
		return err
	}
	for i := range report.Cases {
		report.Cases[i].Accept()
	}
	words := fmt.Sprintf("written: %s, with %s; commit it", o.baseline, result.Counted(len(next.Scenarios), "scenario"))
	if len(gone) > 0 {
		words += "; left out, as they were deleted or renamed: " + strings.Join(gone, ", ")
	}
	report.Notes = append(report.Notes, words)
	return s.writeReport(report, out)
}
