package batch

import (
	"github.com/kafkasim/kafkasim/sim"
)

// A requiredProcess selects the process in which an event runs. While that process is paused, the
// event is deferred.
type requiredProcess uint8

const (
	needsNoProcess        requiredProcess = iota
	needsEntityNode                       // the node given by the event's entity
	needsArgumentNode                     // the node given by the event's argument
	needsFetcherFollower                  // the follower broker of the event's fetcher
	needsFetcherLeader                    // the leader broker of the event's fetcher
	needsReplicaBroker                    // the broker that hosts the event's replica
	needsGroupCoordinator                 // the coordinator of the event's group
)

// An eventRule describes how one kind of event is dispatched.
type eventRule struct {
	needs             requiredProcess
	carriesMessage    bool // the event's argument is a msgID
	checksIncarnation bool // the argument is an incarnation; timers of earlier incarnations are ignored
	handle            func(w *world, now sim.Time, id nodeID, arg int64)
}

// eventRules returns the rule for every kind of event. A new kind needs only an entry in this
// table.
func eventRules() *[eventKindCount]eventRule { //nolint:funlen // one table
	return &[eventKindCount]eventRule{
		// Messages in transit and the threads that handle them.
		evArrive:          {carriesMessage: true, handle: func(w *world, now sim.Time, _ nodeID, arg int64) { w.net.onArrive(now, msgID(arg)) }},
		evProcess:         {needs: needsEntityNode, carriesMessage: true, handle: func(w *world, now sim.Time, _ nodeID, arg int64) { w.handleMessage(now, msgID(arg)) }},
		evConnectionReset: {needs: needsEntityNode, carriesMessage: true, handle: func(w *world, now sim.Time, _ nodeID, arg int64) { w.onConnectionReset(now, msgID(arg)) }},
		evReceive:         messageStageRule(evReceive), evRead: messageStageRule(evRead), evIOThread: messageStageRule(evIOThread), evRespond: messageStageRule(evRespond), evClientSend: messageStageRule(evClientSend), evClientReceive: messageStageRule(evClientReceive),
		evCPUAvailable: {handle: func(w *world, now sim.Time, id nodeID, _ int64) { w.net.onCPUAvailable(now, id) }},

		// Producers, and events that producers and consumers have in common.
		evGenerateRecord: {handle: func(w *world, now sim.Time, id nodeID, arg int64) { w.clients.onRecord(now, producerID(id), arg) }},
		evProducerStart: {handle: func(w *world, now sim.Time, id nodeID, _ int64) {
			w.clients.applyProducerEffects(now, producerID(id), w.cluster.producers[id].stateMachine.Start(now, w.clients.effects[:0]))
		}},
		evProducerWake:   {handle: func(w *world, now sim.Time, id nodeID, arg int64) { w.clients.onProducerWake(now, producerID(id), arg) }},
		evConnectTimeout: {needs: needsEntityNode, handle: func(w *world, now sim.Time, id nodeID, arg int64) { w.clients.onConnectTimeout(now, id, arg) }},
		evClientReset: {needs: needsEntityNode, handle: func(w *world, now sim.Time, id nodeID, arg int64) {
			w.clients.onClientReset(now, id, nodeID(arg>>32), incarnation(arg&0xffffffff))
		}},
		evMetadataTimeout: {needs: needsEntityNode, handle: func(w *world, now sim.Time, id nodeID, arg int64) { w.clients.onMetadataFailed(now, id, arg) }},
		evMetadataRetry:   {needs: needsEntityNode, handle: func(w *world, now sim.Time, id nodeID, arg int64) { w.clients.onMetadataRetry(now, id, arg) }},
		evTxnCommitDue:    producerTimer((*clients).onTransactionDue),
		evTxnCommitted:    producerTimer((*clients).onTransactionEnded),
		evTxnMarkers:      {handle: func(w *world, now sim.Time, id nodeID, _ int64) { w.servers.onTxnMarkers(now, producerID(id)) }},
		evTxnTimeoutCheck: {handle: func(w *world, now sim.Time, id nodeID, _ int64) { w.servers.onTxnTimeoutCheck(now, producerID(id)) }},

		// Replica fetchers.
		evReplicaFetch:         {needs: needsFetcherFollower, handle: func(w *world, now sim.Time, id nodeID, _ int64) { w.servers.maybeSendReplicaFetch(now, fetcherID(id)) }},
		evReplicaFetchWait:     {needs: needsFetcherLeader, handle: func(w *world, now sim.Time, id nodeID, _ int64) { w.servers.onReplicaFetchWait(now, fetcherID(id)) }},
		evFetcherSocketTimeout: {needs: needsFetcherFollower, handle: func(w *world, now sim.Time, id nodeID, _ int64) { w.servers.onFetcherSocketTimeout(now, fetcherID(id)) }},
		evFetcherReset: {needs: needsFetcherFollower, handle: func(w *world, now sim.Time, id nodeID, arg int64) {
			if s := &w.net.fetchers[id]; s.inFlight && int64(s.requestNumber) == arg {
				w.servers.failFetcher(now, fetcherID(id), w.topology.cluster.Config.ReplicaFetchBackoff)
			}
		}},
		evReplicaRetry: {needs: needsReplicaBroker, handle: func(w *world, now sim.Time, id nodeID, arg int64) { w.servers.onReplicaRetry(now, replicaID(id), arg) }},

		// Broker timers and lifecycle events.
		evProduceTimeout:      brokerTimer(func(s *servers, now sim.Time, b nodeID) { s.onProduceTimeout(now, int(b)) }),
		evISRCheck:            brokerTimer((*servers).onISRCheck),
		evCheckpoint:          brokerTimer((*servers).onCheckpoint),
		evSendAlterPartition:  brokerTimer((*servers).sendAlterPartition),
		evRegister:            brokerTimer((*servers).sendRegistration),
		evHeartbeat:           brokerTimer((*servers).onHeartbeatDue),
		evFlushCheck:          brokerTimer((*servers).onFlushCheck),
		evRetention:           brokerTimer((*servers).onRetentionCheck),
		evMetadataCatchUp:     {needs: needsEntityNode, checksIncarnation: true, handle: func(w *world, now sim.Time, b nodeID, _ int64) { w.injector.onMetadataCatchUp(now, b) }},
		evBeginVoting:         brokerTimer((*servers).beginVoting),
		evLoadLogs:            brokerTimer(func(s *servers, _ sim.Time, b nodeID) { s.net.brokers[b].shutdownFile = cleanShutdownFile{} }),
		evLogsLoaded:          brokerTimer((*servers).onLogsLoaded),
		evStartupComplete:     brokerTimer((*servers).onStartupComplete),
		evRegistrationTimeout: brokerTimer((*servers).onRegistrationTimeout),
		evShutdownRequested:   brokerTimer((*servers).onShutdownRequested),
		evBrokerExit:          brokerTimer((*servers).shutDownCleanly),
		evStartupStep:         {needs: needsEntityNode, checksIncarnation: true, handle: func(w *world, now sim.Time, id nodeID, arg int64) { w.servers.onStartupStep(now, id, arg) }},
		evBrokerRestart:       {handle: func(w *world, now sim.Time, id nodeID, _ int64) { w.servers.onBrokerRestart(now, id) }},
		evControllerTimeout:   {needs: needsEntityNode, handle: func(w *world, now sim.Time, id nodeID, arg int64) { w.servers.onControllerTimeout(now, id, arg) }},
		evMetadataApply:       {needs: needsEntityNode, handle: func(w *world, now sim.Time, id nodeID, arg int64) { w.servers.onMetadataApply(now, id, int(arg)) }},

		// KRaft controller events.
		evMetadataCommit:   {handle: func(w *world, now sim.Time, _ nodeID, arg int64) { w.servers.onMetadataCommit(now, arg) }},
		evStaleBrokerCheck: {handle: func(w *world, now sim.Time, _ nodeID, arg int64) { w.servers.onStaleBrokerCheck(now, arg) }},
		evPreferredElection: {handle: func(w *world, now sim.Time, _ nodeID, arg int64) {
			w.servers.onElectionTask(now, evPreferredElection, arg)
		}},
		evUncleanElection: {handle: func(w *world, now sim.Time, _ nodeID, arg int64) {
			w.servers.onElectionTask(now, evUncleanElection, arg)
		}},
		evQuorumElection:        {handle: func(w *world, now sim.Time, _ nodeID, _ int64) { w.servers.onQuorumElection(now) }},
		evControllerUnreachable: {carriesMessage: true, handle: func(w *world, _ sim.Time, _ nodeID, arg int64) { w.servers.onControllerRequestLost(msgID(arg)) }},

		// Consumer groups and their members.
		evGroupTimer:  {needs: needsGroupCoordinator, handle: func(w *world, now sim.Time, id nodeID, arg int64) { w.servers.onGroupTimer(now, int(id), arg) }},
		evGroupLoad:   {needs: needsGroupCoordinator, handle: func(w *world, now sim.Time, id nodeID, arg int64) { w.servers.onGroupLoad(now, int(id), arg) }},
		evMemberStart: {handle: func(w *world, now sim.Time, id nodeID, _ int64) { w.clients.startMember(now, w.memberOf(id)) }},
		evConsumerFetchWait: {needs: needsArgumentNode, handle: func(w *world, now sim.Time, id nodeID, arg int64) {
			w.servers.onConsumerFetchWait(now, w.memberOf(id), nodeID(arg))
		}},
		evPollDone:               memberTimer((*clients).onPollDone),
		evMemberWake:             memberTimer((*clients).onMemberWake),
		evConsumerFetchRetry:     memberTimer(func(cl *clients, now sim.Time, i memberID, _ int64) { cl.maybeFetch(now, i) }),
		evConsumerFetchTimeout:   memberTimer(func(cl *clients, now sim.Time, i memberID, arg int64) { cl.onConsumerFetchTimeout(now, i, nodeID(arg)) }),
		evCommitDue:              memberTimer((*clients).onAutoCommitDue),
		evMetadataAge:            memberTimer((*clients).onMetadataAge),
		evMemberMetadata:         memberTimer((*clients).onMemberMetadata),
		evValidationTimer:        memberTimer((*clients).onValidationTimer),
		evGroupRequestTimeout:    memberTimer((*clients).onGroupRequestTimeout),
		evFindCoordinatorRetry:   memberTimer((*clients).onFindCoordinatorRetry),
		evCommitTimeout:          memberTimer((*clients).onCommitTimeout),
		evCommitRetry:            memberTimer((*clients).onCommitRetry),
		evCommitBeforeProcessing: memberTimer((*clients).onAtMostOnceCommitRetry),
		evGroupRetry:             memberTimer((*clients).onGroupRetry),
		evOffsetFetchRetry: memberTimer(func(cl *clients, now sim.Time, i memberID, _ int64) {
			if !cl.cluster.consumers.members[i].down {
				cl.fetchCommittedOffsets(now, i)
			}
		}),
		evAutoscalerPoll: {handle: func(w *world, now sim.Time, id nodeID, _ int64) { w.cluster.consumers.scaling[id].poll(w, now) }},
		evReconcileMember: {needs: needsEntityNode, handle: func(w *world, now sim.Time, node nodeID, _ int64) {
			i := w.memberOf(node)
			w.cluster.consumers.scaling[w.cluster.consumers.members[i].group].reconcileMember(w, now, i)
		}},

		evServiceResponse: memberTimer((*clients).onServiceResponse),
		evService:         {handle: func(w *world, now sim.Time, id nodeID, arg int64) { w.clients.services.HandleEvent(now, id, arg) }},

		// Faults, operations and control of the run.
		evFaultStart:         {handle: func(w *world, now sim.Time, id nodeID, _ int64) { w.injector.onFaultStart(now, int32(id)) }},
		evFaultEnd:           {handle: func(w *world, now sim.Time, id nodeID, _ int64) { w.injector.onFaultEnd(now, int32(id)) }},
		evRollingRestartStep: {handle: func(w *world, now sim.Time, id nodeID, _ int64) { w.injector.onRollingRestartStep(now, int32(id)) }},
		evReassignmentPoll:   {handle: func(w *world, now sim.Time, _ nodeID, _ int64) { w.injector.pollTransfers(now) }},
		evOperatorPoll:       {handle: func(w *world, now sim.Time, _ nodeID, _ int64) { w.injector.onOperatorPoll(now) }},
		evTick:               {handle: func(w *world, now sim.Time, _ nodeID, _ int64) { w.onTick(now) }},
		evLoadEnd:            {handle: func(w *world, _ sim.Time, _ nodeID, _ int64) { w.loadEnded = true }},
		evRunEnd:             {handle: func(w *world, _ sim.Time, _ nodeID, _ int64) { w.done = true }},
	}
}

// messageStageRule returns the rule for an event that moves a message to its next stage inside a
// process.
func messageStageRule(kind sim.Kind) eventRule {
	return eventRule{needs: needsEntityNode, carriesMessage: true, handle: func(w *world, now sim.Time, _ nodeID, arg int64) { w.advanceMessage(now, msgID(arg), kind) }}
}

// brokerTimer returns the rule for a timer that belongs to one incarnation of a broker.
func brokerTimer(handle func(s *servers, now sim.Time, b nodeID)) eventRule {
	return eventRule{needs: needsEntityNode, checksIncarnation: true, handle: func(w *world, now sim.Time, b nodeID, _ int64) { handle(&w.servers, now, b) }}
}

// producerTimer returns the rule for a timer that runs in a producer's process.
func producerTimer(handle func(cl *clients, now sim.Time, i producerID, arg int64)) eventRule {
	return eventRule{needs: needsEntityNode, handle: func(w *world, now sim.Time, node nodeID, arg int64) {
		handle(&w.clients, now, w.producerOf(node), arg)
	}}
}

// memberTimer returns the rule for a timer that runs in a group member's process.
func memberTimer(handle func(cl *clients, now sim.Time, i memberID, arg int64)) eventRule {
	return eventRule{needs: needsEntityNode, handle: func(w *world, now sim.Time, node nodeID, arg int64) {
		handle(&w.clients, now, w.memberOf(node), arg)
	}}
}

// requiredNode returns the node in whose process an event runs, or -1 if it needs none.
func (w *world) requiredNode(rule *eventRule, e sim.Event) nodeID {
	switch rule.needs {
	case needsEntityNode:
		return e.Entity
	case needsArgumentNode:
		return nodeID(e.Arg)
	case needsFetcherFollower:
		return w.net.fetchers[e.Entity].follower
	case needsFetcherLeader:
		return w.net.fetchers[e.Entity].leader
	case needsReplicaBroker:
		return w.cluster.replicas[e.Entity].broker
	case needsGroupCoordinator:
		return w.cluster.consumers.groups[e.Entity].coordinator
	case needsNoProcess:
	}
	return -1
}

// dispatch runs the handler of an event, or defers the event while its process is paused.
func (w *world) dispatch(e sim.Event) {
	rule := &w.prepared.eventRules[e.Kind]
	if w.net.pausedCount > 0 {
		if n := w.requiredNode(rule, e); n >= 0 && w.net.processes[n].paused {
			w.net.processes[n].deferredEvents = append(w.net.processes[n].deferredEvents, e)
			return
		}
	}
	if !rule.checksIncarnation || w.servers.isCurrentIncarnation(e.Entity, e.Arg) {
		rule.handle(w, e.At, e.Entity, e.Arg)
	}
}
