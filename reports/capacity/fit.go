package capacity

import (
	"fmt"
	"math"
	"slices"

	"github.com/kafkasim/kafkasim/models/plan"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// ReportOnAddedLoad reports whether the cluster can sustain additional load, which is described in
// the file called name. The argument spec is the cluster's scenario with that file merged in, and
// after is the combined existing and additional load.
func (c *Cluster) ReportOnAddedLoad(name string, spec *scenario.Spec, after *plan.SizingRequest) (report *ClusterReport, fits bool) {
	before, b, brokers := c.PlanningRequest, c.BrokerCapacity, spec.Clusters[0].Brokers
	n := len(brokers)
	fit := plan.CheckAddedWorkload(&before.Demand, &after.Demand, b, n)
	fitJSON := AddedLoadJSON{fit.Fits, newUtilizationJSON(&fit.BottleneckAfter), nil, fit.MissingBrokers, newClusterJSON(c.Spec, before, b), newClusterJSON(spec, after, b)}
	if !math.IsInf(fit.MaxWorkloadMultiple, 1) {
		fitJSON.MaxCopiesOfAddedLoad = &fit.MaxWorkloadMultiple
	}
	headline := addedLoadHeadline(&fit, fmt.Sprintf("%d %s", n, brokers[0].Hardware.Name), name)
	without, with := utilizationSection(before.Demand.ResourceUsages(b, n)), utilizationSection(after.Demand.ResourceUsages(b, n))
	without.title, with.title = "utilization before", "utilization after"
	sections := append(inputWarningSections(spec, c.LoadAssumption), compressionSection(spec), without, with, headroomSection(&fit, before, after, b, spec))
	return c.newReport(headline, sections, &after.Demand, n, fitJSON), fit.Fits
}

// addedLoadHeadline returns one sentence on whether the added load fits and which resource is the
// bottleneck.
func addedLoadHeadline(fit *plan.WorkloadCapacityCheck, cluster, added string) string {
	bottleneck := fmt.Sprintf("%s goes from %s to %s, and the limit is %s", describeBottleneck(&fit.BottleneckAfter),
		formatWholePercent(fit.BottleneckBefore.Load/fit.BottleneckAfter.Capacity), formatWholePercent(fit.BottleneckAfter.Utilization()), formatWholePercent(fit.BottleneckAfter.MaxUtilization))
	switch {
	case fit.Fits:
		return fmt.Sprintf("Yes: %s brokers can also carry %s. The first bottleneck: %s.", cluster, added, bottleneck)
	case fit.BottleneckBefore.Load > fit.BottleneckAfter.Capacity*fit.BottleneckAfter.MaxUtilization:
		return fmt.Sprintf("No: %s brokers are too few even without %s: %s.", cluster, added, bottleneck)
	}
	return fmt.Sprintf("No: %s brokers cannot also carry %s: %s.", cluster, added, bottleneck)
}

// headroomSection returns the section on how much room the cluster has for the added load, and what
// would make it fit.
func headroomSection(fit *plan.WorkloadCapacityCheck, before, after *plan.SizingRequest, b *plan.BrokerCapacity, spec *scenario.Spec) reportSection {
	section := reportSection{title: "headroom"}
	section.addLinef("peak load rises from %s to %s, assuming that all producers peak together and no quota limits them",
		result.FormatQuantity(float64(before.Demand.PeakIngress), "bytes/s"), result.FormatQuantity(float64(after.Demand.PeakIngress), "bytes/s"))
	switch {
	case math.IsInf(fit.MaxWorkloadMultiple, 1):
	case fit.Fits:
		section.addLinef("the cluster has room for %s times the added load", result.FormatNumber(math.Floor(10*fit.MaxWorkloadMultiple)/10))
	case fit.MaxWorkloadMultiple > 0:
		section.addLinef("the cluster has room for only %s of the added load", formatWholePercent(math.Floor(100*fit.MaxWorkloadMultiple)/100))
	}
	switch {
	case fit.MissingBrokers > 0:
		section.addLinef("it fits if you add %s", result.FormatCount(fit.MissingBrokers, "broker"))
	case !fit.Fits:
		section.addLinef("more brokers of this type do not help; run `kafkasim plan` to find another instance type")
	case fit.MaxWorkloadMultipleForRecovery < 1:
		section.addLinef("%s would be at %s, so recovery would take longer than the target", describeBottleneck(&fit.RecoveryBottleneck), formatWholePercent(fit.RecoveryBottleneck.Utilization()))
	case fit.MaxWorkloadMultipleForRecovery < fit.MaxWorkloadMultiple:
		section.addLinef("beyond %s times the added load, %s is saturated, so recovery would take longer than the target", result.FormatNumber(math.Floor(10*fit.MaxWorkloadMultipleForRecovery)/10), describeBottleneck(&fit.RecoveryBottleneck))
	}
	section.sentences = slices.Concat(section.sentences, plan.QuotaWarnings(spec))
	if b.DiskSize == 0 {
		n := len(spec.Clusters[0].Brokers)
		section.addLinef("each broker needs %s of disk space instead of %s; this was not checked, so set the disk size with --disk",
			plan.FormatDiskSize(after.Demand.RequiredDiskSize(n)), plan.FormatDiskSize(before.Demand.RequiredDiskSize(n)))
	}
	return section
}
