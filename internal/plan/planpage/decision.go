package planpage

import (
	"fmt"
	"math"
	"slices"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/models/sizing"
	"github.com/kafkasim/kafkasim/sim/format"
)

const monthsPerYear = 12

// fillDecisionPage turns a report into a page for readers who approve the plan and have not seen the
// command: one line per decision, then the evidence. Technical sections are collapsed.
func (p *Planner) fillDecisionPage(r *Report) {
	r.Chart = costChart(p.comparedPlans()).Figure
	if r.Answer.Verdict != result.Fail {
		p.addDecisionFigures(r)
		r.AddLeadLine("Provider", p.decideProvider())
		for _, choice := range []safetyChoice{acksChoice, replicasChoice, zonesChoice, standbyChoice} {
			text := p.decideSafety(choice)
			if choice == zonesChoice {
				text += p.describeTwoZones()
			}
			r.AddLeadLine(string(choice), text)
		}
		if !p.Request.Demand.HasStandby {
			r.AddLeadLine(
				"Risk", "Without a standby, a region outage stops Kafka. If the region never returns, "+
					"all data is lost.",
			)
		}
		r.AddLeadLine(p.summarizeSavings())
		r.AddLeadLine("Growth", p.describeGrowthCost())
	}
	prices := p.pricesSection()
	if slices.ContainsFunc(p.comparedPlanners(), func(x *Planner) bool {
		return x.BestPlan().Partitions != p.BestPlan().Partitions
	}) {
		prices.AddNotef(
			"Consumer costs can differ between the providers, " +
				"because the number of consumers depends on each plan's number of partitions.",
		)
	}
	providers := p.providersSection()
	if !slices.ContainsFunc(p.Providers, func(x *Planner) bool { return x.status() != p.status() }) {
		providers.MarkAsDetail()
	}
	r.AddSections(
		p.safetySection(), p.savingsSection(), p.durabilitySection(), prices, providers, p.safetyMethodSection(),
		p.safetyBillsSection(),
	)
	r.AddSections(p.detailSections()...)
}

// addDecisionFigures adds the price, and the choices that it includes.
func (p *Planner) addDecisionFigures(r *Report) {
	r.AddKeyFigure("Cost per month", p.formatPrice(p.BestPlan().Cost.Total()), "")
	if slices.ContainsFunc(p.SafetyOptions, func(o SafetyOption) bool { return o.choice == acksChoice && !o.isSafer }) {
		r.AddKeyFigure("Writes", "acks=all", "")
	}
	standby := "none"
	if p.Request.Demand.HasStandby {
		standby = "included"
	}
	r.AddKeyFigure("Replicas", format.Significant(p.Request.Demand.ReplicationFactor, 2), "")
	r.AddKeyFigure("Standby", standby, "")
}

// describeGrowthCost says how long the brokers last, and what the load of a year from now costs.
func (p *Planner) describeGrowthCost() string {
	text := "The price is for today's load."
	peak := p.peakDemand()
	growth := p.Request.MonthlyGrowth
	if growth <= 0 {
		return text
	}
	limit := p.BestPlan().FirstToReachLimit(&peak)
	text += fmt.Sprintf(" If the load grows by %s per month, you need more or larger brokers in %s.",
		format.Percent(growth), formatTimeToGrow(limit.SafeGrowthFactor(), growth))
	factor := math.Pow(1+growth, monthsPerYear)
	later := peak.Scaled(factor)
	later.SimulatedConsumers = peak.SimulatedConsumers * factor
	if x := p.InstanceCatalogue.BestPlan(&later); x != nil {
		text += fmt.Sprintf(" After a year, the bill would be about %s per month.",
			p.formatPrice(format.RoundSignificant(x.Cost.Total(), 2)))
	}
	return text
}

// decideProvider compares the recommended provider with the others.
func (p *Planner) decideProvider() string {
	var others []string
	for _, x := range p.comparedPlanners()[1:] {
		if !x.hasFailedSimulation() {
			others = append(others, x.InstanceCatalogue.Title+" would cost "+p.formatPrice(x.BestPlan().Cost.Total()))
		} else {
			others = append(others, "the plan for "+x.InstanceCatalogue.Title+" failed the simulation")
		}
	}
	if len(others) == 0 {
		return ""
	}
	text := fmt.Sprintf("Use %s. %s", p.InstanceCatalogue.Title, format.Sentence(format.List(others)))
	for _, x := range p.comparedPlanners() {
		if x.InstanceCatalogue.Managed != nil {
			continue
		}
		c := x.InstanceCatalogue
		gap := x.BestPlan().Cost.Total() - p.BestPlan().Cost.Total()
		extra := x.BestPlan().Cost.PriceOf(sizing.CostZoneTransfer) - p.BestPlan().Cost.PriceOf(sizing.CostZoneTransfer)
		if c.Cloud == p.InstanceCatalogue.Cloud && gap > 0 && extra >= gap {
			text = fmt.Sprintf("%s %s is cheaper than %s because it does not charge for replication between zones.",
				text, p.InstanceCatalogue.Title, c.Title)
		}
		return text + " " + c.Title + " is self-managed, so it also takes more staff time."
	}
	return text
}

// decideSafety gives the verdict on one choice, with its price and its risk. It never recommends
// the less safe option, because only the reader knows what a lost record costs.
func (p *Planner) decideSafety(choice safetyChoice) string {
	i := slices.IndexFunc(p.SafetyOptions, func(o SafetyOption) bool { return o.choice == choice })
	if i < 0 {
		return p.unavailableOptions[choice]
	}
	o := &p.SafetyOptions[i]
	planned := &p.SafetyOptions[0]
	if choice == standbyChoice {
		return p.decideStandby(o)
	}
	price, reason := p.describePriceChange(o)
	switch {
	case choice == zonesChoice:
		return fmt.Sprintf(
			"Use %s. Running brokers and clients in one zone would %s, but a zone outage would stop Kafka.",
			o.plannedName, price,
		)
	case !o.isSafer:
		return fmt.Sprintf("Use %s. Using %s would %s and %s.%s",
			o.plannedName, o.Name, price, o.Durability.describeLoss(), reason)
	case p.extraCostOf(o) <= 0:
		return fmt.Sprintf("Switch to %s, which would %s.%s The current setting would %s.",
			o.Name, price, reason, planned.Durability.describeLoss())
	}
	return fmt.Sprintf("Consider %s, which would %s. The current setting would %s.",
		o.Name, price, planned.Durability.describeLoss())
}

// describeTwoZones returns a sentence, after a space, if two replicas in two zones are cheaper. It is
// limited to managed services, because self-managed controllers need a third zone.
func (p *Planner) describeTwoZones() string {
	d := p.peakDemand()
	d.SimulatedConsumers = 0 // Two zones need more spare consumers than were simulated, so both prices are calculated.
	three := p.BestPlan().ResizedFor(new(d))
	d.Zones = 2
	d.ReplicationFactor = 2
	d.MinBrokers = 0
	x := p.BestPlan().ResizedFor(&d)
	if x != nil && three != nil && x.Catalogue.Managed != nil && x.Cost.Total() < three.Cost.Total() {
		return fmt.Sprintf(" A cluster in two zones would save about %s per month (not simulated), "+
			"but a zone outage would leave a single copy of the data.",
			p.formatPrice(format.RoundSignificant(three.Cost.Total()-x.Cost.Total(), 2)))
	}
	return ""
}

// extraCostOf returns the difference between the rounded prices of an option and the plan, so that it
// matches the table.
func (p *Planner) extraCostOf(o *SafetyOption) float64 {
	return math.Round(o.Cluster.MonthlyPrice) - math.Round(p.BestPlan().Cost.Total())
}

// describePriceChange returns a verb phrase on an option's price. If the price is surprising, it also
// returns a sentence, after a space, with the reason.
func (p *Planner) describePriceChange(o *SafetyOption) (text, reason string) {
	extra := p.extraCostOf(o)
	if extra == 0 {
		return "cost the same", ""
	}
	if o.choice == replicasChoice && o.isSafer == (extra < 0) && p.Request.Demand.FetchesFromFollowers {
		reason = " The cost rises because one of the three zones has no replica, " +
			"so its consumers pay to read from another zone."
	}
	if extra < 0 {
		return "save " + p.formatPrice(-extra) + " per month", reason
	}
	return "cost " + p.formatPrice(extra) + " more per month", reason
}

// describeLoss returns a verb phrase on the yearly loss of the less safe of two options. d may be nil.
func (d *Durability) describeLoss() string {
	switch {
	case d == nil:
		return "put acknowledged records at greater risk"
	case d.IsLowerBound, d.Nines > result.MaxMeaningfulNines:
		return "leave a smaller safety margin, although a loss remains very unlikely"
	case d.LostRecords < 1.5:
		return "lose up to one record per year on average"
	}
	return fmt.Sprintf("lose about %s records per year (1 in %s)",
		d.formatLostRecords(), format.ApproximateQuantity(math.Pow(10, float64(d.Nines)), "records"))
}

func (p *Planner) decideStandby(o *SafetyOption) string {
	price := math.Abs(p.extraCostOf(o))
	rule := " It pays off only if region outages cost you over " +
		p.formatPrice(format.RoundSignificant(monthsPerYear*price, 3)) + " per year on average."
	if o.isSafer {
		return "Skip the standby. A second cluster in another region would add " + p.formatPrice(price) +
			" per month." + rule
	}
	return "The price includes " + p.formatPrice(price) + " for a standby in another region." + rule
}

// summarizeSavings names the savings on which the price depends, or else those that are still possible.
func (p *Planner) summarizeSavings() (label, text string) {
	if steps := p.AppliedSavings; len(steps) > 0 {
		return "To do", fmt.Sprintf("Turn on %s. Otherwise, the bill would be %s per month.",
			joinSavingNames(steps), p.formatPrice(steps[0].Plan.Cost.Total()+steps[0].Saving)) +
			p.describeDecisiveSaving()
	}
	if x := p.cheapestAfterSavings(); len(x.Recommendation.Savings) > 0 {
		text = fmt.Sprintf("With %s, %s would cost only %s. Add --optimize to plan that cluster.",
			joinSavingNames(x.Recommendation.Savings), x.InstanceCatalogue.Title, p.formatPrice(x.priceAfterSavings()))
	}
	return "Savings", text
}

// describeDecisiveSaving returns a sentence, after a space, if the recommended provider is the cheapest
// only because of a saving that another provider does not need.
func (p *Planner) describeDecisiveSaving() string {
	for _, x := range p.comparedPlanners()[1:] {
		for i := range p.AppliedSavings {
			step := &p.AppliedSavings[i]
			isShared := slices.ContainsFunc(x.AppliedSavings, func(s sizing.SavingStep) bool {
				return s.Kind == step.Kind
			})
			if !isShared && !x.hasFailedSimulation() &&
				x.BestPlan().Cost.Total() < p.BestPlan().Cost.Total()+step.Saving {
				return fmt.Sprintf(" If you cannot use %s, choose %s instead.",
					step.Kind.Label(), x.InstanceCatalogue.Title)
			}
		}
	}
	return ""
}

func joinSavingNames(steps []sizing.SavingStep) string {
	var names []string
	for i := range steps {
		names = append(names, steps[i].Kind.Label())
	}
	return format.List(names)
}

// describeZoneOutage returns a sentence, after a space, if the plan survived a simulated zone outage
// without loss.
func (p *Planner) describeZoneOutage() string {
	if z := p.SafetyOptions[0].Zone; z != nil && z.Survives && z.RPORecords == 0 {
		return " In a zone outage, writes paused for " + z.formatRTO() + " and no data was lost."
	}
	return ""
}
