package batch

import (
	"time"

	"github.com/kafkasim/kafkasim/models/kafka"
	"github.com/kafkasim/kafkasim/models/kafka/producer"
	"github.com/kafkasim/kafkasim/sim"
)

// msgID is the index of a message in the world's slab.
type msgID int32

// noMessage ends a list of messages.
const noMessage msgID = -1

// A messageKind is what a message carries.
type messageKind uint8

const (
	msgProduce messageKind = iota + 1
	msgProduceReply
	msgFetch // a follower's
	msgFetchReply
	msgConsume // a consumer's fetch
	msgConsumeReply
	msgMetadata
	msgMetadataReply
	msgConnect
	msgConnected
	msgGroup // join, sync, heartbeat, leave, find coordinator
	msgGroupReply
	msgCommit
	msgCommitReply
	msgOffsets // OffsetFetch and ListOffsets
	msgOffsetsReply
	msgValidate // OffsetForLeaderEpoch
	msgValidated
	msgStore   // a coordinator's own record that waits for its commit
	msgControl // register, heartbeat, alter partition
	msgControlReply
	msgStep // within a broker: a partition that it is to take a change of
)

// A message is one request or response under way. Kind says which fields carry
// meaning.
type message struct {
	kind     messageKind
	sub      uint8 // of group and control messages: which one
	code     uint8 // an error, in the words of the kind
	acks     uint8
	stuck    bool // waits for a cut to heal
	turn     bool // it has waited for a processor, and may take one
	enrolled bool // the coordinator has taken the partitions of a produce request into the producer's transaction
	from     nodeID
	to       nodeID
	fromInc  incarnation // incarnation of the sending process
	toInc    incarnation // incarnation that the connection was made to
	conn     connID      // connection that keeps its messages in order; -1: none; see board
	stream   int32       // whose draws the network takes
	bytes    int64
	number   int64 // request id

	fetcher     fetcherID         // of a follower's fetch
	call        callID            // of a group's request or commit: its content
	group       int32             // of a coordinator's own record
	version     int32             // of that
	coordinator nodeID            // that a broker names; -1: none
	epoch       kafka.BrokerEpoch // of a control request
	metadata    int64             // offset that a heartbeat names
	beat        uint8             // what a heartbeat wants, and its answer

	sentAt   sim.Time
	leftAt   sim.Time
	expires  sim.Time
	timeout  time.Duration // of a produce request, for the broker
	throttle time.Duration // of an answer: for how long its client is to send nothing more
	written  sim.Time      // when its leader had appended all of it, and flushed where that was due
	ticket   int64         // of a request that waits; 0: it does not
	open     int32         // parts of a produce request that wait for their commit
	dial     time.Duration // its sender must connect first, and tries for so long at a time; 0: it is connected
	next     msgID         // in a queue
	parts    []part
	entries  []entry
	views    [][]producer.PartitionView // of a metadata answer: by topic asked about; shared
}

// A part is what a message says of one partition.
type part struct {
	partition kafka.PartitionID
	replica   replicaID // of a follower
	flat      flatID    // index in a group's flat list of partitions
	code      uint8
	batch     batchID
	from      kafka.Offset
	to        kafka.Offset
	hw        kafka.Offset
	start     kafka.Offset // the leader's log start
	position  int64
	epoch     kafka.LeaderEpoch
	lastEpoch kafka.LeaderEpoch
	leader    kafka.BrokerID
	low, high int32 // range in message.entries
	local     int32 // the client's own name of the batch
	sequence  int32
	pid       int64
	pepoch    int16
}

// newMessage takes a message from the free list, empty but for its kept memory.
func (n *network) newMessage(kind messageKind, from, to nodeID) msgID {
	id := n.freeMessage
	if id == noMessage {
		id = msgID(len(n.messages))
		n.messages = append(n.messages, message{})
	} else {
		n.freeMessage = n.messages[id].next
	}
	m := &n.messages[id]
	parts, entries, views := m.parts[:0], m.entries[:0], m.views[:0]
	*m = message{
		kind: kind, from: from, to: to, conn: -1, next: noMessage, parts: parts, entries: entries, views: views,
		fromInc: n.incarnation(from), toInc: n.incarnation(to), stream: int32(from),
	}
	return id
}

// free returns a message to the free list.
func (n *network) free(id msgID) {
	if conn := n.messages[id].conn; conn >= 0 {
		n.connections.all[conn].messages--
		n.connections.recycle(conn)
	}
	n.messages[id].next = n.freeMessage
	n.messages[id].kind = 0
	n.freeMessage = id
}

// A messageQueue is a first-in-first-out list of messages linked by next.
type messageQueue struct{ head, tail msgID }

func emptyQueue() messageQueue { return messageQueue{noMessage, noMessage} }

func (n *network) push(q *messageQueue, id msgID) {
	n.messages[id].next = noMessage
	if q.tail == noMessage {
		q.head = id
	} else {
		n.messages[q.tail].next = id
	}
	q.tail = id
}

func (n *network) pop(q *messageQueue) msgID {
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
