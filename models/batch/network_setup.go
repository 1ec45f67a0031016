package batch

import "github.com/kafkasim/kafkasim/sim/rng"

// resetNetwork numbers processes, racks and connections.
func (w *network) resetNetwork() {
	p := w.plan
	w.processes = make([]process, p.nodes)
	for i := range w.processes {
		w.processes[i] = process{up: true, hostUp: true, votes: true, inc: 1, diedInc: -1}
	}
	for i := range p.members {
		w.processes[p.memberAt+i].up = false
	}
	w.rack = make([]int32, p.nodes)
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
		w.rack[i] = rackID(p.brokerRacks[i])
	}
	for i := p.brokers; i < p.servers; i++ {
		w.rack[i] = rackID(p.cluster.ControllerRacks[i-p.brokers])
	}
	for i := range p.producers {
		w.rack[p.producerAt+i] = rackID(p.producers[i].rack)
	}
	for i := range p.members {
		w.rack[p.memberAt+i] = rackID(p.members[i].rack)
	}
	w.connections = newConnections(len(p.producers)+len(p.members), p.brokers)
	w.resetStreams()
}

// resetStreams names the random streams of the network: one a node, then one a fetcher.
func (w *network) resetStreams() {
	p := w.plan
	w.netStreams = w.netStreams[:0]
	for i := range p.servers {
		w.netStreams = append(w.netStreams, rng.New(w.seed, nameOf("server", i+1), "network"))
	}
	for i := range p.producers {
		pr := &p.producers[i]
		w.netStreams = append(w.netStreams, rng.New(w.seed, nameOf("producer/"+p.spec.Producers[pr.producer].Name, pr.instance), "network"))
	}
	for i := range p.members {
		m := &p.members[i]
		w.netStreams = append(w.netStreams, rng.New(w.seed, nameOf("member/"+p.spec.Groups[m.group].Name, m.member), "network"))
	}
	w.fetcherAt = int32(len(w.netStreams))
	for i := range p.brokers * p.brokers * p.cluster.Config.ReplicaFetchers {
		w.netStreams = append(w.netStreams, rng.New(w.seed, nameOf("fetcher", i), "network"))
	}
}
