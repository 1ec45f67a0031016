package batch

import (
	"math"
	"time"

	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// noNode stands in for the sender of a request that does not cross the network.
const noNode nodeID = -1

// link is the index in network.links of the link between two nodes, in either direction. At least
// one of them is a server: clients do not connect to each other, so the table has nodes × servers
// entries and grows linearly with the number of clients.
func (n *network) link(a, b nodeID) int {
	return int(max(a, b))*n.plan.servers + int(min(a, b))
}

// A linkFault is the combined effect of the active network faults on one link.
type linkFault struct {
	cuts   int32 // number of faults that block it
	loss   float64
	delay  time.Duration
	jitter time.Duration
}

// cuts reports whether a network fault blocks all traffic.
func cuts(f *scenario.Fault) bool {
	return f.Kind == scenario.NetworkPartition || (f.Kind == scenario.NetworkLoss && f.Loss >= 1)
}

// change adds a fault to the link (sign 1) or removes it (sign -1).
func (l *linkFault) change(f *scenario.Fault, sign int) {
	switch {
	case cuts(f):
		l.cuts += int32(sign)
	case f.Kind == scenario.NetworkDelay:
		l.delay += time.Duration(sign) * f.Delay
		l.jitter += time.Duration(sign) * f.Jitter
	default:
		// Losses are independent, so the shares that get through multiply.
		through := (1 - l.loss) * math.Pow(1-f.Loss, float64(sign))
		l.loss = min(1, max(0, 1-through))
		if sign < 0 && l.loss < 1e-12 {
			l.loss = 0
		}
	}
}

// reachable reports whether no fault blocks the link between two nodes.
func (n *network) reachable(a, b nodeID) bool {
	return n.linkFaults == 0 || n.links[n.link(a, b)].cuts == 0
}

// producersReach reports whether at least one producer of a topic can reach broker b. For a topic
// without producers, any client counts.
func (n *network) producersReach(topic int, b nodeID) bool {
	p := n.plan
	if n.linkFaults == 0 || p.nodes == p.servers {
		return true
	}
	if p.topics[topic].writers == 0 {
		for node := p.servers; node < p.nodes; node++ {
			if n.reachable(nodeID(node), b) {
				return true
			}
		}
		return false
	}
	for i := range p.producers {
		if p.spec.Producers[p.producers[i].producer].Topic == topic && n.reachable(n.producerNode(producerID(i)), b) {
			return true
		}
	}
	return false
}

// linkDelay draws the time that a faulty link adds to one message: its delay, plus the
// retransmissions of lost packets, each of which is lost again with the same probability.
func (n *network) linkDelay(f *linkFault, stream int32) time.Duration {
	s := &n.netStreams[stream]
	d := f.delay
	if f.jitter > 0 {
		d += s.UniformDuration(-f.jitter, f.jitter)
	}
	lost := time.Duration(0)
	for f.loss > 0 && lost < time.Minute && s.Float64() < f.loss {
		lost = max(tcpRetransmit, 2*lost)
	}
	return max(d+lost, 0)
}

// roundTripPenalty draws the time that delay and packet loss add to a request and its response,
// for exchanges that are not simulated as messages.
func (n *network) roundTripPenalty(a, b nodeID, stream int32) time.Duration {
	if n.linkFaults == 0 {
		return 0
	}
	f := &n.links[n.link(a, b)]
	return n.linkDelay(f, stream) + n.linkDelay(f, stream)
}
