package batch

import (
	"github.com/kafkasim/kafkasim/models/kafka/producer"
	"github.com/kafkasim/kafkasim/models/services"
	"github.com/kafkasim/kafkasim/models/workload"
	"github.com/kafkasim/kafkasim/sim"
	"github.com/kafkasim/kafkasim/sim/rng"
)

// A publisher is how a service publishes.
type publisher struct {
	first        producerID // the instance of its producer that its own first one has
	acknowledged bool       // it waits for the acknowledgement, and not only for room in the buffer
}

// recordSizes draws the sizes of what is published for requests.
type recordSizes struct {
	sizes  workload.Sizes
	stream rng.Stream
}

// A publication is what a record has that a service published.
type publication struct {
	since  sim.Time // when the request that it comes from was first made; 0: it comes from none
	caller int32    // who made it
	ticket int64    // of who waits for it; 0: nobody does
	acked  bool     // for its acknowledgement
}

// Publish gives a service's record to the producer of its instance.
func (cl *clients) Publish(now sim.Time, p services.Publication) {
	by := &cl.publishers[p.Service]
	i := by.first + producerID(p.Instance)
	s := &cl.cluster.producer[i]
	law, draws := &s.sizes, &s.sizeStream
	if p.Caller >= 0 {
		law, draws = &cl.loads[p.Caller].sizes, &cl.loads[p.Caller].stream
	}
	id := recordID(len(cl.cluster.records))
	for len(cl.cluster.published) < int(id) {
		cl.cluster.published = append(cl.cluster.published, publication{})
	}
	cl.cluster.published = append(cl.cluster.published, publication{p.Since, int32(max(0, p.Caller)), p.Ticket, by.acknowledged})
	cl.offer(now, i, s.partition(), law.Next(draws))
	if cl.cluster.producer[i].down {
		cl.answerPublisher(now, id, false)
	}
}

// buffered answers who waits until its record has room in the producer's buffer.
func (cl *clients) buffered(now sim.Time, id recordID) {
	if int(id) < len(cl.cluster.published) && !cl.cluster.published[id].acked {
		cl.answerPublisher(now, id, true)
	}
}

// answerPublishers answers who waits for the end of a batch.
func (cl *clients) answerPublishers(now sim.Time, b *batchState, how producer.Outcome) {
	if len(cl.cluster.published) == 0 || how == producer.OutcomeSplit {
		return
	}
	for r := b.first; r >= 0; r = cl.cluster.records[r].next {
		cl.answerPublisher(now, r, how == producer.OutcomeAcked)
	}
}

// answerPublisher answers who waits for a record, if somebody does.
func (cl *clients) answerPublisher(now sim.Time, id recordID, good bool) {
	if int(id) < len(cl.cluster.published) && cl.cluster.published[id].ticket != 0 {
		cl.services.Published(now, cl.cluster.published[id].ticket, good)
		cl.cluster.published[id].ticket = 0
	}
}
