// Package plot draws simulated and measured results as SVG and PNG figures. Equal inputs produce
// identical bytes. It uses the Okabe-Ito palette, which is safe for color-blind readers.
// Predictions are blue and measurements are orange, and their marker shapes differ as well.
package plot

import (
	"fmt"
	"image/color"
	"io"
	"strings"

	"gonum.org/v1/plot"
	"gonum.org/v1/plot/font"
	"gonum.org/v1/plot/plotter"
	"gonum.org/v1/plot/vg"
	"gonum.org/v1/plot/vg/draw"
	"gonum.org/v1/plot/vg/vgimg"
	"gonum.org/v1/plot/vg/vgsvg"
)

// A Figure is a chart that can be written as SVG or PNG.
type Figure struct {
	Name           string // file name without extension, such as "leader.failover"
	Title          string
	Subtitle       string // smaller text below the title; may be empty
	HTMLCaption    string // caption shown with the figure on an HTML page; may be empty
	ShowsOnlyInput bool   // whether all curves merely follow the load that the scenario specifies
	Width, Height  vg.Length
	LegendEntries  []LegendEntry
	Draw           func(draw.Canvas)           // draws the area below the title and legend
	tooltips       func(draw.Canvas) []tooltip // returns the tooltips for the drawn area; may be nil
	// after drawing a time chart: the first and last time in seconds, and their x coordinates
	timeAxis string
}

// A LegendEntry is one item in a figure's legend.
type LegendEntry struct {
	text       string
	drawSymbol func(c draw.Canvas, box vg.Rectangle) // draws the entry's line, dot or swatch
}

// svgFont is the font declaration that vgsvg writes for each text.
const svgFont = "font-family:Liberation Sans;"

// svgText returns the SVG document of a canvas on which the figure was drawn.
func (f *Figure) svgText(c *vgsvg.Canvas) (string, error) {
	var svg strings.Builder
	if _, err := c.WriteTo(&svg); err != nil {
		return "", fmt.Errorf("drawing %s: %w", f.Name, err)
	}
	return svg.String(), nil
}

// WriteSVG writes the figure as SVG. It fails only if writing to w fails.
func (f *Figure) WriteSVG(w io.Writer) error {
	c := vgsvg.New(f.Width, f.Height)
	f.render(c, true)
	text, err := f.svgText(c)
	if err != nil {
		return err
	}

	// The layout uses the metrics of Liberation Sans, which Arial and Helvetica share.
	text = strings.ReplaceAll(text, svgFont, "font-family:Liberation Sans,Arial,Helvetica,sans-serif;")
	if _, err := io.WriteString(w, text); err != nil {
		return fmt.Errorf("writing %s: %w", f.Name, err)
	}
	return nil
}

// pngDPI is the resolution of PNG output, which is two pixels per point.
const pngDPI = 144

// WritePNG writes the figure as PNG. It fails only if writing to w fails.
func (f *Figure) WritePNG(w io.Writer) error {
	c := vgimg.NewWith(vgimg.UseWH(f.Width, f.Height), vgimg.UseDPI(pngDPI))
	f.render(c, true)
	if _, err := (vgimg.PngCanvas{Canvas: c}).WriteTo(w); err != nil {
		return fmt.Errorf("writing %s: %w", f.Name, err)
	}
	return nil
}

// Margin and font sizes, in points.
const (
	marginPoints     = 10
	titleFontSize    = 13
	subtitleFontSize = 10.5
	LabelFontSize    = 10.5
	TickFontSize     = 10
)

// render draws the optional title, the legend and the body of the figure, and returns its tooltips.
func (f *Figure) render(canvas vg.CanvasSizer, withTitle bool) []tooltip {
	c := draw.New(canvas)
	c.SetColor(backgroundColour)
	c.Fill(c.Rectangle.Path())
	c = draw.Crop(c, marginPoints, -marginPoints, marginPoints, -marginPoints)
	top := c.Max.Y
	if withTitle {
		c.FillText(TextStyle(titleFontSize, TextColour, true), vg.Point{X: c.Min.X, Y: top}, f.Title)
		top -= titleFontSize + 5
		if f.Subtitle != "" {
			c.FillText(TextStyle(subtitleFontSize, MutedColour, false), vg.Point{X: c.Min.X, Y: top}, f.Subtitle)
			top -= subtitleFontSize + 7
		}
	}
	if len(f.LegendEntries) > 0 {
		top = f.drawLegend(c, top) - LabelFontSize - 7
	}
	c.Max.Y = top - 6
	f.Draw(c)
	if f.tooltips == nil {
		return nil
	}
	return f.tooltips(c)
}

// titleHeight returns the height taken by the title and subtitle.
func (f *Figure) titleHeight() vg.Length {
	if f.Subtitle == "" {
		return titleFontSize + 5
	}
	return titleFontSize + subtitleFontSize + 12
}

// legendLineHeight is the distance between two lines of a legend, in points.
const legendLineHeight = LabelFontSize + 5

// A legendPosition is the place of a legend entry, with its text shortened to fit the figure.
type legendPosition struct {
	x    vg.Length // distance from the left margin
	line int
	text string
}

// layOutLegend places the legend entries side by side, wrapping as needed.
func (f *Figure) layOutLegend() []legendPosition {
	style := TextStyle(LabelFontSize, TextColour, false)
	width := f.Width - 2*marginPoints
	var positions []legendPosition
	var next legendPosition
	for _, k := range f.LegendEntries {
		next.text = Ellipsize(style, k.text, width-22)
		if next.x > 0 && next.x+22+style.Width(next.text) > width {
			next.x = 0
			next.line++
		}
		positions = append(positions, next)
		next.x += 22 + style.Width(next.text) + 14
	}
	return positions
}

// extraLegendHeight returns the height of the legend's lines after the first. The legend must not be
// empty.
func (f *Figure) extraLegendHeight() vg.Length {
	return legendLineHeight * vg.Length(f.layOutLegend()[len(f.LegendEntries)-1].line)
}

// drawLegend draws the legend and returns the top of its last line.
func (f *Figure) drawLegend(c draw.Canvas, top vg.Length) vg.Length {
	for i, at := range f.layOutLegend() {
		x, y := c.Min.X+at.x, top-legendLineHeight*vg.Length(at.line)
		f.LegendEntries[i].drawSymbol(c, vg.Rectangle{
			Min: vg.Point{X: x, Y: y - LabelFontSize - 1}, Max: vg.Point{X: x + 18, Y: y},
		})
		c.FillText(TextStyle(LabelFontSize, TextColour, false), vg.Point{X: x + 22, Y: y}, at.text)
	}
	return top - f.extraLegendHeight()
}

// TextStyle returns a sans-serif text style anchored at the upper left corner.
func TextStyle(size vg.Length, colour color.Color, bold bool) draw.TextStyle {
	f := font.Font{Typeface: "Liberation", Variant: "Sans", Size: size}
	if bold {
		f.Weight = 3 // 3 is the value of WeightBold in golang.org/x/image/font.
	}
	return draw.TextStyle{Color: colour, Font: f, YAlign: draw.YTop, Handler: plot.DefaultTextHandler}
}

// Blue is the color of predicted values. The palette is from Okabe and Ito, Color Universal Design (2008).
// The grays are specific to kafkasim.
var Blue = color.NRGBA{0x00, 0x72, 0xb2, 0xff}

// fill color of prediction intervals and ranges.
var (
	TranslucentBlue = color.NRGBA{0x56, 0xb4, 0xe9, 0x50}
	Orange          = color.NRGBA{0xd5, 0x5e, 0x00, 0xff} // color of measured values
	// color of recoveries and recommendations.
	green            = color.NRGBA{0x00, 0x9e, 0x73, 0xff}
	violet           = color.NRGBA{0x8a, 0x3f, 0x6e, 0xff} // color of fault markers
	faultShade       = color.NRGBA{0xcc, 0x79, 0xa7, 0x28} // shading while a fault lasts
	TextColour       = color.NRGBA{0x22, 0x22, 0x22, 0xff}
	MutedColour      = color.NRGBA{0x66, 0x66, 0x66, 0xff}
	GridColour       = color.NRGBA{0xe2, 0xe2, 0xe2, 0xff}
	backgroundColour = color.NRGBA{0xff, 0xff, 0xff, 0xff}
)

// translucent background behind labels.
var (
	labelBackground = color.NRGBA{0xff, 0xff, 0xff, 0xb0}
	warmupShade     = color.NRGBA{0x66, 0x66, 0x66, 0x18} // shading of the warm-up period
	// fill color of the range of measured values.
	TranslucentOrange = color.NRGBA{0xd5, 0x5e, 0x00, 0x38}
)

// SeriesPalette has the colors of the lines in a chart of several series.
var SeriesPalette = []color.NRGBA{
	Blue, Orange, green, {0xcc, 0x79, 0xa7, 0xff}, {0xe6, 0x9f, 0x00, 0xff}, {0x56, 0xb4, 0xe9, 0xff},
}

// LineLegend returns a legend entry for a line.
func LineLegend(text string, colour color.Color, dashes ...vg.Length) LegendEntry {
	return LegendEntry{text, func(c draw.Canvas, box vg.Rectangle) {
		y := centerOf(box).Y
		c.StrokeLine2(draw.LineStyle{Color: colour, Width: 1.6, Dashes: dashes}, box.Min.X, y, box.Max.X, y)
	}}
}

// AreaLegend returns a legend entry for a filled area.
func AreaLegend(text string, colour color.Color) LegendEntry {
	return LegendEntry{text, func(c draw.Canvas, box vg.Rectangle) {
		c.SetColor(colour)
		c.Fill(box.Path())
	}}
}

// DotLegend returns a legend entry for point markers.
func DotLegend(text string, style draw.GlyphStyle) LegendEntry {
	return LegendEntry{text, func(c draw.Canvas, box vg.Rectangle) {
		c.DrawGlyph(style, centerOf(box))
	}}
}

// NewPanel returns an empty plot in the style shared by all figures, with thin axes and no frame.
func NewPanel() *plot.Plot {
	p := plot.New()
	p.Title.TextStyle = TextStyle(LabelFontSize+0.5, TextColour, true)
	p.Title.TextStyle.XAlign = draw.XCenter
	p.Title.Padding = 4
	for _, a := range []*plot.Axis{&p.X, &p.Y} {
		a.Label.TextStyle.Font = TextStyle(LabelFontSize, TextColour, false).Font
		a.Label.TextStyle.Color = TextColour
		a.Tick.Label.Font = TextStyle(TickFontSize, TextColour, false).Font
		a.Tick.Label.Color = MutedColour
		a.Color = MutedColour
		a.Tick.Color = MutedColour
		a.LineStyle.Width = 0.5
		a.Tick.LineStyle.Width = 0.5
		a.Tick.Length = 3
		a.Padding = 2
	}
	return p
}

// FigureWidth is the width of a figure on a page, in points. A phone shows one figure at this size,
// and a desktop shows two side by side at 150 %.
const FigureWidth = 380

// Ellipsize replaces the middle of text with an ellipsis if the text is wider than width.
func Ellipsize(style draw.TextStyle, text string, width vg.Length) string {
	runes := []rune(text)
	for n := len(runes); style.Width(text) > width && n > 2; n-- {
		text = string(runes[:n/2]) + "…" + string(runes[len(runes)-n/2:])
	}
	return text
}

// NewGrid returns the light background grid of a panel.
func NewGrid() *plotter.Grid {
	g := plotter.NewGrid()
	g.Vertical = draw.LineStyle{Color: GridColour, Width: 0.4}
	g.Horizontal = g.Vertical
	return g
}
