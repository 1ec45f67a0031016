package capacity

import (
	"math"
	"slices"
	"strings"
	"time"

	"github.com/kafkasim/kafkasim/models/plan"
	"github.com/kafkasim/kafkasim/models/plan/proof"
	"github.com/kafkasim/kafkasim/models/result"
)

// simulationSection returns the section that compares planned values with simulated ones.
func (p *Planner) simulationSection() reportSection {
	section := reportSection{title: "in a simulated day"}
	if p.Spec != nil && p.Spec.Duration != 24*time.Hour {
		section.title = "in a simulation"
	}
	if len(p.SimulationOutcomes) > 0 {
		p.addSimulationTable(&section)
	}
	if p.NotSimulatedReason != "" {
		section.addLinef("%s", p.NotSimulatedReason)
	}
	return section
}

// addSimulationTable adds a table with one column per simulated cluster plan, and explains why each
// failing plan fails.
func (p *Planner) addSimulationTable(section *reportSection) {
	section.tableRows = [][]string{{""}}
	addRow := func(name string, cellOf func(*proof.PlanVerification) string) {
		cells := []string{name}
		for i := range p.SimulationOutcomes {
			cells = append(cells, cellOf(&p.SimulationOutcomes[i]))
		}
		section.tableRows = append(section.tableRows, cells)
	}
	for i := range p.SimulationOutcomes {
		x := &p.SimulationOutcomes[i]
		name := proof.PlanName(&x.Plan)
		section.tableRows[0] = append(section.tableRows[0], name)
		for _, why := range x.EarlierFailures {
			section.addLinef("%s; brokers were added", why)
		}
		if x.FailureReason != "" && (i == 0 || !p.SimulationOutcomes[0].ScalingDoesNotHelp) { // If adding brokers does not help, all plans fail for the same reason, so give it only for the first.
			section.addLinef("%s: %s", name, x.FailureReason)
		}
	}
	p.addMetricRows(addRow)
	p.addObjectiveRows(section, addRow)
	addRow("the plan", func(x *proof.PlanVerification) string {
		if x.FailureReason == "" {
			return "passes"
		}
		return "fails"
	})
	switch best := &p.SimulationOutcomes[0]; {
	case best.FailureReason == "" && best.Plan.Cost.Total() != p.monthlyPriceBeforeSimulation:
		section.addLinef("the result is %s, for %s per month", describeCluster(&best.Plan), p.formatPrice(best.Plan.Cost.Total()))
	case best.FailureReason != "":
		section.addRootCause(best.Results.Cause)
		if p.NotSimulatedReason == "" {
			section.addLinef("none of the plans above passes the simulation") // Correct the report's headline, which claims that the best plan sustains the load.
		}
	}
}

// addMetricRows adds table rows with the planned and simulated metrics of each plan.
func (p *Planner) addMetricRows(addRow func(string, func(*proof.PlanVerification) string)) {
	d := p.peakDemand()
	if p.Spec == nil && d.ToleratedFailure != plan.Healthy {
		addRow("network out, "+d.ToleratedFailure.String(), func(x *proof.PlanVerification) string { return formatWholePercent(x.PlannedEgressUtilization(&d)) })
		addRow("  simulated", func(x *proof.PlanVerification) string { return formatWholePercent(x.SimulatedEgressUtilization(&d)) })
		addRow("replica catch-up time", func(x *proof.PlanVerification) string {
			b := x.Plan.BrokerCapacity()
			return result.FormatQuantity(d.ResyncTime(&b, x.Plan.Brokers, d.ToleratedFailure, plan.ZoneOutageDuration).Seconds(), "s")
		})
		addRow("  simulated", func(x *proof.PlanVerification) string { return result.FormatQuantity(x.ResyncSeconds(&d), "s") })
	}
	if p.Spec == nil && d.ConsumerGroupsPerByte > 0 {
		addRow("consumer catch-up time", func(*proof.PlanVerification) string { return result.FormatQuantity(d.MaxCatchUpTime.Seconds(), "s") })
		addRow("  simulated", func(x *proof.PlanVerification) string { return formatWorstValue(x, "lag.drain", "value") })
	}
	if d.ConsumerGroupsPerByte > 0 {
		length := 24 * time.Hour
		if p.Spec != nil {
			length = p.Spec.Duration
		}
		addRow("consumer cost per month", func(x *proof.PlanVerification) string { return p.formatPrice(x.Plan.Cost.PriceOf(plan.CostConsumers)) })
		addRow("  simulated", func(x *proof.PlanVerification) string {
			return p.formatPrice(x.MonthlyConsumerCost(p.InstanceCatalogue.ConsumerHourlyPrice(), length))
		})
	}
	addRow("longest write stall", func(x *proof.PlanVerification) string { return formatWorstValue(x, "produce.stall", "value") })
	addRow("acknowledged records lost", func(x *proof.PlanVerification) string { return formatWorstValue(x, "records.lost.acked", "value") })
}

// addRootCause adds lines with the reason why the best planned cluster fails its simulation, and
// the first suggested fix.
func (section *reportSection) addRootCause(c *result.Cause) {
	if c == nil {
		return
	}
	if c.Why != "" {
		section.addLinef("cause: %s", c.Why)
	}
	if len(c.Cures) == 0 {
		return
	}
	fix := &c.Cures[0]
	text := fix.Headline()
	if fix.Improvement != "" {
		text += ": " + fix.Improvement
	}
	if len(fix.Overrides) > 0 {
		text += "; " + strings.Join(fix.OverrideFlags(), " ") + " applies this fix to the plan"
	}
	section.addLinef("fix: %s", text)
}

// addObjectiveRows adds a table row with the verdicts of each user-specified objective. Durability
// objectives appear in durabilitySection instead.
func (p *Planner) addObjectiveRows(section *reportSection, addRow func(string, func(*proof.PlanVerification) string)) {
	all := p.SimulationOutcomes[0].Results.Objectives
	first := 0
	if p.Spec == nil {
		first = max(0, len(all)-len(p.ObjectiveExpressions))
	}
	for i := first; i < len(all); i++ {
		if plan.IsDurabilityMetric(all[i].Metric) {
			continue
		}
		addRow(all[i].Expression, func(x *proof.PlanVerification) string {
			switch x.Results.Objectives[i].Verdict {
			case result.Pass:
				return "passes"
			case result.Fail:
				return "fails"
			case result.Inconclusive, result.NoData:
			}
			return "not proven"
		})
		if all[i].Verdict == result.Inconclusive {
			section.addLinef("%s: inconclusive after %s; `kafkasim check %s` adds runs until there is a verdict", all[i].Expression, result.FormatCount(p.SimulationOutcomes[0].Results.Replications, "run"), result.ShellQuote(p.OutputPath))
		}
	}
}

// formatWorstValue formats the highest value of a metric over all simulated runs of a plan.
func formatWorstValue(x *proof.PlanVerification, metric, column string) string {
	m, found := x.Results.Metric(metric)
	if !found {
		return "–"
	}
	values := result.DropNaN(m.PerRunValues(column))
	if len(values) == 0 {
		return "–"
	}
	return result.FormatQuantity(slices.Max(values), m.Unit)
}

// durabilitySection returns the section with the yearly model's verdicts or, if that model was not
// run, the command that runs it.
func (p *Planner) durabilitySection() reportSection {
	section := reportSection{title: "in a year of failures"}
	for i := range p.DurabilityVerdicts {
		o := &p.DurabilityVerdicts[i]
		verdict := "not proven"
		switch o.Verdict {
		case result.Pass:
			verdict = "passes"
		case result.Fail:
			verdict = "fails"
		case result.Inconclusive, result.NoData:
		}
		estimate := result.FormatInterval(o.CI95, o.Unit)
		if !math.IsNaN(o.CI95.High) { // Show the observed value only if the confidence interval has an upper end.
			estimate = result.FormatQuantity(o.Observed, o.Unit) + " (" + estimate + ")"
		}
		section.addLinef("%s: %s, with an estimate of %s", o.Expression, verdict, estimate)
	}
	if len(p.DurabilityVerdicts) > 0 {
		return section
	}
	for i := range p.DurabilityObjectives {
		section.addLinef("%s: not proven; run `kafkasim run %s --years 1` to test it, which takes a few minutes", p.DurabilityObjectives[i].Expression, result.ShellQuote(p.OutputPath))
	}
	if len(p.DurabilityObjectives) > 0 && p.OutputPath == PlaceholderOutputPath {
		section.addLinef("create that file with --write %s", PlaceholderOutputPath)
	}
	return section
}
