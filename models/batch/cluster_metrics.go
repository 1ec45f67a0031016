package batch

import (
	"time"

	"github.com/kafkasim/kafkasim/models/kafka"
	"github.com/kafkasim/kafkasim/models/kafka/producer"
	"github.com/kafkasim/kafkasim/models/result/tally"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
	"github.com/kafkasim/kafkasim/sim/stats"
)

// tickStep is the sampling step of what changes with time: lag, members, bytes a
// second. Sampling at fixed steps is unbiased for time-weighted distributions; a
// maximum between two samples is missed by at most what grows in a step.
const tickStep = 50 * time.Millisecond

// observed is what a replication has seen.
type observed struct {
	warmupEnds sim.Time

	producers  []producerCounts
	latency    []stats.Sketch // produce.latency, by producer
	delivery   []stats.Sketch // delivery.latency, by reading
	reads      []readCounts   // by reading (groupPlan.reading)
	failover   []stats.Sketch // leader.failover, by topic
	lagRecords []stats.Sketch // by group
	lagTime    []stats.Sketch
	committed  []stats.Sketch
	members    []stats.Sketch
	memberTime []time.Duration // by group
	in, out    []stats.Sketch  // by broker
	written    []stats.Sketch
	load       loadMeter
	lagPeak    []lagPeak // by group
	acked      int64
	series     series
	age        []stats.Sketch // view.age of what is published, by who calls services

	partitions []partitionWatch
	topics     []topicCounts
	groups     []groupCounts
	checks     checks
	fencings   int64
	ticks      int64
}

// producerCounts are a producer's records (over its instances).
type producerCounts struct {
	generated, buffer, tooLarge, crashed int64
}

// topicCounts are a topic's control-plane counts.
type topicCounts struct {
	clean, unclean, shrinks, expands int64
}

// groupCounts are a group's counts.
type groupCounts struct {
	rebalances int64
	pause      time.Duration
	paused     bool
}

// readCounts are what a group read of a topic twice, or late, and what it had to do again or put aside.
type readCounts struct {
	duplicated, disordered, retried, deadLettered int64
}

// A lagPeak follows a group's lag for its drain time.
type lagPeak = tally.Peak

// A partitionWatch is the state of one partition as the ledger of time sees it.
type partitionWatch struct {
	faultAt sim.Time // its leader broke then; Never: it did not
	since   sim.Time // the flags below are true since then

	tally.Standing

	leaderlessTime, underReplicatedTime, underMinTime, unavailableTime time.Duration

	waiting   int64    // records that wait for an answer
	gapFrom   sim.Time // last answer, or when the first record began to wait
	stall     time.Duration
	stallFrom sim.Time // when the longest gap began
	all       bool     // its producers use acks=all

	freeze       freeze
	asked        sim.Time // since when its leader asks for another ISR; Never: it does not
	broken       sim.Time // since when replicas may have fallen out of step; Never: they have not
	windows      []lossWindow
	unclean      lossSpan
	copies       []lossSpan
	confirmed    batchID // the last batch that acks=all acknowledged
	confirmedEnd kafka.Offset
}

// noteGenerated counts a record.
func (c *cluster) noteGenerated(i producerID) {
	c.observed.producers[c.plan.producers[i].producer].generated++
}

// noteDropped counts a record that is lost before it was in any batch.
func (c *cluster) noteDropped(i producerID, id recordID, why producer.Outcome) {
	c.records[id].next = recordID(recordGone)
	c.tellDrop(i, id, why)
	counts := &c.observed.producers[c.plan.producers[i].producer]
	switch why { //nolint:exhaustive // a record outside of batches has no other end
	case producer.OutcomeCrashed:
		counts.crashed++
	case producer.OutcomeTooLarge:
		counts.tooLarge++
	default:
		counts.buffer++
	}
}

// recordGone marks a record that no batch has.
const recordGone int32 = -2

// noteWaiting adds n records that wait for an answer of a partition.
func (c *cluster) noteWaiting(now sim.Time, p kafka.PartitionID, n int64) {
	v := &c.observed.partitions[p]
	if v.waiting == 0 {
		v.gapFrom = now
	}
	v.waiting += n
}

// noteSettled ends the wait of a batch's records.
func (c *cluster) noteSettled(now sim.Time, id batchID) {
	b := &c.batches[id]
	v := &c.observed.partitions[b.partition]
	if b.fate == fateAcked {
		c.closeGap(now, v)
	}
	v.waiting -= int64(b.count)
	if v.waiting == 0 && b.fate != fateAcked {
		c.closeGap(now, v)
	}
}

// closeGap takes the time without an acknowledgement into the stall.
func (c *cluster) closeGap(now sim.Time, v *partitionWatch) {
	from := max(v.gapFrom, c.observed.warmupEnds)
	if gap := now.Sub(from); gap > v.stall {
		v.stall, v.stallFrom = gap, from
	}
	v.gapFrom = now
}

// noteAcked takes the latency of a batch's records.
func (c *cluster) noteAcked(now sim.Time, i producerID, id batchID) {
	s := &c.observed.latency[c.plan.producers[i].producer]
	warm := c.observed.warmupEnds
	if c.plan.producers[i].member < 0 {
		c.observed.acked += int64(c.batches[id].count)
		c.scraper.acked(c.plan.producers[i].producer, c.batches[id].count)
	}
	for r := c.batches[id].first; r >= 0; r = c.records[r].next {
		if at := c.records[r].at; at >= warm {
			s.Add(int64(now.Sub(at)), 1)
		}
	}
}

// noteProcessed counts a record that a group's application has processed.
func (c *cluster) noteProcessed(at sim.Time, group int, p *polledRecord) {
	r := &c.records[p.record]
	read := &c.plan.groups[group].partitions[p.flat]
	counts := &c.observed.reads[read.reading]
	bit := uint32(1) << c.plan.groups[group].bit
	if r.done&bit != 0 {
		counts.duplicated++
		return
	}
	r.done |= bit
	if mask := c.plan.topics[c.plan.partitions[c.batches[p.batch].partition].topic].groupBits; r.done&mask == mask && c.plan.producers[c.batches[p.batch].producer].member < 0 {
		c.observed.series.countDelivered(at)
	}
	if r.at >= c.observed.warmupEnds {
		c.observed.delivery[read.reading].Add(int64(at.Sub(r.at)), 1)
		c.meter.delivered(group, p.flat, r.at, at)
		if int(p.record) < len(c.published) {
			if x := &c.published[p.record]; x.since > 0 {
				c.observed.age[x.caller].Add(int64(at.Sub(x.since)), 1)
			}
		}
	}
	c.stages.read(group, p.batch, at)
	g := &c.consumers.groups[group]
	last := &g.order[read.pair+c.plan.producers[c.batches[p.batch].producer].writer]
	if p.record < *last {
		counts.disordered++
		c.meter.disordered(group, p.flat)
	} else {
		*last = p.record
	}
}

// noteCommitted takes a partition's newly committed registration into the counts. A
// failover ends with the commit; the time that the controller's record bears, and that
// stands in a metadata log that is read, is an append linger earlier.
func (c *cluster) noteCommitted(now sim.Time, change *kafka.Change, before *kafka.PartitionState) {
	topic := c.plan.partitions[change.Partition].topic
	counts := &c.observed.topics[topic]
	after := &change.State
	c.tellChange(now, change, before)
	c.meter.changed(now, change, before)
	c.scraper.changed(now, change, before)
	c.checkRegistration(change.Partition, before, after)
	if c.hidden(change.Partition) {
		counts = &topicCounts{}
	}
	switch change.Election {
	case kafka.CleanElection, kafka.PreferredElection:
		counts.clean++
	case kafka.UncleanElection, kafka.LastKnownLeaderElection:
		counts.unclean++
		c.noteUnclean(now, change.Partition)
		c.observed.partitions[change.Partition].confirmed = noBatch // the winner's log is the truth now
	case kafka.NoElection:
	}
	if before.ISR&^after.ISR != 0 {
		counts.shrinks++
		c.observed.partitions[change.Partition].broken = min(c.observed.partitions[change.Partition].broken, now)
	}
	if after.ISR&^before.ISR != 0 {
		counts.expands++
	}
	v := &c.observed.partitions[change.Partition]
	if v.faultAt != sim.Never && !c.hidden(change.Partition) && after.Leader != kafka.NoReplica && after.LeaderEpoch != before.LeaderEpoch {
		c.observed.failover[topic].Add(int64(now.Sub(v.faultAt)), 1)
		c.meter.failedOver(change.Partition, now.Sub(v.faultAt))
		v.faultAt = sim.Never
	}
	if after.LeaderEpoch != before.LeaderEpoch {
		c.openLossWindow(now, change.Partition, before, after)
	}
	c.reassess(now, change.Partition)
}

// noteFault remembers when the leaders on a broker broke.
func (c *cluster) noteFault(now sim.Time, b nodeID) {
	if int(b) >= c.plan.brokers {
		return
	}
	for _, r := range c.hosts[b] {
		rep := &c.replicas[r]
		v := &c.observed.partitions[rep.partition]
		if c.control.image[rep.partition].Leader == rep.index && v.faultAt == sim.Never {
			v.faultAt = now
		}
	}
}

// noteHealed forgets it where nobody else was elected.
func (c *cluster) noteHealed(_ sim.Time, b nodeID) {
	for _, r := range c.hosts[b] {
		rep := &c.replicas[r]
		if c.control.image[rep.partition].Leader == rep.index {
			c.observed.partitions[rep.partition].faultAt = sim.Never
		}
	}
}

// noteBroker looks again at the partitions on a broker that has changed.
func (c *cluster) noteBroker(now sim.Time, b nodeID) {
	for _, r := range c.hosts[b] {
		c.reassess(now, c.replicas[r].partition)
	}
}

// reassess brings a partition's measures of availability up to date.
func (c *cluster) reassess(now sim.Time, p kafka.PartitionID) {
	v := &c.observed.partitions[p]
	if elapsed := now.Sub(v.since); elapsed > 0 {
		v.charge(elapsed)
		if until := min(now, c.loadEnd); v.Unavailable && until > v.since {
			v.unavailableTime += until.Sub(v.since)
		}
	}
	v.since = max(now, sim.Time(prologue)) // what was the case before counts no more than what came of it
	s := &c.control.image[p]
	is := tally.Registered{
		Replicas: len(c.assigned[p]) - s.Absent.Len(), Adding: s.Adding.Len(), InSync: s.ISR.Len(), MinISR: c.control.minISR[c.plan.partitions[p].topic], All: v.all,
	}
	if s.Leader != kafka.NoReplica {
		leader := nodeID(c.assigned[p][s.Leader]) - 1
		is.Led = c.net.processes[leader].up && c.net.brokers[leader].epoch != kafka.NoBrokerEpoch
		is.Answers = c.answers(leader) && c.net.producersReach(c.plan.partitions[p].topic, leader)
		for i, id := range c.assigned[p] {
			if b := nodeID(id) - 1; s.ISR.Has(kafka.ReplicaIndex(i)) && b != leader && (!c.answers(b) || !c.net.reachable(b, leader)) {
				is.Silent = true
			}
		}
	}
	v.Standing = is.Standing()
	v.freeze.note(now, v.UnderMinISR, c.lossSlack())
}

// charge adds a span of time to what is the case now.
func (v *partitionWatch) charge(d time.Duration) {
	if v.Leaderless {
		v.leaderlessTime += d
	}
	if v.UnderReplicated {
		v.underReplicatedTime += d
	}
	if v.UnderMinISR {
		v.underMinTime += d
	}
}

// noteRebalancePause takes the time that a partition had no consumer.
func (c *cluster) noteRebalancePause(group int, _ flatID, since, now sim.Time) {
	if since < sim.Time(prologue) {
		return
	}
	counts := &c.observed.groups[group]
	counts.paused = true
	counts.pause = max(counts.pause, now.Sub(since))
}

// noteRebalances counts a group's completed rebalances under load.
func (c *cluster) noteRebalances(now sim.Time, group int) {
	g := &c.consumers.groups[group]
	if now < sim.Time(prologue) {
		g.counted = g.machine.Rebalances()
		return
	}
	c.observed.groups[group].rebalances = int64(g.machine.Rebalances() - g.counted)
}

// noteConfirmed remembers the last batch of a partition that was acknowledged to
// a producer with acks=all.
func (c *cluster) noteConfirmed(p *part, epoch kafka.LeaderEpoch) {
	v := &c.observed.partitions[p.partition]
	if c.batches[p.batch].appended == 0 {
		return // taken for a duplicate of one that its client had given up: never in any log
	}
	if (c.everUnclean[p.partition] || c.observed.checks.copies[p.partition].ever) && epoch < c.control.image[p.partition].LeaderEpoch {
		return // by a leader that lost records do not reach any more
	}
	if end := p.from + kafka.Offset(c.batches[p.batch].count); v.confirmed == noBatch || end > v.confirmedEnd {
		v.confirmed, v.confirmedEnd = p.batch, end
	}
}

// resetWatches begins the measures of availability.
func (c *cluster) resetWatches() {
	c.resetChecks()
	c.uncontrolled = neverFrozen()
	for i := range c.observed.partitions {
		v := &c.observed.partitions[i]
		v.faultAt = sim.Never
		v.freeze = neverFrozen()
		v.asked, v.broken = sim.Never, sim.Never
		v.unclean = nothingLost()
		v.since = sim.Time(prologue)
		v.confirmed = noBatch
	}
	for i := range c.plan.spec.Producers {
		pr := &c.plan.spec.Producers[i]
		if pr.Config.Acks == scenario.AcksAll {
			t := &c.plan.topics[pr.Topic]
			for p := range t.count {
				c.observed.partitions[int(t.first)+p].all = true
			}
		}
	}
}
