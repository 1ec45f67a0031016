package render

import (
	"fmt"
	"io"
	"regexp"
	"strings"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/reports/verify"
)

// WriteMarkdown writes the report of a result as GitHub Flavored Markdown, without figures. It
// fails only if writing to w fails.
func WriteMarkdown(w io.Writer, set *result.Set) error { return resultReport(set).writeMarkdown(w) }

// WriteVerificationMarkdown writes a comparison of simulated predictions with measurements of real
// Kafka as Markdown.
func WriteVerificationMarkdown(w io.Writer, v *verify.Verification) error {
	return verificationReport(v).writeMarkdown(w)
}

func (d *document) writeMarkdown(w io.Writer) error {
	var b strings.Builder
	b.WriteString("# " + escapeMarkdown(d.title) + "\n\n")
	for i, part := range d.subtitleItems {
		d.subtitleItems[i] = escapeMarkdown(part)
	}
	b.WriteString(strings.Join(d.subtitleItems, " · ") + "\n")
	if d.description != "" {
		b.WriteString("\n" + escapeMarkdown(d.description) + "\n")
	}
	for i := range d.sections {
		d.sections[i].writeMarkdown(&b, "## ")
	}
	if _, err := io.WriteString(w, b.String()); err != nil {
		return fmt.Errorf("writing Markdown: %w", err)
	}
	return nil
}

func (s *section) writeMarkdown(b *strings.Builder, heading string) {
	var body strings.Builder
	for i := range s.blocks {
		s.blocks[i].writeMarkdown(&body, heading)
	}
	if strings.TrimSpace(body.String()) == "" {
		return // Skip the heading of a section that has only figures, because Markdown output omits figures.
	}
	b.WriteString("\n" + heading + escapeMarkdown(s.title) + "\n" + body.String())
}

func (c *contentBlock) writeMarkdown(b *strings.Builder, heading string) {
	switch {
	case c.paragraph != nil:
		label := escapeMarkdown(c.paragraph.label)
		if trimmed := strings.TrimSpace(label); trimmed != "" {
			label = "**" + trimmed + "** "
		}
		b.WriteString("\n" + label + escapeMarkdown(c.paragraph.text) + "\n")
	case len(c.summaryLines) > 0:
		writeSummaryMarkdown(b, c.summaryLines)
	case len(c.rackDiagram) > 0:
		writeRacksMarkdown(b, c.rackDiagram)
	case len(c.timeline) > 0:
		writeTimelineMarkdown(b, c.timeline)
	case c.table != nil:
		c.table.writeMarkdown(b)
	case len(c.verdicts) > 0:
		b.WriteString("\n| verdict | of | what it rests on |\n|---|---|---|\n")
		for _, v := range c.verdicts {
			fmt.Fprintf(b, "| **%s** | %s | %s |\n", escapeMarkdown(v.verdictLabel), markdownCodeSpan(v.objectiveOrScenarioName), escapeMarkdown(v.evidenceText))
		}
	case len(c.recordLosses) > 0:
		for _, l := range c.recordLosses {
			b.WriteString("\n- " + markdownCodeSpan(l.metricName) + ": ")
			var parts []string
			for _, f := range l.statistics {
				if f.value != "" {
					parts = append(parts, f.name+" "+f.value)
				}
			}
			b.WriteString(escapeMarkdown(strings.Join(parts, "; ")) + ". " + escapeMarkdown(l.explanation) + "\n")
		}
	case c.preformattedText != "":
		fence := strings.Repeat("`", max(3, longestBacktickRun(c.preformattedText)+1))
		b.WriteString("\n" + fence + "yaml\n" + strings.TrimRight(SanitizeLines(c.preformattedText), "\n") + "\n" + fence + "\n")
	case len(c.collapsedSections) > 0:
		for i := range c.collapsedSections {
			c.collapsedSections[i].writeMarkdown(b, "#"+heading)
		}
	}
}

func (t *table) writeMarkdown(b *strings.Builder) {
	if len(t.rows) == 0 {
		return
	}
	b.WriteString("\n| " + escapeMarkdown(t.title) + " |")
	for _, h := range t.headers {
		b.WriteString(" " + escapeMarkdown(h.text) + " |")
	}
	b.WriteString("\n|---|" + strings.Repeat("---:|", len(t.headers)) + "\n")
	for _, r := range t.rows {
		b.WriteString("| " + strings.Repeat("&nbsp;", r.indentWidth) + escapeMarkdown(r.name) + " |")
		for _, f := range r.cells {
			b.WriteString(" " + escapeMarkdown(f) + " |")
		}
		b.WriteString("\n")
	}
}

// escapeMarkdown escapes text so that Markdown displays it literally and does not start a heading
// or a list. It inserts zero-width spaces so that GitHub does not turn @name into a mention or #123
// into an issue link.
func escapeMarkdown(text string) string {
	if text = sanitizeLine(text); strings.Contains(text, "&") {
		text = regexp.MustCompile(`&(#?\w+;)`).ReplaceAllString(text, "&amp;$1")
	}
	text = strings.NewReplacer(
		`\`, `\\`, "|", `\|`, "<", "&lt;", ">", "&gt;", "*", `\*`, "_", `\_`, "~~", `\~\~`, "`", "\\`", "[", `\[`, "]", `\]`,
	).Replace(text)
	if strings.ContainsAny(text, "#@") {
		text = regexp.MustCompile(`#(\d)`).ReplaceAllString(text, "#&#8203;$1")
		text = regexp.MustCompile(`(^|\W)@(\w)`).ReplaceAllString(text, "$1@&#8203;$2")
	}
	first, _, _ := strings.Cut(text, " ")
	switch {
	case first != "" && strings.Trim(first, "#+-=") == "":
		return `\` + text
	case len(first) > 1 && strings.Trim(first[:len(first)-1], "0123456789") == "" && strings.ContainsAny(first[len(first)-1:], ".)"):
		return first[:len(first)-1] + `\` + text[len(first)-1:]
	}
	return text
}

// markdownCodeSpan formats text as inline code that is also safe in a table cell.
func markdownCodeSpan(text string) string {
	fence := strings.Repeat("`", longestBacktickRun(text)+1)
	return fence + strings.ReplaceAll(sanitizeLine(text), "|", `\|`) + fence
}

// longestBacktickRun returns the length of the longest run of backticks in text.
func longestBacktickRun(text string) int {
	longest, n := 0, 0
	for _, r := range text {
		if r != '`' {
			n = 0
			continue
		}
		n++
		longest = max(longest, n)
	}
	return longest
}

// SanitizeLines makes multi-line text safe to print on a terminal. It replaces unprintable
// characters with question marks and each tab with two spaces.
func SanitizeLines(text string) string {
	lines := strings.Split(strings.ReplaceAll(strings.ReplaceAll(text, "\r\n", "\n"), "\t", "  "), "\n")
	for i := range lines {
		lines[i] = sanitizeLine(lines[i])
	}
	return strings.Join(lines, "\n")
}
