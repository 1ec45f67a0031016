package batch

import "github.com/kafkasim/kafkasim/sim/rng"

// resetNetwork initializes the processes, racks and connections for a new replication.
func (n *network) resetNetwork() {
	p := n.topology
	n.brokerCount = nodeID(p.brokerCount)
	n.serverCount = nodeID(p.brokerAndControllerCount)
	n.processes = make([]process, p.nodeCount)
	for i := range n.processes {
		n.processes[i] = process{up: true, hostUp: true, votesInQuorum: true, incarnation: 1, lastDeadIncarnation: -1}
	}
	for i := range p.members {
		n.processes[p.firstMemberNode+i].up = false
	}
	n.rackIndexByNode = make([]int32, p.nodeCount)
	type rack struct {
		region int
		name   string
	}
	racks := map[rack]int32{}
	for i, node := range p.nodes {
		key := rack{node.region.index, node.rack}
		if _, known := racks[key]; !known {
			racks[key] = int32(len(racks))
		}
		n.rackIndexByNode[i] = racks[key]
	}
	n.connections = newConnectionPool(len(p.producers)+len(p.members), p.brokerCount)
	n.windowBounds = newWindowBounds(p)
	n.resetLatencyRNGs()
	n.resetLeanState()
}

// resetLatencyRNGs creates the network's random streams: one per node, followed by one per fetcher.
func (n *network) resetLatencyRNGs() {
	p := n.topology
	n.latencyRNGs = n.latencyRNGs[:0]
	for i := range p.brokerAndControllerCount {
		n.latencyRNGs = append(n.latencyRNGs, rng.New(n.seed, entityName("server", i+1), "network"))
	}
	for i := range p.producers {
		pr := &p.producers[i]
		n.latencyRNGs = append(n.latencyRNGs,
			rng.New(n.seed, entityName("producer/"+p.spec.Producers[pr.specIndex].Name, pr.instanceIndex), "network"))
	}
	for i := range p.members {
		m := &p.members[i]
		n.latencyRNGs = append(n.latencyRNGs,
			rng.New(n.seed, entityName("member/"+p.spec.Groups[m.groupIndex].Name, m.indexInGroup), "network"))
	}
	n.firstFetcherRNGIndex = int32(len(n.latencyRNGs))
	for i := range p.brokerCount * p.brokerCount * p.maxReplicaFetchers {
		n.latencyRNGs = append(n.latencyRNGs, rng.New(n.seed, entityName("fetcher", i), "network"))
	}
}
