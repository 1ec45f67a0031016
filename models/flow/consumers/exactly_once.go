package consumers

import (
	"math"
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/flow/backlog"
	"github.com/kafkasim/kafkasim/models/flow/effects"
	"github.com/kafkasim/kafkasim/models/flow/timespan"
	"github.com/kafkasim/kafkasim/models/result/wait"
	"github.com/kafkasim/kafkasim/models/result/way"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
	"github.com/kafkasim/kafkasim/sim/rng"
)

// roundTripsPerTransactionCommit is the number of round trips for which an exactly-once consumer
// waits in a commit. It flushes its records, sends its offsets and ends the transaction, and a
// broker replicates each of these (endTransaction in models/batch).
const roundTripsPerTransactionCommit = 6

// transactionCommitLatency returns the time per full poll that an exactly-once consumer spends on
// commits. It commits after the first poll that ends after its commit interval.
func transactionCommitLatency(group *scenario.Group, pollSeconds float64, oneWayDelay time.Duration) time.Duration {
	pollsPerCommit := max(1, math.Ceil(group.Writer.CommitEvery.Seconds()/max(pollSeconds, backlog.Epsilon)))
	return timespan.Scale(2*roundTripsPerTransactionCommit*oneWayDelay, 1/pollsPerCommit)
}

// openTransactions finds the transactions that the members of an exactly-once group leave open when they stop.
// They block the read_committed consumers of the group's output. It is nil for any other group.
type openTransactions struct {
	report           func(effects.OpenTransaction)
	checkInterval    time.Duration // of the transaction coordinator
	outputPartitions int
	stalledUntil     []sim.Time // by member: when it resumes from its latest stall
	// by member: from its JoinGroup request until its transaction times out; empty if it can commit
	uncommittable   []timespan.Span
	timedOutByTopic []effects.History // copies in those transactions
	random          rng.Stream
}

func (st *Stage) newOpenTransactions(g *group) *openTransactions {
	if g.spec.Delivery != scenario.ExactlyOnce {
		return nil
	}
	return &openTransactions{
		report:           st.Effects.AddOpenTransaction,
		checkInterval:    st.Spec.Clusters[g.spec.Cluster].Config.TransactionCheckInterval,
		outputPartitions: st.Spec.Topics[*g.spec.Forward].Partitions,
		timedOutByTopic:  make([]effects.History, len(g.spec.Topics)),
		stalledUntil:     make([]sim.Time, len(g.members)),
		uncommittable:    make([]timespan.Span, len(g.members)),
		random:           rng.New(st.Seed, "group/"+g.spec.Name, "transaction timeouts"),
	}
}

// leaveOpen reports the open transaction of a member that stops now. The transaction ends when the member
// resumes or restarts (TransactionCoordinator.handleInitProducerId), or at the coordinator's first check after
// transaction.timeout.ms (TransactionCoordinator.abortTimedOutTransactions). The records of the last
// period of length unsent never leave the member.
func (o *openTransactions) leaveOpen(g *group, member int32, resumesAt sim.Time, unsent time.Duration) {
	if o == nil || !g.isConsuming(member) || (resumesAt <= o.stalledUntil[member] && g.now < o.stalledUntil[member]) {
		return
	}
	began := max(0, g.members[member].lastCommitTime(g, g.now))
	abortAt := began.Add(g.spec.Writer.Config.TransactionTimeout + g.random.UniformDuration(0, o.checkInterval))
	t := effects.OpenTransaction{
		From: began, To: min(resumesAt, abortAt), TopicIndex: *g.spec.Forward,
	}
	o.stalledUntil[member] = resumesAt
	t.PartitionNumbers = o.drawPartitions(g, member, max(0, g.now.Sub(began)-unsent))
	if len(t.PartitionNumbers) > 0 {
		o.report(t)
	}
}

// drawPartitions returns the output partitions to which a member has written in a
// transaction of the given age. A member without recent records has no open transaction.
func (o *openTransactions) drawPartitions(g *group, member int32, age time.Duration) (numbers []int) {
	total := 0.0
	outputs := o.outputPartitions
	for p := range g.partitions {
		x := &g.partitions[p]
		if x.ownerIndex != member {
			continue
		}
		records := g.partitionRateAt(x, g.now) * age.Seconds()
		// No record has arrived, assuming Poisson arrivals.
		if g.members[member].unprocessedRecords() < 1 && g.random.Exp() >= records {
			continue
		}
		total += max(1, records)
		if g.keyedOutputPartitions > 0 {
			numbers = append(numbers, x.partitionNumber%outputs)
		}
	}
	// The sticky partitioner switches to a random partition after each batch.size bytes.
	if g.keyedOutputPartitions == 0 {
		batches := math.Ceil(total * g.meanRecordBytes / float64(max(1, g.spec.Writer.Config.BatchSize)))
		for range min(int(batches), maxDrawsPerPartition*outputs) {
			numbers = append(numbers, g.random.IntN(outputs))
		}
	}
	slices.Sort(numbers)
	return slices.Compact(numbers)
}

// leaveOpenUntilEvent is like leaveOpen for a member whose process stops, and resumes with its
// next event of the given kind.
func (o *openTransactions) leaveOpenUntilEvent(g *group, member int32, kind memberEventKind) {
	if o == nil {
		return
	}
	resumesAt := sim.Never
	i := slices.IndexFunc(g.pendingEvents, func(e memberEvent) bool { return e.kind == kind && e.member == member })
	if i >= 0 {
		resumesAt = g.pendingEvents[i].at
	}
	o.leaveOpen(g, member, resumesAt, g.unsentTime(g.now))
}

// sentFraction returns the mean fraction of an open transaction's records that have left the producer when its member
// crashes. A batch leaves after linger.ms or when it is full, so half of that time's records are unsent on average,
// while the transaction has those of half a commit interval.
func (g *group) sentFraction(at sim.Time) float64 {
	return max(0, 1-g.unsentTime(at).Seconds()/max(g.spec.Writer.CommitEvery.Seconds(), backlog.Epsilon))
}

// abortDuringRebalance aborts the transactions of running members whose rebalance outlasts transaction.timeout.ms, in
// the step that ends at next. A member that keeps its partitions continues to write, but cannot commit until it has
// its new assignment (TaskManager.commit in Kafka Streams). It then writes those records again.
func (o *openTransactions) abortDuringRebalance(g *group, next sim.Time) {
	if o == nil {
		return
	}
	isRebalancing := !g.membership.IsQuiescent()
	for i := range int32(len(g.members)) {
		open := &o.uncommittable[i]
		if !isRebalancing || !g.isConsuming(i) || g.membership.CanCommit(i) || g.membership.HasExceededPollInterval(i) {
			*open = timespan.Span{}
			continue
		}
		if open.To == 0 {
			*open = timespan.Span{
				From: g.now,
				To:   g.now.Add(g.spec.Writer.Config.TransactionTimeout + o.random.UniformDuration(0, o.checkInterval)),
			}
		}
		if g.now < open.To && open.To <= next {
			o.abort(g, &g.members[i], *open)
		}
	}
}

// abort counts the copies in a member's transaction that times out, and reports the transaction.
func (o *openTransactions) abort(g *group, m *member, open timespan.Span) {
	written := backlog.Range{
		Count: g.arrivalsBetween(m, open.From, open.To), From: open.From, To: open.To, Partition: backlog.AllPartitions,
	}
	if written.Count < 1 {
		return
	}
	g.divideAmongTopics(&written, m, written.Count, func(topic int, records float64) {
		o.timedOutByTopic[topic].Note(g.metrics.keepsTimes, g.countOf(way.TransactionTimeout, records, open.To))
	})
	t := effects.OpenTransaction{Span: open, TopicIndex: *g.spec.Forward}
	for n := range int(min(float64(o.outputPartitions), written.Count)) {
		t.PartitionNumbers = append(t.PartitionNumbers, n)
	}
	o.report(t)
}

// maxDrawsPerPartition is a number of random draws per partition that hits nearly every partition.
const maxDrawsPerPartition = 10

// blockOnOpenTransactions adds the read outages that open transactions cause for a group.
func (st *Stage) blockOnOpenTransactions(g *group) {
	if !g.spec.Config.ReadCommitted {
		return
	}
	first := 0
	for _, topic := range g.spec.Topics {
		for _, t := range st.Effects.OpenTransactions() {
			if t.TopicIndex != topic {
				continue
			}
			for _, n := range t.PartitionNumbers {
				g.timeline.addReadOutages(effects.ReadOutage{
					From:                 t.From,
					Partition:            int32(first + n),
					MemberResumeTimes:    []effects.ConsumerResumeTime{{At: t.To}},
					RecordsUnreadAtStart: 1, // The transaction's first record ages even if no other record arrives.
					ResumeCause:          wait.OpenTransaction.On(wait.Producer),
				})
			}
		}
		first += st.Spec.Topics[topic].Partitions
	}
}

// countUncommittableRecords counts all records of an exactly-once group as pending if every one of
// its transactions times out.
func (st *Stage) countUncommittableRecords(g *group) {
	if g.spec.Delivery != scenario.ExactlyOnce ||
		g.spec.Writer.AbortedRecordFraction(&st.Spec.Clusters[g.spec.Cluster].Config) < 1 {
		return
	}
	processed, _ := g.processedByStream()
	for k, n := range processed {
		g.unprocessedCountsByStream[k].Pending += n
	}
}
