package batch

import (
	"time"

	"github.com/kafkasim/kafkasim/models/kafka"
	"github.com/kafkasim/kafkasim/models/kafka/controller"
	"github.com/kafkasim/kafkasim/models/result/eventlog"
	"github.com/kafkasim/kafkasim/scenarios"
	"github.com/kafkasim/kafkasim/sim"
)

// startBroker begins a broker process: it boots, registers, loads its logs and
// joins (kafka.md A.10; server/.../BrokerLifecycleManager.java).
func (w *lives) startBroker(now sim.Time, b nodeID) {
	w.start(b)
	w.tellLife(now, b, eventlog.Started)
	br := &w.brokers[b]
	inc := int64(w.processes[b].inc)
	br.life = lifeStarting
	br.epoch = kafka.NoBrokerEpoch
	br.proof = br.marker // read once, and sent with every registration (BrokerServer.startup)
	br.ready, br.settled, br.fenced, br.shutdown = false, false, true, false
	br.walk = walk{flush: -1, leads: br.walk.leads[:0], resigns: br.walk.resigns[:0], follows: br.walk.follows[:0], moved: br.walk.moved[:0]}
	br.applied = -1
	br.applyAt = now
	br.stuckMeta, br.quit = false, false
	br.beatWait = false
	br.controllers, br.broken, br.opens = [channels]nodeID{-1, -1}, [channels]bool{}, 0
	br.beatAt, br.beatSoon, br.caughtUp = sim.Never, false, false
	br.beatSince = sim.Never
	br.alters.proposals, br.alters.inFlight, br.alters.planned = br.alters.proposals[:0], false, false
	br.timeouts, br.timeoutHead, br.timeoutDue = br.timeouts[:0], 0, sim.Never
	br.boot, br.booted, br.bootMarks, br.bootFrom = w.boot(b), 0, 0, now
	w.machines.emptyHeap(now, int(b))
	if !w.isVoter(b) {
		br.bootMarks = 1
	}
	w.engine.Schedule(now, evBoot, b, inc)
	w.noteBroker(now, b)
}

// alive says whether an event of a broker's process belongs to its present life.
func (w *lives) alive(b nodeID, inc int64) bool {
	return w.processes[b].up && int64(w.processes[b].inc) == inc
}

// addressed is the controller that a broker's channel sends to, or -1. It is kept until a
// request to it fails; then it is the one that the broker's raft client names, which is the
// old one until there is a new one (NodeToControllerRequestThread keeps an address until a
// disconnect or NOT_CONTROLLER, and so it goes on to ask a lost host that others know to be
// replaced).
func (w *lives) addressed(b nodeID, channel int) nodeID {
	c := &w.brokers[b].controllers[channel]
	if *c < 0 {
		*c = w.control.active
	}
	return *c
}

// lookUp makes a channel whose request has failed ask whoever is active by now.
func (w *lives) lookUp(b nodeID, channel int) {
	br := &w.brokers[b]
	old := br.controllers[channel]
	if w.control.active >= 0 {
		br.controllers[channel] = w.control.active
	}
	if !br.broken[channel] || br.controllers[channel] != old {
		br.broken[channel], br.dialed[channel], br.opens = true, sim.Never, 0
	}
}

// channelOf is the channel on which a broker sends a control message.
func channelOf(sub uint8) int {
	if sub == controlAlter {
		return alterChannel
	}
	return beatChannel
}

// newControl makes a request to the controller that the channel addresses.
func (w *lives) newControl(b nodeID, sub uint8) msgID {
	br := &w.brokers[b]
	channel := channelOf(sub)
	id := w.newMessage(msgControl, b, br.controllers[channel])
	m := &w.messages[id]
	if br.broken[channel] {
		m.dial = connectSetup
		br.dialed[channel] = min(br.dialed[channel], w.engine.Now())
	}
	m.sub = sub
	m.bytes = 100
	m.epoch = w.brokers[b].epoch
	return id
}

// onRegister asks for registration, or waits for a controller to ask.
func (w *lives) onRegister(now sim.Time, b nodeID) {
	br := &w.brokers[b]
	if br.epoch != kafka.NoBrokerEpoch || br.beatWait {
		return
	}
	if w.addressed(b, beatChannel) < 0 {
		w.engine.Schedule(now.Add(controllerRetry), evRegister, b, int64(w.processes[b].inc))
		return
	}
	w.sendBeat(now, b, w.newControl(b, controlRegister))
}

// sendBeat sends a request on the heartbeat channel. It is given up, with all
// repetitions after failed connections, one heartbeat interval after it was made
// (BrokerServer gives the heartbeat channel that retry timeout;
// NodeToControllerRequestThread.generateRequests).
func (w *lives) sendBeat(now sim.Time, b nodeID, id msgID) {
	br := &w.brokers[b]
	br.beatWait = true
	br.beat++
	w.messages[id].number = int64(br.beat)
	w.messages[id].stream = int32(b)
	if br.beatSince == sim.Never {
		br.beatSince = now
	}
	give := br.beatSince.Add(w.plan.cluster.Config.HeartbeatInterval)
	w.engine.Schedule(max(now, give), evControlTimeout, b, int64(br.beat))
	if now < br.opens && give <= br.opens {
		w.free(id) // its time is over before it could be sent
		return
	}
	w.send(id, max(now, br.opens))
}

// onHeartbeat sends a heartbeat.
func (w *lives) onHeartbeat(now sim.Time, b nodeID) {
	br := &w.brokers[b]
	br.beatAt = sim.Never
	if br.beatWait || br.epoch == kafka.NoBrokerEpoch {
		return
	}
	if w.addressed(b, beatChannel) < 0 {
		w.scheduleBeat(now.Add(controllerRetry), b)
		return
	}
	id := w.newControl(b, controlHeartbeat)
	m := &w.messages[id]
	m.metadata = br.applied
	if br.life == lifeStarting && (!br.settled || !br.caughtUp) {
		m.beat |= wantFence
	}
	if br.shutdown {
		m.beat |= wantShutdown
	}
	w.sendBeat(now, b, id)
}

// onControlTimeout gives up on a silent controller.
func (w *lives) onControlTimeout(now sim.Time, b nodeID, number int64) {
	br := &w.brokers[b]
	if number < 0 {
		if q := &br.alters; q.inFlight && q.number == -number && w.processes[b].up {
			w.lookUp(b, alterChannel)
			w.alterAgain(now, b)
		}
		return
	}
	if !br.beatWait || int64(br.beat) != number || !w.processes[b].up {
		return
	}
	w.beatFailed(now, b)
}

// beatFailed tries the heartbeat channel again: after the look for a controller if
// a connection failed (NodeToControllerRequestThread puts the request back into its
// queue), and after a heartbeat interval if the request has had its time
// (BrokerLifecycleManager.scheduleNextCommunicationAfterFailure).
func (w *lives) beatFailed(now sim.Time, b nodeID) {
	br := &w.brokers[b]
	br.beatWait = false
	w.lookUp(b, beatChannel)
	wait := controllerRetry
	if interval := w.plan.cluster.Config.HeartbeatInterval; now.Sub(br.beatSince) >= interval {
		wait = interval
		br.beatSince = sim.Never
	}
	if br.epoch == kafka.NoBrokerEpoch {
		w.engine.Schedule(now.Add(wait), evRegister, b, int64(w.processes[b].inc))
		return
	}
	br.beatSoon = false
	w.scheduleBeat(now.Add(wait), b)
}

// scheduleBeat plans a broker's next heartbeat, in place of one planned before
// (BrokerLifecycleManager.scheduleNextCommunication: one deferred event).
func (w *lives) scheduleBeat(at sim.Time, b nodeID) {
	w.brokers[b].beatAt = at
	w.engine.Schedule(at, evHeartbeat, b, int64(w.processes[b].inc))
}

// onBeatDue sends the heartbeat that is due, unless another one took its place.
func (w *lives) onBeatDue(now sim.Time, b nodeID) {
	if w.brokers[b].beatAt <= now {
		w.onHeartbeat(now, b)
	}
}

// onControlReply takes the controller's answer.
func (w *lives) onControlReply(now sim.Time, id msgID) {
	m := &w.messages[id]
	b := m.to
	switch m.sub {
	case controlAlter:
		w.alterAnswered(now, b, m)
	case controlDirectory:
		if br := &w.brokers[b]; m.code == controlOK && m.epoch == br.epoch {
			br.wiped = false
		}
	case controlRegister, controlHeartbeat:
		br := &w.brokers[b]
		if br.beatWait && m.number == int64(br.beat) {
			br.beatWait = false
			br.broken[beatChannel] = false
			switch {
			case m.code == controlNotController:
				w.beatFailed(now, b)
			case m.sub == controlRegister:
				br.beatSince = sim.Never
				w.registered(now, b, m)
			default:
				br.beatSince = sim.Never
				w.beatAnswered(now, b, m.beat)
			}
		}
	}
	w.free(id)
}

// registered takes the answer to a registration.
func (w *lives) registered(now sim.Time, b nodeID, m *message) {
	br := &w.brokers[b]
	inc := int64(w.processes[b].inc)
	if m.code == controlRefused {
		w.engine.Schedule(now.Add(w.plan.cluster.Config.HeartbeatInterval), evRegister, b, inc)
		return
	}
	br.epoch = m.epoch
	if br.wiped && br.ready {
		w.assignDirectory(now, b)
	}
	w.onHeartbeat(now, b)
}

// assignDirectory tells the controller where the replicas of a broker with new
// disks are; it is told again after each heartbeat until it has answered.
func (w *lives) assignDirectory(now sim.Time, b nodeID) {
	if w.addressed(b, beatChannel) >= 0 {
		id := w.newControl(b, controlDirectory)
		w.messages[id].stream = int32(b)
		w.send(id, now)
	}
}

// beatAnswered moves a broker on in its life
// (BrokerLifecycleManager.BrokerHeartbeatResponseEvent).
func (w *lives) beatAnswered(now sim.Time, b nodeID, answer uint8) {
	br := &w.brokers[b]
	inc := int64(w.processes[b].inc)
	next := w.plan.cluster.Config.HeartbeatInterval
	if answer&staleEpoch != 0 {
		w.scheduleBeat(now.Add(next), b)
		return
	}
	br.fenced = answer&isFenced != 0
	if br.wiped && br.ready {
		w.assignDirectory(now, b)
	}
	switch {
	case br.shutdown && answer&shouldShutdown != 0:
		w.engine.Schedule(now.Add(closeTime), evExit, b, inc)
		return
	case br.shutdown:
		// Waits for its release at the usual pace after the first two beats
		// (BrokerLifecycleManager, PENDING_CONTROLLED_SHUTDOWN).
		if br.registers == 0 {
			br.registers = 1
			next = 50 * time.Millisecond
		}
	case br.life == lifeStarting && !br.caughtUp:
		br.caughtUp = answer&isCaughtUp != 0
		next = startingBeat
	case br.life == lifeStarting && !br.fenced && br.settled:
		br.life = lifeRunning
		w.brokerServes(now, b)
	}
	if br.beatSoon {
		br.beatSoon, next = false, 0
	}
	w.scheduleBeat(now.Add(next), b)
}

// onReady ends the loading of a broker's logs: it takes over the metadata and
// begins to follow.
func (w *lives) onReady(now sim.Time, b nodeID) {
	br := &w.brokers[b]
	br.ready = true
	for _, r := range w.hosts[b] {
		rep := &w.replicas[r]
		rep.role, rep.epoch = roleNone, -1
		rep.hw = max(min(rep.checkpoint, rep.log.end), rep.log.start)
		rep.log.flushedAt = now
	}
	w.catchUp(now, b)
	if br.wiped && br.epoch != kafka.NoBrokerEpoch {
		w.assignDirectory(now, b)
	}
	config := &w.plan.cluster.Config
	inc := int64(w.processes[b].inc)
	w.engine.Schedule(now.Add(config.ReplicaLagTimeMax/2), evISRCheck, b, inc)
	w.engine.Schedule(now.Add(checkpointsEvery(config)), evCheckpoint, b, inc)
	w.engine.Schedule(now.Add(firstFlushCheck), evFlushCheck, b, inc)
	w.scheduleRetention(now, b)
}

// brokerServes opens a broker to clients and to followers: its sockets accept
// from now on.
func (w *lives) brokerServes(now sim.Time, b nodeID) {
	w.tellLife(now, b, eventlog.Serves)
	w.noteBroker(now, b)
	for _, r := range w.hosts[b] {
		if rep := &w.replicas[r]; rep.role == roleLeader {
			w.up.coordinatorElected(now, rep)
		}
	}
}

// checkpointsEvery is how often a broker writes its high watermarks down.
func checkpointsEvery(c *scenarios.BrokerConfig) time.Duration {
	return max(c.HWCheckpointInterval, leastCheck)
}

// onCheckpoint writes the high watermarks down.
func (w *lives) onCheckpoint(now sim.Time, b nodeID) {
	for _, r := range w.hosts[b] {
		w.replicas[r].checkpoint = w.replicas[r].hw
	}
	w.engine.Schedule(now.Add(checkpointsEvery(&w.plan.cluster.Config)), evCheckpoint, b, int64(w.processes[b].inc))
}

// controllerSocketTimeout is controller.socket.timeout.ms: a controller that has
// been silent for so long is connected to anew, and asked again.
const controllerSocketTimeout = 30 * time.Second

// crashBroker ends a broker process: its sockets close, its memory is gone, its
// page cache stays. With machine, the host vanishes and with it whatever was not
// synced.
func (w *lives) crashBroker(now sim.Time, b nodeID, machine bool) {
	br := &w.brokers[b]
	w.die(now, b, machine)
	how := eventlog.Died
	if machine {
		how = eventlog.MachineDied
	}
	w.tellLife(now, b, how)
	br.life = lifeDown
	br.ready, br.gone = false, now
	w.dropBrokerState(now, b)
	if machine {
		w.loseUnsynced(now, b)
	} else {
		w.machines.host.Crash(now, int(b))
		w.resetPeers(now, b)
	}
	w.noteBroker(now, b)
	w.voterDown(now, b, controller.VoterCrashed)
}

// dropBrokerState frees what a dead process held.
func (w *lives) dropBrokerState(now sim.Time, b nodeID) {
	br := &w.brokers[b]
	for _, r := range w.hosts[b] {
		rep := &w.replicas[r]
		w.up.coordinatorResigned(now, rep)
		for at := rep.waiting; at < len(rep.waits); at++ {
			id := rep.waits[at].message
			if id == noMessage {
				continue
			}
			if m := &w.messages[id]; m.ticket != 0 {
				m.ticket = 0
				w.up.dropped(now, id)
			}
		}
		rep.waits, rep.waiting = rep.waits[:0], 0
		rep.parked = rep.parked[:0]
		w.removeFromFetcher(now, r)
		w.closeLossWindows(now, r, w.control.image[rep.partition].LeaderEpoch)
		rep.role = roleNone
		rep.alter = false
	}
	w.dropParkedConsumers(now, b)
	for i := range w.connections.all {
		if c := &w.connections.all[i]; c.broker == b {
			w.emptyConnection(now, c)
		}
	}
	br.timeouts, br.timeoutHead, br.timeoutDue = br.timeouts[:0], 0, sim.Never
	for f := w.fetcherBetween(b, 0, 0); f < w.fetcherBetween(b+1, 0, 0); f++ {
		s := &w.fetchers[f]
		s.session++
		s.inFlight, s.established = false, false
		s.asks = s.asks[:0]
		s.retryAt, s.busy = 0, 0
		if s.parked != noMessage {
			w.free(s.parked)
			s.parked = noMessage
		}
		s.news = s.news[:0]
	}
	w.touched = w.touched[:0]
}

// resetPeers tells everybody connected to a dead process that it is gone: the
// kernel closes its sockets, after what stands in their send buffers. A peer reads
// the answers that had left the process first (kafka.md J.1), and a fetcher whose
// answer is under way finds the closed connection with its next request.
func (w *lives) resetPeers(now sim.Time, b nodeID) {
	for follower := range nodeID(w.plan.brokers) {
		for i := range int32(w.plan.cluster.Config.ReplicaFetchers) {
			f := w.fetcherBetween(follower, b, i)
			s := &w.fetchers[f]
			answered := s.answered == s.session && s.answerSent < now
			if s.inFlight && !answered && w.reachable(b, follower) {
				delay := w.delayBetween(b, follower, w.fetcherAt+int32(f))
				w.engine.Schedule(now.Add(delay), evFetcherReset, sim.Entity(f), int64(s.session))
			}
		}
	}
	for i := range w.producer {
		if node := w.producerNode(producerID(i)); w.producer[i].connected[b] >= 0 && w.reachable(b, node) {
			// Behind the last answer on the way to the client.
			arrive := max(now.Add(w.delayBetween(b, node, int32(node))), w.lastAnswer(w.connection(node, b)))
			w.engine.Schedule(arrive, evClientReset, node, int64(b)<<32|int64(w.producer[i].connected[b]))
		}
	}
	w.up.resetMembers(now, b)
}

// parkedAt frees the fetch requests that wait at a broker; their followers learn
// of it by the reset, or by their socket timeout.
func (w *lives) freeParkedAt(b nodeID) {
	for follower := range nodeID(w.plan.brokers) {
		for i := range int32(w.plan.cluster.Config.ReplicaFetchers) {
			if s := &w.fetchers[w.fetcherBetween(follower, b, i)]; s.parked != noMessage {
				w.free(s.parked)
				s.parked = noMessage
			}
		}
	}
}

// stopBroker asks a broker to stop in order (SIGTERM).
func (w *lives) stopBroker(now sim.Time, b nodeID) {
	br := &w.brokers[b]
	if !w.processes[b].up {
		return
	}
	switch {
	case br.life == lifeStarting:
		// BrokerServer.shutdown does nothing before startup is over: the process ends as it is.
		w.endBroker(now, b, now)
		return
	case !w.plan.cluster.Config.ControlledShutdown:
		w.exitBroker(now, b)
		return
	}
	br.life = lifeStopping
	w.tellLife(now, b, eventlog.Stopping)
	br.registers = 0
	w.engine.Schedule(now.Add(w.machines.Signal(int(b))), evStopping, b, int64(w.processes[b].inc))
}

// beatNow sends a heartbeat at once, or as soon as the one under way is answered
// (scheduleNextCommunicationImmediately, nextSchedulingShouldBeImmediate).
func (w *lives) beatNow(now sim.Time, b nodeID) {
	if br := &w.brokers[b]; br.beatWait {
		br.beatSoon = true
		return
	}
	w.onHeartbeat(now, b)
}

// exitBroker ends a broker process in order: the logs that it has loaded are flushed and
// marked.
func (w *lives) exitBroker(now sim.Time, b nodeID) {
	if br := &w.brokers[b]; br.ready {
		br.marker = marker{there: true, epoch: br.epoch}
		for _, r := range w.hosts[b] {
			w.replicas[r].checkpoint = w.replicas[r].hw
		}
		w.syncLogs(now, b)
	}
	w.endBroker(now, b, now.Add(w.machines.Exit(int(b))))
}

// endBroker closes a broker's sockets by itself; its process lasts until gone.
func (w *lives) endBroker(now sim.Time, b nodeID, gone sim.Time) {
	br := &w.brokers[b]
	w.die(now, b, false)
	w.tellLife(now, b, eventlog.Exited)
	br.life, br.ready, br.gone = lifeDown, false, gone
	w.dropBrokerState(now, b)
	w.freeParkedAt(b)
	w.resetPeers(now, b)
	w.noteBroker(now, b)
	w.voterDown(now, b, controller.VoterStopped)
	if br.returns {
		br.returns = false
		w.bringBack(now, b)
	}
}
