package batch

import (
	"context"

	"github.com/kafkasim/kafkasim/models/kafka/producer"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
)

// An UnderWay is what a partition's records are on their way to, at each instant of a run.
type UnderWay struct {
	// Alone are acknowledged records that the leader has alone: if its process dies, they are
	// lost.
	Alone []Stage
	// Unread are written records that a group has not processed, by group that reads the topic:
	// if the leader falls silent, they wait.
	Unread [][]Stage
}

// A Stage is a time that some records spend somewhere.
type Stage struct {
	Span    Gap
	Records int64
}

// UnderWay runs replication number as Run does and tells, by partition of the scenario's topics,
// what is under way. So one quiet run says of each of its instants what one with a fault says of
// the instant of that.
func (r *Runner) UnderWay(ctx context.Context, number int) (result.Replication, []UnderWay, error) {
	r.stages = &stageMeter{world: &r.world, processed: make([][]sim.Time, len(r.plane.shared.plan.groups))}
	defer func() { r.stages = nil }()
	out, err := r.Run(ctx, number)
	if err != nil {
		return out, nil, err
	}
	return out, r.stages.underWay(), nil
}

// A stageMeter takes down when answers leave a leader's process, as what has left is not lost with
// it (kafka.md J.1), and when groups process records. A nil one does nothing.
type stageMeter struct {
	world *world // looked at only
	// By batch; Never: not yet.
	acked, copied []sim.Time   // when its acknowledgement, and its copy for the next leader, left
	processed     [][]sim.Time // by group: when it had processed all of it
}

// sent takes a message that leaves a process at m.sentAt.
func (x *stageMeter) sent(m *message) {
	if x != nil {
		x.note(m)
	}
}

func (x *stageMeter) note(m *message) {
	w := x.world
	x.acked, x.copied = upTo(x.acked, len(w.cluster.batches)), upTo(x.copied, len(w.cluster.batches))
	for k := range m.parts {
		p := &m.parts[k]
		switch {
		case m.kind == msgProduceReply && scenario.Acks(m.acks) == scenario.AcksLeader && producer.ProduceError(p.code) == producer.ProduceOK:
			x.acked[p.batch] = min(x.acked[p.batch], m.sentAt)
		case m.kind == msgFetchReply && p.code == fetchOK && w.cluster.leadsNext(p.partition, m.to):
			for _, e := range m.entries[p.low:p.high] {
				x.copied[e.batch] = min(x.copied[e.batch], m.sentAt)
			}
		}
	}
}

// upTo gives each of n batches a time.
func upTo(times []sim.Time, n int) []sim.Time {
	for len(times) < n {
		times = append(times, sim.Never)
	}
	return times
}

// read takes a record of a batch that a group has processed, the last one last.
func (x *stageMeter) read(group int, batch batchID, at sim.Time) {
	if x != nil {
		x.processed[group] = upTo(x.processed[group], int(batch)+1)
		x.processed[group][batch] = at
	}
}

// underWay are the times between one stage and the next, where that order held.
func (x *stageMeter) underWay() []UnderWay {
	w := x.world
	by := make([]UnderWay, 0, len(w.plan.partitions))
	for i := range w.plan.partitions {
		if topic := &w.plan.topics[w.plan.partitions[i].topic]; !topic.internal { // they come last
			by = append(by, UnderWay{Unread: make([][]Stage, len(topic.readers))})
		}
	}
	for id := range x.acked {
		b := &w.cluster.batches[id]
		if b.fate == fateCommit {
			continue
		}
		add := func(to *[]Stage, from, until sim.Time) {
			if from < until && until != sim.Never {
				*to = append(*to, Stage{Gap{sinceStart(from), sinceStart(until)}, int64(b.count)})
			}
		}
		p := &by[b.partition]
		add(&p.Alone, x.acked[id], x.copied[id])
		for i, r := range w.plan.topics[w.plan.partitions[b.partition].topic].readers {
			if done := x.processed[r.group]; id < len(done) && b.appended > 0 {
				add(&p.Unread[i], b.at, done[id])
			}
		}
	}
	return by
}
