package planpage

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strconv"

	"github.com/kafkasim/kafkasim/models/sizing"
	"github.com/kafkasim/kafkasim/reports/render"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/format"
)

// tableRow returns a row with a name and one cell for each item.
func tableRow[T any](name string, items []T, cell func(*T) string) []string {
	cells := []string{name}
	for i := range items {
		cells = append(cells, cell(&items[i]))
	}
	return cells
}

// planComparisonSection returns a table that shows the best planned clusters side by side.
func (p *Planner) planComparisonSection() render.Section {
	s := render.NewSection("Plans")
	plans := p.Recommendation.Plans
	peak := p.peakDemand()
	addRow := func(name string, cell func(*sizing.Plan) string) {
		s.AddRows(tableRow(name, plans, cell))
	}
	addRow("", func(x *sizing.Plan) string { return x.Machine.Name })
	addRow("brokers", func(x *sizing.Plan) string { return strconv.Itoa(x.Brokers) })
	addRow("disk per broker", func(x *sizing.Plan) string { return describeDisk(x.Disk) })
	addRow("partitions", func(x *sizing.Plan) string { return strconv.Itoa(x.Partitions) })
	addRow("  replicas per broker", func(x *sizing.Plan) string {
		u := replicaUsage(x.ResourceUsages)
		return fmt.Sprintf("%.0f of %.0f", math.Ceil(u.Load), u.Capacity)
	})
	addRow("consumers per group", func(x *sizing.Plan) string { return strconv.Itoa(x.ConsumersPerGroup) })
	addRow("cost per month", func(x *sizing.Plan) string { return p.formatPrice(x.Cost.Total()) })
	s.AddRows(costRows(plans)...)
	addRow("safe capacity", func(x *sizing.Plan) string {
		return formatLoad(peak.PeakIngress, x.SafeGrowthFactor(&peak))
	})
	addRow("  limited by", func(x *sizing.Plan) string { return x.FirstToReachLimit(&peak).Resource.Label() })
	s.AddNotes(p.explainBrokerCount())
	if n := plans[0].ReplicaFetchers(&peak); n > 1 && !p.InstanceCatalogue.HasManagedStorage() {
		s.AddNotef("The plan needs num.replica.fetchers=%d, so that a restarted broker catches up in time.", n)
	}
	for i := 1; i < len(plans); i++ {
		s.AddNotes(p.describeTradeOff(&plans[0], &plans[i]))
	}
	for i := range p.RunnersUp {
		if x := p.RunnersUp[i]; x.Brokers < plans[0].Brokers {
			s.AddNotef("An unverified alternative with fewer brokers is %s, for about %s per month.",
				describeCluster(&x), p.formatPrice(x.Cost.Total()))
		}
	}
	return s
}

// explainBrokerCount gives the reason why the best plan cannot have fewer brokers.
func (p *Planner) explainBrokerCount() string {
	best := &p.Recommendation.Plans[0]
	d := &p.Request.Demand
	switch {
	case p.brokersRequiredBySimulation() > 0:
		return fmt.Sprintf("Smaller %s clusters failed the simulation.", best.Machine.Name)
	case best.Brokers == d.MinBalancedBrokers():
		return fmt.Sprintf("A cluster with %s in %s needs at least %s.",
			format.Count(d.MinBrokersForReplicas(), "replica"), format.Count(d.Zones, "zone"),
			format.Count(best.Brokers, "broker"))
	}
	if smaller := d.PreviousBalancedBrokerCount(best.Brokers); smaller < best.Brokers-d.Zones {
		return fmt.Sprintf("With %s, %s would exceed its limit. A count of %d is skipped, "+
			"because Kafka's default placement would leave some brokers without leaders.",
			describeBrokers(smaller, best.Machine.Name), describeBottleneck(&best.BindingConstraint),
			best.Brokers-d.Zones)
	}
	return fmt.Sprintf("With fewer %s brokers, %s would exceed its limit.",
		best.Machine.Name, describeBottleneck(&best.BindingConstraint))
}

// describeTradeOff compares an alternative plan with the best plan in price, broker count and
// the load at which it is overloaded.
func (p *Planner) describeTradeOff(best, other *sizing.Plan) string {
	extra := other.Cost.Total() - best.Cost.Total()
	direction := "more"
	if extra < 0 {
		direction = "less"
	}
	text := fmt.Sprintf("%s costs %s %s per month", other.Machine.Name, p.formatPrice(math.Abs(extra)), direction)
	switch {
	case other.Brokers > best.Brokers:
		text += ", and has more brokers to operate"
	case other.Brokers < best.Brokers:
		text += ". It has fewer brokers, so each failure has more impact"
	}
	peak := p.peakDemand()
	bestFactor := best.FirstToReachLimit(&peak).SafeGrowthFactor()
	otherFactor := other.FirstToReachLimit(&peak).SafeGrowthFactor()
	if ratio := otherFactor / bestFactor; ratio > 1.1 || ratio < 0.9 {
		text += fmt.Sprintf(". Its safe capacity is %s, compared with %s for %s",
			formatLoad(peak.PeakIngress, otherFactor), formatLoad(peak.PeakIngress, bestFactor), best.Machine.Name)
	}
	return text + "."
}

// loadRangeSection returns the cheapest cluster for a low, the expected and a high load.
func (p *Planner) loadRangeSection() render.Section {
	s := render.NewSection("Plans for other loads")
	if p.Request.UsesDefaultLoadRange() {
		s.MarkAsDetail()
	}
	s.AddRows([]string{"peak load", "brokers", "disk per broker", "cost per month", "safe capacity"})
	for _, h := range p.Recommendation.PlansByLoad {
		rate := p.Request.Demand.PeakIngress
		s.AddRows([]string{
			formatLoad(rate, h.LoadFactor),
			fmt.Sprintf("%d %s", h.Plan.Brokers, h.Plan.Machine.Name),
			describeDisk(h.Plan.Disk),
			p.formatPrice(h.Plan.Cost.Total()),
			formatLoad(rate, h.MaxLoadFactor),
		})
	}
	if p.Request.UsesDefaultLoadRange() && p.Spec == nil {
		s.AddNotef("If you are unsure of the load, plan for a range, as in --in 150..250MB/s.")
	}
	return s
}

// autoscalerSection returns the recommended KEDA settings if the consumer groups are autoscaled.
func (p *Planner) autoscalerSection() render.Section {
	s := render.NewSection("Autoscaler")
	d := p.peakDemand()
	if d.Autoscaled {
		x := p.Recommendation.Plans[0].KEDASettings(&d)
		s.AddNotef(
			"Scale on lag with KEDA: lagThreshold %d, minReplicaCount %d, maxReplicaCount %d, "+
				"ensureEvenDistributionOfPartitions true.", x.LagThreshold, x.MinConsumers, x.MaxConsumers,
		)
		s.AddNotef(
			"KEDA's lag includes up to 5 s of processed but uncommitted records, "+
				"so a lower threshold would keep all %d consumers running for no benefit.", x.MaxConsumers,
		)
	}
	return s
}

// growthSection lists the limits that the best plan reaches as the load grows, lowest first.
func (p *Planner) growthSection() render.Section {
	a := &p.Recommendation
	peak := p.peakDemand()
	type limit struct {
		factor float64
		text   string
	}
	safe := a.Plans[0].FirstToReachLimit(&peak)
	consequence := "the cluster has too little headroom"
	if safe.State.IsRecovery() {
		consequence = "recovering from a failure takes too long"
	}
	limits := []limit{
		{
			safe.SafeGrowthFactor(),
			fmt.Sprintf("The load reaches the safe capacity. At a higher load, %s. The bottleneck is %s.",
				consequence, describeBottleneck(&safe)),
		},
	}
	if a.LoadFactorAtFullVolumes > 0 && a.LoadFactorAtFullVolumes < a.LoadFactorAtSaturation {
		limits = append(limits, limit{
			a.LoadFactorAtFullVolumes, "The planned volumes are full. They can be enlarged online.",
		})
	}
	limits = append(limits, limit{
		a.LoadFactorAtSaturation,
		"The cluster is overloaded. The bottleneck is " + describeBottleneck(&a.Bottleneck) + ".",
	})
	slices.SortStableFunc(limits, func(a, b limit) int { return cmp.Compare(a.factor, b.factor) })
	s := render.NewDetailSection("If the load grows by " + format.Percent(p.Request.MonthlyGrowth) + " per month")
	for _, l := range limits {
		s.AddLine(formatLoad(peak.PeakIngress, l.factor)+" in "+
			formatTimeToGrow(l.factor, p.Request.MonthlyGrowth),
			l.text)
	}
	if a.Plans[0].Disk.Volume != nil {
		s.AddNotef("The planned volumes are sized for today's load. Upgrade them as the load grows.")
	}
	return s
}

// operationsSection returns how long it takes to add, replace and restart brokers.
func (p *Planner) operationsSection() render.Section {
	a := &p.Recommendation
	s := render.NewDetailSection("Reassignment and recovery times")
	if p.InstanceCatalogue.HasManagedStorage() {
		return s
	}
	if a.ScaleOut.Duration != scenario.Forever {
		s.AddNotef("After adding one broker per zone, the reassignment takes %s.", describeReassignment(a.ScaleOut))
	}
	addBrokerReplacementNote(&s, a.BrokerReplacement, &p.Request.Demand)
	if a.ResyncTime > 0 && a.ResyncTime != scenario.Forever {
		s.AddNotef("After an hour with %s, the replicas need %s to catch up.",
			p.Request.Demand.ToleratedFailure.Label(), format.RoundedDuration(a.ResyncTime))
	}
	return s
}

// addBrokerReplacementNote adds the time that a replacement broker needs to catch up. It adds
// nothing if the replication factor is 1, or if the other brokers have no spare capacity to send
// the data.
func addBrokerReplacementNote(s *render.Section, m sizing.ReassignmentEstimate, d *sizing.Demand) {
	if m.Duration != scenario.Forever && d.ReplicationFactor > 1 {
		s.AddNotef("Re-replicating a replaced broker takes %s.", describeReassignment(m))
	}
}

// otherInstanceTypesSection explains why each of the other instance types was not chosen. For types
// that would work but cost more, it gives only their number and the highest extra cost.
func (p *Planner) otherInstanceTypesSection() render.Section {
	a := &p.Recommendation
	var extraCosts []float64
	s := render.NewSection("Instance types")
	lastHeader := "bottleneck"
	if len(a.Plans) > 0 {
		s = render.NewDetailSection("Other instance types")
		lastHeader = "with only " + format.Count(a.Plans[0].Brokers, "broker")
	}
	s.AddRows([]string{"", "brokers", "cost", lastHeader})
	for i := range a.Alternatives {
		x := &a.Alternatives[i].Plan
		bottleneck := &a.Alternatives[i].BottleneckAtBestPlanSize
		extra := x.Cost.Total()/a.Plans[0].Cost.Total() - 1
		if bottleneck.FractionOfAllowedLoad() <= 1 {
			extraCosts = append(extraCosts, extra)
			continue
		}
		s.AddRows([]string{
			x.Machine.Name,
			strconv.Itoa(x.Brokers),
			fmt.Sprintf("%+.0f %%", 100*extra),
			describeUtilization(bottleneck) + " (limit " + format.WholePercent(bottleneck.MaxUtilization) + ")",
		})
	}
	for _, r := range a.Rejected {
		s.AddRows([]string{
			r.Machine.Name,
			"over " + strconv.Itoa(r.Brokers),
			"",
			describeUtilization(&r.Bottleneck) + " even with " + strconv.Itoa(r.Brokers),
		})
	}
	if len(extraCosts) > 0 {
		s.AddNotef("%s would also work, for up to %s more.",
			format.Count(len(extraCosts), "other instance type"), format.WholePercent(slices.Max(extraCosts)))
	}
	return s
}

// describeUtilization describes a usage, as in "disk space at 130 %". It rounds up, so that a usage
// above its limit never appears to equal it.
func describeUtilization(u *sizing.ResourceUsage) string {
	return u.Resource.Label() + " at " + format.Number(math.Ceil(100*u.Utilization())) + " %"
}

// awsGuidanceSection returns the broker counts that AWS recommends for the same instance type, and
// why they differ from the plan. It is empty for a type that MSK does not offer.
func (p *Planner) awsGuidanceSection() render.Section {
	a := &p.Recommendation
	s := render.NewDetailSection("What AWS recommends for this instance type")
	if a.Plans[0].Machine.MSK == nil {
		return s
	}
	s.AddNotef(
		"The AWS sizing guide (2022) gives %s, with no headroom, "+
			"no allowance for failures and no check of disk space.", format.Count(a.AWSGuideBrokers, "broker"),
	)
	if a.MSKScriptBrokers > 0 {
		s.AddNotef(
			"The MSK sizing script (2026) gives %d, for 50 %% utilization during a simultaneous zone outage, "+
				"reassignment and consumer catch-up.", a.MSKScriptBrokers,
		)
	}
	if a.MSKExpressBrokers > 0 {
		s.AddNotef("For MSK Express brokers of this size, the script gives %d.", a.MSKExpressBrokers)
	}
	return s
}

// compressionSection returns a section with the compression ratios that convert a scenario's
// produce rates into broker load. It is empty if the spec is nil or nothing is compressed.
func compressionSection(spec *scenario.Spec) render.Section {
	s := render.NewSection("Assumptions")
	if spec != nil && spec.DescribeCompressionRatios() != "" {
		s.AddNotef("The load is counted after compression. %s", spec.DescribeCompressionRatios())
	}
	return s
}

// assumptionsSection lists the values that were assumed because the user did not specify them.
func (p *Planner) assumptionsSection() render.Section {
	d := &p.Request.Demand
	s := compressionSection(p.Spec)
	if p.ReplicationFactorReason != "" {
		s.AddNotef("The plan uses %s (--copies).", p.ReplicationFactorReason)
	}
	if d.MeanToPeakRatio == 1 && p.Spec == nil {
		s.AddNotef("The load is constant all day (--swing).")
	}
	if d.ConsumerGroupsPerByte > 0 {
		s.AddNotef(
			"Each consumer processes %s (--member). After an outage of %s, "+
				"all consumers must catch up within %s (--catch-up).",
			formatLoad(d.ConsumerThroughput, 1), format.RoundedDuration(d.ToleratedConsumerOutage),
			format.RoundedDuration(d.MaxCatchUpTime),
		)
	}
	if d.ToleratedFailure != sizing.Healthy && d.MaxRereplicationTime > 0 && !p.InstanceCatalogue.HasManagedStorage() {
		s.AddNotef("A lost disk must be re-replicated within %s (--refill).",
			format.RoundedDuration(d.MaxRereplicationTime))
	}
	if len(p.Recommendation.Plans) > 0 {
		s.AddNotes(p.describeCPUUncertainty())
	}
	return s
}

// describeCPUUncertainty describes the worst-case CPU utilization of the best planned cluster. The
// least certain input of a plan is the CPU time per MB transferred, so the worst case uses the
// highest value ever observed for it.
func (p *Planner) describeCPUUncertainty() string {
	peak := p.peakDemand()
	best := &p.Recommendation.Plans[0]
	b := best.BrokerCapacity()
	usual := b.CPUPerMB
	b.CPUPerMB = sizing.WorstCaseCPUPerMB(usual)
	highest := sizing.ResourceUsage{Capacity: 1}
	for _, u := range peak.ResourceUsages(&b, best.Brokers) {
		if u.Resource == sizing.CPU && u.Utilization() > highest.Utilization() {
			highest = u
		}
	}
	text := ""
	if highest.Utilization() > 1 {
		text = ", which exceeds the capacity"
	}
	return fmt.Sprintf("A broker uses %s of CPU time per MB transferred. Real brokers have needed up to %s. "+
		"In that case, %s would be at %s%s.",
		format.RoundedDuration(usual), format.RoundedDuration(b.CPUPerMB), describeBottleneck(&highest),
		format.WholePercent(highest.Utilization()), text)
}
