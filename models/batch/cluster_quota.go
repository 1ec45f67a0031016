package batch

import (
	"time"

	"github.com/kafkasim/kafkasim/models/kafka/quota"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
)

// clientQuotas holds the quota state of each producer and group. An entry is nil if the client has
// no quota.
type clientQuotas struct {
	managers  []*quota.Manager // by cluster
	producers []*quota.Client  // quota state of each producer, indexed like Spec.Producers; nil if it has no quota
	groups    []*quota.Client
}

func newClientQuotas(p *topology) clientQuotas {
	q := clientQuotas{
		producers: make([]*quota.Client, len(p.spec.Producers)), groups: make([]*quota.Client, len(p.spec.Groups)),
	}
	for _, c := range p.clusters {
		q.managers = append(q.managers, quota.NewManager(c.Cluster))
	}
	for i := range q.producers {
		if limits := &p.spec.Producers[i].Config.Quota; limits.LimitsProducers() {
			q.producers[i] = q.managers[p.spec.Topics[p.spec.Producers[i].Topic].Cluster].NewClient(limits)
		}
	}
	for i := range q.groups {
		if limits := &p.spec.Groups[i].Config.Quota; limits.LimitsConsumers() {
			q.groups[i] = q.managers[p.spec.Groups[i].Cluster].NewClient(limits)
		}
	}
	return q
}

// Quotas count entire requests and responses. These constants are the protocol overhead per message
// and per partition with records, assuming a 20-byte client.id and one topic identified by its ID
// (RequestHeader.json, ProduceRequest.json, FetchResponse.json). A fetch session omits unchanged
// partitions (KIP-227).
const (
	produceOverheadBytes, producePartitionOverheadBytes = 58, 5
	fetchOverheadBytes, fetchPartitionOverheadBytes     = 30, 38
)

// throttleProduce charges a produce request that completes at ready to its client's quota. If the
// quota is exceeded, the connection is muted and the response carries the throttle time.
func (c *cluster) throttleProduce(m *message, ready sim.Time) {
	client := c.quotas.producers[c.topology.producers[c.producerOf(m.from)].writerIndex]
	if client == nil {
		return
	}
	b := int(m.to)
	now := c.engine.Now()
	m.throttleTime = client.RecordProduce(now, c.topology.serverID(m.to)-1,
		m.bytes+produceOverheadBytes+producePartitionOverheadBytes*int64(len(m.partitions)),
		c.net.machines.requestThreadTime(b, m.bytes), scenario.Acks(m.acks) != scenario.AcksNone)
	c.logThrottling(now, m.throttleTime)
	c.net.connections.all[m.conn].throttledUntil = ready.Add(m.throttleTime)
	m.trace.throttledUntil = ready.Add(m.throttleTime)
}

// throttleFetch charges a fetch response with the given bytes of batches to the client's quota. If
// the quota is exceeded, it removes the records from the response and returns true.
func (c *cluster) throttleFetch(now sim.Time, client *quota.Client, m *message, bytes int64) bool {
	b := int(m.to)
	for k := range m.partitions {
		if m.partitions[k].endEntryIndex > m.partitions[k].firstEntryIndex {
			bytes += fetchPartitionOverheadBytes
		}
	}
	m.throttleTime = client.RecordFetch(now, c.topology.serverID(m.to)-1, fetchOverheadBytes+bytes,
		func(bytes int64) time.Duration { return c.net.machines.requestThreadTime(b, bytes) })
	if m.throttleTime == 0 {
		return false
	}
	c.logThrottling(now, m.throttleTime)
	m.logEntries = m.logEntries[:0]
	for k := range m.partitions {
		p := &m.partitions[k]
		if p.endEntryIndex > p.firstEntryIndex {
			p.toOffset = 0
		}
		p.firstEntryIndex = 0
		p.endEntryIndex = 0
	}
	return true
}

// requestThreadTime returns the time that the network and I/O threads spend on a request and its response.
func (m *machines) requestThreadTime(b int, bytes int64) time.Duration {
	fixed, inline, _ := m.splitRequestCPUTime(b, bytes)
	return fixed + inline
}
