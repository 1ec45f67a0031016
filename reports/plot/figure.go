// Package plot draws simulated and measured results as SVG and PNG figures. Equal inputs produce
// identical bytes. It uses the Okabe-Ito palette, which is safe for color-blind readers.
// Predictions are blue and measurements are orange, and their marker shapes differ as well.
package plot

import (
	"fmt"
	"image/color"
	"io"
	"slices"
	"strings"

	"gonum.org/v1/plot"
	"gonum.org/v1/plot/font"
	"gonum.org/v1/plot/plotter"
	"gonum.org/v1/plot/vg"
	"gonum.org/v1/plot/vg/draw"
	"gonum.org/v1/plot/vg/recorder"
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
	// Height is that of the area that Draw fills. The title, the legend and the margins add to it.
	Width, Height vg.Length
	LegendEntries []LegendEntry
	Draw          func(draw.Canvas)
}

// A LegendEntry is one item in a figure's legend.
type LegendEntry struct {
	text       string
	drawSymbol func(c draw.Canvas, box vg.Rectangle) // draws the entry's line, dot or swatch
}

// svgFont is the font declaration that vgsvg writes for each text.
const svgFont = "font-family:Liberation Sans;"

// renderSVG returns the figure as an SVG document, and the sheet on which it was drawn.
func (f *Figure) renderSVG(withTitle bool) (string, *sheet) {
	c := vgsvg.New(f.Width, f.fullHeight(withTitle))
	s := f.render(c, withTitle)
	var svg strings.Builder
	_, _ = c.WriteTo(&svg) // Writing to memory cannot fail.
	return svg.String(), s
}

// WriteSVG writes the figure as SVG. It fails only if writing to w fails.
func (f *Figure) WriteSVG(w io.Writer) error {
	text, _ := f.renderSVG(true)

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
	c := vgimg.NewWith(vgimg.UseWH(f.Width, f.fullHeight(true)), vgimg.UseDPI(pngDPI))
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

// render draws the optional title, the legend and the body of the figure.
func (f *Figure) render(canvas vg.CanvasSizer, withTitle bool) *sheet {
	s := &sheet{CanvasSizer: canvas}
	c := draw.New(s)
	FillRectangle(c, backgroundColour, c.Min, c.Max)
	c = draw.Crop(c, marginPoints, -marginPoints, marginPoints, -marginPoints)
	f.drawHeader(c, withTitle)
	c.Max.Y = c.Min.Y + f.Height
	f.Draw(c)
	return s
}

// fullHeight returns the height with the header and the margins.
func (f *Figure) fullHeight(withTitle bool) vg.Length {
	return f.drawHeader(draw.NewCanvas(&recorder.Canvas{}, 0, 0), withTitle) + f.Height + 2*marginPoints
}

// drawHeader draws the optional title and the legend at the top of c, and returns their height.
func (f *Figure) drawHeader(c draw.Canvas, withTitle bool) vg.Length {
	const symbolWidth, textIndent, entryGap, lineGap = 18, 22, 14, 5
	width := f.Width - 2*marginPoints
	at := vg.Point{X: c.Min.X, Y: c.Max.Y}
	writeLine := func(style draw.TextStyle, text string) {
		if withTitle && text != "" {
			c.FillText(style, at, Ellipsize(style, text, width))
			at.Y -= style.Font.Size + lineGap
		}
	}
	writeLine(TextStyle(titleFontSize, TextColour, true), f.Title)
	writeLine(TextStyle(subtitleFontSize, MutedColour, false), f.Subtitle)

	style := TextStyle(LabelFontSize, TextColour, false)
	for _, entry := range f.LegendEntries {
		text := Ellipsize(style, entry.text, width-textIndent)
		if at.X > c.Min.X && at.X+textIndent+style.Width(text) > c.Min.X+width {
			at = vg.Point{X: c.Min.X, Y: at.Y - LabelFontSize - lineGap}
		}
		entry.drawSymbol(c, vg.Rectangle{Min: vg.Point{Y: -LabelFontSize - 1}, Max: vg.Point{X: symbolWidth}}.Add(at))
		c.FillText(style, at.Add(vg.Point{X: textIndent}), text)
		at.X += textIndent + style.Width(text) + entryGap
	}
	if len(f.LegendEntries) > 0 {
		at.Y -= LabelFontSize + 2*lineGap
	}
	return c.Max.Y - at.Y
}

// StackPanels makes a figure draw panels one below the other, with the x axis of the last, and the labels of their
// markers above them.
func (f *Figure) StackPanels(panels []*plot.Plot, markers []Marker) {
	const panelGapPoints = 6
	last := panels[len(panels)-1]
	for _, p := range panels[:len(panels)-1] {
		p.X = last.X
		p.X.Label.Text = ""
	}
	align := func(c draw.Canvas) []draw.Canvas {
		tiles := draw.Tiles{Rows: len(panels), Cols: 1, PadY: panelGapPoints}
		return slices.Concat(plot.Align(slices.Collect(slices.Chunk(panels, 1)), tiles, c)...)
	}

	area := panels[0].DataCanvas(align(draw.NewCanvas(nil, f.Width-2*marginPoints, f.Height))[0])
	lane := newLabelLane(panels[0], markers, area.Size().X)
	f.Height += lane.height()
	f.Draw = func(c draw.Canvas) {
		rows := align(draw.Crop(c, 0, 0, 0, -lane.height()))
		for i, p := range panels {
			p.Draw(rows[i])
		}
		lane.draw(panels[0].DataCanvas(rows[0]))
	}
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
		FillRectangle(c, colour, box.Min, box.Max)
	}}
}

// DotLegend returns a legend entry for point markers.
func DotLegend(text string, style draw.GlyphStyle) LegendEntry {
	return LegendEntry{text, func(c draw.Canvas, box vg.Rectangle) {
		c.DrawGlyph(style, centerOf(box))
	}}
}

// NewPanel returns an empty plot in the style shared by all figures, with thin axes, a light grid and no frame.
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
		a.Tick.Label.Handler = tickHandler{plot.DefaultTextHandler}
		a.Color = MutedColour
		a.Tick.Color = MutedColour
		a.LineStyle.Width = 0.5
		a.Tick.LineStyle.Width = 0.5
		a.Tick.Length = 3
		a.Tick.Marker = LinearTicks{}
		a.Padding = 2
	}
	line := draw.LineStyle{Color: GridColour, Width: 0.4}
	p.Add(&plotter.Grid{Vertical: line, Horizontal: line})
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
