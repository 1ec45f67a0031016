package models

import (
	"slices"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/models/sizing"
	"github.com/kafkasim/kafkasim/scenarios/diag"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/scenarios/scenario/metricname"
)

const (
	// saturatedUtilization is the utilization from which a resource counts as saturated. An M/M/1 queue
	// then waits 19 times as long as it is served.
	saturatedUtilization = 0.95
	// highRegularUtilization is the share of a resource from which the regular traffic, and not a
	// fault, counts as the reason for its saturation. It is the lowest limit that a plan allows.
	highRegularUtilization = 0.7
)

// MarkHardwareGuess sets set.HardwareGuess, and adds its sentences as the first warning, if the
// scenario omits its hardware and the default is the bottleneck.
func MarkHardwareGuess(set *result.Set, spec *scenario.Spec) {
	for c := range spec.Clusters {
		for _, resource := range []string{"cpu", "network", "disk"} {
			for b, broker := range spec.Clusters[c].Brokers {
				if broker.Omitted.Has(resource) &&
					isBottleneck(set, spec, result.Overload{Cluster: c, Broker: b, Resource: resource}) {
					set.HardwareGuess = sizing.NewHardwareGuess(spec, c, resource, 1)
					set.Warnings = slices.Insert(set.Warnings, 0, diag.HardwareGuess.Warning(set.HardwareGuess.Words))
					return
				}
			}
		}
	}
}

// MarkExceededQuotas adds a caveat if the traffic exceeds a quota of the hardware's provider.
func MarkExceededQuotas(set *result.Set, spec *scenario.Spec) {
	warnings := sizing.ProviderQuotaWarnings(spec)
	set.Warnings = slices.Insert(set.Warnings, 0, warnings...)
	set.About.Doubts = append(slices.Clip(set.About.Doubts), diag.Texts(warnings)...)
}

// isBottleneck reports whether the regular traffic saturates a resource of a broker. A high peak is
// not enough if there are faults, because catch-up briefly saturates any hardware, and so does a fault
// that slows a broker down.
func isBottleneck(set *result.Set, spec *scenario.Spec, x result.Overload) bool {
	if slices.Contains(set.Overloads, x) {
		return true
	}
	cluster := &spec.Clusters[x.Cluster]
	broker := metricname.OfBroker(cluster.Brokers[x.Broker].ID)
	if len(spec.Clusters) > 1 {
		broker = metricname.InCluster(cluster.Name, broker)
	}
	isSaturated := func(metric string) bool {
		return min(set.MeanOrZero(metric+broker),
			set.MeanOrZero(metric+metricname.OfResource(x.Resource))) >= saturatedUtilization
	}
	if !isSaturated(metricname.BrokerUtilizationPeak) {
		return false
	}
	isSlowed := slices.ContainsFunc(spec.Faults, func(f scenario.Fault) bool {
		return f.Kind == scenario.SlowCPU || f.Kind == scenario.SlowDisk
	})
	return len(spec.Faults) == 0 || (!isSlowed && isSaturated(metricname.BrokerUtilization)) ||
		sizing.PeakUtilization(spec, x.Cluster, x.Broker, x.Resource) >= highRegularUtilization
}
