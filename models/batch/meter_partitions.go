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

// A View is what the faults of one replication did. Its times count from the scenario's start.
type View struct {
	Partitions []PartitionView // of the scenario's topics
	Fencings   int64
	End        time.Duration // when all was well again
}

// A PartitionView is what they did to one partition.
type PartitionView struct {
	Topic, Number int

	Stall Gap // the longest without an acknowledgement although a record waited; to Forever where none ever comes

	Leaderless, UnderReplicated, UnderMinISR, Unavailable time.Duration

	Shrunk   time.Duration // since the start, when the ISR first lost a copy; 0: never
	Failover time.Duration // from the first leader's end to the next one's registration; 0: there was none

	LostAcked, Truncated, Phantom, Duplicated   int64 // records
	LostUnconfirmed                             int64 // records sent with acks=0
	Clean, Preferred, Unclean, Shrinks, Expands int64 // elections and changes of the ISR

	// Long is what became of records that were made long before each instant at which a fault begins
	// or ends: in the first seconds (LongLasts) of the run, and then in as many, as long before each of
	// the others. What was under way at the instant is not among them.
	Long []Losses

	// Held is what was so just before each instant at which a fault begins or ends, and then
	// at the end of the run.
	Held []PartitionState

	Reads []ReadView // by group that reads the topic
}

// LongLasts is the time of which Long tells.
const LongLasts = 4 * time.Second

// Losses are numbers of records: those that were made, and of the acknowledged ones those that are in
// no log any more, and those that some reader has missed.
type Losses struct{ Made, Truncated, Acked int64 }

// A PartitionState is what a partition lacks, as reassess says it.
type PartitionState = tally.Standing

// A ReadView is what a group met in one partition.
type ReadView struct {
	Group      int
	Wait       Gap // the longest that a record waited from its generation until it was processed
	Silence    Gap // the longest without an answer to a fetch, whether there was a record or not
	Disordered int64
	// Visible is the last part of Wait, in which the record was below the high watermark and so counted as lag.
	Visible time.Duration
}

// A Gap is a span of time.
type Gap struct{ From, To time.Duration }

// View runs replication number as Run does, but only until all is well again: the faults are
// over, each partition has a leader and all living copies in its ISR, writers are answered and
// readers have caught up. It tells what that did to each partition.
func (r *Runner) View(ctx context.Context, number int) (View, error) {
	r.meter = newPartitionMeter(r.plane.shared.plan)
	defer func() { r.meter = nil }()
	if _, err := r.Run(ctx, number); err != nil {
		return View{}, err
	}
	w := &r.world
	return View{Partitions: r.meter.views(w), Fencings: w.cluster.observed.fencings, End: sinceStart(w.engine.Now())}, nil
}

// A partitionMeter takes down by partition what a run only counts by topic, by producer or
// by group. The world calls it where something happens; a nil one does nothing, and none
// draws, schedules or changes anything.
type partitionMeter struct {
	partitions []partitionCounts
	reads      [][]ReadView       // by group and flat partition
	answers    [][]sim.Time       // the last one to each of them
	lagging    [][]time.Duration  // how long each has had lag since its last record, in whole samples
	waiting    []sim.Time         // by partition: since when records wait at the end of the run; Never: none do
	instants   []sim.Time         // at which faults begin or end, ascending
	held       [][]PartitionState // by instant, as far as the run is, and partition
	marks      []kafka.Offset     // by partition: where its log ended when all was well
	marked     bool
}

type partitionCounts struct {
	failover, shrunk                            time.Duration
	clean, preferred, unclean, shrinks, expands int64
}

func newPartitionMeter(p *plan) *partitionMeter {
	m := &partitionMeter{partitions: make([]partitionCounts, len(p.partitions)), marks: make([]kafka.Offset, len(p.partitions))}
	m.waiting = slices.Repeat([]sim.Time{sim.Never}, len(p.partitions))
	for g := range p.groups {
		m.reads = append(m.reads, make([]ReadView, len(p.groups[g].partitions)))
		m.lagging = append(m.lagging, make([]time.Duration, len(p.groups[g].partitions)))
		m.answers = append(m.answers, make([]sim.Time, len(p.groups[g].partitions)))
	}
	for _, at := range FaultInstants(p.spec.Faults) {
		m.instants = append(m.instants, sim.Time(prologue).Add(at))
	}
	return m
}

// FaultInstants are those at which faults begin or end, ascending, each once. How long a
// rolling restart takes is not known before.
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

// failedOver takes the time that a partition took to get another leader.
func (m *partitionMeter) failedOver(p kafka.PartitionID, after time.Duration) {
	if m != nil && m.partitions[p].failover == 0 {
		m.partitions[p].failover = after
	}
}

// changed takes a partition's committed registration.
func (m *partitionMeter) changed(now sim.Time, change *kafka.Change, before *kafka.PartitionState) {
	if m == nil {
		return
	}
	c := &m.partitions[change.Partition]
	switch change.Election {
	case kafka.CleanElection:
		c.clean++
	case kafka.PreferredElection:
		c.preferred++
	case kafka.UncleanElection, kafka.LastKnownLeaderElection:
		c.unclean++
	case kafka.NoElection:
	}
	if before.ISR&^change.State.ISR != 0 {
		if c.shrinks++; c.shrunk == 0 {
			c.shrunk = sinceStart(now)
		}
	}
	if change.State.ISR&^before.ISR != 0 {
		c.expands++
	}
}

// unanswered takes since when records of a partition wait at the end of the run.
func (m *partitionMeter) unanswered(p kafka.PartitionID, since sim.Time) {
	if m != nil {
		m.waiting[p] = since
	}
}

// delivered takes a record that a group has processed for the first time.
func (m *partitionMeter) delivered(group int, flat flatID, generated, now sim.Time) {
	if m == nil {
		return
	}
	if read := &m.reads[group][flat]; now.Sub(generated) > read.Wait.To-read.Wait.From {
		read.Wait, read.Visible = Gap{From: sinceStart(generated), To: sinceStart(now)}, m.lagging[group][flat]
	}
	m.lagging[group][flat] = 0
}

// sampleLag notes the partitions in which a group has lag now.
func (m *partitionMeter) sampleLag(w *world) {
	for g := range w.plan.groups {
		for flat, read := range w.plan.groups[g].partitions {
			if rep, led := w.cluster.highWatermark(read.partition); led && rep.hw > w.cluster.processedUpTo(&w.cluster.consumers.groups[g], int32(flat)) {
				m.lagging[g][flat] += tickStep
			}
		}
	}
}

// heard takes an answer to a group's fetch.
func (m *partitionMeter) heard(group int, flat flatID, now, from sim.Time) {
	if m == nil {
		return
	}
	last := &m.answers[group][flat]
	if silence := &m.reads[group][flat].Silence; now.Sub(max(*last, from)) > silence.To-silence.From {
		*silence = Gap{From: sinceStart(max(*last, from)), To: sinceStart(now)}
	}
	*last = now
}

// disordered takes a record that a group has processed after a later one.
func (m *partitionMeter) disordered(group int, flat flatID) {
	if m != nil {
		m.reads[group][flat].Disordered++
	}
}

// longestAnswer is how long a healthy partition takes at most to answer a writer: with
// less than that no outage is left.
const longestAnswer = time.Second

// tick looks at the partitions in every sample. It says whether all is well again: it was so
// at some earlier instant, and readers have processed since then what the logs held at that one.
func (m *partitionMeter) tick(w *world, now sim.Time) bool {
	if m == nil {
		return false
	}
	m.sampleLag(w)
	for len(m.held) < len(m.instants) && m.instants[len(m.held)] <= now.Add(tickStep) {
		m.held = append(m.held, w.partitionStates())
	}
	if len(m.held) < len(m.instants) || now < m.instants[len(m.instants)-1] || !w.rollingOver() {
		return false
	}
	if !m.marked {
		away := w.stayAway()
		for p := range w.plan.partitions {
			if !w.whole(now, kafka.PartitionID(p), away) {
				return false
			}
			m.marks[p] = w.willCommit(kafka.PartitionID(p))
		}
		m.marked = true
	}
	for g := range w.plan.groups {
		for flat, read := range w.plan.groups[g].partitions {
			// A position beyond the end of the log is that of a consumer which has yet to notice a truncation.
			position := w.cluster.processedUpTo(&w.cluster.consumers.groups[g], int32(flat))
			if rep, led := w.cluster.highWatermark(read.partition); position < m.marks[read.partition] || led && position > rep.log.end {
				return false
			}
		}
	}
	return true
}

// willCommit is the offset up to which a partition's log is or will be committed, once its ISR is what it will be.
func (w *world) willCommit(p kafka.PartitionID) kafka.Offset {
	rep, led := w.cluster.highWatermark(p)
	switch {
	case !led:
		return 0
	case w.cluster.observed.partitions[p].UnderMinISR:
		return rep.hw
	}
	return rep.log.end
}

// partitionStates are those of all partitions now.
func (w *world) partitionStates() []PartitionState {
	states := make([]PartitionState, len(w.plan.partitions))
	for p := range states {
		states[p] = w.cluster.observed.partitions[p].Standing
	}
	return states
}

// rollingOver says whether no rolling restart is under way or to come.
func (w *world) rollingOver() bool {
	for i := range w.injector.faults.rolling {
		if w.plan.spec.Faults[i].Kind == scenario.RollingRestart && !w.injector.faults.rolling[i].finished {
			return false
		}
	}
	return true
}

// stayAway are the brokers that a fault has taken for good.
func (w *world) stayAway() []bool {
	away := make([]bool, w.plan.brokers)
	for i := range w.injector.faults.active {
		if w.plan.spec.Faults[i].Duration != scenario.Forever {
			continue
		}
		for _, n := range w.injector.faults.active[i].nodes {
			if int(n) < w.plan.brokers {
				away[n] = !w.cluster.answers(n) || w.plan.spec.Faults[i].Kind == scenario.BrokerStop // it answers while it shuts down
			}
		}
	}
	return away
}

// whole says whether a partition has a leader that answers, and an ISR of all copies that are
// not away for good; or whether it will never take a write again, as too few copies are left.
func (w *world) whole(now sim.Time, p kafka.PartitionID, away []bool) bool {
	s, v := &w.cluster.control.image[p], &w.cluster.observed.partitions[p]
	if s.Leader == kafka.NoReplica {
		return !slices.ContainsFunc(w.cluster.assigned[p], func(id kafka.BrokerID) bool { return !away[id-1] })
	}
	refused := v.all && v.UnderMinISR
	if v.Leaderless || (v.waiting > 0 && !refused && now.Sub(v.gapFrom) > longestAnswer) {
		return false
	}
	for i, id := range w.cluster.assigned[p] {
		if s.ISR.Has(kafka.ReplicaIndex(i)) == away[id-1] {
			return false
		}
	}
	return true
}

// views are the partitions of the scenario's topics, when the run is over.
func (m *partitionMeter) views(w *world) []PartitionView {
	m.held = append(m.held, w.partitionStates())
	views := make([]PartitionView, 0, len(w.plan.partitions))
	for p := range w.plan.partitions {
		at, c, v := &w.plan.partitions[p], &m.partitions[p], &w.cluster.observed.partitions[p]
		if w.plan.topics[at.topic].internal {
			break // they come last
		}
		view := PartitionView{
			Topic: at.topic, Number: at.number, Failover: c.failover, Shrunk: c.shrunk,
			Leaderless: v.leaderlessTime, UnderReplicated: v.underReplicatedTime, UnderMinISR: v.underMinTime, Unavailable: v.unavailableTime,
			Clean: c.clean, Preferred: c.preferred, Unclean: c.unclean, Shrinks: c.shrinks, Expands: c.expands,
			Long: make([]Losses, len(m.instants)),
		}
		if v.stall > 0 {
			view.Stall = Gap{From: sinceStart(v.stallFrom), To: sinceStart(v.stallFrom.Add(v.stall))}
		}
		if v.Unavailable && m.waiting[p] != sim.Never {
			view.Stall = Gap{From: sinceStart(m.waiting[p]), To: scenario.Forever}
		}
		for _, states := range m.held {
			view.Held = append(view.Held, states[p])
		}
		for _, r := range w.plan.topics[at.topic].readers {
			flat := r.flat + int32(at.number)
			m.heard(r.group, flat, w.engine.Now(), w.cluster.observed.warmupEnds) // who still waits for an answer
			read := m.reads[r.group][flat]
			read.Group = r.group
			view.Reads = append(view.Reads, read)
		}
		views = append(views, view)
	}
	for id := range w.cluster.batches {
		if b := &w.cluster.batches[id]; b.fate != fateCommit {
			m.countMade(w, &views[b.partition], b)
			m.countLosses(w, &views[b.partition], b)
		}
	}
	return views
}

// countMade adds the records of a batch to those that were made long before.
func (m *partitionMeter) countMade(w *world, view *PartitionView, b *batchState) {
	for r := b.first; r >= 0; r = w.cluster.records[r].next {
		if i := m.longBefore(w.cluster.records[r].at); i >= 0 {
			view.Long[i].Made++
		}
	}
}

// countLosses adds what became of a batch, after the ledger was settled and by its rules
// (settleLog, settleBatch).
func (m *partitionMeter) countLosses(w *world, view *PartitionView, b *batchState) {
	if b.found > 0 {
		view.Duplicated += int64(b.found-1) * int64(b.count)
		if b.fate == fateFailed && !b.aborted {
			view.Phantom += int64(b.count)
		}
		return
	}
	if b.fate != fateAcked || b.retired || b.aborted {
		return
	}
	mask := w.plan.topics[w.plan.partitions[b.partition].topic].groupBits
	for r := b.first; r >= 0; r = w.cluster.records[r].next {
		var lost Losses
		if b.appended > 0 {
			lost.Truncated = 1
		}
		if mask == 0 || w.cluster.records[r].done&mask != mask {
			lost.Acked = 1
		}
		if w.cluster.producer[b.producer].config.Acks == acksNone {
			view.LostUnconfirmed += lost.Acked
			continue
		}
		view.Truncated += lost.Truncated
		view.LostAcked += lost.Acked
		if i := m.longBefore(w.cluster.records[r].at); i >= 0 {
			view.Long[i].Truncated += lost.Truncated
			view.Long[i].Acked += lost.Acked
		}
	}
}

// longBefore is the instant of which a record tells that was made at a time; −1: none.
func (m *partitionMeter) longBefore(at sim.Time) int {
	if sinceStart(at) < LongLasts && len(m.instants) > 0 {
		return 0
	}
	i := sort.Search(len(m.instants), func(i int) bool { return m.instants[i].Sub(at) > LongLasts })
	if i == 0 || i == len(m.instants) || m.instants[i].Sub(at) > 2*LongLasts {
		return -1
	}
	return i
}
