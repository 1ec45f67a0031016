package main

import (
	"strings"

	"github.com/spf13/cobra"

	"github.com/kafkasim/kafkasim/scenarios"
	"github.com/kafkasim/kafkasim/scenarios/parse"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/lists"
)

// registerCompletions sets up shell completion for flag values. For commands that take a scenario,
// it also completes embedded scenario names and file names.
func (s *session) registerCompletions(root *cobra.Command) {
	for _, c := range root.Commands() {
		// Registering fails only if the command lacks the flag.
		for _, flag := range []string{"set", "set-a", "set-b"} {
			_ = c.RegisterFlagCompletionFunc(flag, s.completeOverridePaths)
		}
		_ = c.RegisterFlagCompletionFunc("metric", completeMetrics)
		switch {
		case strings.Contains(c.Use, "FILE|NAME"), c.Name() == "compare":
			// The default directive makes the shell complete file names as well.
			c.ValidArgsFunction = completeScenarioNames(cobra.ShellCompDirectiveDefault)
		case c.Name() == "show":
			c.ValidArgsFunction = completeScenarioNames(cobra.ShellCompDirectiveNoFileComp)
		}
	}
}

func completeScenarioNames(directive cobra.ShellCompDirective) cobra.CompletionFunc {
	return func(*cobra.Command, []string, string) ([]string, cobra.ShellCompDirective) {
		names := lists.Map(scenarios.Embedded(), func(e scenarios.EmbeddedScenario) string { return e.Name })
		return names, directive
	}
}

// completeOverridePaths completes --set with the key paths of the scenario named earlier on the command
// line.
func (s *session) completeOverridePaths(
	_ *cobra.Command,
	args []string,
	_ string,
) ([]string, cobra.ShellCompDirective) {
	if len(args) == 0 {
		return nil, cobra.ShellCompDirectiveNoFileComp
	}
	t, err := s.readScenarioText(args[0])
	if err != nil {
		return nil, cobra.ShellCompDirectiveNoFileComp
	}
	paths := lists.Map(parse.Paths(t.source), func(path string) string { return path + "=" })
	return paths, cobra.ShellCompDirectiveNoSpace | cobra.ShellCompDirectiveNoFileComp
}

func completeMetrics(*cobra.Command, []string, string) ([]string, cobra.ShellCompDirective) {
	names := lists.Map(scenario.Metrics, func(m scenario.Metric) string { return m.Name + "\t" + m.Description })
	return names, cobra.ShellCompDirectiveNoFileComp
}
