package load

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/kafkasim/kafkasim/harness/journal"
	"github.com/kafkasim/kafkasim/harness/service"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/rng"
)

// leaveLimit is how long a member that leaves waits for its last commit and the
// coordinator's answer.
const leaveLimit = 12 * time.Second

// A member is one group member: a client and the application that polls it.
type member struct {
	*runner
	group     *scenario.Group
	client    *kgo.Client
	topics    map[string]uint16 // by name: index in Spec.Topics
	positions positions
	work      work
	copies    *copier         // nil: it writes nothing
	services  *service.Client // nil until it calls one
}

// consume is a consumer process: one group member.
func (r *runner) consume(ctx context.Context) error {
	g := &r.plan.Spec.Groups[r.plan.Index]
	m := &member{runner: r, group: g, topics: map[string]uint16{}, positions: newPositions(), work: newWork(&r.plan, g), copies: newCopier(r, g)}
	for _, t := range g.Topics {
		m.topics[r.plan.Spec.Topics[t].Name] = uint16(t)
	}
	s, err := m.settings()
	if err == nil {
		err = r.begin(s.notes)
	}
	if err != nil {
		return err
	}
	m.awaitPhase(ctx)
	if err = m.connect(s.options); err != nil {
		return fmt.Errorf("load: member %d of %s: %w", r.plan.Member, g.Name, err)
	}
	go m.prepare(ctx)
	defer m.work.close()
	polling, stopPolling := context.WithCancel(ctx)
	defer stopPolling()
	go func() {
		<-r.quit(ctx)
		stopPolling()
	}()
	for err == nil && ctx.Err() == nil && !r.leaving() && r.journal.Err() == nil {
		err = m.poll(ctx, polling)
	}
	if m.transacts() && ctx.Err() == nil {
		m.endTransaction(ctx)
	}
	m.end(ctx)
	return err
}

// transacts says whether what the member reads and what it writes are one transaction.
func (m *member) transacts() bool { return m.group.Delivery == scenario.ExactlyOnce }

// awaitPhase waits until the member may start its client.
func (m *member) awaitPhase(ctx context.Context) {
	select {
	case <-time.After(m.plan.phase()):
	case <-ctx.Done():
	}
}

// phase is how long after the start of its process a member starts its client. One that was
// there before takes its time. At the beginning a group's members start apart, by as much as
// there is between two automatic commits, in the first half of the time before the load:
// kgo counts from its start (consumer_group.go loopCommit) and Java from its join, so that
// whatever breaks later would else find them at the same distance from their last commit
// in every repetition.
func (p *Plan) phase() time.Duration {
	g := &p.Spec.Groups[p.Index]
	if p.Life > 0 && g.Autoscaler == nil { // who scales a group has waited for it
		return g.Startup
	}
	apart := min(g.Config.AutoCommitInterval, time.Until(p.Zero)/2)
	if apart <= 0 {
		return 0
	}
	stream := rng.New(p.Seed, p.entity(0), "start")
	return stream.UniformDuration(0, apart)
}

// prepare says that the process is ready once a broker answers; the client has
// begun to join its group then.
func (m *member) prepare(ctx context.Context) {
	for m.client.Ping(ctx) != nil {
		select {
		case <-time.After(prepareBackoff):
		case <-ctx.Done():
			return
		}
	}
	m.note(journal.Entry{Kind: journal.Ready})
	m.tell(readyWord)
}

// poll takes what the client has and works it off.
func (m *member) poll(ctx, polling context.Context) error {
	if m.transacts() {
		limited, cancel := context.WithTimeout(polling, m.copies.patience())
		defer cancel()
		polling = limited
	}
	most := 0 // no limit
	if m.group.Config.MaxPollRecords != scenario.Unbounded {
		most = int(m.group.Config.MaxPollRecords)
	}
	asked := now()
	fetches := m.client.PollRecords(polling, most)
	began := now()
	if began-asked > int64(backlogged) {
		m.work.over = 0 // it has waited for records, so there is no time to make up for
	}
	m.complain(fetches)
	taken := m.positions.taken(fetches)
	records := m.take(fetches, began)
	if m.group.Delivery == scenario.AtMostOnce {
		records = m.commitFirst(ctx, polling, taken, records)
	} else if m.group.Commit == scenario.CommitBeforeProcessing {
		if at := m.positions.uncommitted(true); len(at) > 0 {
			m.client.CommitOffsets(ctx, at, m.committed)
		}
	}
	m.process(ctx, began, records)
	if err := m.write(ctx, records); err != nil {
		return err
	}
	m.positions.done(taken)
	switch {
	case m.transacts() && now() >= m.copies.due:
		m.endTransaction(ctx)
	case !m.transacts() && m.group.Commit == scenario.CommitAfterEachPoll:
		m.commit(ctx)
	}
	return nil
}

// commitFirst commits the positions behind a poll, and returns the records that nobody else will get. It tries until it
// can, or has lost their partitions.
func (m *member) commitFirst(ctx, polling context.Context, taken []*position, records []polled) []polled {
	for {
		m.commit(ctx)
		open, owned := m.positions.unconfirmed(taken)
		if owned && service.Sleep(polling, m.group.Config.RetryBackoff) {
			continue
		}
		return slices.DeleteFunc(records, func(r polled) bool {
			waits, moved := open[place{r.record.Topic, r.record.Partition}]
			return waits || !moved
		})
	}
}

// take notes what the application is handed.
func (m *member) take(fetches kgo.Fetches, began int64) (records []polled) {
	fetches.EachPartition(func(f kgo.FetchTopicPartition) {
		f.Records = slices.DeleteFunc(f.Records, func(r *kgo.Record) bool { return r.Attrs.IsControl() })
		if len(f.Records) == 0 {
			return
		}
		topic := m.topics[f.Topic]
		m.journal.Append(journal.Entry{
			Kind: journal.Polled, At: began, Topic: topic, Partition: f.Partition,
			Offset: f.Records[0].Offset, Count: int32(len(f.Records)),
		})
		for _, record := range f.Records {
			records = append(records, polled{topic: topic, record: record})
		}
	})
	return records
}

// OnFetchBatchRead is kgo's hook: a batch has reached the client, and waits there for
// the application.
func (m *member) OnFetchBatchRead(_ kgo.BrokerMetadata, topic string, partition int32, _ kgo.FetchBatchMetrics) {
	if m.positions.first(topic, partition) {
		m.note(journal.Entry{Kind: journal.Fetched, Topic: m.topics[topic], Partition: partition})
	}
}

// complain notes what a poll says besides records.
func (m *member) complain(fetches kgo.Fetches) {
	fetches.EachError(func(topic string, partition int32, err error) {
		var loss *kgo.ErrDataLoss
		switch {
		case errors.Is(err, context.Canceled), errors.Is(err, context.DeadlineExceeded), errors.Is(err, kgo.ErrClientClosed):
		case errors.As(err, &loss):
			m.note(journal.Entry{
				Kind: journal.Reset, Topic: m.topics[topic], Partition: partition, Code: journal.CodeDataLoss,
				Offset: loss.ResetTo, Count: int32(loss.ConsumedTo - loss.ResetTo),
			})
		default:
			_, _ = fmt.Fprintf(m.words, "poll of %s-%d: %v\n", topic, partition, err)
		}
	})
}

// commit commits the positions of what is processed and waits for the answer.
func (m *member) commit(ctx context.Context) {
	early := m.group.Commit == scenario.CommitBeforeProcessing
	if at := m.positions.uncommitted(early); len(at) > 0 {
		m.client.CommitOffsetsSync(ctx, at, m.committed)
	}
}

// committed notes the answer to a commit.
func (m *member) committed(_ *kgo.Client, request *kmsg.OffsetCommitRequest, answer *kmsg.OffsetCommitResponse, err error) {
	at := now()
	for i := range request.Topics {
		t := &request.Topics[i]
		topic := m.topics[t.Topic]
		for k := range t.Partitions {
			p := &t.Partitions[k]
			e := journal.Entry{
				Kind: journal.Committed, At: at, Topic: topic, Partition: p.Partition, Offset: p.Offset,
				Generation: request.Generation,
			}
			if e.Code = codeOf(err); err == nil {
				e.Code = answered(answer, i, t, p.Partition)
			}
			if e.Code != 0 {
				e.Kind = journal.CommitFailed
			} else {
				m.positions.confirm(t.Topic, p.Partition, p.Offset)
			}
			m.journal.Append(e)
		}
	}
}

// answered finds a partition's error code in the answer to a commit; newer
// versions name topics by their ids.
func answered(answer *kmsg.OffsetCommitResponse, index int, asked *kmsg.OffsetCommitRequestTopic, partition int32) int16 {
	for i := range answer.Topics {
		t := &answer.Topics[i]
		if t.Topic != asked.Topic && (t.Topic != "" || t.TopicID != asked.TopicID && i != index) {
			continue
		}
		for k := range t.Partitions {
			if t.Partitions[k].Partition == partition {
				return t.Partitions[k].ErrorCode
			}
		}
	}
	return journal.CodeOther
}

// onAssigned, onRevoked and onLost are what the group tells the member.
func (m *member) onAssigned(_ context.Context, cl *kgo.Client, partitions map[string][]int32) {
	m.positions.assign(partitions)
	m.ownership(journal.Assigned, cl, partitions)
	m.tell(joinedWord)
}

// onRevoked commits as kgo does by itself where nobody has set a callback: all
// that may be committed, whichever partitions go (consumer_group.go
// defaultRevoke).
func (m *member) onRevoked(ctx context.Context, cl *kgo.Client, partitions map[string][]int32) {
	m.ownership(journal.Revoked, cl, partitions)
	if m.transacts() {
		m.copies.revoked.Store(true) // the transaction that is open will be aborted
	} else {
		m.commit(ctx)
	}
	m.positions.drop(partitions)
}

func (m *member) onLost(_ context.Context, cl *kgo.Client, partitions map[string][]int32) {
	m.ownership(journal.Lost, cl, partitions)
	if m.transacts() {
		m.copies.revoked.Store(true)
	}
	m.positions.drop(partitions)
}

func (m *member) ownership(kind journal.Kind, cl *kgo.Client, partitions map[string][]int32) {
	_, generation := cl.GroupMetadata()
	at := now()
	eachPartition(partitions, func(topic string, partition int32) {
		m.journal.Append(journal.Entry{Kind: kind, At: at, Topic: m.topics[topic], Partition: partition, Generation: generation})
	})
}

// end leaves the group in good order, if there was time for it.
func (m *member) end(ctx context.Context) {
	done := make(chan struct{})
	limit := closeLimit
	if ctx.Err() == nil {
		m.note(m.meter.cost())
		m.note(journal.Entry{Kind: journal.Leaving})
		limit = leaveLimit
	}
	go func() {
		defer close(done)
		m.client.Close() // calls onRevoked, which commits
	}()
	select {
	case <-done:
		if ctx.Err() == nil {
			m.note(journal.Entry{Kind: journal.Ended})
		}
	case <-time.After(limit):
	}
}
