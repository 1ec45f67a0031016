package operator

import (
	"cmp"
	"fmt"
	"slices"
	"time"
)

// Strimzi's defaults: KafkaReconciler (new BackOff(250, 2, 10)) and ClusterOperatorConfig.
const (
	firstBackoff      = 250 * time.Millisecond // doubles after each failed attempt
	maxAttempts       = 10                     // per pod and reconciliation
	readinessTimeout  = 5 * time.Minute        // STRIMZI_OPERATION_TIMEOUT_MS
	reconcileInterval = 2 * time.Minute        // STRIMZI_FULL_RECONCILIATION_INTERVAL_MS
)

// BlocksRestart reports whether a partition keeps Strimzi from restarting a broker that has one of
// its replicas (KafkaAvailability.wouldAffectAvailability). replicas and isr are the sizes of the
// assignment and of the ISR.
func BlocksRestart(replicas, isr, minISR int, brokerInISR bool) bool {
	if replicas <= minISR {
		return false // no restart can be safe, so Strimzi does not wait for one
	}
	return isr < minISR || isr == minISR && brokerInISR
}

// A pod is a broker that the current reconciliation has yet to process.
type pod struct {
	broker        int
	isController  bool          // the broker is also a KRaft controller
	nextAttemptAt time.Duration // time of the next restart attempt
	failures      int
}

// A roller chooses the next broker to restart as Strimzi's KafkaRoller does. It works on one pod at
// a time, and moves a pod that it cannot restart to the back of the queue.
type roller struct {
	queue               []pod         // pods in the order of their next attempt
	brokerPods          []pod         // non-controller pods, held back until all controllers are done
	isReconciling       bool          // a reconciliation is in progress
	reconcileAt         time.Duration // start of the current reconciliation, or of the next one
	isAwaitingReadiness bool          // waiting for the first pod in the queue to become ready
	readinessDeadline   time.Duration
	reason              string // why the last restart attempt failed
}

// startReconciliation begins a reconciliation. Controllers are queued before brokers, and within
// each group unready pods come first.
func (r *roller) startReconciliation(now time.Duration, s *ClusterState, brokers []int) {
	*r = roller{isReconciling: true, reconcileAt: now}
	for _, b := range brokers {
		p, list := pod{broker: b, isController: slices.Contains(s.Voters, b), nextAttemptAt: now}, &r.brokerPods
		if p.isController {
			list = &r.queue
		}
		if s.Brokers[b-1] == Serving {
			*list = append(*list, p)
		} else {
			*list = slices.Insert(*list, 0, p)
		}
	}
}

// nextBroker returns the broker to stop now, or 0 and the reason for waiting. brokers lists all
// brokers of the rolling restart, and pending lists those that have not been restarted yet.
func (r *roller) nextBroker(now time.Duration, s *ClusterState, brokers, pending []int) (broker int, reason string) {
	if len(r.queue)+len(r.brokerPods) == 0 {
		r.awaitReconciliation(now, s, brokers)
	}
	for {
		if len(r.queue) == 0 {
			r.queue, r.brokerPods = r.brokerPods, nil
		}
		if len(r.queue) == 0 || r.queue[0].nextAttemptAt > now {
			return 0, r.reason
		}
		p := r.queue[0]
		state, needsRestart := s.Brokers[p.broker-1], slices.Contains(pending, p.broker)
		if state != Serving && state != Removed && (r.shouldWaitForReadiness(now) || !needsRestart) {
			return 0, stepWaitForBroker(p.broker)
		}
		r.queue, r.isAwaitingReadiness = r.queue[1:], false
		if state == Removed || !needsRestart {
			continue
		}
		if r.reason = r.blockingReason(s, p); r.reason == "" {
			return p.broker, ""
		}
		r.scheduleRetry(now, p)
	}
}

// awaitReconciliation starts the first reconciliation immediately, and later ones at the
// reconciliation interval. Another reconciliation is needed if the previous one gave up on some
// pods.
func (r *roller) awaitReconciliation(now time.Duration, s *ClusterState, brokers []int) {
	for r.isReconciling && r.reconcileAt < now {
		r.reconcileAt += reconcileInterval
	}
	r.isReconciling = false
	if now >= r.reconcileAt {
		r.startReconciliation(now, s, brokers)
	}
}

// shouldWaitForReadiness reports whether to keep waiting for the first pod in the queue. The first
// call starts the readiness timeout.
func (r *roller) shouldWaitForReadiness(now time.Duration) bool {
	if !r.isAwaitingReadiness {
		r.isAwaitingReadiness, r.readinessDeadline = true, now+readinessTimeout
	}
	return now < r.readinessDeadline
}

// blockingReason returns the reason why a pod cannot be restarted now, or "" if it can.
func (r *roller) blockingReason(s *ClusterState, p pod) string {
	switch {
	case s.Brokers[p.broker-1] != Serving:
		return stepWaitForBroker(p.broker)
	case p.isController && !s.hasQuorumWithout(p.broker):
		return "wait for the controller quorum"
	case s.RestartBlocked[p.broker-1]:
		return "wait for replicas to exceed min.insync.replicas"
	case p.broker == s.ActiveController && len(r.queue) > 0 && p.failures < maxAttempts-1:
		// The active controller is waiting for the other pods, so report the reason they are
		// blocked.
		return cmp.Or(r.reason, fmt.Sprintf("leave the active controller, broker %d, for last", p.broker))
	}
	return ""
}

// scheduleRetry puts a pod back into the queue with a backoff. After the last attempt, the pod is
// left to the next periodic reconciliation. If that pod is a controller, all broker pods are
// postponed too.
func (r *roller) scheduleRetry(now time.Duration, p pod) {
	if p.failures++; p.failures == maxAttempts {
		if p.isController {
			r.brokerPods = nil
		}
		return
	}
	p.nextAttemptAt = now + firstBackoff<<(p.failures-1)
	at := len(r.queue)
	for at > 0 && r.queue[at-1].nextAttemptAt > p.nextAttemptAt {
		at--
	}
	r.queue = slices.Insert(r.queue, at, p)
}

// hasQuorumWithout reports whether the controller quorum survives stopping the given broker
// (KafkaQuorumCheck). Strimzi accepts losing a quorum of one or two controllers, because it could
// never restart them otherwise.
func (s *ClusterState) hasQuorumWithout(broker int) bool {
	others := 0
	for _, v := range s.Voters {
		if v != broker && s.Brokers[v-1] == Serving {
			others++
		}
	}
	return s.ActiveController != 0 && others >= min(len(s.Voters)/2+1, len(s.Voters)-1)
}

// rollLikeStrimzi stops the next broker that Strimzi would restart.
func (o *Operator) rollLikeStrimzi(now time.Duration, s *ClusterState) (Action, string) {
	brokers := o.rollingRestarts[0].Brokers
	pending := brokers[o.brokerIndex:]
	b, reason := o.roller.nextBroker(now, s, slices.Sorted(slices.Values(brokers)), pending)
	if b == 0 {
		return Action{}, reason
	}
	i := slices.Index(pending, b)
	pending[0], pending[i] = pending[i], pending[0]
	o.restartPhase = phaseStopping
	return Action{StopBroker, b}, fmt.Sprintf("restart broker %d", b)
}
