package batch

import "github.com/kafkasim/kafkasim/sim/rng"

// A rotation is whom kgo asks what any broker knows: each one that its metadata names, in
// random order, then one of its seeds, and all over again; each answer with metadata
// begins anew (client.go broker, updateBrokers). The seeds are all brokers, dead or not.
type rotation struct {
	known []nodeID
	left  []nodeID // to be asked before the next seed, the last one first
	seed  nodeID
	draws rng.Stream
}

// forget makes it the rotation of a process that starts.
func (r *rotation) forget(brokers int) {
	r.known, r.left = r.known[:0], r.left[:0]
	r.seed = nodeID(r.draws.IntN(brokers))
}

// next is whom to ask now. kgo has another connection to a seed than to the same broker
// under the name that metadata gave it.
func (r *rotation) next(brokers int) (b nodeID, seed bool) {
	if n := len(r.left); n > 0 {
		b, r.left = r.left[n-1], r.left[:n-1]
		return b, false
	}
	r.seed = (r.seed + 1) % nodeID(brokers)
	r.shuffle()
	return r.seed, true
}

func (r *rotation) shuffle() {
	r.left = append(r.left[:0], r.known...)
	for k := len(r.left) - 1; k > 0; k-- {
		other := r.draws.IntN(k + 1)
		r.left[k], r.left[other] = r.left[other], r.left[k]
	}
}
