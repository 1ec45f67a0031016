package gate

import (
	"path"
	"slices"
	"strconv"
	"strings"

	"github.com/kafkasim/kafkasim/scenarios/kafkaconfig"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// A change is a line that is not as the baseline has it.
type change struct {
	setting string // that it gives another value; "" of the scenario's text
	file    string
	line    int
}

// Locate gives what needs a reader the line whose change has brought it about: of a setting that the finding speaks of, else
// the first that changed. What the scenario asks for anew stays at its own line.
func (c *Case) Locate(before, now *scenario.Spec) {
	if before == nil {
		return
	}
	all := changes(before, now)
	old, lines := strings.Split(before.Text, "\n"), strings.Split(now.Text, "\n")
	for i := range c.Findings {
		f := &c.Findings[i]
		if anew := f.Line > 0 && !slices.Contains(old, lines[f.Line-1]); anew || f.Weight < Unclear || len(all) == 0 {
			continue
		}
		about := slices.IndexFunc(all, func(c change) bool { return c.setting != "" && strings.Contains(f.Words, c.setting) })
		f.File, f.Line = all[max(about, 0)].file, all[max(about, 0)].line
	}
}

// changes are those of settings, in whichever file they stand, and then the first of the text.
func changes(before, now *scenario.Spec) []change {
	was := make(map[string]scenario.InEffect)
	eachSetting(before, func(of string, e scenario.InEffect) { was[of] = e })
	var all []change
	eachSetting(now, func(of string, e scenario.InEffect) {
		from := e.From
		if e.Default != "" { // nobody says it any more
			from, _, _ = strings.Cut(was[of].From, ":")
		}
		if was[of].Value != e.Value && e.Status == kafkaconfig.Modelled && from != "" && from != "--set" {
			all = append(all, changeAt(e.Name, from, now.Source))
		}
	})
	old := strings.Split(before.Text, "\n")
	for i, line := range strings.Split(now.Text, "\n") {
		if i >= len(old) || old[i] != line {
			return append(all, change{"", now.Source, i + 1})
		}
	}
	return all
}

func eachSetting(s *scenario.Spec, visit func(of string, e scenario.InEffect)) {
	for _, of := range s.InEffect() {
		for _, owner := range of.Paths {
			for _, e := range of.Settings {
				visit(owner+"/"+e.Name, e)
			}
		}
	}
}

// changeAt is at FILE:LINE, or at the beginning of FILE. A scenario names files from where it stands.
func changeAt(setting, from, scenario string) change {
	file, line := from, 1
	if i := strings.LastIndexByte(from, ':'); i > 0 {
		if n, err := strconv.Atoi(from[i+1:]); err == nil {
			file, line = from[:i], n
		}
	}
	if file != scenario && !path.IsAbs(file) {
		file = path.Join(path.Dir(scenario), file)
	}
	return change{setting, file, line}
}
