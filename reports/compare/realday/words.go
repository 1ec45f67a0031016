package realday

import (
	"fmt"
	"math"
	"strings"
	"time"

	"github.com/kafkasim/kafkasim/models/result"
)

// Title is what a figure of a line is called.
func (l *Line) Title() string {
	title := l.Kind.words().title
	if l.Of != "" {
		title += ": " + l.Of
	}
	return title
}

// Name is what a row of a line is called.
func (l *Line) Name(r *Row) string {
	of := ""
	if l.Of != "" {
		of = " of " + l.Of
	}
	value := l.Kind.words().value
	switch r.What {
	case Total:
		return l.Kind.String() + of + ", all together"
	case Peak:
		return "highest " + value + of
	case Average:
		return value + of + " on average"
	}
	return ""
}

// Value writes a value of a row with its unit, in four digits: no two days are alike in
// more.
func (l *Line) Value(r *Row, value float64) string {
	if value > 0 {
		digit := math.Pow(10, math.Floor(math.Log10(value))-3)
		value = math.Round(value/digit) * digit
	}
	unit := l.Kind.Unit()
	if l.Kind == Bytes && r.What == Total {
		unit = "bytes"
	}
	text := result.Quantity(value, unit)
	if l.Kind == Traffic && r.What == Peak {
		text += "/s"
	}
	return text
}

// When writes an instant of the run: by the clock where what was measured has one.
func (d *Day) When(at time.Duration) string {
	if d.Clock {
		return Clock(d.Starts + at)
	}
	return result.Quantity(at.Seconds(), "s")
}

const same = "the same"

// Difference is how the simulated value lies to the measured one: "17 % less".
func (r *Row) Difference() string {
	change := r.Simulated/r.Measured - 1
	switch {
	case r.Simulated == r.Measured:
		return same
	case r.Measured == 0:
		return "more than none"
	case change >= 1:
		return result.Number(1+change) + " times as much"
	case math.Abs(change) < 0.0005:
		return same
	case change > 0:
		return percent(change) + " more"
	}
	return percent(-change) + " less"
}

// percent rounds to a whole one, from 10 % on.
func percent(share float64) string {
	if share >= 0.0995 {
		return fmt.Sprintf("%.0f %%", 100*share)
	}
	return fmt.Sprintf("%.1f %%", 100*share)
}

// Shift is how much later or earlier the simulated peak comes; "" for what has no time.
func (r *Row) Shift() string {
	if r.What != Peak || r.Simulated == 0 || r.Measured == 0 {
		return ""
	}
	by := (r.SimulatedAt - r.MeasuredAt).Round(time.Second)
	switch {
	case by == 0:
		return "at the same time"
	case by < 0:
		return result.Quantity(-by.Seconds(), "s") + " earlier"
	}
	return result.Quantity(by.Seconds(), "s") + " later"
}

// Words say how the simulated day differs, in a sentence for each line.
func (d *Day) Words() string {
	var all []string
	for i := range d.Lines {
		l := &d.Lines[i]
		if len(l.Rows) == 0 {
			continue
		}
		text := l.Name(&l.Rows[0]) + ": "
		if difference := l.Rows[0].Difference(); difference == same {
			text += same
		} else {
			text += "simulated " + difference
		}
		if shift := l.Rows[0].Shift(); shift != "" {
			text += ", " + shift
		}
		all = append(all, strings.ToUpper(text[:1])+text[1:]+".")
	}
	return strings.Join(all, " ")
}
