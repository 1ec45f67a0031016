package explain

import (
	"fmt"
	"math"
	"slices"
	"strings"
	"time"

	"github.com/kafkasim/kafkasim/models/result/eventlog"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/format"
)

// findRecordDrop returns the event in which the producer dropped a record, if there is one.
func (ex *explainer) findRecordDrop(id int32) (eventlog.DroppedRecord, bool) {
	for i := range ex.DroppedRecords {
		if ex.DroppedRecords[i].Record == id {
			return ex.DroppedRecords[i], true
		}
	}
	return eventlog.DroppedRecord{}, false
}

// oldestPendingRecord returns the oldest record of a producer instance whose batch had not
// completed at the given time.
func (ex *explainer) oldestPendingRecord(producer int32, at time.Duration) (record int32, found bool) {
	ended := map[int32]time.Duration{}
	for i := range ex.BatchCompletions {
		ended[ex.BatchCompletions[i].Batch] = ex.BatchCompletions[i].At
	}
	for i := range ex.Records {
		r := &ex.Records[i]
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
func (ex *explainer) explainBufferLoss(id int32) {
	drop, ok := ex.findRecordDrop(id)
	if !ok {
		return
	}
	producer := ex.producerOf(id)
	c := &producer.Config
	wait := drop.At - ex.Records[id].At
	held := fmt.Sprintf("the producer has buffered %s (%s)", format.Count(drop.BufferedRecords, "record"), format.Bytes(float64(drop.BufferedBytes)))
	switch {
	case drop.Reason == eventlog.NoMetadata:
		ex.addTimelineStep(drop.At, "dropped: the producer received no metadata within max.block.ms (%s)", formatTimeout(c.MaxBlock))
		if _, isWaiting := ex.oldestPendingRecord(drop.Producer, drop.At); !isWaiting {
			ex.explainNoMetadata(&drop)
			return
		}
	case wait > 0:
		ex.addTimelineStep(drop.At, "dropped after the buffer stayed full for %s (max.block.ms); %s", format.Duration(wait), held)
	default:
		ex.addTimelineStep(drop.At, "dropped immediately, because the buffer is full and the application does not block; %s", held)
	}
	ex.addFullBufferRule(producer)
	ex.explanation.FailureMode = ex.blameOldestPendingRecord(id, drop.At, "while the buffer fills up")
	ex.suggestBufferFixes(&drop)
}

// blameOldestPendingRecord determines why a producer's buffer had not drained at the given time,
// and returns the failure mode. id is any record of that producer. The function finds the
// producer's oldest buffered record, adds its events to the timeline and diagnoses its delay.
func (ex *explainer) blameOldestPendingRecord(id int32, at time.Duration, effect string) string {
	oldest, found := ex.oldestPendingRecord(ex.Records[id].Producer, at)
	if !found {
		return "nothing waits"
	}
	r := &ex.Records[oldest]
	p := ex.Batches[r.Batch].Partition
	if oldest != id {
		ex.addTimelineStep(r.At, "the oldest record in the buffer is produced, for %s; it waits for a response %s", ex.Partitions[p].Name, effect)
	}
	ex.addClusterSteps(p, r.At-ex.timelineLookbackDuration(p, r.At), at, -1)
	ex.addSendSteps(r.Batch, at)
	// If min.insync.replicas requires every replica, extend the analysis to the end of the stall.
	// The buffer may fill before the failed broker is fenced, but such a stall continues after the
	// failover.
	if s := ex.LongestStallByPartition[p]; ex.minISR(p) == len(ex.Partitions[p].Replicas) && s.From <= at && at < s.To {
		at = s.To
	}
	return ex.blameBatchDelay(r.Batch, r.At, at)
}

// addFullBufferRule adds to the explanation the Kafka rule that describes how the producer's client
// handles a full buffer.
func (ex *explainer) addFullBufferRule(producer *scenario.Producer) {
	if producer.Client == scenario.FranzGo {
		ex.addKafkaRule("franz-go buffers up to max_buffered_records ("+formatLimit(producer.Config.BufferRecords)+"). Further records block, or fail if the application does not wait.",
			"pkg/kgo/config.go, pkg/kgo/producer.go of franz-go")
		return
	}
	if producer.Client == scenario.Librdkafka {
		ex.addKafkaRule(fmt.Sprintf("librdkafka queues up to queue.buffering.max.messages (%s) and queue.buffering.max.kbytes (%s). Further sends fail at once with QUEUE_FULL (BufferError in Python).",
			formatLimit(producer.Config.BufferRecords), formatBytes(producer.Config.BufferMemory)), "src/rdkafka_int.h of librdkafka, rd_kafka_curr_msgs_add")
		return
	}
	ex.addKafkaRule(fmt.Sprintf("The Java producer buffers up to buffer.memory (%s). When the buffer is full, send() blocks for up to max.block.ms (%s) and then fails, so the record never reaches Kafka.",
		formatBytes(producer.Config.BufferMemory), formatTimeout(producer.Config.MaxBlock)), "clients/.../producer/ProducerConfig.java, KafkaProducer.java")
}

func formatLimit(n int64) string {
	if n == scenario.Unbounded {
		return "no limit"
	}
	return format.Int(n)
}

func formatBytes(n int64) string {
	if n == scenario.Unbounded {
		return "no limit"
	}
	return format.Bytes(float64(n))
}

// suggestBufferFixes suggests a buffer large enough for all dropped records, and a longer
// max.block.ms.
func (ex *explainer) suggestBufferFixes(drop *eventlog.DroppedRecord) {
	producer, at := ex.producerOf(drop.Record), drop.At
	if producer.Client == scenario.Librdkafka {
		ex.explanation.Fixes = append(ex.explanation.Fixes, largerQueueFix(producer, queueCapacity(producer)+2*int64(ex.countBufferDrops(drop.Producer))))
		ex.addManualFix("make the application wait and send again when the queue is full", "the application blocks during a stall")
		return
	}
	oldest, found := ex.oldestPendingRecord(drop.Producer, at)
	if n := int64(ex.countBufferDrops(drop.Producer)); drop.Reason == eventlog.BufferFull {
		size := n * int64(producer.RecordSize.Mean)
		name, override := "buffer.memory", producerConfigOverride(producer, "buffer.memory", format.RoundUpToTwoDigits(producer.Config.BufferMemory+2*size))
		if producer.Client == scenario.FranzGo {
			name, override = "max_buffered_records", franzGoOptionOverride(producer, "max_buffered_records", format.RoundUpToTwoDigits(producer.Config.BufferRecords+2*n))
		}
		ex.addFix(fmt.Sprintf("raise %s: this instance dropped %s, about %s", name, format.Count(n, "record"), format.Bytes(float64(size))),
			"more memory per instance, and more records to lose if the producer crashes", override)
	}
	if found && producer.Config.MaxBlock != scenario.Forever {
		ex.addFix(fmt.Sprintf("raise max.block.ms from %s: the oldest record had waited for %s", formatTimeout(producer.Config.MaxBlock), format.Duration(at-ex.Records[oldest].At)),
			"the application blocks for longer", producerConfigOverride(producer, "max.block.ms", roundUpTimeout((at-ex.Records[oldest].At)*2)))
	}
}

// countBufferDrops returns how many records a producer instance dropped because its buffer was
// full.
func (ex *explainer) countBufferDrops(producer int32) int {
	n := 0
	for i := range ex.DroppedRecords {
		if d := &ex.DroppedRecords[i]; d.Producer == producer && ex.Records[d.Record].Outcome == eventlog.LostToFullBuffer {
			n++
		}
	}
	return n
}

// addExpiryRule adds the rule by which the producer's client applies the named delivery timeout.
func (ex *explainer) addExpiryRule(producer *scenario.Producer, setting string) {
	switch producer.Client {
	case scenario.Librdkafka:
		ex.addKafkaRule("librdkafka fails a record once "+setting+" has expired. A record in flight may still be written.", "src/rdkafka_broker.c of librdkafka, rd_kafka_broker_toppar_msgq_scan")
	case scenario.FranzGo:
		ex.addKafkaRule("franz-go fails a record once "+setting+" has expired and the record is not in flight. It checks before and after each request.",
			"pkg/kgo/sink.go of franz-go")
	case scenario.Java:
		ex.addKafkaRule("The producer fails a batch once "+setting+" has expired, whether it is queued or in flight. A batch in flight may still be written.",
			"clients/.../producer/internals/RecordAccumulator.java, Sender.java (failExpiredBatches)")
	}
}

// explainExpiredRecord explains a record that its producer failed to deliver because of a timeout,
// exhausted retries or a fatal error.
func (ex *explainer) explainExpiredRecord(id int32) {
	r := &ex.Records[id]
	producer := ex.producerOf(id)
	if drop, ok := ex.findRecordDrop(id); ok {
		ex.explanation.FailureMode = "too large"
		limit := producerSettingName(producer, "max.request.size")
		ex.addTimelineStep(drop.At, "rejected: it is larger than %s (%s) or the whole buffer", limit, formatBytes(int64(producer.Config.MaxRequestSize)))
		ex.addKafkaRule("A record that exceeds "+limit+", or the buffer, fails at once.", "clients/.../producer/KafkaProducer.java, ensureValidRecordSize")
		topic, larger := &ex.Spec.Topics[producer.Topic], 4*producer.Config.MaxRequestSize
		ex.addFix(fmt.Sprintf("raise %s and the topic's max.message.bytes", limit), "larger requests delay those behind them",
			producerConfigOverride(producer, "max.request.size", int64(larger)), topicConfigOverride(topic, "max.message.bytes", int64(max(larger, topic.Config.MaxMessageBytes))))
		return
	}
	end, _ := ex.findBatchCompletion(r.Batch)
	p := ex.Batches[r.Batch].Partition
	if ex.addSendSteps(r.Batch, end.At) == 0 {
		ex.addTimelineStep(r.At, "it waits in the producer and is never sent, because no leader is reachable or earlier batches are stuck")
	}
	ex.addAppendSteps(ex.leaderAppendsOfBatch(r.Batch), r.IndexInBatch)
	ex.addClusterSteps(p, r.At-ex.timelineLookbackDuration(p, r.At), end.At, -1)
	c := &producer.Config
	setting := producerSettingName(producer, "delivery.timeout.ms")
	if producer.Client == scenario.FranzGo {
		setting = "record_delivery_timeout"
	}
	switch end.Outcome { //nolint:exhaustive // only outcomes of failed batches reach this switch
	case eventlog.DeliveryTimeoutExpired:
		ex.addTimelineStep(end.At, "it expires %s after it was produced (%s is %s)", format.Duration(end.At-r.At), setting, formatTimeout(c.DeliveryTimeout))
		ex.addExpiryRule(producer, setting)
		ex.explanation.FailureMode = ex.blameBatchDelay(r.Batch, r.At, end.At)
		if ex.explanation.FailureMode != failureModeOutOfOrder {
			ex.addFix(fmt.Sprintf("raise %s from %s", setting, formatTimeout(c.DeliveryTimeout)),
				"failures are reported later, and the producer's buffer can fill up in the meantime",
				deliveryTimeoutOverride(producer, roundUpTimeout(2*max(c.DeliveryTimeout, ex.nextAckTime(p, end.At)-r.At))))
		}
	case eventlog.RetriesExhausted:
		ex.addTimelineStep(end.At, "the send fails: retries (%s) are exhausted", formatLimit(c.Retries))
		ex.addKafkaRule("The retries setting limits how often the producer resends a batch.", "clients/.../producer/internals/Sender.java, canRetry")
		if strings.HasPrefix(ex.lastResponseError(r.Batch), "NOT_ENOUGH_REPLICAS") {
			ex.explanation.FailureMode = ex.blameUnderMinISR(p)
		} else {
			ex.explanation.FailureMode = ex.blameProduceStall(p, producer, r.At, end.At)
		}
		ex.addFix("leave retries at its default (2147483647), so that delivery.timeout.ms is the limit", "failures are reported later, and the producer's buffer can fill up in the meantime",
			producerConfigOverride(producer, "retries", math.MaxInt32))
	default:
		if rejected := ex.findOversizedBatch(r.Batch, end.At); rejected != nil {
			ex.explainOversizedBatch(end.At, rejected, producer)
			return
		}
		ex.explanation.FailureMode = "refused"
		ex.addTimelineStep(end.At, "the send fails with a non-retriable error")
		ex.addKafkaRule("A non-retriable error fails a batch immediately.", "clients/.../common/errors (RetriableException and the others)")
		ex.addManualFix("resend the record from the application: no producer setting retries this error", "a record may then be written twice")
	}
	if appends := ex.leaderAppendsOfBatch(r.Batch); len(appends) > 0 {
		ex.addTimelineStep(end.At, "a leader had appended it, but later lost that part of its log")
		ex.addBatchLossSteps(r.Batch, p)
	}
}

// nextAckTime returns the time of a partition's first acknowledgement after the given time, or the
// given time if there is none.
func (ex *explainer) nextAckTime(p int32, after time.Duration) time.Duration {
	for i := range ex.BatchCompletions {
		if e := &ex.BatchCompletions[i]; e.At > after && e.Outcome == eventlog.Acked && ex.Batches[e.Batch].Partition == p {
			return e.At
		}
	}
	return after
}

// lastResponseError returns the error in the last response to a batch, or "" if there is none.
func (ex *explainer) lastResponseError(batch int32) string {
	for i := range slices.Backward(ex.ProduceResponses) {
		if a := &ex.ProduceResponses[i]; a.Batch == batch {
			return a.Error
		}
	}
	return ""
}

// addBatchLossSteps adds a timeline event for each replica that lost the batch from its log.
func (ex *explainer) addBatchLossSteps(batch, p int32) {
	for _, h := range ex.trackBatchReplicas(batch) {
		if !h.wasAppended {
			ex.addTimelineStep(h.at, "broker %d loses it from its log of %s", h.broker+1, ex.Partitions[p].Name)
		}
	}
}

// crashTimeOf returns when a client crashed and whether it was down at the given time. If it was
// not down, the time is that of its next crash.
func (ex *explainer) crashTimeOf(node int32, at time.Duration) (died time.Duration, down bool) {
	died = at
	for i := range ex.ProcessEvents {
		l := &ex.ProcessEvents[i]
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
func (ex *explainer) explainProducerCrashLoss(id int32) {
	r := &ex.Records[id]
	producer := ex.producerOf(id)
	node := ex.ProducerNode(r.Producer)
	died, down := ex.crashTimeOf(node, r.At)
	for i := range ex.ProcessEvents {
		if l := &ex.ProcessEvents[i]; l.Node == node && l.At == died && l.Kind == eventlog.Killed {
			ex.addBackgroundStep(l.At, "%s", ex.describeProcessEvent(l))
		}
	}
	if ex.wasAborted(r) {
		ex.explainAbandonedTransaction(r, died)
		return
	}
	switch {
	case down:
		ex.explanation.FailureMode = "no process"
		ex.addTimelineStep(r.At, "it cannot be sent, because %s has crashed", ex.ProducerName(r.Producer))
	case r.Batch < 0:
		ex.explanation.FailureMode = "waiting for room"
		ex.addTimelineStep(died, "the record was waiting for buffer space")
	default:
		p := ex.Batches[r.Batch].Partition
		ex.addSendSteps(r.Batch, died)
		ex.explanation.FailureMode = "unsent"
		ex.addTimelineStep(died, "its batch for %s was still unacknowledged in the producer", ex.Partitions[p].Name)
		ex.addAppendSteps(ex.leaderAppendsOfBatch(r.Batch), r.IndexInBatch)
		if len(ex.leaderAppendsOfBatch(r.Batch)) > 0 {
			ex.explanation.FailureMode = "unanswered"
			ex.addBatchLossSteps(r.Batch, p)
		}
		if died-r.At > time.Second {
			ex.addClusterSteps(p, r.At-ex.timelineLookbackDuration(p, r.At), died, -1)
		}
	}
	ex.suggestUnsentRecordFixes(producer)
}

// suggestUnsentRecordFixes adds the rule and the fixes for records that are lost when their
// producer crashes.
func (ex *explainer) suggestUnsentRecordFixes(producer *scenario.Producer) {
	ex.addKafkaRule("send() returns before a record is delivered. The record stays in the producer's memory until it is acknowledged, and is lost if the process dies.",
		"clients/.../producer/internals/RecordAccumulator.java; KafkaProducer.send")
	ex.addManualFix("persist each record in the application (for example in an outbox) until it is acknowledged",
		"an extra durable write per record, and duplicates after a restart")
	if ex.explanation.FailureMode == "no process" {
		return
	}
	ex.addFix(fmt.Sprintf("lower linger.ms from %s: fewer records are buffered when the producer crashes", format.Duration(producer.Config.Linger)), "smaller batches and more requests",
		producerConfigOverride(producer, "linger.ms", 0))
}
