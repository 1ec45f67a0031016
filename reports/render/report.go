package render

import (
	"fmt"
	"slices"
	"strings"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/reports/plot"
)

// sectionBuilders returns the functions that build the sections of a result's report, in order:
// summary, verdicts, root cause, losses, time series, distributions, metric tables and the
// scenario. A section without content is omitted.
func sectionBuilders() []func(*printer) section {
	return []func(*printer) section{
		func(p *printer) section {
			return section{"words", "What happened", []contentBlock{{summaryLines: buildSummary(p.results)}}}
		},
		func(p *printer) section {
			return section{"verdicts", "Verdicts", append(p.verdictBlocks(), p.warningBlocks()...)}
		},
		yearlyModelSection,
		alertSection,
		rootCauseSection,
		func(p *printer) section {
			losses := p.recordLossEntries()
			return section{"losses", "What was lost, and why", append(p.lossSummaryBlocks(losses), contentBlock{recordLosses: losses})}
		},
		func(p *printer) section { return section{"time", "Over time", p.timeSeriesBlocks()} },
		func(p *printer) section { return autoscalerSection(p.results) },
		func(p *printer) section { return operatorLogSection(p.results) },
		func(p *printer) section { return section{"distributions", "Distributions", p.distributionBlocks()} },
		func(p *printer) section {
			return section{"guarantees", "What the settings guarantee", p.guaranteeBlocks()}
		},
		func(p *printer) section { return section{"numbers", "In numbers", p.metricTableBlocks()} },
		func(p *printer) section {
			return section{"scenario", "The scenario", scenarioBlocks(&p.results.About, p.results.SpecSHA256)}
		},
	}
}

// resultReport builds the report document for a result.
func resultReport(set *result.Set) *document {
	p := printer{results: set}
	d := &document{title: set.Scenario, subtitleItems: runMetadata(set), description: set.About.Description}
	for _, build := range sectionBuilders() {
		d.addSection(build(&p))
	}
	return d
}

// verdictBlocks returns a count of the objectives by verdict, followed by each verdict.
func (p *printer) verdictBlocks() []contentBlock {
	objectives := p.results.Objectives
	if len(objectives) == 0 {
		return []contentBlock{paragraphBlock("The scenario has no objectives, so there is nothing to judge.")}
	}
	counts := map[result.Verdict]int{}
	var all []verdictEntry
	// Objectives that did not pass are listed first.
	for _, v := range []result.Verdict{result.Fail, result.Inconclusive, result.NoData, result.Pass} {
		for i := range objectives {
			o := &objectives[i]
			if o.Verdict != v {
				continue
			}
			counts[v]++
			all = append(all, verdictEntry{verdictLabel: v.String(), style: verdictStyle(v), objectiveOrScenarioName: o.Expression, evidenceText: describeEvidence(o)})
		}
	}
	var parts []string
	for _, v := range []result.Verdict{result.Fail, result.Inconclusive, result.NoData, result.Pass} {
		if n := counts[v]; n > 0 {
			parts = append(parts, fmt.Sprintf("%d %s", n, v))
		}
	}
	text := fmt.Sprintf("Of %s: %s.", result.FormatCount(len(objectives), "objective"), strings.Join(parts, ", "))
	switch n := len(p.warningBlocks()); {
	case n == 1:
		text += " Read the warning below."
	case n > 1:
		text += " Read the " + result.FormatCount(n, "warning") + " below."
	}
	return []contentBlock{paragraphBlock(text), {verdicts: all}}
}

// warningBlocks returns the result's warnings as paragraphs, starting with a note if the result is
// partial.
func (p *printer) warningBlocks() []contentBlock {
	var out []contentBlock
	if p.results.Partial {
		out = append(out, labelledBlock("Partial: ", styleWarning, describePartialResult(p.results)))
	}
	for _, w := range p.results.WarningsWithoutCaveats() {
		out = append(out, labelledBlock("Warning: ", styleWarning, w))
	}
	return out
}

func (p *printer) timeSeriesBlocks() []contentBlock {
	figures := plot.ResultTimeCharts(p.results)
	if len(figures) == 0 {
		return nil
	}
	text := "Means over " + result.FormatCount(p.results.Replications, "run") + "."
	if p.results.Replications == 1 {
		text = "One run."
	}
	return []contentBlock{paragraphBlock(text + " Point at a figure to read its values; a dashed line is a fault, tinted while it lasts."), {figures: figures}}
}

func (p *printer) distributionBlocks() []contentBlock {
	figures := plot.ResultDistributions(p.results)
	if len(figures) == 0 {
		return nil
	}
	return []contentBlock{
		paragraphBlock("Above, the share of what was observed; below, the share that is at most as much. The lines are percentiles, what the objectives allow, and the proven bound."),
		{figures: figures},
	}
}

func (p *printer) metricTableBlocks() []contentBlock {
	ledger, ledgerZeros := p.recordCountsTable()
	values, valueZeros := p.otherMetricsTable()
	blocks := []contentBlock{{table: ledger}, zeroMetricsBlock(ledgerZeros)}
	for _, t := range p.percentileTables() {
		blocks = append(blocks, contentBlock{table: t})
	}
	blocks = append(blocks, contentBlock{table: p.durabilityTable()}, contentBlock{table: values}, zeroMetricsBlock(valueZeros))
	for _, text := range p.results.Incidents {
		blocks = append(blocks, labelledBlock("Simulated for this day: ", styleFaint, text))
	}
	for i := range p.results.Approximations {
		blocks = append(blocks, labelledBlock("Approximation: ", styleFaint, p.results.Approximations[i].String()))
	}
	return blocks
}

// scenarioBlocks returns the overrides, hash and text of a scenario, so that the run can be
// reproduced.
func scenarioBlocks(about *result.About, hash string) []contentBlock {
	var blocks []contentBlock
	if len(about.Overrides) > 0 {
		list := slices.Clone(about.Overrides)
		blocks = append(blocks, labelledBlock("With other values: ", styleWarning, strings.Join(list, ", ")))
	}
	if about.Compression != "" {
		blocks = append(blocks, labelledBlock("", styleFaint, about.Compression))
	}
	if hash != "" {
		blocks = append(blocks, labelledBlock("Spec: ", styleFaint, "SHA-256 "+hash))
	}
	return append(blocks, contentBlock{preformattedText: about.Text})
}

// ReportFigures returns the charts in a result's report.
func ReportFigures(set *result.Set) []*plot.Figure {
	return append(plot.ResultTimeCharts(set), plot.ResultDistributions(set)...)
}
