package render

import (
	_ "embed"
	"fmt"
	"slices"

	"github.com/kafkasim/kafkasim/models/result"
)

// pathStylesheet is part of a page only if the page has a path.
//
//go:embed path.css
var pathStylesheet string

// The dimensions of a pathDiagram, in CSS pixels. Two lanes fit on a phone without scaling.
const (
	laneWidth       = 172
	lanePadding     = 16 // between a box and the edge of its lane, where long arrows run
	laneGap         = 4
	laneTitleHeight = 28
	boxWidth        = laneWidth - 2*lanePadding
	boxPadding      = 6
	boxLineHeight   = 16
	boxRowGap       = 22
	arrowheadLength = 6
	arrowheadWidth  = 4 // on each side of the line
	trackCount      = 3 // long arrows that can run side by side
	trackGap        = 3
	maxBoxTextWidth = 20 // in characters
)

// A pathDiagram draws the steps of a path as boxes from top to bottom, with a lane for each cluster.
type pathDiagram struct {
	path   *result.Path
	lanes  []string // cluster names
	boxes  []pathBox
	height int
}

// A pathBox is the box of one step.
type pathBox struct {
	lane, row int
	top       int
	lines     []Bullet
}

func (b *pathBox) left() int   { return b.lane*(laneWidth+laneGap) + lanePadding }
func (b *pathBox) centre() int { return b.left() + boxWidth/2 }
func (b *pathBox) height() int { return len(b.lines)*boxLineHeight + 2*boxPadding }

// newPathDiagram puts each step in the first row that is below its sources and the earlier boxes of its lane.
func newPathDiagram(path *result.Path) *pathDiagram {
	d := &pathDiagram{path: path}
	nextRowByLane := map[int]int{}
	rows := 0
	for i := range path.Steps {
		s := &path.Steps[i]
		if !slices.Contains(d.lanes, s.Cluster) {
			d.lanes = append(d.lanes, s.Cluster)
		}
		b := pathBox{lane: slices.Index(d.lanes, s.Cluster), lines: boxLines(s, path.IsCounted())}
		b.row = nextRowByLane[b.lane]
		for _, source := range s.After {
			if source < i {
				b.row = max(b.row, d.boxes[source].row+1)
			}
		}
		d.boxes = append(d.boxes, b)
		nextRowByLane[b.lane] = b.row + 1
		rows = max(rows, b.row+1)
	}
	top := lanePadding
	if d.lanes[0] != "" {
		top = laneTitleHeight
	}
	for row := range rows {
		for i := range d.boxes {
			if b := &d.boxes[i]; b.row == row {
				b.top = top
				d.height = max(d.height, top+b.height())
			}
		}
		top = d.height + boxRowGap
	}
	d.height += lanePadding
	return d
}

func boxLines(s *result.PathStep, isPathCounted bool) []Bullet {
	lines := []Bullet{{s.Name, StyleBold}}
	if s.Standby != "" {
		lines = append(lines, Bullet{"to " + s.Standby, StyleFaint})
	}
	add := func(count result.Figure, verb string, st Style) {
		switch number := FormatPathCount(count); {
		case !(count > 0):
		case len(number)+len(verb) < maxBoxTextWidth:
			lines = append(lines, Bullet{number + " " + verb, st})
		default:
			lines = append(lines, Bullet{number, st}, Bullet{verb, st})
		}
	}
	add(s.Lost, "lost", StyleError)
	add(s.Duplicated, "duplicated", StyleWarning)
	add(s.Deduplicated, "deduplicated", StyleSuccess)
	if isPathCounted && (!s.Lost.Known() || !s.Duplicated.Known()) {
		lines = append(lines, Bullet{"not fully counted", StyleFaint})
	}
	return lines
}

func (d *pathDiagram) writeHTML(h *htmlWriter) {
	width := len(d.lanes)*(laneWidth+laneGap) - laneGap
	h.writef("<div class=\"path-diagram\"><svg viewBox=\"0 0 %d %d\" "+
		"style=\"width:%dpx;max-width:100%%;min-width:%dpx\" role=\"img\" aria-label=\"%s\">\n",
		width, d.height, width, width*4/5, "The steps from "+d.path.From+" to "+d.path.To+", as listed in the table")
	for i, name := range d.lanes {
		left := i * (laneWidth + laneGap)
		if name != "" {
			h.writef("<g class=\"lane\"><rect x=\"%d\" width=\"%d\" height=\"%d\" rx=\"8\"/><text x=\"%d\" "+
				"y=\"%d\">%s</text></g>\n",
				left, laneWidth, d.height, left+laneWidth/2, boxLineHeight+2, elideMiddle(name, maxBoxTextWidth))
		}
	}
	longArrows := 0
	for i := range d.boxes {
		for _, source := range d.path.Steps[i].After {
			from, to := &d.boxes[source], &d.boxes[i]
			if to.row == from.row+1 {
				h.WriteString(shortArrow(from, to))
			} else {
				h.WriteString(longArrow(from, to, longArrows%trackCount))
				longArrows++
			}
		}
	}
	for i := range d.boxes {
		d.boxes[i].writeHTML(h, &d.path.Steps[i])
	}
	h.writef("</svg></div>\n")
}

// shortArrow returns the SVG of an arrow from the bottom of a box to the top of one in the next row.
func shortArrow(from, to *pathBox) string {
	shift := (to.lane - from.lane) * boxWidth / 4 // Keep arrows between lanes apart from those within a lane.
	shift = min(max(shift, -boxWidth/4), boxWidth/4)
	x1 := from.centre() + shift
	x2 := to.centre() - shift
	y1 := to.top - boxRowGap
	y2 := to.top - arrowheadLength
	return fmt.Sprintf("<path class=\"arrow\" d=\"M%d %dV%dC%d %d %d %d %d %d\"/><path d=\"M%d %dl%d %dh%dz\"/>\n",
		x1, from.top+from.height(), y1, x1, y2, x2, y1, x2, y2, x2, to.top, -arrowheadWidth, -arrowheadLength,
		2*arrowheadWidth)
}

// longArrow returns the SVG of an arrow between the sides of two boxes. It passes the boxes in between at the edge
// of the target's lane.
func longArrow(from, to *pathBox, track int) string {
	x1 := from.left()
	x2 := to.left()
	outward := -1
	if from.lane < to.lane {
		x1 += boxWidth
	} else if from.lane > to.lane {
		x2 += boxWidth
		outward = 1
	}
	y2 := to.top + to.height()/2 - arrowheadWidth // Arrows enter above the middle of a side, and leave below it.
	return fmt.Sprintf("<path class=\"arrow\" d=\"M%d %dH%dV%dH%d\"/><path d=\"M%d %dl%d %dv%dz\"/>\n",
		x1, from.top+from.height()/2+arrowheadWidth, x2+outward*(lanePadding-1-track*trackGap), y2, x2,
		x2, y2, outward*arrowheadLength, -arrowheadWidth, 2*arrowheadWidth)
}

func (b *pathBox) writeHTML(h *htmlWriter, s *result.PathStep) {
	const baseline = 12 // from the top of a line
	h.writef("<g class=\"step %s %s\"><title>%s</title><rect x=\"%d\" y=\"%d\" width=\"%d\" height=\"%d\"/>",
		string(s.Kind), styleOfCounts(s.Lost, s.Duplicated).cssClass(), s.Name, b.left(), b.top, boxWidth, b.height())
	for i, line := range b.lines {
		if i == 0 || line.Style == StyleFaint { // These lines have the user's names.
			line.Text = elideMiddle(line.Text, maxBoxTextWidth)
		}
		h.writef("<text class=\"%s\" x=\"%d\" y=\"%d\">%s</text>",
			line.Style.cssClass(), b.centre(), b.top+boxPadding+i*boxLineHeight+baseline, line.Text)
	}
	h.writef("</g>\n")
}
