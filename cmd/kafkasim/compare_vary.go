package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"strconv"
	"strings"

	"github.com/spf13/cobra"

	"github.com/kafkasim/kafkasim"
	"github.com/kafkasim/kafkasim/models"
	"github.com/kafkasim/kafkasim/reports/compare/vary"
	"github.com/kafkasim/kafkasim/reports/render"
	"github.com/kafkasim/kafkasim/scenarios/parse"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// mostVaried is how many runs of a scenario a table holds: nobody reads more rows.
const mostVaried = 60

// widestProgress is how much of a line of progress may say which run it is of.
const widestProgress = 50

// A trial is the scenario with one value for each key that is varied.
type trial struct {
	values  []string // by key, as the user gave them
	changes []string // PATH=VALUE that they come to
	said    string   // the values with their keys, as the user gave them
	spec    *scenario.Spec
}

func varyFlag(cmd *cobra.Command, vary *[]string) {
	cmd.Flags().StringArrayVar(vary, "vary", nil, "instead of B, several values for a key of A, `PATH=VALUE,VALUE,…`; twice: each with each")
}

// checkVaried refuses flags that make no sense together with --vary.
func (o *compareOptions) checkVaried(names []string) error {
	switch {
	case len(names) > 1:
		return usage(fmt.Errorf("unexpected argument %s: --vary takes the place of B", names[1]))
	case len(o.day.with) > 0 || o.day.starts != "":
		return usage(errors.New("--with and --starts compare a result with a real day, and not with --vary"))
	case o.gate != "" || len(o.metrics)+len(o.setA)+len(o.setB) > 0:
		return usage(errors.New("--metric, --fail-on-regression, --set-a and --set-b are for A and B, and not for --vary"))
	case o.json == "-" && o.markdown == "-":
		return usage(errors.New("--json - and --markdown - cannot both have stdout"))
	}
	return (&runOptions{plane: o.plane, parallel: o.parallel}).check(1)
}

// trials are the values of all --vary, each with each, the last key's fastest.
func trials(all []string) (keys []string, out []trial, err error) {
	out = []trial{{}}
	for _, text := range all {
		key, list, found := strings.Cut(text, "=")
		key = strings.TrimSpace(key)
		if !found || key == "" {
			return nil, nil, usage(fmt.Errorf("--vary %s: write PATH=VALUE,VALUE, as in producers.playback.config.acks=1,all", text))
		}
		values, err := vary.Split(list)
		secret := func(value string) bool { return scenario.Override{Path: key, Value: value}.Secret() }
		switch {
		case secret(list) || slices.ContainsFunc(values, secret):
			return nil, nil, usage(fmt.Errorf("--vary %s: a password or a private key changes nothing in a run; vary something else", key))
		case err != nil:
			return nil, nil, usage(fmt.Errorf("--vary %s: %w", key, err))
		case slices.Contains(keys, key):
			return nil, nil, usage(fmt.Errorf("--vary %s: it is given twice; write all its values into one", key))
		case len(out)*len(values) > mostVaried:
			return nil, nil, usage(fmt.Errorf("--vary %s: these are %d runs; a table has at most %d", key, len(out)*len(values), mostVaried))
		}
		keys = append(keys, key)
		before := out
		out = nil
		for _, t := range before {
			for _, value := range values {
				out = append(out, trial{
					values:  append(slices.Clip(t.values), value),
					changes: append(slices.Clip(t.changes), key+"="+value),
					said:    strings.TrimSpace(t.said + " " + key + "=" + value),
				})
			}
		}
	}
	if len(out) < 2 {
		return nil, nil, usage(fmt.Errorf("--vary %s: that is one value; write several, as in 1,2, or use run with --set", keys[0]))
	}
	return keys, out, nil
}

// compareVaried runs a scenario with one value after another for some of its keys, and writes
// the table everywhere it was asked for.
func (s *session) compareVaried(ctx context.Context, names []string, o *compareOptions) error {
	if err := o.checkVaried(names); err != nil {
		return err
	}
	keys, tries, err := trials(o.vary)
	if err != nil {
		return err
	}
	one, err := s.readSide(names[0])
	switch {
	case err != nil:
		return err
	case one.Set != nil:
		return usage(fmt.Errorf("%s is a result, in which nothing can be varied; give its scenario", names[0]))
	}
	set := o.changes()
	notes, err := kinds(one.text, set, keys, tries)
	if err != nil {
		return err
	}
	if err := s.parseTrials(one.text, set, tries, o); err != nil {
		return err
	}
	out, err := s.claimForms(o)
	if err = errors.Join(err, o.day.page.claim(s)); err != nil {
		return err
	}
	values := make([][]string, len(tries))
	for i := range tries {
		values[i] = tries[i].values
	}
	runs, interrupted, err := s.runTrials(ctx, tries, vary.Names(keys, values), o)
	if err != nil {
		return err
	}
	t := vary.Of(keys, runs, notes)
	return errors.Join(
		o.day.page.write(s, o.quiet, func(w io.Writer) error { return render.VariedHTML(w, t) }),
		s.writeForms(o, out, forms{
			json:     t.WriteJSON,
			markdown: func(w io.Writer) error { return render.VariedMarkdown(w, t) },
			table:    func(w io.Writer, o render.TerminalOptions) error { return render.Varied(w, t, o) },
		}),
		interrupted,
	)
}

// changes are those of --set, --seed and --runs.
func (o *compareOptions) changes() []string {
	set := slices.Clone(o.set)
	if o.seed != nil {
		set = append(set, "seed="+strconv.FormatUint(*o.seed, 10))
	}
	if o.replications > 0 {
		set = append(set, "replications="+strconv.Itoa(o.replications))
	}
	return set
}

// runTrials runs and judges one after the other, under the names that progress has for them. An interrupt leaves those
// that are done, if there is something to compare.
func (s *session) runTrials(ctx context.Context, tries []trial, called []string, o *compareOptions) (runs []vary.Run, interrupted, err error) {
	runs = make([]vary.Run, 0, len(tries))
	for i := range tries {
		if len(tries[i].said) <= widestProgress {
			called[i] = tries[i].said
		}
		spec, shown := tries[i].spec, *tries[i].spec
		shown.Name = fmt.Sprintf("%s (%d of %d)", called[i], i+1, len(tries))
		set, err := s.evaluate(ctx, spec, kafkasim.Options{Plane: o.plane, Workers: o.parallel}, s.watch(&shown, o.quiet), nil)
		if err != nil {
			if ctx.Err() == nil || len(runs) < 2 {
				return nil, nil, broken(ctx, fmt.Errorf("%s: %w", spec.Name, err))
			}
			interrupted = &codedError{exitInterrupted, fmt.Errorf("interrupted; these are the first %d of %d", len(runs), len(tries))}
			break
		}
		runs = append(runs, vary.Run{Values: tries[i].values, Spec: spec, Set: set, Price: monthlyPrice(spec)})
	}
	return runs, interrupted, nil
}

// kinds lets a trial that names another kind of autoscaler have what that kind needs, and says
// what that is. Only a scenario that is valid as it stands says what both kinds know.
func kinds(scenario text, set, keys []string, tries []trial) (notes []string, err error) {
	if scenario.changes, err = overrides(set); err != nil {
		return nil, err
	}
	spec, problems := parse.Scenario(scenario.name, scenario.source, parse.Options{Overrides: scenario.changes, ReadFile: scenario.read})
	if len(problems) > 0 {
		return nil, nil
	}
	for i := range tries {
		t := &tries[i]
		var first, rest []string // what replaces an autoscaler comes before what changes it
		for k, key := range keys {
			changes, note := vary.Kind(spec, key, t.values[k])
			if first = append(first, changes...); len(changes) == 0 {
				rest = append(rest, t.changes[k])
			}
			if note != "" && !slices.Contains(notes, note) {
				notes = append(notes, note)
			}
		}
		t.changes = append(first, rest...)
	}
	return notes, nil
}

// parseTrials parses the scenario with each trial's values. What is wrong with all of them is said
// once; what is wrong with one value is said with the value.
func (s *session) parseTrials(scenario text, set []string, tries []trial, o *compareOptions) error {
	said := make([]string, len(tries))
	broken := false
	for i := range tries {
		changes, err := overrides(append(slices.Clip(set), tries[i].changes...))
		if err != nil {
			return err
		}
		scenario.changes = changes
		spec, problems := scenario.parse()
		said[i] = parse.RenderProblems(scenario.source, problems)
		if len(problems) == 0 {
			err := o.years.overOne(&spec)
			if err == nil {
				_, err = models.ChoosePlane(spec, o.plane)
			}
			if err != nil {
				said[i] = err.Error() + "\n"
			}
		}
		tries[i].spec, broken = spec, broken || said[i] != ""
	}
	if !broken {
		return nil
	}
	if len(slices.Compact(slices.Clone(said))) == 1 {
		s.say("%s", strings.TrimRight(said[0], "\n"))
		return ended(exitInvalid)
	}
	for i := range tries {
		if said[i] != "" {
			s.say("with %s:\n%s", tries[i].said, strings.TrimRight(said[i], "\n"))
		}
	}
	return ended(exitInvalid)
}
