package render

import (
	_ "embed"
	"fmt"
	"html"
	"io"
	"slices"
	"strings"

	"github.com/kafkasim/kafkasim/internal/regex"
	"github.com/kafkasim/kafkasim/reports/audit"
	"github.com/kafkasim/kafkasim/reports/plot"
	"github.com/kafkasim/kafkasim/sim/format"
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

var wordBreakPattern = regex.Lazy(`([.,={_/]|\b\()(\pL)`)

// breakableHeading escapes a heading and allows line breaks after the punctuation in its long words,
// so that a narrow screen does not break a metric or key name between two letters.
func breakableHeading(text string) escapedHTML {
	const minLength = 20
	var escaped htmlWriter
	escaped.writef("%s", text)
	words := strings.Split(escaped.String(), " ")
	for i, word := range words {
		if displayWidth(word) >= minLength {
			words[i] = `<span class="long-word">` +
				wordBreakPattern().ReplaceAllString(word, "$1<wbr>$2") + "</span>"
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

// writeHTML writes the document as a self-contained page. Its header is the first screen.
func (d *document) writeHTML(w io.Writer) error {
	h := &htmlWriter{headingLevel: 1}
	h.writef("<!DOCTYPE html>\n<html lang=\"en\">\n<head>\n<meta charset=\"utf-8\">\n")
	h.writef("<meta name=\"viewport\" content=\"width=device-width, initial-scale=1\">\n" +
		"<meta name=\"color-scheme\" content=\"light dark\">\n")
	h.writef("<title>%s · kafkasim</title>\n<style>\n", d.title)
	h.WriteString(colourVariablesCSS() + stylesheet + d.stylesheet)
	if len(d.breakdowns) > 0 {
		h.WriteString(breakdownStylesheet)
	}
	h.writef("</style>\n</head>\n<body>\n<header>\n")
	d.writeFirstScreen(h)
	h.writef("</header>\n<main>\n")
	for _, s := range append([]section{d.caveatSection()}, d.sections...) {
		s.writeHTML(h)
	}
	h.writef("</main>\n")
	h.writeElement("footer", "faint", joinNonEmpty(d.metadata, " · "))
	h.writef("</body>\n</html>\n")
	if _, err := io.WriteString(w, h.String()); err != nil {
		return fmt.Errorf("writing the page: %w", err)
	}
	return nil
}

func (d *document) writeFirstScreen(h *htmlWriter) {
	h.writef("<p class=\"subject\"><b>%s</b> %s</p>\n", d.title, d.description)
	if d.verdict.notice != "" {
		h.writef("<p class=\"notice\"><a href=\"#caveats\">%s</a></p>\n", withInlineCode(d.verdict.notice))
	}
	h.writef("<div class=\"verdict %s\">\n<h1>", d.verdict.style.cssClass())
	if d.verdict.label != "" {
		h.writef("<span>%s:</span> ", format.Capitalize(d.verdict.label))
	}
	h.writef("%s</h1>\n", breakableHeading(d.verdict.headline))
	h.writeElement("p", "normal", d.verdict.details)
	d.guesses.writeHTML(h)
	h.writeElement("p", "basis", d.basis)
	h.writef("</div>\n")
	if len(d.overview) > 0 {
		h.writef("<div class=\"overview\">\n")
		for _, s := range d.overview {
			s.writeHTML(h)
		}
		h.writef("</div>\n")
	}

	layout := "with-text"
	if d.leadCharts != nil {
		layout = "text-only"
	} else if len(d.lead) == 0 { // A wide screen then has room for the key figures next to the chart.
		layout = "chart-only"
	}
	h.writef("<div class=\"lead %s\">\n<dl class=\"key-figures\">\n", layout)
	for _, f := range d.keyFigures {
		h.writef("<div class=\"%s\"><dt>%s</dt><dd><b>%s</b> %s</dd></div>\n",
			f.style.cssClass(), breakableHeading(f.label), f.value, f.note)
	}
	h.writef("</dl>\n")
	if d.chart != nil {
		if f := d.chart(); f != nil {
			h.writeFigure(f)
		}
	}
	section{blocks: d.lead}.writeHTML(h)
	h.writef("</div>\n")
	if d.leadCharts != nil {
		chartGrid{build: d.leadCharts}.writeHTML(h)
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
func (s style) cssClass() string {
	switch s {
	case styleBold:
		return "bold"
	case styleFaint:
		return "faint"
	case styleSuccess:
		return "good"
	case styleError:
		return "bad"
	case styleWarning:
		return "unsure"
	case styleNormal:
	}
	return "normal"
}

func (s section) writeHTML(h *htmlWriter) {
	if !s.visibility.isInPages() {
		return
	}
	body := &htmlWriter{headingLevel: h.headingLevel}
	if s.title != "" {
		body.headingLevel++
	}
	for _, b := range s.blocks {
		b.writeHTML(body)
	}
	if body.Len() == 0 {
		return
	}
	tag := "section"
	heading := "<h%d>%s</h%d>\n"
	if s.isCollapsed {
		tag = "details"
		heading = "<summary><h%d>%s</h%d></summary>\n"
	}
	if s.id == "" {
		h.writef("<%s>\n", tag)
	} else {
		h.writef("<%s id=\"%s\">\n", tag, s.id)
	}
	if s.title != "" {
		h.writef(heading, body.headingLevel, breakableHeading(s.title), body.headingLevel)
	}
	h.WriteString(body.String() + "</" + tag + ">\n")
}

func (p paragraph) writeHTML(h *htmlWriter) {
	if p.label == "" || p.text == "" {
		h.writeElement("p", p.style.cssClass(), p.text)
		return
	}
	h.writef("<p class=\"%s\"><b>%s</b> %s</p>\n", p.style.cssClass(), p.label, withInlineCode(p.text))
}

func (l bulletList) writeHTML(h *htmlWriter) {
	if len(l) == 0 {
		return
	}
	h.writef("<ul class=\"bullets\">\n")
	for _, item := range l {
		h.writeElement("li", item.style.cssClass(), item.text)
	}
	h.writef("</ul>\n")
}

func (l summaryList) writeHTML(h *htmlWriter) {
	if len(l) == 0 {
		return
	}
	h.writef("<dl class=\"summary\">\n")
	for i, line := range l {
		format := "<dt>%s</dt><dd class=\"%s\">%s</dd>\n"
		if line.label == suggestedFlagLabel {
			format = "<dt>%s</dt><dd class=\"%s\"><code>%s</code></dd>\n"
		}
		if line.label == ruleLabel {
			h.writef("<dt>%s</dt><dd><a href=\"%s\">%s</a></dd>\n", line.label, audit.HelpURL(line.text), line.text)
			continue
		}
		h.writef(format, l.labelAt(i), line.style.cssClass(), withInlineCode(line.text))
	}
	h.writef("</dl>\n")
}

func (l outcomeList) writeHTML(h *htmlWriter) {
	if len(l) == 0 {
		return
	}
	h.writef("<ul class=\"outcomes\">\n")
	for i := range l {
		o := &l[i]
		h.writef("<li class=\"%s\"><b class=\"word\">%s</b><div>", o.style.cssClass(), o.label)
		switch {
		case o.sectionID != "":
			h.writef("<a href=\"#%s\">%s</a>", o.sectionID, o.name)
		case o.isExpression:
			h.writef("<code>%s</code>", breakableHeading(o.name))
		default:
			h.writef("%s", o.name)
		}
		h.writeElement("b", "value", o.value)
		h.writeElement("p", "faint", o.evidence)
		for _, note := range o.notes {
			h.writeElement("p", "faint", note.fullText())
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

func (s sourceText) writeHTML(h *htmlWriter) {
	if s != "" {
		h.WriteString("<pre>" + html.EscapeString(SanitizeLines(string(s))) + "</pre>\n")
	}
}

// writeHTML writes the table. A phone shows each row of a wide table as a card, and a column with
// long cells is left-aligned and wraps.
func (t *table) writeHTML(h *htmlWriter) {
	const maxNumberWidth, maxPhoneWidth = 26, 42 // in characters
	if len(t.rows) == 0 {
		return
	}
	classes := make([]string, len(t.headers))
	for i := range t.headers {
		if slices.ContainsFunc(t.rows, func(r tableRow) bool { return displayWidth(r.cells[i]) > maxNumberWidth }) {
			classes[i] = ` class="text"`
		}
	}
	layout := "narrow"
	if t.staysTableOnPhone {
		layout = "compact"
	} else if t.width() > maxPhoneWidth {
		layout = "wide"
	}
	h.writef("<div class=\"table %s\"><table>\n<thead><tr><th>%s</th>", layout, t.title)
	for i, header := range t.headers {
		h.writef("<th"+classes[i]+">%s</th>", header.text)
	}
	h.writef("</tr></thead>\n<tbody>\n")
	for _, r := range t.rows {
		h.writef("<tr class=\"%s\"><th", r.style.cssClass())
		if r.indentWidth > 0 {
			h.writef(" class=\"indent\"")
		}
		h.writef(">%s</th>", r.name)
		for i, cell := range r.cells {
			class := classes[i]
			if s := r.styleOf(i); s != r.style {
				class = ` class="` + s.cssClass() + `"`
			}
			h.writef("<td"+class+" data-of=\"%s\">%s</td>", t.headers[i].text, cell)
		}
		h.writef("</tr>\n")
	}
	h.writef("</tbody>\n</table></div>\n")
}

// writeHTML lays out the charts side by side where there is room: in rows, or in columns if their
// heights are uneven.
func (g chartGrid) writeHTML(h *htmlWriter) {
	figures := g.build()
	class := "figures"
	if len(figures) == 0 {
		return
	}
	if g.hasUnevenHeights {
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
	h.writef("</figcaption>\n")
	if err := f.WriteInlineSVG(h); err != nil {
		panic(fmt.Sprintf("render: drawing into memory: %v", err))
	}
	h.writef("</figure>\n")
}
