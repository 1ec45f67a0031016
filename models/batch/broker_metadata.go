package batch

import (
	"time"

	"github.com/kafkasim/kafkasim/models/kafka"
	"github.com/kafkasim/kafkasim/sim"
)

// publishMetadata schedules the delivery of a committed metadata batch to broker b. One fetch
// brings the records and the next brings the new high watermark (KIP-1166). The time to apply the
// batch grows with the number of changed partitions, not with the total.
func (s *servers) publishMetadata(now sim.Time, b nodeID, batchIndex int) {
	br := &s.net.brokers[b]
	p := &s.net.processes[b]
	if !p.up || !br.logsLoaded {
		return // Skip a broker that is down or still starting; it reads the whole metadata log at startup.
	}
	if p.paused {
		br.metadataStalled = true
		return
	}
	c := s.cluster.controllersOf(b)
	if !s.net.canReach(b, c.activeController) {
		if !br.metadataStalled {
			br.metadataStalled = true
			br.metadataStalledAt = now
		}
		return
	}
	if br.metadataStalled {
		return // Skip a stalled broker; it receives this batch when it catches up with the metadata log.
	}
	f := &c.metadataBatches[batchIndex]
	work := time.Duration(f.endChangeIndex-f.firstChangeIndex) * metadataApplyTimePerPartition
	br.metadataApplyAt = max(now.Add(s.drawMetadataPropagationDelay(b)+work), br.metadataApplyAt)
	s.engine.Schedule(br.metadataApplyAt, evMetadataApply, b, int64(batchIndex))
}

// drawMetadataPropagationDelay draws the time from the commit of a metadata batch until it is in a broker's
// metadata image.
func (s *servers) drawMetadataPropagationDelay(b nodeID) time.Duration {
	rounds := time.Duration(0)
	for range 3 {
		rounds += s.net.drawOneWayDelay(s.cluster.controllersOf(b).activeController, b, int32(b))
	}
	return rounds + s.net.machines.drawMetadataApplyTime(int(b))
}

// onMetadataApply applies a metadata batch on a broker. It first updates the whole image that is
// served to clients, and then applies the changes to the local replicas
// (BrokerMetadataPublisher.onMetadataUpdate, metadataCache.setImage).
func (s *servers) onMetadataApply(now sim.Time, b nodeID, batchIndex int) {
	s.net.lean.expectRace(now)
	br := &s.net.brokers[b]
	if !br.logsLoaded || br.metadataStalled {
		return
	}
	c := s.cluster.controllersOf(b)
	f := &c.metadataBatches[batchIndex]
	for i := f.firstChangeIndex; i < f.endChangeIndex; i++ {
		change := &c.metadataLog[i]
		switch change.Kind {
		case kafka.PartitionChanged:
			s.updatePartitionMetadata(b, change.Partition, &change.State)
		case kafka.MinISRChanged:
			s.applyMinISR(b, s.topology.partitions[change.Partition].topicIndex, change.MinISR)
		case kafka.BrokerRegistered, kafka.BrokerFenced, kafka.BrokerUnfenced, kafka.BrokerInControlledShutdown:
			applyBrokerChange(&s.cluster.registrationsSeenByBrokers[int(b)*s.topology.brokerCount+int(change.Broker)-1],
				change)
			if nodeID(change.Broker)-1 != b {
				s.onPeerRegistrationChanged(now, b, nodeID(change.Broker)-1)
			}
		}
	}
	for i := f.firstChangeIndex; i < f.endChangeIndex; i++ {
		change := &c.metadataLog[i]
		switch {
		case change.Kind != kafka.PartitionChanged:
		case f.hasBrokerChanges && s.cluster.replicaOnBroker(change.Partition, int(b)) >= 0:
			s.enqueueLeaderChange(now, b, int32(i), batchIndex)
		default:
			s.applyPartitionState(now, b, change.Partition, &change.State)
		}
	}
	br.appliedMetadataOffset = max(br.appliedMetadataOffset, f.lastMetadataOffset)
	s.failConsumerFetches(now)
	s.completeReplicaFetches(now)
}

// onPeerRegistrationChanged rechecks ISR eligibility and the high watermark of the partitions that broker b
// leads and that have a replica on peer.
func (s *servers) onPeerRegistrationChanged(now sim.Time, b, peer nodeID) {
	for _, r := range s.cluster.replicasByBroker[b] {
		rep := &s.cluster.replicas[r]
		if rep.role == roleLeader && s.cluster.replicaOnBroker(rep.partition, int(peer)) >= 0 {
			s.requestISRRecheck(rep)
			s.advanceHighWatermark(now, r)
		}
	}
}

// catchUpMetadata applies the entire committed metadata image on a broker. It runs at startup and
// after the broker was paused or partitioned from the controller.
func (s *servers) catchUpMetadata(now sim.Time, b nodeID) {
	br := &s.net.brokers[b]
	br.metadataStalled = false
	c := s.cluster.controllersOf(b)
	copy(s.cluster.registrationsSeenByBrokers[int(b)*s.topology.brokerCount:(int(b)+1)*s.topology.brokerCount],
		s.cluster.controlPlane.brokerRegistrations)
	copy(s.cluster.minISRByBrokerAndTopic[int(b)*len(s.topology.topics):], s.cluster.controlPlane.minISRByTopic)
	for _, p := range c.partitions {
		state := s.cluster.controlPlane.committedPartitionStates[p]
		s.applyPartitionState(now, b, p, &state)
	}
	for peer := range c.brokerNodes() {
		if peer != b {
			s.onPeerRegistrationChanged(now, b, peer)
		}
	}
	br.appliedMetadataOffset = c.committedOffset
	s.failConsumerFetches(now)
	s.completeReplicaFetches(now)
}

// scheduleMetadataCatchUp schedules a broker's catch-up on the metadata that it missed. The broker
// first applies the response to its pending fetch, then fetches the remaining records, and learns
// in one more round trip that they are committed.
func (s *servers) scheduleMetadataCatchUp(at sim.Time, b nodeID) {
	if s.cluster.controllersOf(b).activeController < 0 {
		s.net.brokers[b].metadataStalledAt = at
		return // The broker cannot catch up yet, because there is no active controller to fetch from.
	}
	delay := 2 * s.net.machines.drawMetadataApplyTime(int(b))
	for range 4 {
		delay += s.net.drawOneWayDelay(s.cluster.controllersOf(b).activeController, b, int32(b))
	}
	s.engine.Schedule(at.Add(delay), evMetadataCatchUp, b, int64(s.net.processes[b].incarnation))
}

// resumeMetadataFetching schedules the metadata catch-up of a broker that was partitioned from the
// active controller. Its pending fetch failed after the quorum fetch timeout, and it has been
// trying to reconnect since then (kafka.md J.5).
func (s *servers) resumeMetadataFetching(now sim.Time, b nodeID) {
	br := &s.net.brokers[b]
	if !br.metadataStalled || !s.canReachController(b) || s.net.processes[b].paused || !s.net.processes[b].up {
		return
	}
	s.cluster.trackBrokerRecovery(b)
	at := br.metadataStalledAt.Add(s.topology.clusterOf(b).Config.QuorumFetchTimeout)
	s.scheduleMetadataCatchUp(s.net.reconnectTime(int32(b), b, at, now, 0), b)
}

// resumeStalledMetadataFetches lets all brokers of a cluster that missed metadata catch up, if they can reach the
// active controller. It is called when a network partition heals or a controller becomes active.
func (s *servers) resumeStalledMetadataFetches(now sim.Time, c *clusterInfo) {
	for b := range c.brokerNodes() {
		s.resumeMetadataFetching(now, b)
	}
}
