package main

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"runtime"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/kafkasim/kafkasim/reports/render"
	"github.com/kafkasim/kafkasim/scenarios/diag"
	"github.com/kafkasim/kafkasim/scenarios/scenario/modelname"
)

// simulationFlags holds the flags that run, check and compare share.
type simulationFlags struct {
	modelName   string
	quiet       bool
	parallelism int
}

func (f *simulationFlags) addSimulationFlags(cmd *cobra.Command, helpOfParallel string) {
	cmd.Flags().StringVar(&f.modelName, "plane", modelname.Auto,
		"the simulation `MODEL`: batch simulates every request, flow simulates hours or days as rates, "+
			"years adds up random failures, and auto chooses one for the scenario")
	cmd.Flags().BoolVar(&f.quiet, "quiet", false, "hide progress messages")
	cmd.Flags().IntVar(&f.parallelism, "parallel", runtime.GOMAXPROCS(0), helpOfParallel)
}

const (
	parallelHelpWithTimeLimit = "simulate up to `N` runs at a time, or fewer if memory is low"
	parallelHelp              = parallelHelpWithTimeLimit + "; does not affect the results"
)

func (f *simulationFlags) validateSimulationFlags() error {
	if !slices.Contains([]string{modelname.Auto, modelname.Batch, modelname.Flow, modelname.Yearly}, f.modelName) {
		return usageErrorf("--plane %s is not valid; use auto, batch, flow or years", f.modelName)
	}
	if f.parallelism < 1 {
		return usageErrorf("--parallel %d is out of range; use 1 or more", f.parallelism)
	}
	return nil
}

// appendSeedOverride appends the --set argument that --seed stands for, if it was given.
func appendSeedOverride(cmd *cobra.Command, overrides []string) []string {
	if seed := cmd.Flags().Lookup("seed"); seed.Changed {
		return append(overrides, "seed="+seed.Value.String())
	}
	return overrides
}

// flagAliases maps the alternative names of a command's flags to the names that the help shows.
func flagAliases(cmd *cobra.Command) map[string]string {
	aliases := map[string]string{"rf": "copies", "replication-factor": "copies"}
	switch cmd.Name() {
	case "check":
		aliases["summary"] = "markdown"
	case "report":
		aliases["html"] = "report"
	}
	return aliases
}

// registerFlagAliases makes every subcommand accept the aliases of its flags.
func registerFlagAliases(root *cobra.Command) {
	for _, c := range root.Commands() {
		aliases := flagAliases(c)
		c.SetGlobalNormalizationFunc(func(_ *pflag.FlagSet, name string) pflag.NormalizedName {
			return pflag.NormalizedName(cmp.Or(aliases[name], name))
		})
	}
}

// addFullOutputFlag registers --full, which every subcommand that prints a result has.
func (s *session) addFullOutputFlag(cmd *cobra.Command) {
	cmd.Flags().BoolVar(&s.printAllTables, "full", false, "print all result tables after the summary")
}

// terminalOptions returns the width, color and verbosity for printing a result.
func (s *session) terminalOptions() render.TerminalOptions {
	return render.TerminalOptions{
		Width:         s.outputWidth(),
		UseColour:     s.shouldUseColour(),
		ShowAllTables: s.printAllTables,
		Footer:        "Add --full for all tables.",
	}
}

// rewriteFlagError replaces pflag's message for an unknown flag or an invalid value with one that
// shows the correction.
func rewriteFlagError(cmd *cobra.Command, err error) error {
	if unknown, ok := errors.AsType[*pflag.NotExistError](err); ok {
		return usageError(unknownFlagError(cmd, unknown))
	}
	invalid, ok := errors.AsType[*pflag.InvalidValueError](err)
	if !ok {
		return usageError(err)
	}
	flag := invalid.GetFlag()
	expected, ok := map[string]string{
		"uint64":   "a whole number from 0 to 18446744073709551615",
		"int":      "a whole number",
		"float64":  "a number, such as 1.5",
		"bool":     "true or false, or omit the value",
		"duration": "a duration, such as 90s or 5m",
	}[flag.Value.Type()]
	if ok {
		err = fmt.Errorf("--%s %s is not valid; use %s", flag.Name, invalid.GetValue(), expected)
	}
	return usageError(err)
}

// unknownFlagError suggests the command's most similar flag, or points to the help if none is close.
func unknownFlagError(cmd *cobra.Command, unknown *pflag.NotExistError) error {
	dashes := "--"
	name := unknown.GetSpecifiedName()
	if name == "region" && cmd.Flags().Lookup("catalogue") != nil {
		return errors.New("there is no --region, because the built-in prices cover one US region per cloud; " +
			"supply other prices with --catalogue FILE (see docs/planning.md)")
	}
	// pflag reads -json as the shorthands -j, -s, -o and -n.
	if letters := unknown.GetSpecifiedShortnames(); letters != "" {
		dashes = "-"
		name, _, _ = strings.Cut(letters, "=")
	}
	var names []string
	cmd.Flags().VisitAll(func(f *pflag.Flag) { names = append(names, f.Name) })
	for _, alias := range slices.Sorted(maps.Keys(flagAliases(cmd))) {
		if cmd.Flags().Lookup(alias) != nil {
			names = append(names, alias)
		}
	}
	if nearest := diag.Suggest(name, names); nearest != "" {
		return fmt.Errorf("unknown flag %s%s; did you mean --%s?", dashes, name, nearest)
	}
	return fmt.Errorf("unknown flag %s%s; `%s --help` lists the flags", dashes, name, cmd.CommandPath())
}
