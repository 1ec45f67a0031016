package batch

import (
	"math"
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/host"
	"github.com/kafkasim/kafkasim/models/kafka"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
	"github.com/kafkasim/kafkasim/sim/rng"
)

// A polledRecord is one record in the application's hands. Its work begins and is done
// so long after the work on the poll has begun.
type polledRecord struct {
	record recordID
	flat   flatID
	offset kafka.Offset
	batch  batchID
	trial  trial
	life   int64         // of the partition in its owner's hands
	work   time.Duration // that it is where nothing is slow
	begun  time.Duration
	done   time.Duration
}

// A downstream is what a member's application waits for while it works on a record. Each
// fault makes it so many times slower as it is without.
type downstream struct{ factors []float64 }

func (d *downstream) slow(factor float64) { d.factors = append(d.factors, factor) }

func (d *downstream) heal(factor float64) {
	if i := slices.Index(d.factors, factor); i >= 0 {
		d.factors = slices.Delete(d.factors, i, i+1)
	}
}

// endless is longer than any run; twice as long is still a time.Duration.
const endless = 100 * 365 * 24 * time.Hour

// takes is how long work takes that is begun now.
func (d *downstream) takes(work time.Duration) time.Duration {
	if len(d.factors) == 0 {
		return work
	}
	slow := 1.0
	for _, f := range d.factors {
		slow *= f
	}
	return time.Duration(min(float64(work)*slow, float64(endless)))
}

// A crew is the threads of an application: when each is free, from the beginning of the
// work on a poll.
type crew []time.Duration

// gather is a crew of n that is free from the beginning on.
func (c crew) gather(n int) crew {
	c = c[:0]
	for range max(1, n) {
		c = append(c, 0)
	}
	return c
}

// next is the thread that is free first, the lowest of equals.
func (c crew) next() int {
	first := 0
	for t := range c {
		if c[t] < c[first] {
			first = t
		}
	}
	return first
}

// workOn gives each record, in order, to the thread that is free first.
func (c crew) workOn(records []polledRecord, d *downstream) {
	for k := range records {
		r, t := &records[k], c.next()
		r.begun = c[t]
		r.done = min(r.begun+d.takes(r.work), endless)
		c[t] = r.done
	}
}

// processingTime draws the work on one record.
func processingTime(s *rng.Stream, p *scenario.Processing) time.Duration {
	switch p.Distribution {
	case scenario.ExponentialTime:
		return s.ExpDuration(p.Time)
	case scenario.LognormalTime:
		return lognormal(s, p.Time, p.P99)
	case scenario.FixedTime:
	}
	return p.Time
}

// lognormal draws a duration with this mean and 99th percentile.
func lognormal(s *rng.Stream, mean, p99 time.Duration) time.Duration {
	sigma := rng.LognormalSigma(float64(mean), float64(p99))
	return time.Duration(float64(mean) * math.Exp(sigma*s.Norm()-sigma*sigma/2))
}

// pollCost is the client's own time for a poll.
func (m *memberState) pollCost() time.Duration {
	cost := host.CostOf(m.config.Client)
	return cost.Fetch + time.Duration(len(m.polled))*cost.Consume
}

// beginWork lets a member's application work on what it has just polled.
func (cl *clients) beginWork(now sim.Time, i memberID) {
	m := &cl.cluster.consumers.members[i]
	p := &m.config.Processing
	for k := range m.polled {
		m.polled[k].work = processingTime(&m.stream, p)
	}
	if p.Failing != nil {
		cl.tryPolled(now, i)
	}
	m.workFrom = now.Add(m.pollCost())
	if len(p.Calls) > 0 && len(m.polled) > 0 {
		cl.beginCalls(i)
		return
	}
	cl.threads = cl.threads.gather(p.Threads)
	cl.threads.workOn(m.polled, &m.downstream)
	cl.planPollDone(now, m)
}

// planPollDone sets the end of the work on a poll.
func (cl *clients) planPollDone(now sim.Time, m *memberState) {
	end := time.Duration(0)
	for k := range m.polled {
		end = max(end, m.polled[k].done)
	}
	m.polls++
	cl.engine.Schedule(max(now, m.workFrom.Add(end)), evPollDone, m.node, m.polls)
}

// replanWork plans the rest of the work on a poll anew, after a change of the downstream
// or, where the process stood still from an earlier moment on, after that. A record
// that had been begun keeps its time: what it waits for has gone on meanwhile.
func (cl *clients) replanWork(stood, now sim.Time, i memberID) {
	m := &cl.cluster.consumers.members[i]
	if !m.processing || m.workFrom == sim.Never || len(m.config.Processing.Calls) > 0 {
		return
	}
	from, on := stood.Sub(m.workFrom), now.Sub(m.workFrom)
	threads := cl.threads.gather(m.config.Processing.Threads)
	begun := 0
	for ; begun < len(m.polled) && m.polled[begun].begun < from; begun++ {
		r := &m.polled[begun]
		if r.done > from {
			r.done = max(r.done, on)
		}
		threads[threads.next()] = r.done
	}
	for t := range threads {
		threads[t] = max(threads[t], on)
	}
	threads.workOn(m.polled[begun:], &m.downstream)
	cl.threads = threads
	cl.planPollDone(now, m)
}

// changeDownstream begins or ends a fault of what a member's application waits for.
func (cl *clients) changeDownstream(now sim.Time, i memberID, change func(d *downstream)) {
	m := &cl.cluster.consumers.members[i]
	change(&m.downstream)
	if !cl.net.processes[m.node].paused { // else it is planned anew when the process goes on
		cl.replanWork(now, now, i)
	}
}
