package rounding_test

import (
	"slices"
	"testing"
	"time"

	"github.com/kafkasim/kafkasim/models/flow/rounding"
	"github.com/kafkasim/kafkasim/sim"
)

func identity(n *float64) float64 { return *n }

func TestSmallCountsKeepTheirSum(t *testing.T) {
	t.Parallel()
	// The running sums 0.4, 0.8, 1.2, 1.6 and 2 round to 0, 1, 1, 2 and 2.
	got := rounding.KeepingSum([]float64{0.4, 0.4, 0.4, 0.4, 0.4}, identity)
	if want := []int64{0, 1, 0, 1, 0}; !slices.Equal(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
}

func TestDivideByWeight(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		weights []float64
		want    []int64
	}{
		{[]float64{1, 0, 4}, []int64{2, 0, 8}},
		{[]float64{0, 0, 0}, []int64{3, 4, 3}},
	} {
		if got := rounding.DivideByWeight(10, c.weights, identity); !slices.Equal(got, c.want) {
			t.Errorf("weights %v give %v, want %v", c.weights, got, c.want)
		}
	}
}

func TestFirstTimeAbove(t *testing.T) {
	t.Parallel()
	count := func(at sim.Time) float64 { return 100 * at.Seconds() }
	for target, want := range map[float64]time.Duration{250: 2500 * time.Millisecond, 1e6: time.Minute} {
		got := rounding.FirstTimeAbove(0, sim.Time(time.Minute), target, count).Sub(0)
		if got < want || got > want+time.Millisecond {
			t.Errorf("the count exceeds %g at %v, want %v", target, got, want)
		}
	}
}
