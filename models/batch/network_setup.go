package batch

import "github.com/kafkasim/kafkasim/sim/rng"

// resetNetwork numbers processes, racks and connections.
func (n *network) resetNetwork() {
	p := n.plan
	n.processes = make([]process, p.nodes)
	for i := range n.processes {
		n.processes[i] = process{up: true, hostUp: true, votes: true, inc: 1, diedInc: -1}
	}
	for i := range p.members {
		n.processes[p.memberAt+i].up = false
	}
	n.rack = make([]int32, p.nodes)
	racks := map[string]int32{}
	rackID := func(name string) int32 {
		id, known := racks[name]
		if !known {
			id = int32(len(racks))
			racks[name] = id
		}
		return id
	}
	for i := range p.brokers {
		n.rack[i] = rackID(p.brokerRacks[i])
	}
	for i := p.brokers; i < p.servers; i++ {
		n.rack[i] = rackID(p.cluster.ControllerRacks[i-p.brokers])
	}
	for i := range p.producers {
		n.rack[p.producerAt+i] = rackID(p.producers[i].rack)
	}
	for i := range p.members {
		n.rack[p.memberAt+i] = rackID(p.members[i].rack)
	}
	n.connections = newConnections(len(p.producers)+len(p.members), p.brokers)
	n.resetStreams()
}

// resetStreams names the random streams of the network: one a node, then one a fetcher.
func (n *network) resetStreams() {
	p := n.plan
	n.netStreams = n.netStreams[:0]
	for i := range p.servers {
		n.netStreams = append(n.netStreams, rng.New(n.seed, nameOf("server", i+1), "network"))
	}
	for i := range p.producers {
		pr := &p.producers[i]
		n.netStreams = append(n.netStreams, rng.New(n.seed, nameOf("producer/"+p.spec.Producers[pr.producer].Name, pr.instance), "network"))
	}
	for i := range p.members {
		m := &p.members[i]
		n.netStreams = append(n.netStreams, rng.New(n.seed, nameOf("member/"+p.spec.Groups[m.group].Name, m.member), "network"))
	}
	n.fetcherAt = int32(len(n.netStreams))
	for i := range p.brokers * p.brokers * p.cluster.Config.ReplicaFetchers {
		n.netStreams = append(n.netStreams, rng.New(n.seed, nameOf("fetcher", i), "network"))
	}
}
