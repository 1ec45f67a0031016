package batch

import (
	"slices"

	"github.com/kafkasim/kafkasim/models/kafka"
	"github.com/kafkasim/kafkasim/sim"
)

// checkFinalState asserts the invariants that are checked once, at the end of a run: the logs in
// each ISR match batch by batch, and no message has leaked.
func (w *world) checkFinalState() {
	for p := range w.cluster.controlPlane.committedPartitionStates {
		if leader, hasLeader := w.cluster.leaderOf(kafka.PartitionID(p)); hasLeader && leader.role == roleLeader {
			w.checkAllBatchesMatch(kafka.PartitionID(p), leader)
		}
	}
	w.checkMessageLeaks()
}

// checkAllBatchesMatch asserts that every ISR member has the same batches as the leader below the
// high watermark.
func (w *world) checkAllBatchesMatch(p kafka.PartitionID, leader *replica) {
	s := &w.cluster.controlPlane.committedPartitionStates[p]
	if leader.leaderEpoch != s.LeaderEpoch || !w.cluster.isServingWithRegisteredEpoch(leader.broker) {
		return
	}
	base := w.topology.partitions[p].firstReplica
	hwPosition := leader.log.positionOf(leader.highWatermark, leader.log.endPosition())
	for i := range w.cluster.replicaAssignments[p] {
		other := &w.cluster.replicas[base+i]
		if other == leader || !s.ISR.Has(other.indexInAssignment) || other.leaderEpoch != leader.leaderEpoch ||
			(w.cluster.lostDataByBroker[other.broker] && !w.cluster.isServingWithRegisteredEpoch(other.broker)) {
			continue
		}
		for at := firstSharedPosition(leader, other); at < hwPosition; at++ {
			w.checkSameBatch(leader, other, at)
		}
	}
}

// checkMessageLeaks asserts that every allocated message is referenced and that no freed message
// is. It also asserts that each group coordinator message has exactly one allocated payload, and
// that every delayed fetch has a timer.
func (w *world) checkMessageLeaks() {
	c := &w.cluster.metrics.invariantCheckState
	c.referencedMessages = make([]bool, len(w.net.messages))
	w.markEventMessages()
	w.markServerMessages()
	w.markHeldRequests()
	w.markGroupMessages()
	free := make([]bool, len(w.net.messages))
	for id := w.net.firstFreeMessage; id != noMessage; id = w.net.messages[id].next {
		if free[id] {
			w.failInvariant("message %d was freed twice", id)
			return
		}
		free[id] = true
	}
	calls := 0
	for id := range w.net.messages {
		kind := w.net.messages[id].kind
		switch {
		case free[id] && c.referencedMessages[id]:
			w.failInvariant("message %d is used after it was freed", id)
		case !free[id] && !c.referencedMessages[id]:
			w.failInvariant("message %d of kind %d from node %d to node %d is allocated but unreferenced",
				id, kind, w.net.messages[id].from, w.net.messages[id].to)
		}
		if !free[id] && (kind == msgGroupRequest || kind == msgGroupReply || kind == msgOffsetCommit ||
			kind == msgOffsetCommitReply) {
			calls++
		}
	}
	allocated := len(w.cluster.consumers.coordinatorCalls) - len(w.cluster.consumers.freeCoordinatorCallIDs)
	if allocated != calls {
		w.failInvariant("%d group calls are in use for %d group messages", allocated, calls)
	}
}

func (w *world) markReferenced(id msgID) {
	if id != noMessage {
		w.cluster.metrics.invariantCheckState.referencedMessages[id] = true
	}
}

// markEventMessages marks the messages referenced by pending events, including events that are
// deferred for a paused process, held up by a network fault or queued for a CPU core.
func (w *world) markEventMessages() {
	for event := range w.engine.PendingEvents {
		w.markEventMessage(&event)
	}
	for n := range w.net.processes {
		for i := range w.net.processes[n].deferredEvents {
			w.markEventMessage(&w.net.processes[n].deferredEvents[i])
		}
	}
	for _, id := range w.net.blockedMessages {
		w.markReferenced(id)
	}
	for _, c := range w.net.lossyLinks.busy { // order: sets flags
		for _, x := range slices.Concat(c.inTransit[:]...) {
			w.markReferenced(x.id)
		}
	}
	for b, q := range w.net.machines.runQueues {
		if q == nil || w.net.machines.host.SharedCPUID(b) != b {
			continue
		}
		for _, waiting := range q.waitersByNode {
			waiting.forEachMessage(w.markReferenced)
		}
	}
}

func (w *world) markEventMessage(e *sim.Event) {
	if eventDispatchRules[e.Kind].carriesMessage {
		w.markReferenced(msgID(e.Arg))
	}
}

// markHeldRequests marks the requests that clients have created but not sent.
func (w *world) markHeldRequests() {
	for i := range w.cluster.producers {
		for _, u := range w.cluster.producers[i].unwrittenByBroker {
			for _, id := range u.messages {
				w.markReferenced(id)
			}
		}
	}
	for i := range w.cluster.consumers.members {
		if s := &w.cluster.consumers.members[i].shared; s.hasHeldCommit {
			w.markReferenced(s.heldCommit)
		}
	}
}

// markServerMessages marks the messages that are waiting at brokers and at the controller.
func (w *world) markServerMessages() {
	for i := range w.net.connections.all {
		for id := w.net.connections.all[i].queuedRequests.head; id != noMessage; id = w.net.messages[id].next {
			w.markReferenced(id)
		}
	}
	for f := range w.net.fetchers {
		s := &w.net.fetchers[f]
		w.markReferenced(s.delayedFetch)
		if s.delayedFetch != noMessage && !s.fetchWaitTimerSet {
			w.failInvariant("the fetch of %s that is parked at %s has no timer",
				w.topology.brokerName(s.follower), w.topology.brokerName(s.leader))
		}
	}
	for r := range w.cluster.replicas {
		rep := &w.cluster.replicas[r]
		for _, wait := range rep.produceWaits[rep.firstPendingWaitIndex:] {
			w.markReferenced(wait.message)
		}
		if len(rep.waitingConsumers) > len(w.cluster.consumers.members) {
			w.failInvariant("%s has %d parked consumers of %d members",
				w.partitionName(rep.partition), len(rep.waitingConsumers), len(w.cluster.consumers.members))
		}
	}
	for i := range w.cluster.controlPlane.controllers {
		for _, reply := range w.cluster.controlPlane.controllers[i].deferredReplies {
			w.markReferenced(reply.message)
		}
	}
}

// markGroupMessages marks the messages held by group coordinators and consumers.
func (w *world) markGroupMessages() {
	for g := range w.cluster.consumers.groups {
		for _, id := range w.cluster.consumers.groups[g].pendingRequests {
			w.markReferenced(id)
		}
	}
	for i := range w.cluster.consumers.members {
		m := &w.cluster.consumers.members[i]
		for _, c := range m.fetchBuffer[m.fetchBufferHead:] {
			w.markReferenced(c.fetchResponseID)
		}
		for b := range m.fetchStateByBroker {
			s := &m.fetchStateByBroker[b]
			w.markReferenced(s.delayedFetchRequest)
			if s.delayedFetchRequest != noMessage && !s.hasTimer && !m.share.awaitsWrite(b) {
				w.failInvariant("the fetch of member %d of group %s that is parked at %s has no timer",
					m.indexInGroup+1, m.config.Name, w.topology.brokerName(nodeID(b)))
			}
		}
	}
}
