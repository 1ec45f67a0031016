package batch

import (
	"context"
	"slices"
	"sort"
	"time"

	"github.com/kafkasim/kafkasim/models/kafka"
	"github.com/kafkasim/kafkasim/models/result/tally"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
)

// A FaultImpact describes the effects of the faults in one replication. Its times are measured from
// the start of the scenario.
type FaultImpact struct {
	Partitions  []PartitionImpact // partitions of the scenario's topics, without internal ones
	Fencings    int64
	RecoveredAt time.Duration // when the cluster and its clients had fully recovered
}

// A PartitionImpact describes the effects of a replication's faults on one partition.
type PartitionImpact struct {
	Topic, Number int

	Stall Interval // longest wait for an acknowledgement; ends at Forever if none ever arrives

	Leaderless, UnderReplicated, UnderMinISR, Unavailable time.Duration

	FirstShrinkAt time.Duration // when the ISR first shrank, or 0 if it never did
	Failover      time.Duration // time from the first leader's failure to the next election, or 0

	LostAcked, Truncated, Phantom, Duplicated                                    int64 // numbers of records
	LostUnconfirmed                                                              int64 // lost records that were sent with acks=0
	CleanElections, PreferredElections, UncleanElections, ISRShrinks, ISRExpands int64 // numbers of elections and ISR changes

	// SteadyLosses holds, for each instant at which a fault begins or ends, the losses among
	// records generated well before it, which excludes records in flight at the instant. The first
	// entry covers the first SteadyWindow of the run. Each later entry covers a window of the same
	// length that ends one SteadyWindow before its instant.
	SteadyLosses []Losses

	// States holds the partition's state just before each instant at which a fault begins or ends,
	// followed by its state at the end of the run.
	States []PartitionState

	Groups []GroupImpact // one entry per group that reads the topic
}

// SteadyWindow is the length of each window in PartitionImpact.SteadyLosses.
const SteadyWindow = 4 * time.Second

// Losses counts the records generated in a window, the acknowledged ones among them that are no
// longer in the log, and the acknowledged ones that at least one group never received.
type Losses struct{ Generated, Truncated, LostAcked int64 }

// A PartitionState describes a partition's health, such as whether it is leaderless or
// under-replicated.
type PartitionState = tally.PartitionHealth

// A GroupImpact describes the effects of the faults on one consumer group in one partition.
type GroupImpact struct {
	Group           int
	LongestWait     Interval // longest time from a record's generation to its processing
	LongestFetchGap Interval // longest time without a fetch response, even an empty one
	OutOfOrder      int64
	// VisibleLag is the final part of LongestWait, in which the record was below the high watermark
	// and so counted as lag.
	VisibleLag time.Duration
}

// An Interval is a span of time, measured from the start of the scenario.
type Interval struct{ From, To time.Duration }

// MeasureImpact runs the given replication as Run does, but stops at full recovery, and returns the
// impact on each partition. Recovery is complete when the faults are over, each partition has a
// leader and all live replicas in its ISR, producers get acknowledgements, and consumers have
// caught up.
func (r *Runner) MeasureImpact(ctx context.Context, number int) (FaultImpact, error) {
	r.partitionMeter = newPartitionMeter(r.model.prepared.plan)
	defer func() { r.partitionMeter = nil }()
	if _, err := r.Run(ctx, number); err != nil {
		return FaultImpact{}, err
	}
	w := &r.world
	return FaultImpact{Partitions: r.partitionMeter.partitionImpacts(w), Fencings: w.cluster.metrics.fencingCount, RecoveredAt: sinceStart(w.engine.Now())}, nil
}

// A partitionMeter measures per partition what a normal run counts only per topic, producer or
// group. A nil meter does nothing. The meter never draws random numbers, schedules events or
// changes the world.
type partitionMeter struct {
	partitions          []partitionCounts
	groupImpacts        [][]GroupImpact    // indexed by group and flat partition
	lastFetchResponseAt [][]sim.Time       // time of the last fetch response, by group and flat partition
	lagDurations        [][]time.Duration  // time with lag since the last processed record, by group and flat partition
	waitingSince        []sim.Time         // by partition, since when records are unacknowledged at the end of the run, or Never
	faultInstants       []sim.Time         // times at which faults begin or end, in ascending order
	states              [][]PartitionState // indexed by fault instant reached so far, then by partition
	recoveryOffsets     []kafka.Offset     // by partition, the offset that consumers must reach for full recovery
	hasRecoveryOffsets  bool
}

type partitionCounts struct {
	failover, firstShrinkAt                                                      time.Duration
	cleanElections, preferredElections, uncleanElections, isrShrinks, isrExpands int64
}

func newPartitionMeter(p *topology) *partitionMeter {
	m := &partitionMeter{partitions: make([]partitionCounts, len(p.partitions)), recoveryOffsets: make([]kafka.Offset, len(p.partitions))}
	m.waitingSince = slices.Repeat([]sim.Time{sim.Never}, len(p.partitions))
	for g := range p.groups {
		m.groupImpacts = append(m.groupImpacts, make([]GroupImpact, len(p.groups[g].partitions)))
		m.lagDurations = append(m.lagDurations, make([]time.Duration, len(p.groups[g].partitions)))
		m.lastFetchResponseAt = append(m.lastFetchResponseAt, make([]sim.Time, len(p.groups[g].partitions)))
	}
	for _, at := range FaultInstants(p.spec.Faults) {
		m.faultInstants = append(m.faultInstants, sim.Time(prologueDuration).Add(at))
	}
	return m
}

// FaultInstants returns the distinct times at which faults begin or end, in ascending order. It
// omits the end of a rolling restart, which is not known in advance.
func FaultInstants(faults []scenario.Fault) []time.Duration {
	instants := make([]time.Duration, 0, 2*len(faults))
	for i := range faults {
		f := &faults[i]
		instants = append(instants, f.At)
		if f.Duration != scenario.Forever && f.Kind != scenario.RollingRestart {
			instants = append(instants, f.At+f.Duration)
		}
	}
	slices.Sort(instants)
	return slices.Compact(instants)
}

// onFailover records the duration of a partition's first failover.
func (m *partitionMeter) onFailover(p kafka.PartitionID, after time.Duration) {
	if m != nil && m.partitions[p].failover == 0 {
		m.partitions[p].failover = after
	}
}

// onPartitionChange counts the election and ISR changes in a committed partition record.
func (m *partitionMeter) onPartitionChange(now sim.Time, change *kafka.Change, before *kafka.PartitionState) {
	if m == nil {
		return
	}
	c := &m.partitions[change.Partition]
	switch change.Election {
	case kafka.CleanElection:
		c.cleanElections++
	case kafka.PreferredElection:
		c.preferredElections++
	case kafka.UncleanElection, kafka.LastKnownLeaderElection:
		c.uncleanElections++
	case kafka.NoElection:
	}
	if before.ISR&^change.State.ISR != 0 {
		if c.isrShrinks++; c.firstShrinkAt == 0 {
			c.firstShrinkAt = sinceStart(now)
		}
	}
	if change.State.ISR&^before.ISR != 0 {
		c.isrExpands++
	}
}

// setWaitingSince records since when a partition's records have been unacknowledged at the end of
// the run.
func (m *partitionMeter) setWaitingSince(p kafka.PartitionID, since sim.Time) {
	if m != nil {
		m.waitingSince[p] = since
	}
}

// onDelivered updates a group's longest wait when it processes a record for the first time.
func (m *partitionMeter) onDelivered(group int, flat groupPartitionID, generated, now sim.Time) {
	if m == nil {
		return
	}
	if read := &m.groupImpacts[group][flat]; now.Sub(generated) > read.LongestWait.To-read.LongestWait.From {
		read.LongestWait, read.VisibleLag = Interval{From: sinceStart(generated), To: sinceStart(now)}, m.lagDurations[group][flat]
	}
	m.lagDurations[group][flat] = 0
}

// sampleLag adds one sampling interval to each partition in which a group currently has lag.
func (m *partitionMeter) sampleLag(w *world) {
	for g := range w.topology.groups {
		for flat, read := range w.topology.groups[g].partitions {
			if rep, hasLeader := w.cluster.leaderOf(read.partition); hasLeader && rep.hw > w.cluster.processedOffset(&w.cluster.consumers.groups[g], int32(flat)) {
				m.lagDurations[g][flat] += sampleInterval
			}
		}
	}
}

// onFetchResponse updates the longest gap between fetch responses for a group's partition. Time
// before from is ignored.
func (m *partitionMeter) onFetchResponse(group int, flat groupPartitionID, now, from sim.Time) {
	if m == nil {
		return
	}
	last := &m.lastFetchResponseAt[group][flat]
	if silence := &m.groupImpacts[group][flat].LongestFetchGap; now.Sub(max(*last, from)) > silence.To-silence.From {
		*silence = Interval{From: sinceStart(max(*last, from)), To: sinceStart(now)}
	}
	*last = now
}

// onOutOfOrder counts a record that a group has processed after a later one.
func (m *partitionMeter) onOutOfOrder(group int, flat groupPartitionID) {
	if m != nil {
		m.groupImpacts[group][flat].OutOfOrder++
	}
}

// maxHealthyAckLatency is the longest time that a healthy partition takes to acknowledge a write. A
// shorter wait does not count as an outage.
const maxHealthyAckLatency = time.Second

// tick samples the partitions and reports whether recovery is complete: all partitions were healthy
// at some instant, and consumers have since processed everything that the logs contained at that
// instant.
func (m *partitionMeter) tick(w *world, now sim.Time) bool {
	if m == nil {
		return false
	}
	m.sampleLag(w)
	for len(m.states) < len(m.faultInstants) && m.faultInstants[len(m.states)] <= now.Add(sampleInterval) {
		m.states = append(m.states, w.partitionStates())
	}
	if len(m.states) < len(m.faultInstants) || now < m.faultInstants[len(m.faultInstants)-1] || !w.areRollingRestartsDone() {
		return false
	}
	if !m.hasRecoveryOffsets {
		down := w.permanentlyDownBrokers()
		for p := range w.topology.partitions {
			if !w.isPartitionRecovered(now, kafka.PartitionID(p), down) {
				return false
			}
			m.recoveryOffsets[p] = w.eventualHighWatermark(kafka.PartitionID(p))
		}
		m.hasRecoveryOffsets = true
	}
	for g := range w.topology.groups {
		for flat, read := range w.topology.groups[g].partitions {
			// A position beyond the end of the log means that the consumer has not noticed a
			// truncation yet.
			position := w.cluster.processedOffset(&w.cluster.consumers.groups[g], int32(flat))
			if rep, hasLeader := w.cluster.leaderOf(read.partition); position < m.recoveryOffsets[read.partition] || hasLeader && position > rep.log.end {
				return false
			}
		}
	}
	return true
}

// eventualHighWatermark returns the offset up to which a partition's current log is committed, or
// will be once its ISR is stable.
func (w *world) eventualHighWatermark(p kafka.PartitionID) kafka.Offset {
	rep, hasLeader := w.cluster.leaderOf(p)
	switch {
	case !hasLeader:
		return 0
	case w.cluster.metrics.partitions[p].UnderMinISR:
		return rep.hw
	}
	return rep.log.end
}

// partitionStates returns the current state of every partition.
func (w *world) partitionStates() []PartitionState {
	states := make([]PartitionState, len(w.topology.partitions))
	for p := range states {
		states[p] = w.cluster.metrics.partitions[p].PartitionHealth
	}
	return states
}

// areRollingRestartsDone reports whether all of the scenario's rolling restarts have finished.
func (w *world) areRollingRestartsDone() bool {
	for i := range w.injector.faults.rolling {
		if w.topology.spec.Faults[i].Kind == scenario.RollingRestart && !w.injector.faults.rolling[i].finished {
			return false
		}
	}
	return true
}

// permanentlyDownBrokers reports, for each broker, whether a fault has taken it down permanently.
func (w *world) permanentlyDownBrokers() []bool {
	down := make([]bool, w.topology.brokerCount)
	for i := range w.injector.faults.active {
		if w.topology.spec.Faults[i].Duration != scenario.Forever {
			continue
		}
		for _, n := range w.injector.faults.active[i].nodes {
			if int(n) < w.topology.brokerCount {
				down[n] = !w.cluster.isResponsive(n) || w.topology.spec.Faults[i].Kind == scenario.BrokerStop // a stopping broker still responds
			}
		}
	}
	return down
}

// isPartitionRecovered reports whether a partition has a responsive leader and an ISR of exactly
// the replicas that are not permanently down. It also returns true if too few replicas remain for
// the partition ever to accept a write again.
func (w *world) isPartitionRecovered(now sim.Time, p kafka.PartitionID, down []bool) bool {
	s, v := &w.cluster.controlPlane.image[p], &w.cluster.metrics.partitions[p]
	if s.Leader == kafka.NoReplica {
		return !slices.ContainsFunc(w.cluster.assignments[p], func(id kafka.BrokerID) bool { return !down[id-1] })
	}
	rejectsWrites := v.usesAcksAll && v.UnderMinISR
	if v.Leaderless || (v.unackedRecords > 0 && !rejectsWrites && now.Sub(v.ackGapStart) > maxHealthyAckLatency) {
		return false
	}
	for i, id := range w.cluster.assignments[p] {
		if s.ISR.Has(kafka.ReplicaIndex(i)) == down[id-1] {
			return false
		}
	}
	return true
}

// partitionImpacts returns the impact on each partition of the scenario's topics at the end of the
// run.
func (m *partitionMeter) partitionImpacts(w *world) []PartitionImpact {
	m.states = append(m.states, w.partitionStates())
	impacts := make([]PartitionImpact, 0, len(w.topology.partitions))
	for p := range w.topology.partitions {
		at, c, v := &w.topology.partitions[p], &m.partitions[p], &w.cluster.metrics.partitions[p]
		if w.topology.topics[at.topic].internal {
			break // internal topics come last
		}
		impact := PartitionImpact{
			Topic: at.topic, Number: at.number, Failover: c.failover, FirstShrinkAt: c.firstShrinkAt,
			Leaderless: v.leaderlessTime, UnderReplicated: v.underReplicatedTime, UnderMinISR: v.underMinISRTime, Unavailable: v.unavailableTime,
			CleanElections: c.cleanElections, PreferredElections: c.preferredElections, UncleanElections: c.uncleanElections, ISRShrinks: c.isrShrinks, ISRExpands: c.isrExpands,
			SteadyLosses: make([]Losses, len(m.faultInstants)),
		}
		if v.longestStall > 0 {
			impact.Stall = Interval{From: sinceStart(v.longestStallStart), To: sinceStart(v.longestStallStart.Add(v.longestStall))}
		}
		if v.Unavailable && m.waitingSince[p] != sim.Never {
			impact.Stall = Interval{From: sinceStart(m.waitingSince[p]), To: scenario.Forever}
		}
		for _, states := range m.states {
			impact.States = append(impact.States, states[p])
		}
		for _, r := range w.topology.topics[at.topic].subscribers {
			flat := r.firstGroupPartition + int32(at.number)
			m.onFetchResponse(r.group, flat, w.engine.Now(), w.cluster.metrics.warmupEnd) // closes the gap of a consumer that is still waiting
			read := m.groupImpacts[r.group][flat]
			read.Group = r.group
			impact.Groups = append(impact.Groups, read)
		}
		impacts = append(impacts, impact)
	}
	for id := range w.cluster.batches {
		if b := &w.cluster.batches[id]; b.outcome != batchGroupRecord {
			m.countGenerated(w, &impacts[b.partition], b)
			m.countLosses(w, &impacts[b.partition], b)
		}
	}
	return impacts
}

// countGenerated counts the records of a batch that were generated in a steady window.
func (m *partitionMeter) countGenerated(w *world, impact *PartitionImpact, b *batchState) {
	for r := b.firstRecord; r >= 0; r = w.cluster.records[r].next {
		if i := m.steadyWindowOf(w.cluster.records[r].createdAt); i >= 0 {
			impact.SteadyLosses[i].Generated++
		}
	}
}

// countLosses adds a batch's lost and duplicated records to a partition's impact. It must be called
// after the ledger is settled, and follows the rules of settleLog and settleBatch.
func (m *partitionMeter) countLosses(w *world, impact *PartitionImpact, b *batchState) {
	if b.finalLogCount > 0 {
		impact.Duplicated += int64(b.finalLogCount-1) * int64(b.recordCount)
		if b.outcome == batchFailed && !b.aborted {
			impact.Phantom += int64(b.recordCount)
		}
		return
	}
	if b.outcome != batchAcked || b.deletedByRetention || b.aborted {
		return
	}
	mask := w.topology.topics[w.topology.partitions[b.partition].topic].groupMask
	for r := b.firstRecord; r >= 0; r = w.cluster.records[r].next {
		var lost Losses
		if b.appendCount > 0 {
			lost.Truncated = 1
		}
		if mask == 0 || w.cluster.records[r].processedBy&mask != mask {
			lost.LostAcked = 1
		}
		if w.cluster.producers[b.producer].config.Acks == acksNone {
			impact.LostUnconfirmed += lost.LostAcked
			continue
		}
		impact.Truncated += lost.Truncated
		impact.LostAcked += lost.LostAcked
		if i := m.steadyWindowOf(w.cluster.records[r].createdAt); i >= 0 {
			impact.SteadyLosses[i].Truncated += lost.Truncated
			impact.SteadyLosses[i].LostAcked += lost.LostAcked
		}
	}
}

// steadyWindowOf returns the index of the steady window (see PartitionImpact.SteadyLosses) that
// contains time at, or -1 if there is none.
func (m *partitionMeter) steadyWindowOf(at sim.Time) int {
	if sinceStart(at) < SteadyWindow && len(m.faultInstants) > 0 {
		return 0
	}
	i := sort.Search(len(m.faultInstants), func(i int) bool { return m.faultInstants[i].Sub(at) > SteadyWindow })
	if i == 0 || i == len(m.faultInstants) || m.faultInstants[i].Sub(at) > 2*SteadyWindow {
		return -1
	}
	return i
}
