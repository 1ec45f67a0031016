package ledger

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/kafkasim/kafkasim/harness/metadatalog"
	"github.com/kafkasim/kafkasim/models/result/tally"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/stats"
)

// maxGroups is the largest supported number of consumer groups. Each record tracks groups in a
// 32-bit mask.
const maxGroups = 32

// compareTimes orders two times for sorting and binary search.
func compareTimes(x, y runTime) int { return cmp.Compare(x, y) }

// A topicLedger holds the observed history and the statistics of one topic.
type topicLedger struct {
	partitions    []partitionLedger
	hasAcksAll    bool   // at least one producer of the topic uses acks=all
	groupMask     uint32 // bit mask of the groups that consume the topic
	failoverTimes stats.Sketch

	cleanElections, uncleanElections, isrShrinks, isrExpansions int64
}

// A partitionLedger holds the observed history and the statistics of one partition.
type partitionLedger struct {
	intervals    []stateInterval // contiguous from time 0 to the end of the run
	longestStall runTime

	leaderlessTime, underReplicatedTime, underMinISRTime, unavailableTime runTime

	log                finalLog
	watermarks         []observedWatermark // sorted by time
	inferredWatermarks []observedWatermark // derived from consumer polls; emptied by mergeInferredWatermarks
	hw                 int64               // latest high watermark from the registered leader
	nextWatermark      int
	intervalIndex      int
	pendingChanges     []pendingChange
}

// A stateInterval is a period in which a partition's leader and health did not change.
type stateInterval struct {
	from   runTime
	leader int32
	epoch  int32

	tally.PartitionHealth
	unresponsive bool // the partition has no leader that responds to clients
}

// An observedWatermark is a high watermark that a broker reported or that was inferred from a
// consumer's poll. Polls give a lower bound, because consumers never receive records at or above
// the high watermark.
type observedWatermark struct {
	at       runTime
	leader   int32
	hw       int64
	inferred bool
}

// A partitionChange is a change to a partition's metadata, with the time at which it was committed.
type partitionChange struct {
	at     runTime
	change *metadatalog.Change
}

// readPartitions reconstructs the state and the high watermarks of every partition over the run.
func (a *runAnalyzer) readPartitions() error {
	a.topics = make([]topicLedger, len(a.spec.Topics))
	for t := range a.spec.Topics {
		a.topics[t].partitions = make([]partitionLedger, a.spec.Topics[t].Partitions)
	}
	for p := range a.spec.Producers {
		if a.spec.Producers[p].Config.Acks == scenario.AcksAll {
			a.topics[a.spec.Producers[p].Topic].hasAcksAll = true
		}
	}
	for g := range a.spec.Groups {
		if w := a.spec.Groups[g].Writer; w != nil && w.Config.Acks == scenario.AcksAll {
			a.topics[w.Topic].hasAcksAll = true
		}
	}
	if n := len(a.spec.Groups); n > maxGroups {
		return fmt.Errorf("%d groups; at most %d are told apart", n, maxGroups)
	}
	for g := range a.spec.Groups {
		for _, t := range a.spec.Groups[g].Topics {
			a.topics[t].groupMask |= 1 << g
		}
	}
	changes := a.partitionChanges()
	a.eachPartition(func(at Partition, _ *partitionLedger) {
		a.replayPartition(int(at.Topic), int(at.Partition), changes[at.Topic][at.Partition])
	})
	for i := range a.observed.Watermarks {
		w := &a.observed.Watermarks[i]
		if a.hasPartition(w.Partition) {
			pl := a.partition(w.Partition)
			pl.watermarks = append(pl.watermarks, observedWatermark{at: a.toRunTime(w.At), leader: int32(w.Leader), hw: w.HW})
		}
	}
	a.eachPartition(func(_ Partition, b *partitionLedger) {
		slices.SortStableFunc(b.watermarks, func(x, y observedWatermark) int { return compareTimes(x.at, y.at) })
	})
	return nil
}

// partitionChanges returns the metadata changes up to the end of the run, indexed by topic and
// partition. A metadata record is timestamped when the controller creates it, but it is written,
// and so takes effect, one append linger later.
func (a *runAnalyzer) partitionChanges() [][][]partitionChange {
	linger := a.spec.Clusters[0].Config.QuorumAppendLinger
	index := map[string]int{}
	changes := make([][][]partitionChange, len(a.spec.Topics))
	for t := range a.spec.Topics {
		index[a.spec.Topics[t].Name] = t
		changes[t] = make([][]partitionChange, a.spec.Topics[t].Partitions)
	}
	for i := range a.observed.MetadataHistory.Changes {
		c := &a.observed.MetadataHistory.Changes[i]
		if c.Kind != metadatalog.PartitionRegistered && c.Kind != metadatalog.PartitionChanged {
			continue
		}
		t, inScenario := index[c.Topic]
		at := a.toRunTime(c.At) + linger
		if inScenario && int(c.Partition) < len(changes[t]) && at <= a.end {
			changes[t][c.Partition] = append(changes[t][c.Partition], partitionChange{at, c})
		}
	}
	return changes
}

// replayPartition replays the metadata changes of partition p of topic t. It counts elections and
// ISR changes and builds the partition's state intervals.
func (a *runAnalyzer) replayPartition(t, p int, changes []partitionChange) {
	pl, topic := &a.topics[t].partitions[p], &a.topics[t]
	for _, m := range changes {
		if m.at < 0 {
			continue
		}
		elected, unclean := m.change.Election()
		switch {
		case unclean:
			topic.uncleanElections++
		case elected:
			topic.cleanElections++
		}
		if m.change.ShrinksISR() {
			topic.isrShrinks++
		}
		if m.change.ExpandsISR() {
			topic.isrExpansions++
		}
	}
	a.measureFailovers(topic, changes)
	boundaries := []runTime{0}
	for _, m := range changes {
		boundaries = append(boundaries, max(m.at, 0))
	}
	boundaries = append(boundaries, a.faults.changeTimes...)
	slices.Sort(boundaries)
	next := 0
	state := metadatalog.PartitionRegistration{Leader: metadatalog.NoLeader}
	for _, at := range slices.Compact(boundaries) {
		if at < 0 || at >= a.end {
			continue
		}
		for next < len(changes) && changes[next].at <= at {
			state = changes[next].change.PartitionRegistration
			next++
		}
		pl.intervals = append(pl.intervals, a.newStateInterval(t, at, &state))
	}
	for i := range pl.intervals {
		until := a.end
		if i+1 < len(pl.intervals) {
			until = pl.intervals[i+1].from
		}
		pl.addIntervalTime(&pl.intervals[i], until, a.loadEnd)
	}
}

// newStateInterval returns the partition state that results from registration r and the faults
// active at the given time.
func (a *runAnalyzer) newStateInterval(topic int, at runTime, r *metadatalog.PartitionRegistration) stateInterval {
	w := &a.faults
	s := stateInterval{from: at, leader: r.Leader, epoch: r.LeaderEpoch, unresponsive: true}
	state := tally.PartitionState{Replicas: len(r.Replicas), AddingReplicas: len(r.AddingReplicas), InSync: len(r.ISR), MinISR: a.minISRAt(topic, at), AcksAll: a.topics[topic].hasAcksAll}
	if leader := int(r.Leader); r.Leader != metadatalog.NoLeader && w.canLead(leader, at) {
		state.HasLeader = true
		state.LeaderResponds = w.isResponsive(leader, at) && w.isReachable(clientsNodeID, leader, at)
		s.unresponsive = !state.LeaderResponds
		for _, b := range r.ISR {
			if int(b) != leader && (!w.isResponsive(int(b), at) || !w.isReachable(int(b), leader, at)) {
				state.HasUnresponsiveFollower = true
			}
		}
	}
	s.PartitionHealth = state.Health()
	return s
}

// addIntervalTime adds the length of s to the total of each unhealthy state that s was in.
// Unavailability counts only until loadEnd, because no writes are attempted after that.
func (b *partitionLedger) addIntervalTime(s *stateInterval, until, loadEnd runTime) {
	length := until - s.from
	if s.Leaderless {
		b.leaderlessTime += length
	}
	if s.UnderReplicated {
		b.underReplicatedTime += length
	}
	if s.UnderMinISR {
		b.underMinISRTime += length
	}
	if s.Unavailable {
		b.unavailableTime += max(0, min(until, loadEnd)-s.from)
	}
}

// measureFailovers records the time from each failure of a partition's leader until a new leader is
// registered. Nothing is recorded if the old leader recovers first.
func (a *runAnalyzer) measureFailovers(topic *topicLedger, changes []partitionChange) {
	leader := metadatalog.NoLeader
	failedAt, leaderFailed := runTime(0), false
	next := 0
	applyTransitions := func(until runTime) {
		for ; next < len(a.faults.transitions) && a.faults.transitions[next].at <= until; next++ {
			b := &a.faults.transitions[next]
			switch {
			case int32(b.node) != leader:
			case b.recovered:
				leaderFailed = false
			case !leaderFailed:
				failedAt, leaderFailed = b.at, true
			}
		}
	}
	for _, m := range changes {
		applyTransitions(m.at)
		c := m.change
		if leaderFailed && c.Leader != metadatalog.NoLeader && c.LeaderEpoch != c.Previous.LeaderEpoch {
			topic.failoverTimes.Add(int64(m.at-failedAt), 1)
			leaderFailed = false
		}
		leader = c.Leader
	}
}

// countFencings returns how many times a broker was fenced because its session timed out. It
// excludes the fencing that completes a controlled shutdown.
func (a *runAnalyzer) countFencings() (n int64) {
	linger := a.spec.Clusters[0].Config.QuorumAppendLinger
	for i := range a.observed.MetadataHistory.Changes {
		c := &a.observed.MetadataHistory.Changes[i]
		if at := a.toRunTime(c.At); c.Kind == metadatalog.BrokerFenced && !c.InControlledShutdown && at >= 0 && at+linger <= a.end {
			n++
		}
	}
	return n
}

// intervalAt returns the state interval that contains now. Successive calls must not go back in
// time.
func (b *partitionLedger) intervalAt(now runTime) *stateInterval {
	for b.intervalIndex+1 < len(b.intervals) && b.intervals[b.intervalIndex+1].from <= now {
		b.intervalIndex++
	}
	return &b.intervals[b.intervalIndex]
}

// advanceWatermark sets hw to the latest high watermark from the registered leader as of now. It
// ignores reports from a former leader that has not yet learned of its replacement.
func (b *partitionLedger) advanceWatermark(now runTime) {
	for b.nextWatermark < len(b.watermarks) && b.watermarks[b.nextWatermark].at <= now {
		m := &b.watermarks[b.nextWatermark]
		switch {
		case m.inferred:
			b.hw = max(b.hw, m.hw)
		case m.at < 0 || b.intervalAt(m.at).leader == m.leader:
			b.hw = m.hw
		}
		b.nextWatermark++
	}
	b.intervalAt(now)
}

// mergeInferredWatermarks adds the high watermarks inferred from consumer polls to the reported
// ones. High watermarks are polled only every 50 ms, and in that time a consumer may read
// everything that a jump of the high watermark made visible. A read from a former leader is
// discarded; it is recognized by the registered leader's next high watermark being lower.
func (b *partitionLedger) mergeInferredWatermarks() {
	byTime := func(x, y observedWatermark) int { return compareTimes(x.at, y.at) }
	slices.SortStableFunc(b.inferredWatermarks, byTime)
	var accepted []observedWatermark
	next, current := 0, 0
	for _, r := range b.inferredWatermarks {
		for current+1 < len(b.intervals) && b.intervals[current+1].from <= r.at {
			current++
		}
		for next < len(b.watermarks) && (b.watermarks[next].at < r.at || b.watermarks[next].leader != b.intervals[current].leader) {
			next++
		}
		if next < len(b.watermarks) && b.watermarks[next].hw >= r.hw {
			accepted = append(accepted, r)
		}
	}
	b.watermarks = append(b.watermarks, accepted...)
	slices.SortStableFunc(b.watermarks, byTime)
	b.inferredWatermarks = nil
}

// counts returns the topic's statistics, aggregated over its partitions.
func (t *topicLedger) counts() tally.Topic {
	s := tally.Topic{CleanElections: t.cleanElections, UncleanElections: t.uncleanElections, ISRShrinks: t.isrShrinks, ISRExpands: t.isrExpansions, Failover: &t.failoverTimes}
	for p := range t.partitions {
		b := &t.partitions[p]
		s.Stall = max(s.Stall, b.longestStall)
		s.Leaderless += b.leaderlessTime
		s.UnderReplicated += b.underReplicatedTime
		s.UnderMinISR += b.underMinISRTime
		s.Unavailable += b.unavailableTime
	}
	return s
}
