package batch

import (
	"time"

	"github.com/kafkasim/kafkasim/models/kafka"
	"github.com/kafkasim/kafkasim/models/kafka/producer"
	"github.com/kafkasim/kafkasim/models/kafka/replication"
	"github.com/kafkasim/kafkasim/models/workload"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
	"github.com/kafkasim/kafkasim/sim/rng"
)

// A nodeID is a process: of a broker, a controller or a client. Most events happen to one.
type nodeID = sim.Entity

// Indices into the world's slices.
type (
	memberID   int32 // members of groups
	producerID int32 // producer instances
	replicaID  int32
	fetcherID  int32
	recordID   int32
	connID     int32 // connections
	callID     int32 // what a request to a coordinator and its answer say
)

// A flatID is a partition in a group's flat list of those that it reads, as package groups numbers it.
type flatID = int32

// An incarnation is the how manieth process of a node it is.
type incarnation int32

// batchID is the index of a batch in the world's list; batches are never
// forgotten, since the ledger asks for each at the end.
type batchID int32

// noBatch is no batch.
const noBatch batchID = -1

// A record is one record of an application.
type record struct {
	at   sim.Time // intended send time
	next recordID // next record of its batch; -1: the last
	done uint32   // groups that processed it, by groupPlan.bit
}

// A batchFate is how a batch ended for its producer.
type batchFate uint8

const (
	fateOpen    batchFate = iota // in the client: buffered or in flight
	fateAcked                    // reported a success; acks=0: handed to the network
	fateFailed                   // reported failed
	fateCrashed                  // the producer died first
	fateCommit                   // not a producer's: a group's commit or group metadata
)

// prologue is simulated before the scenario's time 0: brokers beat, controllers
// check, clients connect and groups form, without load. It is long enough for a
// group's start at any phase, its initial rebalance delay and a cooperative
// follow-up.
const prologue = 10 * time.Second

// A batchState is one batch: its records and its fate.
type batchState struct {
	first     recordID
	last      int32
	count     int32
	bytes     int32
	producer  producerID // instance; of a commit: the group
	partition kafka.PartitionID
	commit    int32 // index of the commit's content, or -1
	fate      batchFate
	appended  uint8    // times that a leader appended it, at most 255
	found     uint8    // times that it stands in the final log
	retired   bool     // removed by retention
	aborted   bool     // its transaction was
	timedOut  bool     // its transaction was aborted while the producer was still running
	txn       int32    // the producer epoch of the transaction in which it was sent
	at        sim.Time // of its first append
	again     sim.Time // of its latest append
	sequence  int32
	epoch     int16
	pid       int64
}

// A role is what a broker thinks that it is for a partition.
type role uint8

const (
	roleNone role = iota
	roleFollower
	roleLeader
)

// A replica is one replica of one partition on its broker.
type replica struct {
	log        replicaLog
	hw         kafka.Offset
	checkpoint kafka.Offset // HW as last checkpointed
	partition  kafka.PartitionID
	broker     nodeID
	epoch      kafka.LeaderEpoch
	index      kafka.ReplicaIndex
	role       role
	throttled  uint8 // the lists of throttled replicas that it is on

	// As a follower.
	source   nodeID    // broker that it fetches from, or -1
	fetcher  fetcherID // its fetcher, or -1
	slot     int32     // position in the fetcher's list
	news     bool      // in the fetcher's list of replicas with something to send
	ask      bool      // in the fetcher's list of replicas whose next fetch must name them
	delayed  bool      // backs off after an error of its own
	failed   bool      // backs off after its fetcher's, until that one's retryAt
	backed   bool      // has backed off and fetched nothing since: a truncation makes it back off again
	named    bool      // the leader has taken a fetch that named it, in the present session
	level    bool      // it had all that was committed when it last fetched (PartitionFetchState.isReplicaInSync)
	abstains bool      // from its fetcher's last request, for the throttle
	delays   int32     // generation of the back-off

	// As a leader.
	leader    replication.Leader
	producers replication.ProducerStates // what it knows of idempotent ones
	readHint  int64                      // where the last look at an offset ended
	waits     []produceWait              // acks=all requests, in order of their offsets
	waiting   int                        // first of waits that still waits
	parked    []memberID                 // consumer sources whose fetch waits for data here
	alter     bool                       // in the broker's list of ISR proposals
}

// A produceWait is one partition of an acks=all request that waits for its
// commit.
type produceWait struct {
	until   kafka.Offset // the HW that answers it
	message msgID
	part    int32
}

// A fetcher is a replica fetcher thread of a follower for one leader's broker,
// and that leader's view of its fetch session.
type fetcher struct {
	follower, leader nodeID
	replicas         []replicaID
	asks             []replicaID // replicas to name in the next request
	news             []replicaID // at the leader: replicas with data or another HW to send
	parked           msgID       // request that waits at the leader
	parkedUntil      sim.Time    // when it is answered without data
	timer            bool        // an evFetcherTimeout is pending
	inFlight         bool
	socketTimer      bool // an evFetcherSocket is pending
	sentAt           sim.Time
	patience         time.Duration // with that request
	session          int32         // grows with each request: stale answers and timers are known by it
	lastFetch        sim.Time      // when the leader last processed a request of this session
	established      bool          // the leader has processed one
	busy             sim.Time      // appends what it got until then
	outOfISR         int32         // replicas that may have to be proposed for the ISR
	held             int           // replicas that back off
	retryAt          sim.Time      // whole-request back-off
	wakes            sim.Time      // when it looks again whether its throttle lets it ask
	answered         int32         // the last session that the leader answered
	answerSent       sim.Time      // when that answer left its process
	answerAcked      time.Duration // smoothed time from an answer to the next fetch, which acknowledges it
	fetchAcked       time.Duration // and from a fetch to its answer
}

// A marker is .kafka_cleanshutdown: a broker that has closed its logs in order leaves it
// with its epoch, and the next process deletes it when it begins to load them
// (LogManager.shutdown and loadLogs; kafka.md A.10).
type marker struct {
	there bool
	epoch kafka.BrokerEpoch // NoBrokerEpoch: it was never registered
}

// A broker is a broker process and what it knows.
type broker struct {
	life      brokerLife
	epoch     kafka.BrokerEpoch // of its registration; NoBrokerEpoch before
	marker    marker            // on its disk
	proof     marker            // what its process found there when it started
	wiped     bool              // comes back with empty directories
	applied   int64             // metadata offset that it has applied
	applyAt   sim.Time          // when the last scheduled metadata is applied
	registers int32             // of its current life: attempts
	boot      boot              // of its current life: the work of its start
	booted    time.Duration     // how much of that is done
	bootMarks int               // and which of its marks are behind it
	bootFrom  sim.Time          // when that was looked at
	bootIdle  time.Duration     // how long its processors had been idle by then, in all
	ready     bool              // logs are loaded, and it follows
	settled   bool              // all of its start is done: it asks to be unfenced
	shutdown  bool              // wants to stop
	walk      walk              // through partitions whose brokers have changed
	fenced    bool              // as it knows itself
	beat      int32             // number of the control request in flight on the heartbeat channel
	beatWait  bool
	beatAt    sim.Time // when the next heartbeat is due; Never: none is planned
	beatSoon  bool     // another one is due as soon as the present one is answered
	caughtUp  bool     // the controller has said so since it started
	beatSince sim.Time // when the request that is being tried was made; Never: none is
	// Of each channel to the controllers: the node that it takes for the active
	// one, or -1; and that its last request there has failed.
	controllers [channels]nodeID
	broken      [channels]bool
	dialed      [channels]sim.Time // since when it has tried to connect again; Never: not yet
	opens       sim.Time           // when the heartbeat channel is connected again, after a cut
	returns     bool               // comes back as soon as it has stopped
	quit        bool               // its last process ended because it could not register
	gone        sim.Time           // when its last process has ended, after it closed its sockets
	disk        int64              // bytes appended in all

	alters alterQueue // ISR proposals

	timeouts    []ticket // requests that wait for a commit, by when they are given up
	timeoutHead int
	timeoutDue  sim.Time // when the first of them is looked at; Never: none waits

	bytesIn, bytesOut                  int64
	secondIn, secondOut, secondWritten int64

	stuckSince sim.Time // metadata could not reach it since then
	stuckMeta  bool
}

// An alterQueue is what a broker asks of the controller: one request is under way, and all
// else waits for the next.
type alterQueue struct {
	proposals []replicaID // leader replicas with an ISR to propose
	inFlight  bool
	planned   bool // an evAlterSend is pending
	number    int64
}

// A brokerLife is where a broker process stands.
type brokerLife uint8

const (
	lifeDown brokerLife = iota
	lifeStarting
	lifeRunning
	lifeStopping
)

// A producerState is one producer instance and its connections.
type producerState struct {
	machine    *producer.Producer
	arrivals   workload.Arrivals
	sizes      workload.Sizes
	sizeStream rng.Stream
	keys       *workload.Keys // nil: records without a key
	keyStream  rng.Stream
	timers     rng.Stream // how late the client's timers are
	spread     int        // partitions that it knows of and spreads keys over
	config     *scenario.ProducerConfig
	global     []batchID // by the machine's batch id
	wakeAt     sim.Time
	wakeEvents [2]sim.Time   // when the earliest near and far event for it comes; Never: none
	connected  []incarnation // incarnation of the broker that each connection leads to; -1: none
	connecting []int32       // generation of the attempt under way
	topic      int
	first      kafka.PartitionID
	down       bool
	lives      int64
	kgo        kgoClient
	stint      stint // of a transactional one
}

// A peerView is what a broker knows of another one from the metadata.
type peerView struct {
	epoch    kafka.BrokerEpoch
	fenced   bool
	stopping bool // in controlled shutdown
}
