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
	without.title, with.title = "a broker without it", "a broker with it"
	sections := append(inputWarningSections(spec, c.LoadAssumption), compressionSection(spec), without, with, headroomSection(&fit, before, after, b, spec))
	return c.newReport(headline, sections, &after.Demand, n, fitJSON), fit.Fits
}

// addedLoadHeadline returns one sentence on whether the added load fits and which resource is the
// bottleneck.
func addedLoadHeadline(fit *plan.WorkloadCapacityCheck, cluster, added string) string {
	bottleneck := fmt.Sprintf("%s goes from %s to %s, and may be at %s", describeBottleneck(&fit.BottleneckAfter),
		formatWholePercent(fit.BottleneckBefore.Load/fit.BottleneckAfter.Capacity), formatWholePercent(fit.BottleneckAfter.Utilization()), formatWholePercent(fit.BottleneckAfter.MaxUtilization))
	switch {
	case fit.Fits:
		return fmt.Sprintf("Yes: %s carry %s too. What gets tight first: %s.", cluster, added, bottleneck)
	case fit.BottleneckBefore.Load > fit.BottleneckAfter.Capacity*fit.BottleneckAfter.MaxUtilization:
		return fmt.Sprintf("No: %s are too small even without %s: %s.", cluster, added, bottleneck)
	}
	return fmt.Sprintf("No: %s do not carry %s too: %s.", cluster, added, bottleneck)
}

// headroomSection returns the section on how much room the cluster has for the added load, and what
// would make it fit.
func headroomSection(fit *plan.WorkloadCapacityCheck, before, after *plan.SizingRequest, b *plan.BrokerCapacity, spec *scenario.Spec) reportSection {
	section := reportSection{title: "room"}
	section.addLinef("the peak goes from %s to %s, with all producers at theirs at once and no quota in their way",
		result.FormatQuantity(float64(before.Demand.PeakIngress), "bytes/s"), result.FormatQuantity(float64(after.Demand.PeakIngress), "bytes/s"))
	switch {
	case math.IsInf(fit.MaxWorkloadMultiple, 1):
	case fit.Fits:
		section.addLinef("there is room for %s such streams, this one included", result.FormatNumber(math.Floor(10*fit.MaxWorkloadMultiple)/10))
	case fit.MaxWorkloadMultiple > 0:
		section.addLinef("there is room for %s of it", formatWholePercent(math.Floor(100*fit.MaxWorkloadMultiple)/100))
	}
	switch {
	case fit.MissingBrokers > 0:
		section.addLinef("it fits with %s more", result.FormatCount(fit.MissingBrokers, "broker"))
	case !fit.Fits:
		section.addLinef("more brokers of this kind do not help; `kafkasim plan` finds other machines")
	case fit.MaxWorkloadMultipleForRecovery < 1:
		section.addLinef("%s would be at %s, so that takes longer than is asked for", describeBottleneck(&fit.RecoveryBottleneck), formatWholePercent(fit.RecoveryBottleneck.Utilization()))
	case fit.MaxWorkloadMultipleForRecovery < fit.MaxWorkloadMultiple:
		section.addLinef("beyond %s of them %s runs out, so that takes longer than is asked for", result.FormatNumber(math.Floor(10*fit.MaxWorkloadMultipleForRecovery)/10), describeBottleneck(&fit.RecoveryBottleneck))
	}
	section.sentences = slices.Concat(section.sentences, plan.QuotaWarnings(spec))
	if b.DiskSize == 0 {
		n := len(spec.Clusters[0].Brokers)
		section.addLinef("each broker needs %s of disks instead of %s; how large they are is not known, so they are not counted: --disk says it",
			plan.FormatDiskSize(after.Demand.RequiredDiskSize(n)), plan.FormatDiskSize(before.Demand.RequiredDiskSize(n)))
	}
	return section
}
