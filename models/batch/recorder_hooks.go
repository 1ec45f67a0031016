package batch

import (
	"time"

	"github.com/kafkasim/kafkasim/models/kafka"
	"github.com/kafkasim/kafkasim/models/kafka/groups"
	"github.com/kafkasim/kafkasim/models/kafka/producer"
	"github.com/kafkasim/kafkasim/models/kafka/replication"
	"github.com/kafkasim/kafkasim/models/result/eventlog"
	"github.com/kafkasim/kafkasim/models/result/way"
	"github.com/kafkasim/kafkasim/sim"
)

// recorderHooks has the methods through which the simulation adds events to the event log. A
// hook costs only one or two nil checks when there is no recorder. The recorder methods
// behind the hooks are marked go:noinline, because they would otherwise enlarge the callers' stack
// frames.
type recorderHooks struct {
	recorder        *eventLogRecorder // for changes of the state of the cluster and its clients; nil in a normal run
	trafficRecorder *eventLogRecorder // the same recorder if it also logs every record, batch and request
	lossRecorder    *lossRecorder     // takes the place of trafficRecorder when a scene is recorded
}

// logEntryWritten notes the latest entry of a batch, which a leader has appended or merging has moved.
func (h recorderHooks) logEntryWritten(e *logEntry) {
	if h.lossRecorder != nil {
		h.lossRecorder.noteEntry(e)
	}
}

// logLostCopy logs that a record, whose outcome is logged already, counts as lost because a forwarded copy was lost.
func (h recorderHooks) logLostCopy(id, lostCopy recordID) {
	if r := h.trafficRecorder; r != nil {
		r.Records[r.entryByRange[id]].LostForwardedCopyID = r.entryByRange[lostCopy]
	}
	if h.lossRecorder != nil {
		h.lossRecorder.noteLostCopy(id, lostCopy)
	}
}

// logLeaderAppends logs the batches that a leader has just appended.
func (h recorderHooks) logLeaderAppends(now sim.Time, r replicaID) {
	if h.trafficRecorder != nil {
		h.trafficRecorder.addLeaderAppends(now, r)
	}
}

// logServiceSaturation logs which services currently have no free thread.
func (h recorderHooks) logServiceSaturation(now sim.Time) {
	if h.trafficRecorder != nil && h.trafficRecorder.world.clients.services != nil {
		h.trafficRecorder.addServiceSaturation(now)
	}
}

// logSequenceGap logs a batch that has a nonzero sequence number although the leader has no state
// for its producer ID. It must be called before the leader checks the sequence number.
func (h recorderHooks) logSequenceGap(now sim.Time, rep *replica, p *partitionData) {
	if h.trafficRecorder != nil && p.kafkaProducerID >= 0 && p.baseSequence != 0 &&
		rep.producers.GetOrCreate(p.kafkaProducerID).Epoch() == replication.NoProducerEpoch {
		h.trafficRecorder.addSequenceGap(now, rep, p.batch)
	}
}

// logRoleChange logs that a replica has become a leader or a follower.
func (h recorderHooks) logRoleChange(now sim.Time, r replicaID) {
	if h.recorder != nil {
		h.recorder.addRoleChange(now, r)
	}
}

// logFollowerAppend logs the records that a follower has appended, starting at offset from.
func (h recorderHooks) logFollowerAppend(now sim.Time, rep *replica, from kafka.Offset) {
	if h.trafficRecorder != nil {
		h.trafficRecorder.addFollowerAppend(now, rep, from)
	}
}

// logTruncationEvent logs that a replica's log, which used to end at offset end, was truncated.
func (h recorderHooks) logTruncationEvent(r replicaID, end kafka.Offset, reason eventlog.TruncationReason) {
	if h.recorder != nil {
		h.recorder.addTruncation(r, h.recorder.world.cluster.replicas[r].log.endOffset, end, reason)
	}
}

// logRetentionDeletion logs that retention deleted the records between offset from and the new log
// start.
func (h recorderHooks) logRetentionDeletion(rep *replica, from kafka.Offset) {
	if h.recorder != nil {
		h.recorder.addRetentionDelete(rep, from)
	}
}

// logRecordsGenerated logs that an application has generated a range of records.
func (h recorderHooks) logRecordsGenerated(id recordID, i producerID) {
	if h.trafficRecorder != nil {
		h.trafficRecorder.addGeneratedRecords(id, i)
	}
	if h.lossRecorder != nil {
		h.lossRecorder.noteGenerated(id, i)
	}
}

// logBatchSent logs that a producer has sent a batch to a broker.
func (h recorderHooks) logBatchSent(now sim.Time, i producerID, broker nodeID, b batchID) {
	if h.trafficRecorder != nil {
		h.trafficRecorder.addBatchSent(now, i, broker, b)
	}
}

// logProduceResponse logs a broker's response to a producer's batch.
func (h recorderHooks) logProduceResponse(
	now sim.Time,
	i producerID,
	broker nodeID,
	b batchID,
	code producer.ProduceError,
) {
	if h.trafficRecorder != nil {
		h.trafficRecorder.addProduceResponse(now, i, broker, b, code)
	}
}

// logBatchOutcome logs how a batch ended from its producer's point of view.
func (h recorderHooks) logBatchOutcome(now sim.Time, b batchID, reason producer.DeliveryOutcome) {
	if h.trafficRecorder != nil {
		h.trafficRecorder.addBatchOutcome(now, b, reason)
	}
	if h.lossRecorder != nil {
		h.lossRecorder.batchHistories[b].completedAt = timeSinceScenarioStart(now)
	}
}

// logProducerDisconnect logs that a producer's connection to a broker has closed. closedByProducer
// is false if the broker closed it.
func (h recorderHooks) logProducerDisconnect(now sim.Time, i producerID, broker nodeID, closedByProducer bool) {
	if h.trafficRecorder != nil {
		h.trafficRecorder.addDisconnect(now, i, broker, closedByProducer)
	}
}

// logThrottling logs that a broker has throttled a client for exceeding its quota. A scene needs only the first time.
func (h recorderHooks) logThrottling(now sim.Time, throttle time.Duration) {
	if h.recorder != nil && throttle > 0 && (h.trafficRecorder != nil || len(h.recorder.Throttles) == 0) {
		h.recorder.Throttles = append(h.recorder.Throttles, eventlog.QuotaThrottle{At: timeSinceScenarioStart(now)})
	}
}

// logDroppedRecords logs that a producer dropped records before adding them to a batch.
func (h recorderHooks) logDroppedRecords(
	i producerID,
	id recordID,
	reason producer.DeliveryOutcome,
	how way.Way,
	at evenTimes,
) {
	if h.trafficRecorder != nil {
		h.trafficRecorder.addDroppedRecords(i, id, reason, how, at)
	}
	if h.lossRecorder != nil {
		h.lossRecorder.countDropped(i, id, reason, at.first)
	}
}

// logRecordOutcome logs the final outcome of a range of records.
func (h recorderHooks) logRecordOutcome(id recordID, outcome eventlog.RecordOutcome, how way.Way) {
	if h.trafficRecorder != nil {
		h.trafficRecorder.setOutcome(id, outcome, how)
	}
	if h.lossRecorder != nil {
		*slotOf(&h.lossRecorder.outcomes, id) = outcome
	}
}

// logConsumerFetch logs the offset range that a consumer has fetched from a partition.
func (h recorderHooks) logConsumerFetch(now sim.Time, i memberID, broker nodeID, p *partitionData) {
	if h.trafficRecorder != nil {
		h.trafficRecorder.addFetch(now, i, broker, p)
	}
}

// logPolledRecords logs the records that poll has returned to a consumer's application.
func (h recorderHooks) logPolledRecords(now sim.Time, i memberID) {
	if h.trafficRecorder != nil {
		h.trafficRecorder.addPolledRecords(now, i)
	}
}

// logPollEnd logs that a consumer's application has finished processing a poll.
func (h recorderHooks) logPollEnd(now sim.Time, i memberID) {
	if h.trafficRecorder != nil {
		h.trafficRecorder.addPollEnd(now, i)
	}
}

// logProcessingFailure logs a failed attempt to process a record. A scene refers to the record by its recordID,
// which is never reused in a topic with failing records.
func (h recorderHooks) logProcessingFailure(now sim.Time, i memberID, r *polledRecord) {
	if h.trafficRecorder != nil {
		h.recorder.addProcessingFailure(now, i, r, h.recorder.entryByRange[r.record])
	} else if h.recorder != nil {
		h.recorder.addProcessingFailure(now, i, r, int32(r.record))
	}
}

// logRecordsProcessed logs that a consumer has processed a range of records at the given times.
func (h recorderHooks) logRecordsProcessed(times evenTimes, m *memberState, p *polledRecord, duplicate way.Way) {
	if h.trafficRecorder != nil {
		h.trafficRecorder.addProcessedRecords(times, m, p, duplicate)
	}
}

// logExtraCopy logs that a copy counts in records.duplicated.produced.
func (h recorderHooks) logExtraCopy(id recordID, how way.Way) {
	if r := h.trafficRecorder; r != nil {
		r.Records[r.entryByRange[id]].DuplicateWay = how
	}
}

// logOffsetCommit logs the result of an OffsetCommit request.
func (h recorderHooks) logOffsetCommit(at sim.Time, m *message, code groups.GroupError) {
	if h.trafficRecorder != nil {
		h.trafficRecorder.addOffsetCommit(at, m, code)
	}
}

// logConsumerPosition logs the offset at which a consumer starts to read a partition.
func (h recorderHooks) logConsumerPosition(
	i memberID,
	o *ownedPartition,
	offset kafka.Offset,
	reason eventlog.StartOffsetSource,
) {
	if h.recorder != nil {
		h.recorder.addPositionChange(i, o, offset, reason)
	}
}

// logOwnershipChange logs that a consumer has gained or lost a partition.
func (h recorderHooks) logOwnershipChange(now sim.Time, i memberID, p kafka.PartitionID, owns bool) {
	if h.recorder != nil {
		h.recorder.addOwnershipChange(now, i, p, owns)
	}
}

// logGroupState logs the state of a consumer group at its coordinator.
func (h recorderHooks) logGroupState(now sim.Time, group int) {
	if h.recorder != nil {
		h.recorder.addGroupState(now, group)
	}
}

// logInjectedFault logs that a fault begins or ends on a node.
func (h recorderHooks) logInjectedFault(now sim.Time, index int32, node nodeID, begin bool) {
	if h.recorder != nil {
		h.recorder.addFault(now, index, node, begin)
	}
}

// logNetworkFault logs the start of a network fault and the nodes on its two sides.
func (h recorderHooks) logNetworkFault(now sim.Time, index int32, sides [2]networkFaultSide) {
	if h.recorder == nil {
		return
	}
	h.logInjectedFault(now, index, nodeID(eventlog.NoIndex), true)
	f := &h.recorder.Faults[len(h.recorder.Faults)-1]
	for s := range sides {
		if sides[s].allClients {
			f.NodesBySide[s] = append(f.NodesBySide[s], eventlog.AllClients)
		}
		for _, node := range sides[s].nodes {
			f.NodesBySide[s] = append(f.NodesBySide[s], int32(node))
		}
	}
}

// logProcessEvent logs a lifecycle event of a process, such as a start, crash or pause.
func (h recorderHooks) logProcessEvent(now sim.Time, node nodeID, kind eventlog.ProcessEventKind) {
	if h.recorder != nil {
		h.recorder.addProcessEvent(now, node, kind)
	}
}

// storeBrokerHeartbeatTime stores the time at which the active controller received a broker's heartbeat.
func (h recorderHooks) storeBrokerHeartbeatTime(now sim.Time, b nodeID) {
	if h.recorder != nil {
		h.recorder.lastHeartbeatAt[b] = now
	}
}

// logBrokerFencing logs that the controller has fenced a broker whose session timed out.
func (h recorderHooks) logBrokerFencing(now sim.Time, b nodeID) {
	if h.recorder != nil {
		h.recorder.addFencing(now, b)
	}
}

// logActiveController logs a cluster's active controller if it has changed.
func (h recorderHooks) logActiveController(now sim.Time, c *controllerQuorum) {
	r := h.recorder
	if r == nil {
		return
	}
	active := int32(c.activeController)
	if r.activeControllers[c.index] == active {
		return
	}
	r.activeControllers[c.index] = active
	if active >= 0 {
		for b := range c.brokerNodes() {
			// Reset the heartbeat time, because a new controller starts a fresh session for every broker.
			r.lastHeartbeatAt[b] = now
		}
	}
	r.ControllerChanges = append(r.ControllerChanges, eventlog.ControllerChange{
		At: timeSinceScenarioStart(now), Node: active, Cluster: int32(c.index),
	})
}

// logMetadataChange logs a committed record of the metadata log.
func (h recorderHooks) logMetadataChange(now sim.Time, change *kafka.MetadataChange, before *kafka.PartitionState) {
	switch {
	case h.recorder == nil:
	case change.Kind == kafka.PartitionChanged:
		h.recorder.addPartitionChange(now, change, before)
	default:
		h.recorder.addBrokerChange(now, change)
	}
}
