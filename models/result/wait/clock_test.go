package wait

import (
	"encoding/json"
	"math"
	"math/rand/v2"
	"testing"
	"time"
)

// The oracle is a list of all periods, which the clock must match without keeping them.
func TestClockMatchesTheFullHistory(t *testing.T) {
	t.Parallel()
	states := []State{ProcessingRecords.On(Consumer), SyncCommit.On(Consumer), SessionTimeout.On(Consumer)}
	type period struct {
		start, end time.Duration
		state      State
	}
	random := rand.New(rand.NewPCG(1, 2))
	var clock Clock
	var history []period
	now := time.Duration(0)
	for i := range 200_000 {
		p := period{now, now + time.Duration(1+random.IntN(1e6)), states[random.IntN(2)]}
		if i%50_000 == 30_000 {
			p.end = now + 10*time.Second
			p.state = states[2]
		}
		clock.Charge(now, p.end, Parts{{p.state, 7}})
		history = append(history, p)
		now = p.end
	}
	if n := len(clock.markTimes); n > 3000 {
		t.Errorf("the clock keeps %d marks of %d periods", n, len(history))
	}
	for age := time.Millisecond; age < now; age *= 2 {
		var got, want Parts
		clock.AddBetween(&got, now-age, now)
		for _, p := range history {
			want.Add(p.state, (p.end - max(p.start, now-age)).Seconds())
		}
		if !(math.Abs(got.Total()-age.Seconds()) <= 1e-6) { // only rounding errors
			t.Errorf("the parts of %v add up to %g s", age, got.Total())
		}
		for _, s := range states {
			if r := s.Event.Reason(); !(math.Abs(got.Of(r)-want.Of(r)) <= age.Seconds()/marksPerAge) {
				t.Errorf("%s in the last %v: %g s, want %g s", r, age, got.Of(r), want.Of(r))
			}
		}
	}
}

func TestRecorderExplainsEachStatisticWithItsOwnRecords(t *testing.T) {
	t.Parallel()
	r := Recorder{KeepsDistribution: true}
	r.Observe(&Observation{At: time.Second, Weight: 98, Parts: Parts{{Lingering.On(Producer), 0.005}}})
	r.Observe(&Observation{At: time.Minute, Weight: 2, Parts: Parts{{LeaderFailover.On(Producer), 9}}})
	for _, c := range []struct {
		statistic        Statistic
		linger, noLeader float64
	}{{0.5, 0.005, 0}, {0.99, 0, 9}, {Max, 0, 9}, {Mean, 0.0049, 0.18}} {
		w, _ := r.Explain("produce.latency", c.statistic, c.linger+c.noLeader)
		if !(math.Abs(w.Parts.Of(Linger)-c.linger)+math.Abs(w.Parts.Of(NoLeader)-c.noLeader) <= 1e-9) {
			t.Errorf("statistic %g has the parts %v", c.statistic, w.Parts)
		}
	}
	w, _ := r.Explain("produce.latency", Max, 9)
	if s := w.Timeline.Series[1]; s.Reason != NoLeader || s.Seconds[int(60/w.Timeline.Step)] != 9 {
		t.Errorf("the timeline lacks the failover at 60 s: %+v", w.Timeline)
	}
}

func TestPartsAreStoredByReasonWithTheLargestFirst(t *testing.T) {
	t.Parallel()
	parts := Parts{{RoundTrip.On(Producer), 2}, {SyncCommit.On(Consumer), 3}, {RoundTrip.On(Consumer), 1.5}}
	text, err := json.Marshal(parts)
	if err != nil {
		t.Fatal(err)
	}
	var read Parts
	if err := json.Unmarshal(text, &read); err != nil {
		t.Fatal(err)
	}
	got := read.ByReason()
	if len(got) != 2 || got[0].Reason != Link || got[0].Seconds != 3.5 || len(got[0].Events) != 2 ||
		got[1].Reason != Commit {
		t.Errorf("read %+v from %s", got, text)
	}
}
