package services

import "github.com/kafkasim/kafkasim/sim"

// A SaturatedService describes a service that has no free thread, and what most of its threads are
// waiting for.
type SaturatedService struct {
	ServiceIndex      int
	BlockedOnService  int  // the downstream service that the threads wait for; -1 if none
	BlockedOnInstance int  // index of the downstream instance that holds over half of the awaited calls; -1 if none
	BlockedOnPublish  bool // whether most threads are waiting for Kafka to acknowledge published records
}

// SaturatedServices returns the services that are saturated now.
func (r *Run) SaturatedServices() []SaturatedService {
	var all []SaturatedService
	for i := range r.opts.Services {
		if r.isSaturated(i) {
			all = append(all, r.diagnoseSaturation(i))
		}
	}
	return all
}

// isSaturated reports whether a service has no free thread and has calls waiting for one.
func (r *Run) isSaturated(service int) bool {
	hasQueue := false
	for k := range r.callParticipants[service].instanceCount {
		inst := &r.instances[r.callParticipants[service].firstInstanceIndex+k]
		if inst.freeThreads > 0 && inst.activeCrashFaultCount == 0 {
			return false
		}
		hasQueue = hasQueue || inst.queueHead != noCall
	}
	return hasQueue
}

func (r *Run) diagnoseSaturation(service int) SaturatedService {
	calls := make([]int, len(r.instances)) // outstanding calls of the service, per downstream instance
	waiting := make([]int, len(r.opts.Services))
	working := 0
	publishing := 0
	for i := range r.calls {
		c := &r.calls[i]
		switch {
		case !c.isQueuedOrRunning || int(c.executingParticipant) != service || c.threadAcquiredAt == sim.Never:
		case c.awaitsPublish:
			publishing++
		case c.childCall == noCall && c.failedAttempts > 0:
			// A call in retry backoff counts as waiting for its downstream service.
			waiting[r.callParticipants[service].downstreamServiceIndices[c.downstreamCallIndex]]++
		case c.childCall == noCall:
			working++
		default:
			at := r.calls[c.childCall].instanceIndex
			calls[at]++
			waiting[r.instances[at].serviceIndex]++
		}
	}
	out := SaturatedService{ServiceIndex: service, BlockedOnService: -1, BlockedOnInstance: -1}
	for to, n := range waiting {
		if n > working {
			working = n
			out.BlockedOnService = to
		}
	}
	if publishing > working {
		out.BlockedOnService = -1
		out.BlockedOnPublish = true
	}
	if out.BlockedOnService < 0 {
		return out
	}
	blocker := &r.callParticipants[out.BlockedOnService]
	for k := range blocker.instanceCount {
		if blocker.instanceCount > 1 && 2*calls[blocker.firstInstanceIndex+k] > waiting[out.BlockedOnService] {
			out.BlockedOnInstance = int(k)
		}
	}
	return out
}
