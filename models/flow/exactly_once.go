package flow

import (
	"cmp"
	"math"
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/flow/backlog"
	"github.com/kafkasim/kafkasim/models/flow/recordstream"
	"github.com/kafkasim/kafkasim/models/flow/timespan"
	"github.com/kafkasim/kafkasim/models/impact"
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

// stallExactlyOnceGroups stalls the exactly-once consumers whose commits wait for a partition that
// an incident affects. A consumer does not poll during a commit, so all of its partitions stall.
//
// The partitions of __transaction_state and __consumer_offsets are not simulated. Random partitions
// of the group's largest topic stand in for them.
func (sm *simulation) stallExactlyOnceGroups(at sim.Time, classes []affectedPartitionSet, outcomes []impact.Outcome) {
	topic := classes[0].topicIndex
	var stalls []impact.TimeInterval // write stall of each partition of the topic
	for group := range sm.spec.Groups {
		g := &sm.spec.Groups[group]
		if g.Delivery != scenario.ExactlyOnce {
			continue
		}
		if stalls == nil {
			stalls = sm.writeStallsByPartition(classes, outcomes)
		}
		stall := func(partition int, during impact.TimeInterval) {
			if from := during.From + g.Writer.CommitEvery/2; during.To > from { // The next commit starts after half an interval on average.
				sm.readOutagesByGroup[group] = append(sm.readOutagesByGroup[group], readOutage{
					from: at.Add(from), partition: int32(partition), memberResumeTimes: []consumerResumeTime{{at: at.Add(during.To)}}, blocksAllOwnerPartitions: true,
				})
			}
		}
		if *g.Forward == topic {
			sm.stallOnOutputPartitions(group, stalls, stall)
		}
		largest := slices.MaxFunc(append(slices.Clone(g.Topics), *g.Forward), func(a, b int) int { return sm.spec.Topics[a].Partitions - sm.spec.Topics[b].Partitions })
		if largest != topic {
			continue
		}
		random := rng.New(rng.DeriveSeed(sm.seed, uint64(at)), "group/"+g.Name, "coordinators")
		inputs, groupCoordinator := sm.groupPartitionCount(group), stalls[random.IntN(len(stalls))]
		for p := range inputs {
			stall(p, groupCoordinator)
		}
		for range min(g.Members, inputs) {
			stall(random.IntN(inputs), stalls[random.IntN(len(stalls))])
		}
	}
}

// writeStallsByPartition returns the write stall of each partition of the classes' topic.
func (sm *simulation) writeStallsByPartition(classes []affectedPartitionSet, outcomes []impact.Outcome) []impact.TimeInterval {
	stalls := make([]impact.TimeInterval, sm.spec.Topics[classes[0].topicIndex].Partitions)
	for i := range classes {
		for _, p := range classes[i].partitions {
			_, number := sm.cluster.TopicOf(p)
			stalls[number] = outcomes[i].ProduceStall
		}
	}
	return stalls
}

// stallOnOutputPartitions calls stall for each input partition of a group with the write stall that
// its records meet. A record with a key keeps its partition number. Other records reach every
// output partition.
func (sm *simulation) stallOnOutputPartitions(group int, stalls []impact.TimeInterval, stall func(partition int, during impact.TimeInterval)) {
	longest := slices.MaxFunc(stalls, func(a, b impact.TimeInterval) int { return cmp.Compare(a.To, b.To) })
	first, hasKeys := 0, sm.forwardsKeys(group)
	for _, t := range sm.spec.Groups[group].Topics {
		for n := range sm.spec.Topics[t].Partitions {
			if hasKeys {
				stall(first+n, stalls[n%len(stalls)])
			} else {
				stall(first+n, longest)
			}
		}
		first += sm.spec.Topics[t].Partitions
	}
}

// forwardsKeys reports whether any record that a group forwards has a key.
func (sm *simulation) forwardsKeys(group int) bool {
	return slices.ContainsFunc(sm.streams, func(s recordstream.Stream) bool {
		return s.ForwardingGroupIndex == group && s.PartitionFractions() != nil
	})
}

// An openTransaction is a transaction that its consumer does not end, because it has crashed, is
// paused or waits for a broker. Consumers with read_committed cannot read past its first record
// in any partition.
type openTransaction struct {
	timespan.Span
	topicIndex       int
	partitionNumbers []int
}

// leaveTransactionOpen records the open transaction of an exactly-once member that stops now.
// The transaction ends when the member resumes or restarts
// (TransactionCoordinator.handleInitProducerId), or at the coordinator's first check after
// transaction.timeout.ms (TransactionCoordinator.abortTimedOutTransactions).
func (g *consumerGroup) leaveTransactionOpen(member int32, resumesAt sim.Time) {
	sm, m, w := g.nodes.simulation, &g.members[member], g.spec.Writer
	if g.spec.Delivery != scenario.ExactlyOnce || !g.isConsuming(member) || resumesAt <= m.transactionStalledUntil && g.now < m.transactionStalledUntil {
		return
	}
	began := max(0, m.lastCommitTime(g, g.now))
	check := g.random.UniformDuration(0, sm.spec.Clusters[g.spec.Cluster].Config.TransactionCheckInterval)
	t := openTransaction{Span: timespan.Span{From: began, To: min(resumesAt, began.Add(w.Config.TransactionTimeout+check))}, topicIndex: *g.spec.Forward}
	m.transactionStalledUntil = resumesAt
	if t.partitionNumbers = g.drawTransactionPartitions(member, g.now.Sub(began)); len(t.partitionNumbers) > 0 {
		sm.openTransactions = append(sm.openTransactions, t)
	}
}

// drawTransactionPartitions returns the output partitions to which a member has written in a
// transaction of the given age. A member without recent records has no open transaction.
func (g *consumerGroup) drawTransactionPartitions(member int32, age time.Duration) (numbers []int) {
	sm, total := g.nodes.simulation, 0.0
	outputs, hasKeys := sm.spec.Topics[*g.spec.Forward].Partitions, sm.forwardsKeys(g.nodes.groupIndex)
	for p := range g.partitions {
		x := &g.partitions[p]
		if x.ownerIndex != member {
			continue
		}
		records := 0.0
		for k := range g.streams {
			if s := &g.streams[k]; s.groupTopicIndex == x.topicIndex {
				records += s.recordFractionOfPartition(x.partitionNumber) * s.rateAt(g.now) * age.Seconds()
			}
		}
		if g.members[member].unprocessedRecords() < 1 && g.random.Exp() >= records { // No record has arrived, assuming Poisson arrivals.
			continue
		}
		if total += max(1, records); hasKeys {
			numbers = append(numbers, x.partitionNumber%outputs)
		}
	}
	if !hasKeys { // The sticky partitioner switches to a random partition after each batch.size bytes.
		batches := math.Ceil(total * g.meanRecordBytes / float64(max(1, g.spec.Writer.Config.BatchSize)))
		for range min(int(batches), maxDrawsPerPartition*outputs) {
			numbers = append(numbers, g.random.IntN(outputs))
		}
	}
	slices.Sort(numbers)
	return slices.Compact(numbers)
}

// leaveTransactionOpenUntilEvent is like leaveTransactionOpen for a member that resumes with its
// next event of the given kind.
func (g *consumerGroup) leaveTransactionOpenUntilEvent(member int32, kind memberEventKind) {
	if g.spec.Delivery != scenario.ExactlyOnce {
		return
	}
	resumesAt := sim.Never
	if i := slices.IndexFunc(g.pendingEvents, func(e memberEvent) bool { return e.kind == kind && e.member == member }); i >= 0 {
		resumesAt = g.pendingEvents[i].at
	}
	g.leaveTransactionOpen(member, resumesAt)
}

// maxDrawsPerPartition is a number of random draws per partition that hits nearly every partition.
const maxDrawsPerPartition = 10

// blockOnOpenTransactions adds the read outages that open transactions cause for a group.
func (sm *simulation) blockOnOpenTransactions(group int) {
	g, first := &sm.spec.Groups[group], 0
	if !g.Config.ReadCommitted {
		return
	}
	for _, topic := range g.Topics {
		for _, t := range sm.openTransactions {
			if t.topicIndex != topic {
				continue
			}
			for _, n := range t.partitionNumbers {
				sm.readOutagesByGroup[group] = append(sm.readOutagesByGroup[group], readOutage{
					from: t.From, partition: int32(first + n), memberResumeTimes: []consumerResumeTime{{at: t.To}},
					recordsUnreadAtStart: 1, // The transaction's first record ages even if no other record arrives.
				})
			}
		}
		first += sm.spec.Topics[topic].Partitions
	}
}

// countUncommittableRecords counts all records of an exactly-once group as pending if every one of
// its transactions times out.
func (sm *simulation) countUncommittableRecords(g *consumerGroup) {
	if g.spec.Delivery != scenario.ExactlyOnce || g.spec.Writer.AbortedRecordFraction(&sm.spec.Clusters[g.spec.Cluster].Config) < 1 {
		return
	}
	processed, _ := g.processedByStream()
	for k, n := range processed {
		g.unprocessedCountsByStream[k].pending += n
	}
}
