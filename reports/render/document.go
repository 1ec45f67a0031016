package render

import (
	"slices"
	"strings"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/reports/plot"
	"github.com/kafkasim/kafkasim/sim/format"
	"github.com/kafkasim/kafkasim/sim/regex"
)

// A Document is a report independent of its output format. The terminal, Markdown and HTML writers
// all show its parts in the order of the fields.
type Document struct {
	Title       string
	description string // the report's subject in a sentence; not shown in the terminal
	Verdict     Verdict
	Guesses     Paragraph // the line that names the guessed rates and processing times; may be empty
	// where the figures come from; only on the first screen of an HTML page
	Basis      string
	overview   []Section           // the tables of topics and groups
	breakdowns breakdownList       // only in HTML; other outputs have them as tables in a section
	KeyFigures []KeyFigure         // not shown in the terminal, where the details fit on the same screen
	Chart      func() *plot.Figure // builds the chart on the first screen of an HTML page; may be nil or return nil
	Lead       []Block             // what follows from the verdict, such as the cause and the fix
	caveats    []string            // warnings that the result may not apply, such as unread settings
	Sections   []Section
	Metadata   []string // how the result was produced, such as the run count and seed
	// If moreCharts is set, only the first block of Lead is beside Chart. The other blocks and these charts follow.
	moreCharts func() []*plot.Figure
	stylesheet string // CSS that only some blocks of the sections need
	HasPaths   bool   // the terminal does not split a word that is longer than a line, so that paths can be clicked
}

// A Verdict answers the user's question.
type Verdict struct {
	Notice   string // short warning that must be read before the verdict; may be empty
	Label    string // outcome in one word, such as "pass"; may be empty
	Headline string // the answer in one sentence
	Details  string // further sentences; may be empty
	Style    Style
}

var sentenceEndPattern = regex.Lazy(`\. [^a-z]`)

// VerdictFromText returns a verdict whose headline is the first sentence of text.
func VerdictFromText(text string, s Style) Verdict {
	if end := sentenceEndPattern().FindStringIndex(text); end != nil {
		return Verdict{Headline: text[:end[0]+1], Details: text[end[0]+2:], Style: s}
	}
	return Verdict{Headline: text, Style: s}
}

// SetCaveats sets the document's caveats and announces them above the verdict. A single short caveat
// is shown there in place of the announcement. hasModelCaveat is true if a caveat is a limit of the
// model rather than of the input.
func (d *Document) SetCaveats(caveats []string, hasModelCaveat bool) {
	const maxNoticeBytes = 90
	if len(caveats) == 1 && len(caveats[0]) <= maxNoticeBytes {
		d.Verdict.Notice = "Warning: " + caveats[0]
		return
	}
	d.caveats = caveats
	d.Verdict.Notice = CaveatNotice(len(caveats))
	if hasModelCaveat {
		d.Verdict.Notice = format.Count(len(caveats), "warning") + " may change this result. See below."
	}
}

// CaveatNotice returns the sentence that announces n warnings about the input, or "" if n is 0.
func CaveatNotice(n int) string {
	if n == 0 {
		return ""
	}
	return format.Count(n, "warning") + " about the input may change this result. See below."
}

// caveatSection returns the document's caveats as a section.
func (d *Document) caveatSection() Section {
	s := Section{ID: "caveats"}
	for _, text := range d.caveats {
		s.Blocks = append(s.Blocks, Paragraph{"Warning: ", StyleWarning, text})
	}
	return s
}

// A KeyFigure is a prominent number on the first screen of a report.
type KeyFigure struct {
	Label, Value string
	Note         string // context, such as a topic or a time; may be empty
	Style        Style
}

// MaxKeyFigures is the number of key figures that fit in one row.
const MaxKeyFigures = 4

// A Block is one piece of content, such as a paragraph or a table. A block without content writes
// nothing, and a section whose blocks write nothing is omitted.
type Block interface {
	writeTerminal(*terminalWriter)
	writeMarkdown(*markdownWriter)
	writeHTML(*htmlWriter)
}

// A Section is a block that groups other blocks under an optional heading.
type Section struct {
	ID, Title   string // ID is the anchor in an HTML page, and may be empty
	Visibility  Visibility
	IsCollapsed bool // whether an HTML page shows only the heading until the user expands it
	Blocks      []Block
}

// A Visibility selects the outputs that include a section. Pages are Markdown and HTML.
type Visibility uint8

// The visibilities of a section.
const (
	inAllOutputs         Visibility = iota
	InFullOutputAndPages            // the terminal shows the section only with --full
	InPagesOnly
	InTerminalOnly
	InShortOutputOnly // the section stands in for details that only --full and pages show
	InFullTerminalOnly
)

// isInPages reports whether HTML and Markdown show a section.
func (v Visibility) isInPages() bool {
	return v != InTerminalOnly && v != InShortOutputOnly && v != InFullTerminalOnly
}

// isInTerminal reports whether the full or the short terminal output shows a section.
func (v Visibility) isInTerminal(isFull bool) bool {
	if isFull {
		return v != InPagesOnly && v != InShortOutputOnly
	}
	return v != InPagesOnly && v != InFullOutputAndPages && v != InFullTerminalOnly
}

// A Paragraph is a text with an optional highlighted label, such as "Warning: ". The style applies
// to the label.
type Paragraph struct {
	Label string
	Style Style
	Text  string
}

// PlainParagraph returns a paragraph without a label.
func PlainParagraph(text string) Paragraph { return Paragraph{Text: text} }

// FaintParagraph returns a paragraph for a side note.
func FaintParagraph(text string) Paragraph { return Paragraph{Style: StyleFaint, Text: text} }

// Paragraphs returns a block for each text.
func Paragraphs(build func(string) Paragraph, texts ...string) (blocks []Block) {
	for _, text := range texts {
		blocks = append(blocks, build(text))
	}
	return blocks
}

// A BulletList is a list of texts. Items in the warning style are marked as warnings.
type BulletList []Bullet

// A Bullet is one item of a BulletList.
type Bullet struct {
	Text  string
	Style Style
}

// Bullets returns a list whose items all have the same style.
func Bullets(s Style, texts ...string) (list BulletList) {
	for _, text := range texts {
		list = append(list, Bullet{text, s})
	}
	return list
}

// WarningSection lists warnings, except those that the report shows as caveats. It matches by
// suffix because a warning may be prefixed with the name of its run.
func WarningSection(warnings, caveats []string) Section {
	warnings = slices.DeleteFunc(slices.Clone(warnings), func(w string) bool {
		return slices.ContainsFunc(caveats, func(caveat string) bool { return strings.HasSuffix(w, caveat) })
	})
	return Section{ID: "warnings", Title: "Warnings", Blocks: []Block{Bullets(StyleWarning, warnings...)}}
}

// A SummaryList is a block with labels on the left and their texts on the right.
type SummaryList []SummaryLine

// A SummaryLine is one line of a SummaryList: a label such as "Lost", and its text.
type SummaryLine struct {
	Label string
	Text  string
	Style Style
	URL   string // the page that the text links to in Markdown and HTML; may be empty
}

// SuggestedFlagLabel is the label of a summary line that shows a command-line flag for applying a
// suggested fix.
const SuggestedFlagLabel = "Try"

// LocationLabel is the label of a summary line that has a file and line. The terminal does not wrap it.
const LocationLabel = "Where"

// labelAt returns the label of line i, or "" if it repeats the label of the line before.
func (l SummaryList) labelAt(i int) string {
	if i > 0 && l[i].Label == l[i-1].Label {
		return ""
	}
	return l[i].Label
}

// An OutcomeList is a block that shows whether each of several objectives or scenarios passed.
type OutcomeList []Outcome

// An Outcome is one item of an OutcomeList.
type Outcome struct {
	Label        string // such as "pass" or "worse"
	Style        Style
	Name         string
	isExpression bool   // whether Name is an objective, which is shown as code
	value        string // follows the name on its line; may be empty
	Evidence     string
	SectionID    string // section with the details; may be empty
	Notes        []OutcomeNote
}

// An OutcomeNote is a remark below an outcome.
type OutcomeNote struct {
	Text    string
	Detail  string // supporting evidence; may be empty
	IsMinor bool   // whether Markdown collapses the note
}

// FullText returns the note with its detail in parentheses.
func (n OutcomeNote) FullText() string {
	if n.Detail == "" {
		return n.Text
	}
	return n.Text + " (" + n.Detail + ")"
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

// A ChartGrid is a block of charts. Only HTML shows it, so the charts are built on demand.
type ChartGrid struct {
	Build            func() []*plot.Figure
	HasUnevenHeights bool
}

// A SourceText is a block of verbatim YAML, such as a scenario file.
type SourceText string

// ScenarioTextSection returns the collapsed section that ends a page with the text of its scenario.
func ScenarioTextSection(blocks ...Block) Section {
	return Section{ID: "scenario", Title: "Scenario", Visibility: InPagesOnly, IsCollapsed: true, Blocks: blocks}
}
