package brokerload

// A FetchQueue describes the fetch responses that wait for a leader's outbound link or CPU. A commit of offsets waits
// in it too, because followers fetch it together with all other records.
type FetchQueue struct {
	Utilization    float64
	BytesPerSecond float64 // capacity of the resource
	BurstBytes     float64 // what the leader sends to all followers and consumers for one produce request
	MaxBytes       float64 // one full response for each follower and consumer
}

// WaitSeconds returns the mean wait if consumers leave the given bytes/s unread. It is that of an M/D/1 queue, but
// bounded, because each follower and consumer has only one fetch in flight.
func (q *FetchQueue) WaitSeconds(unread float64) float64 {
	queued := q.MaxBytes
	if busy := max(0, q.Utilization-unread/q.BytesPerSecond); busy < 1 {
		queued = min(queued, q.BurstBytes*busy/(2*(1-busy)))
	}
	return queued / q.BytesPerSecond
}
