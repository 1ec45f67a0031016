package quota

import (
	"testing"
	"time"

	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
)

func newTestManager() *Manager {
	return NewManager(&scenario.Cluster{
		Brokers: make([]scenario.Broker, 2), Config: scenario.BrokerConfig{QuotaWindows: 11, QuotaWindow: time.Second},
	})
}

func noThreadTime(int64) time.Duration { return 0 }

// An idle client may send ten windows' worth of its quota at once, and is throttled for any excess.
func TestProduceIsThrottledBeyondBurstAllowance(t *testing.T) {
	b := newTestManager()
	q := &scenario.Quota{Of: "user a", Produce: 1000}
	one := b.NewClient(q)
	other := b.NewClient(q)
	otherUser := b.NewClient(&scenario.Quota{Of: "user b", Produce: 1000})
	for _, step := range []struct {
		name   string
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
		{"another user", otherUser, 0, 0, 10_000, 0},
		{"when all has left the windows", one, 11 * time.Second, 0, 10_000, 0},
	} {
		if got := step.client.RecordProduce(sim.Time(step.at), step.broker, step.bytes, 0, true); got != step.want {
			t.Errorf("%s: throttled for %v, want %v", step.name, got, step.want)
		}
	}
	b.ResetBroker(0)
	if got := one.RecordProduce(sim.Time(11*time.Second), 0, 10_000, 0, true); got != 0 {
		t.Errorf("a new process throttles for %v", got)
	}
	if got := one.ThrottledTime(sim.Time(time.Minute)); got != 2500*time.Millisecond {
		t.Errorf("throttled for %v in all", got)
	}
}

// A throttled fetch gets an empty response, so its bytes do not count against the quota.
func TestThrottledFetchBytesAreNotCounted(t *testing.T) {
	c := newTestManager().NewClient(&scenario.Quota{Of: "group g", Fetch: 1000})
	got := [...]time.Duration{
		c.RecordFetch(0, 0, 8000, noThreadTime),
		c.RecordFetch(0, 0, 5000, noThreadTime),
		c.RecordFetch(0, 0, 2000, noThreadTime),
	}
	if got != [...]time.Duration{0, 3 * time.Second, 0} || c.MaxFetchResponseBytes() != 10_000 {
		t.Errorf("throttled for %v; an answer has %d bytes at most", got, c.MaxFetchResponseBytes())
	}
}

// A request quota of 10% allows one second of thread time in ten. The throttle time is capped at
// one window and does not apply with acks=0.
func TestRequestQuotaThrottlesThreadTime(t *testing.T) {
	c := newTestManager().NewClient(&scenario.Quota{Of: "producer p", Request: 10})
	work := func(d time.Duration, answered bool) time.Duration { return c.RecordProduce(0, 0, 1, d, answered) }
	got := [...]time.Duration{
		work(time.Hour, false), work(time.Second, true), work(50*time.Millisecond, true), work(time.Second, true),
	}
	if got != [...]time.Duration{0, 0, 500 * time.Millisecond, time.Second} {
		t.Errorf("throttled for %v", got)
	}
}
