package main

import (
	"context"
	"errors"
	"fmt"
	"math"

	"github.com/spf13/cobra"

	"github.com/kafkasim/kafkasim/models"
	"github.com/kafkasim/kafkasim/models/result/part"
	"github.com/kafkasim/kafkasim/reports/objectives"
	"github.com/kafkasim/kafkasim/reports/replay"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

func (s *session) mergeCommand() *cobra.Command {
	var o runOptions
	cmd := &cobra.Command{
		Use:   "merge PART...",
		Short: "Make one result of the parts that several machines have run",
		Long: "Make the result that `kafkasim run` would have had on one machine, to the last byte, of the parts\n" +
			"that several have run with --part. It needs the parts alone, in any order, and simulates one run again at most,\n" +
			"to say what caused the worst.",
		Example: "  kafkasim run mine.yaml --runs 400 --part 1..200 --json part-1.json    # here\n" +
			"  kafkasim run mine.yaml --runs 400 --part 201..400 --json part-2.json  # there\n" +
			"  kafkasim merge part-1.json part-2.json --json result.json --report report.html",
		Args: arguments(1, math.MaxInt),
		RunE: func(cmd *cobra.Command, args []string) error {
			return s.merge(cmd.Context(), args, &o)
		},
	}
	flags := cmd.Flags()
	flags.StringVar(&o.json, "json", "", "write the result as JSON to `FILE`, or to stdout if that is -")
	o.metrics.add(cmd)
	o.page.add(cmd)
	flags.BoolVar(&o.quiet, "quiet", false, "print the result and errors, and no progress")
	s.fullFlag(cmd)
	return cmd
}

// merge reads the parts, and reports the result as a run does.
func (s *session) merge(ctx context.Context, names []string, o *runOptions) error {
	if err := o.metrics.check(1); err != nil {
		return err
	}
	parts, err := s.readParts(names)
	if err != nil {
		return err
	}
	spec, err := specOfParts(&parts[0].Run)
	if err != nil {
		return err
	}
	out, err := s.outputs(o)
	if err != nil {
		return err
	}
	set, err := part.Merge(parts, models.OnAllCores)
	if err != nil {
		return err
	}
	objectives.Judge(set, spec)
	replayer := replay.Replayer{Spec: spec, Set: set, Plane: set.Plane, Cache: &s.stock}
	// Parts that an earlier kafkasim has written merge too, without how the worst came about.
	if err := replayer.FindCause(ctx); err != nil && !errors.Is(err, replay.ErrMismatch) {
		return err
	}
	if err := s.deliver(set, o, out); err != nil {
		return err
	}
	return ended(objectives.ExitCode(set.Objectives))
}

// readParts reads all parts of a run, or says everything that is wrong with them: one that cannot
// be read is also missing, and the error says how to make it.
func (s *session) readParts(names []string) ([]*part.Part, error) {
	var parts []*part.Part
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
	sorted, err := part.Order(parts)
	return sorted, errors.Join(append(problems, err)...)
}

// specOfParts is the scenario of a run, for its objectives.
func specOfParts(run *part.Run) (*scenario.Spec, error) {
	about := &run.Header.About
	spec, err := keptSpec(run.Header.Scenario, about.Text, about.Overrides, run.Files)
	if err != nil {
		return nil, fmt.Errorf("this version cannot read the parts' scenario any more (%w); merge them with kafkasim %s", err, run.Header.Version)
	}
	return spec, nil
}
