package verifypage

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strings"

	"github.com/kafkasim/kafkasim/harness/verify"
	"github.com/kafkasim/kafkasim/reports/plot"
	"github.com/kafkasim/kafkasim/reports/render"
	"github.com/kafkasim/kafkasim/scenarios/scenario/metricname"
	"github.com/kafkasim/kafkasim/sim/format"
	"github.com/kafkasim/kafkasim/sim/stats"
)

// Report compares simulated predictions with measurements of real Kafka. The verdict comes first. Each scenario then
// gets a table of the metrics that count towards its verdict, a list of mispredictions, and charts.
func Report(v *verify.Verification) *render.Document {
	d := &render.Document{
		Title:      "Verification",
		Metadata:   verificationMetadata(v),
		Verdict:    verificationVerdict(v),
		KeyFigures: verificationKeyFigures(v),
		Chart:      func() *plot.Figure { return verificationChart(v) },
	}
	if len(v.Scenarios) == 1 {
		d.Title += " of " + v.Scenarios[0].Name
	}
	var outcomes render.OutcomeList
	var scenarios []render.Section
	var caveats []string
	hasModelCaveat := false
	for i := range v.Scenarios {
		s := &v.Scenarios[i]
		id := fmt.Sprintf("scenario-%d", i+1)
		outcomes = append(outcomes, render.Outcome{
			Label:     string(s.Verdict),
			Style:     verificationVerdictStyle(s.Verdict),
			Name:      s.Name,
			Evidence:  describeScenarioAccuracy(s),
			SectionID: id,
		})
		scenarios = append(scenarios, render.Section{
			ID:          id,
			Title:       s.Name + ": " + string(s.Verdict),
			IsCollapsed: len(v.Scenarios) > 1 && s.Verdict == verify.Pass,
			Blocks:      verifiedScenarioBlocks(s),
		})
		hasModelCaveat = hasModelCaveat || s.Facts.HasModelCaveat
		for _, text := range s.InputAmbiguities {
			caveats = append(caveats, s.Name+": "+text)
		}
	}
	d.SetCaveats(caveats, hasModelCaveat)
	if v.Partial {
		d.Verdict.Notice = strings.TrimSpace(partialVerificationNotice + " " + d.Verdict.Notice)
	}
	d.Lead = []render.Block{accuracyGoalOutcomes(v)}
	d.Sections = []render.Section{
		render.NewAnchoredSection("scenarios", "Scenarios", outcomes), render.WarningSection(v.Warnings, nil),
	}
	if len(v.Scenarios) > 1 && v.OverallSummary.MeasuredValueCount > 0 {
		d.Sections = append(d.Sections,
			render.NewAnchoredSection("metrics", "Accuracy by metric", accuracyByMetricTable(v),
				render.Paragraph{Label: "Total: ", Style: render.StyleBold, Text: describeAccuracy(&v.OverallSummary)}))
	}
	if v.Series != nil {
		leadWithSeries(d, v)
	}
	if v.Series != nil && v.Series.Suite == "" { // Dozens of scenarios would push the series' figures off the screen.
		for i := range scenarios {
			scenarios[i].Visibility = render.InPagesOnly
		}
	}
	addSmallCopies(d, v)
	if v.Series == nil || v.Series.LoadedSummary == nil { // The loaded suite has its own section for each scenario.
		d.Sections = append(d.Sections, scenarios...)
	}
	if c := v.Calibration; c != nil {
		d.Sections = append(d.Sections, render.Section{
			ID:          "calibration",
			Title:       "Source of the hardware profile",
			Visibility:  render.InPagesOnly,
			IsCollapsed: true,
			Blocks:      []render.Block{render.SourceText(strings.Join(c.Provenance, "\n"))},
		})
	}
	return d
}

// leadWithSeries puts the figures of a series first. If they decide the verdict, they replace those of the intervals.
func leadWithSeries(d *render.Document, v *verify.Verification) {
	s := v.Series
	d.Lead = nil
	warnings := []render.Section{render.WarningSection(v.Warnings, nil)}

	switch {
	case s.LossSummary != nil:
		d.Sections = slices.Concat(lossSuiteSections(s), irregularRunSections(s), warnings)
	case s.LoadedSummary != nil:
		d.Sections = slices.Concat(loadedSuiteSections(s), irregularRunSections(s), warnings)
		d.KeyFigures = nil
		d.Chart = func() *plot.Figure { return DefaultAnswerFigure(s) }
	default:
		d.Sections = slices.Concat(seriesSections(s, v.WithMargin), irregularRunSections(s), d.Sections)
	}
}

// addSmallCopies adds a notice to the verdict for each scenario that was scaled down, and lists the changes first.
func addSmallCopies(d *render.Document, v *verify.Verification) {
	var sections []render.Section
	for i := range v.Scenarios {
		if c := v.Scenarios[i].SmallCopy; c != nil {
			d.Verdict.Notice = strings.TrimSpace(d.Verdict.Notice + " " + c.Notice())
			sections = append(sections, render.NewAnchoredSection(fmt.Sprintf("small-copy-%d", i+1),
				"How "+c.Of+" was scaled", render.Bullets(render.StyleNormal, c.Changes...)))
		}
	}
	d.Sections = append(sections, d.Sections...)
}

const partialVerificationNotice = "Partial result: some scenarios or runs did not finish."

func verificationVerdict(v *verify.Verification) render.Verdict {
	headline := "There is too little data for a verdict on the predictions."
	switch v.Verdict {
	case verify.Pass:
		headline = "The predictions match real Kafka."
	case verify.Fail:
		headline = "The predictions do not match real Kafka."
	case verify.Inconclusive:
		headline = "It is not yet clear whether the predictions match real Kafka."
	case verify.NoData:
	}
	return render.Verdict{
		Label:    string(v.Verdict),
		Headline: headline,
		Details:  strings.Join(v.Explanation, " "),
		Style:    verificationVerdictStyle(v.Verdict),
	}
}

func verificationKeyFigures(v *verify.Verification) []render.KeyFigure {
	s := &v.OverallSummary
	if s.MeasuredValueCount == 0 {
		return nil
	}
	passed := stats.CountFunc(v.Scenarios, func(s verify.ScenarioResult) bool { return s.Verdict == verify.Pass })
	return []render.KeyFigure{
		{
			Label: "Inside the 95 % interval",
			Value: format.CoarsePercent(float64(s.IntervalCoverage)),
			Note:  fmt.Sprintf("%d of %d measured values", s.ValuesInsideInterval, s.MeasuredValueCount),
			Style: verificationVerdictStyle(v.Verdict),
		},
		{
			Label: "Median error",
			Value: format.ApproximateQuantity(float64(s.RelativeError), "ratio"),
			Note:  "of the predicted medians",
		},
		{Label: "Scenarios that pass", Value: fmt.Sprintf("%d of %d", passed, len(v.Scenarios))},
	}
}

// verificationChart plots the accuracy of the least accurate scenarios or, if there is only one
// scenario, of its least accurate metrics.
func verificationChart(v *verify.Verification) *plot.Figure {
	const maxRows = 8
	type item struct {
		name    string
		summary *verify.Summary
	}
	var items []item
	chart := plot.BarChart{
		Title: "Accuracy by scenario",
		Columns: []plot.BarColumn{
			{Title: "inside the interval", FullScale: 1}, {Title: "median error", FullScale: 0.1},
		},
	}
	for i := range v.Scenarios {
		items = append(items, item{v.Scenarios[i].Name, &v.Scenarios[i].Summary})
	}
	if len(items) == 1 {
		items = nil
		chart.Title = "Accuracy by metric"
		for i := range v.Metrics {
			items = append(items, item{v.Metrics[i].Name, &v.Metrics[i].Summary})
		}
	}
	items = slices.DeleteFunc(items, func(x item) bool { return x.summary.MeasuredValueCount == 0 })
	slices.SortStableFunc(items, func(a, b item) int {
		return cmp.Compare(a.summary.IntervalCoverage, b.summary.IntervalCoverage)
	})
	if len(items) > maxRows {
		chart.Caption = fmt.Sprintf("the %d least accurate of %d", maxRows, len(items))
		items = items[:maxRows]
	}
	for _, x := range items {
		chart.Rows = append(chart.Rows, plot.BarRow{Name: x.name})
		for k, value := range []float64{float64(x.summary.IntervalCoverage), float64(x.summary.RelativeError)} {
			chart.Columns[k].Bars = append(chart.Columns[k].Bars, plot.Bar{
				Value: value, Label: format.CoarsePercent(value),
			})
		}
	}
	return chart.Figure()
}

func describeAccuracyGoal(g verify.AccuracyGoal) string {
	limit := format.Number(float64(g.Limit))
	switch g.Name {
	case verify.CoverageGoal:
		return "the share inside the intervals is consistent with 95 % (p-value above " + limit + ")"
	case verify.ErrorGoal:
		return "the median relative error is at most " + limit
	case verify.WidthGoal:
		return "a typical interval is at most " + limit + " times as wide as the measured spread"
	}
	return string(g.Name) + " " + limit
}

// accuracyGoalOutcomes lists each accuracy goal and whether it was met.
func accuracyGoalOutcomes(v *verify.Verification) render.Section {
	var goals render.OutcomeList
	for _, g := range v.AccuracyGoals {
		o := goalOutcome(g.Met, describeAccuracyGoal(g), "no value")
		if !math.IsNaN(float64(g.Observed)) {
			o.Evidence = "observed " + format.RoundedQuantity(float64(g.Observed), "")
		}
		if v.OverallSummary.MeasuredValueCount > 0 {
			goals = append(goals, o)
		}
	}
	goals = append(goals, marginGoal(v.WithMargin)...)
	return render.NewSection("Accuracy goals", goals)
}

// verifiedScenarioBlocks returns the content of one scenario's section in a verification report.
func verifiedScenarioBlocks(s *verify.ScenarioResult) []render.Block {
	blocks := []render.Block{render.FaintParagraph(render.JoinNonEmpty(verifiedScenarioMetadata(s), " · "))}
	if s.Partial {
		blocks = append(blocks, render.Paragraph{Style: render.StyleWarning, Text: partialVerificationNotice})
	}
	charts := func(isPrimary bool) render.ChartGrid {
		return render.ChartGrid{HasUnevenHeights: true, Build: func() []*plot.Figure {
			return slices.DeleteFunc(VerificationFigures(s), func(f *plot.Figure) bool {
				return isPrimaryVerificationChart(f.Name) != isPrimary
			})
		}}
	}
	blocks = append(blocks, predictedVsMeasuredTable(s),
		render.Bullets(render.StyleFaint, describeUnscoredMetrics(s)...))
	blocks = append(blocks, verifiedPathTables(s)...)
	blocks = append(blocks,
		render.Section{Blocks: verificationFindings(s)},
		charts(true), render.Section{Title: "More charts", IsCollapsed: true, Blocks: []render.Block{charts(false)}})
	if s.PlotData != nil && s.PlotData.ScenarioText != "" {
		about := s.PlotData.About()
		blocks = append(blocks, render.Section{
			Title: "Scenario", Visibility: render.InPagesOnly, IsCollapsed: true,
			Blocks: render.ScenarioBlocks(&about, s.SpecSHA256),
		})
	}
	return blocks
}

// isPrimaryVerificationChart reports whether the named chart is visible without expanding a section.
func isPrimaryVerificationChart(name string) bool {
	return slices.Contains([]string{
		"overview", "time-records.acked", "time-leaderless", metricname.ProduceLatency,
		metricname.LeaderFailover,
	}, name) || strings.HasPrefix(name, "time-lag.records") || strings.HasPrefix(name, "day-")
}
