package eventtime

import (
	"testing"
	"time"

	"github.com/kafkasim/kafkasim/models/aggregation"
	"github.com/kafkasim/kafkasim/sim"
)

func TestDisturbancesCoverTheTimesOfTheRecords(t *testing.T) {
	t.Parallel()
	const second, end = sim.Time(time.Second), sim.Time(time.Minute)
	input := func(from, to sim.Time) float64 { return 1000 * to.Sub(from).Seconds() }
	h := &Histogram{binWidth: second, bins: map[sim.Time]recordBin{}}
	// Without times, 600 of the run's 60,000 records are spread over all of it.
	if got := h.Disturbances(aggregation.Loss, 600, end, input); len(got) != 1 || got[0].To != end ||
		got[0].RecordShare != 0.01 {
		t.Errorf("got %+v, want 1 %% of the records of the whole run", got)
	}
	// The 750 records are scaled to 1,500, which are half of the input of these 3 s.
	h.Add(10*second, 13*second, 750)
	got := h.Disturbances(aggregation.Loss, 1500, end, input)
	if len(got) != 1 || got[0].From != 10*second || got[0].To != 13*second || got[0].SessionShare != 0.5 {
		t.Fatalf("got %+v, want half of the sessions from 10 s to 13 s", got)
	}
	if at := got[0].StreamTime(10*second, nil); at != 13*second-1 {
		t.Errorf("the stream time is %v, want that of the last record", at)
	}
}
