package batch

import (
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/kafka"
	"github.com/kafkasim/kafkasim/models/kafka/controller"
	"github.com/kafkasim/kafkasim/sim"
)

// Control messages, in message.sub.
const (
	controlRegister uint8 = iota + 1
	controlHeartbeat
	controlAlter
	controlDirectory
)

// A broker's channels to the controllers: each keeps its own address of the active
// one (NodeToControllerChannelManagerImpl).
const (
	beatChannel = iota
	alterChannel
	channels
)

// Codes of control replies.
const (
	controlOK uint8 = iota
	controlNotController
	controlRefused
)

// Figures of the control plane.
const (
	// controllerRetry is how long a broker waits before it looks for the active
	// controller again (NodeToControllerRequestThread, 100 ms).
	controllerRetry = 100 * time.Millisecond
	// registerRetry is the wait after a refused registration
	// (BrokerLifecycleManager, the heartbeat interval).
	startingBeat = 10 * time.Millisecond
	// perPartition is what applying one changed partition costs a broker:
	// 20 ms for 6,667 topics after KAFKA-14735 (apache/kafka PR 13280).
	perPartition = 3 * time.Microsecond
	// metadataFetchTimeout is controller.quorum.fetch.timeout.ms: after it a cut
	// broker begins to look for another way to the metadata.
	connectSetup    = 10 * time.Second // socket.connection.setup.timeout.ms of brokers, ±20 %
	connectSetupMax = 30 * time.Second // socket.connection.setup.timeout.max.ms
)

// A flush is one append to the metadata log: changes [low, high) of the log.
type flush struct {
	low, high int
	offset    int64
	brokers   bool // some of them are of brokers
}

// control is the controller quorum and the metadata log.
type control struct {
	machine *controller.Controller
	quorum  *controller.Quorum
	active  nodeID // node of the active controller, or -1
	term    int64

	log         []kafka.Change // everything written
	committed   int            // changes committed
	offset      int64          // metadata offset committed
	commitDelay time.Duration  // after the append linger: syncs, and the way to a majority
	work        time.Duration  // processor time of a request, at both ends
	flushes     []flush
	lingers     sim.Time // until when records join the last one
	flushesDone int      // committed ones
	waiting     []waitingReply
	image       []kafka.PartitionState // committed
	minISR      []int                  // min.insync.replicas by topic, committed
	peers       []peerView             // committed
}

// A waitingReply is a controller's answer that waits for its records' commit.
type waitingReply struct {
	message msgID
	needs   int // changes that must be committed
}

// writeControl takes what the controller's machine wrote on an input: it is
// committed after the append linger and the sync of a majority, and a reply to it
// waits for that; one without records of its own waits for those before it
// (QuorumController, deferredEventQueue). Records join the linger of those before them
// (BatchAccumulator).
func (s *servers) writeControl(now sim.Time, reply msgID) {
	c := &s.cluster.control
	if len(s.changes) > 0 {
		if now >= c.lingers || c.flushesDone == len(c.flushes) {
			c.lingers = now.Add(s.plan.cluster.Config.QuorumAppendLinger)
			s.engine.Schedule(c.lingers.Add(c.commitDelay), evMetaCommit, max(c.active, 0), int64(len(c.flushes)))
			c.flushes = append(c.flushes, flush{low: len(c.log)})
		}
		f := &c.flushes[len(c.flushes)-1]
		f.brokers = f.brokers || slices.ContainsFunc(s.changes, ofBroker)
		c.log = append(c.log, s.changes...)
		s.changes = s.changes[:0]
		f.high, f.offset = len(c.log), c.machine.MetadataOffset()
	}
	switch {
	case reply == noMessage:
	case c.committed < len(c.log):
		c.waiting = append(c.waiting, waitingReply{reply, len(c.log)})
	default:
		s.sendControl(now, reply)
	}
}

// drawCommitDelay draws how long the controllers of this replication take to commit
// what the active one has appended: it syncs its log, and with more than one voter
// so does another, which is told and answers (raft/.../KafkaRaftClient.java). One
// draw a replication keeps commits in order and independent of each other. The first of
// the voters is active.
func (s *servers) drawCommitDelay(voters []kafka.BrokerID) time.Duration {
	law := s.plan.cluster.Brokers[0].Hardware.Fsync
	delay := s.quorumStream.LognormalDuration(law.Median, law.P99)
	if len(voters) > 1 {
		a, b := nodeID(voters[0]), nodeID(voters[1])
		delay += s.net.delayBetween(a, b, int32(a)) + s.quorumStream.LognormalDuration(law.Median, law.P99) + s.net.delayBetween(b, a, int32(a))
	}
	return delay
}

// onMetaCommit makes a flush known: to those who wait for an answer, and to every
// broker's metadata fetch.
func (s *servers) onMetaCommit(now sim.Time, number int64) {
	c := &s.cluster.control
	f := c.flushes[number]
	if f.high <= c.committed || c.active < 0 {
		return // it is done, or whoever becomes active will do it
	}
	s.commitTo(now, int(number))
	kept := c.waiting[:0]
	for _, r := range c.waiting {
		if r.needs <= c.committed {
			s.sendControl(now, r.message)
		} else {
			kept = append(kept, r)
		}
	}
	c.waiting = kept
}

// commitTo commits every flush up to number.
func (s *servers) commitTo(now sim.Time, number int) {
	c := &s.cluster.control
	for ; c.flushesDone <= number; c.flushesDone++ {
		f := &c.flushes[c.flushesDone]
		for i := f.low; i < f.high; i++ {
			s.commitChange(now, &c.log[i])
		}
		c.committed = f.high
		c.offset = f.offset
		for b := range s.net.brokers {
			s.publish(now, nodeID(b), c.flushesDone)
		}
	}
}

// commitChange puts one record into the committed image.
func (s *servers) commitChange(now sim.Time, change *kafka.Change) {
	c := &s.cluster.control
	switch change.Kind {
	case kafka.PartitionChanged:
		before := c.image[change.Partition]
		c.image[change.Partition] = change.State
		s.cluster.noteCommitted(now, change, &before)
	case kafka.MinISRChanged:
		topic := s.plan.partitions[change.Partition].topic
		c.minISR[topic] = change.MinISR
		for p := range s.plan.topics[topic].count {
			s.cluster.reassess(now, change.Partition+kafka.PartitionID(p))
		}
	case kafka.BrokerRegistered, kafka.BrokerFenced, kafka.BrokerUnfenced, kafka.BrokerInControlledShutdown:
		applyPeer(&c.peers[change.Broker-1], change)
		s.tellChange(now, change, nil)
	}
}

// applyPeer is a broker record taken over by somebody's view.
func applyPeer(peer *peerView, change *kafka.Change) {
	switch change.Kind {
	case kafka.BrokerRegistered:
		*peer = peerView{epoch: change.Epoch, fenced: true}
	case kafka.BrokerFenced:
		peer.fenced = true
	case kafka.BrokerUnfenced:
		peer.fenced = false
	case kafka.BrokerInControlledShutdown:
		peer.stopping = true
	case kafka.PartitionChanged, kafka.MinISRChanged:
	}
}

// ofBroker says whether a record is about a broker, and not about a topic or its partitions.
func ofBroker(change kafka.Change) bool {
	return change.Kind != kafka.PartitionChanged && change.Kind != kafka.MinISRChanged
}

// onControl is a controller taking a broker's request.
func (s *servers) onControl(now sim.Time, id msgID) {
	c := &s.cluster.control
	m := &s.net.messages[id]
	if br := &s.net.brokers[m.from]; (m.sub == controlRegister || m.sub == controlHeartbeat) &&
		m.fromInc == s.net.incarnation(m.from) && m.number != int64(br.beat) {
		s.net.free(id) // its sender gave it up and closed the connection that it came on
		return
	}
	if m.to != c.active {
		m.code = controlNotController
		s.sendControl(now, id)
		return
	}
	m.code = controlOK
	broker := kafka.BrokerID(m.from + 1)
	switch m.sub {
	case controlRegister:
		s.tellBeat(now, m.from)
		br := &s.net.brokers[m.from]
		result, changes := c.machine.Register(now, controller.RegisterRequest{
			Broker: broker, Incarnation: int32(m.fromInc), Clean: br.proof.there, PreviousEpoch: br.proof.epoch, EmptyDirectory: br.wiped,
		}, s.changes[:0])
		s.changes = changes
		m.epoch = result.Epoch
		if result.Refused {
			m.code = controlRefused
		}
	case controlHeartbeat:
		s.tellBeat(now, m.from)
		result, changes := c.machine.Heartbeat(now, controller.HeartbeatRequest{
			Broker: broker, Epoch: m.epoch, MetadataOffset: m.metadata,
			WantFence: m.beat&wantFence != 0, WantShutdown: m.beat&wantShutdown != 0,
		}, s.changes[:0])
		s.changes = changes
		m.beat = beatAnswer(result)
	case controlDirectory:
		_, changes := c.machine.AssignDirectory(broker, m.epoch, s.changes[:0])
		s.changes = changes
	case controlAlter:
		s.changes = s.changes[:0]
		for i := range m.parts {
			s.alterPart(m, &m.parts[i], broker)
		}
	}
	s.writeControl(now, id)
}

// alterPart is one partition of an AlterPartition request: from and to come in as
// the new ISR and the partition epoch, and go out as the committed ones.
func (s *servers) alterPart(m *message, p *part, broker kafka.BrokerID) {
	c := &s.cluster.control
	s.epochs = s.epochs[:0]
	for _, e := range m.entries[p.low:p.high] {
		s.epochs = append(s.epochs, kafka.BrokerEpoch(e.base))
	}
	result, changes := c.machine.AlterPartition(controller.AlterRequest{
		Broker: broker, BrokerEpoch: m.epoch, Partition: p.partition,
		LeaderEpoch: p.lastEpoch, PartitionEpoch: kafka.PartitionEpoch(p.to), NewISR: kafka.ReplicaSet(p.from),
		MemberEpochs: s.epochs, // Recovering is false: a leader's first request clears the mark
	}, s.changes)
	s.changes = changes
	p.code = uint8(result.Error)
	if result.Error == controller.AlterOK {
		p.from, p.to = kafka.Offset(result.State.ISR), kafka.Offset(result.State.PartitionEpoch)
	}
}

// Bits of a heartbeat and of its answer.
const (
	wantFence uint8 = 1 << iota
	wantShutdown
	isFenced
	isCaughtUp
	shouldShutdown
	staleEpoch
)

func beatAnswer(r controller.HeartbeatResult) uint8 {
	bits := uint8(0)
	for _, f := range []struct {
		set bool
		bit uint8
	}{{r.Fenced, isFenced}, {r.CaughtUp, isCaughtUp}, {r.ShouldShutdown, shouldShutdown}, {r.StaleEpoch, staleEpoch}} {
		if f.set {
			bits |= f.bit
		}
	}
	return bits
}

// sendControl sends a controller's answer.
func (s *servers) sendControl(now sim.Time, id msgID) {
	s.net.reply(id, msgControlReply, 100, now.Add(s.cluster.control.work))
}

// activate makes a node the active controller.
func (s *servers) activate(now sim.Time, node nodeID) {
	c := &s.cluster.control
	c.active = node
	c.term++
	s.cluster.uncontrolled.note(now, false, s.cluster.lossSlack())
	s.tellController(now)
	c.machine.Activate(now)
	// What the old leader had appended is in the log of the voter that won.
	if len(c.flushes) > 0 {
		s.commitTo(now, len(c.flushes)-1)
	}
	s.scheduleControlTasks(now.Add(activationTime))
}

// activationTime is from the moment at which a new controller gives every broker a
// session to that at which it has completed its activation and its tasks begin
// (QuorumController.claim, CompleteActivationEvent). How long hardly matters; that it
// is not 0 does: the eighth check for silent brokers, after eight eighths of a session,
// finds a broker that has said nothing since.
const activationTime = time.Millisecond

// scheduleControlTasks starts the active controller's rasters. All begin a period
// after its activation (QuorumController, PeriodicTask).
func (s *servers) scheduleControlTasks(now sim.Time) {
	config := &s.plan.cluster.Config
	c := &s.cluster.control
	s.engine.Schedule(now.Add(controller.StaleCheckPeriod(config.SessionTimeout)), evStaleCheck, c.active, c.term)
	if config.AutoLeaderRebalance {
		s.engine.Schedule(now.Add(config.LeaderImbalanceInterval), evPreferred, c.active, c.term)
	}
	s.engine.Schedule(now.Add(config.UncleanElectionInterval), evUnclean, c.active, c.term)
}

// onStaleCheck fences at most one broker whose session is over.
func (s *servers) onStaleCheck(now sim.Time, term int64) {
	c := &s.cluster.control
	if term != c.term || c.active < 0 {
		return
	}
	fenced, changes := c.machine.FenceStale(now, s.changes[:0])
	s.changes = changes
	if fenced != kafka.NoBroker {
		s.cluster.observed.fencings++
		s.tellFenced(now, fenced)
	}
	s.writeControl(now, noMessage)
	next := controller.StaleCheckPeriod(s.plan.cluster.Config.SessionTimeout)
	if fenced != kafka.NoBroker {
		next = controller.TaskRepeatDelay
	}
	s.engine.Schedule(now.Add(next), evStaleCheck, c.active, term)
}

// onElectionTask runs the preferred-leader or the unclean-election task.
func (s *servers) onElectionTask(now sim.Time, kind sim.Kind, term int64) {
	c := &s.cluster.control
	if term != c.term || c.active < 0 {
		return
	}
	var more bool
	period := s.plan.cluster.Config.UncleanElectionInterval
	if kind == evPreferred {
		more, s.changes = c.machine.ElectPreferred(s.changes[:0])
		period = s.plan.cluster.Config.LeaderImbalanceInterval
	} else {
		more, s.changes = c.machine.ElectUnclean(s.changes[:0])
	}
	s.writeControl(now, noMessage)
	if more {
		period = controller.TaskRepeatDelay
	}
	s.engine.Schedule(now.Add(period), kind, c.active, term)
}

// quorumEffect acts on what a change of the voters did.
func (s *servers) quorumEffect(now sim.Time, e controller.QuorumEffect) {
	c := &s.cluster.control
	switch e.Change {
	case controller.QuorumElecting:
		s.deactivate()
		s.engine.Schedule(max(now, e.At), evQuorum, sim.Entity(e.Voter), int64(e.At))
	case controller.QuorumLost:
		s.deactivate()
	case controller.QuorumResumed:
		c.active = nodeID(e.Voter)
		c.term++
		s.cluster.uncontrolled.note(now, false, s.cluster.lossSlack())
		s.tellController(now)
		// What it had gathered or appended goes on.
		if c.flushesDone < len(c.flushes) {
			s.engine.Schedule(now.Add(c.commitDelay), evMetaCommit, c.active, int64(len(c.flushes)-1))
		}
		s.scheduleControlTasks(now)
	case controller.QuorumKept:
	}
}

// deactivate leaves the cluster without an active controller: answers that wait
// for a commit never come.
func (s *servers) deactivate() {
	c := &s.cluster.control
	c.active = -1
	c.term++
	s.cluster.uncontrolled.note(s.engine.Now(), true, s.cluster.lossSlack())
	s.tellController(s.engine.Now())
	for _, r := range c.waiting {
		s.controlLost(r.message)
	}
	c.waiting = c.waiting[:0]
}

// onQuorum is the end of an election.
func (s *servers) onQuorum(now sim.Time) {
	if voter, elected := s.cluster.control.quorum.Elected(now); elected {
		s.activate(now, nodeID(voter))
	}
}

// drawQuorum takes the draws that a change of the voters may use.
func (s *servers) drawQuorum() *controller.QuorumDraws {
	stream := &s.quorumStream
	d := &s.quorumDraws
	d.FetchAge = stream.Float64()
	for i := range d.Skew {
		d.Skew[i] = stream.Float64()
	}
	for i := range d.Retry {
		d.Retry[i] = stream.Float64()
	}
	d.Phase, d.Work = stream.Float64(), stream.Float64()
	return d
}

// resetControl makes the controllers and the metadata as after the creation of
// all topics.
func (s *servers) resetControl() {
	p := s.plan
	infos := make([]controller.PartitionInfo, 0, len(p.partitions))
	for i := range p.partitions {
		t := &p.topics[p.partitions[i].topic]
		infos = append(infos, controller.PartitionInfo{
			Replicas: s.cluster.assigned[i], Later: len(s.cluster.assigned[i]) - t.rf, MinInsyncReplicas: t.config.MinInsyncReplicas, UncleanElection: t.config.UncleanElection,
		})
	}
	for i := range p.topics {
		s.topicConfig = append(s.topicConfig, p.topics[i].config)
		s.cluster.control.minISR = append(s.cluster.control.minISR, p.topics[i].config.MinInsyncReplicas)
	}
	for range p.brokers {
		s.cluster.minISR = append(s.cluster.minISR, s.cluster.control.minISR...)
	}
	c := &s.cluster.control
	c.machine = controller.New(controller.Config{
		SessionTimeout: p.cluster.Config.SessionTimeout, ELR: p.cluster.ELR, Version: p.cluster.Version,
	}, p.brokers, infos)
	voters := s.firstVoters()
	quorum := controller.DefaultQuorumConfig()
	quorum.FetchTimeout = p.cluster.Config.QuorumFetchTimeout
	quorum.ElectionTimeout = p.cluster.Config.QuorumElectionTimeout
	c.quorum = controller.NewQuorum(quorum, voters)
	c.active = nodeID(voters[0])
	c.commitDelay = s.drawCommitDelay(voters)
	h := p.cluster.Brokers[0].Hardware
	c.work = 2*h.CPUPerRequest + 2*h.Wakeup.Median
	c.offset = c.machine.MetadataOffset()
	for i := range p.partitions {
		c.image = append(c.image, c.machine.Partition(kafka.PartitionID(i)))
	}
	for b := range p.brokers {
		c.peers = append(c.peers, peerView{epoch: c.machine.Broker(kafka.BrokerID(b + 1)).Epoch})
	}
}
