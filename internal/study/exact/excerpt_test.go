package exact

import (
	"math"
	"strings"
	"testing"
	"time"

	"github.com/kafkasim/kafkasim/models/result"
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
	period := span{weekend - time.Minute, weekend + time.Minute}
	original := workload.NewCurve(rate, 7*scenario.Day)
	part := workload.NewCurve(rateIn(rate, period), period.to-period.from)
	for at := time.Duration(0); at < period.to-period.from; at += time.Second {
		got := part.Rate(sim.Time(at))
		want := original.Rate(sim.Time(period.from + at))
		if !(math.Abs(float64(got/want)-1) <= 1e-3) {
			t.Errorf("the rate at %v is %v, want %v", at, got, want)
		}
	}
}

func TestSkipNamesTheLargerBacklog(t *testing.T) {
	t.Parallel()
	for _, c := range [][2]float64{{0, 700}, {700, 0}} {
		skip := skipForBacklog(result.SkipProducerBacklog, "Producer p", c[0], c[1])
		if !strings.Contains(skip.Words, "700") {
			t.Errorf("backlogs of %v: %s", c, skip.Words)
		}
	}
}
