// Package quota is how brokers hold clients back that take more than their quota. Each broker counts by itself, for all
// clients that share a quota together. It refuses nothing: it answers with the time for which the client is to send
// nothing, and reads nothing of that connection meanwhile (KIP-13, KIP-124, KIP-219).
//
// Sources: core/.../server/KafkaApis.scala (handleProduceRequest, handleFetchRequest), ClientQuotaManager,
// ClientRequestQuotaManager.
package quota

import (
	"math"
	"time"

	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
)

// A Book is what the brokers of a cluster have counted.
type Book struct {
	windows  windows
	brokers  int
	accounts [][]counted    // by broker
	named    map[string]int // their places, by whose they are
}

// counted is what a broker has of one quota.
type counted struct{ produced, fetched, worked rate }

// NewBook returns an empty one.
func NewBook(c *scenario.Cluster) *Book {
	return &Book{windows: windows{c.Config.QuotaWindows, c.Config.QuotaWindow}, brokers: len(c.Brokers), named: map[string]int{}}
}

// Restart is a new process of a broker, from 0, which has counted nothing.
func (b *Book) Restart(broker int) {
	for _, account := range b.accounts {
		account[broker] = counted{}
	}
}

// A Client is the instances of a producer, or the members of a group.
type Client struct {
	limits  *scenario.Quota
	windows windows
	account []counted
	until   sim.Time      // some broker holds it back
	held    time.Duration // in all, until then
}

// Client opens the account of a quota, or joins it.
func (b *Book) Client(q *scenario.Quota) *Client {
	at, known := b.named[q.Of]
	if !known {
		at, b.accounts = len(b.accounts), append(b.accounts, make([]counted, b.brokers))
		b.named[q.Of] = at
	}
	return &Client{limits: q, windows: b.windows, account: b.accounts[at]}
}

// Of is whose quota it has.
func (c *Client) Of() string { return c.limits.Of }

// Produced counts a produce request that is done and has taken a broker's threads some time, and returns the throttle time.
// Who gets no answer is not held back for that time.
func (c *Client) Produced(now sim.Time, broker int, bytes int64, work time.Duration, answered bool) time.Duration {
	a := &c.account[broker]
	throttle := c.count(now, &a.produced, float64(bytes), float64(c.limits.Produce))
	if answered {
		throttle = max(throttle, c.worked(now, a, work))
	}
	return c.hold(now, throttle)
}

// Fetched does the same with the answer to a fetch. If there is a throttle time the broker sends an empty one instead,
// whose bytes do not count.
func (c *Client) Fetched(now sim.Time, broker int, bytes int64, work func(bytes int64) time.Duration) time.Duration {
	a := &c.account[broker]
	throttle := max(c.worked(now, a, work(0)), c.count(now, &a.fetched, float64(bytes), float64(c.limits.Fetch)))
	switch {
	case throttle > 0 && c.limits.Fetch > 0:
		a.fetched.record(now, c.windows, -float64(bytes))
	case throttle == 0 && c.limits.Request > 0: // the network thread's time counts when it has sent them
		a.worked.record(now, c.windows, 100*(work(bytes)-work(0)).Seconds())
	}
	return c.hold(now, throttle)
}

// FetchLimit is the most that a broker puts into one answer, as more would always be refused
// (getMaxValueInQuotaWindow).
func (c *Client) FetchLimit() int64 {
	if c == nil || c.limits.Fetch == 0 {
		return math.MaxInt64
	}
	return int64(min(float64(c.limits.Fetch)*float64(c.windows.count-1)*c.windows.length.Seconds(), math.MaxInt32))
}

// worked counts the time of threads, for which nobody is held back for longer than a window at a time.
func (c *Client) worked(now sim.Time, a *counted, work time.Duration) time.Duration {
	return min(c.count(now, &a.worked, 100*work.Seconds(), c.limits.Request), c.windows.length)
}

func (c *Client) count(now sim.Time, r *rate, amount, bound float64) time.Duration {
	if bound == 0 {
		return 0
	}
	r.record(now, c.windows, amount)
	return r.excess(now, c.windows, bound)
}

func (c *Client) hold(now sim.Time, throttle time.Duration) time.Duration {
	if until := now.Add(throttle); until > c.until {
		c.held, c.until = c.held+until.Sub(max(now, c.until)), until
	}
	return throttle
}

// Throttled is for how long some broker has held the client back, by the end of a run.
func (c *Client) Throttled(end sim.Time) time.Duration {
	if c == nil {
		return 0
	}
	return c.held - max(0, c.until.Sub(end))
}
