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
	producerInstance // this consumer's instance of the group's producer

	commitInterval time.Duration             // duration of each transaction
	session        *kgo.GroupTransactSession // nil without transactions
	commitDeadline int64                     // Unix ns at which the open transaction ends; 0 if none is open
	revoked        atomic.Bool               // partitions were revoked since the last transaction
	nextSequence   uint64                    // sequence number of the next output record
}

// sequencesPerIncarnation is the size of the sequence number range reserved for each incarnation of
// a forwarding consumer.
const sequencesPerIncarnation = 1 << 40

// newForwarder returns a consumer's forwarder, or nil if its group does not forward records.
func newForwarder(r *runner, g *scenario.Group) *forwarder {
	if g.Writer == nil {
		return nil
	}
	c := &forwarder{commitInterval: g.Writer.CommitEvery, nextSequence: uint64(r.plan.Life) * sequencesPerIncarnation}
	c.runner, c.spec, c.index, c.probe = r, g.Writer, r.plan.Member-1, &kgo.Record{}
	c.noiseFraction = noiseFractionFor(g.Writer)
	return c
}

// createClient creates the consumer's Kafka client, which its forwarder also uses to produce.
func (m *consumer) createClient(options []kgo.Opt) (err error) {
	if m.group.Delivery != scenario.ExactlyOnce {
		m.client, err = kgo.NewClient(options...)
	} else if m.forwarder.session, err = kgo.NewGroupTransactSession(options...); err == nil {
		m.client = m.forwarder.session.Client()
	}
	if m.forwarder != nil {
		m.forwarder.client = m.client
	}
	return err
}

// forwardRecords produces an output record for each polled record. With exactly-once delivery it
// begins a transaction if none is open.
func (m *consumer) forwardRecords(ctx context.Context, records []polledRecord) error {
	c := m.forwarder
	if c == nil || len(records) == 0 {
		return nil
	}
	if c.session != nil && c.commitDeadline == 0 {
		if err := c.session.Begin(); err != nil {
			return fmt.Errorf("load: member %d of %s: %w", m.plan.Member, m.group.Name, err)
		}
		c.commitDeadline = nowNanos() + int64(c.commitInterval)
	}
	for _, r := range records {
		c.forward(r)
	}
	if c.session == nil {
		return c.client.Flush(ctx) // output must be written before its input offset is committed
	}
	return nil
}

func (c *forwarder) forward(source polledRecord) {
	id := journal.RecordID{Producer: uint16(len(c.plan.Spec.Producers) + c.plan.Index), Instance: uint16(c.index), Sequence: c.nextSequence}
	c.nextSequence++
	at := nowNanos()
	c.journal.Append(journal.Entry{
		Kind: journal.Sent, At: at, ID: id, Topic: source.topicIndex, Partition: source.record.Partition, Offset: source.record.Offset, ScheduledAt: at,
	})
	forwarded := &kgo.Record{Topic: c.topicName(), Key: source.record.Key, Value: EncodeValue(id, at, len(source.record.Value), c.noiseFraction), Partition: -1}
	c.client.Produce(context.Background(), forwarded, func(r *kgo.Record, err error) { c.recordSendResult(id, at, r, err) })
}

// pollTimeout returns how long a transactional consumer may wait for records before its transaction
// is due.
func (c *forwarder) pollTimeout() time.Duration {
	if c.commitDeadline == 0 {
		return c.commitInterval
	}
	return time.Duration(c.commitDeadline - nowNanos())
}

// endTransaction commits the records consumed and produced since the previous transaction. If the
// commit fails, the records are consumed again.
func (m *consumer) endTransaction(ctx context.Context) {
	c := m.forwarder
	if c.commitDeadline == 0 {
		if c.revoked.Swap(false) {
			_, _ = c.session.End(ctx, kgo.TryAbort) // resets the session so that it detects the next revocation
		}
		return
	}
	c.revoked.Store(false)
	offsets := m.positions.uncommitted(false)
	committed, err := c.session.End(ctx, kgo.TryCommit)
	c.commitDeadline = 0
	e := journal.Entry{Kind: journal.Committed, At: nowNanos()}
	if !committed {
		e.Kind, e.Code = journal.CommitFailed, journalErrorCode(err)
		m.positions.rewind()
	}
	_, e.Generation = m.client.GroupMetadata()
	for topic, partitions := range offsets {
		for partition, at := range partitions {
			e.Topic, e.Partition, e.Offset = m.topicIndexes[topic], partition, at.Offset
			if committed {
				m.positions.markCommitted(topic, partition, at.Offset)
			}
			m.journal.Append(e)
		}
	}
	if err != nil {
		_, _ = fmt.Fprintf(m.stderr, "a transaction did not end: %v\n", err)
	}
}
