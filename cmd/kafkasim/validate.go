package main

import (
	"encoding/json"
	"errors"
	"fmt"
	"math"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/spf13/cobra"

	"github.com/kafkasim/kafkasim/models"
	"github.com/kafkasim/kafkasim/reports/alerts"
	"github.com/kafkasim/kafkasim/scenarios/parse"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// validity is what `kafkasim validate --json` says of one file.
type validity struct {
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

// jsonProblems is never null.
func jsonProblems(problems []scenario.Problem) []jsonProblem {
	out := make([]jsonProblem, len(problems))
	for i, p := range problems {
		out[i] = jsonProblem{p.Line, p.Column, p.Message}
	}
	return out
}

// asWarnings says of each problem that it keeps nothing from being run.
func asWarnings(problems []scenario.Problem) []scenario.Problem {
	out := slices.Clone(problems)
	for i := range out {
		out[i].Message = "warning: " + out[i].Message
	}
	return out
}

func doubtsFirst(a, b scenario.Problem) int {
	switch {
	case a.Doubt == b.Doubt:
		return 0
	case a.Doubt:
		return -1
	}
	return 1
}

func (s *session) validateCommand() *cobra.Command {
	var set []string
	var asJSON bool
	cmd := &cobra.Command{
		Use:   "validate FILE|NAME...",
		Short: "Say what is wrong with scenarios, or that nothing is",
		Long:  "Say everything that is wrong with scenarios, each problem with its line, or that they are valid.\nThe exit code is 104 if one is not; a warning of what is hardly meant changes nothing.",
		Args:  arguments(1, math.MaxInt),
		RunE: func(_ *cobra.Command, args []string) error {
			return s.validate(args, set, asJSON)
		},
	}
	setFlag(cmd, &set)
	cmd.Flags().BoolVar(&asJSON, "json", false, "print JSON")
	return cmd
}

// validate judges every file, whatever is wrong with those before it.
func (s *session) validate(names, set []string, asJSON bool) error {
	changes, err := overrides(set)
	if err != nil {
		return err
	}
	code := exitDone
	all := make([]validity, 0, len(names))
	for _, name := range names {
		t, err := s.text(name)
		if err != nil {
			return err
		}
		t.changes = changes
		spec, problems := t.parse()
		var warnings []scenario.Problem
		if spec != nil {
			warnings = slices.Clone(spec.Warnings)
			slices.SortStableFunc(warnings, doubtsFirst)
		}
		if len(problems) == 0 {
			problems = unrunnable(spec)
		}
		v := validity{File: name, Valid: len(problems) == 0, Problems: jsonProblems(problems), Warnings: jsonProblems(warnings)}
		all = append(all, v)
		if !v.Valid {
			code = exitInvalid
		}
		if asJSON {
			continue
		}
		words := s.wrapOnTerminal(parse.RenderProblems(t.source, slices.Concat(problems, asWarnings(warnings))))
		if v.Valid {
			words += name + ": valid\n" + podLines(spec)
		}
		if err := s.print([]byte(words)); err != nil {
			return err
		}
	}
	if asJSON {
		if err := s.printJSON(all); err != nil {
			return err
		}
	}
	return ended(code)
}

// wrapOnTerminal wraps rendered problems for people. Scripts and editors get one line per message.
func (s *session) wrapOnTerminal(text string) string {
	if _, is := terminal(s.stdout.to); !is {
		return text
	}
	return wrapMessages(text, s.width())
}

// wrapMessages breaks the messages of rendered problems between words and indents their continuation lines, so that
// only a message's first line begins with FILE:LINE:. Source excerpts, which are indented, stay as they are.
func wrapMessages(text string, width int) string {
	const indent = "  "
	var out strings.Builder
	for line := range strings.Lines(text) {
		if strings.HasPrefix(line, " ") {
			out.WriteString(line)
			continue
		}
		used := 0
		for i, word := range strings.Split(strings.TrimSuffix(line, "\n"), " ") {
			size := utf8.RuneCountInString(word)
			if i > 0 && used+1+size > width {
				out.WriteString("\n" + indent)
				used = len(indent)
			} else if i > 0 {
				out.WriteByte(' ')
				used++
			}
			out.WriteString(word)
			used += size
		}
		out.WriteByte('\n')
	}
	return out.String()
}

// unrunnable is why `run` would refuse a scenario in which each part is right.
func unrunnable(spec *scenario.Spec) []scenario.Problem {
	_, err := models.ChoosePlane(spec, "auto")
	if err == nil && len(spec.Alerts) > 0 {
		_, err = alerts.Load(spec, "auto")
	}
	if err == nil {
		return nil
	}
	if p, placed := errors.AsType[scenario.Problem](err); placed {
		return []scenario.Problem{p}
	}
	return []scenario.Problem{{Message: err.Error()}}
}

// printJSON writes v to stdout, indented.
func (s *session) printJSON(v any) error {
	text, err := json.MarshalIndent(v, "", "  ")
	if err != nil {
		return fmt.Errorf("write JSON: %w", err)
	}
	_, err = s.stdout.Write(append(text, '\n'))
	return err
}

// podLines lists the size of each group whose pods run several consumers.
func podLines(spec *scenario.Spec) string {
	var lines strings.Builder
	for i := range spec.Groups {
		if g := &spec.Groups[i]; g.Concurrency > 1 {
			least := g.Pods()
			if g.Autoscaler != nil {
				least = g.Autoscaler.Min
			}
			fmt.Fprintf(&lines, "  group %s: concurrency %d, %s\n", g.Name, g.Concurrency, scenario.GroupSize(least, g.MostPods(), g.Concurrency))
		}
	}
	return lines.String()
}
