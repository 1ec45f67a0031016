package batch

import (
	"slices"

	"github.com/kafkasim/kafkasim/models/kafka"
	"github.com/kafkasim/kafkasim/models/kafka/producer"
	"github.com/kafkasim/kafkasim/models/result/eventlog"
	"github.com/kafkasim/kafkasim/sim"
)

// What the recorder writes down of what it is told, one entry each.

//go:noinline
func (r *recorder) mark(now sim.Time, rep *replica) {
	if r.takes() {
		r.Marks = append(r.Marks, eventlog.Mark{At: sinceStart(now), Broker: int32(rep.broker), Partition: int32(rep.partition), Offset: int64(rep.hw)})
	}
}

//go:noinline
func (r *recorder) gap(now sim.Time, rep *replica, b batchID) {
	r.Gaps = append(r.Gaps, eventlog.Gap{At: sinceStart(now), Broker: int32(rep.broker), Partition: int32(rep.partition), Batch: int32(b)})
}

//go:noinline
func (r *recorder) copied(now sim.Time, rep *replica, from kafka.Offset) {
	if r.takes() {
		r.Copies = append(r.Copies, eventlog.Copy{
			At: sinceStart(now), Broker: int32(rep.broker), Leader: int32(rep.source), Partition: int32(rep.partition), Base: int64(from), End: int64(rep.log.end),
		})
	}
}

//go:noinline
func (r *recorder) generated(now sim.Time, i producerID) {
	r.Records = append(r.Records, eventlog.Record{At: sinceStart(now), Producer: int32(i), Batch: eventlog.Nobody})
}

//go:noinline
func (r *recorder) sent(now sim.Time, i producerID, broker nodeID, b batchID) {
	if r.takes() {
		r.Sends = append(r.Sends, eventlog.Send{At: sinceStart(now), Producer: int32(i), Broker: int32(broker), Batch: int32(b)})
	}
}

//go:noinline
func (r *recorder) answered(now sim.Time, i producerID, broker nodeID, b batchID, code producer.ProduceError) {
	if r.takes() {
		r.Answers = append(r.Answers, eventlog.Answer{At: sinceStart(now), Producer: int32(i), Broker: int32(broker), Batch: int32(b), Error: errorName(code)})
	}
}

//go:noinline
func (r *recorder) batchEnd(now sim.Time, b batchID, why producer.Outcome) {
	if r.takes() {
		r.BatchEnds = append(r.BatchEnds, eventlog.BatchEnd{At: sinceStart(now), Batch: int32(b), Why: outcomeOf(why)})
	}
}

//go:noinline
func (r *recorder) fetched(now sim.Time, i memberID, broker nodeID, p *part) {
	if r.takes() {
		r.Fetches = append(r.Fetches, eventlog.Fetch{
			At: sinceStart(now), Member: int32(i), Broker: int32(broker), Partition: int32(p.partition), From: int64(p.from), To: int64(p.to),
		})
	}
}

//go:noinline
func (r *recorder) pollEnd(now sim.Time, i memberID) {
	if r.takes() {
		r.PollEnds = append(r.PollEnds, eventlog.PollEnd{At: sinceStart(now), Member: int32(i)})
	}
}

//go:noinline
func (r *recorder) removal(rep *replica, from kafka.Offset) {
	if from < rep.log.start {
		r.Removals = append(r.Removals, eventlog.Removal{
			At: sinceStart(r.world.engine.Now()), Broker: int32(rep.broker), Partition: int32(rep.partition), From: int64(from), To: int64(rep.log.start),
		})
	}
}

//go:noinline
func (r *recorder) disconnect(now sim.Time, i producerID, broker nodeID, silent bool) {
	r.Disconnects = append(r.Disconnects, eventlog.Disconnect{At: sinceStart(now), Producer: int32(i), Broker: int32(broker), Silent: silent})
}

//go:noinline
func (r *recorder) owner(now sim.Time, i memberID, p kafka.PartitionID, owns bool) {
	r.Ownerships = append(r.Ownerships, eventlog.Ownership{At: sinceStart(now), Member: int32(i), Partition: int32(p), Owns: owns})
}

//go:noinline
func (r *recorder) fault(now sim.Time, index int32, node nodeID, begin bool) {
	r.Faults = append(r.Faults, eventlog.Fault{At: sinceStart(now), Index: index, Node: int32(node), Begin: begin})
}

//go:noinline
func (r *recorder) life(now sim.Time, node nodeID, what eventlog.LifeKind) {
	r.Lives = append(r.Lives, eventlog.Life{At: sinceStart(now), Node: int32(node), What: what})
}

//go:noinline
func (r *recorder) fenced(now sim.Time, id kafka.BrokerID) {
	r.Fencings = append(r.Fencings, eventlog.Fencing{At: sinceStart(now), Broker: int32(id) - 1, Beat: sinceStart(r.beats[id-1])})
}

// jams writes down which services have no free thread.
func (r *recorder) jams(now sim.Time) {
	at := sinceStart(now)
	for _, j := range r.world.clients.services.Jams() {
		last := slices.IndexFunc(r.Jams, func(x eventlog.Jam) bool { return int(x.Service) == j.Service && x.To == at-tickStep })
		if last >= 0 {
			r.Jams[last].To = at
			continue
		}
		r.Jams = append(r.Jams, eventlog.Jam{From: at, To: at, Service: int32(j.Service), On: int32(j.On), Instance: int32(j.Instance), Kafka: j.Outside})
	}
}
