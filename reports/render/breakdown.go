package render

import (
	_ "embed"

	"github.com/kafkasim/kafkasim/sim/format"
)

// breakdownStylesheet is part of a page only if the page has a breakdown.
//
//go:embed breakdown.css
var breakdownStylesheet string

// A breakdown divides a duration into parts. HTML shows it as a bar, and other outputs as a table.
type breakdown struct {
	title   string
	note    string          // context, such as a run or a time; may be empty
	parts   []breakdownPart // the largest first
	remarks []string        // sentences below the parts
}

// A breakdownPart is one segment of a bar.
type breakdownPart struct {
	label, cssColour string
	seconds, share   float64
}

// A breakdownList holds the breakdowns below the verdict of a page.
type breakdownList []breakdown

// tableBlocks returns the breakdown as a table, followed by its remarks.
func (b *breakdown) tableBlocks() []Block {
	t := &Table{Title: b.title, Headers: []string{"share", "time"}}
	if b.note != "" {
		t.Title += " (" + b.note + ")"
	}
	for _, p := range b.parts {
		t.Rows = append(t.Rows, TableRow{
			Name: p.label, Cells: []string{formatWaitShare(p.share), format.RoundedSeconds(p.seconds)},
		})
	}
	return append([]Block{t}, Paragraphs(PlainParagraph, b.remarks...)...)
}

func (l breakdownList) writeHTML(h *htmlWriter) {
	if len(l) == 0 {
		return
	}
	h.writef("<section id=\"waits\" class=\"breakdowns\">\n<h2>%s</h2>\n", waitsTitle)
	for i := range l {
		l[i].writeHTML(h)
	}
	h.writef("</section>\n")
}

// writeHTML writes the bar, and a legend that has all of its information as text and in the same order.
func (b *breakdown) writeHTML(h *htmlWriter) {
	const minShareWithText = 0.14 // On a phone, a narrower segment has no room for its share.
	h.writef("<div class=\"breakdown\">\n<p><b>%s</b> <span>%s</span></p>\n", b.title, b.note)
	h.writef("<div>\n<div class=\"breakdown-bar\" aria-hidden=\"true\">")
	for _, p := range b.parts {
		text := ""
		if p.share >= minShareWithText {
			text = formatWaitShare(p.share)
		}
		h.writef("<span style=\"flex-grow:%.1f;background:%s\" title=\"%s\">%s</span>",
			100*p.share, p.cssColour, p.label, text)
	}
	h.writef("</div>\n<ul>\n")
	for _, p := range b.parts {
		h.writef("<li><i style=\"background:%s\"></i><b>%s</b> %s <span>%s</span></li>\n",
			p.cssColour, formatWaitShare(p.share), p.label, format.RoundedSeconds(p.seconds))
	}
	h.writef("</ul>\n")
	for _, text := range b.remarks {
		h.writef("<p>%s</p>\n", text)
	}
	h.writef("</div>\n</div>\n")
}
