package render

import (
	"slices"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/reports/objectives"
	"github.com/kafkasim/kafkasim/scenarios/diag"
	"github.com/kafkasim/kafkasim/scenarios/scenario/metricname"
)

// shortReport builds the document that the terminal shows without --full: the verdict, a line for each outcome, the
// objectives, and the cause with its best fix. It has every kind of loss and every warning of resultReport.
func shortReport(set *result.Set) *document {
	set = objectives.WithDecidingFigures(set)
	findings := collectFindings(set)
	d := &document{
		title:    set.Scenario,
		metadata: runMetadata(set),
		verdict:  resultVerdict(set, withoutListedOutcomes(findings)),
		lead:     []block{buildSummary(set, outcomeLineBuilders(set, findings))},
	}
	d.qualifyVerdict(set)
	d.sections = []section{
		{title: "Objectives", blocks: []block{shortObjectiveOutcomes(set)}},
		{blocks: []block{buildSummary(set, shortCauseLineBuilders)}},
		assumedELRSection(set),
		exactSection(set),
		worstPathSection(set),
		warningSection(slices.Concat(diag.Texts(set.WarningsWithoutCaveats()), yearlyWarnings(set)), nil),
		{blocks: shortFootnotes(set)},
		{visibility: inFullOutputAndPages}, // Stands for the rest of resultReport, to which the footer refers.
	}
	return d
}

// withoutListedOutcomes returns findings for a verdict that does not repeat the lines of outcomeLineBuilders.
func withoutListedOutcomes(findings []finding) []finding {
	findings = slices.Clone(findings)
	for i := range findings {
		f := &findings[i]
		f.isOnlyForHeadline = f.hasOutcomeLine
		if slices.Contains(f.metrics, metricname.LossBoundAcked) { // The line on losses has the bound.
			f.nextSentence = f.remedy
		}
	}
	return findings
}

// shortObjectiveOutcomes lists the objectives, without the confidence interval of those that have an explanation.
func shortObjectiveOutcomes(set *result.Set) outcomeList {
	short := slices.Clone(set.Objectives)
	for i := range short {
		// Only the interval shows whether nines are a lower bound.
		if short[i].Words != "" && short[i].Unit != "nines" {
			short[i].CI95 = result.UnknownInterval()
		}
	}
	return objectiveOutcomes(short)
}

// shortFootnotes returns the limits of a result.
func shortFootnotes(set *result.Set) []block {
	limits := []string{
		describeBatchCheck(set),
		describeMissingEvidence(result.ListUnmeasured(set)),
		describeApproximations(set),
	}
	return append([]block{
		faintParagraph(yearlyFootnote(set)),
		faintParagraph(joinNonEmpty(limits, " ")),
	}, settingsFootnotes(set)...)
}
