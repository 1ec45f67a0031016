package stats

import (
	"math"
	"testing"
	"time"

	"github.com/kafkasim/kafkasim/sim/rng"
)

func TestQuantileOfValues(t *testing.T) {
	values := []float64{5, 1, 4, 2, 3}
	for q, want := range map[float64]float64{0: 1, 0.2: 1, 0.21: 2, 0.5: 3, 0.8: 4, 1: 5} {
		if got := Quantile(values, q); got != want {
			t.Errorf("Quantile(%g) = %g, want %g", q, got, want)
		}
	}
	if values[0] != 5 {
		t.Error("Quantile sorted its argument")
	}
	if !math.IsNaN(Quantile(nil, 0.5)) {
		t.Error("nothing has a median")
	}
}

// The expected ranks come from tables of the sign test's confidence interval, as in David and
// Nagaraja (2003), section 7.1.
func TestQuantileIntervalRanks(t *testing.T) {
	infinite := math.Inf(1)
	for _, c := range []struct {
		n    int
		q    float64
		want Interval // expected confidence interval for a sample of the values 1 to n
	}{
		// The interval is unbounded, because even the full range of 5 values covers the median with
		// probability only 1 − 2/2⁵ = 0.9375.
		{5, 0.5, UnboundedInterval()},
		{6, 0.5, Interval{1, 6}},
		{8, 0.5, Interval{1, 8}},
		{9, 0.5, Interval{2, 8}},
		{10, 0.5, Interval{2, 9}},
		{20, 0.5, Interval{6, 15}},
		{30, 0.5, Interval{10, 21}},
		// The lower bound is the 19th value, because fewer than 19 of 20 values lie below the
		// 0.99-quantile with probability 0.017.
		{20, 0.99, Interval{19, infinite}},
		{20, 0, Interval{math.Inf(-1), 1}},
		{20, 1, Interval{20, infinite}},
		{0, 0.5, UnboundedInterval()},
	} {
		values := make([]float64, c.n)
		for i := range values {
			values[i] = float64(c.n - i)
		}
		if got := QuantileInterval(values, c.q, 0.95); got != c.want {
			t.Errorf("n = %d, q = %g: %v, want %v", c.n, c.q, got, c.want)
		}
	}
}

// correlatedSketches returns one sketch for each of n simulated runs. The values within a sketch
// are correlated, because each run has its own mean.
func correlatedSketches(s *rng.Stream, n int) []*Sketch {
	sketches := make([]*Sketch, n)
	for i := range sketches {
		var sketch Sketch
		runMean := s.LognormalDuration(10*time.Millisecond, 20*time.Millisecond)
		for range 50 {
			sketch.Add(int64(s.ExpDuration(runMean)), 1)
		}
		sketches[i] = sketch.CompactCopy()
	}
	return sketches
}

// The bootstrap intervals for the pooled median and 90th percentile contain the true value in about
// 95 % of the trials, within four standard errors. The true value is estimated to 0.2 % from 8,000
// simulated runs, which is precise enough for intervals of about ± 8 %.
func TestBootstrapCoverage(t *testing.T) {
	s := rng.New(1, "bootstrap", "replications")
	qs := []float64{0.5, 0.9}
	var pooled Sketch
	for _, sketch := range correlatedSketches(&s, 8000) {
		pooled.Merge(sketch)
	}
	resamples := rng.New(1, "bootstrap", "resamples")
	samples := 400
	hits := make([]float64, len(qs))
	for range samples {
		for i, interval := range BootstrapQuantiles(correlatedSketches(&s, 20), qs, 0.95, 200, &resamples) {
			if interval.Contains(pooled.Quantile(qs[i])) {
				hits[i]++
			}
		}
	}
	for i, q := range qs {
		assertNear(t, "coverage of a pooled quantile", hits[i]/float64(samples), 0.95,
			4*math.Sqrt(0.05*0.95/float64(samples)))
		if int(hits[i]) == samples {
			t.Errorf("the interval of quantile %g is never wrong: too wide", q)
		}
	}
}

func TestBootstrapDeterminismAndEdgeCases(t *testing.T) {
	s := rng.New(1, "bootstrap", "replications")
	// Append a nil and an empty sketch, which the bootstrap must ignore.
	sketches := append(correlatedSketches(&s, 15), nil, new(Sketch))
	qs := []float64{0, 0.5, 0.99, 1}
	a := rng.New(1, "bootstrap", "resamples")
	b := rng.New(1, "bootstrap", "resamples")
	first := BootstrapQuantiles(sketches, qs, 0.95, 300, &a)
	again := BootstrapQuantiles(sketches[:15], qs, 0.95, 300, &b)
	var pooled Sketch
	for _, sketch := range sketches {
		pooled.Merge(sketch)
	}
	for i, q := range qs {
		if first[i] != again[i] {
			t.Errorf("the same stream gives %v and %v; empty sketches count", first[i], again[i])
		}
		if v := pooled.Quantile(q); !first[i].Contains(v) {
			t.Errorf("interval %v of quantile %g leaves out the estimate %g", first[i], q, v)
		}
	}
	for _, few := range [][]*Sketch{nil, sketches[:1], {sketches[0], nil}} {
		if got := BootstrapQuantiles(few, qs[:1], 0.95, 300, &a); got[0] != UnboundedInterval() {
			t.Errorf("of %d sketches: %v", len(few), got)
		}
	}
	same := []*Sketch{sketches[0], sketches[0], sketches[0]}
	got := BootstrapQuantiles(same, []float64{0.5}, 0.95, 100, &a)[0]
	if got.Low != got.High || got.Low != sketches[0].Quantile(0.5) {
		t.Errorf("equal replications with median %g: %v", sketches[0].Quantile(0.5), got)
	}
}
