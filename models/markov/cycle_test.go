package markov

import (
	"math"
	"testing"
	"time"

	"github.com/kafkasim/kafkasim/internal/effort"
	"github.com/kafkasim/kafkasim/sim/rng"
)

// oneHourOutage returns an outage that occurs every 1,000 hours and lasts one hour on average.
func oneHourOutage() Outage { return Outage{Rate: 8.76, MeanDuration: time.Hour} }

// A referenceSet is a replica set whose loss rate is known without simulation.
type referenceSet struct {
	name string
	set  ReplicaSet
	rate float64
}

func referenceSets() []referenceSet {
	exact := func(name string, s ReplicaSet) referenceSet {
		rate, found := s.exactLossRate()
		if !found {
			panic(name + " is no small chain")
		}
		return referenceSet{name, s, rate}
	}
	rack := Outage{Replicas: []int{0, 1}, Rate: 0.1, MeanDuration: 30 * time.Minute}
	zone := Outage{Replicas: []int{0, 1, 2}, Rate: 1e-6, MeanDuration: time.Hour}
	fixed := oneHourOutage()
	fixed.DrawDuration = func(*rng.Stream) time.Duration { return 10 * time.Hour }
	wide := Outage{Rate: 1e-3}
	wide.DrawDuration = func(s *rng.Stream) time.Duration { return s.LognormalDuration(time.Hour, 5*time.Hour) }
	sigma := math.Log(5) / rng.Z99
	rare, frequent := Outage{Rate: 0.876, MeanDuration: time.Hour}, Outage{Rate: 2920, MeanDuration: time.Hour}
	return []referenceSet{
		// The mean times, in hours, are those of TestMeanTimeToLossMatchesPublishedValues.
		{"two copies, 10,000 h", ReplicaSet{ReplicaCount: 2, Outages: perReplicaOutages(2, rare)}, 8760 / 5.0015e7},
		{"three copies, 1,000 h, parallel", ReplicaSet{ReplicaCount: 3, Outages: perReplicaOutages(3, oneHourOutage())}, 8760 / 3.345018333e8},
		{"three copies, 10,000 h, parallel", ReplicaSet{ReplicaCount: 3, Outages: perReplicaOutages(3, rare)}, 8760 / 3.334500183e11},
		exact("three copies, 3 h, parallel", ReplicaSet{ReplicaCount: 3, Outages: perReplicaOutages(3, frequent)}),
		exact("two copies in one rack", ReplicaSet{ReplicaCount: 3, Outages: append(perReplicaOutages(3, oneHourOutage()), rack)}),
		exact("a rack, and what takes all", ReplicaSet{ReplicaCount: 3, Outages: append(perReplicaOutages(3, oneHourOutage()), rack, zone)}),
		// The other replica fails within the ten hours with p = 1 − exp(−λd). The mean time to a
		// loss is therefore (1/2λ + p/λ) / p: the time to the first failure, then the lesser of d
		// and the time to the next failure.
		{"two copies, repairs of ten hours", ReplicaSet{ReplicaCount: 2, Outages: perReplicaOutages(2, fixed)}, 8.76 / (0.5/-math.Expm1(-0.01) + 1)},
		// When failures are this rare, only the mean repair time matters: the rate is 2λ × λ ×
		// mean.
		{"two copies, lognormal repairs", ReplicaSet{ReplicaCount: 2, Outages: perReplicaOutages(2, wide)}, 2e-6 * math.Exp(sigma*sigma/2) / 8760},
	}
}

// TestSimulatedLossRateMatchesReference allows an error of twice the interval's half-width, which
// is about four standard errors.
func TestSimulatedLossRateMatchesReference(t *testing.T) {
	for _, k := range referenceSets() {
		e := k.set.simulateLossRate(20_000, 0, 1, nil)
		if width := math.Log(e.Interval.High / e.Value); math.Abs(math.Log(e.Value/k.rate)) > 2*width || width > 0.2 {
			t.Errorf("%s: %.4g a year, want %.4g; %+v", k.name, e.Value, k.rate, e)
		}
		if e.Warning() != "" {
			t.Errorf("%s: %s", k.name, e.Warning())
		}
	}
}

// TestIntervalCoverage checks that 90 to 99 % of 200 intervals at the 95 % level contain the true
// rate. A correct interval fails this check once in 300 times.
func TestIntervalCoverage(t *testing.T) {
	if testing.Short() {
		t.Skip("TestSimulatedLossRateMatchesReference is the quick one")
	}
	const repeats = 200
	runs := effort.ByTestMode(0, 2000, 50_000)
	for _, k := range referenceSets() {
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

func TestLossRateIsExactForSmallChains(t *testing.T) {
	small := ReplicaSet{ReplicaCount: 3, Outages: perReplicaOutages(3, oneHourOutage())}
	lossRate := func(s ReplicaSet, runs int) Estimate {
		_, e := SimulateLossPaths(s, runs, 0, 1)
		return e
	}
	checkClose(t, "three alike", lossRate(small, 1).Value, 8760/3.345018333e8, 5e-10)
	if e := lossRate(small, 1); e.Runs != 0 || e.Interval.Low != e.Value || e.Interval.High != e.Value || e.Warning() != "" {
		t.Errorf("a small chain is not exact: %+v", e)
	}
	neverLost := small
	neverLost.Outages = neverLost.Outages[:2]
	fixed := oneHourOutage()
	fixed.DrawDuration = func(*rng.Stream) time.Duration { return time.Hour }
	neverLostFixed := ReplicaSet{ReplicaCount: 3, Outages: perReplicaOutages(2, fixed)}
	for _, s := range []ReplicaSet{neverLost, neverLostFixed} {
		if e := lossRate(s, 1); e != exactEstimate(0) {
			t.Errorf("a set with a copy that nothing takes is lost: %+v", e)
		}
	}
	large := ReplicaSet{ReplicaCount: 10, Outages: perReplicaOutages(10, oneHourOutage())}
	if e := lossRate(large, 10); e.Runs != 10 || e.Warning() == "" {
		t.Errorf("ten runs of a large chain are to be doubted: %+v", e)
	}
}

// TestLossPathsRecordOutageOrder uses one replica with frequent short outages and one with rare
// long outages, so the first usually fails last. The rates of all paths must sum to the exact loss
// rate.
func TestLossPathsRecordOutageOrder(t *testing.T) {
	t.Parallel()
	s := ReplicaSet{ReplicaCount: 2, Outages: []Outage{{Replicas: []int{0}, Rate: 10, MeanDuration: time.Minute}, {Replicas: []int{1}, Rate: 1, MeanDuration: 100 * time.Hour}}}
	paths, rate := SimulateLossPaths(s, 20_000, 0, 1)
	all, last := 0.0, 0.0
	for _, p := range paths {
		all += p.Rate
		if len(p.Steps) != 2 || p.Steps[0].Start != 0 || p.Steps[1].Start >= p.Steps[0].Duration {
			t.Fatalf("%+v", p)
		}
		if p.Steps[1].Outage == 0 {
			last += p.Rate
		}
	}
	if math.Abs(all/rate.Value-1) > 1e-9 || rate.Runs != 0 {
		t.Errorf("paths have %g a year in all, want %g", all, rate.Value)
	}
	// The replica that is down 6,000 times as long is that much more likely to see the other one
	// fail.
	if last/all < 0.99 {
		t.Errorf("the first copy goes last in %.3f of all losses", last/all)
	}
}

// TestUnreliableEstimateGetsMoreRuns checks that an estimate which was extended equals one that
// started with the final number of runs.
func TestUnreliableEstimateGetsMoreRuns(t *testing.T) {
	t.Parallel()
	s := ReplicaSet{ReplicaCount: 2, Outages: perReplicaOutages(2, Outage{Rate: 1, MeanDuration: time.Hour})}
	enough := s.simulateLossRate(10, 1_000_000, 1, nil)
	if enough.Warning() != "" || enough != s.simulateLossRate(enough.Runs, 0, 1, nil) {
		t.Errorf("from ten runs on: %+v", enough)
	}
	if before := s.simulateLossRate(10, enough.Runs/4, 1, nil); before.Runs != enough.Runs/4 || before.Warning() == "" {
		t.Errorf("it went on to %d runs after %+v", enough.Runs, before)
	}
}
