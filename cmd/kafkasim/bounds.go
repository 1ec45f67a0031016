package main

import (
	"errors"
	"io"

	"github.com/spf13/cobra"

	"github.com/kafkasim/kafkasim/reports/bounds"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

func (s *session) boundsCommand() *cobra.Command {
	var set []string
	var jsonTo string
	cmd := &cobra.Command{
		Use:   "bounds FILE|NAME",
		Short: "Print upper bounds of what a scenario can cost",
		Long: "Print what a scenario can cost at most, from the scenario alone: 0 where its settings promise\n" +
			"that, and what brokers that fail one at a time can take, with the formula and the numbers in\n" +
			"it. No run goes beyond that. Of the rest nothing is known without a run.\n" +
			"Below stands what a broker moves and keeps.\n\n" +
			"With --json - stdout is the JSON alone.",
		Example: "  kafkasim bounds leader-crash-acks-1\n" +
			"  kafkasim bounds mine.yaml --set producers.playback.config.acks=all",
		Args: arguments(1, 1),
		RunE: func(_ *cobra.Command, args []string) error {
			return s.bounds(args, set, jsonTo)
		},
	}
	setFlag(cmd, &set)
	cmd.Flags().StringVar(&jsonTo, "json", "", "write the bounds as JSON to `FILE`, or to stdout if that is -")
	return cmd
}

// bounds reads a scenario and writes its bounds: the table to stdout, or the JSON
// there instead, or the JSON to its file beside the table.
func (s *session) bounds(names, set []string, jsonTo string) error {
	texts, err := s.texts(names, set)
	if err != nil {
		return err
	}
	specs, err := s.parseAll(texts, text.parseBounded)
	if err != nil {
		return err
	}
	report := bounds.Of(specs[0])
	if jsonTo == "-" {
		return s.printJSON(report)
	}
	file, err := s.files.create(jsonTo)
	if err != nil {
		return err
	}
	unwritten := file.commitBy(func(w io.Writer) error { return indentedJSON(w, report) })
	return errors.Join(unwritten, s.print(report.Text(s.width())))
}

// parseBounded parses a scenario that is to be bounded. What keeps several clusters from
// being run keeps nobody from adding up what they move.
func (t text) parseBounded() (*scenario.Spec, []scenario.Problem) {
	spec, problems := t.parse()
	switch {
	case spec == nil || len(problems) > 0 && len(spec.Clusters) == 1:
		return spec, problems
	case len(spec.Clusters) > 1:
		return spec, nil
	}
	return spec, spec.UnsupportedBy(scenario.BatchPlane) // bounds are of what that one does
}
