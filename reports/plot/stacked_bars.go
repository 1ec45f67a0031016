package plot

import (
	"strings"

	"gonum.org/v1/plot/vg"
	"gonum.org/v1/plot/vg/draw"
)

// A StackedBarChart compares totals and their parts, such as the bills of several providers.
type StackedBarChart struct {
	Title string
	Parts []string // names for the legend; at most six, which is the number of colors
	Rows  []StackedBar
}

// A StackedBar is one row of a StackedBarChart.
type StackedBar struct {
	BarRow
	Total Bar
	Parts []Bar // one per part of the chart
}

const stackedRowHeight = barNameHeight + barRowHeight + 3

// Figure returns the chart as a Figure, or nil if it is empty.
func (s *StackedBarChart) Figure() *Figure {
	if len(s.Rows) == 0 || len(s.Parts) == 0 {
		return nil
	}
	f := &Figure{Name: "stacked-bars", Title: s.Title, Width: FigureWidth, Draw: s.draw, tooltips: s.tooltips}
	for i, name := range s.Parts {
		f.LegendEntries = append(f.LegendEntries, AreaLegend(name, SeriesPalette[i]))
	}
	f.Height = f.titleHeight() + 2*marginPoints + LabelFontSize + 13 + f.extraLegendHeight() +
		vg.Length(stackedRowHeight*len(s.Rows))
	return f
}

func (s *StackedBarChart) draw(c draw.Canvas) {
	style := TextStyle(TickFontSize, TextColour, false)
	scale := 0.0
	labelWidth := vg.Length(0)
	for _, row := range s.Rows {
		scale = max(scale, row.Total.Value)
		labelWidth = max(labelWidth, style.Width(row.Total.Label))
	}
	for i, row := range s.Rows {
		top := c.Max.Y - vg.Length(stackedRowHeight*i)
		left := c.Min.X
		c.FillText(barNameStyle(row.BarRow), vg.Point{X: left, Y: top},
			Ellipsize(barNameStyle(row.BarRow), row.Name, c.Size().X))
		top -= barNameHeight
		for k, part := range row.Parts {
			if part.Value > 0 {
				right := left + (c.Size().X-labelWidth-2*barColumnInset)*vg.Length(part.Value/scale)
				FillRectangle(c, SeriesPalette[k], vg.Point{X: left, Y: top - barRowHeight + 4},
					vg.Point{X: right, Y: top})
				left = right
			}
		}
		c.FillText(style, vg.Point{X: left + barColumnInset, Y: top - 1}, row.Total.Label)
	}
}

func (s *StackedBarChart) tooltips(c draw.Canvas) (all []tooltip) {
	for i, row := range s.Rows {
		lines := []string{row.Name + ": " + row.Total.Label}
		top := c.Max.Y - vg.Length(stackedRowHeight*i)
		for k, part := range row.Parts {
			lines = append(lines, s.Parts[k]+": "+part.Label)
		}
		box := vg.Rectangle{Min: vg.Point{X: c.Min.X, Y: top - stackedRowHeight}, Max: vg.Point{X: c.Max.X, Y: top}}
		all = append(all, tooltip{box, strings.Join(lines, "\n")})
	}
	return all
}
