package markov

import (
	"math"
	"testing"
	"time"

	"github.com/kafkasim/kafkasim/sim/rng"
)

// oneHourOutage returns an outage that occurs every 1,000 hours and lasts one hour on average.
func oneHourOutage() Outage { return Outage{RatePerYear: 8.76, MeanDuration: time.Hour} }

// A knownLossRateCase is a replica set whose loss rate is known without simulation.
type knownLossRateCase struct {
	name          string
	replicaSet    ReplicaSet
	lossesPerYear float64
}

func knownLossRateCases() []knownLossRateCase {
	exact := func(name string, s ReplicaSet) knownLossRateCase {
		rate, found := s.exactLossRate()
		if !found {
			panic(name + " is no small chain")
		}
		return knownLossRateCase{name, s, rate}
	}
	rack := Outage{Replicas: []int{0, 1}, RatePerYear: 0.1, MeanDuration: 30 * time.Minute}
	zone := Outage{Replicas: []int{0, 1, 2}, RatePerYear: 1e-6, MeanDuration: time.Hour}
	fixed := oneHourOutage()
	fixed.DrawDuration = func(*rng.Stream) time.Duration { return 10 * time.Hour }
	wide := Outage{RatePerYear: 1e-3}
	wide.DrawDuration = func(s *rng.Stream) time.Duration { return s.LognormalDuration(time.Hour, 5*time.Hour) }
	sigma := math.Log(5) / rng.StdNormalP99
	rare := Outage{RatePerYear: 0.876, MeanDuration: time.Hour}
	frequent := Outage{RatePerYear: 2920, MeanDuration: time.Hour}
	return []knownLossRateCase{
		// The divisors below are the published mean times to data loss, in hours, that
		// TestMeanTimeToLossMatchesPublishedValues checks.
		{"two copies, 10,000 h", ReplicaSet{ReplicaCount: 2, Outages: perReplicaOutages(2, rare)}, 8760 / 5.0015e7},
		{
			"three copies, 1,000 h, parallel",
			ReplicaSet{ReplicaCount: 3, Outages: perReplicaOutages(3, oneHourOutage())},
			8760 / 3.345018333e8,
		},
		{
			"three copies, 10,000 h, parallel",
			ReplicaSet{ReplicaCount: 3, Outages: perReplicaOutages(3, rare)},
			8760 / 3.334500183e11,
		},
		exact("three copies, 3 h, parallel", ReplicaSet{ReplicaCount: 3, Outages: perReplicaOutages(3, frequent)}),
		exact("two copies in one rack", ReplicaSet{
			ReplicaCount: 3, Outages: append(perReplicaOutages(3, oneHourOutage()), rack),
		}),
		exact("a rack, and what takes all", ReplicaSet{
			ReplicaCount: 3, Outages: append(perReplicaOutages(3, oneHourOutage()), rack, zone),
		}),
		// After one replica fails, the other fails within the repair time d = 10 h with probability
		// p = 1 − exp(−λd), where λ is the failure rate. Each attempt takes 1/2λ until the first
		// failure, and then p/λ on average until the repair or the second failure. The mean time to
		// a loss is therefore (1/2λ + p/λ) / p.
		{
			"two copies, repairs of ten hours",
			ReplicaSet{ReplicaCount: 2, Outages: perReplicaOutages(2, fixed)},
			8.76 / (0.5/-math.Expm1(-0.01) + 1),
		},
		// When failures are this rare, only the mean repair time matters: with failure rate λ, the
		// loss rate is 2λ × λ × the mean repair time.
		{
			"two copies, lognormal repairs",
			ReplicaSet{ReplicaCount: 2, Outages: perReplicaOutages(2, wide)},
			2e-6 * math.Exp(sigma*sigma/2) / 8760,
		},
	}
}

// TestSimulatedLossRateMatchesReference compares simulated loss rates with rates that are known
// exactly. It allows an error of twice the confidence interval's half-width, which is about four
// standard errors.
func TestSimulatedLossRateMatchesReference(t *testing.T) {
	for _, k := range knownLossRateCases() {
		e := k.replicaSet.simulateLossRate(20_000, 0, 1, nil)
		width := math.Log(e.Interval.High / e.Value)
		if !(math.Abs(math.Log(e.Value/k.lossesPerYear)) <= 2*width) || !(width <= 0.2) {
			t.Errorf("%s: %.4g a year, want %.4g; %+v", k.name, e.Value, k.lossesPerYear, e)
		}
		if e.Warning() != "" {
			t.Errorf("%s: %s", k.name, e.Warning())
		}
	}
}

// TestLossRateConfidenceIntervalCoverage checks that 90 to 99 % of 200 intervals at the 95 % level contain the true
// rate. A correct interval fails this check once in 300 times.
func TestLossRateConfidenceIntervalCoverage(t *testing.T) {
	const repeats = 200
	runs := 2000
	for _, k := range knownLossRateCases() {
		covered := 0
		mean := 0.0
		for seed := range uint64(repeats) {
			e := k.replicaSet.simulateLossRate(runs, 0, seed, nil)
			if e.Interval.Contains(k.lossesPerYear) {
				covered++
			}
			mean += e.Value / k.lossesPerYear / repeats
		}
		t.Logf("%s: %.4g a year; %d of %d intervals hold it; mean estimate / truth %.4f",
			k.name, k.lossesPerYear, covered, repeats, mean)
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
	if e := lossRate(small, 1); e.RunCount != 0 || e.Interval.Low != e.Value || e.Interval.High != e.Value ||
		e.Warning() != "" {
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
	if e := lossRate(large, 10); e.RunCount != 10 || e.Warning() == "" {
		t.Errorf("ten runs of a large chain are to be doubted: %+v", e)
	}
}

// TestLossPathsRecordOutageOrder checks the order of outages in simulated losses of two replicas.
// One replica has frequent short outages and the other has rare long ones, so the former usually
// fails last. The rates of the simulated losses must add up to the exact loss rate.
func TestLossPathsRecordOutageOrder(t *testing.T) {
	t.Parallel()
	s := ReplicaSet{
		ReplicaCount: 2,
		Outages: []Outage{
			{Replicas: []int{0}, RatePerYear: 10, MeanDuration: time.Minute},
			{Replicas: []int{1}, RatePerYear: 1, MeanDuration: 100 * time.Hour},
		},
	}
	paths, rate := SimulateLossPaths(s, 20_000, 0, 1)
	all := 0.0
	last := 0.0
	for _, p := range paths {
		all += p.LossesPerYear
		if len(p.OverlappingOutages) != 2 || p.OverlappingOutages[0].Start != 0 ||
			p.OverlappingOutages[1].Start >= p.OverlappingOutages[0].Duration {
			t.Fatalf("%+v", p)
		}
		if p.OverlappingOutages[1].OutageIndex == 0 {
			last += p.LossesPerYear
		}
	}
	if !(math.Abs(all/rate.Value-1) <= 1e-9) || rate.RunCount != 0 {
		t.Errorf("paths have %g a year in all, want %g", all, rate.Value)
	}
	// Replica 1's outages last 6,000 times as long as replica 0's. In almost every loss, replica 0
	// therefore fails second, while replica 1 is down.
	if !(last/all >= 0.99) {
		t.Errorf("the first copy goes last in %.3f of all losses", last/all)
	}
}

// TestUnreliableEstimateGetsMoreRuns checks that runs are added until an estimate is reliable. The
// result must equal that of starting with the final number of runs.
func TestUnreliableEstimateGetsMoreRuns(t *testing.T) {
	t.Parallel()
	s := ReplicaSet{ReplicaCount: 2, Outages: perReplicaOutages(2, Outage{RatePerYear: 1, MeanDuration: time.Hour})}
	enough := s.simulateLossRate(10, 1_000_000, 1, nil)
	if enough.Warning() != "" || enough != s.simulateLossRate(enough.RunCount, 0, 1, nil) {
		t.Errorf("from ten runs on: %+v", enough)
	}
	before := s.simulateLossRate(10, enough.RunCount/4, 1, nil)
	if before.RunCount != enough.RunCount/4 || before.Warning() == "" {
		t.Errorf("it went on to %d runs after %+v", enough.RunCount, before)
	}
}
