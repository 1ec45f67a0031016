package explain

import (
	"fmt"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/scenarios/scenario/metricname"
	"github.com/kafkasim/kafkasim/sim/format"
)

// explainUnansweredRequestsInFlowModel finds the period of a flow model run with the most unanswered requests,
// and the fault that was active then.
func explainUnansweredRequestsInFlowModel(set *result.Set, spec *scenario.Spec) (title, why string) {
	total, _ := set.SeriesByName(metricname.RequestsTotal)
	answered, found := set.SeriesByName(metricname.RequestsAnswered)
	if !found {
		return "", ""
	}
	missing := func(k int) float64 { return total.Mean[k] - answered.Mean[k] }
	worst := 0
	for k := range total.Mean {
		if missing(k) > missing(worst) {
			worst = k
		}
	}
	first := worst
	for first > 0 && missing(first-1) > missing(worst)/2 {
		first--
	}
	since := set.Grid.At(max(0, first-1))
	const clearMajority = 0.6 // above one half, because the worst point of a series is high by chance
	subject := "some requests"
	if missing(worst) > clearMajority*total.Mean[worst] {
		subject = "most requests"
	}
	title = fmt.Sprintf("%s failed from about %s.", format.Capitalize(subject), formatTimeInRun(spec, since))
	for i := range spec.Faults {
		if f := &spec.Faults[i]; f.Process == nil && f.Kind != scenario.ServiceWrong && f.At <= set.Grid.At(first) && f.Duration >= since-set.Grid.Step-f.At {
			return title, fmt.Sprintf("%s failed after %s at %s", subject, result.NewFault(spec, f).Describe(), formatTimeInRun(spec, f.At))
		}
	}
	return title, fmt.Sprintf("%s failed from about %s, when the load was %s requests/s", subject, formatTimeInRun(spec, since), format.Significant(total.Mean[first], 2))
}
