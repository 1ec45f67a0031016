package main

import (
	"context"
	"errors"
	"maps"
	"path/filepath"
	"slices"

	"github.com/spf13/cobra"

	"github.com/kafkasim/kafkasim/internal/bounds"
	"github.com/kafkasim/kafkasim/internal/study"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/models/worstcase"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/format"
)

type boundsOptions struct {
	overrides        []string
	jsonPath, folder string
	isFull           bool
	faults           int // 0 without a search
}

func (s *session) boundsCommand() *cobra.Command {
	var o boundsOptions
	cmd := &cobra.Command{
		Use:   "bounds FILE|NAME",
		Short: "Calculate upper bounds on loss, and search for the worst faults",
		Long: "Calculate upper bounds on the loss and the stall that a scenario's faults can cause, without " +
			"running it. --full adds the formula and inputs of each bound. " +
			"The output also shows the network traffic and disk usage per broker.\n\n" +
			"With --faults N, ignore the file's faults, and search for the sequences of up to N faults that lose " +
			"the most records at the peak. The output has each loss beside its bound, the sequence, its cause, and " +
			"the settings that prevent it. Two faults take about a minute, and three about five.\n\n" +
			"With --json -, stdout contains only the JSON.",
		Example: "  kafkasim bounds leader-crash-acks-1\n" +
			"  kafkasim bounds mine.yaml --set producers.playback.config.acks=all\n" +
			"  kafkasim bounds mine.yaml --faults 2 --write worst",
		Args: argCountBetween(1, 1),
		RunE: func(cmd *cobra.Command, args []string) error {
			switch {
			case cmd.Flags().Changed("faults") && (o.faults < 1 || o.faults > scenario.MaxSearchedFaults):
				return usageErrorf("--faults %d is not valid; use 1, 2 or 3", o.faults)
			case o.folder != "" && o.faults == 0:
				return usageErrorf("--write saves the sequences of a search; add --faults 2")
			}
			return s.runBounds(cmd.Context(), args, &o)
		},
	}
	addOverrideFlag(cmd, &o.overrides)
	cmd.Flags().IntVar(&o.faults, "faults", 0, "search for the worst sequences of up to `N` faults, from 1 to 3")
	cmd.Flags().BoolVar(&o.isFull, "full", false, "print the formulas and their assumptions")
	cmd.Flags().StringVar(&o.folder, "write", "", "save each sequence as a scenario file in `DIR`")
	cmd.Flags().StringVar(&o.jsonPath, "json", "", "write the bounds as JSON to `FILE` (- for stdout)")
	return cmd
}

// runBounds prints the bounds of a scenario as text, or as JSON if its path is "-".
func (s *session) runBounds(ctx context.Context, names []string, o *boundsOptions) error {
	specs, err := s.readScenariosWith(names, o.overrides, scenarioText.parseForBounds)
	if err != nil {
		return err
	}
	if err := s.files.reserveOutputs(o.jsonPath); err != nil {
		return err
	}
	var search *worstcase.Outcome
	if o.faults > 0 {
		if search, err = s.findWorstCases(ctx, specs[0], o); err != nil {
			return err
		}
	}
	report := bounds.Compute(specs[0], search)
	err = s.writeJSON(o.jsonPath, report)
	if o.jsonPath != "-" {
		err = errors.Join(err, s.print(report.Text(s.outputWidth(), o.isFull)))
	}
	if o.folder != "" {
		err = errors.Join(err, s.writeSequences(o.folder, specs[0], report.WorstCases))
	}
	return err
}

func (s *session) findWorstCases(
	ctx context.Context,
	spec *scenario.Spec,
	o *boundsOptions,
) (*worstcase.Outcome, error) {
	if o.folder != "" {
		if err := s.files.createDir(o.folder); err != nil {
			return nil, err
		}
	}
	var outcome *worstcase.Outcome
	err := s.showLaterPhases(ctx, spec, false, func(ctx context.Context) (err error) {
		outcome, err = study.FindWorstCases(ctx, spec, worstcase.Options{Faults: o.faults})
		return err
	})
	return outcome, err
}

// writeSequences saves each sequence as a scenario file.
func (s *session) writeSequences(folder string, spec *scenario.Spec, cases []result.WorstCase) error {
	texts := bounds.SequencesByName(cases)
	for _, name := range slices.Sorted(maps.Keys(texts)) {
		path := filepath.Join(folder, name+".yaml")
		if err := s.writeBytes(path, []byte(withPathsFrom(path, texts[name], spec.Source, spec.Files))); err != nil {
			return err
		}
	}
	s.logf("wrote %s to %s", format.Count(len(texts), "scenario"), folder)
	return nil
}

// parseForBounds parses a scenario for `kafkasim bounds`. For a scenario with several clusters, it
// ignores problems that only prevent simulation. The command can still calculate the traffic of
// those clusters.
func (t scenarioText) parseForBounds() (*scenario.Spec, []scenario.Problem) {
	spec, problems := t.parse()
	if spec != nil && len(spec.Clusters) > 1 {
		return spec, nil
	}
	return spec, problems
}
