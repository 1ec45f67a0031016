package sizing

import (
	"time"

	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/unit"
)

// A BurstLimit describes a resource whose peak load exceeds its sustained rate, so that it depends
// on burst credit.
type BurstLimit struct {
	Resource      Resource
	BurstDuration time.Duration // time from full credit until the resource is throttled
	SustainedRate unit.ByteRate // throughput of the resource after its burst credit runs out
}

// BurstLimits returns the resources that depend on burst credit in a healthy cluster of n brokers
// with hardware h. host.TokenBucket describes how burst credit works.
func (d *Demand) BurstLimits(h *scenario.Hardware, n int) []BurstLimit {
	t := d.TrafficPerBroker(n, Healthy)
	var all []BurstLimit
	for _, x := range []struct {
		resource           Resource
		load, base, burst  unit.ByteRate
		fullCreditDuration time.Duration // how long full credit lasts at the burst rate
	}{
		{NetworkIn, t.NetworkIn, h.NetworkBase, h.NetworkBurst, h.NetworkCredit},
		{NetworkOut, t.NetworkOut, h.NetworkBase, h.NetworkBurst, h.NetworkCredit},
		{DiskThroughput, t.DiskWrite, h.DiskWrite, h.DiskBurst, h.DiskCredit},
	} {
		if x.load <= x.base {
			continue
		}
		c := BurstLimit{Resource: x.resource, SustainedRate: x.base}
		if x.load <= x.burst {
			c.BurstDuration = time.Duration(float64(x.fullCreditDuration) * float64((x.burst-x.base)/(x.load-x.base)))
		}
		all = append(all, c)
	}
	return all
}
