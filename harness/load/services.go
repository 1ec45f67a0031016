package load

import (
	"context"
	"fmt"
	"math"
	"strconv"
	"sync"
	"sync/atomic"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/kafkasim/kafkasim/harness/journal"
	"github.com/kafkasim/kafkasim/harness/service"
	"github.com/kafkasim/kafkasim/models/workload"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/rng"
)

// runService runs a process that hosts one service instance.
func (r *runner) runService(ctx context.Context) error {
	p := &r.plan
	s := &p.Spec.Services[p.Index]
	in := &service.Instance{
		Services: p.Spec.Services, Service: p.Index, Number: p.Member - 1, SocketDir: p.Sockets, Rand: r.serviceRandomStream("times"),
		CurrentDegradation: func() service.Degradation { return *r.serviceFault.Load() }, OnThreadChange: r.recordThreadUsage,
	}
	var producers []*producerInstance
	if s.Publishes == nil {
		if err := r.createJournal(nil); err != nil {
			return err
		}
	} else {
		w, err := r.newPublisher(s)
		if err != nil {
			return fmt.Errorf("load: service %s: %w", s.Name, err)
		}
		in.Publish, producers = w.publish, []*producerInstance{&w.producerInstance}
	}
	defer closeAllWithTimeout(producers)
	stop, err := in.Listen(ctx)
	if err != nil {
		return fmt.Errorf("load: instance %d of %s: %w", p.Member, s.Name, err)
	}
	go r.warmUpAndSignalReady(ctx, producers)
	if <-r.quitChannel(ctx); ctx.Err() == nil {
		r.recordNow(journal.Entry{Kind: journal.Leaving})
		flushAll(ctx, producers)
	}
	closeAllWithTimeout(producers) // unblocks threads that are waiting for Kafka
	stop()
	return nil
}

// serviceRandomStream returns a random stream for a service instance. Each incarnation gets a
// different stream.
func (r *runner) serviceRandomStream(purpose string) rng.Stream {
	p := &r.plan
	return rng.New(p.Seed, "service/"+p.Spec.Services[p.Index].Name+"/"+strconv.Itoa(p.Member), purpose+", life "+strconv.Itoa(p.Life))
}

func (r *runner) recordThreadUsage(acquired bool) {
	if acquired {
		r.recordNow(journal.Entry{Kind: journal.ThreadAcquired})
	} else {
		r.recordNow(journal.Entry{Kind: journal.ThreadReleased})
	}
}

// A publisher is the Kafka producer of a service instance.
type publisher struct {
	producerInstance

	service      *scenario.Service
	mutex        sync.Mutex // guards the fields below and keeps records in sequence order
	nextSequence uint64
	keys         *workload.KeySampler   // nil if records have no key
	sizes        []workload.SizeSampler // index 0 is for calls from consumers, i+1 for Spec.Requests[i]
	random       rng.Stream
}

// newPublisher creates the journal and the Kafka client of a service instance.
func (r *runner) newPublisher(s *scenario.Service) (*publisher, error) {
	spec := &r.plan.Spec.Producers[*s.Publishes]
	w := &publisher{service: s, nextSequence: r.plan.Published, random: r.serviceRandomStream("records"), sizes: []workload.SizeSampler{workload.NewSizeSampler(spec.RecordSize)}}
	w.runner, w.spec, w.index, w.probe, w.noiseFraction = r, spec, r.plan.Member-1, &kgo.Record{}, noiseFractionFor(spec)
	for i := range r.plan.Spec.Requests {
		w.sizes = append(w.sizes, workload.NewSizeSampler(r.plan.Spec.Requests[i].RecordSize))
	}
	if spec.Keys.Count > 0 {
		w.keys = workload.NewKeySampler(spec.Keys)
	}
	return w, w.createClient()
}

// publish produces the record for one service call and reports whether it succeeded. It waits for
// the acknowledgement only if the service is configured to.
func (w *publisher) publish(from service.Origin) bool {
	outcome := make(chan error, 1)
	w.mutex.Lock()
	id, at := journal.RecordID{Producer: uint16(*w.service.Publishes), Instance: uint16(w.index), Sequence: w.nextSequence}, nowNanos()
	w.nextSequence++
	record := &kgo.Record{Topic: w.topicName(), Partition: -1}
	if w.keys != nil {
		record.Key = strconv.AppendInt(nil, int64(w.keys.Next(&w.random)), 10)
	}
	record.Value = EncodeValue(id, at, valueSize(int(w.sizes[from.Caller+1].Next(&w.random)), len(record.Key)), w.noiseFraction)
	if from.Caller >= 0 {
		w.journal.Append(journal.Entry{Kind: journal.PublishedForRequest, At: at, ID: id, ScheduledAt: from.StartUnixNano, Count: int32(from.Caller)})
	}
	w.send(id, at, record, outcome)
	w.mutex.Unlock()
	if !w.service.Acknowledged && len(outcome) == 0 {
		return true
	}
	return <-outcome == nil
}

// runRequestGenerator runs the process for one entry of Spec.Requests. It sends each request on
// schedule, regardless of earlier requests (open loop).
func (r *runner) runRequestGenerator(ctx context.Context) error {
	p := &r.plan
	q := &p.Spec.Requests[p.Index]
	if err := r.createJournal(nil); err != nil {
		return err
	}
	c := &requestGenerator{runner: r, spec: q, client: service.NewClient(p.Spec.Services, p.Sockets, p.Index)}
	defer c.client.Close()
	r.recordNow(journal.Entry{Kind: journal.Ready})
	r.reportStatus(statusReady)
	arrivals := workload.NewArrivals(workload.NewCurve(q.Rate, p.Spec.Duration), q.Arrivals, 0, 1, rng.New(p.Seed, "requests/"+q.Name, "arrivals"))
	callCtx, stop := context.WithCancel(ctx)
	var inFlight sync.WaitGroup
	var clock preciseSleeper
	defer clock.close()
	quit := r.quitChannel(ctx)
	for at := arrivals.Next(); time.Duration(at) < p.Spec.Duration; at = arrivals.Next() {
		due := p.unixNanosAt(time.Duration(at))
		if !clock.sleepUntil(due, quit) {
			break
		}
		r.recordNow(journal.Entry{Kind: journal.Requested, ScheduledAt: due, GeneratorDelay: nowNanos() - due})
		inFlight.Go(func() { c.sendRequest(callCtx, due) })
	}
	<-quit
	stop()
	inFlight.Wait()
	if ctx.Err() == nil {
		r.recordNow(journal.Entry{Kind: journal.Leaving})
	}
	return nil
}

// A requestGenerator represents all callers of one entry of Spec.Requests.
type requestGenerator struct {
	*runner
	spec           *scenario.RequestSource
	client         *service.Client
	pendingRetries atomic.Int64 // requests that are waiting to be retried
}

// sendRequest performs one request, including its retries. A request that is still in flight when
// ctx is done gets no Replied journal entry.
func (c *requestGenerator) sendRequest(ctx context.Context, due int64) {
	end := journal.Entry{Kind: journal.Replied, ScheduledAt: due, Code: journal.CodeRetriesExhausted}
	pause := func() bool {
		if c.spec.Backoff == 0 {
			return ctx.Err() == nil
		}
		defer c.pendingRetries.Add(-1)
		if c.pendingRetries.Add(1) > int64(c.spec.Buffer) {
			end.Code = journal.CodeBufferFull
			return false
		}
		return service.Sleep(ctx, c.spec.Backoff)
	}
	if c.client.Call(ctx, c.spec.To, service.Origin{Caller: c.plan.Index, StartUnixNano: due}, service.RetryPolicy{Timeout: c.spec.Timeout, Retries: c.spec.Retries, WaitBeforeRetry: pause}) {
		end.Code = 0
	}
	if ctx.Err() == nil {
		c.recordNow(end)
	}
}

// processWithServiceCalls processes records that also require service calls. A thread takes its
// next record only after the services have responded for the previous one.
func (m *consumer) processWithServiceCalls(ctx context.Context, records []polledRecord) {
	if m.serviceClient == nil {
		m.serviceClient = service.NewClient(m.plan.Spec.Services, m.plan.Sockets, m.plan.Member)
	}
	retryPolicy := service.RetryPolicy{Timeout: scenario.Forever, Retries: math.MaxInt, WaitBeforeRetry: service.Backoff(ctx, scenario.DefaultCallBackoff)}
	threads := make(chan struct{}, max(1, m.processor.config.Threads))
	var working sync.WaitGroup
	for _, record := range records {
		threads <- struct{}{}
		processingTime := m.processor.sampleDuration(m.slowdown())
		working.Go(func() {
			defer func() { <-threads }()
			done := service.Sleep(ctx, processingTime)
			for _, to := range m.processor.config.Calls {
				done = done && m.serviceClient.Call(ctx, to, service.Origin{Caller: -1}, retryPolicy)
			}
			if done {
				m.recordProcessed(record, 0)
			}
		})
	}
	working.Wait()
}
