package capacity

import (
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/kafkasim/kafkasim/models/plan"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/reports/render"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// A Cluster is the existing cluster of a scenario, with the load on it.
type Cluster struct {
	Spec            *scenario.Spec
	PlanningRequest *plan.SizingRequest  // the load that Spec puts on the cluster
	BrokerCapacity  *plan.BrokerCapacity // the capacity of each broker
	ScenarioSource  []byte               // YAML text from which Spec was parsed
	LoadAssumption  string               // sentence on what was assumed when the load was derived from the scenario; may be empty
}

// A ClusterReport describes the capacity of a Cluster.
type ClusterReport struct {
	headline       string
	sections       []reportSection
	scenarioSource []byte
	jsonValue      any
	keyFigures     []render.CapacityPlanFigure
	usages         []plan.ResourceUsage // resource usages of a broker, for the chart
}

// CapacityReport describes how much load the cluster can sustain, which resource runs out first, and how
// much additional brokers help.
func (c *Cluster) CapacityReport() *ClusterReport {
	headline, sections := describeClusterCapacity(c.PlanningRequest, c.BrokerCapacity, &c.Spec.Clusters[0])
	sections = slices.Concat(inputWarningSections(c.Spec, c.LoadAssumption), []reportSection{compressionSection(c.Spec)}, sections)
	return c.newReport(headline, sections, &c.PlanningRequest.Demand, len(c.Spec.Clusters[0].Brokers), newClusterJSON(c.Spec, c.PlanningRequest, c.BrokerCapacity))
}

// newReport returns a report on the given number of the cluster's brokers under the demand d.
func (c *Cluster) newReport(headline string, sections []reportSection, d *plan.Demand, brokers int, jsonValue any) *ClusterReport {
	usages := d.ResourceUsages(c.BrokerCapacity, brokers)
	return &ClusterReport{
		headline: headline, sections: sections, scenarioSource: c.ScenarioSource, jsonValue: jsonValue, keyFigures: clusterKeyFigures(d, brokers, usages), usages: usages,
	}
}

// Text returns the report in lines of at most width columns.
func (r *ClusterReport) Text(width int) []byte { return formatReport(r.headline, r.sections, width) }

// JSON returns the report as a [ClusterJSON] or, if the report is about added load, as an
// [AddedLoadJSON].
func (r *ClusterReport) JSON() any { return r.jsonValue }

// WriteHTML writes the capacity report as a single HTML page.
func (r *ClusterReport) WriteHTML(w io.Writer, version string) error {
	page := render.CapacityPlanPage{
		Headline: r.headline, SubtitleItems: []string{"kafkasim " + version}, ScenarioYAML: string(r.scenarioSource), KeyFigures: r.keyFigures, Chart: utilizationChart(r.usages),
	}
	page.Sections, page.Caveats = toHTMLSections(r.sections)
	return render.WriteCapacityPlanHTML(w, &page)
}

// describeClusterCapacity returns a headline and sections on how much load a cluster can sustain,
// which resource runs out first, and what would help.
func describeClusterCapacity(q *plan.SizingRequest, b *plan.BrokerCapacity, c *scenario.Cluster) (headline string, sections []reportSection) {
	d, n, machine := &q.Demand, len(c.Brokers), c.Brokers[0].Hardware
	usages := d.ResourceUsages(b, n)
	bottleneck := plan.FirstToExceedMaxUtilization(usages)
	rateAt := func(factor float64) string {
		return result.FormatQuantity(result.RoundSignificant(float64(d.PeakIngress)*factor, 3), "bytes/s")
	}
	headline = fmt.Sprintf("%d %s brokers can carry %s%s, limited by %s. The load is %s, so %s.", n, machine.Name, rateAt(bottleneck.SafeGrowthFactor()),
		strings.TrimSuffix(toleratedFailureClause(d.ToleratedFailure), ","), describeBottleneck(&bottleneck), rateAt(1), describeMonthsUntilCapacity(bottleneck.SafeGrowthFactor(), q.MonthlyGrowth))
	brokers := reportSection{title: "more brokers"}
	disks := reportSection{title: "disks"}
	switch {
	case bottleneck.FractionOfAllowedLoad() > 1 && bottleneck.Resource == plan.DiskSpace:
		disks.addLinef("the disks are too small: each broker needs %s but has %s; enlarge them, or cut retention to %.2g %% of its current size", plan.FormatDiskSize(d.RequiredDiskSize(n)), plan.FormatDiskSize(bottleneck.Capacity), 100*bottleneck.SafeGrowthFactor())
	case bottleneck.FractionOfAllowedLoad() > 1:
		brokers.addLinef("add %d more: %s is at %s, above the limit of %s", plan.MissingBrokers(bottleneck.Load*float64(n), bottleneck.Capacity, bottleneck.MaxUtilization, n),
			describeBottleneck(&bottleneck), formatWholePercent(bottleneck.Utilization()), formatWholePercent(bottleneck.MaxUtilization))
	}
	for _, added := range slices.Compact([]int{1, max(1, d.Zones)}) {
		after := plan.FirstToExceedMaxUtilization(d.ResourceUsages(b, n+added))
		rebalanceText := "peak traffic leaves no bandwidth for the reassignment"
		if reassignment := d.EstimateScaleOut(b, n, added); reassignment.Duration != scenario.Forever {
			rebalanceText = "the reassignment takes " + describeReassignment(reassignment)
		}
		gain := ""
		if bottleneck.SafeGrowthFactor() > 0 { // Avoid dividing by 0: the growth factor is 0 if the disks cannot even hold the active log segments.
			gain = fmt.Sprintf(", %+.0f %%", 100*(after.SafeGrowthFactor()/bottleneck.SafeGrowthFactor()-1))
		}
		brokers.addLinef("with %d more, the cluster carries %s%s, so %s; %s", added, rateAt(after.SafeGrowthFactor()), gain, describeMonthsUntilCapacity(after.SafeGrowthFactor(), q.MonthlyGrowth), rebalanceText)
	}
	saturated := plan.FirstToSaturate(usages)
	brokers.addLinef("without more brokers, %s is saturated at %s", describeBottleneck(&saturated), rateAt(saturated.LoadFactorAtSaturation()))
	brokers.addBrokerReplacementTimeLine(d.EstimateBrokerReplacement(b, n), d)
	bursts := reportSection{title: "bursts"}
	for _, x := range d.BurstLimits(machine, n) {
		if x.BurstDuration == 0 {
			bursts.addLinef("%s is overloaded even at its burst rate", x.Resource)
			continue
		}
		bursts.addLinef("%s uses burst credits at peak load, and drops after %s to %s", x.Resource, result.FormatQuantity(x.BurstDuration.Seconds(), "s"), result.FormatQuantity(float64(x.SustainedRate), "bytes/s"))
	}
	disks.addLinef("each broker stores %s and needs %s, to keep 20 %% free and take over from a lost broker",
		plan.FormatDiskSize(float64(d.RetainedBytes)*d.ReplicationFactor/float64(n)), plan.FormatDiskSize(d.RequiredDiskSize(n)))
	if b.DiskSize == 0 {
		disks.addLinef("disk space was not checked, because the disk size is unknown; set it with --disk%s", localDiskHint(machine.Name))
	}
	if bottleneck.FractionOfAllowedLoad() > 1 && bottleneck.Resource == plan.DiskSpace { // Swap the sections to list disks first, because adding brokers is the most expensive way to get disk space.
		brokers, disks = disks, brokers
	}
	return headline, []reportSection{utilizationSection(usages), bursts, brokers, disks}
}

// localDiskHint returns a remark with the local disk size of an instance type, or "" if the
// catalogue has none.
func localDiskHint(name string) string {
	machines := plan.AWSCatalogue().Machines
	i := slices.IndexFunc(machines, func(m plan.InstanceType) bool { return m.Name == name && m.LocalDiskSize > 0 })
	if i < 0 {
		return ""
	}
	return fmt.Sprintf(" (%s comes with %s)", name, plan.FormatDiskSize(float64(machines[i].LocalDiskSize)))
}

func describeMonthsUntilCapacity(factor, monthlyGrowth float64) string {
	if factor <= 1 {
		return "it is too small"
	}
	return fmt.Sprintf("it has room for %s monthly growth for %.0f months", result.FormatPercent(monthlyGrowth), plan.MonthsToGrowByFactor(factor, monthlyGrowth))
}
