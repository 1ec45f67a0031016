package overload

import (
	"time"

	"github.com/kafkasim/kafkasim/models/brokerload"
	"github.com/kafkasim/kafkasim/models/host"
	"github.com/kafkasim/kafkasim/models/kafka"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios/diag"
	"github.com/kafkasim/kafkasim/sim"
	"github.com/kafkasim/kafkasim/sim/format"
)

// Stats counts, for each resource, the brokers whose demand exceeds their capacity once any
// burst credit is used up.
type Stats [brokerload.Resources]struct {
	brokers        int
	firstAt        sim.Time
	hadBurstCredit bool
}

// Add counts one broker whose resource is first overloaded at the given time.
func (o *Stats) Add(resource int, at sim.Time, hadBurstCredit bool) {
	x := &o[resource]
	if x.brokers == 0 || at < x.firstAt {
		x.firstAt = at
	}
	x.brokers++
	x.hadBurstCredit = x.hadBurstCredit || hadBurstCredit
}

// Warnings returns one warning per overloaded resource, made by newWarning. Times are rounded so
// that replications produce the same text.
func (o *Stats) Warnings(newWarning func(brokers int, resource, onset string) diag.Warning) []diag.Warning {
	const minShownOnset = 5 * time.Second
	var warnings []diag.Warning
	for r := range o {
		x := &o[r]
		if x.brokers == 0 {
			continue
		}
		onset := ""
		if at := time.Duration(x.firstAt); at >= minShownOnset {
			onset += ", first about " + format.RoundedDuration(at) + " into the run"
		}
		if x.hadBurstCredit {
			onset += ", after their burst credits run out"
		}
		warnings = append(warnings, newWarning(x.brokers, host.Resource(r).String(), onset))
	}
	return warnings
}

// reportOverloads stores which resources the regular traffic overloaded, and warns about them.
func (st *Stage) reportOverloads(rs *brokerResources) {
	var stats Stats
	st.overloadedResourcesByBroker = make([][brokerload.Resources]bool, len(rs.indexes))
	for b := range rs.indexes {
		for kind, i := range rs.indexes[b] {
			if r := &rs.all[i]; r.overloadedAt != sim.Never {
				st.overloadedResourcesByBroker[b][kind] = true
				stats.Add(kind, r.overloadedAt, r.bucket.Capacity > 0 && r.overloadedAt > 0)
			}
		}
	}
	st.Warn(stats.Warnings(result.OverloadWarning)...)
}

// Overloads returns the resources that the regular traffic of the run overloaded.
func (st *Stage) Overloads() (all []result.Overload) {
	names := [brokerload.Resources]string{
		host.CPU: "cpu", host.NetworkIn: "network", host.NetworkOut: "network", host.DiskBusyTime: "disk",
	}
	for b, isOverloaded := range st.overloadedResourcesByBroker {
		c := st.Cluster.ClusterOf(kafka.BrokerID(b + 1))
		for r, name := range names {
			if isOverloaded[r] {
				all = append(all, result.Overload{Cluster: c, Broker: b - st.Cluster.BrokerIDOffset(c), Resource: name})
			}
		}
	}
	return all
}
