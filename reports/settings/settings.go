// Package settings reports the Kafka settings that are in effect in a scenario, and where each comes from.
package settings

import (
	"bytes"
	"cmp"
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"

	"github.com/kafkasim/kafkasim/reports/render"
	"github.com/kafkasim/kafkasim/scenarios/kafkaconfig"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// A Row is a setting in `kafkasim settings --json`.
type Row struct {
	Of      []string `json:"of"`
	Name    string   `json:"name"`
	Value   string   `json:"value"`
	From    string   `json:"from"`
	Default string   `json:"default_of"`
	Matters bool     `json:"matters"`
	Status  string   `json:"status"`
	Reason  string   `json:"reason,omitempty"`
}

// Rows returns the settings as one flat list.
func Rows(all []scenario.SettingsOf) []Row {
	rows := []Row{}
	for _, of := range all {
		for _, e := range of.Settings {
			rows = append(rows, Row{of.Paths, e.Name, e.Value, e.From, e.Default, e.Status != kafkaconfig.Harmless, e.Status.String(), e.Reason})
		}
	}
	return rows
}

// Select returns the settings whose name, or the start of whose path, is in wanted.
func Select(all []scenario.SettingsOf, wanted []string) []scenario.SettingsOf {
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

// Text formats the settings, one per line. If together is set, the defaults are listed once at the end.
func Text(head string, all []scenario.SettingsOf, together bool, width int) []byte {
	var out bytes.Buffer
	render.Hang(&out, "", head, width)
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
		render.Hang(&out, "", pathsInWords(of.Paths), width)
		settingRows(&out, rows, width)
		if len(rows) == 0 {
			out.WriteString("  " + of.Whose + "'s defaults\n")
		}
	}
	for _, kind := range kinds {
		out.WriteString("\n" + kind + "\n")
		render.Hang(&out, "  ", strings.Join(defaults[kind], ", "), width)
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
		render.Hang(out, fmt.Sprintf("  %-*s  %-*s  ", name, e.Name, value, valueInWords(e.Value)), originInWords(e), width)
		if e.Reason != "" && (i+1 == len(rows) || rows[i+1].Reason != e.Reason) { // rows with the same reason are adjacent
			render.Hang(out, "      ", e.Reason+".", width)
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
