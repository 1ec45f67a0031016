// Package workload is what applications ask of a cluster: how fast records come
// over time, when each one comes, how large it is, and which key it has.
package workload

import (
	"fmt"
	"math"
	"slices"
	"sort"
	"time"

	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
	"github.com/kafkasim/kafkasim/sim/unit"
)

// weekPeriods and workPeriods: of 7 periods the last two are the weekend.
const (
	weekPeriods = 7
	workPeriods = 5
)

// A Curve is a rate over simulated time from 0 to an end, after which it is 0.
// It is read-only once made, so that all instances of a producer share one.
//
// The rate is base × weekend × bursts. Between two break points (of steps,
// traces, weekends and bursts) the base is constant, linear or one cosine, and
// everything else is a polynomial, so that each segment integrates in closed
// form.
type Curve struct {
	spec     scenario.Curve
	end      sim.Time
	segments []segment
	total    float64 // records from 0 to end
	// Segments are found by the part of the time in which they lie: index[i] is the one at
	// i × width, and the last entry the last segment.
	width sim.Time
	index []int32
	peaks []float64 // the highest rate of each segment
	// The day curve is middle − amplitude·cos(omega·(t − phase)), per second.
	middle, amplitude, omega float64
}

// A segment is the curve between two break points. x is the time since its
// start in seconds.
type segment struct {
	from   sim.Time
	length float64   // s
	before float64   // records from 0 to from
	poly   []float64 // coefficients of x⁰, x¹, ..: the product of its lines
	lines  []line
	wave   bool    // times the day curve
	mixed  bool    // more than one factor changes
	angle  float64 // of the day curve at x = 0
}

// A line is a factor of a segment: its value at x = 0 and its slope per second.
type line struct{ start, slope float64 }

// NewCurve returns the curve that c describes from 0 to end. Before its first
// step the rate is 0; a trace keeps its first rate before its first point and
// its last one after the last. It panics on what a valid Spec cannot have.
func NewCurve(c scenario.Curve, end time.Duration) *Curve {
	u := &Curve{spec: c, end: sim.Time(end)}
	switch c.Shape {
	case scenario.ConstantRate:
	case scenario.DiurnalRate:
		if c.Period <= 0 {
			panic(fmt.Sprintf("workload: a day curve needs a period, got %v", c.Period))
		}
		u.middle = float64(c.Peak+c.Trough) / 2
		u.amplitude = float64(c.Peak-c.Trough) / 2
		u.omega = 2 * math.Pi / c.Period.Seconds()
	case scenario.StepRate, scenario.TraceRate:
		if len(c.Points) == 0 {
			panic("workload: a curve of points has none")
		}
	default:
		panic(fmt.Sprintf("workload: unknown shape %d", c.Shape))
	}
	breaks := u.Breaks()
	u.segments, u.peaks = make([]segment, 0, len(breaks)), make([]float64, 0, len(breaks))
	for i, from := range breaks {
		to := u.end
		if i+1 < len(breaks) {
			to = breaks[i+1]
		}
		s := u.newSegment(from, to)
		s.before = u.total
		u.segments = append(u.segments, s)
		u.total += u.area(&s, s.length)
		u.peaks = append(u.peaks, u.highest(&s, 0, s.length, 0))
	}
	u.width = u.end/sim.Time(len(u.segments)) + 1
	for i, next := 0, 0; i <= len(u.segments); i++ {
		for next+1 < len(u.segments) && u.segments[next+1].from <= sim.Time(i)*u.width {
			next++
		}
		u.index = append(u.index, int32(next))
	}
	return u
}

// Breaks lists the starts of the segments, 0 first, all before end.
func (u *Curve) Breaks() []sim.Time {
	at := []sim.Time{0}
	add := func(d time.Duration) {
		if d > 0 && sim.Time(d) < u.end {
			at = append(at, sim.Time(d))
		}
	}
	for _, p := range u.spec.Points {
		add(p.At)
	}
	for _, b := range u.spec.Bursts {
		add(b.At)
		add(b.At + b.Rise)
		add(b.At + b.Rise + b.Hold)
		add(b.At + b.Rise + b.Hold + b.Decay)
	}
	if u.hasWeekend() {
		for week := time.Duration(0); sim.Time(week) < u.end; week += weekPeriods * u.spec.Period {
			add(week)
			add(week + workPeriods*u.spec.Period)
		}
	}
	slices.Sort(at)
	return slices.Compact(at)
}

func (u *Curve) hasWeekend() bool { return u.spec.Weekend != 1 && u.spec.Period > 0 }

func (u *Curve) newSegment(from, to sim.Time) segment {
	s := segment{from: from, length: to.Sub(from).Seconds()}
	middle := from + (to-from)/2 // inside, where no border matters
	base := line{start: 1}
	switch u.spec.Shape {
	case scenario.ConstantRate:
		base.start = float64(u.spec.Peak)
	case scenario.DiurnalRate:
		s.wave = true
		s.angle = u.omega * math.Mod((from-sim.Time(u.spec.Phase)).Seconds(), u.spec.Period.Seconds())
	case scenario.StepRate:
		base.start = u.step(middle)
	case scenario.TraceRate:
		base = u.trace(from, middle)
	}
	weekend := u.weekend(middle)
	base = line{base.start * weekend, base.slope * weekend}
	s.poly = base.poly()
	varying := 0
	for _, b := range u.spec.Bursts {
		factor := burstLine(b, from, middle)
		if factor == (line{start: 1}) {
			continue
		}
		s.poly = product(s.poly, factor.poly())
		s.lines = append(s.lines, factor)
		if factor.slope != 0 {
			varying++
		}
	}
	s.lines = append(s.lines, base)
	s.mixed = varying > 1 || varying == 1 && (s.wave || base.slope != 0)
	return s
}

// poly is a line's coefficients, without a slope of 0.
func (l line) poly() []float64 {
	if l.slope == 0 {
		return []float64{l.start}
	}
	return []float64{l.start, l.slope}
}

// weekend is the factor of the day on which t lies.
func (u *Curve) weekend(t sim.Time) float64 {
	if u.hasWeekend() && int64(t)/int64(u.spec.Period)%weekPeriods >= workPeriods {
		return u.spec.Weekend
	}
	return 1
}

// after is how many points of the curve lie at or before t.
func (u *Curve) after(t sim.Time) int {
	return sort.Search(len(u.spec.Points), func(i int) bool { return sim.Time(u.spec.Points[i].At) > t })
}

// step is the rate of the last step at or before t.
func (u *Curve) step(t sim.Time) float64 {
	if i := u.after(t); i > 0 {
		return float64(u.spec.Points[i-1].Rate)
	}
	return 0
}

// trace is the line through from of the piece in which middle lies.
func (u *Curve) trace(from, middle sim.Time) line {
	points := u.spec.Points
	i := u.after(middle)
	switch {
	case i == 0:
		return line{start: float64(points[0].Rate)}
	case i == len(points):
		return line{start: float64(points[i-1].Rate)}
	}
	a, b := points[i-1], points[i]
	slope := float64(b.Rate-a.Rate) / (b.At - a.At).Seconds()
	return line{float64(a.Rate) + slope*(from-sim.Time(a.At)).Seconds(), slope}
}

// burstLine is a burst's factor over the segment that starts at from and
// contains middle.
func burstLine(b scenario.Burst, from, middle sim.Time) line {
	rise := sim.Time(b.At)
	hold := rise + sim.Time(b.Rise)
	decay := hold + sim.Time(b.Hold)
	over := decay + sim.Time(b.Decay)
	gain := b.Factor - 1
	switch {
	case middle < rise || middle >= over:
		return line{start: 1}
	case middle < hold:
		slope := gain / b.Rise.Seconds()
		return line{1 + slope*(from-rise).Seconds(), slope}
	case middle < decay:
		return line{start: b.Factor}
	default:
		slope := -gain / b.Decay.Seconds()
		return line{b.Factor + slope*(from-decay).Seconds(), slope}
	}
}

// product multiplies two polynomials.
func product(a, b []float64) []float64 {
	c := make([]float64, len(a)+len(b)-1)
	for i, x := range a {
		for j, y := range b {
			c[i+j] += float64(x * y)
		}
	}
	return c
}

// find is the segment in which t lies, 0 ≤ t < end.
func (u *Curve) find(t sim.Time) int {
	part := t / u.width
	low, high := int(u.index[part]), int(u.index[part+1])
	for low < high {
		if middle := (low + high + 1) / 2; u.segments[middle].from <= t {
			low = middle
		} else {
			high = middle - 1
		}
	}
	return low
}

// Rate is the rate at t, in 1/s; 0 outside of [0, end).
func (u *Curve) Rate(t sim.Time) unit.Rate {
	if t < 0 || t >= u.end {
		return 0
	}
	s := &u.segments[u.find(t)]
	return unit.Rate(u.height(s, t.Sub(s.from).Seconds()))
}

// height is the rate x seconds into a segment.
func (u *Curve) height(s *segment, x float64) float64 {
	p := horner(s.poly, x)
	if s.wave {
		p *= u.middle - float64(u.amplitude*math.Cos(s.angle+float64(u.omega*x)))
	}
	return p
}

func horner(poly []float64, x float64) float64 {
	y := 0.0
	for _, coefficient := range slices.Backward(poly) {
		y = float64(y*x) + coefficient
	}
	return y
}

// Integral is how many records come from 0 to t.
func (u *Curve) Integral(t sim.Time) float64 {
	switch {
	case t <= 0:
		return 0
	case t >= u.end:
		return u.total
	}
	s := &u.segments[u.find(t)]
	return s.before + u.area(s, t.Sub(s.from).Seconds())
}

// End is when the curve ends.
func (u *Curve) End() sim.Time { return u.end }

// area is the integral over the first x seconds of a segment:
//
//	∫P = Σ pᵢ xⁱ⁺¹/(i+1)
//	∫P·(m − a·cos(ωx+φ)) = m∫P − a [Σⱼ P⁽ʲ⁾(x)/ωʲ⁺¹ · sin(ωx + φ + jπ/2)] from 0 to x
//
// the second by repeated integration by parts.
func (u *Curve) area(s *segment, x float64) float64 {
	plain := 0.0
	for i, coefficient := range slices.Backward(s.poly) {
		plain = float64(plain*x) + coefficient/float64(i+1)
	}
	plain *= x
	if !s.wave {
		return plain
	}
	if len(s.poly) == 1 {
		// sin b − sin a = 2 cos((a+b)/2) sin((b−a)/2) keeps its digits for short x.
		half := u.omega * x / 2
		return float64(u.middle*plain) - s.poly[0]*u.amplitude*2*math.Cos(s.angle+half)*math.Sin(half)/u.omega
	}
	return float64(u.middle*plain) - u.amplitude*(u.byParts(s, x)-u.byParts(s, 0))
}

func (u *Curve) byParts(s *segment, x float64) float64 {
	sin, cos := math.Sincos(s.angle + float64(u.omega*x))
	sum, scale := 0.0, 1/u.omega
	for j := range s.poly {
		derivative := 0.0 // the j-th, at x
		for i := len(s.poly) - 1; i >= j; i-- {
			derivative = float64(derivative*x) + s.poly[i]*falling(i, j)
		}
		sum += float64(derivative * scale * [4]float64{sin, cos, -sin, -cos}[j%4])
		scale /= u.omega
	}
	return sum
}

// falling is i·(i−1)···(i−j+1).
func falling(i, j int) float64 {
	f := 1.0
	for k := range j {
		f *= float64(i - k)
	}
	return f
}

// MaxRate is the highest rate from from to to, or a millionth more: it is never exceeded.
func (u *Curve) MaxRate(from, to sim.Time) unit.Rate {
	from, to = max(from, 0), min(to, u.end)
	if from >= to {
		return 0
	}
	first, last := u.find(from), u.find(to-1)
	s, end := &u.segments[first], &u.segments[last]
	a, b := from.Sub(s.from).Seconds(), to.Sub(end.from).Seconds()
	if first == last {
		return unit.Rate(u.highest(s, a, b, 0))
	}
	most := max(u.highest(s, a, s.length, 0), u.highest(end, 0, b, 0))
	if first+1 < last {
		most = max(most, slices.Max(u.peaks[first+1:last]))
	}
	return unit.Rate(most)
}

// highest is the highest rate between a and b seconds into a segment, or a millionth more.
// Where factors pull in different directions their product is halved until its bound is as
// near to a rate that is there, or to one seen elsewhere.
func (u *Curve) highest(s *segment, a, b, seen float64) float64 {
	const near = 1 + 1e-6
	most := u.bound(s, a, b)
	if !s.mixed {
		return most
	}
	seen = max(seen, u.height(s, a), u.height(s, b))
	middle := a + (b-a)/2
	if most <= seen*near || middle == a || middle == b {
		return most
	}
	left := u.highest(s, a, middle, seen)
	return max(left, u.highest(s, middle, b, max(seen, left/near)))
}

// bound is not below the rate between a and b seconds into a segment: the product of each
// factor's highest.
func (u *Curve) bound(s *segment, a, b float64) float64 {
	most := 1.0
	if s.wave {
		first, last := s.angle+float64(u.omega*a), s.angle+float64(u.omega*b)
		most = u.middle - float64(u.amplitude*min(math.Cos(first), math.Cos(last)))
		if peak := math.Pi + float64(2*math.Pi*math.Ceil((first-math.Pi)/(2*math.Pi))); peak <= last {
			most = u.middle + u.amplitude
		}
	}
	for _, l := range s.lines {
		most *= max(l.start+float64(l.slope*a), l.start+float64(l.slope*b))
	}
	return most
}
