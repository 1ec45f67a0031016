package explain

import (
	"fmt"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// unansweredInDay looks at when most requests had no answer, and at what was broken then.
func unansweredInDay(set *result.Set, spec *scenario.Spec) (title, why string) {
	made, _ := set.SeriesNamed("requests.total")
	answered, found := set.SeriesNamed("requests.answered")
	if !found {
		return "", ""
	}
	missing := func(k int) float64 { return made.Mean[k] - answered.Mean[k] }
	worst := 0
	for k := range made.Mean {
		if missing(k) > missing(worst) {
			worst = k
		}
	}
	first := worst
	for first > 0 && missing(first-1) > missing(worst)/2 {
		first--
	}
	since := set.Grid.At(max(0, first-1))
	title = fmt.Sprintf("Most requests had no answer from about %s on.", span(since))
	for i := range spec.Faults {
		if f := &spec.Faults[i]; f.Process == nil && f.At <= set.Grid.At(first) && f.Duration >= since-set.Grid.Step-f.At {
			return title, fmt.Sprintf("most had no answer when %s at %s", (&result.Fault{Words: spec.FaultWords(f)}).InWords(), span(f.At))
		}
	}
	return title, fmt.Sprintf("most had no answer from about %s on, when %s requests came a second", span(since), result.Number(result.Round(made.Mean[first], 2)))
}

// WorstGroup is the group that lagged most in a run, from 0; nil where none did.
func WorstGroup(set *result.Set, spec *scenario.Spec, run int) *scenario.Group {
	var worst *scenario.Group
	most := 0.0
	for i := range spec.Groups {
		g := &spec.Groups[i]
		if m, found := set.Metric(Lag + "{group=" + g.Name + "}"); found {
			if column := m.Column("max"); run < len(column) && column[run] > most {
				worst, most = g, column[run]
			}
		}
	}
	return worst
}
