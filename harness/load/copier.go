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

// A copier writes what a member makes of the records that it reads, one for each, with the member's own client.
type copier struct {
	instance // the member's, of its group's producer

	every   time.Duration             // how long a transaction lasts
	session *kgo.GroupTransactSession // nil: it writes without transactions
	due     int64                     // Unix ns at which the open transaction is to end; 0: none is open
	revoked atomic.Bool               // partitions have gone since the last transaction
	next    uint64                    // sequence of its next record
}

// copyLives is how many records a member may write in one life, whose sequences are its own.
const copyLives = 1 << 40

// newCopier returns the copier of a member whose group forwards what it reads, else nil.
func newCopier(r *runner, g *scenario.Group) *copier {
	if g.Writer == nil {
		return nil
	}
	c := &copier{every: g.Writer.CommitEvery, next: uint64(r.plan.Life) * copyLives}
	c.runner, c.spec, c.number, c.probe = r, g.Writer, r.plan.Member-1, &kgo.Record{}
	c.noise = noiseFor(g.Writer)
	return c
}

// connect makes the member's client, which also writes if the member does.
func (m *member) connect(options []kgo.Opt) (err error) {
	if m.group.Delivery != scenario.ExactlyOnce {
		m.client, err = kgo.NewClient(options...)
	} else if m.copies.session, err = kgo.NewGroupTransactSession(options...); err == nil {
		m.client = m.copies.session.Client()
	}
	if m.copies != nil {
		m.copies.client = m.client
	}
	return err
}

// write hands over a copy of each record, which begins a transaction where none is open.
func (m *member) write(ctx context.Context, records []polled) error {
	c := m.copies
	if c == nil || len(records) == 0 {
		return nil
	}
	if c.session != nil && c.due == 0 {
		if err := c.session.Begin(); err != nil {
			return fmt.Errorf("load: member %d of %s: %w", m.plan.Member, m.group.Name, err)
		}
		c.due = now() + int64(c.every)
	}
	for _, r := range records {
		c.copy(r)
	}
	if c.session == nil {
		return c.client.Flush(ctx) // no position is committed before what it stands for is written
	}
	return nil
}

func (c *copier) copy(from polled) {
	id := journal.ID{Producer: uint16(len(c.plan.Spec.Producers) + c.plan.Index), Instance: uint16(c.number), Sequence: c.next}
	c.next++
	at := now()
	c.journal.Append(journal.Entry{
		Kind: journal.Sent, At: at, ID: id, Topic: from.topic, Partition: from.record.Partition, Offset: from.record.Offset, Intended: at,
	})
	copied := &kgo.Record{Topic: c.topic(), Key: from.record.Key, Value: encodeValue(id, at, len(from.record.Value), c.noise), Partition: -1}
	c.client.Produce(context.Background(), copied, func(r *kgo.Record, err error) { c.settled(id, at, r, err) })
}

// patience is how long a member that writes in transactions may wait for records.
func (c *copier) patience() time.Duration {
	if c.due == 0 {
		return c.every
	}
	return time.Duration(c.due - now())
}

// endTransaction commits what the member has read and written since the last time. If it cannot, all of it is read again.
func (m *member) endTransaction(ctx context.Context) {
	c := m.copies
	if c.due == 0 {
		if c.revoked.Swap(false) {
			_, _ = c.session.End(ctx, kgo.TryAbort) // so that the next loss of partitions is told again
		}
		return
	}
	c.revoked.Store(false)
	worked := m.positions.uncommitted(false)
	committed, err := c.session.End(ctx, kgo.TryCommit)
	c.due = 0
	e := journal.Entry{Kind: journal.Committed, At: now()}
	if !committed {
		e.Kind, e.Code = journal.CommitFailed, codeOf(err)
		m.positions.back()
	}
	_, e.Generation = m.client.GroupMetadata()
	for topic, partitions := range worked {
		for partition, at := range partitions {
			e.Topic, e.Partition, e.Offset = m.topics[topic], partition, at.Offset
			if committed {
				m.positions.confirm(topic, partition, at.Offset)
			}
			m.journal.Append(e)
		}
	}
	if err != nil {
		_, _ = fmt.Fprintf(m.words, "a transaction did not end: %v\n", err)
	}
}
