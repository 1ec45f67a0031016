package main

import (
	"fmt"
	"regexp"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/kafkasim/kafkasim/reports/render"
)

// addSimulationFlags registers --plane and --quiet, which every subcommand that simulates has.
func addSimulationFlags(cmd *cobra.Command, model *string, quiet *bool) {
	cmd.Flags().StringVar(model, "plane", "auto", "which model simulates it: `auto|batch|flow|years`; batch simulates every request, flow a day by its rates, years add up what fails at random, and auto chooses by the scenario's length")
	cmd.Flags().BoolVar(quiet, "quiet", false, "print the result and errors, and no progress")
}

// normalizeFlagName maps --replications and --replication to --runs and --run. The help shows only
// the short names, but the long names are accepted as aliases.
func normalizeFlagName(_ *pflag.FlagSet, name string) pflag.NormalizedName {
	switch name {
	case "replications":
		name = "runs"
	case "replication":
		name = "run"
	}
	return pflag.NormalizedName(name)
}

// addFullOutputFlag registers --full, which every subcommand that prints a result has.
func (s *session) addFullOutputFlag(cmd *cobra.Command) {
	cmd.Flags().BoolVar(&s.printAllTables, "full", false, "print all tables below what happened and the verdicts")
}

// terminalOptions returns the width, color and verbosity for printing a result.
func (s *session) terminalOptions() render.TerminalOptions {
	return render.TerminalOptions{Width: s.outputWidth(), UseColour: s.shouldUseColour(), ShowAllTables: s.printAllTables, Footer: "All numbers: --full."}
}

// rewriteFlagError replaces pflag's message for an invalid flag value with one that describes the
// valid values. The original message ends with the raw error of the parsing function.
func rewriteFlagError(cmd *cobra.Command, err error) error {
	parts := regexp.MustCompile(`(?s)^invalid argument "(.*)" for "(?:-., )?--([a-z-]+)" flag: `).FindStringSubmatch(err.Error())
	if parts == nil {
		return usageError(err)
	}
	flag := cmd.Flags().Lookup(parts[2])
	if flag == nil {
		return usageError(err)
	}
	switch flag.Value.Type() {
	case "uint64":
		err = fmt.Errorf("--%s %s: write a whole number from 0 to 18446744073709551615", flag.Name, parts[1])
	case "int":
		err = fmt.Errorf("--%s %s: write a whole number", flag.Name, parts[1])
	case "bool":
		err = fmt.Errorf("--%s %s: write true or false, or the flag alone", flag.Name, parts[1])
	}
	return usageError(err)
}
