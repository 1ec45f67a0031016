package services

import (
	"math"
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
	"github.com/kafkasim/kafkasim/sim/rng"
)

// An instance is one process of a service.
type instance struct {
	service              int32
	freeThreads          int32  // number of idle threads
	queueHead, queueTail callID // FIFO queue of calls that wait for a thread
	activeCrashes        int32  // number of active faults that keep the instance down
	slowdown             float64
	successRate          float64 // fraction of responses that are not errors
	faults               []InstanceFault
}

// scaledWorkTime returns how long work that starts now takes on the instance, given its current
// slowdown.
func (i *instance) scaledWorkTime(work time.Duration) time.Duration {
	if i.slowdown == 1 {
		return work
	}
	return time.Duration(min(float64(work)*i.slowdown, math.MaxInt64/2))
}

// An InstanceFault describes how a fault degrades a service instance.
type InstanceFault struct {
	Slowdown  float64 // factor by which work takes longer; 1 for no slowdown
	ErrorRate float64 // fraction of responses that are errors
	Down      bool
}

// InstanceFaultOf returns the effect of a scenario's service fault on an instance.
func InstanceFaultOf(f *scenario.Fault) InstanceFault {
	return InstanceFault{Slowdown: max(1, f.Factor), ErrorRate: f.Share, Down: f.Kind == scenario.ServiceCrash}
}

// InjectFault starts a fault on one instance of a service. Instances are numbered from 0.
func (r *Run) InjectFault(now sim.Time, service, number int, t InstanceFault) {
	i := r.participants[service].firstInstance + int32(number)
	inst := &r.instances[i]
	inst.faults = append(inst.faults, t)
	inst.applyFaults()
	if t.Down {
		if inst.activeCrashes++; inst.activeCrashes == 1 {
			r.crashInstance(now, i)
		}
	}
}

// ClearFault ends a fault that InjectFault started.
func (r *Run) ClearFault(service, number int, t InstanceFault) {
	inst := &r.instances[r.participants[service].firstInstance+int32(number)]
	if i := slices.Index(inst.faults, t); i >= 0 {
		inst.faults = slices.Delete(inst.faults, i, i+1)
		inst.applyFaults()
		if t.Down {
			inst.activeCrashes--
		}
	}
}

func (i *instance) applyFaults() {
	i.slowdown, i.successRate = 1, 1
	for _, t := range i.faults {
		i.slowdown *= t.Slowdown
		i.successRate *= 1 - t.ErrorRate
	}
}

// crashInstance aborts all calls at an instance. Their callers fail immediately, because their
// connections are closed.
func (r *Run) crashInstance(now sim.Time, i int32) {
	inst := &r.instances[i]
	inst.freeThreads, inst.queueHead, inst.queueTail = int32(r.opts.Services[inst.service].Threads), noCall, noCall
	r.scratch = r.scratch[:0]
	for id := range r.calls {
		c := &r.calls[id]
		if !c.atInstance || c.instance != i {
			continue
		}
		if c.startedAt != sim.Never {
			r.recordThreadTime(now, c)
		}
		if c.child != noCall {
			r.calls[c.child].parent = noCall
		}
		if c.parent != noCall {
			r.calls[c.parent].child = noCall
			r.scratch = append(r.scratch, c.parent)
		}
		r.freeCall(callID(id))
	}
	for _, parent := range r.scratch {
		r.onAttemptFailed(now, parent)
	}
}

// A timeDistribution is the distribution of a service time, with its parameters precomputed.
type timeDistribution struct {
	kind  scenario.Distribution
	time  time.Duration
	sigma float64
}

func newTimeDistribution(t *scenario.ServiceTime) timeDistribution {
	l := timeDistribution{kind: t.Distribution, time: t.Time}
	if l.kind == scenario.LognormalTime {
		l.sigma = math.Log(float64(t.P99)/float64(t.Time)) / rng.Z99
	}
	return l
}

func (l *timeDistribution) sample(s *rng.Stream) time.Duration {
	switch l.kind {
	case scenario.ExponentialTime:
		return s.ExpDuration(l.time)
	case scenario.LognormalTime:
		return time.Duration(math.Round(float64(l.time) * math.Exp(l.sigma*s.Norm())))
	case scenario.FixedTime:
	}
	return l.time
}
