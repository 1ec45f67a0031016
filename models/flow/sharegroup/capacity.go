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

// A capacityPlan divides the processing capacity of a share group's members among its partitions. Each step calls
// setRate for every member, setDemand and plan for every partition, and then allocate.
type capacityPlan struct {
	partitions []partitionPlan
	members    []memberPlan
	spec       *scenario.Group
}

// A partitionPlan holds the members of a partition and its deliveries.
type partitionPlan struct {
	members []int32
	// The remaining fields describe the current step, in records.
	backlog, arrivals, delivered float64
	pollRecords                  float64 // size of a fetch
	workers                      float64 // members that process the partition at the same time
	deliveriesPerRecord          float64
	hasStalledBatch              bool // see fetchPlan
	wanted                       float64
	limit                        Limit // what keeps wanted below the demand
}

// hasFallenBehind reports whether the step's arrivals were not all processed at their first delivery.
func (x partitionPlan) hasFallenBehind() bool {
	return x.delivered < x.arrivals-backlog.Epsilon || (x.arrivals > 0 && x.deliveriesPerRecord > 1)
}

// isStalled reports whether records arrive in the step, but none is delivered.
func (x partitionPlan) isStalled() bool { return x.arrivals > 0 && x.delivered == 0 }

// A memberPlan holds the partitions of a member and its capacity.
type memberPlan struct {
	partitions   []int32
	rate         float64 // records per second
	spare, offer float64 // unused capacity in the current step, and the part of it offered to each partition
}

// A fetchPlan describes the fetches of one partition in a step.
type fetchPlan struct {
	records        float64 // acquired by one fetch
	isStalledBatch bool    // the next fetch is a batch that grew beyond a poll during a write stall
	maxPerMember   int     // fetches from which a member can hold records at once
	maxRate        float64 // records per second that the broker or the object store delivers
}

// newCapacityPlan returns the capacity of a group whose members have no partitions yet.
func newCapacityPlan(spec *scenario.Group, partitions int) capacityPlan {
	return capacityPlan{
		partitions: make([]partitionPlan, partitions), members: make([]memberPlan, spec.MaxMembers()), spec: spec,
	}
}

// assign adds a member to a partition, or removes it.
func (c *capacityPlan) assign(v *rebalance.OwnershipChange) {
	x := &c.partitions[v.Partition]
	m := &c.members[v.Member]
	x.members = slices.DeleteFunc(x.members, func(i int32) bool { return i == v.Member })
	m.partitions = slices.DeleteFunc(m.partitions, func(p int32) bool { return p == v.Partition })
	if v.IsAssignment {
		x.members = append(x.members, v.Member)
		m.partitions = append(m.partitions, v.Partition)
	}
}

// setRate sets the records per second that a member can process in a step of the given seconds.
func (c *capacityPlan) setRate(member int32, rate, seconds float64) {
	c.members[member].rate = rate
	c.members[member].spare = rate * seconds
}

// setDemand sets the records that wait and arrive in a partition. It delivers none unless plan follows.
func (c *capacityPlan) setDemand(p int32, waiting, arrivals float64) {
	x := &c.partitions[p]
	*x = partitionPlan{members: x.members, backlog: waiting, arrivals: arrivals, deliveriesPerRecord: 1, pollRecords: 1}
}

// clearBacklog records that a partition has caught up.
func (c *capacityPlan) clearBacklog(p int32) { c.partitions[p].backlog = 0 }

// hasWorkers reports whether any member of a partition can process records.
func (c *capacityPlan) hasWorkers(p int32) bool {
	return slices.ContainsFunc(c.partitions[p].members, func(i int32) bool { return c.members[i].rate > 0 })
}

// FetchesInWindow returns how many fetches of the given size a partition's in-flight window holds, which is the most
// members that can process the partition at once.
func FetchesInWindow(config *scenario.ShareConfig, fetchRecords float64) float64 {
	return max(1, float64(config.MaxRecordLocks)/fetchRecords)
}

// plan determines how many deliveries a partition with workers can use in a step, and returns the duration of
// a poll. Its in-flight window has room for a limited number of fetches, and any further members are idle.
func (c *capacityPlan) plan(p int32, f fetchPlan, seconds float64) (pollSeconds float64) {
	x := &c.partitions[p]
	config := &c.spec.Config.Share
	members := 0.0
	rate := 0.0
	slowest := math.Inf(1)
	fetches := 0.0
	for _, i := range x.members {
		if m := &c.members[i]; m.rate > 0 {
			members++
			rate += m.rate
			slowest = min(slowest, m.rate)
			fetches += float64(min(len(m.partitions), f.maxPerMember))
		}
	}
	x.pollRecords = f.records
	x.hasStalledBatch = f.isStalledBatch
	fetchesInWindow := FetchesInWindow(config, x.pollRecords)
	pollSeconds = x.pollRecords * members / rate
	x.workers = min(members, fetchesInWindow)
	x.deliveriesPerRecord = share.ExpectedDeliveries(config, x.pollRecords, members/rate, fetches/members)
	// The window moves on when its oldest fetch is acknowledged, or the lock of a slow member expires.
	windowSeconds := max(pollSeconds, min(x.pollRecords/slowest, config.LockDuration.Seconds()+pollSeconds))
	maxRate := min(fetchesInWindow*x.pollRecords/windowSeconds, f.maxRate)
	x.wanted = min((x.backlog+x.arrivals)*x.deliveriesPerRecord, maxRate*seconds)
	switch {
	case x.wanted < maxRate*seconds:
	case maxRate == f.maxRate:
		x.limit = FetchRate
	case maxRate < rate:
		x.limit = InFlightWindow
	}
	return pollSeconds
}

// allocate determines how many records each partition delivers in the step that begins now. Members with one
// partition go first, because a member with several spends its time where records are waiting. canFetch is nil if
// every member can reach every leader.
func (c *capacityPlan) allocate(locks lockList, now sim.Time, canFetch func(member, p int32) bool) {
	for _, l := range locks {
		if x := &c.partitions[l.partition]; l.isHeld(now) && max(0, l.room) < x.wanted {
			x.wanted = max(0, l.room)
			x.limit = InFlightWindow
		}
	}
	const maxRounds = 10 // each round satisfies a partition of a member or uses up the member's capacity
	c.offer(1, canFetch)
	for range maxRounds {
		if !c.offer(len(c.partitions), canFetch) {
			break
		}
	}
}

// offer lets each member with at most maxPartitions divide its spare capacity evenly among those of them
// that want more. It reports whether any member had something to offer.
func (c *capacityPlan) offer(maxPartitions int, canFetch func(member, p int32) bool) (hasOffers bool) {
	for i := range c.members {
		m := &c.members[i]
		wanting := 0.0
		m.offer = 0
		if m.spare <= backlog.Epsilon || len(m.partitions) > maxPartitions {
			continue
		}
		for _, p := range m.partitions {
			if c.partitions[p].wanted > 0 && (canFetch == nil || canFetch(int32(i), p)) {
				wanting++
			}
		}
		if wanting > 0 {
			m.offer = m.spare / wanting
			hasOffers = true
		}
	}
	for p := 0; hasOffers && p < len(c.partitions); p++ {
		c.takeOffers(int32(p), canFetch)
	}
	return hasOffers
}

func (c *capacityPlan) takeOffers(p int32, canFetch func(member, p int32) bool) {
	x := &c.partitions[p]
	offered := 0.0
	for _, i := range x.members {
		if canFetch == nil || canFetch(i, p) {
			offered += c.members[i].offer
		}
	}
	taken := min(offered, x.wanted)
	if taken <= 0 {
		return
	}
	x.wanted -= taken
	x.delivered += taken / x.deliveriesPerRecord
	for _, i := range x.members {
		if canFetch == nil || canFetch(i, p) {
			c.members[i].spare -= c.members[i].offer * taken / offered
		}
	}
}

// limitTotal scales the step's deliveries down to the allowed total, and reports whether they exceeded it.
func (c *capacityPlan) limitTotal(allowed float64) bool {
	total := 0.0
	for p := range c.partitions {
		total += c.partitions[p].delivered
	}
	if total <= allowed {
		return false
	}
	for p := range c.partitions {
		c.partitions[p].delivered *= allowed / total
	}
	return true
}
