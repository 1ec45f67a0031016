package batch

import "github.com/kafkasim/kafkasim/sim/rng"

// resetNetwork initializes the processes, racks and connections for a new replication.
func (n *network) resetNetwork() {
	p := n.topology
	n.brokerCount, n.serverCount = nodeID(p.brokerCount), nodeID(p.brokerAndControllerCount)
	n.processes = make([]process, p.nodeCount)
	for i := range n.processes {
		n.processes[i] = process{up: true, hostUp: true, votesInQuorum: true, incarnation: 1, lastDeadIncarnation: -1}
	}
	for i := range p.members {
		n.processes[p.firstMemberNode+i].up = false
	}
	n.rackIndexByNode = make([]int32, p.nodeCount)
	racks := map[string]int32{}
	rackID := func(name string) int32 {
		id, known := racks[name]
		if !known {
			id = int32(len(racks))
			racks[name] = id
		}
		return id
	}
	for i := range p.brokerCount {
		n.rackIndexByNode[i] = rackID(p.brokerRacks[i])
	}
	for i := p.brokerCount; i < p.brokerAndControllerCount; i++ {
		n.rackIndexByNode[i] = rackID(p.cluster.ControllerRacks[i-p.brokerCount])
	}
	for i := range p.producers {
		n.rackIndexByNode[p.firstProducerNode+i] = rackID(p.producers[i].rack)
	}
	for i := range p.members {
		n.rackIndexByNode[p.firstMemberNode+i] = rackID(p.members[i].rack)
	}
	n.connections = newConnectionPool(len(p.producers)+len(p.members), p.brokerCount)
	n.windowBounds = newWindowBounds(p)
	n.resetLatencyRNGs()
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
		n.latencyRNGs = append(n.latencyRNGs, rng.New(n.seed, entityName("producer/"+p.spec.Producers[pr.specIndex].Name, pr.instanceIndex), "network"))
	}
	for i := range p.members {
		m := &p.members[i]
		n.latencyRNGs = append(n.latencyRNGs, rng.New(n.seed, entityName("member/"+p.spec.Groups[m.groupIndex].Name, m.indexInGroup), "network"))
	}
	n.firstFetcherRNGIndex = int32(len(n.latencyRNGs))
	for i := range p.brokerCount * p.brokerCount * p.cluster.Config.ReplicaFetchers {
		n.latencyRNGs = append(n.latencyRNGs, rng.New(n.seed, entityName("fetcher", i), "network"))
	}
}
