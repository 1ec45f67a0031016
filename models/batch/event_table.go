package batch

import (
	"github.com/kafkasim/kafkasim/sim"
)

// A need is whose process an event needs: while that is frozen the event waits for it.
type need uint8

const (
	nobody        need = iota
	itself             // the entity's, which is a node
	byArgument         // that of the node in the argument
	follower           // the fetcher's
	leaderOf           // that of the leader of a fetcher
	replicaHolder      // the replica's broker
	coordinatorOf      // the group's
)

// An eventRule is what an event of a kind needs and does.
type eventRule struct {
	needs   need
	message bool // its argument is a message
	life    bool // a timer of a broker's process, whose incarnation is the argument: that of an earlier life is stale
	happen  func(w *world, now sim.Time, id nodeID, arg int64)
}

// eventRules has all kinds of events. What stands here is all that there is to a new one.
func eventRules() *[kinds]eventRule { //nolint:funlen // one table
	return &[kinds]eventRule{
		// Messages on their way, and the threads that they pass.
		evArrive:  {message: true, happen: func(w *world, now sim.Time, _ nodeID, arg int64) { w.net.onArrive(now, msgID(arg)) }},
		evProcess: {needs: itself, message: true, happen: func(w *world, now sim.Time, _ nodeID, arg int64) { w.process(now, msgID(arg)) }},
		evReset:   {needs: itself, message: true, happen: func(w *world, now sim.Time, _ nodeID, arg int64) { w.onReset(now, msgID(arg)) }},
		evReceive: onward(evReceive), evRead: onward(evRead), evWork: onward(evWork), evRespond: onward(evRespond), evLeave: onward(evLeave), evTake: onward(evTake),
		evTurn: {happen: func(w *world, now sim.Time, id nodeID, _ int64) { w.net.onTurn(now, id) }},

		// Producers, and what members have in common with them.
		evRecord: {happen: func(w *world, now sim.Time, id nodeID, arg int64) { w.clients.onRecord(now, producerID(id), arg) }},
		evProducerStart: {happen: func(w *world, now sim.Time, id nodeID, _ int64) {
			w.clients.act(now, producerID(id), w.cluster.producer[id].machine.Start(now, w.clients.effects[:0]))
		}},
		evProducerWake: {happen: func(w *world, now sim.Time, id nodeID, arg int64) { w.clients.onProducerWake(now, producerID(id), arg) }},
		evConnect:      {needs: itself, happen: func(w *world, now sim.Time, id nodeID, arg int64) { w.clients.onConnectTimeout(now, id, arg) }},
		evClientReset: {needs: itself, happen: func(w *world, now sim.Time, id nodeID, arg int64) {
			w.clients.onClientReset(now, id, nodeID(arg>>32), incarnation(arg&0xffffffff))
		}},
		evMetadataTimeout: {needs: itself, happen: func(w *world, now sim.Time, id nodeID, arg int64) { w.clients.metadataFailed(now, id, arg) }},
		evMetadataRetry:   {needs: itself, happen: func(w *world, now sim.Time, id nodeID, arg int64) { w.clients.onMetadataRetry(now, id, arg) }},
		evTransaction:     ofProducer((*clients).onTransactionDue),
		evCommitted:       ofProducer((*clients).onCommitted),
		evMarkers:         {happen: func(w *world, now sim.Time, id nodeID, _ int64) { w.servers.onMarkers(now, producerID(id)) }},
		evAbortCheck:      {happen: func(w *world, now sim.Time, id nodeID, _ int64) { w.servers.onTransactionCheck(now, producerID(id)) }},

		// Followers.
		evFetcher:        {needs: follower, happen: func(w *world, now sim.Time, id nodeID, _ int64) { w.servers.tryFetch(now, fetcherID(id)) }},
		evFetcherTimeout: {needs: leaderOf, happen: func(w *world, now sim.Time, id nodeID, _ int64) { w.servers.onFetcherTimeout(now, fetcherID(id)) }},
		evFetcherSocket:  {needs: follower, happen: func(w *world, now sim.Time, id nodeID, _ int64) { w.servers.onFetcherSocket(now, fetcherID(id)) }},
		evFetcherReset: {needs: follower, happen: func(w *world, now sim.Time, id nodeID, arg int64) {
			if s := &w.net.fetchers[id]; s.inFlight && int64(s.session) == arg {
				w.servers.failFetcher(now, fetcherID(id), w.plan.cluster.Config.ReplicaFetchBackoff)
			}
		}},
		evReplicaRetry: {needs: replicaHolder, happen: func(w *world, now sim.Time, id nodeID, arg int64) { w.servers.onReplicaRetry(now, replicaID(id), arg) }},

		// Brokers.
		evProduceTimeout: ofLife(func(s *servers, now sim.Time, b nodeID) { s.onProduceTimeout(now, int(b)) }),
		evISRCheck:       ofLife((*servers).onISRCheck),
		evCheckpoint:     ofLife((*servers).onCheckpoint),
		evAlterSend:      ofLife((*servers).onAlterSend),
		evRegister:       ofLife((*servers).onRegister),
		evHeartbeat:      ofLife((*servers).onBeatDue),
		evFlushCheck:     ofLife((*servers).onFlushCheck),
		evRetention:      ofLife((*servers).onRetention),
		evMetaCatchUp:    {needs: itself, life: true, happen: func(w *world, now sim.Time, b nodeID, _ int64) { w.injector.onMetaCatchUp(now, b) }},
		evVote:           ofLife((*servers).beginVoting),
		evLoad:           ofLife(func(s *servers, _ sim.Time, b nodeID) { s.net.brokers[b].marker = marker{} }),
		evReady:          ofLife((*servers).onReady),
		evSettled:        ofLife((*servers).onSettled),
		evGiveUp:         ofLife((*servers).onUnregistered),
		evStopping:       ofLife((*servers).onStopping),
		evExit:           ofLife((*servers).exitBroker),
		evBoot:           {needs: itself, life: true, happen: func(w *world, now sim.Time, id nodeID, arg int64) { w.servers.onBoot(now, id, arg) }},
		evReturn:         {happen: func(w *world, now sim.Time, id nodeID, _ int64) { w.servers.onReturn(now, id) }},
		evControlTimeout: {needs: itself, happen: func(w *world, now sim.Time, id nodeID, arg int64) { w.servers.onControlTimeout(now, id, arg) }},
		evMetaApply:      {needs: itself, happen: func(w *world, now sim.Time, id nodeID, arg int64) { w.servers.onMetaApply(now, id, int(arg)) }},

		// Controllers.
		evMetaCommit:  {happen: func(w *world, now sim.Time, _ nodeID, arg int64) { w.servers.onMetaCommit(now, arg) }},
		evStaleCheck:  {happen: func(w *world, now sim.Time, _ nodeID, arg int64) { w.servers.onStaleCheck(now, arg) }},
		evPreferred:   {happen: func(w *world, now sim.Time, _ nodeID, arg int64) { w.servers.onElectionTask(now, evPreferred, arg) }},
		evUnclean:     {happen: func(w *world, now sim.Time, _ nodeID, arg int64) { w.servers.onElectionTask(now, evUnclean, arg) }},
		evQuorum:      {happen: func(w *world, now sim.Time, _ nodeID, _ int64) { w.servers.onQuorum(now) }},
		evControlLost: {message: true, happen: func(w *world, _ sim.Time, _ nodeID, arg int64) { w.servers.controlLost(msgID(arg)) }},

		// Groups and their members.
		evGroupTimer:  {needs: coordinatorOf, happen: func(w *world, now sim.Time, id nodeID, arg int64) { w.servers.onGroupTimer(now, int(id), arg) }},
		evGroupLoad:   {needs: coordinatorOf, happen: func(w *world, now sim.Time, id nodeID, arg int64) { w.servers.onGroupLoad(now, int(id), arg) }},
		evMemberStart: {happen: func(w *world, now sim.Time, id nodeID, _ int64) { w.clients.startMember(now, w.memberOf(id)) }},
		evFetchWait: {needs: byArgument, happen: func(w *world, now sim.Time, id nodeID, arg int64) {
			w.servers.onFetchWait(now, w.memberOf(id), nodeID(arg))
		}},
		evPollDone:       ofMember((*clients).onPollDone),
		evMemberWake:     ofMember((*clients).onMemberWake),
		evSourceRetry:    ofMember(func(cl *clients, now sim.Time, i memberID, _ int64) { cl.tryConsume(now, i) }),
		evRequestTimeout: ofMember(func(cl *clients, now sim.Time, i memberID, arg int64) { cl.onFetchSilent(now, i, nodeID(arg)) }),
		evCommitDue:      ofMember((*clients).onCommitDue),
		evMetadataAge:    ofMember((*clients).onMetadataAge),
		evMemberMetadata: ofMember((*clients).onMemberMetadata),
		evMemberValidate: ofMember((*clients).onMemberValidate),
		evGroupSilent:    ofMember((*clients).onGroupSilent),
		evFindRetry:      ofMember((*clients).onFindRetry),
		evCommitSilent:   ofMember((*clients).onCommitSilent),
		evCommitRetry:    ofMember((*clients).onCommitRetry),
		evCommitFirst:    ofMember((*clients).onCommitFirst),
		evGroupRetry:     ofMember((*clients).onGroupRetry),
		evOffsetsRetry: ofMember(func(cl *clients, now sim.Time, i memberID, _ int64) {
			if !cl.cluster.consumers.members[i].down {
				cl.fetchOffsets(now, i)
			}
		}),
		evScaler: {happen: func(w *world, now sim.Time, id nodeID, _ int64) { w.cluster.consumers.scaling[id].look(w, now) }},
		evScaled: {needs: itself, happen: func(w *world, now sim.Time, node nodeID, _ int64) {
			i := w.memberOf(node)
			w.cluster.consumers.scaling[w.cluster.consumers.members[i].group].follow(w, now, i)
		}},

		evAnswered: ofMember((*clients).onAnswered),
		evService:  {happen: func(w *world, now sim.Time, id nodeID, arg int64) { w.clients.services.On(now, id, arg) }},

		// The run.
		evFault:    {happen: func(w *world, now sim.Time, id nodeID, _ int64) { w.injector.onFault(now, int32(id)) }},
		evHeal:     {happen: func(w *world, now sim.Time, id nodeID, _ int64) { w.injector.onHeal(now, int32(id)) }},
		evRolling:  {happen: func(w *world, now sim.Time, id nodeID, _ int64) { w.injector.onRolling(now, int32(id)) }},
		evMove:     {happen: func(w *world, now sim.Time, _ nodeID, _ int64) { w.injector.onMove(now) }},
		evOperator: {happen: func(w *world, now sim.Time, _ nodeID, _ int64) { w.injector.onOperator(now) }},
		evTick:     {happen: func(w *world, now sim.Time, _ nodeID, _ int64) { w.onTick(now) }},
		evStop:     {happen: func(w *world, _ sim.Time, _ nodeID, _ int64) { w.stopping = true }},
		evEnd:      {happen: func(w *world, _ sim.Time, _ nodeID, _ int64) { w.done = true }},
	}
}

// onward is a message that is one step further inside a process.
func onward(kind sim.Kind) eventRule {
	return eventRule{needs: itself, message: true, happen: func(w *world, now sim.Time, _ nodeID, arg int64) { w.onward(now, msgID(arg), kind) }}
}

// ofLife is a timer of a broker's process.
func ofLife(happen func(s *servers, now sim.Time, b nodeID)) eventRule {
	return eventRule{needs: itself, life: true, happen: func(w *world, now sim.Time, b nodeID, _ int64) { happen(&w.servers, now, b) }}
}

// ofProducer is a timer of a producer's process.
func ofProducer(happen func(cl *clients, now sim.Time, i producerID, arg int64)) eventRule {
	return eventRule{needs: itself, happen: func(w *world, now sim.Time, node nodeID, arg int64) {
		happen(&w.clients, now, w.producerOf(node), arg)
	}}
}

// ofMember is a timer of a member's process.
func ofMember(happen func(cl *clients, now sim.Time, i memberID, arg int64)) eventRule {
	return eventRule{needs: itself, happen: func(w *world, now sim.Time, node nodeID, arg int64) {
		happen(&w.clients, now, w.memberOf(node), arg)
	}}
}

// needed is the node whose process an event needs, or -1.
func (w *world) needed(rule *eventRule, e sim.Event) nodeID {
	switch rule.needs {
	case itself:
		return e.Entity
	case byArgument:
		return nodeID(e.Arg)
	case follower:
		return w.net.fetchers[e.Entity].follower
	case leaderOf:
		return w.net.fetchers[e.Entity].leader
	case replicaHolder:
		return w.cluster.replicas[e.Entity].broker
	case coordinatorOf:
		return w.cluster.consumers.groups[e.Entity].coordinator
	case nobody:
	}
	return -1
}

// dispatch lets an event happen. One that needs a frozen process waits for it.
func (w *world) dispatch(e sim.Event) {
	rule := &w.shared.events[e.Kind]
	if w.net.frozen > 0 {
		if n := w.needed(rule, e); n >= 0 && w.net.processes[n].paused {
			w.net.processes[n].deferred = append(w.net.processes[n].deferred, e)
			return
		}
	}
	if !rule.life || w.servers.alive(e.Entity, e.Arg) {
		rule.happen(w, e.At, e.Entity, e.Arg)
	}
}
