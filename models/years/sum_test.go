package years

import (
	"math"
	"testing"
	"time"

	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/rng"
)

// TestIntervalsOfSumsCover: two kinds of incidents, of which one costs a gamma-like amount each time and
// the other one something in one of four cases. 93 to 99 % of 1,000 intervals hold the true sum; with 95 %
// of them the standard error is 0.7 %.
func TestIntervalsOfSumsCover(t *testing.T) {
	t.Parallel()
	const often, seldom, examples = 40, 3, 24
	truth, covered := often*10.0+seldom*0.25*100, 0
	for seed := range uint64(1000) {
		draws := rng.New(seed, "costs", "test")
		usual, rare := make([]float64, examples), make([]float64, examples)
		for i := range examples {
			usual[i] = 5 * (draws.Exp() + draws.Exp())
			if draws.Bernoulli(0.25) {
				rare[i] = 100
			}
		}
		kinds := []kind{{what: "usual", often: often}, {what: "rare", often: seldom}}
		e := sum(0, kinds, func(k *kind) estimate {
			if k.what == "usual" {
				return meanOf(usual, examples, 1)
			}
			return meanOf(rare, examples, 1)
		})
		if e.low <= truth && truth <= e.high {
			covered++
		}
	}
	if covered < 920 || covered > 990 {
		t.Errorf("%d of 1,000 intervals hold the truth", covered)
	}
}

// TestChosenStandForAll: systematic sampling takes each thing as often as its weight says.
func TestChosenStandForAll(t *testing.T) {
	t.Parallel()
	things := []int{0, 1, 2, 3}
	taken := make([]int, len(things))
	for seed := range uint64(500) {
		chosen := choose(things, func(i *int) float64 { return float64(*i) }, 5, seed)
		if len(chosen) != 5 {
			t.Fatalf("%d chosen, want 5", len(chosen))
		}
		for _, i := range chosen {
			taken[i]++
		}
	}
	for i, n := range taken {
		// Of 2,500 a sixth for each unit of weight, and one more or less each time.
		if want := 2500 * i / 6; math.Abs(float64(n-want)) > 60 {
			t.Errorf("thing %d was taken %d times, want about %d", i, n, want)
		}
	}
}

// TestTimesAwayKeepTheirMean: the few times that stand for a law have its mean, within what is cut off
// a long tail.
func TestTimesAwayKeepTheirMean(t *testing.T) {
	t.Parallel()
	for _, d := range []scenario.RandomDuration{
		{Distribution: scenario.FixedTime, Mean: time.Hour},
		{Distribution: scenario.ExponentialTime, Mean: time.Hour},
		{Distribution: scenario.LognormalTime, Median: 10 * time.Minute, P99: 2 * time.Hour},
	} {
		sum := time.Duration(0)
		for n := range parts {
			sum += away(&d, n)
		}
		if got, want := float64(sum)/parts, d.MeanAway(); math.Abs(got/want-1) > 0.05 {
			t.Errorf("%+v: %v on average, want %v", d, time.Duration(got), time.Duration(want))
		}
	}
}
