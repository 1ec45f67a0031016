package workload

import (
	"math"
	"slices"
	"testing"
	"time"

	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/rng"
)

// The totals of 100 records are compared with sums of single draws. The limit is that of the two-sample
// Kolmogorov-Smirnov test at a significance of 10⁻⁴, which is 5 percentage points for these samples.
func TestProcessingSamplerAgreesWithSingleDraws(t *testing.T) {
	t.Parallel()
	const samples, count = 4000, 100
	for _, p := range []scenario.Processing{
		{Distribution: scenario.ExponentialDistribution, Time: time.Second},
		{Distribution: scenario.LognormalDistribution, Time: time.Second, P99: 1100 * time.Millisecond},
		{Distribution: scenario.LognormalDistribution, Time: time.Second, P99: 4 * time.Second},
		{Distribution: scenario.LognormalDistribution, Time: time.Second, P99: 14 * time.Second},
	} {
		random := rng.New(1, "processing", "times")
		sampler := ProcessingSampler{Processing: &p, Random: &random, Limit: scenario.Year}
		got := make([]time.Duration, samples)
		want := make([]time.Duration, samples)
		draws := 0
		for i := range samples {
			for left := int32(count); left > 0; draws++ {
				n, total := sampler.Next(left)
				left -= n
				got[i] += total
			}
			for range count {
				want[i] += DrawProcessingTime(&random, &p)
			}
		}
		slices.Sort(got)
		slices.Sort(want)
		distance := 0.0
		for i, total := range got {
			rank, _ := slices.BinarySearch(want, total)
			distance = max(distance, math.Abs(float64(rank-i))/samples)
		}
		if limit := math.Sqrt(-math.Log(1e-4/2) / samples); !(distance <= limit) {
			t.Errorf("%v with p99 %v: the distributions differ by %.3f", p.Distribution, p.P99, distance)
		}
		if draws > samples*count/25 {
			t.Errorf("%v with p99 %v: %d draws for %d records", p.Distribution, p.P99, draws, samples*count)
		}
	}
}
