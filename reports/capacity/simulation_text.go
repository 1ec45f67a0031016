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
	part := reportSection{title: "in a simulated day"}
	if p.Spec != nil && p.Spec.Duration != 24*time.Hour {
		part.title = "in a simulation"
	}
	if len(p.Proofs) > 0 {
		p.addSimulationTable(&part)
	}
	if p.NotSimulatedReason != "" {
		part.addLinef("%s", p.NotSimulatedReason)
	}
	return part
}

// addSimulationTable adds a table with one column per simulated plan, and explains why the failing
// plans fail.
func (p *Planner) addSimulationTable(part *reportSection) {
	part.rows = [][]string{{""}}
	addRow := func(name string, cellOf func(*proof.Verification) string) {
		cells := []string{name}
		for i := range p.Proofs {
			cells = append(cells, cellOf(&p.Proofs[i]))
		}
		part.rows = append(part.rows, cells)
	}
	for i := range p.Proofs {
		x := &p.Proofs[i]
		name := proof.PlanName(&x.Plan)
		part.rows[0] = append(part.rows[0], name)
		for _, why := range x.EarlierFailures {
			part.addLinef("%s; so there are more", why)
		}
		if x.FailureReason != "" && (i == 0 || !p.Proofs[0].ScalingDoesNotHelp) { // if more brokers do not help, all instance types fail for the same reason
			part.addLinef("%s: %s", name, x.FailureReason)
		}
	}
	p.addMetricRows(addRow)
	p.addObjectiveRows(part, addRow)
	addRow("the plan", func(x *proof.Verification) string {
		if x.FailureReason == "" {
			return "holds"
		}
		return "fails"
	})
	switch best := &p.Proofs[0]; {
	case best.FailureReason == "" && best.Plan.Cost.Total() != p.initialPrice:
		part.addLinef("so it is %s, for %s a month", describeCluster(&best.Plan), p.formatPrice(best.Plan.Cost.Total()))
	case best.FailureReason != "":
		part.addRootCause(best.Results.Cause)
		if p.NotSimulatedReason == "" {
			part.addLinef("so none of the plans above holds") // corrects the headline, which states that the plan sustains the load
		}
	}
}

// addMetricRows adds table rows with the planned and simulated metrics of each plan.
func (p *Planner) addMetricRows(addRow func(string, func(*proof.Verification) string)) {
	d := p.peakDemand()
	if p.Spec == nil && d.ToleratedFailure != plan.Healthy {
		addRow("network out, "+d.ToleratedFailure.String(), func(x *proof.Verification) string { return formatWholePercent(x.PlannedEgressUtilization(&d)) })
		addRow("  simulated", func(x *proof.Verification) string { return formatWholePercent(x.SimulatedEgressUtilization(&d)) })
		addRow("replicas in sync again after", func(x *proof.Verification) string {
			b := x.Plan.BrokerCapacity()
			return result.FormatQuantity(d.ResyncTime(&b, x.Plan.Brokers, d.ToleratedFailure, plan.ZoneOutageDuration).Seconds(), "s")
		})
		addRow("  simulated", func(x *proof.Verification) string { return result.FormatQuantity(x.ResyncSeconds(&d), "s") })
	}
	if p.Spec == nil && d.Groups > 0 {
		addRow("consumers caught up within", func(*proof.Verification) string { return result.FormatQuantity(d.CatchUpTime.Seconds(), "s") })
		addRow("  simulated", func(x *proof.Verification) string { return formatWorstValue(x, "lag.drain", "value") })
	}
	if d.Groups > 0 {
		length := 24 * time.Hour
		if p.Spec != nil {
			length = p.Spec.Duration
		}
		addRow("consumers, a month", func(x *proof.Verification) string { return p.formatPrice(x.Plan.Cost.PriceOf(plan.CostConsumers)) })
		addRow("  simulated", func(x *proof.Verification) string {
			return p.formatPrice(x.MonthlyConsumerCost(p.Catalogue.ConsumerHourlyPrice(), length))
		})
	}
	addRow("writes stalled for", func(x *proof.Verification) string { return formatWorstValue(x, "produce.stall", "value") })
	addRow("acknowledged records lost", func(x *proof.Verification) string { return formatWorstValue(x, "records.lost.acked", "value") })
}

// addRootCause adds lines with the reason why the best plan fails and the first fix for it.
func (part *reportSection) addRootCause(c *result.Cause) {
	if c == nil {
		return
	}
	if c.Why != "" {
		part.addLinef("why: %s", c.Why)
	}
	if len(c.Cures) == 0 {
		return
	}
	fix := &c.Cures[0]
	text := fix.Headline()
	if fix.Gain != "" {
		text += ": " + fix.Gain
	}
	if len(fix.Overrides) > 0 {
		text += "; " + strings.Join(fix.Flags(), " ") + " plans with it"
	}
	part.addLinef("what helps: %s", text)
}

// addObjectiveRows adds a table row with the verdicts of each user-specified objective. Durability
// objectives appear in durabilitySection instead.
func (p *Planner) addObjectiveRows(part *reportSection, addRow func(string, func(*proof.Verification) string)) {
	all := p.Proofs[0].Results.Objectives
	first := 0
	if p.Spec == nil {
		first = max(0, len(all)-len(p.Objectives))
	}
	for i := first; i < len(all); i++ {
		if plan.IsDurabilityMetric(all[i].Metric) {
			continue
		}
		addRow(all[i].Expression, func(x *proof.Verification) string {
			switch x.Results.Objectives[i].Verdict {
			case result.Pass:
				return "holds"
			case result.Fail:
				return "fails"
			case result.Inconclusive, result.NoData:
			}
			return "not proven"
		})
		if all[i].Verdict == result.Inconclusive {
			part.addLinef("%s: %s do not settle it; `kafkasim check %s` adds runs until they do", all[i].Expression, result.Plural(p.Proofs[0].Results.Replications, "run"), result.ShellQuote(p.OutputPath))
		}
	}
}

// formatWorstValue formats the highest value of a metric over all simulated runs of a plan.
func formatWorstValue(x *proof.Verification, metric, column string) string {
	m, found := x.Results.Metric(metric)
	if !found {
		return "–"
	}
	values := result.DropNaN(m.Column(column))
	if len(values) == 0 {
		return "–"
	}
	return result.FormatQuantity(slices.Max(values), m.Unit)
}

// durabilitySection returns the section with the yearly model's verdicts or, if that model was not
// run, the command that runs it.
func (p *Planner) durabilitySection() reportSection {
	part := reportSection{title: "in a year of failures"}
	for i := range p.YearVerdicts {
		o := &p.YearVerdicts[i]
		verdict := "not proven"
		switch o.Verdict {
		case result.Pass:
			verdict = "holds"
		case result.Fail:
			verdict = "fails"
		case result.Inconclusive, result.NoData:
		}
		estimate := result.FormatInterval(o.CI95, o.Unit)
		if !math.IsNaN(o.CI95.High) { // without an upper limit, only the lower bound is shown
			estimate = result.FormatQuantity(o.Observed, o.Unit) + " (" + estimate + ")"
		}
		part.addLinef("%s: %s; it is %s", o.Expression, verdict, estimate)
	}
	if len(p.YearVerdicts) > 0 {
		return part
	}
	for i := range p.YearObjectives {
		part.addLinef("%s: not proven; `kafkasim run %s --years 1` proves it, in some minutes", p.YearObjectives[i].Expression, result.ShellQuote(p.OutputPath))
	}
	if len(p.YearObjectives) > 0 && p.OutputPath == PlaceholderPath {
		part.addLinef("--write %s writes the plan as that file", PlaceholderPath)
	}
	return part
}
