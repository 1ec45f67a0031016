package batch

import "github.com/kafkasim/kafkasim/sim/rng"

// A brokerRotation is the order in which franz-go picks brokers for requests that any broker can
// answer: each broker listed in its metadata in random order, then one seed broker, and then the
// cycle repeats. Every metadata response restarts the cycle (client.go broker, updateBrokers). All
// brokers serve as seeds, whether or not they are alive.
type brokerRotation struct {
	seeds              brokerRange // the brokers of the client's cluster
	brokers            []nodeID
	brokersLeftInCycle []nodeID // brokers to use before the next seed (bootstrap) broker, last element first
	lastSeedBroker     nodeID
	random             rng.Stream
}

// reset clears the broker list and picks a random seed broker, as when the client's process starts.
func (r *brokerRotation) reset() {
	r.brokers = r.brokers[:0]
	r.brokersLeftInCycle = r.brokersLeftInCycle[:0]
	r.lastSeedBroker = r.seeds.firstBroker + nodeID(r.random.IntN(r.seeds.brokerCount()))
}

// next returns the next broker to use, and whether franz-go contacts it as a seed (bootstrap)
// broker. The connection to a seed broker is separate from the regular connection to the same
// broker.
func (r *brokerRotation) next() (b nodeID, seed bool) {
	if n := len(r.brokersLeftInCycle); n > 0 {
		b = r.brokersLeftInCycle[n-1]
		r.brokersLeftInCycle = r.brokersLeftInCycle[:n-1]
		return b, false
	}
	r.lastSeedBroker = r.seeds.brokerAfter(r.lastSeedBroker)
	r.shuffle()
	return r.lastSeedBroker, true
}

func (r *brokerRotation) shuffle() {
	r.brokersLeftInCycle = append(r.brokersLeftInCycle[:0], r.brokers...)
	for k := len(r.brokersLeftInCycle) - 1; k > 0; k-- {
		other := r.random.IntN(k + 1)
		r.brokersLeftInCycle[k], r.brokersLeftInCycle[other] = r.brokersLeftInCycle[other], r.brokersLeftInCycle[k]
	}
}
