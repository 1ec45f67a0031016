package verifypage

import (
	"fmt"
	"strings"

	"github.com/kafkasim/kafkasim/harness/verify"
	"github.com/kafkasim/kafkasim/models/evidence"
	"github.com/kafkasim/kafkasim/reports/render"
	"github.com/kafkasim/kafkasim/sim/format"
	"github.com/kafkasim/kafkasim/sim/stats"
)

// seriesSections returns the figures of a series, and its misses.
func seriesSections(s *verify.Series, withMargin *verify.MarginCoverage) []render.Section {
	coverage := &render.Table{
		Title:   "values",
		Headers: []string{"inside", "share", "without zeros", "share", "width"},
	}
	addRow := func(name string, c *verify.SeriesCoverage) {
		coverage.Rows = append(coverage.Rows, render.TableRow{Name: name, Cells: []string{
			describeCoverageCount(c.All),
			format.CoarsePercent(c.All.Share()),
			describeCoverageCount(c.NonZero),
			format.CoarsePercent(c.NonZero.Share()),
			format.CoarseNumber(float64(c.WidthRatio)),
		}})
	}
	for i := range s.Groups {
		addRow(s.Groups[i].Name, &s.Groups[i].SeriesCoverage)
	}
	addRow("total", &s.Total)
	var underestimates, others []string
	for i := range s.Misses {
		if m := &s.Misses[i]; m.IsUnderestimate {
			underestimates = append(underestimates, m.Scenario+": "+m.Describe())
		} else {
			others = append(others, m.Scenario+": "+m.Describe())
		}
	}
	source := fmt.Sprint("seed ", s.Seed)
	if s.Suite != "" {
		source = "suite " + s.Suite
	}
	return []render.Section{
		render.NewAnchoredSection("series", fmt.Sprintf("Losses, duplicates, stalls and lags in %s of %s",
			format.Count(s.ScenarioCount-len(s.NotCompared), "scenario"), source),
			append(seriesGoals(s), marginGoal(withMargin)...), coverage,
			render.FaintParagraph("Zeros are the values that are 0 on real Kafka and in the whole interval.")),
		render.NewAnchoredSection("underestimates", "Stalls and lags above "+format.Number(verify.MaxUnderestimate)+
			" times the predicted median", render.Bullets(render.StyleNormal, underestimates...)),
		render.NewAnchoredSection("misses", "Other values outside their intervals",
			render.Bullets(render.StyleNormal, others...)),
	}
}

// irregularRunSections returns the runs of a series that were disturbed or left out.
func irregularRunSections(s *verify.Series) []render.Section {
	var discarded []string
	for _, d := range s.Discarded {
		discarded = append(discarded,
			fmt.Sprintf("%s, repetition %d, %s: %s", d.Scenario, d.Repetition, d.Kind, d.Reason))
	}
	flawed := []render.Block{render.Bullets(render.StyleWarning, describeScenarioProblems(s.Flawed)...)}
	if len(s.Flawed) > 0 && s.Total.All.MeasuredValueCount > 0 {
		flawed = append(flawed, render.FaintParagraph(fmt.Sprintf(
			"Without the disturbed runs and the zeros, %s values are inside their intervals.",
			describeCoverageCount(s.Total.Undisturbed))))
	}
	return []render.Section{
		{ID: "flawed", Title: "Runs with a disturbance, a skipped fault or no recovery", Blocks: flawed},
		render.NewAnchoredSection("discarded", "Discarded runs", render.Bullets(render.StyleWarning, discarded...)),
		render.NewAnchoredSection("not-compared", "Scenarios that were not compared",
			render.Bullets(render.StyleWarning, describeScenarioProblems(s.NotCompared)...)),
	}
}

// describeScenarioProblems returns one line for each run of consecutive scenarios that have the same reason.
func describeScenarioProblems(all []verify.ScenarioProblem) (lines []string) {
	var names []string
	for i, o := range all {
		names = append(names, o.Scenario)
		if i+1 == len(all) || all[i+1].Reason != o.Reason {
			lines = append(lines, strings.Join(names, ", ")+": "+o.Reason)
			names = nil
		}
	}
	return lines
}

func describeCoverageCount(c verify.CoverageCount) string {
	return fmt.Sprintf("%d of %d", c.ValuesInsideInterval, c.MeasuredValueCount)
}

func goalOutcome(isMet bool, name, observed string) render.Outcome {
	if isMet {
		return render.Outcome{Label: "met", Style: render.StyleSuccess, Name: name, Evidence: observed}
	}
	return render.Outcome{Label: "missed", Style: render.StyleWarning, Name: name, Evidence: observed}
}

func goalOutcomeIfTested(isTested, isMet bool, name, observed string) render.Outcome {
	if !isTested {
		return render.Outcome{
			Label: "no data", Style: render.StyleFaint, Name: name, Evidence: "too few runs test this",
		}
	}
	return goalOutcome(isMet, name, observed)
}

// marginGoal returns the goal for the model's margin. c may be nil.
func marginGoal(c *verify.MarginCoverage) render.OutcomeList {
	if c == nil || c.ValueCount == 0 {
		return nil
	}
	name := fmt.Sprintf("%s of the losses, duplicates, stalls and lags are below the upper end with its margin",
		format.WholePercent(evidence.MarginCoverage))
	observed := fmt.Sprintf("observed %d of %d values above 0 (%s) with a factor of %g",
		c.CoveredCount, c.ValueCount, format.CoarsePercent(c.Fraction()), c.Factor)
	if c.Fraction() < evidence.MarginCoverage && c.UpperLimit.Known() {
		observed += "; the true share may be up to " + format.Percent(float64(c.UpperLimit))
	}
	return render.OutcomeList{goalOutcome(c.MeetsTarget(), name, observed)}
}

// seriesGoals lists the goals of a series, and whether each was met.
func seriesGoals(s *verify.Series) (goals render.OutcomeList) {
	add := func(isMet bool, name, observed string) { goals = append(goals, goalOutcome(isMet, name, observed)) }
	add(len(s.NotCompared) == 0, "every scenario is compared",
		fmt.Sprintf("observed %d of %d", s.ScenarioCount-len(s.NotCompared), s.ScenarioCount))
	// Most kinds of loss are 0 in any scenario, so with the zeros even a useless model would meet the goal.
	add(s.Total.NonZero.Share() >= verify.MinSeriesCoverage,
		format.WholePercent(verify.MinSeriesCoverage)+" of the values are inside their 95 % intervals",
		fmt.Sprintf("observed %s without zeros (%s with them)",
			format.CoarsePercent(s.Total.NonZero.Share()), format.CoarsePercent(s.Total.All.Share())))
	width := s.Total.WidthRatio
	goals = append(goals, goalOutcomeIfTested(width.Known(), width <= verify.MaxSeriesWidthRatio,
		describeAccuracyGoal(verify.AccuracyGoal{Name: verify.WidthGoal, Limit: verify.MaxSeriesWidthRatio}),
		"observed "+format.RoundedQuantity(float64(width), "")))
	count := stats.CountFunc(s.Misses, func(m verify.Miss) bool { return m.IsUnderestimate })
	inside := stats.CountFunc(s.Misses, func(m verify.Miss) bool { return m.IsUnderestimate && m.IsInside })
	add(count == 0, "no stall or lag is above "+format.Number(verify.MaxUnderestimate)+" times the predicted median",
		fmt.Sprintf("observed %d, of which %d inside their intervals", count, inside))
	return goals
}
