package producer

// RequestBatches returns the first batch of a request in flight, or NoBatch if the producer has
// abandoned the request. The other batches follow through Batch.Next.
func (p *Producer) RequestBatches(r ProduceRequestID) BatchID {
	slot := p.connections.findRequest(r)
	if slot == noRequest {
		return NoBatch
	}
	return p.connections.requests[slot].firstBatch
}
