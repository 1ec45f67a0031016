package brokerload

import (
	"time"

	"github.com/kafkasim/kafkasim/models/host"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/unit"
)

// A BurstCredit holds the token buckets that let a machine exceed its baseline throughput: one for
// each network direction and one for the disk.
type BurstCredit struct{ InboundBucket, OutboundBucket, DiskBucket host.TokenBucket }

// NewBurstCredit returns the full token buckets of a machine.
func NewBurstCredit(h *scenario.Hardware) BurstCredit {
	newBucket := func(base, burst unit.ByteRate, duration time.Duration) host.TokenBucket {
		return host.NewTokenBucket(float64(base), float64(burst), float64(burst-base)*duration.Seconds())
	}
	link := newBucket(h.NetworkBase, h.NetworkBurst, h.NetworkCredit)
	return BurstCredit{link, link, newBucket(h.DiskWrite, h.DiskBurst, h.DiskCredit)}
}

// ChargeTraffic charges the given seconds of traffic to the burst credit and returns the utilization of
// each resource. A value above 1 means that the resource is overloaded.
func (c *BurstCredit) ChargeTraffic(t *Traffic, h *scenario.Hardware, seconds float64) [Resources]float64 {
	var use [Resources]float64
	use[host.CPU] = t.CPUUtilization(h)
	use[host.NetworkIn] = drawFromBucket(&c.InboundBucket, t.NetworkIn, seconds)
	use[host.NetworkOut] = drawFromBucket(&c.OutboundBucket, t.NetworkOut, seconds)
	use[host.DiskBusyTime] = drawFromBucket(&c.DiskBucket, t.DiskWriteEquivalent(h), seconds)
	return use
}

func drawFromBucket(b *host.TokenBucket, rate, seconds float64) float64 {
	share := b.SecondsToSpend(rate*seconds) / seconds
	if b.PeakRate > b.BaseRate {
		b.Advance(seconds, rate*seconds)
	}
	return share
}

// CanBurst reports whether a resource can temporarily exceed its baseline throughput.
func (c *BurstCredit) CanBurst(r host.Resource) bool {
	buckets := [Resources]*host.TokenBucket{
		host.NetworkIn: &c.InboundBucket, host.NetworkOut: &c.OutboundBucket, host.DiskBusyTime: &c.DiskBucket,
	}
	return buckets[r] != nil && buckets[r].PeakRate > buckets[r].BaseRate
}

// Capacity returns the rates that a machine can sustain for the given seconds.
func (c *BurstCredit) Capacity(h *scenario.Hardware, brokersWithSameHardware int, seconds float64) Amounts {
	capacity := Sustained(h, brokersWithSameHardware)
	capacity[host.NetworkIn] = c.InboundBucket.MaxAmountIn(seconds) / seconds
	capacity[host.NetworkOut] = c.OutboundBucket.MaxAmountIn(seconds) / seconds
	capacity[host.DiskBusyTime] = c.DiskBucket.MaxAmountIn(seconds) / seconds
	return capacity
}

// SpareCapacity returns the maximum additional rate in each direction that a machine can sustain
// for the given seconds on top of traffic t.
func (c *BurstCredit) SpareCapacity(t *Traffic, h *scenario.Hardware, seconds float64) Traffic {
	spare := c.Capacity(h, 1, seconds)
	for r, used := range t.Demand(h) {
		spare[r] -= used
	}
	return spare.MaxTraffic(h)
}

// MaxTraffic returns the highest rate in each direction for which the amounts suffice.
func (a Amounts) MaxTraffic(h *scenario.Hardware) Traffic {
	cpu := a[host.CPU] / h.CPUPerMB.Seconds() * 1e6
	return Traffic{
		NetworkIn:  min(cpu, a[host.NetworkIn]),
		NetworkOut: min(cpu, a[host.NetworkOut]),
		DiskWrite:  a[host.DiskBusyTime],
		DiskRead:   a[host.DiskBusyTime] * float64(h.DiskRead) / float64(h.DiskWrite),
	}
}

// backlogShare is the fraction of a saturated resource that the readers of a backlog get, because Kafka gives
// new records no priority. For disk reads, it is that of host.Disk. Elsewhere it is an estimate: replicas that catch
// up have about as many fetches in flight as those in the ISR, with the same size limits.
const backlogShare = 0.5

// BacklogCapacity is like SpareCapacity for replicas or consumers that catch up. They get at least backlogShare
// of each resource, even if traffic t needs it.
func (c *BurstCredit) BacklogCapacity(t *Traffic, h *scenario.Hardware, seconds float64) Traffic {
	available := c.Capacity(h, 1, seconds)
	for r, used := range t.Demand(h) {
		available[r] = max(available[r]-used, backlogShare*available[r])
	}
	return available.MaxTraffic(h)
}

// Contended returns the amounts that catch-up traffic takes from resources that are then too small for the regular
// traffic. The amounts of the other resources are 0.
func (c *BurstCredit) Contended(catchUp, regular *Traffic, h *scenario.Hardware, seconds float64) (taken Amounts) {
	capacity := c.Capacity(h, 1, seconds)
	needed := regular.Demand(h)
	for r, amount := range catchUp.Demand(h) {
		first := 0.0
		if host.Resource(r) == host.DiskBusyTime { // Reads get their share first, and all writes divide the rest.
			first = min(amount-catchUp.DiskWrite, backlogShare*capacity[r])
			amount = catchUp.DiskWrite
		}
		amount = first + min(amount, backlogShare*(capacity[r]-first))
		if amount+needed[r] > capacity[r] {
			taken[r] = amount
		}
	}
	return taken
}
