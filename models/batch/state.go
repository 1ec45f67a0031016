package batch

import (
	"time"

	"github.com/kafkasim/kafkasim/models/kafka"
	"github.com/kafkasim/kafkasim/models/kafka/clientrules"
	"github.com/kafkasim/kafkasim/models/kafka/producer"
	"github.com/kafkasim/kafkasim/models/kafka/replication"
	"github.com/kafkasim/kafkasim/models/result/way"
	"github.com/kafkasim/kafkasim/models/workload"
	"github.com/kafkasim/kafkasim/models/zones"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
	"github.com/kafkasim/kafkasim/sim/rng"
)

// A nodeID identifies a broker, controller or client process. Most events are addressed to a node.
type nodeID = sim.Entity

// These ID types are indexes into the slices that hold a replication's state.
type (
	memberID    int32 // identifies a consumer group member
	producerID  int32 // identifies a producer instance
	replicaID   int32
	fetcherID   int32
	connID      int32 // identifies a connection between a client and a broker
	groupCallID int32 // identifies the payload of a group coordinator request and its response
)

// A groupPartitionID is an index into the list of all partitions that a group consumes. It matches
// the numbering in package groups.
type groupPartitionID = int32

// An incarnation numbers the successive processes of a node. It increases with every restart.
type incarnation int32

// A batchID is an index into cluster.batches. It is reused once its batch has been merged into another or settled.
type batchID int32

// noBatch is the batchID that refers to no batch.
const noBatch batchID = -1

// A batchOutcome is the result of a batch as seen by its producer.
type batchOutcome uint8

const (
	batchPending         batchOutcome = iota // the batch is still buffered in the producer or in flight
	batchAcked                               // the batch was acknowledged or, with acks=0, handed to the network
	batchFailed                              // the producer reported the batch to the application as failed
	batchProducerCrashed                     // the producer crashed before the batch completed
	// batchFromGroupCoordinator means that the batch holds an offset commit or group metadata, written by
	// a coordinator.
	batchFromGroupCoordinator
	batchFreed // the batchID is unused
)

// prologueDuration is the time simulated without load before the scenario's time 0. During the
// prologue, brokers send heartbeats, controllers run their checks, clients connect and consumer
// groups form. It is long enough for a group to start at any timer phase, wait for its initial
// rebalance delay and finish a cooperative follow-up rebalance.
const prologueDuration = 10 * time.Second

// GroupFormationTime is how long consumer groups have to form before the scenario's time 0.
const GroupFormationTime = prologueDuration

// A batchState holds the records, the append history and the outcome of one record batch.
type batchState struct {
	firstRecord           recordID
	recordCount           int32
	bytes                 int32
	producer              producerID // producer instance that sent the batch; -1 if a group coordinator wrote it
	partition             kafka.PartitionID
	offsetCommitIndex     int32 // index into the list of offset commits, or -1
	outcome               batchOutcome
	appendCount           uint8 // number of times a leader appended the batch, capped at 255
	occurrencesInFinalLog uint8 // number of times the batch appears in the final log
	// whether retention deleted the batch from the log of at least one replica
	deletedByRetention bool
	// the run ended before a broker read the batch, which was sent with acks=0
	isInSocket  bool
	aborted     bool                  // the batch's transaction was aborted
	txnTimedOut bool                  // the transaction was aborted while the producer was still running
	lastError   producer.ProduceError // error in the response to the latest attempt, if there was one
	txnEpoch    int32                 // producer epoch of the transaction in which the batch was sent
	window      windowPlace           // zero unless the batch results from merging
	// creation time of the last record; 0 if a group coordinator wrote the batch
	maxTimestamp         sim.Time
	firstAppendAt        sim.Time          // time of the first append by a leader
	lastAppendAt         sim.Time          // time of the latest append by a leader
	newestLeaderAppendAt sim.Time          // time of the first append by a leader with newestLeaderEpoch
	newestLeaderEpoch    kafka.LeaderEpoch // highest leader epoch in which the batch was appended to partition
	baseSequence         int32
	// number of batches that this one represents; 0 unless it results from merging or unpacking
	mergedCount        int32
	producerEpoch      int16
	lossWay, resendWay way.Way // see noteLoss and noteResend
	lossSeconds        float32 // time of lossWay; the small type fits into padding
	kafkaProducerID    int64
	times              batchTimes
}

// A replicaRole is a replica's role according to its own broker's metadata.
type replicaRole uint8

const (
	roleNone replicaRole = iota
	roleFollower
	roleLeader
)

// A replica is the state of one partition replica on its broker.
type replica struct {
	log               replicaLog
	highWatermark     kafka.Offset
	checkpointedHW    kafka.Offset // high watermark in the last checkpoint
	partition         kafka.PartitionID
	topicIndex        int32 // this and firstReplica copy the partitionInfo, which every append needs
	firstReplica      replicaID
	broker            nodeID
	leaderEpoch       kafka.LeaderEpoch
	indexInAssignment kafka.ReplicaIndex
	role              replicaRole
	throttleFlags     uint8 // bit mask of throttledLeader and throttledFollower

	// State used while the replica is a follower.
	fetchSourceBroker       nodeID    // broker that the replica fetches from, or -1
	fetcher                 fetcherID // fetcher thread that serves the replica, or -1
	indexInFetcher          int32     // index into fetcher.replicas
	hasUpdateToFetch        bool      // the replica is listed in fetcher.updatedReplicas
	inNextFetch             bool      // the replica is listed in fetcher.replicasToRequest
	inPartitionErrorBackoff bool      // whether the replica is waiting to retry after a partition-level fetch error
	// whether the replica is waiting until fetcher.retryAt because a whole fetch request failed
	inFetcherBackoff bool
	// whether nothing was fetched since the last backoff; if so, a log truncation triggers another backoff
	recentlyBackedOff bool
	inFetchSession    bool // the leader has accepted the replica into the current fetch session
	// the follower had all committed records at its last fetch (PartitionFetchState.isReplicaInSync)
	caughtUp bool
	// whether the follower replication throttle kept the replica out of the last fetch request
	skippedByThrottle bool
	backoffGeneration int32 // identifies the current backoff, so that stale timers are ignored
	missingPriorBytes int64 // of the data from before the run; see priorLogs

	// State used while the replica is the leader.
	leaderState           replication.Leader
	producers             replication.ProducerStates // sequence numbers of idempotent producers
	lastLookupPosition    int64                      // log position found by the last offset lookup
	produceWaits          []produceWait              // delayed acks=all requests, ordered by offset
	firstPendingWaitIndex int                        // index of the first pending entry in produceWaits
	waitingConsumers      []memberID                 // consumers with a delayed fetch for this replica
	alterPartitionQueued  bool                       // the replica is listed in its broker's AlterPartition queue
}

// A produceWait is one partition of an acks=all request that is waiting for its batch to be
// committed.
type produceWait struct {
	requiredHW              kafka.Offset // the request is answered when the high watermark reaches this offset
	message                 msgID
	partitionIndexInRequest int32
}

// A fetcher is a follower broker's replica fetcher thread for one leader broker, together with the
// leader's side of the fetch session.
type fetcher struct {
	follower, leader  nodeID
	replicas          []replicaID
	replicasToRequest []replicaID // replicas to list in the next fetch request
	updatedReplicas   []replicaID // replicas for which the leader has new data or a new high watermark to return
	delayedFetch      msgID       // request waiting in the leader's purgatory, or noMessage
	fetchDeadline     sim.Time    // when the delayed fetch is answered even without data
	fetchWaitTimerSet bool        // an evReplicaFetchWait event is pending
	requestInFlight   bool
	socketTimerSet    bool // an evFetcherSocketTimeout event is pending
	requestSentAt     sim.Time
	requestTimeout    time.Duration // timeout of the request in flight
	// number of the latest fetch request; used to detect stale responses and timers
	requestNumber          int32
	lastFetchAt            sim.Time // when the leader last processed a request of this session
	sessionEstablished     bool     // the leader has processed a request of this session
	busyUntil              sim.Time // when the thread finishes appending the last response
	outOfISRReplicaCount   int32    // number of replicas that may need to be proposed for the ISR
	replicasInBackoffCount int      // number of replicas that are backing off
	retryAt                sim.Time // end of the backoff after a failed request
	throttleRetryAt        sim.Time // when the thread next checks whether the throttle allows a fetch
	lastAnsweredRequest    int32    // number of the last request that the leader answered
	responseSentAt         sim.Time // when the last response left the leader's process
	// smoothed time until TCP acknowledges a fetch response; the ACK travels with the next request
	responseAckDelay time.Duration
	id               fetcherID
	delays           spanLog // what has held up its fetches, for the accounting of writes
	isCatchingUp     bool    // most of the latest response was for replicas outside the ISR
	slowFetches      slowFetchTimes
	// smoothed time until TCP acknowledges a fetch request; the ACK travels with the response
	requestAckDelay time.Duration
}

// A cleanShutdownFile models .kafka_cleanshutdown. A broker writes its epoch to this file after
// closing its logs cleanly, and the next process deletes the file when it starts loading the logs
// (LogManager.shutdown and loadLogs; kafka.md A.10).
type cleanShutdownFile struct {
	exists bool
	epoch  kafka.BrokerEpoch // broker epoch stored in the file; NoBrokerEpoch if the broker was never registered
}

// A broker is the state of one broker process.
type broker struct {
	state        brokerState
	epoch        kafka.BrokerEpoch // broker epoch assigned at registration; NoBrokerEpoch until then
	shutdownFile cleanShutdownFile // the clean-shutdown marker file that is currently on disk
	// the clean-shutdown marker file as the current process found it at startup
	shutdownFileAtStart       cleanShutdownFile
	diskWiped                 bool              // the broker restarts with empty log directories
	hasFullDisk               bool              // the last process halted because its disk was full
	appliedMetadataOffset     int64             // last metadata offset that the broker has applied
	metadataApplyAt           sim.Time          // when the last scheduled metadata update is applied
	shutdownHeartbeatCount    int32             // number of early heartbeats sent for a controlled shutdown; 0 or 1
	startupSchedule           startupSchedule   // startup milestones of the current process
	startupWorkDone           time.Duration     // startup work completed so far
	startupMilestonesReached  int               // number of startup milestones passed
	startupCheckedAt          sim.Time          // when startupWorkDone was last updated
	cpuIdleTimeAtStartupCheck time.Duration     // cumulative CPU idle time at startupCheckedAt
	logsLoaded                bool              // logs are loaded and the replica fetchers may run
	readyToUnfence            bool              // startup is complete, so heartbeats ask for unfencing
	wantsShutdown             bool              // whether the broker's heartbeats request a controlled shutdown
	leaderChanges             leaderChangeQueue // leadership changes that the broker has yet to apply
	fenced                    bool              // whether the last heartbeat response reported the broker as fenced
	heartbeatNumber           int32             // number of the latest request on the heartbeat channel
	heartbeatFailures         int32             // heartbeats and registrations that have failed since the last success
	heartbeatInFlight         bool
	nextHeartbeatAt           sim.Time // time of the broker's next heartbeat; Never if none is scheduled
	heartbeatQueued           bool     // send another heartbeat as soon as the current one is answered
	metadataCaughtUp          bool     // the controller has reported the broker as caught up since startup
	heartbeatStartedAt        sim.Time // when the heartbeat that is being retried was first sent, or Never
	// These arrays have one entry per channel from the broker to the controller.
	// knownControllerByChannel holds the node that the broker considers the active controller, or
	// -1. controllerChannelFailed reports whether the channel's last request failed.
	knownControllerByChannel [controllerChannelCount]nodeID
	controllerChannelFailed  [controllerChannelCount]bool
	// when each controller channel first tried to reconnect, or Never
	reconnectStartByChannel [controllerChannelCount]sim.Time
	// when the heartbeat channel reconnects after a network partition
	heartbeatReconnectAt sim.Time
	restartAfterStop     bool // restart as soon as the current shutdown completes
	registrationFailed   bool // the last process exited because it could not register
	// exit time of the broker's latest process, which is later than the closing of its sockets
	exitedAt      sim.Time
	appendedBytes int64 // total bytes appended to all logs on the broker

	alterPartitionQueue alterPartitionQueue // pending ISR proposals

	produceTimeoutQueue     []purgatoryEntry // requests waiting for replication, ordered by deadline
	produceTimeoutHeadIndex int
	nextProduceTimeoutAt    sim.Time // when the request timeout timer fires; Never if it is not set

	bytesIn, bytesOut                                                   int64
	bytesInAtLastSecond, bytesOutAtLastSecond, bytesWrittenAtLastSecond int64

	metadataStalledAt sim.Time // when metadata updates stopped reaching the broker
	metadataStalled   bool
	raftConnection    raftConnection
}

// An alterPartitionQueue holds a broker's ISR proposals. At most one AlterPartition request is in
// flight, and new proposals wait for the next request.
type alterPartitionQueue struct {
	proposals     []replicaID // leader replicas that have an ISR change to propose
	inFlight      bool
	sendScheduled bool // an evSendAlterPartition event is pending
	requestNumber int64
}

// A brokerState is the lifecycle state of a broker process.
type brokerState uint8

const (
	brokerDown brokerState = iota
	brokerStarting
	brokerRunning
	brokerStopping
)

// A producerState is the state of one producer instance and its connections.
type producerState struct {
	stateMachine        *producer.Producer
	arrivals            workload.ArrivalGenerator
	load                loadState
	relay               *relay              // nil unless the producer has an outbox
	unwrittenByBroker   []unwrittenRequests // nil unless clientrules.SkipsWrites
	interpreter         interpreter
	recordSizeSampler   workload.SizeSampler
	recordSizeRNG       rng.Stream
	nextKey             int32                // key of the record that is being produced
	keySampler          *workload.KeySampler // draws the key of each record; nil if records have no key
	keyRNG              rng.Stream
	timerJitterRNG      rng.Stream // random number stream that decides how late the client's timers fire
	knownPartitionCount int        // number of partitions that the producer distributes keys over
	config              *scenario.ProducerConfig
	batchIDs            []batchID // maps the state machine's batch IDs to global batch IDs
	nextWakeUpAt        sim.Time
	// times of the earliest scheduled short-term and long-term wake-up events, or Never
	pendingWakeTimes [2]sim.Time
	// incarnation of each broker that the producer is connected to, notConnected or closedByBroker
	connectedIncarnationByBroker []incarnation
	connectAttemptByBroker       []int32 // per broker: number of the connection attempt in progress
	topicIndex                   int
	firstPartition               kafka.PartitionID
	down                         bool
	generation                   int64
	rules                        clientrules.Producer
	metadataBroker               nodeID // broker of a separate connection for metadata, or noNode
	kgo                          kgoClient
	// progress of the producer's transactions; unused by non-transactional producers
	txnProgress txnProgress
	// zones of the producer's instances; nil if no zone outage affects them
	deployment *zones.Deployment
	// instance that received this one's latest record during a zone outage
	lastReplacement int
}

// A brokerRegistration is a broker's entry in the cluster metadata, as seen by the controller or by
// another broker.
type brokerRegistration struct {
	epoch                kafka.BrokerEpoch
	fenced               bool
	inControlledShutdown bool
}
