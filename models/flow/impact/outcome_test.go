package impact

import (
	"testing"
	"time"

	"github.com/kafkasim/kafkasim/models/batch"
)

// Writes resume after 20 s, and a late producer instance writes the oldest record after 40 s.
func TestLagOfALateConsumerStaysVisible(t *testing.T) {
	const s = time.Second
	timeline := &compressedTimeline{faultEventTimes: []time.Duration{0}, cumulativeSkippedTimes: []time.Duration{0}}
	o := Outcome{
		ProduceStall: TimeInterval{0, 20 * s}, Backlog: Backlog{FlushStarts: []TimeInterval{{0, 0}, {20 * s, 20 * s}}},
	}
	for _, c := range []struct {
		name string
		lag  batch.Interval
		want TimeInterval
	}{
		{"late consumer", batch.Interval{From: 20 * s, To: 36 * s}, TimeInterval{20 * s, 40 * s}},
		{
			"consumer that lagged only before writes resumed",
			batch.Interval{From: 0, To: 5 * s},
			TimeInterval{20 * s, 20 * s},
		},
	} {
		read := batch.GroupImpact{LongestDeliveryDelay: batch.Interval{From: 0, To: 40 * s}, LongestLag: c.lag}
		g := o.WithoutLateFlushes(GroupOutcome{
			DeliveryDelays: []TimeInterval{{0, 40 * s}}, FetchStalls: []TimeInterval{{}},
			VisibleLagIntervals: []TimeInterval{
				timeline.visibleLagInterval(&read, batch.Interval{From: 0, To: 20 * s}),
			},
		})
		if got := g.VisibleLagIntervals[0]; got != c.want {
			t.Errorf("%s: the lag is visible during %v, want %v", c.name, got, c.want)
		}
	}
}
