package render

import (
	"fmt"
	"strings"

	"github.com/kafkasim/kafkasim/reports/plot"
	"github.com/kafkasim/kafkasim/reports/verify"
)

// verificationReport builds the report that compares simulated predictions with measurements of
// real Kafka. The verdicts come first, followed by each scenario with its predicted and measured
// values overlaid.
func verificationReport(v *verify.Verification) *document {
	title := "Verification"
	if len(v.Scenarios) == 1 {
		title += " of " + v.Scenarios[0].Name
	}
	d := &document{title: title, subtitleItems: verificationMetadata(v), description: "What was predicted, and what real Kafka did."}
	d.addSection(section{"verdicts", "Verdicts", verificationVerdictBlocks(v)})
	if len(v.Scenarios) > 1 {
		d.addSection(section{"metrics", "By metric, over all scenarios", []contentBlock{
			{table: accuracyByMetricTable(v)}, labelledBlock("Together: ", styleBold, describeAccuracy(&v.OverallSummary)),
		}})
	}
	for i := range v.Scenarios {
		s := &v.Scenarios[i]
		d.addSection(section{scenarioSectionID(i), s.Name, verifiedScenarioBlocks(s)})
	}
	if c := v.Calibration; c != nil && len(c.Provenance) > 0 {
		d.addSection(section{"calibration", "The calibration", []contentBlock{
			paragraphBlock("Where the profile of the machine comes from, that the prediction was made with:"),
			{preformattedText: strings.Join(c.Provenance, "\n")},
		}})
	}
	return d
}

func scenarioSectionID(i int) string { return fmt.Sprintf("scenario-%d", i+1) }

func verificationVerdictBlocks(v *verify.Verification) []contentBlock {
	all := []verdictEntry{{verdictLabel: string(v.Verdict), style: verificationVerdictStyle(v.Verdict), objectiveOrScenarioName: "all scenarios together", evidenceText: strings.Join(v.Explanation, " ")}}
	for i := range v.Scenarios {
		s := &v.Scenarios[i]
		all = append(all, verdictEntry{
			verdictLabel: string(s.Verdict), style: verificationVerdictStyle(s.Verdict), objectiveOrScenarioName: s.Name, evidenceText: describeAccuracy(&s.Summary), detailsSectionID: scenarioSectionID(i),
		})
	}
	blocks := []contentBlock{{verdicts: all}}
	if v.Partial {
		blocks = append(blocks, labelledBlock("Partial: ", styleWarning, "it was cut; the verdict is of what was done"))
	}
	for _, w := range v.Warnings {
		blocks = append(blocks, labelledBlock("Warning: ", styleWarning, w))
	}
	if v.OverallSummary.MeasuredValueCount > 0 {
		var goals []verdictEntry
		for i := range v.AccuracyGoals {
			g := &v.AccuracyGoals[i]
			out := verdictEntry{verdictLabel: "missed", style: styleWarning, objectiveOrScenarioName: formatAccuracyGoalLimit(g), evidenceText: "here " + formatAccuracyGoalObservedValue(g)}
			if g.Met {
				out.verdictLabel, out.style = "met", styleSuccess
			}
			goals = append(goals, out)
		}
		blocks = append(blocks, paragraphBlock("Accuracy goals:"), contentBlock{verdicts: goals})
	}
	return blocks
}

// verifiedScenarioBlocks returns the content of one scenario's section in a verification report.
func verifiedScenarioBlocks(s *verify.ScenarioResult) []contentBlock {
	blocks := []contentBlock{labelledBlock(string(s.Verdict)+": ", verificationVerdictStyle(s.Verdict), strings.Join(verifiedScenarioMetadata(s), " · "))}
	for _, warning := range s.InputAmbiguities {
		blocks = append(blocks, labelledBlock("Warning: ", styleWarning, warning))
	}
	if s.Partial {
		blocks = append(blocks, labelledBlock("Partial: ", styleWarning, "it was cut; this is what was done"))
	}
	for _, text := range s.Explanation {
		blocks = append(blocks, labelledBlock("", verificationFindingStyle(text), text))
	}
	for _, text := range s.Notes {
		blocks = append(blocks, labelledBlock("", styleWarning, text))
	}
	for _, d := range s.DisturbedRepetitions {
		blocks = append(blocks, labelledBlock("Warning: ", styleWarning, describeDisturbedMeasurement(d)))
	}
	for _, w := range s.Warnings {
		if !strings.Contains(w, " was disturbed: ") {
			blocks = append(blocks, labelledBlock("Warning: ", styleWarning, w))
		}
	}
	figures := plot.VerificationFigures(s)
	primary, secondary := splitPrimaryFigures(figures)
	blocks = append(blocks, contentBlock{figures: primary, hasUnevenFigureHeights: true})
	if t := predictedVsMeasuredTable(s); len(t.rows) > 0 {
		blocks = append(blocks, contentBlock{table: t}, labelledBlock("Together: ", styleBold, describeAccuracy(&s.Summary)))
	}
	for _, line := range describeUnscoredMetrics(s) {
		blocks = append(blocks, labelledBlock("", styleFaint, line))
	}
	var collapsed []section
	if len(secondary) > 0 {
		collapsed = append(collapsed, section{title: fmt.Sprintf("%d more figures", len(secondary)), blocks: []contentBlock{{figures: secondary, hasUnevenFigureHeights: true}}})
	}
	if s.PlotData != nil && s.PlotData.ScenarioText != "" {
		about := s.PlotData.About()
		collapsed = append(collapsed, section{title: "The scenario", blocks: scenarioBlocks(&about, s.SpecSHA256)})
	}
	return append(blocks, contentBlock{collapsedSections: collapsed})
}

// splitPrimaryFigures separates the figures that are visible by default from those in a collapsed
// section.
func splitPrimaryFigures(figures []*plot.Figure) (primary, secondary []*plot.Figure) {
	for _, f := range figures {
		isPrimary := f.Name == "overview" || f.Name == "time-records.acked" || f.Name == "time-leaderless" ||
			strings.HasPrefix(f.Name, "time-lag.records") || f.Name == "produce.latency" || f.Name == "leader.failover"
		if isPrimary {
			primary = append(primary, f)
		} else {
			secondary = append(secondary, f)
		}
	}
	return primary, secondary
}
