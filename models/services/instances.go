package services

import (
	"math"
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/result/way"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
	"github.com/kafkasim/kafkasim/sim/rng"
)

// A serviceInstance is one process of a service.
type serviceInstance struct {
	serviceIndex          int32
	threadCount           int32
	incarnation           uint32  // number of crashes, to detect stale events
	idleTimeRatio         float64 // time that a thread idles after a call, relative to the call; 0 at full size
	freeThreads           int32   // number of idle threads
	queueHead, queueTail  callID  // FIFO queue of calls that wait for a thread
	activeCrashFaultCount int32   // number of active faults that keep the instance down
	slowdownFactor        float64
	successRate           float64 // fraction of responses that are not errors
	correctRate           float64 // fraction of responses whose result is not wrong
	faults                []InstanceFault
	publishing            publishingClock
}

// scaledWorkTime returns how long work that starts now takes on the instance, given its current
// slowdown.
func (i *serviceInstance) scaledWorkTime(work time.Duration) time.Duration {
	if i.slowdownFactor == 1 {
		return work
	}
	return time.Duration(min(float64(work)*i.slowdownFactor, math.MaxInt64/2))
}

// An InstanceFault describes how a fault degrades a service instance.
type InstanceFault struct {
	SlowdownFactor float64 // factor by which work takes longer; 1 for no slowdown
	ErrorRate      float64 // fraction of responses that are errors
	Down           bool
	WrongRate      float64 // fraction of responses with a wrong result
}

// InstanceFaultOf returns the effect of a scenario's service fault on an instance.
func InstanceFaultOf(f *scenario.Fault) InstanceFault {
	if f.Kind == scenario.ServiceWrong {
		return InstanceFault{SlowdownFactor: 1, WrongRate: f.Share}
	}
	return InstanceFault{SlowdownFactor: max(1, f.Factor), ErrorRate: f.Share, Down: f.Kind == scenario.ServiceCrash}
}

// InjectFault starts a fault on one instance of a service. Instances are numbered from 0.
func (r *Run) InjectFault(now sim.Time, service, number int, fault InstanceFault) {
	i := r.callParticipants[service].firstInstanceIndex + int32(number)
	inst := &r.instances[i]
	inst.faults = append(inst.faults, fault)
	inst.recomputeFaultEffects()
	if fault.Down {
		inst.activeCrashFaultCount++
		if inst.activeCrashFaultCount == 1 {
			r.crashInstance(now, i)
		}
	}
}

// ClearFault ends a fault that InjectFault started.
func (r *Run) ClearFault(service, number int, fault InstanceFault) {
	inst := &r.instances[r.callParticipants[service].firstInstanceIndex+int32(number)]
	if i := slices.Index(inst.faults, fault); i >= 0 {
		inst.faults = slices.Delete(inst.faults, i, i+1)
		inst.recomputeFaultEffects()
		if fault.Down {
			inst.activeCrashFaultCount--
		}
	}
}

func (i *serviceInstance) recomputeFaultEffects() {
	i.slowdownFactor = 1
	i.successRate = 1
	i.correctRate = 1
	for _, t := range i.faults {
		i.slowdownFactor *= t.SlowdownFactor
		i.successRate *= 1 - t.ErrorRate
		i.correctRate *= 1 - t.WrongRate
	}
}

// crashInstance aborts all calls at an instance. Their callers fail immediately, because their
// connections are closed.
func (r *Run) crashInstance(now sim.Time, i int32) {
	inst := &r.instances[i]
	inst.freeThreads = inst.threadCount
	inst.queueHead = noCall
	inst.queueTail = noCall
	inst.incarnation++
	r.scratchCallIDs = r.scratchCallIDs[:0]
	for id := range r.calls {
		c := &r.calls[id]
		if !c.isQueuedOrRunning || c.instanceIndex != i {
			continue
		}
		if c.parentCall != noCall {
			r.endAttempt(now, callID(id))
		}
		if c.threadAcquiredAt != sim.Never {
			r.recordThreadTime(now, c)
		}
		if c.childCall != noCall {
			r.calls[c.childCall].parentCall = noCall
		}
		if c.parentCall != noCall {
			r.calls[c.parentCall].childCall = noCall
			r.scratchCallIDs = append(r.scratchCallIDs, c.parentCall)
		}
		r.freeCall(callID(id))
	}
	inst.publishing.addThreads(now, -inst.publishing.threadCount)
	for _, parent := range r.scratchCallIDs {
		r.onAttemptFailed(now, parent, failure{way.ServiceDown, participantID(inst.serviceIndex)})
	}
}

// A serviceTimeDistribution is the distribution of a service time, with its parameters precomputed.
type serviceTimeDistribution struct {
	kind              scenario.Distribution
	nominalTime, mean time.Duration
	lognormalSigma    float64
}

func newServiceTimeDistribution(t *scenario.ServiceTime) serviceTimeDistribution {
	d := serviceTimeDistribution{kind: t.Distribution, nominalTime: t.Time, mean: t.Time}
	if d.kind == scenario.LognormalDistribution {
		d.lognormalSigma = math.Log(float64(t.P99)/float64(t.Time)) / rng.StdNormalP99
		d.mean = time.Duration(float64(t.Time) * math.Exp(d.lognormalSigma*d.lognormalSigma/2))
	}
	return d
}

func (d *serviceTimeDistribution) draw(s *rng.Stream) time.Duration {
	switch d.kind {
	case scenario.ExponentialDistribution:
		return s.ExpDuration(d.nominalTime)
	case scenario.LognormalDistribution:
		return time.Duration(math.Round(float64(d.nominalTime) * math.Exp(d.lognormalSigma*s.Norm())))
	case scenario.FixedDistribution:
	}
	return d.nominalTime
}
