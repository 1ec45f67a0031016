package batch

import (
	"fmt"
	"slices"

	"github.com/kafkasim/kafkasim/models/kafka"
	"github.com/kafkasim/kafkasim/models/kafka/controller"
	"github.com/kafkasim/kafkasim/models/kafka/groups"
	"github.com/kafkasim/kafkasim/models/kafka/producer"
	"github.com/kafkasim/kafkasim/models/services"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
	"github.com/kafkasim/kafkasim/sim/rng"
	"github.com/kafkasim/kafkasim/sim/unit"
)

// A world is the complete state of one replication. It holds all parts of the model by value
// and routes each event and message to the part that handles it. It also checks the invariants
// and collects the results.
//
// The parts point at each other, so a copy of a world is not usable until reset has been called.
type world struct {
	env

	net      network
	cluster  cluster
	servers  servers
	clients  clients
	injector injector
}

// connectParts sets the pointers between the parts of w. A part points only at the parts that
// are declared before it; calls in the other direction use messageHandler and clientNotifier.
func (w *world) connectParts() {
	n, c, s, cl, inj := &w.net, &w.cluster, &w.servers, &w.clients, &w.injector
	n.env, n.handler = &w.env, w
	c.env, c.net = &w.env, n
	s.env, s.net, s.cluster, s.notifier = &w.env, n, c, cl
	cl.env, cl.net, cl.cluster, cl.servers = &w.env, n, c, s
	inj.env, inj.net, inj.cluster, inj.servers, inj.clients = &w.env, n, c, s, cl
}

// env is the environment that all parts of a replication share: the topology, the seed, the
// event engine with its clock, the optional recorder and meters, and the warnings. Every other
// part embeds it.
type env struct {
	plan   *plan
	shared *shared
	seed   uint64
	number int // replication
	engine sim.Engine

	teller
	meter   *partitionMeter // nil: nobody asks by partition
	scraper *scraper        // nil: nobody scrapes
	stages  *stageMeter     // nil: nobody asks what is under way

	existing    []int // partitions of each topic by now
	topicConfig []scenario.TopicConfig
	loadEnd     sim.Time
	stopping    bool // load is over
	done        bool
	failure     error
	recent      recentEvents
	warnings    []string
}

// network models the processes, the machines that they run on, and the messages in transit
// between them. It decides when a message arrives and when its receiver has the CPU time for it,
// and then passes the message to handler.
type network struct {
	*env

	handler messageHandler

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

// A messageHandler receives the messages that the network delivers or drops. world implements
// it, because a message can be addressed to any part.
type messageHandler interface {
	// dispatch runs the handler of an event, or defers the event while its process is paused.
	dispatch(e sim.Event)
	// process handles a message once its receiver has spent the CPU time for it.
	process(now sim.Time, id msgID)
	// dropped disposes of a message that will never be read because its sender or receiver is gone.
	dropped(now sim.Time, id msgID)
	// freeAny releases a message of any kind, together with the group request attached to it.
	freeAny(id msgID)
}

// cluster holds the data that servers and clients both work on: the cluster metadata (the
// controller's and each broker's view of it), replicas, records, the state of producers,
// consumers and transactions, and the metrics. Its methods query that data and update the
// metrics; the protocol is implemented by servers and clients.
type cluster struct {
	*env

	net *network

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

// servers implements the brokers (broker_*.go) and the KRaft controllers (controller*.go): logs,
// replication, request handling, the group and transaction coordinators, and startup and shutdown.
type servers struct {
	*env

	net      *network
	cluster  *cluster
	notifier clientNotifier

	// Replication.
	touched   []fetcherID // fetchers whose parked request has data now
	throttles []throttles // by broker; nil: there has been none

	// Partition logs.
	resigned []replicaID // replicas that have just lost the leadership
	spare    []memberID

	// Scratch space for ordering fetch sessions.
	followerOrder sessionOrder[replicaID]
	consumerOrder sessionOrder[kafka.PartitionID]
	sessionRanks  sessionRanks

	// Controllers.
	quorumStream rng.Stream
	quorumDraws  controller.QuorumDraws
	changes      []kafka.Change
	epochs       []kafka.BrokerEpoch

	// Group coordinators.
	timers []groups.GroupTimer
}

// A clientNotifier lets a broker affect clients directly, in the few cases that are not modeled
// as a message. clients implements it.
type clientNotifier interface {
	// closeClient closes the connection between the client at node and broker b from the broker's side.
	closeClient(now sim.Time, node nodeID, b int)
	// resetMembers notifies the consumers that fetch from broker b, or use it as their group
	// coordinator, that its process has ended.
	resetMembers(now sim.Time, b nodeID)
	// act applies the effects that the state machine of producer i has returned.
	act(now sim.Time, i producerID, effects []producer.Effect)
}

// clients implements the producers (producer*.go), the consumers (consumer*.go), and the
// connection and metadata handling that they have in common (client_*.go).
type clients struct {
	*env

	net     *network
	cluster *cluster
	servers *servers

	// Common to producers and consumers.
	effects       []producer.Effect
	results       []producer.BatchResult
	metadataAsked []int64
	nextBroker    []nodeID // of pickBroker, by node
	oneTopic      [1]int

	// Services that produce records or that consumers call.
	services   *services.Run // nil: the scenario has none
	publishers []publisher   // by service
	loads      []recordSizes // by who calls services

	// Record processing in consumers.
	threads crew
	waiting []flatID // of tryPolled
}

// injector starts and ends the scenario's faults (fault*.go), including planned operations such
// as rolling restarts and reassignments. It also runs the operator (operator.go).
type injector struct {
	*env

	net     *network
	cluster *cluster
	servers *servers
	clients *clients

	faults      faultState
	faultStream rng.Stream
}

// producerOf is the producer instance at a node, and producerNode the node of one.
func (e *env) producerOf(node nodeID) producerID {
	return producerID(int(node) - e.plan.producerAt)
}

func (e *env) producerNode(i producerID) nodeID { return nodeID(e.plan.producerAt + int(i)) }

// memberOf is the member of a node.
func (e *env) memberOf(node nodeID) memberID { return memberID(int(node) - e.plan.memberAt) }

// partitionName is topic-number.
func (e *env) partitionName(p kafka.PartitionID) string {
	pp := &e.plan.partitions[p]
	return fmt.Sprintf("%s-%d", e.plan.topics[pp.topic].name, pp.number)
}

// hidden says whether a partition is still to be added.
func (e *env) hidden(p kafka.PartitionID) bool {
	pp := &e.plan.partitions[p]
	return pp.number >= e.existing[pp.topic]
}

// warn adds a sentence to the result.
func (e *env) warn(text string) {
	if !slices.Contains(e.warnings, text) {
		e.warnings = append(e.warnings, text)
	}
}
