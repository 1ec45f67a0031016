package markov

import (
	"math"
	"testing"
	"time"

	"github.com/kafkasim/kafkasim/internal/effort"
	"github.com/kafkasim/kafkasim/sim/rng"
)

// hourly is an outage a thousand hours that takes one.
func hourly() Outage { return Outage{Rate: 8.76, Mean: time.Hour} }

// A known is a set whose rate of loss is known without simulation.
type known struct {
	name string
	set  Set
	rate float64
}

func knownSets() []known {
	exact := func(name string, s Set) known {
		rate, found := s.exactLossRate()
		if !found {
			panic(name + " is no small chain")
		}
		return known{name, s, rate}
	}
	rack := Outage{Takes: []int{0, 1}, Rate: 0.1, Mean: 30 * time.Minute}
	zone := Outage{Takes: []int{0, 1, 2}, Rate: 1e-6, Mean: time.Hour}
	fixed := hourly()
	fixed.Draw = func(*rng.Stream) time.Duration { return 10 * time.Hour }
	wide := Outage{Rate: 1e-3}
	wide.Draw = func(s *rng.Stream) time.Duration { return s.LognormalDuration(time.Hour, 5*time.Hour) }
	sigma := math.Log(5) / rng.Z99
	rare, often := Outage{Rate: 0.876, Mean: time.Hour}, Outage{Rate: 2920, Mean: time.Hour}
	return []known{
		// The mean times in hours are those of TestReplicasAway.
		{"two copies, 10,000 h", Set{Copies: 2, Outages: each(2, rare)}, 8760 / 5.0015e7},
		{"three copies, 1,000 h, serial", Set{Copies: 3, Outages: each(3, hourly()), Serial: true}, 8760 / 1.673351667e8},
		{"three copies, 1,000 h, parallel", Set{Copies: 3, Outages: each(3, hourly())}, 8760 / 3.345018333e8},
		{"three copies, 10,000 h, serial", Set{Copies: 3, Outages: each(3, rare), Serial: true}, 8760 / 1.667333517e11},
		{"three copies, 10,000 h, parallel", Set{Copies: 3, Outages: each(3, rare)}, 8760 / 3.334500183e11},
		exact("three copies, 3 h, serial", Set{Copies: 3, Outages: each(3, often), Serial: true}),
		exact("three copies, 3 h, parallel", Set{Copies: 3, Outages: each(3, often)}),
		exact("two copies in one rack", Set{Copies: 3, Outages: append(each(3, hourly()), rack)}),
		exact("a rack, and what takes all", Set{Copies: 3, Outages: append(each(3, hourly()), rack, zone)}),
		// The other copy fails within the ten hours with p = 1 − exp(−λd). So the mean time to a
		// loss is (1/2λ + p/λ) / p: a quiet time, then the lesser of d and a time to failure.
		{"two copies, repairs of ten hours", Set{Copies: 2, Outages: each(2, fixed)}, 8.76 / (0.5/-math.Expm1(-0.01) + 1)},
		// When failures are this rare only the mean of the law counts: 2λ × λ × mean.
		{"two copies, lognormal repairs", Set{Copies: 2, Outages: each(2, wide)}, 2e-6 * math.Exp(sigma*sigma/2) / 8760},
	}
}

// TestSimulatedLosses: twice the width of the interval is some four standard errors.
func TestSimulatedLosses(t *testing.T) {
	for _, k := range knownSets() {
		e := k.set.simulateLossRate(20_000, 0, 1, nil)
		if width := math.Log(e.Interval.High / e.Value); math.Abs(math.Log(e.Value/k.rate)) > 2*width || width > 0.2 {
			t.Errorf("%s: %.4g a year, want %.4g; %+v", k.name, e.Value, k.rate, e)
		}
		if e.Doubt() != "" {
			t.Errorf("%s: %s", k.name, e.Doubt())
		}
	}
}

// TestIntervalsCover: of 200 intervals at 95 % as many hold the truth as may be: 90 to 99 %. An
// honest interval fails that once in 300 times.
func TestIntervalsCover(t *testing.T) {
	if testing.Short() {
		t.Skip("TestSimulatedLosses is the quick one")
	}
	const repeats = 200
	runs := effort.Choose(0, 2000, 50_000)
	for _, k := range knownSets() {
		covered, mean := 0, 0.0
		for seed := range uint64(repeats) {
			e := k.set.simulateLossRate(runs, 0, seed, nil)
			if e.Interval.Contains(k.rate) {
				covered++
			}
			mean += e.Value / k.rate / repeats
		}
		t.Logf("%s: %.4g a year; %d of %d intervals hold it; mean estimate / truth %.4f", k.name, k.rate, covered, repeats, mean)
		if covered < 180 || covered > 198 {
			t.Errorf("%s: %d of %d intervals hold the truth", k.name, covered, repeats)
		}
	}
}

func TestLossRateIsExactWhereItCanBe(t *testing.T) {
	few := Set{Copies: 3, Outages: each(3, hourly())}
	lossRate := func(s Set, runs int) Estimate {
		_, e := Paths(s, runs, 0, 1)
		return e
	}
	same(t, "three alike", lossRate(few, 1).Value, 8760/3.345018333e8, 5e-10)
	if e := lossRate(few, 1); e.Runs != 0 || e.Interval.Low != e.Value || e.Interval.High != e.Value || e.Doubt() != "" {
		t.Errorf("a small chain is not exact: %+v", e)
	}
	spared := few
	spared.Outages = spared.Outages[:2]
	fixed := hourly()
	fixed.Draw = func(*rng.Stream) time.Duration { return time.Hour }
	sparedToo := Set{Copies: 3, Outages: each(2, fixed)}
	for _, s := range []Set{spared, sparedToo} {
		if e := lossRate(s, 1); e != exactly(0) {
			t.Errorf("a set with a copy that nothing takes is lost: %+v", e)
		}
	}
	many := Set{Copies: 10, Outages: each(10, hourly())}
	if e := lossRate(many, 10); e.Runs != 10 || e.Doubt() == "" {
		t.Errorf("ten runs of a large chain are to be doubted: %+v", e)
	}
}

// TestPathsTellWhichWentWhen: one copy fails often and is back soon, the other seldom and for long,
// so that mostly the first one goes last; the rates of all paths are the exact loss rate.
func TestPathsTellWhichWentWhen(t *testing.T) {
	t.Parallel()
	s := Set{Copies: 2, Outages: []Outage{{Takes: []int{0}, Rate: 10, Mean: time.Minute}, {Takes: []int{1}, Rate: 1, Mean: 100 * time.Hour}}}
	paths, rate := Paths(s, 20_000, 0, 1)
	all, last := 0.0, 0.0
	for _, p := range paths {
		all += p.Rate
		if len(p.Begun) != 2 || p.Begun[0].After != 0 || p.Begun[1].After >= p.Begun[0].Lasts {
			t.Fatalf("%+v", p)
		}
		if p.Begun[1].Outage == 0 {
			last += p.Rate
		}
	}
	if math.Abs(all/rate.Value-1) > 1e-9 || rate.Runs != 0 {
		t.Errorf("paths have %g a year in all, want %g", all, rate.Value)
	}
	// The one that is away for 6,000 times as long meets as many more of the other's failures.
	if last/all < 0.99 {
		t.Errorf("the first copy goes last in %.3f of all losses", last/all)
	}
}

// TestADoubtfulEstimateGoesOn: it is then that of as many runs at once.
func TestADoubtfulEstimateGoesOn(t *testing.T) {
	t.Parallel()
	s := Set{Copies: 2, Outages: each(2, Outage{Rate: 1, Mean: time.Hour})}
	enough := s.simulateLossRate(10, 1_000_000, 1, nil)
	if enough.Doubt() != "" || enough != s.simulateLossRate(enough.Runs, 0, 1, nil) {
		t.Errorf("from ten runs on: %+v", enough)
	}
	if before := s.simulateLossRate(10, enough.Runs/4, 1, nil); before.Runs != enough.Runs/4 || before.Doubt() == "" {
		t.Errorf("it went on to %d runs after %+v", enough.Runs, before)
	}
}
