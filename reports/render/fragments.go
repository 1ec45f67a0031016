package render

import (
	"slices"
	"strings"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/reports/compare"
	"github.com/kafkasim/kafkasim/reports/objectives"
	"github.com/kafkasim/kafkasim/scenarios/scenario/metricname"
	"github.com/kafkasim/kafkasim/sim/format"
)

// SummaryHTML returns the verdict, waits and key figures of a result, for a page that uses Stylesheet.
// If previous is not nil, each figure that has changed also shows its previous value.
func SummaryHTML(set, previous *result.Set) string {
	d := resultReport(set)
	d.chart = nil
	d.leadCharts = nil
	d.lead = nil
	set = objectives.WithDecidingFigures(set)
	d.keyFigures = resultKeyFigures(set, collectFindings(set)) // Unlike the tables, they can show a change.
	if previous != nil {
		d.keyFigures = addPreviousValues(d.keyFigures, set, objectives.WithDecidingFigures(previous))
		d.verdict = leadWithOutcome(d.verdict, set, previous)
	}
	h := &htmlWriter{headingLevel: 1}
	d.writeFirstScreen(h)
	return h.String()
}

// leadWithOutcome returns the verdict after a change that makes a scenario meet its objectives. The headline
// states what happens now, and the objectives come last. It returns any other verdict unchanged.
func leadWithOutcome(v verdict, set, previous *result.Set) verdict {
	findings := collectFindings(set)
	isMet := v.style == styleSuccess && len(set.Objectives) > 0 && set.HardwareGuess == nil
	hasOwnHeadline := set.Years != nil || set.SurvivedFault() != "" || (len(findings) > 0 && findings[0].isAboutWindows)
	if !isMet || hasOwnHeadline || len(objectivesWithVerdict(previous, result.Fail)) == 0 {
		return v
	}
	sentences, _ := describeFindings(set, findings)
	isLossless := set.MeanOrZero(metricname.RecordsGenerated) > 0 && lostFraction(set) == 0 &&
		set.FindOmission(result.LostRecordMetricNames...) == nil
	if isLossless && lostFraction(previous) > 0 {
		headline := "No records are lost."
		if slices.ContainsFunc(findings, func(f finding) bool { return f.isAboutLoss }) { // A loss is still possible.
			headline = "No records are lost in " + format.Count(set.Replications, "run") + "."
		} else if losesRecordsInFurtherAnalysis(set) {
			headline = losslessRunsSentence
		}
		sentences = append([]string{headline}, findingSentences(findings)...)
	}
	objectives, _ := describeUnfailedObjectives(set)
	v.headline = sentences[0]
	v.details = strings.Join(append(sentences[1:], objectives), " ")
	return v
}

// addPreviousValues returns the key figures of set as changes from previous. A kind of loss that no
// longer occurs follows the first figure.
func addPreviousValues(figures []keyFigure, set, previous *result.Set) []keyFigure {
	for _, kind := range recordLossKinds {
		isShown := slices.ContainsFunc(figures, func(f keyFigure) bool { return f.label == kind.title })
		if !isShown && previous.MeanOrZero(kind.metricName) > 0 && set.MeanOrZero(kind.metricName) == 0 {
			figures = slices.DeleteFunc(figures, func(f keyFigure) bool { return f.label == noLossLabel })
			figures = slices.Insert(figures, min(1, len(figures)), keyFigure{label: kind.title, value: "0"})
		}
	}
	before := keyFigureValues(previous)
	for i, f := range figures {
		if value := before[f.label]; value != "" && value != f.value {
			figures[i].value = value + " → " + f.value
		}
	}
	return figures[:min(len(figures), maxKeyFigures)]
}

// keyFigureValues returns a result's figures by label, including those that its report omits.
func keyFigureValues(set *result.Set) map[string]string {
	values := map[string]string{}
	for _, kind := range recordLossKinds {
		if set.MeanOrZero(kind.metricName) == 0 {
			values[kind.title] = "0"
		}
	}
	figures := generalKeyFigures(set, nil)
	for _, f := range collectFindings(set) {
		figures = append(figures, f.figures...)
	}
	for _, f := range figures {
		values[f.label] = f.value
	}
	return values
}

// DetailsHTML returns the parts of the report that SummaryHTML omits, except for the replay and the
// text of the scenario.
func DetailsHTML(set *result.Set, c *compare.Comparison) string {
	d := resultReport(set)
	sections := []section{d.caveatSection(), {id: "explanation", title: "What happened", blocks: d.lead}}
	if c != nil {
		v := comparisonVerdict(c)
		sections = append(sections, section{
			id: "comparison", title: "Previous run (A) and this run (B)", blocks: []block{
				plainParagraph(v.headline + " " + v.details),
				slices.Concat(summarizeChangedSettings(c), summarizeComparedObjectives(c)),
				differencesTable(shownDifferences(c)),
			},
		})
	}
	h := &htmlWriter{headingLevel: 1}
	for _, s := range append(sections, d.sections...) {
		if s.id != "replay" && s.id != "worst-replay" && s.id != "scenario" {
			s.writeHTML(h)
		}
	}
	h.writeElement("footer", "faint", joinNonEmpty(d.metadata, " · "))
	return h.String()
}

// SuggestedFix returns the steps of the first fix in a result's report that overrides can apply, or nil
// if there is none. The overrides of the last step include those of the others.
func SuggestedFix(set *result.Set) []result.Fix {
	if set.Cause == nil {
		return nil
	}
	fixes := reportableFixes(set, set.Cause)
	first := slices.IndexFunc(fixes, func(f result.Fix) bool { return len(f.Overrides) > 0 })
	if first < 0 {
		return nil
	}
	return fixes[first : lastStepIndex(fixes, first)+1]
}
