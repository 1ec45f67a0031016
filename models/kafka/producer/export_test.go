package producer

// FirstBatchOfRequest returns the first batch of a request in flight, or NoBatch if the producer
// has abandoned the request. The other batches follow through Batch.NextInRequest.
func (p *Producer) FirstBatchOfRequest(r ProduceRequestID) BatchID {
	slot := p.connections.findRequest(r)
	if slot == noRequest {
		return NoBatch
	}
	return p.connections.requests[slot].firstBatch
}
