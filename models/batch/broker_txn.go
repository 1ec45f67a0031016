package batch

import (
	"time"

	"github.com/kafkasim/kafkasim/models/kafka"
	"github.com/kafkasim/kafkasim/models/kafka/producer"
	"github.com/kafkasim/kafkasim/models/result/eventlog"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
	"github.com/kafkasim/kafkasim/sim/rng"
)

// transactions is what brokers know of open ones: how far readers with isolation.level read_committed get, which is to
// the first record of an open transaction, whoever wrote those behind it (kafka.md A.13), and what coordinators have
// decided.
//
// Who may coordinate, whose log takes the decision and where a marker can be written follows from who is up, in sync and
// reachable. What brokers say to each other for it are no messages of their own, which would cost as much as the records:
// how long that takes is drawn from the same machines and links. Markers take no place in the logs.
type transactions struct {
	of      []transaction       // by producer instance; empty where none is transactional
	starts  [][]start           // by partition: of the open ones, in the order of their offsets
	leaders []kafka.LeaderEpoch // by partition: the epoch of the leader whose log starts refers to
}

// A transaction is the coordinator's state of one transactional producer instance.
type transaction struct {
	// epoch is the only producer epoch that brokers accept. Every commit and abort increments it (KIP-890), so an
	// epoch identifies a transaction.
	epoch   int32
	number  int32     // the epoch in which the open transaction began
	began   sim.Time  // when the coordinator added its first partition; Never: none is open
	decided bool      // it is committed or aborted, and not all of its markers are written
	batches []batchID // appended in the open transaction
	holds   []kafka.PartitionID
	offsets []flatOffset // of a group that it commits with
	commits bool         // it is decided, and its records and offsets count
	written offsetsMark  // where the offsets are
	asked   nodeID       // coordinator that has been asked something and is silent; -1: none
	since   sim.Time     // that it has been
}

// begin opens a transaction unless one is open. Its timeout runs from the moment the coordinator adds the first
// partition, before anything is appended (TransactionMetadata.prepareAddPartitions).
func (t *transaction) begin(now sim.Time) {
	if t.began == sim.Never {
		t.began, t.number, t.batches = now, t.epoch, t.batches[:0]
	}
}

// An offsetsMark is where the log of __consumer_offsets has a transaction's offsets.
type offsetsMark struct {
	epoch kafka.LeaderEpoch
	end   kafka.Offset // 0: nowhere
}

// A start is the first offset of a producer's open transaction in a partition.
type start struct {
	producer producerID
	offset   kafka.Offset
}

// join holds the last stable offset of a partition at the first batch of a producer's open transaction.
func (t *transactions) join(producer producerID, p kafka.PartitionID, offset kafka.Offset) {
	open := &t.of[producer]
	for _, s := range t.starts[p] {
		if s.producer == producer {
			return
		}
	}
	t.starts[p] = append(t.starts[p], start{producer, offset})
	open.holds = append(open.holds, p)
}

// open says whether a producer has written something whose end is not decided, or whose markers are not written.
func (t *transactions) open(producer producerID) bool {
	return len(t.of) > 0 && t.of[producer].began != sim.Never
}

// has says whether a batch is in its producer's open transaction.
func (t *transactions) has(b *batchState) bool {
	if b.fate == fateCommit || len(t.of) == 0 {
		return false
	}
	open := &t.of[b.producer]
	return open.began != sim.Never && b.txn == open.number
}

// leave forgets where a producer's transaction begins in a partition.
func (t *transactions) leave(producer producerID, p kafka.PartitionID) {
	starts := t.starts[p]
	for i := range starts {
		if starts[i].producer == producer {
			t.starts[p] = append(starts[:i], starts[i+1:]...)
			return
		}
	}
}

// stable is the last stable offset of a partition: its high watermark, or where the first
// open transaction begins (UnifiedLog.lastStableOffset).
func (t *transactions) stable(p kafka.PartitionID, hw kafka.Offset) kafka.Offset {
	if len(t.starts) == 0 || len(t.starts[p]) == 0 {
		return hw
	}
	return min(hw, t.starts[p][0].offset)
}

// How brokers and coordinators wait for each other: for the markers of a producer's last transaction before its next one
// gets a partition (add.partitions.to.txn.retry.backoff.ms and …max.ms), for a broker that says nothing
// (request.timeout.ms), and before a marker is tried again that its partition has not taken.
const (
	markersWait    = 20 * time.Millisecond
	markersPatient = 100 * time.Millisecond
	brokerPatience = 30 * time.Second
	markerRetry    = 100 * time.Millisecond
	endRequest     = 150 // bytes
)

// resetTransactions begins the checks of the coordinators: each looks for transactions
// that have timed out at intervals from its own start on, which was long ago.
func (s *servers) resetTransactions() {
	for i := range s.cluster.producer {
		if !s.cluster.producer[i].config.Transactional {
			continue
		}
		if len(s.cluster.transactions.of) == 0 {
			partitions := len(s.plan.partitions)
			s.cluster.transactions = transactions{make([]transaction, len(s.cluster.producer)), make([][]start, partitions), make([]kafka.LeaderEpoch, partitions)}
			for k := range s.cluster.transactions.of {
				s.cluster.transactions.of[k].began, s.cluster.transactions.of[k].asked = sim.Never, -1
			}
		}
		pp := &s.plan.producers[i]
		phases := rng.New(s.seed, nameOf("producer/"+s.plan.spec.Producers[pp.producer].Name, pp.instance), "transaction timeouts")
		s.engine.Schedule(sim.Time(0).Add(phases.UniformDuration(0, s.plan.cluster.Config.TransactionCheckInterval)), evAbortCheck, sim.Entity(i), 0)
	}
}

// A standing is how a transaction's coordinator takes a request.
type standing uint8

const (
	coordinates standing = iota
	absent               // nobody does, or with fewer replicas in sync than __transaction_state needs
	silent               // it does not answer, or waits for a replica that does not
)

// coordinator is who coordinates a producer instance's transactions: the leader of its partition of __transaction_state.
// Who has asked a broker that is silent by now asks no other until its patience is over. The request comes from the
// given node, or from noNode if the coordinator acts by itself.
func (s *servers) coordinator(now sim.Time, i producerID, from nodeID) (*replica, standing) {
	t := &s.cluster.transactions.of[i]
	if t.asked >= 0 && s.saysNothing(t.asked, from) && now < t.since.Add(brokerPatience) {
		return nil, silent
	}
	t.asked = -1
	lead, led := s.cluster.highWatermark(s.plan.producers[i].log)
	switch {
	case !led:
		return nil, absent
	case s.saysNothing(lead.broker, from):
		t.asked, t.since = lead.broker, now
		return nil, silent
	case !s.takes(lead):
		return nil, absent
	}
	base := s.plan.partitions[lead.partition].replica
	for k := range lead.leader.Followers {
		if other := &s.cluster.replicas[base+k]; other != lead && lead.leader.ISR.Committed.Has(other.index) && (!s.cluster.answers(other.broker) || !s.net.reachable(lead.broker, other.broker)) {
			return nil, silent
		}
	}
	return lead, coordinates
}

// saysNothing reports whether a node's requests to broker b get lost, so that the node waits.
func (s *servers) saysNothing(b, from nodeID) bool {
	p := &s.net.processes[b]
	return !p.hostUp || p.paused || from != noNode && !s.net.reachable(from, b)
}

// takes says whether a registered leader writes what is to be committed.
func (s *servers) takes(lead *replica) bool {
	return s.cluster.answers(lead.broker) && s.net.serving(lead.broker) && lead.role == roleLeader && lead.leader.Commits()
}

// exchange is how long a small request takes to a broker, through its threads, and back.
func (s *servers) exchange(now sim.Time, from, to nodeID) time.Duration {
	stream := int32(from)
	wake := s.net.drawn(s.shared.wakes[to], stream)
	d := s.net.machines.Take(int(to), now, endRequest, wake).Sub(now) + 2*wake // it passes three threads
	d += s.net.delayBetween(from, to, stream) + s.net.delayBetween(to, from, stream) + s.net.roundTripPenalty(from, to, stream)
	if s.net.client(from) {
		d += s.net.clientDelay(to, stream) + s.net.clientDelay(to, stream)
	}
	return d
}

// replication is how long a small record waits for its commit: until each follower in sync has got it, and has asked for
// what comes next.
func (s *servers) replication(lead *replica) time.Duration {
	longest, base := time.Duration(0), s.plan.partitions[lead.partition].replica
	for k := range lead.leader.Followers {
		f := &s.cluster.replicas[base+k]
		if f == lead || !lead.leader.ISR.Committed.Has(f.index) {
			continue
		}
		stream := int32(f.broker)
		d := s.net.delayBetween(lead.broker, f.broker, stream) + s.net.delayBetween(f.broker, lead.broker, stream) + s.net.roundTripPenalty(f.broker, lead.broker, stream) +
			s.net.drawn(s.shared.fetchers[f.broker], stream) + s.net.drawn(s.shared.wakes[f.broker], stream) + 3*s.net.drawn(s.shared.wakes[lead.broker], stream)
		longest = max(longest, d)
	}
	return longest
}

// enrol has the coordinator take the partitions of a produce request into the producer's transaction before anything of it
// is appended, and reports whether the request waits for that or was refused (transaction version 2, KIP-890:
// AddPartitionsToTxnManager, ReplicaManager.handleProduceAppend).
func (s *servers) enrol(now sim.Time, id msgID) bool {
	m := &s.net.messages[id]
	i := s.producerOf(m.from)
	if !s.cluster.producer[i].config.Transactional || m.enrolled || s.enrolled(i, m) || s.isStale(&s.cluster.batches[m.parts[0].batch]) {
		return false
	}
	lead, standing := s.coordinator(now, i, m.to)
	wait := markerRetry
	switch {
	case standing == silent:
	case standing == absent, s.cluster.transactions.of[i].decided && m.expires > 0 && now >= m.expires:
		for k := range m.parts {
			m.parts[k].code = uint8(producer.ProduceNotEnoughReplicas)
		}
		s.answerProduce(id, now)
		return true
	case s.cluster.transactions.of[i].decided: // CONCURRENT_TRANSACTIONS
		if wait = markersWait; m.expires == 0 {
			m.expires = now.Add(markersPatient)
		}
	default:
		m.enrolled = true
		s.cluster.transactions.of[i].begin(now)
		wait = s.exchange(now, m.to, lead.broker) + s.replication(lead)
	}
	s.engine.Schedule(now.Add(wait), evProcess, m.to, int64(id))
	return true
}

// enrolled says whether all partitions of a request are in the producer's transaction already.
func (s *servers) enrolled(i producerID, m *message) bool {
	if s.cluster.transactions.of[i].decided {
		return false
	}
	for k := range m.parts {
		found := false
		for _, first := range s.cluster.transactions.starts[m.parts[k].partition] {
			found = found || first.producer == i
		}
		if !found {
			return false
		}
	}
	return true
}

// joinTransaction records that a leader appends a batch at an offset. A leader that has already been replaced appends to
// a log that no longer determines the last stable offset.
func (s *servers) joinTransaction(rep *replica, id batchID, offset kafka.Offset) {
	b, t := &s.cluster.batches[id], &s.cluster.transactions
	if !s.cluster.producer[b.producer].config.Transactional {
		return
	}
	if !t.has(b) {
		s.violate("%s: a transactional batch is appended outside its transaction", s.partitionName(rep.partition))
	}
	t.of[b.producer].batches = append(t.of[b.producer].batches, id)
	if rep.epoch >= t.leaders[rep.partition] {
		t.join(b.producer, rep.partition, offset)
	}
}

// isStale reports whether the transaction in which a batch was sent has ended. Brokers reject such a batch with
// INVALID_PRODUCER_EPOCH (ProducerAppendInfo.checkProducerEpoch).
func (s *servers) isStale(b *batchState) bool {
	return s.cluster.producer[b.producer].config.Transactional && b.txn != s.cluster.transactions.of[b.producer].epoch
}

// late reports whether a transactional producer has given up on a batch, which brokers then no longer append.
func (s *servers) late(b *batchState) bool {
	return s.cluster.producer[b.producer].config.Transactional && b.fate == fateFailed
}

// decide is a coordinator taking the request to commit a transaction: it answers when its decision is committed to its log,
// and has the markers written then (TransactionCoordinator.endTransaction). It is false where nobody takes it yet.
func (s *servers) decide(now sim.Time, i producerID) (answered sim.Time, done bool) {
	lead, standing := s.coordinator(now, i, s.producerNode(i))
	if standing != coordinates || s.cluster.transactions.of[i].decided {
		return 0, false
	}
	answered = now.Add(s.exchange(now, s.producerNode(i), lead.broker) + s.replication(lead))
	s.mark(now, answered, i, true)
	return answered, true
}

// mark has the markers of a transaction written from an instant on. Readers hear of them when the last one is committed.
func (s *servers) mark(now, from sim.Time, i producerID, commits bool) {
	t := &s.cluster.transactions.of[i]
	t.decided, t.commits = true, commits
	t.epoch++
	longest := time.Duration(0)
	if coordinator, known := s.cluster.highWatermark(s.plan.producers[i].log); known {
		for _, p := range t.holds {
			if lead, led := s.cluster.highWatermark(p); led {
				longest = max(longest, s.exchange(now, coordinator.broker, lead.broker)+s.replication(lead))
			}
		}
	}
	s.engine.Schedule(from.Add(longest), evMarkers, sim.Entity(i), 0)
}

// onMarkers ends a transaction where its markers are written. A partition that takes none, or a coordinator that is away,
// holds readers back for as long (TransactionMarkerChannelManager).
func (s *servers) onMarkers(now sim.Time, i producerID) {
	t := &s.cluster.transactions.of[i]
	_, standing := s.coordinator(now, i, noNode)
	rest := t.holds[:0]
	for _, p := range t.holds {
		lead, led := s.cluster.highWatermark(p)
		if standing != coordinates || !led || !s.takes(lead) {
			rest = append(rest, p)
			continue
		}
		s.cluster.transactions.leave(i, p)
		s.wakeConsumers(now, replicaID(s.plan.partitions[p].replica+int(lead.index)))
	}
	t.holds = rest
	again := markerRetry
	if len(t.offsets) > 0 && standing == coordinates {
		again = s.markOffsets(now, i)
	}
	if len(rest)+len(t.offsets) > 0 {
		s.engine.Schedule(now.Add(again), evMarkers, sim.Entity(i), 0)
		return
	}
	t.began, t.decided = sim.Never, false
}

// onTransactionCheck is a coordinator aborting a transaction that is older than
// transaction.timeout.ms (TransactionCoordinator.abortTimedOutTransactions).
func (s *servers) onTransactionCheck(now sim.Time, i producerID) {
	s.engine.Schedule(now.Add(s.plan.cluster.Config.TransactionCheckInterval), evAbortCheck, sim.Entity(i), 0)
	if t := &s.cluster.transactions.of[i]; t.began == sim.Never || t.decided || t.began.Add(s.cluster.producer[i].config.TransactionTimeout) >= now {
		return
	}
	if _, standing := s.coordinator(now, i, noNode); standing == coordinates {
		s.warnOfSlowPoll(i)
		if r := s.recorder; r != nil {
			r.Timeouts = append(r.Timeouts, eventlog.TransactionTimeout{At: sinceStart(now), Producer: int32(i), Epoch: s.cluster.transactions.of[i].number})
		}
		s.abortTransaction(now, i)
	}
}

// warnOfSlowPoll warns if a transaction times out because its consumer, which commits between polls, is still processing.
func (s *servers) warnOfSlowPoll(i producerID) {
	member := s.worker(i)
	if member < 0 {
		return
	}
	if m := &s.cluster.consumers.members[member]; m.due && m.processing && !s.net.processes[m.node].paused {
		s.warn("group " + m.config.Name + " took longer than transaction.timeout.ms to process a poll, so its transaction was aborted " +
			"and the records were processed again; lower max.poll.records or raise transaction.timeout.ms")
	}
}

// abortTransaction aborts a producer's open transaction, whose records read_committed consumers then skip. A producer that
// is still running is fenced, and finds out with its next request.
func (s *servers) abortTransaction(now sim.Time, i producerID) {
	if !s.cluster.transactions.open(i) || s.cluster.transactions.of[i].decided {
		return
	}
	for _, id := range s.cluster.transactions.of[i].batches {
		s.cluster.batches[id].aborted, s.cluster.batches[id].timedOut = true, !s.cluster.producer[i].down
	}
	s.mark(now, now, i, false)
}

// worker is the member whose work a producer's transactions are: what it has read, and what it makes of that
// (delivery: exactly_once). -1: nobody's.
func (s *servers) worker(i producerID) memberID {
	m := s.plan.producers[i].member
	if m < 0 || s.plan.spec.Groups[s.plan.members[m].group].Delivery != scenario.ExactlyOnce {
		return -1
	}
	return m
}

// passAborted is a consumer that leaves the records of an aborted transaction out, up to an
// offset. Its position is behind them at once if nothing before them is in hand.
func (s *servers) passAborted(m *memberState, o *ownedPartition, end kafka.Offset) {
	if o.done == o.taken {
		o.done = max(o.done, end)
		processed := &s.cluster.consumers.groups[m.group].processed[o.flat]
		*processed = max(*processed, end)
	}
	o.taken = max(o.taken, end)
}

// transactionLog adds the partitions of __transaction_state that producer instances use. With fewer brokers than it
// should have replicas a run supposes as many as there are.
func (p *plan) transactionLog() {
	config := &p.cluster.Config
	var lives []int
	for i := range p.producers {
		pp := &p.producers[i]
		pp.log = -1
		if spec := &p.spec.Producers[pp.producer]; spec.Config.Transactional {
			pp.log = kafka.PartitionID(len(p.partitions) + livesAt(&lives, partitionOfName(nameOf(spec.Name, pp.instance), config.TransactionsPartitions)))
		}
	}
	if len(lives) == 0 {
		return
	}
	p.addTopic(topicPlan{
		name: "__transaction_state", internal: true, count: len(lives), created: len(lives), rf: min(config.TransactionsReplicated, len(p.cluster.Founders())),
		lives: lives, whole: config.TransactionsPartitions,
		config: scenario.TopicConfig{
			MinInsyncReplicas: config.TransactionsMinISR, RetentionTime: scenario.Forever, RetentionBytes: scenario.Unbounded,
			SegmentBytes: 100 << 20, SegmentTime: scenario.Forever, FlushMessages: scenario.Unbounded, FlushTime: scenario.Forever,
		},
	})
}

// livesAt is where a partition of an internal topic stands among those that are simulated, to which it is added.
func livesAt(lives *[]int, number int) int {
	for at, n := range *lives {
		if n == number {
			return at
		}
	}
	*lives = append(*lives, number)
	return len(*lives) - 1
}
