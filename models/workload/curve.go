// Package workload generates the traffic that applications send to a cluster: the record rate over
// time, and each record's arrival time, size and key.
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

// A week has daysPerWeek periods of the curve, of which the last two are the weekend.
const (
	daysPerWeek     = 7
	workdaysPerWeek = 5
)

// A Curve is a rate over simulated time from 0 to an end time, after which it is 0. It is read-only
// after construction, so all instances of a producer can share one.
//
// The rate is base × weekend factor × burst factors. Between two breakpoints (of steps, traces,
// weekends and bursts) the base is constant, linear or a single cosine, and the other factors form
// a polynomial, so each segment can be integrated in closed form.
type Curve struct {
	spec         scenario.RateCurve
	end          sim.Time
	segments     []segment
	totalRecords float64 // expected records from 0 to end
	// Time is divided into equal buckets for fast lookup. segmentByBucket[i] is the segment at time
	// i × bucketWidth, and its last entry is the last segment.
	bucketWidth     sim.Time
	segmentByBucket []int32
	segmentPeaks    []float64 // the highest rate of each segment
	// The diurnal rate per second is midRate − amplitude·cos(omega·(t − phase)).
	midRate, amplitude, omega float64
}

// A segment is the part of a curve between two breakpoints. In its formulas, x is the time in
// seconds since the start of the segment.
type segment struct {
	from           sim.Time
	seconds        float64   // length of the segment
	recordsBefore  float64   // expected records from time 0 to from
	poly           []float64 // coefficients of x⁰, x¹, … of the product of factors
	factors        []linearFactor
	isDiurnal      bool    // the polynomial is multiplied by the diurnal cosine
	hasMixedTrends bool    // more than one factor varies within the segment
	startAngle     float64 // phase angle of the diurnal cosine at x = 0
}

// A linearFactor is one factor of a segment's rate, given by its value at x = 0 and its slope per
// second.
type linearFactor struct{ start, slope float64 }

// NewCurve returns the curve that c describes from 0 to end. A step curve has rate 0 before its
// first step. A trace keeps its first rate before its first point and its last rate after its last
// point. NewCurve panics on input that a valid Spec cannot contain.
func NewCurve(c scenario.RateCurve, end time.Duration) *Curve {
	u := &Curve{spec: c, end: sim.Time(end)}
	switch c.Shape {
	case scenario.ConstantRate:
	case scenario.DiurnalRate:
		if c.Period <= 0 {
			panic(fmt.Sprintf("workload: a day curve needs a period, got %v", c.Period))
		}
		u.midRate = float64(c.Peak+c.Trough) / 2
		u.amplitude = float64(c.Peak-c.Trough) / 2
		u.omega = 2 * math.Pi / c.Period.Seconds()
	case scenario.StepRate, scenario.TraceRate:
		if len(c.Points) == 0 {
			panic("workload: a curve of points has none")
		}
	default:
		panic(fmt.Sprintf("workload: unknown shape %d", c.Shape))
	}
	breaks := u.Breakpoints()
	u.segments, u.segmentPeaks = make([]segment, 0, len(breaks)), make([]float64, 0, len(breaks))
	for i, from := range breaks {
		to := u.end
		if i+1 < len(breaks) {
			to = breaks[i+1]
		}
		s := u.newSegment(from, to)
		s.recordsBefore = u.totalRecords
		u.segments = append(u.segments, s)
		u.totalRecords += u.segmentIntegral(&s, s.seconds)
		u.segmentPeaks = append(u.segmentPeaks, u.segmentMaxRate(&s, 0, s.seconds, 0))
	}
	u.bucketWidth = u.end/sim.Time(len(u.segments)) + 1
	for i, next := 0, 0; i <= len(u.segments); i++ {
		for next+1 < len(u.segments) && u.segments[next+1].from <= sim.Time(i)*u.bucketWidth {
			next++
		}
		u.segmentByBucket = append(u.segmentByBucket, int32(next))
	}
	return u
}

// Breakpoints returns the sorted start times of the segments, beginning with 0 and all before the
// end of the curve.
func (u *Curve) Breakpoints() []sim.Time {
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
		for week := time.Duration(0); sim.Time(week) < u.end; week += daysPerWeek * u.spec.Period {
			add(week)
			add(week + workdaysPerWeek*u.spec.Period)
		}
	}
	slices.Sort(at)
	return slices.Compact(at)
}

func (u *Curve) hasWeekend() bool { return u.spec.Weekend != 1 && u.spec.Period > 0 }

func (u *Curve) newSegment(from, to sim.Time) segment {
	s := segment{from: from, seconds: to.Sub(from).Seconds()}
	middle := from + (to-from)/2 // an interior point avoids ambiguity at the boundaries
	base := linearFactor{start: 1}
	switch u.spec.Shape {
	case scenario.ConstantRate:
		base.start = float64(u.spec.Peak)
	case scenario.DiurnalRate:
		s.isDiurnal = true
		s.startAngle = u.omega * math.Mod((from-sim.Time(u.spec.Phase)).Seconds(), u.spec.Period.Seconds())
	case scenario.StepRate:
		base.start = u.stepRateAt(middle)
	case scenario.TraceRate:
		base = u.traceFactor(from, middle)
	}
	weekend := u.weekendFactor(middle)
	base = linearFactor{base.start * weekend, base.slope * weekend}
	s.poly = base.coefficients()
	varying := 0
	for _, b := range u.spec.Bursts {
		factor := burstFactor(b, from, middle)
		if factor == (linearFactor{start: 1}) {
			continue
		}
		s.poly = multiplyPolynomials(s.poly, factor.coefficients())
		s.factors = append(s.factors, factor)
		if factor.slope != 0 {
			varying++
		}
	}
	s.factors = append(s.factors, base)
	s.hasMixedTrends = varying > 1 || varying == 1 && (s.isDiurnal || base.slope != 0)
	return s
}

// coefficients returns the factor as a polynomial, omitting a slope of 0.
func (l linearFactor) coefficients() []float64 {
	if l.slope == 0 {
		return []float64{l.start}
	}
	return []float64{l.start, l.slope}
}

// weekendFactor returns the weekend factor if t falls on a weekend, and 1 otherwise.
func (u *Curve) weekendFactor(t sim.Time) float64 {
	if u.hasWeekend() && int64(t)/int64(u.spec.Period)%daysPerWeek >= workdaysPerWeek {
		return u.spec.Weekend
	}
	return 1
}

// countPointsUpTo returns how many points of the curve lie at or before t.
func (u *Curve) countPointsUpTo(t sim.Time) int {
	return sort.Search(len(u.spec.Points), func(i int) bool { return sim.Time(u.spec.Points[i].At) > t })
}

// stepRateAt returns the rate of the last step at or before t.
func (u *Curve) stepRateAt(t sim.Time) float64 {
	if i := u.countPointsUpTo(t); i > 0 {
		return float64(u.spec.Points[i-1].Rate)
	}
	return 0
}

// traceFactor returns the linear interpolation of the trace over the segment that starts at from
// and contains middle.
func (u *Curve) traceFactor(from, middle sim.Time) linearFactor {
	points := u.spec.Points
	i := u.countPointsUpTo(middle)
	switch {
	case i == 0:
		return linearFactor{start: float64(points[0].Rate)}
	case i == len(points):
		return linearFactor{start: float64(points[i-1].Rate)}
	}
	a, b := points[i-1], points[i]
	slope := float64(b.Rate-a.Rate) / (b.At - a.At).Seconds()
	return linearFactor{float64(a.Rate) + slope*(from-sim.Time(a.At)).Seconds(), slope}
}

// burstFactor returns a burst's factor over the segment that starts at from and contains middle.
func burstFactor(b scenario.Burst, from, middle sim.Time) linearFactor {
	rise := sim.Time(b.At)
	hold := rise + sim.Time(b.Rise)
	decay := hold + sim.Time(b.Hold)
	over := decay + sim.Time(b.Decay)
	gain := b.Factor - 1
	switch {
	case middle < rise || middle >= over:
		return linearFactor{start: 1}
	case middle < hold:
		slope := gain / b.Rise.Seconds()
		return linearFactor{1 + slope*(from-rise).Seconds(), slope}
	case middle < decay:
		return linearFactor{start: b.Factor}
	default:
		slope := -gain / b.Decay.Seconds()
		return linearFactor{b.Factor + slope*(from-decay).Seconds(), slope}
	}
}

// multiplyPolynomials returns the product of two polynomials, given by their coefficients.
func multiplyPolynomials(a, b []float64) []float64 {
	c := make([]float64, len(a)+len(b)-1)
	for i, x := range a {
		for j, y := range b {
			c[i+j] += float64(x * y)
		}
	}
	return c
}

// segmentIndexAt returns the index of the segment that contains t, for 0 ≤ t < end.
func (u *Curve) segmentIndexAt(t sim.Time) int {
	part := t / u.bucketWidth
	low, high := int(u.segmentByBucket[part]), int(u.segmentByBucket[part+1])
	for low < high {
		if middle := (low + high + 1) / 2; u.segments[middle].from <= t {
			low = middle
		} else {
			high = middle - 1
		}
	}
	return low
}

// Rate returns the rate per second at t, or 0 outside [0, end).
func (u *Curve) Rate(t sim.Time) unit.Rate {
	if t < 0 || t >= u.end {
		return 0
	}
	s := &u.segments[u.segmentIndexAt(t)]
	return unit.Rate(u.segmentRate(s, t.Sub(s.from).Seconds()))
}

// segmentRate returns the rate x seconds into a segment.
func (u *Curve) segmentRate(s *segment, x float64) float64 {
	p := evalPolynomial(s.poly, x)
	if s.isDiurnal {
		p *= u.midRate - float64(u.amplitude*math.Cos(s.startAngle+float64(u.omega*x)))
	}
	return p
}

func evalPolynomial(poly []float64, x float64) float64 {
	y := 0.0
	for _, coefficient := range slices.Backward(poly) {
		y = float64(y*x) + coefficient
	}
	return y
}

// Integral returns the expected number of records from time 0 to t.
func (u *Curve) Integral(t sim.Time) float64 {
	switch {
	case t <= 0:
		return 0
	case t >= u.end:
		return u.totalRecords
	}
	s := &u.segments[u.segmentIndexAt(t)]
	return s.recordsBefore + u.segmentIntegral(s, t.Sub(s.from).Seconds())
}

// End returns the time at which the curve ends.
func (u *Curve) End() sim.Time { return u.end }

// segmentIntegral returns the integral of the rate over the first x seconds of a segment:
//
//	∫P = Σ pᵢ xⁱ⁺¹/(i+1)
//	∫P·(m − a·cos(ωx+φ)) = m∫P − a [Σⱼ P⁽ʲ⁾(x)/ωʲ⁺¹ · sin(ωx + φ + jπ/2)] from 0 to x
//
// The second formula follows from repeated integration by parts.
func (u *Curve) segmentIntegral(s *segment, x float64) float64 {
	plain := 0.0
	for i, coefficient := range slices.Backward(s.poly) {
		plain = float64(plain*x) + coefficient/float64(i+1)
	}
	plain *= x
	if !s.isDiurnal {
		return plain
	}
	if len(s.poly) == 1 {
		// The identity sin b − sin a = 2 cos((a+b)/2) sin((b−a)/2) avoids cancellation for small x.
		half := u.omega * x / 2
		return float64(u.midRate*plain) - s.poly[0]*u.amplitude*2*math.Cos(s.startAngle+half)*math.Sin(half)/u.omega
	}
	return float64(u.midRate*plain) - u.amplitude*(u.integrateByParts(s, x)-u.integrateByParts(s, 0))
}

func (u *Curve) integrateByParts(s *segment, x float64) float64 {
	sin, cos := math.Sincos(s.startAngle + float64(u.omega*x))
	sum, scale := 0.0, 1/u.omega
	for j := range s.poly {
		derivative := 0.0 // the j-th derivative of the polynomial at x
		for i := len(s.poly) - 1; i >= j; i-- {
			derivative = float64(derivative*x) + s.poly[i]*fallingFactorial(i, j)
		}
		sum += float64(derivative * scale * [4]float64{sin, cos, -sin, -cos}[j%4])
		scale /= u.omega
	}
	return sum
}

// fallingFactorial returns i·(i−1)···(i−j+1).
func fallingFactorial(i, j int) float64 {
	f := 1.0
	for k := range j {
		f *= float64(i - k)
	}
	return f
}

// MaxRate returns the highest rate between from and to. The result is an upper bound that is at
// most one millionth too high.
func (u *Curve) MaxRate(from, to sim.Time) unit.Rate {
	from, to = max(from, 0), min(to, u.end)
	if from >= to {
		return 0
	}
	first, last := u.segmentIndexAt(from), u.segmentIndexAt(to-1)
	s, end := &u.segments[first], &u.segments[last]
	a, b := from.Sub(s.from).Seconds(), to.Sub(end.from).Seconds()
	if first == last {
		return unit.Rate(u.segmentMaxRate(s, a, b, 0))
	}
	most := max(u.segmentMaxRate(s, a, s.seconds, 0), u.segmentMaxRate(end, 0, b, 0))
	if first+1 < last {
		most = max(most, slices.Max(u.segmentPeaks[first+1:last]))
	}
	return unit.Rate(most)
}

// segmentMaxRate returns the highest rate between a and b seconds into a segment, overestimated by
// at most one millionth. If factors vary in opposite directions, it bisects the interval until the
// upper bound is that close to an actual rate in the interval, or to seen, the highest rate found
// elsewhere.
func (u *Curve) segmentMaxRate(s *segment, a, b, seen float64) float64 {
	const near = 1 + 1e-6
	most := u.rateUpperBound(s, a, b)
	if !s.hasMixedTrends {
		return most
	}
	seen = max(seen, u.segmentRate(s, a), u.segmentRate(s, b))
	middle := a + (b-a)/2
	if most <= seen*near || middle == a || middle == b {
		return most
	}
	left := u.segmentMaxRate(s, a, middle, seen)
	return max(left, u.segmentMaxRate(s, middle, b, max(seen, left/near)))
}

// rateUpperBound returns an upper bound on the rate between a and b seconds into a segment: the
// product of each factor's maximum.
func (u *Curve) rateUpperBound(s *segment, a, b float64) float64 {
	most := 1.0
	if s.isDiurnal {
		first, last := s.startAngle+float64(u.omega*a), s.startAngle+float64(u.omega*b)
		most = u.midRate - float64(u.amplitude*min(math.Cos(first), math.Cos(last)))
		if peak := math.Pi + float64(2*math.Pi*math.Ceil((first-math.Pi)/(2*math.Pi))); peak <= last {
			most = u.midRate + u.amplitude
		}
	}
	for _, l := range s.factors {
		most *= max(l.start+float64(l.slope*a), l.start+float64(l.slope*b))
	}
	return most
}
