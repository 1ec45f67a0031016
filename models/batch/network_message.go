package batch

import (
	"time"

	"github.com/kafkasim/kafkasim/models/kafka"
	"github.com/kafkasim/kafkasim/models/kafka/producer"
	"github.com/kafkasim/kafkasim/sim"
)

// A msgID is an index into network.messages.
type msgID int32

// noMessage is the msgID that refers to no message. It also terminates linked lists of messages.
const noMessage msgID = -1

// A messageKind is the type of a request or response.
type messageKind uint8

const (
	msgProduce messageKind = iota + 1
	msgProduceReply
	msgReplicaFetch // a Fetch request sent by a follower replica
	msgReplicaFetchReply
	msgConsumerFetch // a Fetch request sent by a consumer
	msgConsumerFetchReply
	msgMetadata
	msgMetadataReply
	msgConnect
	msgConnected
	msgGroupRequest // a JoinGroup, SyncGroup, Heartbeat, LeaveGroup or FindCoordinator request
	msgGroupReply
	msgOffsetCommit
	msgOffsetCommitReply
	msgOffsetFetch // an OffsetFetch or ListOffsets request
	msgOffsetFetchReply
	msgValidateOffset // an OffsetForLeaderEpoch request
	msgValidateOffsetReply
	msgGroupMetadataWrite // a coordinator's group metadata record that is waiting to be committed
	msgControllerRequest  // a BrokerRegistration, BrokerHeartbeat or AlterPartition request
	msgControllerReply
	msgLeaderChange // a task inside a broker that applies one partition's leadership change
)

// A message is a request or response in flight. Its kind determines which fields are used. The fields that
// every stage reads come first, so that they share two cache lines.
type message struct {
	kind                  messageKind
	requestSubtype        uint8 // request type within msgGroupRequest or msgControllerRequest
	errorCode             uint8 // error code of a response; the set of codes depends on the message kind
	acks                  uint8
	blockedByNetworkFault bool // whether the message is held back until a network partition heals
	exceedsOrphanTimeout  bool // whether TCP retransmits the message only after tcpOrphanTimeout
	// the request does not wait for others of its client, although they share a connection in the model
	hasOwnConnection  bool
	wasGrantedCPUCore bool // whether the message has just left the CPU run queue and may use a core
	addedToTxn        bool // the coordinator has added the request's partitions to the transaction
	isUnwritten       bool // the request is still in its producer's memory; see unwrittenRequests
	from              nodeID
	to                nodeID
	fromIncarnation   incarnation // incarnation of the sending process
	toIncarnation     incarnation // incarnation of the receiver when the connection was made
	// TCP connection on which the message travels in order, or -1; see attachToConnection
	conn          connID
	rngIndex      int32 // index into network.latencyRNGs of the random stream for this message's delays
	bytes         int64
	requestNumber int64 // correlation number that matches a response to its request

	sentAt        sim.Time
	leftMachineAt sim.Time
	fetcher       fetcherID     // fetcher that sent a replica fetch
	next          msgID         // next message in the same queue or free list
	trace         *requestTrace // follows a produce request and its response; nil for other messages
	partitions    []partitionData
	logEntries    []logEntry

	deadline       sim.Time
	produceTimeout time.Duration // broker-side timeout of a produce request
	throttleTime   time.Duration // how long the client must pause after this response
	appendedAt     sim.Time      // when the leader finished appending, including any required flush
	purgatoryID    int64         // identifies the request in the purgatory; 0 if it is not delayed
	// timeout per connection attempt; 0 if the sender is already connected
	connectTimeout  time.Duration
	lossyConnection *lossyConnection               // carried the request, if packet loss affected it
	topicMetadata   [][]producer.PartitionMetadata // metadata response, per requested topic; shared and read-only

	groupPayloadID       groupCallID       // payload of a group request or offset commit
	groupIndex           int32             // group that a msgGroupMetadataWrite belongs to
	groupMetadataVersion int32             // version of the group metadata in a msgGroupMetadataWrite
	coordinator          nodeID            // coordinator broker that a FindCoordinator response names, or -1
	brokerEpoch          kafka.BrokerEpoch // epoch of the broker that sends a control request
	metadataOffset       int64             // metadata offset reported in a broker heartbeat
	// number of partitions of a produce request whose batches are not committed yet
	pendingPartitionCount int32
	heartbeatFlags        uint8 // flags of a broker heartbeat or its response
}

// A partitionData is the section of a request or response that concerns one partition.
type partitionData struct {
	partition kafka.PartitionID
	// follower replica that is being fetched for; set only in replica fetches
	replica          replicaID
	groupPartition   groupPartitionID // index into the group's list of partitions
	errorCode        uint8
	isFollowerRead   bool // the leader has redirected the consumer to this broker
	acceptsFollower  bool // see clientrules.Consumer.ReadsFromFormerLeader
	batch            batchID
	fromOffset       kafka.Offset
	toOffset         kafka.Offset
	highWatermark    kafka.Offset
	logStartOffset   kafka.Offset // the leader's log start offset
	logPosition      int64
	leaderEpoch      kafka.LeaderEpoch
	lastFetchedEpoch kafka.LeaderEpoch
	leader           kafka.BrokerID
	// the partition's batches are message.logEntries[firstEntryIndex:endEntryIndex]
	firstEntryIndex, endEntryIndex int32
	baseSequence                   int32
	kafkaProducerID                int64
	producerEpoch                  int16
	priorBytes                     int32 // data from before the run, which a follower gets instead of batches
}

// newMessage takes a message from the free list and resets it, keeping the capacity of its slices.
func (n *network) newMessage(kind messageKind, from, to nodeID) msgID {
	id := n.firstFreeMessage
	if id == noMessage {
		id = msgID(len(n.messages))
		n.messages = append(n.messages, message{})
	} else {
		n.firstFreeMessage = n.messages[id].next
	}
	m := &n.messages[id]
	parts := m.partitions[:0]
	entries := m.logEntries[:0]
	topicMetadata := m.topicMetadata[:0]
	*m = message{} // A literal with fields would be built on the stack and copied.
	m.kind = kind
	m.from = from
	m.to = to
	m.conn = -1
	m.next = noMessage
	m.rngIndex = int32(from)
	m.partitions = parts
	m.logEntries = entries
	m.topicMetadata = topicMetadata
	m.fromIncarnation = n.incarnationOf(from)
	m.toIncarnation = n.incarnationOf(to)
	return id
}

// freeMessage returns a message to the free list.
func (n *network) freeMessage(id msgID) {
	if conn := n.messages[id].conn; conn >= 0 {
		n.connections.all[conn].messageCount--
		n.connections.freeIfUnused(conn)
	}
	n.messages[id].next = n.firstFreeMessage
	n.messages[id].kind = 0
	n.firstFreeMessage = id
}

// A messageQueue is a FIFO list of messages linked through message.next.
type messageQueue struct{ head, tail msgID }

func emptyMessageQueue() messageQueue { return messageQueue{noMessage, noMessage} }

func (n *network) pushMessage(q *messageQueue, id msgID) {
	n.messages[id].next = noMessage
	if q.tail == noMessage {
		q.head = id
	} else {
		n.messages[q.tail].next = id
	}
	q.tail = id
}

func (n *network) popMessage(q *messageQueue) msgID {
	id := q.head
	if id == noMessage {
		return id
	}
	q.head = n.messages[id].next
	if q.head == noMessage {
		q.tail = noMessage
	}
	n.messages[id].next = noMessage
	return id
}
