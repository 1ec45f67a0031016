package windows

import (
	"math"
	"testing"
	"time"

	"github.com/kafkasim/kafkasim/internal/study/rerun"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/reports/objectives"
)

// lagging returns a run of a minute in which the lag of group readers follows a function of the time.
func lagging(lag func(seconds float64) float64) *result.Set {
	set := new(result.Set)
	set.Grid = result.Grid{Step: time.Second, Count: 60}
	set.Series = []result.SeriesSummary{{Name: "lag.records{group=readers}"}, {Name: "lag.time{group=readers}"}}
	for i := range set.Grid.Count {
		set.Series[0].Max = append(set.Series[0].Max, 1000*lag(float64(i)))
		set.Series[1].Max = append(set.Series[1].Max, lag(float64(i)))
	}
	return set
}

func TestOnlySteadyAndFasterGrowthIsProjected(t *testing.T) {
	t.Parallel()
	spec := parseWith(t, "duration=1 min")
	flow := lagging(func(s float64) float64 { return s / 8 })
	m := newDecisiveMetric(rerun.MeasureOf("lag.time", 0))

	for _, c := range []struct {
		name string
		lag  func(float64) float64
		want float64 // added in 800 s
	}{
		{"faster", func(s float64) float64 { return s / 2 }, 300},
		{"similar", func(s float64) float64 { return s / 7 }, 0},
		{"sawtooth", func(s float64) float64 { return math.Mod(s, 7) }, 0},
		{"late stall", func(s float64) float64 { return max(0, s-40) }, 0},
	} {
		g := compareGrowth(spec, lagging(c.lag), flow, objectives.TrivialCount)
		if got := g.addedTo(spec, &m, 800*time.Second); got != c.want {
			t.Errorf("%s: got %v s, want %v", c.name, got, c.want)
		}
	}
}
