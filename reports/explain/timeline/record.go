package timeline

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/result/eventlog"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/format"
)

func (tl *builder) producerOf(id int32) *scenario.Producer {
	return &tl.Spec.Producers[tl.Producers[tl.Records[id].Producer].ScenarioProducerIndex]
}

// maxListedSendAttempts is how many of the first attempts to send a batch are shown in the
// timeline. The last attempt is always shown as well.
const maxListedSendAttempts = 3

// addSendSteps adds the attempts to send a batch up to the given time, with their failures. It
// returns the number of attempts.
func (tl *builder) addSendSteps(batch int32, until time.Duration) int {
	var sends []eventlog.BatchSend
	for i := range tl.BatchSends {
		if s := &tl.BatchSends[i]; s.Batch == batch && s.At <= until {
			sends = append(sends, *s)
		}
	}
	b := &tl.Batches[batch]
	for i, s := range sends {
		if i >= maxListedSendAttempts && i < len(sends)-1 {
			continue
		}
		text := fmt.Sprintf("the record is sent to broker %d, in a batch of %s for %s", tl.ServerID(s.Broker),
			format.Count(b.RecordCount, "record"), tl.Partitions[b.Partition].Name)
		if i > 0 {
			text = fmt.Sprintf("the record is sent again, to broker %d", tl.ServerID(s.Broker))
		}
		if i == len(sends)-1 && i > maxListedSendAttempts {
			text += fmt.Sprintf(" (attempt %d)", i+1)
		}
		tl.addStep(s.At, "%s", text)
		if i < maxListedSendAttempts || i == len(sends)-1 {
			next := until
			if i+1 < len(sends) {
				next = sends[i+1].At
			}
			tl.addSendFailureStep(&s, next)
		}
	}
	return len(sends)
}

// addSendFailureStep adds to the timeline the error response or disconnect that made a send attempt
// fail. next is the time of the following attempt, after which events are ignored.
func (tl *builder) addSendFailureStep(s *eventlog.BatchSend, next time.Duration) {
	for i := range tl.ProduceResponses {
		a := &tl.ProduceResponses[i]
		if a.Batch == s.Batch && a.Broker == s.Broker && a.At > s.At && a.At <= next {
			if a.Error != "" {
				tl.addStep(a.At, "broker %d responds with %s", tl.ServerID(a.Broker), a.Error)
			}
			return
		}
	}
	for i := range tl.Disconnects {
		d := &tl.Disconnects[i]
		if d.Producer != s.Producer || d.Broker != s.Broker || d.At <= s.At || d.At > next {
			continue
		}
		if d.TimedOut {
			c := &tl.Spec.Producers[tl.Producers[s.Producer].ScenarioProducerIndex].Config
			tl.addStep(d.At, "the request to broker %d times out after %s, and the producer closes the connection",
				tl.ServerID(d.Broker), format.Duration(c.RequestTimeout+c.RequestOverhead))
		} else {
			tl.addStep(d.At, "broker %d closes the connection without responding", tl.ServerID(d.Broker))
		}
		return
	}
}

// findBatchCompletion returns when and how a batch completed in its producer.
func (tl *builder) findBatchCompletion(batch int32) (eventlog.BatchCompletion, bool) {
	for i := range tl.BatchCompletions {
		if tl.BatchCompletions[i].Batch == batch {
			return tl.BatchCompletions[i], true
		}
	}
	return eventlog.BatchCompletion{}, false
}

func (tl *builder) leaderAppendsOfBatch(batch int32) []eventlog.LeaderAppend {
	var out []eventlog.LeaderAppend
	for i := range tl.LeaderAppends {
		if tl.LeaderAppends[i].Batch == batch {
			out = append(out, tl.LeaderAppends[i])
		}
	}
	return out
}

// addAppendSteps adds a timeline event for each time a leader appended a batch. index is the
// position of the record in the batch.
func (tl *builder) addAppendSteps(appends []eventlog.LeaderAppend, index int32) {
	for i, a := range appends {
		again := ""
		if i > 0 {
			again = " a second time"
		}
		tl.addStep(a.At, "the record is appended%s to %s at offset %s by its leader, broker %d (leader epoch %d)",
			again, tl.Partitions[a.Partition].Name,
			format.Int(a.BaseOffset+int64(index)), tl.ServerID(a.Broker), a.LeaderEpoch)
	}
}

// addAckStep adds the acknowledgement of a batch, if there was one.
func (tl *builder) addAckStep(batch int32, p *scenario.Producer) {
	end, ok := tl.findBatchCompletion(batch)
	if !ok || end.Outcome != eventlog.Acked {
		return
	}
	acks := p.Vocabulary().Cite(p.Config.Acks.Setting())
	switch p.Config.Acks {
	case scenario.AcksNone:
		tl.addStep(end.At, "the record counts as sent, because %s does not wait for a response", acks)
	case scenario.AcksLeader:
		tl.addStep(end.At, "the record is acknowledged to the producer, because %s waits only for the leader", acks)
	case scenario.AcksAll:
		tl.addStep(end.At, "the record is acknowledged to the producer, because the whole ISR has it (%s)", acks)
	}
}

// A batchReplicaChange records that a broker added a batch to its log or lost it.
type batchReplicaChange struct {
	at               time.Duration
	broker           int32
	wasAppended      bool
	offset           int64
	truncationReason eventlog.TruncationReason // why the batch was removed from the log; 0 means deletion by retention
}

// batchReplicaTracker tracks which brokers have a batch in their log.
type batchReplicaTracker struct {
	*builder
	partition       int32
	offsetsByBroker [][]int64 // base offsets of the batch in each broker's log
	changes         []batchReplicaChange
}

// trackBatchReplicas returns, in chronological order, every event in which a broker gained or lost
// a batch.
func (tl *builder) trackBatchReplicas(batch int32) []batchReplicaChange {
	tracker := &batchReplicaTracker{
		builder: tl, partition: tl.Batches[batch].Partition, offsetsByBroker: make([][]int64, tl.BrokerCount),
	}
	var updates []timedTrackerUpdate
	for i := range tl.Truncations {
		if cut := &tl.Truncations[i]; cut.Partition == tracker.partition {
			updates = append(updates, timedTrackerUpdate{
				cut.At,
				func() { tracker.markBatchRemoved(cut.At, cut.Broker, cut.FromOffset, cut.ToOffset, cut.Reason) },
			})
		}
	}
	for i := range tl.LeaderAppends {
		if a := &tl.LeaderAppends[i]; a.Batch == batch {
			updates = append(updates, timedTrackerUpdate{
				a.At, func() { tracker.markBatchAppended(a.At, a.Broker, a.BaseOffset) },
			})
		}
	}
	for i := range tl.FollowerAppends {
		if k := &tl.FollowerAppends[i]; k.Partition == tracker.partition {
			updates = append(updates, timedTrackerUpdate{k.At, func() { tracker.applyFollowerAppend(k) }})
		}
	}
	for i := range tl.RetentionDeletions {
		if r := &tl.RetentionDeletions[i]; r.Partition == tracker.partition {
			updates = append(updates, timedTrackerUpdate{
				r.At, func() { tracker.markBatchRemoved(r.At, r.Broker, r.FromOffset, r.ToOffset, 0) },
			})
		}
	}
	slices.SortStableFunc(updates, func(a, b timedTrackerUpdate) int { return cmp.Compare(a.at, b.at) })
	for _, x := range updates {
		x.apply()
	}
	return tracker.changes
}

// A timedTrackerUpdate is a deferred change to a batchReplicaTracker, with the time of the event that
// causes it. Updates are sorted by time before they are applied.
type timedTrackerUpdate struct {
	at    time.Duration
	apply func()
}

func (tracker *batchReplicaTracker) markBatchAppended(at time.Duration, broker int32, offset int64) {
	if slices.Contains(tracker.offsetsByBroker[broker], offset) {
		return
	}
	tracker.offsetsByBroker[broker] = append(tracker.offsetsByBroker[broker], offset)
	tracker.changes = append(tracker.changes, batchReplicaChange{
		at: at, broker: broker, wasAppended: true, offset: offset,
	})
}

func (tracker *batchReplicaTracker) applyFollowerAppend(k *eventlog.FollowerAppend) {
	if k.Leader < 0 {
		return
	}
	for _, offset := range tracker.offsetsByBroker[k.Leader] {
		if offset >= k.BaseOffset && offset < k.EndOffset {
			tracker.markBatchAppended(k.At, k.Broker, offset)
		}
	}
}

func (tracker *batchReplicaTracker) markBatchRemoved(
	at time.Duration,
	broker int32,
	from, to int64,
	kind eventlog.TruncationReason,
) {
	kept := tracker.offsetsByBroker[broker][:0]
	for _, offset := range tracker.offsetsByBroker[broker] {
		if offset >= from && offset < to {
			tracker.changes = append(tracker.changes, batchReplicaChange{at, broker, false, offset, kind})
			continue
		}
		kept = append(kept, offset)
	}
	tracker.offsetsByBroker[broker] = kept
}

func brokerHadBatch(changes []batchReplicaChange, broker int32, at time.Duration) bool {
	n := 0
	for _, h := range changes {
		if h.at > at {
			break
		}
		if h.broker != broker {
			continue
		}
		if h.wasAppended {
			n++
		} else {
			n--
		}
	}
	return n > 0
}
