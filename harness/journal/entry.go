// Package journal implements the event log that each client process of a measured run writes. It
// has an entry for every record operation and every consumer group event. Each entry is written
// with its own write(2) call, so a killed process loses no entries.
package journal

import (
	"strconv"
)

// A RecordID identifies a record uniquely within a run. It is embedded in the record's value, so
// the record can be recognized wherever it appears.
type RecordID struct {
	Producer uint16 // index into Spec.Producers
	Instance uint16 // 0-based instance of the producer
	// Sequence numbers the records that the scenario schedules for the instance, starting at 0,
	// whether or not its process was running. A restarted process resumes at the current point of
	// the schedule, so a gap shows the records that it missed.
	Sequence uint64
}

// Kind is the type of event that an Entry records.
type Kind uint8

// Kinds of entries. Each comment lists the Entry fields that the kind sets in addition to Kind and
// At; all other fields are zero.
const (
	// Ready means that the clients are connected and have their topic metadata. A consumer is about
	// to join its group.
	Ready Kind = iota + 1
	// Sent means that a record was passed to the producer client. At is taken before the call, so
	// every record in a Kafka log has a Sent entry. It sets ID, Topic, ScheduledAt and
	// GeneratorDelay. For a forwarding consumer, Topic, Partition and Offset identify the source
	// record.
	Sent
	// Acked means that the client reported a successful send. It sets ID, Topic, Partition, Offset
	// (-1 with acks=0) and ScheduledAt.
	Acked
	// Failed means that the client gave up on a record. It sets ID, Topic, Partition (-1 if none
	// was chosen yet), ScheduledAt and Code.
	Failed
	// Assigned, Revoked and PartitionLost mean that a group member received a partition, released
	// it, or had it taken away. They set Topic, Partition and Generation.
	Assigned
	Revoked
	PartitionLost
	// Polled means that a poll returned records of a partition to the application. It sets Topic,
	// Partition, Offset (of the first record) and Count.
	Polled
	// Processed means that the application finished processing a record. It sets ID, Topic,
	// Partition, Offset and ScheduledAt.
	Processed
	// Committed means that an offset commit succeeded. It sets Topic, Partition, Offset (the next
	// offset to read) and Generation.
	Committed
	// Ended means that a client shut down gracefully. A consumer writes one such entry. A producer
	// writes one per instance, in which ID.Sequence is the first record that was not sent and Count
	// is the number of unsent records.
	Ended
	// Buffered means that a produce call that blocked on a full client buffer has returned. It
	// follows the record's Sent entry and sets ID, Topic and ScheduledAt.
	Buffered
	// CommitFailed means that an offset commit was rejected or got no response. It sets Topic,
	// Partition, Offset, Generation and Code.
	CommitFailed
	// OffsetReset means that the consumer reset its position because the log was truncated or ended
	// before it. It sets Topic, Partition, Offset (the new position) and Count (how many offsets
	// the position moved back).
	OffsetReset
	// Leaving means that the process was asked to shut down gracefully.
	Leaving
	// FirstFetched means that the client received the first records of a partition since it was
	// assigned. It sets Topic and Partition.
	FirstFetched
	// ResourceUsage records what the process had used when it was asked to shut down. Offset holds
	// its CPU time in nanoseconds and Count the number of requests that its clients sent.
	ResourceUsage
	// Requested means that an external request was sent to a service. It sets ScheduledAt and
	// GeneratorDelay.
	Requested
	// Replied means that an external request completed. It sets ScheduledAt and Code, which is 0
	// for success, CodeRetriesExhausted for a failure and CodeBufferFull for a dropped request.
	Replied
	// ThreadAcquired and ThreadReleased mean that a call to a service obtained or released a worker
	// thread.
	ThreadAcquired
	ThreadReleased
	// PublishedForRequest means that a service is about to publish a record on behalf of an
	// external request. It sets ID, ScheduledAt (of the request) and Count (the request's index
	// into Spec.Requests).
	PublishedForRequest
)

// String returns the kind's name in lower case.
func (k Kind) String() string {
	names := [...]string{
		Ready: "ready", Sent: "sent", Acked: "acked", Failed: "failed", Assigned: "assigned", Revoked: "revoked", PartitionLost: "lost", Polled: "polled",
		Processed: "processed", Committed: "committed", Ended: "ended", Buffered: "admitted", CommitFailed: "commit failed", OffsetReset: "reset",
		Leaving: "leaving", FirstFetched: "fetched", ResourceUsage: "used", Requested: "requested", Replied: "replied", ThreadAcquired: "thread taken",
		ThreadReleased: "thread freed", PublishedForRequest: "caused",
	}
	if k >= Ready && int(k) < len(names) {
		return names[k]
	}
	return "kind " + strconv.Itoa(int(k))
}

// Values of Entry.Code for client-side errors. Kafka's own error codes are -1 and above, and 0
// means no error.
const (
	CodeOther            int16 = -100 // an error without a more specific code
	CodeTimedOut         int16 = -101 // record delivery timeout or request timeout
	CodeBufferFull       int16 = -102 // rejected because the client's buffer was full
	CodeCanceled         int16 = -103 // not yet in the client's buffer at shutdown
	CodeClosed           int16 = -104 // still in the client's buffer at shutdown
	CodeConnection       int16 = -105 // the connection failed and the client does not retry
	CodeRetriesExhausted int16 = -106 // the client reached its retry limit
	CodeDataLoss         int16 = -107 // the client detected that the log had lost records
	CodeForeignRecord    int16 = -108 // a consumed record that this run did not produce
)

// An Entry is one event in a journal. Times are wall-clock Unix nanoseconds.
type Entry struct {
	Kind        Kind
	Code        int16  // Kafka error code or a Code constant; 0 means no error
	Topic       uint16 // index into Spec.Topics
	Partition   int32
	Count       int32
	Generation  int32
	At          int64 // when the event happened
	ID          RecordID
	ScheduledAt int64 // when the scenario schedules the record or request
	Offset      int64
	// GeneratorDelay is, in a Sent entry, the part of At − ScheduledAt that the load generator
	// caused, which is a testbed artifact. The remainder is due to the client: the time since
	// ScheduledAt during which produce calls for earlier records were blocked.
	GeneratorDelay int64
}
