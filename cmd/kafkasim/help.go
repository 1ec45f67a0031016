package main

import (
	"strings"

	"github.com/spf13/cobra"
)

// arrangeCommandsInHelp lists the named commands first in the help, because new users need them most.
// It also installs the usage template, which ends with the exit codes.
func arrangeCommandsInHelp(root *cobra.Command, first ...string) {
	root.AddGroup(&cobra.Group{ID: "first", Title: "Getting started:"}, &cobra.Group{
		ID: "more", Title: "Other commands:",
	})
	for _, c := range root.Commands() {
		c.GroupID = "more"
		for _, name := range first {
			if c.Name() == name {
				c.GroupID = "first"
			}
		}
	}
	root.SetHelpCommandGroupID("more")
	root.SetUsageTemplate(usageTemplate)
}

// helpColumns is the width to which help text is wrapped: that of the narrowest common terminal.
const helpColumns = 80

// wrapHelp wraps the long description of every subcommand to helpColumns.
func wrapHelp(root *cobra.Command) {
	for _, c := range root.Commands() {
		paragraphs := strings.Split(c.Long, "\n\n")
		for i, p := range paragraphs {
			paragraphs[i] = wrapParagraph(p)
		}
		c.Long = strings.Join(paragraphs, "\n\n")
	}
}

// wrapParagraph breaks a paragraph between words into lines of at most helpColumns.
func wrapParagraph(paragraph string) string {
	var text strings.Builder
	used := 0
	for word := range strings.FieldsSeq(paragraph) {
		switch {
		case used == 0:
		case used+1+len(word) > helpColumns:
			text.WriteByte('\n')
			used = 0
		default:
			text.WriteByte(' ')
			used++
		}
		text.WriteString(word)
		used += len(word)
	}
	return text.String()
}

// usageTemplate is cobra's usage template, changed to show examples before commands and to omit the
// headings of empty sections.
const usageTemplate = `Usage: {{if .Runnable}}{{.UseLine}}{{end}}{{if .HasAvailableSubCommands}}{{if .HasParent}}{{.CommandPath}} COMMAND{{else}} COMMAND{{end}}{{end}}
{{- if .HasExample}}

Examples:
{{.Example}}{{end}}
{{- if .HasAvailableSubCommands}}{{$commands := .Commands}}
{{- range $group := .Groups}}

{{.Title}}{{range $commands}}{{if and (eq .GroupID $group.ID) (or .IsAvailableCommand (eq .Name "help"))}}
  {{rpad .Name .NamePadding}} {{.Short}}{{end}}{{end}}{{end}}{{end}}
{{- if .HasAvailableLocalFlags}}

Flags:
{{.LocalFlags.FlagUsagesWrapped 80 | trimTrailingWhitespaces}}{{end}}
{{- if not .HasParent}}

Exit codes:
    0  success, and no objective failed
    1  runtime error
    2  invalid flags or arguments
   98  an objective or a prediction is inconclusive or has no data
   99  an objective or a prediction failed, or a metric regressed
  104  the scenario is invalid
  130  interrupted

Run "kafkasim help COMMAND" for a command's flags and examples.{{end}}
`
