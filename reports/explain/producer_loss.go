package explain

import (
	"fmt"
	"math"
	"slices"
	"strings"
	"time"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/models/result/eventlog"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// findDrop returns the event in which the producer dropped a record, if there is one.
func (t *explainer) findDrop(id int32) (eventlog.Drop, bool) {
	for i := range t.Drops {
		if t.Drops[i].Record == id {
			return t.Drops[i], true
		}
	}
	return eventlog.Drop{}, false
}

// oldestPendingRecord returns the oldest record of a producer instance whose batch had not
// completed at the given time.
func (t *explainer) oldestPendingRecord(producer int32, at time.Duration) (record int32, found bool) {
	ended := map[int32]time.Duration{}
	for i := range t.BatchCompletions {
		ended[t.BatchCompletions[i].Batch] = t.BatchCompletions[i].At
	}
	for i := range t.Records {
		r := &t.Records[i]
		if r.At > at {
			break
		}
		if r.Producer != producer || r.Batch < 0 {
			continue
		}
		if end, ok := ended[r.Batch]; !ok || end >= at {
			return int32(i), true
		}
	}
	return -1, false
}

// explainBufferLoss explains a record that was dropped because the producer's buffer was full.
func (t *explainer) explainBufferLoss(id int32) {
	drop, ok := t.findDrop(id)
	if !ok {
		return
	}
	producer := t.producerOf(id)
	c := &producer.Config
	wait := drop.At - t.Records[id].At
	held := fmt.Sprintf("the client holds %s (%s)", pluralize(drop.BufferedRecords, "record"), result.FormatQuantity(float64(drop.BufferedBytes), "bytes"))
	switch {
	case drop.Reason == eventlog.NoMetadata:
		t.addStep(drop.At, "dropped: no broker has told the client who leads within max.block.ms (%s)", formatTimeout(c.MaxBlock))
		if _, isWaiting := t.oldestPendingRecord(drop.Producer, drop.At); !isWaiting {
			t.explainNoMetadata(&drop)
			return
		}
	case wait > 0:
		t.addStep(drop.At, "dropped: there was no room for %s (max.block.ms): %s", formatDuration(wait), held)
	default:
		t.addStep(drop.At, "dropped at once, for nobody waits for room: %s", held)
	}
	t.addBufferRule(producer)
	t.explanation.Class = t.blameOldestPendingRecord(id, drop.At, "and fills the buffer")
	t.suggestBufferFixes(&drop)
}

// blameOldestPendingRecord adds the steps for the oldest record that the producer of record id
// still held at the given time, determines what delayed it and returns the class.
func (t *explainer) blameOldestPendingRecord(id int32, at time.Duration, effect string) string {
	oldest, found := t.oldestPendingRecord(t.Records[id].Producer, at)
	if !found {
		return "nothing waits"
	}
	r := &t.Records[oldest]
	p := t.Batches[r.Batch].Partition
	if oldest != id {
		t.addStep(r.At, "the oldest record that the client still has is generated, for %s: it waits for an answer %s", t.Partitions[p].Name, effect)
	}
	t.addClusterSteps(p, r.At-t.lookbackDuration(p, r.At), at, -1)
	t.addSendSteps(r.Batch, at)
	// The buffer may fill before the broker is fenced. Without a spare replica, the failover does not end the stall.
	if s := t.Stalls[p]; t.minISR(p) == len(t.Partitions[p].Replicas) && s.From <= at && at < s.To {
		at = s.To
	}
	return t.blameBatchDelay(r.Batch, r.At, at)
}

// addBufferRule adds the rule that describes how the producer's client handles a full buffer.
func (t *explainer) addBufferRule(producer *scenario.Producer) {
	if producer.Client == scenario.FranzGo {
		t.addRule("franz-go buffers max_buffered_records ("+formatLimit(producer.Config.BufferRecords)+"); what finds no room waits, or fails where the application does not wait.",
			"pkg/kgo/config.go, pkg/kgo/producer.go of franz-go")
		return
	}
	t.addRule(fmt.Sprintf("A Java client buffers buffer.memory (%s); what finds no room blocks send() for max.block.ms (%s) at most, and then is refused: it never existed for Kafka.",
		formatBytes(producer.Config.BufferMemory), formatTimeout(producer.Config.MaxBlock)), "clients/.../producer/ProducerConfig.java, KafkaProducer.java")
}

func formatLimit(n int64) string {
	if n == scenario.Unbounded {
		return "no limit"
	}
	return formatCount(n)
}

func formatBytes(n int64) string {
	if n == scenario.Unbounded {
		return "no limit"
	}
	return result.FormatQuantity(float64(n), "bytes")
}

// suggestBufferFixes suggests a buffer large enough for all dropped records, and a longer
// max.block.ms.
func (t *explainer) suggestBufferFixes(drop *eventlog.Drop) {
	producer, at := t.producerOf(drop.Record), drop.At
	oldest, found := t.oldestPendingRecord(drop.Producer, at)
	if n := int64(t.countBufferDrops(drop.Producer)); drop.Reason == eventlog.BufferFull {
		size := n * int64(producer.RecordSize.Mean)
		name, set := "buffer.memory", producerSetting(producer, "buffer.memory", producer.Config.BufferMemory+2*size)
		if producer.Client == scenario.FranzGo {
			name, set = "max_buffered_records", franzGoOption(producer, "max_buffered_records", producer.Config.BufferRecords+2*n)
		}
		t.addFix(fmt.Sprintf("a larger %s: this instance dropped %s, about %s", name, pluralize(n, "record"), result.FormatQuantity(float64(size), "bytes")),
			"that much memory in each instance; and all of it is lost if the process dies", set)
	}
	if found && producer.Config.MaxBlock != scenario.Forever {
		t.addFix(fmt.Sprintf("a longer max.block.ms than %s: the oldest record had waited for %s", formatTimeout(producer.Config.MaxBlock), formatDuration(at-t.Records[oldest].At)),
			"the application stalls for as long", producerSetting(producer, "max.block.ms", (at-t.Records[oldest].At)*2))
	}
}

// countBufferDrops returns how many records a producer instance dropped because its buffer was
// full.
func (t *explainer) countBufferDrops(producer int32) int {
	n := 0
	for i := range t.Drops {
		if d := &t.Drops[i]; d.Producer == producer && t.Records[d.Record].Outcome == eventlog.LostBuffer {
			n++
		}
	}
	return n
}

// explainExpiredRecord explains a record that its producer failed to deliver because of a timeout,
// exhausted retries or a fatal error.
func (t *explainer) explainExpiredRecord(id int32) {
	r := &t.Records[id]
	producer := t.producerOf(id)
	if drop, ok := t.findDrop(id); ok {
		t.explanation.Class = "too large"
		t.addStep(drop.At, "refused: it is larger than max.request.size (%s), or than the whole buffer", formatBytes(int64(producer.Config.MaxRequestSize)))
		t.addRule("A record that exceeds max.request.size, or the buffer, fails at once.", "clients/.../producer/KafkaProducer.java, ensureValidRecordSize")
		topic, larger := &t.Spec.Topics[producer.Topic], 4*producer.Config.MaxRequestSize
		t.addFix("a larger max.request.size, and max.message.bytes of the topic at least as large", "larger requests, which hold up those behind them",
			producerSetting(producer, "max.request.size", int64(larger)), topicSetting(topic, "max.message.bytes", int64(max(larger, topic.Config.MaxMessageBytes))))
		return
	}
	end, _ := t.findBatchEnd(r.Batch)
	p := t.Batches[r.Batch].Partition
	if t.addSendSteps(r.Batch, end.At) == 0 {
		t.addStep(r.At, "it waits in the client, and is never sent: there is no broker that the client could send it to, or others are before it")
	}
	t.addAppendSteps(t.appendsOf(r.Batch), r.Index)
	t.addClusterSteps(p, r.At-t.lookbackDuration(p, r.At), end.At, -1)
	c := &producer.Config
	setting := "delivery.timeout.ms"
	if producer.Client == scenario.FranzGo {
		setting = "record_delivery_timeout"
	}
	switch end.Outcome { //nolint:exhaustive // the ends that are failures of a batch
	case eventlog.Expired:
		t.addStep(end.At, "given up, %s after it was generated: %s is %s", formatDuration(end.At-r.At), setting, formatTimeout(c.DeliveryTimeout))
		if producer.Client == scenario.FranzGo {
			t.addRule("franz-go gives a record up when "+setting+" has passed since it was produced and no request with it is under way: it looks when a request ends, and when it is about to send.",
				"pkg/kgo/sink.go of franz-go")
		} else {
			t.addRule("A client gives a batch up when "+setting+" has passed since it was begun, queued or in flight; one in flight may be written all the same.",
				"clients/.../producer/internals/RecordAccumulator.java, Sender.java (failExpiredBatches)")
		}
		t.explanation.Class = t.blameBatchDelay(r.Batch, r.At, end.At)
		if t.explanation.Class != classOutOfOrder {
			t.addFix(fmt.Sprintf("a longer %s than %s", setting, formatTimeout(c.DeliveryTimeout)),
				"a record's failure is known later, and the client's buffer must hold all that comes meanwhile, or drops it",
				deliveryTimeoutOverride(producer, 2*max(c.DeliveryTimeout, t.nextAckTime(p, end.At)-r.At)))
		}
	case eventlog.RetriesExhausted:
		t.addStep(end.At, "given up: retries (%s) are used up", formatLimit(c.Retries))
		t.addRule("A client sends a batch again so often as retries says.", "clients/.../producer/internals/Sender.java, canRetry")
		if strings.HasPrefix(t.lastResponseError(r.Batch), "NOT_ENOUGH_REPLICAS") {
			t.explanation.Class = t.blameMinISR(p)
		} else {
			t.explanation.Class = t.blameProduceStall(p, producer, r.At, end.At)
		}
		t.addFix("retries as by default (2147483647), and delivery.timeout.ms as the limit", "as for a longer delivery.timeout.ms",
			producerSetting(producer, "retries", math.MaxInt32))
	default:
		if rejected := t.findOversizedBatch(r.Batch, end.At); rejected != nil {
			t.explainOversizedBatch(end.At, rejected, producer)
			return
		}
		t.explanation.Class = "refused"
		t.addStep(end.At, "given up: the error is one after which the client does not try again")
		t.addRule("An error that is not retriable ends a batch at once.", "clients/.../common/errors (RetriableException and the others)")
		t.addManualFix("an application that sends it again: no setting does", "a record may then be written twice")
	}
	if appends := t.appendsOf(r.Batch); len(appends) > 0 {
		t.addStep(end.At, "a leader had it in its log; that log did not survive")
		t.addBatchLossSteps(r.Batch, p)
	}
}

// nextAckTime returns the time of a partition's first acknowledgement after the given time, or the
// given time if there is none.
func (t *explainer) nextAckTime(p int32, after time.Duration) time.Duration {
	for i := range t.BatchCompletions {
		if e := &t.BatchCompletions[i]; e.At > after && e.Outcome == eventlog.Acked && t.Batches[e.Batch].Partition == p {
			return e.At
		}
	}
	return after
}

// lastResponseError returns the error in the last response to a batch, or "" if there is none.
func (t *explainer) lastResponseError(batch int32) string {
	for i := range slices.Backward(t.ProduceResponses) {
		if a := &t.ProduceResponses[i]; a.Batch == batch {
			return a.Error
		}
	}
	return ""
}

// addBatchLossSteps adds a step for each replica that lost the batch from its log.
func (t *explainer) addBatchLossSteps(batch, p int32) {
	for _, h := range t.trackBatchLocations(batch) {
		if !h.isGain {
			t.addStep(h.at, "broker %d's log of %s loses it", h.broker+1, t.Partitions[p].Name)
		}
	}
}

// crashTimeOf returns when a client crashed and whether it was down at the given time. If it was
// not down, the time is that of its next crash.
func (t *explainer) crashTimeOf(node int32, at time.Duration) (died time.Duration, down bool) {
	died = at
	for i := range t.ProcessEvents {
		l := &t.ProcessEvents[i]
		switch {
		case l.Node != node:
		case l.At <= at:
			if down = l.Kind == eventlog.Killed; down {
				died = l.At
			}
		case l.Kind == eventlog.Killed && !down:
			return l.At, false
		}
	}
	return died, down
}

// explainProducerCrashLoss explains a record that was in the memory of a producer that crashed.
func (t *explainer) explainProducerCrashLoss(id int32) {
	r := &t.Records[id]
	producer := t.producerOf(id)
	node := t.ProducerNode(r.Producer)
	died, down := t.crashTimeOf(node, r.At)
	for i := range t.ProcessEvents {
		if l := &t.ProcessEvents[i]; l.Node == node && l.At == died && l.Kind == eventlog.Killed {
			t.addContextStep(l.At, "%s", t.describeProcessEvent(l))
		}
	}
	if t.wasAborted(r) {
		t.explainAbandonedTransaction(r, died)
		return
	}
	switch {
	case down:
		t.explanation.Class = "no process"
		t.addStep(r.At, "there is no process to take it: %s had died", t.ProducerName(r.Producer))
	case r.Batch < 0:
		t.explanation.Class = "waiting for room"
		t.addStep(died, "the record waited for room in the buffer")
	default:
		p := t.Batches[r.Batch].Partition
		t.addSendSteps(r.Batch, died)
		t.explanation.Class = "unsent"
		t.addStep(died, "its batch, for %s, was still in the client: not acknowledged", t.Partitions[p].Name)
		t.addAppendSteps(t.appendsOf(r.Batch), r.Index)
		if len(t.appendsOf(r.Batch)) > 0 {
			t.explanation.Class = "unanswered"
			t.addBatchLossSteps(r.Batch, p)
		}
		if died-r.At > time.Second {
			t.addClusterSteps(p, r.At-t.lookbackDuration(p, r.At), died, -1)
		}
	}
	t.suggestUnsentRecordFixes(producer)
}

// suggestUnsentRecordFixes adds the rule and the fixes for records that are lost when their
// producer crashes.
func (t *explainer) suggestUnsentRecordFixes(producer *scenario.Producer) {
	t.addRule("A client keeps a record in its memory until it is acknowledged; what send() has returned for is not delivered yet. With the process its buffer is gone.",
		"clients/.../producer/internals/RecordAccumulator.java; KafkaProducer.send")
	t.addManualFix("an application that keeps a record (an outbox, a log, the request of its own caller) until it is acknowledged",
		"a write and a sync before each record is sent, and records written twice after a restart")
	if t.explanation.Class == "no process" {
		return
	}
	t.addFix(fmt.Sprintf("a shorter linger.ms than %s: less is under way when the process dies", formatDuration(producer.Config.Linger)), "smaller batches, and more requests",
		producerSetting(producer, "linger.ms", 0))
}
