package excerpt

import (
	"math"
	"testing"
	"time"

	"github.com/kafkasim/kafkasim/models/workload"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
)

// The period contains the start of a weekend, and a burst that began before it and ends abruptly.
func TestRateOfExcerptFollowsOriginalCurve(t *testing.T) {
	t.Parallel()
	const weekend = 5 * scenario.Day
	rate := scenario.RateCurve{
		Shape: scenario.DiurnalRate, Peak: 1000, Trough: 100, Period: scenario.Day, Phase: 6 * time.Hour, Weekend: 2,
		Bursts: []scenario.Burst{{At: weekend - 2*time.Minute, Rise: 93 * time.Second, Hold: time.Minute, Factor: 5}},
	}
	period := Span{From: weekend - time.Minute, To: weekend + time.Minute}
	original := workload.NewCurve(rate, 7*scenario.Day)
	part := workload.NewCurve(rateIn(rate, period), period.To-period.From)
	for at := time.Duration(0); at < period.To-period.From; at += time.Second {
		got := part.Rate(sim.Time(at))
		want := original.Rate(sim.Time(period.From + at))
		if !(math.Abs(float64(got/want)-1) <= 1e-3) {
			t.Errorf("the rate at %v is %v, want %v", at, got, want)
		}
	}
}

// A day with a ratio of 5 has the rate 0.6 + 0.4 cos x, which is above 0.98 while cos x is above 0.95.
func TestPeakOfADay(t *testing.T) {
	t.Parallel()
	rate := scenario.RateCurve{Shape: scenario.DiurnalRate, Peak: 1000, Trough: 200, Period: scenario.Day, Weekend: 1}
	peak := FindPeak(&scenario.Spec{Duration: scenario.Day, Producers: []scenario.Producer{{Rate: rate}}})

	const step = 0.024 // hours
	want := 24 * math.Acos(0.95) / math.Pi
	if !(math.Abs(peak.At.Hours()-12) <= step && math.Abs(peak.Longest.Hours()-want) <= 2*step) {
		t.Errorf("got %+v, want %.2f h around noon", peak, want)
	}
}
