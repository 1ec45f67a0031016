package render

import (
	"cmp"
	"fmt"
	"io"
	"strings"

	"github.com/kafkasim/kafkasim/internal/regex"
	"github.com/kafkasim/kafkasim/reports/audit"
	"github.com/kafkasim/kafkasim/sim/format"
)

// A markdownWriter builds GitHub Flavored Markdown in memory.
type markdownWriter struct {
	strings.Builder
	headingLevel int // level of the heading of the enclosing section
}

// writeParagraph writes Markdown source after a blank line, unless it is empty.
func (m *markdownWriter) writeParagraph(source string) {
	if source != "" {
		m.WriteString("\n" + source + "\n")
	}
}

// writeMarkdown writes the document without its charts.
func (d *document) writeMarkdown(w io.Writer) error {
	m := &markdownWriter{headingLevel: 1}
	m.WriteString("# " + escapeMarkdown(d.title) + "\n")
	m.writeParagraph(escapeMarkdown(d.description))
	m.writeParagraph(prefixIfAny("> ", escapeMarkdown(d.verdict.notice)))
	headline := d.verdict.headline
	if d.verdict.label != "" {
		headline = format.Capitalize(d.verdict.label) + ": " + headline
	}
	m.writeParagraph(strings.TrimSpace(markdownBold(headline) + " " + escapeMarkdown(d.verdict.details)))
	d.guesses.writeMarkdown(m)
	for _, s := range d.overview {
		s.writeMarkdown(m)
	}
	m.writeKeyFigures(d.keyFigures)
	for _, s := range append([]section{d.caveatSection(), {blocks: d.lead}, d.breakdowns.tableSection()},
		d.sections...) {
		s.writeMarkdown(m)
	}
	m.writeParagraph(escapeMarkdown(joinNonEmpty(d.metadata, " · ")))
	if _, err := io.WriteString(w, m.String()); err != nil {
		return fmt.Errorf("writing Markdown: %w", err)
	}
	return nil
}

func (m *markdownWriter) writeKeyFigures(figures []keyFigure) {
	if len(figures) == 0 {
		return
	}
	var labels, values strings.Builder
	for _, f := range figures {
		labels.WriteString(" " + escapeMarkdown(f.label) + " |")
		values.WriteString(" " + markdownBold(f.value) + prefixIfAny("<br>", escapeMarkdown(f.note)) + " |")
	}
	m.writeParagraph("|" + labels.String() + "\n|" + strings.Repeat("---|", len(figures)) + "\n|" + values.String())
}

func (s section) writeMarkdown(m *markdownWriter) {
	if !s.visibility.isInPages() {
		return
	}
	body := &markdownWriter{headingLevel: m.headingLevel}
	if s.title != "" {
		body.headingLevel++
	}
	for _, b := range s.blocks {
		b.writeMarkdown(body)
	}
	if body.Len() > 0 {
		m.writeParagraph(prefixIfAny(strings.Repeat("#", body.headingLevel)+" ", escapeMarkdown(s.title)))
		m.WriteString(body.String())
	}
}

func (p paragraph) writeMarkdown(m *markdownWriter) {
	if p.text != "" {
		m.writeParagraph(strings.TrimSpace(markdownBold(p.label) + " " + escapeMarkdown(p.text)))
	}
}

func (l bulletList) writeMarkdown(m *markdownWriter) {
	var lines []string
	for _, item := range l {
		lines = append(lines, "- "+escapeMarkdown(item.text))
	}
	m.writeParagraph(strings.Join(lines, "\n"))
}

func (l summaryList) writeMarkdown(m *markdownWriter) {
	var lines []string
	for _, line := range l {
		text := escapeMarkdown(line.text)
		if line.label == suggestedFlagLabel {
			text = markdownCodeSpan(line.text)
		}
		if line.label == ruleLabel {
			text = "[" + text + "](" + audit.HelpURL(line.text) + ")"
		}

		marker := "- " + markdownBold(line.label) + ": "
		if line.label == "" { // It continues the line above.
			marker = "  - "
		}
		lines = append(lines, marker+text)
	}
	m.writeParagraph(strings.Join(lines, "\n"))
}

func (l outcomeList) writeMarkdown(m *markdownWriter) {
	var lines []string
	for i := range l {
		lines = append(lines, l[i].markdown())
	}
	m.writeParagraph(strings.Join(lines, "\n"))
}

// markdown returns the outcome as a list item, with its minor notes and all details collapsed.
func (o *outcome) markdown() string {
	icon := cmp.Or(map[style]string{styleSuccess: "✅", styleError: "❌"}[o.style], "❔")
	text := "- " + icon + " " + markdownBold(o.name) + " " + escapeMarkdown(o.label)
	if o.isExpression {
		text = "- " + icon + " " + markdownBold(o.label) + " " + markdownCodeSpan(o.name)
	}
	text += prefixIfAny(": ", escapeMarkdown(joinNonEmpty([]string{o.value, o.evidence}, "; ")))
	var minor []string
	for _, note := range o.notes {
		if note.isMinor {
			minor = append(minor, "    - "+escapeMarkdown(note.fullText())+"\n")
			continue
		}
		text += "\n  - " + escapeMarkdown(note.text)
		if note.detail != "" {
			text += "\n    <details><summary>Details</summary>" + escapeMarkdown(note.detail) + "</details>"
		}
	}
	if len(minor) > 0 {
		text += "\n  - <details><summary>" + format.Count(len(minor), "more note") + "</summary>\n\n" +
			strings.Join(minor, "") + "    </details>"
	}
	return text
}

func (l timeline) writeMarkdown(m *markdownWriter) {
	if len(l) == 0 {
		return
	}
	m.writeParagraph("| time | event |\n|---:|---|")
	for _, e := range l {
		m.WriteString("| " + escapeMarkdown(e.timestamp) + " | " + escapeMarkdown(e.text) + " |\n")
	}
}

func (d rackDiagram) writeMarkdown(m *markdownWriter) {
	var lines []string
	for _, rack := range d {
		var machines []string
		for _, machine := range rack.machines {
			text := escapeMarkdown(machine.Name)
			if machine.Outcome != "" {
				text = markdownBold(machine.Name) + " (" + escapeMarkdown(machine.Outcome) + ")"
			}
			machines = append(machines, text)
		}
		lines = append(lines, "- "+escapeMarkdown(rack.title)+": "+strings.Join(machines, ", "))
	}
	m.writeParagraph(strings.Join(lines, "\n"))
}

func (chartGrid) writeMarkdown(*markdownWriter) {}

func (s sourceText) writeMarkdown(m *markdownWriter) {
	if s != "" {
		fence := strings.Repeat("`", max(3, longestBacktickRun(string(s))+1))
		m.writeParagraph(fence + "yaml\n" + strings.TrimRight(SanitizeLines(string(s)), "\n") + "\n" + fence)
	}
}

func (t *table) writeMarkdown(m *markdownWriter) {
	if len(t.rows) == 0 {
		return
	}
	m.WriteString("\n| " + escapeMarkdown(t.title) + " |")
	for _, h := range t.headers {
		m.WriteString(" " + escapeMarkdown(h.text) + " |")
	}
	m.WriteString("\n|---|" + strings.Repeat("---:|", len(t.headers)) + "\n")
	for _, r := range t.rows {
		m.WriteString("| " + strings.Repeat("&nbsp;", r.indentWidth) + escapeMarkdown(r.name) + " |")
		for _, f := range r.cells {
			m.WriteString(" " + escapeMarkdown(f) + " |")
		}
		m.WriteString("\n")
	}
}

// markdownBold escapes text and makes it bold. It returns "" if text is blank.
func markdownBold(text string) string {
	text = strings.TrimSpace(text)
	if text == "" {
		return ""
	}
	return "**" + escapeMarkdown(text) + "**"
}

var htmlEntityPattern = regex.Lazy(`&(#?\w+;)`)

var issueReferencePattern = regex.Lazy(`#(\d)`)

var userMentionPattern = regex.Lazy(`(^|\W)@(\w)`)

// escapeMarkdown escapes text so that Markdown displays it literally and does not start a heading
// or a list. It inserts zero-width spaces so that GitHub does not turn @name into a mention or #123
// into an issue link.
func escapeMarkdown(text string) string {
	text = sanitizeLine(text)
	if strings.Contains(text, "&") {
		text = htmlEntityPattern().ReplaceAllString(text, "&amp;$1")
	}
	text = strings.NewReplacer(
		`\`, `\\`, "|", `\|`, "<", "&lt;", ">", "&gt;", "*", `\*`, "_", `\_`, "~~", `\~\~`, "`", "\\`", "[", `\[`, "]",
		`\]`,
	).Replace(text)
	if strings.ContainsAny(text, "#@") {
		text = issueReferencePattern().ReplaceAllString(text, "#&#8203;$1")
		text = userMentionPattern().ReplaceAllString(text, "$1@&#8203;$2")
	}
	first, _, _ := strings.Cut(text, " ")
	switch {
	case first != "" && strings.Trim(first, "#+-=") == "":
		return `\` + text
	case len(first) > 1 && strings.Trim(first[:len(first)-1], "0123456789") == "" &&
		strings.ContainsAny(first[len(first)-1:], ".)"):
		return first[:len(first)-1] + `\` + text[len(first)-1:]
	}
	return text
}

// markdownCodeSpan formats text as inline code outside a table.
func markdownCodeSpan(text string) string {
	fence := strings.Repeat("`", longestBacktickRun(text)+1)
	if len(fence) > 1 { // Pad the text, because it may begin or end with a backtick.
		text = " " + text + " "
	}
	return fence + sanitizeLine(text) + fence
}

// longestBacktickRun returns the length of the longest run of backticks in text.
func longestBacktickRun(text string) int {
	longest := 0
	n := 0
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
