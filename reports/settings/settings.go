// Package settings reports the Kafka settings that are in effect in a scenario, and where each comes from.
package settings

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"

	"github.com/kafkasim/kafkasim/reports/render"
	"github.com/kafkasim/kafkasim/scenarios/kafkaconfig"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/format"
)

// A Row is one setting in the output of `kafkasim settings --json`.
type Row struct {
	ComponentPaths    []string `json:"of"`
	Name              string   `json:"name"`
	Value             string   `json:"value"`
	ValueSource       string   `json:"from"`
	DefaultProvidedBy string   `json:"default_of"`
	AffectsResults    bool     `json:"matters"`
	ModellingStatus   string   `json:"status"`
	StatusReason      string   `json:"reason,omitempty"`
	IsGuess           bool     `json:"guess,omitempty"`
	// set only if the client library has another name for the setting
	KafkaName string `json:"kafka_name,omitempty"`
}

// Rows flattens the groups of Kafka settings into one list, with one row per setting.
func Rows(all []scenario.ComponentSettings) []Row {
	rows := []Row{}
	for _, owner := range all {
		for _, e := range owner.Settings {
			row := Row{
				owner.ComponentPaths, e.OwnName, e.OwnValue, e.SourceLocation, e.DefaultSource,
				e.Status != kafkaconfig.NoEffectOnResults, e.Status.String(), cmp.Or(e.StatusReason, e.Guess.Reason),
				e.Guess.Path != "", "",
			}
			if e.Name != e.OwnName {
				row.KafkaName = e.Name
			}
			rows = append(rows, row)
		}
	}
	return rows
}

// Filter returns the settings that match an entry of wanted. An entry matches a setting if it is
// the setting's name, or a prefix of its dotted path in the scenario, such as "producers.checkout".
func Filter(all []scenario.ComponentSettings, wanted []string) []scenario.ComponentSettings {
	var found []scenario.ComponentSettings
	for _, owner := range all {
		selected := scenario.ComponentSettings{DefaultsSource: owner.DefaultsSource}
		for _, path := range owner.ComponentPaths {
			settings := slices.DeleteFunc(slices.Clone(owner.Settings), func(e scenario.EffectiveSetting) bool {
				return !slices.ContainsFunc(wanted, func(w string) bool {
					return w == e.Name || w == e.OwnName ||
						(e.IsScenarioKey && strings.HasPrefix(path+"."+e.Name+".", w+".")) ||
						strings.HasPrefix(path+".config."+e.Name+".", w+".") ||
						strings.HasPrefix(path+".config."+e.OwnName+".", w+".")
				})
			})
			if len(settings) > 0 {
				selected.ComponentPaths = append(selected.ComponentPaths, path)
				selected.Settings = settings
			}
		}
		if len(selected.ComponentPaths) > 0 {
			found = append(found, selected)
		}
	}
	return found
}

// Text formats the settings, one per line. If groupDefaults is set, default values are listed once
// at the end.
func Text(heading string, all []scenario.ComponentSettings, groupDefaults bool, width int) []byte {
	var head render.Section
	head.AddHangingText("", heading)
	sections := []render.Section{head}
	var kinds []string
	defaults := make(map[string][]string)
	for _, owner := range all {
		var rows []scenario.EffectiveSetting
		for _, e := range owner.Settings {
			if !groupDefaults || e.DefaultSource != owner.DefaultsSource || e.Guess.Path != "" {
				rows = append(rows, e)
				continue
			}
			kind, _, _ := strings.Cut(owner.ComponentPaths[0], ".")
			kind = owner.DefaultsSource + "'s defaults: " + strings.TrimSuffix(kind, "s") + "s"
			if defaults[kind] == nil {
				kinds = append(kinds, kind)
			}
			if assignment := e.OwnName + "=" + formatValue(e.OwnValue); !slices.Contains(defaults[kind], assignment) {
				defaults[kind] = append(defaults[kind], assignment)
			}
		}
		var s render.Section
		s.AddHangingText("", formatPaths(owner.ComponentPaths))
		addSettingRows(&s, rows)
		if len(rows) == 0 {
			s.AddUnwrappedText("  " + owner.DefaultsSource + "'s defaults")
		}
		sections = append(sections, s)
	}
	for _, kind := range kinds {
		var s render.Section
		s.AddUnwrappedText(kind)
		s.AddHangingText("  ", strings.Join(defaults[kind], ", "))
		sections = append(sections, s)
	}
	return render.PlainText(width, sections...)
}

// addSettingRows adds settings in aligned columns. Unusually long names and values overflow
// their column instead of widening it.
func addSettingRows(s *render.Section, rows []scenario.EffectiveSetting) {
	const maxNameWidth, maxValueWidth = 38, 18
	nameWidth := 0
	valueWidth := 0
	for _, e := range rows {
		if n := len(e.OwnName); n <= maxNameWidth {
			nameWidth = max(nameWidth, n)
		}
		if n := len([]rune(formatValue(e.OwnValue))); n <= maxValueWidth {
			valueWidth = max(valueWidth, n)
		}
	}
	for i, e := range rows {
		s.AddHangingText(
			fmt.Sprintf("  %-*s  %-*s  ", nameWidth, e.OwnName, valueWidth, formatValue(e.OwnValue)),
			describeOrigin(e),
		)
		// Print a setting's explanation once, after the last of the adjacent rows that share it.
		if e.StatusReason != "" && (i+1 == len(rows) || rows[i+1].StatusReason != e.StatusReason) {
			s.AddHangingText("      ", e.StatusReason+".")
		}
	}
}

// describeOrigin describes where a setting's value comes from and whether it is modelled.
func describeOrigin(e scenario.EffectiveSetting) string {
	text := cmp.Or(e.SourceLocation, "derived from other settings")
	if e.DefaultSource != "" {
		text = "default of " + e.DefaultSource
	}
	if e.Guess.Path != "" {
		return "guessed: " + e.Guess.Reason
	}
	switch e.Status {
	case kafkaconfig.Modelled:
	case kafkaconfig.InvalidValue:
		text += ", invalid"
	case kafkaconfig.NotModelled:
		text += ", not modelled"
	case kafkaconfig.ValueAssumedByModels:
		text += ", as assumed"
	case kafkaconfig.NoEffectOnResults:
		text += ", no effect"
	}
	return text + render.PrefixIfAny("; ", e.Remark)
}

// formatValue formats a setting's value for a table column. It truncates long values and shows the
// maximum int64 as "unlimited".
func formatValue(value string) string {
	const maxRunes = 24
	if value == strconv.Itoa(math.MaxInt64) {
		return "unlimited"
	}
	if runes := []rune(value); len(runes) > maxRunes {
		return string(runes[:maxRunes]) + "…"
	}
	return value
}

// formatPaths joins paths with commas. It shortens a long list to the first five paths and a count
// of the rest.
func formatPaths(paths []string) string {
	const maxPaths = 5
	if len(paths) > maxPaths+1 {
		return format.List(format.Abbreviate(paths, maxPaths+1, maxPaths))
	}
	return strings.Join(paths, ", ")
}
