package main

import (
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/spf13/pflag"
)

func TestHelpListsEveryFlagInOneGroup(t *testing.T) {
	t.Parallel()
	const maxUngroupedFlags = 5
	for _, c := range (&session{}).rootCommand().Commands() {
		var flags []string
		c.Flags().VisitAll(func(f *pflag.Flag) { flags = append(flags, f.Name) })
		groups := flagGroups(c.Name())
		if groups == nil && len(flags) <= maxUngroupedFlags {
			groups = []helpGroup{{names: strings.Join(flags, " ")}}
		}
		t.Run(c.Name(), func(t *testing.T) {
			checkHelpGroups(
				t,
				groups,
				flags,
				executeCommand(nil, c.Name(), "--help").stdout,
				`(?m)^ {6}--([a-z-]+) .*  `,
			)
		})
	}
}

func TestHelpListsEveryCommandInOneGroup(t *testing.T) {
	t.Parallel()
	commands := []string{"help"}
	for _, c := range (&session{}).rootCommand().Commands() {
		if !c.Hidden {
			commands = append(commands, c.Name())
		}
	}
	// .ci/same-output finds the commands with this pattern.
	checkHelpGroups(t, commandGroups(), commands, executeCommand(nil, "--help").stdout, `(?m)^  ([a-z]*)   *[A-Z]`)
}

// checkHelpGroups checks that groups has each of the defined names once, and that namePattern finds
// them in help in the order of the groups.
func checkHelpGroups(t *testing.T, groups []helpGroup, defined []string, help, namePattern string) {
	t.Helper()
	var grouped, printed []string
	for _, group := range groups {
		grouped = append(grouped, strings.Fields(group.names)...)
	}
	for _, name := range defined {
		if !slices.Contains(grouped, name) {
			t.Errorf("%s is in no group; add it to help_groups.go", name)
		}
	}
	for _, match := range regexp.MustCompile(namePattern).FindAllStringSubmatch(help, -1) {
		printed = append(printed, match[1])
	}
	if !slices.Equal(printed, grouped) {
		t.Errorf("the help lists\n%v, but the groups have\n%v", printed, grouped)
	}
}
