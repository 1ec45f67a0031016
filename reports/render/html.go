package render

import (
	_ "embed"
	"fmt"
	"html"
	"io"
	"strings"

	"github.com/kafkasim/kafkasim/reports/plot"
	"github.com/kafkasim/kafkasim/sim/format"
	"github.com/kafkasim/kafkasim/sim/regex"
)

//go:embed report.css
var stylesheet string

// Stylesheet returns the CSS of a report, including the colours of the light and dark themes.
func Stylesheet() string {
	return colourVariablesCSS() + stylesheet + breakdownStylesheet + pathStylesheet
}

// An htmlWriter builds an HTML page in memory.
type htmlWriter struct {
	strings.Builder
	headingLevel int // level of the heading of the enclosing section
}

// writef appends formatted text. It sanitizes and HTML-escapes string arguments, and joins numbers
// to their units with non-breaking spaces.
func (h *htmlWriter) writef(format string, args ...any) {
	for i, a := range args {
		if text, ok := a.(string); ok {
			joined := strings.Join(splitKeepingUnits(sanitizeLine(text), "\u00a0"), " ")
			args[i] = html.EscapeString(strings.ReplaceAll(joined, " … ", "\u00a0…\u00a0"))
		}
	}
	h.WriteString(fmt.Sprintf(format, args...))
}

// escapedHTML is escaped text that writef inserts as it is.
type escapedHTML string

// minLongWordWidth is the number of characters from which a word may be broken.
const minLongWordWidth = 20

var wordBreakPattern = regex.Lazy(`([.,={_/]|\b\()(\pL)|(\p{Ll})(\p{Lu})`)

// breakableHeading escapes a heading and allows line breaks between the parts of its long words,
// so that a narrow screen does not break a metric or key name between two letters.
func breakableHeading(text string) escapedHTML {
	var escaped htmlWriter
	escaped.writef("%s", text)
	words := strings.Split(escaped.String(), " ")
	for i, word := range words {
		if displayWidth(word) >= minLongWordWidth {
			words[i] = `<span class="long-word">` +
				wordBreakPattern().ReplaceAllString(word, "$1$3<wbr>$2$4") + "</span>"
		}
	}
	return escapedHTML(strings.Join(words, " "))
}

var codeSpanPattern = regex.Lazy("`([^`]+)`")

// withInlineCode escapes a text and turns its `code spans` into code elements.
func withInlineCode(text string) escapedHTML {
	var escaped htmlWriter
	escaped.writef("%s", text)
	if !strings.Contains(text, "`") {
		return escapedHTML(escaped.String())
	}
	return escapedHTML(codeSpanPattern().ReplaceAllString(escaped.String(), "<code>$1</code>"))
}

// writeElement writes an element with a class and a text, unless the text is empty.
func (h *htmlWriter) writeElement(tag, class, text string) {
	if text != "" {
		h.writef("<%s class=\"%s\">%s</%s>\n", tag, class, withInlineCode(text), tag)
	}
}

// WriteHTML writes the document as a self-contained page. Its header is the first screen.
func (d *Document) WriteHTML(w io.Writer) error {
	h := &htmlWriter{headingLevel: 1}
	h.writef("<!DOCTYPE html>\n<html lang=\"en\">\n<head>\n<meta charset=\"utf-8\">\n")
	h.writef("<meta name=\"viewport\" content=\"width=device-width, initial-scale=1\">\n" +
		"<meta name=\"color-scheme\" content=\"light dark\">\n")
	h.writef("<title>%s · kafkasim</title>\n<style>\n", d.Title)
	h.WriteString(colourVariablesCSS() + stylesheet + d.stylesheet)
	if len(d.breakdowns) > 0 {
		h.WriteString(breakdownStylesheet)
	}
	h.writef("</style>\n</head>\n<body>\n<header>\n")
	d.writeFirstScreen(h)
	h.writef("</header>\n<main>\n")
	for _, s := range append([]Section{d.caveatSection()}, d.Sections...) {
		s.writeHTML(h)
	}
	h.writef("</main>\n")
	h.writeElement("footer", "faint", JoinNonEmpty(d.Metadata, " · "))
	h.writef("</body>\n</html>\n")
	if _, err := io.WriteString(w, h.String()); err != nil {
		return fmt.Errorf("writing the page: %w", err)
	}
	return nil
}

func (d *Document) writeFirstScreen(h *htmlWriter) {
	h.writef("<p class=\"subject\"><b>%s</b> %s</p>\n", d.Title, d.description)
	if d.Verdict.Notice != "" {
		h.writef("<p class=\"notice\"><a href=\"#caveats\">%s</a></p>\n", withInlineCode(d.Verdict.Notice))
	}
	h.writef("<div class=\"verdict %s\">\n<h1>", d.Verdict.Style.cssClass())
	if d.Verdict.Label != "" {
		h.writef("<span>%s:</span> ", format.Capitalize(d.Verdict.Label))
	}
	h.writef("%s</h1>\n", breakableHeading(d.Verdict.Headline))
	h.writeElement("p", "normal", d.Verdict.Details)
	d.Guesses.writeHTML(h)
	h.writeElement("p", "basis", d.Basis)
	h.writef("</div>\n")
	if len(d.overview) > 0 {
		h.writef("<div class=\"overview\">\n")
		for _, s := range d.overview {
			s.writeHTML(h)
		}
		h.writef("</div>\n")
	}

	layout := "with-text"
	besideChart, belowChart := d.Lead, []Block(nil)
	if d.moreCharts != nil {
		besideChart, belowChart = splitAt(d.Lead, 1)
	} else if len(d.Lead) == 0 { // A wide screen then has room for the key figures next to the chart.
		layout = "chart-only"
	}
	h.writef("<div class=\"lead %s\">\n<dl class=\"key-figures\">\n", layout)
	for _, f := range d.KeyFigures {
		h.writef("<div class=\"%s\"><dt>%s</dt><dd><b>%s</b> %s</dd></div>\n",
			f.Style.cssClass(), breakableHeading(f.Label), f.Value, f.Note)
	}
	h.writef("</dl>\n")
	if d.Chart != nil {
		if f := d.Chart(); f != nil {
			h.writeFigure(f)
		}
	}
	Section{Blocks: besideChart}.writeHTML(h)
	h.writef("</div>\n")
	Section{ID: "fixes", Blocks: belowChart}.writeHTML(h)
	if d.moreCharts != nil {
		ChartGrid{Build: d.moreCharts}.writeHTML(h)
	}
	d.breakdowns.writeHTML(h)
}

// colourVariablesCSS returns the CSS rules that define the chart colours for the light and dark
// themes.
func colourVariablesCSS() string {
	var light, dark strings.Builder
	for _, v := range plot.CSSVariables() {
		fmt.Fprintf(&light, "--%s:%s;", v.Name, v.LightThemeColour)
		fmt.Fprintf(&dark, "--%s:%s;", v.Name, v.DarkThemeColour)
	}
	return ":root{" + light.String() + "}\n@media screen and (prefers-color-scheme:dark){:root{" + dark.String() +
		"}}\n"
}

// cssClass returns the name of the style's class in the style sheet.
func (s Style) cssClass() string {
	switch s {
	case StyleBold:
		return "bold"
	case StyleFaint:
		return "faint"
	case StyleSuccess:
		return "good"
	case StyleError:
		return "bad"
	case StyleWarning:
		return "unsure"
	case StyleNormal:
	}
	return "normal"
}

func (s Section) writeHTML(h *htmlWriter) {
	if !s.Visibility.isInPages() {
		return
	}
	body := &htmlWriter{headingLevel: h.headingLevel}
	if s.Title != "" {
		body.headingLevel++
	}
	for _, b := range s.Blocks {
		b.writeHTML(body)
	}
	if body.Len() == 0 {
		return
	}
	tag := "section"
	heading := "<h%d>%s</h%d>\n"
	if s.IsCollapsed {
		tag = "details"
		heading = "<summary><h%d>%s</h%d></summary>\n"
	}
	if s.ID == "" {
		h.writef("<%s>\n", tag)
	} else {
		h.writef("<%s id=\"%s\">\n", tag, s.ID)
	}
	if s.Title != "" {
		h.writef(heading, body.headingLevel, breakableHeading(s.Title), body.headingLevel)
	}
	h.WriteString(body.String() + "</" + tag + ">\n")
}

func (p Paragraph) writeHTML(h *htmlWriter) {
	if p.Label == "" || p.Text == "" {
		h.writeElement("p", p.Style.cssClass(), p.Text)
		return
	}
	h.writef("<p class=\"%s\"><b>%s</b> %s</p>\n", p.Style.cssClass(), p.Label, withInlineCode(p.Text))
}

func (l BulletList) writeHTML(h *htmlWriter) {
	if len(l) == 0 {
		return
	}
	h.writef("<ul class=\"bullets\">\n")
	for _, item := range l {
		h.writeElement("li", item.Style.cssClass(), item.Text)
	}
	h.writef("</ul>\n")
}

func (l SummaryList) writeHTML(h *htmlWriter) {
	if len(l) == 0 {
		return
	}
	h.writef("<dl class=\"summary\">\n")
	for i, line := range l {
		format := "<dt>%s</dt><dd class=\"%s\">%s</dd>\n"
		if line.Label == SuggestedFlagLabel {
			format = "<dt>%s</dt><dd class=\"%s\"><code>%s</code></dd>\n"
		}
		if line.URL != "" {
			h.writef("<dt>%s</dt><dd><a href=\"%s\">%s</a></dd>\n", line.Label, line.URL, line.Text)
			continue
		}
		h.writef(format, l.labelAt(i), line.Style.cssClass(), withInlineCode(line.Text))
	}
	h.writef("</dl>\n")
}

func (l OutcomeList) writeHTML(h *htmlWriter) {
	if len(l) == 0 {
		return
	}
	h.writef("<ul class=\"outcomes\">\n")
	for i := range l {
		o := &l[i]
		h.writef("<li class=\"%s\"><b class=\"word\">%s</b><div>", o.Style.cssClass(), o.Label)
		switch {
		case o.SectionID != "":
			h.writef("<a href=\"#%s\">%s</a>", o.SectionID, o.Name)
		case o.isExpression:
			h.writef("<code>%s</code>", breakableHeading(o.Name))
		default:
			h.writef("%s", o.Name)
		}
		h.writeElement("b", "value", o.value)
		h.writeElement("p", "faint", o.Evidence)
		for _, note := range o.Notes {
			h.writeElement("p", "faint", note.FullText())
		}
		h.writef("</div></li>\n")
	}
	h.writef("</ul>\n")
}

func (l timeline) writeHTML(h *htmlWriter) {
	if len(l) == 0 {
		return
	}
	h.writef("<dl class=\"timeline\">\n")
	for _, e := range l {
		h.writef("<div><dt>%s</dt><dd>%s</dd></div>\n", e.timestamp, e.text)
	}
	h.writef("</dl>\n")
}

func (d rackDiagram) writeHTML(h *htmlWriter) {
	if len(d) == 0 {
		return
	}
	h.writef("<div class=\"racks\">\n")
	for _, rack := range d {
		h.writef("<div class=\"rack\"><b>%s</b>\n<ul>\n", rack.title)
		for _, m := range rack.machines {
			if m.Outcome == "" {
				h.writef("<li>%s</li>\n", m.Name)
				continue
			}
			h.writef("<li class=\"bad\">%s <span>%s</span></li>\n", m.Name, m.Outcome)
		}
		h.writef("</ul></div>\n")
	}
	h.writef("</div>\n")
}

func (s SourceText) writeHTML(h *htmlWriter) {
	if s != "" {
		h.WriteString("<pre>" + html.EscapeString(SanitizeLines(string(s))) + "</pre>\n")
	}
}

// writeHTML lays out the charts side by side where there is room: in rows, or in columns if their
// heights are uneven.
func (g ChartGrid) writeHTML(h *htmlWriter) {
	figures := g.Build()
	class := "figures"
	if len(figures) == 0 {
		return
	}
	if g.HasUnevenHeights {
		class = "uneven"
	}
	h.writef("<div class=\"%s\">\n", class)
	for _, f := range figures {
		h.writeFigure(f)
	}
	h.writef("</div>\n")
}

func (h *htmlWriter) writeFigure(f *plot.Figure) {
	h.writef("<figure id=\"%s\">\n<figcaption><b>%s</b>", "figure-"+f.Name, breakableHeading(f.Title))
	if f.HTMLCaption != "" {
		h.writef(" <span>%s</span>", f.HTMLCaption)
	}
	h.WriteString("</figcaption>\n" + f.InlineSVG() + "</figure>\n")
}
