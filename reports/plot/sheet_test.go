package plot

import (
	"regexp"
	"strings"
	"testing"

	"gonum.org/v1/plot/vg/draw"
)

func TestOnlyTickLabelsAreOmitted(t *testing.T) {
	t.Parallel()
	f := Figure{Width: FigureWidth, Height: 100, Draw: func(c draw.Canvas) {
		style := TextStyle(TickFontSize, TextColour, false)
		c.FillText(style, c.Center(), "first")
		c.FillText(style, c.Center(), "covering")
		PlaceLabel(draw.Crop(c, 1, 0, 0, 0), style, c.Center(), "moved")
		c.FillText(NewPanel().X.Tick.Label, c.Center(), "tick")
	}}
	svg := f.InlineSVG()
	if !strings.Contains(svg, ">first<") || strings.Contains(svg, ">tick<") || !strings.Contains(svg, ">moved<") {
		t.Errorf("want all labels but the tick:\n%s", svg)
	}
	marked := regexp.MustCompile(`data-overlaps[^>]*>([^<]*)`).FindAllStringSubmatch(svg, -1)
	if len(marked) != 1 || marked[0][1] != "covering" {
		t.Errorf("the labels that are marked as overlapping are %q", marked)
	}
}
