package retry

import (
	"testing"
	"time"

	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

func TestNewSchedule(t *testing.T) {
	t.Parallel()
	const s = time.Second
	backoffs := []time.Duration{s, 4 * s}
	repeats := scenario.ProcessingFailures{Then: scenario.BlockAndRetry, Pauses: backoffs}
	abandons := scenario.ProcessingFailures{Then: scenario.BlockAndRetry, Pauses: backoffs, Last: scenario.DeadLetter}
	for _, c := range []struct {
		name     string
		failures scenario.ProcessingFailures
		lasts    time.Duration
		want     Schedule // each attempt takes 1 s
	}{
		{
			"skips at once",
			scenario.ProcessingFailures{Then: scenario.SkipRecord},
			s,
			Schedule{Outcome: scenario.SkipRecord},
		},
		{"succeeds on the first retry", repeats, s, Schedule{1, 2 * s, 0, s, 0}},
		{"repeats the last backoff", repeats, 15 * s, Schedule{4, 17 * s, 0, 4 * s, 2 * s}},
		{"never succeeds", repeats, scenario.Forever, Schedule{2, scenario.Forever, 0, 4 * s, 2 * s}},
		{"gives up after the last backoff", abandons, 15 * s, Schedule{2, 7 * s, scenario.DeadLetter, 4 * s, 2 * s}},
	} {
		if got := NewSchedule(&c.failures, c.lasts, s); got != c.want {
			t.Errorf("%s: got %+v, want %+v", c.name, got, c.want)
		}
	}
}

func TestExpectedForCalls(t *testing.T) {
	t.Parallel()
	halfFail := func(time.Duration) float64 { return 0.5 }
	f := scenario.ProcessingFailures{Then: scenario.BlockAndRetry, Pauses: []time.Duration{2 * time.Second}}
	if got, want := ExpectedForCalls(&f, halfFail), (Calls{Retries: 1, BackoffSeconds: 2, Retried: 0.5}); got != want {
		t.Errorf("endless retries: got %+v, want %+v", got, want)
	}
	f.Last = scenario.SkipRecord
	want := Calls{Retries: 0.5, BackoffSeconds: 1, Retried: 0.5, Abandoned: 0.25}
	if got := ExpectedForCalls(&f, halfFail); got != want {
		t.Errorf("one retry: got %+v, want %+v", got, want)
	}
}
