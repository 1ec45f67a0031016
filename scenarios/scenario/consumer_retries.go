package scenario

import "time"

// OnFailure is what a member does with a record whose processing has failed.
type OnFailure uint8

// What it may do.
const (
	Block      OnFailure = iota + 1 // it processes the record again, and no later one of its partition before
	Skip                            // it goes on, and nobody processes the record
	DeadLetter                      // it puts the record aside, where people look at it
	RetryTopic                      // it writes the record to a topic, from which the group reads it again later
)

// String is the word for it in a file.
func (o OnFailure) String() string {
	switch o {
	case Block:
		return "block"
	case Skip:
		return "skip"
	case DeadLetter:
		return "dead_letter"
	case RetryTopic:
		return "retry_topic"
	default:
		return "unknown"
	}
}

// Failing is which records a group fails to process, and what its members do then.
type Failing struct {
	Share  float64         // of all records, beside those for which a service does not answer
	Lasts  time.Duration   // from the first try on each fails; Forever: nobody will ever process them
	Then   OnFailure       // at the first failure
	Pauses []time.Duration `json:",omitempty"` // before each further try; none: it is made at once, and so are all after it
	Last   OnFailure       `json:",omitempty"` // when the try after the last pause has failed
	Writer *Producer       `json:",omitempty"` // with which each member writes to the group's retry topic; nil: there is none
	// Backoff follows from the group's framework. It is not part of the hash, so that stored scenarios keep theirs.
	Backoff Backoff `json:"-"`
}

// Insists says whether a member repeats a call to a service until it succeeds, so that no try fails by it.
func (f *Failing) Insists() bool { return f == nil || f.Then == Block && len(f.Pauses) == 0 }

// Backoff is how a consumer waits between the tries of a blocking retry (on_failure: block).
type Backoff uint8

// Kinds of backoff.
const (
	// PausePartition pauses the record's partition and keeps polling the others. A failed call to
	// a service is the exception: it is retried inside the record's processing.
	PausePartition Backoff = iota
	// SleepBetweenPolls seeks back, sleeps on the consumer thread and then polls again, as Spring
	// Kafka's DefaultErrorHandler does with its DefaultBackOffHandler.
	SleepBetweenPolls
	// SleepInProcessing sleeps inside the record's processing, with no poll between the tries.
	// A Kafka Streams processor has no access to the consumer, so it can only retry this way.
	SleepInProcessing
)

// Sleeps reports whether a backoff stops the whole consumer rather than one partition.
func (f *Failing) Sleeps() bool { return f != nil && f.Backoff != PausePartition }
