package flow

import (
	"time"

	"github.com/kafkasim/kafkasim/models/host"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios/diag"
	"github.com/kafkasim/kafkasim/sim"
	"github.com/kafkasim/kafkasim/sim/format"
)

// overloadStats counts, for each resource, the brokers whose demand exceeds their capacity once any
// burst credit is used up.
type overloadStats [resourcesPerBroker]struct {
	brokers        int
	firstAt        sim.Time
	hadBurstCredit bool
}

// add counts one broker whose resource is first overloaded at the given time.
func (o *overloadStats) add(resource int, at sim.Time, hadBurstCredit bool) {
	x := &o[resource]
	if x.brokers == 0 || at < x.firstAt {
		x.firstAt = at
	}
	x.brokers, x.hadBurstCredit = x.brokers+1, x.hadBurstCredit || hadBurstCredit
}

// warnings returns one warning per overloaded resource, made by newWarning. Times are rounded so
// that replications produce the same text.
func (o *overloadStats) warnings(newWarning func(brokers int, resource, onset string) diag.Warning) []diag.Warning {
	var warnings []diag.Warning
	for r := range o {
		x := &o[r]
		if x.brokers == 0 {
			continue
		}
		onset := ""
		if at := format.CoarseDuration(time.Duration(x.firstAt)); at != "" {
			onset += ", first about " + at + " into the run"
		}
		if x.hadBurstCredit {
			onset += ", after their burst credits run out"
		}
		warnings = append(warnings, newWarning(x.brokers, host.Resource(r).String(), onset))
	}
	return warnings
}

// reportOverloads stores which resources the regular traffic overloaded, and warns about them.
func (o *overloadSimulator) reportOverloads() {
	var stats overloadStats
	sm := o.sm
	sm.overloadedResourcesByBroker = make([][resourcesPerBroker]bool, len(o.resources.indexes))
	for b := range o.resources.indexes {
		for kind, i := range o.resources.indexes[b] {
			if r := &o.resources.all[i]; r.overloadedAt != sim.Never {
				sm.overloadedResourcesByBroker[b][kind] = true
				stats.add(kind, r.overloadedAt, r.bucket.Capacity > 0 && r.overloadedAt > 0)
			}
		}
	}
	sm.warnings = append(sm.warnings, stats.warnings(result.OverloadWarning)...)
}
