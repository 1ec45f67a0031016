// Package ledger turns the observations of a run on real Kafka into a result. Every record is
// tracked by its ID and gets exactly one final outcome, and every metric has the same meaning as
// the batch model's metric of that name. The package is pure: it does not access clocks, files or
// clusters.
package ledger

import (
	"time"

	"github.com/kafkasim/kafkasim/harness/journal"
	"github.com/kafkasim/kafkasim/harness/metadatalog"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/models/result/tally"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// A Partition identifies a partition of one of the scenario's topics.
type Partition struct {
	Topic     uint16 // index into Spec.Topics
	Partition int32
}

// A LogRecord is a record that was read back from a partition's log after the run.
type LogRecord struct {
	Offset    int64
	ID        journal.RecordID
	Timestamp time.Time
}

// A Watermark is a high watermark reported by a broker that considered itself the partition's
// leader.
type Watermark struct {
	At        time.Time
	Partition Partition
	HW        int64
	Leader    int // ID of the broker that was queried
}

// An AppliedFault records when and how one of the scenario's faults was injected.
type AppliedFault struct {
	Index            int         // index into Spec.Faults
	At               time.Time   // when the fault took effect; zero if it never did
	HealedAt         time.Time   // when the fault ended; zero if it lasted until the end of the run
	Brokers          []int       // IDs of the affected brokers
	StopRequestTimes []time.Time // rolling restart only: when each of Brokers was asked to stop, if it was
	SkipReason       string      // why the fault was not injected; empty if it was
}

// A UsageSample holds a node's cumulative network, disk and CPU usage since its container was
// created.
type UsageSample struct {
	At   time.Time
	Node int // node ID: brokers start at 1, dedicated controllers at 101
	// The Client fields count bytes on the client network, and the Internal fields bytes on the
	// network between brokers and controllers. Both include TCP, IP and Ethernet headers.
	ClientIn, ClientOut     int64
	InternalIn, InternalOut int64
	DiskWritten             int64 // bytes written to disk
	CPU                     time.Duration
}

// A ClockSample is a simultaneous reading of the machine's wall clock, monotonic clock and CPU
// counters.
type ClockSample struct {
	Wall        time.Time     // the clock used for all journal and log timestamps
	Monotonic   time.Duration // monotonic clock, with an arbitrary origin
	TotalCPU    time.Duration // cumulative CPU time of all processes; 0 if unknown
	ExternalCPU time.Duration // cumulative CPU time of processes outside this run, if known
}

// Observations holds all the data collected during one run on real Kafka.
type Observations struct {
	Spec  *scenario.Spec
	Index int         // zero-based repetition number
	Grid  result.Grid // sample times of the result's time series

	Zero    time.Time // wall-clock time of scenario time 0
	LoadEnd time.Time // end of load generation: Zero + Spec.Duration
	// End is the time at which the run ended. Later client activity is part of the shutdown and is
	// ignored.
	End time.Time

	Journals []journal.File // one journal per incarnation of each client process
	// ScheduledTimes holds the time at which the scenario generates each record, relative to time 0
	// and indexed by producer, instance and sequence number (see load.ScheduledTimes). A record
	// counts as generated even if no producer process was running to send it.
	ScheduledTimes [][][]time.Duration

	Logs             map[Partition][]LogRecord // complete logs at the end of the run, in offset order
	LogStart, LogEnd map[Partition]int64
	// Markers holds the offsets of each partition's transaction markers, in ascending order.
	Markers         map[Partition][]int64
	Committed       map[int]map[Partition]int64 // committed offsets at the end of the run, by group index
	MetadataHistory metadatalog.History
	Watermarks      []Watermark
	Faults          []AppliedFault
	Operations      tally.Operations
	Usage           []UsageSample
	Clocks          []ClockSample
}
