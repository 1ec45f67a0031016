package batch

import (
	"github.com/kafkasim/kafkasim/models/kafka"
	"github.com/kafkasim/kafkasim/scenarios/kafkaconfig"
	"github.com/kafkasim/kafkasim/sim"
)

// selectReadReplica lets the leader on broker b redirect a valid fetch to a follower (KIP-392). The
// candidates are the followers in the ISR that have the requested offset
// (ReplicaManager.findPreferredReadReplica). Unless the leader itself is in the consumer's rack, it
// chooses the most caught-up candidate there (RackAwareReplicaSelector).
func (s *servers) selectReadReplica(p *partitionData, b nodeID, member *memberState) {
	if p.errorCode != fetchOK || p.toOffset != 0 || p.isFollowerRead || s.isInClientRack(b, p.partition, member) {
		return
	}
	rep := &s.cluster.replicas[s.cluster.replicaOnBroker(p.partition, int(b))]
	if rep.role != roleLeader {
		return
	}
	leader := &rep.leaderState
	highest := p.fromOffset - 1
	for i, id := range s.cluster.replicaAssignments[p.partition] {
		start := s.cluster.replicas[s.topology.partitions[p.partition].firstReplica+i].log.startOffset
		end := leader.Followers[i].LogEnd
		if start <= p.fromOffset && end > highest && leader.ISR.Committed.Has(kafka.ReplicaIndex(i)) &&
			s.isInClientRack(nodeID(id)-1, p.partition, member) {
			highest = end
			p.errorCode = fetchRedirected
			p.leader = id
		}
	}
}

// isInClientRack reports whether the replica on broker b is in the rack that a consumer reports.
func (s *servers) isInClientRack(b nodeID, p kafka.PartitionID, member *memberState) bool {
	if i := member.config.ReadReplicaIndex; i > 0 {
		return s.cluster.replicaAssignments[p][i] == kafka.BrokerID(b+1)
	}
	if rack := member.config.Config.Rack; rack != kafkaconfig.OwnRack {
		return s.topology.brokers[b].Rack == rack
	}
	return s.net.rackIndexByNode[b] == s.net.rackIndexByNode[member.node]
}

// followerReadError returns the error of a redirected consumer's fetch from replica r, which is not the
// leader, or fetchOK. The leader epoch must already have been checked.
func (s *servers) followerReadError(r replicaID, p *partitionData) uint8 {
	switch {
	case r < 0 || s.cluster.replicas[r].role != roleFollower:
		return fetchNotLeader
	case p.fromOffset > s.cluster.replicas[r].log.endOffset:
		return fetchOutOfRange
	}
	return fetchOK
}

// hasFollowerReads reports whether any consumer may fetch from a follower of a partition.
func (s *servers) hasFollowerReads(p kafka.PartitionID) bool {
	return s.topology.clusterOfPartition(p).Config.RackAwareSelector || s.cluster.consumers.readsFromFormerLeaders
}

// completeFollowerReads responds to the consumers that wait on the followers of a partition and can now
// read records.
func (s *servers) completeFollowerReads(now sim.Time, p kafka.PartitionID) {
	if !s.hasFollowerReads(p) {
		return
	}
	for i := range s.cluster.replicaAssignments[p] {
		if r := replicaID(s.topology.partitions[p].firstReplica + i); s.cluster.replicas[r].role == roleFollower {
			s.completeConsumerFetches(now, r)
		}
	}
}

// completeReadsAfterReplicaFetch responds to the consumers that wait for the high watermarks in a
// replica fetch response (ReplicaFetcherThread.completeDelayedFetchRequests).
func (s *servers) completeReadsAfterReplicaFetch(now sim.Time, partitions []partitionData) {
	if len(partitions) == 0 || !s.hasFollowerReads(partitions[0].partition) {
		return
	}
	for i := range partitions {
		s.completeConsumerFetches(now, partitions[i].replica)
	}
}
