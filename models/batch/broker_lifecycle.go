package batch

import (
	"time"

	"github.com/kafkasim/kafkasim/models/kafka"
	"github.com/kafkasim/kafkasim/models/kafka/controller"
	"github.com/kafkasim/kafkasim/models/result/eventlog"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
)

// startBroker begins a broker process: it boots, registers, loads its logs and
// joins (kafka.md A.10; server/.../BrokerLifecycleManager.java).
func (s *servers) startBroker(now sim.Time, b nodeID) {
	s.net.start(b)
	s.tellLife(now, b, eventlog.Started)
	br := &s.net.brokers[b]
	inc := int64(s.net.processes[b].inc)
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
	br.boot, br.booted, br.bootMarks, br.bootFrom = s.boot(b), 0, 0, now
	s.net.machines.emptyHeap(now, int(b))
	if !s.isVoter(b) {
		br.bootMarks = 1
	}
	s.engine.Schedule(now, evBoot, b, inc)
	s.cluster.noteBroker(now, b)
}

// alive says whether an event of a broker's process belongs to its present life.
func (s *servers) alive(b nodeID, inc int64) bool {
	return s.net.processes[b].up && int64(s.net.processes[b].inc) == inc
}

// addressed is the controller that a broker's channel sends to, or -1. It is kept until a
// request to it fails; then it is the one that the broker's raft client names, which is the
// old one until there is a new one (NodeToControllerRequestThread keeps an address until a
// disconnect or NOT_CONTROLLER, and so it goes on to ask a lost host that others know to be
// replaced).
func (s *servers) addressed(b nodeID, channel int) nodeID {
	c := &s.net.brokers[b].controllers[channel]
	if *c < 0 {
		*c = s.cluster.control.active
	}
	return *c
}

// lookUp makes a channel whose request has failed ask whoever is active by now.
func (s *servers) lookUp(b nodeID, channel int) {
	br := &s.net.brokers[b]
	old := br.controllers[channel]
	if s.cluster.control.active >= 0 {
		br.controllers[channel] = s.cluster.control.active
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
func (s *servers) newControl(b nodeID, sub uint8) msgID {
	br := &s.net.brokers[b]
	channel := channelOf(sub)
	id := s.net.newMessage(msgControl, b, br.controllers[channel])
	m := &s.net.messages[id]
	if br.broken[channel] {
		m.dial = connectSetup
		br.dialed[channel] = min(br.dialed[channel], s.engine.Now())
	}
	m.sub = sub
	m.bytes = 100
	m.epoch = s.net.brokers[b].epoch
	return id
}

// onRegister asks for registration, or waits for a controller to ask.
func (s *servers) onRegister(now sim.Time, b nodeID) {
	br := &s.net.brokers[b]
	if br.epoch != kafka.NoBrokerEpoch || br.beatWait {
		return
	}
	if s.addressed(b, beatChannel) < 0 {
		s.engine.Schedule(now.Add(controllerRetry), evRegister, b, int64(s.net.processes[b].inc))
		return
	}
	s.sendBeat(now, b, s.newControl(b, controlRegister))
}

// sendBeat sends a request on the heartbeat channel. It is given up, with all
// repetitions after failed connections, one heartbeat interval after it was made
// (BrokerServer gives the heartbeat channel that retry timeout;
// NodeToControllerRequestThread.generateRequests).
func (s *servers) sendBeat(now sim.Time, b nodeID, id msgID) {
	br := &s.net.brokers[b]
	br.beatWait = true
	br.beat++
	s.net.messages[id].number = int64(br.beat)
	s.net.messages[id].stream = int32(b)
	if br.beatSince == sim.Never {
		br.beatSince = now
	}
	give := br.beatSince.Add(s.plan.cluster.Config.HeartbeatInterval)
	s.engine.Schedule(max(now, give), evControlTimeout, b, int64(br.beat))
	if now < br.opens && give <= br.opens {
		s.net.free(id) // its time is over before it could be sent
		return
	}
	s.net.send(id, max(now, br.opens))
}

// onHeartbeat sends a heartbeat.
func (s *servers) onHeartbeat(now sim.Time, b nodeID) {
	br := &s.net.brokers[b]
	br.beatAt = sim.Never
	if br.beatWait || br.epoch == kafka.NoBrokerEpoch {
		return
	}
	if s.addressed(b, beatChannel) < 0 {
		s.scheduleBeat(now.Add(controllerRetry), b)
		return
	}
	id := s.newControl(b, controlHeartbeat)
	m := &s.net.messages[id]
	m.metadata = br.applied
	if br.life == lifeStarting && (!br.settled || !br.caughtUp) {
		m.beat |= wantFence
	}
	if br.shutdown {
		m.beat |= wantShutdown
	}
	s.sendBeat(now, b, id)
}

// onControlTimeout gives up on a silent controller.
func (s *servers) onControlTimeout(now sim.Time, b nodeID, number int64) {
	br := &s.net.brokers[b]
	if number < 0 {
		if q := &br.alters; q.inFlight && q.number == -number && s.net.processes[b].up {
			s.lookUp(b, alterChannel)
			s.alterAgain(now, b)
		}
		return
	}
	if !br.beatWait || int64(br.beat) != number || !s.net.processes[b].up {
		return
	}
	s.beatFailed(now, b)
}

// beatFailed tries the heartbeat channel again: after the look for a controller if
// a connection failed (NodeToControllerRequestThread puts the request back into its
// queue), and after a heartbeat interval if the request has had its time
// (BrokerLifecycleManager.scheduleNextCommunicationAfterFailure).
func (s *servers) beatFailed(now sim.Time, b nodeID) {
	br := &s.net.brokers[b]
	br.beatWait = false
	s.lookUp(b, beatChannel)
	wait := controllerRetry
	if interval := s.plan.cluster.Config.HeartbeatInterval; now.Sub(br.beatSince) >= interval {
		wait = interval
		br.beatSince = sim.Never
	}
	if br.epoch == kafka.NoBrokerEpoch {
		s.engine.Schedule(now.Add(wait), evRegister, b, int64(s.net.processes[b].inc))
		return
	}
	br.beatSoon = false
	s.scheduleBeat(now.Add(wait), b)
}

// scheduleBeat plans a broker's next heartbeat, in place of one planned before
// (BrokerLifecycleManager.scheduleNextCommunication: one deferred event).
func (s *servers) scheduleBeat(at sim.Time, b nodeID) {
	s.net.brokers[b].beatAt = at
	s.engine.Schedule(at, evHeartbeat, b, int64(s.net.processes[b].inc))
}

// onBeatDue sends the heartbeat that is due, unless another one took its place.
func (s *servers) onBeatDue(now sim.Time, b nodeID) {
	if s.net.brokers[b].beatAt <= now {
		s.onHeartbeat(now, b)
	}
}

// onControlReply takes the controller's answer.
func (s *servers) onControlReply(now sim.Time, id msgID) {
	m := &s.net.messages[id]
	b := m.to
	switch m.sub {
	case controlAlter:
		s.alterAnswered(now, b, m)
	case controlDirectory:
		if br := &s.net.brokers[b]; m.code == controlOK && m.epoch == br.epoch {
			br.wiped = false
		}
	case controlRegister, controlHeartbeat:
		br := &s.net.brokers[b]
		if br.beatWait && m.number == int64(br.beat) {
			br.beatWait = false
			br.broken[beatChannel] = false
			switch {
			case m.code == controlNotController:
				s.beatFailed(now, b)
			case m.sub == controlRegister:
				br.beatSince = sim.Never
				s.registered(now, b, m)
			default:
				br.beatSince = sim.Never
				s.beatAnswered(now, b, m.beat)
			}
		}
	}
	s.net.free(id)
}

// registered takes the answer to a registration.
func (s *servers) registered(now sim.Time, b nodeID, m *message) {
	br := &s.net.brokers[b]
	inc := int64(s.net.processes[b].inc)
	if m.code == controlRefused {
		s.engine.Schedule(now.Add(s.plan.cluster.Config.HeartbeatInterval), evRegister, b, inc)
		return
	}
	br.epoch = m.epoch
	if br.wiped && br.ready {
		s.assignDirectory(now, b)
	}
	s.onHeartbeat(now, b)
}

// assignDirectory tells the controller where the replicas of a broker with new
// disks are; it is told again after each heartbeat until it has answered.
func (s *servers) assignDirectory(now sim.Time, b nodeID) {
	if s.addressed(b, beatChannel) >= 0 {
		id := s.newControl(b, controlDirectory)
		s.net.messages[id].stream = int32(b)
		s.net.send(id, now)
	}
}

// beatAnswered moves a broker on in its life
// (BrokerLifecycleManager.BrokerHeartbeatResponseEvent).
func (s *servers) beatAnswered(now sim.Time, b nodeID, answer uint8) {
	br := &s.net.brokers[b]
	inc := int64(s.net.processes[b].inc)
	next := s.plan.cluster.Config.HeartbeatInterval
	if answer&staleEpoch != 0 {
		s.scheduleBeat(now.Add(next), b)
		return
	}
	br.fenced = answer&isFenced != 0
	if br.wiped && br.ready {
		s.assignDirectory(now, b)
	}
	switch {
	case br.shutdown && answer&shouldShutdown != 0:
		s.engine.Schedule(now.Add(closeTime), evExit, b, inc)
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
		s.brokerServes(now, b)
	}
	if br.beatSoon {
		br.beatSoon, next = false, 0
	}
	s.scheduleBeat(now.Add(next), b)
}

// onReady ends the loading of a broker's logs: it takes over the metadata and
// begins to follow.
func (s *servers) onReady(now sim.Time, b nodeID) {
	br := &s.net.brokers[b]
	br.ready = true
	for _, r := range s.cluster.hosts[b] {
		rep := &s.cluster.replicas[r]
		rep.role, rep.epoch = roleNone, -1
		rep.hw = max(min(rep.checkpoint, rep.log.end), rep.log.start)
		rep.log.flushedAt = now
	}
	s.catchUp(now, b)
	if br.wiped && br.epoch != kafka.NoBrokerEpoch {
		s.assignDirectory(now, b)
	}
	config := &s.plan.cluster.Config
	inc := int64(s.net.processes[b].inc)
	s.engine.Schedule(now.Add(config.ReplicaLagTimeMax/2), evISRCheck, b, inc)
	s.engine.Schedule(now.Add(checkpointsEvery(config)), evCheckpoint, b, inc)
	s.engine.Schedule(now.Add(firstFlushCheck), evFlushCheck, b, inc)
	s.scheduleRetention(now, b)
}

// brokerServes opens a broker to clients and to followers: its sockets accept
// from now on.
func (s *servers) brokerServes(now sim.Time, b nodeID) {
	s.tellLife(now, b, eventlog.Serves)
	s.cluster.noteBroker(now, b)
	for _, r := range s.cluster.hosts[b] {
		if rep := &s.cluster.replicas[r]; rep.role == roleLeader {
			s.coordinatorElected(now, rep)
		}
	}
}

// checkpointsEvery is how often a broker writes its high watermarks down.
func checkpointsEvery(c *scenario.BrokerConfig) time.Duration {
	return max(c.HWCheckpointInterval, leastCheck)
}

// onCheckpoint writes the high watermarks down.
func (s *servers) onCheckpoint(now sim.Time, b nodeID) {
	for _, r := range s.cluster.hosts[b] {
		s.cluster.replicas[r].checkpoint = s.cluster.replicas[r].hw
	}
	s.engine.Schedule(now.Add(checkpointsEvery(&s.plan.cluster.Config)), evCheckpoint, b, int64(s.net.processes[b].inc))
}

// controllerSocketTimeout is controller.socket.timeout.ms: a controller that has
// been silent for so long is connected to anew, and asked again.
const controllerSocketTimeout = 30 * time.Second

// crashBroker ends a broker process: its sockets close, its memory is gone, its
// page cache stays. With machine, the host vanishes and with it whatever was not
// synced.
func (s *servers) crashBroker(now sim.Time, b nodeID, machine bool) {
	br := &s.net.brokers[b]
	s.net.die(now, b, machine)
	how := eventlog.Died
	if machine {
		how = eventlog.MachineDied
	}
	s.tellLife(now, b, how)
	br.life = lifeDown
	br.ready, br.gone = false, now
	s.dropBrokerState(now, b)
	if machine {
		s.loseUnsynced(now, b)
	} else {
		s.net.machines.host.Crash(now, int(b))
		s.resetPeers(now, b)
	}
	s.cluster.noteBroker(now, b)
	s.voterDown(now, b, controller.VoterCrashed)
}

// dropBrokerState frees what a dead process held.
func (s *servers) dropBrokerState(now sim.Time, b nodeID) {
	br := &s.net.brokers[b]
	for _, r := range s.cluster.hosts[b] {
		rep := &s.cluster.replicas[r]
		s.coordinatorResigned(now, rep)
		for at := rep.waiting; at < len(rep.waits); at++ {
			id := rep.waits[at].message
			if id == noMessage {
				continue
			}
			if m := &s.net.messages[id]; m.ticket != 0 {
				m.ticket = 0
				s.net.handler.dropped(now, id)
			}
		}
		rep.waits, rep.waiting = rep.waits[:0], 0
		rep.parked = rep.parked[:0]
		s.removeFromFetcher(now, r)
		s.cluster.closeLossWindows(now, r, s.cluster.control.image[rep.partition].LeaderEpoch)
		rep.role = roleNone
		rep.alter = false
	}
	s.dropParkedConsumers(now, b)
	for i := range s.net.connections.all {
		if c := &s.net.connections.all[i]; c.broker == b {
			s.net.emptyConnection(now, c)
		}
	}
	br.timeouts, br.timeoutHead, br.timeoutDue = br.timeouts[:0], 0, sim.Never
	for f := s.fetcherBetween(b, 0, 0); f < s.fetcherBetween(b+1, 0, 0); f++ {
		thread := &s.net.fetchers[f]
		thread.session++
		thread.inFlight, thread.established = false, false
		thread.asks = thread.asks[:0]
		thread.retryAt, thread.busy = 0, 0
		if thread.parked != noMessage {
			s.net.free(thread.parked)
			thread.parked = noMessage
		}
		thread.news = thread.news[:0]
	}
	s.touched = s.touched[:0]
}

// resetPeers tells everybody connected to a dead process that it is gone: the
// kernel closes its sockets, after what stands in their send buffers. A peer reads
// the answers that had left the process first (kafka.md J.1), and a fetcher whose
// answer is under way finds the closed connection with its next request.
func (s *servers) resetPeers(now sim.Time, b nodeID) {
	for follower := range nodeID(s.plan.brokers) {
		for i := range int32(s.plan.cluster.Config.ReplicaFetchers) {
			f := s.fetcherBetween(follower, b, i)
			thread := &s.net.fetchers[f]
			answered := thread.answered == thread.session && thread.answerSent < now
			if thread.inFlight && !answered && s.net.reachable(b, follower) {
				delay := s.net.delayBetween(b, follower, s.net.fetcherAt+int32(f))
				s.engine.Schedule(now.Add(delay), evFetcherReset, sim.Entity(f), int64(thread.session))
			}
		}
	}
	for i := range s.cluster.producer {
		if node := s.producerNode(producerID(i)); s.cluster.producer[i].connected[b] >= 0 && s.net.reachable(b, node) {
			// Behind the last answer on the way to the client.
			arrive := max(now.Add(s.net.delayBetween(b, node, int32(node))), s.net.lastAnswer(s.net.connection(node, b)))
			s.engine.Schedule(arrive, evClientReset, node, int64(b)<<32|int64(s.cluster.producer[i].connected[b]))
		}
	}
	s.notifier.resetMembers(now, b)
}

// parkedAt frees the fetch requests that wait at a broker; their followers learn
// of it by the reset, or by their socket timeout.
func (s *servers) freeParkedAt(b nodeID) {
	for follower := range nodeID(s.plan.brokers) {
		for i := range int32(s.plan.cluster.Config.ReplicaFetchers) {
			if thread := &s.net.fetchers[s.fetcherBetween(follower, b, i)]; thread.parked != noMessage {
				s.net.free(thread.parked)
				thread.parked = noMessage
			}
		}
	}
}

// stopBroker asks a broker to stop in order (SIGTERM).
func (s *servers) stopBroker(now sim.Time, b nodeID) {
	br := &s.net.brokers[b]
	if !s.net.processes[b].up {
		return
	}
	switch {
	case br.life == lifeStarting:
		// BrokerServer.shutdown does nothing before startup is over: the process ends as it is.
		s.endBroker(now, b, now)
		return
	case !s.plan.cluster.Config.ControlledShutdown:
		s.exitBroker(now, b)
		return
	}
	br.life = lifeStopping
	s.tellLife(now, b, eventlog.Stopping)
	br.registers = 0
	s.engine.Schedule(now.Add(s.net.machines.Signal(int(b))), evStopping, b, int64(s.net.processes[b].inc))
}

// beatNow sends a heartbeat at once, or as soon as the one under way is answered
// (scheduleNextCommunicationImmediately, nextSchedulingShouldBeImmediate).
func (s *servers) beatNow(now sim.Time, b nodeID) {
	if br := &s.net.brokers[b]; br.beatWait {
		br.beatSoon = true
		return
	}
	s.onHeartbeat(now, b)
}

// exitBroker ends a broker process in order: the logs that it has loaded are flushed and
// marked.
func (s *servers) exitBroker(now sim.Time, b nodeID) {
	if br := &s.net.brokers[b]; br.ready {
		br.marker = marker{there: true, epoch: br.epoch}
		for _, r := range s.cluster.hosts[b] {
			s.cluster.replicas[r].checkpoint = s.cluster.replicas[r].hw
		}
		s.syncLogs(now, b)
	}
	s.endBroker(now, b, now.Add(s.net.machines.Exit(int(b))))
}

// endBroker closes a broker's sockets by itself; its process lasts until gone.
func (s *servers) endBroker(now sim.Time, b nodeID, gone sim.Time) {
	br := &s.net.brokers[b]
	s.net.die(now, b, false)
	s.tellLife(now, b, eventlog.Exited)
	br.life, br.ready, br.gone = lifeDown, false, gone
	s.dropBrokerState(now, b)
	s.freeParkedAt(b)
	s.resetPeers(now, b)
	s.cluster.noteBroker(now, b)
	s.voterDown(now, b, controller.VoterStopped)
	if br.returns {
		br.returns = false
		s.bringBack(now, b)
	}
}
