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
func (r *eventLogRecorder) addSequenceGap(now sim.Time, rep *replica, b batchID) {
	r.SequenceGaps = append(r.SequenceGaps, eventlog.SequenceGap{
		At:        timeSinceScenarioStart(now),
		Broker:    int32(rep.broker),
		Partition: int32(rep.partition),
		Batch:     r.batchIndexes[b],
	})
}

//go:noinline
func (r *eventLogRecorder) addFollowerAppend(now sim.Time, rep *replica, from kafka.Offset) {
	if r.reserveEventCapacity() {
		r.FollowerAppends = append(r.FollowerAppends, eventlog.FollowerAppend{
			At:         timeSinceScenarioStart(now),
			Broker:     int32(rep.broker),
			Leader:     int32(rep.fetchSourceBroker),
			Partition:  int32(rep.partition),
			BaseOffset: int64(from),
			EndOffset:  int64(rep.log.endOffset),
		})
	}
}

//go:noinline
func (r *eventLogRecorder) addBatchSent(now sim.Time, i producerID, broker nodeID, b batchID) {
	if r.reserveEventCapacity() {
		r.BatchSends = append(r.BatchSends, eventlog.BatchSend{
			At: timeSinceScenarioStart(now), Producer: int32(i), Broker: int32(broker), Batch: r.batchIndexes[b],
		})
	}
}

//go:noinline
func (r *eventLogRecorder) addProduceResponse(
	now sim.Time,
	i producerID,
	broker nodeID,
	b batchID,
	code producer.ProduceError,
) {
	if r.reserveEventCapacity() {
		r.ProduceResponses = append(r.ProduceResponses, eventlog.ProduceResponse{
			At:       timeSinceScenarioStart(now),
			Producer: int32(i),
			Broker:   int32(broker),
			Batch:    r.batchIndexes[b],
			Error:    produceErrorName(code),
		})
	}
}

//go:noinline
func (r *eventLogRecorder) addBatchOutcome(now sim.Time, b batchID, outcome producer.DeliveryOutcome) {
	if r.reserveEventCapacity() {
		r.BatchCompletions = append(r.BatchCompletions, eventlog.BatchCompletion{
			At: timeSinceScenarioStart(now), Batch: r.batchIndexes[b], Outcome: eventLogOutcome(outcome),
		})
	}
}

//go:noinline
func (r *eventLogRecorder) addFetch(now sim.Time, i memberID, broker nodeID, p *partitionData) {
	if r.reserveEventCapacity() {
		r.Fetches = append(r.Fetches, eventlog.Fetch{
			At:         timeSinceScenarioStart(now),
			Member:     int32(i),
			Broker:     int32(broker),
			Partition:  int32(p.partition),
			FromOffset: int64(p.fromOffset),
			ToOffset:   int64(p.toOffset),
		})
	}
}

//go:noinline
func (r *eventLogRecorder) addPollEnd(now sim.Time, i memberID) {
	if r.reserveEventCapacity() {
		r.PollProcessingEnds = append(r.PollProcessingEnds, eventlog.PollProcessingEnd{
			At: timeSinceScenarioStart(now), Member: int32(i),
		})
	}
}

//go:noinline
func (r *eventLogRecorder) addRetentionDelete(rep *replica, from kafka.Offset) {
	if from < rep.log.startOffset {
		r.RetentionDeletions = append(r.RetentionDeletions, eventlog.RetentionDeletion{
			At:         timeSinceScenarioStart(r.world.engine.Now()),
			Broker:     int32(rep.broker),
			Partition:  int32(rep.partition),
			FromOffset: int64(from),
			ToOffset:   int64(rep.log.startOffset),
		})
	}
}

//go:noinline
func (r *eventLogRecorder) addDisconnect(now sim.Time, i producerID, broker nodeID, closedByProducer bool) {
	r.Disconnects = append(r.Disconnects, eventlog.Disconnect{
		At: timeSinceScenarioStart(now), Producer: int32(i), Broker: int32(broker), TimedOut: closedByProducer,
	})
}

//go:noinline
func (r *eventLogRecorder) addOwnershipChange(now sim.Time, i memberID, p kafka.PartitionID, owns bool) {
	r.AssignmentChanges = append(r.AssignmentChanges, eventlog.AssignmentChange{
		At: timeSinceScenarioStart(now), Member: int32(i), Partition: int32(p), IsAssigned: owns,
	})
}

//go:noinline
func (r *eventLogRecorder) addFault(now sim.Time, index int32, node nodeID, begin bool) {
	r.Faults = append(r.Faults, eventlog.Fault{
		At: timeSinceScenarioStart(now), ScenarioFaultIndex: index, Node: int32(node), IsStart: begin,
	})
}

//go:noinline
func (r *eventLogRecorder) addProcessEvent(now sim.Time, node nodeID, kind eventlog.ProcessEventKind) {
	r.ProcessEvents = append(r.ProcessEvents, eventlog.ProcessEvent{
		At: timeSinceScenarioStart(now), Node: int32(node), Kind: kind,
	})
}

//go:noinline
func (r *eventLogRecorder) addFencing(now sim.Time, b nodeID) {
	r.Fencings = append(r.Fencings, eventlog.Fencing{
		At: timeSinceScenarioStart(now), Broker: int32(b), LastHeartbeat: timeSinceScenarioStart(r.lastHeartbeatAt[b]),
	})
}

// addServiceSaturation records which services have no free thread, and merges consecutive samples
// into one entry.
func (r *eventLogRecorder) addServiceSaturation(now sim.Time) {
	at := timeSinceScenarioStart(now)
	for _, j := range r.world.clients.services.SaturatedServices() {
		last := slices.IndexFunc(r.ServiceSaturations, func(x eventlog.ServiceSaturation) bool {
			return int(x.Service) == j.ServiceIndex && x.To == at-metricSampleInterval
		})
		if last >= 0 {
			r.ServiceSaturations[last].To = at
			continue
		}
		r.ServiceSaturations = append(r.ServiceSaturations, eventlog.ServiceSaturation{
			From:              at,
			To:                at,
			Service:           int32(j.ServiceIndex),
			BlockedOnService:  int32(j.BlockedOnService),
			BlockedOnInstance: int32(j.BlockedOnInstance),
			BlockedOnKafka:    j.BlockedOnPublish,
		})
	}
}
