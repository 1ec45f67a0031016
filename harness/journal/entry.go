// Package journal implements the event log that each client process writes during a run against a
// real Kafka cluster. It has an entry for every record operation and every consumer group event.
// Each entry is written with its own write(2) call, so a killed process loses no entries.
package journal

import (
	"strconv"
)

// A RecordID identifies a record uniquely within a run. It is embedded in the record's value, so
// the record can be recognized wherever it appears.
type RecordID struct {
	ProducerIndex uint16 // index of the record's producer in Spec.Producers
	InstanceIndex uint16 // 0-based index of the producer instance that sent the record
	// SequenceNumber is the record's 0-based position in the producer instance's send schedule. The
	// schedule advances even while the process is down. A gap in the sequence numbers therefore
	// shows the records that a crashed producer never sent.
	SequenceNumber uint64
}

// EntryKind is the type of event that a journal entry describes.
type EntryKind uint8

// Kinds of journal entries. Every entry has Kind and AtUnixNanos. The comment on each kind lists
// the other Entry fields that it uses; the remaining fields are zero.
const (
	// ClientReady means that the process's Kafka clients are connected and have their topic
	// metadata. A consumer is about to join its group.
	ClientReady EntryKind = iota + 1
	// RecordSent means that a record was passed to the producer client. The time is taken before
	// the produce call, so every record in a Kafka log has a RecordSent entry. The entry has
	// RecordID, TopicIndex, ScheduledAtUnixNanos and LoadGeneratorDelayNanos. If a consumer forwards the
	// record to another topic, TopicIndex, Partition and Offset identify the source record.
	RecordSent
	// RecordAcked means that the producer client reported a successful send. The entry has
	// RecordID, TopicIndex, Partition, Offset (-1 with acks=0) and ScheduledAtUnixNanos.
	RecordAcked
	// RecordFailed means that the producer client gave up on a record. The entry has RecordID,
	// TopicIndex, Partition (-1 if none was chosen yet), ScheduledAtUnixNanos and ErrorCode.
	RecordFailed
	// PartitionAssigned, PartitionRevoked and PartitionLost mean that a consumer group member
	// received a partition, released it, or had it taken away. The entries have TopicIndex,
	// Partition and GroupGeneration.
	PartitionAssigned
	PartitionRevoked
	PartitionLost
	// RecordsPolled means that a poll returned records of a partition to the application. The entry
	// has TopicIndex, Partition, Offset (of the first record) and Count (the number of records).
	RecordsPolled
	// RecordProcessed means that the application finished processing a record. The entry has
	// RecordID, TopicIndex, Partition, Offset and ScheduledAtUnixNanos. In a share group, Count is
	// the record's delivery count.
	RecordProcessed
	// OffsetCommitted means that an offset commit succeeded. The entry has TopicIndex, Partition,
	// Offset (the next offset to read) and GroupGeneration.
	OffsetCommitted
	// ShutdownCompleted means that a client shut down gracefully. A consumer writes one such entry.
	// A producer writes one per instance. In a producer's entry, RecordID.SequenceNumber identifies
	// the first record that was not sent, and Count is the number of unsent records.
	ShutdownCompleted
	// RecordBuffered means that a produce call, after blocking on a full client buffer, has
	// returned. The entry follows the record's RecordSent entry and has RecordID, TopicIndex and
	// ScheduledAtUnixNanos.
	RecordBuffered
	// CommitFailed means that an offset commit was rejected or got no response. The entry has
	// TopicIndex, Partition, Offset, GroupGeneration and ErrorCode.
	CommitFailed
	// OffsetReset means that the consumer moved its position back because the log was truncated or
	// ended before that position. The entry has TopicIndex, Partition, Offset (the new position)
	// and Count (how many offsets the position moved back).
	OffsetReset
	// ShutdownRequested means that the process was asked to shut down gracefully.
	ShutdownRequested
	// FirstFetchAfterAssignment means that the consumer received its first records from a partition
	// since the partition was assigned to it. The entry has TopicIndex and Partition.
	FirstFetchAfterAssignment
	// ResourceUsage reports the resources that the process had used by the time it was asked to
	// shut down. The entry's Offset field holds the CPU time in nanoseconds, and its Count field
	// holds the number of requests sent to brokers.
	ResourceUsage
	// RequestSent means that a request generator sent a request to an application service. The
	// entry has ScheduledAtUnixNanos and LoadGeneratorDelayNanos.
	RequestSent
	// RequestCompleted means that a request from a request generator to an application service
	// finished. The entry has ScheduledAtUnixNanos and ErrorCode, which is 0 for success,
	// CodeRetriesExhausted for a failure and CodeBufferFull for a dropped request.
	RequestCompleted
	// ThreadAcquired and ThreadReleased mean that a call to a service obtained or released a worker
	// thread.
	ThreadAcquired
	ThreadReleased
	// RecordPublishedForRequest means that an application service is about to produce a record
	// while it handles a request from a request generator. The entry has RecordID, ScheduledAtUnixNanos (of
	// the request) and Count (the generator's index into Spec.Requests).
	RecordPublishedForRequest
	// WindowUpdated means that a Kafka Streams application emitted a new result for a window. The
	// entry has TopicIndex, Partition, Offset (the session ID) and Count (the number of records, or 0
	// for a session that was merged into another). ScheduledAtUnixNanos and RecordID.SequenceNumber
	// hold the window's start and end, in nanoseconds since the start of the scenario.
	WindowUpdated
	// RecordDroppedAsLate means that Kafka Streams dropped a record because its window had closed.
	// The entry has the same fields as the record's RecordProcessed entry, which follows it.
	RecordDroppedAsLate
	// ProcessingFailed means that a share consumer tried to process a record and failed. The entry
	// has the same fields as a RecordProcessed entry.
	ProcessingFailed
	// RecordPartitioned means that the producer client chose a partition for a record. Only the clients
	// whose errors lack the partition write it. The entry has RecordID, Partition and ScheduledAtUnixNanos.
	RecordPartitioned
)

// String returns the kind's name in lower case.
func (k EntryKind) String() string {
	names := [...]string{
		ClientReady:               "ready",
		RecordSent:                "sent",
		RecordAcked:               "acked",
		RecordFailed:              "failed",
		PartitionAssigned:         "assigned",
		PartitionRevoked:          "revoked",
		PartitionLost:             "lost",
		RecordsPolled:             "polled",
		RecordProcessed:           "processed",
		OffsetCommitted:           "committed",
		ShutdownCompleted:         "ended",
		RecordBuffered:            "admitted",
		CommitFailed:              "commit failed",
		OffsetReset:               "reset",
		ShutdownRequested:         "leaving",
		FirstFetchAfterAssignment: "fetched",
		ResourceUsage:             "used",
		RequestSent:               "requested",
		RequestCompleted:          "replied",
		ThreadAcquired:            "thread taken",
		ThreadReleased:            "thread freed",
		RecordPublishedForRequest: "caused",
		WindowUpdated:             "window updated",
		RecordDroppedAsLate:       "late",
		ProcessingFailed:          "processing failed",
		RecordPartitioned:         "partitioned",
	}
	if k >= ClientReady && int(k) < len(names) {
		return names[k]
	}
	return "kind " + strconv.Itoa(int(k))
}

// Values of Entry.ErrorCode for client-side errors. Kafka's own error codes are -1 and above, and 0
// means no error.
const (
	CodeOtherError         int16 = -100 // an error without a more specific code
	CodeTimedOut           int16 = -101 // the record's delivery or the request timed out
	CodeBufferFull         int16 = -102 // the record or request was rejected because the client's buffer was full
	CodeCanceled           int16 = -103 // the client shut down before the record entered its buffer
	CodeClientClosed       int16 = -104 // the client shut down while the record was in its buffer
	CodeConnectionFailed   int16 = -105 // the connection failed and the client does not retry
	CodeRetriesExhausted   int16 = -106 // the client reached its retry limit
	CodeDataLoss           int16 = -107 // the client detected that the log had lost records
	CodeUnrecognizedRecord int16 = -108 // a consumer read a record that this run did not produce
)

// An Entry is one event in a journal. Times are wall-clock Unix nanoseconds.
type Entry struct {
	Kind                 EntryKind
	ErrorCode            int16  // a Kafka error code or a client-side code such as CodeTimedOut; 0 means no error
	TopicIndex           uint16 // index into Spec.Topics
	Partition            int32
	Count                int32
	GroupGeneration      int32
	AtUnixNanos          int64 // when the event happened, in Unix nanoseconds
	RecordID             RecordID
	ScheduledAtUnixNanos int64 // when the record or request was scheduled to be sent, in Unix nanoseconds
	Offset               int64
	// LoadGeneratorDelayNanos is how late a record was sent because the load generator itself fell
	// behind, which is a measurement artifact. It excludes the time during which the Kafka client
	// blocked the produce calls for earlier records.
	LoadGeneratorDelayNanos int64
}
