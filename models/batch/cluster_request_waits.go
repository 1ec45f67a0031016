package batch

import (
	"github.com/kafkasim/kafkasim/models/kafka/producer"
	"github.com/kafkasim/kafkasim/models/result/wait"
	"github.com/kafkasim/kafkasim/models/services"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
)

// A publishTrace follows a record that a service has published.
type publishTrace struct {
	before   services.Wait // what its request had waited for until then
	producer producerID
	batch    batchID
	ackedAt  sim.Time // 0 unless a call has waited for the acknowledgement
}

// tracePublish starts the trace of a record that producer instance i publishes for a service.
func (r *readWaitMeters) tracePublish(id recordID, i producerID, before services.Wait) {
	if r.publisherClocks != nil {
		r.published = append(r.published, make([]publishTrace, int(id)+1-len(r.published))...)
		r.published[id] = publishTrace{before: before, producer: i}
	}
}

// tracePublishAck notes the acknowledgement of a record for which a call may be waiting.
func (c *cluster) tracePublishAck(now sim.Time, id recordID, batch batchID) {
	published := c.metrics.readWaits.published
	if int(id) < len(published) && c.servicePublishedRecords[id].waitingServiceCallID != 0 {
		published[id].batch = batch
		published[id].ackedAt = now
	}
}

// samplePublishers charges the latest sampling interval of each producer to what its oldest batch waits for.
func (c *cluster) samplePublishers(now sim.Time) {
	clocks := c.metrics.readWaits.publisherClocks
	for i := range producerID(len(clocks)) {
		b := c.producers[i].stateMachine.OldestBatch(producer.AnyPartition)
		if b == nil {
			continue
		}
		w := c.pendingPath(i, b)
		from := now.Add(-metricSampleInterval)
		spans := c.emptySpans()
		parts := &c.consumers.partsBuffer
		c.appendWriteSpans(spans, &w, max(from, b.CreatedAt), now)
		*parts = (*parts)[:0]
		spans.addTo(parts, wait.Producer)
		clocks[i].Charge(from.Sub(0), now.Sub(0), *parts)
	}
}

// observeViewAge is observeDelivery from the start of the request for which a service published the record.
func (c *cluster) observeViewAge(x *publishedRecord, at sim.Time, m *memberState, p *polledRecord) {
	r := &c.metrics.readWaits
	meters := r.viewAgeByCaller[x.requestWorkloadIndex]
	if !meters.sample(x.requestStartedAt, at) {
		return
	}
	o := c.emptyObservation(at)
	c.addDeliveryWaits(&o.Parts, m, p, at)
	w := &r.published[p.record].before
	inConsumer := o.Parts.Of(wait.Downstream)
	c.addRequestWaits(&o.Parts, w, period{x.requestStartedAt, c.records[p.record].first})
	c.setOrigin(meters, o, m.groupIndex, p)
	if o.Parts.Of(wait.Downstream) > 2*inConsumer {
		o.Origin.Service = c.topology.spec.Services[w.Service].Name
	}
	meters.observe(o)
}

// observeRequest records the waits of an answered request.
func (cl *clients) observeRequest(now, since sim.Time, route services.Route, w services.Wait) {
	r := &cl.cluster.metrics.readWaits
	observe := func(meters waitMeters) {
		if meters.sample(since, now) {
			o := cl.cluster.emptyObservation(now)
			cl.cluster.addRequestWaits(&o.Parts, &w, period{since, now})
			cl.cluster.setRequestOrigin(o, &w)
			meters.observe(o)
		}
	}
	if route.Path == services.ShadowPath {
		return
	}
	observe(r.latencyByCaller[route.Source])
	if !cl.servicePublishers[route.Service].reachesKafka { // The write is visible once it is answered.
		observe(r.viewAgeByCaller[route.Source])
	}
}

// addRequestWaits adds the waits of a request in services, which took the given period.
func (c *cluster) addRequestWaits(parts *wait.Parts, w *services.Wait, during period) {
	parts.Add(wait.FailedRecord.On(wait.Consumer), w.Backoff.Seconds())
	parts.Add(wait.DownstreamCall.On(wait.Consumer), (during.to.Sub(during.from) - w.Backoff - w.Publishing).Seconds())
	if w.Publishing == 0 {
		return
	}
	r := &c.metrics.readWaits
	trace := &r.published[w.Record]
	behindOthers := w.Publishing
	var head wait.Parts
	createdAt := c.records[w.Record].first
	if trace.ackedAt > createdAt && trace.ackedAt.Sub(createdAt) <= w.Publishing {
		c.ackedSpans(trace, createdAt).addTo(&head, wait.Producer)
		parts.AddAll(head, 1)
		behindOthers -= trace.ackedAt.Sub(createdAt)
	}
	// The rest was spent behind other records, so it is divided as the time of the producer's oldest batches was.
	if behindOthers > 0 {
		r.publisherClocks[trace.producer].AddBetween(&head, during.from.Sub(0), during.to.Sub(0))
		if len(head) == 0 { // The wait ended before the next sample, so its cause is assumed.
			head.Add(wait.EarlierRequests.On(wait.Producer), 1)
		}
		parts.AddInProportion(head, behindOthers.Seconds())
	}
}

// ackedSpans explains the time from the creation of a published record to its acknowledgement.
func (c *cluster) ackedSpans(trace *publishTrace, createdAt sim.Time) spanList {
	b := &c.batches[trace.batch]
	out := c.emptySpans()
	w := queuedPath(b)
	if b.appendCount > 0 {
		w = appendedPath(b)
		w.appendedAt = b.lastAppendAt
		w.committedAt = b.lastAppendAt
		if c.producers[b.producer].config.Acks == scenario.AcksAll {
			w.committedAt = b.committedAt()
		}
		w.servedAt = trace.ackedAt - (w.arrivedAt - w.sentAt) // The response takes as long as the request.
	}
	c.appendWriteSpans(out, &w, createdAt, trace.ackedAt)
	return *out
}

// setRequestOrigin names the slowest service of a request and, if it waited for Kafka, the producer.
func (c *cluster) setRequestOrigin(o *wait.Observation, w *services.Wait) {
	if w.Publishing > 0 {
		trace := &c.metrics.readWaits.published[w.Record]
		o.Origin = c.originOfProducer(trace.producer)
		if trace.ackedAt > 0 {
			spans := c.ackedSpans(trace, c.records[w.Record].first)
			c.setBrokerOrigin(o, spans)
			c.setWriteFaults(o, spans, trace.producer, c.batches[trace.batch].partition)
		}
	}
	o.Origin.Service = c.topology.spec.Services[w.Service].Name
}
