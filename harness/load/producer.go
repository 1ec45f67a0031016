package load

import (
	"context"
	"fmt"
	"sync"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/kafkasim/kafkasim/harness/journal"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

const (
	// flushLimit is how long a producer that leaves waits for what its client
	// still has.
	flushLimit = 5 * time.Second
	// closeLimit is how long the end of a client may take that nobody waits for.
	closeLimit = time.Second
	// prepareBackoff is how long after a failed question to the cluster the next
	// one is asked.
	prepareBackoff = 100 * time.Millisecond
	// grain is the least time that a generator sleeps: records that are due within
	// it go together, so that a high rate does not wake the process for each.
	grain = 100 * time.Microsecond
)

// An instance is one producer instance: a client and the records that the
// scenario gives it.
type instance struct {
	*runner
	spec    *scenario.Producer
	number  int
	client  *kgo.Client
	offers  *source
	noise   float64 // share of a value that does not compress
	probe   *kgo.Record
	skipped uint64 // records that came into being before this life
	handed  uint64 // records handed to the client
	blocked blocking
	open    sync.WaitGroup // records handed over that have no outcome yet
	ends    int64          // Unix ns at which the open transaction is to be committed; 0: none is open
	sleeper sleeper        // of its generator
}

// produce is a producer process: all instances of a producer.
func (r *runner) produce(ctx context.Context) error {
	since := now()
	spec := &r.plan.Spec.Producers[r.plan.Index]
	instances := make([]*instance, spec.Instances)
	offers := sources(r.plan.Spec, r.plan.Index, r.plan.Seed)
	for i := range instances {
		instances[i] = &instance{
			runner: r, spec: spec, number: i, offers: offers[i], probe: &kgo.Record{},
			noise: noiseFor(spec),
		}
		if err := instances[i].dial(); err != nil {
			return fmt.Errorf("load: producer %s: %w", spec.Name, err)
		}
	}
	defer closeSoon(instances)
	go r.prepare(ctx, instances)

	var generating sync.WaitGroup
	quit := r.quit(ctx)
	for _, in := range instances {
		generating.Go(func() { in.generate(since, quit) })
	}
	select {
	case <-r.leave:
	case <-ctx.Done():
		return nil
	}
	r.note(r.meter.cost())
	r.note(journal.Entry{Kind: journal.Leaving})
	flush(ctx, instances)
	if spec.Config.Transactional {
		generating.Wait() // their last transactions end
	}
	for _, in := range instances {
		in.client.Close() // a call that still blocks returns
	}
	generating.Wait()
	for _, in := range instances {
		in.open.Wait() // a closed client has failed what it had
		in.end()
	}
	return nil
}

// dial makes the instance's client. The first of a process begins the journal, with its settings.
func (in *instance) dial() error {
	s, err := in.settings()
	if err == nil && in.journal == nil {
		err = in.runner.begin(s.notes)
	}
	if err == nil {
		in.client, err = kgo.NewClient(append(s.options, kgo.WithHooks(&in.meter))...)
	}
	return err
}

// prepare connects every instance to the cluster, and then says that the process
// is ready: the load has not begun yet in a first life. Records of a later one do
// not wait for it; their client holds them meanwhile.
func (r *runner) prepare(ctx context.Context, instances []*instance) {
	for _, in := range instances {
		for in.connect(ctx) != nil {
			select {
			case <-time.After(prepareBackoff):
			case <-ctx.Done():
				return
			}
		}
	}
	r.note(journal.Entry{Kind: journal.Ready})
	r.tell(readyWord)
}

// connect makes the client learn what a running one knows: its topic, its
// producer id, and an open connection to each broker.
func (in *instance) connect(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, flushLimit)
	defer cancel()
	if err := in.client.Ping(ctx); err != nil {
		return err
	}
	if in.spec.Config.Idempotence {
		if _, _, err := in.client.ProducerID(ctx); err != nil {
			return err
		}
	}
	if in.spec.Config.Transactional { // there is none yet in which it could ask
		return in.client.EnsureProduceConnectionIsOpen(ctx)
	}
	// The partitioner refuses the probe, once the topic is known.
	done := make(chan error, 1)
	in.client.Produce(ctx, in.probe, func(_ *kgo.Record, err error) { done <- err })
	if err := <-done; ctx.Err() != nil {
		return err
	}
	return in.client.EnsureProduceConnectionIsOpen(ctx)
}

// generate hands each record to the client when it comes into being.
func (in *instance) generate(since int64, quit <-chan struct{}) {
	defer in.sleeper.close()
	defer in.commit()
	for o, more := in.offers.take(); more; o, more = in.offers.take() {
		due := in.plan.at(o.at)
		if in.spec.Arrivals == scenario.AfterAck {
			in.open.Wait()
			if due = max(due, now()); due >= in.plan.at(in.plan.Spec.Duration) {
				return
			}
		}
		if in.plan.Life > 0 && due < since {
			in.skipped++
			continue
		}
		id := journal.ID{Producer: uint16(in.plan.Index), Instance: uint16(in.number), Sequence: o.sequence}
		value := encodeValue(id, due, valueSize(o.size, len(o.key)), in.noise)
		if !in.await(due, quit) || in.leaving() || in.journal.Err() != nil {
			in.rest(o)
			return
		}
		in.send(id, due, &kgo.Record{Topic: in.topic(), Key: o.key, Value: value, Partition: -1}, nil)
		in.handed++
	}
}

// await sleeps until a record is due, and ends transactions that are to end before; false: quit was closed.
func (in *instance) await(due int64, quit <-chan struct{}) bool {
	for in.ends > 0 && in.ends <= max(due, now()) {
		if !in.sleeper.until(in.ends, quit) {
			return false
		}
		in.commit()
	}
	t := now()
	return due <= t || in.sleeper.until(max(due, t+int64(grain)), quit)
}

// commit ends the open transaction, if there is one; what is due meanwhile waits.
func (in *instance) commit() {
	if in.ends == 0 {
		return
	}
	called := now()
	ctx, cancel := context.WithTimeout(context.Background(), in.spec.Config.TransactionTimeout)
	defer cancel()
	err := in.client.Flush(ctx)
	if err == nil {
		err = in.client.EndTransaction(ctx, kgo.TryCommit)
	}
	if err != nil {
		_, _ = fmt.Fprintf(in.words, "a transaction did not end: %v\n", err)
	}
	in.ends = 0
	in.blocked.add(called, now())
}

// begin begins a transaction where none is open.
func (in *instance) begin() {
	if !in.spec.Config.Transactional || in.ends > 0 {
		return
	}
	if err := in.client.BeginTransaction(); err != nil {
		_, _ = fmt.Fprintf(in.words, "a transaction did not begin: %v\n", err)
	}
	in.ends = now() + int64(in.spec.CommitEvery)
}

// send hands a record over; it returns when the client has taken it. Its end is told on outcome, which
// has room for that or is nil.
func (in *instance) send(id journal.ID, due int64, record *kgo.Record, outcome chan<- error) {
	e := journal.Entry{Kind: journal.Sent, ID: id, Topic: uint16(in.spec.Topic), Intended: due}
	in.begin()
	full := in.full(record)
	called := now()
	e.At, e.Late = called, called-due-in.blocked.since(due)
	in.journal.Append(e)
	in.open.Add(1)
	in.client.Produce(context.Background(), record, func(record *kgo.Record, err error) {
		defer in.open.Done()
		in.settled(id, due, record, err)
		if outcome != nil {
			outcome <- err
		}
	})
	if full {
		e.Kind, e.At, e.Late = journal.Admitted, now(), 0
		in.blocked.add(called, e.At)
		in.journal.Append(e)
	}
}

// full reports whether the client's buffer has no room for a record, so that the
// call will block.
func (in *instance) full(record *kgo.Record) bool {
	c := &in.spec.Config
	if in.client.BufferedProduceRecords() >= c.BufferRecords {
		return true
	}
	return c.BufferMemory != scenario.Unbounded &&
		in.client.BufferedProduceBytes()+int64(len(record.Key)+len(record.Value)) > c.BufferMemory
}

// settled notes what has become of a record.
func (in *instance) settled(id journal.ID, due int64, record *kgo.Record, err error) {
	e := journal.Entry{
		Kind: journal.Acked, At: now(), ID: id, Topic: uint16(in.spec.Topic), Partition: record.Partition,
		Offset: record.Offset, Intended: due,
	}
	switch {
	case err != nil:
		e.Kind, e.Code, e.Offset = journal.Failed, codeOf(err), 0
	case in.spec.Config.Acks == scenario.AcksNone:
		e.Offset = -1
	}
	in.journal.Append(e)
}

func (in *instance) topic() string { return in.plan.Spec.Topics[in.spec.Topic].Name }

// rest counts what the scenario still has from o on and the client was not given.
func (in *instance) rest(o offer) {
	for more := true; more; o, more = in.offers.take() {
		if in.plan.at(o.at) > now() {
			return // not in being yet, so it never will be
		}
	}
}

// end writes the instance's last entry.
func (in *instance) end() {
	first := in.skipped + in.handed
	in.note(journal.Entry{
		Kind: journal.Ended, Topic: uint16(in.spec.Topic), Count: int32(in.offers.next - first),
		ID: journal.ID{Producer: uint16(in.plan.Index), Instance: uint16(in.number), Sequence: first},
	})
}

// flush waits for what the clients have, not for longer than flushLimit.
func flush(ctx context.Context, instances []*instance) {
	ctx, cancel := context.WithTimeout(ctx, flushLimit)
	defer cancel()
	var flushing sync.WaitGroup
	for _, in := range instances {
		flushing.Go(func() { _ = in.client.Flush(ctx) }) // what is left is failed by the client's end
	}
	flushing.Wait()
}

// closeSoon ends the clients of a process that ends, without waiting long.
func closeSoon(instances []*instance) {
	done := make(chan struct{})
	go func() {
		defer close(done)
		for _, in := range instances {
			if in.client != nil {
				in.client.Close()
			}
		}
	}()
	select {
	case <-done:
	case <-time.After(closeLimit):
	}
}
