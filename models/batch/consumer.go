package batch

import (
	"time"

	"github.com/kafkasim/kafkasim/models/kafka"
	"github.com/kafkasim/kafkasim/models/kafka/groups"
	"github.com/kafkasim/kafkasim/models/kafka/producer"
	"github.com/kafkasim/kafkasim/models/kafka/replication"
	"github.com/kafkasim/kafkasim/models/nodes"
	"github.com/kafkasim/kafkasim/models/result/eventlog"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
	"github.com/kafkasim/kafkasim/sim/rng"
)

// Positions that a leader resolves at the first fetch, as ListOffsets does.
const (
	positionEarliest kafka.Offset = -2
	positionLatest   kafka.Offset = -1
	positionUnknown  kafka.Offset = -3 // its committed offset is being asked for
	positionSince    kafka.Offset = -4 // the first record of ownedPartition.position, a time, or later
	positionLookback kafka.Offset = -5 // the first that is at most position older than the newest
)

// consumers is all that belongs to consumer groups.
type consumers struct {
	groups      []groupState
	members     []memberState
	commits     []commitContent
	commitParts []part // scratch
	calls       []groupCall
	freeing     []callID // free entries of calls
	effects     []groups.GroupEffect
	pool        [][]groups.MemberEffect
	scaling     []scaling    // by group
	nodes       *nodes.Pools // that members run on
}

// A groupState is one group: its coordinator's state and what the ledger knows.
type groupState struct {
	machine     *groups.Group
	coordinator nodeID // broker that serves it, or -1
	loads       int64  // generation of a load under way
	partition   kafka.PartitionID
	waiting     []msgID // requests that the coordinator holds
	committed   []kafka.Offset
	processed   []kafka.Offset // by the present owner
	owner       []memberID     // member that consumes, or -1
	stoppedAt   []sim.Time     // since when nobody consumes; Never: somebody does
	order       []recordID     // latest record delivered, by pair (groupPlan.pairs)
	counted     int            // rebalances before the load began
	failing     map[recordID]failing
}

// A commitContent is what one OffsetCommit record says.
type commitContent struct {
	group   int32
	offsets []flatOffset
	version int32 // of a group record; -1: offsets
}

// A flatOffset is an offset of a group's flat partition.
type flatOffset struct {
	flat   flatID
	offset kafka.Offset
}

// A groupCall is a group request or response under way.
type groupCall struct {
	request  groups.GroupRequest
	response groups.GroupResponse
}

// A memberState is one group member: its client and its application.
type memberState struct {
	group   int
	number  int
	node    nodeID
	machine *groups.Member
	config  *scenario.Group
	down    bool
	stop    stopStage
	goodbye int64 // sequence of the LeaveGroup under way; 0: none
	returns bool  // it is closing, and starts again when it is gone

	owned    []ownedPartition
	slot     []int32  // by flat partition: index in owned, or -1
	leader   []nodeID // by flat partition: broker as it knows, or -1
	epoch    []kafka.LeaderEpoch
	sources  []source
	buffered []chunk
	head     int // first chunk that has records

	polling    bool // waits in poll for records
	processing bool
	handing    bool  // poll is returning records
	polls      int64 // generation of the poll in hand
	polled     []polledRecord
	next, left int // of polled, where records wait for services: the next to begin, and how many are not done
	toCall     int // of polled, how many are to be begun; the others are postponed
	backoff    backoff
	workFrom   sim.Time // beginning of the work on it
	before     workDone // by then
	downstream downstream
	stream     rng.Stream
	backoffs   rng.Stream
	commitAt   sim.Time // next automatic commit
	committing int64    // ticket of the commit that the application waits for; 0: none
	revoking   int64    // ticket of the commit that a revocation waits for
	auto       autoCommit
	calls      int64 // group requests sent
	answered   int64 // sequence of the last one answered

	latestCommit appendedCommit // the last sent of its commits that a coordinator has appended

	coordinator      nodeID // broker, or -1
	coordinatorInc   incarnation
	coordinatorHeard bool  // it has answered on the present connection
	finding          int64 // number of the look-up under way; 0: none
	findTries        int64
	kgo              kgoClient
	java             javaClient
	seek             seeker // kgo
	wakeAt           sim.Time

	metadata metadataState
	known    int // partitions that it has heard of

	writer producerID // of what it copies; -1: it copies nothing
	copies []copied   // by record
	failed bool       // one can never be written

	// Where its work is in transactions.
	due       bool           // it is to commit after the poll in hand
	spoiled   bool           // it has lost a partition whose records are in the open transaction
	offered   []flatOffset   // positions that are committed with it
	uncertain []polledRecord // processed, and not committed yet
	certain   int            // of them, those that are being committed
}

// An ownedPartition is a partition that a member may consume.
type ownedPartition struct {
	flat       flatID
	partition  kafka.PartitionID
	fetch      kafka.Offset          // next to fetch
	taken      kafka.Offset          // next to hand out
	done       kafka.Offset          // next to process
	sent       kafka.Offset          // last committed
	unwritten  kafka.Offset          // next whose copy has not arrived, at the last look; -1: none
	lastEpoch  kafka.LeaderEpoch     // of what was fetched last
	takenEpoch kafka.LeaderEpoch     // of what was handed out last
	validation validation            // kgo
	ticket     int64                 // of the validation under way
	retryAt    sim.Time              // not fetched before
	position   int64                 // hint for the leader's log; a time for positionSince
	last       recordID              // record that was handed out last
	buffered   int32                 // chunks of it that wait
	asked      nodeID                // broker whose answer counts; -1: nobody is asked
	why        eventlog.PositionKind // of the position that a leader is asked for
	stopped    bool                  // hands out nothing more: a revocation is under way
	life       int64
}

// A source is what a member keeps for one broker it fetches from.
type source struct {
	inFlight bool
	parked   msgID // its request that waits at the broker
	timer    bool
	session  int64
	sentAt   sim.Time
	retryAt  sim.Time
	failures int32         // in a row
	silentAt sim.Time      // when the request in flight is given up, as far as an event is due; Never: none is
	holds    bool          // data of a partition that the broker leads is buffered
	patience time.Duration // with that request
	peer     peer          // kgo: the connection for fetches

	// order is the order of the partitions in the broker's fetch session. It is empty while every
	// response has had room for all of them.
	order []kafka.PartitionID
}

// A chunk is fetched data of one partition that waits to be handed out.
type chunk struct {
	message msgID
	part    int32
	entry   int32
	record  recordID // next record; -1: take the entry's first
	index   int32    // of it in its batch
	flat    flatID
	life    int64
}

// drive gives a member an input and acts on what follows.
func (cl *clients) drive(now sim.Time, i memberID, input func(m *groups.Member, out []groups.MemberEffect) []groups.MemberEffect) {
	var out []groups.MemberEffect
	if n := len(cl.cluster.consumers.pool); n > 0 {
		out = cl.cluster.consumers.pool[n-1][:0]
		cl.cluster.consumers.pool = cl.cluster.consumers.pool[:n-1]
	}
	out = input(cl.cluster.consumers.members[i].machine, out)
	for k := range out {
		cl.memberEffect(now, i, &out[k])
	}
	cl.cluster.consumers.pool = append(cl.cluster.consumers.pool, out)
	cl.leftGroup(now, i)
}

// memberEffect carries out one effect of a member's machine.
func (cl *clients) memberEffect(now sim.Time, i memberID, e *groups.MemberEffect) {
	m := &cl.cluster.consumers.members[i]
	switch e.Kind {
	case groups.SendToCoordinator:
		if e.Request.Kind == groups.LeaveGroup && m.stop == leaving && m.coordinator >= 0 {
			m.goodbye = int64(e.Request.Sequence)
		}
		cl.sendGroup(now, i, &e.Request)
	case groups.FindCoordinator:
		cl.findCoordinator(now, i)
	case groups.CommitBeforeRevoke:
		cl.commitBeforeRevoke(now, i, e.Partitions, e.Stop)
	case groups.RevokePartitions, groups.LosePartitions:
		for _, flat := range e.Partitions {
			cl.giveUp(now, i, flat)
		}
	case groups.AssignPartitions:
		cl.takeOn(now, i, e.Partitions)
	case groups.WakeMember:
		m.wakeAt = e.At
		cl.engine.Schedule(max(now, e.At), evMemberWake, m.node, int64(e.At))
	case groups.MemberFailed:
		cl.warn("a member of group " + m.config.Name + " left for good: " + e.Error.String())
	}
}

// takeOn begins to consume partitions: their committed offsets are asked for.
func (cl *clients) takeOn(now sim.Time, i memberID, flats []flatID) {
	m := &cl.cluster.consumers.members[i]
	g := &cl.cluster.consumers.groups[m.group]
	for _, flat := range flats {
		cl.net.tickets++
		m.slot[flat] = int32(len(m.owned))
		m.owned = append(m.owned, ownedPartition{
			flat: flat, partition: cl.plan.groups[m.group].partitions[flat].partition,
			fetch: positionUnknown, taken: positionUnknown, done: positionUnknown, sent: -1,
			lastEpoch: replication.NoEpoch, takenEpoch: replication.NoEpoch, life: cl.net.tickets, asked: -1, unwritten: -1, stopped: m.failed,
		})
		g.owner[flat] = i
		cl.tellOwner(now, i, cl.plan.groups[m.group].partitions[flat].partition, true)
		if m.leader[flat] < 0 && m.franzGo() { // new, and only the group's leader knows it
			cl.wantMetadata(now, i, refreshLater)
		}
	}
	cl.fetchOffsets(now, i)
}

// giveUp stops consuming a partition; what is in the application's hands stays
// there.
func (cl *clients) giveUp(now sim.Time, i memberID, flat flatID) {
	m := &cl.cluster.consumers.members[i]
	at := m.slot[flat]
	if at < 0 {
		return
	}
	m.spoiled = m.spoiled || m.exactlyOnce() && cl.cluster.producer[m.writer].stint.open
	cl.dropChunks(i, flat)
	cl.tellOwner(now, i, m.owned[at].partition, false)
	last := len(m.owned) - 1
	m.owned[at] = m.owned[last]
	m.slot[m.owned[at].flat] = at
	m.owned = m.owned[:last]
	m.slot[flat] = -1
	g := &cl.cluster.consumers.groups[m.group]
	if g.owner[flat] == i {
		g.owner[flat] = -1
		cl.stopConsuming(now, m.group, flat)
	}
}

// stopConsuming notes that nobody consumes a partition from now on.
func (cl *clients) stopConsuming(now sim.Time, group int, flat flatID) {
	g := &cl.cluster.consumers.groups[group]
	if g.stoppedAt[flat] == sim.Never {
		g.stoppedAt[flat] = now
	}
}

// dropChunks forgets fetched data of a partition.
func (cl *clients) dropChunks(i memberID, flat flatID) {
	m := &cl.cluster.consumers.members[i]
	kept := m.buffered[:m.head]
	for _, c := range m.buffered[m.head:] {
		if c.flat == flat {
			cl.freeChunk(c)
			continue
		}
		kept = append(kept, c)
	}
	m.buffered = kept
}

// freeChunk returns a reply's memory when its last chunk is consumed.
func (cl *clients) freeChunk(c chunk) {
	msg := &cl.net.messages[c.message]
	msg.open--
	if msg.open == 0 {
		cl.net.free(c.message)
	}
}

// tryConsume sends fetches for every owned partition that has a position, a
// leader and nothing buffered or asked of that leader: one request a broker. A
// partition that moved while its old leader is silent is asked of the new one.
// Java does so only inside poll (ConsumerNetworkClient,
// AbstractFetch.prepareFetchRequests); a kgo source fetches on its own as soon as
// its last fetch has been taken (pkg/kgo/source.go). Neither asks a broker while data of
// one of its partitions is buffered, which for Java is so since 4.0 (KAFKA-17182,
// AbstractFetch.bufferedNodes).
func (cl *clients) tryConsume(now sim.Time, i memberID) {
	m := &cl.cluster.consumers.members[i]
	java := m.config.Client == scenario.Java
	if m.down || m.stop == leaving || (java && m.processing && !m.handing) {
		return
	}
	lacking := false
	for b := range m.sources {
		m.sources[b].holds = false
	}
	for k := range m.owned {
		if o := &m.owned[k]; o.buffered > 0 && m.leader[o.flat] >= 0 {
			m.sources[m.leader[o.flat]].holds = true
		}
	}
	for k := range m.owned {
		o := &m.owned[k]
		b := m.leader[o.flat]
		if !o.hungry(now) || b == o.asked && b >= 0 {
			continue
		}
		if b < 0 {
			lacking = true
			continue
		}
		if s := &m.sources[b]; !s.inFlight && !s.holds && s.retryAt <= now {
			cl.sendConsume(now, i, b)
			m = &cl.cluster.consumers.members[i]
		}
	}
	if lacking && java {
		cl.wantMetadata(now, i, refreshIfOld)
	}
}

// hungry says whether a partition is to be fetched at all.
func (o *ownedPartition) hungry(now sim.Time) bool {
	return o.buffered == 0 && o.fetch != positionUnknown && !o.stopped && o.validation == validated && o.retryAt <= now
}

// sendConsume sends one fetch to a broker for all partitions that are ready.
func (cl *clients) sendConsume(now sim.Time, i memberID, b nodeID) {
	m := &cl.cluster.consumers.members[i]
	s := &m.sources[b]
	id := cl.net.newMessage(msgConsume, m.node, b)
	msg := &cl.net.messages[id]
	for k := range m.owned {
		o := &m.owned[k]
		if !o.hungry(now) || o.asked == b || m.leader[o.flat] != b {
			continue
		}
		o.asked = b
		msg.parts = append(msg.parts, part{
			partition: o.partition, flat: o.flat, from: o.fetch, position: o.position,
			epoch: m.epoch[o.flat], lastEpoch: o.lastEpoch, pid: o.life,
		})
	}
	cl.net.tickets++
	s.inFlight, s.session, s.sentAt = true, cl.net.tickets, now
	msg.number = s.session
	msg.bytes = 100 + 40*int64(len(msg.parts))
	to := cl.callSource(now, m, b)
	msg.toInc, msg.dial = to.inc, to.dial
	s.patience = m.fetchPatience()
	if to.dial > 0 {
		s.patience = to.patience
	}
	cl.watchSource(m, b, now.Add(s.patience))
	cl.net.send(id, to.ready)
}

// watchSource has a member look at time at whether a broker has answered its fetch, unless
// it will look sooner.
func (cl *clients) watchSource(m *memberState, b nodeID, at sim.Time) {
	if s := &m.sources[b]; at < s.silentAt {
		s.silentAt = at
		cl.engine.Schedule(at, evRequestTimeout, m.node, int64(b))
	}
}

// fetchPatience is how long a client waits for the answer to a fetch: Java as long as for
// any other (ConsumerNetworkClient.send), kgo so much longer as the broker may take
// (connTimeouter.timeouts).
func (m *memberState) fetchPatience() time.Duration {
	if m.franzGo() {
		return m.config.Config.RequestTimeout + m.config.Config.FetchMaxWait
	}
	return m.config.Config.RequestTimeout
}

// onFetchSilent gives up a fetch that has been silent for too long.
func (cl *clients) onFetchSilent(now sim.Time, i memberID, b nodeID) {
	m := &cl.cluster.consumers.members[i]
	s := &m.sources[b]
	if now != s.silentAt {
		return // an earlier look has taken its place
	}
	s.silentAt = sim.Never
	if !s.inFlight || m.down {
		return
	}
	if due := s.sentAt.Add(s.patience); due > now {
		cl.watchSource(m, b, due)
		return
	}
	cl.sourceFailed(now, i, b)
}

// sourceFailed is the loss of a fetch: the partitions are free to be fetched
// again after the back-off, from whoever leads them then.
func (cl *clients) sourceFailed(now sim.Time, i memberID, b nodeID) {
	m := &cl.cluster.consumers.members[i]
	s := &m.sources[b]
	if !s.inFlight {
		return
	}
	s.inFlight = false
	s.session = 0
	s.peer.inc = notConnected
	for k := range m.owned {
		if m.owned[k].asked == b {
			m.owned[k].asked = -1
		}
	}
	if !m.franzGo() {
		cl.nodeLost(now, i, b)
	}
	cl.backOffSource(now, i, b)
}

// backOffSource is a pause of all fetches to a broker (kgo source.go backoff), with a
// look at the metadata.
func (cl *clients) backOffSource(now sim.Time, i memberID, b nodeID) {
	m := &cl.cluster.consumers.members[i]
	s := &m.sources[b]
	c := &m.config.Config
	s.retryAt = now.Add(producer.BackOff(&m.backoffs, m.config.Client, c.RetryBackoff, c.RetryBackoffMax, s.failures))
	if !m.franzGo() && c.RetryBackoffMax < c.ReconnectBackoffMax {
		// A broker is not asked before the client may connect again (AbstractFetch.prepareFetchRequests). Requests
		// that back off for as long as connections do are late enough.
		s.retryAt = max(s.retryAt, m.java.nodes[b].retryAt)
	}
	s.failures++
	cl.engine.Schedule(s.retryAt, evSourceRetry, m.node, int64(b))
	cl.wantMetadata(now, i, refreshIfOld)
}
