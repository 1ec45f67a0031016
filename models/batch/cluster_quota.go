package batch

import (
	"time"

	"github.com/kafkasim/kafkasim/models/kafka/quota"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
)

// quotas are those of a run's clients, nil where one has none.
type quotas struct {
	book      *quota.Book
	producers []*quota.Client // by producer of the plan
	groups    []*quota.Client
}

func newQuotas(p *plan) quotas {
	q := quotas{book: quota.NewBook(p.cluster), producers: make([]*quota.Client, len(p.spec.Producers)), groups: make([]*quota.Client, len(p.spec.Groups))}
	for i := range q.producers {
		if limits := &p.spec.Producers[i].Config.Quota; limits.Writes() {
			q.producers[i] = q.book.Client(limits)
		}
	}
	for i := range q.groups {
		if limits := &p.spec.Groups[i].Config.Quota; limits.Reads() {
			q.groups[i] = q.book.Client(limits)
		}
	}
	return q
}

// Quotas count whole requests and answers, which have so many bytes beside their batches, and so many more for each
// partition with some: a header with a client.id of 20 bytes, and one topic by its id (RequestHeader.json,
// ProduceRequest.json, FetchResponse.json). A fetch session leaves out partitions without news (KIP-227).
const (
	produceFrame, producePartFrame = 58, 5
	fetchFrame, fetchPartFrame     = 30, 38
)

// throttleProduce counts a request that is done at ready. Beyond the quota its connection is muted, and its answer
// says for how long. It reports whether the client has one.
func (c *cluster) throttleProduce(m *message, ready sim.Time) bool {
	client := c.quotas.producers[c.plan.producers[c.producerOf(m.from)].producer]
	if client == nil {
		return false
	}
	b, now := int(m.to), c.engine.Now()
	m.throttle = client.Produced(now, b, m.bytes+produceFrame+producePartFrame*int64(len(m.parts)), c.net.machines.threadTime(b, m.bytes), scenario.Acks(m.acks) != scenario.AcksNone)
	c.tellThrottle(now, client.Of(), m.throttle)
	c.net.connections.all[m.conn].throttled = ready.Add(m.throttle)
	return true
}

// throttleFetch counts an answer with so many bytes of batches, and reports whether it is emptied as they are beyond the quota.
func (c *cluster) throttleFetch(now sim.Time, client *quota.Client, m *message, bytes int64) bool {
	b := int(m.to)
	for k := range m.parts {
		if m.parts[k].high > m.parts[k].low {
			bytes += fetchPartFrame
		}
	}
	m.throttle = client.Fetched(now, b, fetchFrame+bytes, func(bytes int64) time.Duration { return c.net.machines.threadTime(b, bytes) })
	if m.throttle == 0 {
		return false
	}
	c.tellThrottle(now, client.Of(), m.throttle)
	m.entries = m.entries[:0]
	for k := range m.parts {
		p := &m.parts[k]
		if p.high > p.low {
			p.to = 0
		}
		p.low, p.high = 0, 0
	}
	return true
}

// threadTime is how long network and I/O threads work on a request and its answer.
func (m *machines) threadTime(b int, bytes int64) time.Duration {
	fixed, own, _ := m.cost(b, bytes)
	return fixed + own
}
