package main

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"math"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/kafkasim/kafkasim/internal/study"
	"github.com/kafkasim/kafkasim/models"
	"github.com/kafkasim/kafkasim/reports/alerts"
	"github.com/kafkasim/kafkasim/reports/render"
	"github.com/kafkasim/kafkasim/scenarios/parse"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/scenarios/scenario/modelname"
	"github.com/kafkasim/kafkasim/sim/format"
	"github.com/kafkasim/kafkasim/sim/lists"
)

// A validationResult is the output of `kafkasim validate --json` for one file.
type validationResult struct {
	File     string        `json:"file"`
	Valid    bool          `json:"valid"`
	Problems []jsonProblem `json:"problems"`
	Warnings []jsonProblem `json:"warnings"`
}

type jsonProblem struct {
	Line    int    `json:"line"`
	Column  int    `json:"column"`
	Message string `json:"message"`
}

// toJSONProblems converts problems to their JSON form. The result is never nil, so it is encoded as
// [] rather than null.
func toJSONProblems(problems []scenario.Problem) []jsonProblem {
	out := make([]jsonProblem, len(problems))
	for i, p := range problems {
		out[i] = jsonProblem{p.Line, p.Column, p.Message}
	}
	return out
}

// asWarnings returns a copy of problems with "warning: " prefixed to each message.
func asWarnings(problems []scenario.Problem) []scenario.Problem {
	out := slices.Clone(problems)
	for i := range out {
		out[i].Message = "warning: " + out[i].Message
	}
	return out
}

func (s *session) validateCommand() *cobra.Command {
	var overrides []string
	var asJSON bool
	cmd := &cobra.Command{
		Use:   "validate FILE|NAME...",
		Short: "Check scenario files for errors",
		Long: "Check scenarios without running them, and report every problem with its line number. " +
			"The exit code is 104 if a scenario is invalid. Warnings about likely mistakes do not affect the " +
			"exit code.",
		Args: argCountBetween(1, math.MaxInt),
		RunE: func(_ *cobra.Command, args []string) error {
			return s.runValidate(args, overrides, asJSON)
		},
	}
	addOverrideFlag(cmd, &overrides)
	cmd.Flags().BoolVar(&asJSON, "json", false, "print JSON")
	return cmd
}

// runValidate validates every named scenario, and continues after an invalid one.
func (s *session) runValidate(names, overrides []string, asJSON bool) error {
	changes, err := parseOverrides(overrides)
	if err != nil {
		return err
	}
	code := exitOK
	all := make([]validationResult, 0, len(names))
	for _, name := range names {
		t, err := s.readScenarioText(name)
		if err != nil {
			return err
		}
		t.overrides = changes
		spec, problems := t.parse()
		var warnings []scenario.Problem
		if len(problems) == 0 {
			warnings = warningsOf(spec)
			problems = problemsPreventingRun(spec)
		}
		v := validationResult{
			File:     name,
			Valid:    len(problems) == 0,
			Problems: toJSONProblems(problems),
			Warnings: toJSONProblems(warnings),
		}
		all = append(all, v)
		if !v.Valid {
			code = exitInvalidInput
		}
		if asJSON {
			continue
		}
		messages := parse.RenderProblems(t.written(), slices.Concat(problems, asWarnings(warnings)))
		output := s.wrapIfTerminal(s.stdout.dest, messages)
		if v.Valid {
			output += name + ": valid\n" + formatTracePeaks(spec) + formatPodCounts(spec)
		}
		if err := s.print([]byte(output)); err != nil {
			return err
		}
	}
	if asJSON {
		if err := s.writeJSON("-", all); err != nil {
			return err
		}
	}
	return silentExitError(code)
}

// wrapIfTerminal word-wraps validation messages if dest is a terminal. Otherwise each message
// stays on one line, so that scripts and editors can parse it.
func (s *session) wrapIfTerminal(dest io.Writer, text string) string {
	if _, ok := terminalWidth(dest); !ok {
		return text
	}
	return wrapProblemMessages(text, s.widthOf(dest))
}

// logProblems writes formatted validation messages to stderr.
func (s *session) logProblems(text string) {
	s.logf("%s", strings.TrimRight(s.wrapIfTerminal(s.stderr.dest, text), "\n"))
}

// wrapProblemMessages word-wraps formatted validation messages to width. Continuation lines are
// indented, so only the first line of a message begins with FILE:LINE:. Source excerpts, which are
// already indented, are not changed.
func wrapProblemMessages(text string, width int) string {
	const indent = 2
	var out strings.Builder
	for line := range strings.Lines(text) {
		if strings.HasPrefix(line, " ") {
			out.WriteString(line)
			continue
		}
		words := strings.Split(strings.TrimSuffix(line, "\n"), " ")
		out.WriteString(render.WrapWords(words, width, indent) + "\n")
	}
	return out.String()
}

// warningsOf returns the warnings about a scenario, the likely mistakes first.
func warningsOf(spec *scenario.Spec) []scenario.Problem {
	warnings := slices.Clone(spec.Warnings)
	if err := study.CheckYear(spec); err != nil {
		warnings = append(warnings, scenario.Problem{Kind: "year_not_simulated", Message: err.Error(), Doubt: true})
	}
	isLikely := func(p scenario.Problem) bool { return p.Doubt }
	return append(lists.Filter(warnings, isLikely), slices.DeleteFunc(warnings, isLikely)...)
}

// problemsPreventingRun returns the reason why `kafkasim run` would reject a scenario that parses
// without errors: no model supports it, or its alert rules cannot be loaded.
func problemsPreventingRun(spec *scenario.Spec) []scenario.Problem {
	_, err := models.ChooseModel(spec, modelname.Auto)
	if err == nil && len(spec.Alerts) > 0 {
		_, err = alerts.Load(spec, modelname.Auto)
	}
	if err == nil {
		return nil
	}
	if p, hasPosition := errors.AsType[scenario.Problem](err); hasPosition {
		return []scenario.Problem{p}
	}
	return []scenario.Problem{{Message: err.Error()}}
}

// formatTracePeaks returns one line with the peak rate of each producer that follows a trace, so that
// a misread unit is easy to notice.
func formatTracePeaks(spec *scenario.Spec) string {
	var lines strings.Builder
	for i := range spec.Producers {
		if p := &spec.Producers[i]; p.Rate.Shape == scenario.TraceRate && len(p.Rate.Points) > 0 {
			peak := slices.MaxFunc(p.Rate.Points, func(a, b scenario.RatePoint) int {
				return cmp.Compare(a.Rate, b.Rate)
			})
			fmt.Fprintf(&lines, "  producer %s: its trace peaks at %s records/s\n",
				p.Name, format.Significant(float64(peak.Rate), 3))
		}
	}
	return lines.String()
}

// formatPodCounts returns one line with the size of each consumer group whose pods run several
// consumers.
func formatPodCounts(spec *scenario.Spec) string {
	var lines strings.Builder
	for i := range spec.Groups {
		if g := &spec.Groups[i]; g.Concurrency > 1 {
			minPods := g.InitialPodCount()
			if g.Autoscaler != nil {
				minPods = g.Autoscaler.Min
			}
			fmt.Fprintf(&lines, "  group %s: concurrency %d, %s\n",
				g.Name, g.Concurrency, scenario.FormatGroupSize(minPods, g.MaxPods(), g.Concurrency))
		}
	}
	return lines.String()
}
