package markov

import (
	"fmt"
	"math"
	"testing"
)

// same fails unless got is want but for a relative error.
func same(t *testing.T, what string, got, want, tolerance float64) {
	t.Helper()
	if !(math.Abs(got-want) <= tolerance*math.Abs(want)) {
		t.Errorf("%s = %.12g, want %.12g", what, got, want)
	}
}

// replicas is the chain of how many copies of a set are away: each that is there
// fails at one rate, and is repaired at another, one at a time or all at once. State
// i has i copies away; the last one is the loss of all.
//
// Source: the Markov model of Ford et al., Availability in globally distributed storage
// systems, OSDI 2010.
func replicas(copies int, failure, repair float64, serial bool) Rates {
	rates := make(Rates, copies+1)
	for away := range rates {
		rates[away] = make([]float64, copies+1)
		if away < copies {
			rates[away][away+1] = float64(copies-away) * failure
		}
		if away > 0 {
			atOnce := away
			if serial {
				atOnce = 1
			}
			rates[away][away-1] = float64(atOnce) * repair
		}
	}
	return rates
}

// The published digits are ten, five of the first mean time: half of the last one is allowed.
func TestReplicasAway(t *testing.T) {
	for _, c := range []struct {
		copies          int
		failure         float64 // an hour; repairs take one
		serial          bool
		mean, tolerance float64 // hours
	}{
		{2, 1e-4, true, 5.0015e7, 1e-9},
		{3, 1e-3, true, 1.673351667e8, 5e-10},
		{3, 1e-3, false, 3.345018333e8, 5e-10},
		{3, 1e-4, true, 1.667333517e11, 5e-10},
		{3, 1e-4, false, 3.334500183e11, 5e-10},
	} {
		name := fmt.Sprintf("%d copies, failure %g, serial %v: ", c.copies, c.failure, c.serial)
		rates := replicas(c.copies, c.failure, 1, c.serial)
		same(t, name+"mean time to loss", rates.MeanTime(0, c.copies), c.mean, c.tolerance)
	}
}

// TestStripesOfAWarehouse: three copies of each block of 256 MB on 3,000 nodes with 30 PB, a
// node failing every 4 years, repairs over 1 Gb/s one at a time. Sathiamoorthy et al.,
// XORing Elephants (VLDB 2013), table 1, has 2.3079e10 days until any block is lost.
func TestStripesOfAWarehouse(t *testing.T) {
	const block, petabyte, gigabit = 256 << 20, 1 << 50, 1 << 30 / 8
	repairs := 86_400 / (float64(block) / gigabit) // a day
	sets := 30.0 * petabyte / (3 * block)
	same(t, "days to a loss", replicas(3, 1/(4*365.0), repairs, true).MeanTime(0, 3)/sets, 2.3079e10, 3e-5)
}

// TestTinyRates: what is rarer than a difference from 1 can show has all its digits. Of copies that go
// one by one, at rates f, and come back, at rates r, the mean time until one more is away is
// m[i] = 1/f[i] + r[i]/f[i] · m[i−1] (Feller, volume 1, chapter XIV).
func TestTinyRates(t *testing.T) {
	rates, sum, m := replicas(6, 1e-6, 1, false), 0.0, 0.0
	for away := range 6 {
		back := 0.0
		if away > 0 {
			back = rates[away][away-1]
		}
		m = 1/rates[away][away+1] + back/rates[away][away+1]*m
		sum += m
	}
	same(t, "time until six are lost", rates.MeanTime(0, 6), sum, 1e-14)
}

// TestWhatNeverEnds: a state without a way on swallows the chain.
func TestWhatNeverEnds(t *testing.T) {
	rates := Rates{{0, 1, 3}, {0, 0, 0}, {0, 0, 0}}
	if got := rates.MeanTime(0, 1); !math.IsInf(got, 1) {
		t.Errorf("mean time to what may never come = %v", got)
	}
	same(t, "mean time to what comes", Rates{{0, 4}, {0, 0}}.MeanTime(0, 1), 0.25, 0)
}
