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
		evArrive:  {message: true, happen: func(w *world, now sim.Time, _ nodeID, arg int64) { w.onArrive(now, msgID(arg)) }},
		evProcess: {needs: itself, message: true, happen: func(w *world, now sim.Time, _ nodeID, arg int64) { w.process(now, msgID(arg)) }},
		evReset:   {needs: itself, message: true, happen: func(w *world, now sim.Time, _ nodeID, arg int64) { w.onReset(now, msgID(arg)) }},
		evReceive: onward(evReceive), evRead: onward(evRead), evWork: onward(evWork), evRespond: onward(evRespond), evLeave: onward(evLeave), evTake: onward(evTake),
		evTurn: {happen: func(w *world, now sim.Time, id nodeID, _ int64) { w.onTurn(now, id) }},

		// Producers, and what members have in common with them.
		evRecord: {happen: func(w *world, now sim.Time, id nodeID, arg int64) { w.onRecord(now, producerID(id), arg) }},
		evProducerStart: {happen: func(w *world, now sim.Time, id nodeID, _ int64) {
			w.act(now, producerID(id), w.producer[id].machine.Start(now, w.effects[:0]))
		}},
		evProducerWake: {happen: func(w *world, now sim.Time, id nodeID, arg int64) { w.onProducerWake(now, producerID(id), arg) }},
		evConnect:      {needs: itself, happen: func(w *world, now sim.Time, id nodeID, arg int64) { w.onConnectTimeout(now, id, arg) }},
		evClientReset: {needs: itself, happen: func(w *world, now sim.Time, id nodeID, arg int64) {
			w.onClientReset(now, id, nodeID(arg>>32), incarnation(arg&0xffffffff))
		}},
		evMetadataTimeout: {needs: itself, happen: func(w *world, now sim.Time, id nodeID, arg int64) { w.metadataFailed(now, id, arg) }},
		evMetadataRetry:   {needs: itself, happen: func(w *world, now sim.Time, id nodeID, arg int64) { w.onMetadataRetry(now, id, arg) }},
		evTransaction:     ofProducer((*world).onTransactionDue),
		evCommitted:       ofProducer((*world).onCommitted),
		evMarkers:         {happen: func(w *world, now sim.Time, id nodeID, _ int64) { w.onMarkers(now, producerID(id)) }},
		evAbortCheck:      {happen: func(w *world, now sim.Time, id nodeID, _ int64) { w.onTransactionCheck(now, producerID(id)) }},

		// Followers.
		evFetcher:        {needs: follower, happen: func(w *world, now sim.Time, id nodeID, _ int64) { w.tryFetch(now, fetcherID(id)) }},
		evFetcherTimeout: {needs: leaderOf, happen: func(w *world, now sim.Time, id nodeID, _ int64) { w.onFetcherTimeout(now, fetcherID(id)) }},
		evFetcherSocket:  {needs: follower, happen: func(w *world, now sim.Time, id nodeID, _ int64) { w.onFetcherSocket(now, fetcherID(id)) }},
		evFetcherReset: {needs: follower, happen: func(w *world, now sim.Time, id nodeID, arg int64) {
			if s := &w.fetchers[id]; s.inFlight && int64(s.session) == arg {
				w.failFetcher(now, fetcherID(id), w.plan.cluster.Config.ReplicaFetchBackoff)
			}
		}},
		evReplicaRetry: {needs: replicaHolder, happen: func(w *world, now sim.Time, id nodeID, arg int64) { w.onReplicaRetry(now, replicaID(id), arg) }},

		// Brokers.
		evProduceTimeout: ofLife(func(w *world, now sim.Time, b nodeID) { w.onProduceTimeout(now, int(b)) }),
		evISRCheck:       ofLife((*world).onISRCheck),
		evCheckpoint:     ofLife((*world).onCheckpoint),
		evAlterSend:      ofLife((*world).onAlterSend),
		evRegister:       ofLife((*world).onRegister),
		evHeartbeat:      ofLife((*world).onBeatDue),
		evFlushCheck:     ofLife((*world).onFlushCheck),
		evRetention:      ofLife((*world).onRetention),
		evMetaCatchUp:    ofLife((*world).onMetaCatchUp),
		evVote:           ofLife((*world).beginVoting),
		evLoad:           ofLife(func(w *world, _ sim.Time, b nodeID) { w.brokers[b].marker = marker{} }),
		evReady:          ofLife((*world).onReady),
		evSettled:        ofLife((*world).onSettled),
		evGiveUp:         ofLife((*world).onUnregistered),
		evStopping:       ofLife((*world).onStopping),
		evExit:           ofLife((*world).exitBroker),
		evBoot:           {needs: itself, life: true, happen: func(w *world, now sim.Time, id nodeID, arg int64) { w.onBoot(now, id, arg) }},
		evReturn:         {happen: func(w *world, now sim.Time, id nodeID, _ int64) { w.onReturn(now, id) }},
		evControlTimeout: {needs: itself, happen: func(w *world, now sim.Time, id nodeID, arg int64) { w.onControlTimeout(now, id, arg) }},
		evMetaApply:      {needs: itself, happen: func(w *world, now sim.Time, id nodeID, arg int64) { w.onMetaApply(now, id, int(arg)) }},

		// Controllers.
		evMetaCommit:  {happen: func(w *world, now sim.Time, _ nodeID, arg int64) { w.onMetaCommit(now, arg) }},
		evStaleCheck:  {happen: func(w *world, now sim.Time, _ nodeID, arg int64) { w.onStaleCheck(now, arg) }},
		evPreferred:   {happen: func(w *world, now sim.Time, _ nodeID, arg int64) { w.onElectionTask(now, evPreferred, arg) }},
		evUnclean:     {happen: func(w *world, now sim.Time, _ nodeID, arg int64) { w.onElectionTask(now, evUnclean, arg) }},
		evQuorum:      {happen: func(w *world, now sim.Time, _ nodeID, _ int64) { w.onQuorum(now) }},
		evControlLost: {message: true, happen: func(w *world, _ sim.Time, _ nodeID, arg int64) { w.controlLost(msgID(arg)) }},

		// Groups and their members.
		evGroupTimer:  {needs: coordinatorOf, happen: func(w *world, now sim.Time, id nodeID, arg int64) { w.onGroupTimer(now, int(id), arg) }},
		evGroupLoad:   {needs: coordinatorOf, happen: func(w *world, now sim.Time, id nodeID, arg int64) { w.onGroupLoad(now, int(id), arg) }},
		evMemberStart: {happen: func(w *world, now sim.Time, id nodeID, _ int64) { w.startMember(now, w.memberOf(id)) }},
		evFetchWait: {needs: byArgument, happen: func(w *world, now sim.Time, id nodeID, arg int64) {
			w.onFetchWait(now, w.memberOf(id), nodeID(arg))
		}},
		evPollDone:       ofMember((*world).onPollDone),
		evMemberWake:     ofMember((*world).onMemberWake),
		evSourceRetry:    ofMember(func(w *world, now sim.Time, i memberID, _ int64) { w.tryConsume(now, i) }),
		evRequestTimeout: ofMember(func(w *world, now sim.Time, i memberID, arg int64) { w.onFetchSilent(now, i, nodeID(arg)) }),
		evCommitDue:      ofMember((*world).onCommitDue),
		evMetadataAge:    ofMember((*world).onMetadataAge),
		evMemberMetadata: ofMember((*world).onMemberMetadata),
		evMemberValidate: ofMember((*world).onMemberValidate),
		evGroupSilent:    ofMember((*world).onGroupSilent),
		evFindRetry:      ofMember((*world).onFindRetry),
		evCommitSilent:   ofMember((*world).onCommitSilent),
		evCommitRetry:    ofMember((*world).onCommitRetry),
		evCommitFirst:    ofMember((*world).onCommitFirst),
		evGroupRetry:     ofMember((*world).onGroupRetry),
		evOffsetsRetry: ofMember(func(w *world, now sim.Time, i memberID, _ int64) {
			if !w.consumers.members[i].down {
				w.fetchOffsets(now, i)
			}
		}),
		evScaler: {happen: func(w *world, now sim.Time, id nodeID, _ int64) { w.consumers.scaling[id].look(w, now) }},
		evScaled: ofMember(func(w *world, now sim.Time, i memberID, _ int64) {
			w.consumers.scaling[w.consumers.members[i].group].follow(w, now, i)
		}),

		evAnswered: ofMember((*world).onAnswered),
		evService:  {happen: func(w *world, now sim.Time, id nodeID, arg int64) { w.services.On(now, id, arg) }},

		// The run.
		evFault:    {happen: func(w *world, now sim.Time, id nodeID, _ int64) { w.onFault(now, int32(id)) }},
		evHeal:     {happen: func(w *world, now sim.Time, id nodeID, _ int64) { w.onHeal(now, int32(id)) }},
		evRolling:  {happen: func(w *world, now sim.Time, id nodeID, _ int64) { w.onRolling(now, int32(id)) }},
		evMove:     {happen: func(w *world, now sim.Time, _ nodeID, _ int64) { w.onMove(now) }},
		evOperator: {happen: func(w *world, now sim.Time, _ nodeID, _ int64) { w.onOperator(now) }},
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
func ofLife(happen func(w *world, now sim.Time, b nodeID)) eventRule {
	return eventRule{needs: itself, life: true, happen: func(w *world, now sim.Time, b nodeID, _ int64) { happen(w, now, b) }}
}

// ofProducer is a timer of a producer's process.
func ofProducer(happen func(w *world, now sim.Time, i producerID, arg int64)) eventRule {
	return eventRule{needs: itself, happen: func(w *world, now sim.Time, node nodeID, arg int64) {
		happen(w, now, w.producerOf(node), arg)
	}}
}

// ofMember is a timer of a member's process.
func ofMember(happen func(w *world, now sim.Time, i memberID, arg int64)) eventRule {
	return eventRule{needs: itself, happen: func(w *world, now sim.Time, node nodeID, arg int64) {
		happen(w, now, w.memberOf(node), arg)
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
		return w.fetchers[e.Entity].follower
	case leaderOf:
		return w.fetchers[e.Entity].leader
	case replicaHolder:
		return w.replicas[e.Entity].broker
	case coordinatorOf:
		return w.consumers.groups[e.Entity].coordinator
	case nobody:
	}
	return -1
}

// dispatch lets an event happen. One that needs a frozen process waits for it.
func (w *world) dispatch(e sim.Event) {
	rule := &w.shared.events[e.Kind]
	if w.frozen > 0 {
		if n := w.needed(rule, e); n >= 0 && w.processes[n].paused {
			w.processes[n].deferred = append(w.processes[n].deferred, e)
			return
		}
	}
	if !rule.life || w.alive(e.Entity, e.Arg) {
		rule.happen(w, e.At, e.Entity, e.Arg)
	}
}
