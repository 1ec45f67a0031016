package main

import (
	"bytes"
	"cmp"
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"

	"github.com/spf13/cobra"

	"github.com/kafkasim/kafkasim/scenarios/kafkaconfig"
	"github.com/kafkasim/kafkasim/scenarios/parse"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// inEffect is a setting in `kafkasim settings --json`.
type inEffect struct {
	Of      []string `json:"of"`
	Name    string   `json:"name"`
	Value   string   `json:"value"`
	From    string   `json:"from"`
	Default string   `json:"default_of"`
	Matters bool     `json:"matters"`
	Status  string   `json:"status"`
	Reason  string   `json:"reason,omitempty"`
}

func (s *session) settingsCommand() *cobra.Command {
	var set []string
	var asJSON bool
	cmd := &cobra.Command{
		Use:   "settings FILE|NAME [SETTING|PATH...]",
		Short: "List the settings in effect, and where each comes from",
		Long: "List every setting in effect of clusters, topics, producers and consumer groups: its value, the line\n" +
			"that says it or whose default it is, and whether it can change an answer. Name settings, or paths as\n" +
			"--set takes them, to see these alone.",
		Example: "  kafkasim settings mine.yaml\n" +
			"  kafkasim settings mine.yaml producers.playback\n" +
			"  kafkasim settings mine.yaml acks min.insync.replicas",
		Args: arguments(1, math.MaxInt),
		RunE: func(_ *cobra.Command, args []string) error {
			return s.settings(args[0], args[1:], set, asJSON)
		},
	}
	setFlag(cmd, &set)
	cmd.Flags().BoolVar(&asJSON, "json", false, "print JSON")
	return cmd
}

func (s *session) settings(name string, wanted, set []string, asJSON bool) error {
	texts, err := s.texts([]string{name}, set)
	if err != nil {
		return err
	}
	specs, err := s.parseAll(texts, func(t text) (*scenario.Spec, []scenario.Problem) {
		return parse.Scenario(t.name, t.source, parse.Options{Overrides: t.changes, ReadFile: t.read}) // whether a plane can run it is not asked
	})
	if err != nil {
		return err
	}
	all := specs[0].InEffect()
	for _, w := range wanted {
		if len(selected(all, []string{w})) == 0 {
			return usage(fmt.Errorf("%s has no setting %s in effect, and nothing of this path; `kafkasim settings %s` lists all", name, w, name))
		}
	}
	if len(wanted) > 0 {
		all = selected(all, wanted)
	}
	if !asJSON {
		basis, _ := specs[0].Basis()
		return s.print(settingsText(specs[0].Name+": "+basis, all, len(wanted) == 0, s.width()))
	}
	rows := []inEffect{}
	for _, of := range all {
		for _, e := range of.Settings {
			rows = append(rows, inEffect{of.Paths, e.Name, e.Value, e.From, e.Default, e.Status != kafkaconfig.Harmless, e.Status.String(), e.Reason})
		}
	}
	return s.printJSON(rows)
}

// selected are the settings that are called so, or whose path begins so.
func selected(all []scenario.SettingsOf, wanted []string) []scenario.SettingsOf {
	var found []scenario.SettingsOf
	for _, of := range all {
		one := scenario.SettingsOf{Whose: of.Whose}
		for _, path := range of.Paths {
			settings := slices.DeleteFunc(slices.Clone(of.Settings), func(e scenario.InEffect) bool {
				return !slices.ContainsFunc(wanted, func(w string) bool {
					return w == e.Name || strings.HasPrefix(path+".config."+e.Name+".", w+".")
				})
			})
			if len(settings) > 0 {
				one.Paths, one.Settings = append(one.Paths, path), settings
			}
		}
		if len(one.Paths) > 0 {
			found = append(found, one)
		}
	}
	return found
}

// settingsText sets them out, a line for each; together puts what is as usual below them, once for all.
func settingsText(head string, all []scenario.SettingsOf, together bool, width int) []byte {
	var out bytes.Buffer
	hang(&out, "", head, width)
	var kinds []string
	defaults := make(map[string][]string)
	for _, of := range all {
		var rows []scenario.InEffect
		for _, e := range of.Settings {
			if !together || e.Default != of.Whose {
				rows = append(rows, e)
				continue
			}
			kind, _, _ := strings.Cut(of.Paths[0], ".")
			kind = of.Whose + "'s defaults: " + strings.TrimSuffix(kind, "s") + "s"
			if defaults[kind] == nil {
				kinds = append(kinds, kind)
			}
			if said := e.Name + "=" + valueInWords(e.Value); !slices.Contains(defaults[kind], said) {
				defaults[kind] = append(defaults[kind], said)
			}
		}
		out.WriteByte('\n')
		hang(&out, "", pathsInWords(of.Paths), width)
		settingRows(&out, rows, width)
		if len(rows) == 0 {
			out.WriteString("  " + of.Whose + "'s defaults\n")
		}
	}
	for _, kind := range kinds {
		out.WriteString("\n" + kind + "\n")
		hang(&out, "  ", strings.Join(defaults[kind], ", "), width)
	}
	return out.Bytes()
}

// settingRows are columns, which longer names and values leave.
func settingRows(out *bytes.Buffer, rows []scenario.InEffect, width int) {
	const mostName, mostValue = 38, 18
	name, value := 0, 0
	for _, e := range rows {
		if n := len(e.Name); n <= mostName {
			name = max(name, n)
		}
		if n := len([]rune(valueInWords(e.Value))); n <= mostValue {
			value = max(value, n)
		}
	}
	for i, e := range rows {
		hang(out, fmt.Sprintf("  %-*s  %-*s  ", name, e.Name, value, valueInWords(e.Value)), originInWords(e), width)
		if e.Reason != "" && (i+1 == len(rows) || rows[i+1].Reason != e.Reason) { // rows with the same reason are adjacent
			hang(out, "      ", e.Reason+".", width)
		}
	}
}

// originInWords says where a setting comes from.
func originInWords(e scenario.InEffect) string {
	words := cmp.Or(e.From, "follows from other settings")
	if e.Default != "" {
		words = "default of " + e.Default
	}
	switch e.Status {
	case kafkaconfig.Modelled:
	case kafkaconfig.InvalidValue:
		words += ", invalid"
	case kafkaconfig.NotModelled:
		words += ", not modelled"
	case kafkaconfig.AssumedValue:
		words += ", as assumed"
	case kafkaconfig.Harmless:
		words += ", no effect"
	}
	return words
}

// valueInWords shortens what nobody reads in a column.
func valueInWords(value string) string {
	const most = 24
	if value == strconv.Itoa(math.MaxInt64) {
		return "unlimited"
	}
	if runes := []rune(value); len(runes) > most {
		return string(runes[:most]) + "…"
	}
	return value
}

// pathsInWords names the first of many that are alike.
func pathsInWords(paths []string) string {
	const most = 5
	if len(paths) > most+1 {
		return strings.Join(paths[:most], ", ") + fmt.Sprintf(" and %d more", len(paths)-most)
	}
	return strings.Join(paths, ", ")
}
