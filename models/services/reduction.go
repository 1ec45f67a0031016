package services

import (
	"math"
	"time"

	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
)

// A Reduction describes a scaled-down service that receives a fraction of the real calls and has the
// same fraction of the real capacity.
//
// An instance that a fault targets is simulated separately and keeps its share of the calls, such as
// 1 in 200. The other instances form a smaller pool. An instance may have a fractional number of
// threads: it gets the next whole number, and each thread idles after a call to make up the
// difference.
type Reduction struct {
	threadsByInstance []float64 // the separate instances, followed by those of the pool
	instanceByNumber  []int32   // simulated instance of each real one, or inPool
	firstPoolInstance int32
}

const inPool = -1

// NewReduction scales a service down by factor. isSeparate reports whether the real instance with
// the given number, from 0, must be simulated separately.
func NewReduction(s *scenario.Service, factor float64, isSeparate func(number int) bool) *Reduction {
	r := &Reduction{instanceByNumber: make([]int32, s.Instances)}
	for n := range s.Instances {
		r.instanceByNumber[n] = inPool
		if isSeparate(n) {
			r.instanceByNumber[n] = r.firstPoolInstance
			r.threadsByInstance = append(r.threadsByInstance, float64(s.Threads)/factor)
			r.firstPoolInstance++
		}
	}
	pooled := float64(s.Instances-int(r.firstPoolInstance)) / factor
	for count, n := max(1, math.Round(pooled)), 0.0; pooled > 0 && n < count; n++ {
		r.threadsByInstance = append(r.threadsByInstance, float64(s.Threads)*pooled/count)
	}
	return r
}

// InstanceCount returns the number of simulated instances.
func (r *Reduction) InstanceCount() int { return len(r.threadsByInstance) }

// SeparateInstance returns the simulated instance of a real one that is simulated separately. Both
// are numbered from 0.
func (r *Reduction) SeparateInstance(number int) int { return int(r.instanceByNumber[number]) }

// applyReduction gives the instances of a service their reduced capacity.
func (r *Run) applyReduction(service int, reduction *Reduction) {
	p := &r.callParticipants[service]
	p.reduction = reduction
	for n, threads := range reduction.threadsByInstance {
		inst := &r.instances[int(p.firstInstanceIndex)+n]
		inst.threadCount = int32(math.Ceil(threads))
		inst.freeThreads = inst.threadCount
		inst.idleTimeRatio = float64(inst.threadCount)/threads - 1
	}
}

// nextInstance returns the index in Run.instances of the instance that gets the service's next call,
// in round-robin order.
func (p *callParticipant) nextInstance() int32 {
	n := p.nextRoundRobinInstance
	count := p.instanceCount
	if r := p.reduction; r != nil {
		n = r.instanceByNumber[n]
		count = int32(len(r.instanceByNumber))
		if n == inPool {
			n = r.firstPoolInstance + p.nextPoolInstance
			p.nextPoolInstance = (p.nextPoolInstance + 1) % (p.instanceCount - r.firstPoolInstance)
		}
	}
	p.nextRoundRobinInstance++
	if p.nextRoundRobinInstance == count {
		p.nextRoundRobinInstance = 0
	}
	return p.firstInstanceIndex + n
}

// idleThreadAfter keeps the thread of a finished call idle in proportion to the time that the call
// needed. It uses the mean service time, because the real instance has more threads, over which
// the variation averages out.
func (r *Run) idleThreadAfter(now sim.Time, c *call) {
	inst := &r.instances[c.instanceIndex]
	d := &r.callParticipants[c.executingParticipant].serviceTime
	held := inst.scaledWorkTime(d.mean) + now.Sub(c.workDoneAt)
	idle := time.Duration(min(float64(held)*inst.idleTimeRatio, math.MaxInt64/4))
	r.opts.Engine.Schedule(now.Add(idle), r.opts.EventKind, sim.Entity(c.instanceIndex),
		evThreadIdleEnds<<callGenerationBits|int64(inst.incarnation))
}
