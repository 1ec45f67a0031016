package markov

import (
	"fmt"
	"math"
	"testing"
)

// checkClose fails the test unless got is within a relative tolerance of want.
func checkClose(t *testing.T, what string, got, want, tolerance float64) {
	t.Helper()
	if !(math.Abs(got-want) <= tolerance*math.Abs(want)) {
		t.Errorf("%s = %.12g, want %.12g", what, got, want)
	}
}

// replicaFailureMarkovChain returns the Markov chain in which state i has i replicas down; the last state is the
// loss of all. Each live replica fails at the failure rate, and failed replicas are repaired at the
// repair rate, either serially or in parallel.
//
// Source: the Markov model of Ford et al., Availability in globally distributed storage systems,
// OSDI 2010.
func replicaFailureMarkovChain(replicaCount int, failureRate, repair float64, serial bool) rateMatrix {
	rates := make(rateMatrix, replicaCount+1)
	for down := range rates {
		rates[down] = make([]float64, replicaCount+1)
		if down < replicaCount {
			rates[down][down+1] = float64(replicaCount-down) * failureRate
		}
		if down > 0 {
			concurrentRepairs := down
			if serial {
				concurrentRepairs = 1
			}
			rates[down][down-1] = float64(concurrentRepairs) * repair
		}
	}
	return rates
}

// The published mean times have ten digits, except the first, which has five. The tolerance is half
// a unit in the last digit.
func TestMeanTimeToLossMatchesPublishedValues(t *testing.T) {
	for _, c := range []struct {
		replicaCount    int
		failureRate     float64 // failures of one replica per hour; a repair takes one hour
		serial          bool
		mean, tolerance float64 // expected mean time to data loss in hours, and its relative tolerance
	}{
		{2, 1e-4, true, 5.0015e7, 1e-9},
		{3, 1e-3, true, 1.673351667e8, 5e-10},
		{3, 1e-3, false, 3.345018333e8, 5e-10},
		{3, 1e-4, true, 1.667333517e11, 5e-10},
		{3, 1e-4, false, 3.334500183e11, 5e-10},
	} {
		name := fmt.Sprintf("%d copies, failure %g, serial %v: ", c.replicaCount, c.failureRate, c.serial)
		rates := replicaFailureMarkovChain(c.replicaCount, c.failureRate, 1, c.serial)
		checkClose(t, name+"mean time to loss", rates.meanFirstPassageTime(c.replicaCount), c.mean, c.tolerance)
	}
}

// TestMeanTimeToLossMatchesXORingElephantsPaper models three replicas of each 256 MB block on 3,000
// nodes with 30 PB. A node fails every 4 years, and repairs run one at a time at 1 Gb/s.
// Sathiamoorthy et al., XORing Elephants (VLDB 2013), table 1, gives 2.3079e10 days until any block
// is lost.
func TestMeanTimeToLossMatchesXORingElephantsPaper(t *testing.T) {
	const block, petabyte, gigabit = 256 << 20, 1 << 50, 1 << 30 / 8
	repairs := 86_400 / (float64(block) / gigabit) // This is the number of blocks that can be repaired per day.
	sets := 30.0 * petabyte / (3 * block)
	checkClose(t, "days to a loss",
		replicaFailureMarkovChain(3, 1/(4*365.0), repairs, true).meanFirstPassageTime(3)/sets, 2.3079e10, 3e-5)
}

// TestTinyRatesKeepFullPrecision checks events whose probability is below the machine epsilon. For
// replicas that fail one by one at rates f and recover at rates r, the mean time until one more is
// down is m[i] = 1/f[i] + r[i]/f[i] · m[i−1] (Feller, volume 1, chapter XIV).
func TestTinyRatesKeepFullPrecision(t *testing.T) {
	rates := replicaFailureMarkovChain(6, 1e-6, 1, false)
	sum := 0.0
	m := 0.0
	for down := range 6 {
		repairRate := 0.0
		if down > 0 {
			repairRate = rates[down][down-1]
		}
		m = 1/rates[down][down+1] + repairRate/rates[down][down+1]*m
		sum += m
	}
	checkClose(t, "time until six are lost", rates.meanFirstPassageTime(6), sum, 1e-14)
}

func TestAbsorbingStateGivesInfiniteMeanTime(t *testing.T) {
	rates := rateMatrix{{0, 1, 3}, {0, 0, 0}, {0, 0, 0}}
	if got := rates.meanFirstPassageTime(1); !math.IsInf(got, 1) {
		t.Errorf("mean time to what may never come = %v", got)
	}
	checkClose(t, "mean time to what comes", rateMatrix{{0, 4}, {0, 0}}.meanFirstPassageTime(1), 0.25, 0)
}
