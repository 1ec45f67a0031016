package brokerload

import (
	"time"

	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// minRequestQueue is the shortest wait for a CPU that is simulated for a producer.
// Shorter waits are of the order of a healthy broker's latency.
const minRequestQueue = 20 * time.Millisecond

// A RequestLoad is the load on one leader from small requests, which grow only after they have queued up.
type RequestLoad struct {
	ExtraCores float64 // beyond those that full requests would need
	perRound   float64 // CPU seconds for one request of each connection
	maxQueued  float64 // CPU seconds for all requests that the connections can hold
}

// LoadOn returns the load on the leader of a fraction of the partitions, at the given records/s for all partitions.
func (r *Requests) LoadOn(rate, fraction float64, h *scenario.Hardware) RequestLoad {
	small := r.Small(rate)
	perRound := r.instances * small.CPUSeconds(h) * r.ThreadFactor(h)
	if r.inFlight*perRound < minRequestQueue.Seconds()*float64(h.Cores) {
		return RequestLoad{}
	}
	extra := max(0, small.CPUSecondsPerRecord(h)-r.Full(fraction).CPUSecondsPerRecord(h))
	return RequestLoad{rate * fraction * extra * r.ThreadFactor(h), perRound, r.inFlight * perRound}
}

// A RequestQueue holds the requests that wait for a CPU which is fast enough for full requests, but not for small
// ones. Such a broker accepts all records, but late.
type RequestQueue struct {
	loads        []RequestLoad // since the last call of Advance
	seconds      float64       // longest wait of a request
	roundSeconds float64       // time to serve one request of each connection
}

// Add adds a load for the next call of Advance.
func (q *RequestQueue) Add(l RequestLoad) {
	if l.ExtraCores > 0 {
		q.loads = append(q.loads, l)
	}
}

// Advance lets the queue grow or shrink for the given seconds. needed is the number of cores that the traffic would
// need with full requests. The queue stops growing once the full connections send so few requests that the CPU keeps
// up (Little's law).
func (q *RequestQueue) Advance(seconds, needed, cores float64) {
	const iterations = 8 // Each lowers the wait towards its limit. One is enough if all connections are alike.
	spare := cores - needed
	excess := -spare
	q.roundSeconds = 0
	for _, l := range q.loads {
		excess += l.ExtraCores
		q.roundSeconds += l.perRound / cores
	}
	q.seconds = max(0, q.seconds+float64(excess/cores*seconds))
	if spare <= 0 { // The broker is overloaded, and the wait is that in the producers' buffers.
		q.seconds = 0
	}
	for i := 0; i < iterations && q.seconds > 0 && excess > 0; i++ {
		queued := 0.0
		for _, l := range q.loads {
			queued += min(l.maxQueued/cores, l.ExtraCores*q.seconds/spare)
		}
		q.seconds = min(q.seconds, queued)
	}
	q.loads = q.loads[:0]
}

// IsEmpty reports whether no request waits.
func (q *RequestQueue) IsEmpty() bool { return q.seconds == 0 }

// DelayOf returns how long a producer's requests wait. The broker serves its connections in turn, so a connection
// that holds few requests waits less than the others.
func (q *RequestQueue) DelayOf(r *Requests) time.Duration {
	return time.Duration(min(q.seconds, max(1, r.inFlight)*q.roundSeconds) * float64(time.Second))
}
