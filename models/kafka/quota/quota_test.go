package quota

import (
	"testing"
	"time"

	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
)

func book() *Book {
	return NewBook(&scenario.Cluster{Brokers: make([]scenario.Broker, 2), Config: scenario.BrokerConfig{QuotaWindows: 11, QuotaWindow: time.Second}})
}

func noWork(int64) time.Duration { return 0 }

// TestThrottleTime: a client that has been quiet may send ten windows' worth, and waits for what is beyond.
func TestThrottleTime(t *testing.T) {
	b, q := book(), &scenario.Quota{Of: "user a", Produce: 1000}
	one, other, stranger := b.Client(q), b.Client(q), b.Client(&scenario.Quota{Of: "user b", Produce: 1000})
	for _, step := range []struct {
		what   string
		client *Client
		at     time.Duration
		broker int
		bytes  int64
		want   time.Duration
	}{
		{"within the windows", one, 0, 0, 10_000, 0},
		{"beyond them", one, 0, 0, 2500, 2500 * time.Millisecond},
		{"another client of the user", other, 0, 0, 500, 3 * time.Second},
		{"another broker", one, 0, 1, 10_000, 0},
		{"another user", stranger, 0, 0, 10_000, 0},
		{"when all has left the windows", one, 11 * time.Second, 0, 10_000, 0},
	} {
		if got := step.client.Produced(sim.Time(step.at), step.broker, step.bytes, 0, true); got != step.want {
			t.Errorf("%s: throttled for %v, want %v", step.what, got, step.want)
		}
	}
	b.Restart(0)
	if got := one.Produced(sim.Time(11*time.Second), 0, 10_000, 0, true); got != 0 {
		t.Errorf("a new process throttles for %v", got)
	}
	if got := one.Throttled(sim.Time(time.Minute)); got != 2500*time.Millisecond {
		t.Errorf("throttled for %v in all", got)
	}
}

// TestRefusedFetchDoesNotCount: its answer is empty.
func TestRefusedFetchDoesNotCount(t *testing.T) {
	c := book().Client(&scenario.Quota{Of: "group g", Fetch: 1000})
	got := [...]time.Duration{c.Fetched(0, 0, 8000, noWork), c.Fetched(0, 0, 5000, noWork), c.Fetched(0, 0, 2000, noWork)}
	if got != [...]time.Duration{0, 3 * time.Second, 0} || c.FetchLimit() != 10_000 {
		t.Errorf("throttled for %v; an answer has %d bytes at most", got, c.FetchLimit())
	}
}

// TestTimeOfThreads: 10 % are a second in ten; nobody waits for more than a window at a time, nor with acks=0.
func TestTimeOfThreads(t *testing.T) {
	c := book().Client(&scenario.Quota{Of: "producer p", Request: 10})
	work := func(d time.Duration, answered bool) time.Duration { return c.Produced(0, 0, 1, d, answered) }
	got := [...]time.Duration{work(time.Hour, false), work(time.Second, true), work(50*time.Millisecond, true), work(time.Second, true)}
	if got != [...]time.Duration{0, 0, 500 * time.Millisecond, time.Second} {
		t.Errorf("throttled for %v", got)
	}
}
