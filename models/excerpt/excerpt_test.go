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
