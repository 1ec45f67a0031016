package render

import (
	"fmt"
	"io"
	"strings"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/reports/compare/gate"
)

// maxJobSummaryBytes limits the size of a CI job summary. GitHub Actions accepts 1 MiB per workflow
// step.
const maxJobSummaryBytes = 1<<20 - 4096

// WriteCheckMarkdown writes the result of `kafkasim check` as a CI job summary, with the worst
// scenarios first and details collapsed. Scenarios that do not fit in maxJobSummaryBytes are
// omitted, and only their number is shown. It fails only if writing to w fails.
func WriteCheckMarkdown(w io.Writer, r *gate.Report) error {
	var b strings.Builder
	b.WriteString("## kafkasim check: " + escapeMarkdown(formatScenarioCountsByState(r)) + "\n\n")
	if r.BaselinePath != "" {
		b.WriteString("Compared with " + markdownCodeSpan(r.BaselinePath) + ".\n\n")
	}
	scenarioReports := r.ScenariosWorstFirst()
	for i := range scenarioReports {
		var entry strings.Builder
		writeCheckedScenarioMarkdown(&entry, &scenarioReports[i])
		if b.Len()+entry.Len() > maxJobSummaryBytes {
			fmt.Fprintf(&b, "\n%s left out: the summary would be too long.\n", result.FormatCount(len(scenarioReports)-i, "scenario"))
			break
		}
		b.WriteString(entry.String())
	}
	for _, note := range r.Notes {
		if b.Len()+len(note) < maxJobSummaryBytes+2048 {
			b.WriteString("\n" + escapeMarkdown(note) + "\n")
		}
	}
	if _, err := io.WriteString(w, b.String()); err != nil {
		return fmt.Errorf("writing the summary: %w", err)
	}
	return nil
}

func writeCheckedScenarioMarkdown(b *strings.Builder, c *gate.ScenarioReport) {
	state := c.State()
	icon := map[gate.CheckState]string{gate.StateOK: "✅", gate.StateNew: "🆕", gate.StateInconclusive: "❔", gate.StateRegressed: "❌", gate.StateInvalid: "⛔"}[state]
	title := icon + " **" + escapeMarkdown(c.Name) + "** " + state.String()
	if details := describeCheckedScenario(c); details != "" {
		title += " (" + details + ")"
	}
	if len(c.Findings) == 0 {
		b.WriteString("- " + title + "\n")
		return
	}
	b.WriteString("- " + title + "\n")
	var collapsed []gate.Finding
	for _, f := range c.Findings {
		if f.Severity < gate.SeverityInconclusive && f.Severity != gate.SeverityWarning {
			collapsed = append(collapsed, f)
			continue
		}
		b.WriteString("  - " + escapeMarkdown(f.Message) + "\n")
		if f.Detail != "" {
			b.WriteString("    <details><summary>why</summary>" + escapeMarkdown(f.Detail) + "</details>\n")
		}
	}
	if len(collapsed) == 0 {
		return
	}
	fmt.Fprintf(b, "  - <details><summary>%s more</summary>\n\n", result.FormatCount(len(collapsed), "note"))
	for _, f := range collapsed {
		text := escapeMarkdown(f.Message)
		if f.Severity == gate.SeverityPreexisting {
			text = "known: " + text
		}
		if f.Detail != "" {
			text += " (" + escapeMarkdown(f.Detail) + ")"
		}
		b.WriteString("    - " + text + "\n")
	}
	b.WriteString("    </details>\n")
}
