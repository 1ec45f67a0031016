package main

import (
	"math"

	"github.com/spf13/cobra"

	"github.com/kafkasim/kafkasim/reports/settings"
)

func (s *session) settingsCommand() *cobra.Command {
	var overrides []string
	var asJSON bool
	cmd := &cobra.Command{
		Use:   "settings FILE|NAME [SETTING|PATH...]",
		Short: "List the effective settings and where each comes from",
		Long: "List the effective settings of all clusters, topics, producers and consumer groups. Each row shows " +
			"the value, the line that sets it or the source of its default, and whether it can affect the " +
			"results.\n\n" +
			"To filter the list, add setting names or paths in the form that --set uses.",
		Example: "  kafkasim settings mine.yaml\n" +
			"  kafkasim settings mine.yaml producers.playback\n" +
			"  kafkasim settings mine.yaml acks min.insync.replicas",
		Args: argCountBetween(1, math.MaxInt),
		RunE: func(_ *cobra.Command, args []string) error {
			return s.runSettings(args[0], args[1:], overrides, asJSON)
		},
	}
	addOverrideFlag(cmd, &overrides)
	cmd.Flags().BoolVar(&asJSON, "json", false, "print JSON")
	return cmd
}

func (s *session) runSettings(name string, filters, overrides []string, asJSON bool) error {
	specs, err := s.readScenariosWith([]string{name}, overrides, scenarioText.parseOnly)
	if err != nil {
		return err
	}
	all := specs[0].EffectiveSettings()
	for _, w := range filters {
		if len(settings.Filter(all, []string{w})) == 0 {
			return usageErrorf("no setting or path in %s matches %s; `kafkasim settings %s` lists all settings", name,
				w, name)
		}
	}
	if len(filters) > 0 {
		all = settings.Filter(all, filters)
	}
	if !asJSON {
		basis, _ := specs[0].SummarizeSettingSources()
		for _, warning := range specs[0].AmbiguityWarnings() {
			s.logWrapped("warning: ", warning)
		}
		return s.print(settings.Text("Settings of "+specs[0].Name+": "+basis, all, len(filters) == 0, s.outputWidth()))
	}
	return s.writeJSON("-", settings.Rows(all))
}
