package batch

import (
	"time"

	"github.com/kafkasim/kafkasim/models/host"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/unit"
)

// partitionCPUTime returns the CPU time that broker b spends on the partitions of a message that it has
// received. A fetch costs time for every partition of its session, including the idle ones: the leader
// reads and watches each (ReplicaManager.fetchMessages, DelayedFetch.tryComplete), and the follower
// lists each again (RemoteLeaderEndPoint.buildFetch). The two are assumed to share that time equally.
func (n *network) partitionCPUTime(b int, m *message) time.Duration {
	var partitions float64
	switch m.kind { //nolint:exhaustive // other messages do not touch logs
	case msgProduce, msgConsumerFetch:
		partitions = float64(len(m.partitions))
	case msgReplicaFetch, msgReplicaFetchReply:
		partitions = float64(len(n.fetchers[m.fetcher].replicas)+
			n.topology.clusterOf(nodeID(b)).OmittedPartitionsPerFetcher) / 2
	}
	return time.Duration(partitions * float64(n.machines.host.Hardware(b).CPUPerPartition) *
		n.machines.host.CPUSlowdown(b))
}

// senderDelay returns how long a broker that reads m waits for the client's sender thread.
func (n *network) senderDelay(m *message) time.Duration {
	if m.kind != msgProduce {
		return 0
	}
	t := n.topology
	return host.SenderDelay(t.spec, &t.spec.Producers[t.producers[n.producerOf(m.from)].writerIndex],
		n.machines.host.Hardware(int(m.to)), unit.Bytes(m.bytes))
}

// tlsCPUTime returns the CPU time that broker b needs to encrypt or decrypt a message. The thread that
// writes or reads the socket spends it.
func (n *network) tlsCPUTime(b int, m *message) time.Duration {
	if !n.topology.usesTLS {
		return 0
	}
	return n.encryptionTime(b, m)
}

func (n *network) encryptionTime(b int, m *message) time.Duration {
	isEncrypted := false
	switch m.kind { //nolint:exhaustive // other messages carry no records
	case msgProduce:
		isEncrypted = n.clientUsesTLS(m.from)
	case msgConsumerFetchReply:
		isEncrypted = n.clientUsesTLS(m.to)
	case msgReplicaFetchReply:
		isEncrypted = n.topology.clusterOf(nodeID(b)).Config.ReplicationTLS
	}
	if !isEncrypted {
		return 0
	}
	perMB := scenario.TLSCPUPerMB(n.machines.host.Hardware(b).Speed)
	return time.Duration(float64(m.bytes) / float64(unit.MB) * float64(perMB) * n.machines.host.CPUSlowdown(b))
}

func (n *network) clientUsesTLS(node nodeID) bool {
	t := n.topology
	if int(node) >= t.firstMemberNode {
		return t.spec.Groups[t.members[n.memberOf(node)].groupIndex].Config.TLS
	}
	return t.spec.Producers[t.producers[n.producerOf(node)].specIndex].Config.TLS
}
