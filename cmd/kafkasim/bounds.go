package main

import (
	"errors"
	"io"

	"github.com/spf13/cobra"

	"github.com/kafkasim/kafkasim/reports/bounds"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

func (s *session) boundsCommand() *cobra.Command {
	var overrides []string
	var jsonPath string
	cmd := &cobra.Command{
		Use:   "bounds FILE|NAME",
		Short: "Calculate the worst-case loss and stall, without simulating",
		Long: "Calculate upper bounds on a scenario's record loss and stall time without running it. A bound is 0 " +
			"if the settings rule the problem out. If brokers fail one at a time, the bound is shown with its " +
			"formula and inputs. No run exceeds these bounds. Other cases have no bound and need `kafkasim run`.\n\n" +
			"The output also shows the network traffic and disk usage per broker.\n\n" +
			"With --json -, stdout contains only the JSON.",
		Example: "  kafkasim bounds leader-crash-acks-1\n" +
			"  kafkasim bounds mine.yaml --set producers.playback.config.acks=all",
		Args: argCountBetween(1, 1),
		RunE: func(_ *cobra.Command, args []string) error {
			return s.runBounds(args, overrides, jsonPath)
		},
	}
	addOverrideFlag(cmd, &overrides)
	cmd.Flags().StringVar(&jsonPath, "json", "", "write the bounds as JSON to `FILE` (- for stdout)")
	return cmd
}

// runBounds reads a scenario and prints a table of analytic upper bounds on its metrics. If
// jsonPath is "-", it prints JSON instead; if jsonPath names a file, it also writes JSON to that
// file.
func (s *session) runBounds(names, overrides []string, jsonPath string) error {
	texts, err := s.readScenarioTexts(names, overrides)
	if err != nil {
		return err
	}
	specs, err := s.parseScenarios(texts, scenarioText.parseForBounds)
	if err != nil {
		return err
	}
	report := bounds.Compute(specs[0])
	if jsonPath == "-" {
		return s.printJSON(report)
	}
	file, err := s.files.createOutput(jsonPath)
	if err != nil {
		return err
	}
	writeErr := file.commitWith(func(w io.Writer) error { return writeIndentedJSON(w, report) })
	return errors.Join(writeErr, s.print(report.Text(s.outputWidth())))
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
