package gate

import (
	"path"
	"slices"
	"strconv"
	"strings"

	"github.com/kafkasim/kafkasim/scenarios/kafkaconfig"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// A changedLine is a line of a scenario or settings file that differs from the baseline.
type changedLine struct {
	settingName string // name of the changed Kafka setting; "" if the line is other scenario text
	file        string
	lineNumber  int
}

// SetFindingLocations sets the file and line of each failing or inconclusive finding to the edit
// that probably caused it. This is the line of a changed setting that can cause the finding, or else
// the first changed line. A finding that already points at a newly added line, such as a new
// objective, keeps its position.
func (c *ScenarioReport) SetFindingLocations(before, now *scenario.Spec) {
	if before == nil {
		return
	}
	all := findChangedLines(before, now)
	old := strings.Split(before.Text, "\n")
	lines := strings.Split(now.Text, "\n")
	for i := range c.Findings {
		f := &c.Findings[i]
		isOnNewLine := f.Line > 0 && !slices.Contains(old, lines[f.Line-1])
		if isOnNewLine || f.Severity < SeverityInconclusive || len(all) == 0 {
			continue
		}
		matchIndex := slices.IndexFunc(all, func(c changedLine) bool {
			return slices.Contains(f.settingNames, c.settingName)
		})
		f.File = all[max(matchIndex, 0)].file
		f.Line = all[max(matchIndex, 0)].lineNumber
	}
}

// findChangedLines returns the lines of all changed settings, in whichever file they are, followed
// by the first changed line of the scenario text.
func findChangedLines(before, now *scenario.Spec) []changedLine {
	previous := make(map[string]scenario.EffectiveSetting)
	forEachSetting(before, func(key string, e scenario.EffectiveSetting) { previous[key] = e })
	var all []changedLine
	forEachSetting(now, func(key string, e scenario.EffectiveSetting) {
		from := e.SourceLocation
		if e.DefaultSource != "" { // The setting reverted to its default, so point at the file that used to set it.
			from, _, _ = strings.Cut(previous[key].SourceLocation, ":")
		}
		if previous[key].Value != e.Value && e.Status == kafkaconfig.Modelled && from != "" && from != "--set" {
			all = append(all, parseChangedLine(e.OwnName, from, now.Source))
		}
	})
	old := strings.Split(scenario.WithoutLineNumbers(before.Text), "\n")
	for i, line := range strings.Split(scenario.WithoutLineNumbers(now.Text), "\n") {
		if i >= len(old) || old[i] != line {
			return append(all, changedLine{"", now.Source, i + 1})
		}
	}
	return all
}

func forEachSetting(s *scenario.Spec, visit func(group string, e scenario.EffectiveSetting)) {
	for _, group := range s.EffectiveSettings() {
		for _, owner := range group.ComponentPaths {
			for _, e := range group.Settings {
				visit(owner+"/"+e.Name, e)
			}
		}
	}
}

// parseChangedLine converts a setting's origin, given as FILE:LINE or as FILE for line 1, into a
// changedLine. A relative path is resolved against the scenario's directory.
func parseChangedLine(setting, from, scenario string) changedLine {
	file := from
	line := 1
	name, number, _ := strings.CutLast(from, ":")
	if n, err := strconv.Atoi(number); err == nil && name != "" {
		file = name
		line = n
	}
	if file != scenario && !path.IsAbs(file) {
		file = path.Join(path.Dir(scenario), file)
	}
	return changedLine{setting, file, line}
}
