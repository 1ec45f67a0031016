package batch

import (
	"context"

	"github.com/kafkasim/kafkasim/models/kafka/producer"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
)

// InFlight describes which of a partition's records are exposed to a fault at each instant of a
// run.
type InFlight struct {
	// Unreplicated holds the spans in which acknowledged records exist only on the leader. They are
	// lost if the leader's process dies during the span.
	Unreplicated []InFlightSpan
	// Unprocessed holds, for each group that reads the topic, the spans in which records are
	// written but not processed yet. They are delayed if the leader becomes unresponsive during the
	// span.
	Unprocessed [][]InFlightSpan
}

// An InFlightSpan is a time span that a number of records spend in one state.
type InFlightSpan struct {
	Span    Interval
	Records int64
}

// MeasureInFlight runs the given replication as Run does, and also returns the records in flight
// for each partition of the scenario's topics. One run without faults thereby shows what a fault at
// any instant would affect.
func (r *Runner) MeasureInFlight(ctx context.Context, number int) (result.Replication, []InFlight, error) {
	r.inFlightMeter = &inFlightMeter{world: &r.world, processedAt: make([][]sim.Time, len(r.model.prepared.plan.groups))}
	defer func() { r.inFlightMeter = nil }()
	out, err := r.Run(ctx, number)
	if err != nil {
		return out, nil, err
	}
	return out, r.inFlightMeter.results(), nil
}

// An inFlightMeter records when responses leave a leader's process, because they survive its crash
// from then on (docs/kafka.md J.1), and when groups process records. A nil meter does nothing.
type inFlightMeter struct {
	world *world // read only
	// The following times are indexed by batch, and are Never until the event has happened.
	ackSentAt, replicatedAt []sim.Time   // when the batch's acknowledgement, and its copy for the next leader, were sent
	processedAt             [][]sim.Time // by group, when the batch's last record was processed
}

// onSend records a message that leaves a process at m.sentAt.
func (x *inFlightMeter) onSend(m *message) {
	if x != nil {
		x.recordSend(m)
	}
}

func (x *inFlightMeter) recordSend(m *message) {
	w := x.world
	x.ackSentAt, x.replicatedAt = padWithNever(x.ackSentAt, len(w.cluster.batches)), padWithNever(x.replicatedAt, len(w.cluster.batches))
	for k := range m.parts {
		p := &m.parts[k]
		switch {
		case m.kind == msgProduceReply && scenario.Acks(m.acks) == scenario.AcksLeader && producer.ProduceError(p.errorCode) == producer.ProduceOK:
			x.ackSentAt[p.batch] = min(x.ackSentAt[p.batch], m.sentAt)
		case m.kind == msgReplicaFetchReply && p.errorCode == fetchOK && w.cluster.isNextLeader(p.partition, m.to):
			for _, e := range m.entries[p.firstEntry:p.endEntry] {
				x.replicatedAt[e.batch] = min(x.replicatedAt[e.batch], m.sentAt)
			}
		}
	}
}

// padWithNever extends times to length n with sim.Never.
func padWithNever(times []sim.Time, n int) []sim.Time {
	for len(times) < n {
		times = append(times, sim.Never)
	}
	return times
}

// onProcessed records that a group has processed a record of a batch. The last call for a batch
// determines its time.
func (x *inFlightMeter) onProcessed(group int, batch batchID, at sim.Time) {
	if x != nil {
		x.processedAt[group] = padWithNever(x.processedAt[group], int(batch)+1)
		x.processedAt[group][batch] = at
	}
}

// results returns the in-flight spans of each partition. It omits spans that never ended or that
// have no positive length.
func (x *inFlightMeter) results() []InFlight {
	w := x.world
	partitions := make([]InFlight, 0, len(w.topology.partitions))
	for i := range w.topology.partitions {
		if topic := &w.topology.topics[w.topology.partitions[i].topic]; !topic.internal { // internal topics come last
			partitions = append(partitions, InFlight{Unprocessed: make([][]InFlightSpan, len(topic.subscribers))})
		}
	}
	for id := range x.ackSentAt {
		b := &w.cluster.batches[id]
		if b.outcome == batchGroupRecord {
			continue
		}
		add := func(to *[]InFlightSpan, from, until sim.Time) {
			if from < until && until != sim.Never {
				*to = append(*to, InFlightSpan{Interval{sinceStart(from), sinceStart(until)}, int64(b.recordCount)})
			}
		}
		p := &partitions[b.partition]
		add(&p.Unreplicated, x.ackSentAt[id], x.replicatedAt[id])
		for i, r := range w.topology.topics[w.topology.partitions[b.partition].topic].subscribers {
			if done := x.processedAt[r.group]; id < len(done) && b.appendCount > 0 {
				add(&p.Unprocessed[i], b.firstAppendAt, done[id])
			}
		}
	}
	return partitions
}
