package breakdown

import (
	"math"
	"testing"
	"time"

	"github.com/kafkasim/kafkasim/models/flow/timespan"
	"github.com/kafkasim/kafkasim/models/result/wait"
	"github.com/kafkasim/kafkasim/sim"
)

// rampSampler returns the distribution of 100,000 waits that grow evenly to 100 s. The first 50 s of each are spent
// in a rebalance, and the rest on processing. It also returns the number of waits whose parts were collected.
func rampSampler(keepsAll bool) (d *Distribution, collected int) {
	s := NewSampler(keepsAll, 100*time.Second, func(length time.Duration, o *wait.Observation) {
		collected++
		o.At = length
		o.Parts.Add(wait.RebalanceAfterRestart.On(wait.Consumer), min(50, length.Seconds()))
		o.Parts.Add(wait.ProcessingRecords.On(wait.Consumer), length.Seconds()-50)
	})
	for length := time.Millisecond; length <= 100*time.Second; length += time.Millisecond {
		s.Add(length, timespan.Ending(sim.Time(length), 0), length, 1)
	}
	d = s.Finish()
	return d, collected
}

func TestPeakNeedsFewCollections(t *testing.T) {
	t.Parallel()
	d, collected := rampSampler(false)
	w, _ := Explain("", wait.Max, 100, d)
	if w.Parts.Of(wait.Rebalance) != 50 || w.Parts.Of(wait.Processing) != 50 || collected > timelinePoints {
		t.Errorf("the peak is %v, after %d collections", w.Parts, collected)
	}
	for i, seconds := range w.Timeline.Series[0].Seconds {
		if seconds == 0 {
			t.Errorf("interval %d of the timeline is empty", i)
		}
	}
}

func TestStatisticsOfDelayedWaits(t *testing.T) {
	t.Parallel()
	d, _ := rampSampler(true)
	d.AddDelays([]Delay{{Fraction: 0.1, Parts: wait.Parts{{State: wait.RoundTrip.On(wait.Producer), Seconds: 200}}}})
	for _, c := range []struct {
		statistic                   wait.Statistic
		rebalance, processing, link float64
	}{{0.72, 50, 30, 0}, {0.99, 50, 40, 200}, {wait.Mean, 37.5, 12.5, 20}, {wait.Max, 50, 50, 200}} {
		figure := c.rebalance + c.processing + c.link
		w, _ := Explain("", c.statistic, figure, d)
		seconds := map[wait.Reason]float64{
			wait.Rebalance: c.rebalance, wait.Processing: c.processing, wait.Link: c.link,
		}
		for reason, want := range seconds {
			if got := w.Parts.Of(reason); !(math.Abs(got-want) <= figure/32) { // the width of a bucket
				t.Errorf("statistic %g has %g s of %s, want %g s", c.statistic, got, reason, want)
			}
		}
	}
}
