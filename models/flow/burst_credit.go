package flow

import (
	"time"

	"github.com/kafkasim/kafkasim/models/host"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/unit"
)

// A burstCredit holds the token buckets that let a machine exceed its baseline throughput: one for
// each network direction and one for the disk.
type burstCredit struct{ in, out, disk host.TokenBucket }

func newBurstCredit(h *scenario.Hardware) burstCredit {
	newBucket := func(base, burst unit.ByteRate, lasts time.Duration) host.TokenBucket {
		return host.NewTokenBucket(float64(base), float64(burst), float64(burst-base)*lasts.Seconds())
	}
	link := newBucket(h.NetworkBase, h.NetworkBurst, h.NetworkCredit)
	return burstCredit{link, link, newBucket(h.DiskWrite, h.DiskBurst, h.DiskCredit)}
}

// spend charges the given seconds of traffic to the burst credit and returns the utilization of
// each resource. A value above 1 means that the resource is overloaded.
func (c *burstCredit) spend(t *traffic, h *scenario.Hardware, seconds float64) [4]float64 {
	var use [4]float64
	use[host.CPU] = (h.CPUIdle + (t.in+t.out)/1e6*h.CPUPerMB.Seconds()) / float64(max(1, h.Cores))
	use[host.NetworkIn] = drawFromBucket(&c.in, t.in, seconds)
	use[host.NetworkOut] = drawFromBucket(&c.out, t.out, seconds)
	use[host.DiskTime] = drawFromBucket(&c.disk, t.diskWriteEquivalent(h), seconds)
	return use
}

func drawFromBucket(b *host.TokenBucket, rate, seconds float64) float64 {
	share := b.SecondsFor(rate*seconds) / seconds
	if b.Peak > b.Base {
		b.Advance(seconds, rate*seconds)
	}
	return share
}

// canBurst reports whether a resource can temporarily exceed its baseline throughput.
func (c *burstCredit) canBurst(r host.Resource) bool {
	buckets := [4]*host.TokenBucket{host.NetworkIn: &c.in, host.NetworkOut: &c.out, host.DiskTime: &c.disk}
	return buckets[r] != nil && buckets[r].Peak > buckets[r].Base
}

// spareCapacity returns the maximum additional rate in each direction that a machine can sustain
// for the given seconds on top of traffic t.
func (c *burstCredit) spareCapacity(t *traffic, h *scenario.Hardware, seconds float64) traffic {
	cpu := (float64(h.Cores)-h.CPUIdle)/h.CPUPerMB.Seconds()*1e6 - t.in - t.out
	disk := c.disk.MaxAmountIn(seconds)/seconds - t.diskWriteEquivalent(h)
	return traffic{
		in: min(cpu, c.in.MaxAmountIn(seconds)/seconds-t.in), out: min(cpu, c.out.MaxAmountIn(seconds)/seconds-t.out),
		written: disk, read: disk * float64(h.DiskRead) / float64(h.DiskWrite),
	}
}

// readCapacity returns the bytes/s that a disk can read for the given seconds on top of traffic t.
// Reads get the capacity that writes leave free, and at least half of the disk, as in host.Disk's
// model of Linux.
func (c *burstCredit) readCapacity(t *traffic, h *scenario.Hardware, seconds float64) float64 {
	return max(c.spareCapacity(t, h, seconds).read, c.disk.MaxAmountIn(seconds)/seconds/2*float64(h.DiskRead)/float64(h.DiskWrite))
}
