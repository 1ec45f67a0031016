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
	// flushTimeout is how long a producer that is shutting down waits for its buffered records.
	flushTimeout = 5 * time.Second
	// closeTimeout is how long to wait for a client to close when the shutdown is not graceful.
	closeTimeout = time.Second
	// connectBackoff is the delay between attempts to connect to the cluster.
	connectBackoff = 100 * time.Millisecond
	// minGeneratorSleep is the shortest time that a load generator sleeps. Records that are due
	// within it are sent together, so that a high rate does not wake the process for each record.
	minGeneratorSleep = 100 * time.Microsecond
)

// A producerInstance is one instance of a producer: a Kafka client and the records that the
// scenario schedules for it.
type producerInstance struct {
	*runner
	spec          *scenario.Producer
	index         int
	client        *kgo.Client
	source        *recordSource
	noiseFraction float64 // incompressible fraction of each value
	probe         *kgo.Record
	skippedCount  uint64 // records that were due before this incarnation started
	sentCount     uint64 // records passed to the client
	blocked       blockedTime
	inFlight      sync.WaitGroup // records sent but not yet acknowledged or failed
	txnDeadline   int64          // Unix ns at which to commit the open transaction; 0 if none is open
	sleeper       preciseSleeper // paces the load generator
}

// runProducer runs a producer process, which hosts all instances of one producer.
func (r *runner) runProducer(ctx context.Context) error {
	startedAt := nowNanos()
	spec := &r.plan.Spec.Producers[r.plan.Index]
	instances := make([]*producerInstance, spec.Instances)
	recordSources := newRecordSources(r.plan.Spec, r.plan.Index, r.plan.Seed)
	for i := range instances {
		instances[i] = &producerInstance{
			runner: r, spec: spec, index: i, source: recordSources[i], probe: &kgo.Record{},
			noiseFraction: noiseFractionFor(spec),
		}
		if err := instances[i].createClient(); err != nil {
			return fmt.Errorf("load: producer %s: %w", spec.Name, err)
		}
	}
	defer closeAllWithTimeout(instances)
	go r.warmUpAndSignalReady(ctx, instances)

	var generating sync.WaitGroup
	quit := r.quitChannel(ctx)
	for _, in := range instances {
		generating.Go(func() { in.generate(startedAt, quit) })
	}
	select {
	case <-r.shutdownRequested:
	case <-ctx.Done():
		return nil
	}
	r.recordNow(r.meter.usageEntry())
	r.recordNow(journal.Entry{Kind: journal.Leaving})
	flushAll(ctx, instances)
	if spec.Config.Transactional {
		generating.Wait() // let the generators commit their last transactions
	}
	for _, in := range instances {
		in.client.Close() // unblocks pending produce calls
	}
	generating.Wait()
	for _, in := range instances {
		in.inFlight.Wait() // closing the client fails its buffered records
		in.recordEnded()
	}
	return nil
}

// createClient creates the instance's Kafka client. The first instance of a process also creates
// the journal, with its settings in the header.
func (in *producerInstance) createClient() error {
	s, err := in.buildOptions()
	if err == nil && in.journal == nil {
		err = in.runner.createJournal(s.notes)
	}
	if err == nil {
		in.client, err = kgo.NewClient(append(s.options, kgo.WithHooks(&in.meter))...)
	}
	return err
}

// warmUpAndSignalReady connects every instance to the cluster and then reports the process as
// ready. In the first incarnation this happens before the load starts. After a restart, records do
// not wait for it; the client buffers them meanwhile.
func (r *runner) warmUpAndSignalReady(ctx context.Context, instances []*producerInstance) {
	for _, in := range instances {
		for in.warmUp(ctx) != nil {
			select {
			case <-time.After(connectBackoff):
			case <-ctx.Done():
				return
			}
		}
	}
	r.recordNow(journal.Entry{Kind: journal.Ready})
	r.reportStatus(statusReady)
}

// warmUp brings the client to the state of a long-running one: it has its topic metadata, a
// producer ID and an open connection to each broker.
func (in *producerInstance) warmUp(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, flushTimeout)
	defer cancel()
	if err := in.client.Ping(ctx); err != nil {
		return err
	}
	if in.spec.Config.Idempotence {
		if _, _, err := in.client.ProducerID(ctx); err != nil {
			return err
		}
	}
	if in.spec.Config.Transactional { // the probe cannot be produced outside a transaction
		return in.client.EnsureProduceConnectionIsOpen(ctx)
	}
	// Producing the probe loads the topic metadata; the partitioner then rejects the record.
	done := make(chan error, 1)
	in.client.Produce(ctx, in.probe, func(_ *kgo.Record, err error) { done <- err })
	if err := <-done; ctx.Err() != nil {
		return err
	}
	return in.client.EnsureProduceConnectionIsOpen(ctx)
}

// generate passes each record to the client at its scheduled time.
func (in *producerInstance) generate(startedAt int64, quit <-chan struct{}) {
	defer in.sleeper.close()
	defer in.commitTransaction()
	for o, more := in.source.next(); more; o, more = in.source.next() {
		due := in.plan.unixNanosAt(o.at)
		if in.spec.Arrivals == scenario.AfterAck {
			in.inFlight.Wait()
			if due = max(due, nowNanos()); due >= in.plan.unixNanosAt(in.plan.Spec.Duration) {
				return
			}
		}
		if in.plan.Life > 0 && due < startedAt {
			in.skippedCount++
			continue
		}
		id := journal.RecordID{Producer: uint16(in.plan.Index), Instance: uint16(in.index), Sequence: o.sequence}
		value := EncodeValue(id, due, valueSize(o.size, len(o.key)), in.noiseFraction)
		if !in.waitUntilDue(due, quit) || in.isShuttingDown() || in.journal.Err() != nil {
			in.skipOverdueRecords(o)
			return
		}
		in.send(id, due, &kgo.Record{Topic: in.topicName(), Key: o.key, Value: value, Partition: -1}, nil)
		in.sentCount++
	}
}

// waitUntilDue sleeps until a record is due, committing any transaction whose deadline comes first.
// It returns false if quit is closed.
func (in *producerInstance) waitUntilDue(due int64, quit <-chan struct{}) bool {
	for in.txnDeadline > 0 && in.txnDeadline <= max(due, nowNanos()) {
		if !in.sleeper.sleepUntil(in.txnDeadline, quit) {
			return false
		}
		in.commitTransaction()
	}
	t := nowNanos()
	return due <= t || in.sleeper.sleepUntil(max(due, t+int64(minGeneratorSleep)), quit)
}

// commitTransaction commits the open transaction, if any. Records that become due meanwhile are
// delayed.
func (in *producerInstance) commitTransaction() {
	if in.txnDeadline == 0 {
		return
	}
	called := nowNanos()
	ctx, cancel := context.WithTimeout(context.Background(), in.spec.Config.TransactionTimeout)
	defer cancel()
	err := in.client.Flush(ctx)
	if err == nil {
		err = in.client.EndTransaction(ctx, kgo.TryCommit)
	}
	if err != nil {
		_, _ = fmt.Fprintf(in.stderr, "a transaction did not end: %v\n", err)
	}
	in.txnDeadline = 0
	in.blocked.add(called, nowNanos())
}

// beginTransaction begins a transaction if the producer is transactional and none is open.
func (in *producerInstance) beginTransaction() {
	if !in.spec.Config.Transactional || in.txnDeadline > 0 {
		return
	}
	if err := in.client.BeginTransaction(); err != nil {
		_, _ = fmt.Fprintf(in.stderr, "a transaction did not begin: %v\n", err)
	}
	in.txnDeadline = nowNanos() + int64(in.spec.CommitEvery)
}

// send passes a record to the client and returns once the client has accepted it. The result is
// delivered on outcome, which must be nil or have buffer space.
func (in *producerInstance) send(id journal.RecordID, due int64, record *kgo.Record, outcome chan<- error) {
	e := journal.Entry{Kind: journal.Sent, ID: id, Topic: uint16(in.spec.Topic), ScheduledAt: due}
	in.beginTransaction()
	full := in.isBufferFull(record)
	called := nowNanos()
	e.At, e.GeneratorDelay = called, called-due-in.blocked.since(due)
	in.journal.Append(e)
	in.inFlight.Add(1)
	in.client.Produce(context.Background(), record, func(record *kgo.Record, err error) {
		defer in.inFlight.Done()
		in.recordSendResult(id, due, record, err)
		if outcome != nil {
			outcome <- err
		}
	})
	if full {
		e.Kind, e.At, e.GeneratorDelay = journal.Buffered, nowNanos(), 0
		in.blocked.add(called, e.At)
		in.journal.Append(e)
	}
}

// isBufferFull reports whether the client's buffer has no room for record, in which case the
// produce call will block.
func (in *producerInstance) isBufferFull(record *kgo.Record) bool {
	c := &in.spec.Config
	if in.client.BufferedProduceRecords() >= c.BufferRecords {
		return true
	}
	return c.BufferMemory != scenario.Unbounded &&
		in.client.BufferedProduceBytes()+int64(len(record.Key)+len(record.Value)) > c.BufferMemory
}

// recordSendResult writes an Acked or Failed journal entry for a record.
func (in *producerInstance) recordSendResult(id journal.RecordID, due int64, record *kgo.Record, err error) {
	e := journal.Entry{
		Kind: journal.Acked, At: nowNanos(), ID: id, Topic: uint16(in.spec.Topic), Partition: record.Partition,
		Offset: record.Offset, ScheduledAt: due,
	}
	switch {
	case err != nil:
		e.Kind, e.Code, e.Offset = journal.Failed, journalErrorCode(err), 0
	case in.spec.Config.Acks == scenario.AcksNone:
		e.Offset = -1
	}
	in.journal.Append(e)
}

func (in *producerInstance) topicName() string { return in.plan.Spec.Topics[in.spec.Topic].Name }

// skipOverdueRecords advances the source, starting at o, past the records that are already due but
// will not be sent, so that the Ended journal entry counts them.
func (in *producerInstance) skipOverdueRecords(o scheduledRecord) {
	for more := true; more; o, more = in.source.next() {
		if in.plan.unixNanosAt(o.at) > nowNanos() {
			return // this record is not due before the shutdown
		}
	}
}

// recordEnded writes the instance's final journal entry.
func (in *producerInstance) recordEnded() {
	first := in.skippedCount + in.sentCount
	in.recordNow(journal.Entry{
		Kind: journal.Ended, Topic: uint16(in.spec.Topic), Count: int32(in.source.nextSequence - first),
		ID: journal.RecordID{Producer: uint16(in.plan.Index), Instance: uint16(in.index), Sequence: first},
	})
}

// flushAll flushes all clients, waiting at most flushTimeout.
func flushAll(ctx context.Context, instances []*producerInstance) {
	ctx, cancel := context.WithTimeout(ctx, flushTimeout)
	defer cancel()
	var flushing sync.WaitGroup
	for _, in := range instances {
		flushing.Go(func() { _ = in.client.Flush(ctx) }) // closing the client fails any remaining records
	}
	flushing.Wait()
}

// closeAllWithTimeout closes all clients, waiting at most closeTimeout.
func closeAllWithTimeout(instances []*producerInstance) {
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
	case <-time.After(closeTimeout):
	}
}
