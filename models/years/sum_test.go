package years

import (
	"math"
	"testing"
	"time"

	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/rng"
)

// TestConfidenceIntervalCoversTrueTotalImpact sums the impact of two kinds of incident. One always
// has a gamma-distributed impact, and the other has an impact in one case out of four. Of 1,000
// confidence intervals, 92 to 99 % must contain the true sum; at 95 % coverage the standard error
// is 0.7 %.
func TestConfidenceIntervalCoversTrueTotalImpact(t *testing.T) {
	t.Parallel()
	const commonFrequency, rareFrequency, sampleCount = 40, 3, 24
	trueSum := commonFrequency*10.0 + rareFrequency*0.25*100
	covered := 0
	for seed := range uint64(1000) {
		draws := rng.New(seed, "costs", "test")
		common := make([]float64, sampleCount)
		rare := make([]float64, sampleCount)
		for i := range sampleCount {
			common[i] = 5 * (draws.Exp() + draws.Exp())
			if draws.Bernoulli(0.25) {
				rare[i] = 100
			}
		}
		classes := []incidentClass{
			{name: "usual", expectedCountPerRun: commonFrequency}, {name: "rare", expectedCountPerRun: rareFrequency},
		}
		e := sumOverIncidentClasses(0, classes, func(k *incidentClass) meanWithConfidenceInterval {
			if k.name == "usual" {
				return estimateMean(common, sampleCount, 1)
			}
			return estimateMean(rare, sampleCount, 1)
		})
		if e.low <= trueSum && trueSum <= e.high {
			covered++
		}
	}
	if covered < 920 || covered > 990 {
		t.Errorf("%d of 1,000 intervals hold the truth", covered)
	}
}

func TestSystematicSampleFollowsWeights(t *testing.T) {
	t.Parallel()
	items := []int{0, 1, 2, 3}
	taken := make([]int, len(items))
	for seed := range uint64(500) {
		chosen := systematicSample(items, func(i *int) float64 { return float64(*i) }, 5, seed)
		if len(chosen) != 5 {
			t.Fatalf("%d chosen, want 5", len(chosen))
		}
		for _, i := range chosen {
			taken[i]++
		}
	}
	for i, n := range taken {
		// The weights add up to 6, so item i should get i/6 of the 2,500 picks. Each call of
		// systematicSample can deviate by at most one pick.
		if want := 2500 * i / 6; !(math.Abs(float64(n-want)) <= 60) {
			t.Errorf("thing %d was taken %d times, want about %d", i, n, want)
		}
	}
}

// TestDowntimeStrataPreserveMean checks the few representative downtimes that stand in for a
// downtime distribution. Their mean must be within 5 % of the distribution's mean, which allows for
// cutting off a long tail.
func TestDowntimeStrataPreserveMean(t *testing.T) {
	t.Parallel()
	for _, d := range []scenario.RandomDuration{
		{Distribution: scenario.FixedDistribution, Mean: time.Hour},
		{Distribution: scenario.ExponentialDistribution, Mean: time.Hour},
		{Distribution: scenario.LognormalDistribution, Median: 10 * time.Minute, P99: 2 * time.Hour},
	} {
		sum := time.Duration(0)
		for n := range downtimeStratumCount {
			sum += meanDowntimeOfStratum(&d, n)
		}
		if got, want := float64(sum)/downtimeStratumCount, d.MeanDowntimeNanos(); !(math.Abs(got/want-1) <= 0.05) {
			t.Errorf("%+v: %v on average, want %v", d, time.Duration(got), time.Duration(want))
		}
	}
}
