package render

import (
	"cmp"
	"fmt"
	"io"
	"strings"

	"github.com/kafkasim/kafkasim/sim/format"
	"github.com/kafkasim/kafkasim/sim/regex"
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

// WriteMarkdown writes the document as GitHub Flavored Markdown, without its charts.
func (d *Document) WriteMarkdown(w io.Writer) error {
	m := &markdownWriter{headingLevel: 1}
	m.WriteString("# " + EscapeMarkdown(d.Title) + "\n")
	m.writeParagraph(EscapeMarkdown(d.description))
	m.writeParagraph(PrefixIfAny("> ", EscapeMarkdown(d.Verdict.Notice)))
	headline := d.Verdict.Headline
	if d.Verdict.Label != "" {
		headline = format.Capitalize(d.Verdict.Label) + ": " + headline
	}
	m.writeParagraph(strings.TrimSpace(markdownBold(headline) + " " + EscapeMarkdown(d.Verdict.Details)))
	d.Guesses.writeMarkdown(m)
	for _, s := range d.overview {
		s.writeMarkdown(m)
	}
	m.writeKeyFigures(d.KeyFigures)
	for _, s := range append([]Section{d.caveatSection(), {Blocks: d.Lead}}, d.Sections...) {
		s.writeMarkdown(m)
	}
	m.writeParagraph(EscapeMarkdown(JoinNonEmpty(d.Metadata, " · ")))
	if _, err := io.WriteString(w, m.String()); err != nil {
		return fmt.Errorf("writing Markdown: %w", err)
	}
	return nil
}

func (m *markdownWriter) writeKeyFigures(figures []KeyFigure) {
	if len(figures) == 0 {
		return
	}
	var labels, values strings.Builder
	for _, f := range figures {
		labels.WriteString(" " + EscapeMarkdown(f.Label) + " |")
		values.WriteString(" " + markdownBold(f.Value) + PrefixIfAny("<br>", EscapeMarkdown(f.Note)) + " |")
	}
	m.writeParagraph("|" + labels.String() + "\n|" + strings.Repeat("---|", len(figures)) + "\n|" + values.String())
}

func (s Section) writeMarkdown(m *markdownWriter) {
	if !s.Visibility.isInPages() {
		return
	}
	body := &markdownWriter{headingLevel: m.headingLevel}
	if s.Title != "" {
		body.headingLevel++
	}
	for _, b := range s.Blocks {
		b.writeMarkdown(body)
	}
	if body.Len() > 0 {
		m.writeParagraph(PrefixIfAny(strings.Repeat("#", body.headingLevel)+" ", EscapeMarkdown(s.Title)))
		m.WriteString(body.String())
	}
}

func (p Paragraph) writeMarkdown(m *markdownWriter) {
	if p.Text != "" {
		m.writeParagraph(strings.TrimSpace(markdownBold(p.Label) + " " + EscapeMarkdown(p.Text)))
	}
}

func (l BulletList) writeMarkdown(m *markdownWriter) {
	var lines []string
	for _, item := range l {
		lines = append(lines, "- "+EscapeMarkdown(item.Text))
	}
	m.writeParagraph(strings.Join(lines, "\n"))
}

func (l SummaryList) writeMarkdown(m *markdownWriter) {
	var lines []string
	for _, line := range l {
		text := EscapeMarkdown(line.Text)
		if line.Label == SuggestedFlagLabel {
			text = markdownCodeSpan(line.Text)
		}
		if line.URL != "" {
			text = "[" + text + "](" + line.URL + ")"
		}

		marker := "- " + markdownBold(line.Label) + ": "
		if line.Label == "" { // It continues the line above.
			marker = "  - "
		}
		lines = append(lines, marker+text)
	}
	m.writeParagraph(strings.Join(lines, "\n"))
}

func (l OutcomeList) writeMarkdown(m *markdownWriter) {
	var lines []string
	for i := range l {
		lines = append(lines, l[i].Markdown())
	}
	m.writeParagraph(strings.Join(lines, "\n"))
}

// Markdown returns the outcome as a list item, with its minor notes and all details collapsed.
func (o *Outcome) Markdown() string {
	icon := cmp.Or(map[Style]string{StyleSuccess: "✅", StyleError: "❌"}[o.Style], "❔")
	text := "- " + icon + " " + markdownBold(o.Name) + " " + EscapeMarkdown(o.Label)
	if o.isExpression {
		text = "- " + icon + " " + markdownBold(o.Label) + " " + markdownCodeSpan(o.Name)
	}
	text += PrefixIfAny(": ", EscapeMarkdown(JoinNonEmpty([]string{o.value, o.Evidence}, "; ")))
	var minor []string
	for _, note := range o.Notes {
		if note.IsMinor {
			minor = append(minor, "    - "+EscapeMarkdown(note.FullText())+"\n")
			continue
		}
		text += "\n  - " + EscapeMarkdown(note.Text)
		if note.Detail != "" {
			text += "\n    <details><summary>Details</summary>" + EscapeMarkdown(note.Detail) + "</details>"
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
		m.WriteString("| " + EscapeMarkdown(e.timestamp) + " | " + EscapeMarkdown(e.text) + " |\n")
	}
}

func (d rackDiagram) writeMarkdown(m *markdownWriter) {
	var lines []string
	for _, rack := range d {
		var machines []string
		for _, machine := range rack.machines {
			text := EscapeMarkdown(machine.Name)
			if machine.Outcome != "" {
				text = markdownBold(machine.Name) + " (" + EscapeMarkdown(machine.Outcome) + ")"
			}
			machines = append(machines, text)
		}
		lines = append(lines, "- "+EscapeMarkdown(rack.title)+": "+strings.Join(machines, ", "))
	}
	m.writeParagraph(strings.Join(lines, "\n"))
}

func (ChartGrid) writeMarkdown(*markdownWriter) {}

func (s SourceText) writeMarkdown(m *markdownWriter) {
	if s != "" {
		fence := strings.Repeat("`", max(3, longestBacktickRun(string(s))+1))
		m.writeParagraph(fence + "yaml\n" + strings.TrimRight(SanitizeLines(string(s)), "\n") + "\n" + fence)
	}
}

func (t *Table) writeMarkdown(m *markdownWriter) {
	if len(t.Rows) == 0 {
		return
	}
	m.WriteString("\n| " + EscapeMarkdown(t.Title) + " |")
	for _, h := range t.Headers {
		m.WriteString(" " + EscapeMarkdown(h) + " |")
	}
	m.WriteString("\n|---|" + strings.Repeat("---:|", len(t.Headers)) + "\n")
	for _, r := range t.Rows {
		m.WriteString("| " + strings.Repeat("&nbsp;", r.IndentWidth) + EscapeMarkdown(r.Name) + " |")
		for _, f := range r.Cells {
			m.WriteString(" " + EscapeMarkdown(f) + " |")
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
	return "**" + EscapeMarkdown(text) + "**"
}

var htmlEntityPattern = regex.Lazy(`&(#?\w+;)`)

var issueReferencePattern = regex.Lazy(`#(\d)`)

var userMentionPattern = regex.Lazy(`(^|\W)@(\w)`)

// EscapeMarkdown escapes text so that Markdown displays it literally and does not start a heading
// or a list. It inserts zero-width spaces so that GitHub does not turn @name into a mention or #123
// into an issue link.
func EscapeMarkdown(text string) string {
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
