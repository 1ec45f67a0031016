package main

import (
	"context"
	"errors"
	"fmt"
	"math"

	"github.com/spf13/cobra"

	"github.com/kafkasim/kafkasim"
	"github.com/kafkasim/kafkasim/internal/study"
	"github.com/kafkasim/kafkasim/models"
	"github.com/kafkasim/kafkasim/models/result/part"
	"github.com/kafkasim/kafkasim/reports/objectives"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/parallel"
)

func (s *session) mergeCommand() *cobra.Command {
	var o runOptions
	cmd := &cobra.Command{
		Use:   "merge PART...",
		Short: "Merge partial results from several machines",
		Long: "Merge the partial results that `kafkasim run --part` wrote on several machines. The merged result " +
			"is byte for byte the same as if one machine had done all the runs.\n\n" +
			"Only the part files are needed, in any order. Some runs are simulated again, to find the faults " +
			"that matter and to test fixes.",
		Example: "  kafkasim run mine.yaml --runs 400 --part 1..200 --json part-1.json    # host 1\n" +
			"  kafkasim run mine.yaml --runs 400 --part 201..400 --json part-2.json  # host 2\n" +
			"  kafkasim merge part-1.json part-2.json --json result.json --report report.html",
		Args: argCountBetween(1, math.MaxInt),
		RunE: func(cmd *cobra.Command, args []string) error {
			return s.runMerge(cmd.Context(), args, &o)
		},
	}
	flags := cmd.Flags()
	o.formatPaths.addFlags(cmd, "the result")
	o.openMetricsOutput.addFlags(cmd)
	o.report.addFlags(cmd)
	flags.BoolVar(&o.quiet, "quiet", false, "hide progress messages")
	s.addFullOutputFlag(cmd)
	return cmd
}

// runMerge merges the partial results written by `kafkasim run --part` into one result, and reports
// it in the same formats as `kafkasim run`.
func (s *session) runMerge(ctx context.Context, names []string, o *runOptions) error {
	if err := o.openMetricsOutput.validate(); err != nil {
		return err
	}
	parts, err := s.readPartialResults(names)
	if err != nil {
		return err
	}
	if v := parts[0].SharedRunInfo.Header.Version; len(parts) > 1 && !isExactVersion(v) {
		s.logWrapped("warning: ",
			"Version "+v+" does not identify the source code, so check that one build wrote all parts.")
	}

	spec, err := specFromPartialResults(&parts[0].SharedRunInfo)
	if err != nil {
		return err
	}
	if err := s.createRunOutputs(o); err != nil {
		return err
	}

	set, err := part.Merge(parts, parallel.For)
	if err != nil {
		return err
	}
	if sourceOfVersion(set.Version) != sourceOfVersion(kafkasim.Version) {
		set.JudgedBy = kafkasim.Version
		s.logWrapped("warning: ", "kafkasim "+set.Version+" simulated the runs, but "+set.JudgedBy+
			" judges them, with its own rules and defaults. To use one version, run the parts again.")
	}
	models.MarkExceededQuotas(set, spec)
	models.MarkHardwareGuess(set, spec)

	r, err := s.runStudy(ctx, spec, study.Options{
		Skip:  study.Steps{study.Windows: parts[0].SharedRunInfo.IsModelFixed, study.Replay: !o.needsReplay()},
		Runs:  set,
		Model: models.Options{Plane: set.Plane},
	}, s.newProgressDisplay(spec, o.quiet))
	if err := errors.Join(err, s.writeRunOutputs(r.Set, o, err)); err != nil {
		return err
	}
	return silentExitError(objectives.ExitCode(r.Set.Objectives))
}

// readPartialResults reads the files written by `kafkasim run --part` and returns them in run
// order, or reports all their problems at once. The runs of an unreadable file are also reported as
// missing, with the command that recreates the file.
func (s *session) readPartialResults(names []string) ([]*part.PartialResult, error) {
	var parts []*part.PartialResult
	var problems []error
	for _, name := range names {
		text, err := s.readResult(name)
		if err != nil {
			problems = append(problems, err)
			continue
		}
		p, err := part.Read(name, text)
		if err != nil {
			problems = append(problems, fmt.Errorf("%s: %w", name, err))
			continue
		}
		parts = append(parts, p)
	}
	unifyVersions(parts)
	sorted, err := part.SortAndValidate(parts)
	return sorted, errors.Join(append(problems, err)...)
}

// unifyVersions gives one version to the parts from builds of the same commit. Their versions can differ, because a
// shallow clone lacks the last tag. The choice does not depend on the order of the parts.
func unifyVersions(parts []*part.PartialResult) {
	highest := map[string]string{}
	for _, p := range parts {
		v := p.SharedRunInfo.Header.Version
		highest[sourceOfVersion(v)] = max(highest[sourceOfVersion(v)], v)
	}
	for _, p := range parts {
		p.SharedRunInfo.Header.Version = highest[sourceOfVersion(p.SharedRunInfo.Header.Version)]
	}
}

// specFromPartialResults parses the scenario stored in the files written by `kafkasim run --part`.
// The scenario is needed to evaluate the objectives on the merged result.
func specFromPartialResults(run *part.Run) (*scenario.Spec, error) {
	about := &run.Header.About
	spec, err := parseStoredSpec(run.Header.Scenario, about.Text, about.Overrides, run.Files)
	if err != nil {
		return nil, fmt.Errorf(
			"this version cannot read the scenario stored in the parts (%w); merge them with kafkasim %s",
			err, run.Header.Version,
		)
	}
	return spec, nil
}
