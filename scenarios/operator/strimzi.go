package operator

import (
	"cmp"
	"fmt"
	"slices"
	"time"
)

// These constants are Strimzi's defaults for rolling restarts, from KafkaReconciler (new
// BackOff(250, 2, 10)) and ClusterOperatorConfig.
const (
	// initialRestartBackoff is the delay before the first retry of a pod restart; doubles after each failed attempt.
	initialRestartBackoff = 250 * time.Millisecond
	maxRestartAttempts    = 10 // restart attempts per pod in one reconciliation
	// readinessTimeout is how long Strimzi waits for a pod to become ready (STRIMZI_OPERATION_TIMEOUT_MS).
	readinessTimeout = 5 * time.Minute
	// reconcileInterval is the time between periodic reconciliations (STRIMZI_FULL_RECONCILIATION_INTERVAL_MS).
	reconcileInterval = 2 * time.Minute
)

// PartitionBlocksRestart reports whether a partition keeps Strimzi from restarting a broker that has one of
// its replicas (KafkaAvailability.wouldAffectAvailability). replicas and isr are the sizes of the
// assignment and of the ISR.
func PartitionBlocksRestart(replicas, isr, minISR int, brokerInISR bool) bool {
	if replicas <= minISR {
		// Allow the restart, because waiting cannot help: any restart drops this ISR below min.insync.replicas.
		return false
	}
	return isr < minISR || (isr == minISR && brokerInISR)
}

// A queuedPod is a broker pod that Strimzi's current reconciliation has yet to process.
type queuedPod struct {
	brokerID              int
	isController          bool          // the broker is also a KRaft controller
	nextAttemptAt         time.Duration // time of the next restart attempt
	failedRestartAttempts int
}

// A kafkaRoller chooses the next broker to restart as Strimzi's KafkaRoller does. It works on one pod at
// a time, and moves a pod that it cannot restart to the back of the queue.
type kafkaRoller struct {
	podQueue []queuedPod // pods in the order of their next attempt
	// broker-only pods, which are queued only after all controller pods have been processed
	deferredBrokerPods    []queuedPod
	isReconciling         bool          // a reconciliation is in progress
	reconciliationStartAt time.Duration // start of the current reconciliation, or of the next one
	isAwaitingReadiness   bool          // whether the roller is waiting for the first pod in podQueue to become ready
	readinessDeadline     time.Duration
	lastBlockingReason    string // why the last restart attempt failed
}

// startReconciliation begins a reconciliation by queuing the pods to restart. Controllers are
// queued before the other brokers. Among both the controllers and the other brokers, unready pods
// come first.
func (r *kafkaRoller) startReconciliation(now time.Duration, s *ClusterState, brokers []int) {
	*r = kafkaRoller{isReconciling: true, reconciliationStartAt: now}
	for _, b := range brokers {
		p := queuedPod{brokerID: b, isController: slices.Contains(s.ControllerVoterIDs, b), nextAttemptAt: now}
		list := &r.deferredBrokerPods
		if p.isController {
			list = &r.podQueue
		}
		if s.BrokerStates[b-1] == Serving {
			*list = append(*list, p)
		} else {
			*list = slices.Insert(*list, 0, p)
		}
	}
}

// nextBrokerToStop returns the broker to stop now, or 0 and the reason for waiting. brokers lists all
// brokers of the rolling restart, and pending lists those that have not been restarted yet.
func (r *kafkaRoller) nextBrokerToStop(
	now time.Duration,
	s *ClusterState,
	brokers, pending []int,
) (broker int, reason string) {
	if len(r.podQueue)+len(r.deferredBrokerPods) == 0 {
		r.startReconciliationIfDue(now, s, brokers)
	}
	for {
		if len(r.podQueue) == 0 {
			r.podQueue = r.deferredBrokerPods
			r.deferredBrokerPods = nil
		}
		if len(r.podQueue) == 0 || r.podQueue[0].nextAttemptAt > now {
			return 0, r.lastBlockingReason
		}
		p := r.podQueue[0]
		state := s.BrokerStates[p.brokerID-1]
		needsRestart := slices.Contains(pending, p.brokerID)
		if state != Serving && state != Removed && (r.shouldWaitForReadiness(now) || !needsRestart) {
			return 0, waitForBrokerMessage(p.brokerID)
		}
		r.podQueue = r.podQueue[1:]
		r.isAwaitingReadiness = false
		if state == Removed || !needsRestart {
			continue
		}
		r.lastBlockingReason = r.blockingReason(s, p)
		if r.lastBlockingReason == "" {
			return p.brokerID, ""
		}
		r.scheduleRetry(now, p)
	}
}

// startReconciliationIfDue starts the first reconciliation immediately, and later ones at the
// reconciliation interval. Another reconciliation is needed if the previous one gave up on some
// pods.
func (r *kafkaRoller) startReconciliationIfDue(now time.Duration, s *ClusterState, brokers []int) {
	for r.isReconciling && r.reconciliationStartAt < now {
		r.reconciliationStartAt += reconcileInterval
	}
	r.isReconciling = false
	if now >= r.reconciliationStartAt {
		r.startReconciliation(now, s, brokers)
	}
}

// shouldWaitForReadiness reports whether to keep waiting for the first pod in the queue. The first
// call starts the readiness timeout.
func (r *kafkaRoller) shouldWaitForReadiness(now time.Duration) bool {
	if !r.isAwaitingReadiness {
		r.isAwaitingReadiness = true
		r.readinessDeadline = now + readinessTimeout
	}
	return now < r.readinessDeadline
}

// blockingReason returns the reason why a pod cannot be restarted now, or "" if it can.
func (r *kafkaRoller) blockingReason(s *ClusterState, p queuedPod) string {
	switch {
	case s.BrokerStates[p.brokerID-1] != Serving:
		return waitForBrokerMessage(p.brokerID)
	case p.isController && !s.hasQuorumWithout(p.brokerID):
		return "wait for the controller quorum"
	case s.RestartBlockedPerBroker[p.brokerID-1]:
		return "wait for replicas to exceed min.insync.replicas"
	case p.brokerID == s.ActiveControllerID && len(r.podQueue) > 0 && p.failedRestartAttempts < maxRestartAttempts-1:
		// The active controller is restarted last. While it waits for other pods, report the reason
		// why those pods are blocked.
		return cmp.Or(r.lastBlockingReason, fmt.Sprintf("leave the active controller, broker %d, for last", p.brokerID))
	}
	return ""
}

// scheduleRetry puts a pod that could not be restarted back into the queue, with exponential
// backoff. After the last attempt, the pod must wait for the next periodic reconciliation. If that
// pod is a controller, all broker-only pods must wait for that reconciliation too.
func (r *kafkaRoller) scheduleRetry(now time.Duration, p queuedPod) {
	p.failedRestartAttempts++
	if p.failedRestartAttempts == maxRestartAttempts {
		if p.isController {
			r.deferredBrokerPods = nil
		}
		return
	}
	p.nextAttemptAt = now + initialRestartBackoff<<(p.failedRestartAttempts-1)
	at := len(r.podQueue)
	for at > 0 && r.podQueue[at-1].nextAttemptAt > p.nextAttemptAt {
		at--
	}
	r.podQueue = slices.Insert(r.podQueue, at, p)
}

// hasQuorumWithout reports whether the controller quorum survives stopping the given broker
// (KafkaQuorumCheck). Strimzi accepts losing a quorum of one or two controllers, because it could
// never restart them otherwise.
func (s *ClusterState) hasQuorumWithout(broker int) bool {
	others := 0
	for _, v := range s.ControllerVoterIDs {
		if v != broker && s.BrokerStates[v-1] == Serving {
			others++
		}
	}
	return s.ActiveControllerID != 0 && others >= min(len(s.ControllerVoterIDs)/2+1, len(s.ControllerVoterIDs)-1)
}

// stopNextBrokerByStrimziRules stops the next broker that Strimzi would restart.
func (o *Operator) stopNextBrokerByStrimziRules(now time.Duration, s *ClusterState) (Action, string) {
	brokers := o.rollingRestarts[0].BrokerIDs
	pending := brokers[o.restartingBrokerIndex:]
	b, reason := o.strimziRoller.nextBrokerToStop(now, s, slices.Sorted(slices.Values(brokers)), pending)
	if b == 0 {
		return Action{}, reason
	}
	i := slices.Index(pending, b)
	pending[0], pending[i] = pending[i], pending[0]
	o.restartPhase = phaseBrokerStopping
	return Action{StopBroker, b}, fmt.Sprintf("restart broker %d", b)
}
