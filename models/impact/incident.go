// Package impact asks the truth model what an incident costs: for how long partitions
// have no leader, no acknowledgement and no reader, and which records go. A day buys
// these times here and counts volumes itself.
//
// What is simulated is a slice: the brokers that an incident hits and as few others as it
// takes, one topic, consumers that process at once. What a price depends on is its key;
// alike topics share it.
package impact

import (
	"time"

	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/unit"
)

// An Incident is what breaks, as a topic of the day meets it.
type Incident struct {
	Topic int // in the day's Spec: its settings, its writers and its readers
	// Faults follow each other. At counts from the first one's beginning. A broker that
	// they name is one of the incident's own, 1..Brokers. Where many break alike, as in a rack,
	// a few with the lowest numbers stand for all in Classes; the others are there for clients
	// that ask any broker and find a dead one. TargetEach stands for all brokers that are not
	// the incident's.
	Faults  []scenario.Fault
	Brokers int       // that they hit
	Rate    unit.Rate // records a second and partition
	Busy    float64   // the share of the machines' busiest resource that other load takes
	Classes []Class   // of the topic's partitions that are hit
	Led     float64   // the share of the topic's partitions that the incident's brokers led; 0: not known
	// Kept is for how long the topic's records had been kept when the first fault came: a
	// partition whose last copy is destroyed loses them all.
	Kept time.Duration
	Rack string // of the first broker that breaks; for a Replay, which has racks of its own
}

// A Class is where the replicas of a partition stand, preferred leader first: each on
// one of the incident's brokers, or on none (0). Where the order of followers is without
// effect, who asks lists those on the incident's brokers first, in ascending order.
type Class string // a byte a replica: "\x01\x00\x00" is led by the incident's broker 1

// An Outcome is what one simulated incident did to a partition of a class.
type Outcome struct {
	Writes Span   // for how long offered records waited for an acknowledgement, at most
	Reads  []Read // by group that reads the topic

	Leaderless, UnderReplicated, UnderMinISR, Unavailable time.Duration

	Shrunk   time.Duration // until the ISR lost a copy, from when on it is UnderReplicated
	Failover time.Duration // until another leader was registered; 0: none was needed

	// Tail is what the death of a leader costs by chance, beside LostAcked: each partition of
	// the class draws its own.
	Tail Tail

	// Records and changes, on average over the partitions of the class.
	LostAcked, Truncated, Phantom, Duplicated float64
	LostUnconfirmed                           float64 // sent with acks=0
	Clean, Unclean, Shrinks, Expands          float64
}

// A Read is what the readers of one group met. Each reader is on its own: one finds the
// new leader at once, another one after its back-off.
type Read struct {
	Readers    []Span // for how long a record waited, from when it was offered, for a reader that processes at once, at most
	Silences   []Span // for how long each reader had no answer, whether there was a record or not
	Lags       []Span // the last part of each reader's wait, in which it saw the waiting records as lag; may be empty
	Disordered float64

	// Unread is what readers had not read when their leader fell silent: each partition of the class draws
	// its own. It waits for as long as they have no answer.
	Unread Tail
}

// A Span is a time since the first fault's beginning; none has equal ends, and what never ends ends at
// scenario.Forever.
type Span struct{ From, To time.Duration }

// length is for how long it lasts: Forever where it has no end.
func (s Span) length() time.Duration {
	if s.To == scenario.Forever {
		return s.To
	}
	return s.To - s.From
}
