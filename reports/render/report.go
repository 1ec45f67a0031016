package render

import (
	"io"
	"slices"
	"strings"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/reports/plot"
	"github.com/kafkasim/kafkasim/scenarios/scenario/metricname"
	"github.com/kafkasim/kafkasim/sim/format"
)

// WriteTerminal writes the summary of a result as text. With options.ShowAllTables, the tables of the details follow.
// It fails only if writing to w fails.
func WriteTerminal(w io.Writer, set *result.Set, options TerminalOptions) error {
	const mainMetadata = 3 // the origin, the runs and the seed
	d := resultReport(set)
	if options.ShowAllTables {
		d.Metadata = slices.Insert(d.Metadata, 1, ModelName(set.Plane))
	} else {
		options.Footer = JoinNonEmpty(d.Metadata[:mainMetadata], " · ") + "." + PrefixIfAny(" ", options.Footer)
		d.Metadata = nil
	}
	return d.WriteTerminal(w, options)
}

// WriteMarkdown writes the report of a result as GitHub Flavored Markdown, without charts. It fails
// only if writing to w fails.
func WriteMarkdown(w io.Writer, set *result.Set) error { return resultReport(set).WriteMarkdown(w) }

// WriteHTML writes the report of a result as a self-contained HTML page, without fonts or other
// external files. Equal results produce identical bytes. It fails only if writing to w fails.
func WriteHTML(w io.Writer, set *result.Set) error { return resultReport(set).WriteHTML(w) }

// ReportFigures returns the charts in a result's report.
func ReportFigures(set *result.Set) []*plot.Figure {
	return slices.Concat(dayCharts(set), waitCharts(set), plot.ResultTimeCharts(set), plot.ResultDistributions(set),
		plot.RateEffects(set))
}

// resultReport builds the report document for a result: its summary, its charts and the sections with its details.
func resultReport(set *result.Set) *Document {
	findings := collectFindings(set)
	d, continued := summarize(set, findings)

	d.breakdowns = mainBreakdowns(set)
	if isDay(set) && plot.HasDayChart(set) {
		d.Chart = func() *plot.Figure { return plot.DayChart(set, reportedLagLabel(set)) }
		d.moreCharts = func() []*plot.Figure {
			return withoutNil(plot.IncidentChart(set), weakestTopicChart(set))
		}
	} else {
		d.Chart = func() *plot.Figure { return leadChart(set, findings) }
	}
	if len(set.Paths) > 0 {
		d.stylesheet = pathStylesheet
	}

	d.Sections = slices.Concat(d.Sections, []Section{replaySection(set), worstReplaySection(set)}, continued,
		detailSections(set))
	return d
}

// detailSections returns the tables and charts that follow the summary.
func detailSections(set *result.Set) []Section {
	worstCase := WorstCaseSection(set.WorstCases)
	worstCase.MarkAsDetail()

	return slices.Concat([]Section{
		guessSection(set.About.Guesses),
		exactSection(set),
		worstCase,
		yearSection(set),
		chartSection("rates", "Which assumption decides the nines", set, plot.RateEffects),
		rootCauseSection("cause", set),
		leftOutFaultsSection(set),
		fixIntervalSection(set),
		allWaitsSection(set),
		chartSection("waits-over-time", "Waits over time", set, waitCharts),
		alertSection(set),
	}, timeChartSections(set), []Section{
		autoscalerSection(set),
		operatorLogSection(set),
		chartSection("distributions", "Distributions", set, plot.ResultDistributions),
		foldedSection("metrics", "All metrics", metricTableBlocks(set)...),
		guaranteeSection(set),
		approximationSection(set),
		foldedSection("assumptions", "Assumptions", assumptionBlocks(set)...),
		ScenarioTextSection(ScenarioBlocks(&set.About, set.SpecSHA256)...),
	})
}

// chartSection returns a collapsed section of charts, which are built only for an HTML page.
func chartSection(id, title string, set *result.Set, build func(*result.Set) []*plot.Figure) Section {
	return foldedSection(id, title, ChartGrid{Build: func() []*plot.Figure { return build(set) }})
}

// timeChartSections returns a section with the time charts that show a problem, and a collapsed
// section with the others.
func timeChartSections(set *result.Set) []Section {
	grid := func(showsProblem bool) ChartGrid {
		return ChartGrid{Build: func() []*plot.Figure {
			return slices.DeleteFunc(plot.ResultTimeCharts(set), func(f *plot.Figure) bool {
				return isProblemChart(set, f.Name) != showsProblem
			})
		}}
	}
	return []Section{
		{ID: "time", Title: "Over time", IsCollapsed: isDay(set), Blocks: []Block{grid(true)}},
		{ID: "more-time", Title: "More charts over time", IsCollapsed: true, Blocks: []Block{grid(false)}},
	}
}

// isProblemChart reports whether the time chart with the given name shows something that went wrong
// or changed in a result.
func isProblemChart(set *result.Set, name string) bool {
	isLagging := set.MaxOrZero(metricname.LagTime) >= minNoticeableSeconds
	switch name {
	case "time-records":
		return isLagging || set.MaxOrZero(metricname.ProduceStall) >= minNoticeableSeconds || lostFraction(set) > 0
	case "time-requests", "time-service-busy":
		return set.MeanOrZero(metricname.RequestsAnswered) < set.MeanOrZero(metricname.RequestsTotal)
	case "time-lag-records", "time-lag-time":
		return isLagging
	case "time-members":
		return len(set.Decisions) > 0 || set.MeanOrZero(metricname.Rebalances) > 0
	case "time-partitions":
		return set.MeanOrZero(metricname.UnderReplicatedTime)+set.MeanOrZero(metricname.LeaderlessTime) > 0
	case "time-network-in", "time-network-out", "time-disk-write":
		_, hasReassignment := set.Metric(metricname.ReassignTime)
		return hasReassignment || set.HasOverloadedBrokers()
	}
	return false
}

// assumptionBlocks returns the footnotes on a result's evidence and bounds.
func assumptionBlocks(set *result.Set) []Block {
	notes := []string{describeMissingEvidence(result.ListUnmeasured(set))}
	if set.LossBoundAssumesELR && summarizeAssumedELR(set) == nil {
		notes = append(notes, format.Sentence(result.DescribeAssumedELR("the loss bound of 0")))
	}
	return Paragraphs(FaintParagraph, notes...)
}

// ScenarioBlocks returns the overrides, hash and text of a scenario, so that the run can be
// reproduced.
func ScenarioBlocks(about *result.About, hash string) []Block {
	return []Block{
		Paragraph{"Overrides: ", StyleNormal, describeOverrides(about.Overrides)},
		Paragraph{"SHA-256: ", StyleFaint, hash},
		SourceText(about.Text),
	}
}

// describeOverrides lists overrides. It shows the one that --runs adds under the key "runs".
func describeOverrides(overrides []string) string {
	shown := slices.Clone(overrides)
	for i, override := range shown {
		if count, isRunCount := strings.CutPrefix(override, "replications="); isRunCount {
			shown[i] = "runs=" + count
		}
	}
	return strings.Join(shown, ", ")
}
