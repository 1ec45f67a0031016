package planpage

import (
	"fmt"
	"math"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/models/sizing"
	"github.com/kafkasim/kafkasim/reports/render"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/format"
	"github.com/kafkasim/kafkasim/sim/lists"
)

// ReportOnAddedLoad reports whether the cluster can sustain additional load, which is described in
// the file called name. The argument spec is the cluster's scenario with that file merged in, and
// after is the combined existing and additional load.
func (c *Cluster) ReportOnAddedLoad(
	name string,
	spec *scenario.Spec,
	after *sizing.Request,
) (*Report, AddedLoadJSON) {
	before := &c.PlanningRequest.Demand
	b := c.BrokerCapacity
	n := c.brokerCount()
	fit := sizing.CheckAddedWorkload(before, &after.Demand, b, n)
	combined := &Cluster{
		Spec:            spec,
		PlanningRequest: after,
		BrokerCapacity:  b,
		ScenarioSource:  c.ScenarioSource,
		LoadAssumption:  c.LoadAssumption,
	}
	fitJSON := AddedLoadJSON{
		fit.Fits, newUtilizationJSON(&fit.BottleneckAfter), nil, fit.MissingBrokers, c.JSON(), combined.capacityJSON(),
		c.decidingGuesses,
	}
	if !math.IsInf(fit.MaxWorkloadMultiple, 1) {
		fitJSON.MaxCopiesOfAddedLoad = &fit.MaxWorkloadMultiple
	}
	without := before.ResourceUsages(b, n)
	with := after.Demand.ResourceUsages(b, n)
	hasRoom := combined.HasRoomForLoad()
	a := &Answer{Verdict: result.Fail}
	if hasRoom {
		a.Verdict = result.Pass
	}
	describeAddedLoad(a, &fit, describeBrokers(n, c.hardware().Name), name)
	if fit.Fits && !hasRoom {
		first := firstClusterLimit(combined.assess().Limits)
		a.Headline = fmt.Sprintf("the cluster cannot also carry %s.", name)
		a.Details = "It can carry only " + combined.formatCapacityAt(first) + ", limited by " + first.Name + "."
		a.Cause, a.Fix = combined.explainLimit(first)
	} else if !fit.Fits && fit.BottleneckAfter.Resource == sizing.Uploads {
		a.Fix = combined.describeFixFor(&fit.BottleneckAfter)
	}
	a.Headline = c.formatYesOrNo(hasRoom) + a.Headline
	c.explainSharedMachine(a, spec, with)
	c.withholdGuessedAnswer(a)
	r := combined.newReport(a)
	r.Chart = utilizationChart(after.Demand.ToleratedFailure, chartColumn{"before", without},
		chartColumn{"after", with}).Figure
	current := utilizationSection("Utilization without the added load", without)
	current.MarkAsDetail()
	r.AddSections(
		c.headroomSection(&fit, &after.Demand, spec),
		utilizationSection("Utilization with the added load", with),
		compressionSection(spec),
		current,
		uploadsSection(spec),
		compactionSection(spec),
	)
	r.AddScenario(string(c.ScenarioSource))
	fitJSON.Fits = a.Verdict == result.Pass
	return r, fitJSON
}

// HasRoomForLoad reports whether the brokers keep their headroom and exceed no limit, as an added load requires.
func (c *Cluster) HasRoomForLoad() bool {
	n := c.brokerCount()
	return c.PlanningRequest.Demand.FewestSufficientBrokers(c.BrokerCapacity, n, n) == n &&
		firstClusterLimit(c.assess().Limits).Traffic >= 1
}

// describeAddedLoad states whether the added load fits the brokers, and otherwise what would make it fit.
func describeAddedLoad(a *Answer, fit *sizing.WorkloadCapacityCheck, brokers, added string) {
	was := &fit.BottleneckBefore
	u := &fit.BottleneckAfter
	a.Details = fmt.Sprintf("The bottleneck is %s, which goes from %s to %s. The limit is %s.", describeBottleneck(u),
		format.WholePercent(was.Load/u.Capacity), format.WholePercent(u.Utilization()),
		format.WholePercent(u.MaxUtilization))
	if fit.Fits {
		a.Headline = fmt.Sprintf("%s can also carry %s.", brokers, added)
		return
	}
	a.Headline = fmt.Sprintf("%s cannot also carry %s.", brokers, added)
	if was.Load > u.Capacity*u.MaxUtilization {
		a.Headline = fmt.Sprintf("the cluster of %s has less headroom than recommended even without %s.",
			brokers, added)
	}
	a.Fix = "More brokers of this type do not help. Run `kafkasim plan` to find another instance type."
	if fit.MissingBrokers > 0 {
		a.Fix = "Add " + format.Count(fit.MissingBrokers, "broker") + "."
	}
}

// headroomSection returns the section on how much room the cluster has for the added load.
func (c *Cluster) headroomSection(
	fit *sizing.WorkloadCapacityCheck,
	after *sizing.Demand,
	spec *scenario.Spec,
) render.Section {
	s := render.NewSection("Headroom")
	before := &c.PlanningRequest.Demand
	s.AddNotef("Peak load rises from %s to %s, assuming that all producers peak together and no quota limits them.",
		formatLoad(before.PeakIngress, 1), formatLoad(after.PeakIngress, 1))
	switch {
	case math.IsInf(fit.MaxWorkloadMultiple, 1):
	case fit.Fits:
		s.AddNotef("The cluster has room for %s times the added load.",
			format.NumberRoundedDown(fit.MaxWorkloadMultiple))
	case fit.MaxWorkloadMultiple > 0:
		s.AddNotef("The cluster has room for only %s of the added load.",
			format.WholePercent(math.Floor(100*fit.MaxWorkloadMultiple)/100))
	}
	// Below 1, the utilization section reports the slow recovery.
	if room := fit.MaxWorkloadMultipleForRecovery; fit.Fits && room >= 1 && room < fit.MaxWorkloadMultiple {
		s.AddNotef("Above %s times the added load, %s is saturated, so recovery takes longer than its target.",
			format.NumberRoundedDown(room), describeBottleneck(&fit.RecoveryBottleneck))
	}
	s.AddNotes(lists.Map(sizing.QuotaWarnings(spec), format.Sentence)...)
	n := c.brokerCount()
	if c.BrokerCapacity.DiskSize == 0 {
		s.AddNotef(
			"Each broker needs %s of disk space instead of %s. To check whether it has enough, "+
				"set the disk size with --disk.",
			format.DiskSize(after.RequiredDiskSize(c.BrokerCapacity, n)),
			format.DiskSize(before.RequiredDiskSize(c.BrokerCapacity, n)),
		)
	}
	return s
}
