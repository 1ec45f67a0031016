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
	if c := &s.cluster.controlPlane; !s.net.canReach(b, c.activeController) {
		if !br.metadataStalled {
			br.metadataStalled, br.metadataStalledAt = true, now
		}
		return
	}
	if br.metadataStalled {
		return // Skip a stalled broker; it receives this batch when it catches up with the metadata log.
	}
	f := &s.cluster.controlPlane.metadataBatches[batchIndex]
	work := time.Duration(f.endChangeIndex-f.firstChangeIndex) * metadataApplyTimePerPartition
	br.metadataApplyAt = max(now.Add(s.drawMetadataPropagationDelay(b)+work), br.metadataApplyAt)
	s.engine.Schedule(br.metadataApplyAt, evMetadataApply, b, int64(batchIndex))
}

// drawMetadataPropagationDelay draws the time from the commit of a metadata batch until it is in a broker's
// metadata image.
func (s *servers) drawMetadataPropagationDelay(b nodeID) time.Duration {
	rounds := time.Duration(0)
	for range 3 {
		rounds += s.net.drawOneWayDelay(s.cluster.controlPlane.activeController, b, int32(b))
	}
	return rounds + s.net.machines.drawMetadataApplyTime(int(b))
}

// onMetadataApply applies a metadata batch on a broker. It first updates the whole image that is
// served to clients, and then applies the changes to the local replicas
// (BrokerMetadataPublisher.onMetadataUpdate, metadataCache.setImage).
func (s *servers) onMetadataApply(now sim.Time, b nodeID, batchIndex int) {
	br := &s.net.brokers[b]
	if !br.logsLoaded || br.metadataStalled {
		return
	}
	f := &s.cluster.controlPlane.metadataBatches[batchIndex]
	for i := f.firstChangeIndex; i < f.endChangeIndex; i++ {
		change := &s.cluster.controlPlane.metadataLog[i]
		switch change.Kind {
		case kafka.PartitionChanged:
			s.updatePartitionMetadata(b, change.Partition, &change.State)
		case kafka.MinISRChanged:
			s.applyMinISR(b, s.topology.partitions[change.Partition].topicIndex, change.MinISR)
		case kafka.BrokerRegistered, kafka.BrokerFenced, kafka.BrokerUnfenced, kafka.BrokerInControlledShutdown:
			applyBrokerChange(&s.cluster.registrationsSeenByBrokers[int(b)*s.topology.brokerCount+int(change.Broker)-1], change)
			if nodeID(change.Broker)-1 != b {
				s.onPeerRegistrationChanged(now, b, nodeID(change.Broker)-1)
			}
		}
	}
	for i := f.firstChangeIndex; i < f.endChangeIndex; i++ {
		change := &s.cluster.controlPlane.metadataLog[i]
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
	copy(s.cluster.registrationsSeenByBrokers[int(b)*s.topology.brokerCount:(int(b)+1)*s.topology.brokerCount], s.cluster.controlPlane.brokerRegistrations)
	copy(s.cluster.minISRByBrokerAndTopic[int(b)*len(s.topology.topics):], s.cluster.controlPlane.minISRByTopic)
	for p := range s.cluster.controlPlane.committedPartitionStates {
		state := s.cluster.controlPlane.committedPartitionStates[p]
		s.applyPartitionState(now, b, kafka.PartitionID(p), &state)
	}
	for peer := range s.net.brokers {
		if nodeID(peer) != b {
			s.onPeerRegistrationChanged(now, b, nodeID(peer))
		}
	}
	br.appliedMetadataOffset = s.cluster.controlPlane.committedOffset
	s.failConsumerFetches(now)
	s.completeReplicaFetches(now)
}
