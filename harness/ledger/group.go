package ledger

import (
	"fmt"
	"slices"

	"github.com/kafkasim/kafkasim/harness/journal"
	"github.com/kafkasim/kafkasim/models/result/tally"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/stats"
)

// noOwner marks a partition that is not assigned to any consumer.
const noOwner = -1

// A groupLedger holds the observed history and the statistics of one consumer group.
type groupLedger struct {
	index             int
	partitions        []Partition
	partitionIndex    map[Partition]int      // index into partitions; never iterated
	members           []memberLedger         // one entry per incarnation of a consumer process
	events            []groupEvent           // sorted by time
	nextEvent         int                    // index of the first event not yet applied
	partitionStates   []partitionState       // indexed like partitions
	initialGeneration int32                  // highest group generation before time 0
	newGenerations    map[int32]bool         // generations started after time 0; used to count rebalances
	lastSequence      map[orderingKey]uint64 // sequence number of the latest delivered record; never iterated
	groupBit          uint32

	lagRecords, lagTime, lagCommitted stats.Sketch
	memberCount                       stats.Sketch
	memberTime, longestPause          runTime
	hasPaused                         bool
	peakLag                           tally.LagPeak
	topicReads                        []readLedger // indexed like Spec.Topics
	committed                         map[Partition]int64
}

// An orderingKey identifies the records of one producer instance in one partition. Record order is
// defined only among records with the same key.
type orderingKey struct {
	partitionIndex     int
	producer, instance uint16
}

// A readLedger holds the statistics of one consumer group's reads from one topic.
type readLedger struct {
	duplicated, outOfOrder int64
	deliveryLatency        stats.Sketch
}

// A partitionState is the consumption state of one partition within a consumer group.
type partitionState struct {
	owner         int   // index into groupLedger.members, or noOwner
	needsPosition bool  // the owner has not reported its position yet
	position      int64 // offset of the next record to process
	committed     int64 // committed offset, or unknownIndex if there is none
	stopped       bool  // the partition has not been consumed since stoppedAt
	stoppedAt     runTime
	lastLagSample lagSample        // offsets at the latest high watermark sample
	uncommitted   []*journal.Entry // records processed in transactions that are still open
}

// A memberLedger describes one incarnation of a consumer process.
type memberLedger struct {
	startedAt, endedAt runTime // lifetime of the process
}

// A groupEventKind identifies the type of a groupEvent.
type groupEventKind uint8

const (
	eventJournalEntry groupEventKind = iota + 1 // a consumer wrote a journal entry
	eventPollDone
	eventMemberExit
	eventMemberPause
)

// A groupEvent is an event in the history of a consumer group.
type groupEvent struct {
	at          runTime
	kind        groupEventKind
	memberIndex int // index into groupLedger.members
	// entry is the consumer's journal entry. It is set only for eventJournalEntry.
	entry *journal.Entry
	poll  *pollResult
}

// A pollResult holds the records that one poll returned to a consumer.
type pollResult struct {
	ranges    []polledRange
	processed []*journal.Entry // journal entries of the records that were processed
}

// A polledRange is the range of offsets that a poll returned from one partition.
type polledRange struct {
	partition               Partition
	firstOffset, nextOffset int64
}

// readGroups builds the event history of every consumer group from the journals of its members.
func (a *runAnalyzer) readGroups() error {
	a.groups = make([]groupLedger, len(a.spec.Groups))
	for g := range a.groups {
		spec := &a.spec.Groups[g]
		b := &a.groups[g]
		*b = groupLedger{
			index: g, partitionIndex: map[Partition]int{}, lastSequence: map[orderingKey]uint64{}, newGenerations: map[int32]bool{}, groupBit: 1 << g,
			topicReads: make([]readLedger, len(a.spec.Topics)), committed: a.observed.Committed[g],
		}
		for _, t := range spec.Topics {
			for p := range a.spec.Topics[t].Partitions {
				at := Partition{uint16(t), int32(p)}
				b.partitionIndex[at] = len(b.partitions)
				b.partitions = append(b.partitions, at)
				b.partitionStates = append(b.partitionStates, partitionState{owner: noOwner, committed: unknownIndex})
			}
		}
		for m := 1; m <= spec.MaxMembers(); m++ {
			files := a.journalsOf(journal.RoleConsumer, g, m)
			if len(files) == 0 && m <= spec.Members {
				return fmt.Errorf("member %d of group %s has left no journal", m, spec.Name)
			}
			for _, file := range files {
				if err := a.readMember(b, m, file); err != nil {
					return fmt.Errorf("member %d of group %s: %w", m, spec.Name, err)
				}
			}
		}
		a.readPauses(b)
		slices.SortStableFunc(b.events, func(x, y groupEvent) int { return compareTimes(x.at, y.at) })
	}
	a.eachPartition(func(_ Partition, b *partitionLedger) { b.mergeInferredWatermarks() })
	return nil
}

// A memberJournalReader converts the journal of one consumer incarnation into group events.
type memberJournalReader struct {
	*runAnalyzer
	group       *groupLedger
	memberIndex int
	currentPoll *pollResult
}

// readMember adds the events from the journal of one consumer incarnation to the group's ledger.
func (a *runAnalyzer) readMember(b *groupLedger, member int, file *journal.File) error {
	r := memberJournalReader{runAnalyzer: a, group: b, memberIndex: len(b.members)}
	m := memberLedger{startedAt: a.end, endedAt: a.end}
	leaving := false
	for k := range file.Entries {
		e := &file.Entries[k]
		at := a.unixToRunTime(e.At)
		if k == 0 {
			m.startedAt = at
		}
		leaving = leaving || e.Kind == journal.Leaving || e.Kind == journal.Ended
		if at > a.end {
			continue
		}
		if e.Kind == journal.Ended {
			m.endedAt = at
		}
		if err := r.trackPoll(e); err != nil {
			return err
		}
		r.addEvent(groupEvent{at: at, kind: eventJournalEntry, entry: e})
	}
	r.finishPoll()
	if !leaving {
		m.endedAt = a.memberCrashTime(b.index, member, file)
	}
	if m.endedAt < a.end {
		r.addEvent(groupEvent{at: m.endedAt, kind: eventMemberExit})
	}
	b.members = append(b.members, m)
	return nil
}

func (r *memberJournalReader) addEvent(e groupEvent) {
	e.memberIndex = r.memberIndex
	r.group.events = append(r.group.events, e)
}

// trackPoll adds a Polled or Processed journal entry to the poll that it belongs to.
func (r *memberJournalReader) trackPoll(e *journal.Entry) error {
	switch e.Kind { //nolint:exhaustive // the others are no part of a poll
	case journal.Polled:
		if r.currentPoll != nil && r.currentPoll.isEndedBy(e) {
			r.finishPoll()
		}
		if r.currentPoll == nil {
			r.currentPoll = &pollResult{}
		}
		next := e.Offset + int64(e.Count)
		r.currentPoll.ranges = append(r.currentPoll.ranges, polledRange{partitionOf(e), e.Offset, next})
		if at := r.unixToRunTime(e.At); at >= 0 && r.hasPartition(partitionOf(e)) {
			b := r.partition(partitionOf(e))
			b.inferredWatermarks = append(b.inferredWatermarks, observedWatermark{at: at, hw: next, inferred: true})
		}
	case journal.Processed:
		if r.currentPoll == nil {
			return fmt.Errorf("it processed offset %d of partition %d without having polled it", e.Offset, e.Partition)
		}
		r.currentPoll.processed = append(r.currentPoll.processed, e)
	}
	return nil
}

// finishPoll closes the current poll. Its completion event gets the time of its last processed
// record.
func (r *memberJournalReader) finishPoll() {
	if r.currentPoll != nil && len(r.currentPoll.processed) > 0 {
		last := r.currentPoll.processed[len(r.currentPoll.processed)-1]
		r.addEvent(groupEvent{at: r.unixToRunTime(last.At), kind: eventPollDone, poll: r.currentPoll})
	}
	r.currentPoll = nil
}

// isEndedBy reports whether the Polled entry e starts a new poll instead of continuing p.
func (p *pollResult) isEndedBy(e *journal.Entry) bool {
	return len(p.processed) > 0 || slices.ContainsFunc(p.ranges, func(r polledRange) bool { return r.partition == partitionOf(e) })
}

func partitionOf(e *journal.Entry) Partition { return Partition{e.Topic, e.Partition} }

// memberCrashTime returns when a consumer process that did not shut down cleanly died. It reports a
// disturbance if no fault explains the crash.
func (a *runAnalyzer) memberCrashTime(group, member int, file *journal.File) runTime {
	last := a.lastEntryTime(file)
	at, expected := a.findKillTime(scenario.ConsumerCrash, last, func(t *scenario.Target) bool {
		return t.Kind == scenario.TargetMember && t.Group == group && t.Node == member
	})
	if !expected {
		a.addDisturbance("member %d of group %s died unasked at %s", member, a.spec.Groups[group].Name, last)
		return last
	}
	return min(at, a.end)
}

// readPauses adds an event for each time that a fault paused one of the group's consumers.
func (a *runAnalyzer) readPauses(b *groupLedger) {
	for i := range a.observed.Faults {
		f := &a.observed.Faults[i]
		s := &a.spec.Faults[f.Index]
		if s.Kind != scenario.ConsumerPause || f.At.IsZero() || s.Target.Group != b.index {
			continue
		}
		at, first := a.toRunTime(f.At), 0
		for m := 1; m <= a.spec.Groups[b.index].Members; m++ {
			incarnations := len(a.journalsOf(journal.RoleConsumer, b.index, m))
			for memberIndex := first; memberIndex < first+incarnations; memberIndex++ {
				if m == s.Target.Node && b.members[memberIndex].isRunning(at) {
					b.events = append(b.events, groupEvent{at: at, kind: eventMemberPause, memberIndex: memberIndex})
				}
			}
			first += incarnations
		}
	}
}

// isRunning reports whether the consumer process exists at the given time. A paused process counts
// as running.
func (m *memberLedger) isRunning(at runTime) bool { return m.startedAt <= at && at <= m.endedAt }

// counts returns the group's statistics, including its reads from each of the given topics.
func (b *groupLedger) counts(topics []int) tally.Group {
	s := tally.Group{
		Rebalances: int64(len(b.newGenerations)), LongestPause: b.longestPause, HasPaused: b.hasPaused, LagPeak: b.peakLag,
		LagRecords: &b.lagRecords, LagTime: &b.lagTime, LagCommitted: &b.lagCommitted,
		Members: &b.memberCount, MemberTime: b.memberTime,
	}
	for _, t := range topics {
		r := &b.topicReads[t]
		s.Consumption = append(s.Consumption, tally.TopicConsumption{Duplicated: r.duplicated, OutOfOrder: r.outOfOrder, DeliveryLatency: &r.deliveryLatency})
	}
	return s
}
