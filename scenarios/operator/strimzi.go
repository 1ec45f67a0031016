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

// A pod is a broker that the current reconciliation has not finished with.
type pod struct {
	broker   int
	voter    bool          // it is also a controller
	due      time.Duration // the time of its next attempt
	failures int
}

// A roller chooses the next broker to restart as Strimzi's KafkaRoller does. It works on one pod at
// a time, and moves a pod that it cannot restart to the back of the queue.
type roller struct {
	queue     []pod         // in the order of their attempts
	brokers   []pod         // pods that are not controllers, until all controllers are done
	running   bool          // a reconciliation is in progress
	reconcile time.Duration // the start of that reconciliation, or else of the next one
	waiting   bool          // for the first pod of the queue to become ready
	waitEnds  time.Duration
	reason    string // why the last attempt failed
}

// start begins a reconciliation: controllers come before brokers, and among each the unready pods
// come first.
func (r *roller) start(now time.Duration, s *Sight, all []int) {
	*r = roller{running: true, reconcile: now}
	for _, b := range all {
		p, list := pod{broker: b, voter: slices.Contains(s.Voters, b), due: now}, &r.brokers
		if p.voter {
			list = &r.queue
		}
		if s.Brokers[b-1] == Serving {
			*list = append(*list, p)
		} else {
			*list = slices.Insert(*list, 0, p)
		}
	}
}

// choose returns the broker to stop now, or 0 and the reason for waiting. all are the brokers of the
// rolling restart, and pending are those of them that have not been restarted.
func (r *roller) choose(now time.Duration, s *Sight, all, pending []int) (broker int, reason string) {
	if len(r.queue)+len(r.brokers) == 0 {
		r.awaitReconciliation(now, s, all)
	}
	for {
		if len(r.queue) == 0 {
			r.queue, r.brokers = r.brokers, nil
		}
		if len(r.queue) == 0 || r.queue[0].due > now {
			return 0, r.reason
		}
		p := r.queue[0]
		state, needsRestart := s.Brokers[p.broker-1], slices.Contains(pending, p.broker)
		if state != Serving && state != Removed && (r.awaitsReadiness(now) || !needsRestart) {
			return 0, waitFor(p.broker)
		}
		r.queue, r.waiting = r.queue[1:], false
		if state == Removed || !needsRestart {
			continue
		}
		if r.reason = r.obstacle(s, p); r.reason == "" {
			return p.broker, ""
		}
		r.retry(now, p)
	}
}

// awaitReconciliation starts the first reconciliation at once, and later ones at their period. A later
// one is needed if the previous one gave up on some pods.
func (r *roller) awaitReconciliation(now time.Duration, s *Sight, all []int) {
	for r.running && r.reconcile < now {
		r.reconcile += reconcileInterval
	}
	r.running = false
	if now >= r.reconcile {
		r.start(now, s, all)
	}
}

// awaitsReadiness reports whether the roller still waits for the first pod of the queue.
func (r *roller) awaitsReadiness(now time.Duration) bool {
	if !r.waiting {
		r.waiting, r.waitEnds = true, now+readinessTimeout
	}
	return now < r.waitEnds
}

// obstacle returns the reason why a pod cannot be restarted now, or "" if it can.
func (r *roller) obstacle(s *Sight, p pod) string {
	switch {
	case s.Brokers[p.broker-1] != Serving:
		return waitFor(p.broker)
	case p.voter && !s.hasQuorumWithout(p.broker):
		return "wait for the controller quorum"
	case s.Blocked[p.broker-1]:
		return "wait for replicas to exceed min.insync.replicas"
	case p.broker == s.ActiveController && len(r.queue) > 0 && p.failures < maxAttempts-1:
		// Keep the other pods' reason: they are what the active controller waits for.
		return cmp.Or(r.reason, fmt.Sprintf("leave the active controller, broker %d, for last", p.broker))
	}
	return ""
}

// retry puts a pod back into the queue after its backoff. After the last attempt the pod is left to
// the next periodic reconciliation, and so are all brokers if the pod is a controller.
func (r *roller) retry(now time.Duration, p pod) {
	if p.failures++; p.failures == maxAttempts {
		if p.voter {
			r.brokers = nil
		}
		return
	}
	p.due = now + firstBackoff<<(p.failures-1)
	at := len(r.queue)
	for at > 0 && r.queue[at-1].due > p.due {
		at--
	}
	r.queue = slices.Insert(r.queue, at, p)
}

// hasQuorumWithout reports whether the controllers can spare one of them (KafkaQuorumCheck). Strimzi
// accepts the loss of a quorum of one or two, because it could never be restarted otherwise.
func (s *Sight) hasQuorumWithout(broker int) bool {
	others := 0
	for _, v := range s.Voters {
		if v != broker && s.Brokers[v-1] == Serving {
			others++
		}
	}
	return s.ActiveController != 0 && others >= min(len(s.Voters)/2+1, len(s.Voters)-1)
}

// rollLikeStrimzi stops the next broker that Strimzi would restart.
func (o *Operator) rollLikeStrimzi(now time.Duration, s *Sight) (Action, string) {
	all := o.rolls[0].Brokers
	pending := all[o.next:]
	b, reason := o.roller.choose(now, s, slices.Sorted(slices.Values(all)), pending)
	if b == 0 {
		return Action{}, reason
	}
	i := slices.Index(pending, b)
	pending[0], pending[i] = pending[i], pending[0]
	o.phase = stopping
	return Action{Stop, b}, fmt.Sprintf("restart broker %d", b)
}
