package explain

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/result/eventlog"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// producerOf returns the specification of a record's producer.
func (t *explainer) producerOf(id int32) *scenario.Producer {
	return &t.Spec.Producers[t.Producers[t.Records[id].Producer].SpecIndex]
}

// maxListedAttempts is the number of initial attempts to send a batch that get a step of their own.
const maxListedAttempts = 3

// addSendSteps adds the attempts to send a batch up to the given time, with their failures. It
// returns the number of attempts.
func (t *explainer) addSendSteps(batch int32, until time.Duration) int {
	var sends []eventlog.Send
	for i := range t.Sends {
		if s := &t.Sends[i]; s.Batch == batch && s.At <= until {
			sends = append(sends, *s)
		}
	}
	b := &t.Batches[batch]
	for i, s := range sends {
		if i >= maxListedAttempts && i < len(sends)-1 {
			continue
		}
		text := fmt.Sprintf("sent to broker %d, in a batch of %s for %s", s.Broker+1, pluralize(b.Count, "record"), t.Partitions[b.Partition].Name)
		if i > 0 {
			text = fmt.Sprintf("sent again, to broker %d", s.Broker+1)
		}
		if i == len(sends)-1 && i > maxListedAttempts {
			text += fmt.Sprintf(", the attempt number %d", i+1)
		}
		t.addStep(s.At, "%s", text)
		if i < maxListedAttempts || i == len(sends)-1 {
			next := until
			if i+1 < len(sends) {
				next = sends[i+1].At
			}
			t.addSendFailureStep(&s, next)
		}
	}
	return len(sends)
}

// addSendFailureStep adds the error response or disconnect that made an attempt fail before the
// time next.
func (t *explainer) addSendFailureStep(s *eventlog.Send, next time.Duration) {
	for i := range t.ProduceResponses {
		a := &t.ProduceResponses[i]
		if a.Batch == s.Batch && a.Broker == s.Broker && a.At > s.At && a.At <= next {
			if a.Error != "" {
				t.addStep(a.At, "broker %d answers %s", a.Broker+1, a.Error)
			}
			return
		}
	}
	for i := range t.Disconnects {
		d := &t.Disconnects[i]
		if d.Producer != s.Producer || d.Broker != s.Broker || d.At <= s.At || d.At > next {
			continue
		}
		if d.TimedOut {
			c := &t.Spec.Producers[t.Producers[s.Producer].SpecIndex].Config
			t.addStep(d.At, "broker %d has not answered for %s, the client's request timeout: it closes the connection", d.Broker+1, formatDuration(c.RequestTimeout+c.RequestOverhead))
		} else {
			t.addStep(d.At, "the connection to broker %d is closed from its side, without an answer", d.Broker+1)
		}
		return
	}
}

// findBatchEnd returns when and how a batch completed in its producer.
func (t *explainer) findBatchEnd(batch int32) (eventlog.BatchCompletion, bool) {
	for i := range t.BatchCompletions {
		if t.BatchCompletions[i].Batch == batch {
			return t.BatchCompletions[i], true
		}
	}
	return eventlog.BatchCompletion{}, false
}

// appendsOf returns the events in which a leader appended a batch.
func (t *explainer) appendsOf(batch int32) []eventlog.Append {
	var out []eventlog.Append
	for i := range t.Appends {
		if t.Appends[i].Batch == batch {
			out = append(out, t.Appends[i])
		}
	}
	return out
}

// addAppendSteps adds a step for each append of a batch. index is the position of the explained
// record in the batch.
func (t *explainer) addAppendSteps(appends []eventlog.Append, index int32) {
	for i, a := range appends {
		again := ""
		if i > 0 {
			again = " a second time"
		}
		t.addStep(a.At, "appended%s to %s at offset %s by its leader, broker %d (leader epoch %d)", again, t.Partitions[a.Partition].Name,
			formatCount(a.BaseOffset+int64(index)), a.Broker+1, a.Epoch)
	}
}

// addAckStep adds the acknowledgement of a batch, if there was one.
func (t *explainer) addAckStep(batch int32, acks scenario.Acks) {
	end, ok := t.findBatchEnd(batch)
	if !ok || end.Outcome != eventlog.Acked {
		return
	}
	switch acks {
	case scenario.AcksNone:
		t.addStep(end.At, "counted as sent, for with acks=0 nobody is asked for an answer")
	case scenario.AcksLeader:
		t.addStep(end.At, "acknowledged to the producer: acks=1 asks for no more than the leader's own log")
	case scenario.AcksAll:
		t.addStep(end.At, "acknowledged to the producer: all of the ISR had it (acks=all)")
	}
}

// A batchLocationChange records that a broker added a batch to its log or lost it.
type batchLocationChange struct {
	at       time.Duration
	broker   int32
	isGain   bool
	offset   int64
	lossKind eventlog.TruncationReason // how the batch was lost; 0 means retention
}

// batchLocations tracks which brokers have a batch in their log.
type batchLocations struct {
	*explainer
	partition       int32
	offsetsByBroker [][]int64 // base offsets of the batch in each broker's log
	changes         []batchLocationChange
}

// trackBatchLocations returns, in chronological order, every event in which a broker gained or lost
// a batch.
func (t *explainer) trackBatchLocations(batch int32) []batchLocationChange {
	c := &batchLocations{explainer: t, partition: t.Batches[batch].Partition, offsetsByBroker: make([][]int64, t.BrokerCount)}
	var updates []timedUpdate
	for i := range t.Truncations {
		if cut := &t.Truncations[i]; cut.Partition == c.partition {
			updates = append(updates, timedUpdate{cut.At, func() { c.recordLoss(cut.At, cut.Broker, cut.From, cut.To, cut.Reason) }})
		}
	}
	for i := range t.Appends {
		if a := &t.Appends[i]; a.Batch == batch {
			updates = append(updates, timedUpdate{a.At, func() { c.recordGain(a.At, a.Broker, a.BaseOffset) }})
		}
	}
	for i := range t.FollowerAppends {
		if k := &t.FollowerAppends[i]; k.Partition == c.partition {
			updates = append(updates, timedUpdate{k.At, func() { c.recordReplication(k) }})
		}
	}
	for i := range t.RetentionDeletions {
		if r := &t.RetentionDeletions[i]; r.Partition == c.partition {
			updates = append(updates, timedUpdate{r.At, func() { c.recordLoss(r.At, r.Broker, r.From, r.To, 0) }})
		}
	}
	slices.SortStableFunc(updates, func(a, b timedUpdate) int { return cmp.Compare(a.at, b.at) })
	for _, x := range updates {
		x.apply()
	}
	return c.changes
}

// A timedUpdate applies one event to batchLocations. Updates are sorted by time before they are
// applied.
type timedUpdate struct {
	at    time.Duration
	apply func()
}

func (c *batchLocations) recordGain(at time.Duration, broker int32, offset int64) {
	if slices.Contains(c.offsetsByBroker[broker], offset) {
		return
	}
	c.offsetsByBroker[broker] = append(c.offsetsByBroker[broker], offset)
	c.changes = append(c.changes, batchLocationChange{at: at, broker: broker, isGain: true, offset: offset})
}

func (c *batchLocations) recordReplication(k *eventlog.FollowerAppend) {
	if k.Leader < 0 {
		return
	}
	for _, offset := range c.offsetsByBroker[k.Leader] {
		if offset >= k.BaseOffset && offset < k.EndOffset {
			c.recordGain(k.At, k.Broker, offset)
		}
	}
}

func (c *batchLocations) recordLoss(at time.Duration, broker int32, from, to int64, kind eventlog.TruncationReason) {
	kept := c.offsetsByBroker[broker][:0]
	for _, offset := range c.offsetsByBroker[broker] {
		if offset >= from && offset < to {
			c.changes = append(c.changes, batchLocationChange{at, broker, false, offset, kind})
			continue
		}
		kept = append(kept, offset)
	}
	c.offsetsByBroker[broker] = kept
}

// brokerHadBatch reports whether a broker had the tracked batch in its log at the given time.
func brokerHadBatch(changes []batchLocationChange, broker int32, at time.Duration) bool {
	n := 0
	for _, h := range changes {
		if h.at > at {
			break
		}
		if h.broker != broker {
			continue
		}
		if h.isGain {
			n++
		} else {
			n--
		}
	}
	return n > 0
}

// replicationDelay returns the median and the 99th percentile of the time from a batch's append
// until the high watermark passed it, for the batches before the first fault. It returns false if
// there are too few of them.
func (t *explainer) replicationDelay() (median, p99 time.Duration, ok bool) {
	until := t.End
	if len(t.Faults) > 0 {
		until = t.Faults[0].At
	}
	watermarks := make([][]eventlog.HighWatermark, len(t.Partitions))
	for _, m := range t.HighWatermarks {
		if m.At <= until {
			watermarks[m.Partition] = append(watermarks[m.Partition], m)
		}
	}
	next := make([]int, len(t.Partitions))
	var delays []time.Duration
	for i := range t.Appends {
		a := &t.Appends[i]
		if a.At > until {
			break
		}
		if t.Partitions[a.Partition].Internal {
			continue
		}
		end := a.BaseOffset + int64(t.Batches[a.Batch].Count)
		list := watermarks[a.Partition]
		n := next[a.Partition]
		for n < len(list) && (list[n].Offset < end || list[n].At < a.At) {
			n++
		}
		next[a.Partition] = n
		if n < len(list) {
			delays = append(delays, list[n].At-a.At)
		}
	}
	return medianAndP99(delays)
}
