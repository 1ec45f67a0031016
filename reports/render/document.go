package render

import (
	"slices"
	"strings"

	"github.com/kafkasim/kafkasim/internal/regex"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/reports/plot"
	"github.com/kafkasim/kafkasim/sim/format"
)

// A document is a report independent of its output format. The terminal, Markdown and HTML writers
// all show its parts in the order of the fields.
type document struct {
	title       string
	description string // the report's subject in a sentence; not shown in the terminal
	verdict     verdict
	guesses     paragraph // the line that names the guessed rates and processing times; may be empty
	// where the figures come from and which are approximate; only on the first screen of an HTML page
	basis      string
	overview   []section           // the tables of topics and groups
	breakdowns breakdownList       // not shown in the terminal, where the lead has the first of them
	keyFigures []keyFigure         // not shown in the terminal, where the details fit on the same screen
	chart      func() *plot.Figure // builds the chart on the first screen of an HTML page; may be nil or return nil
	lead       []block             // what follows from the verdict, such as the cause and the fix
	caveats    []string            // warnings that the result may not apply, such as unread settings
	sections   []section
	footnote   string   // precedes the footer in a terminal
	metadata   []string // how the result was produced, such as the model, run count and seed
	// If leadCharts is set, an HTML page shows them below the lead instead of chart, followed by the breakdowns.
	leadCharts func() []*plot.Figure
	stylesheet string // CSS that only some blocks of the sections need
	hasPaths   bool   // the terminal does not split a word that is longer than a line, so that paths can be clicked
}

// A verdict answers the user's question.
type verdict struct {
	notice   string // short warning that must be read before the verdict; may be empty
	label    string // outcome in one word, such as "pass"; may be empty
	headline string // the answer in one sentence
	details  string // further sentences; may be empty
	style    style
	// notesTooFewRuns is true if the details of a comparison state that more runs are needed.
	notesTooFewRuns bool
}

var sentenceEndPattern = regex.Lazy(`\. [^a-z]`)

// verdictFromText returns a verdict whose headline is the first sentence of text.
func verdictFromText(text string, s style) verdict {
	if end := sentenceEndPattern().FindStringIndex(text); end != nil {
		return verdict{headline: text[:end[0]+1], details: text[end[0]+2:], style: s}
	}
	return verdict{headline: text, style: s}
}

// setCaveats sets the document's caveats and announces them above the verdict. A single short caveat
// is shown there in place of the announcement. hasModelCaveat is true if a caveat is a limit of the
// model rather than of the input.
func (d *document) setCaveats(caveats []string, hasModelCaveat bool) {
	const maxNoticeBytes = 90
	if len(caveats) == 1 && len(caveats[0]) <= maxNoticeBytes {
		d.verdict.notice = "Warning: " + caveats[0]
		return
	}
	d.caveats = caveats
	d.verdict.notice = caveatNotice(len(caveats))
	if hasModelCaveat {
		d.verdict.notice = format.Count(len(caveats), "warning") + " may change this result. See below."
	}
}

// caveatNotice returns the sentence that announces n warnings about the input, or "" if n is 0.
func caveatNotice(n int) string {
	if n == 0 {
		return ""
	}
	return format.Count(n, "warning") + " about the input may change this result. See below."
}

// caveatSection returns the document's caveats as a section.
func (d *document) caveatSection() section {
	s := section{id: "caveats"}
	for _, text := range d.caveats {
		s.blocks = append(s.blocks, paragraph{"Warning: ", styleWarning, text})
	}
	return s
}

// A keyFigure is a prominent number on the first screen of a report.
type keyFigure struct {
	label, value string
	note         string // context, such as a topic or a time; may be empty
	style        style
}

// maxKeyFigures is the number of key figures that fit in one row.
const maxKeyFigures = 4

// A block is one piece of content, such as a paragraph or a table. A block without content writes
// nothing, and a section whose blocks write nothing is omitted.
type block interface {
	writeTerminal(*terminalWriter)
	writeMarkdown(*markdownWriter)
	writeHTML(*htmlWriter)
}

// A section is a block that groups other blocks under an optional heading.
type section struct {
	id, title   string // id is the anchor in an HTML page, and may be empty
	visibility  visibility
	isCollapsed bool // whether an HTML page shows only the heading until the user expands it
	blocks      []block
}

// A visibility selects the outputs that include a section. Pages are Markdown and HTML.
type visibility uint8

const (
	inAllOutputs         visibility = iota
	inFullOutputAndPages            // the terminal shows the section only with --full
	inPagesOnly
	inTerminalOnly
	inShortOutputOnly // the section stands in for details that only --full and pages show
	inFullTerminalOnly
)

// isInPages reports whether HTML and Markdown show a section.
func (v visibility) isInPages() bool {
	return v != inTerminalOnly && v != inShortOutputOnly && v != inFullTerminalOnly
}

// isInTerminal reports whether the full or the short terminal output shows a section.
func (v visibility) isInTerminal(isFull bool) bool {
	if isFull {
		return v != inPagesOnly && v != inShortOutputOnly
	}
	return v != inPagesOnly && v != inFullOutputAndPages && v != inFullTerminalOnly
}

// A paragraph is a text with an optional highlighted label, such as "Warning: ". The style applies
// to the label.
type paragraph struct {
	label string
	style style
	text  string
}

func plainParagraph(text string) paragraph { return paragraph{text: text} }

func faintParagraph(text string) paragraph { return paragraph{style: styleFaint, text: text} }

// paragraphs returns a block for each text.
func paragraphs(build func(string) paragraph, texts ...string) (blocks []block) {
	for _, text := range texts {
		blocks = append(blocks, build(text))
	}
	return blocks
}

// A bulletList is a list of texts. Items in the warning style are marked as warnings.
type bulletList []bullet

// A bullet is one item of a bulletList.
type bullet struct {
	text  string
	style style
}

// bullets returns a list whose items all have the same style.
func bullets(s style, texts ...string) (list bulletList) {
	for _, text := range texts {
		list = append(list, bullet{text, s})
	}
	return list
}

// warningSection lists warnings, except those that the report shows as caveats. It matches by
// suffix because a warning may be prefixed with the name of its run.
func warningSection(warnings, caveats []string) section {
	warnings = slices.DeleteFunc(slices.Clone(warnings), func(w string) bool {
		return slices.ContainsFunc(caveats, func(caveat string) bool { return strings.HasSuffix(w, caveat) })
	})
	return section{id: "warnings", title: "Warnings", blocks: []block{bullets(styleWarning, warnings...)}}
}

// A summaryList is a block with labels on the left and their texts on the right.
type summaryList []summaryLine

// A summaryLine is one line of a summaryList: a label such as "Lost", and its text.
type summaryLine struct {
	label string
	text  string
	style style
}

// suggestedFlagLabel is the label of a summary line that shows a command-line flag for applying a
// suggested fix.
const suggestedFlagLabel = "Try"

// ruleLabel is the label of a summary line that has the ID of an audit rule, and links to its section in the manual.
const ruleLabel = "Rule"

// locationLabel is the label of a summary line that has a file and line. The terminal does not wrap it.
const locationLabel = "Where"

// labelAt returns the label of line i, or "" if it repeats the label of the line before.
func (l summaryList) labelAt(i int) string {
	// Other causes are long and unrelated, so each needs a label.
	if i > 0 && l[i].label == l[i-1].label && l[i].label != otherCauseLabel {
		return ""
	}
	return l[i].label
}

// An outcomeList is a block that shows whether each of several objectives or scenarios passed.
type outcomeList []outcome

// An outcome is one item of an outcomeList.
type outcome struct {
	label        string // such as "pass" or "worse"
	style        style
	name         string
	isExpression bool   // whether name is an objective, which is shown as code
	value        string // follows the name on its line; may be empty
	evidence     string
	sectionID    string // section with the details; may be empty
	notes        []outcomeNote
}

// An outcomeNote is a remark below an outcome.
type outcomeNote struct {
	text    string
	detail  string // supporting evidence; may be empty
	isMinor bool   // whether Markdown collapses the note
}

// fullText returns the note with its detail in parentheses.
func (n outcomeNote) fullText() string {
	if n.detail == "" {
		return n.text
	}
	return n.text + " (" + n.detail + ")"
}

// A timeline is a block that lists events with their formatted times.
type timeline []timelineEvent

// A timelineEvent is one item of a timeline.
type timelineEvent struct{ timestamp, text string }

// A rackDiagram is a block that shows the machines of a cluster by rack, and what the faults did to
// each of them.
type rackDiagram []diagramRack

// A diagramRack is one rack of a rackDiagram.
type diagramRack struct {
	title    string
	machines []result.Machine
}

// A chartGrid is a block of charts. Only HTML shows it, so the charts are built on demand.
type chartGrid struct {
	build            func() []*plot.Figure
	hasUnevenHeights bool
}

// A sourceText is a block of verbatim YAML, such as a scenario file.
type sourceText string

// scenarioTextSection returns the collapsed section that ends a page with the text of its scenario.
func scenarioTextSection(blocks ...block) section {
	return section{id: "scenario", title: "Scenario", visibility: inPagesOnly, isCollapsed: true, blocks: blocks}
}
