// Package tally is what one replication has counted, simulated or measured, and
// the one place that says which observations follow from it: their names, their
// labels, their order, and what an observation without a label pools.
package tally

import (
	"time"

	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/stats"
)

// Records are a producer's records by what became of them (design: the ledger).
type Records struct {
	Generated, Acked, Delivered                   int64
	LostAcked, LostBuffer, LostExpired            int64
	LostUnconfirmed, LostClientCrash              int64
	LostRetention, LostSkipped                    int64
	InFlight, Truncated, Phantom, DuplicatedWrite int64
}

// add adds other records.
func (r *Records) add(o *Records) {
	r.Generated += o.Generated
	r.Acked += o.Acked
	r.Delivered += o.Delivered
	r.LostAcked += o.LostAcked
	r.LostBuffer += o.LostBuffer
	r.LostExpired += o.LostExpired
	r.LostUnconfirmed += o.LostUnconfirmed
	r.LostClientCrash += o.LostClientCrash
	r.LostRetention += o.LostRetention
	r.LostSkipped += o.LostSkipped
	r.InFlight += o.InFlight
	r.Truncated += o.Truncated
	r.Phantom += o.Phantom
	r.DuplicatedWrite += o.DuplicatedWrite
}

// A Producer is a producer's part, over its instances.
type Producer struct {
	Records
	Bound   int64         // the most acknowledged records that the faults can have cost
	Latency *stats.Sketch // produce.latency in ns

	Throttled time.Duration // by its quota
}

// A Topic is a topic's part, over its partitions.
type Topic struct {
	Clean, Unclean, Shrinks, Expands int64
	Stall                            time.Duration // of the worst partition
	// Partition-time, summed.
	Leaderless, UnderReplicated, UnderMinISR, Unavailable time.Duration

	Failover  *stats.Sketch // leader.failover in ns
	Unelected time.Duration // the longest that a partition had waited for a new leader when the run ended
	// Recovering is true if the run ended while a replica was out of sync and its broker was not down permanently.
	// UnderReplicated is then a lower bound.
	Recovering bool
}

// A Read is what a group read of a topic.
type Read struct {
	Duplicated, Disordered int64
	Delivery               *stats.Sketch // delivery.latency in ns
	Fails                  bool          // the processing of some records does
	Retried, DeadLettered  int64
}

// A Group is a group's part.
type Group struct {
	Rebalances int64
	Pause      time.Duration // the longest
	Paused     bool          // there was one
	Peak       Peak

	LagRecords, LagTime, LagCommitted *stats.Sketch // weighted by ns; records, ns, records
	Members                           *stats.Sketch // weighted by ns
	MemberTime                        time.Duration
	NodeWait                          time.Duration // the longest
	NodeSeconds                       float64       // of its pool
	Throttled                         time.Duration // by its quota

	Reads []Read // as in its Topics in the Spec
}

// Requests are those of a caller, each with all its retries once, by what became of them.
type Requests struct {
	Total, Answered, Failed, Dropped, InFlight int64
	Latency                                    stats.Sketch // of those answered, in ns
	Age                                        stats.Sketch // view.age in ns
}

// add adds other requests.
func (r *Requests) add(o *Requests) {
	r.Total += o.Total
	r.Answered += o.Answered
	r.Failed += o.Failed
	r.Dropped += o.Dropped
	r.InFlight += o.InFlight
	r.Latency.Merge(&o.Latency)
	r.Age.Merge(&o.Age)
}

// A Service is a service's part: thread-seconds while there was load, and those of busy threads.
type Service struct{ Threads, Busy float64 }

// A Share is a part of a resource's time in use, if it is known.
type Share struct {
	Value float64
	Known bool
}

// A Broker is a broker's part.
type Broker struct {
	In, Out, Written *stats.Sketch // bytes/s
	Busiest          Share         // its busiest resource, while there was load
	Peak             Share         // the same in the busiest second
}

// A Resource is a kind of resource, and its use on the broker that uses it most.
type Resource struct {
	Name      string
	Use, Peak Share // on average, and in the busiest second
}

// A Sheet is what one replication has counted.
type Sheet struct {
	Spec      *scenario.Spec
	Load      time.Duration // how long writes were offered
	Producers []Producer    // as in Spec.Producers
	Bounded   bool          // their bounds are known
	Throttles bool          // and for how long they and groups were throttled
	Topics    []Topic       // as in Spec.Topics
	Groups    []Group       // as in Spec.Groups
	Brokers   []Broker      // broker 1..
	Requests  []Requests    // as in Spec.Requests
	Services  []Service     // as in Spec.Services
	Fencings  int64
	Busiest   Share // the busiest resource of the busiest broker, while there was load
	Peak      Share // the same in the busiest second
	Resources []Resource

	NodeSeconds float64 // of all nodes that members run on, while there was load
	Operations  Operations
}

// A Peak follows a group's lag for the time that it takes to drain.
type Peak struct {
	steady  int64 // the lag when the warm-up ends
	highest int64
	at      time.Duration
	drained time.Duration
	isBack  bool
	last    time.Duration // the latest sample
}

// Follow notes a group's lag at an instant since the start of the run: its peak,
// and when it is back at its steady level, which is at most a tenth of the peak
// above where it was when the warm-up ended. Until then, warming is true.
func (p *Peak) Follow(at time.Duration, lag int64, warming bool) {
	if p.last = at; warming {
		p.steady = lag
	}
	if lag > p.highest {
		p.highest, p.at, p.isBack = lag, at, false
		return
	}
	if !p.isBack && p.highest > 0 && lag <= p.steady+(p.highest-p.steady)/10 {
		p.drained, p.isBack = at, true
	}
}

// Drain is the time from the peak back to the steady level; false if there was no
// peak, or it was not back.
func (p *Peak) Drain() (time.Duration, bool) {
	if !p.isBack {
		return 0, false
	}
	return p.drained - p.at, true
}

// Elapsed is the time from the peak to the latest sample.
func (p *Peak) Elapsed() time.Duration { return p.last - p.at }

// Held reports whether there was a peak that has not drained.
func (p *Peak) Held() bool { return p.highest > 0 && !p.isBack }
