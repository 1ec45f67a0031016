package batch

import "github.com/kafkasim/kafkasim/sim/rng"

// A brokerRotation is the order in which franz-go picks brokers for requests that any broker can
// answer: each broker listed in its metadata in random order, then one seed broker, and then the
// cycle repeats. Every metadata response restarts the cycle (client.go broker, updateBrokers). All
// brokers serve as seeds, whether or not they are alive.
type brokerRotation struct {
	brokers   []nodeID
	remaining []nodeID // brokers to use before the next seed, taken from the end
	lastSeed  nodeID
	random    rng.Stream
}

// reset clears the broker list and picks a random seed broker, as when the client's process starts.
func (r *brokerRotation) reset(brokers int) {
	r.brokers, r.remaining = r.brokers[:0], r.remaining[:0]
	r.lastSeed = nodeID(r.random.IntN(brokers))
}

// next returns the next broker to use and whether it is used as a seed. franz-go keeps a seed
// connection separate from its connection to the same broker as listed in metadata.
func (r *brokerRotation) next(brokers int) (b nodeID, seed bool) {
	if n := len(r.remaining); n > 0 {
		b, r.remaining = r.remaining[n-1], r.remaining[:n-1]
		return b, false
	}
	r.lastSeed = (r.lastSeed + 1) % nodeID(brokers)
	r.shuffle()
	return r.lastSeed, true
}

func (r *brokerRotation) shuffle() {
	r.remaining = append(r.remaining[:0], r.brokers...)
	for k := len(r.remaining) - 1; k > 0; k-- {
		other := r.random.IntN(k + 1)
		r.remaining[k], r.remaining[other] = r.remaining[other], r.remaining[k]
	}
}
