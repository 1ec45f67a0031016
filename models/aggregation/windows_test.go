package aggregation

import (
	"math"
	"testing"
	"time"

	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
	"github.com/kafkasim/kafkasim/sim/rng"
)

func seconds(s int) sim.Time { return sim.Time(time.Duration(s) * time.Second) }

// TestSessionFollowsKafkaStreams processes a session with events at 0, 4, 8 and 12 s, of which the
// last is a stop event. Each step is an event's number and the stream time in seconds, which
// decreases when the partition has a new owner.
func TestSessionFollowsKafkaStreams(t *testing.T) {
	t.Parallel()
	session := scenario.Windows{Gap: 5 * time.Second, Grace: 2 * time.Second}
	tumbling := scenario.Windows{Size: 10 * time.Second, Grace: 2 * time.Second}
	deduplicated := session
	deduplicatedTumbling := tumbling
	deduplicated.Deduplicate = true
	deduplicatedTumbling.Deduplicate = true
	type outcome struct {
		total, missing, late int64
		wrong                [CauseCount]int64
	}
	for name, c := range map[string]struct {
		rules scenario.Windows
		steps [][2]int
		want  outcome
	}{
		"in order":                  {session, [][2]int{{0, 0}, {1, 4}, {2, 8}, {3, 12}}, outcome{total: 1}},
		"at the end of gap + grace": {session, [][2]int{{0, 0}, {1, 4}, {2, 8}, {3, 15}}, outcome{total: 1}},
		"a closed part stays apart": {
			session, [][2]int{{0, 0}, {1, 4}, {3, 12}, {2, 12}}, outcome{total: 2, wrong: [CauseCount]int64{Split: 2}},
		},
		"first event lost": {
			session, [][2]int{{1, 4}, {2, 8}, {3, 12}}, outcome{total: 1, wrong: [CauseCount]int64{Lost: 1}},
		},
		"stop event late": {
			session,
			[][2]int{{0, 0}, {1, 4}, {2, 8}, {3, 20}},
			outcome{total: 1, late: 1, wrong: [CauseCount]int64{Timeout: 1}},
		},
		"old event, open session": {session, [][2]int{{1, 4}, {2, 8}, {3, 12}, {0, 19}}, outcome{total: 1}},
		"replay": {
			session,
			[][2]int{{0, 0}, {1, 4}, {2, 8}, {3, 12}, {2, 12}},
			outcome{total: 1, wrong: [CauseCount]int64{Duplicated: 1}},
		},
		"deduplicated replay": {
			deduplicated, [][2]int{{0, 0}, {1, 4}, {2, 8}, {3, 12}, {2, 12}}, outcome{total: 1},
		},
		"replay after the close": {
			session, [][2]int{{0, 0}, {1, 4}, {2, 8}, {3, 12}, {3, 20}}, outcome{total: 1, late: 1},
		},
		"new owner, open session": {
			session,
			[][2]int{{0, 0}, {1, 4}, {2, 8}, {3, 12}, {0, 0}},
			outcome{total: 1, wrong: [CauseCount]int64{Duplicated: 1}},
		},
		"new owner, expired session": {
			deduplicated,
			[][2]int{{0, 0}, {1, 4}, {2, 8}, {3, 12}, {3, 20}, {2, 8}, {3, 12}, {3, 12}},
			outcome{total: 3, late: 1, wrong: [CauseCount]int64{Duplicated: 2}},
		},
		"new owner, closed but stored": {
			deduplicatedTumbling, [][2]int{{0, 0}, {1, 4}, {2, 8}, {3, 19}, {2, 8}}, outcome{total: 2},
		},
		"new owner, expired window": {
			deduplicatedTumbling,
			[][2]int{{0, 0}, {1, 4}, {2, 8}, {3, 20}, {2, 8}},
			outcome{total: 2, wrong: [CauseCount]int64{Duplicated: 1}},
		},
		"nothing arrives":         {session, nil, outcome{missing: 1}},
		"within the grace period": {tumbling, [][2]int{{0, 0}, {1, 4}, {2, 11}, {3, 12}}, outcome{total: 2}},
		"at the end of the grace": {
			tumbling,
			[][2]int{{0, 0}, {1, 4}, {3, 12}, {2, 12}},
			outcome{total: 2, late: 1, wrong: [CauseCount]int64{Late: 1}},
		},
		"a whole window is lost": {tumbling, [][2]int{{3, 12}}, outcome{total: 1, missing: 1}},
	} {
		var s Session
		var times []sim.Time
		for i := range 4 {
			times = append(times, seconds(4*i))
			s.Generate(Event{Number: int32(i), Time: times[i], IsLast: i == 3, IsStop: i == 3})
		}
		tally := NewTally(&c.rules, time.Minute)
		storeTime := sim.Time(0)
		for _, step := range c.steps {
			storeTime = max(storeTime, seconds(step[1]))
			if s.Process(&c.rules, int32(step[0]), Clock{seconds(step[1]), storeTime}) {
				tally.AddLateRecords(1)
			}
		}
		s.Score(tally, 1)
		n := tally.Counts()
		if got := (outcome{n.Total, n.Missing, n.LateRecords, n.WrongByCause}); got != c.want {
			t.Errorf("%s: got %+v, want %+v", name, got, c.want)
		}
		wrong, missing := Compare(Expected(&c.rules, times), s.Results())
		if int64(wrong) != n.Wrong || int64(missing) != n.Missing {
			t.Errorf("%s: Compare finds %d wrong and %d missing results, but Score finds %d and %d",
				name, wrong, missing, n.Wrong, n.Missing)
		}
	}
}

// TestNewOwnerReplaysIntoClosedSession checks that the aggregator keeps a closed session until it is
// committed, and that only a new assignment resets stream time.
func TestNewOwnerReplaysIntoClosedSession(t *testing.T) {
	t.Parallel()
	events := []Event{{Key: 1}, {Key: 1, Number: 1, Time: seconds(1), IsLast: true}, {Key: 2, Time: seconds(20)}}
	for assignment, want := range []struct{ late, wrong int64 }{{late: 2}, {wrong: 2}} {
		a := NewAggregator(&scenario.Windows{Gap: 5 * time.Second, Deduplicate: true}, time.Minute)
		for offset, e := range events {
			a.Generate(e)
			a.Process(e.Time, Position{Offset: int64(offset)}, e)
		}
		for offset, e := range events {
			a.Process(seconds(30), Position{Assignment: int64(assignment), Offset: int64(offset)}, e)
		}
		if c := a.Finish(); c.LateRecords != want.late || c.Wrong != want.wrong {
			t.Errorf("assignment %d: %d late records and %d wrong results, want %+v",
				assignment, c.LateRecords, c.Wrong, want)
		}
	}
}

// TestAggregatorHoldsOnlyOpenSessions generates 100 events per second for 2,000 s. A session has 11
// events, so 100/11 sessions start per second. 200 are active, and each stays open for 8 s more.
func TestAggregatorHoldsOnlyOpenSessions(t *testing.T) {
	t.Parallel()
	const duration, open = 2000 * time.Second, 200 + 8*100.0/11
	spec := &scenario.Spec{
		Producers: []scenario.Producer{
			{Sessions: &scenario.Sessions{Length: 20 * time.Second, Every: 2 * time.Second, NoStop: 0.5}},
		},
	}
	g := NewGenerator(spec, 0, 1)
	a := NewAggregator(&scenario.Windows{Gap: 6 * time.Second, Grace: 2 * time.Second}, duration)
	most := 0
	for at := sim.Time(0); at < sim.Time(duration); at = at.Add(10 * time.Millisecond) {
		e := g.Next(at)
		a.Generate(e)
		a.Process(at, Position{Offset: int64(at), Committed: int64(at)}, e)
		most = max(most, len(a.sessions))
	}
	c := a.Finish()
	// The 73 ended but open sessions have a standard deviation of 8.5, so 20 % of all is 6 of them.
	if float64(most) > 1.2*open || !(math.Abs(float64(c.StateBytes)/(open*windowBytes)-1) <= 0.2) {
		t.Errorf("held %d sessions with %d bytes of state, want about %.0f sessions", most, c.StateBytes, open)
	}
	// 18,000 sessions have a relative standard error of less than 1 %, and half of them of 1.1 %.
	ended := 200_000.0 / 11
	if !(math.Abs(float64(c.Total)/(ended+182)-1) <= 0.04) || !(math.Abs(float64(c.NoStop)/(ended/2)-1) <= 0.05) ||
		c.Wrong != 0 {
		t.Errorf("%d results, %d without a stop event and %d wrong, want about %.0f, half of them and 0",
			c.Total, c.NoStop, c.Wrong, ended)
	}
	// The next event advances stream time within 10 ms.
	if delay := time.Duration(c.Delay.Max()); (delay - 8*time.Second).Abs() > 100*time.Millisecond {
		t.Errorf("results are final after %v, want gap + grace = 8 s", delay)
	}
}

// TestEstimateMatchesClosedForms disturbs a million events per second, with sessions that end with
// the probability p = 1/80 per event.
func TestEstimateMatchesClosedForms(t *testing.T) {
	t.Parallel()
	const rate, every, p = 1e6, 30, 1.0 / 80
	const active, startsPerSecond = rate * every, rate * p / (1 + p)
	for name, c := range map[string]struct {
		disturbance Disturbance
		deduplicate bool
		wrong       float64
	}{
		// Each of five lost records belongs to another session.
		"five lost records": {Disturbance{Kind: Loss, To: seconds(1), SessionShare: 5 / rate}, false, 5},
		// A replay spoils the sessions that are active at its start, and those that start later.
		"long replay": {
			Disturbance{Kind: Repeat, To: seconds(600), SessionShare: 0.1},
			false,
			0.1 * (active + startsPerSecond*(600-every)),
		},
		"deduplicated replay": {Disturbance{Kind: Repeat, To: seconds(600), SessionShare: 0.1}, true, 0},
		// If all sessions have left the store, each replayed event becomes a result of its own.
		"expired sessions": {
			Disturbance{
				Kind:         Replay,
				To:           seconds(60),
				SessionShare: 0.1,
				StreamTime:   func(sim.Time, *rng.Stream) sim.Time { return seconds(50_000) },
			},
			true,
			0.1 * rate * 60,
		},
	} {
		d := c.disturbance
		random := rng.New(1, name, "windows")
		d.From = seconds(20_000)
		d.To = seconds(20_000) + d.To
		d.RecordShare = 1
		tally := NewTally(&scenario.Windows{Gap: 30 * time.Minute, Deduplicate: c.deduplicate}, 12*time.Hour)
		tally.Estimate(&Source{
			Sessions:         &scenario.Sessions{Length: 40 * time.Minute, Every: every * time.Second},
			Duration:         12 * time.Hour,
			Disturbances:     []Disturbance{d},
			Generated:        func(from, to sim.Time) float64 { return rate * to.Sub(from).Seconds() },
			TimeOfStreamTime: func(at sim.Time) sim.Time { return at },
		}, &random)
		// The weights of 925 sampled sessions have a coefficient of variation of about 1, so the
		// standard error is 3.3 %. The tolerance is three standard errors.
		if got := tally.Counts(); !(math.Abs(float64(got.Wrong)-c.wrong) <= 0.1*c.wrong) {
			t.Errorf("%s: %d wrong results, want %.0f", name, got.Wrong, c.wrong)
		}
	}
}

// TestEachPartOfAMovedSessionIsWrong moves 1,000 sessions. The region that they leave never sees their
// stop event, and the other one misses their first events.
func TestEachPartOfAMovedSessionIsWrong(t *testing.T) {
	t.Parallel()
	for seen, cause := range map[SessionPart]Cause{BeforeMove: Timeout, AfterMove: Lost} {
		tally := NewTally(&scenario.Windows{Gap: time.Minute}, 24*time.Hour)
		random := rng.New(1, "group", "windows")
		tally.EstimateMoves(&Source{
			Sessions: &scenario.Sessions{Length: time.Minute, Every: 10 * time.Second}, Duration: 24 * time.Hour,
			Generated: func(from, to sim.Time) float64 { return to.Sub(from).Seconds() },
		}, 1000, seen, &random)
		// Fewer than 1 % of the sessions are cut off by the start or the end of the run.
		if c := tally.Counts(); c.WrongByCause[cause] < 990 || c.Wrong > 1000 || c.Missing != 0 {
			t.Errorf("part %d: %v wrong and %d missing results, want 1000 with the cause %s",
				seen, c.WrongByCause, c.Missing, cause)
		}
	}
}
