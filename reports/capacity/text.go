package capacity

import (
	"bytes"
	"fmt"
	"math"
	"slices"
	"strings"

	"github.com/kafkasim/kafkasim/models/plan"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/reports/render"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// A reportSection is a titled section of a capacity report. It has a table, whose first row holds
// the headers, or sentences, or both.
type reportSection struct {
	title     string
	tableRows [][]string
	sentences []string

	isInputWarning bool // whether the sentences warn that the input may have been misread
}

// sections returns the sections of the report that follow the headline.
func (p *Planner) sections() []reportSection {
	all := inputWarningSections(p.Spec, p.LoadAssumption)
	if len(p.Recommendation.Plans) > 0 {
		all = append(all, p.planComparisonSection(), utilizationSection(p.Recommendation.Plans[0].ResourceUsages), p.loadRangeSection(), p.autoscalerSection(), p.savingsSection(), p.growthSection())
	}
	all = append(all, p.otherInstanceTypesSection())
	if len(p.Recommendation.Plans) > 0 && p.Recommendation.Plans[0].Machine.MSK != nil {
		all = append(all, p.awsGuidanceSection())
	}
	return append(all, p.assumptionsSection())
}

// inputWarningSections returns the section that opens a report with warnings about possibly
// misinterpreted scenario files and assumptions about the load. It returns nil if there are none.
func inputWarningSections(spec *scenario.Spec, loadAssumption string) []reportSection {
	section := reportSection{title: "warning", isInputWarning: true}
	if spec != nil {
		section.sentences = spec.AmbiguityWarnings()
	}
	if loadAssumption != "" {
		section.sentences = append(slices.Clip(section.sentences), loadAssumption)
	}
	if len(section.sentences) == 0 {
		return nil
	}
	return []reportSection{section}
}

// compressionSection returns a report section with the compression ratios that were used to convert
// a scenario's produce rates into broker load. The section is empty if nothing is compressed.
func compressionSection(spec *scenario.Spec) reportSection {
	section := reportSection{title: "assumptions"}
	if note := spec.DescribeCompressionRatios(); note != "" {
		section.addLinef("The load is counted after compression. %s", note)
	}
	return section
}

// formatReport formats a headline and its sections as text. Sentences are wrapped to width where
// possible.
func formatReport(headline string, sections []reportSection, width int) []byte {
	var out bytes.Buffer
	if headline != "" {
		render.WriteHangingIndent(&out, "", headline, width)
	}
	for _, section := range sections {
		if len(section.tableRows) > 1 {
			out.WriteByte('\n')
			headers := append([]string{strings.ToUpper(section.title)}, section.tableRows[0][1:]...)
			writeTable(&out, append([][]string{headers}, section.tableRows[1:]...))
		}
		if len(section.sentences) == 0 {
			continue
		}
		if len(section.tableRows) <= 1 {
			out.WriteString("\n" + strings.ToUpper(section.title) + "\n")
		}
		for _, line := range section.sentences {
			render.WriteHangingIndent(&out, "  - ", line, width)
		}
	}
	return out.Bytes()
}

// headline returns the recommendation in one sentence.
func (p *Planner) headline() string {
	a, d := &p.Recommendation, &p.Request.Demand
	load := result.FormatQuantity(float64(d.PeakIngress)*p.Request.HighLoadFactor, "bytes/s")
	if len(a.Plans) == 0 {
		return fmt.Sprintf("No cluster of these instance types can carry %s%s.", load, strings.TrimSuffix(toleratedFailureClause(d.ToleratedFailure), ","))
	}
	best := &a.Plans[0]
	why := bottleneckDecidesPhrase(&best.BindingConstraint) + " the number of brokers"
	if best.Brokers == d.MinBalancedBrokers() {
		why = fmt.Sprintf("%d brokers are the minimum for %s in %s", best.Brokers, result.FormatCount(d.MinBrokersForReplicas(), "replica"), result.FormatCount(d.Zones, "zone"))
	}
	return fmt.Sprintf("%s can carry %s%s for %s per month; %s.", describeCluster(best), load, toleratedFailureClause(d.ToleratedFailure), p.formatPrice(best.Cost.Total()), why)
}

// describeCluster describes a planned cluster, as in "9 m7g.xlarge with 8 TB of gp3 each".
func describeCluster(p *plan.Plan) string {
	if p.Disk.Volume == nil {
		return fmt.Sprintf("%d %s", p.Brokers, p.Machine.Name)
	}
	return fmt.Sprintf("%d %s with %s of %s each", p.Brokers, p.Machine.Name, plan.FormatDiskSize(float64(p.Disk.Size)), p.Disk.Volume.Name)
}

func toleratedFailureClause(s plan.ClusterState) string {
	if s == plan.Healthy {
		return ""
	}
	return ", even with " + s.String() + ","
}

// clusterStateLabel returns the name of a cluster state for people. ClusterState.String is a JSON
// value and cannot be reworded.
func clusterStateLabel(s plan.ClusterState) string {
	if s == plan.Healthy {
		return "healthy"
	}
	return s.String()
}

// describeBottleneck names a resource and the cluster state in which it limits capacity.
func describeBottleneck(u *plan.ResourceUsage) string {
	switch u.State {
	case plan.Rereplicating:
		return u.Resource.String() + " while a lost disk is re-replicated"
	case plan.CatchingUp:
		return u.Resource.String() + " while consumers catch up"
	case plan.BrokerLost, plan.ZoneLost:
		return u.Resource.String() + " with " + u.State.String()
	case plan.Healthy:
	}
	return u.Resource.String()
}

// bottleneckDecidesPhrase returns a phrase for the report's headline that names the resource which
// determines the broker count. The resource name is followed by "determines", or by "determine" if it is
// plural.
func bottleneckDecidesPhrase(u *plan.ResourceUsage) string {
	if u.Resource == plan.PartitionCount {
		return describeBottleneck(u) + " determine"
	}
	return describeBottleneck(u) + " determines"
}

func (p *Planner) formatPrice(price float64) string {
	amount := result.FormatNumber(math.Round(price))
	if p.InstanceCatalogue.Currency == "USD" {
		return "$" + amount
	}
	return amount + " " + p.InstanceCatalogue.Currency
}

// writeTable writes rows as aligned columns. The first column and columns without a header are
// left-aligned; the others are right-aligned.
func writeTable(out *bytes.Buffer, rows [][]string) {
	widths := make([]int, 0, 8)
	for _, row := range rows {
		for i, cell := range row {
			if i == len(widths) {
				widths = append(widths, 0)
			}
			widths[i] = max(widths[i], len([]rune(cell)))
		}
	}
	for _, row := range rows {
		var line strings.Builder
		for i, cell := range row {
			pad := strings.Repeat(" ", widths[i]-len([]rune(cell)))
			if i == 0 || rows[0][i] == "" { // Left-align the text columns, which are the first column and those without a header.
				line.WriteString(cell + pad + "  ")
				continue
			}
			line.WriteString(pad + cell + "  ")
		}
		out.WriteString(strings.TrimRight(line.String(), " ") + "\n")
	}
}

// planComparisonSection returns a table that shows the best planned clusters side by side.
func (p *Planner) planComparisonSection() reportSection {
	names := []string{"", "brokers", "disk per broker", "partitions", "  replicas per broker", "consumers per group", "cost per month"}
	var costItems []string
	for _, l := range p.Recommendation.Plans[0].Cost.Lines {
		costItems = append(costItems, l.Item)
	}
	for _, item := range costItems {
		names = append(names, "  "+item)
	}
	names = append(names, "saturates at", "  bottleneck")
	rows := make([][]string, len(names))
	for i, name := range names {
		rows[i] = []string{name}
	}
	peak := p.peakDemand()
	for i := range p.Recommendation.Plans {
		x := &p.Recommendation.Plans[i]
		cells := []string{x.Machine.Name, fmt.Sprint(x.Brokers), x.Disk.String(), fmt.Sprint(x.Partitions), formatReplicasPerBroker(x.ResourceUsages), fmt.Sprint(x.ConsumersPerGroup), p.formatPrice(x.Cost.Total())}
		for _, item := range costItems {
			cells = append(cells, p.formatPrice(x.Cost.PriceOf(item)))
		}
		u := x.FirstToSaturate(&peak)
		for r, cell := range append(cells, fmt.Sprintf("%.2f x", u.LoadFactorAtSaturation()), u.Resource.String()) {
			rows[r] = append(rows[r], cell)
		}
	}
	section := reportSection{title: "plans", tableRows: rows}
	for i := range p.Recommendation.Plans[1:] {
		section.addLinef("%s", p.describeTradeOff(&p.Recommendation.Plans[0], &p.Recommendation.Plans[i+1]))
	}
	return section
}

// formatReplicasPerBroker formats the number of partition replicas on a broker, including
// followers, and the limit.
func formatReplicasPerBroker(usages []plan.ResourceUsage) string {
	i := slices.IndexFunc(usages, func(u plan.ResourceUsage) bool { return u.Resource == plan.PartitionCount })
	return fmt.Sprintf("%.0f of %.0f", math.Ceil(usages[i].Load), usages[i].Capacity)
}

// describeTradeOff compares an alternative cluster plan with the best plan in price, broker count
// and maximum load.
func (p *Planner) describeTradeOff(best, other *plan.Plan) string {
	peak := p.peakDemand()
	price := fmt.Sprintf("%s more per month", p.formatPrice(other.Cost.Total()-best.Cost.Total()))
	if less := best.Cost.Total() - other.Cost.Total(); less > 0 {
		price = p.formatPrice(less) + " less per month"
	}
	text := other.Machine.Name + ": " + price
	switch n := other.Brokers - best.Brokers; {
	case n > 0:
		text += fmt.Sprintf(", %d more brokers to operate", n)
	case n < 0:
		text += fmt.Sprintf(", %d fewer brokers, so each failure has more impact", -n)
	}
	bestLimit, otherLimit := best.FirstToSaturate(&peak), other.FirstToSaturate(&peak)
	if ratio := otherLimit.LoadFactorAtSaturation() / bestLimit.LoadFactorAtSaturation(); ratio > 1.1 || ratio < 0.9 {
		text += fmt.Sprintf("; saturates at %.2f times the load instead of %.2f", otherLimit.LoadFactorAtSaturation(), bestLimit.LoadFactorAtSaturation())
	}
	return text
}

// utilizationSection returns a table of broker utilization at peak load. It has one row per cluster
// state, such as healthy or with a zone lost, and one column per resource.
func utilizationSection(usages []plan.ResourceUsage) reportSection {
	headers, limits, targets := []string{""}, []string{"capacity"}, []string{"planned limit"}
	var rows [][]string
	last := plan.ClusterState(math.MaxUint8)
	for _, u := range usages {
		if u.Resource > plan.CPU {
			continue
		}
		if u.State != last {
			rows, last = append(rows, []string{"  " + clusterStateLabel(u.State)}), u.State
		}
		rows[len(rows)-1] = append(rows[len(rows)-1], formatWholePercent(u.Utilization()))
		if len(rows) == 1 {
			headers = append(headers, u.Resource.String())
			limits = append(limits, result.FormatQuantity(u.Capacity, u.Resource.Unit()))
			targets = append(targets, formatWholePercent(u.Utilization()/u.FractionOfAllowedLoad()))
		}
	}
	limits[len(limits)-1] += " cores"
	return reportSection{title: "peak utilization", tableRows: slices.Concat([][]string{headers}, rows, [][]string{targets, limits})}
}

func formatWholePercent(fraction float64) string {
	if math.IsNaN(fraction) {
		return "–"
	}
	return fmt.Sprintf("%.0f %%", 100*fraction)
}

func (p *Planner) loadRangeSection() reportSection {
	rows := [][]string{{"", "", "per month", "safe capacity"}}
	for _, h := range p.Recommendation.PlansByLoad {
		rows = append(rows, []string{"  " + result.FormatQuantity(float64(p.Request.Demand.PeakIngress)*h.LoadFactor, "bytes/s"), describeCluster(&h.Plan), p.formatPrice(h.Plan.Cost.Total()), result.FormatQuantity(float64(p.Request.Demand.PeakIngress)*h.MaxLoadFactor, "bytes/s")})
	}
	section := reportSection{title: "load range", tableRows: rows}
	if p.Request.UsesDefaultLoadRange() {
		section.title = "other loads"
	}
	section.addLinef(`quote the safe capacity, which keeps the planned headroom and recovery times; ` +
		`"saturates at" is where live traffic alone saturates a broker; both assume that the volumes are enlarged`)
	return section
}

func (p *Planner) savingsSection() reportSection {
	section, cost := reportSection{title: "savings per month"}, &p.Recommendation.Plans[0].Cost
	if cost.FollowerFetchSavings > 0 {
		section.addLinef("fetch from the nearest replica (client.rack): %s less", p.formatPrice(cost.FollowerFetchSavings))
	}
	d := p.peakDemand()
	if saved := cost.PriceOf(plan.CostConsumers) * (1 - d.MeanToPeakRatio); saved >= 1 && !d.Autoscaled {
		section.addLinef("autoscale the consumers: %s less", p.formatPrice(saved))
	}
	for _, c := range p.Recommendation.Tradeoffs {
		section.addLinef("%s: %s less (%s)", c.RelaxedRequirement, p.formatPrice(cost.Total()-c.Plan.Cost.Total()), describeCluster(&c.Plan))
	}
	return section
}

// autoscalerSection returns the recommended KEDA settings if the consumer groups are autoscaled.
func (p *Planner) autoscalerSection() reportSection {
	section, d := reportSection{title: "autoscaler"}, p.peakDemand()
	if d.Autoscaled {
		x := p.Recommendation.Plans[0].KEDASettings(&d)
		section.addLinef("KEDA, scaling on lag: lagThreshold %d, minReplicaCount %d, maxReplicaCount %d, ensureEvenDistributionOfPartitions true", x.LagThreshold, x.MinConsumers, x.MaxConsumers)
		section.addLinef("KEDA's lag includes up to 5 s of processed but uncommitted records, so a lower threshold would keep all %d consumers running for no benefit", x.MaxConsumers)
	}
	return section
}

func (section *reportSection) addLinef(format string, args ...any) {
	section.sentences = append(section.sentences, fmt.Sprintf(format, args...))
}

func (p *Planner) growthSection() reportSection {
	a, section := &p.Recommendation, reportSection{title: "growth"}
	section.addLinef("%s is saturated at %.2f times the load, so %s", describeBottleneck(&a.Bottleneck), a.LoadFactorAtSaturation, describeMonthsUntilCapacity(a.LoadFactorAtSaturation, p.Request.MonthlyGrowth))
	if a.LoadFactorAtFullVolumes > 0 && a.LoadFactorAtFullVolumes < a.LoadFactorAtSaturation {
		section.addLinef("the volumes are full at %.2f times the load, but can be enlarged while in use", a.LoadFactorAtFullVolumes)
	}
	if a.ScaleOut.Duration != scenario.Forever {
		section.addLinef("after adding one broker per zone, the reassignment takes %s", describeReassignment(a.ScaleOut))
	}
	section.addBrokerReplacementTimeLine(a.BrokerReplacement, &p.Request.Demand)
	if a.ResyncTime > 0 && a.ResyncTime != scenario.Forever {
		section.addLinef("after an hour with %s, the replicas need %s to catch up", p.Request.Demand.ToleratedFailure, result.FormatRoundedDuration(a.ResyncTime))
	}
	return section
}

func describeReassignment(m plan.ReassignmentEstimate) string {
	return fmt.Sprintf("%s at peak load, with a throttle of %s", result.FormatRoundedDuration(m.Duration), result.FormatQuantity(result.RoundSignificant(float64(m.ReplicationThrottle), 3), "bytes/s"))
}

// addBrokerReplacementTimeLine adds a line with the time that a replacement broker needs to catch up. It adds
// nothing if the replication factor is 1, or if the other brokers have no spare capacity to send
// the data.
func (section *reportSection) addBrokerReplacementTimeLine(m plan.ReassignmentEstimate, d *plan.Demand) {
	if m.Duration != scenario.Forever && d.ReplicationFactor > 1 {
		section.addLinef("re-replicating a replaced broker takes %s", describeReassignment(m))
	}
}

// otherInstanceTypesSection explains why each of the other instance types was not chosen. For types
// that would work but cost more, it gives only their number and the highest extra cost.
func (p *Planner) otherInstanceTypesSection() reportSection {
	a, section, extraCostPercents := &p.Recommendation, reportSection{title: "other instance types", tableRows: [][]string{{"", "brokers", "price", ""}}}, []float64(nil)
	for i := range a.Alternatives {
		x, bottleneck := &a.Alternatives[i].Plan, &a.Alternatives[i].BottleneckAtBestPlanSize
		extraPercent := 100 * (x.Cost.Total()/a.Plans[0].Cost.Total() - 1)
		if bottleneck.FractionOfAllowedLoad() <= 1 {
			extraCostPercents = append(extraCostPercents, extraPercent)
			continue
		}
		section.tableRows = append(section.tableRows, []string{x.Machine.Name, fmt.Sprint(x.Brokers), fmt.Sprintf("%+.1f %%", extraPercent), fmt.Sprintf("with %d: %s", a.Plans[0].Brokers, describeOverload(bottleneck))})
	}
	for _, r := range a.Rejected {
		section.tableRows = append(section.tableRows, []string{r.Machine.Name, "none", "", fmt.Sprintf("with %d: %s", r.Brokers, describeOverload(&r.Bottleneck))})
	}
	if len(extraCostPercents) > 0 {
		section.addLinef("%s would also work, for up to %.0f %% more", result.FormatCount(len(extraCostPercents), "other instance type"), slices.Max(extraCostPercents))
	}
	return section
}

// awsGuidanceSection returns the broker counts that AWS recommends for the same instance type, and
// why they differ from the plan.
func (p *Planner) awsGuidanceSection() reportSection {
	a, section := &p.Recommendation, reportSection{title: "sizing by AWS for the same instance type"}
	section.addLinef("the AWS sizing guide (2022) gives %d brokers, with no headroom, no allowance for failures and no check of disk space", a.AWSGuideBrokers)
	if a.MSKScriptBrokers > 0 {
		section.addLinef("the MSK sizing script (2026) gives %d, for 50 %% utilization during a simultaneous zone outage, reassignment and consumer catch-up", a.MSKScriptBrokers)
	}
	if a.MSKExpressBrokers > 0 {
		section.addLinef("for MSK Express brokers of this size, it gives %d", a.MSKExpressBrokers)
	}
	return section
}

// assumptionsSection lists the values that were assumed because the user did not specify them, and
// the source of the prices.
func (p *Planner) assumptionsSection() reportSection {
	d, c, section := &p.Request.Demand, p.InstanceCatalogue, reportSection{title: "assumptions"}
	if p.Spec != nil {
		section = compressionSection(p.Spec)
	}
	if p.ReplicationFactorReason != "" {
		section.addLinef("%s (--copies)", p.ReplicationFactorReason)
	}
	if d.MeanToPeakRatio == 1 && p.Spec == nil {
		section.addLinef("the load is constant all day (--swing)")
	}
	if p.Request.UsesDefaultLoadRange() && p.Spec == nil {
		section.addLinef("the real load may be between half and twice the given one; if you know the range, give it as in --in 150..250MB/s")
	}
	if d.ConsumerGroupsPerByte > 0 {
		section.addLinef("each consumer processes %s (--member); after an outage of %s, all consumers must catch up within %s (--catch-up)",
			result.FormatQuantity(float64(d.ConsumerThroughput), "bytes/s"), result.FormatQuantity(d.ToleratedConsumerOutage.Seconds(), "s"), result.FormatQuantity(d.MaxCatchUpTime.Seconds(), "s"))
	}
	if d.ToleratedFailure != plan.Healthy && d.MaxRereplicationTime > 0 {
		section.addLinef("a lost disk must be re-replicated within %s (--refill)", result.FormatQuantity(d.MaxRereplicationTime.Seconds(), "s"))
	}
	if len(p.Recommendation.Plans) > 0 {
		section.addLinef("%s", p.describeCPUUncertainty())
	}
	section.addLinef("prices are on-demand prices of %s in %s, for 30 days; use --catalogue FILE for current or negotiated prices", c.PriceDate, c.Region)
	return section
}

// describeCPUUncertainty describes the worst-case CPU utilization of the best planned cluster. The
// least certain input of a plan is the CPU time per MB transferred, so the worst case uses the
// highest value ever observed for it.
func (p *Planner) describeCPUUncertainty() string {
	peak, best := p.peakDemand(), &p.Recommendation.Plans[0]
	b := best.BrokerCapacity()
	usual := b.CPUPerMB
	b.CPUPerMB = plan.WorstCaseCPUPerMB(usual)
	highest := plan.ResourceUsage{Capacity: 1}
	for _, u := range peak.ResourceUsages(&b, best.Brokers) {
		if u.Resource == plan.CPU && u.Utilization() > highest.Utilization() {
			highest = u
		}
	}
	text := ""
	if highest.Utilization() > 1 {
		text = ", which exceeds the capacity"
	}
	return fmt.Sprintf("a broker uses %s of CPU time per MB transferred; the worst observed value, %s, would use %s of %s%s",
		result.FormatQuantity(usual.Seconds(), "s"), result.FormatQuantity(b.CPUPerMB.Seconds(), "s"), formatWholePercent(highest.Utilization()), describeBottleneck(&highest), text)
}

// describeOverload describes by how much a resource exceeds its allowed utilization.
func describeOverload(u *plan.ResourceUsage) string {
	if u.FractionOfAllowedLoad() < 1.995 {
		return fmt.Sprintf("%s %.0f %% too high", u.Resource, max(1, 100*(u.FractionOfAllowedLoad()-1)))
	}
	return fmt.Sprintf("%s %.1f times too high", u.Resource, u.FractionOfAllowedLoad())
}
