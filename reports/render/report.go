package render

import (
	"fmt"
	"io"
	"math"
	"slices"
	"strings"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/reports/objectives"
	"github.com/kafkasim/kafkasim/reports/plot"
	"github.com/kafkasim/kafkasim/scenarios/diag"
	"github.com/kafkasim/kafkasim/scenarios/scenario/metricname"
	"github.com/kafkasim/kafkasim/sim/format"
)

// WriteTerminal writes a result as text: the verdict, the topics and groups, the objectives, the cause with its best
// fix, and the warnings. With options.ShowAllTables it writes all findings and the tables of all metrics.
// Table columns that do not fit in options.Width are omitted, least important first, and row names
// are shortened only as a last resort. It fails only if writing to w fails.
func WriteTerminal(w io.Writer, set *result.Set, options TerminalOptions) error {
	if !options.ShowAllTables {
		return shortReport(set).writeTerminal(w, options)
	}
	return resultReport(set).writeTerminal(w, options)
}

// WriteMarkdown writes the report of a result as GitHub Flavored Markdown, without charts. It fails
// only if writing to w fails.
func WriteMarkdown(w io.Writer, set *result.Set) error { return resultReport(set).writeMarkdown(w) }

// WriteHTML writes the report of a result as a self-contained HTML page, without fonts or other
// external files. Equal results produce identical bytes. It fails only if writing to w fails.
func WriteHTML(w io.Writer, set *result.Set) error { return resultReport(set).writeHTML(w) }

// ReportFigures returns the charts in a result's report.
func ReportFigures(set *result.Set) []*plot.Figure {
	set = objectives.WithDecidingFigures(set)
	return slices.Concat(dayCharts(set), waitCharts(set), plot.ResultTimeCharts(set), plot.ResultDistributions(set),
		rateEffectCharts(set))
}

// resultReport builds the report document for a result.
func resultReport(set *result.Set) *document {
	set = objectives.WithDecidingFigures(set)
	findings := collectFindings(set)
	d := &document{
		title:       set.Scenario,
		description: set.About.Description,
		metadata:    runMetadata(set),
		basis:       describeOrigin(set) + prefixIfAny(" ", describeBatchCheck(set)),
		overview:    overviewSections(set, complete),
		breakdowns:  mainBreakdowns(set),
	}
	cause := shortCause(set, complete)
	var outcomes summaryList
	if isDay(set) && plot.HasDayChart(set) {
		d.verdict = resultVerdict(set, withoutListedOutcomes(findings, complete))
		d.leadCharts = func() []*plot.Figure { return dayCharts(set) }
		cause = shortCause(set, omitsFaults|shortensEffect)
		outcomes = append(listFaults(set), shortOutcomes(set, complete)...)
	} else {
		d.verdict = resultVerdict(set, findings)
		d.keyFigures = resultKeyFigures(set, findings)
		d.chart = func() *plot.Figure { return leadChart(set, findings) }
	}
	d.lead = []block{
		section{visibility: inTerminalOnly, blocks: []block{buildSummary(set, causeLineBuilders)}},
		section{visibility: inPagesOnly, blocks: []block{shortObjectiveOutcomes(set, complete)}},
		section{visibility: inPagesOnly, blocks: []block{cause}},
		section{visibility: inPagesOnly, blocks: []block{outcomes}},
	}
	d.qualifyVerdict(set)
	if len(set.Paths) > 0 {
		d.stylesheet = pathStylesheet
	}
	d.sections = slices.Concat([]section{
		{blocks: []block{summarizeAssumedELR(set, true)}},
		warningSection(diag.Texts(set.WarningsWithoutCaveats()), nil),
		replaySection(set),
		worstReplaySection(set),
		pathSection(set),
		{id: "objectives", title: "Objectives", isCollapsed: true, blocks: []block{objectiveOutcomes(set.Objectives)}},
		guessSection(set.About.Guesses),
		allRowsSection(set),
		exactSection(set),
		worstCaseSectionWithFix(set),
		{
			id:          "waits-over-time",
			title:       "Waits over time",
			isCollapsed: true,
			blocks:      []block{chartGrid{build: func() []*plot.Figure { return waitCharts(set) }}},
		},
		{
			id:          "details",
			title:       "Details",
			isCollapsed: true,
			blocks:      []block{buildSummary(set, detailLineBuilders(set))},
		},
		ninesSection(set),
		yearlyModelSection(set),
		rateEffectSection(set),
		{
			id:          "cause",
			isCollapsed: true,
			title:       "Root cause",
			visibility:  inPagesOnly,
			blocks:      rootCauseBlocks(set),
		},
		furtherCausesSection(set),
		lossSection(set),
		alertSection(set),
	}, timeChartSections(set), []section{
		autoscalerSection(set),
		operatorLogSection(set),
		distributionSection(set),
		allWaitsSection(set),
		{
			id:          "metrics",
			title:       "All metrics",
			visibility:  inFullOutputAndPages,
			isCollapsed: true,
			blocks:      metricTableBlocks(set),
		},
		guaranteeSection(set),
		approximationSection(set),
		{id: "assumptions", title: "Assumptions", isCollapsed: true, blocks: assumptionBlocks(set)},
		scenarioTextSection(scenarioBlocks(&set.About, set.SpecSHA256)...),
	})
	return d
}

// qualifyVerdict adds the reasons why the verdict may not apply: warnings, guesses and unfinished runs.
func (d *document) qualifyVerdict(set *result.Set) {
	d.setCaveats(set.About.Doubts, set.HasModelCaveat())
	d.guesses = describeGuesses(set.About.Guesses)
	d.leadWithHardwareGuess(set.HardwareGuess)
	if set.Partial {
		d.verdict.notice = strings.TrimSpace("Partial result: stopped after " + format.Count(set.Replications, "run") +
			". " + d.verdict.notice)
	}
}

// runMetadata returns the origin (simulated or measured), model, run count, seed, scenario hash and
// kafkasim version of a result. Unknown items are empty.
func runMetadata(s *result.Set) []string {
	return []string{
		string(s.Origin), modelName(s.Plane), format.Count(s.Replications, "run"), fmt.Sprintf("seed %d", s.Seed),
		shortSpecHash(s.SpecSHA256), prefixIfAny("kafkasim ", s.Version),
	}
}

// objectivesByUrgency returns the objectives with those that did not pass first.
func objectivesByUrgency(verdicts []result.ObjectiveResult) []result.ObjectiveResult {
	order := []result.Verdict{result.Fail, result.Inconclusive, result.NoData, result.Pass}
	return slices.SortedStableFunc(slices.Values(verdicts), func(a, b result.ObjectiveResult) int {
		return slices.Index(order, a.Verdict) - slices.Index(order, b.Verdict)
	})
}

// objectiveOutcomes lists objectives with their verdicts. Those that did not pass come first.
func objectiveOutcomes(verdicts []result.ObjectiveResult) (list outcomeList) {
	for _, o := range objectivesByUrgency(verdicts) {
		list = append(list, outcome{
			label:        o.Verdict.String(),
			style:        verdictStyle(o.Verdict),
			name:         o.Expression,
			isExpression: true,
			evidence:     describeEvidence(&o) + prefixIfAny("; caveat: ", o.Caveat),
		})
	}
	return list
}

func verdictStyle(v result.Verdict) style {
	switch v {
	case result.Pass:
		return styleSuccess
	case result.Fail:
		return styleError
	case result.NoData, result.Inconclusive:
	}
	return styleWarning
}

// describeEvidence returns the observed value, confidence interval and explanation of an
// objective's verdict.
func describeEvidence(o *result.ObjectiveResult) string {
	var parts []string
	// Without a loss, the value is only a lower bound.
	if o.Unit == "nines" && math.IsNaN(o.CI95.High) && o.Observed == o.CI95.Low &&
		o.Observed <= result.MaxMeaningfulNines {
		return "no loss observed" + unreadSuffix(o.Metric) +
			", so at least " + formatObserved(o) +
			" nines with 95 % confidence" +
			prefixIfAny("; ", o.Words)
	}
	// A fraction of a record would only confuse.
	isRareLoss := o.Unit == "records" && o.Observed < 1 && o.Basis == result.ByExceedingRuns
	if isRareLoss {
		return o.Words
	}
	if text := formatObserved(o); text != format.Missing {
		if o.Unit == "records" && o.Observed != math.Round(o.Observed) && !strings.Contains(o.Expression, "(") {
			text += " on average"
		}
		if o.Basis == result.ByOpenEnd {
			text += " so far"
		}
		if !math.IsNaN(o.Limit) { // P() observes a share of the runs.
			text += unreadSuffix(o.Metric)
		}
		parts = append(parts, "observed "+text)
	}
	// Omit the interval if a proof or the single runs decide the objective.
	if text := formatEvidenceInterval(o); text != "" && o.Basis == result.ByEstimate {
		parts = append(parts, "95 % interval "+text)
	}
	if o.Words != "" {
		parts = append(parts, o.Words)
	}
	return strings.Join(parts, "; ")
}

// formatEvidenceInterval formats an objective's confidence interval. It keeps more digits if rounding
// would make an end look equal to the limit.
func formatEvidenceInterval(o *result.ObjectiveResult) string {
	if hasCappedNines(o) && (o.CI95.Low > result.MaxMeaningfulNines || o.CI95.High > result.MaxMeaningfulNines) {
		return objectives.FormatNinesInterval(o.CI95)
	}
	limit := format.RoundedQuantity(o.Limit, o.Unit)
	if format.RoundedQuantity(o.CI95.Low, o.Unit) == limit || format.RoundedQuantity(o.CI95.High, o.Unit) == limit {
		return format.Interval(o.CI95.Low, o.CI95.High, o.Unit)
	}
	return format.RoundedInterval(o.CI95.Low, o.CI95.High, o.Unit)
}

// timeChartSections returns a section with the time charts that show a problem, and a collapsed
// section with the others.
func timeChartSections(set *result.Set) []section {
	grid := func(showsProblem bool) chartGrid {
		return chartGrid{build: func() []*plot.Figure {
			return slices.DeleteFunc(plot.ResultTimeCharts(set), func(f *plot.Figure) bool {
				return isProblemChart(set, f.Name) != showsProblem
			})
		}}
	}
	return []section{
		{id: "time", title: "Over time", isCollapsed: isDay(set), blocks: []block{grid(true)}},
		{id: "more-time", title: "More charts over time", isCollapsed: true, blocks: []block{grid(false)}},
	}
}

// isProblemChart reports whether the time chart with the given name shows something that went wrong
// or changed in a result.
func isProblemChart(set *result.Set, name string) bool {
	isLagging := set.MaxOrZero(metricname.LagTime) >= minNoticeableSeconds
	switch name {
	case "time-records":
		return isLagging || set.MaxOrZero(metricname.ProduceStall) >= minNoticeableSeconds || hasLostRecords(set)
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

func distributionSection(set *result.Set) section {
	return section{id: "distributions", title: "Distributions", isCollapsed: true, blocks: []block{
		chartGrid{build: func() []*plot.Figure { return plot.ResultDistributions(set) }},
	}}
}

// assumptionBlocks returns the footnotes on a result's margins, evidence, compression and settings.
func assumptionBlocks(set *result.Set) []block {
	limits := []block{faintParagraph(describeApproximations(set)), missingEvidenceFootnote(result.ListUnmeasured(set))}
	return append(limits, settingsFootnotes(set)...)
}

func settingsFootnotes(set *result.Set) []block {
	blocks := []block{faintParagraph(set.About.Compression)}
	if set.About.Settings != "" {
		blocks = append(blocks, faintParagraph("Settings: "+set.About.Settings+"."))
	}
	return blocks
}

// scenarioBlocks returns the overrides, hash and text of a scenario, so that the run can be
// reproduced.
func scenarioBlocks(about *result.About, hash string) []block {
	return []block{
		paragraph{"Overrides: ", styleNormal, describeOverrides(about.Overrides)},
		paragraph{"SHA-256: ", styleFaint, hash},
		sourceText(about.Text),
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
