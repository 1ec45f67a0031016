package host

import (
	"time"

	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
)

// A JITWarmup describes how a new broker process reaches its full speed. The JVM compiles a method once it has been
// called often enough, so the warm-up needs both requests and the compiler's CPU time. Until then, requests run partly
// in the interpreter or in profiled code. The cost per byte is mostly the kernel's and is not affected.
type JITWarmup struct {
	Requests         float64       // number of requests after which all hot methods are due for compilation
	CompileTime      time.Duration // CPU time of the compiler threads
	ExtraRequestCost float64       // of the first request, as a multiple of the usual cost; it falls linearly to 0
}

const (
	// compilerCPUShare is the most of a machine's cores that the compiler threads get. On saturated cores, they
	// used as much CPU time as the request threads.
	compilerCPUShare = 0.5
	// MinCoresForC2 is the size of a shared machine from which the harness enables the C2 compiler (jitOptions).
	MinCoresForC2 = 8
	// jitUpdateInterval is the time for which a warming broker's speed is constant.
	jitUpdateInterval = 100 * time.Millisecond
)

// JITWarmupOf returns the warm-up of a broker. The figures are the CPU times of the threads of Kafka 4.3.1, with the
// JVM's default compilers and with C1 alone (docs/kafka.md, K.6).
func JITWarmupOf(h *scenario.Hardware) JITWarmup {
	w := JITWarmup{Requests: 20_000, CompileTime: 20 * time.Second, ExtraRequestCost: 2}
	if h.CPUShared && h.Cores < MinCoresForC2 {
		w = JITWarmup{Requests: 2_000, CompileTime: 1200 * time.Millisecond, ExtraRequestCost: 1}
	}
	w.CompileTime = time.Duration(float64(w.CompileTime) / h.Speed)
	return w
}

// ProgressPerSecond returns the fraction of the warm-up that a broker completes per second at a
// rate of requests, and the factor by which the compiler threads meanwhile slow down all other
// work.
func (w JITWarmup) ProgressPerSecond(h *scenario.Hardware, requestsPerSecond float64) (progress, slowdown float64) {
	shareAtFullRate := w.CompileTime.Seconds() / float64(h.Cores)
	progress = min(requestsPerSecond/w.Requests, compilerCPUShare/shareAtFullRate)
	return progress, 1 / (1 - float64(progress*shareAtFullRate))
}

// jitState is the progress of one broker's warm-up. The zero value is a warm process.
type jitState struct {
	remaining float64 // fraction of the warm-up
	backlog   float64 // requests that the compiler has yet to catch up with
	updatedAt sim.Time
}

// StartProcess gives broker b a new JVM at now.
func (m *Machines) StartProcess(now sim.Time, b int) {
	res := &m.brokers[b]
	res.jit = jitState{remaining: 1, updatedAt: now}
	res.setWarmup(JITWarmupOf(res.hardware).ExtraRequestCost, 1)
}

// CountRequest advances the warm-up of broker b by a request or a response that it handles at now.
func (m *Machines) CountRequest(now sim.Time, b int) {
	if res := &m.brokers[b]; res.jit.remaining > 0 {
		res.advanceWarmup(now)
	}
}

func (r *brokerResources) advanceWarmup(now sim.Time) {
	elapsed := now.Sub(r.jit.updatedAt)
	r.jit.backlog++
	if elapsed < jitUpdateInterval {
		return
	}
	w := JITWarmupOf(r.hardware)
	progress, slowdown := w.ProgressPerSecond(r.hardware, r.jit.backlog/elapsed.Seconds())
	done := float64(progress * elapsed.Seconds())
	r.jit = jitState{
		remaining: max(0, r.jit.remaining-done),
		backlog:   max(0, r.jit.backlog-float64(done*w.Requests)),
		updatedAt: now,
	}
	if r.jit.remaining == 0 {
		slowdown = 1
	}
	r.setWarmup(w.ExtraRequestCost*r.jit.remaining, slowdown)
}

func (r *brokerResources) setWarmup(extraRequestCost, compilerSlowdown float64) {
	r.requestCostFactor = 1 + extraRequestCost
	r.compilerSlowdownFactor = compilerSlowdown
	r.updateCPUSlowdown()
}

func (r *brokerResources) updateCPUSlowdown() {
	r.cpuSlowdownFactor = r.faultSlowdownFactor * r.backgroundCPUSlowdownFactor * r.compilerSlowdownFactor
}
