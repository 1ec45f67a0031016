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

// Durability draws how durable years are with one value after another, and what that costs: latency, time
// in which writes wait, and money. Nil where these are no years, or all alike.
func Durability(t *vary.Table) *Figure {
	d := &durability{names: make([]string, len(t.Runs))}
	for i := range t.Runs {
		if t.Runs[i].Set.Years == nil {
			return nil
		}
		if d.names[i] = t.Name(i); len(t.Keys) == 1 {
			d.names[i] = t.Heading() + " " + d.names[i]
		}
	}
	for _, s := range scales() {
		s.values = make([]weighed, len(t.Runs))
		s.low, s.high = math.Inf(1), math.Inf(-1)
		for i := range t.Runs {
			at := s.of(&t.Runs[i])
			s.values[i] = at
			for _, v := range []float64{at.Low, at.High} {
				if !math.IsNaN(v) {
					s.low, s.high = min(s.low, v), max(s.high, v)
				}
			}
		}
		if s.low < s.high { // what is the same for all is nothing to weigh
			d.scales = append(d.scales, s)
		}
	}
	if len(d.scales) == 0 {
		return nil
	}
	f := &Figure{
		Name: "durability", Title: "How durable, and at what price",
		Note:  "Further right is better, in each column; a line to the edge means at least so much.",
		width: figureWidth, height: vg.Length(88 + settingHeight*len(d.names)),
		keys: []key{dotKey("a setting", settingDot()), lineKey("95 % interval", blue())},
		draw: d.draw, spots: d.spots,
	}
	return f
}

const (
	// settingHeight is the height of a setting, in points: its name, and below it its values.
	settingHeight = 29
	scaleGap      = 16 // between columns
)

func settingDot() draw.GlyphStyle {
	return draw.GlyphStyle{Color: blue(), Radius: 3, Shape: draw.CircleGlyph{}}
}

// A durability is a line for each setting, and a column for each thing to weigh.
type durability struct {
	names  []string
	scales []scale
}

// A weighed is a value with its interval; NaN where it is not known, as where nothing is lost in any incident.
type weighed struct {
	mean float64
	result.Interval
}

// A scale is something to weigh.
type scale struct {
	title     string
	unit      string
	less      bool // is better, and stands at the right
	of        func(*vary.Run) weighed
	values    []weighed
	low, high float64
}

func scales() []scale {
	exactly := func(v float64) weighed {
		if v == 0 {
			v = math.NaN()
		}
		return weighed{v, result.Interval{Low: v, High: v}}
	}
	return []scale{
		{title: "nines", of: func(r *vary.Run) weighed {
			m, _ := r.Set.Metric("durability.acked.nines")
			if unknown := math.NaN(); !vary.Heard(r) {
				return weighed{unknown, result.Interval{Low: unknown, High: unknown}}
			}
			return weighed{m.Mean, m.CI95}
		}},
		{title: "p99 latency", unit: "s", less: true, of: func(r *vary.Run) weighed { return exactly(r.Set.Years.Latency.P99) }},
		{title: "writes wait", unit: "s", less: true, of: func(r *vary.Run) weighed {
			m, _ := r.Set.Metric("produce.availability")
			year := scenario.Year.Seconds()
			return weighed{(1 - m.Mean) * year, result.Interval{Low: (1 - m.CI95.High) * year, High: (1 - m.CI95.Low) * year}}
		}},
		{title: "USD per month", less: true, of: func(r *vary.Run) weighed { return exactly(r.Price) }},
	}
}

// column is where a scale's values stand.
func (d *durability) column(c draw.Canvas, i int) (left, right vg.Length) {
	each := (c.Max.X - c.Min.X) / vg.Length(len(d.scales))
	left = c.Min.X + each*vg.Length(i)
	return left + scaleGap/2, left + each - scaleGap/2
}

// place is where a value stands in its column.
func (s *scale) place(v float64, left, right vg.Length) vg.Length {
	share := 0.5
	if s.high > s.low {
		share = (v - s.low) / (s.high - s.low)
	}
	if s.less {
		share = 1 - share
	}
	return left + vg.Length(share)*(right-left)
}

// top is where a setting begins, below the heads, and values how far below that its values are.
func (d *durability) top(c draw.Canvas, setting int) vg.Length {
	return c.Max.Y - 2*labelSize - 8 - vg.Length(settingHeight*setting)
}

const values = 20

func (d *durability) draw(c draw.Canvas) {
	name, end := sans(labelSize, ink(), false), sans(tickSize-1, faint(), false)
	for i := range d.names {
		y := d.top(c, i)
		c.StrokeLine2(draw.LineStyle{Color: hair(), Width: 0.4}, c.Min.X, y, c.Max.X, y)
		c.FillText(name, vg.Point{X: c.Min.X, Y: y - 3}, fitted(name, d.names[i], c.Max.X-c.Min.X))
	}
	for i := range d.scales {
		s := &d.scales[i]
		left, right := d.column(c, i)
		head := sans(labelSize-0.5, ink(), true)
		head.XAlign = draw.XCenter
		c.FillText(head, vg.Point{X: (left + right) / 2, Y: c.Max.Y}, s.title)
		worst, best := s.low, s.high
		if s.less {
			worst, best = best, worst
		}
		if worst != best {
			c.FillText(end, vg.Point{X: left - scaleGap/2 + 2, Y: c.Max.Y - labelSize - 3}, shortQuantity(worst, s.unit))
		}
		last := end
		last.XAlign = draw.XRight
		c.FillText(last, vg.Point{X: right + scaleGap/2 - 2, Y: c.Max.Y - labelSize - 3}, shortQuantity(best, s.unit))
		for k, v := range s.values {
			d.dot(c, s, v, left, right, d.top(c, k)-values)
		}
	}
}

// dot draws a value: one of which only an end is known is an arrow that points to where it may be.
func (d *durability) dot(c draw.Canvas, s *scale, v weighed, left, right, y vg.Length) {
	switch {
	case math.IsNaN(v.Low):
	case math.IsNaN(v.High):
		at := s.place(v.Low, left, right)
		style := draw.LineStyle{Color: blue(), Width: 1.6}
		c.StrokeLine2(style, at, y-3.5, at, y+3.5)
		c.StrokeLine2(style, at, y, right+scaleGap/2-2, y)
	default:
		low, high := s.place(v.Low, left, right), s.place(v.High, left, right)
		c.StrokeLine2(draw.LineStyle{Color: blue(), Width: 1.6}, low, y, high, y)
		c.DrawGlyph(settingDot(), vg.Point{X: s.place(v.mean, left, right), Y: y})
	}
}

// shortQuantity has two digits, as there is little room.
func shortQuantity(v float64, unit string) string {
	m := measureFor(unit, v)
	v *= m.scale
	if v != 0 {
		step := math.Pow(10, math.Floor(math.Log10(math.Abs(v)))-1)
		v = math.Round(v/step) * step
	}
	return strings.TrimSpace(result.Number(v) + " " + m.name)
}

// spots tell a setting's values.
func (d *durability) spots(c draw.Canvas) []spot {
	var all []spot
	for i, name := range d.names {
		words := []string{name}
		for k := range d.scales {
			s := &d.scales[k]
			v, interval := &s.values[i], result.QuantityInterval(s.values[i].Interval, s.unit)
			switch {
			case interval == "":
				interval = "not known"
			case v.Low == v.High:
				interval = result.Quantity(v.mean, s.unit)
			case !math.IsNaN(v.High):
				interval = result.Quantity(v.mean, s.unit) + " (" + interval + ")"
			}
			words = append(words, s.title+" "+interval)
		}
		y := d.top(c, i)
		all = append(all, spot{vg.Rectangle{Min: vg.Point{X: c.Min.X, Y: y - settingHeight}, Max: vg.Point{X: c.Max.X, Y: y}}, strings.Join(words, "\n")})
	}
	return all
}
