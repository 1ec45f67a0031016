package batch

import (
	"slices"

	"github.com/kafkasim/kafkasim/models/kafka"
	"github.com/kafkasim/kafkasim/models/kafka/producer"
	"github.com/kafkasim/kafkasim/models/result/eventlog"
	"github.com/kafkasim/kafkasim/sim"
)

// Each method in this file adds one kind of entry to the event log.

//go:noinline
func (r *recorder) addHighWatermark(now sim.Time, rep *replica) {
	if r.reserveEvent() {
		r.HighWatermarks = append(r.HighWatermarks, eventlog.HighWatermark{At: sinceStart(now), Broker: int32(rep.broker), Partition: int32(rep.partition), Offset: int64(rep.hw)})
	}
}

//go:noinline
func (r *recorder) addSequenceGap(now sim.Time, rep *replica, b batchID) {
	r.SequenceGaps = append(r.SequenceGaps, eventlog.SequenceGap{At: sinceStart(now), Broker: int32(rep.broker), Partition: int32(rep.partition), Batch: int32(b)})
}

//go:noinline
func (r *recorder) addFollowerAppend(now sim.Time, rep *replica, from kafka.Offset) {
	if r.reserveEvent() {
		r.FollowerAppends = append(r.FollowerAppends, eventlog.FollowerAppend{
			At: sinceStart(now), Broker: int32(rep.broker), Leader: int32(rep.sourceBroker), Partition: int32(rep.partition), BaseOffset: int64(from), EndOffset: int64(rep.log.end),
		})
	}
}

//go:noinline
func (r *recorder) addGeneratedRecord(now sim.Time, i producerID) {
	r.Records = append(r.Records, eventlog.Record{At: sinceStart(now), Producer: int32(i), Batch: eventlog.None})
}

//go:noinline
func (r *recorder) addBatchSent(now sim.Time, i producerID, broker nodeID, b batchID) {
	if r.reserveEvent() {
		r.Sends = append(r.Sends, eventlog.Send{At: sinceStart(now), Producer: int32(i), Broker: int32(broker), Batch: int32(b)})
	}
}

//go:noinline
func (r *recorder) addProduceResponse(now sim.Time, i producerID, broker nodeID, b batchID, code producer.ProduceError) {
	if r.reserveEvent() {
		r.ProduceResponses = append(r.ProduceResponses, eventlog.ProduceResponse{At: sinceStart(now), Producer: int32(i), Broker: int32(broker), Batch: int32(b), Error: errorName(code)})
	}
}

//go:noinline
func (r *recorder) addBatchOutcome(now sim.Time, b batchID, outcome producer.Outcome) {
	if r.reserveEvent() {
		r.BatchCompletions = append(r.BatchCompletions, eventlog.BatchCompletion{At: sinceStart(now), Batch: int32(b), Outcome: outcomeOf(outcome)})
	}
}

//go:noinline
func (r *recorder) addFetch(now sim.Time, i memberID, broker nodeID, p *partitionData) {
	if r.reserveEvent() {
		r.Fetches = append(r.Fetches, eventlog.Fetch{
			At: sinceStart(now), Member: int32(i), Broker: int32(broker), Partition: int32(p.partition), From: int64(p.from), To: int64(p.to),
		})
	}
}

//go:noinline
func (r *recorder) addPollEnd(now sim.Time, i memberID) {
	if r.reserveEvent() {
		r.PollEnds = append(r.PollEnds, eventlog.PollEnd{At: sinceStart(now), Member: int32(i)})
	}
}

//go:noinline
func (r *recorder) addRetentionDelete(rep *replica, from kafka.Offset) {
	if from < rep.log.start {
		r.RetentionDeletions = append(r.RetentionDeletions, eventlog.RetentionDeletion{
			At: sinceStart(r.world.engine.Now()), Broker: int32(rep.broker), Partition: int32(rep.partition), From: int64(from), To: int64(rep.log.start),
		})
	}
}

//go:noinline
func (r *recorder) addDisconnect(now sim.Time, i producerID, broker nodeID, silent bool) {
	r.Disconnects = append(r.Disconnects, eventlog.Disconnect{At: sinceStart(now), Producer: int32(i), Broker: int32(broker), TimedOut: silent})
}

//go:noinline
func (r *recorder) addOwnership(now sim.Time, i memberID, p kafka.PartitionID, owns bool) {
	r.OwnershipChanges = append(r.OwnershipChanges, eventlog.OwnershipChange{At: sinceStart(now), Member: int32(i), Partition: int32(p), Owns: owns})
}

//go:noinline
func (r *recorder) addFault(now sim.Time, index int32, node nodeID, begin bool) {
	r.Faults = append(r.Faults, eventlog.Fault{At: sinceStart(now), Index: index, Node: int32(node), IsStart: begin})
}

//go:noinline
func (r *recorder) addProcessEvent(now sim.Time, node nodeID, kind eventlog.ProcessEventKind) {
	r.ProcessEvents = append(r.ProcessEvents, eventlog.ProcessEvent{At: sinceStart(now), Node: int32(node), Kind: kind})
}

//go:noinline
func (r *recorder) addFencing(now sim.Time, id kafka.BrokerID) {
	r.Fencings = append(r.Fencings, eventlog.Fencing{At: sinceStart(now), Broker: int32(id) - 1, LastHeartbeat: sinceStart(r.lastHeartbeatAt[id-1])})
}

// addServiceSaturation records which services have no free thread, and merges consecutive samples
// into one entry.
func (r *recorder) addServiceSaturation(now sim.Time) {
	at := sinceStart(now)
	for _, j := range r.world.clients.services.SaturatedServices() {
		last := slices.IndexFunc(r.ServiceSaturations, func(x eventlog.ServiceSaturation) bool {
			return int(x.Service) == j.Service && x.To == at-sampleInterval
		})
		if last >= 0 {
			r.ServiceSaturations[last].To = at
			continue
		}
		r.ServiceSaturations = append(r.ServiceSaturations, eventlog.ServiceSaturation{From: at, To: at, Service: int32(j.Service), BlockedOn: int32(j.BlockedOn), Instance: int32(j.BlockedOnInstance), BlockedOnKafka: j.BlockedOnPublish})
	}
}
