package render

import (
	_ "embed"
	"fmt"
	"html"
	"io"
	"strings"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/reports/plot"
	"github.com/kafkasim/kafkasim/reports/verify"
)

//go:embed report.css
var stylesheet string

// WriteHTML writes the report of a result as a self-contained HTML page, without scripts, fonts or
// other external files. Equal results produce identical bytes. It fails only if writing to w fails.
func WriteHTML(w io.Writer, set *result.Set) error { return resultReport(set).writeHTML(w) }

// WriteVerificationHTML writes a comparison of simulated predictions with measurements of real
// Kafka as an HTML page. Its charts overlay the predicted and measured values.
func WriteVerificationHTML(w io.Writer, v *verify.Verification) error {
	return verificationReport(v).writeHTML(w)
}

// An htmlWriter builds an HTML page in memory.
type htmlWriter struct{ strings.Builder }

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

func (d *document) writeHTML(w io.Writer) error {
	h := &htmlWriter{}
	h.writef("<!DOCTYPE html>\n<html lang=\"en\">\n<head>\n<meta charset=\"utf-8\">\n")
	h.writef("<meta name=\"viewport\" content=\"width=device-width, initial-scale=1\">\n<meta name=\"color-scheme\" content=\"light dark\">\n")
	h.writef("<title>%s · kafkasim</title>\n<style>\n", d.title)
	h.WriteString(colourVariablesCSS() + stylesheet)
	h.writef("</style>\n</head>\n<body>\n<header>\n<h1>%s</h1>\n", d.title)
	h.writef("<p class=\"parts\">")
	for i, part := range d.subtitleItems {
		if i > 0 {
			h.writef(" · ")
		}
		h.writef("<span>%s</span>", part)
	}
	h.writef("</p>\n")
	if d.description != "" {
		h.writef("<p class=\"lead\">%s</p>\n", d.description)
	}
	h.writef("<nav>")
	for i := range d.sections {
		h.writef("<a href=\"#%s\">%s</a> ", d.sections[i].id, d.sections[i].title)
	}
	h.writef("</nav>\n</header>\n<main>\n")
	for i := range d.sections {
		d.sections[i].writeHTML(h, 2)
	}
	h.writef("</main>\n</body>\n</html>\n")
	if _, err := io.WriteString(w, h.String()); err != nil {
		return fmt.Errorf("writing the page: %w", err)
	}
	return nil
}

// colourVariablesCSS returns the CSS rules that define the chart colours for the light and dark
// themes.
func colourVariablesCSS() string {
	var light, dark strings.Builder
	for _, v := range plot.CSSVariables() {
		fmt.Fprintf(&light, "--%s:%s;", v.Name, v.LightThemeColour)
		fmt.Fprintf(&dark, "--%s:%s;", v.Name, v.DarkThemeColour)
	}
	return ":root{" + light.String() + "}\n@media screen and (prefers-color-scheme:dark){:root{" + dark.String() + "}}\n"
}

func (s *section) writeHTML(h *htmlWriter, headingLevel int) {
	h.writef("<section id=\"%s\">\n<h%d>%s</h%d>\n", s.id, headingLevel, s.title, headingLevel)
	for i := range s.blocks {
		s.blocks[i].writeHTML(h, headingLevel)
	}
	h.writef("</section>\n")
}

func (c *contentBlock) writeHTML(h *htmlWriter, headingLevel int) {
	switch {
	case c.paragraph != nil:
		h.writef("<p class=\"%s\">", c.paragraph.style.cssClass())
		if c.paragraph.label != "" {
			h.writef("<b>%s</b> ", c.paragraph.label)
		}
		h.writef("%s</p>\n", c.paragraph.text)
	case len(c.summaryLines) > 0:
		writeSummaryHTML(h, c.summaryLines)
	case len(c.rackDiagram) > 0:
		writeRacksHTML(h, c.rackDiagram)
	case len(c.timeline) > 0:
		writeTimelineHTML(h, c.timeline)
	case c.table != nil:
		c.table.writeHTML(h)
	case len(c.verdicts) > 0:
		writeVerdictsHTML(h, c.verdicts)
	case len(c.recordLosses) > 0:
		for i := range c.recordLosses {
			c.recordLosses[i].writeHTML(h, headingLevel+1)
		}
	case len(c.figures) > 0:
		writeFiguresHTML(h, c.figures, c.hasUnevenFigureHeights)
	case c.preformattedText != "":
		h.writef("<pre>")
		h.WriteString(html.EscapeString(SanitizeLines(c.preformattedText)))
		h.writef("</pre>\n")
	case len(c.collapsedSections) > 0:
		for i := range c.collapsedSections {
			s := &c.collapsedSections[i]
			h.writef("<details>\n<summary>%s</summary>\n", s.title)
			for i := range s.blocks {
				s.blocks[i].writeHTML(h, headingLevel+1)
			}
			h.writef("</details>\n")
		}
	}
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

func writeVerdictsHTML(h *htmlWriter, verdicts []verdictEntry) {
	h.writef("<ul class=\"verdicts\">\n")
	for _, v := range verdicts {
		h.writef("<li class=\"%s\"><b class=\"word\">%s</b><div>", v.style.cssClass(), v.verdictLabel)
		if v.detailsSectionID != "" {
			h.writef("<a href=\"#%s\"><code>%s</code></a>", v.detailsSectionID, v.objectiveOrScenarioName)
		} else {
			h.writef("<code>%s</code>", v.objectiveOrScenarioName)
		}
		if v.evidenceText != "" {
			h.writef("<p>%s</p>", v.evidenceText)
		}
		h.writef("</div></li>\n")
	}
	h.writef("</ul>\n")
}

func (l *recordLossEntry) writeHTML(h *htmlWriter, headingLevel int) {
	h.writef("<article class=\"loss\">\n<h%d><code>%s</code></h%d>\n<dl>", headingLevel, l.metricName, headingLevel)
	for _, f := range l.statistics {
		if f.value != "" {
			h.writef("<div><dt>%s</dt><dd>%s</dd></div>", f.name, f.value)
		}
	}
	h.writef("</dl>\n<p>%s</p>\n</article>\n", l.explanation)
}

func (t *table) writeHTML(h *htmlWriter) {
	h.writef("<table>\n<thead><tr><th>%s</th>", t.title)
	for _, head := range t.headers {
		h.writef("<th>%s</th>", head.text)
	}
	h.writef("</tr></thead>\n<tbody>\n")
	for _, r := range t.rows {
		h.writef("<tr class=\"%s\"><th", r.style.cssClass())
		if r.indentWidth > 0 {
			h.writef(" class=\"indent\"")
		}
		h.writef(">%s</th>", r.name)
		for i, f := range r.cells {
			h.writef("<td data-of=\"%s\">%s</td>", t.headers[i].text, f)
		}
		h.writef("</tr>\n")
	}
	h.writef("</tbody>\n</table>\n")
}

// writeFiguresHTML lays out figures side by side where there is room: in rows, or in columns if
// their heights are uneven.
func writeFiguresHTML(h *htmlWriter, figures []*plot.Figure, unevenHeights bool) {
	class := "figures"
	if unevenHeights {
		class = "uneven"
	}
	h.writef("<div class=\"%s\">\n", class)
	for _, f := range figures {
		h.writef("<figure id=\"%s\">\n<figcaption><b>%s</b>", "figure-"+f.Name, f.Title)
		if f.HTMLCaption != "" {
			h.writef(" <span>%s</span>", f.HTMLCaption)
		}
		h.writef("</figcaption>\n")
		if err := f.WriteInlineSVG(h); err != nil {
			panic(fmt.Sprintf("render: drawing into memory: %v", err))
		}
		h.writef("</figure>\n")
	}
	h.writef("</div>\n")
}
