package capacity

import (
	"fmt"
	"math"
	"slices"

	"github.com/kafkasim/kafkasim/models/plan"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// ReportAdded reports whether the cluster can also sustain the load in the file with the given
// name. The argument spec is the cluster's scenario with that file added, and after is the combined
// load.
func (c *Cluster) ReportAdded(name string, spec *scenario.Spec, after *plan.Request) (report *ClusterReport, fits bool) {
	before, b, brokers := c.Request, c.Broker, spec.Clusters[0].Brokers
	n := len(brokers)
	fit := plan.CheckAddedStream(&before.Demand, &after.Demand, b, n)
	fitJSON := FitJSON{fit.Fits, newUtilizationJSON(&fit.After), nil, fit.MissingBrokers, newClusterJSON(c.Spec, before, b), newClusterJSON(spec, after, b)}
	if !math.IsInf(fit.MaxStreams, 1) {
		fitJSON.MaxStreams = &fit.MaxStreams
	}
	headline := fitHeadline(&fit, fmt.Sprintf("%d %s", n, brokers[0].Hardware.Name), name)
	without, with := utilizationSection(before.Demand.Usages(b, n)), utilizationSection(after.Demand.Usages(b, n))
	without.title, with.title = "a broker without it", "a broker with it"
	sections := append(inputWarningSections(spec, c.LoadAssumption), compressionSection(spec), without, with, headroomSection(&fit, before, after, b, spec))
	return &ClusterReport{headline: headline, sections: sections, source: c.Source, json: fitJSON}, fit.Fits
}

// fitHeadline returns one sentence on whether the added load fits and which resource is the
// bottleneck.
func fitHeadline(fit *plan.StreamFit, cluster, added string) string {
	bottleneck := fmt.Sprintf("%s goes from %s to %s, and may be at %s", describeBottleneck(&fit.After),
		formatWholePercent(fit.Before.Load/fit.After.Capacity), formatWholePercent(fit.After.Utilization()), formatWholePercent(fit.After.MaxUtilization))
	switch {
	case fit.Fits:
		return fmt.Sprintf("Yes: %s carry %s too. What gets tight first: %s.", cluster, added, bottleneck)
	case fit.Before.Load > fit.After.Capacity*fit.After.MaxUtilization:
		return fmt.Sprintf("No: %s are too small even without %s: %s.", cluster, added, bottleneck)
	}
	return fmt.Sprintf("No: %s do not carry %s too: %s.", cluster, added, bottleneck)
}

// headroomSection returns the section on how much room the cluster has for the added load, and what
// would make it fit.
func headroomSection(fit *plan.StreamFit, before, after *plan.Request, b *plan.BrokerCapacity, spec *scenario.Spec) reportSection {
	section := reportSection{title: "room"}
	section.addLinef("the peak goes from %s to %s, with all producers at theirs at once and no quota in their way",
		result.FormatQuantity(float64(before.Demand.PeakIngress), "bytes/s"), result.FormatQuantity(float64(after.Demand.PeakIngress), "bytes/s"))
	switch {
	case math.IsInf(fit.MaxStreams, 1):
	case fit.Fits:
		section.addLinef("there is room for %s such streams, this one included", result.FormatNumber(math.Floor(10*fit.MaxStreams)/10))
	case fit.MaxStreams > 0:
		section.addLinef("there is room for %s of it", formatWholePercent(math.Floor(100*fit.MaxStreams)/100))
	}
	switch {
	case fit.MissingBrokers > 0:
		section.addLinef("it fits with %s more", result.Plural(fit.MissingBrokers, "broker"))
	case !fit.Fits:
		section.addLinef("more brokers of this kind do not help; `kafkasim plan` finds other machines")
	case fit.MaxStreamsForRecovery < 1:
		section.addLinef("%s would be at %s, so that takes longer than is asked for", describeBottleneck(&fit.SlowestRecovery), formatWholePercent(fit.SlowestRecovery.Utilization()))
	case fit.MaxStreamsForRecovery < fit.MaxStreams:
		section.addLinef("beyond %s of them %s runs out, so that takes longer than is asked for", result.FormatNumber(math.Floor(10*fit.MaxStreamsForRecovery)/10), describeBottleneck(&fit.SlowestRecovery))
	}
	section.lines = slices.Concat(section.lines, plan.QuotaWarnings(spec))
	if b.DiskSize == 0 {
		n := len(spec.Clusters[0].Brokers)
		section.addLinef("each broker needs %s of disks instead of %s; how large they are is not known, so they are not counted: --disk says it",
			plan.FormatDiskSize(after.Demand.RequiredDiskSize(n)), plan.FormatDiskSize(before.Demand.RequiredDiskSize(n)))
	}
	return section
}
