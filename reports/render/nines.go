package render

import (
	"slices"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios/diag"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/format"
)

// yearSection returns the tables of a yearly result, or of the year beside a result.
func yearSection(set *result.Set) Section {
	s := foldedSection("nines", "Durability over a year")
	year := yearOf(set)
	if year == nil {
		return s
	}

	if hasAckedProducers, hasAcksZeroProducers := year.ProducerAckModes(); hasAckedProducers || !hasAcksZeroProducers {
		s.Blocks = []Block{
			lossByCauseTable("removed from the log", year.Years.Truncations),
			lossByCauseTable("losses and failed sends", year.Years.Parts),
			sensitivityTable(year.Years, judgedDurability(set)),
		}
	}
	if year == set { // Its metrics and its root cause have their own sections.
		return s
	}

	notes := []string{format.Sentence(describeYearlyDowntime(year)), year.Years.DescribeCoverage()}
	if hasGroupFailover(set) {
		notes = append(notes, "Groups do not fail over in the yearly estimate, but wait for their own cluster.")
	}
	counts, _ := recordCountsTable(year)
	counts.Title += " " + year.Years.DescribePeriod()
	s.Blocks = append(s.Blocks, counts, durabilityTable(year),
		NewSection("", FaintParagraph(JoinNonEmpty(notes, " "))),
		rootCauseSection("", year))
	return s
}

// yearlyWarnings returns the warnings of the year beside a result, except those that are about that result.
func yearlyWarnings(set *result.Set) []string {
	if set.Yearly == nil {
		return nil
	}
	warnings := slices.DeleteFunc(slices.Clone(set.Yearly.Warnings), func(w diag.Warning) bool {
		isAboutMainResult := w.Kind == diag.ScheduledFaultsIgnored || w.Kind == diag.RecoveryNotReported ||
			w.Kind == diag.WindowsNotReported
		return isAboutMainResult || slices.Contains(diag.Texts(set.Warnings), w.Text)
	})
	return diag.Texts(warnings)
}

// failedYearlyFindings returns the findings of the year beside a result that explain a failed objective.
func failedYearlyFindings(set *result.Set) (all []finding) {
	if set.Yearly == nil || set.Yearly.Years == nil {
		return nil
	}
	for _, f := range yearlyFindings(set.Yearly, judgedDurability(set)) {
		for _, o := range objectivesWithVerdict(set, result.Fail) {
			if source, name := set.Source(o.Metric); source != set.Yearly || !f.isAbout(name) {
				continue
			}
			_, f.labels = result.SplitMetricName(o.Metric)
			f.isOfFurtherAnalysis = true
			if d := result.DurabilityOf(o.Metric); d != nil {
				f.records = set.Yearly.MeanOrZero(d.Losses[0])
			}
			f.chart = nil // It would be built from the wrong result.
			all = append(all, f)
			break
		}
	}
	return all
}

// summarizeMissingNines returns a line if a result without a year could have one, and is long enough for readers to
// expect it.
func summarizeMissingNines(set *result.Set) []SummaryLine {
	hasObjective := slices.ContainsFunc(set.Objectives, func(o result.ObjectiveResult) bool {
		analysis, _ := scenario.AnalysisOf(o.Metric)
		return analysis == scenario.OneYear
	})
	if set.Yearly != nil || hasObjective || !isDay(set) || set.Origin != result.Simulated || set.HardwareGuess != nil {
		return nil
	}
	return lineIfAny("Nines", "not estimated; add an objective on nines with {period=year}")
}
