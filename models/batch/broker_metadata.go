package batch

import (
	"time"

	"github.com/kafkasim/kafkasim/models/kafka"
	"github.com/kafkasim/kafkasim/sim"
)

// publish lets a broker's metadata fetch bring it a flush: the records, then the
// next round with the new high watermark (KIP-1166), and the time to apply them,
// which grows with the partitions that change and not with those that exist.
func (s *servers) publish(now sim.Time, b nodeID, number int) {
	br := &s.net.brokers[b]
	p := &s.net.processes[b]
	if !p.up || !br.ready {
		return // reads the whole log when it starts
	}
	if p.paused {
		br.stuckMeta = true
		return
	}
	if c := &s.cluster.control; !s.net.reachable(b, c.active) {
		if !br.stuckMeta {
			br.stuckMeta, br.stuckSince = true, now
		}
		return
	}
	if br.stuckMeta {
		return // its catch-up is under way
	}
	f := &s.cluster.control.flushes[number]
	work := time.Duration(f.high-f.low) * perPartition
	br.applyAt = max(now.Add(s.applyDelay(b)+work), br.applyAt)
	s.engine.Schedule(br.applyAt, evMetaApply, b, int64(number))
}

// applyDelay draws how long a flush takes from its commit to a broker's metadata image.
func (s *servers) applyDelay(b nodeID) time.Duration {
	rounds := time.Duration(0)
	for range 3 {
		rounds += s.net.delayBetween(s.cluster.control.active, b, int32(b))
	}
	return rounds + s.net.machines.applyTime(int(b))
}

// onMetaApply applies a flush: first the whole new image, by which the broker answers
// clients, then what it has to do about it (BrokerMetadataPublisher.onMetadataUpdate,
// metadataCache.setImage).
func (s *servers) onMetaApply(now sim.Time, b nodeID, number int) {
	br := &s.net.brokers[b]
	if !br.ready || br.stuckMeta {
		return
	}
	f := &s.cluster.control.flushes[number]
	for i := f.low; i < f.high; i++ {
		change := &s.cluster.control.log[i]
		switch change.Kind {
		case kafka.PartitionChanged:
			s.learnPartition(b, change.Partition, &change.State)
		case kafka.MinISRChanged:
			s.applyMinISR(b, s.plan.partitions[change.Partition].topic, change.MinISR)
		case kafka.BrokerRegistered, kafka.BrokerFenced, kafka.BrokerUnfenced, kafka.BrokerInControlledShutdown:
			applyPeer(&s.cluster.peers[int(b)*s.plan.brokers+int(change.Broker)-1], change)
			if nodeID(change.Broker)-1 != b {
				s.peerChanged(now, b, nodeID(change.Broker)-1)
			}
		}
	}
	for i := f.low; i < f.high; i++ {
		change := &s.cluster.control.log[i]
		switch {
		case change.Kind != kafka.PartitionChanged:
		case f.brokers && s.cluster.replicaOn(change.Partition, int(b)) >= 0:
			s.walkLater(now, b, int32(i), number)
		default:
			s.applyPartition(now, b, change.Partition, &change.State)
		}
	}
	br.applied = max(br.applied, f.offset)
	s.failConsumers(now)
	s.wakeFetchers(now)
}

// peerChanged lets a leader look again at who may join its ISRs and whom its HW
// waits for.
func (s *servers) peerChanged(now sim.Time, b, peer nodeID) {
	for _, r := range s.cluster.hosts[b] {
		rep := &s.cluster.replicas[r]
		if rep.role == roleLeader && s.cluster.replicaOn(rep.partition, int(peer)) >= 0 {
			s.lookAgain(rep)
			s.moveHW(now, r)
		}
	}
}

// catchUp applies the whole committed image to a broker: at its start, and when
// it was frozen or cut off for a while.
func (s *servers) catchUp(now sim.Time, b nodeID) {
	br := &s.net.brokers[b]
	br.stuckMeta = false
	copy(s.cluster.peers[int(b)*s.plan.brokers:(int(b)+1)*s.plan.brokers], s.cluster.control.peers)
	copy(s.cluster.minISR[int(b)*len(s.plan.topics):], s.cluster.control.minISR)
	for p := range s.cluster.control.image {
		state := s.cluster.control.image[p]
		s.applyPartition(now, b, kafka.PartitionID(p), &state)
	}
	for peer := range s.net.brokers {
		if nodeID(peer) != b {
			s.peerChanged(now, b, nodeID(peer))
		}
	}
	br.applied = s.cluster.control.offset
	s.failConsumers(now)
	s.wakeFetchers(now)
}
