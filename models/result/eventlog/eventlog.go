// Package eventlog holds the events of one simulation run. Traces and the timelines of causes are
// built from them. The simulation model records the events; this package contains no simulation
// logic.
package eventlog

import (
	"math"
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/result/way"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/scenarios/scenario/metricname"
)

// NoIndex is used in place of an index when there is no node, batch or broker.
const NoIndex int32 = -1

// A Log holds the events of one simulation run. Every list is in chronological order. Times are
// relative to the scenario's time 0, so earlier events have negative times.
type Log struct {
	Spec       *scenario.Spec
	RunIndex   int
	EndTime    time.Duration // when the run ended
	Incomplete bool          // whether some traffic events are missing because the event log reached its size limit

	// IsSample is true for an incident that the flow or yearly model simulated separately. The faults
	// in Spec are then stand-ins, which differ from the user's in number, kind, target and time.
	IsSample bool
	// IncidentStart is when a sampled incident began in the run of the flow model.
	IncidentStart time.Duration
	// IsObjectStoreDown is true if an outage of the object store filled the disks before a sampled incident.
	IsObjectStoreDown bool

	Entities

	// the generated records, indexed by record ID; a busy producer's records get their IDs a batch at a time
	Records                 []Record
	Batches                 []Batch
	LongestStallByPartition []ProduceStall // the longest stall of each partition, indexed by partition

	BatchSends              []BatchSend
	ProduceResponses        []ProduceResponse
	BatchCompletions        []BatchCompletion
	Disconnects             []Disconnect
	Throttles               []QuotaThrottle
	DroppedRecords          []DroppedRecord
	LeaderAppends           []LeaderAppend
	SequenceGaps            []SequenceGap
	FollowerAppends         []FollowerAppend
	Truncations             []Truncation
	RetentionDeletions      []RetentionDeletion
	Fetches                 []Fetch
	Polls                   []Poll
	PollProcessingEnds      []PollProcessingEnd
	ProcessedRecords        []ProcessedRecord
	ProcessingFailures      []ProcessingFailure
	OffsetCommits           []OffsetCommit
	ConsumerPositionChanges []ConsumerPositionChange
	AssignmentChanges       []AssignmentChange

	Faults                    []Fault
	ProcessEvents             []ProcessEvent
	Fencings                  []Fencing
	BrokerRegistrationChanges []BrokerRegistrationChange
	PartitionChanges          []PartitionChange // every committed change of a partition's metadata
	ReplicaRoleChanges        []ReplicaRoleChange
	ControllerChanges         []ControllerChange
	GroupStateChanges         []GroupStateChange
	ServiceSaturations        []ServiceSaturation
	TransactionTimeouts       []TransactionTimeout
	DiskFullEvents            []DiskFullEvent
}

// A DiskFullEvent records that a broker halted because its disk was full.
type DiskFullEvent struct {
	At     time.Duration
	Broker int32
}

// A TransactionTimeout records that a coordinator aborted a transaction that exceeded
// transaction.timeout.ms.
type TransactionTimeout struct {
	At            time.Duration
	Producer      int32 // index into Entities.Producers
	ProducerEpoch int32 // producer epoch of the aborted transaction
}

// A QuotaThrottle records a broker response that makes a client stop sending for some time because it
// exceeded a quota.
type QuotaThrottle struct {
	At time.Duration
}

// A ServiceSaturation is a period in which a service had no free thread. Services are sampled every
// 50 ms.
type ServiceSaturation struct {
	From, To time.Duration
	Service  int32 // index into Spec.Services
	// index of the downstream service that the threads were waiting for when the period began, or NoIndex
	BlockedOnService int32
	// index of the downstream service instance that blocked most threads; NoIndex if none stands out
	BlockedOnInstance int32
	BlockedOnKafka    bool // whether the threads were waiting for Kafka
}

// A Series is one or more records, to which something happened at evenly spaced times.
type Series struct {
	At, LastAt time.Duration // of the first and the last record
	Count      int32
}

// CountBefore returns the number of records whose time is earlier than t.
func (s Series) CountBefore(t time.Duration) int32 {
	switch {
	case t <= s.At:
		return 0
	case t > s.LastAt:
		return s.Count
	}
	return int32(math.Ceil(float64(s.Count-1) * float64(t-s.At) / float64(s.LastAt-s.At)))
}

// A Record is one record that an application generated, together with those that followed it in its batch and
// shared all of its events.
type Record struct {
	Series
	Producer     int32 // index into Entities.Producers
	Batch        int32 // index into Log.Batches of the record's batch; NoIndex if the record was never batched
	IndexInBatch int32 // position of the record within its batch
	// ID of the republished copy of this record whose loss makes this record count as lost; 0 if none
	LostForwardedCopyID int32
	SourceID            int32 // ID of the record that this one is a copy of, if IsCopy
	Outcome             RecordOutcome
	Way                 way.Way // how the record was lost; None if it was not
	DuplicateWay        way.Way // how the copy came to count in records.duplicated.produced; None if it does not
	IsCopy              bool    // the record was forwarded, written to a retry topic or sent again
}

// OriginalOf returns the ID of the record that the application generated, given that of a record or its copy.
func (l *Log) OriginalOf(id int32) int32 {
	for l.Records[id].IsCopy {
		id = l.Records[id].SourceID
	}
	return id
}

// RecordOutcome is the final status of a record: delivered, still in flight, or lost in a
// particular way.
type RecordOutcome uint8

// The values of RecordOutcome. The zero value means that the outcome was not determined.
const (
	OutcomeUndetermined RecordOutcome = iota
	Delivered
	InFlight
	LostAcked
	LostToFullBuffer
	LostExpired
	LostUnconfirmed
	LostToClientCrash
	LostToRetention
	LostSkipped
)

// LossOutcomes lists the record outcomes that count as losses, in the order in which reports list
// them.
var LossOutcomes = []RecordOutcome{
	LostAcked, LostToFullBuffer, LostExpired, LostUnconfirmed, LostToClientCrash, LostToRetention, LostSkipped,
}

// MetricName returns the name of the metric that counts records with this outcome, or "" if there is
// none.
func (o RecordOutcome) MetricName() string {
	switch o {
	case Delivered:
		return metricname.RecordsDelivered
	case InFlight:
		return metricname.RecordsInFlightAtEnd
	case LostAcked:
		return metricname.RecordsLostAcked
	case LostToFullBuffer:
		return metricname.RecordsLostBuffer
	case LostExpired:
		return metricname.RecordsLostExpired
	case LostUnconfirmed:
		return metricname.RecordsLostUnconfirmed
	case LostToClientCrash:
		return metricname.RecordsLostClientCrash
	case LostToRetention:
		return metricname.RecordsLostRetention
	case LostSkipped:
		return metricname.RecordsLostSkipped
	case OutcomeUndetermined:
	}
	return ""
}

// A Batch is the final state of one batch of records or of offset commits.
type Batch struct {
	FirstRecordID, RecordCount int32 // ID of the first record (-1 for offset commits), and the number of records
	Bytes                      int32
	Producer                   int32 // index into Entities.Producers; NoIndex for a group's offset commits
	Partition                  int32
	AppendCount                int32 // number of times that a leader appended the batch
	// number of times that the batch occurs in the partition's final log; above 1 means duplicates
	OccurrencesInFinalLog int32
	TransactionEpoch      int32   // producer epoch of the batch's transaction
	ResendWay             way.Way // how it came to be appended more than once; None if it was not
	Aborted               bool    // whether the batch's transaction was aborted
	TransactionTimedOut   bool    // whether the batch's transaction was aborted while its producer was still running
}

// A ProduceStall is the longest period in which a partition acknowledged nothing while a record was
// waiting. From equals To if there was no stall.
type ProduceStall struct{ From, To time.Duration }

// A BatchSend records that a producer passed a batch to its connection.
type BatchSend struct {
	At                      time.Duration
	Producer, Broker, Batch int32
}

// A ProduceResponse records that a producer learned the result of a batch it had sent. Error is
// Kafka's name for the error, or "" on success.
type ProduceResponse struct {
	At                      time.Duration
	Producer, Broker, Batch int32
	Error                   string
}

// A BatchCompletion records that a producer finished with a batch, successfully or not.
type BatchCompletion struct {
	At      time.Duration
	Batch   int32
	Outcome ProduceOutcome
}

// ProduceOutcome is the final result of a batch or a record from the producer's point of view.
type ProduceOutcome uint8

// The values of ProduceOutcome.
const (
	_ ProduceOutcome = iota
	Acked
	DeliveryTimeoutExpired
	RetriesExhausted
	FatalProduceError
	BufferFull
	NoMetadata
	RecordTooLarge
	ProducerCrashed
	BatchSplit // the producer split the batch and resends its records in smaller batches
)

// A Disconnect records that a producer's connection to a broker was closed. TimedOut is true if the
// producer closed it because it had received nothing for too long.
type Disconnect struct {
	At               time.Duration
	Producer, Broker int32
	TimedOut         bool
}

// A DroppedRecord describes a record that a producer discarded before adding it to a batch.
type DroppedRecord struct {
	At               time.Duration
	Producer, Record int32
	Reason           ProduceOutcome
	BufferedRecords  int32 // number of records in the producer's buffer
	BufferedBytes    int64 // size of the records in the producer's buffer
}

// A LeaderAppend records that a leader appended a batch to its log at BaseOffset.
type LeaderAppend struct {
	At                       time.Duration
	Broker, Partition, Batch int32
	LeaderEpoch              int32
	BaseOffset               int64
}

// A SequenceGap records that a leader accepts an idempotent producer's batch out of sequence. The
// leader has no state for the producer, but the batch is not the producer's first for the
// partition. From then on, the leader rejects earlier batches that are still in flight.
type SequenceGap struct {
	At                       time.Duration
	Broker, Partition, Batch int32
}

// A FollowerAppend records that a follower replicated the offsets [BaseOffset, EndOffset) from a
// leader.
type FollowerAppend struct {
	At                        time.Duration
	Broker, Leader, Partition int32
	BaseOffset, EndOffset     int64
}

// A Truncation records that a replica lost the offsets [FromOffset, ToOffset) at the end of its
// log.
type Truncation struct {
	At                   time.Duration
	Broker, Partition    int32
	Reason               TruncationReason
	FromOffset, ToOffset int64
}

// TruncationReason is the reason why a replica lost the end of its log.
type TruncationReason uint8

// The values of TruncationReason.
const (
	_ TruncationReason = iota
	// DivergedFromLeader means that the replica truncated its log because the leader had different records
	// at those offsets, or none.
	DivergedFromLeader
	UnsyncedDataLost // the machine was lost before the data was flushed to disk
	DisksLost        // the broker's disks were lost
)

// A RetentionDeletion records that retention deleted the offsets [FromOffset, ToOffset) at the
// start of a log.
type RetentionDeletion struct {
	At                   time.Duration
	Broker, Partition    int32
	FromOffset, ToOffset int64
}

// A Fetch records that a consumer group member fetched the offsets [FromOffset, ToOffset) from a
// broker.
type Fetch struct {
	At                        time.Duration
	Member, Broker, Partition int32
	FromOffset, ToOffset      int64
}

// A Poll records that a consumer's poll returned the offsets [FromOffset, ToOffset) to the
// application.
type Poll struct {
	At                   time.Duration
	Member, Partition    int32
	FromOffset, ToOffset int64
}

// A PollProcessingEnd records that a member's application finished processing its polled records, or
// terminated.
type PollProcessingEnd struct {
	At     time.Duration
	Member int32
}

// A ProcessedRecord records that a consumer group's application processed a record.
type ProcessedRecord struct {
	Series                    // it has as many records as its Record, and Offset is that of the first
	Member, Record, Partition int32
	Offset                    int64
	IsDuplicate               bool    // the group had already processed this record or another copy of it
	Way                       way.Way // how a duplicate came to be processed again
}

// A ProcessingFailure describes a record whose processing failed one or more times. Member is the
// member that made the last attempt.
type ProcessingFailure struct {
	FirstAttemptAt, LastAttemptAt time.Duration
	Member, Record, Partition     int32
	Offset                        int64
	Attempts                      int
}

// An OffsetCommit records an attempt to commit a consumer group's offset. Error is "" on success.
type OffsetCommit struct {
	At                       time.Duration
	Group, Member, Partition int32
	Offset                   int64
	Error                    string
}

// A ConsumerPositionChange records that a group member started to read a partition at an offset.
type ConsumerPositionChange struct {
	At                time.Duration
	Member, Partition int32
	Offset            int64
	Source            StartOffsetSource
}

// StartOffsetSource indicates how a consumer chose its position in a partition.
type StartOffsetSource uint8

// The values of StartOffsetSource.
const (
	_                   StartOffsetSource = iota
	FromCommittedOffset                   // the consumer starts at its group's committed offset
	// FromAutoOffsetReset means that the consumer applies auto.offset.reset, because the committed offset
	// is missing or out of range.
	FromAutoOffsetReset
	FromEarliest         // the consumer starts at the log start offset because of auto.offset.reset
	FromLatest           // the consumer starts at the high watermark because of auto.offset.reset
	FromTruncationOffset // the consumer resumes at the offset at which the log was truncated
	// FromLogStart means that a franz-go consumer resumes at the log start offset after retention deleted its position.
	FromLogStart
	// FromResetByDuration means that the consumer starts at the first record within the duration set by
	// auto.offset.reset.
	FromResetByDuration
	// FromOneMinuteRewind means that a franz-go consumer that cannot locate a data loss resumes one minute
	// before its last record.
	FromOneMinuteRewind
)

// An AssignmentChange records that a partition was assigned to a group member or revoked from it.
type AssignmentChange struct {
	At                time.Duration
	Member, Partition int32
	IsAssigned        bool
}

// A Fault records the start or the end of an injected fault on one node. Node is NoIndex if the
// fault targets network links or a topic.
type Fault struct {
	At                 time.Duration
	ScenarioFaultIndex int32 // index into Spec.Faults
	Node               int32
	IsStart            bool
	// NodesBySide holds the nodes on the two sides of a network fault, in ascending order. A side that
	// contains every client also lists AllClients.
	NodesBySide [2][]int32
}

// AllClients represents all clients together in Fault.NodesBySide.
const AllClients int32 = -2

// AffectsLink reports whether a network fault affects the link between two nodes. Either node may
// be AllClients.
func (f *Fault) AffectsLink(a, b int32) bool {
	has := func(side int, node int32) bool {
		_, found := slices.BinarySearch(f.NodesBySide[side], node)
		return found
	}
	return (has(0, a) && has(1, b)) || (has(0, b) && has(1, a))
}

// A ProcessEvent records a lifecycle change of a broker, controller or client process.
type ProcessEvent struct {
	At   time.Duration
	Node int32
	Kind ProcessEventKind
}

// ProcessEventKind is the type of a process lifecycle change.
type ProcessEventKind uint8

// The values of ProcessEventKind.
const (
	_           ProcessEventKind = iota
	Killed                       // the process was killed, but its page cache survives
	MachineLost                  // the process died together with its machine
	Stopping                     // a graceful shutdown began
	Exited                       // a graceful shutdown finished
	Started                      // the process began its startup
	Serving                      // the broker accepts requests again
	Paused
	Resumed
)

// A Fencing records the controller's decision to fence a broker whose session has timed out.
type Fencing struct {
	At            time.Duration
	Broker        int32
	LastHeartbeat time.Duration // time of the broker's last heartbeat, or when the controller became active
}

// A BrokerRegistrationChange is a committed metadata record that changes a broker's registration.
type BrokerRegistrationChange struct {
	At     time.Duration
	Broker int32
	Kind   RegistrationChangeKind
}

// RegistrationChangeKind is the type of a change to a broker's registration.
type RegistrationChangeKind uint8

// The values of RegistrationChangeKind.
const (
	_ RegistrationChangeKind = iota
	Registered
	Fenced
	Unfenced
	InControlledShutdown
)

// A PartitionChange is a committed change to a partition's state in the controller's metadata.
type PartitionChange struct {
	At            time.Duration
	Partition     int32
	Before, After PartitionState
	ElectionKind  ElectionKind
}

// A PartitionState is the controller's metadata for a partition. ISR and ELR are bit sets indexed
// by position in Partition.Replicas.
type PartitionState struct {
	Leader      int32 // index of the leader's broker, from 0; NoIndex if there is no leader
	LeaderEpoch int32
	ISR, ELR    uint32
}

// ElectionKind indicates how a partition leader was elected.
type ElectionKind uint8

// The values of ElectionKind. The zero value means that no election took place.
const (
	NoElection ElectionKind = iota
	CleanElection
	PreferredElection
	UncleanElection
	LastKnownLeaderElection
)

// A ReplicaRoleChange records that a broker became the leader or a follower of a partition. LogEndOffset
// is the end of its log at that time.
type ReplicaRoleChange struct {
	At                time.Duration
	Broker, Partition int32
	IsLeader          bool
	LeaderEpoch       int32
	LogEndOffset      int64
}

// A ControllerChange records that a node became the active controller. Node is NoIndex if there is
// no active controller.
type ControllerChange struct {
	At      time.Duration
	Cluster int32
	Node    int32
}

// A GroupStateChange records that a consumer group entered a new state on its coordinator.
type GroupStateChange struct {
	At         time.Duration
	Group      int32
	State      string // Kafka's name for the group state
	Generation int32
}
