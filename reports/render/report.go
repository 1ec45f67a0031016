package render

import (
	"fmt"
	"slices"
	"strings"

	"github.com/kafkasim/kafkasim/reports/plot"
	"github.com/kafkasim/kafkasim/models/result"
)

// sections make what a report of a result has below its title, in their order: what happened and the
// verdicts first, then how it came about, what was lost, everything over time, how it is spread,
// in numbers, and what was run. One without blocks is left out.
func sections() []func(*page) section {
	return []func(*page) section{
		func(p *page) section {
			return section{"words", "What happened", []block{{statements: happened(p.set)}}}
		},
		func(p *page) section {
			return section{"verdicts", "Verdicts", append(p.verdictBlocks(), p.warningBlocks()...)}
		},
		yearSection,
		alertSection,
		causeSection,
		func(p *page) section {
			losses := p.losses()
			return section{"losses", "What was lost, and why", append(p.lossSummary(losses), block{losses: losses})}
		},
		func(p *page) section { return section{"time", "Over time", p.timeBlocks()} },
		func(p *page) section { return decisionSection(p.set) },
		func(p *page) section { return operatorSection(p.set) },
		func(p *page) section { return section{"distributions", "Distributions", p.distributionBlocks()} },
		func(p *page) section {
			return section{"guarantees", "What the settings guarantee", p.guaranteeBlocks()}
		},
		func(p *page) section { return section{"numbers", "In numbers", p.numberBlocks()} },
		func(p *page) section {
			return section{"scenario", "The scenario", scenarioBlocks(&p.set.About, p.set.SpecSHA256)}
		},
	}
}

// report makes the document of a result.
func report(set *result.Set) *document {
	p := page{set: set}
	d := &document{title: set.Scenario, parts: whatWasRun(set), lead: set.About.Description}
	for _, section := range sections() {
		d.add(section(&p))
	}
	return d
}

// verdictBlocks are how the objectives stand.
func (p *page) verdictBlocks() []block {
	objectives := p.set.Objectives
	if len(objectives) == 0 {
		return []block{paragraph("The scenario has no objectives, so there is nothing to judge.")}
	}
	counts := map[result.Verdict]int{}
	var all []verdict
	// What has not passed stands first.
	for _, v := range []result.Verdict{result.Fail, result.Inconclusive, result.NoData, result.Pass} {
		for i := range objectives {
			o := &objectives[i]
			if o.Verdict != v {
				continue
			}
			counts[v]++
			all = append(all, verdict{word: v.String(), style: verdictStyle(v), subject: o.Expression, evidence: evidence(o)})
		}
	}
	var parts []string
	for _, v := range []result.Verdict{result.Fail, result.Inconclusive, result.NoData, result.Pass} {
		if n := counts[v]; n > 0 {
			parts = append(parts, fmt.Sprintf("%d %s", n, v))
		}
	}
	words := fmt.Sprintf("Of %s: %s.", result.Counted(len(objectives), "objective"), strings.Join(parts, ", "))
	switch n := len(p.warningBlocks()); {
	case n == 1:
		words += " Read the warning below."
	case n > 1:
		words += " Read the " + result.Counted(n, "warning") + " below."
	}
	return []block{paragraph(words), {verdicts: all}}
}

// warningBlocks are what a reader must know before he trusts a number.
func (p *page) warningBlocks() []block {
	var out []block
	if p.set.Partial {
		out = append(out, marked("Partial: ", unsure, cutShort(p.set)))
	}
	for _, w := range p.set.FurtherWarnings() {
		out = append(out, marked("Warning: ", unsure, w))
	}
	return out
}

func (p *page) timeBlocks() []block {
	figures := plot.ResultTimes(p.set)
	if len(figures) == 0 {
		return nil
	}
	words := "Means over " + result.Counted(p.set.Replications, "run") + "."
	if p.set.Replications == 1 {
		words = "One run."
	}
	return []block{paragraph(words + " Point at a figure to read its values; a dashed line is a fault, tinted while it lasts."), {figures: figures}}
}

func (p *page) distributionBlocks() []block {
	figures := plot.ResultDistributions(p.set)
	if len(figures) == 0 {
		return nil
	}
	return []block{
		paragraph("Above, the share of what was observed; below, the share that is at most as much. The lines are percentiles, what the objectives allow, and the proven bound."),
		{figures: figures},
	}
}

func (p *page) numberBlocks() []block {
	ledger, ledgerZeros := p.ledgerTable()
	values, valueZeros := p.valuesTable()
	blocks := []block{{table: ledger}, zerosBlock(ledgerZeros)}
	for _, t := range p.distributionTables() {
		blocks = append(blocks, block{table: t})
	}
	blocks = append(blocks, block{table: p.durabilityTable()}, block{table: values}, zerosBlock(valueZeros))
	for _, words := range p.set.Incidents {
		blocks = append(blocks, marked("Simulated for this day: ", faint, words))
	}
	for i := range p.set.Approximations {
		blocks = append(blocks, marked("Approximation: ", faint, p.set.Approximations[i].String()))
	}
	return blocks
}

// scenarioBlocks are what was run, so that it can be run again.
func scenarioBlocks(about *result.About, hash string) []block {
	var blocks []block
	if len(about.Overrides) > 0 {
		list := slices.Clone(about.Overrides)
		blocks = append(blocks, marked("With other values: ", unsure, strings.Join(list, ", ")))
	}
	if about.Compression != "" {
		blocks = append(blocks, marked("", faint, about.Compression))
	}
	if hash != "" {
		blocks = append(blocks, marked("Spec: ", faint, "SHA-256 "+hash))
	}
	return append(blocks, block{source: about.Text})
}

// ReportFigures are the pictures of a result's report.
func ReportFigures(set *result.Set) []*plot.Figure {
	return append(plot.ResultTimes(set), plot.ResultDistributions(set)...)
}
