package plan

import (
	"time"

	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/unit"
)

// A Credit is a resource that gets more at the peak than it sustains.
type Credit struct {
	Resource  Resource
	Lasts     time.Duration // from full credit until it drops
	Sustained unit.ByteRate // to which it drops
}

// Credits are those of n brokers with a machine, while everything is there. How a machine saves
// for bursts is told in models/host (Bucket).
func (d *Demand) Credits(h *scenario.Hardware, n int) []Credit {
	t := d.Traffic(n, Whole)
	var all []Credit
	for _, x := range []struct {
		resource          Resource
		load, base, burst unit.ByteRate
		full              time.Duration // at burst
	}{
		{NetworkIn, t.In, h.NetworkBase, h.NetworkBurst, h.NetworkCredit},
		{NetworkOut, t.Out, h.NetworkBase, h.NetworkBurst, h.NetworkCredit},
		{DiskThroughput, t.Write, h.DiskWrite, h.DiskBurst, h.DiskCredit},
	} {
		if x.load <= x.base {
			continue
		}
		c := Credit{Resource: x.resource, Sustained: x.base}
		if x.load <= x.burst {
			c.Lasts = time.Duration(float64(x.full) * float64((x.burst-x.base)/(x.load-x.base)))
		}
		all = append(all, c)
	}
	return all
}
