package render

import (
	"fmt"
	"strings"

	"github.com/kafkasim/kafkasim/reports/verify"
	"github.com/kafkasim/kafkasim/sim/format"
)

// loadedSuiteSections returns the goals of the loaded suite, and each run's figures beside both predictions.
func loadedSuiteSections(s *verify.Series) []section {
	sections := []section{{
		id: "loaded", title: fmt.Sprint("The default answer under load, with seed ", s.Seed),
		blocks: []block{loadedSuiteGoals(s)},
	}}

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

		sections = append(sections, section{
			id: fmt.Sprint("loaded-", i+1), title: strings.Join(title, ", "),
			blocks: []block{loadedRunTable(r), bullets(styleError, r.AboveBounds...)},
		})
	}
	return sections
}

func loadedRunTable(r *verify.LoadedRun) *table {
	t := &table{
		title:   "total or peak",
		headers: []columnHeader{{"real Kafka", 0}, {"default answer", 0}, {"batch model", 1}, {"answer is", 0}},
	}
	for i := range r.Values {
		v := &r.Values[i]
		label, rowStyle := judgeLoadedValue(r, v)
		t.rows = append(t.rows, tableRow{name: v.Metric, style: rowStyle, cells: []string{
			format.RoundedQuantity(v.Measured, v.Unit),
			format.RoundedQuantity(v.Answer, v.Unit),
			format.RoundedQuantity(v.Batch, v.Unit),
			label,
		}})
	}
	return t
}

func judgeLoadedValue(r *verify.LoadedRun, v *verify.LoadedValue) (string, style) {
	switch {
	case r.IsClose(v, v.Answer):
		return "close", styleNormal
	case v.Answer < v.Measured:
		return "too low", styleError
	}
	return "too high", styleWarning
}

func loadedSuiteGoals(series *verify.Series) outcomeList {
	s := series.LoadedSummary
	return outcomeList{
		goalOutcome(
			s.Answer.Share() >= verify.MinCloseShare,
			fmt.Sprintf("%s of the default answer's losses, stalls and peak lags are within a factor of %g, "+
				"%d s or one second of traffic",
				format.WholePercent(verify.MinCloseShare), verify.CloseFactor, verify.CloseSeconds),
			fmt.Sprintf(
				"observed %s; the batch model has %s",
				describeCloseness(s.Answer),
				describeCloseness(s.Batch),
			),
		),
		boundGoal(s.AboveBound, s.Bounded),
		comparedGoal(series),
	}
}

func describeCloseness(c verify.Closeness) string {
	return fmt.Sprintf("%d of %d (%s), with %d too low", c.Close, c.Values, format.CoarsePercent(c.Share()), c.TooLow)
}
