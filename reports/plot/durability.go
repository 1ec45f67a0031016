package plot

import (
	"math"
	"strings"

	"gonum.org/v1/plot/vg"
	"gonum.org/v1/plot/vg/draw"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/reports/compare/vary"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// DurabilityFigure plots the durability of each scenario variant next to its costs: latency, write
// unavailability and price. It returns nil if the runs are not from the yearly model or all
// variants have the same values.
func DurabilityFigure(t *vary.Table) *Figure {
	d := &durabilityChart{variantNames: make([]string, len(t.Runs))}
	for i := range t.Runs {
		if t.Runs[i].Set.Years == nil {
			return nil
		}
		if d.variantNames[i] = t.RowName(i); len(t.VariedKeys) == 1 {
			d.variantNames[i] = t.RowNameHeading() + " " + d.variantNames[i]
		}
	}
	for _, s := range tradeOffColumns() {
		s.estimates = make([]meanWithInterval, len(t.Runs))
		s.axisMin, s.axisMax = math.Inf(1), math.Inf(-1)
		for i := range t.Runs {
			at := s.valueOf(&t.Runs[i])
			s.estimates[i] = at
			for _, v := range []float64{at.Low, at.High} {
				if !math.IsNaN(v) {
					s.axisMin, s.axisMax = min(s.axisMin, v), max(s.axisMax, v)
				}
			}
		}
		if s.axisMin < s.axisMax { // Keep the column only if its values differ.
			d.columns = append(d.columns, s)
		}
	}
	if len(d.columns) == 0 {
		return nil
	}
	f := &Figure{
		Name: "durability", Title: "How durable, and at what price",
		HTMLCaption: "Further right is better, in each column; a line to the edge means at least so much.",
		width:       figureWidth, height: vg.Length(88 + variantRowHeight*len(d.variantNames)),
		legendEntries: []legendEntry{dotLegend("a setting", variantDotStyle()), lineLegend("95 % interval", blue())},
		draw:          d.draw, tooltips: d.tooltips,
	}
	return f
}

const (
	// variantRowHeight is the height, in points, of the chart row for one scenario variant. The row
	// holds the variant's name above its markers.
	variantRowHeight = 29
	columnGap        = 16 // horizontal space between columns, in points
)

func variantDotStyle() draw.GlyphStyle {
	return draw.GlyphStyle{Color: blue(), Radius: 3, Shape: draw.CircleGlyph{}}
}

// A durabilityChart has one row for each scenario variant, and columns for durability, latency,
// write unavailability and price.
type durabilityChart struct {
	variantNames []string
	columns      []tradeOffColumn
}

// A meanWithInterval is a mean with its confidence interval. The mean or a bound is NaN if it is
// unknown. For example, durability has no upper bound when no incident lost any records.
type meanWithInterval struct {
	mean float64
	result.Interval
}

// A tradeOffColumn is one quantity in the durability chart, such as latency, with its value for
// each scenario variant.
type tradeOffColumn struct {
	title            string
	unit             string
	lowerIsBetter    bool // whether lower values are better; if so, the axis is reversed to keep better values on the right
	valueOf          func(*vary.VariantRun) meanWithInterval
	estimates        []meanWithInterval
	axisMin, axisMax float64
}

func tradeOffColumns() []tradeOffColumn {
	exactly := func(v float64) meanWithInterval {
		if v == 0 {
			v = math.NaN()
		}
		return meanWithInterval{v, result.Interval{Low: v, High: v}}
	}
	return []tradeOffColumn{
		{title: "nines", valueOf: func(r *vary.VariantRun) meanWithInterval {
			m, _ := r.Set.Metric("durability.acked.nines")
			if unknown := math.NaN(); !vary.HasCompleteLossCounts(r) {
				return meanWithInterval{unknown, result.Interval{Low: unknown, High: unknown}}
			}
			return meanWithInterval{m.Mean, m.CI95}
		}},
		{title: "p99 latency", unit: "s", lowerIsBetter: true, valueOf: func(r *vary.VariantRun) meanWithInterval { return exactly(r.Set.Years.Latency.P99) }},
		{title: "writes wait", unit: "s", lowerIsBetter: true, valueOf: func(r *vary.VariantRun) meanWithInterval {
			m, _ := r.Set.Metric("produce.availability")
			year := scenario.Year.Seconds()
			return meanWithInterval{(1 - m.Mean) * year, result.Interval{Low: (1 - m.CI95.High) * year, High: (1 - m.CI95.Low) * year}}
		}},
		{title: "USD per month", lowerIsBetter: true, valueOf: func(r *vary.VariantRun) meanWithInterval { return exactly(r.MonthlyPriceUSD) }},
	}
}

// columnBounds returns the left and right edges of column i.
func (d *durabilityChart) columnBounds(c draw.Canvas, i int) (left, right vg.Length) {
	width := (c.Max.X - c.Min.X) / vg.Length(len(d.columns))
	left = c.Min.X + width*vg.Length(i)
	return left + columnGap/2, left + width - columnGap/2
}

// xCoordinateOf returns the x coordinate of a value within its column.
func (s *tradeOffColumn) xCoordinateOf(v float64, left, right vg.Length) vg.Length {
	share := 0.5
	if s.axisMax > s.axisMin {
		share = (v - s.axisMin) / (s.axisMax - s.axisMin)
	}
	if s.lowerIsBetter {
		share = 1 - share
	}
	return left + vg.Length(share)*(right-left)
}

// rowTop returns the y coordinate of the top of a chart row, below the column headings. The row's
// markers are drawn markerOffsetPoints points lower.
func (d *durabilityChart) rowTop(c draw.Canvas, row int) vg.Length {
	return c.Max.Y - 2*labelFontSize - 8 - vg.Length(variantRowHeight*row)
}

const markerOffsetPoints = 20

func (d *durabilityChart) draw(c draw.Canvas) {
	name, end := textStyle(labelFontSize, textColour(), false), textStyle(tickFontSize-1, mutedColour(), false)
	for i := range d.variantNames {
		y := d.rowTop(c, i)
		c.StrokeLine2(draw.LineStyle{Color: gridColour(), Width: 0.4}, c.Min.X, y, c.Max.X, y)
		c.FillText(name, vg.Point{X: c.Min.X, Y: y - 3}, ellipsize(name, d.variantNames[i], c.Max.X-c.Min.X))
	}
	for i := range d.columns {
		s := &d.columns[i]
		left, right := d.columnBounds(c, i)
		head := textStyle(labelFontSize-0.5, textColour(), true)
		head.XAlign = draw.XCenter
		c.FillText(head, vg.Point{X: (left + right) / 2, Y: c.Max.Y}, s.title)
		worst, best := s.axisMin, s.axisMax
		if s.lowerIsBetter {
			worst, best = best, worst
		}
		if worst != best {
			c.FillText(end, vg.Point{X: left - columnGap/2 + 2, Y: c.Max.Y - labelFontSize - 3}, formatShortQuantity(worst, s.unit))
		}
		last := end
		last.XAlign = draw.XRight
		c.FillText(last, vg.Point{X: right + columnGap/2 - 2, Y: c.Max.Y - labelFontSize - 3}, formatShortQuantity(best, s.unit))
		for k, v := range s.estimates {
			d.drawEstimate(c, s, v, left, right, d.rowTop(c, k)-markerOffsetPoints)
		}
	}
}

// drawEstimate draws an estimate as a dot with its interval. If only the lower bound is known, it
// draws a line from that bound to the edge of the column.
func (d *durabilityChart) drawEstimate(c draw.Canvas, s *tradeOffColumn, v meanWithInterval, left, right, y vg.Length) {
	switch {
	case math.IsNaN(v.Low):
	case math.IsNaN(v.High):
		at := s.xCoordinateOf(v.Low, left, right)
		style := draw.LineStyle{Color: blue(), Width: 1.6}
		c.StrokeLine2(style, at, y-3.5, at, y+3.5)
		c.StrokeLine2(style, at, y, right+columnGap/2-2, y)
	default:
		low, high := s.xCoordinateOf(v.Low, left, right), s.xCoordinateOf(v.High, left, right)
		c.StrokeLine2(draw.LineStyle{Color: blue(), Width: 1.6}, low, y, high, y)
		c.DrawGlyph(variantDotStyle(), vg.Point{X: s.xCoordinateOf(v.mean, left, right), Y: y})
	}
}

// formatShortQuantity formats a value with its unit and only two significant digits, to save space.
func formatShortQuantity(v float64, unit string) string {
	m := displayUnitFor(unit, v)
	v *= m.conversionFactor
	if v != 0 {
		step := math.Pow(10, math.Floor(math.Log10(math.Abs(v)))-1)
		v = math.Round(v/step) * step
	}
	return strings.TrimSpace(result.FormatNumber(v) + " " + m.symbol)
}

// tooltips returns a tooltip for each scenario variant, listing its values.
func (d *durabilityChart) tooltips(c draw.Canvas) []tooltip {
	var all []tooltip
	for i, name := range d.variantNames {
		lines := []string{name}
		for k := range d.columns {
			s := &d.columns[k]
			v, interval := &s.estimates[i], result.FormatInterval(s.estimates[i].Interval, s.unit)
			switch {
			case interval == "":
				interval = "not known"
			case v.Low == v.High:
				interval = result.FormatQuantity(v.mean, s.unit)
			case !math.IsNaN(v.High):
				interval = result.FormatQuantity(v.mean, s.unit) + " (" + interval + ")"
			}
			lines = append(lines, s.title+" "+interval)
		}
		y := d.rowTop(c, i)
		all = append(all, tooltip{vg.Rectangle{Min: vg.Point{X: c.Min.X, Y: y - variantRowHeight}, Max: vg.Point{X: c.Max.X, Y: y}}, strings.Join(lines, "\n")})
	}
	return all
}
