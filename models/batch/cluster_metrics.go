package batch

import (
	"time"

	"github.com/kafkasim/kafkasim/models/bounds/lossbound"
	"github.com/kafkasim/kafkasim/models/kafka"
	"github.com/kafkasim/kafkasim/models/kafka/producer"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/models/result/tally"
	"github.com/kafkasim/kafkasim/models/result/wait"
	"github.com/kafkasim/kafkasim/models/result/way"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
	"github.com/kafkasim/kafkasim/sim/stats"
)

// metricSampleInterval is the interval at which lag, group size and throughput are sampled. Sampling at
// fixed intervals is unbiased for time-weighted distributions. A maximum between two samples is
// underestimated by at most the growth in one interval.
const metricSampleInterval = 50 * time.Millisecond

// runMetrics holds the measurements of one replication.
type runMetrics struct {
	warmupEnd sim.Time

	producers []producerRecordCounts
	// distribution of the time from a record's creation to its acknowledgement, per producer
	produceLatency []stats.Sketch
	// distribution of the time from a record's creation to its processing, per (group, topic) pair
	deliveryLatency []stats.Sketch
	// counts of duplicated, reordered and retried records, per (group, topic) pair
	consumptionBySubscription []consumptionCounts
	// distribution of the time from a leader's failure to the next election, per topic
	failoverTimeByTopic []stats.Sketch
	lagRecords          []stats.Sketch // distribution of each consumer group's lag, in records
	lagTime             []stats.Sketch
	committedLag        []stats.Sketch
	groupSize           []stats.Sketch
	memberUptimeByGroup []time.Duration // per group: total running time of its members
	bytesIn, bytesOut   []stats.Sketch  // distribution of each broker's network throughput, in bytes per second
	bytesWritten        []stats.Sketch
	utilization         utilizationMeter
	lagPeakByGroup      []lagPeakTracker // tracks each consumer group's peak lag and the time to catch up
	ackedRecords        int64
	timeSeries          timeSeries
	activity            activityMeter
	// per service caller: time from a request to the processing of its record (view.age)
	viewAgeByCaller []stats.Sketch
	readWaits       readWaitMeters
	regions         regionMetrics
	commitOutage    result.CommitOutage

	partitions          []partitionMetrics
	topics              []topicElectionAndISRCounts
	groups              []groupRebalanceMetrics
	invariantCheckState invariantState
	brokerFencingCount  int64
	outages             []lossbound.Outage // brokers that were fenced while running, or whose disks filled up
	samplingTickCount   int64
}

// producerRecordCounts holds a producer's record counts, summed over its instances.
type producerRecordCounts struct {
	generated, droppedByBuffer, tooLarge, lostInCrash int64
	droppedWays                                       tally.RecordWays // ways of the records that never entered a batch
}

// topicElectionAndISRCounts holds the number of leader elections and ISR changes in a topic.
type topicElectionAndISRCounts struct {
	cleanElections, uncleanElections, isrShrinks, isrExpansions int64
}

// groupRebalanceMetrics holds the rebalance metrics of a consumer group.
type groupRebalanceMetrics struct {
	rebalances            int64
	longestRebalancePause time.Duration
	hadRebalancePause     bool
}

// consumptionCounts holds the number of records of one topic that a group processed twice,
// processed out of order, retried or dead-lettered.
type consumptionCounts struct {
	duplicated, outOfOrder, retried, deadLettered, superseded int64
	duplicateWays                                             way.Counts
}

// A lagPeakTracker tracks a consumer group's peak lag in order to measure how long the group takes to
// catch up.
type lagPeakTracker = tally.LagPeakTracker

// A partitionMetrics tracks the availability, stalls and possible data loss of one partition.
type partitionMetrics struct {
	leaderFailedAt  sim.Time // time at which the leader failed; Never unless a failover is pending
	healthUpdatedAt sim.Time // time at which the embedded PartitionHealth was last recomputed

	tally.PartitionHealth

	leaderlessTime, underReplicatedTime, underMinISRTime, unavailableTime time.Duration

	// records that are waiting for an acknowledgement, including those held back during a commit
	unackedRecords int64
	// start of the current wait for an acknowledgement: the last one, or the first record after an idle time
	ackGapStart        sim.Time
	longestAckGap      time.Duration
	longestAckGapStart sim.Time // start of the longest gap between acknowledgements
	usesAcksAll        bool     // at least one producer of the topic uses acks=all

	underMinISRPeriod        unboundedFollowerLagPeriod
	isrProposedAt            sim.Time // when the pending ISR proposal was first made, or Never
	outOfSyncSince           sim.Time // earliest time at which replicas may have been out of sync, or Never
	electionLossWindows      []electionLossWindow
	uncleanElectionLossRange lossTimeRange
	replicaDataLossRanges    []lossTimeRange
	// records that a leader has appended, and that some subscribed group has not processed
	undeliveredRecords int64
	// a batch may also be in another partition's log, so undeliveredRecords is unreliable
	hasMovedBatches    bool
	lastAckedBatch     batchID // the batch with the highest offset acknowledged with acks=all
	lastAckedEndOffset kafka.Offset
	history            logHistory
}

// countDroppedRecords counts a range of records that was lost at the given times, before it was
// added to a batch, and frees it. The record of an outbox returns there instead, unless it can
// never be sent.
func (c *cluster) countDroppedRecords(i producerID, id recordID, outcome producer.DeliveryOutcome, at evenTimes) {
	if r := c.producers[i].relay; r != nil && outcome != producer.OutcomeTooLarge {
		r.failed = append(r.failed, id)
		return
	}
	n := c.records[id].count
	loss := mishap{failureWay(outcome), at.first}
	if c.producers[i].down {
		loss.way = way.ProducerDown
	}
	c.logDroppedRecords(i, id, outcome, loss.way, at)
	counts := &c.metrics.producers[c.topology.producers[i].specIndex]
	switch outcome { //nolint:exhaustive // the only other outcome of an unbatched record is a full buffer
	case producer.OutcomeCrashed:
		counts.lostInCrash += int64(n)
		counts.droppedWays.LostToClientCrash.Add(loss.countOf(n, ""))
	case producer.OutcomeTooLarge:
		counts.tooLarge += int64(n)
		counts.droppedWays.LostExpired.Add(loss.countOf(n, ""))
	default:
		counts.droppedByBuffer += int64(n)
		c.observeDrop(i, n)
		counts.droppedWays.LostToFullBuffer.Add(loss.countOf(n, ""))
	}
	if !c.topology.topics[c.producers[i].topicIndex].tracksRecords {
		c.freeRecords.add(id)
	}
}

// addUnackedRecords adds n records to those waiting for an acknowledgement from a partition.
func (c *cluster) addUnackedRecords(now sim.Time, p kafka.PartitionID, n int64) {
	v := &c.metrics.partitions[p]
	if v.unackedRecords == 0 {
		v.ackGapStart = now
	}
	v.unackedRecords += n
}

// trackBatchCompleted removes the records of an acknowledged or failed batch from those waiting for
// an acknowledgement.
func (c *cluster) trackBatchCompleted(now sim.Time, id batchID) {
	b := &c.batches[id]
	if b.outcome == batchAcked {
		c.closeAckGap(now, b.partition, id)
	}
	c.removeUnackedRecords(now, b.partition, int64(b.recordCount), id)
}

// removeUnackedRecords removes n records from those waiting for an acknowledgement from a partition.
// done is their batch, or noBatch.
func (c *cluster) removeUnackedRecords(now sim.Time, p kafka.PartitionID, n int64, done batchID) {
	v := &c.metrics.partitions[p]
	v.unackedRecords -= n
	if v.unackedRecords == 0 {
		c.closeAckGap(now, p, done)
	}
}

// closeAckGap ends the current interval in which a partition acknowledged no records, and updates
// the partition's longest such interval. done is the batch whose completion ends it, or noBatch.
func (c *cluster) closeAckGap(now sim.Time, p kafka.PartitionID, done batchID) {
	v := &c.metrics.partitions[p]
	from := max(v.ackGapStart, c.metrics.warmupEnd)
	c.partitionMeter.onAckGap(p, from, now)
	if gap := now.Sub(from); gap > v.longestAckGap || gap >= wait.MinChartedStall {
		c.recordStall(now, p, from, done)
	}
	if gap := now.Sub(from); gap > v.longestAckGap {
		v.longestAckGap = gap
		v.longestAckGapStart = from
	}
	v.ackGapStart = now
}

// trackPartitionChange updates the metrics for a newly committed partition change. A failover is
// counted as ended when the change is committed. In a real metadata log, the record's timestamp is
// earlier than the commit by the controller's append linger time.
func (c *cluster) trackPartitionChange(now sim.Time, change *kafka.MetadataChange, before *kafka.PartitionState) {
	topic := c.topology.partitions[change.Partition].topicIndex
	counts := &c.metrics.topics[topic]
	after := &change.State
	c.logMetadataChange(now, change, before)
	c.partitionMeter.onPartitionChange(now, change, before)
	c.scraper.onPartitionChange(now, change, before)
	c.checkPartitionChange(change.Partition, before, after)
	c.noteLeaderChange(now, change, before)
	if c.isPartitionNotYetCreated(change.Partition) {
		counts = &topicElectionAndISRCounts{}
	}
	switch change.Election {
	case kafka.CleanElection, kafka.PreferredElection:
		counts.cleanElections++
	case kafka.UncleanElection, kafka.LastKnownLeaderElection:
		counts.uncleanElections++
		c.trackUncleanElection(now, change.Partition)
		// Forget the last acknowledged batch, because an unclean election may lose it.
		c.metrics.partitions[change.Partition].lastAckedBatch = noBatch
	case kafka.NoElection:
	}
	if before.ISR&^after.ISR != 0 {
		counts.isrShrinks++
		c.observeShrink(now, change.Partition, before)
		c.metrics.partitions[change.Partition].outOfSyncSince = min(
			c.metrics.partitions[change.Partition].outOfSyncSince, now,
		)
	}
	if after.ISR&^before.ISR != 0 {
		counts.isrExpansions++
		c.writes.partitions[change.Partition].leaderAlone = nil
	}
	v := &c.metrics.partitions[change.Partition]
	if v.leaderFailedAt != sim.Never && !c.isPartitionNotYetCreated(change.Partition) &&
		after.Leader != kafka.NoReplica && after.LeaderEpoch != before.LeaderEpoch {
		c.metrics.failoverTimeByTopic[topic].Add(int64(now.Sub(v.leaderFailedAt)), 1)
		c.partitionMeter.onFailover(change.Partition, now.Sub(v.leaderFailedAt))
		v.leaderFailedAt = sim.Never
	}
	if after.LeaderEpoch != before.LeaderEpoch {
		c.writes.partitions[change.Partition].leaderSince = now
		c.openElectionLossWindow(now, change.Partition, before, after)
	}
	c.updateAvailability(now, change.Partition)
}

// trackBrokerFailure starts measuring the failover time of each partition that broker b leads.
func (c *cluster) trackBrokerFailure(now sim.Time, b nodeID) {
	if int(b) >= c.topology.brokerCount {
		return
	}
	for _, r := range c.replicasByBroker[b] {
		rep := &c.replicas[r]
		v := &c.metrics.partitions[rep.partition]
		if c.controlPlane.committedPartitionStates[rep.partition].Leader == rep.indexInAssignment &&
			v.leaderFailedAt == sim.Never {
			v.leaderFailedAt = now
		}
	}
}

// trackBrokerRecovery stops measuring the failover time of each partition that broker b still leads
// after recovering.
func (c *cluster) trackBrokerRecovery(b nodeID) {
	for _, r := range c.replicasByBroker[b] {
		rep := &c.replicas[r]
		if c.controlPlane.committedPartitionStates[rep.partition].Leader == rep.indexInAssignment {
			c.metrics.partitions[rep.partition].leaderFailedAt = sim.Never
		}
	}
}

// updateBrokerAvailability updates the availability metrics of every partition on a broker whose
// state has changed.
func (c *cluster) updateBrokerAvailability(now sim.Time, b nodeID) {
	for _, r := range c.replicasByBroker[b] {
		c.updateAvailability(now, c.replicas[r].partition)
	}
}

// updateAvailability adds the elapsed time to a partition's availability metrics and recomputes its
// health.
func (c *cluster) updateAvailability(now sim.Time, p kafka.PartitionID) {
	v := &c.metrics.partitions[p]
	if elapsed := now.Sub(v.healthUpdatedAt); elapsed > 0 {
		v.addUnhealthyTime(elapsed)
		if until := min(now, c.loadEndTime); v.Unavailable && until > v.healthUpdatedAt {
			v.unavailableTime += until.Sub(v.healthUpdatedAt)
		}
	}
	// Start no earlier than the scenario's time 0, so that the setup phase is not counted.
	v.healthUpdatedAt = max(now, sim.Time(prologueDuration))
	s := &c.controlPlane.committedPartitionStates[p]
	status := tally.PartitionState{
		ReplicaCount:       len(c.replicaAssignments[p]) - s.AbsentReplicas.Len(),
		AddingReplicaCount: s.AddingReplicas.Len(),
		ISRSize:            s.ISR.Len(),
		MinISR:             c.controlPlane.minISRByTopic[c.topology.partitions[p].topicIndex],
		UsesAcksAll:        v.usesAcksAll,
	}
	if s.Leader != kafka.NoReplica {
		leader := nodeID(c.replicaAssignments[p][s.Leader]) - 1
		status.HasLeader = c.net.processes[leader].up && c.net.brokers[leader].epoch != kafka.NoBrokerEpoch
		status.IsLeaderResponsive = c.isUpAndNotPaused(leader) &&
			c.net.canProducersReach(c.topology.partitions[p].topicIndex, leader)
		for i, id := range c.replicaAssignments[p] {
			b := nodeID(id) - 1
			if s.ISR.Has(kafka.ReplicaIndex(i)) && b != leader &&
				(!c.isUpAndNotPaused(b) || !c.net.canReach(b, leader)) {
				status.HasUnresponsiveFollower = true
			}
		}
	}
	v.PartitionHealth = status.Health()
	if v.UnderReplicated {
		c.metrics.activity.hasNewUnderReplication = true
	}
	if v.UnderMinISR {
		c.partitionMeter.onUnderMinISR(now, p)
	}
	c.traceOutage(now, p)
	v.underMinISRPeriod.startOrEnd(now, v.UnderMinISR, c.topology.clusterOfPartition(p).maxFollowerLag())
}

// addUnhealthyTime adds d to the timer of each unhealthy condition that the partition is in.
func (v *partitionMetrics) addUnhealthyTime(d time.Duration) {
	if v.Leaderless {
		v.leaderlessTime += d
	}
	if v.UnderReplicated {
		v.underReplicatedTime += d
	}
	if v.UnderMinISR {
		v.underMinISRTime += d
	}
}

// trackRebalancePause updates a group's longest pause with the time for which a partition had no
// consumer.
func (c *cluster) trackRebalancePause(group int, since, now sim.Time) {
	if since < sim.Time(prologueDuration) {
		return
	}
	counts := &c.metrics.groups[group]
	counts.hadRebalancePause = true
	counts.longestRebalancePause = max(counts.longestRebalancePause, now.Sub(since))
}

// countRebalances updates the number of rebalances that a group has completed since the load began.
func (c *cluster) countRebalances(now sim.Time, group int) {
	g := &c.consumers.groups[group]
	if now < sim.Time(prologueDuration) {
		g.rebalancesBeforeLoadStart = g.stateMachine.RebalanceCount()
		return
	}
	c.metrics.groups[group].rebalances = int64(g.stateMachine.RebalanceCount() - g.rebalancesBeforeLoadStart)
}

// trackLastAckedBatch stores the partition's highest batch that was acknowledged with acks=all, for
// the durability invariant.
func (c *cluster) trackLastAckedBatch(p *partitionData, epoch kafka.LeaderEpoch) {
	v := &c.metrics.partitions[p.partition]
	if c.batches[p.batch].appendCount == 0 {
		return // Ignore a batch that is in no log, because the broker mistook it for a duplicate of an abandoned one.
	}
	if (c.hadUncleanElection[p.partition] ||
		c.metrics.invariantCheckState.replicaLosses[p.partition].mayEverHaveLostCommittedRecords) &&
		epoch < c.controlPlane.committedPartitionStates[p.partition].LeaderEpoch {
		return // Ignore an acknowledgement by a former leader if the partition may have lost committed data.
	}
	end := p.fromOffset + kafka.Offset(c.batches[p.batch].recordCount)
	if v.lastAckedBatch == noBatch || end > v.lastAckedEndOffset {
		v.lastAckedBatch = p.batch
		v.lastAckedEndOffset = end
	}
}

// resetPartitionMetrics initializes the per-partition metrics and the invariant state for a new
// replication.
func (c *cluster) resetPartitionMetrics() {
	c.resetInvariantState()
	for i := range c.metrics.partitions {
		v := &c.metrics.partitions[i]
		v.leaderFailedAt = sim.Never
		v.underMinISRPeriod = noUnboundedFollowerLagPeriod()
		v.isrProposedAt = sim.Never
		v.outOfSyncSince = sim.Never
		v.uncleanElectionLossRange = emptyLossTimeRange()
		v.healthUpdatedAt = sim.Time(prologueDuration)
		v.lastAckedBatch = noBatch
	}
	for i := range c.topology.spec.Producers {
		pr := &c.topology.spec.Producers[i]
		if pr.Config.Acks == scenario.AcksAll {
			t := &c.topology.topics[pr.Topic]
			for p := range t.partitionCount {
				c.metrics.partitions[int(t.firstPartition)+p].usesAcksAll = true
			}
		}
	}
}
