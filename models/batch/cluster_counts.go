package batch

import (
	"time"

	"github.com/kafkasim/kafkasim/models/kafka"
	"github.com/kafkasim/kafkasim/models/kafka/producer"
	"github.com/kafkasim/kafkasim/models/result/tally"
	"github.com/kafkasim/kafkasim/scenarios"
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
func (w *cluster) noteGenerated(i producerID) {
	w.observed.producers[w.plan.producers[i].producer].generated++
}

// noteDropped counts a record that is lost before it was in any batch.
func (w *cluster) noteDropped(i producerID, id recordID, why producer.Outcome) {
	w.records[id].next = recordID(recordGone)
	w.tellDrop(i, id, why)
	c := &w.observed.producers[w.plan.producers[i].producer]
	switch why { //nolint:exhaustive // a record outside of batches has no other end
	case producer.OutcomeCrashed:
		c.crashed++
	case producer.OutcomeTooLarge:
		c.tooLarge++
	default:
		c.buffer++
	}
}

// recordGone marks a record that no batch has.
const recordGone int32 = -2

// noteWaiting adds n records that wait for an answer of a partition.
func (w *cluster) noteWaiting(now sim.Time, p kafka.PartitionID, n int64) {
	v := &w.observed.partitions[p]
	if v.waiting == 0 {
		v.gapFrom = now
	}
	v.waiting += n
}

// noteSettled ends the wait of a batch's records.
func (w *cluster) noteSettled(now sim.Time, id batchID) {
	b := &w.batches[id]
	v := &w.observed.partitions[b.partition]
	if b.fate == fateAcked {
		w.closeGap(now, v)
	}
	v.waiting -= int64(b.count)
	if v.waiting == 0 && b.fate != fateAcked {
		w.closeGap(now, v)
	}
}

// closeGap takes the time without an acknowledgement into the stall.
func (w *cluster) closeGap(now sim.Time, v *partitionWatch) {
	from := max(v.gapFrom, w.observed.warmupEnds)
	if gap := now.Sub(from); gap > v.stall {
		v.stall, v.stallFrom = gap, from
	}
	v.gapFrom = now
}

// noteAcked takes the latency of a batch's records.
func (w *cluster) noteAcked(now sim.Time, i producerID, id batchID) {
	s := &w.observed.latency[w.plan.producers[i].producer]
	warm := w.observed.warmupEnds
	if w.plan.producers[i].member < 0 {
		w.observed.acked += int64(w.batches[id].count)
		w.scraper.acked(w.plan.producers[i].producer, w.batches[id].count)
	}
	for r := w.batches[id].first; r >= 0; r = w.records[r].next {
		if at := w.records[r].at; at >= warm {
			s.Add(int64(now.Sub(at)), 1)
		}
	}
}

// noteProcessed counts a record that a group's application has processed.
func (w *cluster) noteProcessed(at sim.Time, group int, p *polledRecord) {
	r := &w.records[p.record]
	read := &w.plan.groups[group].partitions[p.flat]
	c := &w.observed.reads[read.reading]
	bit := uint32(1) << w.plan.groups[group].bit
	if r.done&bit != 0 {
		c.duplicated++
		return
	}
	r.done |= bit
	if mask := w.plan.topics[w.plan.partitions[w.batches[p.batch].partition].topic].groupBits; r.done&mask == mask && w.plan.producers[w.batches[p.batch].producer].member < 0 {
		w.observed.series.countDelivered(at)
	}
	if r.at >= w.observed.warmupEnds {
		w.observed.delivery[read.reading].Add(int64(at.Sub(r.at)), 1)
		w.meter.delivered(group, p.flat, r.at, at)
		if int(p.record) < len(w.published) {
			if x := &w.published[p.record]; x.since > 0 {
				w.observed.age[x.caller].Add(int64(at.Sub(x.since)), 1)
			}
		}
	}
	w.stages.read(group, p.batch, at)
	g := &w.consumers.groups[group]
	last := &g.order[read.pair+w.plan.producers[w.batches[p.batch].producer].writer]
	if p.record < *last {
		c.disordered++
		w.meter.disordered(group, p.flat)
	} else {
		*last = p.record
	}
}

// noteCommitted takes a partition's newly committed registration into the counts. A
// failover ends with the commit; the time that the controller's record bears, and that
// stands in a metadata log that is read, is an append linger earlier.
func (w *cluster) noteCommitted(now sim.Time, change *kafka.Change, before *kafka.PartitionState) {
	topic := w.plan.partitions[change.Partition].topic
	c := &w.observed.topics[topic]
	after := &change.State
	w.tellChange(now, change, before)
	w.meter.changed(now, change, before)
	w.scraper.changed(now, change, before)
	w.checkRegistration(change.Partition, before, after)
	if w.hidden(change.Partition) {
		c = &topicCounts{}
	}
	switch change.Election {
	case kafka.CleanElection, kafka.PreferredElection:
		c.clean++
	case kafka.UncleanElection, kafka.LastKnownLeaderElection:
		c.unclean++
		w.noteUnclean(now, change.Partition)
		w.observed.partitions[change.Partition].confirmed = noBatch // the winner's log is the truth now
	case kafka.NoElection:
	}
	if before.ISR&^after.ISR != 0 {
		c.shrinks++
		w.observed.partitions[change.Partition].broken = min(w.observed.partitions[change.Partition].broken, now)
	}
	if after.ISR&^before.ISR != 0 {
		c.expands++
	}
	v := &w.observed.partitions[change.Partition]
	if v.faultAt != sim.Never && !w.hidden(change.Partition) && after.Leader != kafka.NoReplica && after.LeaderEpoch != before.LeaderEpoch {
		w.observed.failover[topic].Add(int64(now.Sub(v.faultAt)), 1)
		w.meter.failedOver(change.Partition, now.Sub(v.faultAt))
		v.faultAt = sim.Never
	}
	if after.LeaderEpoch != before.LeaderEpoch {
		w.openLossWindow(now, change.Partition, before, after)
	}
	w.reassess(now, change.Partition)
}

// noteFault remembers when the leaders on a broker broke.
func (w *cluster) noteFault(now sim.Time, b nodeID) {
	if int(b) >= w.plan.brokers {
		return
	}
	for _, r := range w.hosts[b] {
		rep := &w.replicas[r]
		v := &w.observed.partitions[rep.partition]
		if w.control.image[rep.partition].Leader == rep.index && v.faultAt == sim.Never {
			v.faultAt = now
		}
	}
}

// noteHealed forgets it where nobody else was elected.
func (w *cluster) noteHealed(_ sim.Time, b nodeID) {
	for _, r := range w.hosts[b] {
		rep := &w.replicas[r]
		if w.control.image[rep.partition].Leader == rep.index {
			w.observed.partitions[rep.partition].faultAt = sim.Never
		}
	}
}

// noteBroker looks again at the partitions on a broker that has changed.
func (w *cluster) noteBroker(now sim.Time, b nodeID) {
	for _, r := range w.hosts[b] {
		w.reassess(now, w.replicas[r].partition)
	}
}

// reassess brings a partition's measures of availability up to date.
func (w *cluster) reassess(now sim.Time, p kafka.PartitionID) {
	v := &w.observed.partitions[p]
	if elapsed := now.Sub(v.since); elapsed > 0 {
		v.charge(elapsed)
		if until := min(now, w.loadEnd); v.Unavailable && until > v.since {
			v.unavailableTime += until.Sub(v.since)
		}
	}
	v.since = max(now, sim.Time(prologue)) // what was the case before counts no more than what came of it
	s := &w.control.image[p]
	is := tally.Registered{
		Replicas: len(w.assigned[p]) - s.Absent.Len(), Adding: s.Adding.Len(), InSync: s.ISR.Len(), MinISR: w.control.minISR[w.plan.partitions[p].topic], All: v.all,
	}
	if s.Leader != kafka.NoReplica {
		leader := nodeID(w.assigned[p][s.Leader]) - 1
		is.Led = w.processes[leader].up && w.brokers[leader].epoch != kafka.NoBrokerEpoch
		is.Answers = w.answers(leader) && w.producersReach(w.plan.partitions[p].topic, leader)
		for i, id := range w.assigned[p] {
			if b := nodeID(id) - 1; s.ISR.Has(kafka.ReplicaIndex(i)) && b != leader && (!w.answers(b) || !w.reachable(b, leader)) {
				is.Silent = true
			}
		}
	}
	v.Standing = is.Standing()
	v.freeze.note(now, v.UnderMinISR, w.lossSlack())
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
func (w *cluster) noteRebalancePause(group int, _ flatID, since, now sim.Time) {
	if since < sim.Time(prologue) {
		return
	}
	c := &w.observed.groups[group]
	c.paused = true
	c.pause = max(c.pause, now.Sub(since))
}

// noteRebalances counts a group's completed rebalances under load.
func (w *cluster) noteRebalances(now sim.Time, group int) {
	g := &w.consumers.groups[group]
	if now < sim.Time(prologue) {
		g.counted = g.machine.Rebalances()
		return
	}
	w.observed.groups[group].rebalances = int64(g.machine.Rebalances() - g.counted)
}

// noteConfirmed remembers the last batch of a partition that was acknowledged to
// a producer with acks=all.
func (w *cluster) noteConfirmed(p *part, epoch kafka.LeaderEpoch) {
	v := &w.observed.partitions[p.partition]
	if w.batches[p.batch].appended == 0 {
		return // taken for a duplicate of one that its client had given up: never in any log
	}
	if (w.everUnclean[p.partition] || w.observed.checks.copies[p.partition].ever) && epoch < w.control.image[p.partition].LeaderEpoch {
		return // by a leader that lost records do not reach any more
	}
	if end := p.from + kafka.Offset(w.batches[p.batch].count); v.confirmed == noBatch || end > v.confirmedEnd {
		v.confirmed, v.confirmedEnd = p.batch, end
	}
}

// resetWatches begins the measures of availability.
func (w *cluster) resetWatches() {
	w.resetChecks()
	w.uncontrolled = neverFrozen()
	for i := range w.observed.partitions {
		v := &w.observed.partitions[i]
		v.faultAt = sim.Never
		v.freeze = neverFrozen()
		v.asked, v.broken = sim.Never, sim.Never
		v.unclean = nothingLost()
		v.since = sim.Time(prologue)
		v.confirmed = noBatch
	}
	for i := range w.plan.spec.Producers {
		pr := &w.plan.spec.Producers[i]
		if pr.Config.Acks == scenarios.AcksAll {
			t := &w.plan.topics[pr.Topic]
			for p := range t.count {
				w.observed.partitions[int(t.first)+p].all = true
			}
		}
	}
}
