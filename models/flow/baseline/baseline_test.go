package baseline

import (
	"math"
	"testing"
	"time"

	"github.com/kafkasim/kafkasim/sim/stats"
)

func TestLoadHistogramKeepsRatesWithinHalfABucket(t *testing.T) {
	t.Parallel()
	var h LoadHistogram
	low := h.Add(1000, time.Second, 1000)
	high := h.Add(2000, time.Second, 2000)
	h.Add(1010, 2*time.Second, 2020)
	if want := (LoadBucket{3 * time.Second, 3020}); high-low != 2 || h.Buckets[low] != want {
		t.Errorf("buckets %d and %d, the first with %v; want them 2 apart, the first with %v",
			low, high, h.Buckets[low], want)
	}
	// Adjacent buckets differ by half a doubling, so rounding changes a rate by at most a quarter of one.
	if got := h.BucketRate(low); !(math.Abs(math.Log2(got/1000)) <= 0.25) {
		t.Errorf("the bucket of 1,000 records/s has the rate %g", got)
	}
}

func TestDelaysShiftADistribution(t *testing.T) {
	t.Parallel()
	constant := func(value int64) *stats.Sketch {
		s := new(stats.Sketch)
		s.Add(value, 100)
		return s
	}
	var shifted, slowed, faster stats.Sketch
	MergeWithOffset(&shifted, constant(1000), 500)
	MergeWithQuantileDelay(&slowed, constant(1000), constant(5000), constant(2000), 400)
	MergeWithQuantileDelay(&faster, constant(1000), constant(2000), constant(5000), 400)
	for _, c := range []struct {
		name      string
		got, want int64
	}{{"offset", shifted.Max(), 1500}, {"delay", slowed.Max(), 4000}, {"negative delay", faster.Max(), 1000}} {
		if !(math.Abs(float64(c.got-c.want)) <= 0.01*float64(c.want)) { // A sketch has a precision of 1 %.
			t.Errorf("%s: got %d, want %d", c.name, c.got, c.want)
		}
	}
}
