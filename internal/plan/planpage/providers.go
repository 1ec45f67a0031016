package planpage

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/kafkasim/kafkasim/internal/plan/proof"
	"github.com/kafkasim/kafkasim/models/sizing"
	"github.com/kafkasim/kafkasim/reports/plot"
	"github.com/kafkasim/kafkasim/reports/render"
	"github.com/kafkasim/kafkasim/sim/format"
	"github.com/kafkasim/kafkasim/sim/lists"
)

// A planStatus is the evidence for a provider's best plan. Lower values are preferred.
type planStatus uint8

const (
	planPassed planStatus = iota
	planNotSimulated
	planFailed
	planMissing
)

func (p *Planner) status() planStatus {
	switch {
	case p.BestPlan() == nil:
		return planMissing
	case p.hasFailedSimulation():
		return planFailed
	case len(p.SimulationOutcomes) == 0:
		return planNotSimulated
	}
	return planPassed
}

func (p *Planner) describeStatus() string {
	if len(p.SimulationOutcomes) == 0 {
		return "not run"
	}
	return p.describeOutcome(&p.SimulationOutcomes[0])
}

// CompareRank orders providers by price, with those that passed their simulation first, and those that
// failed it or have no plan last.
func (p *Planner) CompareRank(other *Planner) int {
	if order := cmp.Compare(p.status(), other.status()); order != 0 || p.BestPlan() == nil {
		return order
	}
	return cmp.Compare(p.BestPlan().Cost.Total(), other.BestPlan().Cost.Total())
}

// comparedPlanners returns the planners of the report that have a plan, best first.
func (p *Planner) comparedPlanners() []*Planner {
	all := []*Planner{p}
	if len(p.Providers) > 0 {
		all = slices.Clone(p.Providers)
	}
	return slices.DeleteFunc(all, func(x *Planner) bool { return x.BestPlan() == nil })
}

// priceAfterSavings returns the monthly cost of the provider's cheapest safe cluster.
func (p *Planner) priceAfterSavings() float64 {
	if steps := p.Recommendation.Savings; len(steps) > 0 {
		return steps[len(steps)-1].Plan.Cost.Total()
	}
	return p.BestPlan().Cost.Total()
}

// describeRunnersUp returns sentences, each after a space, on the best managed service, and on a
// provider that the savings would make the cheapest.
func (p *Planner) describeRunnersUp() (text string) {
	all := slices.DeleteFunc(p.comparedPlanners(), (*Planner).hasFailedSimulation)
	if i := slices.IndexFunc(all, func(x *Planner) bool { return x.InstanceCatalogue.Managed != nil }); i > 0 {
		text = fmt.Sprintf(" The cheapest managed service is %s, for %s.",
			all[i].InstanceCatalogue.Title, p.formatPrice(all[i].BestPlan().Cost.Total()))
	}
	if x := p.cheapestAfterSavings(); x != p {
		text += fmt.Sprintf(" With all possible savings (--optimize), %s is the cheapest, for %s.",
			x.InstanceCatalogue.Title, p.formatPrice(x.priceAfterSavings()))
	}
	return text
}

// cheapestAfterSavings returns the provider with the lowest priceAfterSavings. p must not have failed.
func (p *Planner) cheapestAfterSavings() *Planner {
	all := slices.DeleteFunc(p.comparedPlanners(), (*Planner).hasFailedSimulation)
	return slices.MinFunc(all, func(a, b *Planner) int {
		return cmp.Compare(a.priceAfterSavings(), b.priceAfterSavings())
	})
}

func (p *Planner) comparedPlans() []sizing.Plan {
	return lists.Map(p.comparedPlanners(), func(x *Planner) sizing.Plan { return *x.BestPlan() })
}

// compareProviders fills a report with the comparison of providers and the details of the best one.
func (p *Planner) compareProviders(r *Report) {
	r.Chart = costChart(p.comparedPlans()).Figure
	r.AddSections(
		p.providersSection(),
		p.safetySection(),
		p.savingsSection(),
		p.durabilitySection(),
		p.pricesSection(),
		p.safetyMethodSection(),
	)
	r.AddSections(p.detailSections()...)
}

// detailSections returns the collapsed sections that end a comparison.
func (p *Planner) detailSections() []render.Section {
	plans := p.comparedPlans()
	all := []render.Section{
		billsSection("Monthly bills by provider",
			tableRow("", plans, func(x *sizing.Plan) string { return x.Catalogue.Title }), plans),
		p.planComparisonSection(),
		p.simulationSection(),
		p.autoscalerSection(),
		p.growthSection(),
		p.assumptionsSection(),
	}
	if !p.isDecisionPage { // The safety table has the same trade-offs, with their risks.
		all = append(all, p.tradeoffsSection())
	}
	for i := range all {
		all[i].MarkAsDetail()
	}
	return all
}

func billsSection(title string, headers []string, plans []sizing.Plan) render.Section {
	total := tableRow("total", plans, func(x *sizing.Plan) string {
		return format.Money(x.Cost.Total(), x.Catalogue.Currency)
	})
	s := render.NewDetailSection(title)
	s.AddRows(headers, total)
	s.AddRows(costRows(plans)...)
	return s
}

func (p *Planner) providersSection() render.Section {
	if len(p.Providers) == 0 {
		return render.Section{}
	}
	s := render.NewSection("Providers")
	s.AddNotes(p.describeWorkload())
	rows := [][]string{{"", "per month", "with savings", "simulation", "brokers"}}
	hasSavings := false
	for _, x := range p.Providers {
		c := x.InstanceCatalogue
		best := x.BestPlan()
		if best == nil {
			s.AddNotes(
				cmp.Or(c.UnsupportedReason(&x.Request.Demand), c.Title+" has no cluster that can carry the load."),
			)
			continue
		}
		hasSavings = hasSavings || len(x.Recommendation.Savings) > 0
		rows = append(rows, []string{
			c.Title,
			p.formatPrice(best.Cost.Total()),
			p.formatPrice(x.priceAfterSavings()),
			x.describeStatus(),
			proof.PlanName(best),
		})
		if x.hasFailedSimulation() {
			s.AddNotef("%s: %s.", c.Title, x.SimulationOutcomes[0].FailureReason)
		}
		if x.brokersRequiredBySimulation() > 0 {
			s.AddNotef("%s was enlarged, because a smaller cluster failed the simulation.", c.Title)
		}
		if x.NotSimulatedReason != "" {
			s.AddNotes(format.Sentence(x.NotSimulatedReason))
		}
		if c.Managed != nil && x != p {
			s.AddNotes(c.Managed.Internals)
		}
	}
	if best := p.BestPlan(); best != nil && best.Cost.Consumers > 0 {
		s.AddNotef("The prices leave out the consumers' machines, which cost another %s per month with %s.",
			p.formatPrice(best.Cost.Consumers), p.InstanceCatalogue.Title)
	}
	for _, row := range rows {
		if !hasSavings {
			row = slices.Delete(row, 2, 3)
		}
		s.AddRows(row)
	}
	return s
}

// describeWorkload states what was priced, for readers who have not seen the command.
func (p *Planner) describeWorkload() string {
	d := p.peakDemand()
	load := fmt.Sprintf("The load is %s at peak and %s on average",
		formatLoad(d.PeakIngress, 1), formatLoad(d.PeakIngress, d.MeanToPeakRatio))
	if p.Spec != nil {
		return load + ", with the topics and clients of " + p.Spec.Name + "."
	}
	text := fmt.Sprintf("%s, with %s and %s of retention.",
		load, format.Count(int(d.ConsumerGroupsPerByte), "consumer group"),
		format.RoundedDuration(p.DailyLoad.Retention))
	if p.isDecisionPage {
		return text
	}
	return fmt.Sprintf("%s The plans use acks=all and %s in %s.",
		text, format.Count(int(d.ReplicationFactor), "replica"), format.Count(d.Zones, "zone"))
}

// A costCategory groups the items of a bill for a chart.
type costCategory struct {
	name  string
	items []string
}

var costCategories = []costCategory{
	{"brokers", []string{sizing.CostBrokers, sizing.CostControllers}},
	{"storage", []string{sizing.CostVolumes, sizing.CostObjectStorage, sizing.CostStorage, sizing.CostIngest}},
	{sizing.CostZoneTransfer, []string{sizing.CostZoneTransfer}},
	{
		"standby region",
		[]string{sizing.CostStandby, sizing.CostMirror, sizing.CostStandbyZoneTransfer, sizing.CostRegionTransfer},
	},
}

func hasCostItem(plans []sizing.Plan, item string) bool {
	return slices.ContainsFunc(plans, func(x sizing.Plan) bool {
		return slices.ContainsFunc(x.Cost.Lines, func(l sizing.CostLineItem) bool { return l.Item == item })
	})
}

// costRows returns an indented row for each item that is on the bill of any plan, and then a row for
// the consumers' machines.
func costRows(plans []sizing.Plan) (rows [][]string) {
	for _, category := range costCategories {
		for _, item := range category.items {
			if hasCostItem(plans, item) {
				rows = append(rows, tableRow("  "+item, plans, func(x *sizing.Plan) string {
					return format.Money(x.Cost.PriceOf(item), x.Catalogue.Currency)
				}))
			}
		}
	}
	if slices.ContainsFunc(plans, func(x sizing.Plan) bool { return x.Cost.Consumers > 0 }) {
		rows = append(rows, tableRow("plus consumers", plans, func(x *sizing.Plan) string {
			return format.Money(x.Cost.Consumers, x.Catalogue.Currency)
		}))
	}
	return rows
}

func costChart(plans []sizing.Plan) *plot.BarChart {
	chart := &plot.BarChart{Title: "Cost per month"}
	var totals []plot.Bar
	bar := func(price float64) plot.Bar {
		return plot.Bar{Value: price, Label: format.Money(price, plans[0].Catalogue.Currency)}
	}
	for i := range plans {
		chart.Rows = append(chart.Rows, plot.BarRow{Name: plans[i].Catalogue.Title})
		totals = append(totals, bar(plans[i].Cost.Total()))
	}
	chart.Columns = []plot.BarColumn{{Title: "total", Bars: totals}}
	chart.Rows[0].Emphasis = plot.EmphasisRecommended
	for _, category := range costCategories {
		if !slices.ContainsFunc(category.items, func(item string) bool { return hasCostItem(plans, item) }) {
			continue
		}
		chart.Parts = append(chart.Parts, category.name)
		for i := range plans {
			price := lists.Sum(category.items, plans[i].Cost.PriceOf)
			totals[i].Parts = append(totals[i].Parts, bar(price))
		}
	}
	return chart
}

// pricesSection gives the origin of the prices, and what they leave out.
func (p *Planner) pricesSection() render.Section {
	catalogues := lists.Map(p.comparedPlanners(), func(x *Planner) *sizing.Catalogue { return x.InstanceCatalogue })
	title := "Prices"
	if p.isDecisionPage {
		title = "Limits of this estimate"
	}
	s := render.NewSection(title)
	s.AddNotes(describePrices(catalogues...)...)
	s.AddNotef(
		"The totals leave out the consumers' machines, which are priced at one core per consumer. " +
			"They also leave out staff, producers, Kubernetes, monitoring, load balancers, " +
			"reads from tiered storage, support and taxes.",
	)
	if slices.ContainsFunc(catalogues, func(c *sizing.Catalogue) bool { return c.Cloud != p.InstanceCatalogue.Cloud }) {
		s.AddNotef("Each price assumes that the clients run in the same cloud as the brokers.")
	}
	if p.isDecisionPage {
		if text := strings.TrimSpace(p.describeUnsimulatedParts()); text != "" {
			s.AddNotes(text)
		}
	}
	return s
}

// describePrices returns sentences on the dates, discounts and reliability of prices.
func describePrices(catalogues ...*sizing.Catalogue) []string {
	var regions, dates, caveats []string
	for _, c := range catalogues {
		regions = append(regions, c.Region)
		dates = append(dates, c.PriceDate)
		if c.Unconfirmed != "" {
			caveats = append(caveats, c.Unconfirmed)
		}
	}
	text := fmt.Sprintf(
		"These are list prices in %s. The oldest price is from %s. Other regions may cost more. A month has 30 days.",
		format.List(slices.Compact(slices.Sorted(slices.Values(regions)))), slices.Min(dates),
	)
	discounts := catalogues[0].Discounts
	if discounts.Commitment > 0 {
		text += " A commitment takes " + format.Percent(discounts.Commitment) +
			" off instances, except the brokers of a managed service."
	}
	if discounts.Negotiated > 0 {
		text += " A discount takes " + format.Percent(discounts.Negotiated) + " off the whole bill."
	}
	return append([]string{text}, caveats...)
}
