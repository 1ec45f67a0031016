package verifypage

import (
	"fmt"
	"slices"

	"github.com/kafkasim/kafkasim/harness/verify"
	"github.com/kafkasim/kafkasim/reports/render"
	"github.com/kafkasim/kafkasim/sim/format"
)

// lossSuiteSections returns the goals of the suite of losses, and the figures and faults of each run.
func lossSuiteSections(s *verify.Series) []render.Section {
	runs := &render.Table{
		Title:   "acknowledged records lost",
		Headers: []string{"measured", "predicted", "range", "bound", "result"},
	}
	var findings, sequences []string
	for i := range s.Losses {
		r := &s.Losses[i]
		label, rowStyle := judgeLossRun(r)
		runs.Rows = append(runs.Rows, render.TableRow{Name: r.Scenario, Style: rowStyle, Cells: []string{
			format.WholeNumber(float64(r.Measured)),
			format.WholeNumber(float64(r.Median)),
			format.Range(float64(r.Least), float64(r.Most), ""),
			format.Quantity(float64(r.Bound), ""),
			label,
		}})
		for _, text := range slices.Concat(r.AboveBounds, r.Unpredicted) {
			findings = append(findings, r.Scenario+": "+text)
		}
		sequences = append(sequences, r.Scenario+": "+r.Description)
	}
	return []render.Section{
		render.NewAnchoredSection("losses", fmt.Sprint("Losses of seed ", s.Seed), lossSuiteGoals(s), runs),
		render.NewAnchoredSection("unexpected", "Unexpected losses", render.Bullets(render.StyleWarning, findings...)),
		render.NewAnchoredSection("sequences", "Sequences",
			render.Bullets(render.StyleNormal, slices.Compact(sequences)...)),
	}
}

func judgeLossRun(r *verify.LossRun) (string, render.Style) {
	switch {
	case len(r.AboveBounds) > 0:
		return "above a bound", render.StyleError
	case !r.IsCertain() && !r.IsSafeControl():
		return "not counted", render.StyleFaint
	case r.IsConfirmed():
		return "confirmed", render.StyleNormal
	}
	return "missed", render.StyleError
}

func lossSuiteGoals(series *verify.Series) render.OutcomeList {
	s := series.LossSummary
	return render.OutcomeList{
		goalOutcomeIfTested(s.Certain > 0, s.HasEnoughConfirmed(),
			fmt.Sprintf("%s of the sequences that lose acknowledged records in every simulated run do so on "+
				"real Kafka, within a factor of %g or %d records",
				format.WholePercent(verify.MinConfirmedShare), verify.LossFactor, verify.LossRecords),
			fmt.Sprintf("observed %d of %d", s.Confirmed, s.Certain)),
		boundGoal(s.AboveBound, s.Bounded),
		goalOutcomeIfTested(s.SafeControls > 0, s.FailedControls == 0,
			"no control that is predicted to lose nothing loses a record",
			fmt.Sprintf("observed %d of %d", s.FailedControls, s.SafeControls)),
		comparedGoal(series),
	}
}

func boundGoal(above, bounded int) render.Outcome {
	return goalOutcomeIfTested(bounded > 0, above == 0, "no real run exceeds a calculated bound",
		fmt.Sprintf("observed %d of %s that could", above, format.Count(bounded, "run")))
}

func comparedGoal(s *verify.Series) render.Outcome {
	return goalOutcome(len(s.NotCompared) == 0, "every scenario is compared",
		fmt.Sprintf("observed %d of %d, with %s",
			s.ScenarioCount-len(s.NotCompared), s.ScenarioCount, format.Count(len(s.Discarded), "discarded run")))
}
