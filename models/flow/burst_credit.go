package flow

import (
	"time"

	"github.com/kafkasim/kafkasim/models/host"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/unit"
)

// A burstCredit holds the token buckets that let a machine exceed its baseline throughput: one for
// each network direction and one for the disk.
type burstCredit struct{ inboundBucket, outboundBucket, diskBucket host.TokenBucket }

func newBurstCredit(h *scenario.Hardware) burstCredit {
	newBucket := func(base, burst unit.ByteRate, duration time.Duration) host.TokenBucket {
		return host.NewTokenBucket(float64(base), float64(burst), float64(burst-base)*duration.Seconds())
	}
	link := newBucket(h.NetworkBase, h.NetworkBurst, h.NetworkCredit)
	return burstCredit{link, link, newBucket(h.DiskWrite, h.DiskBurst, h.DiskCredit)}
}

// chargeTraffic charges the given seconds of traffic to the burst credit and returns the utilization of
// each resource. A value above 1 means that the resource is overloaded.
func (c *burstCredit) chargeTraffic(t *traffic, h *scenario.Hardware, seconds float64) [4]float64 {
	var use [4]float64
	use[host.CPU] = t.cpuUtilization(h)
	use[host.NetworkIn] = drawFromBucket(&c.inboundBucket, t.networkIn, seconds)
	use[host.NetworkOut] = drawFromBucket(&c.outboundBucket, t.networkOut, seconds)
	use[host.DiskBusyTime] = drawFromBucket(&c.diskBucket, t.diskWriteEquivalent(h), seconds)
	return use
}

func drawFromBucket(b *host.TokenBucket, rate, seconds float64) float64 {
	share := b.SecondsToSpend(rate*seconds) / seconds
	if b.PeakRate > b.BaseRate {
		b.Advance(seconds, rate*seconds)
	}
	return share
}

// canBurst reports whether a resource can temporarily exceed its baseline throughput.
func (c *burstCredit) canBurst(r host.Resource) bool {
	buckets := [4]*host.TokenBucket{host.NetworkIn: &c.inboundBucket, host.NetworkOut: &c.outboundBucket, host.DiskBusyTime: &c.diskBucket}
	return buckets[r] != nil && buckets[r].PeakRate > buckets[r].BaseRate
}

// spareCapacity returns the maximum additional rate in each direction that a machine can sustain
// for the given seconds on top of traffic t.
func (c *burstCredit) spareCapacity(t *traffic, h *scenario.Hardware, seconds float64) traffic {
	cpu := (float64(h.Cores)-h.CPUIdle)/h.CPUPerMB.Seconds()*1e6 - t.networkIn - t.networkOut
	disk := c.diskBucket.MaxAmountIn(seconds)/seconds - t.diskWriteEquivalent(h)
	return traffic{
		networkIn: min(cpu, c.inboundBucket.MaxAmountIn(seconds)/seconds-t.networkIn), networkOut: min(cpu, c.outboundBucket.MaxAmountIn(seconds)/seconds-t.networkOut),
		diskWrite: disk, diskRead: disk * float64(h.DiskRead) / float64(h.DiskWrite),
	}
}

// readCapacity returns the bytes/s that a disk can read for the given seconds on top of traffic t.
// Reads get the capacity that writes leave free, and at least half of the disk, as in host.Disk's
// model of Linux.
func (c *burstCredit) readCapacity(t *traffic, h *scenario.Hardware, seconds float64) float64 {
	return max(c.spareCapacity(t, h, seconds).diskRead, c.diskBucket.MaxAmountIn(seconds)/seconds/2*float64(h.DiskRead)/float64(h.DiskWrite))
}
