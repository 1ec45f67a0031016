package load

import (
	"context"
	"fmt"
	"sync/atomic"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/kafkasim/kafkasim/harness/journal"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// A forwarder produces one output record for each record that a consumer reads, using the
// consumer's own client.
type forwarder struct {
	*producerInstance // the producer that writes this consumer's output records

	commitInterval time.Duration // how long each transaction stays open before it is committed
	// the kgo session that runs the transactions; nil unless delivery is exactly-once
	transactionSession *kgo.GroupTransactSession
	// when to commit the open transaction, in Unix nanoseconds; 0 if none is open
	commitDeadlineNanos int64
	// true if the consumer has had partitions revoked or lost since its last transaction ended
	partitionsRevoked atomic.Bool
	nextSequence      uint64 // sequence number of the next output record
}

// sequenceNumbersPerIncarnation is the size of the range of record sequence numbers that a
// forwarding consumer uses between restarts. Each restart begins a new range, so record IDs stay
// unique.
const sequenceNumbersPerIncarnation = 1 << 40

// newForwarder returns a consumer's forwarder, or nil if its group does not forward records.
func newForwarder(r *clientRunner, g *scenario.Group) *forwarder {
	if g.Writer == nil {
		return nil
	}
	return &forwarder{
		producerInstance: r.newProducerInstance(g.Writer, r.processConfig.Member-1),
		commitInterval:   g.Writer.CommitEvery,
		nextSequence:     uint64(r.processConfig.Life) * sequenceNumbersPerIncarnation,
	}
}

// createClient creates the consumer's Kafka client, which its forwarder also uses to produce.
func (m *consumer) createClient(options []kgo.Opt) (err error) {
	if m.group.Delivery != scenario.ExactlyOnce {
		m.client, err = kgo.NewClient(options...)
	} else if m.forwarder.transactionSession, err = kgo.NewGroupTransactSession(options...); err == nil {
		m.client = m.forwarder.transactionSession.Client()
	}
	if m.forwarder != nil {
		m.forwarder.client = m.client
	}
	return err
}

// forwardRecords produces an output record for each polled record. With exactly-once delivery it
// begins a transaction if none is open.
func (m *consumer) forwardRecords(ctx context.Context, records []polledRecord) error {
	f := m.forwarder
	if f == nil || len(records) == 0 {
		return nil
	}
	if f.transactionSession != nil && f.commitDeadlineNanos == 0 {
		if err := f.transactionSession.Begin(); err != nil {
			return fmt.Errorf("load: member %d of %s: %w", m.processConfig.Member, m.group.Name, err)
		}
		f.commitDeadlineNanos = nowNanos() + int64(f.commitInterval)
	}
	for _, r := range records {
		f.forward(r)
	}
	if f.transactionSession == nil {
		// Flush the output records, so that they are written before their input offsets are committed.
		return f.client.Flush(ctx)
	}
	return nil
}

func (f *forwarder) forward(source polledRecord) {
	id := journal.RecordID{
		ProducerIndex:  uint16(len(f.processConfig.Spec.Producers) + f.processConfig.Index),
		InstanceIndex:  uint16(f.instanceIndex),
		SequenceNumber: f.nextSequence,
	}
	f.nextSequence++
	at := nowNanos()
	f.journal.Append(journal.Entry{
		Kind:                 journal.RecordSent,
		AtUnixNanos:          at,
		RecordID:             id,
		TopicIndex:           source.topicIndex,
		Partition:            source.record.Partition,
		Offset:               source.record.Offset,
		ScheduledAtUnixNanos: at,
	})
	forwarded := &kgo.Record{
		Topic:     f.topicName(),
		Key:       source.record.Key,
		Value:     EncodeRecordValue(id, at, len(source.record.Value), f.incompressibleFraction),
		Partition: -1,
	}
	f.client.Produce(context.Background(), forwarded, func(r *kgo.Record, err error) {
		f.journalSendResult(id, at, r, err)
	})
}

// pollTimeout returns how long a transactional consumer may wait for records before it must commit
// its transaction.
func (f *forwarder) pollTimeout() time.Duration {
	if f.commitDeadlineNanos == 0 {
		return f.commitInterval
	}
	return time.Duration(f.commitDeadlineNanos - nowNanos())
}

// endTransaction commits the records consumed and produced since the previous transaction. If the
// commit fails, the records are consumed again.
func (m *consumer) endTransaction(ctx context.Context) {
	f := m.forwarder
	if f.commitDeadlineNanos == 0 {
		if f.partitionsRevoked.Swap(false) {
			// Abort even without an open transaction. This resets the session, so that it detects the next revocation.
			_, _ = f.transactionSession.End(ctx, kgo.TryAbort)
		}
		return
	}
	f.partitionsRevoked.Store(false)
	offsets := m.partitionPositions.uncommittedOffsets(false)
	committed, err := f.transactionSession.End(ctx, kgo.TryCommit)
	f.commitDeadlineNanos = 0
	e := journal.Entry{Kind: journal.OffsetCommitted, AtUnixNanos: nowNanos()}
	if !committed {
		e.Kind = journal.CommitFailed
		e.ErrorCode = journalErrorCode(err)
		m.partitionPositions.discardUncommittedProgress()
	}
	_, e.GroupGeneration = m.client.GroupMetadata()
	for topic, partitions := range offsets {
		for partition, at := range partitions {
			e.TopicIndex = m.topicIndexByName[topic]
			e.Partition = partition
			e.Offset = at.Offset
			if committed {
				m.partitionPositions.markCommitted(topic, partition, at.Offset)
			}
			m.journal.Append(e)
		}
	}
	if err != nil {
		_, _ = fmt.Fprintf(m.stderr, "cannot end a transaction: %v\n", err)
	}
}
