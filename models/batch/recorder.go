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

// recorderRoom is how many events of traffic a recorder takes: some 300 MB. What
// comes after them is left out, and the story says so.
const recorderRoom = 8_000_000

// A recorder writes down what happens in one replication. The world calls it, where
// something happens, by the tell methods of recorder_hooks.go; without one they do
// nothing. It draws nothing, schedules nothing and changes nothing of the world.
type recorder struct {
	eventlog.Story
	world  *world // looked at only
	room   int
	seen   []int64              // by replica: position in its log up to which appends are written down
	beats  []sim.Time           // by broker: when the active controller last heard of it
	states []groupMoment        // by group: as last written down
	failed map[failedRecord]int // where in Failures
}

// A groupMoment is a group's coordinator as it was last written down.
type groupMoment struct {
	state      groups.GroupState
	generation groups.Generation
}

// A failedRecord is a record that a group has failed to process.
type failedRecord struct {
	group  int
	record recordID
}

// Follow runs replication number (from 0) as Run does, and writes down what happens
// in it: its result is the same as Run's.
func (r *Runner) Follow(ctx context.Context, number int) (result.Replication, *eventlog.Story, error) {
	rec := &recorder{room: recorderRoom, failed: map[failedRecord]int{}}
	out, err := r.run(ctx, number, rec)
	if err != nil {
		return out, nil, err
	}
	rec.end()
	return out, &rec.Story, nil
}

// since is an instant in the scenario's time.
func sinceStart(at sim.Time) time.Duration { return at.Sub(sim.Time(prologue)) }

// takes says whether there is room for another event of traffic.
func (r *recorder) takes() bool {
	if r.room <= 0 {
		r.Limited = true
		return false
	}
	r.room--
	return true
}

// begin writes down who takes part, and how things stand.
func (r *recorder) begin(w *world) {
	r.world = w
	p := w.plan
	told := *p.spec
	told.Topics, told.Groups = p.given.Topics, p.given.Groups // retry topics are as internal ones
	// A retry topic has the settings of the first topic of its group, and explanations name that topic.
	source := make([]*scenario.Topic, len(p.topics))
	told.Producers = slices.Clone(told.Producers)
	for i := range p.spec.Groups {
		if g := &p.spec.Groups[i]; g.Writer == nil && writerOf(g) != nil {
			retry := p.copiesTo(int32(i))
			source[retry] = &told.Topics[g.Topics[0]]
			told.Producers[slices.IndexFunc(p.spec.Producers, func(x scenario.Producer) bool { return x.Topic == retry })].Topic = g.Topics[0]
		}
	}
	r.Spec, r.Replication = &told, w.number
	r.BrokerCount, r.ControllerCount = int32(p.brokers), int32(p.servers-p.brokers)
	for i := range p.partitions {
		topic := &p.topics[p.partitions[i].topic]
		entry := eventlog.Partition{
			Name: w.partitionName(kafka.PartitionID(i)), Topic: int32(p.partitions[i].topic), Internal: topic.internal || p.partitions[i].topic >= len(p.given.Topics),
			RetryOf: source[p.partitions[i].topic],
		}
		for _, id := range w.cluster.assigned[i] {
			entry.Replicas = append(entry.Replicas, int32(id)-1)
		}
		entry.Start = w.cluster.stateOf(kafka.PartitionID(i), &w.cluster.control.image[i])
		r.Partitions = append(r.Partitions, entry)
	}
	for i := range p.producers {
		x := &p.producers[i]
		r.Producers = append(r.Producers, eventlog.Producer{Spec: int32(x.producer), Instance: int32(x.instance), OfMember: x.producer >= p.own})
	}
	for i := range p.members {
		r.Members = append(r.Members, eventlog.Member{Group: int32(p.members[i].group), Number: int32(p.members[i].member)})
	}
	r.seen = make([]int64, len(w.cluster.replicas))
	r.beats = make([]sim.Time, p.brokers)
	r.states = make([]groupMoment, len(p.groups))
	r.Controllers = append(r.Controllers, eventlog.Controller{At: -prologue, Node: int32(w.cluster.control.active)})
}

// end writes down what the run has left: records, batches and stalls. The ends of
// the records are there already, from the settling of the ledger.
func (r *recorder) end() {
	r.End = sinceStart(r.world.engine.Now())
	for i := range r.world.cluster.batches {
		b := &r.world.cluster.batches[i]
		r.Batches = append(r.Batches, eventlog.Batch{
			First: int32(b.first), Count: b.count, Bytes: b.bytes, Producer: int32(b.producer), Partition: int32(b.partition),
			Appended: int32(b.appended), Found: int32(b.found), Acked: b.fate == fateAcked, Retired: b.retired, Aborted: b.aborted,
			TimedOut: b.timedOut, Transaction: b.txn,
		})
		if b.fate == fateCommit {
			continue
		}
		index := int32(0)
		for id := b.first; id >= 0; id = r.world.cluster.records[id].next {
			r.Records[id].Batch, r.Records[id].Index = int32(i), index
			index++
		}
	}
	for i := range r.world.cluster.observed.partitions {
		v := &r.world.cluster.observed.partitions[i]
		stall := eventlog.Stall{}
		if v.stall > 0 {
			stall = eventlog.Stall{From: sinceStart(v.stallFrom), To: sinceStart(v.stallFrom.Add(v.stall))}
		}
		r.Stalls = append(r.Stalls, stall)
	}
	for i := range r.Records { // what waits outside of a buffer is in no batch
		if rec := &r.Records[i]; rec.End == eventlog.Unsettled {
			rec.End = eventlog.InFlight
		}
	}
	r.again()
}

// again finds which records were processed again. A poll's records are accounted for
// when it ends, and another member may have processed them later and be done sooner.
func (r *recorder) again() {
	slices.SortStableFunc(r.Reads, func(a, b eventlog.Read) int { return cmp.Compare(a.At, b.At) })
	done := make([]uint32, len(r.Records))
	for i := range r.Reads {
		x := &r.Reads[i]
		bit := uint32(1) << r.world.plan.groups[r.Members[x.Member].Group].bit
		// A record of a retry topic counts as a duplicate of its original, which has a read of its own.
		isRetry := r.world.plan.partitions[x.Partition].topic >= len(r.world.plan.given.Topics)
		x.Again = done[x.Record]&bit != 0 && !isRetry
		done[x.Record] |= bit
	}
}

// log writes down the batches that a leader has appended since the last look.
func (r *recorder) log(now sim.Time, id replicaID) {
	rep := &r.world.cluster.replicas[id]
	for at := max(r.seen[id], rep.log.first); at < rep.log.endPosition(); at++ {
		e := rep.log.at(at)
		if r.takes() {
			r.Appends = append(r.Appends, eventlog.Append{
				At: sinceStart(now), Broker: int32(rep.broker), Partition: int32(rep.partition), Batch: int32(e.batch),
				Epoch: int32(e.epoch), Base: int64(e.base),
			})
		}
	}
	r.seen[id] = rep.log.endPosition()
}

// role writes down that a replica leads or follows from now on.
func (r *recorder) role(now sim.Time, id replicaID) {
	rep := &r.world.cluster.replicas[id]
	r.seen[id] = rep.log.endPosition()
	r.Roles = append(r.Roles, eventlog.Role{
		At: sinceStart(now), Broker: int32(rep.broker), Partition: int32(rep.partition), Leads: rep.role == roleLeader,
		Epoch: int32(rep.epoch), End: int64(rep.log.end),
	})
}

// cut writes down that a log has lost the offsets from its end to end.
func (r *recorder) cut(id replicaID, from, end kafka.Offset, why eventlog.CutKind) {
	rep := &r.world.cluster.replicas[id]
	if from >= end {
		return
	}
	if why == eventlog.Truncated && !r.world.net.processes[rep.broker].up {
		why = eventlog.Unsynced
	}
	r.seen[id] = min(r.seen[id], rep.log.endPosition())
	r.Cuts = append(r.Cuts, eventlog.Cut{
		At: sinceStart(r.world.engine.Now()), Broker: int32(rep.broker), Partition: int32(rep.partition), Why: why, From: int64(from), To: int64(end),
	})
}

// registration writes down a partition's committed change.
func (r *recorder) registration(now sim.Time, change *kafka.Change, before *kafka.PartitionState) {
	r.Elections = append(r.Elections, eventlog.Registration{
		At: sinceStart(now), Partition: int32(change.Partition), Before: r.world.cluster.stateOf(change.Partition, before),
		After: r.world.cluster.stateOf(change.Partition, &change.State), Kind: electionKind(change.Election),
	})
}

func electionKind(k kafka.ElectionKind) eventlog.ElectionKind {
	switch k {
	case kafka.CleanElection:
		return eventlog.Clean
	case kafka.PreferredElection:
		return eventlog.Preferred
	case kafka.UncleanElection:
		return eventlog.Unclean
	case kafka.LastKnownLeaderElection:
		return eventlog.LastKnownLeader
	case kafka.NoElection:
	}
	return eventlog.NoElection
}

// brokerChange writes down a committed record about a broker.
func (r *recorder) brokerChange(now sim.Time, change *kafka.Change) {
	var what eventlog.BrokerChangeKind
	switch change.Kind {
	case kafka.BrokerRegistered:
		what = eventlog.Registered
	case kafka.BrokerFenced:
		what = eventlog.Fenced
	case kafka.BrokerUnfenced:
		what = eventlog.Unfenced
	case kafka.BrokerInControlledShutdown:
		what = eventlog.InShutdown
	case kafka.PartitionChanged, kafka.MinISRChanged:
		return
	}
	r.Brokers = append(r.Brokers, eventlog.BrokerChange{At: sinceStart(now), Broker: int32(change.Broker) - 1, What: what})
}

// group writes down a coordinator's state if it is another one than before.
func (r *recorder) group(now sim.Time, group int) {
	machine := r.world.cluster.consumers.groups[group].machine
	is := groupMoment{machine.State(), machine.Generation()}
	if is == r.states[group] {
		return
	}
	r.states[group] = is
	r.Groups = append(r.Groups, eventlog.GroupState{
		At: sinceStart(now), Group: int32(group), State: is.state.String(), Generation: int32(is.generation),
	})
}

// polled writes down what a member's application is handed, a run of offsets of a
// partition at a time.
func (r *recorder) polled(now sim.Time, i memberID) {
	m := &r.world.cluster.consumers.members[i]
	var run eventlog.Poll
	for k := range m.polled {
		p := &m.polled[k]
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
	if run.From < run.To && r.takes() {
		r.Polls = append(r.Polls, run)
	}
}

// read writes down a processed record.
func (r *recorder) read(at sim.Time, i memberID, p *polledRecord) {
	if !r.takes() {
		return
	}
	r.Reads = append(r.Reads, eventlog.Read{
		At: sinceStart(at), Member: int32(i), Record: int32(p.record), Partition: int32(r.world.cluster.batches[p.batch].partition), Offset: int64(p.offset),
	})
}

// failure writes down that the processing of a record fails once more.
func (r *recorder) failure(now sim.Time, i memberID, p *polledRecord) {
	key := failedRecord{r.world.cluster.consumers.members[i].group, p.record}
	at, known := r.failed[key]
	if !known {
		at = len(r.Failures)
		r.failed[key] = at
		r.Failures = append(r.Failures, eventlog.Failure{
			First: sinceStart(now), Record: int32(p.record), Partition: int32(r.world.cluster.batches[p.batch].partition), Offset: int64(p.offset),
		})
	}
	f := &r.Failures[at]
	f.Last, f.Member = sinceStart(now), int32(i)
	f.Tries++
}

// commit writes down what became of a member's OffsetCommit at its coordinator.
func (r *recorder) commit(at sim.Time, m *message, code groups.GroupError) {
	i := r.world.memberOf(m.from)
	group := r.world.cluster.consumers.members[i].group
	words := ""
	if code != groups.NoGroupError {
		words = code.String()
	}
	for k := range m.parts {
		if r.takes() {
			r.Commits = append(r.Commits, eventlog.Commit{
				At: sinceStart(at), Group: int32(group), Member: int32(i), Error: words,
				Partition: int32(r.world.plan.groups[group].partitions[m.parts[k].flat].partition), Offset: int64(m.parts[k].from),
			})
		}
	}
}

// position writes down where a member begins to read a partition.
func (r *recorder) position(i memberID, o *ownedPartition, offset kafka.Offset, why eventlog.PositionKind) {
	if why == eventlog.FromReset {
		why = eventlog.FromLatest
		switch c := &r.world.cluster.consumers.members[i].config.Config; {
		case c.ResetDuration > 0:
			why = eventlog.FromDuration
		case c.ResetEarliest:
			why = eventlog.FromEarliest
		}
	}
	r.Positions = append(r.Positions, eventlog.Position{
		At: sinceStart(r.world.engine.Now()), Member: int32(i), Partition: int32(o.partition), Offset: int64(offset), Why: why,
	})
}

// drop writes down a record that ends outside of any batch.
func (r *recorder) drop(i producerID, id recordID, why producer.Outcome) {
	rec := &r.Records[id]
	switch why { //nolint:exhaustive // as noteDropped counts them
	case producer.OutcomeCrashed:
		rec.End = eventlog.LostClientCrash
	case producer.OutcomeTooLarge:
		rec.End = eventlog.LostExpired
	default:
		rec.End = eventlog.LostBuffer
	}
	held, bytes := r.world.cluster.producer[i].machine.Buffered()
	r.Drops = append(r.Drops, eventlog.Drop{
		At: sinceStart(r.world.engine.Now()), Producer: int32(i), Record: int32(id), Why: outcomeOf(why), Held: int32(held), Bytes: int64(bytes),
	})
}

func outcomeOf(o producer.Outcome) eventlog.Outcome {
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

// errorName is Kafka's name of a broker's answer to a batch.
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
