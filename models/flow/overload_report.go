package flow

import (
	"fmt"
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/flow/classify"
	"github.com/kafkasim/kafkasim/models/host"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios/diag"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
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
		if at := formatRoughTime(time.Duration(x.firstAt)); at != "" {
			onset += ", first about " + at + " into the run"
		}
		if x.hadBurstCredit {
			onset += ", after their burst credits run out"
		}
		warnings = append(warnings, newWarning(x.brokers, host.Resource(r).String(), onset))
	}
	return warnings
}

// formatRoughTime formats a time with one or two significant digits, or returns "" if it rounds to 0.
func formatRoughTime(at time.Duration) string {
	switch {
	case at >= 45*time.Minute:
		return fmt.Sprintf("%g h", at.Round(30*time.Minute).Hours())
	case at >= 5*time.Minute:
		return fmt.Sprintf("%g min", at.Round(5*time.Minute).Minutes())
	case at >= time.Minute:
		return fmt.Sprintf("%g min", at.Round(time.Minute).Minutes())
	case at >= 5*time.Second:
		return fmt.Sprintf("%g s", at.Round(10*time.Second).Seconds())
	}
	return ""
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

// overloadApproximations returns the limitations that apply if the mean load of a cluster's brokers
// can exceed their capacity, with all brokers up or after the loss of a zone.
func (p *precomputedScenario) overloadApproximations() []approximation {
	applies, available := false, 1.0
	if slices.ContainsFunc(p.spec.Faults, func(f scenario.Fault) bool { return f.Kind == scenario.RackLoss }) {
		available = 2.0 / 3
	}
	streams := slices.Clone(p.streams)
	for i := range streams { // Any run may fail over to a standby topic.
		streams[i].IsRerouted = streams[i].IsRerouted && p.spec.Producers[streams[i].ProducerIndex].Standby == nil
	}
	for c := range p.spec.Clusters {
		applies = applies || p.peakLoadInBrokers(streams, c) > available*float64(len(p.spec.Clusters[c].Brokers))
	}
	return []approximation{
		{
			applies: applies,
			metrics: []string{"produce.latency", "produce.stall", "delivery.latency", "lag.time", "lag.records", "records.lost.buffer"},
			reason:  "The load can exceed the brokers' sustained capacity. The model divides that capacity evenly and ignores request timeouts and retries.",
		},
		{
			applies: applies, metrics: []string{"produce.stall"}, factor: 3,
			reason: "The stalls of an overloaded broker depend on the order in which it serves its connections.",
		},
		{
			applies: applies, bias: result.TooLow, metrics: []string{"records.lost.buffer", "records.lost.expired"},
			reason: "The model uses saturated network links fully. In the batch model, a link that is saturated in both directions carries 10 to 25 % less.",
		},
		{
			applies: applies || slices.ContainsFunc(p.spec.Faults, func(f scenario.Fault) bool { return classify.IsDegradation(&f) }),
			metrics: []string{"produce.stall", "records.acked", "records.phantom"},
			reason:  "If a backlog reaches delivery.timeout.ms, batches also expire in flight. How many are still acknowledged is an estimate.",
		},
		{
			applies: applies && p.keysByTopic != nil, metrics: []string{"produce.latency", "records.lost.buffer", "records.lost.expired"},
			reason: "A busy log cleaner is assumed to take a third of a saturated disk. In the batch model it takes 5 to 50 %.",
		},
		{
			applies: applies && len(p.spec.Groups) > 0, bias: result.TooLow, metrics: []string{"records.lost.buffer", "records.lost.expired"},
			reason: "Consumers that read old records from a saturated disk do not slow down its writes.",
		},
	}
}
