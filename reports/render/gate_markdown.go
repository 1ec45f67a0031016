package render

import (
	"fmt"
	"io"
	"strings"

	"github.com/kafkasim/kafkasim/reports/compare/gate"
	"github.com/kafkasim/kafkasim/models/result"
)

// mostSummary is how long a summary may be, in bytes: GitHub takes 1 MiB a step.
const mostSummary = 1<<20 - 4096

// GateMarkdown writes what came of a check for the summary of a CI job: the worst first, details
// folded. What does not fit is counted. The only errors are w's.
func GateMarkdown(w io.Writer, r *gate.Report) error {
	var b strings.Builder
	b.WriteString("## kafkasim check: " + plain(gateSummary(r)) + "\n\n")
	if r.Baseline != "" {
		b.WriteString("Compared with " + code(r.Baseline) + ".\n\n")
	}
	cases := r.WorstFirst()
	for i := range cases {
		var one strings.Builder
		gateCaseMarkdown(&one, &cases[i])
		if b.Len()+one.Len() > mostSummary {
			fmt.Fprintf(&b, "\n%s left out: the summary would be too long.\n", result.Counted(len(cases)-i, "scenario"))
			break
		}
		b.WriteString(one.String())
	}
	for _, note := range r.Notes {
		if b.Len()+len(note) < mostSummary+2048 {
			b.WriteString("\n" + plain(note) + "\n")
		}
	}
	if _, err := io.WriteString(w, b.String()); err != nil {
		return fmt.Errorf("writing the summary: %w", err)
	}
	return nil
}

func gateCaseMarkdown(b *strings.Builder, c *gate.Case) {
	state := c.State()
	mark := map[gate.State]string{gate.Holds: "✅", gate.New: "🆕", gate.Unsettled: "❔", gate.Worse: "❌", gate.Broken: "⛔"}[state]
	title := mark + " **" + plain(c.Name) + "** " + state.String()
	if about := gateAbout(c); about != "" {
		title += " (" + about + ")"
	}
	if len(c.Findings) == 0 {
		b.WriteString("- " + title + "\n")
		return
	}
	b.WriteString("- " + title + "\n")
	var folded []gate.Finding
	for _, f := range c.Findings {
		if f.Weight < gate.Unclear && f.Weight != gate.Doubtful {
			folded = append(folded, f)
			continue
		}
		b.WriteString("  - " + plain(f.Words) + "\n")
		if f.Detail != "" {
			b.WriteString("    <details><summary>why</summary>" + plain(f.Detail) + "</details>\n")
		}
	}
	if len(folded) == 0 {
		return
	}
	fmt.Fprintf(b, "  - <details><summary>%s more</summary>\n\n", result.Counted(len(folded), "note"))
	for _, f := range folded {
		words := plain(f.Words)
		if f.Weight == gate.Known {
			words = "known: " + words
		}
		if f.Detail != "" {
			words += " (" + plain(f.Detail) + ")"
		}
		b.WriteString("    - " + words + "\n")
	}
	b.WriteString("    </details>\n")
}
