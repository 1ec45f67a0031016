package batch

import (
	"fmt"
	"slices"

	"github.com/kafkasim/kafkasim/models/kafka"
	"github.com/kafkasim/kafkasim/models/kafka/controller"
	"github.com/kafkasim/kafkasim/models/kafka/groups"
	"github.com/kafkasim/kafkasim/models/kafka/producer"
	"github.com/kafkasim/kafkasim/models/result/tally"
	"github.com/kafkasim/kafkasim/models/result/wait"
	"github.com/kafkasim/kafkasim/models/services"
	"github.com/kafkasim/kafkasim/scenarios/diag"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
	"github.com/kafkasim/kafkasim/sim/rng"
	"github.com/kafkasim/kafkasim/sim/unit"
)

// A world is the complete state of one simulation run (replication). It holds the components of the
// model by value: the network, cluster data, servers, clients and fault injector. It routes each
// event and message to the component that handles it, checks the invariants and collects the
// results.
//
// The components point at each other, so a copy of a world is not usable until reset has been
// called.
type world struct {
	env

	net      network
	cluster  cluster
	servers  servers
	clients  clients
	injector injector

	finalPlaces []finalPlace // by recordID: where the records with a family are at the end of the run
}

// linkComponents sets the pointers between the components of w (network, cluster, servers, clients
// and injector). A component points only at those that precede it in this list. Calls in the other
// direction use messageHandler and clientNotifier.
func (w *world) linkComponents() {
	n := &w.net
	c := &w.cluster
	s := &w.servers
	cl := &w.clients
	inj := &w.injector
	n.env = &w.env
	n.handler = w
	c.env = &w.env
	c.net = n
	s.env = &w.env
	s.net = n
	s.cluster = c
	s.notifier = cl
	cl.env = &w.env
	cl.net = n
	cl.cluster = c
	cl.servers = s
	inj.env = &w.env
	inj.net = n
	inj.cluster = c
	inj.servers = s
	inj.clients = cl
}

// env is the environment that all components of a simulation run share: the topology, the seed, the
// event engine with its clock, the optional recorder and meters, and the warnings. Every other
// component embeds it.
type env struct {
	topology         *topology
	preparedScenario *preparedScenario
	seed             uint64
	runIndex         int // zero-based index of this run among the scenario's runs with different seeds
	engine           sim.Engine

	recorderHooks
	partitionMeter  *partitionMeter  // collects per-partition metrics; nil unless they are requested
	scraper         *scraper         // simulates Prometheus scrapes; nil unless they are requested
	throughputMeter *throughputMeter // measures the throughput of each partition; nil unless that is requested
	inFlightMeter   *inFlightMeter   // measures the records in flight; nil unless that is requested

	createdPartitionCountByTopic []int // per topic: the number of partitions created so far
	topicConfig                  []scenario.TopicConfig
	loadEndTime                  sim.Time
	nextProgressAt               sim.Time
	producerLoadEnded            bool // producers have stopped generating records
	runFinished                  bool
	invariantViolation           error
	recentEvents                 recentEventBuffer
	warnings                     []diag.Warning
}

// network models the processes, the machines that they run on, and the messages in transit
// between them. It decides when a message arrives and when its receiver has the CPU time for it,
// and then passes the message to handler.
type network struct {
	*env

	handler messageHandler

	// These copy the topology's counts, which every stage of a message compares with.
	brokerCount, serverCount nodeID

	messages             []message
	firstFreeMessage     msgID
	processes            []process
	rackIndexByNode      []int32 // rack index of each node
	crossZone            tally.CrossZoneTraffic
	windowBounds         windowBounds
	latencyRNGs          []rng.Stream
	firstFetcherRNGIndex int32 // index in latencyRNGs of the first replica fetcher's random number stream
	// network faults on each link, indexed by linkIndex; nil until the first one is injected
	linkFaults         []linkFault
	linkFaultCount     int
	lossyLinks         lossyLinks
	blockedMessages    []msgID
	lastRetransmitAt   sim.Time // when the last message that a healed network partition had blocked is sent again
	connections        connectionPool
	machines           machines
	lean               leanState
	usage              usageMeter
	appliedFaults      []appliedFault
	brokers            []broker
	fetchers           []fetcher
	fetchPaths         []fetchPath // per consumer and broker
	lastRequestID      int64
	pausedProcessCount int // number of paused processes
}

// A messageHandler receives the messages that the network delivers or drops. world implements it,
// because only world can reach both the servers and the clients.
type messageHandler interface {
	// dispatch runs the handler of an event, or defers the event while its process is paused.
	dispatch(e sim.Event)
	// handleMessage handles a message once its receiver has spent the CPU time for it.
	handleMessage(now sim.Time, id msgID)
	// dropMessage disposes of a message that will never be read because its sender or receiver is
	// gone.
	dropMessage(now sim.Time, id msgID)
	// releaseMessage frees a message of any kind. For a group coordinator request or response, it
	// also frees the attached payload.
	releaseMessage(id msgID)
}

// cluster holds the data of all Kafka clusters that servers and clients both work on: the cluster metadata (the
// controller's and each broker's view of it), replicas, records, the state of producers,
// consumers and transactions, and the metrics. Its methods query that data and update the
// metrics; the protocol is implemented by servers and clients.
type cluster struct {
	*env

	net *network

	controlPlane               controlPlane
	registrationsSeenByBrokers []brokerRegistration // each broker's view of every broker's registration

	replicaAssignments          [][]kafka.BrokerID
	replicasByBroker            [][]replicaID // the replicas hosted by each broker
	replicas                    []replica
	replicaByPartitionAndBroker []replicaID // -1 if the broker has no replica of the partition
	// per partition: which of the num.replica.fetchers threads fetches it
	fetcherThreadByPartition []int32
	// per broker and partition: the state in the broker's metadata
	partitionStates []kafka.PartitionState
	// per broker and topic: cached metadata response; nil if outdated
	metadataCache [][]producer.PartitionMetadata
	// per broker and topic: min.insync.replicas as seen by the broker
	minISRByBrokerAndTopic []int

	records              []recordRange
	generatedRecordCount int64
	// size of each record; filled for tracked records if topology.keepsRecordSizes is set
	recordSizes   []unit.Bytes
	outboxEntries []outboxEntry // by recordID, for the records of outboxes
	batches       []batchState
	freeRecords   freeSlots[recordID]
	freeBatches   freeSlots[batchID]
	merging       mergeState
	lineage       lineage
	windows       *windowTracker
	compaction    *compactionState // nil unless a topic is compacted
	producers     []producerState
	transactions  transactionTable
	consumers     consumers
	failovers     failoverState

	// records published by services, indexed by record ID, up to the last such record
	servicePublishedRecords []publishedRecord

	metrics            runMetrics
	writes             writeWaits
	observation        wait.Observation // see emptyObservation
	hadUncleanElection []bool           // per partition: whether it has had an unclean leader election
	lostDataByBroker   []bool           // per broker: whether it has lost its disk or its unflushed writes
	quotas             clientQuotas
}

// servers implements the brokers (broker_*.go) and the KRaft controllers (controller*.go): logs,
// replication, request handling, the group and transaction coordinators, and startup and shutdown.
type servers struct {
	*env

	net      *network
	cluster  *cluster
	notifier clientNotifier

	// State of replica fetching and its throttles.
	fetchersToWake       []fetcherID           // fetchers whose delayed fetch has new data
	replicationThrottles []replicationThrottle // replication throttle of each broker; nil until a throttle is first set

	// State used while leadership changes or delayed fetches are completed.
	formerLeaderReplicas []replicaID // replicas that have just lost leadership
	memberIDBuffer       []memberID

	// Scratch space for ordering fetch sessions.
	followerFetchOrder fetchSessionOrderBuilder[replicaID]
	consumerFetchOrder fetchSessionOrderBuilder[kafka.PartitionID]
	fetchSessionRanks  fetchSessionRanks

	// Scratch space of the KRaft controllers.
	quorumDraws            controller.QuorumRandomDraws
	pendingMetadataChanges []kafka.MetadataChange
	memberEpochs           []kafka.BrokerEpoch

	// Timers requested by group coordinators, keyed by the argument of evGroupTimer.
	groupTimers     map[int64]groups.GroupTimer
	groupTimerCount int64

	share shareBrokers

	tiered *tieredStorage // nil if no topic is tiered
	prior  priorLogs
}

// A clientNotifier lets a broker affect clients directly, in the few cases that are not modeled
// as a message. clients implements it.
type clientNotifier interface {
	// closeClientConnection closes the connection between the client at node and broker b from the broker's side.
	closeClientConnection(now sim.Time, node nodeID, b int)
	// scheduleMemberConnResets notifies the consumers that fetch from broker b, or use it as their group
	// coordinator, that its process has ended.
	scheduleMemberConnResets(now sim.Time, b nodeID)
	// onRequestRead notifies the producer at node that broker b has read an acks=0 request from its socket.
	onRequestRead(now sim.Time, node nodeID, b int, bytes int64)
}

// clients implements the producers (producer*.go), the consumers (consumer*.go), and the
// connection and metadata handling that they have in common (client_*.go).
type clients struct {
	*env

	net     *network
	cluster *cluster
	servers *servers

	// State that producers and consumers have in common.
	producerEffectBuffer   []producer.Effect
	batchResultBuffer      []producer.BatchResult
	metadataRequestNumbers []int64
	nextBrokerByClient     []nodeID // per node: the next broker to try for a request that any broker can serve
	singleTopicBuffer      [1]int

	// Services that produce records or that consumers call.
	services *services.Run // the simulated application services; nil if the scenario has none
	// state with which each service publishes records to Kafka, indexed by service
	servicePublishers []servicePublisher
	callerRecordSizes []recordSizeSampler // record size sampler for each caller of a service

	// These fields are used while a consumer processes the records of a poll.
	processingThreadFreeTimes threadFreeTimes
	undividedPoll             []polledRecord     // scratch space of drawProcessingTimes
	waitingPartitions         []groupPartitionID // scratch space for processing a poll
}

// injector starts and ends the scenario's faults (fault*.go), including planned operations such
// as rolling restarts and reassignments. It also runs the operator (operator.go).
type injector struct {
	*env

	net     *network
	cluster *cluster
	servers *servers
	clients *clients

	faults   faultState
	faultRNG rng.Stream
}

// producerOf returns the producer instance that runs at node. It is the inverse of producerNode.
func (e *env) producerOf(node nodeID) producerID {
	return producerID(int(node) - e.topology.firstProducerNode)
}

func (e *env) producerNode(i producerID) nodeID { return nodeID(e.topology.firstProducerNode + int(i)) }

// memberOf returns the group member that runs at node.
func (e *env) memberOf(node nodeID) memberID { return memberID(int(node) - e.topology.firstMemberNode) }

// partitionName returns a partition's name in Kafka's format, such as "events-0", and its cluster if there are several.
func (e *env) partitionName(p kafka.PartitionID) string {
	pp := &e.topology.partitions[p]
	t := &e.topology.topics[pp.topicIndex]
	return e.topology.serverNames.NameInCluster(fmt.Sprintf("%s-%d", t.name, pp.numberInTopic), t.cluster.index)
}

// isPartitionNotYetCreated reports whether a partition is still waiting to be created by an add_partitions
// fault.
func (e *env) isPartitionNotYetCreated(p kafka.PartitionID) bool {
	pp := &e.topology.partitions[p]
	return pp.numberInTopic >= e.createdPartitionCountByTopic[pp.topicIndex]
}

// addWarning adds a warning to the result unless the result already contains it.
func (e *env) addWarning(warning diag.Warning) {
	if !slices.Contains(e.warnings, warning) {
		e.warnings = append(e.warnings, warning)
	}
}
