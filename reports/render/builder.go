package render

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/reports/plot"
)

// NewDocument returns a document that starts with an answer. v selects the colour of the headline, and caveats are
// warnings that the answer may not apply.
func NewDocument(title string, v result.Verdict, headline, details string, caveats []string) *Document {
	d := &Document{Title: title, Verdict: NewVerdict(verdictStyle(v), headline, details)}
	d.SetCaveats(caveats, false)
	return d
}

// NewVerdict returns a verdict without a label or notice. details may be empty.
func NewVerdict(s Style, headline, details string) Verdict {
	return Verdict{Headline: headline, Details: details, Style: s}
}

// AddLeadLine adds a labelled line below the verdict, unless its text is empty.
func (d *Document) AddLeadLine(label, text string) {
	if text != "" {
		d.Lead = appendToList(d.Lead, SummaryList{{Label: label, Text: text}})
	}
}

// AddRootCause adds the cause and the fixes of a result below the verdict.
func (d *Document) AddRootCause(set *result.Set) {
	causes, more := listCauses(set)
	d.Lead = append(d.Lead, causes, more)
}

// AddKeyFigure adds a prominent number to the first screen of a page. note may be empty.
func (d *Document) AddKeyFigure(label, value, note string) {
	d.KeyFigures = append(d.KeyFigures, KeyFigure{Label: label, Value: value, Note: note})
}

// AddSections appends sections, and numbers their anchors.
func (d *Document) AddSections(sections ...Section) {
	for _, s := range sections {
		s.ID = "part-" + strconv.Itoa(len(d.Sections)+1)
		d.Sections = append(d.Sections, s)
	}
}

// AddScenario appends the section that ends a page with the text of its scenario.
func (d *Document) AddScenario(yaml string) {
	d.Sections = append(d.Sections, ScenarioTextSection(SourceText(yaml)))
}

// WithMetadata returns a copy of the document that ends with details such as the kafkasim version.
func (d *Document) WithMetadata(metadata ...string) *Document {
	page := *d
	page.Metadata = metadata
	return &page
}

// PlainText formats sections that have no verdict as text without colours, wrapped at width columns.
func PlainText(width int, sections ...Section) []byte {
	out := &terminalWriter{Width: width, ShowAllTables: true, keepsWordsWhole: true}
	for _, s := range sections {
		s.writeTerminal(out)
	}
	return []byte(out.text.String())
}

// NewSection returns a section that starts with the given blocks. title may be empty.
func NewSection(title string, blocks ...Block) Section { return Section{Title: title, Blocks: blocks} }

// NewAnchoredSection returns a section that has the anchor id in an HTML page.
func NewAnchoredSection(id, title string, blocks ...Block) Section {
	return Section{ID: id, Title: title, Blocks: blocks}
}

// NewDetailSection returns an empty section that is marked as a detail.
func NewDetailSection(title string) Section {
	s := NewSection(title)
	s.MarkAsDetail()
	return s
}

// MarkAsDetail collapses the section in an HTML page. The terminal shows it only with ShowAllTables.
func (s *Section) MarkAsDetail() {
	s.IsCollapsed = true
	s.Visibility = InFullOutputAndPages
}

// AddRows extends the table at the top of the section. The first row that is added holds the column headers. Each
// row starts with its name, and a name that starts with a space is indented.
func (s *Section) AddRows(rows ...[]string) {
	t := s.topTable()
	for _, cells := range rows {
		if t.Headers == nil {
			t.Title = cells[0]
			t.Headers = cells[1:]
			continue
		}
		row := TableRow{Name: strings.TrimLeft(cells[0], " "), Cells: cells[1:]}
		if row.Name != cells[0] {
			row.IndentWidth = 2
		}
		t.Rows = append(t.Rows, row)
	}
}

// topTable returns the table at the top of the section, which it inserts if there is none.
func (s *Section) topTable() *Table {
	if len(s.Blocks) > 0 {
		if t, isTable := s.Blocks[0].(*Table); isTable {
			return t
		}
	}
	t := &Table{}
	s.Blocks = slices.Insert(s.Blocks, 0, Block(t))
	return t
}

// AddLine appends a labelled line. Consecutive lines are aligned.
func (s *Section) AddLine(label, text string) {
	s.Blocks = appendToList(s.Blocks, SummaryList{{Label: label, Text: text}})
}

// AddNotes appends the items of a bullet list.
func (s *Section) AddNotes(texts ...string) {
	s.Blocks = appendToList(s.Blocks, Bullets(StyleNormal, texts...))
}

// AddNotef appends a formatted item of a bullet list.
func (s *Section) AddNotef(format string, args ...any) { s.AddNotes(fmt.Sprintf(format, args...)) }

// AddHangingText appends a prefix and a text whose continuation lines are aligned with its start. If too few
// columns remain after the prefix, the text starts on a new line.
func (s *Section) AddHangingText(prefix, text string) {
	s.Blocks = append(s.Blocks, hangingText(prefix, text))
}

// AddUnwrappedText appends a line that the terminal does not wrap.
func (s *Section) AddUnwrappedText(text string) { s.Blocks = append(s.Blocks, unwrappedText(text)) }

// AddCharts appends charts, which are built only for an HTML page.
func (s *Section) AddCharts(build func() []*plot.Figure) {
	s.Blocks = append(s.Blocks, ChartGrid{Build: build})
}

// A listBlock is a block that consists of items.
type listBlock[E any] interface {
	~[]E
	Block
}

// appendToList appends items to the last block if that is a list of the same type, and otherwise starts a new list.
func appendToList[L listBlock[E], E any](blocks []Block, items L) []Block {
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
