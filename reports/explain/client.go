package explain

import (
	"fmt"
	"math"
	"slices"
	"strings"
	"time"

	"github.com/kafkasim/kafkasim/reports/result"
	"github.com/kafkasim/kafkasim/reports/result/story"
	"github.com/kafkasim/kafkasim/scenarios"
)

// dropOf is a record's drop.
func (t *teller) dropOf(id int32) (story.Drop, bool) {
	for i := range t.Drops {
		if t.Drops[i].Record == id {
			return t.Drops[i], true
		}
	}
	return story.Drop{}, false
}

// oldest is the batch of a producer instance that had been unanswered for longest at an
// instant: the oldest record of a batch that ended later.
func (t *teller) oldest(producer int32, at time.Duration) (record int32, found bool) {
	ended := map[int32]time.Duration{}
	for i := range t.BatchEnds {
		ended[t.BatchEnds[i].Batch] = t.BatchEnds[i].At
	}
	for i := range t.Records {
		r := &t.Records[i]
		if r.At > at {
			break
		}
		if r.Producer != producer || r.Batch < 0 {
			continue
		}
		if end, did := ended[r.Batch]; !did || end >= at {
			return int32(i), true
		}
	}
	return -1, false
}

// lostBuffer tells of a record that found no room in the client.
func (t *teller) lostBuffer(id int32) {
	drop, known := t.dropOf(id)
	if !known {
		return
	}
	producer := t.producerOf(id)
	c := &producer.Config
	wait := drop.At - t.Records[id].At
	held := fmt.Sprintf("the client holds %s (%s)", many(drop.Held, "record"), result.Quantity(float64(drop.Bytes), "bytes"))
	switch {
	case drop.Why == story.NoMetadata:
		t.step(drop.At, "dropped: no broker has told the client who leads within max.block.ms (%s)", patience(c.MaxBlock))
		if _, isWaiting := t.oldest(drop.Producer, drop.At); !isWaiting {
			t.explainNoMetadata(&drop)
			return
		}
	case wait > 0:
		t.step(drop.At, "dropped: there was no room for %s (max.block.ms): %s", span(wait), held)
	default:
		t.step(drop.At, "dropped at once, for nobody waits for room: %s", held)
	}
	t.ruleBuffer(producer)
	t.told.Class = t.waitingBefore(id, drop.At, "and fills the buffer")
	t.cureBuffer(&drop)
}

// waitingBefore tells of the oldest record that a producer still had at an instant, and
// of what kept it; it returns the class.
func (t *teller) waitingBefore(id int32, at time.Duration, effect string) string {
	oldest, found := t.oldest(t.Records[id].Producer, at)
	if !found {
		return "nothing waits"
	}
	r := &t.Records[oldest]
	p := t.Batches[r.Batch].Partition
	if oldest != id {
		t.step(r.At, "the oldest record that the client still has is generated, for %s: it waits for an answer %s", t.Partitions[p].Name, effect)
	}
	t.cluster(p, r.At-t.lookBack(p, r.At), at, -1)
	t.attempts(r.Batch, at)
	// The buffer may fill before the broker is fenced. Without a spare replica, the failover does not end the stall.
	if s := t.Stalls[p]; t.minISR(p) == len(t.Partitions[p].Replicas) && s.From <= at && at < s.To {
		at = s.To
	}
	return t.blameBatch(r.Batch, r.At, at)
}

// ruleBuffer is what a full buffer means.
func (t *teller) ruleBuffer(producer *scenarios.Producer) {
	if producer.Client == scenarios.FranzGo {
		t.rule("franz-go buffers max_buffered_records ("+limit(producer.Config.BufferRecords)+"); what finds no room waits, or fails where the application does not wait.",
			"pkg/kgo/config.go, pkg/kgo/producer.go of franz-go")
		return
	}
	t.rule(fmt.Sprintf("A Java client buffers buffer.memory (%s); what finds no room blocks send() for max.block.ms (%s) at most, and then is refused: it never existed for Kafka.",
		bytes(producer.Config.BufferMemory), patience(producer.Config.MaxBlock)), "clients/.../producer/ProducerConfig.java, KafkaProducer.java")
}

func limit(n int64) string {
	if n == scenarios.Unbounded {
		return "no limit"
	}
	return count(n)
}

func bytes(n int64) string {
	if n == scenarios.Unbounded {
		return "no limit"
	}
	return result.Quantity(float64(n), "bytes")
}

// cureBuffer is a buffer that would have held all of it.
func (t *teller) cureBuffer(drop *story.Drop) {
	producer, at := t.producerOf(drop.Record), drop.At
	oldest, found := t.oldest(drop.Producer, at)
	if n := int64(t.dropped(drop.Producer)); drop.Why == story.BufferFull {
		size := n * int64(producer.RecordSize.Mean)
		name, set := "buffer.memory", producerSetting(producer, "buffer.memory", producer.Config.BufferMemory+2*size)
		if producer.Client == scenarios.FranzGo {
			name, set = "max_buffered_records", producerOption(producer, "max_buffered_records", producer.Config.BufferRecords+2*n)
		}
		t.cure(fmt.Sprintf("a larger %s: this instance dropped %s, about %s", name, many(n, "record"), result.Quantity(float64(size), "bytes")),
			"that much memory in each instance; and all of it is lost if the process dies", set)
	}
	if found && producer.Config.MaxBlock != scenarios.Forever {
		t.cure(fmt.Sprintf("a longer max.block.ms than %s: the oldest record had waited for %s", patience(producer.Config.MaxBlock), span(at-t.Records[oldest].At)),
			"the application stalls for as long", producerSetting(producer, "max.block.ms", (at-t.Records[oldest].At)*2))
	}
}

// dropped is how many records of a producer instance found no room.
func (t *teller) dropped(producer int32) int {
	n := 0
	for i := range t.Drops {
		if d := &t.Drops[i]; d.Producer == producer && t.Records[d.Record].End == story.LostBuffer {
			n++
		}
	}
	return n
}

// lostExpired tells of a record that its producer gave up.
func (t *teller) lostExpired(id int32) {
	r := &t.Records[id]
	producer := t.producerOf(id)
	if drop, known := t.dropOf(id); known {
		t.told.Class = "too large"
		t.step(drop.At, "refused: it is larger than max.request.size (%s), or than the whole buffer", bytes(int64(producer.Config.MaxRequestSize)))
		t.rule("A record that exceeds max.request.size, or the buffer, fails at once.", "clients/.../producer/KafkaProducer.java, ensureValidRecordSize")
		topic, larger := &t.Spec.Topics[producer.Topic], 4*producer.Config.MaxRequestSize
		t.cure("a larger max.request.size, and max.message.bytes of the topic at least as large", "larger requests, which hold up those behind them",
			producerSetting(producer, "max.request.size", int64(larger)), topicSetting(topic, "max.message.bytes", int64(max(larger, topic.Config.MaxMessageBytes))))
		return
	}
	end, _ := t.ended(r.Batch)
	p := t.Batches[r.Batch].Partition
	if t.attempts(r.Batch, end.At) == 0 {
		t.step(r.At, "it waits in the client, and is never sent: there is no broker that the client could send it to, or others are before it")
	}
	t.appended(t.appends(r.Batch), r.Index)
	t.cluster(p, r.At-t.lookBack(p, r.At), end.At, -1)
	c := &producer.Config
	setting := "delivery.timeout.ms"
	if producer.Client == scenarios.FranzGo {
		setting = "record_delivery_timeout"
	}
	switch end.Why { //nolint:exhaustive // the ends that are failures of a batch
	case story.Expired:
		t.step(end.At, "given up, %s after it was generated: %s is %s", span(end.At-r.At), setting, patience(c.DeliveryTimeout))
		if producer.Client == scenarios.FranzGo {
			t.rule("franz-go gives a record up when "+setting+" has passed since it was produced and no request with it is under way: it looks when a request ends, and when it is about to send.",
				"pkg/kgo/sink.go of franz-go")
		} else {
			t.rule("A client gives a batch up when "+setting+" has passed since it was begun, queued or in flight; one in flight may be written all the same.",
				"clients/.../producer/internals/RecordAccumulator.java, Sender.java (failExpiredBatches)")
		}
		t.told.Class = t.blameBatch(r.Batch, r.At, end.At)
		if t.told.Class != classOvertaken {
			t.cure(fmt.Sprintf("a longer %s than %s", setting, patience(c.DeliveryTimeout)),
				"a record's failure is known later, and the client's buffer must hold all that comes meanwhile, or drops it",
				deliveryTimeout(producer, 2*max(c.DeliveryTimeout, t.nextAck(p, end.At)-r.At)))
		}
	case story.RetriesExhausted:
		t.step(end.At, "given up: retries (%s) are used up", limit(c.Retries))
		t.rule("A client sends a batch again so often as retries says.", "clients/.../producer/internals/Sender.java, canRetry")
		if strings.HasPrefix(t.lastAnswer(r.Batch), "NOT_ENOUGH_REPLICAS") {
			t.told.Class = t.blameMinISR(p)
		} else {
			t.told.Class = t.blame(p, producer, r.At, end.At)
		}
		t.cure("retries as by default (2147483647), and delivery.timeout.ms as the limit", "as for a longer delivery.timeout.ms",
			producerSetting(producer, "retries", math.MaxInt32))
	default:
		if refused := t.refusedForSize(r.Batch, end.At); refused != nil {
			t.tooLargeForTopic(end.At, refused, producer)
			return
		}
		t.told.Class = "refused"
		t.step(end.At, "given up: the error is one after which the client does not try again")
		t.rule("An error that is not retriable ends a batch at once.", "clients/.../common/errors (RetriableException and the others)")
		t.advise("an application that sends it again: no setting does", "a record may then be written twice")
	}
	if appends := t.appends(r.Batch); len(appends) > 0 {
		t.step(end.At, "a leader had it in its log; that log did not survive")
		t.tellCuts(r.Batch, p)
	}
}

// nextAck is when a partition next acknowledges something after an instant; that instant
// if it never does.
func (t *teller) nextAck(p int32, after time.Duration) time.Duration {
	for i := range t.BatchEnds {
		if e := &t.BatchEnds[i]; e.At > after && e.Why == story.Acked && t.Batches[e.Batch].Partition == p {
			return e.At
		}
	}
	return after
}

// lastAnswer is the last error that a batch was answered with, "" for none.
func (t *teller) lastAnswer(batch int32) string {
	for i := range slices.Backward(t.Answers) {
		if a := &t.Answers[i]; a.Batch == batch {
			return a.Error
		}
	}
	return ""
}

// tellCuts tells which logs lost a batch.
func (t *teller) tellCuts(batch, p int32) {
	for _, h := range t.holdings(batch) {
		if !h.has {
			t.step(h.at, "broker %d's log of %s loses it", h.broker+1, t.Partitions[p].Name)
		}
	}
}

// deathOf is when a client died that was down at a moment, or else when it did next.
func (t *teller) deathOf(node int32, at time.Duration) (died time.Duration, down bool) {
	died = at
	for i := range t.Lives {
		l := &t.Lives[i]
		switch {
		case l.Node != node:
		case l.At <= at:
			if down = l.What == story.Died; down {
				died = l.At
			}
		case l.What == story.Died && !down:
			return l.At, false
		}
	}
	return died, down
}

// lostWithClient tells of a record in the memory of a producer that died.
func (t *teller) lostWithClient(id int32) {
	r := &t.Records[id]
	producer := t.producerOf(id)
	node := t.ProducerNode(r.Producer)
	died, down := t.deathOf(node, r.At)
	for i := range t.Lives {
		if l := &t.Lives[i]; l.Node == node && l.At == died && l.What == story.Died {
			t.around(l.At, "%s", t.lifeWords(l))
		}
	}
	if t.aborted(r) {
		t.leftOpen(r, died)
		return
	}
	switch {
	case down:
		t.told.Class = "no process"
		t.step(r.At, "there is no process to take it: %s had died", t.ProducerName(r.Producer))
	case r.Batch < 0:
		t.told.Class = "waiting for room"
		t.step(died, "the record waited for room in the buffer")
	default:
		p := t.Batches[r.Batch].Partition
		t.attempts(r.Batch, died)
		t.told.Class = "unsent"
		t.step(died, "its batch, for %s, was still in the client: not acknowledged", t.Partitions[p].Name)
		t.appended(t.appends(r.Batch), r.Index)
		if len(t.appends(r.Batch)) > 0 {
			t.told.Class = "unanswered"
			t.tellCuts(r.Batch, p)
		}
		if died-r.At > time.Second {
			t.cluster(p, r.At-t.lookBack(p, r.At), died, -1)
		}
	}
	t.cureUnsent(producer)
}

// cureUnsent is what keeps the records of a producer that dies.
func (t *teller) cureUnsent(producer *scenarios.Producer) {
	t.rule("A client keeps a record in its memory until it is acknowledged; what send() has returned for is not delivered yet. With the process its buffer is gone.",
		"clients/.../producer/internals/RecordAccumulator.java; KafkaProducer.send")
	t.advise("an application that keeps a record (an outbox, a log, the request of its own caller) until it is acknowledged",
		"a write and a sync before each record is sent, and records written twice after a restart")
	if t.told.Class == "no process" {
		return
	}
	t.cure(fmt.Sprintf("a shorter linger.ms than %s: less is under way when the process dies", span(producer.Config.Linger)), "smaller batches, and more requests",
		producerSetting(producer, "linger.ms", 0))
}
