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

// serve is the process of one instance of a service.
func (r *runner) serve(ctx context.Context) error {
	p := &r.plan
	s := &p.Spec.Services[p.Index]
	in := &service.Instance{
		Services: p.Spec.Services, Service: p.Index, Number: p.Member - 1, Folder: p.Sockets, Draws: r.stream("times"),
		Trouble: func() service.Trouble { return *r.trouble.Load() }, Thread: r.noteThread,
	}
	var writers []*instance
	if s.Publishes == nil {
		if err := r.begin(nil); err != nil {
			return err
		}
	} else {
		w, err := r.newPublisher(s)
		if err != nil {
			return fmt.Errorf("load: service %s: %w", s.Name, err)
		}
		in.Publish, writers = w.publish, []*instance{&w.instance}
	}
	defer closeSoon(writers)
	stop, err := in.Listen(ctx)
	if err != nil {
		return fmt.Errorf("load: instance %d of %s: %w", p.Member, s.Name, err)
	}
	go r.prepare(ctx, writers)
	if <-r.quit(ctx); ctx.Err() == nil {
		r.note(journal.Entry{Kind: journal.Leaving})
		flush(ctx, writers)
	}
	closeSoon(writers) // threads that wait for Kafka return
	stop()
	return nil
}

// stream has random numbers of an instance of a service, other ones in each of its lives.
func (r *runner) stream(purpose string) rng.Stream {
	p := &r.plan
	return rng.New(p.Seed, "service/"+p.Spec.Services[p.Index].Name+"/"+strconv.Itoa(p.Member), purpose+", life "+strconv.Itoa(p.Life))
}

func (r *runner) noteThread(taken bool) {
	if taken {
		r.note(journal.Entry{Kind: journal.ThreadTaken})
	} else {
		r.note(journal.Entry{Kind: journal.ThreadFreed})
	}
}

// A publisher is the producer of an instance of a service.
type publisher struct {
	instance

	service *scenario.Service
	mutex   sync.Mutex // guards what follows, and keeps the records in the order of their sequences
	next    uint64
	keys    *workload.Keys   // nil: records have none
	sizes   []workload.Sizes // of what a consumer's call leads to, then by caller
	draws   rng.Stream
}

// newPublisher begins the journal, and makes the client.
func (r *runner) newPublisher(s *scenario.Service) (*publisher, error) {
	spec := &r.plan.Spec.Producers[*s.Publishes]
	w := &publisher{service: s, next: r.plan.Published, draws: r.stream("records"), sizes: []workload.Sizes{workload.NewSizes(spec.RecordSize)}}
	w.runner, w.spec, w.number, w.probe, w.noise = r, spec, r.plan.Member-1, &kgo.Record{}, noiseFor(spec)
	for i := range r.plan.Spec.Requests {
		w.sizes = append(w.sizes, workload.NewSizes(r.plan.Spec.Requests[i].RecordSize))
	}
	if spec.Keys.Count > 0 {
		w.keys = workload.NewKeys(spec.Keys)
	}
	return w, w.dial()
}

// publish writes the record of a call, and waits for as much as the service does before it answers.
func (w *publisher) publish(from service.Origin) bool {
	outcome := make(chan error, 1)
	w.mutex.Lock()
	id, at := journal.ID{Producer: uint16(*w.service.Publishes), Instance: uint16(w.number), Sequence: w.next}, now()
	w.next++
	record := &kgo.Record{Topic: w.topic(), Partition: -1}
	if w.keys != nil {
		record.Key = strconv.AppendInt(nil, int64(w.keys.Next(&w.draws)), 10)
	}
	record.Value = encodeValue(id, at, valueSize(int(w.sizes[from.Caller+1].Next(&w.draws)), len(record.Key)), w.noise)
	if from.Caller >= 0 {
		w.journal.Append(journal.Entry{Kind: journal.Caused, At: at, ID: id, Intended: from.Since, Count: int32(from.Caller)})
	}
	w.send(id, at, record, outcome)
	w.mutex.Unlock()
	if !w.service.Acknowledged && len(outcome) == 0 {
		return true
	}
	return <-outcome == nil
}

// request is the process that makes one entry's requests, each at its time whatever became of the others.
func (r *runner) request(ctx context.Context) error {
	p := &r.plan
	q := &p.Spec.Requests[p.Index]
	if err := r.begin(nil); err != nil {
		return err
	}
	c := &caller{runner: r, spec: q, client: service.NewClient(p.Spec.Services, p.Sockets, p.Index)}
	defer c.client.Close()
	r.note(journal.Entry{Kind: journal.Ready})
	r.tell(readyWord)
	arrivals := workload.NewArrivals(workload.NewCurve(q.Rate, p.Spec.Duration), q.Arrivals, 0, 1, rng.New(p.Seed, "requests/"+q.Name, "arrivals"))
	calling, stop := context.WithCancel(ctx)
	var open sync.WaitGroup
	var clock sleeper
	defer clock.close()
	quit := r.quit(ctx)
	for at := arrivals.Next(); time.Duration(at) < p.Spec.Duration; at = arrivals.Next() {
		due := p.at(time.Duration(at))
		if !clock.until(due, quit) {
			break
		}
		r.note(journal.Entry{Kind: journal.Requested, Intended: due, Late: now() - due})
		open.Go(func() { c.ask(calling, due) })
	}
	<-quit
	stop()
	open.Wait()
	if ctx.Err() == nil {
		r.note(journal.Entry{Kind: journal.Leaving})
	}
	return nil
}

// A caller is all who make one entry's requests.
type caller struct {
	*runner
	spec    *scenario.Requests
	client  *service.Client
	waiting atomic.Int64 // for a retry
}

// ask is one request with all its retries. One that is under way when ctx ends has no end.
func (c *caller) ask(ctx context.Context, due int64) {
	end := journal.Entry{Kind: journal.Replied, Intended: due, Code: journal.CodeRetries}
	pause := func() bool {
		if c.spec.Backoff == 0 {
			return ctx.Err() == nil
		}
		defer c.waiting.Add(-1)
		if c.waiting.Add(1) > int64(c.spec.Buffer) {
			end.Code = journal.CodeBufferFull
			return false
		}
		return service.Sleep(ctx, c.spec.Backoff)
	}
	if c.client.Call(ctx, c.spec.To, service.Origin{Caller: c.plan.Index, Since: due}, service.Patience{Timeout: c.spec.Timeout, Retries: c.spec.Retries, Pause: pause}) {
		end.Code = 0
	}
	if ctx.Err() == nil {
		c.note(end)
	}
}

// callServices works records off as process does, where each also waits for services: a thread takes the next record
// when they have answered for its last one.
func (m *member) callServices(ctx context.Context, records []polled) {
	if m.services == nil {
		m.services = service.NewClient(m.plan.Spec.Services, m.plan.Sockets, m.plan.Member)
	}
	patience := service.Patience{Timeout: scenario.Forever, Retries: math.MaxInt, Pause: service.Backoff(ctx, scenario.CallAgain)}
	threads := make(chan struct{}, max(1, m.work.law.Threads))
	var working sync.WaitGroup
	for _, record := range records {
		threads <- struct{}{}
		takes := m.work.draw(m.slowness())
		working.Go(func() {
			defer func() { <-threads }()
			done := service.Sleep(ctx, takes)
			for _, to := range m.work.law.Calls {
				done = done && m.services.Call(ctx, to, service.Origin{Caller: -1}, patience)
			}
			if done {
				m.finish(record, 0)
			}
		})
	}
	working.Wait()
}
