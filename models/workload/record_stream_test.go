package workload

import (
	"math"
	"testing"
	"time"

	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
	"github.com/kafkasim/kafkasim/sim/rng"
)

// checkMoments compares the mean and variance of a nearly normal sample with a tolerance of five standard errors,
// which are √(variance/n) and variance·√(2/n).
func checkMoments(t *testing.T, what string, sample []float64, mean, variance float64) {
	t.Helper()
	n := float64(len(sample))
	sum := 0.0
	squares := 0.0
	for _, x := range sample {
		sum += x
		squares += (x - mean) * (x - mean)
	}
	if !(math.Abs(sum/n-mean) <= 5*math.Sqrt(variance/n) && math.Abs(squares/n-variance) <= 5*variance*math.Sqrt(2/n)) {
		t.Errorf("%s: mean %g and variance %g, want %g and %g", what, sum/n, squares/n, mean, variance)
	}
}

// Counts in disjoint periods are Poisson distributed, whatever was asked before.
func TestStreamCountsArePoissonInAnyOrderOfQueries(t *testing.T) {
	t.Parallel()
	const start, hour = sim.Time(time.Minute), sim.Time(time.Hour)
	curve := NewCurve(diurnalCurve(0.1, 0.01), 24*time.Hour)
	random := rng.New(1, "stream", "counts")
	sizes := NewSizeSampler(scenario.RecordSize{Mean: 1000, P99: 4000})
	var early, late, bytes []float64
	for range 5000 {
		s := NewRecordStream(StreamOptions{
			Curve: curve, Start: start, Arrivals: scenario.PoissonArrivals, Sizes: sizes, Random: &random,
		})
		s.SetShare(0, 0.25)
		s.ArrivalTime(300)
		s.SetShare(start+9*hour, 0.5)
		all := s.CountBy(start + 12*hour)
		first := s.CountBy(start + 3*hour)
		if s.ArrivalTime(all) > start+12*hour || s.ArrivalTime(all+1) < start+12*hour ||
			s.CountBy(start+3*hour) != first {
			t.Fatalf("the arrival times contradict the counts %d and %d", first, all)
		}
		s.ForgetBefore(first)
		fitting := s.CountWithin(500_000)
		if s.TotalSize(fitting) > 500_000 || s.TotalSize(fitting+1) <= 500_000 {
			t.Fatalf("the sizes contradict the count %d", fitting)
		}
		early = append(early, float64(first))
		late = append(late, float64(all-first))
		bytes = append(bytes, float64(s.TotalSize(first+200)-s.TotalSize(first)))
	}
	want := 0.25 * curve.Integral(3*hour)
	checkMoments(t, "count in the first 3 hours", early, want, want)
	want = 0.25*(curve.Integral(9*hour)-curve.Integral(3*hour)) + 0.5*(curve.Integral(12*hour)-curve.Integral(9*hour))
	checkMoments(t, "count in the next 9 hours", late, want, want)
	sigma := rng.LognormalSigma(1000, 4000)
	checkMoments(t, "size of 200 records", bytes, 200*1000, 200*1000*1000*(math.Exp(sigma*sigma)-1))
}

func TestEvenStreamMatchesArrivalGenerator(t *testing.T) {
	t.Parallel()
	random := rng.New(1, "stream", "curves")
	for range 20 {
		curve := NewCurve(randomCurve(&random), 10*time.Minute)
		instances := 1 + int(curve.Integral(curve.End())/300)
		generator := NewArrivalGenerator(curve, scenario.EvenlySpacedArrivals, 0, instances, rng.Stream{})
		s := NewRecordStream(StreamOptions{
			Curve:    curve,
			Arrivals: scenario.EvenlySpacedArrivals,
			Phase:    EvenArrivalPhase(0, instances),
			Sizes:    SizeSampler{fixedSize: 1},
		})
		s.SetShare(0, 1/float64(instances))
		for number, want := int64(1), sim.Time(0); want != sim.Never; number++ {
			want = generator.Next()
			if got := s.ArrivalTime(number); got.Sub(want).Abs() > time.Microsecond {
				t.Fatalf("record %d arrives at %v, want %v", number, got, want)
			}
			if want == sim.Never && s.CountBy(curve.End()) != number-1 {
				t.Fatalf("the stream counts %d records, want %d", s.CountBy(curve.End()), number-1)
			}
		}
	}
}
