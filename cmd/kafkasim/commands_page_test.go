package main

import (
	"cmp"
	"fmt"
	"slices"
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
	for _, section := range commandSections(root) {
		task := section.title
		for _, c := range section.items {
			fmt.Fprintf(&list, "| %s | [%s](#%[2]s) | %s |\n", task, c.Name(), c.Short)
			task = ""
			out.WriteString(commandMarkdown(c))
		}
	}
	return "\n| Task | Command | Description |\n|---|---|---|\n" + list.String() + out.String()
}

func commandMarkdown(c *cobra.Command) string {
	var out strings.Builder
	usage := strings.TrimSuffix(c.UseLine(), " [flags]")
	fmt.Fprintf(&out, "\n## %s\n\n`%s`\n\n%s\n", c.Name(), usage, cmp.Or(c.Long, c.Short+"."))
	for _, section := range flagSections(c) {
		fmt.Fprintf(&out, "\n| %s | Description |\n|---|---|\n", section.title)
		for _, f := range section.items {
			out.WriteString(flagMarkdownRow(f))
		}
	}
	return out.String()
}

func flagMarkdownRow(f *pflag.Flag) string {
	value, description := pflag.UnquoteUsage(f)
	// Omit empty defaults, and the default of --parallel, which depends on the machine.
	if !slices.Contains([]string{"", "0s", "false", "0", "[]"}, f.DefValue) && f.Name != "parallel" {
		description += " (default `" + f.DefValue + "`)"
	}
	escape := strings.NewReplacer("|", `\|`).Replace
	return fmt.Sprintf("| `%s` | %s |\n", escape(strings.TrimSpace("--"+f.Name+" "+value)), escape(description))
}
