package bursts

import (
	"testing"
	"time"

	"github.com/kafkasim/kafkasim/models/flow/timespan"
	"github.com/kafkasim/kafkasim/sim"
)

// A forwarding group writes four polls of 500 records, one every second.
func TestPeakOfForwardedPolls(t *testing.T) {
	var log Log
	log.Add(timespan.Span{To: sim.Time(4 * time.Second)}, 2000, 4)
	for _, c := range []struct {
		name             string
		recordsPerSecond float64
		readsCommitted   bool
		want             float64
	}{
		{"a fast reader finishes before the measurement", 100_000, false, 0},
		{"a reader that keeps up lags by one poll", 1000, false, 500},
		{"a transaction has two polls", 2000, true, 1000},
		{"a slow reader finishes one poll in time", 200, false, 1500},
	} {
		reader := Reader{RecordsPerPoll: 500, RecordsPerSecond: c.recordsPerSecond, ReadsCommitted: c.readsCommitted}
		writes := WritesOf(log.Polls, 100*time.Millisecond)
		peak := PeakOf(writes, reader.Read(writes), func(at sim.Time) sim.Time { return at.Add(20 * time.Millisecond) })
		if peak.Records != c.want {
			t.Errorf("%s: the peak is %g records, want %g", c.name, peak.Records, c.want)
		}
	}
}

func TestSlowProducerCausesNoLag(t *testing.T) {
	writes := Send([]Write{{Records: 500}}, 10, 5000)
	reader := Reader{RecordsPerPoll: 500, RecordsPerSecond: 10_000}
	if peak := PeakOf(writes, reader.Read(writes), func(at sim.Time) sim.Time { return at }); peak.Records != 10 {
		t.Errorf("the peak is %g records, want the 10 of one batch", peak.Records)
	}
}

func TestLogKeepsFirstPollsOfEachCatchUp(t *testing.T) {
	var log Log
	for _, start := range []time.Duration{0, time.Minute, time.Hour} {
		log.Add(timespan.Span{From: sim.Time(start), To: sim.Time(start + time.Minute)}, 1e6, 2000)
	}
	if got := len(log.Polls); got != 2*maxPollsInRow {
		t.Errorf("the log has %d polls of two catch-ups, want %d", got, 2*maxPollsInRow)
	}
}
