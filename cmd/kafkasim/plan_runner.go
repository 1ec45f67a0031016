package main

import (
	"context"
	"errors"
	"fmt"
	"io"

	"github.com/kafkasim/kafkasim"
	"github.com/kafkasim/kafkasim/internal/plan"
	"github.com/kafkasim/kafkasim/internal/plan/planpage"
	"github.com/kafkasim/kafkasim/internal/study"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios/parse"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// planRunner connects package plan to the session's simulator and progress display.
func (s *session) planRunner(o *planOptions) *plan.Runner {
	return &plan.Runner{
		SkipsSimulation: o.skipSimulation,
		ComparesSafety:  o.comparesSafety,
		HasStandby:      o.load.HasStandby,
		MaxTime:         o.maxTime,
		Judge: func(ctx context.Context, spec *scenario.Spec, options study.Options) (*study.Result, error) {
			spec = spec.WithoutLoadGuesses() // A plan varies or names them itself, and its searches need verdicts.
			return s.judge(ctx, spec, options, s.newProgressDisplay(spec, o.quiet))
		},
		Explain: func(ctx context.Context, judged *study.Result) (*result.Set, error) {
			return s.explain(ctx, judged, o.quiet)
		},
	}
}

// planExitError returns the error that sets the exit code for a status.
func planExitError(status plan.Status) error {
	switch status.Outcome {
	case plan.Passed:
	case plan.Inconclusive:
		return silentExitError(exitInconclusive)
	case plan.Failed:
		return silentExitError(exitObjectiveFailed)
	case plan.Interrupted:
		return &exitError{exitInterrupted, errors.New("interrupted; " + status.Progress)}
	}
	return nil
}

// writeCapacityReport writes a report in every format that the flags request.
func (s *session) writeCapacityReport(
	o *planOptions,
	r *planpage.Report,
	jsonValue any,
) error {
	page := r.WithMetadata("kafkasim " + kafkasim.Version)
	return errors.Join(s.writeFormats(o.formatPaths, formatWriters{
		writeJSON:     func(w io.Writer) error { return writeIndentedJSON(w, jsonValue) },
		writeMarkdown: page.WriteMarkdown,
		writeTable:    r.WriteTerminal,
	}), o.report.write(s, o.quiet, page.WriteHTML))
}

// readPlanWorkload reads the scenario that defines the load to plan for.
func (s *session) readPlanWorkload(name string, o *planOptions) (*plan.Workload, scenarioText, error) {
	texts, err := s.readScenarioTexts([]string{name}, o.overrides)
	if err == nil && texts[0].link != nil { // Package plan would quote the whole scenario instead of the user's file.
		_, err = s.parseScenarios(texts, scenarioText.parseOnly)
	}
	if err != nil {
		return nil, scenarioText{}, err
	}

	source, hadSuggestions := texts[0].planSource().WithoutSuggestions()
	if hadSuggestions {
		s.logWrapped("", fmt.Sprintf("Skipping the lines marked %q. To plan for one, delete its mark.",
			scenario.SuggestedComment))
	}
	w, err := plan.NewWorkload(source, o.load)
	return w, texts[0], s.reportPlanError(err)
}

// planSource returns the scenario in the form that package plan changes and parses.
func (t scenarioText) planSource() plan.Source {
	parseVersion := func(text []byte, overrides []scenario.Override) (*scenario.Spec, []scenario.Problem) {
		version := t
		version.source = text
		version.overrides = overrides
		version.link = nil // The lines of a changed text no longer match the user's file.
		return version.parse()
	}
	return plan.Source{Name: t.name, Text: t.source, Overrides: t.overrides, Parse: parseVersion}
}

// reportPlanError prints the problems of an invalid scenario. Any other error about the workload is a usage error.
func (s *session) reportPlanError(err error) error {
	if invalid, isInvalid := errors.AsType[*plan.InvalidScenarioError](err); isInvalid {
		s.logProblems(parse.RenderProblems(invalid.Text, invalid.Problems))
		return silentExitError(exitInvalidInput)
	}
	return usageError(err)
}
