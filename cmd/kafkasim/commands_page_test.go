package main

import (
	"fmt"
	"strings"
	"testing"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/kafkasim/kafkasim/internal/testsupport/golden"
)

// TestCommandsPage checks that docs/commands.md describes each command and flag as --help does.
func TestCommandsPage(t *testing.T) {
	t.Parallel()
	const begin, end = "<!-- commands: written by a test -->\n", "<!-- end -->"
	page := mustReadFile(t, repoRoot+"/docs/commands.md")
	before, rest, found := strings.Cut(page, begin)
	_, after, hasEnd := strings.Cut(rest, end)
	if !found || !hasEnd {
		t.Fatal("docs/commands.md has no place for commands")
	}
	want := before + begin + commandReferenceMarkdown((&session{}).rootCommand()) + end + after
	golden.File(t, repoRoot+"/docs/commands.md", want)
}

func commandReferenceMarkdown(root *cobra.Command) string {
	var list, out strings.Builder
	for _, c := range root.Commands() {
		if !c.IsAvailableCommand() || c.Name() == "help" {
			continue
		}
		fmt.Fprintf(&list, "| [%s](#%[1]s) | %s |\n", c.Name(), c.Short)
		about := c.Long
		if about == "" {
			about = c.Short + "."
		}
		fmt.Fprintf(&out, "\n## %s\n\n`%s`\n\n%s\n", c.Name(), strings.TrimSuffix(c.UseLine(), " [flags]"), about)
		heading := "\n| Flag | Description |\n|---|---|\n"
		c.LocalFlags().VisitAll(func(f *pflag.Flag) {
			if f.Hidden || f.Name == "help" {
				return
			}
			value, description := pflag.UnquoteUsage(f)
			// Omit empty defaults, and the default of --parallel, which depends on the machine.
			if f.DefValue != "" && f.DefValue != "0s" && f.DefValue != "false" && f.DefValue != "0" &&
				f.DefValue != "[]" && f.Name != "parallel" {
				description += " (default `" + f.DefValue + "`)"
			}
			fmt.Fprintf(&out, "%s| `%s` | %s |\n",
				heading, strings.TrimSpace("--"+f.Name+" "+strings.ReplaceAll(value, "|", `\|`)),
				strings.ReplaceAll(description, "|", `\|`))
			heading = ""
		})
	}
	return "\n| Command | Description |\n|---|---|\n" + list.String() + out.String()
}
