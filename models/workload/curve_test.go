package workload

import (
	"fmt"
	"math"
	"testing"
	"time"

	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
	"github.com/kafkasim/kafkasim/sim/rng"
	"github.com/kafkasim/kafkasim/sim/unit"
)

const day = 24 * time.Hour

func constantCurve(rate unit.Rate) scenario.RateCurve {
	return scenario.RateCurve{Shape: scenario.ConstantRate, Peak: rate, Weekend: 1}
}

func diurnalCurve(peak, trough unit.Rate) scenario.RateCurve {
	return scenario.RateCurve{Shape: scenario.DiurnalRate, Peak: peak, Trough: trough, Period: day, Weekend: 1}
}

func simTime(d time.Duration) sim.Time { return sim.Time(d) }

func checkNear(t *testing.T, what string, got, want, tolerance float64) {
	t.Helper()
	if !(math.Abs(got-want) <= tolerance*max(1, math.Abs(want))) {
		t.Errorf("%s = %v, want %v", what, got, want)
	}
}

func TestDiurnalRateIsLowestAtMidnightAndHighestAtNoon(t *testing.T) {
	t.Parallel()
	c := diurnalCurve(1000, 200)
	u := NewCurve(c, 14*day)
	checkNear(t, "rate at midnight", float64(u.Rate(0)), 200, 1e-9)
	checkNear(t, "rate at 6 h", float64(u.Rate(simTime(6*time.Hour))), 600, 1e-9)
	checkNear(t, "rate at noon", float64(u.Rate(simTime(12*time.Hour))), 1000, 1e-9)
	checkNear(t, "records of a day", u.Integral(simTime(day)), 600*86400, 1e-12)

	c.Phase = 3 * time.Hour
	u = NewCurve(c, 14*day)
	checkNear(t, "rate at 15 h with a phase of 3 h", float64(u.Rate(simTime(15*time.Hour))), 1000, 1e-9)

	c.Phase = 0
	c.Weekend = 0.5
	u = NewCurve(c, 14*day)
	for d, want := range []float64{1000, 1000, 1000, 1000, 1000, 500, 500, 1000} {
		checkNear(t, fmt.Sprintf("noon of day %d", d+1), float64(u.Rate(simTime(time.Duration(d)*day+12*time.Hour))),
			want, 1e-9)
	}
	checkNear(t, "records of a week", u.Integral(simTime(7*day)), 6*600*86400, 1e-12)
}

func TestRatesAndIntegralsOfStepsTracesAndBursts(t *testing.T) {
	t.Parallel()
	points := []scenario.RatePoint{{At: 10 * time.Second, Rate: 100}, {At: 20 * time.Second, Rate: 300}}
	steps := NewCurve(scenario.RateCurve{Shape: scenario.StepRate, Points: points, Weekend: 1}, time.Minute)
	checkNear(t, "before the first step", float64(steps.Rate(simTime(9*time.Second))), 0, 0)
	checkNear(t, "on a step", float64(steps.Rate(simTime(10*time.Second))), 100, 0)
	checkNear(t, "records of steps", steps.Integral(simTime(30*time.Second)), 1000+3000, 1e-12)

	trace := NewCurve(scenario.RateCurve{Shape: scenario.TraceRate, Points: points, Weekend: 1}, time.Minute)
	checkNear(t, "before the first point", float64(trace.Rate(0)), 100, 0)
	checkNear(t, "between points", float64(trace.Rate(simTime(15*time.Second))), 200, 1e-12)
	checkNear(t, "records of a trace", trace.Integral(simTime(30*time.Second)), 1000+2000+3000, 1e-12)

	c := constantCurve(100)
	c.Bursts = []scenario.Burst{
		{At: 10 * time.Second, Factor: 3, Rise: 2 * time.Second, Hold: 5 * time.Second, Decay: 4 * time.Second},
	}
	burst := NewCurve(c, time.Minute)
	checkNear(t, "halfway up", float64(burst.Rate(simTime(11*time.Second))), 200, 1e-12)
	checkNear(t, "at the top", float64(burst.Rate(simTime(13*time.Second))), 300, 1e-12)
	checkNear(t, "halfway down", float64(burst.Rate(simTime(19*time.Second))), 200, 1e-12)
	checkNear(t, "extra records", burst.Integral(simTime(time.Minute))-6000, 100*2*(1+5+2), 1e-9)
	checkNear(t, "after the end", float64(burst.Rate(simTime(time.Minute))), 0, 0)
	if highest := burst.MaxRate(0, simTime(11*time.Second)); !(math.Abs(float64(highest)-200) <= 1e-9) {
		t.Errorf("highest rate of the first 11 s = %v, want 200", highest)
	}
}

// TestMaxRateIsAccurateWhenBurstDecaysAsBaseRateRises covers curves whose maximum lies inside a
// segment. That happens when a burst decays while the base rate that it multiplies still rises.
func TestMaxRateIsAccurateWhenBurstDecaysAsBaseRateRises(t *testing.T) {
	t.Parallel()
	// The rate (100 + 10x)(3 − x/10) is 300 at x = 0 s and x = 20 s, and peaks at 400 at x = 10 s.
	rising := scenario.RateCurve{
		Shape:   scenario.TraceRate,
		Weekend: 1,
		Points:  []scenario.RatePoint{{At: 0, Rate: 100}, {At: 20 * time.Second, Rate: 300}},
	}
	rising.Bursts = []scenario.Burst{{Factor: 3, Decay: 20 * time.Second}}
	u := NewCurve(rising, time.Minute)
	checkNear(t, "highest", float64(u.MaxRate(0, u.End())), 400, 1e-6)
	checkNear(t, "highest before that", float64(u.MaxRate(0, simTime(5*time.Second))), 150*2.5, 1e-6)
	checkNear(t, "highest after that", float64(u.MaxRate(simTime(15*time.Second), simTime(20*time.Second))), 250*1.5,
		1e-6)

	morning := diurnalCurve(1000, 100)
	morning.Weekend = 0.5
	morning.Bursts = []scenario.Burst{
		{At: 6 * time.Hour, Factor: 1.5, Rise: time.Hour, Decay: 5 * time.Hour},
		{At: 7 * time.Hour, Factor: 0.5, Rise: 3 * time.Hour, Hold: time.Hour, Decay: time.Hour},
	}
	u = NewCurve(morning, day)
	highest := 0.0
	for now := sim.Time(0); now < u.End(); now = now.Add(time.Second) {
		highest = max(highest, float64(u.Rate(now)))
	}
	checkNear(t, "highest of a day, seen every second", float64(u.MaxRate(0, u.End())), highest, 2e-6)
}

// randomCurve returns a curve of any shape, with an optional weekend factor and up to three bursts.
func randomCurve(s *rng.Stream) scenario.RateCurve {
	c := scenario.RateCurve{
		Shape: []scenario.RateShape{
			scenario.ConstantRate, scenario.DiurnalRate, scenario.StepRate, scenario.TraceRate,
		}[s.IntN(4)],
		Peak: unit.Rate(10 + 1000*s.Float64()), Period: time.Duration(60+s.IntN(600)) * time.Second, Weekend: 1,
	}
	c.Trough = c.Peak * unit.Rate(s.Float64())
	c.Phase = time.Duration(s.IntN(1000)-500) * time.Second
	if s.Bernoulli(0.5) {
		c.Weekend = 2 * s.Float64()
	}
	if c.Shape == scenario.StepRate || c.Shape == scenario.TraceRate {
		for t := time.Duration(0); len(c.Points) < 1+s.IntN(8); t += time.Duration(1+s.IntN(300)) * time.Second {
			c.Points = append(c.Points, scenario.RatePoint{At: t, Rate: unit.Rate(s.IntN(500))})
		}
	}
	for range s.IntN(4) {
		c.Bursts = append(c.Bursts, scenario.Burst{
			At:     time.Duration(s.IntN(2000)) * time.Second,
			Rise:   time.Duration(s.IntN(100)) * time.Second,
			Hold:   time.Duration(s.IntN(300)) * time.Second,
			Decay:  time.Duration(s.IntN(100)) * time.Second,
			Factor: 4 * s.Float64(),
		})
	}
	return c
}

// TestRandomCurvesMatchNumericalIntegration compares the closed-form integral with Simpson's rule,
// InverseIntegral with Integral, and MaxRate with Rate.
func TestRandomCurvesMatchNumericalIntegration(t *testing.T) {
	t.Parallel()
	s := rng.New(1, "workload", "curves")
	for i := range 300 {
		c := randomCurve(&s)
		u := NewCurve(c, 3000*time.Second)
		for j := range u.segments {
			g := &u.segments[j]
			const n = 64
			sum := 0.0
			for k := range n + 1 {
				weight := float64(2 + 2*(k%2))
				if k == 0 || k == n {
					weight = 1
				}
				sum += weight * u.segmentRate(g, g.durationSeconds*float64(k)/n)
			}
			// The error of Simpson's rule grows with the fourth power of the step h:
			// (h⁴/180)·length·f⁗. Here ωh can reach 2π·3000/60/64, so skip segments that span many
			// periods of the daily curve. Only the later checks cover them.
			if u.angularFrequency*g.durationSeconds/n < 0.1 {
				checkNear(t, fmt.Sprintf("curve %d segment %d", i, j), u.segmentIntegral(g, g.durationSeconds),
					sum*g.durationSeconds/n/3, 1e-6)
			}
		}
		for range 50 {
			x := simTime(time.Duration(s.Float64() * float64(u.End())))
			y := x.Add(time.Duration(s.Float64() * float64(u.End().Sub(x))))
			most := u.MaxRate(x, y+1)
			if !(float64(u.Rate(x)) <= float64(most)*(1+1e-9)) || !(float64(u.Rate(y)) <= float64(most)*(1+1e-9)) {
				t.Errorf("curve %d: rates %v and %v exceed the bound %v", i, u.Rate(x), u.Rate(y), most)
			}
			if !(u.Integral(y) >= u.Integral(x)) {
				t.Errorf("curve %d: the integral falls from %v to %v", i, x, y)
			}
			n := u.Integral(x)
			// The tolerance is one nanosecond at the highest rate, plus the integral's rounding
			// error.
			checkNear(t, fmt.Sprintf("curve %d: integral of the inverse", i), u.Integral(u.InverseIntegral(n)), n,
				1e-9+float64(u.MaxRate(0, u.End()))*1e-9)
		}
		if u.InverseIntegral(u.Integral(u.End())+1) != sim.Never {
			t.Errorf("curve %d has an instant for more records than it has", i)
		}
	}
}

func TestArrivalsFollowConfiguredRate(t *testing.T) {
	t.Parallel()
	c := diurnalCurve(5, 1)
	c.Weekend = 0.8
	c.Bursts = []scenario.Burst{
		{At: 3 * time.Hour, Factor: 3, Rise: time.Minute, Hold: 10 * time.Minute, Decay: 5 * time.Minute},
	}
	u := NewCurve(c, 7*day)
	const instances = 3
	for _, kind := range []scenario.ArrivalProcess{scenario.PoissonArrivals, scenario.EvenlySpacedArrivals} {
		buckets := make([]float64, 7*24)
		total := 0.0
		for i := range instances {
			a := NewArrivalGenerator(u, kind, i, instances, rng.New(5, fmt.Sprint(i), "arrivals"))
			last := sim.Time(0)
			for now := a.Next(); now != sim.Never; now = a.Next() {
				if now < last || now > u.End() {
					t.Fatalf("an arrival at %v after %v", now, last)
				}
				last = now
				buckets[min(len(buckets)-1, int(now/simTime(time.Hour)))]++
				total++
			}
		}
		want := u.Integral(u.End())
		if kind == scenario.EvenlySpacedArrivals {
			// Allow one record more or less, because the count is an integer.
			checkNear(t, "even arrivals", total, want, 1/want)
			for h, n := range buckets {
				hour := u.Integral(simTime(time.Duration(h+1)*time.Hour)) -
					u.Integral(simTime(time.Duration(h)*time.Hour))
				if !(math.Abs(n-hour) <= 2) {
					t.Errorf("hour %d has %v even arrivals, want %v", h, n, hour)
				}
			}
			continue
		}
		chi := 0.0
		for h, n := range buckets {
			hour := u.Integral(simTime(time.Duration(h+1)*time.Hour)) - u.Integral(simTime(time.Duration(h)*time.Hour))
			chi += (n - hour) * (n - hour) / hour
		}
		// The χ² of 168 independent Poisson counts has mean 168 and standard deviation √336. Allow
		// four standard deviations either way.
		if !(math.Abs(chi-168) <= 4*math.Sqrt(336)) {
			t.Errorf("χ² of hourly counts = %.1f, want 168 ± %.0f", chi, 4*math.Sqrt(336))
		}
		if !(math.Abs(total-want) <= 4*math.Sqrt(want)) { // Allow four standard deviations of the Poisson count.
			t.Errorf("%v Poisson arrivals, want %v", total, want)
		}
	}
}

func TestEvenArrivalsOfInstancesInterleave(t *testing.T) {
	t.Parallel()
	u := NewCurve(constantCurve(1000), time.Second)
	a := NewArrivalGenerator(u, scenario.EvenlySpacedArrivals, 0, 2, rng.Stream{})
	b := NewArrivalGenerator(u, scenario.EvenlySpacedArrivals, 1, 2, rng.Stream{})
	for i := range 4 {
		want := time.Duration(500+1000*i) * time.Microsecond
		next := &a
		if i%2 == 1 {
			next = &b
		}
		if got := next.Next(); got != simTime(want) {
			t.Errorf("record %d of the group comes at %v, want %v", i, got, want)
		}
	}
}

func TestNoArrivalsAtRateZero(t *testing.T) {
	t.Parallel()
	for _, c := range []scenario.RateCurve{
		constantCurve(0), {Shape: scenario.StepRate, Weekend: 1, Points: []scenario.RatePoint{{At: 0, Rate: 0}}},
	} {
		a := NewArrivalGenerator(NewCurve(c, time.Hour), scenario.PoissonArrivals, 0, 1, rng.New(1, "a", "b"))
		if got := a.Next(); got != sim.Never {
			t.Errorf("a record comes at %v of a curve without any", got)
		}
	}
}

func TestGeneratingRecordsDoesNotAllocate(t *testing.T) {
	c := diurnalCurve(1000, 200)
	u := NewCurve(c, day)
	a := NewArrivalGenerator(u, scenario.PoissonArrivals, 0, 1, rng.New(1, "a", "b"))
	keys := NewKeySampler(scenario.KeyDistribution{Count: 1000, Skew: 0.9})
	sizes := NewSizeSampler(scenario.RecordSize{Mean: 1000, P99: 4000})
	s := rng.New(1, "k", "k")
	n := testing.AllocsPerRun(1000, func() {
		a.Next()
		PartitionOfKey(0, keys.Next(&s), 12)
		sizes.Next(&s)
	})
	if n != 0 {
		t.Errorf("a record takes %v allocations", n)
	}
}

func BenchmarkArrivalsNext(b *testing.B) {
	for _, c := range []struct {
		name  string
		curve scenario.RateCurve
	}{{"constant", constantCurve(1000)}, {"diurnal", diurnalCurve(1000, 200)}} {
		b.Run(c.name, func(b *testing.B) {
			u := NewCurve(c.curve, 365*day)
			a := NewArrivalGenerator(u, scenario.PoissonArrivals, 0, 1, rng.New(1, "a", "b"))
			b.ReportAllocs()
			for b.Loop() {
				a.Next()
			}
		})
	}
}
