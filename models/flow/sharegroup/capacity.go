// Package sharegroup holds the parts of a share group that do not depend on how its backlog is stored. Each
// changes only its own state.
//
//   - capacity.go owns the assignment, and divides the members' capacity among the partitions.
//   - locks.go owns the records that stopped members have acquired.
//   - collapse.go decides when a busy partition gets a random backlog. It reads samples of the batch model.
//   - state.go returns the outages during which the group's state cannot be written. It reads the broker
//     faults, the placement of replicas and, from the incidents, when a partition's next record arrives.
package sharegroup

import (
	"math"
	"slices"

	"github.com/kafkasim/kafkasim/models/flow/backlog"
	"github.com/kafkasim/kafkasim/models/flow/rebalance"
	"github.com/kafkasim/kafkasim/models/kafka/share"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
)

// A Capacity divides the processing capacity of a share group's members among its partitions. Each step calls
// SetRate for every member, SetDemand and Plan for every partition, and then Allocate.
type Capacity struct {
	Partitions []Partition // read-only
	Members    []Member    // read-only
	spec       *scenario.Group
}

// A Partition holds the members of a partition and its deliveries.
type Partition struct {
	Members []int32
	// The remaining fields describe the current step, in records.
	Backlog, Arrivals, Delivered float64
	PollRecords                  float64 // size of a fetch
	Workers                      float64 // members that process the partition at the same time
	DeliveriesPerRecord          float64
	HasStalledBatch              bool // see Fetch
	wanted                       float64
}

// HasFallenBehind reports whether the step's arrivals were not all processed at their first delivery.
func (x Partition) HasFallenBehind() bool {
	return x.Delivered < x.Arrivals-backlog.Epsilon || x.Arrivals > 0 && x.DeliveriesPerRecord > 1
}

// IsStalled reports whether records arrive in the step, but none is delivered.
func (x Partition) IsStalled() bool { return x.Arrivals > 0 && x.Delivered == 0 }

// A Member holds the partitions of a member and its capacity.
type Member struct {
	Partitions   []int32
	Rate         float64 // records per second
	spare, offer float64 // unused capacity in the current step, and the part of it offered to each partition
}

// A Fetch describes the fetches of one partition in a step.
type Fetch struct {
	Records        float64 // acquired by one fetch
	IsStalledBatch bool    // the next fetch is a batch that grew beyond a poll during a write stall
	MaxPerMember   int     // fetches from which a member can hold records at once
	MaxRate        float64 // records per second that the broker or the object store delivers
}

// NewCapacity returns the capacity of a group whose members have no partitions yet.
func NewCapacity(spec *scenario.Group, partitions int) Capacity {
	return Capacity{Partitions: make([]Partition, partitions), Members: make([]Member, spec.MaxMembers()), spec: spec}
}

// Assign adds a member to a partition, or removes it.
func (c *Capacity) Assign(v *rebalance.OwnershipChange) {
	x, m := &c.Partitions[v.Partition], &c.Members[v.Member]
	x.Members = slices.DeleteFunc(x.Members, func(i int32) bool { return i == v.Member })
	m.Partitions = slices.DeleteFunc(m.Partitions, func(p int32) bool { return p == v.Partition })
	if v.IsAssignment {
		x.Members, m.Partitions = append(x.Members, v.Member), append(m.Partitions, v.Partition)
	}
}

// SetRate sets the records per second that a member can process in a step of the given seconds.
func (c *Capacity) SetRate(member int32, rate, seconds float64) {
	c.Members[member].Rate, c.Members[member].spare = rate, rate*seconds
}

// SetDemand sets the records that wait and arrive in a partition. It delivers none unless Plan follows.
func (c *Capacity) SetDemand(p int32, waiting, arrivals float64) {
	x := &c.Partitions[p]
	*x = Partition{Members: x.Members, Backlog: waiting, Arrivals: arrivals, DeliveriesPerRecord: 1, PollRecords: 1}
}

// ClearBacklog records that a partition has caught up.
func (c *Capacity) ClearBacklog(p int32) { c.Partitions[p].Backlog = 0 }

// HasWorkers reports whether any member of a partition can process records.
func (c *Capacity) HasWorkers(p int32) bool {
	return slices.ContainsFunc(c.Partitions[p].Members, func(i int32) bool { return c.Members[i].Rate > 0 })
}

// Plan determines how many deliveries a partition with workers can use in a step, and returns the duration of
// a poll. Its in-flight window has room for a limited number of fetches, and any further members are idle.
func (c *Capacity) Plan(p int32, f Fetch, seconds float64) (pollSeconds float64) {
	x, config := &c.Partitions[p], &c.spec.Config.Share
	members, rate, slowest, fetches := 0.0, 0.0, math.Inf(1), 0.0
	for _, i := range x.Members {
		if m := &c.Members[i]; m.Rate > 0 {
			members, rate, slowest = members+1, rate+m.Rate, min(slowest, m.Rate)
			fetches += float64(min(len(m.Partitions), f.MaxPerMember))
		}
	}
	x.PollRecords, x.HasStalledBatch = f.Records, f.IsStalledBatch
	fetchesInWindow, pollSeconds := max(1, float64(config.MaxRecordLocks)/x.PollRecords), x.PollRecords*members/rate
	x.Workers = min(members, fetchesInWindow)
	x.DeliveriesPerRecord = share.ExpectedDeliveries(config, x.PollRecords, members/rate, fetches/members)
	// The window moves on when its oldest fetch is acknowledged, or the lock of a slow member expires.
	windowSeconds := max(pollSeconds, min(x.PollRecords/slowest, config.LockDuration.Seconds()+pollSeconds))
	maxRate := min(fetchesInWindow*x.PollRecords/windowSeconds, f.MaxRate)
	x.wanted = min((x.Backlog+x.Arrivals)*x.DeliveriesPerRecord, maxRate*seconds)
	return pollSeconds
}

// Allocate determines how many records each partition delivers in the step that begins now. Members with one
// partition go first, because a member with several spends its time where records are waiting. canFetch is nil if
// every member can reach every leader.
func (c *Capacity) Allocate(locks Locks, now sim.Time, canFetch func(member, p int32) bool) {
	for _, l := range locks {
		if x := &c.Partitions[l.Partition]; l.isHeld(now) {
			x.wanted = min(x.wanted, max(0, l.Room))
		}
	}
	const maxRounds = 10 // each round satisfies a partition of a member or uses up the member's capacity
	c.offer(1, canFetch)
	for range maxRounds {
		if !c.offer(len(c.Partitions), canFetch) {
			break
		}
	}
}

// offer lets each member with at most maxPartitions divide its spare capacity evenly among those of them
// that want more. It reports whether any member had something to offer.
func (c *Capacity) offer(maxPartitions int, canFetch func(member, p int32) bool) (hasOffers bool) {
	for i := range c.Members {
		m, wanting := &c.Members[i], 0.0
		if m.offer = 0; m.spare <= backlog.Epsilon || len(m.Partitions) > maxPartitions {
			continue
		}
		for _, p := range m.Partitions {
			if c.Partitions[p].wanted > 0 && (canFetch == nil || canFetch(int32(i), p)) {
				wanting++
			}
		}
		if wanting > 0 {
			m.offer, hasOffers = m.spare/wanting, true
		}
	}
	for p := 0; hasOffers && p < len(c.Partitions); p++ {
		c.takeOffers(int32(p), canFetch)
	}
	return hasOffers
}

func (c *Capacity) takeOffers(p int32, canFetch func(member, p int32) bool) {
	x, offered := &c.Partitions[p], 0.0
	for _, i := range x.Members {
		if canFetch == nil || canFetch(i, p) {
			offered += c.Members[i].offer
		}
	}
	taken := min(offered, x.wanted)
	if taken <= 0 {
		return
	}
	x.wanted, x.Delivered = x.wanted-taken, x.Delivered+taken/x.DeliveriesPerRecord
	for _, i := range x.Members {
		if canFetch == nil || canFetch(i, p) {
			c.Members[i].spare -= c.Members[i].offer * taken / offered
		}
	}
}

// LimitTotal scales the step's deliveries down to the allowed total, and reports whether they exceeded it.
func (c *Capacity) LimitTotal(allowed float64) bool {
	total := 0.0
	for p := range c.Partitions {
		total += c.Partitions[p].Delivered
	}
	if total <= allowed {
		return false
	}
	for p := range c.Partitions {
		c.Partitions[p].Delivered *= allowed / total
	}
	return true
}
