package plot

import (
	"cmp"
	"image/color"
	"math"
	"strings"

	"gonum.org/v1/plot/vg"
	"gonum.org/v1/plot/vg/draw"
)

// A BarChart compares options, such as the variants of a scenario, by up to four measures. Each
// option is a row, and each measure is a column of bars that start at zero and are labelled with
// their values.
type BarChart struct {
	Title   string
	Caption string   // shown below the title on an HTML page; may be empty
	Parts   []string // names of the parts of stacked bars; at most six, which is the number of colors
	Rows    []BarRow
	Columns []BarColumn // most important first, because columns that do not fit are omitted
}

// A BarRow is one option in a BarChart.
type BarRow struct {
	Name     string
	Emphasis Emphasis
}

// Emphasis determines the color of the bars in a row.
type Emphasis uint8

// The values of Emphasis.
const (
	EmphasisNone        Emphasis = iota
	EmphasisRecommended          // green bars and a bold name
	EmphasisRejected             // gray bars
)

// A BarColumn is one measure in a BarChart.
type BarColumn struct {
	Title     string
	FullScale float64 // value of a bar of full length, unless a bar has a larger value
	Bars      []Bar   // one per row
	baseline  float64 // value that a line marks
}

// A Bar is one value in a BarChart.
type Bar struct {
	Value float64 // NaN if unknown
	Label string  // the formatted value
	Parts []Bar   // of a stacked bar, one for each part of the chart
	start float64 // value at which the bar begins
}

const (
	maxBarColumns  = 4
	barColumnInset = 4  // space on both sides of a column's content, in points
	barRowHeight   = 17 // height of a line of bars, in points
	barNameHeight  = 13 // height of a row's name if it is above the bars, in points
	barHeadingLine = 11 // height of a line of a column heading, in points
)

// A barLayout is a BarChart with its horizontal layout. Short row names are placed to the left of
// the bars, and long ones above them.
type barLayout struct {
	BarChart
	nameWidth, columnWidth vg.Length  // nameWidth is 0 if the names are above the bars
	headings               [][]string // lines of each column's heading
	headingLineCount       int
}

// Figure returns the chart as a Figure, or nil if it has no rows or no columns.
func (b *BarChart) Figure() *Figure {
	if len(b.Rows) == 0 || len(b.Columns) == 0 {
		return nil
	}
	l := &barLayout{BarChart: *b}
	for n := min(len(b.Columns), maxBarColumns); n > 0; n-- {
		if l.fitColumns(n) {
			break
		}
	}
	f := &Figure{
		Name: "bars", Title: b.Title, HTMLCaption: b.Caption, Width: FigureWidth, Height: l.rowOffset(len(b.Rows)),
		Draw: l.draw,
	}
	for i, name := range b.Parts {
		f.LegendEntries = append(f.LegendEntries, AreaLegend(name, SeriesPalette[i]))
	}
	return f
}

func barHeadingStyle() draw.TextStyle { return TextStyle(TickFontSize, MutedColour, true) }

func barNameStyle(row BarRow) draw.TextStyle {
	return TextStyle(LabelFontSize, TextColour, row.Emphasis == EmphasisRecommended)
}

// fitColumns keeps the first n columns and lays them out. It reports whether every word of their
// headings fits.
func (l *barLayout) fitColumns(n int) bool {
	const width, minColumnWidth = FigureWidth - 2*marginPoints, 78
	l.Columns = l.Columns[:n]
	l.nameWidth = 0
	l.headings = nil
	l.headingLineCount = 0
	for _, row := range l.Rows {
		l.nameWidth = max(l.nameWidth, barNameStyle(row).Width(row.Name)+2*barColumnInset)
	}
	if l.nameWidth > min(width/2, width-minColumnWidth*vg.Length(n)) {
		l.nameWidth = 0
	}
	l.columnWidth = (width - l.nameWidth) / vg.Length(n)
	fits := true
	for _, column := range l.Columns {
		lines := wrapWords(barHeadingStyle(), column.Title, l.columnWidth-2*barColumnInset)
		for i, line := range lines {
			lines[i] = Ellipsize(barHeadingStyle(), line, l.columnWidth-2*barColumnInset)
			fits = fits && lines[i] == line
		}
		l.headings = append(l.headings, lines)
		l.headingLineCount = max(l.headingLineCount, len(lines))
	}
	return fits
}

// wrapWords breaks text at spaces into lines of at most width. A longer word gets a line of its own.
func wrapWords(style draw.TextStyle, text string, width vg.Length) (lines []string) {
	for word := range strings.FieldsSeq(text) {
		if last := len(lines) - 1; last >= 0 && style.Width(lines[last]+" "+word) <= width {
			lines[last] += " " + word
		} else {
			lines = append(lines, word)
		}
	}
	return lines
}

// rowOffset returns the distance from the top of the chart to the top of a row.
func (l *barLayout) rowOffset(row int) vg.Length {
	height := barRowHeight + 4
	if l.nameWidth == 0 {
		height += barNameHeight
	}
	return vg.Length(barHeadingLine*l.headingLineCount + 4 + height*row)
}

func (l *barLayout) draw(c draw.Canvas) {
	for i, row := range l.Rows {
		top := c.Max.Y - l.rowOffset(i)
		style := barNameStyle(row)
		c.StrokeLine2(draw.LineStyle{Color: GridColour, Width: 0.6}, c.Min.X, top, c.Max.X, top)
		c.FillText(style, vg.Point{X: c.Min.X, Y: top - 4.5}, Ellipsize(style, row.Name, c.Size().X))
		addTooltip(draw.Crop(c, 0, 0, c.Size().Y-l.rowOffset(i+1), -l.rowOffset(i)), l.describeRow(i))
	}
	for k := range l.Columns {
		left := c.Min.X + l.nameWidth + l.columnWidth*vg.Length(k)
		for i, line := range l.headings[k] {
			lineOffset := vg.Length(barHeadingLine * (l.headingLineCount - len(l.headings[k]) + i))
			c.FillText(barHeadingStyle(), vg.Point{X: left, Y: c.Max.Y - lineOffset}, line)
		}
		l.drawBars(c, &l.Columns[k], left)
	}
}

// drawBars draws the bars of one column. Each has a baseline, and its label at its end.
func (l *barLayout) drawBars(c draw.Canvas, column *BarColumn, left vg.Length) {
	style := TextStyle(TickFontSize, TextColour, false)
	scale := column.FullScale
	labelWidth := vg.Length(0)
	for _, bar := range column.Bars {
		labelWidth = max(labelWidth, style.Width(bar.Label))
		if bar.Value > scale && !math.IsInf(bar.Value, 1) {
			scale = bar.Value
		}
	}
	fullLength := max(l.columnWidth-labelWidth-3*barColumnInset, 0)
	x := func(value float64) vg.Length { return left + fullLength*vg.Length(min(value/cmp.Or(scale, 1), 1)) }
	for i, bar := range column.Bars {
		bottom := c.Max.Y - l.rowOffset(i+1) + 2
		box := vg.Rectangle{
			Min: vg.Point{X: x(bar.start), Y: bottom + 3.5},
			Max: vg.Point{X: left, Y: bottom + barRowHeight - 3.5},
		}
		if bar.Value > 0 {
			box.Max.X = max(x(bar.Value), box.Min.X+1)
			bar.draw(c, box, l.Rows[i].Emphasis.colour())
		}
		baseline := x(column.baseline)
		c.StrokeLine2(
			draw.LineStyle{Color: TextColour, Width: 0.6},
			baseline,
			bottom+1,
			baseline,
			bottom+barRowHeight-1,
		)
		c.FillText(style, vg.Point{X: box.Max.X + barColumnInset, Y: bottom + barRowHeight - 3},
			Ellipsize(style, bar.Label, l.columnWidth-2*barColumnInset))
	}
}

func (b Bar) draw(c draw.Canvas, box vg.Rectangle, colour color.NRGBA) {
	if len(b.Parts) == 0 {
		FillRectangle(c, colour, box.Min, box.Max)
	}
	length := box.Size().X
	for i, part := range b.Parts {
		box.Max.X = box.Min.X + length*vg.Length(part.Value/b.Value)
		FillRectangle(c, SeriesPalette[i], box.Min, box.Max)
		box.Min.X = box.Max.X
	}
}

func (e Emphasis) colour() color.NRGBA {
	switch e {
	case EmphasisRecommended:
		return green
	case EmphasisRejected:
		return MutedColour
	case EmphasisNone:
	}
	return Blue
}

// describeRow returns the tooltip of a row, with its full name and its values.
func (l *barLayout) describeRow(row int) string {
	lines := []string{l.Rows[row].Name}
	for _, column := range l.Columns {
		lines = append(lines, column.Title+": "+column.Bars[row].Label)
		for i, part := range column.Bars[row].Parts {
			lines = append(lines, l.Parts[i]+": "+part.Label)
		}
	}
	return strings.Join(lines, "\n")
}
