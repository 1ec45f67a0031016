package render

import (
	"strings"

	"github.com/kafkasim/kafkasim/reports/plot"
)

// A document is a report independent of its output format, so that HTML and Markdown have the same
// content.
type document struct {
	title       string
	metadata    []string // model, run count, seed and so on, shown below the title
	description string   // one sentence on what the report is about
	sections    []section
}

// A section is a heading and the content blocks below it.
type section struct {
	id, title string
	blocks    []block
}

// A block is one piece of content in a section, such as a paragraph or a table. Only one of its
// content fields is set.
type block struct {
	paragraph     *styledText
	summary       []summaryLine
	racks         []rack
	timeline      []timelineStep
	table         *table
	verdicts      []verdictEntry
	losses        []lossEntry
	figures       []*plot.Figure
	unevenHeights bool      // the figures differ greatly in height
	sourceText    string    // verbatim text, such as a scenario file
	collapsed     []section // subsections that are hidden until the user expands them
}

// A styledText is a paragraph with a style and an optional label.
type styledText struct {
	label string // highlighted prefix, such as "Warning: "
	style style
	text  string
}

// A verdictEntry shows the outcome of one objective, or of one scenario in a verification.
type verdictEntry struct {
	label     string
	style     style
	subject   string
	evidence  string
	sectionID string // ID of the section with the details; may be empty
}

// A lossEntry describes one kind of record loss in a report.
type lossEntry struct {
	name        string
	values      []namedValue
	explanation string
}

// A namedValue is a formatted number with its label.
type namedValue struct{ name, value string }

func paragraphBlock(text string) block { return block{paragraph: &styledText{text: text}} }

func labelledBlock(label string, s style, text string) block {
	return block{paragraph: &styledText{label: label, style: s, text: text}}
}

// addSection appends a section to the document, unless the section has no content.
func (d *document) addSection(s section) {
	s.blocks = nonEmptyBlocks(s.blocks)
	if len(s.blocks) > 0 {
		d.sections = append(d.sections, s)
	}
}

// nonEmptyBlocks returns the blocks that have content.
func nonEmptyBlocks(blocks []block) []block {
	var out []block
	for _, b := range blocks {
		switch {
		case b.table != nil && len(b.table.rows) == 0:
		case b.paragraph != nil && b.paragraph.text == "" && b.paragraph.label == "":
		case b.paragraph == nil && b.table == nil && b.sourceText == "" &&
			len(b.summary)+len(b.racks)+len(b.timeline)+len(b.verdicts)+len(b.losses)+len(b.figures)+len(b.collapsed) == 0:
		default:
			out = append(out, b)
		}
	}
	return out
}

// zeroMetricsBlock returns a paragraph that lists the metrics that are 0 in every run.
func zeroMetricsBlock(names []string) block {
	if len(names) == 0 {
		return block{}
	}
	return labelledBlock(allZeroLabel, styleFaint, strings.Join(names, ", "))
}
