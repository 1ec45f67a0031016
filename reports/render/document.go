package render

import (
	"strings"

	"github.com/kafkasim/kafkasim/reports/plot"
)

// A document is a report independent of its output format, so that HTML and Markdown have the same
// content.
type document struct {
	title         string
	subtitleItems []string // details shown below the title, such as the model, run count and seed
	description   string   // one-sentence description of the report's subject
	sections      []section
}

// A section is a heading and the content blocks below it.
type section struct {
	id, title string
	blocks    []contentBlock
}

// A contentBlock is one piece of content in a report section, such as a paragraph or a table. Only
// one of its content fields is set.
type contentBlock struct {
	paragraph              *styledText
	summaryLines           []summaryLine
	rackDiagram            []diagramRack
	timeline               []timelineEvent
	table                  *table
	verdicts               []verdictEntry
	recordLosses           []recordLossEntry
	figures                []*plot.Figure
	hasUnevenFigureHeights bool      // true if the figures of this block differ greatly in height
	preformattedText       string    // verbatim text, such as a scenario file
	collapsedSections      []section // subsections that are hidden until the user expands them
}

// A styledText is a paragraph with a style and an optional label.
type styledText struct {
	label string // highlighted prefix, such as "Warning: "
	style style
	text  string
}

// A verdictEntry is one item in a report's list of verdicts. It shows whether an objective passed,
// or whether the prediction for a scenario matched the measurement on real Kafka.
type verdictEntry struct {
	verdictLabel            string
	style                   style
	objectiveOrScenarioName string
	evidenceText            string
	detailsSectionID        string // ID of the section with the details; may be empty
}

// A recordLossEntry describes one kind of record loss in a report.
type recordLossEntry struct {
	metricName  string
	statistics  []namedValue
	explanation string
}

// A namedValue is a formatted number with its label.
type namedValue struct{ name, value string }

func paragraphBlock(text string) contentBlock {
	return contentBlock{paragraph: &styledText{text: text}}
}

func labelledBlock(label string, s style, text string) contentBlock {
	return contentBlock{paragraph: &styledText{label: label, style: s, text: text}}
}

// addSection appends a section to the document, unless the section has no content.
func (d *document) addSection(s section) {
	s.blocks = nonEmptyBlocks(s.blocks)
	if len(s.blocks) > 0 {
		d.sections = append(d.sections, s)
	}
}

// nonEmptyBlocks returns the blocks that have content.
func nonEmptyBlocks(blocks []contentBlock) []contentBlock {
	var out []contentBlock
	for _, b := range blocks {
		switch {
		case b.table != nil && len(b.table.rows) == 0:
		case b.paragraph != nil && b.paragraph.text == "" && b.paragraph.label == "":
		case b.paragraph == nil && b.table == nil && b.preformattedText == "" &&
			len(b.summaryLines)+len(b.rackDiagram)+len(b.timeline)+len(b.verdicts)+len(b.recordLosses)+len(b.figures)+len(b.collapsedSections) == 0:
		default:
			out = append(out, b)
		}
	}
	return out
}

// zeroMetricsBlock returns a paragraph that lists the metrics that are 0 in every run.
func zeroMetricsBlock(names []string) contentBlock {
	if len(names) == 0 {
		return contentBlock{}
	}
	return labelledBlock(allZeroLabel, styleFaint, strings.Join(names, ", "))
}
