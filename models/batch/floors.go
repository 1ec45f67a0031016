package batch

import (
	"fmt"
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/kafka"
	"github.com/kafkasim/kafkasim/models/kafka/controller"
	"github.com/kafkasim/kafkasim/models/kafka/groups"
	"github.com/kafkasim/kafkasim/models/kafka/producer"
	"github.com/kafkasim/kafkasim/models/services"
	"github.com/kafkasim/kafkasim/scenarios"
	"github.com/kafkasim/kafkasim/sim"
	"github.com/kafkasim/kafkasim/sim/rng"
	"github.com/kafkasim/kafkasim/sim/unit"
)

// A world is built in floors. Each is a type that embeds the one below it, so that a method sees
// what its own floor and those below have, and the compiler refuses it the rest: a broker's log
// knows no consumer's poll. What a floor has to tell those above it goes through upstairs. All
// receivers are called w: the world, as far up as the floor reaches.

// ground is what a run stands on.
type ground struct {
	plan   *plan
	shared *shared
	seed   uint64
	number int // replication
	engine sim.Engine
	up     upstairs

	teller
	meter   *partitionMeter // nil: nobody asks by partition
	scraper *scraper        // nil: nobody scrapes
	stages  *stageMeter     // nil: nobody asks what is under way

	existing    []int // partitions of each topic by now
	topicConfig []scenarios.TopicConfig
	loadEnd     sim.Time
	stopping    bool // load is over
	done        bool
	failure     error
	recent      recentEvents
	warnings    []string
}

// upstairs is what happens on higher floors because of something on a lower one.
type upstairs interface {
	fromNetwork
	fromLogs
	fromClients
	fromMetadata
	fromReaders

	closeClient(now sim.Time, node nodeID, b int)
	publish(now sim.Time, b nodeID, flush int)
	controlLost(id msgID)
}

// fromMetadata is what a producer makes of it.
type fromMetadata interface {
	act(now sim.Time, i producerID, effects []producer.Effect)
	forgetBrokers(now sim.Time, i producerID, from nodeID)
}

// fromReaders is how members commit in transactions what they have read, and what becomes of records that fail.
type fromReaders interface {
	commitFirst(now sim.Time, i memberID)
	commitWork(now sim.Time, i memberID)
	tryPolled(now sim.Time, i memberID)
	planBackoff(now sim.Time, i memberID)
	callFailed(now sim.Time, i memberID, r *polledRecord) (again sim.Time)
	setAside(now sim.Time, i memberID)
	seekBack(now sim.Time, i memberID)
	partitionOfRetry(m *memberState, r *polledRecord) int32
}

// fromNetwork is who takes what the network brings, or does not.
type fromNetwork interface {
	dispatch(e sim.Event)
	process(now sim.Time, id msgID)
	dropped(now sim.Time, id msgID)
	freeAny(id msgID)
}

// fromLogs is what hangs on the leadership and the high watermark of __consumer_offsets.
type fromLogs interface {
	coordinatorElected(now sim.Time, rep *replica)
	coordinatorResigned(now sim.Time, rep *replica)
	answerCommit(id msgID, ready sim.Time)
	answerHeartbeat(id msgID, ready sim.Time)
	markOffsets(now sim.Time, i producerID) (again time.Duration)
}

// fromClients is what a group's member makes of news from its connections and its group.
type fromClients interface {
	memberMetadata(now sim.Time, node nodeID, m *message)
	memberMetadataFailed(now sim.Time, node nodeID)
	memberReset(now sim.Time, node, b nodeID, inc incarnation)
	resetMembers(now sim.Time, b nodeID)
	sourceFailed(now sim.Time, i memberID, b nodeID)
	commitBeforeRevoke(now sim.Time, i memberID, flats []flatID, stop bool)
	closeMember(now sim.Time, i memberID)
	leftGroup(now sim.Time, i memberID)
	copiesArrived(now sim.Time, i memberID, id batchID)
	copyRefused(i memberID)
	workDue(now sim.Time, i memberID)
	workCommitted(now sim.Time, i memberID)
	workAborted(now sim.Time, i memberID)
}

// network is processes, their machines, and messages on their way between them.
type network struct {
	ground

	messages    []message
	freeMessage msgID
	processes   []process
	rack        []int32 // of each node
	netStreams  []rng.Stream
	fetcherAt   int32       // where fetchers' streams begin
	links       []linkFault // by link; nil until the first network fault
	linkFaults  int
	stuck       []msgID
	connections connections
	machines    machines
	brokers     []broker
	fetchers    []fetcher
	tickets     int64
	frozen      int // processes that are paused
}

// cluster is how things stand, in truth and as each broker knows them, and what is counted.
type cluster struct {
	network

	control      control
	peers        []peerView // by broker and broker: what it knows
	voterCut     []bool
	uncontrolled freeze // while no controller is active

	assigned  [][]kafka.BrokerID
	hosts     [][]replicaID // replicas on each broker
	replicas  []replica
	fetcherID []int32                    // of each partition
	state     []kafka.PartitionState     // by broker and partition: what it tells clients
	views     [][]producer.PartitionView // by broker and topic: the same for a metadata answer; see view
	minISR    []int                      // min.insync.replicas by broker and topic, as the broker knows it

	records      []record
	sizes        []unit.Bytes // of the records, where plan.splits
	batches      []batchState
	originals    originals
	producer     []producerState
	transactions transactions
	consumers    consumers

	published []publication // by record, up to the last that a service has published

	observed    observed
	everUnclean []bool // by partition
	lossy       []bool // brokers that have lost acknowledged bytes
	anyLossy    bool
	quotas      quotas
}

// copies is how followers copy their leaders' logs.
type copies struct {
	cluster

	touched   []fetcherID // fetchers whose parked request has data now
	throttles []throttles // by broker; nil: there has been none
}

// logs is what brokers do with the replicas that they lead or follow.
type logs struct {
	copies

	resigned []replicaID // replicas that have just lost the leadership
	spare    []memberID

	// Scratch space for ordering fetch sessions.
	followerOrder sessionOrder[replicaID]
	consumerOrder sessionOrder[kafka.PartitionID]
	sessionRanks  sessionRanks
}

// requests is brokers' answers to producers and to followers.
type requests struct{ logs }

// quorum is the controllers.
type quorum struct {
	requests

	quorumStream rng.Stream
	quorumDraws  controller.QuorumDraws
	changes      []kafka.Change
	epochs       []kafka.BrokerEpoch
}

// lives is how brokers start, beat, apply metadata and stop.
type lives struct{ quorum }

// coordinators is what brokers do for the groups that they coordinate.
type coordinators struct {
	lives

	timers []groups.GroupTimer
}

// clients is producers, and what members have in common with them: connections, metadata, requests.
type clients struct {
	coordinators

	effects       []producer.Effect
	results       []producer.BatchResult
	metadataAsked []int64
	nextBroker    []nodeID // of pickBroker, by node
	oneTopic      [1]int
}

// producers is how producers write, and commit what they have written.
type producers struct {
	clients

	services   *services.Run // nil: the scenario has none
	publishers []publisher   // by service
	loads      []recordSizes // by who calls services
}

// readers is how members fetch, process and know where they are.
type readers struct {
	producers

	threads crew
	waiting []flatID // of tryPolled
}

// workers is members that write in transactions what they have read, and try again what has failed.
type workers struct{ readers }

// membership is how members come, commit by themselves, look for their coordinator, and go.
type membership struct{ workers }

// breakage is what goes wrong.
type breakage struct {
	membership

	faults      faultState
	faultStream rng.Stream
}

// audit is what must hold.
type audit struct{ breakage }

// A world is the whole state of one replication.
type world struct{ audit }

// producerOf is the producer instance at a node, and producerNode the node of one.
func (w *ground) producerOf(node nodeID) producerID {
	return producerID(int(node) - w.plan.producerAt)
}

func (w *ground) producerNode(i producerID) nodeID { return nodeID(w.plan.producerAt + int(i)) }

// memberOf is the member of a node.
func (w *ground) memberOf(node nodeID) memberID { return memberID(int(node) - w.plan.memberAt) }

// partitionName is topic-number.
func (w *ground) partitionName(p kafka.PartitionID) string {
	pp := &w.plan.partitions[p]
	return fmt.Sprintf("%s-%d", w.plan.topics[pp.topic].name, pp.number)
}

// hidden says whether a partition is still to be added.
func (w *ground) hidden(p kafka.PartitionID) bool {
	pp := &w.plan.partitions[p]
	return pp.number >= w.existing[pp.topic]
}

// warn adds a sentence to the result.
func (w *ground) warn(text string) {
	if !slices.Contains(w.warnings, text) {
		w.warnings = append(w.warnings, text)
	}
}
