package render

import (
	"fmt"
	"io"
	"slices"
	"strconv"
	"strings"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/reports/plot"
)

// A Document is a report in no particular format. Other packages build one with the methods in this file.
type Document = document

// A Section is a part of a Document. It is omitted if it has no content, as the zero value is.
type Section = section

// NewDocument returns a document that starts with an answer. v selects the colour of the headline, and caveats are
// warnings that the answer may not apply.
func NewDocument(title string, v result.Verdict, headline, details string, caveats []string) *Document {
	d := &document{title: title, verdict: verdict{headline: headline, details: details, style: verdictStyle(v)}}
	d.setCaveats(caveats, false)
	return d
}

// AddLeadLine adds a labelled line below the verdict, unless its text is empty.
func (d *Document) AddLeadLine(label, text string) {
	if text != "" {
		d.lead = appendToList(d.lead, summaryList{{label: label, text: text}})
	}
}

// AddRootCause adds the cause and the fixes of a result below the verdict.
func (d *Document) AddRootCause(set *result.Set) {
	d.lead = appendToList(d.lead, buildSummary(set, []summaryLineBuilder{summarizeRootCause}))
}

// AddHardwareGuess makes the verdict and the lead so far conditional on guessed hardware. g may be nil.
func (d *Document) AddHardwareGuess(g *result.HardwareGuess) { d.leadWithHardwareGuess(g) }

// AddKeyFigure adds a prominent number to the first screen of a page. note may be empty.
func (d *Document) AddKeyFigure(label, value, note string) {
	d.keyFigures = append(d.keyFigures, keyFigure{label: label, value: value, note: note})
}

// SetChart sets the function that builds the chart on the first screen of an HTML page.
func (d *Document) SetChart(build func() *plot.Figure) { d.chart = build }

// AddSections appends sections, and numbers their anchors.
func (d *Document) AddSections(sections ...Section) {
	for _, s := range sections {
		s.id = "part-" + strconv.Itoa(len(d.sections)+1)
		d.sections = append(d.sections, s)
	}
}

// AddScenario appends the section that ends a page with the text of its scenario.
func (d *Document) AddScenario(yaml string) {
	d.sections = append(d.sections, scenarioTextSection(sourceText(yaml)))
}

// WithMetadata returns a copy of the document that ends with details such as the kafkasim version.
func (d *Document) WithMetadata(metadata ...string) *Document {
	page := *d
	page.metadata = metadata
	return &page
}

// WriteTerminal writes the document as text.
func (d *Document) WriteTerminal(w io.Writer, options TerminalOptions) error {
	return d.writeTerminal(w, options)
}

// WriteMarkdown writes the document as GitHub Flavored Markdown, without charts.
func (d *Document) WriteMarkdown(w io.Writer) error { return d.writeMarkdown(w) }

// WriteHTML writes the document as a self-contained HTML page.
func (d *Document) WriteHTML(w io.Writer) error { return d.writeHTML(w) }

// PlainText formats sections that have no verdict as text without colours, wrapped at width columns.
func PlainText(width int, sections ...Section) []byte {
	out := &terminalWriter{TerminalOptions: TerminalOptions{Width: width, ShowAllTables: true, keepsWordsWhole: true}}
	for _, s := range sections {
		s.writeTerminal(out)
	}
	return []byte(out.text.String())
}

// NewSection returns an empty section.
func NewSection(title string) Section { return section{title: title} }

// NewDetailSection returns an empty section that is marked as a detail.
func NewDetailSection(title string) Section {
	s := NewSection(title)
	s.MarkAsDetail()
	return s
}

// MarkAsDetail collapses the section in an HTML page. The terminal shows it only with ShowAllTables.
func (s *Section) MarkAsDetail() {
	s.isCollapsed = true
	s.visibility = inFullOutputAndPages
}

// AddRows extends the table at the top of the section. The first row that is added holds the column headers. Each
// row starts with its name, and a name that starts with a space is indented. A narrow terminal omits the last columns.
func (s *Section) AddRows(rows ...[]string) {
	t := s.topTable()
	for _, cells := range rows {
		if t.headers == nil {
			t.title = cells[0]
			t.headers = make([]columnHeader, len(cells)-1)
			for i, text := range cells[1:] {
				t.headers[i] = columnHeader{text, i}
			}
			continue
		}
		row := tableRow{name: strings.TrimLeft(cells[0], " "), cells: cells[1:]}
		if row.name != cells[0] {
			row.indentWidth = 2
		}
		t.rows = append(t.rows, row)
	}
}

// SplitTableToFit makes the terminal continue the section's table below, instead of omitting columns.
func (s *Section) SplitTableToFit() { s.topTable().isSplitToFit = true }

// topTable returns the table at the top of the section, which it inserts if there is none.
func (s *Section) topTable() *table {
	if len(s.blocks) > 0 {
		if t, isTable := s.blocks[0].(*table); isTable {
			return t
		}
	}
	t := &table{}
	s.blocks = slices.Insert(s.blocks, 0, block(t))
	return t
}

// AddLine appends a labelled line. Consecutive lines are aligned.
func (s *Section) AddLine(label, text string) {
	s.blocks = appendToList(s.blocks, summaryList{{label: label, text: text}})
}

// AddNotes appends the items of a bullet list.
func (s *Section) AddNotes(texts ...string) {
	s.blocks = appendToList(s.blocks, bullets(styleNormal, texts...))
}

// AddNotef appends a formatted item of a bullet list.
func (s *Section) AddNotef(format string, args ...any) { s.AddNotes(fmt.Sprintf(format, args...)) }

// AddHangingText appends a prefix and a text whose continuation lines are aligned with its start. If too few
// columns remain after the prefix, the text starts on a new line.
func (s *Section) AddHangingText(prefix, text string) {
	s.blocks = append(s.blocks, hangingText(prefix, text))
}

// AddUnwrappedText appends a line that the terminal does not wrap.
func (s *Section) AddUnwrappedText(text string) { s.blocks = append(s.blocks, unwrappedText(text)) }

// AddCharts appends charts, which are built only for an HTML page.
func (s *Section) AddCharts(build func() []*plot.Figure) {
	s.blocks = append(s.blocks, chartGrid{build: build})
}

// A listBlock is a block that consists of items.
type listBlock[E any] interface {
	~[]E
	block
}

// appendToList appends items to the last block if that is a list of the same type, and otherwise starts a new list.
func appendToList[L listBlock[E], E any](blocks []block, items L) []block {
	if len(items) == 0 {
		return blocks
	}
	if last := len(blocks) - 1; last >= 0 {
		if list, isSameType := blocks[last].(L); isSameType {
			blocks[last] = append(list, items...)
			return blocks
		}
	}
	return append(blocks, items)
}
