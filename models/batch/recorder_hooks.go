package batch

import (
	"time"

	"github.com/kafkasim/kafkasim/models/kafka"
	"github.com/kafkasim/kafkasim/models/kafka/groups"
	"github.com/kafkasim/kafkasim/models/kafka/producer"
	"github.com/kafkasim/kafkasim/models/kafka/replication"
	"github.com/kafkasim/kafkasim/models/result/eventlog"
	"github.com/kafkasim/kafkasim/sim"
)

// recorderHooks has the methods through which all parts of the world report events to the recorder.
// Each hook is inlined, and costs only a nil check when there is no recorder. The recorder methods
// behind the hooks are marked go:noinline, because they would otherwise enlarge the callers' stack
// frames.
type recorderHooks struct{ recorder *recorder } // nil if the run is not recorded

// recordAppends logs the batches that a leader has just appended.
func (h recorderHooks) recordAppends(now sim.Time, r replicaID) {
	if h.recorder != nil {
		h.recorder.addAppends(now, r)
	}
}

// recordServiceSaturation logs which services currently have no free thread.
func (h recorderHooks) recordServiceSaturation(now sim.Time) {
	if h.recorder != nil && h.recorder.world.clients.services != nil {
		h.recorder.addServiceSaturation(now)
	}
}

// recordSequenceGap logs that a leader has no state for a batch's producer although the batch is
// not the producer's first. It must be called before the leader checks the sequence number.
func (h recorderHooks) recordSequenceGap(now sim.Time, rep *replica, p *partitionData) {
	if h.recorder != nil && p.pid >= 0 && p.sequence != 0 && rep.producers.GetOrCreate(p.pid).Epoch() == replication.NoProducerEpoch {
		h.recorder.addSequenceGap(now, rep, p.batch)
	}
}

// recordHighWatermark logs a leader's current high watermark.
func (h recorderHooks) recordHighWatermark(now sim.Time, rep *replica) {
	if h.recorder != nil {
		h.recorder.addHighWatermark(now, rep)
	}
}

// recordRoleChange logs that a replica has become a leader or a follower.
func (h recorderHooks) recordRoleChange(now sim.Time, r replicaID) {
	if h.recorder != nil {
		h.recorder.addRoleChange(now, r)
	}
}

// recordFollowerAppend logs the records that a follower has appended, starting at offset from.
func (h recorderHooks) recordFollowerAppend(now sim.Time, rep *replica, from kafka.Offset) {
	if h.recorder != nil {
		h.recorder.addFollowerAppend(now, rep, from)
	}
}

// recordTruncation logs that a replica's log, which used to end at offset end, was truncated.
func (h recorderHooks) recordTruncation(r replicaID, end kafka.Offset, reason eventlog.TruncationReason) {
	if h.recorder != nil {
		h.recorder.addTruncation(r, h.recorder.world.cluster.replicas[r].log.end, end, reason)
	}
}

// recordRetentionDelete logs that retention deleted the records between offset from and the new log
// start.
func (h recorderHooks) recordRetentionDelete(rep *replica, from kafka.Offset) {
	if h.recorder != nil {
		h.recorder.addRetentionDelete(rep, from)
	}
}

// recordGenerated logs that an application has generated a record.
func (h recorderHooks) recordGenerated(now sim.Time, i producerID) {
	if h.recorder != nil {
		h.recorder.addGeneratedRecord(now, i)
	}
}

// recordBatchSent logs that a producer has sent a batch to a broker.
func (h recorderHooks) recordBatchSent(now sim.Time, i producerID, broker nodeID, b batchID) {
	if h.recorder != nil {
		h.recorder.addBatchSent(now, i, broker, b)
	}
}

// recordProduceResponse logs a broker's response to a producer's batch.
func (h recorderHooks) recordProduceResponse(now sim.Time, i producerID, broker nodeID, b batchID, code producer.ProduceError) {
	if h.recorder != nil {
		h.recorder.addProduceResponse(now, i, broker, b, code)
	}
}

// recordBatchOutcome logs how a batch ended from its producer's point of view.
func (h recorderHooks) recordBatchOutcome(now sim.Time, b batchID, reason producer.Outcome) {
	if h.recorder != nil {
		h.recorder.addBatchOutcome(now, b, reason)
	}
}

// recordDisconnect logs that a producer's connection has closed. silent is true if the producer
// closed it, not the broker.
func (h recorderHooks) recordDisconnect(now sim.Time, i producerID, broker nodeID, silent bool) {
	if h.recorder != nil {
		h.recorder.addDisconnect(now, i, broker, silent)
	}
}

// recordThrottle logs that a broker has throttled a client for exceeding its quota.
func (h recorderHooks) recordThrottle(now sim.Time, quota string, throttle time.Duration) {
	if h.recorder != nil && throttle > 0 {
		h.recorder.Throttles = append(h.recorder.Throttles, eventlog.Throttle{At: sinceStart(now), Duration: throttle, Quota: quota})
	}
}

// recordDrop logs that a producer dropped a record before it joined a batch.
func (h recorderHooks) recordDrop(i producerID, id recordID, reason producer.Outcome) {
	if h.recorder != nil {
		h.recorder.addDroppedRecord(i, id, reason)
	}
}

// recordOutcome logs the final outcome of a record.
func (h recorderHooks) recordOutcome(id recordID, end eventlog.RecordOutcome) {
	if h.recorder != nil {
		h.recorder.Records[id].Outcome = end
	}
}

// recordFetch logs the offset range that a consumer has fetched from a partition.
func (h recorderHooks) recordFetch(now sim.Time, i memberID, broker nodeID, p *partitionData) {
	if h.recorder != nil {
		h.recorder.addFetch(now, i, broker, p)
	}
}

// recordPoll logs the records that poll has returned to a consumer's application.
func (h recorderHooks) recordPoll(now sim.Time, i memberID) {
	if h.recorder != nil {
		h.recorder.addPolledRecords(now, i)
	}
}

// recordPollEnd logs that a consumer's application has finished processing a poll.
func (h recorderHooks) recordPollEnd(now sim.Time, i memberID) {
	if h.recorder != nil {
		h.recorder.addPollEnd(now, i)
	}
}

// recordProcessingFailure logs a failed attempt to process a record.
func (h recorderHooks) recordProcessingFailure(now sim.Time, i memberID, r *polledRecord) {
	if h.recorder != nil {
		h.recorder.addFailure(now, i, r)
	}
}

// recordProcessed logs that a consumer has processed a record.
func (h recorderHooks) recordProcessed(at sim.Time, i memberID, p *polledRecord) {
	if h.recorder != nil {
		h.recorder.addRead(at, i, p)
	}
}

// recordCommit logs the result of an OffsetCommit request.
func (h recorderHooks) recordCommit(at sim.Time, m *message, code groups.GroupError) {
	if h.recorder != nil {
		h.recorder.addCommit(at, m, code)
	}
}

// recordPosition logs the offset at which a consumer starts to read a partition.
func (h recorderHooks) recordPosition(i memberID, o *ownedPartition, offset kafka.Offset, reason eventlog.PositionSource) {
	if h.recorder != nil {
		h.recorder.addPosition(i, o, offset, reason)
	}
}

// recordOwnership logs that a consumer has gained or lost a partition.
func (h recorderHooks) recordOwnership(now sim.Time, i memberID, p kafka.PartitionID, owns bool) {
	if h.recorder != nil {
		h.recorder.addOwnership(now, i, p, owns)
	}
}

// recordGroupState logs the state of a consumer group at its coordinator.
func (h recorderHooks) recordGroupState(now sim.Time, group int) {
	if h.recorder != nil {
		h.recorder.addGroupState(now, group)
	}
}

// recordFault logs that a fault begins or ends on a node.
func (h recorderHooks) recordFault(now sim.Time, index int32, node nodeID, begin bool) {
	if h.recorder != nil {
		h.recorder.addFault(now, index, node, begin)
	}
}

// recordLinkFault logs the start of a network fault and the nodes on its two sides.
func (h recorderHooks) recordLinkFault(now sim.Time, index int32, sides [2]linkSide) {
	if h.recorder == nil {
		return
	}
	h.recordFault(now, index, nodeID(eventlog.None), true)
	f := &h.recorder.Faults[len(h.recorder.Faults)-1]
	for s := range sides {
		if sides[s].allClients {
			f.Sides[s] = append(f.Sides[s], eventlog.AllClients)
		}
		for _, node := range sides[s].nodes {
			f.Sides[s] = append(f.Sides[s], int32(node))
		}
	}
}

// recordProcessEvent logs a lifecycle event of a process, such as a start, crash or pause.
func (h recorderHooks) recordProcessEvent(now sim.Time, node nodeID, kind eventlog.ProcessEventKind) {
	if h.recorder != nil {
		h.recorder.addProcessEvent(now, node, kind)
	}
}

// recordHeartbeat stores the time at which the active controller received a broker's heartbeat.
func (h recorderHooks) recordHeartbeat(now sim.Time, b nodeID) {
	if h.recorder != nil {
		h.recorder.lastHeartbeatAt[b] = now
	}
}

// recordFencing logs that the controller has fenced a broker whose session timed out.
func (h recorderHooks) recordFencing(now sim.Time, id kafka.BrokerID) {
	if h.recorder != nil {
		h.recorder.addFencing(now, id)
	}
}

// recordActiveController logs the active controller if it has changed.
func (h recorderHooks) recordActiveController(now sim.Time) {
	r := h.recorder
	if r == nil {
		return
	}
	active := int32(r.world.cluster.controlPlane.active)
	if r.ControllerChanges[len(r.ControllerChanges)-1].Node == active {
		return
	}
	if active >= 0 {
		for b := range r.lastHeartbeatAt {
			r.lastHeartbeatAt[b] = now // a new controller starts a fresh session for every broker
		}
	}
	r.ControllerChanges = append(r.ControllerChanges, eventlog.ControllerChange{At: sinceStart(now), Node: active})
}

// recordMetadataChange logs a committed record of the metadata log.
func (h recorderHooks) recordMetadataChange(now sim.Time, change *kafka.Change, before *kafka.PartitionState) {
	switch {
	case h.recorder == nil:
	case change.Kind == kafka.PartitionChanged:
		h.recorder.addPartitionChange(now, change, before)
	default:
		h.recorder.addBrokerChange(now, change)
	}
}
