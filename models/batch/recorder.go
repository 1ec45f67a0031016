package batch

import (
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/kafka"
	"github.com/kafkasim/kafkasim/models/kafka/groups"
	"github.com/kafkasim/kafkasim/models/kafka/producer"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/models/result/eventlog"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
)

// maxTrafficEvents is the maximum number of traffic events that a recorder stores, which takes
// about 300 MB. Later ones are dropped, and the event log is marked as limited.
const maxTrafficEvents = 8_000_000

// A recorder builds the event log of one replication. The world calls it through the hooks in
// recorder_hooks.go, which do nothing if there is no recorder. It never draws random numbers,
// schedules events or changes the world.
type recorder struct {
	eventlog.Log
	world             *world // read only
	remainingEvents   int
	recordedPositions []int64            // by replica, the log position up to which appends are recorded
	lastHeartbeatAt   []sim.Time         // by broker, when the active controller last received a heartbeat
	groupSnapshots    []groupSnapshot    // by group, the last recorded coordinator state
	failureIndex      map[failureKey]int // index into Failures
}

// A groupSnapshot is the state and generation of a consumer group as last recorded.
type groupSnapshot struct {
	state      groups.GroupState
	generation groups.Generation
}

// A failureKey identifies a record that a group has failed to process.
type failureKey struct {
	group  int
	record recordID
}

// Record runs the given replication (numbered from 0) and also returns its event log. The result is
// the same as that of Run.
func (r *Runner) Record(ctx context.Context, number int) (result.Replication, *eventlog.Log, error) {
	rec := &recorder{remainingEvents: maxTrafficEvents, failureIndex: map[failureKey]int{}}
	out, err := r.run(ctx, number, rec)
	if err != nil {
		return out, nil, err
	}
	rec.finish()
	return out, &rec.Log, nil
}

// sinceStart converts a simulation time to the time since the scenario's start, which excludes the
// prologue.
func sinceStart(at sim.Time) time.Duration { return at.Sub(sim.Time(prologueDuration)) }

// reserveEvent reserves space for one more traffic event. If the limit is reached, it marks the log
// as limited and returns false.
func (r *recorder) reserveEvent() bool {
	if r.remainingEvents <= 0 {
		r.Incomplete = true
		return false
	}
	r.remainingEvents--
	return true
}

// begin records the partitions, producers and consumers of the run, and the initial cluster state.
func (r *recorder) begin(w *world) {
	r.world = w
	p := w.topology
	reportedSpec := *p.spec
	reportedSpec.Topics, reportedSpec.Groups = p.originalSpec.Topics, p.originalSpec.Groups // retry topics are treated as internal topics
	// A retry topic has the settings of its group's first topic, and explanations name that topic.
	source := make([]*scenario.Topic, len(p.topics))
	reportedSpec.Producers = slices.Clone(reportedSpec.Producers)
	for i := range p.spec.Groups {
		if g := &p.spec.Groups[i]; g.Writer == nil && groupProducerSpec(g) != nil {
			retry := p.forwardingTopic(int32(i))
			source[retry] = &reportedSpec.Topics[g.Topics[0]]
			reportedSpec.Producers[slices.IndexFunc(p.spec.Producers, func(x scenario.Producer) bool { return x.Topic == retry })].Topic = g.Topics[0]
		}
	}
	r.Spec, r.Replication = &reportedSpec, w.replicationIndex
	r.BrokerCount, r.ControllerCount = int32(p.brokerCount), int32(p.serverCount-p.brokerCount)
	for i := range p.partitions {
		topic := &p.topics[p.partitions[i].topic]
		entry := eventlog.Partition{
			Name: w.partitionName(kafka.PartitionID(i)), Topic: int32(p.partitions[i].topic), Internal: topic.internal || p.partitions[i].topic >= len(p.originalSpec.Topics),
			RetrySourceTopic: source[p.partitions[i].topic],
		}
		for _, id := range w.cluster.assignments[i] {
			entry.Replicas = append(entry.Replicas, int32(id)-1)
		}
		entry.InitialState = w.cluster.eventLogState(kafka.PartitionID(i), &w.cluster.controlPlane.image[i])
		r.Partitions = append(r.Partitions, entry)
	}
	for i := range p.producers {
		x := &p.producers[i]
		r.Producers = append(r.Producers, eventlog.Producer{SpecIndex: int32(x.specIndex), Instance: int32(x.instance), IsForwarder: x.specIndex >= p.scenarioProducers})
	}
	for i := range p.members {
		r.Members = append(r.Members, eventlog.Member{Group: int32(p.members[i].group), Number: int32(p.members[i].indexInGroup)})
	}
	r.recordedPositions = make([]int64, len(w.cluster.replicas))
	r.lastHeartbeatAt = make([]sim.Time, p.brokerCount)
	r.groupSnapshots = make([]groupSnapshot, len(p.groups))
	r.ControllerChanges = append(r.ControllerChanges, eventlog.ControllerChange{At: -prologueDuration, Node: int32(w.cluster.controlPlane.active)})
}

// finish adds the batches, their records and the stalls to the event log at the end of the run. The
// records' outcomes were already set when the ledger was settled.
func (r *recorder) finish() {
	r.End = sinceStart(r.world.engine.Now())
	for i := range r.world.cluster.batches {
		b := &r.world.cluster.batches[i]
		r.Batches = append(r.Batches, eventlog.Batch{
			FirstRecord: int32(b.firstRecord), Count: b.recordCount, Bytes: b.bytes, Producer: int32(b.producer), Partition: int32(b.partition),
			AppendCount: int32(b.appendCount), FinalLogCount: int32(b.finalLogCount), Acked: b.outcome == batchAcked, DeletedByRetention: b.deletedByRetention, Aborted: b.aborted,
			TimedOut: b.txnTimedOut, TransactionEpoch: b.txnEpoch,
		})
		if b.outcome == batchGroupRecord {
			continue
		}
		index := int32(0)
		for id := b.firstRecord; id >= 0; id = r.world.cluster.records[id].next {
			r.Records[id].Batch, r.Records[id].Index = int32(i), index
			index++
		}
	}
	for i := range r.world.cluster.metrics.partitions {
		v := &r.world.cluster.metrics.partitions[i]
		stall := eventlog.Stall{}
		if v.longestStall > 0 {
			stall = eventlog.Stall{From: sinceStart(v.longestStallStart), To: sinceStart(v.longestStallStart.Add(v.longestStall))}
		}
		r.Stalls = append(r.Stalls, stall)
	}
	for i := range r.Records { // records still waiting for buffer space are in no batch
		if rec := &r.Records[i]; rec.Outcome == eventlog.Unsettled {
			rec.Outcome = eventlog.InFlight
		}
	}
	r.markDuplicateReads()
}

// markDuplicateReads sorts the reads by time and marks those that repeat an earlier read by the
// same group. Sorting is needed because reads are recorded when their poll ends, and another
// consumer may process a record later but finish its poll sooner.
func (r *recorder) markDuplicateReads() {
	slices.SortStableFunc(r.ProcessedRecords, func(a, b eventlog.ProcessedRecord) int { return cmp.Compare(a.At, b.At) })
	done := make([]uint32, len(r.Records))
	for i := range r.ProcessedRecords {
		x := &r.ProcessedRecords[i]
		bit := uint32(1) << r.world.topology.groups[r.Members[x.Member].Group].bit
		// A record of a retry topic counts as a duplicate of its original, which has a read of its
		// own.
		isRetry := r.world.topology.partitions[x.Partition].topic >= len(r.world.topology.originalSpec.Topics)
		x.IsDuplicate = done[x.Record]&bit != 0 && !isRetry
		done[x.Record] |= bit
	}
}

// addAppends records the batches that a leader has appended since the previous call.
func (r *recorder) addAppends(now sim.Time, id replicaID) {
	rep := &r.world.cluster.replicas[id]
	for at := max(r.recordedPositions[id], rep.log.firstPosition); at < rep.log.endPosition(); at++ {
		e := rep.log.entryAt(at)
		if r.reserveEvent() {
			r.Appends = append(r.Appends, eventlog.Append{
				At: sinceStart(now), Broker: int32(rep.broker), Partition: int32(rep.partition), Batch: int32(e.batch),
				Epoch: int32(e.leaderEpoch), BaseOffset: int64(e.baseOffset),
			})
		}
	}
	r.recordedPositions[id] = rep.log.endPosition()
}

// addRoleChange records that a replica has become a leader or a follower.
func (r *recorder) addRoleChange(now sim.Time, id replicaID) {
	rep := &r.world.cluster.replicas[id]
	r.recordedPositions[id] = rep.log.endPosition()
	r.RoleChanges = append(r.RoleChanges, eventlog.RoleChange{
		At: sinceStart(now), Broker: int32(rep.broker), Partition: int32(rep.partition), IsLeader: rep.role == roleLeader,
		Epoch: int32(rep.leaderEpoch), LogEndOffset: int64(rep.log.end),
	})
}

// addTruncation records that a replica's log has lost the offsets in [from, end).
func (r *recorder) addTruncation(id replicaID, from, end kafka.Offset, reason eventlog.TruncationReason) {
	rep := &r.world.cluster.replicas[id]
	if from >= end {
		return
	}
	if reason == eventlog.DivergedFromLeader && !r.world.net.processes[rep.broker].up {
		reason = eventlog.UnsyncedDataLost
	}
	r.recordedPositions[id] = min(r.recordedPositions[id], rep.log.endPosition())
	r.Truncations = append(r.Truncations, eventlog.Truncation{
		At: sinceStart(r.world.engine.Now()), Broker: int32(rep.broker), Partition: int32(rep.partition), Reason: reason, From: int64(from), To: int64(end),
	})
}

// addPartitionChange records a committed change of a partition's leader or ISR.
func (r *recorder) addPartitionChange(now sim.Time, change *kafka.Change, before *kafka.PartitionState) {
	r.PartitionChanges = append(r.PartitionChanges, eventlog.PartitionChange{
		At: sinceStart(now), Partition: int32(change.Partition), Before: r.world.cluster.eventLogState(change.Partition, before),
		After: r.world.cluster.eventLogState(change.Partition, &change.State), Kind: electionKind(change.Election),
	})
}

func electionKind(k kafka.ElectionKind) eventlog.ElectionKind {
	switch k {
	case kafka.CleanElection:
		return eventlog.CleanElection
	case kafka.PreferredElection:
		return eventlog.PreferredElection
	case kafka.UncleanElection:
		return eventlog.UncleanElection
	case kafka.LastKnownLeaderElection:
		return eventlog.LastKnownLeader
	case kafka.NoElection:
	}
	return eventlog.NoElection
}

// addBrokerChange records a committed metadata record about a broker.
func (r *recorder) addBrokerChange(now sim.Time, change *kafka.Change) {
	var kind eventlog.BrokerChangeKind
	switch change.Kind {
	case kafka.BrokerRegistered:
		kind = eventlog.Registered
	case kafka.BrokerFenced:
		kind = eventlog.Fenced
	case kafka.BrokerUnfenced:
		kind = eventlog.Unfenced
	case kafka.BrokerInControlledShutdown:
		kind = eventlog.InControlledShutdown
	case kafka.PartitionChanged, kafka.MinISRChanged:
		return
	}
	r.BrokerChanges = append(r.BrokerChanges, eventlog.BrokerChange{At: sinceStart(now), Broker: int32(change.Broker) - 1, Kind: kind})
}

// addGroupState records a group's state and generation if either has changed.
func (r *recorder) addGroupState(now sim.Time, group int) {
	machine := r.world.cluster.consumers.groups[group].stateMachine
	current := groupSnapshot{machine.State(), machine.Generation()}
	if current == r.groupSnapshots[group] {
		return
	}
	r.groupSnapshots[group] = current
	r.Groups = append(r.Groups, eventlog.GroupState{
		At: sinceStart(now), Group: int32(group), State: current.state.String(), Generation: int32(current.generation),
	})
}

// addPolledRecords records the result of a consumer's poll, with one entry for each contiguous
// offset range of a partition.
func (r *recorder) addPolledRecords(now sim.Time, i memberID) {
	m := &r.world.cluster.consumers.members[i]
	var run eventlog.Poll
	for k := range m.polledRecords {
		p := &m.polledRecords[k]
		partition := int32(r.world.cluster.batches[p.batch].partition)
		if run.To == int64(p.offset) && run.Partition == partition && run.From < run.To {
			run.To++
			continue
		}
		r.addPoll(run)
		run = eventlog.Poll{At: sinceStart(now), Member: int32(i), Partition: partition, From: int64(p.offset), To: int64(p.offset) + 1}
	}
	r.addPoll(run)
}

func (r *recorder) addPoll(run eventlog.Poll) {
	if run.From < run.To && r.reserveEvent() {
		r.Polls = append(r.Polls, run)
	}
}

// addRead records that a consumer has processed a record.
func (r *recorder) addRead(at sim.Time, i memberID, p *polledRecord) {
	if !r.reserveEvent() {
		return
	}
	r.ProcessedRecords = append(r.ProcessedRecords, eventlog.ProcessedRecord{
		At: sinceStart(at), Member: int32(i), Record: int32(p.record), Partition: int32(r.world.cluster.batches[p.batch].partition), Offset: int64(p.offset),
	})
}

// addFailure records one more failed attempt to process a record.
func (r *recorder) addFailure(now sim.Time, i memberID, p *polledRecord) {
	key := failureKey{r.world.cluster.consumers.members[i].group, p.record}
	at, known := r.failureIndex[key]
	if !known {
		at = len(r.ProcessingFailures)
		r.failureIndex[key] = at
		r.ProcessingFailures = append(r.ProcessingFailures, eventlog.ProcessingFailure{
			First: sinceStart(now), Record: int32(p.record), Partition: int32(r.world.cluster.batches[p.batch].partition), Offset: int64(p.offset),
		})
	}
	f := &r.ProcessingFailures[at]
	f.Last, f.Member = sinceStart(now), int32(i)
	f.Attempts++
}

// addCommit records the result of a consumer's OffsetCommit at its coordinator.
func (r *recorder) addCommit(at sim.Time, m *message, code groups.GroupError) {
	i := r.world.memberOf(m.from)
	group := r.world.cluster.consumers.members[i].group
	errorText := ""
	if code != groups.NoGroupError {
		errorText = code.String()
	}
	for k := range m.parts {
		if r.reserveEvent() {
			r.Commits = append(r.Commits, eventlog.Commit{
				At: sinceStart(at), Group: int32(group), Member: int32(i), Error: errorText,
				Partition: int32(r.world.topology.groups[group].partitions[m.parts[k].groupPartition].partition), Offset: int64(m.parts[k].from),
			})
		}
	}
}

// addPosition records the offset at which a consumer starts to read a partition, and the reason.
func (r *recorder) addPosition(i memberID, o *ownedPartition, offset kafka.Offset, reason eventlog.PositionSource) {
	if reason == eventlog.FromReset {
		reason = eventlog.FromLatest
		switch c := &r.world.cluster.consumers.members[i].config.Config; {
		case c.ResetDuration > 0:
			reason = eventlog.FromDuration
		case c.ResetEarliest:
			reason = eventlog.FromEarliest
		}
	}
	r.PositionChanges = append(r.PositionChanges, eventlog.PositionChange{
		At: sinceStart(r.world.engine.Now()), Member: int32(i), Partition: int32(o.partition), Offset: int64(offset), Source: reason,
	})
}

// addDroppedRecord records a record that a producer dropped before it joined a batch.
func (r *recorder) addDroppedRecord(i producerID, id recordID, reason producer.Outcome) {
	rec := &r.Records[id]
	switch reason { //nolint:exhaustive // as noteDropped counts them
	case producer.OutcomeCrashed:
		rec.Outcome = eventlog.LostClientCrash
	case producer.OutcomeTooLarge:
		rec.Outcome = eventlog.LostExpired
	default:
		rec.Outcome = eventlog.LostBuffer
	}
	held, bytes := r.world.cluster.producers[i].stateMachine.Buffered()
	r.Drops = append(r.Drops, eventlog.Drop{
		At: sinceStart(r.world.engine.Now()), Producer: int32(i), Record: int32(id), Reason: outcomeOf(reason), BufferedRecords: int32(held), BufferedBytes: int64(bytes),
	})
}

func outcomeOf(o producer.Outcome) eventlog.ProduceOutcome {
	switch o {
	case producer.OutcomeAcked:
		return eventlog.Acked
	case producer.OutcomeExpired:
		return eventlog.Expired
	case producer.OutcomeRetriesExhausted:
		return eventlog.RetriesExhausted
	case producer.OutcomeFatal:
		return eventlog.Fatal
	case producer.OutcomeBufferFull:
		return eventlog.BufferFull
	case producer.OutcomeNoMetadata:
		return eventlog.NoMetadata
	case producer.OutcomeTooLarge:
		return eventlog.TooLarge
	case producer.OutcomeCrashed:
		return eventlog.Crashed
	case producer.OutcomeSplit:
		return eventlog.Split
	}
	return 0
}

// errorName returns Kafka's name for a produce error code, or "" for success.
func errorName(e producer.ProduceError) string {
	switch e {
	case producer.ProduceOK:
		return ""
	case producer.ProduceNotLeader:
		return "NOT_LEADER_OR_FOLLOWER"
	case producer.ProduceUnknownTopicOrPartition:
		return "UNKNOWN_TOPIC_OR_PARTITION"
	case producer.ProduceLeaderNotAvailable:
		return "LEADER_NOT_AVAILABLE"
	case producer.ProduceNotEnoughReplicas:
		return "NOT_ENOUGH_REPLICAS"
	case producer.ProduceNotEnoughReplicasAfterAppend:
		return "NOT_ENOUGH_REPLICAS_AFTER_APPEND"
	case producer.ProduceTimedOut:
		return "REQUEST_TIMED_OUT"
	case producer.ProduceStorageError:
		return "KAFKA_STORAGE_ERROR"
	case producer.ProduceOutOfOrderSequence:
		return "OUT_OF_ORDER_SEQUENCE_NUMBER"
	case producer.ProduceDuplicateSequence:
		return "DUPLICATE_SEQUENCE_NUMBER"
	case producer.ProduceUnknownProducer:
		return "UNKNOWN_PRODUCER_ID"
	case producer.ProduceInvalidProducerEpoch:
		return "INVALID_PRODUCER_EPOCH"
	case producer.ProduceMessageTooLarge:
		return "MESSAGE_TOO_LARGE"
	case producer.ProduceInvalidRecord:
		return "INVALID_RECORD"
	case producer.ProduceNetworkError:
		return "the connection was lost"
	}
	return "an error"
}
