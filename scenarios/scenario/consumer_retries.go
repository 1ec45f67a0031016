package scenario

import "time"

// FailureAction is the action that a consumer takes when processing a record fails.
type FailureAction uint8

// Actions after a processing failure.
const (
	BlockAndRetry FailureAction = iota + 1 // retry the record and hold back later records of its partition
	SkipRecord                             // skip the failed record without processing it
	DeadLetter                             // move the failed record to a dead letter queue
	RetryTopic                             // write the record to a retry topic that the group consumes later
)

// String returns the action's name in a scenario file.
func (o FailureAction) String() string {
	switch o {
	case BlockAndRetry:
		return "block"
	case SkipRecord:
		return "skip"
	case DeadLetter:
		return "dead_letter"
	case RetryTopic:
		return "retry_topic"
	default:
		return "unknown"
	}
}

// ProcessingFailures describes which records a group fails to process and how its members react.
type ProcessingFailures struct {
	Share  float64         // fraction of records that fail, excluding failed service calls
	Lasts  time.Duration   // how long a record keeps failing after its first attempt; may be Forever
	Then   FailureAction   // the consumer's action when processing a record fails for the first time
	Pauses []time.Duration // backoff before each retry; if empty, all retries are immediate
	Last   FailureAction   // the consumer's action when the last retry of a record fails
	Writer *Producer       // producer for the group's retry topic; nil if there is none
	// Backoff is how the consumer waits between blocking retries, which depends on the
	// application's framework.
	Backoff Backoff
}

// RetriesCallsForever reports whether a consumer repeats a failed service call until it succeeds,
// so that service errors never fail a processing attempt.
func (f *ProcessingFailures) RetriesCallsForever() bool {
	return f == nil || (f.Then == BlockAndRetry && len(f.Pauses) == 0)
}

// Backoff is how a consumer waits between the tries of a blocking retry (on_failure: block).
type Backoff uint8

// Kinds of backoff.
const (
	// PausePartition pauses the failed record's partition during the backoff, while the consumer
	// keeps polling its other partitions. Failed calls to a downstream service are an exception:
	// the consumer retries them while it processes the record.
	PausePartition Backoff = iota
	// SleepBetweenPolls seeks back, sleeps on the consumer thread and then polls again, as Spring
	// Kafka's DefaultErrorHandler does with its DefaultBackOffHandler.
	SleepBetweenPolls
	// SleepInProcessing sleeps inside the record's processing, with no poll between the tries.
	// A Kafka Streams processor has no access to the consumer, so it can only retry this way.
	SleepInProcessing
)

// BackoffBlocksConsumer reports whether a retry backoff stops the whole consumer rather than one
// partition.
func (f *ProcessingFailures) BackoffBlocksConsumer() bool {
	return f != nil && f.Backoff != PausePartition
}
