package services

import (
	"math"
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
	"github.com/kafkasim/kafkasim/sim/rng"
)

// An instance is a process of a service.
type instance struct {
	service     int32
	free        int32  // threads
	first, last callID // that wait for one
	down        int32  // faults that keep it down
	slow        float64
	works       float64 // share of its answers that are no errors
	troubles    []Trouble
}

// takes is how long work takes there that is begun now.
func (i *instance) takes(work time.Duration) time.Duration {
	if i.slow == 1 {
		return work
	}
	return time.Duration(min(float64(work)*i.slow, math.MaxInt64/2))
}

// A Trouble is what is wrong with an instance.
type Trouble struct {
	Slow   float64 // how many times longer work takes; 1: as long
	Errors float64 // share of its answers
	Down   bool
}

// TroubleOf is that of a fault that hits services.
func TroubleOf(f *scenario.Fault) Trouble {
	return Trouble{Slow: max(1, f.Factor), Errors: f.Share, Down: f.Kind == scenario.ServiceCrash}
}

// Break begins a trouble of an instance, from 0, of a service.
func (r *Run) Break(now sim.Time, service, number int, t Trouble) {
	i := r.parties[service].first + int32(number)
	at := &r.instances[i]
	at.troubles = append(at.troubles, t)
	at.sumUp()
	if t.Down {
		if at.down++; at.down == 1 {
			r.crash(now, i)
		}
	}
}

// Heal ends it.
func (r *Run) Heal(service, number int, t Trouble) {
	at := &r.instances[r.parties[service].first+int32(number)]
	if i := slices.Index(at.troubles, t); i >= 0 {
		at.troubles = slices.Delete(at.troubles, i, i+1)
		at.sumUp()
		if t.Down {
			at.down--
		}
	}
}

func (i *instance) sumUp() {
	i.slow, i.works = 1, 1
	for _, t := range i.troubles {
		i.slow *= t.Slow
		i.works *= 1 - t.Errors
	}
}

// crash ends all that an instance works on. Who waits for it hears so at once, as its connection is closed.
func (r *Run) crash(now sim.Time, i int32) {
	at := &r.instances[i]
	at.free, at.first, at.last = int32(r.o.Services[at.service].Threads), nobody, nobody
	r.scratch = r.scratch[:0]
	for id := range r.calls {
		c := &r.calls[id]
		if !c.there || c.instance != i {
			continue
		}
		if c.begun != sim.Never {
			r.charge(now, c)
		}
		if c.asks != nobody {
			r.calls[c.asks].by = nobody
		}
		if c.by != nobody {
			r.calls[c.by].asks = nobody
			r.scratch = append(r.scratch, c.by)
		}
		r.drop(callID(id))
	}
	for _, by := range r.scratch {
		r.failed(now, by)
	}
}

// A law is that of a random time, with what its draws have in common.
type law struct {
	kind  scenario.Distribution
	time  time.Duration
	sigma float64
}

func newLaw(t *scenario.ServiceTime) law {
	l := law{kind: t.Distribution, time: t.Time}
	if l.kind == scenario.LognormalTime {
		l.sigma = math.Log(float64(t.P99)/float64(t.Time)) / rng.Z99
	}
	return l
}

func (l *law) draw(s *rng.Stream) time.Duration {
	switch l.kind {
	case scenario.ExponentialTime:
		return s.ExpDuration(l.time)
	case scenario.LognormalTime:
		return time.Duration(math.Round(float64(l.time) * math.Exp(l.sigma*s.Norm())))
	case scenario.FixedTime:
	}
	return l.time
}
