package flow

import (
	"time"

	"github.com/kafkasim/kafkasim/models/host"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/unit"
)

// A credit is what a machine has saved to be faster than it always can: its network, each
// way, and its disk.
type credit struct{ in, out, disk host.Bucket }

func newCredit(h *scenario.Hardware) credit {
	saved := func(base, burst unit.ByteRate, lasts time.Duration) host.Bucket {
		return host.NewBucket(float64(base), float64(burst), float64(burst-base)*lasts.Seconds())
	}
	link := saved(h.NetworkBase, h.NetworkBurst, h.NetworkCredit)
	return credit{link, link, saved(h.DiskWrite, h.DiskBurst, h.DiskCredit)}
}

// spend takes a traffic of some seconds out of the credit, and returns the share of that time
// in which each resource works: above 1 it gets more than it can do.
func (c *credit) spend(t *traffic, h *scenario.Hardware, seconds float64) [4]float64 {
	var use [4]float64
	use[host.CPU] = (h.CPUIdle + (t.in+t.out)/1e6*h.CPUPerMB.Seconds()) / float64(max(1, h.Cores))
	use[host.NetworkIn] = pay(&c.in, t.in, seconds)
	use[host.NetworkOut] = pay(&c.out, t.out, seconds)
	use[host.DiskTime] = pay(&c.disk, t.onDisk(h), seconds)
	return use
}

func pay(b *host.Bucket, rate, seconds float64) float64 {
	share := b.Time(rate*seconds) / seconds
	if b.Peak > b.Base {
		b.Pass(seconds, rate*seconds)
	}
	return share
}

// bursts reports whether a resource can do more for a while than always.
func (c *credit) bursts(r host.Resource) bool {
	buckets := [4]*host.Bucket{host.NetworkIn: &c.in, host.NetworkOut: &c.out, host.DiskTime: &c.disk}
	return buckets[r] != nil && buckets[r].Peak > buckets[r].Base
}

// room is the most of each direction that a machine can do for some seconds beside a traffic.
func (c *credit) room(t *traffic, h *scenario.Hardware, seconds float64) traffic {
	cpu := (float64(h.Cores)-h.CPUIdle)/h.CPUPerMB.Seconds()*1e6 - t.in - t.out
	disk := c.disk.Amount(seconds)/seconds - t.onDisk(h)
	return traffic{
		in: min(cpu, c.in.Amount(seconds)/seconds-t.in), out: min(cpu, c.out.Amount(seconds)/seconds-t.out),
		written: disk, read: disk * float64(h.DiskRead) / float64(h.DiskWrite),
	}
}

// reads is how many bytes a second a disk gives readers for some seconds beside a traffic: what
// writing leaves, and half of it in any case, as host.Disk has it of Linux.
func (c *credit) reads(t *traffic, h *scenario.Hardware, seconds float64) float64 {
	return max(c.room(t, h, seconds).read, c.disk.Amount(seconds)/seconds/2*float64(h.DiskRead)/float64(h.DiskWrite))
}
