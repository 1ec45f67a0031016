package plot

import (
	"strings"
	"testing"

	"gonum.org/v1/plot/vg/draw"
)

func TestLabelsCannotOverprint(t *testing.T) {
	t.Parallel()
	f := Figure{Width: FigureWidth, Height: 100, Draw: func(c draw.Canvas) {
		style := TextStyle(TickFontSize, TextColour, false)
		c.FillText(style, c.Center(), "first")
		c.FillText(style, c.Center(), "covering")
		PlaceLabel(draw.Crop(c, 1, 0, 0, 0), style, c.Center(), "moved")
	}}
	svg := f.InlineSVG()
	if !strings.Contains(svg, ">first<") || strings.Contains(svg, ">covering<") || !strings.Contains(svg, ">moved<") {
		t.Errorf("want the first label and the one that can move:\n%s", svg)
	}
}
