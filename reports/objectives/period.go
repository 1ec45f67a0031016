package objectives

import (
	"math"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/format"
)

// describeMissingAnalysis explains why a result lacks a further analysis.
func describeMissingAnalysis(set *result.Set, analysis scenario.Analysis) string {
	noun := "worst case"
	reason := set.WhyNoWorstCase
	if analysis == scenario.OneYear {
		noun = "year"
		reason = set.WhyNoYear
	}
	switch {
	case set.Origin == result.Measured:
		return "a " + noun + " cannot be measured; kafkasim run simulates it"
	case reason != "":
		return reason
	case set.HardwareGuess != nil:
		return "the " + noun +
			" was not simulated, because the default hardware is the bottleneck; name your hardware first"
	}
	return "the " + noun + " was not simulated"
}

// combineRunAndYear returns the verdict on a limit that must hold in the scenario's own runs and over a year.
func combineRunAndYear(inRun *result.ObjectiveResult, inYear result.ObjectiveResult) result.ObjectiveResult {
	weaker := inYear
	if inRun.Verdict == result.Fail || severityOf(inRun.Verdict) > severityOf(inYear.Verdict) {
		weaker = *inRun
	}
	if weaker.Verdict == result.NoData { // Runs are added before the year is simulated.
		weaker.Needs = inRun.Needs
	}
	weaker.ImpliesYear = true
	addWords(&weaker, "must hold in the run and over a year")
	return weaker
}

// addPeriodOfNines states that a verdict on nines covers only the scenario's duration, because nines are usually
// quoted per year. A pass gets a caveat if the year was simulated too and misses the limit.
func addPeriodOfNines(r *result.ObjectiveResult, o *scenario.Objective, set *result.Set, spec *scenario.Spec) {
	if r.Unit != "nines" || r.Verdict == result.NoData || set.Years != nil {
		return
	}
	addWords(r, "covers this run of "+format.ExactDuration(spec.Duration)+", not a year")
	if r.Verdict != result.Pass {
		return
	}
	inYear := newJudge(set, spec, scenario.OneYear)(o)
	isOnlyLowerBound := math.IsNaN(inYear.CI95.High)
	if inYear.IsBeyondLimit() && !isOnlyLowerBound {
		addCaveat(r, "the year misses this limit, with "+FormatNines(inYear.Observed, false)+
			" nines. To judge the year, write "+scenario.OneYear.Label(o.Metric))
	}
}
