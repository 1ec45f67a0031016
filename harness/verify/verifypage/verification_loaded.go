package verifypage

import (
	"fmt"
	"strings"

	"github.com/kafkasim/kafkasim/harness/verify"
	"github.com/kafkasim/kafkasim/reports/render"
	"github.com/kafkasim/kafkasim/sim/format"
)

// loadedSuiteSections returns the goals of the loaded suite, and each run's figures beside both predictions.
func loadedSuiteSections(s *verify.Series) []render.Section {
	sections := []render.Section{
		render.NewAnchoredSection("loaded", fmt.Sprint("The default answer under load, with seed ", s.Seed),
			loadedSuiteGoals(s)),
	}

	for i := range s.Loaded {
		r := &s.Loaded[i]
		title := []string{r.Scenario, format.RoundedQuantity(r.Rate, "") + " records/s"}
		if r.Repetition > 1 {
			title = append(title, fmt.Sprint("repetition ", r.Repetition))
		}
		if r.IsCoarse {
			title = append(title, "coarse copy")
		}
		if !r.HasWindows {
			title = append(title, "flow model alone")
		}

		sections = append(sections, render.NewAnchoredSection(fmt.Sprint("loaded-", i+1), strings.Join(title, ", "),
			loadedRunTable(r), render.Bullets(render.StyleError, r.AboveBounds...)))
	}
	return sections
}

func loadedRunTable(r *verify.LoadedRun) *render.Table {
	t := &render.Table{
		Title:   "total or peak",
		Headers: []string{"real Kafka", "typical run", "highest run", "batch model", "typical is"},
	}
	for i := range r.Values {
		v := &r.Values[i]
		label, rowStyle := judgeLoadedValue(r, v)
		highest := ""
		if v.Highest != nil {
			highest = format.RoundedQuantity(*v.Highest, v.Unit)
		}
		t.Rows = append(t.Rows, render.TableRow{Name: v.Metric, Style: rowStyle, Cells: []string{
			format.RoundedQuantity(v.Measured, v.Unit),
			format.RoundedQuantity(v.Answer, v.Unit),
			highest,
			format.RoundedQuantity(v.Batch, v.Unit),
			label,
		}})
	}
	return t
}

func judgeLoadedValue(r *verify.LoadedRun, v *verify.LoadedValue) (string, render.Style) {
	switch {
	case r.IsClose(v, v.Answer):
		return "close", render.StyleNormal
	case v.Answer < v.Measured:
		return "too low", render.StyleError
	}
	return "too high", render.StyleWarning
}

func loadedSuiteGoals(series *verify.Series) render.OutcomeList {
	s := series.LoadedSummary
	return render.OutcomeList{
		goalOutcome(
			s.Answer.Share() >= verify.MinCloseShare,
			fmt.Sprintf("%s of a typical run's losses, stalls and peak lags are within a factor of %g, "+
				"%d s or one second of traffic",
				format.WholePercent(verify.MinCloseShare), verify.CloseFactor, verify.CloseSeconds),
			fmt.Sprintf(
				"observed %s; the batch model has %s",
				describeCloseness(s.Answer),
				describeCloseness(s.Batch),
			),
		),
		goalOutcome(
			s.Highest.IsRarelyTooLow(),
			"real Kafka is further than that above the highest run in at most "+
				format.WholePercent(verify.MaxExceededShare)+" of the peaks",
			fmt.Sprintf("observed %d of %d", s.Highest.TooLow, s.Highest.Values),
		),
		boundGoal(s.AboveBound, s.Bounded),
		comparedGoal(series),
	}
}

func describeCloseness(c verify.Closeness) string {
	return fmt.Sprintf("%d of %d (%s), with %d too low", c.Close, c.Values, format.CoarsePercent(c.Share()), c.TooLow)
}
