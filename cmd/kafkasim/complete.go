package main

import (
	"strings"

	"github.com/spf13/cobra"

	"github.com/kafkasim/kafkasim/scenarios"
	"github.com/kafkasim/kafkasim/scenarios/parse"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// complete lets a shell complete the names of embedded scenarios, beside files, for each command that
// takes them, and the values of flags.
func (s *session) complete(root *cobra.Command) {
	for _, c := range root.Commands() {
		for _, flag := range []string{"set", "set-a", "set-b"} {
			if c.Flags().Lookup(flag) != nil {
				completeFlag(c, flag, s.completePaths)
			}
		}
		if c.Flags().Lookup("metric") != nil {
			completeFlag(c, "metric", completeMetrics)
		}
		switch {
		case strings.Contains(c.Use, "FILE|NAME"), c.Name() == "compare":
			c.ValidArgsFunction = scenarioNames(cobra.ShellCompDirectiveDefault) // and files
		case c.Name() == "show":
			c.ValidArgsFunction = scenarioNames(cobra.ShellCompDirectiveNoFileComp)
		}
	}
}

func scenarioNames(how cobra.ShellCompDirective) cobra.CompletionFunc {
	return func(*cobra.Command, []string, string) ([]string, cobra.ShellCompDirective) {
		var names []string
		for _, e := range scenarios.Embedded() {
			names = append(names, e.Name)
		}
		return names, how
	}
}

// completeFlag lets a shell complete a flag's value.
func completeFlag(cmd *cobra.Command, name string, complete cobra.CompletionFunc) {
	if err := cmd.RegisterFlagCompletionFunc(name, complete); err != nil {
		panic("kafkasim: " + err.Error())
	}
}

// completePaths completes --set with the keys of the scenario that is named before it.
func (s *session) completePaths(_ *cobra.Command, args []string, _ string) ([]string, cobra.ShellCompDirective) {
	if len(args) == 0 {
		return nil, cobra.ShellCompDirectiveNoFileComp
	}
	t, err := s.text(args[0])
	if err != nil {
		return nil, cobra.ShellCompDirectiveNoFileComp
	}
	var paths []string
	for _, path := range parse.Paths(t.source) {
		paths = append(paths, path+"=")
	}
	return paths, cobra.ShellCompDirectiveNoSpace | cobra.ShellCompDirectiveNoFileComp
}

// completeMetrics completes --metric.
func completeMetrics(*cobra.Command, []string, string) ([]string, cobra.ShellCompDirective) {
	var names []string
	for _, m := range scenario.Metrics() {
		names = append(names, m.Name+"\t"+m.Meaning)
	}
	return names, cobra.ShellCompDirectiveNoFileComp
}
