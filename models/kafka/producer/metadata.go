package producer

import (
	"time"

	"github.com/kafkasim/kafkasim/models/kafka"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
)

// kgoMetadataSpacing is the least time between kgo's metadata requests, even
// urgent ones (metadata.go updateMetadataLoop).
const kgoMetadataSpacing = 10 * time.Millisecond

// A producerMetadata is when metadata was asked for and may be asked for again.
type producerMetadata struct {
	known       bool           // some answer has come
	wanted      bool           // an update is asked for
	asked       bool           // a request is under way
	failures    int32          // requests in a row that failed
	unchanged   int32          // Java: answers in a row without a newer leader epoch
	refreshed   sim.Time       // last answer or failure
	succeeded   sim.Time       // last answer
	allowedFrom sim.Time       // no request before
	older       time.Duration  // than it is the first answer counts
	node        kafka.BrokerID // Java: who has the request; NoBroker: a bootstrap server
	connects    bool           // Java: a request waits until a connection opens or fails
}

// due is when the next metadata request is to be sent, or Never while
// one is under way (Metadata.timeToNextUpdate; kgo updateMetadataLoop).
func (m *producerMetadata) due(now sim.Time, maxAge time.Duration) sim.Time {
	switch {
	case m.asked:
		return sim.Never
	case m.wanted:
		return max(now, m.allowedFrom)
	case !m.known:
		return sim.Never
	}
	return max(now, m.allowedFrom, m.succeeded.Add(maxAge))
}

// refreshMetadata asks for metadata when it is due.
// A Java client wants it as long as a partition with records has no leader
// (Sender.sendProducerData); kgo when an answer had a leaderless partition.
func (p *Producer) refreshMetadata(now sim.Time, out []Effect) []Effect {
	m := &p.metadata
	m.connects = false
	if p.client == scenario.Java && m.known && !m.wanted && p.acc.active.meets(p.acc.leaderless) {
		m.wanted = true
	}
	if p.metadata.due(now, p.config.MetadataMaxAge) > now {
		return out
	}
	node := kafka.NoBroker
	if p.client == scenario.Java && m.known {
		if node, out = p.metadataNode(now, out); m.connects {
			return out
		}
	}
	m.asked, m.node = true, node
	if p.client == scenario.FranzGo {
		m.wanted = false // what is asked for meanwhile is another update
	}
	return append(out, Effect{Kind: RequestMetadata, Broker: node})
}

// metadataNode is the broker that a Java client asks. If it is connected to none, it
// connects to one first, and to no other meanwhile; if it has just failed at all of them,
// it turns to its bootstrap servers (DefaultMetadataUpdater.maybeUpdate, rebootstrap).
func (p *Producer) metadataNode(now sim.Time, out []Effect) (kafka.BrokerID, []Effect) {
	n := len(p.connections.brokers) - 1
	at := kafka.LeastLoadedNode(n, p.rng.IntN(n), func(i int) kafka.NodeView {
		b := &p.connections.brokers[i+1]
		if b.unnamed {
			return kafka.NodeView{Barred: true}
		}
		return kafka.NodeView{
			Ready: b.state == connectionOpen && b.inFlight < b.limit, Connecting: b.state == connectionPending,
			InFlight: b.inFlight, Tried: b.tried, Barred: b.state == connectionOpen || now < b.notBefore,
		}
	})
	if at < 0 {
		return kafka.NoBroker, out
	}
	id := kafka.BrokerID(at + 1)
	state := p.connections.brokers[id].state
	p.metadata.connects = state != connectionOpen
	if state == connectionNone {
		out = p.connect(now, id, out)
	}
	return id, out
}

// Names says whether the metadata that OnMetadata is about to take names a broker.
func (p *Producer) Names(id kafka.BrokerID, named bool) { p.connections.brokers[id].unnamed = !named }

// OnMetadataFailed says that the metadata request came to nothing: no broker
// could be reached, or it did not answer in time. A Java client then closes the connection
// that it went out on, as for any request.
func (p *Producer) OnMetadataFailed(now sim.Time, out []Effect) []Effect {
	m := &p.metadata
	if p.dead || !m.asked {
		return out
	}
	p.acc.sweep()
	if m.node == kafka.NoBroker {
		p.metadataFailed(now)
	} else {
		out = append(out, Effect{Kind: DisconnectFrom, Broker: m.node})
		out = p.dropConnection(now, m.node, ProduceTimedOut, out)
	}
	return p.settle(now, out)
}

// metadataFailed is Metadata.failedUpdate.
func (p *Producer) metadataFailed(now sim.Time) {
	m := &p.metadata
	m.asked, m.wanted = false, true
	m.refreshed = now
	m.failures++
	m.unchanged = 0
	backOff := p.jitter(p.config.RetryBackoff, p.config.RetryBackoffMax, m.failures-1)
	if p.client == scenario.FranzGo {
		backOff = max(backOff, p.config.MetadataMinAge, kgoMetadataSpacing)
	}
	m.allowedFrom = now.Add(backOff)
}

// OnMetadata takes the answer to RequestMetadata: view has one entry for each
// partition that there is by now, and is only read during the call.
func (p *Producer) OnMetadata(now sim.Time, view []PartitionView, out []Effect) []Effect {
	m := &p.metadata
	if p.dead {
		return out
	}
	if len(view) < p.known || len(view) > len(p.acc.partitions) {
		panic("kafka: a metadata view has a number of partitions that the topic never has")
	}
	p.acc.sweep()
	m.known, m.asked, m.failures = true, false, 0
	m.refreshed, m.succeeded = now, now.Add(-m.older)
	m.older = 0
	p.known = len(view)
	if p.client == scenario.FranzGo {
		m.allowedFrom = now.Add(max(p.config.MetadataMinAge, kgoMetadataSpacing))
		out = p.learnKgo(now, view, out)
	} else {
		m.wanted = false
		p.learnJava(now, view)
	}
	return p.settle(now, out)
}

// learnJava is Metadata.update. The next request waits for retry.backoff.ms,
// and longer each time that nothing was new (KIP-580's equivalent responses).
func (p *Producer) learnJava(now sim.Time, view []PartitionView) {
	m := &p.metadata
	m.unchanged++
	for i := range view {
		part, v := int32(i), &view[i]
		q := &p.acc.partitions[part]
		if v.Epoch < q.epoch {
			continue // from a broker that is behind
		}
		if v.Epoch > q.epoch {
			m.unchanged = 0
		}
		q.epoch, q.inSync = v.Epoch, v.InSync
		p.acc.setLeader(part, v.Leader)
		p.acc.refresh(now, part)
	}
	m.allowedFrom = now.Add(p.jitter(p.config.RetryBackoff, p.config.RetryBackoffMax, max(0, m.unchanged-1)))
}

// learnKgo is mergeTopicPartitions: a leaderless partition keeps its old leader
// and stays as it was, all others may be sent to again.
func (p *Producer) learnKgo(now sim.Time, view []PartitionView, out []Effect) []Effect {
	for i := range view {
		part, v := int32(i), &view[i]
		q := &p.acc.partitions[part]
		if v.Leader == kafka.NoBroker || v.Epoch < q.epoch {
			if v.Leader == kafka.NoBroker {
				q.loadError = true
				q.inSync = v.InSync
				out = p.acc.loadFailedKgo(now, part, out)
			}
			p.metadata.wanted = true
			continue
		}
		q.loadError, q.inSync = false, v.InSync
		if v.Leader != q.leader || v.Epoch != q.epoch {
			q.proven = false
		}
		q.epoch = v.Epoch
		p.acc.setLeader(part, v.Leader)
		p.acc.clearFailing(now, part)
	}
	return out
}

// wantUnlessYoung is kgo's triggerUpdateMetadata(false).
func (m *producerMetadata) wantUnlessYoung(now sim.Time, minAge time.Duration) {
	if now >= m.succeeded.Add(minAge) {
		m.wanted = true
	}
}
