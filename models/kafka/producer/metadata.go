package producer

import (
	"time"

	"github.com/kafkasim/kafkasim/models/kafka"
	"github.com/kafkasim/kafkasim/models/kafka/clientrules"
	"github.com/kafkasim/kafkasim/sim"
)

// kgoMinMetadataInterval is the minimum time between kgo's metadata requests, even urgent ones
// (metadata.go updateMetadataLoop).
const kgoMinMetadataInterval = 10 * time.Millisecond

// producerMetadata tracks when metadata was last requested and when it may be requested again.
type producerMetadata struct {
	hasReceivedMetadata bool  // true once at least one metadata response has arrived
	needsUpdate         bool  // true if the client must refresh its metadata as soon as the backoff allows
	inFlight            bool  // a metadata request is in flight
	consecutiveFailures int32 // number of consecutive failed metadata requests
	// number of consecutive metadata responses without a newer leader epoch (Java only)
	unchangedResponseCount int32
	lastSuccessAt          sim.Time // time of the last successful metadata response
	backoffUntil           sim.Time // earliest time at which the next metadata request may be sent
	// age assumed for the first metadata response, which brings the first periodic refresh forward
	initialAge time.Duration
	// broker that the client chose for the metadata request in flight, or NoBroker
	requestBroker kafka.BrokerID
	// true while a Java client's metadata request waits for a connection to open or to have room for a request
	awaitingBroker bool
	// number of consecutive requests that were repeated because a partition had no leader
	lookupRetries int32
	lookupBackoff time.Duration // wait before the latest of them
}

func (m *producerMetadata) isInFlightTo(id kafka.BrokerID) bool {
	return m.inFlight && m.requestBroker == id
}

// nextUpdateAt returns when the next metadata request is due, or Never while one is in flight
// (Metadata.timeToNextUpdate; kgo updateMetadataLoop).
func (m *producerMetadata) nextUpdateAt(now sim.Time, maxAge time.Duration) sim.Time {
	switch {
	case m.inFlight:
		return sim.Never
	case m.needsUpdate:
		return max(now, m.backoffUntil)
	case !m.hasReceivedMetadata:
		return sim.Never
	}
	return max(now, m.backoffUntil, m.lastSuccessAt.Add(maxAge))
}

// refreshMetadata requests metadata if an update is due. A Java client needs an update as long as a
// partition with queued records has no leader (Sender.sendProducerData). franz-go (kgo) needs one
// after a response that lists a leaderless partition.
func (p *Producer) refreshMetadata(now sim.Time, out []Effect) []Effect {
	m := &p.metadata
	m.awaitingBroker = false
	if p.rules.Steps == clientrules.CommonSteps {
		if m.nextUpdateAt(now, p.config.MetadataMaxAge) > now {
			return out
		}
		return p.startLookup(now, out)
	}
	if p.rules.Metadata == clientrules.MetadataFromLeastLoaded && m.hasReceivedMetadata && !m.needsUpdate &&
		p.acc.nonEmptyPartitions.intersects(p.acc.leaderlessPartitions) {
		m.needsUpdate = true
	}
	if p.metadata.nextUpdateAt(now, p.config.MetadataMaxAge) > now {
		return out
	}
	node := kafka.NoBroker
	if p.rules.Metadata == clientrules.MetadataFromLeastLoaded && m.hasReceivedMetadata {
		node, out = p.chooseMetadataNode(now, out)
		if m.awaitingBroker {
			return out
		}
	}
	m.inFlight = true
	m.requestBroker = node
	if p.rules.Metadata == clientrules.MetadataAfterMinAge {
		// Clear the flag on sending, so that a refresh requested while this request is in flight causes another one.
		m.needsUpdate = false
	}
	return append(out, Effect{Kind: RequestMetadata, Broker: node})
}

// chooseMetadataNode returns the broker from which a Java client requests metadata, or sets awaitingBroker. Without an
// open connection, the client first connects to one broker and tries no other meanwhile. If its open connections are
// full, it waits for a response or for the end of a reconnect backoff. If all brokers have just failed, it returns
// NoBroker to fall back to the bootstrap servers (DefaultMetadataUpdater.maybeUpdate, LeastLoadedNode).
func (p *Producer) chooseMetadataNode(now sim.Time, out []Effect) (kafka.BrokerID, []Effect) {
	n := len(p.connections.brokers) - p.connections.firstBrokerID
	at := kafka.LeastLoadedNode(n, p.rng.IntN(n), func(i int) kafka.NodeConnectionState {
		id := kafka.BrokerID(p.connections.firstBrokerID + i)
		b := &p.connections.brokers[id]
		if b.missingFromMetadata {
			return kafka.NodeConnectionState{Unavailable: true}
		}
		return kafka.NodeConnectionState{
			Ready:              b.state == connectionOpen && p.canSendMore(id),
			Connecting:         b.state == connectionPending,
			InFlightRequests:   b.inFlightRequestCount,
			LastConnectAttempt: b.lastAttemptAt,
			Unavailable:        b.state == connectionOpen || now < b.backoffUntil,
		}
	})
	if at < 0 {
		if p.connections.hasOpenListedBroker() {
			p.metadata.awaitingBroker = true
			p.connections.wakeAfterBackoffs(now)
		}
		return kafka.NoBroker, out
	}

	id := kafka.BrokerID(p.connections.firstBrokerID + at)
	state := p.connections.brokers[id].state
	p.metadata.awaitingBroker = state != connectionOpen
	if state == connectionNone {
		out = p.connect(now, id, out)
	}
	return id, out
}

// SetBrokerInMetadata records whether a broker is listed in the metadata that is about to be passed
// to OnMetadata.
func (p *Producer) SetBrokerInMetadata(id kafka.BrokerID, listed bool) {
	p.connections.brokers[id].missingFromMetadata = !listed
}

// OnMetadataFailed notifies the producer that the metadata request failed, because no broker was
// reachable or the request timed out. A Java client then closes the connection that carried the
// request, as for any other request.
func (p *Producer) OnMetadataFailed(now sim.Time, out []Effect) []Effect {
	m := &p.metadata
	if p.crashed || !m.inFlight {
		return out
	}
	p.acc.recycleBatches()
	if m.requestBroker == kafka.NoBroker || p.connections.brokers[m.requestBroker].state != connectionOpen ||
		p.rules.KeepsSilentConnection {
		out = p.failMetadataRequest(now, out)
	} else {
		out = append(out, Effect{Kind: DisconnectFrom, Broker: m.requestBroker})
		out = p.dropConnection(now, m.requestBroker, ProduceTimedOut, out)
	}
	return p.runDueActions(now, out)
}

// failMetadataRequest ends the metadata request in flight without a response.
func (p *Producer) failMetadataRequest(now sim.Time, out []Effect) []Effect {
	if p.rules.Steps == clientrules.CommonSteps {
		return p.failLookup(now, out)
	}
	p.recordMetadataFailure(now)
	return out
}

// recordMetadataFailure records a failed metadata request and starts the backoff
// (Metadata.failedUpdate).
func (p *Producer) recordMetadataFailure(now sim.Time) {
	m := &p.metadata
	m.inFlight = false
	m.needsUpdate = true
	m.consecutiveFailures++
	m.unchangedResponseCount = 0
	backOff := p.jitteredBackoff(p.config.RetryBackoff, p.config.RetryBackoffMax, m.consecutiveFailures-1)
	if p.rules.Metadata == clientrules.MetadataAfterMinAge {
		backOff = max(backOff, p.config.MetadataMinAge, kgoMinMetadataInterval)
	}
	m.backoffUntil = now.Add(backOff)
}

// OnMetadata delivers the response to RequestMetadata. partitions has one entry for each partition
// that currently exists, and is not retained after the call.
func (p *Producer) OnMetadata(now sim.Time, partitions []PartitionMetadata, out []Effect) []Effect {
	m := &p.metadata
	if p.crashed {
		return out
	}
	if len(partitions) < p.knownPartitionCount || len(partitions) > len(p.acc.partitions) {
		panic("producer: a metadata view has a number of partitions that the topic never has")
	}
	p.acc.recycleBatches()
	m.hasReceivedMetadata = true
	m.inFlight = false
	m.consecutiveFailures = 0
	m.lastSuccessAt = now.Add(-m.initialAge)
	m.initialAge = 0
	p.knownPartitionCount = len(partitions)
	p.acc.mayAdmitRecords = true
	p.markNewLeadersReachable(partitions)
	return p.runDueActions(now, p.steps.applyMetadata(p, now, partitions, out))
}

// markNewLeadersReachable lets the custom partitioners try a failed broker again once it has won an election. A client
// connects only to send, so they would otherwise avoid the broker for ever.
func (p *Producer) markNewLeadersReachable(partitions []PartitionMetadata) {
	for i := range partitions {
		if v := &partitions[i]; v.Leader != kafka.NoBroker && v.Epoch > p.acc.partitions[i].leaderEpoch {
			p.connections.brokers[v.Leader].unreachable = false
		}
	}
}

// applyMetadataJava applies a metadata response as the Java client does (Metadata.update). The next
// request waits for retry.backoff.ms, and longer after each response with nothing new (the
// equivalent responses of KIP-580).
func (p *Producer) applyMetadataJava(now sim.Time, partitions []PartitionMetadata, out []Effect) []Effect {
	m := &p.metadata
	m.needsUpdate = false
	m.unchangedResponseCount++
	if m.requestBroker != kafka.NoBroker {
		p.acc.markBrokerForDrain(m.requestBroker) // Its connection has room again.
	}
	for i := range partitions {
		partition := int32(i)
		v := &partitions[i]
		q := &p.acc.partitions[partition]
		if v.Epoch < q.leaderEpoch {
			continue // Ignore stale metadata, which comes from a broker that lags behind the controller.
		}
		if v.Epoch > q.leaderEpoch {
			m.unchangedResponseCount = 0
		}
		q.leaderEpoch = v.Epoch
		q.allReplicasInSync = v.AllReplicasInSync
		p.acc.setLeader(partition, v.Leader)
		p.acc.updateReadiness(now, partition)
	}
	m.backoffUntil = now.Add(p.jitteredBackoff(p.config.RetryBackoff, p.config.RetryBackoffMax,
		max(0, m.unchangedResponseCount-1)))
	return out
}

// applyMetadataKgo applies a metadata response as kgo does (mergeTopicPartitions). A leaderless
// partition keeps its old leader and state, and all other partitions may send again.
func (p *Producer) applyMetadataKgo(now sim.Time, partitions []PartitionMetadata, out []Effect) []Effect {
	p.metadata.backoffUntil = now.Add(max(p.config.MetadataMinAge, kgoMinMetadataInterval))
	for i := range partitions {
		partition := int32(i)
		v := &partitions[i]
		q := &p.acc.partitions[partition]
		if v.Leader == kafka.NoBroker || v.Epoch < q.leaderEpoch {
			if v.Leader == kafka.NoBroker {
				q.hasMetadataLoadError = true
				q.allReplicasInSync = v.AllReplicasInSync
				out = p.handleMetadataLoadErrorKgo(now, partition, out)
			}
			p.metadata.needsUpdate = true
			continue
		}
		q.hasMetadataLoadError = false
		q.allReplicasInSync = v.AllReplicasInSync
		if v.Leader != q.leader || v.Epoch != q.leaderEpoch {
			q.lastSendSucceeded = false
		}
		q.leaderEpoch = v.Epoch
		p.acc.setLeader(partition, v.Leader)
		p.acc.clearAwaitingMetadata(now, partition)
	}
	return out
}

// requestUpdateUnlessRecent requests an update if the metadata is at least minAge old (kgo's
// triggerUpdateMetadata(false)).
func (m *producerMetadata) requestUpdateUnlessRecent(now sim.Time, minAge time.Duration) {
	if now >= m.lastSuccessAt.Add(minAge) {
		m.needsUpdate = true
	}
}
