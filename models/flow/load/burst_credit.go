package load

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
func (c *BurstCredit) ChargeTraffic(t *Traffic, h *scenario.Hardware, seconds float64) [4]float64 {
	var use [4]float64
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
	buckets := [4]*host.TokenBucket{
		host.NetworkIn: &c.InboundBucket, host.NetworkOut: &c.OutboundBucket, host.DiskBusyTime: &c.DiskBucket,
	}
	return buckets[r] != nil && buckets[r].PeakRate > buckets[r].BaseRate
}

// SpareCapacity returns the maximum additional rate in each direction that a machine can sustain
// for the given seconds on top of traffic t.
func (c *BurstCredit) SpareCapacity(t *Traffic, h *scenario.Hardware, seconds float64) Traffic {
	cpu := (float64(h.Cores)-h.CPUIdle)/h.CPUPerMB.Seconds()*1e6 - t.NetworkIn - t.NetworkOut
	disk := c.DiskBucket.MaxAmountIn(seconds)/seconds - t.DiskWriteEquivalent(h)
	return Traffic{
		NetworkIn:  min(cpu, c.InboundBucket.MaxAmountIn(seconds)/seconds-t.NetworkIn),
		NetworkOut: min(cpu, c.OutboundBucket.MaxAmountIn(seconds)/seconds-t.NetworkOut),
		DiskWrite:  disk, DiskRead: disk * float64(h.DiskRead) / float64(h.DiskWrite),
	}
}

// ReadCapacity returns the bytes/s that a disk can read for the given seconds on top of traffic t.
// Reads get the capacity that writes leave free, and at least half of the disk, as in host.Disk's
// model of Linux.
func (c *BurstCredit) ReadCapacity(t *Traffic, h *scenario.Hardware, seconds float64) float64 {
	halfOfDisk := c.DiskBucket.MaxAmountIn(seconds) / seconds / 2 * float64(h.DiskRead) / float64(h.DiskWrite)
	return max(c.SpareCapacity(t, h, seconds).DiskRead, halfOfDisk)
}
