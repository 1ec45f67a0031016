// Package quota models how brokers throttle clients that exceed their quota. Each broker measures
// usage independently, summed over all clients that share a quota. A broker rejects nothing: it
// responds with a throttle time during which the client should not send, and stops reading from the
// connection for that time (KIP-13, KIP-124, KIP-219).
//
// Sources: core/.../server/KafkaApis.scala (handleProduceRequest, handleFetchRequest),
// ClientQuotaManager, ClientRequestQuotaManager.
package quota

import (
	"math"
	"time"

	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
)

// A Manager tracks client quota usage on all brokers of a cluster.
type Manager struct {
	windowConfig windowConfig
	brokerCount  int
	// measured quota usage, indexed by quota entity (such as a user) and then by broker
	usageByEntityAndBroker [][]brokerUsage
	indexByEntity          map[string]int // maps a quota entity to its index in usageByEntityAndBroker
}

// brokerUsage holds the rates that one broker has measured for one quota entity.
type brokerUsage struct{ produceRate, fetchRate, requestTimeRate sampledRate }

// NewManager returns a Manager with no recorded usage.
func NewManager(c *scenario.Cluster) *Manager {
	return &Manager{
		windowConfig:  windowConfig{c.Config.QuotaWindows, c.Config.QuotaWindow},
		brokerCount:   len(c.Brokers),
		indexByEntity: map[string]int{},
	}
}

// ResetBroker clears the usage measured by a broker whose process has restarted. Brokers are
// numbered from 0.
func (m *Manager) ResetBroker(broker int) {
	for _, usageByBroker := range m.usageByEntityAndBroker {
		usageByBroker[broker] = brokerUsage{}
	}
}

// A Client tracks the throttling of all instances of one producer, or all members of one consumer
// group.
type Client struct {
	limits         *scenario.Quota
	windowConfig   windowConfig
	usageByBroker  []brokerUsage
	throttledUntil sim.Time      // latest time until which any broker has throttled the client
	totalThrottled time.Duration // total throttled time up to throttledUntil
}

// NewClient returns a client that is subject to q. Clients with the same quota entity share their
// usage.
func (m *Manager) NewClient(q *scenario.Quota) *Client {
	at, known := m.indexByEntity[q.Of]
	if !known {
		at = len(m.usageByEntityAndBroker)
		m.usageByEntityAndBroker = append(m.usageByEntityAndBroker, make([]brokerUsage, m.brokerCount))
		m.indexByEntity[q.Of] = at
	}
	return &Client{limits: q, windowConfig: m.windowConfig, usageByBroker: m.usageByEntityAndBroker[at]}
}

// RecordProduce records the bytes and broker thread time of a completed produce request, and
// returns the throttle time. A request without a response (acks=0) is not throttled for thread
// time.
func (c *Client) RecordProduce(
	now sim.Time,
	broker int,
	bytes int64,
	threadTime time.Duration,
	hasResponse bool,
) time.Duration {
	a := &c.usageByBroker[broker]
	throttle := c.recordAndThrottle(now, &a.produceRate, float64(bytes), float64(c.limits.Produce))
	if hasResponse {
		throttle = max(throttle, c.recordRequestTime(now, a, threadTime))
	}
	return c.applyThrottle(now, throttle)
}

// RecordFetch records the bytes and broker thread time of a fetch response, and returns the
// throttle time. If the client is throttled, the broker sends an empty response instead, and the
// bytes are not counted.
func (c *Client) RecordFetch(
	now sim.Time,
	broker int,
	bytes int64,
	threadTime func(bytes int64) time.Duration,
) time.Duration {
	a := &c.usageByBroker[broker]
	throttle := max(c.recordRequestTime(now, a, threadTime(0)),
		c.recordAndThrottle(now, &a.fetchRate, float64(bytes), float64(c.limits.Fetch)))
	switch {
	case throttle > 0 && c.limits.Fetch > 0:
		a.fetchRate.addValue(now, c.windowConfig, -float64(bytes))
	case throttle == 0 && c.limits.Request > 0:
		// Charge the thread time for sending the bytes only if the response is not throttled and so carries them.
		a.requestTimeRate.addValue(now, c.windowConfig, 100*(threadTime(bytes)-threadTime(0)).Seconds())
	}
	return c.applyThrottle(now, throttle)
}

// MaxFetchResponseBytes returns the maximum size of one fetch response in bytes, since a larger one would
// always be throttled (getMaxValueInQuotaWindow).
func (c *Client) MaxFetchResponseBytes() int64 {
	if c == nil || c.limits.Fetch == 0 {
		return math.MaxInt64
	}
	return int64(min(float64(c.limits.Fetch)*float64(c.windowConfig.windowCount-1)*
		c.windowConfig.windowLength.Seconds(), math.MaxInt32))
}

// recordRequestTime records broker thread time against the request quota and returns the throttle
// time, which is at most one window.
func (c *Client) recordRequestTime(now sim.Time, a *brokerUsage, threadTime time.Duration) time.Duration {
	return min(c.recordAndThrottle(now, &a.requestTimeRate, 100*threadTime.Seconds(), c.limits.Request),
		c.windowConfig.windowLength)
}

func (c *Client) recordAndThrottle(now sim.Time, r *sampledRate, amount, bound float64) time.Duration {
	if bound == 0 {
		return 0
	}
	r.addValue(now, c.windowConfig, amount)
	return r.throttleTime(now, c.windowConfig, bound)
}

func (c *Client) applyThrottle(now sim.Time, throttle time.Duration) time.Duration {
	if until := now.Add(throttle); until > c.throttledUntil {
		c.totalThrottled += until.Sub(max(now, c.throttledUntil))
		c.throttledUntil = until
	}
	return throttle
}

// ThrottledTime returns the total time up to end during which at least one broker throttled the
// client.
func (c *Client) ThrottledTime(end sim.Time) time.Duration {
	if c == nil {
		return 0
	}
	return c.totalThrottled - max(0, c.throttledUntil.Sub(end))
}
