package producer

import (
	"math"
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/kafka"
	"github.com/kafkasim/kafkasim/models/kafka/clientrules"
	"github.com/kafkasim/kafkasim/sim"
)

// This file finds the leaders for clientrules.CommonSteps. Failures that occur during a metadata request share it.

// minLookupInterval separates the metadata requests of a client that has no backoff between them.
const minLookupInterval = time.Millisecond

// startLookup sends a metadata request that is due.
func (p *Producer) startLookup(now sim.Time, out []Effect) []Effect {
	m := &p.metadata
	m.inFlight = true
	m.requestBroker = kafka.NoBroker
	switch {
	case p.rules.OnlyOnTimer:
		m.backoffUntil = now.Add(max(minLookupInterval, p.rng.UniformDuration(0, p.config.MetadataMaxAge)))
	case m.hasReceivedMetadata:
		m.requestBroker = p.chooseLookupBroker()
	}
	return append(out, Effect{Kind: RequestMetadata, Broker: m.requestBroker})
}

// chooseLookupBroker returns a random one of the preferred brokers, or NoBroker if none is left. It skips those that
// refuse connections, because the client would at once try the next.
func (p *Producer) chooseLookupBroker() kafka.BrokerID {
	chosen := kafka.NoBroker
	best := math.MaxInt
	ties := 0
	for id := p.connections.firstBrokerID; id < len(p.connections.brokers); id++ {
		b := &p.connections.brokers[id]
		rank := 0
		if b.missingFromMetadata || b.refusesConnections {
			continue
		}
		if p.rules.PrefersIdleBroker {
			rank = 2 * b.inFlightRequestCount
		}
		if p.rules.PrefersConnectedBroker && b.state != connectionOpen {
			rank++
		}
		if rank < best {
			best = rank
			ties = 0
		}
		if rank == best {
			ties++
			if p.rng.IntN(ties) == 0 {
				chosen = kafka.BrokerID(id)
			}
		}
	}
	return chosen
}

// applyMetadataCommon updates the leaders, except where a circuit breaker is open.
func (p *Producer) applyMetadataCommon(now sim.Time, partitions []PartitionMetadata, out []Effect) []Effect {
	isRejected := p.rules.RejectsLeaderlessMetadata && p.acc.partitions[0].leaderEpoch >= 0 &&
		slices.ContainsFunc(partitions, func(v PartitionMetadata) bool { return v.Leader == kafka.NoBroker })
	for i := range partitions {
		q := &p.acc.partitions[i]
		v := &partitions[i]
		if isRejected || v.Epoch < q.leaderEpoch || now < q.breakerOpenUntil {
			continue
		}
		q.leaderEpoch = v.Epoch
		q.allReplicasInSync = v.AllReplicasInSync
		if v.Leader != kafka.NoBroker {
			q.failedLookups = 0
		}
		p.acc.setLeader(int32(i), v.Leader)
		p.acc.updateReadiness(now, int32(i))
	}
	p.metadata.needsUpdate = p.rules.OnlyOnTimer
	if p.rules.OnlyOnTimer {
		return out
	}
	p.metadata.backoffUntil = now.Add(max(p.config.MetadataMinAge, minLookupInterval))
	return p.endLookup(now, isRejected, out)
}

// failLookup handles a metadata request that got no response. The batches that waited for it are retried anyway.
func (p *Producer) failLookup(now sim.Time, out []Effect) []Effect {
	m := &p.metadata
	m.inFlight = false
	m.needsUpdate = true
	if p.rules.OnlyOnTimer {
		return out
	}
	m.backoffUntil = now.Add(max(p.config.RetryBackoff, minLookupInterval))
	return p.endLookup(now, false, out)
}

// endLookup starts the backoff of the batches that waited for a metadata request, and fails those for which the
// client gives up looking for a leader.
func (p *Producer) endLookup(now sim.Time, isRejected bool, out []Effect) []Effect {
	hasGivenUp := p.scheduleLookupRetry(now, isRejected)
	if isRejected && !hasGivenUp {
		return out
	}
	for _, id := range p.sends.awaitingLookup {
		if isRejected {
			out = p.abandonBatch(now, id, OutcomeNoLeader, out)
		} else {
			p.sends.backOff(id, now.Add(p.acc.batches[id].backoff))
		}
	}
	p.sends.awaitingLookup = p.sends.awaitingLookup[:0]
	for partition := range int32(p.knownPartitionCount) {
		q := &p.acc.partitions[partition]
		if hasGivenUp && q.queue.head != NoBatch && (q.leader == kafka.NoBroker || (isRejected && q.awaitingMetadata)) {
			out = p.giveUpPartition(now, q, out)
		}
		head := q.queue.head
		if q.awaitingMetadata {
			q.awaitingMetadata = false
			if head != NoBatch {
				p.acc.batches[head].retryAt = now.Add(p.acc.batches[head].backoff)
			}
			p.acc.updateReadiness(now, partition)
		}
	}
	return out
}

// scheduleLookupRetry delays the next metadata request if the last one left records without a leader. It reports
// whether the client has used up the retries of its lookup.
func (p *Producer) scheduleLookupRetry(now sim.Time, isRejected bool) (hasGivenUp bool) {
	m := &p.metadata
	c := &p.config.Library
	switch {
	case !isRejected && !p.acc.nonEmptyPartitions.intersects(p.acc.leaderlessPartitions):
		m.lookupRetries = 0
	case p.rules.Leaderless != clientrules.FailAfterLookups:
		m.backoffUntil = max(m.backoffUntil, now.Add(p.config.RetryBackoff))
	case int64(m.lookupRetries) < c.MetadataRetries:
		m.lookupRetries++
		m.lookupBackoff = p.nextBackoff(c.MetadataBackoff, m.lookupBackoff, m.lookupRetries)
		m.needsUpdate = true
		m.backoffUntil = max(m.backoffUntil, now.Add(m.lookupBackoff))
	default:
		m.lookupRetries = 0
		hasGivenUp = true
	}
	return hasGivenUp
}

// giveUpPartition fails the queued batches of a partition after a failed lookup, which may open its circuit breaker.
func (p *Producer) giveUpPartition(now sim.Time, q *producerPartition, out []Effect) []Effect {
	q.failedLookups++
	if q.failedLookups >= p.rules.Breaker.Failures {
		q.breakerOpenUntil = now.Add(p.rules.Breaker.OpenFor)
	}
	for q.queue.head != NoBatch {
		out = p.abandonBatch(now, q.queue.head, OutcomeNoLeader, out)
	}
	return out
}

// handleLeaderlessBatches fails the batches that cannot wait for a leader, and requests metadata for the others.
func (p *Producer) handleLeaderlessBatches(now sim.Time, out []Effect) []Effect {
	waiting := p.acc.nonEmptyPartitions
	leaderless := p.acc.leaderlessPartitions
	for partition := range waiting.commonMembers(leaderless, 0) {
		q := &p.acc.partitions[partition]
		for q.queue.head != NoBatch && !q.muted {
			outcome := p.leaderlessOutcome(now, q)
			if outcome == 0 {
				p.metadata.needsUpdate = true
				break
			}
			out = p.abandonBatch(now, q.queue.head, outcome, out)
		}
	}
	return out
}

// leaderlessOutcome returns the outcome with which the first batch of a leaderless partition fails now, or 0.
func (p *Producer) leaderlessOutcome(now sim.Time, q *producerPartition) DeliveryOutcome {
	b := &p.acc.batches[q.queue.head]
	switch {
	case now < q.breakerOpenUntil,
		p.rules.Leaderless == clientrules.FailAtOnce && b.flags&batchLingering == 0 && b.retryAt <= now:
		return OutcomeNoLeader
	case p.hasExpired(now, b):
		return OutcomeExpired
	}
	return 0
}
