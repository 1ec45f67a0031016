package catchup

import (
	"math"
	"slices"
)

// A bandwidthBudget holds the remaining capacity of one resource in the current step, in bytes/s.
type bandwidthBudget struct {
	remainingBytesPerSecond float64
	competingReplicas       int // number of replicas that want more bandwidth
}

// These constants index bandwidthDemand.budgets. Each identifies one resource whose bandwidth a
// replica needs to catch up.
const (
	sourceNetworkBudget     = iota
	destinationBrokerBudget // network and disk of the receiving broker
	fetcherThreadBudget
	sourceDiskBudget
	leaderThrottleBudget
	followerThrottleBudget
	budgetKindCount
)

// A bandwidthDemand is a lagging replica's request for bandwidth, with the resources that it uses.
type bandwidthDemand struct {
	*laggingReplica
	partition int32
	limits    *copyLimits // those of the replica's job
	// remaining bandwidth of each resource; nil if the replica does not use the resource
	budgets            [budgetKindCount]*bandwidthBudget
	fetchRateIncrement float64
}

// divideBandwidthFairly gives all lagging replicas equal shares of each resource, and then
// redistributes the unused bandwidth. A few rounds approximate max-min fairness closely enough.
func divideBandwidthFairly(demands []bandwidthDemand) {
	const rounds = 4
	for range rounds {
		for i := range demands {
			demands[i].registerWithBudgets()
		}
		for i := range demands {
			demands[i].limitToFairShare()
		}
		served := false
		for i := range demands {
			demands[i].grantFetchRateIncrement()
			served = served || demands[i].fetchRateIncrement > 0
		}
		if !served {
			return
		}
	}
}

// isThrottled reports whether a replication throttle, on the leader or the follower, limits the
// replica's fetch rate.
func (d *bandwidthDemand) isThrottled() bool {
	leader := d.budgets[leaderThrottleBudget]
	follower := d.budgets[followerThrottleBudget]
	return leader != nil &&
		min(leader.remainingBytesPerSecond, follower.remainingBytesPerSecond) <= d.fetchBytesPerSecond
}

// registerWithBudgets adds the demand to the count of replicas that compete for each of its
// resources. It does nothing if one of these resources is exhausted.
func (d *bandwidthDemand) registerWithBudgets() {
	d.fetchRateIncrement = 0
	if slices.ContainsFunc(d.budgets[:], func(b *bandwidthBudget) bool {
		return b != nil && b.remainingBytesPerSecond < 1
	}) {
		return
	}
	d.fetchRateIncrement = math.Inf(1)
	for _, b := range d.budgets {
		if b != nil {
			b.competingReplicas++
		}
	}
}

// limitToFairShare caps the bandwidth that a replica gains in this allocation round at an equal
// share of the scarcest resource that it uses.
func (d *bandwidthDemand) limitToFairShare() {
	for _, b := range d.budgets {
		if b != nil && d.fetchRateIncrement > 0 {
			d.fetchRateIncrement = min(d.fetchRateIncrement, b.remainingBytesPerSecond/float64(b.competingReplicas))
		}
	}
}

// grantFetchRateIncrement raises the replica's fetch rate by fetchRateIncrement, and subtracts that bandwidth
// from each resource that the replica uses.
func (d *bandwidthDemand) grantFetchRateIncrement() {
	d.fetchBytesPerSecond += d.fetchRateIncrement
	for _, b := range d.budgets {
		if b != nil {
			b.remainingBytesPerSecond -= d.fetchRateIncrement
			b.competingReplicas = 0
		}
	}
}
