package host

import "time"

// maxWakeupCredit is the largest head start that a process has over the others when it wakes from
// sleep. Linux lets a thread keep unused time of up to twice a slice of 0.7 ms × (1 + log₂ cores);
// the value here is for two cores (kernel/sched/fair.c, entity_lag and sysctl_sched_base_slice).
const maxWakeupCredit = 2800 * time.Microsecond

// A FairScheduler decides which process runs next on contended cores. All processes have equal
// weight, as containers do by default (the cpu.weight of their control groups), so the process that
// has had the least CPU time runs next. A process that needs less than its share therefore hardly
// waits, and a process with a backlog catches up no faster than its share allows. The zero value is
// not usable; call NewFairScheduler.
type FairScheduler struct {
	virtualRuntimeByProcess []time.Duration // CPU time charged to each process
	// highest CPU time that any process had accumulated when it was given a core
	maxScheduledRuntime time.Duration
}

// NewFairScheduler returns a scheduler for the given number of processes, none of which has run
// yet.
func NewFairScheduler(processes int) FairScheduler {
	return FairScheduler{virtualRuntimeByProcess: make([]time.Duration, processes)}
}

// ChargeCPUTime adds work to the CPU time of a process that has been scheduled.
func (s *FairScheduler) ChargeCPUTime(process int32, work time.Duration) {
	before := s.effectiveRuntime(process)
	s.maxScheduledRuntime = max(s.maxScheduledRuntime, before)
	s.virtualRuntimeByProcess[process] = before + work
}

// effectiveRuntime returns the CPU time of a process for scheduling purposes, with its head start
// limited to maxWakeupCredit.
func (s *FairScheduler) effectiveRuntime(process int32) time.Duration {
	return max(s.virtualRuntimeByProcess[process], s.maxScheduledRuntime-maxWakeupCredit)
}

// PickNext returns the index in waiting of the process that runs next. Ties go to the first.
// waiting must not be empty.
func (s *FairScheduler) PickNext(waiting []int32) int {
	next := 0
	for i := range waiting {
		if s.effectiveRuntime(waiting[i]) < s.effectiveRuntime(waiting[next]) {
			next = i
		}
	}
	return next
}
