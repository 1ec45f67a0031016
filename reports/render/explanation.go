package render

import (
	"fmt"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/reports/explain"
)

// ExplanationText formats the output of --explain, wrapped at width columns. Each entry follows a blank line.
func ExplanationText(width int, entries ...explain.Entry) (text []byte) {
	const minWidth = 60
	for _, entry := range entries {
		text = append(text, '\n')
		text = append(text, PlainText(max(width, minWidth), entrySections(entry)...)...)
	}
	return text
}

func entrySections(entry explain.Entry) []Section {
	var head Section
	for _, line := range entry.Lines {
		head.AddUnwrappedText(line)
	}
	e := entry.Explanation
	if e == nil {
		return []Section{head}
	}
	head.Blocks = append(head.Blocks, explanationParagraph("", 0, e.Title))
	if e.Why != "" {
		head.Blocks = append(head.Blocks, explanationParagraph("Root cause: ", 2, e.Why))
	}
	return slices.Concat([]Section{head}, explainedStepSections(e), []Section{explainedBehaviorSection(e)},
		explainedFixSections(e.Fixes))
}

// explainedStepSections returns the introduction to the timeline of an explanation, and its steps.
func explainedStepSections(e *explain.Explanation) []Section {
	var intro, steps Section
	if e.TimelineIntro != "" {
		intro.Blocks = []Block{explanationParagraph("", 0, e.TimelineIntro)}
	}
	columns := 0
	for i := range e.Steps {
		columns = max(columns, utf8.RuneCountInString(e.FormatTimestamp(e.Steps[i].At)))
	}
	for i := range e.Steps {
		prefix := fmt.Sprintf("  %*s  ", columns, e.FormatTimestamp(e.Steps[i].At))
		steps.Blocks = append(steps.Blocks, explanationParagraph(prefix, columns+4, e.Steps[i].Description))
	}
	return []Section{intro, steps}
}

func explainedBehaviorSection(e *explain.Explanation) Section {
	s := NewSection("Why")
	for _, b := range e.Behaviors() {
		s.Blocks = append(s.Blocks,
			explanationParagraph("  - ", 4, b.Description),
			explanationParagraph("    ", 4, "("+b.Source+")"))
	}
	return s
}

// explainedFixSections lists fixes under their headings, with the flags that apply them.
func explainedFixSections(fixes []result.Fix) (sections []Section) {
	for i := range fixes {
		fix := &fixes[i]
		if i == 0 || headingOf(fix) != headingOf(&fixes[i-1]) {
			sections = append(sections, NewSection(headingOf(fix)))
		}
		s := &sections[len(sections)-1]
		s.Blocks = append(s.Blocks,
			explanationParagraph("  - ", 4, fix.Setting),
			explanationParagraph("    Trade-off: ", 4, fix.TradeOff))
		prefix := "    Try:   "
		for _, flag := range fix.OverrideFlags() {
			s.AddUnwrappedText(prefix + flag)
			prefix = spaces(len(prefix))
		}
	}
	return sections
}

// headingOf returns the heading under which a fix is listed. Only a fix with an improvement has been simulated.
func headingOf(fix *result.Fix) string {
	if fix.Improvement == "" {
		return "What may help"
	}
	return "What would have prevented or reduced it"
}

// explanationParagraph returns a paragraph whose first line starts with prefix, and whose other lines are indented.
func explanationParagraph(prefix string, indent int, text string) indentedText {
	if text == "" {
		prefix = strings.TrimRight(prefix, " ")
	}
	return indentedText{prefix: prefix, indent: indent, words: splitKeepingUnits(text, " ")}
}
